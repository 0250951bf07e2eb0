import TorcConsole
import TorcSnapshot

/// Finds out what a path names, and opens it: an RDB file, an AOF of one or several files, or a folder that holds one of these.
///
/// Invariant: one file of a multi-part AOF is never taken for the whole, unless the user asks for that.
struct SourceFiles {
    private static let archives: [(name: String, offset: Int, magic: [UInt8])] = [
        ("tar", 257, word("ustar")), ("zip", 0, [0x50, 0x4B, 3, 4]), ("xz", 0, [0xFD, 0x37, 0x7A, 0x58]),
        ("bzip2", 0, word("BZh")),
        ("lz4", 0, [0x04, 0x22, 0x4D, 0x18]),
    ]
    /// `redis-cli --rdb -` cannot cut off the mark that ends a diskless transfer.
    private static let endMarkBytes: Int = 40

    /// The flag `-alone`.
    let acceptsPart: Bool
    let report: (String) -> Void

    func open(_ path: SourcePath) throws(CLIError) -> any Snapshot {
        if path.isFolder { return try open(content(of: path)) }
        if AOFManifest.isManifest(path) { return try open(AOFManifest(path)) }
        guard path.text != "-", path.exists, !acceptsPart else { return try openSingle(path) }
        for candidate in manifests(in: path.folder) {
            guard let manifest = try? AOFManifest(candidate), manifest.names.contains(path.plainName) else { continue }
            report("\(path.name) is one part of an AOF, so all files of \(candidate.text) are read")
            return try open(manifest)
        }
        guard !AOFManifest.isPart(path) else { throw incomplete(path.text) }
        if path.plainName == "dump.rdb",
            let other = ["appendonlydir", "appendonly.aof"].map(path.folder.appending).first(where: \.exists)
        {
            report(
                "\(other.text) may have later writes than \(path.name). If Redis runs with appendonly yes, import that instead")
        }
        return try openSingle(path)
    }

    private func incomplete(_ name: String) -> CLIError {
        .refused(
            "\(name) is only one part of an AOF: name the folder with its manifest, or add -alone to do without the other parts")
    }

    private func manifests(in folder: SourcePath) -> [SourcePath] {
        ((try? folder.children()) ?? []).filter(AOFManifest.isManifest)
    }

    private func content(of folder: SourcePath) throws(CLIError) -> SourcePath {
        var found: [SourcePath] = manifests(in: folder)
        if found.isEmpty {
            found = try folder.children().filter { path in
                guard !path.isFolder else { return path.name == "appendonlydir" || !manifests(in: path).isEmpty }
                return !path.name.hasPrefix("temp-") && (path.plainName.hasSuffix(".rdb") || path.plainName.hasSuffix(".aof"))
            }
        }
        guard !found.contains(where: AOFManifest.isPart) else {
            throw .refused("\(folder.text) has parts of an AOF but no manifest: copy the whole folder from Redis")
        }
        guard let first = found.first else { throw .refused("\(folder.text) has no RDB file, AOF or manifest: name the file") }
        guard found.count == 1 else {
            let names: String = found.prefix(10).map(\.name).joined(separator: ", ")
            throw .refused("\(folder.text) has several sources (\(names)): name one. With appendonly yes, Redis loads the AOF")
        }
        return first
    }

    private func open(_ manifest: AOFManifest) throws(CLIError) -> any Snapshot {
        let files: [MappedFile] = try manifest.openFiles()
        let base: FileSnapshot? = try FileSnapshot(atStartOf: files[0])
        guard base != nil || !SourcePath(files[0].name).plainName.hasSuffix(".rdb") else {
            throw .refused("\(files[0].name) is empty or damaged: copy it again")
        }
        if let base, base.length == files.reduce(0, { $0 + $1.bytes.count }) { return base }
        return try AOFSnapshot(files, base: base, report: report)
    }

    private func openSingle(_ path: SourcePath) throws(CLIError) -> any Snapshot {
        let file: MappedFile = try MappedFile(path: path.text)
        guard !file.bytes.isEmpty else { throw .refused("\(file.name) is empty") }
        let base: FileSnapshot? = try FileSnapshot(atStartOf: file)
        let rest: Slice<UnsafeRawBufferPointer> = file.bytes.dropFirst(base?.length ?? 0)
        let hasCommands: Bool = rest.first == UInt8(ascii: "*") || rest.starts(with: "#TS:".utf8)
        if hasCommands || base != nil && !rest.isEmpty && path.plainName.hasSuffix(".aof") {
            return try AOFSnapshot([file], base: base, report: report)
        }
        guard let base else { throw unknown(file) }
        guard acceptsPart || !base.isAOFBase else { throw incomplete(file.name) }
        if !rest.isEmpty, rest.count != Self.endMarkBytes {
            report("\(file.name) has \(Amount.count(rest.count, "byte")) after its end, which Redis ignores too")
        }
        return base
    }

    private func unknown(_ file: MappedFile) -> CLIError {
        if let archive = Self.archives.first(where: { file.bytes.dropFirst($0.offset).starts(with: $0.magic) }) {
            return .refused("\(file.name) is packed with \(archive.name): unpack it, and name the file or folder inside")
        }
        return .refused(
            "\(file.name) does not begin as an RDB file or an AOF does. A redis.conf goes with -source-config, and a backup of Torc with RESTORE"
        )
    }
}
