import Glibc
import TorcBase
import XCTest

@testable import TorcStorage

final class HeapTests: XCTestCase {
    func test_everySize_hasTheRoomThatRoundedSays_andWastesLittle() {
        for bytes in Heap.blockBytesMin...Heap.shelvedBytesMax {
            var heap = Heap()
            let (first, second) = (heap.allocate(bytes), heap.allocate(bytes))
            XCTAssertEqual(second - first, Heap.rounded(bytes))
            XCTAssertTrue((bytes...bytes + 3 + bytes / 12).contains(heap.taken(by: bytes)), "\(bytes)")
            if bytes % 8 == 0 { XCTAssertEqual(Int(bitPattern: second) % 8, 0) }
        }
    }

    func test_randomHistory_keepsEveryBlock_andFewHoles() {
        var random = TorcBase.Random(seed: 1)
        var heap = Heap(slackBytes: 5_000)
        var blocks = [(start: UnsafeMutableRawPointer, bytes: [UInt8])?](repeating: nil, count: 2_000)
        var moves = 0
        func free(_ number: Int) {
            guard let (start, bytes) = blocks[number].take() else { return }
            XCTAssertEqual(memcmp(start, bytes, bytes.count), 0)
            heap.free(start, bytes: bytes.count)
        }
        for step in 0..<40_000 {
            let number = Int.random(in: blocks.indices, using: &random)
            free(number)
            let sizes = [16...24, 4_000...4_200, 250...270, 16...3_000][step / 5_000 % 4]
            var bytes = [UInt8](repeating: UInt8(step % 256), count: .random(in: sizes, using: &random))
            bytes.withUnsafeMutableBytes { $0.storeBytes(of: BlockOwner(entryOf: UInt16(number)).bits, as: UInt64.self) }
            let start = heap.allocate(bytes.count)
            start.copyMemory(from: bytes, byteCount: bytes.count)
            blocks[number] = (start, bytes)
            heap.payDebt { move in
                XCTAssertEqual(blocks[move.owner.slotIndex]?.start, move.from)
                blocks[move.owner.slotIndex]?.start = move.to
                moves += 1
            }
            guard heap.holeBytes <= 10_000 else { return XCTFail("holes pile up at step \(step)") }
        }
        XCTAssertTrue((1_000...40_000).contains(moves), "\(moves)")
        blocks.indices.forEach(free)
    }

    func test_slabs_givenBack_leaveMemory_andTheOthersKeepTheirBytes() {
        var slabs = Slabs()
        defer { slabs.free() }
        func isResident(_ slab: UnsafeMutableRawPointer) -> Bool {
            var state: UInt8 = 0
            return mincore(slab, 1, &state) == 0 && state & 1 == 1
        }
        let all = (0..<1_100).map { _ in slabs.take() }
        for (number, slab) in all.enumerated() { slab.storeBytes(of: number, as: Int.self) }
        let kept = stride(from: 0, to: 1_000, by: 10)
        for number in all.indices where !kept.contains(number) { slabs.give(all[number]) }
        XCTAssertEqual(slabs.ranges, [])
        XCTAssertEqual(all[..<1_000].count(where: isResident), 104)
        XCTAssertEqual(slabs.bytes, 104 * Slabs.slabBytes)
        let again = Set((0..<1_000).map { _ in slabs.take() })
        XCTAssertEqual(again.count, 1_000)
        for slab in again { slab.storeBytes(of: -1, as: Int.self) }
        for number in kept { XCTAssertEqual(all[number].load(as: Int.self), number) }
    }
}
