import TorcModel
import TorcStore
import TorcWire

/// Lets the comparison of a shard skip the slots that have not changed, so that neither side reads them.
///
/// At the start of a slot this node sends the digests of the next slots. The source says how many of them are equal, and how many after
/// those are best compared in chunks. Skipping equal slots is the same as taking them as a chunk.
extension Copier {
    /// Asks about the slots after the cursor if it is at the start of one, and otherwise ends the next chunk where a question is due.
    /// - Returns: true if it has asked.
    func askForEqualSlots(of replica: Replica, after: [UInt8], from source: Member) -> Bool {
        guard let former = replica.pull?.former, former.comparedThrough.map(after.lexicographicallyPrecedes) != true else {
            return false
        }
        let next: (slot: Slot, after: [UInt8]?)? = replica.position(after: after)
        if let next, next.after != nil {
            replica.pull?.former?.comparedThrough = replica.bounds(of: next.slot).end
            return false
        }
        guard let next, let digests = former.digests(from: next.slot, chunkBytes: settings.chunkBytesMax) else {
            replica.pull?.former = nil
            return false
        }
        fetch(.equalSlots(from: next.slot, digests: digests), of: replica, from: source)
        return true
    }

    func onEqualSlots(_ answer: EqualSlots, for replica: Replica, _ pull: Pull) {
        let (equal, covered): (Int, Int) = (Int(answer.equalCount), Int(answer.equalCount) + Int(answer.comparedCount))
        guard case .copying(let after?, _?) = pull.phase, let (first, name) = replica.position(after: after), name == nil,
            let tallies = pull.former?.tallies(from: first).prefix(covered), tallies.count == covered, let last = tallies.last
        else { return failPull(of: replica) }
        replica.pull?.former?.comparedThrough = replica.bounds(of: last.slot).end
        guard let lastEqual = tallies.prefix(equal).last else { return fetchChunk(of: replica, after: after, from: pull.source) }
        guard let cursor = cursor(of: replica, at: answer.applied, pull) else { return }
        for tally in tallies.prefix(equal) {
            replica.setTally(tally)
            sync.counters.entriesKept += tally.keys
        }
        advance(replica, from: cursor, through: replica.bounds(of: lastEqual.slot).end, applied: answer.applied, tail: nil, pull)
    }
}

extension EqualSlots {
    /// The source's answer. After the first slot that differs, it goes on to the next run of equal slots that saves a whole chunk.
    init(among digests: [UInt64], from first: Slot, in replica: Replica, chunkBytes: Int) {
        let slots: some Sequence<Slot> = sequence(first: first, next: replica.nextSlot(after:))
        var (equal, covered): (Int, Int) = (0, 0)
        var run: (count: Int, bytes: UInt64) = (0, 0)
        for (slot, digest) in zip(slots, digests) {
            let tally: Tally = replica.tally(of: slot)
            if tally.digest != digest {
                run = (0, 0)
            } else if equal == covered {
                equal += 1
            } else {
                run = (run.count + 1, run.bytes + tally.bytes)
            }
            covered += 1
            guard run.bytes < chunkBytes else {
                covered -= run.count
                break
            }
        }
        self.init(equalCount: UInt32(equal), comparedCount: UInt32(covered - equal), applied: replica.log.commit)
    }
}
