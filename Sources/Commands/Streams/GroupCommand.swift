import TorcModel
import TorcRedis

/// XGROUP.
enum GroupCommand {
    static func run(_ c: Context) throws(RedisFault) {
        let action = c[1]
        if action.means("help") { return c.reply.simples(Help.text(of: "XGROUP")) }
        guard c.count >= (action.means("destroy") ? 4 : 5) else { throw unknownForm(c) }
        let (makesStream, read) = try options(c)
        let key = try c.key(2)
        if !key.isThere { c.draft.endQuietChanges() }
        guard let stream = try Stream(at: key, in: c) ?? (makesStream ? Stream(newAt: key, in: c) : nil) else {
            throw RedisFault(
                "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM "
                    + "option to create an empty stream automatically.")
        }
        let group = try ConsumerGroup(c[3], of: stream)
        if action.means("create") {
            guard c.count <= 8 else { throw unknownForm(c) }
            let id = c[4].is("$") ? stream.lastID : try c.streamID(4)
            guard group == nil else { throw RedisFault("BUSYGROUP Consumer Group name already exists") }
            return try place(ConsumerGroup(new: c[3], of: stream), at: id, read: read, as: .xgroupCreate)
        }
        if action.means("destroy") {
            try group?.destroy()
            if group != nil { stream.head.note(.xgroupDestroy) }
            return c.reply.integer(group == nil ? 0 : 1)
        }
        guard let group else { throw .noGroup(c[3], of: c[2]) }
        if action.means("setid"), c.count <= 7 {
            try place(group, at: c[4].is("$") ? stream.lastID : c.streamIDOrEnd(4), read: read, as: .xgroupSetID)
        } else if action.means("createconsumer") {
            guard try group.consumer(c[4]) == nil else { return c.reply.integer(0) }
            try group.see(c[4])
            c.reply.integer(1)
        } else if action.means("delconsumer") {
            guard let consumer = try group.consumer(c[4]) else { return c.reply.integer(0) }
            c.reply.integer(try group.remove(consumer, named: c[4]))
            stream.head.note(.xgroupDeleteConsumer)
        } else {
            throw unknownForm(c)
        }
    }

    private static func place(_ group: ConsumerGroup, at id: StreamID, read: Int?, as event: KeyEvent.Kind) throws(RedisFault) {
        var group = group
        (group.lastID, group.read) = (id, read)
        try group.save()
        group.stream.head.note(event)
        group.stream.context.reply.ok()
    }

    private static func options(_ c: Context) throws(RedisFault) -> (makesStream: Bool, read: Int?) {
        var (makesStream, read, index) = (false, -1, 5)
        while index < c.count {
            if c[index].means("mkstream"), c[1].means("create") {
                (makesStream, index) = (true, index + 1)
            } else if c[index].means("entriesread"), index + 1 < c.count {
                (read, index) = (try c.integer(index + 1), index + 2)
                guard read >= -1 else { throw RedisFault("ERR value for ENTRIESREAD must be positive or -1") }
            } else {
                throw unknownForm(c)
            }
        }
        return (makesStream, read < 0 ? nil : read)
    }

    private static func unknownForm(_ c: Context) -> RedisFault { .unknownForm(ArraySlice(c[1]), of: "XGROUP") }
}
