import TorcBase
import TorcModel
import XCTest

@testable import TorcKeyspace

final class SlotSnapshotTests: XCTestCase {
    private typealias Table = [[UInt8]: Entry]

    private func run(of table: Table, after: [UInt8]?, count: Int) -> (entries: EntryRun, isLast: Bool) {
        let rest = table.filter { after?.lexicographicallyPrecedes($0.key) ?? true }
            .sorted { $0.key.lexicographicallyPrecedes($1.key) }
        return (EntryRun(rest.prefix(count).map { KeyedEntry(key: $0.key, entry: $0.value) }), rest.count <= count)
    }

    func test_pages_whileTheTableChanges_showItAsItWasInOrder() throws {
        for seed in UInt64(0)..<24 {
            var random = Random(seed: seed)
            let names = [[]] + (0..<[3, 40, 900][Int(seed % 3)]).map { Array(String($0).utf8) }
            func entry() -> Entry? {
                let value = UInt8.random(in: 0...255, using: &random)
                return value < 100 ? nil : Entry(value: [value], version: .zero, timestamp: .init(milliseconds: 1), expiry: nil)
            }
            var table = Table()
            for name in names { table[name] = entry() }
            let (original, snapshot) = (table, SlotSnapshot(at: .zero))
            var (found, isLast) = ([KeyedEntry](), false)
            while !isLast {
                for name in names.shuffled(using: &random).prefix(names.count / 4 + 1) {
                    name.withUnsafeBytes { snapshot.keep($0) { table[$0] } }
                    table[name] = seed % 4 == 0 ? nil : entry()
                }
                let count = Int.random(in: 1...names.count / 3, using: &random)
                let page = try snapshot.run(after: found.last?.key, bytesMax: Int.random(in: 1...names.count, using: &random)) {
                    run(of: table, after: $0, count: count)
                }
                XCTAssertTrue(page.isLast || !page.entries.isEmpty)
                (found, isLast) = (found + page.entries.entries, page.isLast)
            }
            XCTAssertEqual(found, run(of: original, after: nil, count: .max).entries.entries, "seed \(seed)")
            for name in names { XCTAssertEqual(snapshot.entry(name) { table[name] }, original[name], "seed \(seed)") }
        }
    }
}
