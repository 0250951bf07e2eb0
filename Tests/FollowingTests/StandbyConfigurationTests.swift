import TorcSnapshot
import XCTest

@testable import TorcBackups
@testable import TorcFollowing

final class StandbyConfigurationTests: XCTestCase {
    private let open = "default on nopass ~* &* +@all"

    private func users(_ lines: [String]) -> [SavedUser] { lines.compactMap { SavedUser(line: word("user \($0)")) } }

    private func plan(_ source: [String], _ standby: [String], after earlier: StandbyUserPlan? = nil, as name: String = "default")
        -> StandbyUserPlan
    {
        StandbyUserPlan(source: users(source), standby: users(standby), copied: earlier?.copied ?? [], operatorName: word(name))
    }

    func test_users_fromTheSource_areFollowedAndRemoved_butNotTheStandbysOwn() {
        let (shop, local) = ("shop on #a ~* +@all", "local on #b ~* +get")
        let first = plan([open, shop], [open, local])
        XCTAssertEqual(first.changes, users([shop]))
        XCTAssertEqual(plan([open, shop], [open, local, shop], after: first).changes, [])
        let changed = "shop off #c -@all"
        XCTAssertEqual(plan([open, changed], [open, local, shop], after: first).changes, users([changed]))
        XCTAssertEqual(plan([open], [open, local, shop], after: first).removed, [word("shop")])
        XCTAssertEqual(plan([open], [open, local, shop], after: first, as: "shop").removed, [])
    }

    func test_administrators_andTheOperator_keepTheirLogins() {
        let standby = [
            "root on #a ~* +@all", "picked on #a -@all (~* -@all +config|set)", "me on #a ~* -@all +get",
            "shop on #a ~* +@all -@admin",
        ]
        let plan = plan(["root off -@all", "picked off -@all", "me off -@all", "shop off -@all"], standby, as: "me")
        XCTAssertEqual(plan.changes, users(["shop off -@all"]))
        XCTAssertEqual(plan.differing, ["root", "picked", "me"].map { word($0) })
    }

    func test_keptUser_withTheSamePermissions_hasTheSourcesCurrentPasswordsToo() {
        func user(_ passwords: String, _ rules: String = "+@all") -> [String] { ["default on \(passwords) ~* \(rules)"] }
        let first = plan(user("#old"), user("#own"))
        XCTAssertEqual(first.changes, users(user("#own #old")))
        XCTAssertEqual(first.differing, [])
        let again = plan(user("#old"), user("#own #old"), after: first)
        XCTAssertEqual(again.changes, [])
        XCTAssertEqual(plan(user("#new"), user("#own #old"), after: again).changes, users(user("#own #new")))
        XCTAssertEqual(plan(user("#old", "-@all +get"), user("#own #old"), after: again).changes, users(user("#own")))
    }

    func test_protectedStandby_ofAnOpenSource_staysProtected() {
        let plan = plan([open, "guest on nopass ~* +get"], ["default on #own ~* &* +@all"])
        XCTAssertEqual(plan.changes, users(["guest off nopass ~* +get"]))
        XCTAssertEqual(plan.differing, [word("default"), word("guest")])
    }

    func test_settings_ofTheSite_areLeftAlone() {
        func settings(_ pairs: KeyValuePairs<String, String>) -> [SavedSetting] {
            pairs.map { SavedSetting(name: $0.key, value: $0.value) }
        }
        let changes = StandbyConfiguration.changes(
            from: settings(["replicas": "1", "timeout": "5", "maxmemory": "9", "db1.maxmemory": "7"]),
            to: settings(["replicas": "5", "read-leases": "yes", "maxmemory": "9", "db1.maxmemory": "8"]))
        XCTAssertEqual(changes, settings(["db1.maxmemory": "8", "timeout": "default"]))
    }
}
