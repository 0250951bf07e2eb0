import TorcAdmin
import TorcMembership
import TorcModel

/// PLAN: what a change of the ring would move, and how long that would take.
package final class DryRun {
    /// The sizes that nodes have reported.
    private struct Sizes {
        var slots: [SlotSize] = []
        /// Bytes a second that a node supplies; 0: no limit.
        var rates: [NodeID: UInt64] = [:]
        var silent: Set<NodeID> = []
    }

    private unowned let local: any LocalNode
    private let directory: any SlotDirectory
    private let surveys: Surveys
    private let settings: ReplicatedSettings
    private let editor: SettingsEditor

    package init(
        _ local: any LocalNode, directory: any SlotDirectory, surveys: Surveys, settings: ReplicatedSettings,
        editor: SettingsEditor
    ) {
        (self.local, self.directory, self.surveys, self.settings, self.editor) = (local, directory, surveys, settings, editor)
    }

    /// The plan includes moves that are already pending.
    package func plan(of change: RingChange, _ completion: @escaping (Result<MovePlan, RefusedChange>) -> Void) {
        if case .settings(let settingsChange) = change {
            return editor.preview(settingsChange) { [unowned self] in
                do throws(RefusedChange) { plan(to: local.ring, try $0.get(), completion) } catch { completion(.failure(error)) }
            }
        }
        do throws(RefusedChange) { plan(to: try local.ring.after(change), settings.placementRules, completion) } catch {
            completion(.failure(error))
        }
    }

    private func plan(
        to changed: Ring, _ rules: PlacementRules, _ completion: @escaping (Result<MovePlan, RefusedChange>) -> Void
    ) {
        requestSizes { [unowned self] sizes in
            let (configurations, slots) = (directory.configurations, sizes.slots)
            local.compute {
                MovePlan(configurations, to: Targets(ring: changed, rules), sizes: slots)
            } _: { [unowned self] plan in
                var plan: MovePlan = plan
                plan.silent = sizes.silent.sorted()
                plan.time = time(of: plan, sizes.rates)
                completion(.success(plan))
            }
        }
    }

    /// Asks each slot's first reachable member, normally its leader.
    private func requestSizes(_ completion: @escaping (Sizes) -> Void) {
        var slots: [NodeID: [Slot]] = [:]
        var unasked: Set<NodeID> = []
        for item in directory.configurations {
            let members = item.configuration.members
            if let node = members.first(where: { surveys.canAsk($0.node) })?.node {
                slots[node, default: []].append(item.shard.firstSlot)
            } else {
                unasked.formUnion(members.map(\.node))
            }
        }
        surveys.ask(slots.sorted { $0.key < $1.key }.map { ($0.key, .sizes($0.value)) }) { answers in
            var sizes = Sizes(silent: unasked.union(slots.keys.filter { answers[$0] == nil }))
            for (node, answer) in answers {
                guard case .sizes(let found, let rate) = answer else { continue }
                sizes.slots += found
                sizes.rates[node] = rate
            }
            completion(sizes)
        }
    }

    /// The slowest sender or the busiest receiver decides. Leadership transfers run alongside.
    private func time(of plan: MovePlan, _ rates: [NodeID: UInt64]) -> Duration? {
        var longest = Duration.zero
        for (node, bytes) in plan.supplied where bytes > 0 {
            guard let rate = rates[node], rate > 0 else { return nil }
            let seconds = min(bytes / rate, 1 << 40)
            longest = max(longest, .milliseconds(seconds * 1_000 + bytes % rate / max(rate / 1_000, 1)))
        }
        for count in plan.received.values { longest = max(longest, directory.timeToReceive(copies: count)) }
        return longest
    }
}
