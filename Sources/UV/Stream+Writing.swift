import CTorcUV
import TorcBase

extension Stream {
    /// How much of a shared piece is handed to the system in one turn.
    private static let partBytesMax = 64 * 1024

    /// Bytes that the system has not taken yet: what back-pressure goes by. 0 once closed or broken.
    package var writeQueueBytes: Int {
        isOpen && !isBroken ? uv_stream_get_write_queue_size(stream) + pieces.bytes + (tls?.unsent.count ?? 0) : 0
    }

    /// What those bytes take of memory: small pieces take more than they have.
    package var writeQueueMemory: Int {
        isOpen && !isBroken ? writeQueueBytes + (writesUnderWay + pieces.count) * Stream.memoryOfWrite : 0
    }

    /// Beside its bytes: libuv's request, or an array's head.
    private static let memoryOfWrite = MemoryLayout<uv_write_t>.stride + 32

    /// Sends `bytes` after everything before them. Ignored once it is closed, broken or finishing.
    package func write(_ bytes: [UInt8]) { bytes.withUnsafeBytes { write($0) } }

    /// Sends `bytes`, which may be gone when this returns: what the system does not take at once is copied.
    package func write(_ bytes: UnsafeRawBufferPointer) {
        guard isOpen, !isBroken, phase != .finishing, !bytes.isEmpty else { return }
        guard pieces.isEmpty else { return pieces.append(copyOf: bytes) }
        if let tls { encrypt(bytes, tls) } else { send(bytes) }
    }

    /// Hands bytes to the socket as they are.
    @inline(__always) func send(_ bytes: UnsafeRawBufferPointer) {
        var buffer = uv_buf_t(lending: bytes)
        // Refuses by itself while connecting or while earlier bytes wait.
        let taken = uv_try_write(stream, &buffer, 1)
        if taken == bytes.count { return }
        guard taken >= 0 || taken == UV_EAGAIN.rawValue else { return noteBreak(taken) }
        enqueue(UnsafeRawBufferPointer(rebasing: bytes[max(0, Int(taken))...]), writeEnded)
    }

    /// Sends the pieces after everything before them, without a copy and a part in each turn.
    package func write(shared new: [SharedBytes]) {
        guard isOpen, !isBroken, phase != .finishing else { return }
        guard !isShakingHands else {
            for piece in new { piece.withUnsafeBytes { write($0) } }
            return
        }
        let wasIdle: Bool = pieces.isEmpty
        for piece in new where piece.count > 0 { pieces.append(piece) }
        if wasIdle, !pieces.isEmpty { writePart() }
    }

    /// One allocation: libuv's request, then the bytes.
    private func enqueue(_ bytes: UnsafeRawBufferPointer, _ ended: uv_write_cb) {
        let header = MemoryLayout<uv_write_t>.stride
        let memory = UnsafeMutableRawPointer.allocate(byteCount: header + bytes.count, alignment: 16)
        let body = UnsafeMutableRawBufferPointer(start: memory + header, count: bytes.count)
        body.copyMemory(from: bytes)
        submit(memory, [UnsafeRawBufferPointer(body)], ended)
    }

    private func writePart() {
        if turnOfPart != loop.turn { (turnOfPart, sharedBytesOfTurn) = (loop.turn, 0) }
        let part: [UnsafeRawBufferPointer] = pieces.takePart(bytesMax: max(Self.partBytesMax, sharedBytesPerTurn / 4))
        sharedBytesOfTurn += part.reduce(0) { $0 + $1.count }
        if let tls {
            do { for piece in part { try tls.session.encrypt(piece) } } catch { return fail(error, tls) }
            enqueue(tls.session.output, partEnded)
            return tls.session.clearOutput()
        }
        let memory = UnsafeMutableRawPointer.allocate(byteCount: MemoryLayout<uv_write_t>.stride, alignment: 16)
        submit(memory, part, partEnded)
    }

    /// - Parameter memory: of the request, which is freed when it has ended.
    private func submit(_ memory: UnsafeMutableRawPointer, _ pieces: [UnsafeRawBufferPointer], _ ended: uv_write_cb) {
        let request = memory.bindMemory(to: uv_write_t.self, capacity: 1)
        let code = uv_write(request, stream, pieces.map { uv_buf_t(lending: $0) }, UInt32(pieces.count), ended)
        guard code == 0 else {
            memory.deallocate()
            return noteBreak(code)
        }
        writesUnderWay += 1
    }

    fileprivate func wrote(_ code: Int32) {
        writesUnderWay -= 1
        writesEnded &+= 1
        guard isOpen else { return }
        guard code == 0 else { return noteBreak(code) }
        if writesUnderWay == 0, pieces.isEmpty, phase == .open, !isShakingHands { onDrained?() }
    }

    /// A new turn begins.
    func writeOn() {
        if isOpen, !isBroken { writePart() }
    }

    fileprivate func wrotePart(_ code: Int32) {
        pieces.endPart()
        if isBroken || code != 0 {
            pieces = SharedPieces()
        } else if isOpen, !pieces.isEmpty {
            goOnFinishing()
            // libuv calls this several times in a turn while the system takes all.
            if turnOfPart == loop.turn, sharedBytesOfTurn >= sharedBytesPerTurn { loop.writeNextTurn(self) } else { writePart() }
        } else if isOpen, phase == .finishing {
            sendEnd()
        }
        wrote(code)
    }
}

private func writeEnded(_ request: UnsafeMutablePointer<uv_write_t>?, _ code: Int32) {
    end(request)?.wrote(code)
}

private func partEnded(_ request: UnsafeMutablePointer<uv_write_t>?, _ code: Int32) {
    end(request)?.wrotePart(code)
}

private func end(_ request: UnsafeMutablePointer<uv_write_t>?) -> Stream? {
    guard let request else { return nil }
    defer { UnsafeMutableRawPointer(request).deallocate() }
    return Handle.object(of: request.pointee.handle, as: Stream.self)
}
