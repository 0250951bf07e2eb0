import TorcModel
import TorcRequests

/// A write that its client named itself, so that it can send it again, perhaps to another node.
package struct ClientRequest: Equatable, Sendable {
    /// Chosen by the client. Its origin is random, and each number names one write.
    package let id: RequestID
    /// Whether the client may have sent it before, to whatever node.
    package let isRetry: Bool

    package init(id: RequestID, isRetry: Bool) {
        self.id = id
        self.isRetry = isRetry
    }

    /// The origin is a hash of the client's name. One pair of clients in 2⁶³ shares it by chance.
    package init(_ name: RequestName) {
        id = RequestID(origin: RequestID.originOfClient(XXH3.hash(name.client)), number: name.sequence)
        isRetry = name.isRetry
    }
}
