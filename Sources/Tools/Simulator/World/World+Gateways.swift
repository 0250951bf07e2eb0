import TorcBase

/// The gateways of a world. Each start of one is a new process with a new name.
extension World {
    var gateways: [SimulatedNode] { nodes.filter(\.isGateway) }

    /// The nodes at which a client may ask now.
    var servingNodes: [SimulatedNode] {
        nodes.filter { $0.isRunning && $0.process?.isInRing == true && ($0.isGateway || !settings.clientsUseOnlyGateways) }
    }

    func startGateways() {
        guard failure == nil, !gateways.isEmpty else { return }
        for gateway in gateways { gateway.start() }
        if !run(upTo: .seconds(5), until: { gateways.allSatisfy { $0.process?.phase == .ready } }) {
            fail(.startup, "a gateway does not become ready")
        }
    }

    /// Every few seconds of the plan's span a gateway crashes, loses power, stops or is paused.
    func planFaultsOfGateways() {
        var random: Random = Random(seed: plan.seed, purpose: 21)
        for gateway in gateways {
            var time: Duration = random.duration(in: .zero ... .seconds(5))
            while time < plan.span {
                let (kind, length): (Int, Duration) = (
                    .random(in: 0..<4, using: &random), random.duration(in: .zero ... .seconds(8))
                )
                schedule(after: time) { [unowned gateway] in
                    switch kind {
                    case 0: gateway.pause(for: length)
                    case 1: gateway.receive { $0.stop() }
                    default: gateway.end(isMachine: kind == 3, isSilent: kind == 3)
                    }
                }
                schedule(after: time + length / 4) { [unowned gateway] in gateway.start() }
                time += length + random.duration(in: .zero ... .seconds(3))
            }
        }
    }
}
