import TorcClient
import TorcModel
import TorcProtocol

/// Whether anything is under way in the ring, and how far it has come.
struct RingWatch {
    enum Finding: Equatable {
        /// In a line.
        case underWay(String)
        /// What only an operator can have go on.
        case stuck(String)
        case nothing
        /// Others ask for a plan at the same time.
        case unseen
    }

    private var progress = MoveProgress()
    private var looks = RingLooks()
    /// Whether nothing more happens by itself, so that the last finding stays.
    private(set) var isOver = false
    /// What was found last, for programs.
    private(set) var json: [UInt8] = []

    mutating func look(_ client: TorcClient) throws(TorcError) -> Finding {
        let plan = try Self.plan(client)
        let status = try client.awaitAnswer(to: JSONRequest(kind: .status)).status()
        return find(plan, status.waiting, at: .now)
    }

    /// Nil where others ask for one just now.
    private static func plan(_ client: TorcClient) throws(TorcError) -> TorcPlan? {
        do throws(TorcError) {
            return try client.awaitAnswer(to: JSONRequest(.plan(.none))).plan()
        } catch {
            guard error.code == .busy else { throw error }
            return nil
        }
    }

    mutating func find(_ plan: TorcPlan?, _ waiting: [TorcStatus.Waiting], at now: ContinuousClock.Instant) -> Finding {
        let seen = TorcProgress(plan: plan, waiting: waiting)
        isOver = looks.isOver(at: seen)
        json = seen.jsonText
        switch seen.stage {
        case .underWay where seen.goingOn.isEmpty: return .underWay("the next moves are about to begin")
        case .underWay:
            if let plan, plan.copies > 0 { return .underWay(progress.line(for: plan, at: now)) }
            return .underWay(progress.line(for: WaitingSum.sums(of: seen.goingOn), at: now))
        case .stuck: return .stuck(WaitingSum.sums(of: waiting)[0].text)
        case .atRest: return .nothing
        case .unseen: return .unseen
        }
    }
}
