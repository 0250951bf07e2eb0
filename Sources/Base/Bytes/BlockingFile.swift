import Glibc

/// Reads and writes whole files for tools and diagnostics, without syncing. After a failure, `errno` has the reason.
package enum BlockingFile {
    package static func text(at path: String) -> String? {
        let descriptor: Int32 = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var (bytes, buffer): ([UInt8], [UInt8]) = ([], Array(repeating: 0, count: 1 << 14))
        while true {
            let count: Int = read(descriptor, &buffer, buffer.count)
            guard count > 0 else { return count == 0 ? String(decoding: TextFile.utf8(of: bytes), as: UTF8.self) : nil }
            bytes += buffer[..<count]
        }
    }

    package static func write(_ bytes: some Sequence<UInt8>, to path: String) -> Bool {
        let descriptor: Int32 = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else { return false }
        let isWritten: Bool = BlockingWrite.all(Array(bytes), to: descriptor)
        return close(descriptor) == 0 && isWritten
    }

    /// The entries of a folder in no order, including `.` and `..`.
    package static func names(in path: String) -> [String]? {
        guard let folder = opendir(path) else { return nil }
        defer { closedir(folder) }
        var names: [String] = []
        while let entry = readdir(folder), let name = entry.pointer(to: \.d_name) {
            names.append(String(cString: UnsafeRawPointer(name).assumingMemoryBound(to: CChar.self)))
        }
        return names
    }
}
