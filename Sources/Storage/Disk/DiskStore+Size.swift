extension DiskStore {
    /// What the data takes on disk: RocksDB's tables and the files of the log.
    package var diskBytes: UInt64 { gauges.latest.diskBytes }

    /// What is free on its file system, or nil if that cannot be found out.
    package var freeDiskBytes: UInt64? { FileSystem.freeBytes(path) }
}
