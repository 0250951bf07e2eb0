import TorcModel

extension Coordinator {
    func relocate(_ relocation: Relocation, token: UInt64) {
        let me = replicator.me.node
        // An earlier release would not heed a lock in a slot that it comes to lead.
        if let obstacle = service.obstacle(.two) { return replies.complete(token, with: .unavailable(obstacle), servedBy: me) }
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
