import TorcConsole
import TorcCrypto
import XCTest

@testable import TorcBackupFiles
@testable import TorcBackups

final class EncryptionTests: XCTestCase {
    private final class Memory: ByteSource, ByteSink {
        let name = "it"
        let size: UInt64? = nil
        var bytes: ArraySlice<UInt8>

        init(_ bytes: [UInt8] = []) { self.bytes = bytes[...] }

        func read(_ count: Int) -> [UInt8] {
            defer { bytes = bytes.dropFirst(count) }
            return Array(bytes.prefix(count))
        }

        func write(_ new: [UInt8]) { bytes += new }
        func finish() {}
        func discard() {}
    }

    private let (header, chunk, sealedChunk) = (60, 64 << 10, (64 << 10) + 16)

    private func keys(_ numbers: Int...) throws -> BackupKeys {
        let secrets = try numbers.map { try XCTUnwrap(RingSecret(Array("0123456789abcdef0123456789abcdef\($0)".utf8))) }
        return BackupKeys(secrets[0], Array(secrets.dropFirst()), from: "keys")
    }

    private func content(_ count: Int) -> [UInt8] { (0..<count).map { UInt8(truncatingIfNeeded: $0 % 251) } }

    private func encrypt(_ plain: [UInt8], inPiecesOf step: Int = 50_000) throws -> [UInt8] {
        let file = Memory()
        let sink = try EncryptingSink(to: file, with: keys(1))
        for start in stride(from: 0, to: plain.count, by: step) { try sink.write(Array(plain[start...].prefix(step))) }
        try sink.finish()
        return Array(file.bytes)
    }

    private func decrypt(_ bytes: [UInt8], _ keys: BackupKeys?) throws -> [UInt8] {
        let source = try DecryptingSource(from: Memory(bytes), with: keys)
        var plain: [UInt8] = []
        while case let piece = try source.read(30_001), !piece.isEmpty { plain += piece }
        return plain
    }

    func test_anyLength_comesBack_withAnyLineOfTheKeyFile() throws {
        for count in [0, 1, chunk - 1, chunk, chunk + 1, 3 * chunk] {
            for step in [1_000, chunk, 1 << 20] {
                let file = try encrypt(content(count), inPiecesOf: step)
                XCTAssertEqual(UInt64(file.count), EncryptingSink.size(for: UInt64(count)))
                XCTAssertEqual(try decrypt(file, keys(2, 1)), content(count))
            }
        }
    }

    func test_twoFiles_shareNoKeyStream() throws {
        XCTAssertNotEqual(try encrypt(content(100)).suffix(116), try encrypt(content(100)).suffix(116))
    }

    func test_anyChange_isRefused() throws {
        let (file, other) = (try encrypt(content(2 * chunk)), try encrypt(content(2 * chunk)))
        let (first, second) = (header..<header + sealedChunk, header + sealedChunk..<header + 2 * sealedChunk)
        var changed: [[UInt8]] = [
            file + [0], Array(file[..<header] + file[second] + file[first] + file[second.upperBound...]),
            Array(file[..<header] + file[second.lowerBound...]), Array(file[..<first.upperBound] + other[second.lowerBound...]),
        ]
        for place in Array(0...header) + [first.upperBound - 1, first.upperBound, second.upperBound, file.count - 1] {
            var flipped = file
            flipped[place] ^= 1 << UInt8(place % 8)
            changed += [flipped, Array(file[..<place])]
        }
        let keys = try keys(1)
        for (index, bytes) in changed.enumerated() { XCTAssertThrowsError(try decrypt(bytes, keys), "change \(index)") }
    }

    func test_wrongKey_noKey_andAPlainFile_areNamed() throws {
        let (file, needed) = (try encrypt(content(9)), try keys(1).fingerprints[0])
        let plain = BackupFormat.start(of: BackupFormat.number) + content(9)
        XCTAssertEqual(try decrypt(plain, nil), plain)
        for (bytes, keys, words) in [(file, try keys(2), needed), (file, nil, needed), (plain, try keys(1), "is not encrypted")] {
            XCTAssertThrowsError(try decrypt(bytes, keys)) {
                XCTAssertEqual(($0 as? CLIError)?.isAboutKey, true)
                XCTAssertTrue("\($0)".contains(words), "\($0)")
            }
        }
    }
}
