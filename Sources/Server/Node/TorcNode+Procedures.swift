import TorcCoordination
import TorcProcedures
import TorcUV

extension TorcNode {
    /// With one more script a turn is still well below the second for which peers wait.
    private static let turnMicrosecondsMax: UInt64 = 100_000

    func wireProcedures() {
        let (service, redis) = (ringNode.service, redis)
        service.executor.runner = redis.runner
        service.executor.isTurnLong = { [unowned self] in
            now.microseconds + Self.turnMicrosecondsMax < TurnClock.read(loop).microseconds
        }
        redis.isTurnLong = service.executor.isTurnLong
        redis.slotOfEachLeader = { [unowned service, unowned redis] in
            service.replicator.reporter.slotOfEachLeader.filter(redis.walksOver)
        }
        redis.databases = { [unowned service] in service.keyQueries.databasesLed() }
        redis.averageTTL = { [unowned service] in service.keyQueries.averageTTL(of: $0) }
        redis.runningScripts = { [unowned service] in service.longCommands.runningScripts }
        redis.runner.report = { [unowned redis] in redis.reportToScript($0, $1, $2) }
        redis.runner.clock = { [unowned self] in TurnClock.read(loop).microseconds }
        redis.scriptTimeLimit = { [unowned service] in service.longCommands.scriptTimeLimit }
        let coordinator: Coordinator = ringNode.coordinator
        redis.killLongScripts = { [unowned service, unowned coordinator] in
            service.longCommands.killScripts() + coordinator.crossSlot.killScripts()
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
