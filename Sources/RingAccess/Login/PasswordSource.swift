import Glibc
import TorcClient
import TorcCrypto

/// Where `torc` gets a password from.
package enum PasswordSource {
    private static let bytesMax = 4_096

    /// A path that does not exist is not repeated: `-password` is short for `-password-file`, so it may be the password itself.
    package static func file(_ path: String, namedBy source: String) throws(TorcError) -> String {
        func fault(_ words: String) -> TorcError { TorcError(.invalidRequest, "\(source): \(words)") }
        let file = PrivateFile(path)
        guard file.exists else { throw fault("no such file; it takes a file, never the password itself") }
        let lines: [[UInt8]]
        do { lines = try file.lines() } catch { throw fault(error.description) }
        guard lines.count == 1, let password = String(validating: lines[0], as: UTF8.self) else {
            throw fault("\(path) must have the password, as one line of UTF-8, and nothing else")
        }
        return password
    }

    /// Asks without echo, and leaves standard input alone: it may bring commands or a backup.
    static func terminal(for user: String) throws(TorcError) -> String {
        let missing = TorcError(.invalidRequest, "no password for user \(user): give -password-file, or set TORC_PASSWORD")
        let terminal = open("/dev/tty", O_RDWR | O_CLOEXEC)
        guard terminal >= 0 else { throw missing }
        defer { close(terminal) }
        var usual = termios()
        guard tcgetattr(terminal, &usual) == 0 else { throw missing }
        // Ctrl-C only ends the line, so that the echo is back before it ends the program.
        var quiet = usual
        let interrupt = withUnsafeBytes(of: usual.c_cc) { $0[Int(VINTR)] }
        withUnsafeMutableBytes(of: &quiet.c_cc) { $0[Int(VEOL)] = interrupt }
        quiet.c_lflag = quiet.c_lflag & ~tcflag_t(ECHO | ISIG) | tcflag_t(ICANON)
        guard tcsetattr(terminal, TCSAFLUSH, &quiet) == 0 else { throw missing }
        let prompt = "Password for \(user): "
        write(terminal, prompt, prompt.utf8.count)
        let line = [UInt8](unsafeUninitializedCapacity: bytesMax) { $1 = max(0, read(terminal, $0.baseAddress, bytesMax)) }
        tcsetattr(terminal, TCSANOW, &usual)
        write(terminal, "\n", 1)
        if line.last == interrupt { raise(SIGINT) }
        guard line.last == 0x0A else { throw missing }
        return String(decoding: line.dropLast(), as: UTF8.self)
    }
}
