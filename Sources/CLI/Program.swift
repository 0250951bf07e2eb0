import CTorcGNU
import Glibc
import TorcBase
import TorcBench
import TorcClient
import TorcConsole
import TorcFlags
import TorcModel

/// `torc` from its arguments to its exit code.
enum Program {
    static func run(_ arguments: [String]) -> ExitCode {
        keepFreedMemory()
        let flags = Settings.flags
        do throws(FlagError) {
            switch try flags.parse(arguments, into: Settings()) {
            case .help:
                Printer(names: true).line(flags.help(defaults: Settings()) + "\n\n" + Command.manual)
                return .ok
            case .version:
                Printer(names: true).line(versionLine(of: "torc", Product.version))
                return .ok
            case .run(let settings, let operands) where operands.first?.lowercased() == "bench":
                return bench(settings, Array(operands.dropFirst()))
            case .run(let settings, let operands):
                return run(settings, rawArguments().suffix(operands.count))
            }
        } catch {
            Printer(names: false).error(flags.complaint(error))
            return .usage
        }
    }

    /// Backups and imports pass through buffers of a megabyte. By default glibc returns each to the system, and takes a page fault
    /// for every 4 KiB of the next one.
    private static func keepFreedMemory() {
        mallopt(M_MMAP_THRESHOLD, 8 << 20)
        mallopt(M_TRIM_THRESHOLD, 16 << 20)
    }

    private static func run(_ settings: Settings, _ operands: ArraySlice<[UInt8]>) -> ExitCode {
        let isInteractive = operands.isEmpty && isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
        let printer = Printer(names: !isInteractive)
        let client: TorcClient
        do throws(TorcError) {
            var options = try ClientOptions(settings.access)
            (options.timeout, options.database) = (settings.timeout, settings.database ?? 0)
            // A handshake waits for a busy node; a plain connection is accepted by its kernel.
            if options.tls != nil { options.connectTimeout = max(options.connectTimeout, settings.timeout / 2) }
            client = try TorcClient(servers: settings.servers, options: options)
        } catch {
            printer.error(error.message)
            return error.code == .invalidRequest ? .usage : .unavailable
        }
        let executor = Executor(
            client: client, passwordFile: ClientOptions.passwordFile(settings.access)?.path,
            servers: settings.servers.compactMap { NodeAddress($0) }, timeout: settings.timeout,
            consistency: Consistency(name: settings.consistency.rawValue) ?? .quorum,
            database: settings.database.flatMap { Database($0) },
            printsJSON: settings.printsJSON, printer: printer)
        if !operands.isEmpty { return executor.run(Array(operands)) ?? .ok }
        var lines = REPL(executor)
        return isInteractive ? lines.runOnTerminal() : lines.runOnInput()
    }

    /// A program of its own, with flags of its own; those before its name count where it has the same.
    private static func bench(_ settings: Settings, _ arguments: [String]) -> ExitCode {
        guard settings.database ?? 0 == 0 else {
            Printer(names: true).error("bench does not take -database before its name")
            return .usage
        }
        var defaults = BenchOptions()
        let addresses = settings.servers.compactMap { NodeAddress($0) }
        defaults.target = Target(kind: .torc, addresses: addresses)
        defaults.access = settings.access
        defaults.consistency = BenchOptions.Level(rawValue: settings.consistency.rawValue) ?? .quorum
        return ExitCode(rawValue: BenchCommand.run(arguments, defaults: defaults, prepare: ClientOptions.init(_:)))
            ?? .unavailable
    }

    /// The arguments as bytes: Swift's strings would replace what is not UTF-8 in a value.
    private static func rawArguments() -> [[UInt8]] {
        (0..<Int(CommandLine.argc)).compactMap { index in
            CommandLine.unsafeArgv[index].map { argument in
                Array(UnsafeRawBufferPointer(start: argument, count: strlen(argument)))
            }
        }
    }
}
