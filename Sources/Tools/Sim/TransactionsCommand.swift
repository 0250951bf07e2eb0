import TorcFlags
import TorcSimulator

/// How the costs of a cross-slot transaction grow with the ring.
enum TransactionsCommand {
    struct Options {
        var nodes: Int?
        var slots: Int = 10
        var clients: Int = 1
        var seed: UInt64?
    }

    private static let ringSizes: [Int] = [3, 5, 10, 20, 30]

    static var flags: FlagSet<Options> {
        FlagSet(
            program: "\(SimulatorCommand.program) transactions", summary: "counts the messages and waits of a transaction",
            operands: nil,
            flags: [
                .value("nodes", "N", \.nodes, .integer(in: 1...50), "the size of the ring (default: several, from 3 to 30)"),
                .value(
                    "slots", "N", \.slots, .integer(in: 1...TransactionCosts.slotCount),
                    "to how many of the \(TransactionCosts.slotCount) slots each transaction writes"),
                .value("clients", "N", \.clients, .integer(in: 1...100), "transactions at a time"),
                .value("seed", "N", \.seed, .seed, "decides everything (default: 1)"),
            ])
    }

    static func run(_ options: Options) -> Int32 {
        print("| nodes | transactions | messages | message delays | waits for a slot | retries |\n|---|---|---|---|---|---|")
        for nodes in options.nodes.map({ [$0] }) ?? ringSizes {
            guard
                let costs = TransactionCosts.measure(
                    nodes: nodes, slots: options.slots, clients: options.clients, seed: options.seed ?? 1)
            else {
                return SimulatorCommand.fail(
                    "\(SimulatorCommand.program): the ring of \(nodes) nodes failed; try fewer clients", code: 1)
            }
            let figures: [String] = [costs.messages, costs.delays, costs.waits, costs.retries].map {
                String(($0 * 100).rounded() / 100)
            }
            print("| \(nodes) | \(costs.transactions) | \(figures.joined(separator: " | ")) |")
        }
        return 0
    }
}
