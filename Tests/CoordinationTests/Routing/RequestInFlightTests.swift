import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import XCTest

@testable import TorcCoordination

final class RequestInFlightTests: XCTestCase {
    private let database = Database(number: 1)

    private func databaseOfInquiry(_ settings: ReplicatorSettings) -> Database? {
        let command = RESPCommand(["blpop", "list", "0"].map { Array($0.utf8) })
        let pop = Procedure([command], in: database, .two, isWrite: true)
        let request = RequestInFlight(
            token: 1, request: RequestID(origin: 1, number: 1), slot: database.slot(of: []), key: [], operation: .procedure(pop),
            consistency: .quorum, deadline: .zero, isRetry: false)
        for _ in 0..<pop.lossesMax { request.noteLoss(settings) }
        guard case .procedure(let inquiry) = request.operation, inquiry.isInquiry else { return nil }
        return inquiry.database
    }

    /// The answer may tell a blocking command to wait, and its next tries then use the inquiry's database.
    func test_inquiry_afterTooManyLostLeaders_keepsTheDatabase() {
        var settings = ReplicatorSettings()
        XCTAssertEqual(databaseOfInquiry(settings), database)
        #if DEFECTS
            settings.defect = .inquireInDatabaseZero
            XCTAssertEqual(databaseOfInquiry(settings), .zero)
        #endif
    }
}
