import Glibc
import TorcBase
import TorcCrypto

/// The bytes of a backup, in a file or a pipe.
package final class BackupFile {
    /// What people call it.
    package let name: String
    package let descriptor: Int32
    private(set) var remedyForSpace: String = "set TMPDIR to a folder with more space"

    private init(_ name: String, _ descriptor: Int32) {
        self.name = name
        self.descriptor = descriptor
    }

    deinit { if descriptor > STDERR_FILENO { close(descriptor) } }

    package static func failure(_ what: String) -> CLIError {
        .refused("\(what): \(String(cString: strerror(errno)))")
    }

    // MARK: Writing

    /// Until it is finished the file has another name: one that was there before stays whole.
    private static func partial(_ path: String) -> String { path + ".partial" }

    /// - Parameter path: `-`: standard output.
    package static func create(_ path: String) throws(CLIError) -> BackupFile {
        guard path != "-" else { return try standardOutput() }
        let descriptor = open(partial(path), O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw failure("cannot write \(partial(path))") }
        let file = BackupFile(path, descriptor)
        // Another backup may have finished it since it was opened: then it has another name.
        var (own, named) = (stat(), stat())
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0, fstat(descriptor, &own) == 0, stat(partial(path), &named) == 0,
            own.st_ino == named.st_ino
        else { throw .refused("another backup to \(path) is under way") }
        // A leftover file keeps its mode. Some file systems have no modes, so a failure is ignored.
        fchmod(descriptor, 0o600)
        guard ftruncate(descriptor, 0) == 0 else { throw failure("cannot write \(partial(path))") }
        return file
    }

    private static func standardOutput() throws(CLIError) -> BackupFile {
        guard isatty(STDOUT_FILENO) == 0 else {
            throw .refused("a backup is no text for a terminal; name a file, or send it on with |")
        }
        return BackupFile("standard output", STDOUT_FILENO)
    }

    /// Removes the world's access to a file that a shell created for standard output.
    package func hideFromOthers() {
        var status: stat = stat()
        guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return }
        fchmod(descriptor, status.st_mode & 0o770)
    }

    package func write(_ bytes: [UInt8]) throws(CLIError) {
        guard BlockingWrite.all(bytes, to: descriptor) else { throw Self.failure("cannot write \(name)") }
    }

    /// It is on the disk, under its name.
    package func finish() throws(CLIError) {
        guard descriptor != STDOUT_FILENO else { return }
        guard fsync(descriptor) == 0, rename(Self.partial(name), name) == 0 else { throw Self.failure("cannot write \(name)") }
        do { try PrivateFile(name).syncName() } catch { throw .refused(error.description) }
    }

    package func discard() { if descriptor != STDOUT_FILENO { unlink(Self.partial(name)) } }

    // MARK: Reading

    /// - Parameter path: `-`: standard input.
    package static func read(_ path: String) throws(CLIError) -> BackupFile {
        guard path != "-" else { return BackupFile("standard input", STDIN_FILENO) }
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw failure("cannot read \(path)") }
        return BackupFile(path, descriptor)
    }

    package var size: UInt64? {
        var status: stat = stat()
        return fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG ? UInt64(status.st_size) : nil
    }

    /// An empty file without a name, in `place`, `TMPDIR` or else on a disk: `/tmp` is often in memory.
    package static func temporary(named name: String? = nil, in place: String? = nil) throws(CLIError) -> BackupFile {
        let chosen: String = place ?? getenv("TMPDIR").map { String(cString: $0) } ?? ""
        let disks: [String] = ["/var/tmp", "."]
        let writable: String? = disks.first { (path: String) in access(path, W_OK) == 0 }
        let folder: String = chosen.isEmpty ? writable ?? "/tmp" : chosen
        var template: [CChar] = Array("\(folder)/torc-XXXXXX".utf8CString)
        let descriptor: Int32 = mkstemp(&template)
        guard descriptor >= 0 else {
            throw failure((place == nil ? "set TMPDIR to a writable folder on a disk; " : "") + "cannot write to \(folder)")
        }
        unlink(template)
        let file: BackupFile = BackupFile(name ?? "a temporary file in \(folder)" + (place == nil ? " (TMPDIR)" : ""), descriptor)
        if place != nil { file.remedyForSpace = "free some space" }
        return file
    }

    /// Whether both paths lead to one file.
    package static func isSame(_ one: String, _ other: String) -> Bool {
        var (first, second) = (stat(), stat())
        return stat(one, &first) == 0 && stat(other, &second) == 0 && first.st_dev == second.st_dev
            && first.st_ino == second.st_ino
    }

    /// From the beginning on.
    package func rewind() throws(CLIError) {
        guard lseek(descriptor, 0, SEEK_SET) == 0 else {
            throw Self.failure("cannot read \(name) twice; send it through a pipe, to -")
        }
    }

    /// So many bytes, fewer only at the end.
    package func read(_ count: Int) throws(CLIError) -> [UInt8] {
        var code: Int32 = 0
        let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            while filled < count {
                let result = Glibc.read(descriptor, buffer.baseAddress.map { $0 + filled }, count - filled)
                if result < 0, errno == EINTR { continue }
                if result < 0 { code = errno }
                guard result > 0 else { break }
                filled += result
            }
        }
        errno = code
        guard code == 0 else { throw Self.failure("cannot read \(name)") }
        return bytes
    }
}
