import TorcConsole
import TorcRedis

/// Reads the commands of one AOF file: arrays in RESP, with optional annotation lines that start with `#`.
struct AOFReader {
    private static let headerBytesMax: Int = 24

    /// Where the last complete command or transaction ends.
    private(set) var offset: Int
    private var position: Int
    private let file: MappedFile

    init(_ file: MappedFile, from start: Int) { (self.file, offset, position) = (file, start, start) }

    /// - Returns: one command, or those of one transaction. Nil at the end of the file, or if the rest is incomplete.
    mutating func next() throws(CLIError) -> [[[UInt8]]]? {
        skipAnnotations()
        offset = position
        guard let first = try command() else { return nil }
        guard first[0][...].means("multi") else { return [first] }
        var commands: [[[UInt8]]] = []
        while let command = try command() {
            if command[0][...].means("exec") { return commands }
            if command[0][...].means("discard") { return [] }
            commands.append(command)
        }
        return nil
    }

    private mutating func skipAnnotations() {
        while file.bytes[position...].first == UInt8(ascii: "#") {
            position = file.bytes[position...].firstIndex(of: 0x0A).map { $0 + 1 } ?? file.bytes.count
        }
    }

    private mutating func command() throws(CLIError) -> [[UInt8]]? {
        skipAnnotations()
        guard let count = try header("*") else { return nil }
        guard count > 0 else { throw corruption }
        var arguments: [[UInt8]] = []
        for _ in 0..<count {
            guard let length = try header("$"), length <= file.bytes.count - position - 2 else { return nil }
            let end: Int = position + length
            guard file.bytes[end] == 0x0D, file.bytes[end + 1] == 0x0A else { throw corruption }
            arguments.append(Array(UnsafeRawBufferPointer(rebasing: file.bytes[position..<end])))
            position = end + 2
        }
        return arguments
    }

    private mutating func header(_ kind: Unicode.Scalar) throws(CLIError) -> Int? {
        let line: Slice<UnsafeRawBufferPointer> = file.bytes[position...].prefix(Self.headerBytesMax)
        guard !line.isEmpty else { return nil }
        guard line.first == UInt8(ascii: kind) else { throw corruption }
        guard let end = line.firstIndex(of: 0x0A) else {
            guard line.count < Self.headerBytesMax else { throw corruption }
            return nil
        }
        guard line[end - 1] == 0x0D, let number = UnsafeRawBufferPointer(rebasing: line[position + 1..<end - 1]).integer,
            number >= 0
        else { throw corruption }
        position = end + 1
        return Int(number)
    }

    private var corruption: CLIError {
        .refused("\(file.name) is corrupt at byte \(position) of \(file.bytes.count): redis-check-aof --fix cuts it off there")
    }
}
