import TorcBase
import TorcModel

/// Up to where a slot may have forgotten request ids without a trace, of either kind; zero: it has not.
package struct UnmarkedRequests: Equatable, Sendable {
    package static let zero: UnmarkedRequests = UnmarkedRequests(clients: .zero, coordinators: .zero)

    package let clients: Version
    package let coordinators: Version

    package init(clients: Version, coordinators: Version) {
        self.clients = clients
        self.coordinators = coordinators
    }
}

extension UnmarkedRequests: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(clients)
        writer.write(coordinators)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(clients: try reader.read(), coordinators: try reader.read())
    }
}
