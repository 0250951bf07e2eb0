import TorcAdmin
import TorcFlags
import TorcModel
import TorcTestSupport
import XCTest

@testable import TorcServer
@testable import torc_node

/// What holds for every row of the table of settings. In Tests/Clients, test_ring_settings.py restarts a real node, and
/// test_reference.py checks the manual.
final class SettingsTableTests: XCTestCase {
    private let keys = Parameter.Name.ofRing.map { Parameter.Key($0) } + Parameter.Name.ofDatabase.map { .init($0, of: 1) }
    private var changed: [Parameter] { keys.map { Parameter($0, $0.name.spec.defaultValue + 1) } }

    private func history(_ parameters: [Parameter]) throws -> RingHistory {
        var history = RingHistory()
        history.add(.replicas(3), "", at: Timestamp(milliseconds: 1))
        for parameter in parameters { history.add(.parameter(parameter), "", at: Timestamp(milliseconds: 1)) }
        return try RingHistory(history.bytes)
    }

    func test_everySetting_isStoredAndReadBack() throws {
        for parameter in changed {
            XCTAssertEqual(try Parameter(assignment: parameter.assignment), parameter)
            let settings = try XCTUnwrap(history([parameter]).state.settings)
            XCTAssertEqual(settings.parameters.assigned, [parameter])
            XCTAssertEqual(try settings.reread(), settings)
        }
    }

    func test_everySetting_setBackToItsDefaultValue_staysAssigned() throws {
        for parameter in changed {
            XCTAssertFalse(try history([]).assigns(parameter.key))
            let history = try history([parameter, Parameter(parameter.key, parameter.key.name.spec.defaultValue)])
            XCTAssertTrue(history.assigns(parameter.key), parameter.assignment)
            let settings = try XCTUnwrap(history.state.settings)
            XCTAssertEqual(try settings.reread(), settings)
        }
    }

    func test_everySetting_canStandInTheFile() throws {
        let flags = NodeCommand.flags.flags
        for parameter in changed {
            let literal =
                switch parameter.key.name.spec.type {
                case .boolean: "true"
                case .integer, .bytes: parameter.valueText
                case .choice, .eventClasses: "'\(parameter.valueText)'"
                }
            let text =
                (parameter.key.database == nil ? "" : "[[databases]]\nnumber = 1\n") + "\(parameter.key.name.text) = \(literal)"
            var options = NodeOptions()
            for setting in try SettingsFile("t.toml", bytes: Array(text.utf8), flags: flags).settings {
                try flags.first { $0.name == setting.name }?.set(&options, setting.text)
            }
            let value =
                parameter.key.name == .clusterCommands ? options.clusterCommands.number : options.parameters[parameter.key]
            XCTAssertEqual(value, parameter.value, text)
        }
    }

    func test_choices_areNumberedByTheirPosition() {
        XCTAssertEqual(EvictionPolicy.allCases.map { Int($0.rawValue) }, Array(EvictionPolicy.allCases.indices))
        XCTAssertEqual(Durability.allCases.map { Int($0.rawValue) }, Array(Durability.allCases.indices))
        XCTAssertEqual(ClusterCommands.allCases.map { Int($0.number) }, Array(ClusterCommands.allCases.indices))
    }
}
