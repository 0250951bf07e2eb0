import CTorcUV

extension Stream {
    /// Tells the peer that no more will come, behind what was written, and reads on. A failure shows in reading.
    /// - Returns: false: long writes are still under way, and nothing was done.
    package func endWriting() -> Bool {
        guard pieces.isEmpty else { return false }
        guard isConnected else { return true }
        let request = UnsafeMutablePointer<uv_shutdown_t>.allocate(capacity: 1)
        if uv_shutdown(request, stream, { request, _ in request?.deallocate() }) != 0 { request.deallocate() }
        return true
    }
}
