/// What people feed to `torc`, as UTF-8 whatever their editor saved it in: a byte order mark goes, and UTF-16, with a mark
/// or without, becomes UTF-8. Anything else stays byte for byte, since a value need not be text.
package struct InputText {
    private enum Form {
        /// Too little has come to tell.
        case unknown
        case bytes
        case utf16(isBigEndian: Bool)
    }

    private var form = Form.unknown
    /// Came and is not given out yet: less than a character, or than it takes to tell the form.
    private var rest: [UInt8] = []

    /// Takes the next piece and gives out what is complete.
    /// - Parameter isLast: nothing follows.
    package mutating func take(_ bytes: some Sequence<UInt8>, isLast: Bool) -> [UInt8] {
        rest.append(contentsOf: bytes)
        if case .unknown = form { tellForm(isLast: isLast) }
        switch form {
        case .unknown: return []
        case .bytes:
            defer { rest.removeAll(keepingCapacity: true) }
            return rest
        case .utf16(let isBigEndian): return takeUTF16(isBigEndian, isLast: isLast)
        }
    }

    private mutating func tellForm(isLast: Bool) {
        let mark: [UInt8] = [0xEF, 0xBB, 0xBF]
        if rest.starts(with: mark) {
            rest.removeFirst(mark.count)
            form = .bytes
        } else if !isLast, rest.count < mark.count, mark.starts(with: rest) {
            return
        } else if rest.count < 2 {
            form = isLast ? .bytes : .unknown
        } else if rest[0] == 0xFF, rest[1] == 0xFE {
            rest.removeFirst(2)
            form = .utf16(isBigEndian: false)
        } else if rest[0] == 0xFE, rest[1] == 0xFF {
            rest.removeFirst(2)
            form = .utf16(isBigEndian: true)
        } else {
            // A command begins with a letter: a zero beside it is the other half of one in UTF-16.
            form =
                rest[0] != 0 && rest[1] == 0
                ? .utf16(isBigEndian: false)
                : rest[0] == 0 && rest[1] != 0 ? .utf16(isBigEndian: true) : .bytes
        }
    }

    private mutating func takeUTF16(_ isBigEndian: Bool, isLast: Bool) -> [UInt8] {
        var units = stride(from: 0, to: rest.count - 1, by: 2).map { at in
            let (first, second) = (UInt16(rest[at]), UInt16(rest[at + 1]))
            return isBigEndian ? first << 8 | second : second << 8 | first
        }
        // Half of a pair waits for the other half.
        if !isLast, let last = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
        rest.removeFirst(2 * units.count)
        return Array(String(decoding: units, as: UTF16.self).utf8)
    }
}
