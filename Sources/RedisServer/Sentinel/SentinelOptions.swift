import TorcRedis

/// What the flags say of the Sentinel port.
package struct SentinelOptions {
    /// Nil if the node has no Sentinel port.
    package var address: String?
    package var names: [SentinelName] = [.standard]
    /// Where clients reach the Sentinel port; nil if that follows from the other addresses.
    package var advertise: String?
    /// Where clients reach the data port; nil if that is where other nodes do.
    package var clientAddress: String?
    package var passwordFile: String?
    /// What that file holds.
    package var password: [UInt8]?
    package var tlsOnly: Bool = false

    package init() {}
}
