import TorcProtocol

/// What went between a ring and a file.
package struct TransferReport {
    package var text: String
    package let entries: UInt64
    package let bytes: UInt64
    /// Of the file; nil: it was only read.
    package var fileBytes: UInt64?
    /// Standard output has something else.
    package var isOnOutput = false
    /// How many settings and users were saved or restored; nil for an export.
    var configurationCounts: (settings: Int, users: Int)?

    package init(
        text: String, entries: UInt64, bytes: UInt64, fileBytes: UInt64? = nil, isOnOutput: Bool = false,
        configurationCounts: (settings: Int, users: Int)? = nil
    ) {
        (self.text, self.entries, self.bytes, self.fileBytes) = (text, entries, bytes, fileBytes)
        (self.isOnOutput, self.configurationCounts) = (isOnOutput, configurationCounts)
    }

    /// What stands behind the number of keys.
    package static func and(scripts: UInt64) -> String { scripts == 0 ? "" : " and \(scripts) script\(scripts == 1 ? "" : "s")" }

    package var json: [UInt8] {
        var object = JSONObject()
        object.add("keys", Int(clamping: entries))
        object.add("bytes", Int(clamping: bytes))
        if let fileBytes { object.add("file_bytes", Int(clamping: fileBytes)) }
        if let configurationCounts {
            object.add("users", configurationCounts.users)
            object.add("settings", configurationCounts.settings)
        }
        return object.closed
    }
}
