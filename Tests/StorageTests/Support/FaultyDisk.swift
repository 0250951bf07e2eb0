import Foundation
import Synchronization

@testable import TorcStorage

/// Stands between the store, RocksDB too, and the operating system where files are synced: lets a test make syncs fail or
/// wait, and tells it how much of each file is synced, and what was written over in place before. The linker prefers the
/// functions below to the C library's.
enum FaultyDisk {
    private static let code = Atomic<Int32>(0)
    private static let syncs = Atomic<Int>(0)
    private static let report = Mutex<FileHandle?>(nil)
    private static let isMergingHeld = Atomic(false)

    /// Bytes of table files that each merge has written, the current one last. Nil while nobody asks.
    private static let merges = Mutex<[Int]?>(nil)

    private struct Rewrites {
        var isRecorded = false
        var unsynced: [String: [Range<Int>]] = [:]
        var synced: [String: [Range<Int>]] = [:]
    }
    private static let rewrites = Mutex(Rewrites())
    /// Where the last write of frames to each segment ended, by the file's path.
    private static let segmentEnds = Mutex<[String: Int]>([:])

    /// Whether the kernel and the temporary folder's file system support them.
    static let hasDirectWrites: Bool = {
        guard let folder = try? TemporaryFolder(), let writer = DirectWriter(observer: nil) else { return false }
        defer { withExtendedLifetime(folder) {} }
        try? FileSystem.writeZeros(DirectWriter.blockBytes, to: folder.file("block"), uncached: true)
        guard let file = DirectWriter.open(folder.file("block")) else { return false }
        defer { FileSystem.close(file) }
        var zeros = LogBatch()
        zeros.pad(by: DirectWriter.blockBytes - zeros.count)
        return (writer.start([zeros], to: file, at: 0) ?? writer.finish()) != .unsupported
    }()

    /// How many syncs of files there were, failed ones too.
    static var syncCount: Int { syncs.load(ordering: .sequentiallyConsistent) }

    /// Every sync of a file fails with `error` while `body` runs.
    static func failing<Result>(with error: Int32, _ body: () throws -> Result) rethrows -> Result {
        code.store(error, ordering: .sequentiallyConsistent)
        defer { code.store(0, ordering: .sequentiallyConsistent) }
        return try body()
    }

    /// What is written over in place and synced afterwards while `body` runs, by the files' paths.
    static func rewritten(_ body: () throws -> Void) rethrows -> [String: [Range<Int>]] {
        rewrites.withLock { $0 = Rewrites(isRecorded: true) }
        defer { rewrites.withLock { $0 = Rewrites() } }
        try body()
        return rewrites.withLock { $0.synced }
    }

    /// RocksDB's threads that merge table files stand still where they would sync one, until `body` ends.
    static func holdingMerges<Result>(_ body: () throws -> Result) rethrows -> Result {
        isMergingHeld.store(true, ordering: .sequentiallyConsistent)
        defer { releaseMerges() }
        return try body()
    }

    static func releaseMerges() { isMergingHeld.store(false, ordering: .sequentiallyConsistent) }

    private static var isMergeThread: Bool {
        (try? String(contentsOfFile: "/proc/thread-self/comm", encoding: .utf8))?.hasPrefix("rocksdb:low") == true
    }

    private static func holdMerge() {
        guard isMergingHeld.load(ordering: .sequentiallyConsistent), isMergeThread else { return }
        while isMergingHeld.load(ordering: .sequentiallyConsistent) { usleep(1_000) }
    }

    /// The most bytes that one merge writes while `body` runs. No flush may end while a merge does.
    static func largestMerge(_ body: () throws -> Void) rethrows -> Int {
        merges.withLock { $0 = [0] }
        defer { merges.withLock { $0 = nil } }
        try body()
        return merges.withLock { $0?.max() ?? 0 }
    }

    /// A merge syncs each of its table files, and then the manifest.
    private static func measureMerge(_ descriptor: Int32) {
        var status = stat()
        guard merges.withLock({ $0 != nil }), isMergeThread, let path = path(descriptor), fstat(descriptor, &status) == 0 else {
            return
        }
        merges.withLock { merges in
            if path.contains("/MANIFEST") { merges?.append(0) }
            if path.hasSuffix(".sst"), let bytes = merges?.popLast() { merges?.append(bytes + status.st_size) }
        }
    }

    /// After each sync of a file a line `synced NAME SIZE` goes to `file`; of a segment that is written, how far it is.
    static func reportSyncs(to file: FileHandle?) { report.withLock { $0 = file } }

