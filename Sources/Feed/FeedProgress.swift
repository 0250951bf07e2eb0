import TorcBase
import TorcModel
import TorcRequests

/// All that a follower must store to go on where it has stopped. Do not change its form.
package struct FeedProgress: Equatable, Sendable {
    package struct Log: Equatable, Sendable {
        package var position: FeedPosition
        /// The number of the log's last `CutMark` up to there, or 0 if the follower has seen none.
        package var mark: UInt64
        /// Names the history that the position belongs to. Nil until the follower has seen a mark.
        package var branch: Lineage.Branch?

        package init(at position: FeedPosition, mark: UInt64 = 0, branch: Lineage.Branch? = nil) {
            (self.position, self.mark, self.branch) = (position, mark, branch)
        }
    }

    /// Together they have every slot once.
    package var logs: [Log]
    package var latestWrite: Timestamp = Timestamp(milliseconds: 0)

    package init(_ logs: [Log]) { self.logs = logs }

    package var positions: [FeedPosition] { logs.map(\.position) }

    /// The start of a new follower.
    /// - Parameter tables: `FeedReply.shards` of some nodes. The first says which logs there are.
    /// - Returns: nil if none of them holds one of those logs.
    package init?(tables: [[FeedPosition]]) {
        var versions: [FeedPosition.Log: Version] = [:]
        for position in tables.joined() where position.version != FeedReply.notHeld {
            versions[position.log] = max(position.version, versions[position.log] ?? .zero)
        }
        guard let table = tables.first, !table.isEmpty else { return nil }
        self.init(table.compactMap { item in versions[item.log].map { Log(at: FeedPosition(in: item.log, at: $0)) } })
        guard logs.count == table.count else { return nil }
    }
}

extension FeedProgress: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(UInt32(logs.count))
        for log in logs {
            writer.write(log.position)
            writer.write(log.mark)
            writer.write(log.branch)
        }
        writer.write(latestWrite)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) { try self.init(from: &reader, hasBranches: true) }

    /// A standby's `StandbyState.progress`, which has no branches if 0.3.0 has stored it.
    package init?(stored bytes: [UInt8]) {
        for hasBranches in [true, false] {
            var reader: ByteReader = ByteReader(bytes)
            guard let progress = try? FeedProgress(from: &reader, hasBranches: hasBranches), reader.isAtEnd else { continue }
            self = progress
            return
        }
        return nil
    }

    /// - Parameter hasBranches: false for archive format 13.
    package init(from reader: inout ByteReader, hasBranches: Bool) throws(DecodeError) {
        self.init([])
        for _ in 0..<(try reader.readCount(elementBytesMin: FeedPosition.wireBytes + 8)) {
            logs.append(try Log(at: reader.read(), mark: reader.readUInt64(), branch: hasBranches ? reader.readOptional() : nil))
        }
        latestWrite = try reader.read()
    }
}
