import TorcBase
import TorcConsole

/// How a backup begins: what it is, and which form the rest has.
package enum BackupFormat {
    /// Raised with every change that an older `torc` cannot read.
    ///
    /// No checksum covers the number, so any two formats differ in at least two bits: each has an odd number of ones.
    package static let number: UInt32 = 14
    /// The last format without users and settings.
    package static let keysOnlyNumber: UInt32 = 4
    /// An encrypted file, whose content is a backup of another format.
    static let encryptedNumber: UInt32 = 11
    /// A segment of an archive.
    package static let changesNumber: UInt32 = 16
    /// A segment that names neither its history nor the content of its snapshot.
    package static let firstChangesNumber: UInt32 = 13
    private static let readableNumbers: [UInt32] = [1, 2, keysOnlyNumber, 7, 8, number, firstChangesNumber, changesNumber]
    private static let magic = Array("TORCBKUP".utf8)
    package static let bytes = magic.count + 4

    package static func start(of number: UInt32) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeRaw(magic)
        writer.write(number)
        return writer.bytes
    }

    package static func torn(_ name: String) -> CLIError {
        .refused("\(name) is not whole: it ends too early")
    }

    /// - Parameter start: as many bytes as there are, at most `bytes`.
    /// - Returns: the number of the format.
    package static func check(_ start: [UInt8], of name: String) throws(CLIError) -> UInt32 {
        guard start.starts(with: magic) else { throw .refused("\(name) is not a backup of Torc") }
        var reader = ByteReader(start, in: magic.count..<start.count)
        guard let number = try? reader.readUInt32() else { throw .refused("\(name) is damaged: it ends at its beginning") }
        guard readableNumbers.contains(number) else {
            throw .refused(
                "\(name) has format \(number), which this torc cannot read: take a newer one, or the file is damaged")
        }
        return number
    }
}
