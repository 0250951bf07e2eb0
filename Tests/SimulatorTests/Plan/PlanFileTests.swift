import TorcCluster
import XCTest

@testable import TorcSimulator

final class PlanFileTests: XCTestCase {
    /// Fails when the generator draws a setting or a fault that plan files lack.
    func test_generatedPlans_areReadBackAsWritten() throws {
        var faults: Set<String> = []
        for seed in UInt64(1)...150 {
            var request = PlanRequest(seed: seed)
            request.gateways = Int(seed % 2)
            var plan = Plan.made(by: request)
            plan.clients = plan.clients.map { Array($0.prefix(20)) }
            let file = try PlanFile(text: PlanFile(plan, defect: .commitOnOne).text)
            XCTAssertEqual(file.defect, .commitOnOne)
            XCTAssertEqual(file.plan.steps, plan.steps)
            XCTAssertEqual(file.plan.clients, plan.clients)
            XCTAssertEqual(String(reflecting: file.plan), String(reflecting: plan))
            faults.formUnion(plan.steps.map(\.fault.name))
        }
        XCTAssertEqual(Fault.names.subtracting(faults), [])
    }

    func test_malformedLine_isNamed() {
        for line in ["colour red", "nodes", "nodes 3 4", "span 5", "fault 1us flood", "client 0 get", "latency 2us 1us"] {
            XCTAssertThrowsError(try PlanFile(text: "# a comment\r\n\n\(line)\n"), line) {
                XCTAssertEqual(($0 as? PlanFile.InvalidLine)?.message.hasPrefix("line 3 "), true)
            }
        }
    }
}
