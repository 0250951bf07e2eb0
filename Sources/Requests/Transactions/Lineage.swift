import TorcBase
import TorcModel

/// Names the history of a shard's log (docs/design/feed.md#histories). Versions cannot: a ring whose folders were put back issues them
/// a second time. It is part of each `CutMark`: do not change its form.
///
/// Invariant: if it includes a branch, the shard's data comes from a log that has this branch's last mark, and all entries before it.
package struct Lineage: Equatable, Sendable {
    /// The marks that one leader has written in one epoch.
    package struct Branch: Equatable, Sendable {
        package let id: UInt64
        package var lastMark: UInt64

        package init(id: UInt64, lastMark: UInt64) { (self.id, self.lastMark) = (id, lastMark) }
    }

    /// This keeps a mark below the size from which the log has patches.
    private static let branchesMax: Int = 12

    /// The latest last.
    package private(set) var branches: [Branch] = []
    /// The epoch of the latest branch.
    package private(set) var epoch: Epoch = 0
    /// The entry that has dropped all earlier branches, or zero.
    package private(set) var origin: Version = .zero

    package init() {}

    /// For a shard that starts over from a table which its log does not explain.
    package init(startingAt origin: Version) { self.origin = origin }

    package func includes(_ branch: Branch) -> Bool { branches.contains { $0.id == branch.id && $0.lastMark >= branch.lastMark } }

    /// - Parameter id: for the branch that the first mark of an epoch begins. No other may have it.
    package mutating func add(mark number: UInt64, in epoch: Epoch, id: @autoclosure () -> UInt64) {
        if exchange(&self.epoch, with: epoch) == epoch, let last = branches.indices.last {
            branches[last].lastMark = number
        } else {
            branches = branches.suffix(Self.branchesMax - 1) + [Branch(id: id(), lastMark: number)]
        }
    }

    /// For a merge: takes as many of the other parts' branches as fit, the latest first.
    package mutating func include(_ others: [Lineage]) {
        for branch in others.flatMap(\.branches).sorted(by: { $0.lastMark > $1.lastMark })
        where branches.count < Self.branchesMax && !includes(branch) {
            branches.insert(branch, at: 0)
        }
        origin = others.reduce(origin) { max($0, $1.origin) }
    }
}

extension Lineage: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(branches)
        writer.write(epoch)
        writer.write(origin)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        (branches, epoch, origin) = try (reader.readArray(elementBytesMin: 16), reader.readUInt32(), reader.read())
    }
}

extension Lineage.Branch: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(id)
        writer.write(lastMark)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(id: reader.readUInt64(), lastMark: reader.readUInt64())
    }
}
