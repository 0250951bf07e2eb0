import TorcCluster
import TorcProcedures
import TorcUV

extension TorcNode {
    /// With one more script a turn is still well below the second for which peers wait.
    private static let turnMicrosecondsMax: UInt64 = 100_000

    func wireProcedures() {
        let (replicator, redis) = (ringNode.replicator, redis)
        replicator.procedures.runner = redis.runner
        replicator.procedures.isTurnLong = { [unowned self] in
            now.microseconds + Self.turnMicrosecondsMax < TurnClock.read(loop).microseconds
        }
        redis.isTurnLong = replicator.procedures.isTurnLong
        redis.obstacle = { [unowned replicator] in replicator.obstacleToProcedures }
        redis.obstacleToLevel = { [unowned replicator] in replicator.obstacle($0) }
        redis.slotOfEachLeader = { [unowned replicator, unowned redis] in replicator.slotOfEachLeader.filter(redis.walksOver) }
        redis.databases = { [unowned replicator] in replicator.databasesLed() }
        redis.averageTTL = { [unowned replicator] in replicator.averageTTL(of: $0) }
        redis.runningScripts = { [unowned replicator] in replicator.runningScripts }
        redis.runner.report = { [unowned redis] in redis.reportToScript($0, $1, $2) }
        redis.runner.clock = { [unowned self] in TurnClock.read(loop).microseconds }
        redis.scriptTimeLimit = { [unowned replicator] in replicator.scriptTimeLimit }
        let coordinator: Coordinator = ringNode.coordinator
        redis.killLongScripts = { [unowned replicator, unowned coordinator] in
            replicator.killScripts() + coordinator.crossSlot.killScripts()
        }
        redis.writesAtOnce = { [unowned coordinator] in coordinator.writesAtOnce(in: $0.parts.lazy.map(\.slot)) }
        redis.crossSlotCounts = { [unowned coordinator] in coordinator.crossSlot.counts }
        coordinator.crossSlot.mayEscalate = { [unowned redis] in redis.mayEscalate($0) }
        redis.runner.log = { [log = log.unrecorded] line, level in
            let text = "a script says: " + line
            if level < 2 { log.debug(text) } else if level == 2 { log.info(text) } else { log.warning(text) }
        }
    }
}
