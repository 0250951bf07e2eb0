import Glibc

/// The calls that tell what a data folder would be.
extension FileSystem {
    enum Kind {
        case folder
        case missing
        /// A link whose target is not there.
        case brokenLink
        case other
    }

    static func kind(of path: String) throws(Failure) -> Kind {
        var status = stat()
        if stat(path, &status) == 0 { return status.st_mode & S_IFMT == S_IFDIR ? .folder : .other }
        // Below a file is nothing: the file itself is told then.
        guard errno == ENOENT || errno == ENOTDIR else { throw .last }
        return lstat(path, &status) == 0 ? .brokenLink : .missing
    }

    /// Throws if the process may not write to that file, or make files in that folder.
    static func checkWritable(_ path: String) throws(Failure) {
        let isFolder = try kind(of: path) == .folder
        guard faccessat(AT_FDCWD, path, isFolder ? W_OK | X_OK : W_OK, AT_EACCESS) == 0 else { throw .last }
    }

    /// Whether what this process says goes to that file.
    static func isOwnOutput(_ path: String) -> Bool {
        var (file, output) = (stat(), stat())
        guard stat(path, &file) == 0 else { return false }
        return [STDOUT_FILENO, STDERR_FILENO].contains {
            fstat($0, &output) == 0 && output.st_dev == file.st_dev && output.st_ino == file.st_ino
        }
    }

    /// Whose the file is and as whom the process runs, in words; nil if they are the same, or it is not known.
    static func owners(of path: String) -> (file: String, process: String)? {
        var status = stat()
        guard stat(path, &status) == 0, status.st_uid != geteuid() else { return nil }
        return (userName(status.st_uid), userName(geteuid()))
    }

    /// A container may have no name for it.
    private static func userName(_ user: uid_t) -> String {
        getpwuid(user).map { String(cString: $0.pointee.pw_name) } ?? "user \(user)"
    }

    enum Locking {
        /// It lasts until the descriptor is closed or the process ends.
        case taken(Int32)
        /// By whom, where that is known: not where the other runs in another container or machine, or in this process.
        case held(by: Int32?)
    }

    /// Opens `path`, creating it, and takes its lock.
    ///
    /// That of `flock`, as ever. Who has it takes the one of `fcntl` too, for of that the system says whose it is.
    static func lock(_ path: String) throws(Failure) -> Locking {
        let file: Int32 = try open(path, flags: O_RDWR | O_CREAT)
        var mark = Glibc.flock()
        mark.l_type = Int16(F_WRLCK)
        mark.l_whence = Int16(SEEK_SET)
        if flock(file, LOCK_EX | LOCK_NB) == 0 {
            _ = fcntl(file, F_SETLK, &mark)
            return .taken(file)
        }
        let failure = Failure.last
        defer { close(file) }
        guard failure.code == EWOULDBLOCK else { throw failure }
        let isKnown = fcntl(file, F_GETLK, &mark) == 0 && mark.l_type != Int16(F_UNLCK) && mark.l_pid > 0
        return .held(by: isKnown ? mark.l_pid : nil)
    }
}

extension FileSystem.Failure {
    /// The code for what the process is not permitted.
    static let refused = EACCES
}
