extension DataFolderError {
    /// Names of a foreign folder that are told.
    private static let namesMax = 3

    static func cannotWrite(_ path: String, _ failure: FileSystem.Failure) -> DataFolderError {
        let advice = failure.isFull ? "free space" : "make it writable"
        return unusable(path, failure: failure, "\(advice) or give another -data")
    }

    private static func unusable(_ path: String, failure: FileSystem.Failure, _ advice: String) -> DataFolderError {
        DataFolderError("cannot write to data folder \(path): \(failure.reason); \(advice)")
    }

    static func cannotRead(_ path: String, _ failure: FileSystem.Failure) -> DataFolderError {
        DataFolderError("cannot read data folder \(path): \(failure.reason); make it readable or give another -data")
    }

    /// - Parameter part: the folder or what of it may not be written.
    static func notOurs(
        _ path: String, _ part: String, _ failure: FileSystem.Failure, _ owners: (file: String, process: String)
    ) -> DataFolderError {
        unusable(
            path, failure: failure,
            "\(part) belongs to \(owners.file), and this torc-node runs as \(owners.process): "
                + "change the owner (chown -R) or give another -data")
    }

    /// - Parameter what: said of the folder.
    static func unusable(_ path: String, _ what: String, _ advice: String? = nil) -> DataFolderError {
        DataFolderError("data folder \(path) \(what); \(advice.map { $0 + " or " } ?? "")give another -data")
    }

    /// - Parameters:
    ///   - names: of what lies there.
    ///   - inner: one of them that is a data folder.
    static func foreign(_ path: String, _ names: [String], inner: String?) -> DataFolderError {
        let more = names.count > namesMax ? " and \(names.count - namesMax) more" : ""
        let advice = inner.map { "give a new or empty folder, or -data \(path)/\($0)" } ?? "give a new or empty folder as -data"
        return DataFolderError(
            "data folder \(path) has files that are not torc-node's (\(names.prefix(namesMax).joined(separator: ", "))\(more)); "
                + advice)
    }

    /// - Parameter process: the one that holds it; nil where that is not known.
    static func inUse(_ path: String, by process: Int32?) -> DataFolderError {
        let holder = process.map { " (process \($0))" } ?? ""
        return DataFolderError(
            "data folder \(path) is in use by another torc-node\(holder); stop that one first or give another -data")
    }

    static func damaged(_ path: String, _ what: String) -> DataFolderError {
        DataFolderError(
            "data folder \(path) is damaged: \(what); give an empty -data: the ring has copies")
    }

    static func newer(_ path: String, _ format: Int) -> DataFolderError {
        DataFolderError(
            "data folder \(path) has format \(format); this torc-node reads \(DataFolderRecord.format): "
                + "use a newer torc-node")
    }

    static func older(_ path: String, _ format: Int) -> DataFolderError {
        DataFolderError(
            "data folder \(path) has format \(format); this torc-node reads \(DataFolderRecord.format): "
                + "use the torc-node that made it, or give an empty -data")
    }
}
