import TorcConsole
import TorcProtocol
import TorcRDB
import TorcSnapshot
import TorcUV

extension DumpedKey {
    /// Bounds what one value may expand to.
    package static let memoryMax: Int = Int(clamping: Process.machineBytes / 2)

    /// - Returns: nil if the key is not there.
    /// - Parameter expiry: as PEXPIRETIME gives it.
    package init?(_ name: [UInt8], dump: RedisReply, expiry: Int64?) {
        guard let payload = dump.bytes, let expiry, expiry != -2 else { return nil }
        self.init(name: name, payload: payload, expiry: UInt64(exactly: expiry))
    }

    package func decoded(in database: Int) throws(CLIError) -> RDBKey {
        let content: RDBKey.Content
        do throws(RDBError) {
            content = .value(try DumpPayload.decode(anyLength: payload, bytesMax: Self.memoryMax))
        } catch {
            guard case .unsupported(let what) = error else {
                throw .refused("\(KeyName(database, name)) cannot be read: \(error.words)")
            }
            content = .unsupported(what)
        }
        return RDBKey(database: database, name: name, expiry: expiry, content: content)
    }
}

extension RDBError {
    package var words: String {
        switch self {
        case .wrongChecksum: "its checksum does not match"
        case .unknownVersion(let version): "Torc does not read RDB version \(version)"
        case .damaged(let how): how
        case .unsupported(let what), .skipped(let what): "Torc does not support \(what)"
        case .stringTooLong: "a string is too long"
        case .tooLarge: "a value needs more than half of this machine's memory"
        }
    }
}
