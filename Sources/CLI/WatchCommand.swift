import Glibc
import TorcClient
import TorcConsole

/// WATCH: shows what is under way in the ring and how far it has come, until nothing is.
struct WatchCommand {
    static let interval: Int32 = 1_000

    let client: TorcClient
    let printsJSON: Bool
    let printer: Printer

    func run() throws(TorcError) -> ExitCode {
        var watch = RingWatch()
        var shown = ""
        while true {
            let finding: RingWatch.Finding = try watch.look(client)
            if printsJSON { printer.line(watch.json) }
            switch finding {
            case .underWay where printsJSON: break
            case .underWay(let line):
                if line != shown { printer.line(line) }
                shown = line
            case .stuck(let reason) where watch.isOver:
                printer.error("nothing goes on by itself: \(reason)")
                return .keyNotFound
            case .nothing where watch.isOver:
                if !printsJSON { printer.line("every slot is where it should be") }
                return .ok
            case .stuck, .nothing, .unseen: break
            }
            poll(nil, 0, Self.interval)
        }
    }
}
