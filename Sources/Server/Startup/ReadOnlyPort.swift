/// The value of `-readonly-port`: where a node answers as a Redis replica.
///
/// Invariant: that port has the hosts, users and TLS rules of the data port, so it lets nobody in whom the data port would not.
package enum ReadOnlyPort: Equatable, Sendable, LosslessStringConvertible {
    /// The system chooses one if the node has a Sentinel port. A fixed default could be a port that another process needs.
    case auto
    case off
    case fixed(UInt16)

    package init?(_ text: String) {
        switch (text.lowercased(), UInt16(text)) {
        case ("auto", _): self = .auto
        case ("off", _): self = .off
        case (_, let port?) where port > 0: self = .fixed(port)
        default: return nil
        }
    }

    package var description: String {
        switch self {
        case .auto: "auto"
        case .off: "off"
        case .fixed(let port): "\(port)"
        }
    }
}
