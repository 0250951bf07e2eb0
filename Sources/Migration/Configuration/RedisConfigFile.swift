import TorcConsole
import TorcRedis
import TorcSnapshot

/// Reads a redis.conf or valkey.conf, with the files that it includes and its ACL file. The last line for a setting wins.
struct RedisConfigFile {
    private static let depthMax: Int = 16

    private var result: SourceConfiguration = SourceConfiguration()
    private var password: [UInt8] = []
    /// The folder of the first file.
    private let folder: SourcePath

    /// - Parameter aclFile: is read instead of the file that `aclfile` names.
    static func read(_ path: SourcePath, aclFile: SourcePath?) throws(CLIError) -> SourceConfiguration {
        var file: RedisConfigFile = RedisConfigFile(folder: path.folder)
        try file.read(path, depth: 0)
        var result: SourceConfiguration = file.result
        let named: String = result.settings["aclfile"] ?? ""
        if let users = aclFile ?? (named.isEmpty ? nil : file.candidates(for: named).first(where: \.exists)) {
            try result.readUsers(in: users)
        } else if !named.isEmpty {
            throw .refused("\(path.text) names the aclfile \(named), which is missing: name a copy with -source-acl")
        }
        if named.isEmpty {
            result.requirePassword(file.password)
        } else if !file.password.isEmpty, result.users[User.defaultName] == nil {
            result.notes.append("Redis ignores requirepass beside an aclfile, so the source's default user has no password")
        }
        return result
    }

    private init(folder: SourcePath) { self.folder = folder }

    private mutating func read(_ path: SourcePath, depth: Int) throws(CLIError) {
        for line in try TextLine.all(in: path) {
            let arguments: [[UInt8]] = try line.arguments()
            let name: String = String(word: arguments[0]).lowercased()
            let value: String = arguments.dropFirst().map(String.init(word:)).joined(separator: " ")
            guard name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }), !value.hasPrefix("= ")
            else {
                throw line.failure("expected a line of a redis.conf: a name, a space and a value")
            }
            guard arguments.count == 2 || !["requirepass", "include", "aclfile"].contains(name) && !SettingsPlan.imports(name)
            else {
                throw line.failure("\(name) takes one value; quote a value with spaces, and give a comment its own line")
            }
            switch name {
            case "sentinel": throw line.failure("this is a Sentinel's configuration: name the master's redis.conf")
            case "user": try result.addUser(arguments, from: line)
            case "requirepass": password = arguments[1]
            case "include": try include(value, at: line, depth: depth + 1)
            // The new name of a command is a secret, and the arguments of a module may be.
            case "rename-command", "loadmodule":
                let first: String = String(word: arguments.dropFirst().first ?? [])
                result.settings[name] = result.settings[name].map { "\($0),\(first)" } ?? first
            default: result.settings[name] = value
            }
        }
    }

    private mutating func include(_ name: String, at line: TextLine, depth: Int) throws(CLIError) {
        guard depth <= Self.depthMax else { throw line.failure("the files include each other; remove this line") }
        guard name.contains(where: { "*?[".contains($0) }) else {
            guard let file = candidates(for: name).first(where: \.exists) else {
                throw line.failure("\(name) is missing: copy it to \(folder.text)")
            }
            return try read(file, depth: depth)
        }
        // In the first file's own folder, a pattern such as *.conf would match too much.
        let files: [SourcePath] = candidates(for: name).dropLast().map(\.matches).first { !$0.isEmpty } ?? []
        if files.isEmpty { result.notes.append(line.failure("no file matches \(name)").message) }
        for file in files { try read(file, depth: depth) }
    }

    /// Where Redis would look, and then where the file is if it was copied from another machine along with the first one.
    private func candidates(for name: String) -> [SourcePath] {
        let path: SourcePath = SourcePath(name)
        return [
            folder.appending(result.settings["dir"] ?? "").appending(name), folder.appending(name),
            folder.appending(path.folder.name).appending(path.name), folder.appending(path.name),
        ]
    }
}
