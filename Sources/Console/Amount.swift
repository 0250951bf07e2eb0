/// Sizes and times in words, to two or three digits.
package enum Amount {
    package static func bytes(_ count: UInt64) -> String {
        let units = ["bytes", "KiB", "MiB", "GiB", "TiB"]
        var (unit, size) = (0, count)
        var tenths = 0 as UInt64
        while size >= 1_024, unit < units.count - 1 {
            tenths = size % 1_024 * 10 / 1_024
            size /= 1_024
            unit += 1
        }
        return unit > 0 && size < 10 ? "\(size).\(tenths) \(units[unit])" : "\(size) \(units[unit])"
    }

    /// - Parameter noun: in the singular.
    package static func count(_ count: Int, _ noun: String) -> String {
        count == 1 ? "1 \(noun)" : "\(count) \(noun.hasSuffix("ry") ? noun.dropLast() + "ies" : noun + "s")"
    }

    package static func seconds(_ count: UInt64) -> String {
        switch count {
        case ..<120: "\(count) s"
        case ..<7_200: "\((count + 30) / 60) min"
        default: "\((count + 1_800) / 3_600) h"
        }
    }
}
