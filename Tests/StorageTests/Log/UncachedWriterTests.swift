import Foundation
import TorcBase
import XCTest

@testable import TorcStorage

final class UncachedWriterTests: XCTestCase {
    func test_anySequenceOfWrites_leavesTheSameFileAsOrdinaryWrites() throws {
        let folder = try TemporaryFolder()
        let writer = UncachedWriter(bufferBytes: 16 << 10)
        var random = Random(seed: 1)
        for isSpare in [false, true] {
            let path = folder.file("segment-\(isSpare)")
            try FileSystem.writeZeros(isSpare ? 300_000 : 0, to: path, uncached: true)
            let file = try FileSystem.openAgain(path)
            defer { FileSystem.close(file) }
            var wanted: [UInt8] = []
            for _ in 0..<100 {
                let toBoundary = -wanted.count & 4_095
                let sizes = [0, 1, Int.random(in: 0...50_000, using: &random)] + [0, 4_096, 16_384].map { toBoundary + $0 }
                let outputs = (0..<Int.random(in: 1...2, using: &random)).map { _ in
                    let bytes = (0..<sizes[Int.random(in: sizes.indices, using: &random)]).map { _ in
                        UInt8.random(in: 1...255, using: &random)
                    }
                    var output = Output(Array(bytes.prefix(bytes.count / 3)))
                    output.append(shared: Array(bytes.dropFirst(bytes.count / 3)))
                    return output
                }
                if Int.random(in: 0..<4, using: &random) == 0 {
                    try FileSystem.write(outputs, to: file, at: wanted.count)
                } else {
                    try writer.write(outputs, to: file, at: wanted.count)
                }
                wanted += outputs.flatMap(\.whole)
            }
            XCTAssertGreaterThan(wanted.count, 300_000)
            XCTAssertTrue(try FileSystem.readAll(path) == wanted)
        }
    }

    func test_failedWrite_throws() throws {
        let folder = try TemporaryFolder()
        try FileSystem.writeZeros(0, to: folder.file("segment"), uncached: false)
        let file = try FileSystem.open(folder.file("segment"), flags: O_RDONLY)
        defer { FileSystem.close(file) }
        XCTAssertThrowsError(try UncachedWriter().write([Output(Array(repeating: 1, count: 8_192))], to: file, at: 0))
    }
}
