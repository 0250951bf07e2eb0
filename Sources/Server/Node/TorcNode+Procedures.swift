import TorcCoordination
import TorcInterface
import TorcProcedures
import TorcRequests
import TorcUV

extension TorcNode {
    /// With one more script a turn is still well below the second for which peers wait.
    private static let turnMicrosecondsMax: UInt64 = 100_000

    var crossSlotCounts: CrossSlotCounts { ringNode.coordinator.crossSlot.counts }
    var scriptTimeLimit: Duration { ringNode.service.longCommands.scriptTimeLimit }
    var runningScripts: [(procedure: Procedure, time: Duration)] { ringNode.service.longCommands.runningScripts }

    func killLongScripts() -> Int {
        ringNode.service.longCommands.killScripts() + ringNode.service.longParts.killScripts()
            + ringNode.coordinator.crossSlot.killScripts()
    }

    func wireProcedures() {
        let (service, redis) = (ringNode.service, redis)
        service.runState.runner = redis.runner
        service.runState.isTurnLong = { [unowned self] in
            now.microseconds + Self.turnMicrosecondsMax < TurnClock.read(loop).microseconds
        }
        redis.isTurnLong = service.runState.isTurnLong
        redis.runner.report = { [unowned redis] in redis.reportToScript($0, $1, $2) }
        redis.runner.clock = { [unowned self] in TurnClock.read(loop).microseconds }
        let coordinator: Coordinator = ringNode.coordinator
        coordinator.crossSlot.mayEscalate = { [unowned redis] in redis.mayEscalate($0) }
        redis.runner.log = { [log = log.unrecorded] line, level in
            let text = "a script says: " + line
            if level < 2 { log.debug(text) } else if level == 2 { log.info(text) } else { log.warning(text) }
        }
    }
}
