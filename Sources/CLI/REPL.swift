import Glibc
import TorcClient
import TorcConsole
import TorcSnapshot

/// Commands line by line.
struct REPL {
    private var executor: Executor

    init(_ executor: Executor) { self.executor = executor }

    /// From a pipe or a file: no prompts; the code of the last failure.
    mutating func runOnInput() -> ExitCode {
        var code = ExitCode.ok
        var input = InputLines()
        while let line = input.next() {
            executor.printer.inputLine += 1
            guard let result = run(line) else { return code }
            if result != .ok { code = result }
            // The rest would go to the wrong database, or run outside of its transaction.
            if result != .ok, ["SELECT", "MULTI"].contains(Self.name(in: line)) { return code }
        }
        return code
    }

    /// With editing, history and completion.
    mutating func runOnTerminal() -> ExitCode {
        // A shell may have started this in the background of a script, where Ctrl-C is ignored.
        signal(SIGINT, SIG_DFL)
        let editor = LineEditor(history: HistoryFile.path, completions: Command.names, flags: Command.flags)
        executor.printer.line("HELP shows the commands, EXIT ends")
        while let line = editor.read(prompt: "> ") {
            guard run(line) != nil else { break }
        }
        return .ok
    }

    private static func isComment(_ line: [UInt8]) -> Bool {
        line.first { $0 != 0x20 && $0 != 0x09 } == UInt8(ascii: "#")
    }

    private static func name(in line: [UInt8]) -> String {
        let name: [UInt8] = Array(line.drop { $0 <= 0x20 }.prefix { $0 > 0x20 }.filter { !"\"'".utf8.contains($0) })
        return String(word: name).uppercased()
    }

    /// - Returns: nil when the line says to end.
    private mutating func run(_ line: [UInt8]) -> ExitCode? {
        do throws(UsageError) {
            let words = REPL.isComment(line) ? [] : try Words.split(line)
            guard Self.name(in: line) == "SELECT" else { return words.isEmpty ? .ok : executor.run(words) }
            try executor.select(words.dropFirst())
            return .ok
        } catch {
            executor.printer.error(error.message)
            return .usage
        }
    }
}
