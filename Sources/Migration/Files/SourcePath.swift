import Glibc
import TorcBackupFiles
import TorcBase
import TorcConsole

/// The path of one of Redis's files or folders.
struct SourcePath {
    private static let compressedSuffixes: [String] = [".gz", ".zst", ".zstd"]

    let text: String

    init(_ text: String) { self.text = text }

    var name: String { String(text.split(separator: "/").last ?? "") }
    /// The name that the file had before it was compressed.
    var plainName: String { String(name.dropLast(Self.compressedSuffixes.first { name.hasSuffix($0) }?.count ?? 0)) }
    var folder: SourcePath { SourcePath(text.lastIndex(of: "/").map { String(text[...$0]) } ?? "./") }
    var exists: Bool { access(text, F_OK) == 0 || errno == EACCES }

    var isFolder: Bool {
        var status: stat = stat()
        return stat(text, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
    }

    /// This file or, failing that, a compressed copy of it.
    var orCompressed: SourcePath? { ([""] + Self.compressedSuffixes).map { SourcePath(text + $0) }.first(where: \.exists) }

    func appending(_ path: String) -> SourcePath {
        SourcePath(path.hasPrefix("/") ? path : text + (text.hasSuffix("/") ? "" : "/") + path)
    }

    /// The entries of a folder in order, without hidden ones.
    func children() throws(CLIError) -> [SourcePath] {
        guard let names = BlockingFile.names(in: text) else { throw BackupFile.failure("cannot read \(text)") }
        return names.filter { !$0.hasPrefix(".") }.sorted().map(appending)
    }

    /// The files that match it as a shell pattern, in order.
    var matches: [SourcePath] {
        var found: glob_t = glob_t()
        defer { globfree(&found) }
        guard glob(text, 0, nil, &found) == 0 else { return [] }
        return (0..<Int(found.gl_pathc)).compactMap { found.gl_pathv[$0] }.map { SourcePath(String(cString: $0)) }
    }
}
