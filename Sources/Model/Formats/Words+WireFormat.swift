import TorcBase

extension Slot: WireFormat {
    package func write(to writer: inout ByteWriter) { writer.write(rawValue) }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let slot = Slot(Int(try reader.readUInt16())) else { throw .invalid("slot") }
        self = slot
    }
}

extension Version: WireFormat {
    package func write(to writer: inout ByteWriter) { writer.write(rawValue) }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(rawValue: try reader.readUInt64())
    }
}

extension NodeID: WireFormat {
    package func write(to writer: inout ByteWriter) { writer.write(text) }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let range = try reader.readRange(max: NodeID.lengthMax)
        let id = reader.withBytes { NodeID(UnsafeRawBufferPointer(rebasing: $0[range])) }
        guard let id else { throw .invalid("node id") }
        self = id
    }
}

extension Member: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(node)
        writer.write(disk.rawValue)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(node: try reader.read(), disk: DiskID(rawValue: try reader.readUInt64()))
    }
}

extension Configuration: WireFormat {
    /// The byte after the base says what follows.
    private static let repairFollows: UInt8 = 1
    private static let slotsFollow: UInt8 = 2
    private static let reshapingFollows: UInt8 = 4

    package func write(to writer: inout ByteWriter) {
        writer.write(epoch)
        writer.write(members)
        writer.write(base)
        writer.write(
            (repair == nil ? 0 : Self.repairFollows) | Self.slotsFollow
                | (reshaping == nil ? 0 : Self.reshapingFollows))
        if let repair { writer.write(repair) }
        writer.write(slots)
        writer.write(shapeEpoch)
        if let reshaping { writer.write(reshaping) }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) { try self.init(from: &reader, impliedSlots: nil) }

    /// - Parameter impliedSlots: the slots of a configuration that names none, as those of data formats before 18 may.
    package init(from reader: inout ByteReader, impliedSlots: SlotSet?) throws(DecodeError) {
        let epoch = try reader.readUInt32()
        guard epoch <= Version.epochMax else { throw .invalid("epoch") }
        let members: [Member] = try reader.readArray(elementBytesMin: 13)
        guard (1...Configuration.membersMax).contains(members.count),
            members.indices.allSatisfy({ index in !members[..<index].contains { $0.node == members[index].node } })
        else { throw .invalid("members") }
        let base: Version = try reader.read()
        guard base.epoch < max(epoch, 1) else { throw .invalid("base") }
        let extras: UInt8 = try reader.readUInt8()
        guard extras <= Self.repairFollows | Self.slotsFollow | Self.reshapingFollows else { throw .invalid("configuration") }
        let repair: Repair? = extras & Self.repairFollows == 0 ? nil : try reader.read()
        guard repair.map({ $0.after < epoch && base.epoch <= $0.after }) ?? true else { throw .invalid("repair") }
        let namesSlots: Bool = extras & Self.slotsFollow != 0
        guard let slots = namesSlots ? try reader.read() as SlotSet : impliedSlots else { throw .invalid("slots") }
        let shapeEpoch: Epoch = namesSlots ? try reader.readUInt32() : 0
        let reshaping: Reshaping? = extras & Self.reshapingFollows == 0 ? nil : try reader.read() as Reshaping
        if let reshaping, repair != nil || !reshaping.fits(slots, epoch: epoch, base: base) {
            throw .invalid("change of shape")
        }
        self.init(
            epoch: epoch, members: members, base: base, repair: repair, slots: slots, shapeEpoch: shapeEpoch, reshaping: reshaping
        )
    }
}

extension Ballot: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(round)
        writer.write(proposer)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(round: try reader.readUInt32(), proposer: try reader.read())
    }
}

extension RequestID: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(origin)
        writer.write(number)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(origin: try reader.readUInt64(), number: try reader.readUInt64())
    }
}

extension Timestamp: WireFormat {
    package func write(to writer: inout ByteWriter) { writer.write(milliseconds) }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(milliseconds: try reader.readUInt64())
    }
}

extension Consistency: WireFormat {
    package func write(to writer: inout ByteWriter) { writer.write(rawValue) }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let level = Consistency(rawValue: try reader.readUInt8()) else {
            throw .invalid("consistency")
        }
        self = level
    }
}

extension Entry: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(version)
        writer.write(timestamp)
        writer.write(EntryHead(expires: expiry != nil, hasDigest: digest != nil, isCollection: isCollection))
        if let expiry { writer.write(expiry) }
        if let digest { writer.write(digest) }
        writer.write(value)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let version: Version = try reader.read()
        let timestamp: Timestamp = try reader.read()
        let head: EntryHead = try reader.read()
        let expiry: Timestamp? = head.expires ? try reader.read() : nil
        let digest: ContentDigest? = head.hasDigest ? try reader.read() : nil
        let value = try reader.readBytes(max: Limits.valueBytesMax)
        self.init(
            head.isCollection ? .collection(value) : Content(value, digest: digest), version: version, timestamp: timestamp,
            expiry: expiry)
    }
}

extension LogEntry: WireFormat {
    /// The bytes of the shortest.
    package static let wireBytesMin = 39

