import TorcEngine
import TorcRedis

/// The commands that reach beyond the ends.
extension ListCommands {
    /// That the third word names.
    private static func place(in list: List, _ context: Context) throws(RedisFault) -> (tree: Tree, place: Place)? {
        let (index, count) = (try context.integer(2), try list.count)
        return index >= -count && index < count ? try list.place(at: index < 0 ? index + count : index) : nil
    }

    static func get(_ context: Context) throws(RedisFault) {
        guard let list = try list(context), let found = try place(in: list, context) else { return context.reply.null() }
        context.reply.bulk(try list.element(of: found.place.item))
    }

    static func set(_ context: Context) throws(RedisFault) {
        guard let list = try list(context) else { throw .noSuchKey }
        guard let found = try place(in: list, context) else { throw RedisFault("ERR index out of range") }
        try found.tree.replaceValue(at: found.place, with: context[3])
        list.head.note(.lset)
        context.reply.ok()
    }

    static func range(_ context: Context) throws(RedisFault) {
        let (first, last) = (try context.integer(2), try context.integer(3))
        guard let list = try list(context) else { return context.reply.array(0) }
        let range = Range(first: first, last: last, among: try list.count)
        context.reply.array(range.count)
        try context.replyInPieces(range.count, of: list.head.entry) { done throws(RedisFault) in
            var written = 0
            repeat {
                let place = try list.place(at: range.lowerBound + done + written).place
                written += try reply(upTo: range.count - done - written, from: place, of: list, context)
            } while done + written < range.count && !context.isPieceFull
            return written
        }
    }

    /// Elements of one leaf, at least one. The reply grows once for all short ones in a row.
    private static func reply(upTo wanted: Int, from place: Place, of list: List, _ context: Context) throws(RedisFault) -> Int {
        let (leaf, end) = (place.node, min(place.node.count, place.index + wanted))
        var index = place.index
        repeat {
            context.reply.bulk(try list.element(of: leaf.item(index)))
            index += 1
            // Items that can be read one after the other don't overlap.
            context.reply.output.bytes.append(upTo: leaf.itemBytes + 8 * (end - index)) { start in
                var next = start
                while index < end, let item = try? leaf.item(index), item.valueOverflow == nil, item.shortValue.count < 1_000 {
                    next = writeBulk(item.shortValue, to: next)
                    index &+= 1
                }
                return next - start
            }
        } while index < end && !context.isPieceFull
        try context.spend(index - place.index + leaf.itemBytes / 100)
        return index - place.index
    }

    /// Of fewer than 1,000 bytes, to which it adds up to 8.
    @inline(__always)
    private static func writeBulk(_ bytes: Bytes, to start: UnsafeMutablePointer<UInt8>) -> UnsafeMutablePointer<UInt8> {
        let count = UInt32(truncatingIfNeeded: bytes.count)
        let last = start + (count < 10 ? 1 : count < 100 ? 2 : 3)
        start[0] = UInt8(ascii: "$")
        if count >= 100 { last[-2] = UInt8(truncatingIfNeeded: 0x30 | count / 100) }
        if count >= 10 { last[-1] = UInt8(truncatingIfNeeded: 0x30 | count / 10 % 10) }
        (last[0], last[1], last[2]) = (UInt8(truncatingIfNeeded: 0x30 | count % 10), 0x0D, 0x0A)
        UnsafeMutableRawPointer(last + 3).setBytes(bytes)
        let end = last + 3 + bytes.count
        (end[0], end[1]) = (0x0D, 0x0A)
        return end + 2
    }

    static func trim(_ context: Context) throws(RedisFault) {
        let (first, last) = (try context.integer(2), try context.integer(3))
        context.reply.ok()
        guard let list = try list(context) else { return }
        let count = try list.count
        let kept = Range(first: first, last: last, among: count)
        if kept.isEmpty { return list.head.didRemove(.ltrim, leaving: 0) }
        if kept.count == count {
            // Redis counts it as a change.
            list.head.touch()
        } else if list.head.isCheaperAnew(keeping: kept.count, of: count) {
            var elements: [Bytes] = []
            try list.walk(skipping: kept.lowerBound) { item throws(RedisFault) in
                elements.append(context.joined(try list.element(of: item)))
                return elements.count < kept.count
            }
            list.head.removeAll(roots: 3)
            for element in elements { try list.push(element, at: .back) }
        } else {
            try list.remove(kept.upperBound..<count)
            try list.remove(0..<kept.lowerBound)
        }
        list.head.note(.ltrim)
    }

    static func insert(_ context: Context) throws(RedisFault) {
        let side = try Side(context[2], front: "before", back: "after")
        guard let list = try list(context) else { return context.reply.integer(0) }
        var pivot: Int?
        try list.search(context[3], from: .front) {
            pivot = $0
            return false
        }
        guard let pivot else { return context.reply.integer(-1) }
        let (tree, place) = try list.place(at: side == .front ? pivot : pivot + 1)
        try tree.insert(.empty, context[4], at: place)
        list.head.note(.linsert)
        context.reply.integer(try list.count)
    }

    static func remove(_ context: Context) throws(RedisFault) {
        let wanted = try context.integer(2)
        guard let list = try list(context) else { return context.reply.integer(0) }
        var found: [Int] = []
        try list.search(context[3], from: wanted < 0 ? .back : .front) {
            found.append($0)
            return found.count != wanted.magnitude
        }
        if wanted >= 0 { found.reverse() }
        for index in found {
            let (tree, place) = try list.place(at: index)
            try tree.remove(at: place)
        }
        if !found.isEmpty { list.head.didRemove(.lrem, leaving: try list.count) }
        context.reply.integer(found.count)
    }

    static func positions(_ context: Context) throws(RedisFault) {
        var (rank, wanted, length) = (1, Int?.none, 0)
        for index in stride(from: 3, to: context.count, by: 2) {
            guard index + 1 < context.count else { throw .syntax }
            if context[index].means("rank") {
                rank = try context.signedAmount(index + 1)
                guard rank != 0 else { throw zeroRank }
            } else if context[index].means("count") {
                wanted = try context.integer(index + 1, atLeast: 0, or: "ERR COUNT can't be negative")
            } else if context[index].means("maxlen") {
                length = try context.integer(index + 1, atLeast: 0, or: "ERR MAXLEN can't be negative")
            } else {
                throw .syntax
            }
        }
        var (found, matches): ([Int], UInt) = ([], 0)
        try list(context)?.search(context[2], from: rank < 0 ? .back : .front, among: length == 0 ? .max : length) {
            matches += 1
            guard matches >= rank.magnitude else { return true }
            found.append($0)
            return found.count != wanted ?? 1
        }
        if wanted != nil { context.reply.array(found.count) } else if found.isEmpty { context.reply.null() }
        for index in found { context.reply.integer(index) }
    }

    private static let zeroRank = RedisFault(
        "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... "
            + "or use negative to start from the end of the list")
}
