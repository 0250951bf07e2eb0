import TorcBase

/// What depends on time alone. The driver calls `beginTick` and `endTick` about every 50 ms, with its own timers between them.
extension Replicator {
    /// True if nothing has been written or read for a moment, and no shard waits for a timer. Ticks may then be less frequent.
    package var isIdle: Bool {
        isQuiet && !isAwaitingStore && agenda.watched.isEmpty && scrubber.isIdle && surplusCopies.isIdle && reconfigurer.isUnused
    }

    /// - Parameter intervals: how many times 50 ms this tick stands for.
    package func beginTick(intervals: Int = 1) {
        noticeOwnPause()
        noticeOwnStall()
        reconfigurer.noteUse()
        rounds.onTick()
        for replica in agenda.takeWatched().lazy.map(replica) {
            pruneRequests(of: replica)
            step(replica)
        }
        streamAgenda.hurryCommits()
        store.onTick()
        loading.onTick()
        // Later requests would overtake those that still wait for cold keys.
        isBeyondMemory = coldStore?.isBeyondMemory == true || delegate?.hasParkedRequests == true && !has(.abandonParkedRequests)
        surplusCopies.askForDrops()
        reconfigurer.sweep(intervals: intervals)
        merger.onTick()
        adopter.onTick()
        formerRequests.onTick()
    }

    package func endTick() {
        scrubber.scrubSome(after: now.since(lastTick))
        reporter.reportSync()
        epochs.reportReconfigurations(quietFor: .seconds(1))
        readReplicas.onTick()
        supplier.notifyWaiting()
        if batch.hasJustStalled(), peers.isEmpty {
            notice(.warning("writes wait for the disk, which has been behind for a second"))
        }
        capacity.reconsider()
        excuses.onTick()
        fullMember.onTick()
        failover.watchLeaders()
        spreader.onTick()
        lastTick = now
    }

    /// After a local pause, resets the peer timers: the silence was ours.
    private func noticeOwnPause() {
        guard now.since(lastTick) * 2 > settings.failoverAfter else { return }
        for node in peers.order + peers.gateways where peers[node]?.isConnected == true { peers[node]?.lastHeard = now }
        failover.onOwnPause()
    }

    /// After a stall the tick comes before the answers that arrived meanwhile are read, so requests get one more tick. After a very
    /// long stall they get none: their shards may soon forget their ids.
    private func noticeOwnStall() {
        let gap: Duration = now.since(lastTick)
        let clock: Instant = gap * 2 > settings.requestTimeout && gap * 2 < RequestTable.age ? lastTick : now
        sizeAllowance.expire(now: now)
        timeoutClock = Instant(microseconds: clock.microseconds - min(sizeAllowance.span.wholeMicroseconds, clock.microseconds))
    }
}
