import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcSimulator

/// A ring that has settled, and what its nodes hear; nothing happens to it but what a test does.
final class SettledRing {
    private(set) var world: World!
    private static let firstSaid: UInt64 = 1_000_000
    private var arrivals: [(at: Instant, from: NodeID, to: Int, number: UInt64)] = []

    init(_ plan: Plan) {
        world = World(plan)
        world.onMessage = { [unowned self] message, from, node in
            guard case .response(let response) = message, response.number >= Self.firstSaid else { return }
            arrivals.append((world.now, from, node.number, response.number - Self.firstSaid))
        }
        world.nodes[0].start(founding: world.slots)
        world.run(for: .milliseconds(100))
        for node in world.nodes.prefix(plan.members).dropFirst() { node.start() }
        let isSettled = world.run(upTo: .seconds(60)) { world.checks.unsettled(in: world) == nil }
        XCTAssertTrue(isSettled, "\(String(describing: world.checks.unsettled(in: world)))")
        XCTAssertNil(world.failure)
        arrivals = []
    }

    subscript(number: Int) -> SimulatedNode { world.nodes[number] }

    /// Until the disk of `number` may be lost: nobody is about to decide anything.
    func awaitRest(before number: Int) {
        XCTAssertTrue(world.run(upTo: .seconds(20)) { world.checks.canLose(world.nodes[number]) })
    }

    func link(_ from: Int, _ to: Int) throws -> Connection { try XCTUnwrap(self[from].links[self[to].name]) }

    /// Says something that has a number and that no node does anything with.
    func say(_ number: UInt64, from: Int, to: Int) {
        let words = ForwardedResponse(number: Self.firstSaid + number, result: .again)
        self[from].send(.response(words), to: self[to].name)
    }

    /// What was said by `say` and has arrived, in the order in which it did.
    func heard(from: Int, to: Int) -> [(at: Instant, number: UInt64)] {
        arrivals.filter { $0.from == self[from].name && $0.to == to && $0.number < 1_000 }.map { ($0.at, $0.number) }
    }
}
