import Glibc
import TorcModel

/// The folder of one node: who the node is, kept across starts, and where its database lies. Held by one
/// process at a time.
///
///     torc    the identity, as text (DataFolderRecord)
///     lock    locked while a node runs
///     db      the database
///     log     the log of what the database does not have yet
package final class DataFolder {
    package let path: String
    private var record: DataFolderRecord
    private var lock: Int32?

    /// Opens the folder at `path`, or creates it.
    /// - Parameters:
    ///   - node: whose folder it must be. Nil: whoever's it is; a new folder gets a random id.
    ///   - version: of this program; what a new folder says it was created by.
    package init(at path: String, node: NodeID?, version: String) throws(DataFolderError) {
        self.path = path
        try DataFolderPlace(path: path).check()
        let lock = try Self.lock(path)
        self.lock = lock
        do throws(DataFolderError) {
            if let known = try Self.read(path) {
                record = known
            } else {
                record = try Self.create(node: node, version: version)
            }
            if let node, record.node != node {
                throw DataFolderError(
                    "data folder \(path) belongs to node \(record.node), not \(node); "
                        + "give -id \(record.node) or another -data")
            }
            if record.discardsData { try Self.removeData(in: path) }
            record.discardsData = false
            // What was read may be in the system's memory only, if an earlier process could not sync it; and no older program
            // is to open the folder any more.
            try Self.write(record, path)
        } catch {
            Glibc.close(lock)
            throw error
        }
    }

    private static func lock(_ path: String) throws(DataFolderError) -> Int32 {
        let locking: FileSystem.Locking
        do throws(FileSystem.Failure) {
            try FileSystem.makeFolder(path)
            locking = try FileSystem.lock("\(path)/lock")
        } catch {
            throw .cannotWrite(path, error)
        }
        switch locking {
        case .taken(let lock): return lock
        case .held(let process): throw .inUse(path, by: process)
        }
    }

    deinit { close() }

    /// Lets another process use the folder.
    package func close() {
        if let lock { Glibc.close(lock) }
        lock = nil
    }

    package var node: NodeID { record.node }
    package var disk: DiskID { record.disk }
    /// The ring that the node is of; nil until `remember`.
    package var ring: RingID? { record.ring }
    /// The layout of that ring.
    package var layout: DatabaseLayout { record.layout }
    /// How often the node has started or refuted its death; 0 at first.
    package var incarnation: UInt64 { record.incarnation }
    /// The version of the program that created the folder.
    package var createdBy: String { record.createdBy }

    /// Remembers which ring the node is of, for ever, and what incarnation it has come to; durable when it
    /// returns.
    /// - Parameter incarnation: above every earlier one.
    package func remember(ring: RingID, layout: DatabaseLayout = .sharded, incarnation: UInt64) throws(DataFolderError) {
        guard record.ring == nil || record.ring == ring else {
            throw DataFolderError("data folder \(path) is of another ring; give another -data")
        }
        guard incarnation > record.incarnation else {
            throw DataFolderError("data folder \(path): incarnation \(incarnation) was used before")
        }
        var next = record
        next.ring = ring
        next.layout = layout
        next.incarnation = incarnation
        try save(next)
    }

    /// Makes the folder that of another disk of the node, which has not started yet; durable when it returns. What is in it
    /// stays, and is nothing that the new disk has said.
    package func replaceDisk(of ring: RingID) throws(DataFolderError) {
        var next = record
        next.disk = .random()
        next.ring = ring
        next.incarnation = 0
        try save(next)
    }

    /// Makes the folder that of a new node with the same id; durable when it returns. The next start removes the data.
    package func discard() throws(DataFolderError) {
        var next: DataFolderRecord = DataFolderRecord(node: node, disk: .random(), createdBy: createdBy)
        next.discardsData = true
        try save(next)
    }

    private static func removeData(in path: String) throws(DataFolderError) {
        do throws(FileSystem.Failure) {
            for name in ["db", "log", "secrets"] { try FileSystem.removeTree("\(path)/\(name)") }
            try FileSystem.syncFolder(path)
        } catch {
            throw .cannotWrite(path, error)
        }
    }

    private func save(_ next: DataFolderRecord) throws(DataFolderError) {
        guard lock != nil else { throw DataFolderError("data folder \(path) is closed") }
        try Self.write(next, path)
        record = next
    }

    private static func write(_ record: DataFolderRecord, _ path: String) throws(DataFolderError) {
        do throws(FileSystem.Failure) {
            try FileSystem.replace("\(path)/torc", with: record.bytes)
        } catch {
            throw .cannotWrite(path, error)
        }
    }

    /// Of a new folder.
    private static func create(node: NodeID?, version: String) throws(DataFolderError) -> DataFolderRecord {
        let number = UInt64.random(in: 1 ... .max)
        guard let node = node ?? NodeID("node-" + String(number, radix: 36)) else {
            throw DataFolderError("no id for the node; give -id")
        }
        return DataFolderRecord(node: node, disk: .random(), createdBy: version)
    }

    /// Nil when there is no such file.
    private static func read(_ path: String) throws(DataFolderError) -> DataFolderRecord? {
        let bytes: [UInt8]?
        do throws(FileSystem.Failure) {
            bytes = try FileSystem.read("\(path)/torc", bytesMax: DataFolderRecord.bytesMax)
        } catch {
            throw DataFolderError("cannot read \(path)/torc: \(error.reason)")
        }
        guard let bytes else { return nil }
        do throws(DataFolderRecord.Problem) {
            return try DataFolderRecord(bytes)
        } catch {
            switch error {
            case .newerFormat(let format): throw .newer(path, format)
            case .olderFormat(let format): throw .older(path, format)
            case .damaged(let what): throw .damaged(path, "file torc: \(what)")
            }
        }
    }
}

extension DiskID {
    /// A new one.
    package static func random() -> DiskID { DiskID(rawValue: UInt64.random(in: 1 ... .max)) }
}
