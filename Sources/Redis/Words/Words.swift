import TorcBase
import TorcModel
import TorcRequests

/// What words of commands say.
extension UnsafeRawBufferPointer {
    /// Whether it is that word, in whatever case.
    /// - Parameter word: in lower case.
    package func means(_ word: StaticString) -> Bool {
        guard count == word.utf8CodeUnitCount else { return false }
        return word.withUTF8Buffer { word in
            zip(self, word).allSatisfy { byte, expected in
                (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) ? byte | 0x20 == expected : byte == expected
            }
        }
    }

    /// Decimal, as Redis reads integers: no sign but `-`, no leading zero, no space.
    package var integer: Int64? {
        let digits = first == UInt8(ascii: "-") ? Self(rebasing: self[1...]) : self
        guard (1...19).contains(digits.count), digits.first != UInt8(ascii: "0") || count == 1 else { return nil }
        var number: UInt64 = 0
        for digit in digits {
            guard digit &- UInt8(ascii: "0") < 10 else { return nil }
            number = number &* 10 &+ UInt64(digit &- UInt8(ascii: "0"))
        }
        if digits.count == count { return Int64(exactly: number) }
        return number <= Int64.min.magnitude ? Int64(truncatingIfNeeded: 0 &- number) : nil
    }
}

extension ArraySlice<UInt8> {
    package func means(_ word: StaticString) -> Bool { withUnsafeBytes { $0.means(word) } }
    package var integer: Int64? { withUnsafeBytes { $0.integer } }

    package var text: String { String(decoding: self, as: UTF8.self) }
}

extension RESPCommand {
    package func integer(_ index: Int) throws(RedisFault) -> Int64 {
        guard let number = slice(index).integer else { throw .notAnInteger }
        return number
    }

    package func database(_ index: Int) throws(RedisFault) -> Database {
        guard let number = Int32(exactly: try integer(index)) else {
            throw RedisFault("ERR value is out of range, value must between \(Int32.min) and \(Int32.max)")
        }
        guard let database = Database(number) else { throw RedisFault("ERR DB index is out of range") }
        return database
    }

    /// - Throws: where it is too long.
    func key(_ index: Int) throws(RedisFault) -> [UInt8] {
        let key = self[index]
        if let fault = key.withUnsafeBytes(RedisFault.init(ofKey:)) { throw fault }
        return key
    }

    func keys(from first: Int) throws(RedisFault) -> [[UInt8]] {
        try (first..<count).map { index throws(RedisFault) in try key(index) }
    }

    package var nameText: String { slice(0).text.lowercased() }
}
