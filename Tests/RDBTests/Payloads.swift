import TorcTestRandom

@testable import TorcRDB

/// Hexadecimal bytes and 'quoted text', separated by spaces.
func bytes(_ text: String) -> [UInt8] {
    text.split(separator: " ").flatMap { word -> [UInt8] in
        if word.first == "'" { return Array(word.utf8.dropFirst().dropLast()) }
        let digits = Array(word)
        return stride(from: 0, to: digits.count, by: 2).map { UInt8(String(digits[$0...$0 + 1]), radix: 16)! }
    }
}

func sealed(_ body: [UInt8], version: UInt16 = 12) -> [UInt8] {
    var payload = body
    payload.append(littleEndian: version)
    payload.append(littleEndian: payload.withUnsafeBytes(CRC64.checksum))
    return payload
}

func decode(_ payload: [UInt8], bytesMax: Int = 16 << 20) -> Result<RDBValue, RDBError> {
    payload.withUnsafeBytes { buffer in Result { () throws(RDBError) in try DumpPayload.decode(buffer, bytesMax: bytesMax) } }
}

func strings(_ texts: String...) -> RDBStrings { RDBStrings(texts.map { Array($0.utf8) }) }

extension RDBStrings {
    init(_ all: [[UInt8]]) {
        self.init()
        for string in all { string.withUnsafeBytes { append($0) } }
    }
}

/// One value in each encoding, written by hand from the format.
enum Samples {
    static let ziplist = "12 12000000 0d000000 0200 00 01 'a' 03 c0 e803 ff"
    static let listpack = "0d 0d000000 0200 81 'a' 02 c3e8 02 ff"
    static let triple = "0f 0f000000 0300 81 'a' 02 81 'b' 02 00 01 ff"
    static let time = "0500000000000000"
    static let id = "0000000000000001 0000000000000001"
    /// The entry 1-1 with a=b, then the length and the last id.
    static let entries = "01 10 \(id) 1d 1d000000 0a00 0101 0001 0101 816102 0001 0201 0001 0001 816202 0401 ff 01 0101"
    /// Then the counters, and the group g with 1-1 pending.
    static let group = "\(entries) 0101 0000 01 01 01 'g' 0101 01 01 \(id) \(time) 02"
    static let producers = "4064 4064 01 01 'p' 01 01 'i' 0101 01 00"

    static let all: [(body: String, value: RDBValue)] = [
        ("00 02 'ab'", .string(bytes("'ab'"))), ("00 c0 ff", .string(bytes("'-1'"))), ("00 c1 e803", .string(bytes("'1000'"))),
        ("00 c2 00000080", .string(bytes("'-2147483648'"))), ("00 81 0000000000000001 'a'", .string(bytes("'a'"))),
        ("00 c3 09 4046 016262e03900016262", .string(Array(repeating: 0x62, count: 70))),
        ("01 02 01 'a' c1 e803", .list(strings("a", "1000"))), ("0a \(ziplist)", .list(strings("a", "1000"))),
        (
            "0a 35 35000000 00000000 ffff 00f1 02fd 02feff 03f0ffff7f 05d000000080 06e0ffffffffffffffff "
                + "fe0a000000 400178 08 8000000000 ff",
            .list(strings("0", "12", "-1", "8388607", "-2147483648", "-1", "x", ""))
        ),
        ("0e 02 \(ziplist) \(ziplist)", .list(strings("a", "1000", "a", "1000"))),
        ("12 02 01 01 'p' 02 \(listpack)", .list(strings("p", "a", "1000"))),
        ("02 01 01 'a'", .set(strings("a"))), ("14 \(listpack)", .set(strings("a", "1000"))),
        (
            "14 19 19000000 ffff dfff02 f1008003 f200008004 f30000008005 ff",
            .set(strings("-1", "-32768", "-8388608", "-2147483648"))
        ),
        ("0b 0c 02000000 02000000 ffff 0700", .set(strings("-1", "7"))),
        ("0b 10 08000000 01000000 0000000000000080", .set(strings("-9223372036854775808"))),
        (
            "03 03 01 'a' 03 '1.5' 01 'b' fe 01 'c' ff",
            .sortedSet(members: strings("a", "b", "c"), scores: [1.5, .infinity, -.infinity])
        ),
        ("05 01 01 'a' 000000000000f83f", .sortedSet(members: strings("a"), scores: [1.5])),
        ("0c \(ziplist)", .sortedSet(members: strings("a"), scores: [1000])),
        ("11 10 10000000 0200 81 'a' 02 84 '-inf' 05 ff", .sortedSet(members: strings("a"), scores: [-.infinity])),
        ("04 01 01 'a' 01 'b'", .hash(strings("a", "b"))),
        ("09 11 02 01 'a' 01 02 'b' 0000 fe01000000 'c' 00 00 ff", .hash(strings("a", "b", "c", ""))),
        ("0d \(ziplist)", .hash(strings("a", "1000"))), ("10 \(listpack)", .hash(strings("a", "1000"))),
        ("16 01 00 01 'a' 01 'b'", .hash(strings("a", "b"))), ("17 \(triple)", .hash(strings("a", "b"))),
        ("18 \(time) 01 00 01 'a' 01 'b'", .hash(strings("a", "b"))), ("19 \(time) \(triple)", .hash(strings("a", "b"))),
        ("0f \(entries) 01 01 'g' 0101 01 \(id) \(time) 02 01 01 'c' \(time) 01 \(id)", stream()),
        ("13 \(group) 01 01 'c' \(time) 01 \(id)", stream()),
        ("15 \(group) 01 01 'c' \(time) ffffffffffffffff 01 \(id)", stream(active: nil)),
        ("1a \(group) 01 01 'c' \(time) \(time) 01 \(id) \(producers)", stream()),
        ("1b \(group) 01 01 'c' \(time) \(time) 01 \(id) 00 \(producers)", stream()),
        ("1b \(group) 00 01 \(id) \(producers)", stream(consumer: "", seen: 0, active: nil)),
    ]

