import Dispatch
import Synchronization
import TorcDefects
import TorcModel

/// The search for a world in which a defect breaks a law. It begins with the seed that found the defect last, so it takes one run until
/// a change of the code shifts that world.
package struct DefectHunt: Sendable {
    /// Where the hunts are recorded, from the root of the repository. A line is `NAME SEED [FAULT,…]`.
    package static let recordPath = "Tests/Seeds/defects.txt"
    /// Within so many seeds each defect must show.
    package static let seedsMax: UInt64 = 1_000
    /// These have a plan in Tests/Plans, or tests in `DefectTests`, `SentReadsTests`, `ReachTests`, `CutTests`, `CatchUpTests`,
    /// `OneShardTests`, `EqualSlotsTests`, `GatewayTests`, `PatchReplicationTests`, `ProvisionalResponseTests`,
    /// `SharedWriteTests`, `LoadingTests`, `FullMemberTests`, `CrossSlotTests`, `ParallelCommitTests`, `CommitRouteTests`, `StandbyTests`,
    /// `FollowerTests`, `RequestInFlightTests` and `DegradedNodeTests`.
    private static let shownElsewhere: Set<Defect> = [
        .hideDecisions, .forgetPendingRequests, .expireCorruptEntries, .confirmByAnybody, .neverRelay, .relayPastGaps,
        .confirmByGateways, .rememberGateways, .neverResendInTunnels, .publishBeforeGatewaysLink, .forgetCutsAtRestart,
        .keepCutsSecret, .keepCutNumbersSecret, .applyStaleDifferences, .inquireInDatabaseZero,
        .abandonAcceptedRepairs, .keepCorruptRecentWrites, .applyBeyondTheHeldEpoch, .readShardsUnmarked,
        .prepareAcrossCuts, .reshapeWithoutRequestIDs, .reshapeWhileFlushing, .reshapeWithoutCutMarks, .retryPastTheAnchor,
        .resendTogetherAfterSplit, .servePastKeyLocks, .uniteWithoutTheParts, .thawEarly, .skipSlotsOfPartialCopies,
        .deleteCopiedRequestIDs, .repairWithoutPatches, .releaseInLaterEpochs, .forgetSharedRequestIDs, .readPastOwnWrites,
        .forgetLoadedExpiries, .abandonParkedRequests, .ignoreDegradedNodes, .judgeNodesAlone, .degradeMajorities, .skipProbation,
        .followWhileFull, .spareNeededMembers, .ignoreShrunkShards, .replayAnyLogWhileFull, .prepareWhenRevoked,
        .prepareInAnyEpoch, .reshapePastVotes, .validateUnconfirmed, .refuseBeforeSparing, .mirrorOldSerials, .mirrorInAnyEpoch,
        .readPastHolds, .showHeldCopies, .cutHeldShards, .cutPastBatches, .collectMirroredGarbage, .trimFeedTail,
        .forgetFeedTail, .dropAtAnyBookmark, .keepBookmarksSecret, .delayDegradedTransfers, .leadWhileFull,
        .forgetLeases, .resumeLongCommandsAfterRepair, .compareForPendingWrites, .overlookFlushesOfOtherSlots,
        .continueBranches, .overlookChosenCopies, .awaitUndonePositions, .keepFutureWrites, .awaitFutureMarks,
        .releaseUnstoredEntries,
        .closeBesideReshaping, .passOpenBundles, .passRequestsOfFormerShape,
        .spanBeforeAnnouncedSplit, .answerReadsInAnyOrder, .resendAbandonedWrites, .overtakeWaiters, .skipRollCall,
        .countBelowZero, .splitContendedGroups,
        .waitBehindLaterRequests, .keepFoundSettings, .runWithdrawnWrites, .runOvertakenWrites, .followLowestLock,
        .keepLastInvitation, .waitBehindStuckLocks, .ignoreWatchesOfParts, .shareVersionsOfOneKey, .discardVotedPieces,
        .abortCorruptLocks, .runLongPartsUnlocked,
    ]

    package let defect: Defect
    package var seed: UInt64 = 1
    /// The faults of the worlds to search; nil: the seed's choice. The right ones can save nine seeds in ten.
    package var faults: [FaultKind]?

    package struct InvalidRecord: Error {
        package let message: String
    }

    /// One for each defect; those without a line in `record` begin with seed 1.
    package static func all(from record: String) throws(InvalidRecord) -> [DefectHunt] {
        var known: [Defect: DefectHunt] = [:]
        for line in record.split(separator: "\n") where !line.hasPrefix("#") {
            guard let hunt = DefectHunt(line: line) else {
                throw InvalidRecord(message: "\"\(line)\" is not the name of a defect, a seed and an optional list of faults")
            }
            known[hunt.defect] = hunt
        }
        return Defect.allCases.filter { !shownElsewhere.contains($0) }.map { known[$0] ?? DefectHunt(defect: $0) }
    }

    package static func record(of hunts: [DefectHunt]) -> String {
        let lines = hunts.map {
            "\($0.defect.rawValue) \($0.seed)" + ($0.faults.map { " " + $0.map(\.rawValue).joined(separator: ",") } ?? "")
        }
        return "# A defect, a seed that finds it, and the faults of its worlds. `torc-sim hunt -record` rewrites the seeds.\n"
            + lines.map { $0 + "\n" }.joined()
    }

    /// Runs the hunts side by side.
    /// - Parameter onEnd: gets each hunt with the first run that failed, or nil; one call at a time, in no order.
    package static func run(_ hunts: [DefectHunt], jobs: Int, onEnd: @Sendable (DefectHunt, RunResult?) -> Void) {
        let waiting = Mutex(hunts[...])
        DispatchQueue.concurrentPerform(iterations: max(1, jobs)) { _ in
            while let hunt = waiting.withLock({ $0.popFirst() }) {
                let result = hunt.run()
                waiting.withLock { _ in onEnd(hunt, result) }
            }
        }
    }

    private func run() -> RunResult? {
        for offset in 0..<Self.seedsMax {
            var request = PlanRequest(seed: seed &+ offset)
            request.faults = faults.map(Set.init)
            request.defect = defect.rawValue
            let world = World(Plan.made(by: request))
            if world.run() != nil { return RunResult(of: world) }
        }
        return nil
    }

    /// One line on how it ended.
    package func summary(of result: RunResult?) -> String {
        guard let result, let failure = result.failure else {
            return "\(defect.rawValue): not found in \(Self.seedsMax) seeds from \(seed) on"
        }
        let moved = result.seed == seed ? "" : " (recorded: \(seed))"
        return "\(defect.rawValue): seed \(result.seed)\(moved), against \"\(failure.law.rawValue)\""
    }
}

extension DefectHunt {
    private init?(line: Substring) {
        let fields = line.split(separator: " ")
        guard (2...3).contains(fields.count), let defect = Defect(rawValue: String(fields[0])), let seed = UInt64(fields[1])
        else {
            return nil
        }
        let names = fields.dropFirst(2).first?.split(separator: ",")
        self.init(defect: defect, seed: seed, faults: names?.compactMap { FaultKind(rawValue: String($0)) })
        guard faults?.count == names?.count else { return nil }
    }
}
