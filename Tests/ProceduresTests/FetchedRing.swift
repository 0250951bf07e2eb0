import TorcAdmin
import TorcEngine
import TorcModel
import TorcProcedures
import TorcRequests

/// Runs commands as cross-slot transactions on slots in memory, and counts what they fetch and lock.
final class FetchedRing {
    struct Cost {
        var reply = ""
        var rounds = 0
        var bytes = 0
        var lookups = 0
        var slots = Set<Int>()
    }

    private let runner = CommandRunner()
    private let now = Timestamp(milliseconds: 1_800_000_000_000)
    private var tables: [Slot: [[UInt8]: Entry]] = [:]
    private var count: UInt64 = 0

    /// Commands are separated by semicolons. Nothing is changed unless `keeps`.
    @discardableResult
    func run(_ text: String, keeps: Bool = true) -> Cost {
        run(text.split(separator: ";").map { $0.split(separator: " ").map(String.init) }, keeps: keeps)
    }

    @discardableResult
    func run(_ commands: [[String]], keeps: Bool = true) -> Cost {
        count += 1
        let procedure = Procedure(commands.map { RESPCommand($0.map { Array($0.utf8) }) }, in: .zero, .two, isWrite: true)
        let id = TransactionID(startedAt: now, request: RequestID(origin: 1, number: count))
        let settings = CrossSlotRun.Settings(layout: .auto, parameters: Parameters(), changesMax: 512)
        let run = CrossSlotRun([.procedure(procedure)], firstSlots: [Slot(key: [])], for: id, seed: count, settings)
        var cost = Cost()
        while true {
            switch run.advance(with: runner, at: now) {
            case .needs(let misses): answer(misses, of: run, for: id, &cost)
            case .ready(let plan):
                if keeps { apply(plan) }
                cost.reply = Self.text(of: plan.answers[0])
                return cost
            case .overran, .mustSeparate: preconditionFailure("a runner without a clock runs one procedure to its end")
            }
        }
    }

    private func answer(_ misses: Misses, of run: CrossSlotRun, for id: TransactionID, _ cost: inout Cost) {
        cost.rounds += 1
        for (slot, fetch) in misses.slots { run.add(answer(fetch, in: slot, &cost), to: fetch, from: slot) }
        for survey in misses.surveys {
            var fetch = SlotFetch(for: id)
            fetch.walk = survey.walk
            if survey.indices.count > 1 { fetch.span = SlotFetch.Span(survey.indices, in: 1) }
            cost.slots.formUnion(survey.indices)
            for slot in tables.keys where survey.indices.contains(slot.index) {
                run.add(answer(fetch, in: slot, &cost), to: fetch, from: slot)
            }
        }
    }

    private func answer(_ fetch: SlotFetch, in slot: Slot, _ cost: inout Cost) -> FetchAnswer {
        let table = tables[slot] ?? [:]
        var answer = FetchAnswer(position: .zero, time: now)
        answer.ticket = .ticket(count, in: 1)
        answer.items = fetch.names.map { name in
            guard let entry = table[name], !entry.isCollection, entry.value.count >= 16 << 10, !fetch.wantsLongValues,
                Database(of: name, in: slot) != nil
            else { return FetchAnswer.Item(name: name, entry: table[name]) }
            let empty = Entry(.plain([]), version: entry.version, timestamp: now, expiry: entry.expiry)
            return FetchAnswer.Item(name: name, entry: empty, isElided: true)
        }
        switch fetch.walk {
        case nil: break
        case .pages(let id):
            answer.walked = table.filter { $0.key.starts(with: id.name(in: .pages, of: slot)) }.map { .init(name: $0, entry: $1) }
        case .keys(let prefix):
            answer.walked = table.keys.filter {
                $0.starts(with: prefix) && Space(of: $0, in: slot) == Space(of: prefix, in: slot)
            }
            .map { .init(name: $0, entry: nil) }
        case .census(let database):
            answer.census = .init(keys: UInt64(table.keys.count { Database(of: $0, in: slot) == database }), bytes: 0)
        case .members(let members, let key):
            let draft = Draft { entry, draft in if let found = table[Array(entry.name)] { draft.fill(entry, with: found) } }
            draft.begin(.zero, in: slot, at: now)
            answer.scores = runner.scores(of: members, at: draft.entry(key), in: draft).map(\.bitPattern)
            draft.end()
            cost.lookups += members.count
            cost.bytes += members.reduce(0) { $0 + $1.count + 8 }
        }
        cost.slots.insert(slot.index)
        cost.bytes += (answer.items + answer.walked).reduce(0) { $0 + $1.name.count + ($1.entry?.value.count ?? 0) }
        return answer
    }

    private func apply(_ plan: CrossSlotRun.Plan) {
        for (slot, pieces) in plan.effects {
            for item in pieces.flatMap(\.changes) {
                var entry: Entry?
                if case .set(let content, let expiry) = item.change {
                    entry = Entry(content, version: Version(epoch: 1, sequence: count), timestamp: now, expiry: expiry)
                }
                tables[slot, default: [:]][item.key] = entry
            }
        }
    }

    /// The lines of the replies, without the lengths of strings.
    private static func text(of answer: WriteAnswer) -> String {
        guard case .written(.reply(let bytes?)) = answer else { return String(describing: answer) }
        var (reply, lines) = (ProcedureReply(bytes), [String]())
        while let next = reply.next(publish: { _ in }) {
            lines += next.split { $0 == 13 || $0 == 10 }.map { String(decoding: $0, as: UTF8.self) }
        }
        return lines.filter { $0.first != "$" || $0 == "$-1" }.joined(separator: " ")
    }
}
