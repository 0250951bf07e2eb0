/// The client connection that a request came on, as its coordinator numbers them. Requests of one lane and slot keep their order;
/// others may pass a request that waits for the disk.
///
/// On the wire it is the upper 16 bits of the request's number.
package struct Lane: Hashable, Sendable {
    private static var shift: UInt64 { 48 }

    package static var shared: Lane { Lane(rawValue: 0) }
    /// For the node's own requests.
    package static var own: Lane { Lane(rawValue: .max) }

    private let rawValue: UInt16

    private init(rawValue: UInt16) { self.rawValue = rawValue }

    /// - Parameter token: of a client's request, whose upper 16 bits name its connection.
    @inline(__always)
    package init(ofToken token: UInt64) { rawValue = UInt16(truncatingIfNeeded: token &>> Self.shift) }

    package var index: Int { Int(rawValue) }

    @inline(__always)
    func packed(with number: UInt64) -> UInt64 { UInt64(rawValue) &<< Self.shift | number }

    @inline(__always)
    static func unpack(_ word: UInt64) -> (lane: Lane, number: UInt64) { (Lane(ofToken: word), word & (1 &<< shift &- 1)) }
}
