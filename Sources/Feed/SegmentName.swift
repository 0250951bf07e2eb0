import TorcModel

/// The name of a file of changes in an archive. The names alone say which times can be restored, and from which files.
///
///     changes-0000000130-0000000135-0000000123-1772373779250-1772373789500
///             first      last       snapshot   from          through
package struct SegmentName: Hashable, Sendable, CustomStringConvertible {
    private static let prefix: String = "changes"

    /// Each segment gets the next number. A file has several once small ones have been joined.
    package var numbers: ClosedRange<Int>
    /// The snapshot that its states are restored from, which bears the number of the first segment that it needs. Nil while there is none.
    package var snapshot: Int?
    /// The first and last time at which one of its points can be restored; nil if there is none.
    package var times: ClosedRange<Timestamp>?

    package init(numbers: ClosedRange<Int>, snapshot: Int?, times: ClosedRange<Timestamp>?) {
        (self.numbers, self.snapshot, self.times) = (numbers, snapshot, times)
    }

    package init?(_ name: String) {
        let parts: [Substring] = name.split(separator: "-", omittingEmptySubsequences: false)
        let fields: [Int] = parts.dropFirst().compactMap { Int($0) }
        guard parts.count == 6, fields.count == 5, fields[0] <= fields[1], fields[3] <= fields[4] else { return nil }
        let times: [Timestamp] = fields[3...].map { Timestamp(milliseconds: UInt64($0)) }
        self.init(
            numbers: fields[0]...fields[1], snapshot: fields[2] == 0 ? nil : fields[2],
            times: fields[3] == 0 ? nil : times[0]...times[1])
        guard description == name else { return nil }
    }

    package var description: String {
        let numbers: [String] = [numbers.lowerBound, numbers.upperBound, snapshot ?? 0].map { Self.padded($0, to: 10) }
        let times: [String] = [times?.lowerBound, times?.upperBound].map {
            Self.padded(Int(clamping: $0?.milliseconds ?? 0), to: 13)
        }
        return ([Self.prefix] + numbers + times).joined(separator: "-")
    }

    /// What the names of all segments with the same first number begin with.
    package var start: String { "\(Self.prefix)-\(Self.padded(numbers.lowerBound, to: 10))-" }

    package mutating func include(_ time: Timestamp) {
        times = min(times?.lowerBound ?? time, time)...max(times?.upperBound ?? time, time)
    }

    package static func ofSnapshot(_ number: Int) -> String { "snapshot-\(padded(number, to: 10)).backup" }

    package static func snapshot(named name: String) -> Int? {
        Int(name.filter(\.isNumber)).flatMap { ofSnapshot($0) == name ? $0 : nil }
    }

    private static func padded(_ number: Int, to count: Int) -> String {
        String(repeating: "0", count: max(count - "\(number)".count, 0)) + "\(number)"
    }
}
