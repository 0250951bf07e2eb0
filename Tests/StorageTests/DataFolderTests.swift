import Foundation
import TorcModel
import XCTest

@testable import TorcStorage

final class DataFolderTests: XCTestCase {
    private func id(_ text: String) throws -> NodeID { try XCTUnwrap(NodeID(text)) }

    private func open(_ path: String, _ node: String? = "server1") throws -> DataFolder {
        try DataFolder(at: path, node: try node.map(id), version: "0.1.0")
    }

    private func refusal(_ path: String, _ node: String? = "server1") -> String {
        do {
            _ = try open(path, node)
            return ""
        } catch {
            return (error as? DataFolderError)?.message ?? "another error: \(error)"
        }
    }

    func test_open_newFolder_isMadeWithItsParentsAndKeptAcrossStarts() throws {
        let base = try TemporaryFolder()
        let path = base.file("a/b/server1")
        var folder: DataFolder? = try open(path)
        let disk = try XCTUnwrap(folder?.disk)
        XCTAssertNotEqual(disk.rawValue, 0)
        XCTAssertNil(folder?.ring)
        XCTAssertEqual(folder?.incarnation, 0)
        try folder?.remember(ring: RingID(rawValue: 77), incarnation: 1)
        try folder?.remember(ring: RingID(rawValue: 77), incarnation: 10)
        folder = nil
        folder = try open(path)
        XCTAssertEqual(folder?.node, try id("server1"))
        XCTAssertEqual(folder?.disk, disk)
        XCTAssertEqual(folder?.ring, RingID(rawValue: 77))
        XCTAssertEqual(folder?.incarnation, 10)
        XCTAssertEqual(folder?.createdBy, "0.1.0")
    }

    func test_open_withoutID_makesOneAndKeepsIt() throws {
        let base = try TemporaryFolder()
        let first = try open(base.file("x"), nil)
        let node = first.node
        first.close()
        XCTAssertEqual(try open(base.file("x"), nil).node, node)
        XCTAssertNotEqual(try open(base.file("y"), nil).node, node)
    }

    func test_open_twoFolders_haveDifferentDisks() throws {
        let base = try TemporaryFolder()
        XCTAssertNotEqual(try open(base.file("x")).disk, try open(base.file("y")).disk)
    }

    func test_open_formatBeforeTheLog_isTakenOverAndMarked() throws {
        let base = try TemporaryFolder()
        let path = base.file("x")
        let disk = try open(path).disk
        let whole = try String(contentsOfFile: "\(path)/torc", encoding: .utf8)
        for older in 3...9 {
            try whole.replacingOccurrences(of: "format 18", with: "format \(older)").write(
                toFile: "\(path)/torc", atomically: true, encoding: .utf8)
            XCTAssertEqual(try open(path).disk, disk)
            XCTAssertEqual(try String(contentsOfFile: "\(path)/torc", encoding: .utf8), whole)
        }
    }

    func test_open_inUse_isRefusedUntilClosed() throws {
        let base = try TemporaryFolder()
        let path = base.file("x")
        let folder = try open(path)
        XCTAssertEqual(
            refusal(path), "data folder \(path) is in use by another torc-node; stop that one first or give another -data")
        folder.close()
        XCTAssertEqual(refusal(path), "")
    }

    func test_open_ofAnotherNode_isRefused() throws {
        let base = try TemporaryFolder()
        let path = base.file("x")
        _ = try open(path, "server2")
        XCTAssertEqual(
            refusal(path),
            "data folder \(path) belongs to node server2, not server1; give -id server2 or another -data")
    }

    func test_open_newerFormat_isRefusedWhateverElseItSays() throws {
        let base = try TemporaryFolder()
        try "format 19\nnovelty x\nnode server1\n".write(
            toFile: base.file("torc"), atomically: true, encoding: .utf8)
        XCTAssertEqual(
            refusal(base.path),
            "data folder \(base.path) has format 19; this torc-node reads 18: use a newer torc-node")
    }

    func test_open_earlierFormats_keepTheirLayout_andBecome13() throws {
        for (layout, format) in [
            (DatabaseLayout.sharded, 9), (.single, 10), (.sharded, 11), (.single, 11), (.oneShard, 12), (.auto, 12),
            (.auto, 13), (.auto, 14), (.auto, 15),
        ] {
            let base = try TemporaryFolder()
            try open(base.path).remember(ring: RingID(rawValue: 77), layout: layout, incarnation: 1)
            let whole = try String(contentsOfFile: base.file("torc"), encoding: .utf8)
            XCTAssertTrue(whole.hasPrefix("format 18\n"))
            try whole.replacingOccurrences(of: "format 18", with: "format \(format)").write(
                toFile: base.file("torc"), atomically: true, encoding: .utf8)
            for _ in 0..<2 { XCTAssertEqual(try open(base.path).layout, layout) }
            XCTAssertEqual(try String(contentsOfFile: base.file("torc"), encoding: .utf8), whole)
        }
    }

