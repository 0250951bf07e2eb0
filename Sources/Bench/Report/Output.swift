import Glibc
import TorcBase

/// Where it is said: results on stdout, all else on stderr.
struct Output {
    /// A line that is written over is for eyes only.
    let showsProgress = isatty(STDERR_FILENO) == 1

    func say(_ lines: [String]) { show(lines.map { $0 + "\n" }.joined(), on: STDOUT_FILENO) }

    func complain(_ line: String) { show("torc bench: \(line)\n", on: STDERR_FILENO) }

    /// Over the one before.
    func progress(_ line: String) { if showsProgress { BlockingWrite.text("\r\(line)\u{1B}[K", to: STDERR_FILENO) } }

    func endProgress() { progress("") }

    /// - Returns: why not.
    func writeFile(_ path: String, _ bytes: [UInt8]) -> String? {
        BlockingFile.write(bytes, to: path) ? nil : "cannot write \(path): \(String(cString: strerror(errno)))"
    }

    /// Reports quote servers' errors, which may contain control characters.
    private func show(_ text: String, on descriptor: Int32) {
        BlockingWrite.all(VisibleText.lines(Array(text.utf8)), to: descriptor)
    }
}
