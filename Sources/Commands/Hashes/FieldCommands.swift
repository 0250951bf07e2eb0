import TorcEngine
import TorcModel
import TorcRedis

/// HEXPIRE and the other commands on the expiry of hash fields (docs/using/collections.md).
enum FieldCommands {
    static let table: [String: Handler] = [
        "hexpire": { context throws(RedisFault) in try expire(context, .seconds) },
        "hpexpire": { context throws(RedisFault) in try expire(context, .milliseconds) },
        "hexpireat": { context throws(RedisFault) in try expire(context, .unixSeconds) },
        "hpexpireat": { context throws(RedisFault) in try expire(context, .unixMilliseconds) },
        "httl": { context throws(RedisFault) in try showExpiry(context, since: context.now.milliseconds, unit: 1_000) },
        "hpttl": { context throws(RedisFault) in try showExpiry(context, since: context.now.milliseconds, unit: 1) },
        "hexpiretime": { context throws(RedisFault) in try showExpiry(context, since: 0, unit: 1_000) },
        "hpexpiretime": { context throws(RedisFault) in try showExpiry(context, since: 0, unit: 1) },
        "hpersist": persist, "hgetdel": getAndDelete, "hgetex": getAndExpire, "hsetex": setAndExpire,
    ]

    /// The reply for one field.
    private enum Status: Int {
        case missing = -2
        case noExpiry = -1
        case conditionNotMet, changed, deleted
    }

    /// - Parameter since: in milliseconds, as is `unit`.
    private static func showExpiry(_ context: Context, since: UInt64, unit: UInt64) throws(RedisFault) {
        let hash: Hash? = try Hash(at: context.key(1), in: context)
        let arguments: FieldArguments = try FieldArguments(plain: context)
        context.reply.array(arguments.positions.count)
        for index in arguments.positions {
            guard let hash, try hash.find(context[index]).isFound else {
                context.reply.integer(Status.missing.rawValue)
                continue
            }
            let left: UInt64? = try hash.expiry(of: context[index]).map { $0.milliseconds &- since }
            context.reply.integer(left.map { Int(clamping: ($0 &+ unit &- 1) / unit) } ?? Status.noExpiry.rawValue)
        }
    }

    private static func expire(_ context: Context, _ unit: TimeUnit) throws(RedisFault) {
        let hash: Hash? = try Hash(toChangeAt: context.key(1), in: context)
        let arguments: FieldArguments = try FieldArguments(expiring: context, unit)
        var isChanged: Bool = false
        context.reply.array(arguments.positions.count)
        for index in arguments.positions {
            var status: Status = .missing
            if let hash, let time = arguments.expiry, try hash.find(context[index]).isFound {
                let old: Timestamp? = arguments.condition == nil ? nil : try hash.expiry(of: context[index])
                status = arguments.allows(time, after: old) ? try expire(context[index], of: hash, at: time) : .conditionNotMet
            }
            isChanged = isChanged || status == .changed || status == .deleted
            context.reply.integer(status.rawValue)
        }
        if isChanged, let hash, let time = arguments.expiry { try didExpireFields(of: hash, at: time) }
    }

    /// A time that has passed deletes the field.
    @discardableResult
    private static func expire(_ field: Bytes, of hash: Hash, at time: Timestamp) throws(RedisFault) -> Status {
        guard time > hash.head.context.now else { return try hash.remove(field) ? .deleted : .missing }
        try hash.setExpiry(time, of: field)
        return .changed
    }

    private static func didExpireFields(of hash: Hash, at time: Timestamp) throws(RedisFault) {
        guard time > hash.head.context.now else { return hash.head.didRemove(.hdel, leaving: try hash.count) }
        try hash.head.context.willRewrite(hash.head.entry)
        hash.head.note(.hexpire)
    }

    private static func persist(_ context: Context) throws(RedisFault) {
        let hash: Hash? = try Hash(toChangeAt: context.key(1), in: context)
        let arguments: FieldArguments = try FieldArguments(plain: context)
        var isChanged: Bool = false
        context.reply.array(arguments.positions.count)
        for index in arguments.positions {
            var status: Status = .missing
            if let hash, try hash.find(context[index]).isFound {
                status = try hash.persist(context[index]) ? .changed : .noExpiry
            }
            isChanged = isChanged || status == .changed
            context.reply.integer(status.rawValue)
        }
        if isChanged { hash?.head.note(.hpersist) }
    }

    private static func getAndDelete(_ context: Context) throws(RedisFault) {
        let hash: Hash? = try Hash(toChangeAt: context.key(1), in: context)
        let isChanged: Bool = try get(FieldArguments(plain: context), from: hash, context) { hash, field throws(RedisFault) in
            try hash.remove(field)
        }
        if isChanged, let hash { hash.head.didRemove(.hdel, leaving: try hash.count) }
    }

    private static func getAndExpire(_ context: Context) throws(RedisFault) {
        let hash: Hash? = try Hash(toChangeAt: context.key(1), in: context)
        let arguments: FieldArguments = try FieldArguments(context, isSetting: false)
        let isChanged: Bool = try get(arguments, from: hash, context) { hash, field throws(RedisFault) in
            guard let time = arguments.expiry else { return arguments.hasFlag ? try hash.persist(field) : false }
            return try expire(field, of: hash, at: time) != .missing
        }
        guard isChanged, let hash else { return }
        if let time = arguments.expiry { try didExpireFields(of: hash, at: time) } else { hash.head.note(.hpersist) }
    }

    /// Replies with the value of each field, and then calls `change` if the field exists.
    /// - Returns: whether any call returned true.
    private static func get(
        _ arguments: FieldArguments, from hash: Hash?, _ context: Context, change: (Hash, Bytes) throws(RedisFault) -> Bool
    ) throws(RedisFault) -> Bool {
        var isChanged: Bool = false
        context.reply.array(arguments.positions.count)
        for index in arguments.positions {
            let value: Bytes? = try hash?.value(of: context[index])
            context.reply(element: value)
            if value != nil, let hash, try change(hash, context[index]) { isChanged = true }
        }
        return isChanged
    }

    private static func setAndExpire(_ context: Context) throws(RedisFault) {
        let arguments: FieldArguments = try FieldArguments(context, isSetting: true)
        let fields: StrideTo<Int> = stride(from: arguments.positions.lowerBound, to: arguments.positions.upperBound, by: 2)
        let entry: DraftEntry = try context.key(1)
        let old: Hash? = try Hash(toChangeAt: entry, in: context)
        if let condition = arguments.condition {
            for index in fields where try (old?.find(context[index]).isFound ?? false) != (condition == .xx) {
                return context.reply.integer(0)
            }
        }
        let hash: Hash = old ?? Hash(newAt: entry, in: context)
        for index in arguments.positions { try hash.prepare(forLength: context[index].count) }
        for index in fields {
            try hash.set(context[index], to: context[index + 1])
            if let time = arguments.expiry {
                try expire(context[index], of: hash, at: time)
            } else if !arguments.hasFlag {
                try hash.persist(context[index])
            }
        }
        hash.head.note(.hset)
        if let time = arguments.expiry { try didExpireFields(of: hash, at: time) }
        context.reply.integer(1)
    }
}
