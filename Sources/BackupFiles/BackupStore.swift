import Glibc
import TorcBase
import TorcConsole
import TorcS3

/// Opens backups by their paths, which are files, `-` for a pipe, or `s3://bucket/name`. With keys, all of them are encrypted.
package final class BackupStore {
    /// The stamp changes with every write to the file.
    package typealias Item = (name: String, path: String, size: UInt64, stamp: String)

    private let keys: BackupKeys?
    private var client: S3Client?

    package init(keys: BackupKeys? = nil) { self.keys = keys }

    package convenience init(keyFile: String) throws(CLIError) { self.init(keys: try BackupKeys(file: keyFile)) }

    package var encrypts: Bool { keys != nil }

    /// The size of a file with so many bytes of content.
    package func size(for count: UInt64) -> UInt64 { keys == nil ? count : EncryptingSink.size(for: count) }

    // MARK: Files

    /// - Parameter expectedBytes: roughly; it matters above 50 GB in S3.
    package func create(_ path: String, expectedBytes: UInt64 = 0) throws(CLIError) -> any ByteSink {
        let sink: any ByteSink =
            S3Location.isLocation(path)
            ? try withObject(path, "write") { client throws(S3Error) in try S3Sink(path, by: client, expectedBytes: expectedBytes)
            }
            : try BackupFile.create(path)
        guard let keys else { return sink }
        do throws(CLIError) { return try EncryptingSink(to: sink, with: keys) } catch {
            sink.discard()
            throw error
        }
    }

    /// For one pass.
    package func open(_ path: String) throws(CLIError) -> any ByteSource {
        guard S3Location.isLocation(path) else { return try BackupFile.read(path) }
        return try withObject(path, "read") { client throws(S3Error) in try S3Source(path, by: client) }
    }

    /// For several passes. A pipe or an object is copied to a temporary file, still encrypted, so no later pass can fail for the store.
    package func keep(_ path: String) throws(CLIError) -> BackupFile {
        let source: any ByteSource = try open(path)
        if let file = source as? BackupFile, path != "-" { return file }
        let (input, copy): (ProgressSource, BackupFile) = (
            ProgressSource(source, step: "downloading"), try BackupFile.temporary(named: source.name)
        )
        while case let bytes = try input.read(1 << 20), !bytes.isEmpty {
            guard copy.lackOfSpace == nil else {
                throw .refused("a temporary copy of \(source.name) would fill the disk: set TMPDIR to a folder with more space")
            }
            try copy.write(bytes)
        }
        return copy
    }

    package func content(of source: any ByteSource) throws(CLIError) -> DecryptingSource {
        try DecryptingSource(from: source, with: keys)
    }

    // MARK: Folders

    package static func isFolder(_ path: String) -> Bool {
        if S3Location.isLocation(path) { return (try? S3Location(path))?.isFolder == true }
        var status: stat = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
    }

    package static func path(of name: String, in folder: String) -> String { folder + (folder.hasSuffix("/") ? "" : "/") + name }

    /// The regular files, in the order of their names.
    package func list(_ folder: String, startingWith start: String = "") throws(CLIError) -> [Item] {
        let files: [S3Client.Item] =
            S3Location.isLocation(folder)
            ? try withS3(folder, "list") { client, location throws(S3Error) in try client.list(location, startingWith: start) }
            : try Self.files(in: folder).filter { $0.name.hasPrefix(start) }
        return files.map { ($0.name, Self.path(of: $0.name, in: folder), $0.size, "\($0.size) \($0.tag)") }.sorted {
            $0.name < $1.name
        }
    }

    /// Succeeds too if there is no such file.
    package func remove(_ path: String) throws(CLIError) {
        if S3Location.isLocation(path) {
            try withS3(path, "remove") { client, location throws(S3Error) in try client.delete(location) }
        } else if unlink(path) != 0, errno != ENOENT {
            throw BackupFile.failure("cannot remove \(path)")
        }
    }

    private static func files(in folder: String) throws(CLIError) -> [S3Client.Item] {
        guard let names = BlockingFile.names(in: folder) else { throw BackupFile.failure("cannot list \(folder)") }
        return names.compactMap { name in
            var status: stat = stat()
            return stat("\(folder)/\(name)", &status) == 0 && status.st_mode & S_IFMT == S_IFREG
                ? (name, UInt64(status.st_size), "\(status.st_ino) \(status.st_ctim.tv_sec).\(status.st_ctim.tv_nsec)") : nil
        }
    }

    // MARK: S3

    private func withS3<Result>(_ path: String, _ verb: String, _ body: (S3Client, S3Location) throws(S3Error) -> Result)
        throws(CLIError) -> Result
    {
        let (location, connected): (S3Location, S3Client)
        do throws(S3Error) { (location, connected) = (try S3Location(path), try connect()) } catch { throw CLIError(error) }
        do throws(S3Error) { return try body(connected, location) } catch {
            throw CLIError(error, doing: "cannot \(verb) \(path)")
        }
    }

    private func withObject<Stream>(_ path: String, _ verb: String, _ open: (S3Client) throws(S3Error) -> Stream) throws(CLIError)
        -> Stream
    {
        guard !Self.isFolder(path) else { throw .refused("\(path) is a folder: name a file in it") }
        return try withS3(path, verb) { client, _ throws(S3Error) in try open(client) }
    }

    private func connect() throws(S3Error) -> S3Client {
        if let client { return client }
        let new: S3Client = try S3Client(S3Settings())
        client = new
        return new
    }
}