    private static func stream(consumer: String = "c", seen: UInt64 = 5, active: UInt64? = 5) -> RDBValue {
        var (stream, group) = (RDBStream(), RDBStream.Group(name: [0x67], lastID: .init(1, 1), entriesRead: 1))
        group.consumers = [.init(name: Array(consumer.utf8), seenTime: seen, activeTime: active)]
        group.pending = [.init(id: .init(1, 1), consumer: 0, deliveryTime: 5, deliveryCount: 2)]
        (stream.entries, stream.strings) = ([.init(id: .init(1, 1), strings: 0..<2)], strings("a", "b"))
        (stream.lastID, stream.entriesAdded, stream.groups) = (.init(1, 1), 1, [group])
        return .stream(stream)
    }
}

extension SeededGenerator {
    mutating func below(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &self) }

    /// Of any magnitude.
    mutating func number() -> UInt64 { next() >> below(64) }

    /// Now and then its length is at the edge of an encoding.
    mutating func string() -> [UInt8] {
        let edges = [63, 64, 125, 126, 4_095, 4_096, 16_377, 16_378, 16_379, 16_383, 16_384]
        return below(40) == 0 ? Array(repeating: 0xFF, count: edges[below(edges.count)]) : bytes(below(6))
    }

    mutating func strings(_ count: Int) -> RDBStrings { RDBStrings((0..<count).map { _ in string() }) }

    mutating func value(countMax: Int) -> RDBValue {
        let count = 1 + below(countMax)
        switch below(7) {
        case 0: return .string(string())
        case 1: return .list(strings(count))
        case 2: return .set(strings(count))
        case 3: return .hash(strings(2 * count))
        case 4:
            let scores = (0..<count).map { _ in Double(bitPattern: next()) }.map { $0.isNaN ? .infinity : $0 }
            return .sortedSet(members: strings(count), scores: scores)
        default: return .stream(stream(count: count - 1))
        }
    }

    private mutating func ids(_ count: Int) -> [RDBStream.ID] {
        let all = (0..<count).map { _ in RDBStream.ID(number(), number() | 1) }.sorted()
        return all.indices.filter { $0 == 0 || all[$0 - 1] != all[$0] }.map { all[$0] }
    }

    private mutating func stream(count: Int) -> RDBStream {
        var stream = RDBStream()
        for id in ids(count) {
            let start = stream.strings.count
            for _ in 0...below(2) {
                for word in [below(4) == 0 ? string() : [0x66], string()] { word.withUnsafeBytes { stream.strings.append($0) } }
            }
            stream.entries.append(.init(id: id, strings: start..<stream.strings.count))
        }
        stream.lastID = max(stream.entries.last?.id ?? .zero, .init(number(), number()))
        (stream.maxDeletedID, stream.entriesAdded) = (.init(number(), number()), number())
        stream.groups = (0..<below(3)).map { _ in group() }
        return stream
    }

    private mutating func group() -> RDBStream.Group {
        var group = RDBStream.Group(name: string(), lastID: .init(number(), number()), entriesRead: Int(exactly: next()))
        for _ in 0...below(3) {
            let time = number() >> 1
            group.consumers.append(.init(name: string(), seenTime: time, activeTime: time))
        }
        let count = group.consumers.count
        group.pending = ids(below(6)).map {
            .init(id: $0, consumer: below(count), deliveryTime: number() >> 1, deliveryCount: number())
        }
        return group
    }
}