    package func write(to writer: inout ByteWriter) {
        let storage: LogEntryStorage = storage.header.patched ?? storage
        // The key and the packed changes lie one behind the other, as on the wire.
        storage.withUnsafeMutablePointers { head, bytes in
            let count: Int = Int(head.pointee.keyCount) + (head.pointee.hasPatches ? 0 : Int(head.pointee.packedCount))
            let copied: Int = count < Limits.largeValueBytes ? count : 0
            writer.pack(count: 36 + copied) { target in
                target.pack(head.pointee.stamp.version.rawValue)
                target.pack(head.pointee.stamp.request.origin)
                target.pack(head.pointee.stamp.request.number)
                target.pack(head.pointee.stamp.timestamp.milliseconds)
                target.pack(UInt32(head.pointee.keyCount))
                target.copyMemory(from: bytes, byteCount: copied)
                target += copied
            }
            guard copied < count else { return }
            writer.writeRaw(shared: SharedBytes(UnsafeRawBufferPointer(start: bytes, count: count), in: storage))
        }
        if storage.header.hasPatches { Self.writeCompact(storage, to: &writer) }
        if storage.header.packedCount == 0 { writer.write(change) }
        writer.write(answer)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let words = try reader.readFourUInt64()
        let version = Version(rawValue: words.0)
        let request = RequestID(origin: words.1, number: words.2)
        let timestamp = Timestamp(milliseconds: words.3)
        let key = try reader.readRange(max: Limits.nameBytesMax)
        if let (length, size, hasPatches) = reader.withRest(PackedChanges.measure) {
            let packed: Range<Int> = reader.skip(length)
            let stamp: LogEntryStorage.Stamp = .init(
                version: version, request: request, timestamp: timestamp, answer: try reader.read())
            let storage: LogEntryStorage = reader.withBytes { bytes in
                .make(stamp, key: UnsafeRawBufferPointer(rebasing: bytes[key]), packedCount: length, changeSize: size) {
                    UnsafeMutableRawBufferPointer(start: $0, count: length).copyMemory(from: .init(rebasing: bytes[packed]))
                }
            }
            if hasPatches { storage.header.hasPatches = true }
            self.init(storage)
            return
        }
        let name: [UInt8] = reader.withBytes { Array($0[key]) }
        guard reader.withRest({ $0.first }) != PackedChanges.Kind.compact.rawValue else {
            self = try Self.readCompact(from: &reader, version: version, request: request, timestamp: timestamp, key: name)
            return
        }
        let change: Change = try reader.read()
        self.init(version: version, request: request, timestamp: timestamp, key: name, change: change, brief: try reader.read())
    }
}

extension NodeAddress: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(host)
        writer.write(port)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let host = try reader.readString(max: NodeAddress.hostLengthMax)
        self.init(host: host, port: try reader.readUInt16())
    }
}

extension RingRecord: WireFormat {
    package static let wireBytesMin = 34

    package func write(to writer: inout ByteWriter) {
        writer.write(member)
        writer.write(address)
        writer.write(zone)
        writer.write(weight)
        writer.write(incarnation)
        writer.write(status.rawValue)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let member: Member = try reader.read()
        let address: NodeAddress = try reader.read()
        let zone = try reader.readString(max: RingRecord.zoneLengthMax)
        let weight = try reader.readUInt16()
        guard weight <= RingRecord.weightMax else { throw .invalid("weight") }
        let incarnation = try reader.readUInt64()
        guard let status = Status(rawValue: try reader.readUInt8()) else { throw .invalid("status") }
        self.init(
            member: member, address: address, zone: zone, weight: weight, incarnation: incarnation,
            status: status)
    }
}

extension LogEntry.Change: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .set(.plain(let value), let expiry):
            writer.write(UInt8(1))
            writer.write(expiry)
            writer.write(value)
        case .set(.digested(let value), let expiry):
            writer.write(UInt8(5))
            writer.write(expiry)
            writer.write(value.digest)
            writer.write(value.bytes)
        case .set(.collection(let head), let expiry):
            writer.write(UInt8(6))
            writer.write(expiry)
            writer.write(head)
        case .delete: writer.write(UInt8(2))
        case .nothing: writer.write(UInt8(3))
        case .several(let changes):
            writer.write(UInt8(4))
            writer.write(changes)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let kind = try reader.readUInt8()
        guard kind == 4 else {
            self = try Self.single(kind, &reader)
            return
        }
        self = .several(try reader.readArray(elementBytesMin: 5))
    }

    fileprivate static func single(_ kind: UInt8, _ reader: inout ByteReader) throws(DecodeError) -> Self {
        switch kind {
        case 1, 5:
            let expiry: Timestamp? = try reader.readOptional()
            let digest: ContentDigest? = kind == 5 ? try reader.read() : nil
            return .set(Content(try reader.readBytes(max: Limits.valueBytesMax), digest: digest), expiry: expiry)
        case 6:
            let expiry: Timestamp? = try reader.readOptional()
            return .set(.collection(try reader.readBytes(max: Limits.largeValueBytes - 1)), expiry: expiry)
        case 2: return .delete
        case 3: return .nothing
        default: throw .invalid("change")
        }
    }
}

extension LogEntry.KeyedChange: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(key)
        if let slot {
            writer.write(PackedChanges.Kind.inSlot.rawValue)
            writer.write(slot)
        }
        writer.write(change)
    }
    /// No change of several keys within another.
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let key = try reader.readBytes(max: Limits.nameBytesMax)
        var kind: UInt8 = try reader.readUInt8()
        var slot: Slot?
        if kind == PackedChanges.Kind.inSlot.rawValue { (slot, kind) = try (Slot(from: &reader), reader.readUInt8()) }
        self.init(key: key, change: try LogEntry.Change.single(kind, &reader), slot: slot)
    }
}

extension SlotEpoch: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(slot)
        writer.write(epoch)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let slot: Slot = try reader.read()
        self.init(slot: slot, epoch: try reader.readUInt32())
    }
}
