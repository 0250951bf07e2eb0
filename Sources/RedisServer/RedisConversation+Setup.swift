import TorcRedis

/// Commands that a client sends once, when it connects: SELECT, AUTH, SUBSCRIBE, SCRIPT LOAD and the like.
///
/// Invariant: no connection goes on after one of them has failed for a transient reason. Libraries ignore such an error, or log it,
/// and never send the command again; they do send it again on a new connection. So the command waits, or the connection closes.
extension RedisConversation {
    /// Calls `resume` once the node is in a ring, or closes the connection. Nothing else is taken up meanwhile.
    func awaitRing(_ resume: @escaping () -> Void) { schedule(RingWaitJob(resume)) }

    /// Refuses a setup command that the ring could not store, and closes the connection.
    ///
    /// A connection that has used keys or channels is past its setup and stays open: after a close its client would resend the
    /// whole pipeline, including writes that took effect.
    func failSetup(_ fault: RedisFault) {
        refuse(fault)
        if !hasRead, !hasSentWork { clients.connection(at: place)?.end() }
    }
}

extension RedisSession.Step {
    /// Whether the command may change something beyond its connection, so that it must not be repeated.
    var isWork: Bool {
        switch self {
        case .data, .crossSlot, .procedure, .script: true
        case .node(let kind): !kind.isSetup
        case .answered, .closing, .reset, .denied, .logIn, .watch, .wait: false
        }
    }
}