    func test_open_olderFormat_isRefused() throws {
        let base = try TemporaryFolder()
        _ = try open(base.path)
        let whole = try String(contentsOfFile: base.file("torc"), encoding: .utf8)
        try whole.replacingOccurrences(of: "format 18", with: "format 1").write(
            toFile: base.file("torc"), atomically: true, encoding: .utf8)
        XCTAssertEqual(
            refusal(base.path),
            "data folder \(base.path) has format 1; this torc-node reads 18: "
                + "use the torc-node that made it, or give an empty -data")
    }

    func test_open_damagedFile_isRefused() throws {
        let base = try TemporaryFolder()
        _ = try open(base.path)
        let whole = try String(contentsOfFile: base.file("torc"), encoding: .utf8)
        // Of every cut only that behind the last line leaves a whole file.
        for count in 0..<whole.utf8.count {
            try String(whole.prefix(count)).write(toFile: base.file("torc"), atomically: true, encoding: .utf8)
            XCTAssertTrue(refusal(base.path).hasPrefix("data folder \(base.path) is damaged: "), "cut at \(count)")
        }
        for text in [
            whole + "more x\n", whole + whole, whole + "\n", whole.replacingOccurrences(of: "disk ", with: "disk 0x"),
            whole.replacingOccurrences(of: "format 18", with: "format 0"), whole + "ring 0\n",
        ] {
            try text.write(toFile: base.file("torc"), atomically: true, encoding: .utf8)
            XCTAssertTrue(refusal(base.path).contains("is damaged"), text)
        }
    }

    func test_open_databaseWithoutIdentity_isRefused() throws {
        let base = try TemporaryFolder()
        try FileManager.default.createDirectory(atPath: base.file("db"), withIntermediateDirectories: false)
        XCTAssertTrue(refusal(base.path).contains("is damaged: there is no file torc"))
    }

    /// It may be in the system's memory only.
    func test_open_identityOfAnEarlierProcess_isWrittenAndSyncedAnew() throws {
        let base = try TemporaryFolder()
        let disk = try open(base.path).disk
        let before = try FileManager.default.attributesOfItem(atPath: base.file("torc"))[.systemFileNumber] as? Int
        XCTAssertThrowsError(try FaultyDisk.failing(with: EIO) { try open(base.path) })
        XCTAssertEqual(try open(base.path).disk, disk)
        let after = try FileManager.default.attributesOfItem(atPath: base.file("torc"))[.systemFileNumber] as? Int
        XCTAssertNotEqual(before, after)
    }

    func test_remember_anotherRing_isRefusedAndNothingChanges() throws {
        let base = try TemporaryFolder()
        let folder = try open(base.path)
        try folder.remember(ring: RingID(rawValue: 1), incarnation: 1)
        XCTAssertThrowsError(try folder.remember(ring: RingID(rawValue: 2), incarnation: 2))
        XCTAssertEqual(folder.ring, RingID(rawValue: 1))
        XCTAssertEqual(folder.incarnation, 1)
    }

    func test_remember_incarnationThatIsNotHigher_isRefused() throws {
        let base = try TemporaryFolder()
        let folder = try open(base.path)
        let ring = RingID(rawValue: 1)
        XCTAssertThrowsError(try folder.remember(ring: ring, incarnation: 0))
        try folder.remember(ring: ring, incarnation: 5)
        XCTAssertThrowsError(try folder.remember(ring: ring, incarnation: 5))
        XCTAssertThrowsError(try folder.remember(ring: ring, incarnation: 4))
        XCTAssertEqual(folder.incarnation, 5)
    }

    func test_remember_whenItCannotBeWritten_throwsAndKeepsTheOld() throws {
        let base = try TemporaryFolder()
        let folder = try open(base.path)
        // A folder in the place of the draft cannot be opened for writing, not even by root.
        try FileManager.default.createDirectory(
            atPath: base.file("torc.new"), withIntermediateDirectories: false)
        XCTAssertThrowsError(try folder.remember(ring: RingID(rawValue: 1), incarnation: 1))
        XCTAssertEqual(folder.incarnation, 0)
        XCTAssertNil(folder.ring)
    }
}
