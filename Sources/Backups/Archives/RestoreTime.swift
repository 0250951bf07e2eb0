import CTorcGNU
import Glibc
import TorcFlags
import TorcModel
import TorcProtocol

/// The value of `-at`.
package enum RestoreTime: Equatable {
    case latest
    case at(Timestamp)

    package static var kind: ValueKind<RestoreTime> {
        ValueKind(
            parse: { text throws(InvalidValue) in
                guard let time = RestoreTime(text) else {
                    throw InvalidValue(
                        "not latest, or a time with its zone such as 2026-03-01T14:02:59Z, '2026-03-01 15:02 +0100' or @1772373779"
                    )
                }
                return time
            }, format: { if case .at(let time) = $0 { time.rfc3339 } else { "latest" } })
    }

    /// For strptime(3), whose `%z` takes Z, +01, +0100 and +01:00. They are ISO 8601, and what mail, HTTP, web servers and date(1) write.
    private static let forms: [String] =
        [
            "%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M", "%Y-%m-%d %H:%M", "%Y/%m/%d %H:%M:%S", "%Y%m%dT%H%M%S",
            "%a, %d %b %Y %H:%M:%S", "%a %Y-%m-%d %H:%M:%S", "%d %b %Y %H:%M:%S", "%d/%b/%Y:%H:%M:%S", "%a %d %b %Y %I:%M:%S %p",
        ].flatMap { form in [" %z", " UTC", " GMT", " %z UTC"].map { form + $0 } }
        + ["%a %b %d %H:%M:%S", "%a %b %d %I:%M:%S %p", "%a %d %b %H:%M:%S"].flatMap { form in
            [" UTC %Y", " %z %Y", " %Y %z"].map { form + $0 }
        }

    /// A time without a zone is refused, since a guess would restore the wrong hour. So are names of zones, which mean several.
    init?(_ text: String) {
        var text: Substring = Substring(text.uppercased().split(separator: " ").joined(separator: " "))
        guard text != "LATEST" else {
            self = .latest
            return
        }
        // strptime(3) knows no fractions.
        var milliseconds: UInt64 = 0
        if let mark = text.lastIndex(where: ".,".contains), case let digits = text[mark...].dropFirst().prefix(while: \.isNumber),
            !digits.isEmpty, text[..<mark].count(where: { $0 == ":" }) >= 2 || !text.contains(":")
        {
            milliseconds = UInt64((digits + "00").prefix(3)) ?? 0
            text = text[..<mark] + text[digits.endIndex...]
        }
        guard
            let whole = Self.unixMilliseconds(text)
                ?? Self.forms.lazy.compactMap({ Self.milliseconds(of: String(text), as: $0) }).first
        else { return nil }
        self = .at(Timestamp(milliseconds: whole + milliseconds))
    }

    /// Ten digits are seconds since 1970, and thirteen are milliseconds.
    private static func unixMilliseconds(_ text: Substring) -> UInt64? {
        let digits: Substring = text.first == "@" ? text.dropFirst() : text
        guard digits.allSatisfy(\.isNumber), let number = UInt64(digits) else { return nil }
        return digits.count == 10 ? number * 1_000 : digits.count == 13 ? number : nil
    }

    private static func milliseconds(of text: String, as form: String) -> UInt64? {
        var parts: tm = tm()
        guard torc_parse_time(text, form, &parts) else { return nil }
        let (offset, day): (Int, Int32) = (parts.tm_gmtoff, parts.tm_mday)
        let seconds: Int = timegm(&parts) - offset
        // `timegm` moves a 31 April on to May.
        return seconds >= 0 && parts.tm_mday == day ? UInt64(seconds) * 1_000 : nil
    }
}
