import TorcBase
import TorcModel
import TorcRequests

/// Requests of clients on their way to the primary of their slots, in the order in which they came: those that a
/// `RequestView` shows, and that have not been sent before. They go from the bytes of the client into a frame, and from the
/// frame into the log, without a value of its own for each.
package struct RequestRun: Equatable, Sendable {
    /// What is known of a request beside the request.
    package struct Address: Equatable, Sendable {
        /// Given by the coordinator; the answer carries it.
        package let number: UInt64
        /// The epoch that the coordinator knows.
        package let epoch: Epoch
        package let lane: Lane

        package init(number: UInt64, epoch: Epoch, lane: Lane = .shared) {
            self.number = number
            self.epoch = epoch
            self.lane = lane
        }
    }

    /// Of each, on the wire: do not change it.
    ///
    ///     0    kind, 1
    ///     1    consistency, 1
    ///     2    slot, 2
    ///     4    epoch, 4
    ///     8    number, 6, and lane, 2
    ///     16   length of the key, 4, and of the value, 4
    ///     24   key, then value
    ///
    /// The value of a command is its database, 1, its flags, 1, the number of its script counted from 1,
    /// 2, and its RESP. The scripts follow the last request, as many as the highest of these numbers.
    private static let headBytes = 24
    private static let commandHeadBytes: Int = 4

    /// A `sharingSet` does not show its version.
    private enum Kind: UInt8 { case get = 1, set = 2, command = 3, sharingSet = 4 }

    /// Names the coordinator in the ids of its requests.
    package let origin: UInt64
    package private(set) var count = 0
    package private(set) var bytes: [UInt8] = []
    private var scripts: [Script] = []
    private var scriptBytes: Int = 0

    /// About what it takes in a frame.
    package var size: Int { bytes.count + scriptBytes }

    /// - Parameter reserved: bytes that there is to be room for.
    package init(origin: UInt64, reserving reserved: Int = 0) {
        self.origin = origin
        bytes.reserveCapacity(reserved)
    }

    /// - Returns: its place, for `at`.
    package mutating func append(_ request: RequestView, _ address: Address) -> Int {
        let place = bytes.count
        switch request.kind {
        case .get: append(.get, request, address, value: UnsafeRawBufferPointer(start: nil, count: 0))
        case .set(let value): append(request.showsVersion ? .set : .sharingSet, request, address, value: value)
        case .command(let command):
            let number: UInt16 = command.script.map { self.number(of: $0.takeUnretainedValue()) } ?? 0
            let head: UInt32 = UInt32(command.database.code) | UInt32(command.flags.rawValue) << 8 | UInt32(number) << 16
            append(.command, request, address, value: command.resp, after: head)
        case .other: preconditionFailure("what is only to be expected is not sent")
        }
        count += 1
        return place
    }

    /// A run is sent long before its `size` allows for more scripts than can be numbered.
    private mutating func number(of script: Script) -> UInt16 {
        if let index = scripts.lastIndex(where: { $0 === script }) { return UInt16(index + 1) }
        scripts.append(script)
        scriptBytes += 1_024 + script.text.count
        return UInt16(scripts.count)
    }

    private mutating func append(
        _ kind: Kind, _ request: RequestView, _ address: Address, value: UnsafeRawBufferPointer, after head: UInt32? = nil
    ) {
        let valueCount: Int = (head == nil ? 0 : Self.commandHeadBytes) + value.count
        let size = Self.headBytes + request.key.count + valueCount
        bytes.append(upTo: size) { start in
            let start = UnsafeMutableRawPointer(start)
            start.storeBytes(of: kind.rawValue, as: UInt8.self)
            start.storeBytes(of: request.consistency.rawValue, toByteOffset: 1, as: UInt8.self)
            start.storeBytes(of: request.slot.rawValue.littleEndian, toByteOffset: 2, as: UInt16.self)
            start.storeBytes(of: address.epoch.littleEndian, toByteOffset: 4, as: UInt32.self)
            start.storeBytes(of: address.lane.packed(with: address.number).littleEndian, toByteOffset: 8, as: UInt64.self)
            start.storeBytes(of: UInt32(request.key.count).littleEndian, toByteOffset: 16, as: UInt32.self)
            start.storeBytes(of: UInt32(valueCount).littleEndian, toByteOffset: 20, as: UInt32.self)
            let body = start + Self.headBytes
            if let base = request.key.baseAddress { body.copyMemory(from: base, byteCount: request.key.count) }
            if let head { body.storeBytes(of: head.littleEndian, toByteOffset: request.key.count, as: UInt32.self) }
            if let base = value.baseAddress { (start + size - value.count).copyMemory(from: base, byteCount: value.count) }
            return size
        }
    }

    /// Shows the request at a place that `append` returned.
    package func at<R>(_ place: Int, _ body: (RequestView, Address) -> R) -> R? {
        bytes.withUnsafeBytes { bytes in
            var offset = place
            return Self.next(in: bytes, at: &offset, script: script).map { body($0.request, $0.address) }
        }
    }

    /// Shows all, in their order, up to `countMax` at a time. What `body` gets is valid only within the call.
    package func forEach(
        upTo countMax: Int, _ body: (UnsafeBufferPointer<RequestView>, UnsafeBufferPointer<Address>) -> Void
    ) {
        bytes.withUnsafeBytes { bytes in
            withUnsafeTemporaryAllocation(of: RequestView.self, capacity: countMax) { requests in
                withUnsafeTemporaryAllocation(of: Address.self, capacity: countMax) { addresses in
                    var offset = 0
                    while offset < bytes.count {
                        var count = 0
                        while count < countMax, let next = Self.next(in: bytes, at: &offset, script: script) {
                            requests.initializeElement(at: count, to: next.request)
                            addresses.initializeElement(at: count, to: next.address)
                            count += 1
                        }
                        guard count > 0 else { return }
                        body(
                            UnsafeBufferPointer(rebasing: requests[..<count]), UnsafeBufferPointer(rebasing: addresses[..<count]))
                    }
                }
            }
        }
    }

    package var hasWrite: Bool {
        var hasWrite: Bool = false
        forEach(upTo: 1) { requests, _ in hasWrite = hasWrite || requests[0].isWrite }
        return hasWrite
    }

    package func filter(byNumber isKept: (UInt64) -> Bool) -> RequestRun {
        var kept: RequestRun = RequestRun(origin: origin, reserving: bytes.count)
        forEach(upTo: 1) { requests, addresses in
            if isKept(addresses[0].number) { _ = kept.append(requests[0], addresses[0]) }
        }
        return kept
    }

    private func script(_ number: Int) -> Script? { scripts[number - 1] }

    /// What begins at `offset`, which moves on to what follows; nil: that is no request, or there is nothing.
    private static func next(
        in bytes: UnsafeRawBufferPointer, at offset: inout Int, script: (_ number: Int) -> Script?
    ) -> (request: RequestView, address: Address)? {
        guard bytes.count - offset >= headBytes, let kind = Kind(rawValue: bytes[offset]),
            let consistency = Consistency(rawValue: bytes[offset + 1]),
            let slot = Slot(Int(bytes.littleEndian(at: offset + 2) as UInt16))
        else { return nil }
        let keyCount = Int(bytes.littleEndian(at: offset + 16) as UInt32)
        let valueCount = Int(bytes.littleEndian(at: offset + 20) as UInt32)
        let key = offset + headBytes
        guard keyCount <= Limits.nameBytesMax, valueCount <= Limits.valueBytesMax, bytes.count - key >= keyCount + valueCount
        else { return nil }
        let value = UnsafeRawBufferPointer(rebasing: bytes[(key + keyCount)..<(key + keyCount + valueCount)])
        let asked: RequestView.Kind
        switch kind {
        case .get:
            guard valueCount == 0 else { return nil }
            asked = .get
        case .set, .sharingSet: asked = .set(value)
        case .command:
            guard valueCount > commandHeadBytes else { return nil }
            let number: Int = Int(value.littleEndian(at: 2) as UInt16)
            let isZeroInOneSlot: Bool = (value.littleEndian(at: 0) as UInt16) & Database.oneSlotBit != 0
            asked = .command(
                CommandView(
                    UnsafeRawBufferPointer(rebasing: value[commandHeadBytes...]), script: number > 0 ? script(number) : nil,
                    in: isZeroInOneSlot ? .zeroInOneSlot : Database(number: value[0]),
                    CommandView.Flags(rawValue: value[1] & 0x7F)))
        }
        let (lane, number): (Lane, UInt64) = Lane.unpack(bytes.littleEndian(at: offset + 8))
        let address = Address(number: number, epoch: bytes.littleEndian(at: offset + 4), lane: lane)
        offset = key + keyCount + valueCount
        let view = RequestView(
            asked, slot: slot, key: UnsafeRawBufferPointer(rebasing: bytes[key..<(key + keyCount)]), consistency: consistency,
            showsVersion: kind != .sharingSet)
        return (view, address)
    }
}

extension RequestRun: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(origin)
        writer.write(UInt32(count))
        writer.writeRaw(bytes)
        for script in scripts { writer.write(script) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        origin = try reader.readUInt64()
        let count = try reader.readCount(elementBytesMin: Self.headBytes)
        var scriptCount: Int = 0
        func countScript(_ number: Int) -> Script? {
            scriptCount = max(scriptCount, number)
            return nil
        }
        bytes = try reader.readRaw { bytes in
            var offset = 0
            for _ in 0..<count { guard Self.next(in: bytes, at: &offset, script: countScript) != nil else { return nil } }
            return offset
        }
        self.count = count
        for _ in 0..<scriptCount {
            let script: Script = try reader.read()
            scripts.append(script)
            scriptBytes += 1_024 + script.text.count
        }
    }
}
