/// A setting that the generator draws, under its name in plan files. A file that leaves one out gets the default.
struct PlanSetting {
    let name: String
    let text: (Plan) -> String
    let read: (inout PlanLine, inout Plan) throws -> Void

    private init<Value: PlanValue>(_ name: String, _ path: WritableKeyPath<Plan, Value>) {
        self.name = name
        text = { $0[keyPath: path].planText }
        read = { line, plan in plan[keyPath: path] = try line.read() }
    }

    static var all: [PlanSetting] {
        [
            PlanSetting("seed", \.seed),
            PlanSetting("nodes", \.nodes),
            PlanSetting("members", \.members),
            PlanSetting("span", \.span),
            PlanSetting("replicas", \.settings.replicas),
            PlanSetting("slots", \.settings.slots),
            PlanSetting("keysPerSlot", \.settings.keysPerSlot),
            PlanSetting("hasSettings", \.settings.hasSettings),
            PlanSetting("hasScripts", \.settings.hasScripts),
            PlanSetting("hasCollections", \.settings.hasCollections),
            PlanSetting("hasRelocations", \.settings.hasRelocations),
            PlanSetting("hasCrossSlot", \.settings.hasCrossSlot),
            PlanSetting("layout", \.settings.layout),
            PlanSetting("mergeAfter", \.settings.replication.mergeAfter),
            PlanSetting("hasFlushes", \.settings.hasFlushes),
            PlanSetting("hasLongCommands", \.settings.hasLongCommands),
            PlanSetting("hasColdEntries", \.settings.hasColdEntries),
            PlanSetting("isFoundedFromList", \.settings.isFoundedFromList),
            PlanSetting("hasChannels", \.settings.hasChannels),
            PlanSetting("hasTracking", \.settings.hasTracking),
            PlanSetting("cachePolicy", \.settings.cachePolicy),
            PlanSetting("reader", \.settings.reader),
            PlanSetting("gateways", \.settings.gateways),
            PlanSetting("gatewaysFail", \.settings.gatewaysFail),
            PlanSetting("watchesHealth", \.settings.watchesHealth),
            PlanSetting("watchesReach", \.settings.watchesReach),
            PlanSetting("firstSequence", \.settings.firstSequence),
            PlanSetting("firstTicket", \.settings.firstTicket),
            PlanSetting("evictAfter", \.settings.evictAfter),
            PlanSetting("latency", \.settings.latency),
            PlanSetting("packetLossPermille", \.settings.packetLossPermille),
            PlanSetting("packetTwicePermille", \.settings.packetTwicePermille),
            PlanSetting("syncTime", \.settings.syncTime),
            PlanSetting("turnDelay", \.settings.turnDelay),
            PlanSetting("skewMax", \.settings.skewMax),
            PlanSetting("missetsClock", \.settings.missetsClock),
            PlanSetting("failoverAfter", \.settings.replication.failoverAfter),
            PlanSetting("failoverRankDelay", \.settings.replication.failoverRankDelay),
            PlanSetting("leaseTime", \.settings.replication.leaseTime),
            PlanSetting("alwaysUsesLeases", \.settings.replication.alwaysUsesLeases),
            PlanSetting("alwaysAsync", \.settings.serving.alwaysAsync),
            PlanSetting("patchBytesMin", \.settings.serving.patchBytesMin),
            PlanSetting("hasFollower", \.settings.hasFollower),
            PlanSetting("feedLease", \.settings.serving.feedLease),
            PlanSetting("feedBytesMax", \.settings.serving.feedBytesMax),
            PlanSetting("feedBurstBytesMax", \.settings.serving.feedBurstBytesMax),
            PlanSetting("pullsMax", \.settings.replication.pullsMax),
            PlanSetting("closingMax", \.settings.replication.closingMax),
            PlanSetting("changeRate", \.settings.replication.changeRate),
            PlanSetting("closingTimeout", \.settings.replication.closingTimeout),
            PlanSetting("proposalsMax", \.settings.replication.proposalsMax),
            PlanSetting("startsPerTurnMax", \.settings.replication.startsPerTurnMax),
            PlanSetting("proposalTimeout", \.settings.replication.proposalTimeout),
            PlanSetting("sealedPatience", \.settings.replication.sealedPatience),
            PlanSetting("pullTimeout", \.settings.replication.pullTimeout),
            PlanSetting("chunkBytesMax", \.settings.replication.chunkBytesMax),
            PlanSetting("transferRate", \.settings.replication.transferRate),
            PlanSetting("supplyBytesPerTurnMax", \.settings.replication.supplyBytesPerTurnMax),
            PlanSetting("appendBytesMax", \.settings.replication.appendBytesMax),
            PlanSetting("antiEntropyInterval", \.settings.replication.antiEntropyInterval),
            PlanSetting("scrubInterval", \.settings.replication.scrubInterval),
            PlanSetting("backlogBytesMax", \.settings.replication.backlogBytesMax),
            PlanSetting("garbagePagesMax", \.settings.serving.garbagePagesMax),
            PlanSetting("flushedKeysPerWriteMax", \.settings.serving.flushedKeysPerWriteMax),
            PlanSetting("walkEntriesMax", \.settings.serving.walkEntriesMax),
            PlanSetting("stagedChangesMax", \.settings.serving.stagedChangesMax),
            PlanSetting("voteChangesMax", \.settings.serving.voteChangesMax),
            PlanSetting("slice", \.settings.serving.slice),
            PlanSetting("slicePause", \.settings.serving.slicePause),
            PlanSetting("busyAfter", \.settings.serving.busyAfter),
            PlanSetting("firstEpoch", \.settings.replication.firstEpoch),
            PlanSetting("suspicionMin", \.settings.membership.suspicionMin),
        ]
    }
}
