import TorcBase
import TorcRedis
import TorcRequests

/// A script may do what its caller may. The commands of a procedure itself were checked where their client is.
extension ProcedureRun {
    /// Of those of one procedure so many are told to its coordinator.
    private static let denialsMax = 8

    @inline(never)
    func check(_ words: Words, by rights: Rights) throws(RedisFault) {
        guard let denial = rights.denial(of: RESPCommand(words), in: database) else { return }
        if denials.count < Self.denialsMax { denials.append(denial) }
        throw denial.faultInScript
    }

    /// `redis.acl_check_cmd`; nil: there is no such command.
    func allows(_ words: Words) -> Bool? {
        guard !words.isEmpty, words.reduce(0, { $0 + $1.count }) <= Limits.procedureBytesMax else { return nil }
        let command = RESPCommand(words)
        return CommandTable.find(command)?.place(of: command).map { rights?.denial(of: command, at: $0, in: database) == nil }
    }
}
