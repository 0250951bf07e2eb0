import TorcBase
import TorcModel

/// All that a follower must store to go on where it has stopped. Do not change its form.
package struct FeedProgress: Equatable, Sendable {
    package struct Log: Equatable, Sendable {
        package var position: FeedPosition
        /// The number of the log's last `CutMark` up to there, or 0 if the follower has seen none.
        package var mark: UInt64

        package init(at position: FeedPosition, mark: UInt64 = 0) { (self.position, self.mark) = (position, mark) }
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
        }
        writer.write(latestWrite)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init([])
        for _ in 0..<(try reader.readCount(elementBytesMin: FeedPosition.wireBytes + 8)) {
            logs.append(try Log(at: reader.read(), mark: reader.readUInt64()))
        }
        latestWrite = try reader.read()
    }
}
