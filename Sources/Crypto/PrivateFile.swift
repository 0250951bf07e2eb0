import Glibc
import TorcBase

/// A small file with a password or with secrets. No error quotes its content.
package struct PrivateFile: Sendable {
    package struct Failure: Error, CustomStringConvertible {
        package let description: String
    }

    private static let bytesMax = 16 * 1024

    package let path: String

    package init(_ path: String) { self.path = path }

    package var exists: Bool { access(path, F_OK) == 0 }

    package func failure(_ reason: String) -> Failure { Failure(description: "\(path): \(reason)") }

    /// Its lines in UTF-8, without blank ones and without spaces around them, however an editor saved them.
    package func lines() throws(Failure) -> [[UInt8]] {
        let text = TextFile.utf8(of: try content())
        guard !text.contains(0) else { throw failure("not a text file; save it as UTF-8") }
        let isBlank = { (byte: UInt8) in byte == 0x20 || byte == 0x09 }
        return text.split { $0 == 0x0A || $0 == 0x0D }
            .map { Array($0.drop(while: isBlank).reversed().drop(while: isBlank).reversed()) }.filter { !$0.isEmpty }
    }

    package func text() throws(Failure) -> String { String(decoding: TextFile.utf8(of: try content()), as: UTF8.self) }

    /// Writes a file that does not exist yet, durably and for its owner alone.
    package func create(_ text: String) throws(Failure) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw systemFailure }
        defer { close(descriptor) }
        // A short write sets no error.
        errno = ENOSPC
        guard write(descriptor, text, text.utf8.count) == text.utf8.count, fsync(descriptor) == 0 else {
            defer { unlink(path) }
            throw systemFailure
        }
        try syncName()
    }

    /// After a crash the file has either its old or its new content.
    package func replace(with text: String) throws(Failure) {
        let draft = PrivateFile(path + ".new")
        unlink(draft.path)
        try draft.create(text)
        guard rename(draft.path, path) == 0 else { throw systemFailure }
        try syncName()
    }

    /// Syncs the folder that holds the path. Until then, a power failure can undo its creation or a rename to it.
    package func syncName() throws(Failure) {
        let parent: String = String(path.reversed().drop { $0 == "/" }.drop { $0 != "/" }.reversed())
        let folder: Int32 = open(parent.isEmpty ? "." : parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        // A folder may allow writing but not reading.
        if folder < 0, errno == EACCES { return sync() }
        defer { if folder >= 0 { close(folder) } }
        // Some network file systems cannot sync folders, and answer EINVAL.
        guard folder >= 0, fsync(folder) == 0 || errno == EINVAL else {
            throw failure("cannot sync its folder: \(String(cString: strerror(errno)))")
        }
    }

    private var systemFailure: Failure { failure(String(cString: strerror(errno)).lowercased()) }

    private func content() throws(Failure) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw systemFailure }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var piece = [UInt8](repeating: 0, count: 4096)
        while bytes.count <= Self.bytesMax {
            let count = read(descriptor, &piece, piece.count)
            if count == 0 { return bytes }
            if count > 0 { bytes += piece[..<count] } else if errno != EINTR { throw systemFailure }
        }
        throw failure("larger than \(Self.bytesMax / 1024) KiB; is it the right file?")
    }
}
