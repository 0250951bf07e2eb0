import Glibc
import TorcBase

/// The calls of the operating system that a data folder needs, with errors as values.
enum FileSystem {
    /// The operating system's word for why a call failed.
    struct Failure: Error {
        let code: Int32
        var reason: String { String(cString: strerror(code)) }
        var isFull: Bool { code == ENOSPC || code == EDQUOT }

        static var last: Failure { Failure(code: errno) }
    }

    static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// Opens a file that child processes do not inherit. The caller closes it.
    static func open(_ path: String, flags: Int32) throws(Failure) -> Int32 {
        let file: Int32 = Glibc.open(path, flags | O_CLOEXEC, 0o644)
        guard file >= 0 else { throw .last }
        return file
    }

    /// Bytes that can still be written where `path` is; nil if that is not known.
    static func freeBytes(_ path: String) -> UInt64? { space(path)?.free }

    /// Bytes of the file system where `path` is: what can still be written, and all.
    static func space(_ path: String) -> (free: UInt64, total: UInt64)? {
        var status = statvfs()
        guard statvfs(path, &status) == 0 else { return nil }
        let unit = UInt64(status.f_frsize)
        return (UInt64(status.f_bavail) * unit, UInt64(status.f_blocks) * unit)
    }

    /// What is in the folder; nothing if it cannot be read.
    static func names(in path: String) -> [String] { (try? list(path)) ?? [] }

    /// What is in the folder.
    static func list(_ path: String) throws(Failure) -> [String] {
        guard let directory = opendir(path) else { throw .last }
        defer { closedir(directory) }
        var names: [String] = []
        while let entry = readdir(directory) {
            let name = withUnsafeBytes(of: &entry.pointee.d_name) {
                String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names
    }

    /// Makes the folder and those above it that are missing, so that they outlive a power cut.
    static func makeFolder(_ path: String) throws(Failure) {
        if exists(path) { return }
        let parent = folder(of: path)
        try makeFolder(parent)
        guard mkdir(path, 0o755) == 0 || errno == EEXIST else { throw .last }
        try syncFolder(parent)
    }

    static func removeEmptyFolder(_ path: String) { rmdir(path) }

    /// Removes a file, or a folder with all that is in it. A link to a folder stays, and that folder is emptied.
    static func removeTree(_ path: String) throws(Failure) {
        guard try kind(of: path) == .folder else {
            guard unlink(path) == 0 || errno == ENOENT else { throw .last }
            return
        }
        for name in try list(path) { try removeTree("\(path)/\(name)") }
        try syncFolder(path)
        removeEmptyFolder(path)
    }

    /// The whole of a small file; nil when there is none.
    static func read(_ path: String, bytesMax: Int) throws(Failure) -> [UInt8]? {
        do { return try readAll(path, bytesMax: bytesMax) } catch {
            guard error.code == ENOENT else { throw error }
            return nil
        }
    }

    /// Puts `bytes` in the place of the file at `path`: after a crash it holds all of the old or all of the
    /// new, and of the new once this returns.
    static func replace(_ path: String, with bytes: [UInt8]) throws(Failure) {
        let draft = path + ".new"
        try write(bytes, to: draft)
        guard rename(draft, path) == 0 else { throw .last }
        try syncFolder(folder(of: path))
    }

    private static func write(_ bytes: [UInt8], to path: String) throws(Failure) {
        let file: Int32 = try open(path, flags: O_WRONLY | O_CREAT | O_TRUNC)
        defer { close(file) }
        try writeAll(bytes, to: file)
        guard fsync(file) == 0 else { throw .last }
    }

    static func writeAll(_ bytes: [UInt8], to file: Int32) throws(Failure) {
        var done: Int = 0
        while done < bytes.count {
            let count: Int = bytes[done...].withUnsafeBytes { Glibc.write(file, $0.baseAddress, $0.count) }
            if count < 0, errno != EINTR { throw .last }
            done += max(count, 0)
        }
    }

    static func syncFolder(_ path: String) throws(Failure) {
        let folder: Int32 = try open(path, flags: O_RDONLY | O_DIRECTORY)
        defer { close(folder) }
        guard fsync(folder) == 0 else { throw .last }
    }

    /// The folder that `path` lies in.
    static func folder(of path: String) -> String {
        var path = path[...]
        while path.count > 1, path.last == "/" { path.removeLast() }
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }
}
