import TorcBase
import TorcModel

// All of this is on the wire: do not change it.

extension CrossSlotStep: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .fetch(let fetch): writer.write(kind: 1, fetch)
        case .renew(let owner, let isLong):
            writer.write(kind: 2, owner)
            writer.write(isLong)
        case .validate(let ticket): writer.write(kind: 3, ticket)
        case .release(let ticket): writer.write(kind: 4, ticket)
        case .stage(let ticket, let effects):
            writer.write(kind: 5, ticket)
            writer.write(effects)
        case .markCut(let ticket, let cut):
            writer.write(kind: 8, ticket)
            writer.write(cut)
        case .bundle(let step): writer.write(kind: 9, step)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .fetch(try reader.read())
        case 2: self = try .renew(reader.read(), isLong: reader.readBool())
        case 3: self = .validate(try reader.read())
        case 4: self = .release(try reader.read())
        case 5: self = try .stage(reader.read(), reader.read())
        case 8: self = try .markCut(reader.read(), reader.readUInt64())
        case 9: self = .bundle(try reader.read())
        default: throw .invalid("step of a transaction")
        }
    }
}

extension TransactionID: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(startedAt)
        writer.write(request)
        writer.write(attempt)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(startedAt: reader.read(), request: reader.read(), attempt: reader.readUInt32())
    }
}

extension NameEvent: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(name)
        writer.write(slot)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let kind = KeyEvent.Kind(rawValue: try reader.readString(max: 64)) else { throw .invalid("event") }
        try self.init(kind: kind, name: reader.readBytes(max: Limits.nameBytesMax), slot: reader.readOptional())
    }
}

extension SlotEffects: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(changes)
        writer.write(isStaged)
        writer.write(needsRoom)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init()
        changes = try reader.readArray(elementBytesMin: 5)
        (isStaged, needsRoom) = try (reader.readBool(), reader.readBool())
    }
}

extension SlotFetch: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(owner)
        writer.write(ticket)
        writer.write(keys: names)
        writer.write(wantsLongValues)
        writer.write(isBrief)
        writer.write(watches)
        writer.write(after)
        switch walk {
        case nil: writer.write(UInt8(0))
        case .pages(let id):
            writer.write(kind: 1, id.version)
            writer.write(id.number)
        case .keys(let prefix):
            writer.write(UInt8(2))
            writer.write(prefix)
        case .census(let database):
            writer.write(UInt8(3))
            writer.write(database.number)
            writer.write(database == .zeroInOneSlot)
        case .members(let members, let key):
            writer.write(UInt8(4))
            writer.write(keys: members + [key])
        }
        for flag in [isShared, locksSlot, runsScript, wantsUses, isInspection, isOfWokenClient, span != nil] {
            writer.write(flag)
        }
        guard let span else { return }
        writer.write(span.epoch)
        writer.write(UInt16(span.indices.lowerBound))
        writer.write(UInt16(span.indices.count))
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(for: try reader.read())
        ticket = try reader.readOptional()
        names = try reader.readKeys()
        (wantsLongValues, isBrief) = try (reader.readBool(), reader.readBool())
        watches = try reader.readArray(elementBytesMin: 12)
        after = try reader.readOptionalKey()
        switch try reader.readUInt8() {
        case 0: break
        case 1: walk = try .pages(of: CollectionID(version: reader.read(), number: reader.readUInt32()))
        case 2: walk = .keys(prefix: try reader.readBytes(max: Limits.nameBytesMax))
        case 3:
            let database: Database = Database(number: try reader.readUInt8())
            walk = .census(try reader.readBool() ? DatabaseLayout.single.resolve(database) : database)
        case 4:
            let names: [[UInt8]] = try reader.readKeys()
            guard let key = names.last, names.count <= Walk.membersMax + 1 else { throw .invalid("members") }
            walk = .members(names.dropLast(), of: key)
        default: throw .invalid("walk")
        }
        (isShared, locksSlot, runsScript) = try (reader.readBool(), reader.readBool(), reader.readBool())
        (wantsUses, isInspection, isOfWokenClient) = try (reader.readBool(), reader.readBool(), reader.readBool())
        guard try reader.readBool() else { return }
        let (epoch, first, count): (Epoch, Int, Int) = try (reader.read(), Int(reader.readUInt16()), Int(reader.readUInt16()))
        guard first + count <= Slot.count else { throw .invalid("span of slots") }
        span = Span(first..<first + count, in: epoch)
    }
}

extension FetchAnswer.Item: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(name)
        writer.write(entry)
        writer.write(isElided)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(name: reader.readBytes(max: Limits.nameBytesMax), entry: reader.readOptional(), isElided: reader.readBool())
    }
}

extension FetchAnswer: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(position)
        writer.write(time)
        writer.write(ticket)
        writer.write(cut)
        writer.write(shortage.map { Array($0.utf8) })
        writer.write(memoryRefusal.map { Array($0.utf8) })
        writer.write(brokenWatches)
        writer.write(items)
        writer.write(walked)
        writer.write(after)
        writer.write(scores)
        writer.write(census != nil)
        if let census {
            writer.write(census.keys)
            writer.write(census.bytes)
        }
        for item in items {
            writer.write(item.use != nil)
            guard let use = item.use else { continue }
            writer.write(use.idleMilliseconds)
            writer.write(use.frequency)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(position: reader.read(), time: reader.read())
        (ticket, cut) = try (reader.read(), reader.readUInt64())
        shortage = try reader.readOptionalKey().map { String(decoding: $0, as: UTF8.self) }
        memoryRefusal = try reader.readOptionalKey().map { String(decoding: $0, as: UTF8.self) }
        brokenWatches = try reader.readArray(elementBytesMin: 12)
        items = try reader.readArray(elementBytesMin: 6)
        walked = try reader.readArray(elementBytesMin: 6)
        after = try reader.readOptionalKey()
        scores = try reader.readArray(elementBytesMin: 8)
        if try reader.readBool() { census = try Census(keys: reader.readUInt64(), bytes: reader.readUInt64()) }
        for index in items.indices where try reader.readBool() {
            items[index].use = try KeyUse(idleMilliseconds: reader.readUInt64(), frequency: reader.readUInt8())
        }
    }
}

extension SlotFetch.Watch: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(key)
        writer.write(position)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(key: reader.readBytes(max: Limits.nameBytesMax), position: reader.read())
    }
}
