import TorcMembership
import TorcModel

/// Dry runs: what a change of the ring would move.
extension RingNode {
    /// How much the slots hold, as far as it was said.
    private struct Sizes {
        var slots: [SlotSize] = []
        /// Bytes a second that a node supplies; 0: no limit.
        var rates: [NodeID: UInt64] = [:]
        var silent: Set<NodeID> = []
    }

    /// Calls `take` with what is to move after `change`, and what is to move already; or with why it cannot be.
    package func requestPlan(of change: RingChange, _ take: @escaping (Result<MovePlan, RefusedChange>) -> Void) {
        if case .settings(let wish) = change {
            return tryOut(wish) { [unowned self] in
                do throws(RefusedChange) { requestPlan(to: ring, try $0.get(), take) } catch { take(.failure(error)) }
            }
        }
        do throws(RefusedChange) { requestPlan(to: try ring.after(change), placementRules, take) } catch { take(.failure(error)) }
    }

    private func requestPlan(
        to changed: Ring, _ rules: PlacementRules, _ take: @escaping (Result<MovePlan, RefusedChange>) -> Void
    ) {
        requestSizes { [unowned self] sizes in
            let (configurations, slots) = (replicator.slotConfigurations, sizes.slots)
            host.compute {
                MovePlan(configurations, to: Targets(ring: changed, rules), sizes: slots)
            } _: { [unowned self] plan in
                var plan = plan
                plan.silent = sizes.silent.sorted()
                plan.time = time(of: plan, sizes.rates)
                take(.success(plan))
            }
        }
    }

    /// Each slot's size is asked of the first member that can be asked: that is its primary, where all is well.
    private func requestSizes(_ take: @escaping (Sizes) -> Void) {
        let askable = Set((linkedNodes + [me]).filter(canBeAsked))
        var slots: [NodeID: [Slot]] = [:]
        var unasked: Set<NodeID> = []
        for item in replicator.slotConfigurations {
            let members = item.configuration.members
            if let node = members.first(where: { askable.contains($0.node) })?.node {
                slots[node, default: []].append(item.slot)
            } else {
                unasked.formUnion(members.map(\.node))
            }
        }
        ask(slots.sorted { $0.key < $1.key }.map { ($0.key, .sizes($0.value)) }) { answers in
            var sizes = Sizes(silent: unasked.union(slots.keys.filter { answers[$0] == nil }))
            for (node, answer) in answers {
                guard case .sizes(let found, let rate) = answer else { continue }
                sizes.slots += found
                sizes.rates[node] = rate
            }
            take(sizes)
        }
    }

    /// The slowest supplier, or who has the most to learn. Changes of hands go on beside that.
    private func time(of plan: MovePlan, _ rates: [NodeID: UInt64]) -> Duration? {
        var longest = Duration.zero
        for (node, bytes) in plan.supplied where bytes > 0 {
            guard let rate = rates[node], rate > 0 else { return nil }
            let seconds = min(bytes / rate, 1 << 40)
            longest = max(longest, .milliseconds(seconds * 1_000 + bytes % rate / max(rate / 1_000, 1)))
        }
        for count in plan.received.values { longest = max(longest, replicator.learningTime(of: count)) }
        return longest
    }
}
