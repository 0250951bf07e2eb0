extension ClientOperation: PlanValue {
    var planText: String {
        let values: [any PlanValue] = [kind, keyKind, key, consistency, pause, node, retries, patience]
        return values.map { $0.planText }.joined(separator: " ")
    }

    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Self {
        try ClientOperation(
            kind: line.read(), keyKind: line.read(), key: line.read(), consistency: line.read(), pause: line.read(),
            node: line.read(), retries: line.read(), patience: line.read())
    }
}

extension ClientOperation.Kind: PlanValue {
    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Self {
        switch try line.name() {
        case "get": return .get
        case "getInSession": return .getInSession
        case "set": return .set
        case "setWithTTL": return try .setWithTTL(line.read())
        case "delete": return .delete
        case "pair": return try .pair(isSecondDeleted: line.read())
        case "add": return try .add(line.read())
        case "append": return .append
        case "compareAndSet": return .compareAndSet
        case "swapTwins": return .swapTwins
        case "setTwins": return .setTwins
        case "getTwins": return .getTwins
        case "burst": return try .burst(line.read())
        default: throw PlanLine.Malformed()
        }
    }
}
