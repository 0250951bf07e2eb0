import Glibc
import TorcBase

/// The bytes of a file of settings.
enum SettingsText {
    private static let bytesMax = 1 << 20

    static func read(_ path: String) throws(SettingsError) -> [UInt8] {
        let shown = SettingsError.shown(path)
        let bytes: [UInt8] = try contents(of: path, bytesMax: bytesMax)
        guard bytes.count <= bytesMax else {
            throw SettingsError("\(shown): has more than 1 MiB, so it is no configuration file")
        }
        let text: [UInt8] = TextFile.utf8(of: bytes)
        guard !text.contains(0) else { throw SettingsError("\(shown): \(TextFile.zeroByteReason)") }
        // A node that took it for a file without a wish would make a ring of its own.
        guard text.contains(where: { $0 > 0x20 }) else { throw SettingsError("\(shown): is empty") }
        return text
    }

    /// Reads a file or pipe to its end, or until it has more than `bytesMax` bytes.
    static func contents(of path: String, bytesMax: Int) throws(SettingsError) -> [UInt8] {
        let shown: String = SettingsError.shown(path)
        let file = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY)
        guard file >= 0 else { throw SettingsError("\(shown): \(String(cString: strerror(errno)))") }
        defer { close(file) }
        var bytes: [UInt8] = []
        var piece = [UInt8](repeating: 0, count: 1 << 16)
        while bytes.count <= bytesMax {
            let count = Glibc.read(file, &piece, piece.count)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw SettingsError("\(shown): \(String(cString: strerror(errno)))") }
            if count == 0 { break }
            bytes += piece[..<count]
        }
        return bytes
    }
}
