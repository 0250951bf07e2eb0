import TorcUV

/// A second connection to a server, for one `SideTask` at a time.
final class SideLine {
    let stream: Stream
    /// The session's own connection to that server: this one is given up with it.
    let parent: Connection

    init(_ stream: Stream, beside parent: Connection) {
        self.stream = stream
        self.parent = parent
    }

    /// Without a call.
    func close() {
        stream.onClose = nil
        stream.close()
    }
}
