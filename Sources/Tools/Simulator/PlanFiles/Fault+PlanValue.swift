extension Fault: PlanValue {
    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Self {
        switch try line.name() {
        case "crash": return try .crash(line.read(), afterEffects: line.read())
        case "power": return try .power(line.read(), isSilent: line.read())
        case "powerAll": return .powerAll
        case "restart": return try .restart(line.read())
        case "restartAll": return .restartAll
        case "wipe": return try .wipe(line.read())
        case "renew": return try .renew(line.read())
        case "backUp": return try .backUp(line.read())
        case "putBack": return try .putBack(line.read())
        case "clone": return try .clone(line.read())
        case "move": return try .move(line.read())
        case "pause": return try .pause(line.read(), for: line.read())
        case "clog": return try .clog(from: line.read(), to: line.read())
        case "unclog": return try .unclog(from: line.read(), to: line.read())
        case "isolate": return try .isolate(line.read())
        case "split": return try .split(side: line.read(), bridge: line.read())
        case "healAll": return .healAll
        case "breakConnection": return try .breakConnection(line.read(), line.read())
        case "slowWay": return try .slowWay(from: line.read(), to: line.read(), factor: line.read())
        case "losePackets": return try .losePackets(line.read(), for: line.read())
        case "loseLargePackets": return try .loseLargePackets(line.read(), for: line.read())
        case "drain": return try .drain(line.read(), isDrained: line.read(), by: line.read())
        case "jumpClock": return try .jumpClock(line.read(), by: line.read(), isBack: line.read())
        case "missetClock": return try .missetClock(line.read(), by: line.read(), isBack: line.read())
        case "drift": return try .drift(line.read(), partsPerMillion: line.read())
        case "stallDisk": return try .stallDisk(line.read(), for: line.read())
        case "failDisk": return try .failDisk(line.read())
        case "fillDisk": return try .fillDisk(line.read(), for: line.read())
        case "join": return try .join(line.read())
        case "leave": return try .leave(line.read())
        case "stop": return try .stop(line.read())
        case "forget": return try .forget(line.read(), by: line.read())
        case "maim": return try .maim(slot: line.read(), from: line.read(), by: line.read())
        case "rot": return try .rot(line.read(), draw: line.read())
        case "replicas": return try .replicas(line.read(), by: line.read())
        case "pin": return try .pin(slot: line.read(), to: line.read(), by: line.read())
        case "convert": return try .convert(by: line.read())
        default: throw PlanLine.Malformed()
        }
    }
}
