import TorcModel
import TorcRDB
import TorcRedis

extension RedisFault {
    /// The text starts as Redis's does, because migration tools match on that, and then gives the reason.
    package init(rdb error: RDBError) {
        let (footer, format): (String, String) = ("ERR DUMP payload version or checksum are wrong", "ERR Bad data format")
        switch error {
        case .wrongChecksum: self.init(footer)
        case .unknownVersion(let version): self.init("\(footer): Torc does not read RDB version \(version)")
        case .damaged(let reason): self.init("\(format): \(reason)")
        case .unsupported(let things), .skipped(let things): self.init("\(format): Torc does not support \(things)")
        case .stringTooLong: self = .tooLong
        case .tooLarge: self.init(OperationFault.procedureTooLarge)
        }
    }

    /// - Parameter thing: for example "set member".
    static func duplicate(_ thing: String) -> RedisFault { RedisFault(rdb: .damaged("a \(thing) occurs twice")) }
}
