@testable import TorcSimulator

extension Fault {
    /// The name of its case. A new case must be named here, and so be covered.
    var name: String {
        switch self {
        case .crash: "crash"
        case .power: "power"
        case .powerAll: "powerAll"
        case .restart: "restart"
        case .restartAll: "restartAll"
        case .wipe: "wipe"
        case .renew: "renew"
        case .backUp: "backUp"
        case .putBack: "putBack"
        case .clone: "clone"
        case .move: "move"
        case .pause: "pause"
        case .clog: "clog"
        case .unclog: "unclog"
        case .isolate: "isolate"
        case .split: "split"
        case .healAll: "healAll"
        case .breakConnection: "breakConnection"
        case .slowWay: "slowWay"
        case .losePackets: "losePackets"
        case .loseLargePackets: "loseLargePackets"
        case .drain: "drain"
        case .jumpClock: "jumpClock"
        case .missetClock: "missetClock"
        case .drift: "drift"
        case .stallDisk: "stallDisk"
        case .failDisk: "failDisk"
        case .fillDisk: "fillDisk"
        case .join: "join"
        case .leave: "leave"
        case .stop: "stop"
        case .forget: "forget"
        case .maim: "maim"
        case .rot: "rot"
        case .replicas: "replicas"
        case .pin: "pin"
        case .convert: "convert"
        }
    }

    /// All of them.
    static let names: Set<String> = [
        "crash", "power", "powerAll", "restart", "restartAll", "wipe", "renew", "backUp", "putBack", "clone", "move", "pause",
        "clog", "unclog",
        "isolate", "split", "healAll", "breakConnection", "slowWay", "jumpClock", "missetClock", "drift", "stallDisk",
        "failDisk", "fillDisk", "join", "leave", "stop", "forget", "maim", "rot", "replicas", "pin", "losePackets",
        "loseLargePackets", "drain",
    ]
}
