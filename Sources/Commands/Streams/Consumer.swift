import TorcRedis

/// One of the readers among whom a group shares its messages.
struct Consumer {
    let number: UInt64
    /// When it last read or claimed.
    let seen: UInt64
    /// When a message last became pending for it, or nil if none has.
    let active: UInt64?

    /// The stored value is `number`, `seen` and, only if it differs from `seen`, `active` (0 for nil). Do not change it.
    fileprivate init(_ value: Bytes) {
        (number, seen) = (value[number: 0], value[number: 1])
        let time: UInt64 = value[number: value.count > 16 ? 2 : 1]
        active = time == 0 ? nil : time
    }

    static func packed(_ number: UInt64, seen: UInt64, active: UInt64?, in context: Context) -> Bytes {
        active == seen ? context.packed([number, seen]) : context.packed([number, seen, active ?? 0])
    }
}

extension ConsumerGroup {
    var consumerRanks: Range<Int> { get throws(RedisFault) { try stream.names.ranks(of: number) } }

    func consumer(_ name: Bytes) throws(RedisFault) -> Consumer? {
        try stream.names.value(for: stream.names.key(number, name)).map(Consumer.init)
    }

    func name(ofConsumer consumer: UInt64) throws(RedisFault) -> Bytes {
        guard let name = try stream.names.value(for: stream.names.key(consumer)) else { throw .damaged }
        try stream.context.spend(4 + name.count / 100)
        return name
    }

    /// By their names, each with its ranks in `Stream.owned`. The body changes nothing.
    func forEachConsumer(_ body: (_ name: Bytes, Consumer, _ owned: Range<Int>) throws(RedisFault) -> Void) throws(RedisFault) {
        try stream.names.forEachItem(in: consumerRanks) { item throws(RedisFault) in
            try stream.context.spend(8)
            let consumer = Consumer(item.shortValue)
            try body(stream.names.key(of: item).behind(8), consumer, stream.owned.ranks(of: consumer.number))
        }
    }

    /// Notes that it was seen now, and makes it if need be.
    /// - Parameter isActive: true if a message becomes pending for it.
    /// - Returns: its number.
    @discardableResult
    func see(_ name: Bytes, isActive: Bool = false) throws(RedisFault) -> UInt64 {
        let (names, now, known) = (stream.names, stream.context.now.milliseconds, try consumer(name))
        let consumer = known?.number ?? stream.drawNumber()
        if known == nil {
            try names.set(names.key(consumer), name)
            stream.head.note(.xgroupCreateConsumer)
        }
        let active: UInt64? = isActive ? now : known?.active
        if known?.seen != now || known?.active != active {
            try names.set(names.key(number, name), Consumer.packed(consumer, seen: now, active: active, in: stream.context))
        }
        return consumer
    }

    /// As `see`, for a read or claim that found nothing. It notes the time at most once a second, so that polling stays off the disk.
    func seeIdle(_ name: Bytes) throws(RedisFault) {
        if let known = try consumer(name), stream.context.milliseconds(since: known.seen) < 1_000 { return }
        try see(name)
    }

    /// - Returns: how many messages were pending for it.
    func remove(_ consumer: Consumer, named name: Bytes) throws(RedisFault) -> Int {
        let (own, all) = (try stream.owned.ranks(of: consumer.number), try pendingRanks)
        if own.count == all.count {
            try stream.pending.remove(ranks: all)
        } else {
            for rank in own {
                try stream.pending.remove(key: stream.pending.key(number, stream.owned.item(at: rank).idBehindOwner))
            }
        }
        try forget(consumer)
        try stream.names.remove(key: stream.names.key(number, name))
        return own.count
    }

    /// With its consumers and all that is pending.
    func destroy() throws(RedisFault) {
        let ranks = try consumerRanks
        // Consumers have higher numbers than their group, so these ranks stay.
        for rank in ranks { try forget(Consumer(stream.names.item(at: rank).shortValue)) }
        try stream.names.remove(ranks: ranks)
        try stream.pending.remove(ranks: pendingRanks)
        try stream.names.remove(key: key)
    }

    private func forget(_ consumer: Consumer) throws(RedisFault) {
        try stream.owned.remove(ranks: stream.owned.ranks(of: consumer.number))
        try stream.names.remove(key: stream.names.key(consumer.number))
    }
}
