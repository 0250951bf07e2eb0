import CTorcUV

extension Stream {
    /// Stops `onRead` at once, even inside of it; what arrives waits in the system, and then at the peer.
    package func pauseReading() {
        guard isOpen, !isPaused, phase != .finishing else { return }
        isPaused = true
        uv_read_stop(stream)
    }

    package func resumeReading() {
        guard isOpen, isPaused else { return }
        isPaused = false
        if phase == .open { startReading() }
    }

    func startReading() {
        guard isOpen, !isAtEnd else { return }
        if let tls, !tls.unread.isEmpty { return scheduleUnread(tls) }
        let code = uv_read_start(stream, lendReadBuffer, readEnded)
        if code < 0, code != UV_EALREADY.rawValue { fail(code) }
    }

    fileprivate func read(_ count: Int, _ base: UnsafePointer<CChar>?) {
        guard isOpen, count != 0 else { return }
        if count > 0 {
            let bytes = UnsafeRawBufferPointer(start: base, count: count)
            // While finishing, bytes are taken in only so that the system does not answer them with a reset.
            if let tls { receive(bytes, tls) } else if phase == .open { onRead?(bytes) }
            if count == Loop.readBufferSize { boundReading() }
        } else if count == Int(UV_EOF.rawValue) {
            endReading()
        } else if hasSentEnd {
            close()
        } else {
            // The kernel reports an error only after the bytes that came before it.
            noteBreak(Int32(truncatingIfNeeded: count))
            if isOpen { endReading() }
        }
    }

    /// What comes in many large pieces is left for the next turn, in which others are read too.
    private func boundReading() {
        if turnOfReads != loop.turn { (turnOfReads, readsOfTurn) = (loop.turn, 0) }
        readsOfTurn += 1
        guard readsOfTurn == readsPerTurn, isOpen, !isPaused else { return }
        uv_read_stop(stream)
        loop.readNextTurn(self)
    }

    /// A new turn begins.
    func readOn() {
        guard isOpen, !isPaused, phase != .connecting else { return }
        startReading()
    }

    private func endReading() {
        isAtEnd = true
        uv_read_stop(stream)
        if isShakingHands {
            close(because: .endOfFile)
        } else if phase == .finishing {
            finishIfBothEnded()
        } else if let onEnd {
            onEnd()
        } else {
            close(because: .endOfFile)
        }
    }
}

private func readEnded(
    _ stream: UnsafeMutablePointer<uv_stream_t>?, _ count: Int, _ buffer: UnsafePointer<uv_buf_t>?
) {
    Handle.object(of: stream, as: Stream.self)?.read(count, buffer?.pointee.base)
}
