import Synchronization
import TorcDefects
import TorcModel
import TorcReplication
import TorcSimulator
import XCTest

/// The checks are proven by defects: each is found within a stated number of seeds, and without one nothing is.
final class DefectTests: XCTestCase {
    /// The failure of the lowest seed that was seen to fail; several are run at a time.
    private func firstFailure(of request: PlanRequest, seeds: Range<UInt64>) -> RunResult? {
        let found = Mutex<RunResult?>(nil)
        let sweep = Sweep(request, seeds: seeds) { result in
            guard result.failure != nil else { return true }
            found.withLock { $0 = $0 ?? result }
            return false
        }
        sweep.run(jobs: ProcessInfo.processInfo.activeProcessorCount)
        return found.withLock { $0 }
    }

    /// Slow only where recorded seeds are out of date: `torc-sim hunt -record` rewrites them.
    func test_everyDefect_isFound() throws {
        try XCTSkipUnless(ReplicatorSettings.hasDefects, "this build has no defects: give -Xswiftc -DDEFECTS")
        let root = (0..<4).reduce(URL(fileURLWithPath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let record = try String(contentsOf: root.appendingPathComponent(DefectHunt.recordPath), encoding: .utf8)
        let missed = Mutex<[String]>([])
        DefectHunt.run(try DefectHunt.all(from: record), jobs: ProcessInfo.processInfo.activeProcessorCount) { hunt, result in
            print("defect \(hunt.summary(of: result))")
            if result == nil { missed.withLock { $0.append(hunt.defect.rawValue) } }
        }
        XCTAssertEqual(missed.withLock { $0 }, [])
    }

    func test_record_isReadBackAsWritten_andRefusesWhatItDoesNotKnow() throws {
        let hunts = try DefectHunt.all(from: "# a comment\ncommit-on-one 17 crash,break\n")
        XCTAssertEqual(hunts.filter { $0.seed != 1 }.map(\.faults), [[.crash, .breaks]])
        let record = DefectHunt.record(of: hunts)
        XCTAssertEqual(DefectHunt.record(of: try DefectHunt.all(from: record)), record)
        for line in ["commit-on-one", "commit-on-one x", "no-such-defect 1", "commit-on-one 1 crash,flood"] {
            XCTAssertThrowsError(try DefectHunt.all(from: line), line)
        }
    }

    #if DEFECTS
        /// What is pending for ten seconds is rare among the seeds, so this one has a world of its own: a node that led
        /// slots starts again, and for a long time nobody is there to decide anything with.
        func test_decisionThatIsHidden_isFound() {
            let laws = [nil, .hideDecisions].map { (defect: Defect?) in
                (0..<3).compactMap { alone in World(planOfOneLeftAlone(alone, defect)).run()?.law }
            }
            XCTAssertEqual(laws[0], [])
            XCTAssertEqual(Set(laws[1]), [.named])
        }

        /// Only a write that the others have, and whose primary does not hear so before they take the slot over, is sent
        /// again: nothing comes to one of the nodes any more, then nobody hears it either, for less than a coordinator
        /// tries. One or two writes are on their way at that moment; in one of some ten worlds the node has to send one
        /// of them again.
        func test_pendingRequestsThatAreForgotten_areFound() {
            let worlds = (1...UInt64(24)).lazy.flatMap { load in (0..<3).lazy.map { (deaf: $0, load: load) } }
            let laws = worlds.compactMap { [self] world -> [Failure.Law?]? in
                guard let law = World(planOfOneDeafened(world.deaf, .forgetPendingRequests, load: world.load)).run()?.law
                else { return nil }
                return [law, World(planOfOneDeafened(world.deaf, nil, load: world.load)).run()?.law]
            }.first
            XCTAssertEqual(laws, [.once, nil])
        }

        /// The index of expiries is read from the soonest on, so a key goes early only if its expiry rots to a time behind another's.
        func test_expiryOfACorruptEntry_isFound() {
            let worlds = (1...UInt64(60)).lazy.flatMap { draw in (0..<3).lazy.map { Fault.rot($0, draw: draw) } }
            let laws = worlds.compactMap { [self] rot -> [Failure.Law?]? in
                guard let law = World(planOfExpiringKeys(rot, .expireCorruptEntries)).run()?.law else { return nil }
                return [law, World(planOfExpiringKeys(rot, nil)).run()?.law]
            }.first
            XCTAssertEqual(laws, [.expiry, nil])
        }

        private func planOfExpiringKeys(_ rot: Fault, _ defect: Defect?) -> Plan {
            let writes = [1, 4, 4].enumerated().map { ClientOperation.one(.setWithTTL(.seconds($1)), key: $0) }
            return Plan.small(steps: [Step(at: .milliseconds(500), fault: rot)], clients: [writes]) {
                ($0.slots, $0.keysPerSlot) = (1, 3)
                $0.replication.antiEntropyInterval = .seconds(1)
                $0.replication.defect = defect
            }
        }

        private func planOfOneDeafened(_ deaf: Int, _ defect: Defect?, load: UInt64) -> Plan {
            let others = (0..<3).filter { $0 != deaf }
            var steps = others.map { Step(at: .seconds(1), fault: .clog(from: $0, to: deaf)) }
            steps.append(Step(at: .milliseconds(1_050), fault: .isolate(deaf)))
            // What is on its way would come when all is healed.
            steps += others.map { Step(at: .milliseconds(1_060), fault: .breakConnection($0, deaf)) }
            steps.append(Step(at: .milliseconds(2_500), fault: .healAll))
            return Plan.small(steps: steps, clients: ClientOperation.load(clients: 12, seed: load)) {
                $0.slots = 6
                // The node must still be trying when the cut ends, and would give up if it knew that it is cut off.
                $0.watchesReach = false
                $0.replication.requestTimeout = .milliseconds(2_500)
                $0.replication.defect = defect
            }
        }

        private func planOfOneLeftAlone(_ alone: Int, _ defect: Defect?) -> Plan {
            var steps = (0..<3).map { Step(at: .seconds(1), fault: .crash($0, afterEffects: nil)) }
            steps.append(Step(at: .milliseconds(1_100), fault: .restart(alone)))
            return Plan.small(span: .seconds(20), steps: steps) {
                $0.slots = 6
                $0.replication.defect = defect
            }
        }
    #endif

    /// `SweepTests` has the worlds whose faults the seed chooses, and scripts/test-long has more seeds of these.
    func test_withoutDefect_nothingIsFound() {
        let kinds: [Set<FaultKind>] = [
            [.partition], [.power, .crash], [.slow, .pause, .crash], [.rot, .relocation, .collection, .script],
            [.cold, .collection, .script, .crash, .disk],
        ]
        for faults in kinds {
            var request = PlanRequest(seed: 0)
            request.faults = faults
            let result = firstFailure(of: request, seeds: 1..<13)
            XCTAssertNil(result?.failure, "seed \(result?.seed ?? 0), faults \(faults.map(\.rawValue))")
        }
    }

    func test_defect_ofAnUnknownName_isNone() {
        var request = PlanRequest(seed: 3)
        request.defect = "no-such-defect"
        XCTAssertNil(World(Plan.made(by: request)).run())
    }
}
