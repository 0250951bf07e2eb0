import TorcModel
import TorcRequests

extension DividedTransaction {
    /// Bundles the commands on a single slot that no other kind of command names.
    /// - Returns: nil if there is none.
    package init?(_ procedure: Procedure) {
        guard procedure.manner == .whole, procedure.isWrite else { return nil }
        var (ownSlots, sharedSlots): ([Slot?], Set<Slot>) = ([], [])
        for command in procedure.commands {
            guard let info = CommandTable.find(command), info.accepts(count: command.count) else { return nil }
            if case .session(.select) = info.kind { return nil }
            let slots: Set<Slot> = Set(info.keys(of: command).map(Slot.init(key:)))
            let isLocal: Bool =
                slots.count == 1 && (info.keepsToItsSlot || info.isContainerOnKeys) && !info.mayWait && !command.hasLargeWords
            ownSlots.append(isLocal ? slots.first : nil)
            if !isLocal { sharedSlots.formUnion(slots) }
        }
        let bundledSlots: Set<Slot> = Set(ownSlots.compactMap(\.self)).subtracting(sharedSlots)
        let isInBundle: [Bool] = ownSlots.map { $0.map(bundledSlots.contains) ?? false }
        func half(isBundled: Bool) -> Procedure {
            var half: Procedure = procedure
            let watches: [WatchedKey] = procedure.watchedKeys.filter { bundledSlots.contains($0.slot) == isBundled }
            half.commands = zip(procedure.commands, isInBundle).filter { $0.1 == isBundled }.map(\.0)
            (half.expectations, half.watchedAt) = (watches.map(\.expectation), watches.map(\.position))
            // Only scripts need these, and they are all in the rest.
            if isBundled { (half.rights, half.lossesMax) = (nil, .max) }
            return half
        }
        guard let bundle = CommandBundle(half(isBundled: true)) else { return nil }
        self.init(bundle: bundle, rest: half(isBundled: false), isInBundle: isInBundle)
    }
}
