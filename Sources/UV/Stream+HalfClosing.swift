import CTorcUV

extension Stream {
    /// Tells the peer that no more will come, behind what was written, and reads on. A failure shows in reading.
    /// - Returns: false: long writes or a handshake are still under way, and nothing was done.
    package func endWriting() -> Bool {
        guard pieces.isEmpty, !isShakingHands else { return false }
        announceEnd()
        guard isConnected else { return true }
        let request = UnsafeMutablePointer<uv_shutdown_t>.allocate(capacity: 1)
        if uv_shutdown(request, stream, { request, _ in request?.deallocate() }) != 0 { request.deallocate() }
        return true
    }
}
