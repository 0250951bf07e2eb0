import Glibc
import TorcFlags
import TorcModel
import TorcProtocol

/// The value of `-at`.
enum RestoreTime: Equatable {
    case latest
    case at(Timestamp)

    static var kind: ValueKind<RestoreTime> {
        ValueKind(
            parse: { text throws(InvalidValue) in
                guard let time = RestoreTime(text) else {
                    throw InvalidValue(
                        "not latest, or a time with its zone such as 2026-03-01T14:02:59Z or 2026-03-01T15:02:59+01:00")
                }
                return time
            }, format: { if case .at(let time) = $0 { time.rfc3339 } else { "latest" } })
    }

    /// RFC 3339. A time without a zone is refused, since a guess would restore the wrong hour.
    init?(_ text: String) {
        guard text != "latest" else {
            self = .latest
            return
        }
        let bytes: [UInt8] = Array(text.uppercased().utf8)
        let shape: String = String(
            decoding: bytes.map { (0x30...0x39).contains($0) ? 0x30 : $0 == 0x20 ? 0x54 : $0 }, as: UTF8.self)
        let zone: String? = ["Z", "+00:00", "-00:00"].first(where: shape.hasSuffix)
        guard let zone, shape.hasPrefix("0000-00-00T00:00:00"), case let fraction = shape.dropFirst(19).dropLast(zone.count),
            fraction.isEmpty || fraction.count > 1 && fraction.first == "." && fraction.dropFirst().allSatisfy({ $0 == "0" })
        else { return nil }
        func number(_ start: Int, _ count: Int = 2) -> Int32 {
            bytes[start..<start + count].reduce(0) { $0 * 10 + Int32($1 - 0x30) }
        }
        var parts: tm = tm()
        (parts.tm_year, parts.tm_mon, parts.tm_mday) = (number(0, 4) - 1_900, number(5) - 1, number(8))
        (parts.tm_hour, parts.tm_min, parts.tm_sec) = (number(11), number(14), number(17))
        let given: [Int32] = [parts.tm_mon, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec]
        let offset: Int32 =
            zone == "Z" ? 0 : (number(bytes.count - 5) * 60 + number(bytes.count - 2)) * (zone.first == "+" ? 60 : -60)
        let seconds: Int = timegm(&parts) - Int(offset)
        // `timegm` moves a 31 April on to May.
        guard seconds >= 0, given == [parts.tm_mon, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec] else { return nil }
        let digits: Int = min(max(fraction.count - 1, 0), 3)
        let milliseconds: Int32 = digits == 0 ? 0 : number(20, digits) * [100, 10, 1][digits - 1]
        self = .at(Timestamp(milliseconds: UInt64(seconds) * 1_000 + UInt64(milliseconds)))
    }
}
