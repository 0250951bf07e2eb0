import TorcConsole
import TorcSnapshot

/// The list of the files of a multi-part AOF, which Redis has written since 7.0. Each line has pairs of a name and a value:
///
///     file appendonly.aof.2.base.rdb seq 2 type b
///     file appendonly.aof.2.incr.aof seq 2 type i
struct AOFManifest {
    /// In the order of loading, and never empty. Files of type `h`, which a rewrite has replaced, are left out.
    private(set) var names: [String] = []
    private let path: SourcePath

    static func isManifest(_ path: SourcePath) -> Bool { path.plainName.hasSuffix(".manifest") && !path.name.hasPrefix("temp-") }

    static func isPart(_ path: SourcePath) -> Bool {
        let parts: [Substring] = path.plainName.split(separator: ".").suffix(3)
        return parts.count == 3 && Int(parts[0]) != nil && (parts[1] == "base" || parts[1] == "incr")
    }

    init(_ path: SourcePath) throws(CLIError) {
        self.path = path
        var (hasBase, lastSequence): (Bool, Int) = (false, 0)
        for line in try TextLine.all(in: path) {
            let arguments: [String] = try line.arguments().map(String.init(word:))
            var fields: [String: String] = [:]
            for index in stride(from: 1, to: arguments.count, by: 2) {
                fields[arguments[index - 1].lowercased()] = arguments[index]
            }
            guard let name = fields["file"], !name.contains("/"), let sequence = fields["seq"].flatMap({ Int($0) }),
                let type = fields["type"], ["b", "i", "h"].contains(type), fields.count * 2 == arguments.count
            else { throw line.failure("expected: file NAME seq NUMBER type b|i|h") }
            guard type != "h" else { continue }
            guard !names.contains(name), type == "b" ? !hasBase : sequence > lastSequence else {
                throw line.failure("this entry is repeated or out of order; use the manifest as Redis wrote it")
            }
            if type == "b" { hasBase = true } else { lastSequence = sequence }
            names.insert(name, at: type == "b" ? 0 : names.count)
        }
        guard !names.isEmpty else { throw .refused("\(path.text) lists no files: copy the whole folder from Redis") }
    }

    func openFiles() throws(CLIError) -> [MappedFile] {
        try names.map { name throws(CLIError) in
            guard let file = path.folder.appending(name).orCompressed else {
                throw .refused("\(path.text) lists \(name), which is missing: copy the whole folder while no rewrite runs")
            }
            return try MappedFile(path: file.text)
        }
    }
}
