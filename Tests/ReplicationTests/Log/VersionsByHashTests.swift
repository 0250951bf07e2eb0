import TorcBase
import TorcModel
import XCTest

@testable import TorcReplication

final class VersionsByHashTests: XCTestCase {
    func test_anyChanges_leaveWhatADictionaryHas() {
        var (random, map, model) = (Random(seed: 4), VersionsByHash(), [UInt64: Version]())
        for sequence in 1...UInt64(5_000) {
            let hash = random.next() % 3_000
            XCTAssertEqual(map[hash], model[hash])
            map.set(Version(epoch: 1, sequence: sequence), at: hash)
            model[hash] = Version(epoch: 1, sequence: sequence)
        }
        XCTAssertEqual(map.count, model.count)
        for hash in 0..<UInt64(3_000) { XCTAssertEqual(map[hash], model[hash]) }
    }
}
