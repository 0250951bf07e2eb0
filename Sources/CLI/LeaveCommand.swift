import Glibc
import TorcClient
import TorcConsole
import TorcModel
import TorcProtocol

/// LEAVE: has a node leave, shows how far it has come, and at the end who has its slots. To end `torc` before changes nothing.
struct LeaveCommand {
    /// So many looks in a row may fail: the node that was asked may be the one that ends.
    private static let failuresMax = 5
    /// So many looks in a row may miss the departure, or its proof: news of it is on its way.
    private static let newsMax = 3

    let client: TorcClient
    let printsJSON: Bool
    let printer: Printer

    func run(_ node: NodeID) throws(TorcError) -> ExitCode {
        let answer = try client.awaitAnswer(to: JSONRequest(.leave(node, isCancelled: false)))
        if let error = answer.error { throw error }
        if !printsJSON { printer.line(answer.response.value ?? []) }
        return try follow(node)
    }

    private func follow(_ node: NodeID) throws(TorcError) -> ExitCode {
        var watch = RingWatch()
        var (failures, late, silent, shown) = (0, 0, 0, "")
        while true {
            do throws(TorcError) {
                let departure = try departure(of: node)
                failures = 0
                let isOver = departure.status == "gone"
                silent = departure.status == "leaving" && departure.liveness == "dead" ? silent + 1 : 0
                guard silent < Self.newsMax else { return complain(ofDeath: departure) }
                late = departure.status == "leaving" || isOver && departure.proof != nil ? 0 : late + 1
                if isOver, departure.proof != nil || late >= Self.newsMax { return show(departure) }
                guard late < Self.newsMax else { return complain(departure) }
                if !isOver, !printsJSON, case .underWay(let line) = try watch.look(client), line != shown {
                    printer.line(line)
                    shown = line
                }
            } catch {
                failures += 1
                guard failures < Self.failuresMax, error.denial == nil else { throw error }
            }
            poll(nil, 0, WatchCommand.interval)
        }
    }

    private func departure(of node: NodeID) throws(TorcError) -> TorcDeparture {
        try client.awaitAnswer(to: JSONRequest(.departure(node))).departure()
    }

    private func show(_ departure: TorcDeparture) -> ExitCode {
        for line in printsJSON ? [departure.json] : DepartureTable.lines(of: departure) { printer.line(line) }
        return .ok
    }

    private func complain(ofDeath departure: TorcDeparture) -> ExitCode {
        printer.error(
            "\(departure.id) died while it was leaving: start it with its data, and it goes on; or FORGET \(departure.id)")
        return .keyNotFound
    }

    private func complain(_ departure: TorcDeparture) -> ExitCode {
        printer.error("\(departure.id) stays: it was called back, or could not leave in time; its log says why")
        return .keyNotFound
    }
}
