import Foundation

/// A folder of its own below the temporary one, gone with the object.
final class TemporaryFolder {
    let path: String

    init() throws {
        path = NSTemporaryDirectory() + "torc-storage-\(UUID().uuidString)"
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    func file(_ name: String) -> String { "\(path)/\(name)" }

    /// Copies folders of a store that is open. After a start, RocksDB deletes its obsolete files on a thread, so some may vanish meanwhile.
    func copy(_ names: [String], ofOpenStoreAt source: String) throws {
        for name in names {
            guard let children = try? FileManager.default.contentsOfDirectory(atPath: "\(source)/\(name)") else {
                do { try FileManager.default.copyItem(atPath: "\(source)/\(name)", toPath: file(name)) } catch {
                    if FileManager.default.fileExists(atPath: "\(source)/\(name)") { throw error }
                }
                continue
            }
            try FileManager.default.createDirectory(atPath: file(name), withIntermediateDirectories: false)
            try copy(children.map { "\(name)/\($0)" }, ofOpenStoreAt: source)
        }
    }
}
