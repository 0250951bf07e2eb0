import TorcBase
import TorcModel
import TorcWire

/// The starts that a node has made on its disk, as the disk itself remembers them, beside the slots: so it is as old as they are.
///
/// Invariant: a start stands here, durably, before anybody hears its name; and whatever the node has told others of its
/// position in it was durable then. So a disk that lacks the start which another node has spoken with, or that ended it before
/// the position that was told, is an earlier state of itself, or a copy of one, and what its node has said since is not on it.
struct DiskHistory: Equatable {
    /// So many are remembered. A node that has started more often since another one has heard of it counts as old to that one.
    static let livesMax = 64

    struct Life: Equatable {
        let name: UInt64
        /// How far the store was when the next one began; the latest has no end yet.
        var end = UInt64.max
    }

    let ring: RingID
    let member: Member
    /// The highest that is known here to have been used.
    var incarnation: UInt64
    private(set) var lives: [Life] = []

    init(ring: RingID, member: Member, incarnation: UInt64) {
        self.ring = ring
        self.member = member
        self.incarnation = incarnation
    }

    /// The process that wrote all this has ended there.
    mutating func close(at position: UInt64) {
        guard let last = lives.indices.last else { return }
        lives[last].end = min(lives[last].end, position)
    }

    mutating func begin(_ life: UInt64) {
        lives.append(Life(name: life))
        if lives.count > Self.livesMax { lives.removeFirst() }
    }

    var hasEarlierLives: Bool { lives.count > 1 }

    /// Whether this disk knows that start as one of its own.
    func contains(_ life: UInt64) -> Bool { lives.contains { $0.name == life } }

    /// Whether this disk has what another node knows of it.
    func covers(_ testimony: Testimony) -> Bool {
        lives.contains { $0.name == testimony.life && testimony.position <= $0.end }
    }
}

extension DiskHistory: WireFormat {
    func write(to writer: inout ByteWriter) {
        writer.write(ring.rawValue)
        writer.write(member)
        writer.write(incarnation)
        writer.write(lives)
    }
    init(from reader: inout ByteReader) throws(DecodeError) {
        let ring = RingID(rawValue: try reader.readUInt64())
        let member: Member = try reader.read()
        self.init(ring: ring, member: member, incarnation: try reader.readUInt64())
        lives = try reader.readArray(elementBytesMin: 16)
    }
}

extension DiskHistory.Life: WireFormat {
    func write(to writer: inout ByteWriter) {
        writer.write(name)
        writer.write(end)
    }
    init(from reader: inout ByteReader) throws(DecodeError) {
        let name = try reader.readUInt64()
        self.init(name: name, end: try reader.readUInt64())
    }
}
