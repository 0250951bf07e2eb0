import TorcRequests

/// The arguments of WAITAOF.
package struct SyncWait: Equatable, Sendable {
    package let wantsLocal: Bool
    package let replicas: Int64
    /// Nil if there is no timeout.
    package let patience: Duration?

    package init(_ command: RESPCommand) throws(RedisFault) {
        let local: Int64 = try command.integer(1)
        guard local == 0 || local == 1 else { throw RedisFault("ERR value is out of range, value must between 0 and 1") }
        guard let replicas = command.slice(2).integer, replicas >= 0 else {
            throw RedisFault("ERR value is out of range, must be positive")
        }
        (self.wantsLocal, self.replicas) = (local == 1, replicas)
        patience = try RedisSession.patience(command.slice(3))
    }
}
