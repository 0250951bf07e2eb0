/// What a committed write did to a key, as Redis's keyspace notifications name it.
package struct KeyEvent: Equatable, Sendable {
    package enum Kind: String, Sendable {
        case set, setrange, setbit, incrby, incrbyfloat, append, pfadd
        case del, expire, persist, expired, evicted, new, restore
        case copyTo = "copy_to"
        case renameFrom = "rename_from"
        case renameTo = "rename_to"
        case moveFrom = "move_from"
        case moveTo = "move_to"
        case lpush, rpush, lpop, rpop, linsert, lset, lrem, ltrim, sortstore
        case sadd, srem, spop, sinterstore, sunionstore, sdiffstore
        case hset, hdel, hincrby, hincrbyfloat, hexpire, hpersist, hexpired
        case zadd, zincr, zrem, zpopmin, zpopmax, zremrangebyscore, zremrangebyrank, zremrangebylex, zinterstore, zunionstore,
            zdiffstore, zrangestore, georadiusstore, geosearchstore
        case xadd, xtrim, xdel, xsetid
        case xgroupCreate = "xgroup-create"
        case xgroupCreateConsumer = "xgroup-createconsumer"
        case xgroupDeleteConsumer = "xgroup-delconsumer"
        case xgroupDestroy = "xgroup-destroy"
        case xgroupSetID = "xgroup-setid"
    }

    package let kind: Kind
    package let database: Database
    package let key: [UInt8]

    package init(_ kind: Kind, database: Database, key: [UInt8]) {
        self.kind = kind
        self.database = database
        self.key = key
    }
}
