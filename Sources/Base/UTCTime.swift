import Glibc

package enum UTCTime {
    /// - Parameter format: as for strftime(3).
    package static func text(_ format: String, at second: time_t = time(nil)) -> String {
        var (second, parts): (time_t, tm) = (second, tm())
        var text: [CChar] = Array(repeating: 0, count: 64)
        gmtime_r(&second, &parts)
        let count: Int = strftime(&text, text.count, format, &parts)
        return String(decoding: text.prefix(count).map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}