    fileprivate static func sync(_ descriptor: Int32, _ name: String) -> Int32 {
        holdMerge()
        measureMerge(descriptor)
        syncs.add(1, ordering: .sequentiallyConsistent)
        let error = code.load(ordering: .sequentiallyConsistent)
        guard error == 0 else {
            errno = error
            return -1
        }
        // What is there now is synced by what follows; more may be.
        let line = report.withLock { $0 == nil ? nil : syncedLine(descriptor) }
        let result = original(name)?(descriptor) ?? -1
        if result == 0, let line { report.withLock { $0?.write(Data(line.utf8)) } }
        if result == 0 { noteSync(descriptor) }
        return result
    }

    private static func path(_ descriptor: Int32) -> String? {
        try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\(descriptor)")
    }

    private static func noteSync(_ descriptor: Int32) {
        guard rewrites.withLock({ $0.isRecorded }), let path = path(descriptor) else { return }
        rewrites.withLock { rewrites in
            rewrites.synced[path, default: []] += rewrites.unsynced.removeValue(forKey: path) ?? []
        }
    }

    fileprivate static func write(_ descriptor: Int32, _ buffer: UnsafeRawPointer?, _ count: Int, _ offset: Int) -> Int {
        let next = UnsafeMutableRawPointer(bitPattern: -1)
        typealias Function = @convention(c) (Int32, UnsafeRawPointer?, Int, Int) -> Int
        let done = dlsym(next, "pwrite").map { unsafeBitCast($0, to: Function.self)(descriptor, buffer, count, offset) } ?? -1
        if done > 0, rewrites.withLock({ $0.isRecorded }), let path = path(descriptor) {
            rewrites.withLock { $0.unsynced[path, default: []].append(offset..<offset + done) }
        }
        return done
    }

    fileprivate static func write(_ descriptor: Int32, pieces: UnsafePointer<iovec>?, _ count: Int32, _ offset: Int) -> Int {
        typealias Function = @convention(c) (Int32, UnsafePointer<iovec>?, Int32, Int) -> Int
        let done = unsafeBitCast(dlsym(UnsafeMutableRawPointer(bitPattern: -1), "pwritev"), to: Function.self)(
            descriptor, pieces, count, offset)
        if done > 0, report.withLock({ $0 != nil }), let path = path(descriptor) {
            segmentEnds.withLock { $0[path] = offset + done }
        }
        return done
    }

    /// A direct write counts as a sync of its file up to its end, but only if the file is opened so.
    static func noteDirectWrite(_ descriptor: Int32, endingAt end: Int) {
        guard fcntl(descriptor, F_GETFL) & O_DSYNC != 0, let path = path(descriptor) else { return }
        segmentEnds.withLock { $0[path] = end }
        report.withLock { $0?.write(Data("synced \((path as NSString).lastPathComponent) \(end)\n".utf8)) }
    }

    private static func syncedLine(_ descriptor: Int32) -> String? {
        var status = stat()
        guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG,
            let path = path(descriptor)
        else { return nil }
        let written = path.hasSuffix(".seg") ? segmentEnds.withLock { $0[path] } ?? lseek(descriptor, 0, SEEK_CUR) : 0
        return "synced \((path as NSString).lastPathComponent) \(written > 0 ? written : status.st_size)\n"
    }

    private static func original(_ name: String) -> (@convention(c) (Int32) -> Int32)? {
        // RTLD_NEXT, which Swift does not import.
        let next = UnsafeMutableRawPointer(bitPattern: -1)
        return dlsym(next, name).map { unsafeBitCast($0, to: (@convention(c) (Int32) -> Int32).self) }
    }
}

@_cdecl("fdatasync")
public func tracedDataSync(_ descriptor: Int32) -> Int32 { FaultyDisk.sync(descriptor, "fdatasync") }

@_cdecl("fsync")
public func tracedSync(_ descriptor: Int32) -> Int32 { FaultyDisk.sync(descriptor, "fsync") }

@_cdecl("pwrite")
public func tracedWrite(_ descriptor: Int32, _ buffer: UnsafeRawPointer?, _ count: Int, _ offset: Int) -> Int {
    FaultyDisk.write(descriptor, buffer, count, offset)
}

@_cdecl("pwritev")
public func tracedGatheringWrite(_ descriptor: Int32, _ pieces: UnsafePointer<iovec>?, _ count: Int32, _ offset: Int) -> Int {
    FaultyDisk.write(descriptor, pieces: pieces, count, offset)
}
