import TorcBase
import TorcModel
import TorcRequests

/// Where a SCAN goes on, as a number that clients carry: the slot in its lower 14 bits, above them the mark of the last key
/// that was seen in it; 0 stands for the beginning, and for the end.
///
/// It has 53 bits: clients in JavaScript, PHP and Lua keep it as a floating-point number. Until version 1.0 it had 64, and a
/// longer mark, of which the one of today is the upper part.
package struct ScanCursor: Hashable, Sendable {
    private static let slotBits: UInt64 = 14
    private static let longMarkBits = 64 - slotBits

    package let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }

    /// - Parameter mark: nil: the slot is to be seen from its beginning.
    package init(slot: Int, mark: KeyMark?) { rawValue = UInt64(slot) | (mark?.rawValue ?? 0) << Self.slotBits }

    package var slot: Int { Int(rawValue & (1 << Self.slotBits - 1)) }

    package var mark: KeyMark? {
        let mark = rawValue >> Self.slotBits
        return KeyMark(rawValue: mark >> KeyMark.bits == 0 ? mark : mark >> (Self.longMarkBits - KeyMark.bits))
    }
}

extension ScanCursor {
    /// As Redis reads one (strtoul): with a sign, with zeros before it, up to a zero byte; nothing is 0.
    package init?(_ word: ArraySlice<UInt8>) {
        var digits = word.prefix { $0 != 0 }
        let isNegative = digits.first == UInt8(ascii: "-")
        if isNegative || digits.first == UInt8(ascii: "+") {
            digits.removeFirst()
            guard !digits.isEmpty else { return nil }
        }
        var number: UInt64 = 0
        for digit in digits {
            guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(digit) else { return nil }
            let (tens, isTooLarge) = number.multipliedReportingOverflow(by: 10)
            let (sum, isTooLargeThen) = tens.addingReportingOverflow(UInt64(digit - UInt8(ascii: "0")))
            guard !isTooLarge, !isTooLargeThen else { return nil }
            number = sum
        }
        rawValue = isNegative ? 0 &- number : number
    }
}

/// The words of SCAN.
package struct ScanRequest: Equatable, Sendable {
    package let cursor: ScanCursor
    /// About how many keys to look at.
    package private(set) var count = 10
    package private(set) var pattern: [UInt8]?
    /// As TYPE says it; nil: any.
    package private(set) var type: String?

    private static let countMax = 100_000

    package init(_ command: RESPCommand) throws(RedisFault) {
        guard let cursor = ScanCursor(command.slice(1)) else { throw RedisFault("ERR invalid cursor") }
        self.cursor = cursor
        var index = 2
        while index < command.count {
            let word = command.slice(index)
            guard index + 1 < command.count else { throw .syntax }
            if word.means("count") {
                let count = try command.integer(index + 1)
                guard count >= 1 else { throw .syntax }
                self.count = Int(min(count, Int64(Self.countMax)))
            } else if word.means("match") {
                pattern = command[index + 1]
            } else if word.means("type") {
                type = command.slice(index + 1).text.lowercased()
            } else {
                throw .syntax
            }
            index += 2
        }
    }

    package func matches(_ key: [UInt8]) -> Bool {
        pattern.map { Glob.matches($0, key) } ?? true
    }
}
