import TorcProtocol

extension Coordinator {
    func relocate(_ relocation: Relocation, token: UInt64) {
        let me = replicator.me.node
        // It would not heed a lock in a slot that it comes to lead.
        if let node = replicator.connectedPeers.first(where: { !replicator.features($0).contains(.relocations) }) {
            return replies.complete(token, with: .unavailable("\(node) is of an earlier release: upgrade it first"), servedBy: me)
        }
        let driver = RelocationDriver(relocation, at: self) { [unowned self] in replies.complete(token, with: $0, servedBy: me) }
        drivers.append(driver)
        driver.begin()
    }

    /// Every tick.
    func watchRelocations() {
        drivers.removeAll(where: \.isOver)
        for driver in drivers { driver.onTick() }
        lockWatch.onTick()
    }
}
