import TorcAdmin
import TorcBase
import TorcRequests

/// What `torc standby` and `torc promote` ask of a standby ring (docs/design/feed.md#http-requests).
package enum HTTPStandbyRequest: Equatable, Sendable {
    /// `RingNote.standby` or `RingNote.batch`.
    case read(RingNote)
    /// Replaces the state whose serial is one lower, and the batch too unless that is empty.
    case store(StandbyState, batch: [UInt8])
    case apply(MirrorWrite)

    package static let statePath: String = "/cluster/standby"
    package static let batchPath: String = "/cluster/standby/batch"
    package static let changesPath: String = "/cluster/standby/changes"

    /// Nil if there is no such path.
    init?(_ message: HTTPMessage, path: String) throws(HTTPFault) {
        var reader: ByteReader = ByteReader(message.body)
        switch path {
        case Self.statePath where message.method == "POST":
            guard let state: StandbyState = try? reader.read() else {
                throw HTTPFault(.badRequest, "the body is no standby's state")
            }
            self = .store(state, batch: reader.readRest())
        case Self.statePath, Self.batchPath:
            try message.mustRead()
            self = .read(path == Self.statePath ? .standby : .batch)
        case Self.changesPath:
            try message.mustPost()
            guard let write: MirrorWrite = try? reader.read(), reader.isAtEnd, write.flushed.isEmpty || write.changes.isEmpty
            else {
                throw HTTPFault(.badRequest, "the body is no list of changes for a standby")
            }
            self = .apply(write)
        default: return nil
        }
    }
}
