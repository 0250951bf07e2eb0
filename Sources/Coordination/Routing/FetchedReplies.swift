import TorcBase
import TorcModel
import TorcRequests

/// Long replies that have been received, so that their stored copies can be deleted.
struct FetchedReplies {
    fileprivate var names: [Slot: [[UInt8]]] = [:]
    private var bytes = 0

    /// Too many to wait for the next tick.
    var areMany: Bool { bytes > 1 << 20 }

    mutating func note(_ reply: [UInt8], to request: RequestInFlight) {
        // A client that names its requests may ask again.
        guard reply.count > Limits.rememberedReplyBytesMax, !request.request.isNamed else { return }
        names[request.slot, default: []].append(request.request.nameOfReply(in: request.slot))
        bytes += reply.count
    }
}

extension Coordinator {
    /// If this fails, they expire.
    func deleteFetchedReplies() {
        let all = fetched.names.sorted { $0.key < $1.key }
        fetched = FetchedReplies()
        for (slot, names) in all {
            for start in stride(from: 0, to: names.count, by: Limits.batchWritesMax) {
                let items = names[start...].prefix(Limits.batchWritesMax).map {
                    KeyedWrite(key: $0, write: Write(.delete, for: .forever))
                }
                ask(.batch(items), of: [], in: slot) { _ in }
            }
        }
    }
}
