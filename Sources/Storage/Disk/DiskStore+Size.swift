extension DiskStore {
    /// What the data takes on disk: RocksDB's tables and the files of the log.
    package var diskBytes: UInt64 {
        let folder: String = "\(path)/log"
        let log: Int = FileSystem.names(in: folder).reduce(0) { $0 + (FileSystem.size(of: "\(folder)/\($1)") ?? 0) }
        return UInt64(log) + (isOpen ? database.tableFileBytes : 0)
    }

    /// What is free on its file system, or nil if that cannot be found out.
    package var freeDiskBytes: UInt64? { FileSystem.freeBytes(path) }
}
