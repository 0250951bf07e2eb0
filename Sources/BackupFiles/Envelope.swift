/// The layout of an encrypted backup (docs/reference/backup-format.md#encryption). *Do not change it.*
///
/// Invariant: a reader returns only bytes that were written with its key, in their order, and reports the end only where the writer
/// ended. Each chunk is sealed with its number and with whether it is the last, as in the STREAM construction.
enum Envelope {
    static let saltBytes: Int = 32
    static let headerBytes: Int = BackupFormat.bytes + BackupKeys.fingerprintBytes + saltBytes
    /// Only the last chunk is shorter, and it always is.
    static let chunkBytes: Int = 64 << 10

    static func nonce(ofChunk number: UInt64, isLast: Bool) -> UInt64 { number << 1 | (isLast ? 1 : 0) }
}
