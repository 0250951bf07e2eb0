import TorcBase
import TorcModel
import TorcStore
import XCTest

@testable import TorcStorage

/// An entry that changes in memory without a write fails its checksum.
final class ChecksumTests: XCTestCase {
    private let table = Table(seed: 1)
    private let key = Array("key".utf8)

    private func isCorrupt() -> Bool { key.withUnsafeBytes { table.isCorrupt($0, in: slot(1)) } }

    /// Flips a bit of the byte at `offset` from the start of the value.
    private func flip(_ offset: Int) {
        guard case .entry(let view) = key.withUnsafeBytes({ table.find($0, in: slot(1)) }), let start = view.value.baseAddress
        else { return XCTFail("no entry") }
        (UnsafeMutableRawPointer(mutating: start) + offset).assumingMemoryBound(to: UInt8.self).pointee ^= 4
    }

    func test_flippedBit_inValueOrExpiry_isNoticedUntilTheEntryIsPutAgain() {
        XCTAssertFalse(isCorrupt())
        // Short and long forms, and an entry that is rewritten in place.
        for (number, bytes) in [10, 10, 11, 300, 5_000].enumerated() {
            table.put(entry(UInt64(number + 1), bytes: bytes, expiry: 7), key: key, in: slot(1), batch: 3)
            for offset in [0, bytes - 1, bytes, bytes + 7] {
                XCTAssertFalse(isCorrupt())
                flip(offset)
                XCTAssertTrue(isCorrupt(), "\(offset) of \(bytes)")
                flip(offset)
            }
            flip(0)
        }
    }

    func test_flippedBit_inALargeValue_isNoticedByItsDigest() {
        let plain = entry(1, bytes: Limits.largeValueBytes)
        let digest = ContentDigest(of: plain.value)
        table.put(
            Entry(value: plain.value, version: plain.version, timestamp: plain.timestamp, expiry: nil, digest: digest), key: key,
            in: slot(1))
        XCTAssertFalse(isCorrupt())
        flip(40_000)
        XCTAssertTrue(isCorrupt())
    }

    func test_renewChecksum_acceptsWhatIsThere() {
        for bytes in [10, 300] {
            table.put(entry(1, bytes: bytes), key: key, in: slot(1))
            flip(0)
            table.renewChecksum(of: key, in: slot(1))
            XCTAssertFalse(isCorrupt())
        }
    }

    func test_exchange_showsTheOldEntryWithTheHashThatItWasPutWith() {
        var (added, removed): ([UInt64], [UInt64]) = ([], [])
        for (number, bytes) in [10, 10, 300, 300, 301, 70_000, 5_000, 10].enumerated() {
            let new = entry(UInt64(number + 1), bytes: bytes)
            new.value.withUnsafeBytes { value in
                key.withUnsafeBytes { key in
                    table.exchange(
                        PlainEntry(value: value, version: new.version, timestamp: new.timestamp), key: key, in: slot(1),
                        before: { removed.append($1) }, after: { added.append($1) })
                }
            }
            // A long entry is not hashed again.
            if bytes == 5_000 { flip(0) }
        }
        XCTAssertEqual(removed, added.dropLast())
    }
}
