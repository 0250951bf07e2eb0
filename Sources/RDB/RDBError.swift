/// Why serialized data was refused.
package enum RDBError: Error, Equatable {
    /// The checksum does not match, or the payload is too short to have one.
    case wrongChecksum
    case unknownVersion(Int)
    /// The bytes break the format. The text says how.
    case damaged(String)
    /// The data may be valid, but Torc cannot hold it. The text is a plural noun phrase.
    case unsupported(String)
    /// The same, but the reader has passed the value, and can go on behind it.
    case skipped(String)
    /// A string or element is longer than `Limits.valueBytesMax`.
    case stringTooLong
    /// Decoding would take more memory than the caller allows.
    case tooLarge

    static let emptyCollection: RDBError = .damaged("a collection is empty")
    static let truncated: RDBError = .damaged("the data ends too early")
}
