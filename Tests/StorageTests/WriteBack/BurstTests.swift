import Foundation
import Synchronization
import TorcStore
import XCTest

@testable import TorcStorage

final class BurstTests: XCTestCase {
    func test_burst_pausesTheWriteBack_keepsItsLogOutOfTheCache_andIsWrittenBackOnceTheRoomIsSpent() throws {
        let folder = try TemporaryFolder()
        let isHeld = Atomic(true)
        let isWaiting = Atomic(false)
        let pauses = Atomic(0)
        var tuning = DiskTuning.tiny { step in
            guard step == .writtenBack else { return }
            isWaiting.store(true, ordering: .releasing)
            while isHeld.load(ordering: .acquiring) { usleep(200) }
            isWaiting.store(false, ordering: .releasing)
        }
        tuning.behindBytesMax = 32 << 20
        // The burst never ends, however slowly the test runs.
        tuning.burstBytesPerSecond = 0
        tuning.onPause = { pauses.add(1, ordering: .releasing) }
        let store = try DiskStore(path: folder.path, policy: .always, tuning: tuning, wake: {})
        defer { store.close() }
        defer { isHeld.store(false, ordering: .releasing) }
        var written = 0
        func write(_ count: Int) {
            for number in written..<written + count {
                store.put(entry(UInt64(number), bytes: 320_000), key: Array("key\(number)".utf8), in: slot(1))
                let ticket = store.commit(mustSync: true)
                waitUntil("the write is durable") { store.durable >= ticket }
            }
            written += count
        }
        func awaitPauses() {
            let before = pauses.load(ordering: .acquiring)
            waitUntil("the write-back rests") { pauses.load(ordering: .acquiring) >= before + 2 }
        }

        write(25)
        waitUntil("the burst is noticed") { store.writeBack.urgency == .paused }
        isHeld.store(false, ordering: .releasing)
        awaitPauses()
        let (stored, earlier) = (store.stored, Set(segments(in: folder)))
        write(25)
        awaitPauses()
        XCTAssertEqual(store.stored, stored)

        let full = segments(in: folder).filter { !earlier.contains($0) }.dropLast()
        XCTAssertGreaterThan(full.count, 5)
        try FileSystem.writeZeros(64 << 10, to: folder.file("control"), uncached: true)
        let livesInMemory = try isMostlyCached(folder.file("control"))
        XCTAssertEqual(try full.map(isMostlyCached), full.map { _ in livesInMemory })

        isHeld.store(true, ordering: .releasing)
        while store.writeBack.urgency == .paused, written < 200 { write(1) }
        waitUntil("the write-back has resumed") { isWaiting.load(ordering: .acquiring) }
        let beforeTail = Set(segments(in: folder))
        write(8)
        let tail = segments(in: folder).filter { !beforeTail.contains($0) }.dropLast()
        XCTAssertFalse(tail.isEmpty)
        XCTAssertEqual(try tail.map(isMostlyCached), tail.map { _ in livesInMemory }, "it is still far behind")

        isHeld.store(false, ordering: .releasing)
        waitUntil("all is in the database") { store.writeBack.behindBytes == 0 }
        XCTAssertNil(store.failure)
    }

    private func segments(in folder: TemporaryFolder) -> [String] {
        FileSystem.names(in: folder.file("log")).filter { $0.hasSuffix(".seg") }.sorted().map { folder.file("log/\($0)") }
    }

    private func isMostlyCached(_ path: String) throws -> Bool {
        let (file, size) = (open(path, O_RDONLY), try XCTUnwrap(FileSystem.size(of: path)))
        defer { close(file) }
        let mapped = mmap(nil, size, PROT_READ, MAP_SHARED, file, 0)
        defer { munmap(mapped, size) }
        var pages = [UInt8](repeating: 0, count: size / 4_096 + 1)
        XCTAssertEqual(mincore(mapped, size, &pages), 0)
        return pages.count { $0 & 1 == 1 } > pages.count / 2
    }
}
