import TorcModel

extension Coordinator {
    func relocate(_ relocation: Relocation, token: UInt64) {
        let me = replicator.me.node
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
