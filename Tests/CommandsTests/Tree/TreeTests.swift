import Testing
import TorcBase

@testable import TorcCommands

struct TreeTests {
    private let slot = OneSlot()

    /// The middle one of three, so that roots lie on both sides.
    private func withTree<Result>(_ body: (Tree, Context) throws -> Result) throws -> Result {
        try slot.write { context in
            let head = try context.head(of: "k") ?? Head(new: .zset, roots: 3, at: context.key(context.held([0x6B])), in: context)
            return try body(head.tree(1), context)
        }
    }

    private func key(_ number: Int, common: Int = 0) -> [UInt8] {
        [UInt8](repeating: 7, count: common) + [UInt8(number >> 8), UInt8(number & 255)]
    }

    @Test(arguments: [0, 55, 63, 239])
    func randomChanges_agreeWithAnArray(common: Int) throws {
        slot.context.random = TorcBase.Random(seed: UInt64(common))
        var model: [(number: Int, value: [UInt8])] = []
        var deepest = 0
        for step in 0..<4_000 {
            let (number, kind, grows) = (slot.draw(3_000), slot.draw(100), step % 2_000 < 1_400)
            let rank = model.indices.partition { model[$0].number < number }
            let isThere = rank < model.count && model[rank].number == number
            try withTree { tree, context in
                let key = context.held(key(number, common: common))
                try #require(tree.rank(of: key) == rank)
                try #require(tree.find(key).isFound == isThere)
                if kind < (grows ? 90 : 30) {
                    let value = [UInt8](repeating: UInt8(kind), count: [0, 9, 90, 200, 512, 513][slot.draw(6)])
                    try tree.set(key, context.held(value))
                    model.replaceSubrange(rank..<rank + (isThere ? 1 : 0), with: [(number, value)])
                } else {
                    let ranks = rank..<min(model.count, rank + (!grows && kind > 96 ? slot.draw(60) : 1))
                    try tree.remove(ranks: ranks)
                    model.removeSubrange(ranks)
                }
                deepest = max(deepest, try tree.root.level)
                guard step % 200 == 0 else { return }
                for reversed in [false, true] {
                    var cursor = try tree.cursor(at: reversed ? rank - 1 : rank, reversed: reversed)
                    for (number, value) in reversed ? model[..<rank].reversed() : Array(model[rank...]) {
                        let item = try cursor.take()
                        try #require(Array(tree.key(of: item)) == self.key(number, common: common))
                        try #require(Array(tree.value(of: item)) == value)
                    }
                    try #require(cursor.next() == nil)
                }
            }
            if step % 400 == 0 { try slot.checkStructure() }
        }
        #expect(deepest >= 2)
        try withTree { tree, _ in try tree.remove(ranks: model.indices) }
        try slot.checkStructure()
        #expect(slot.entries.count == 1)
    }

    @Test(arguments: [false, true])
    func insertsInOrder_fillPages_andThinningMergesThem(descending: Bool) throws {
        try withTree { tree, context in
            for number in 0..<2_000 { try tree.set(context.held(key(descending ? 2_000 - number : number, common: 15)), .empty) }
        }
        #expect(slot.livePages.count <= 42)
        try withTree { tree, _ in for rank in 0..<100 { try tree.remove(ranks: rank..<rank + 19) } }
        #expect(slot.livePages.count <= 8)
        try slot.checkStructure()
    }

    @Test func pageNumbers_allUsedOnce_passOverLivePages() throws {
        let long = String(repeating: "x", count: 600)
        slot.fill("rpush k", long + "#", 0..<5)
        // The second time every number that comes up is taken.
        for round in 1...2 {
            try slot.write { (try $0.head(of: "k")!.edit() + Head.drawnOffset).setNumber(1 << 32, UInt64.self) }
            slot.fill("rpush k", long + "#", 5 * round..<5 * round + 5)
        }
        try slot.checkStructure()
        #expect(slot.strings("lrange k 0 -1") == (0..<15).map { long + String($0) })
    }
}
