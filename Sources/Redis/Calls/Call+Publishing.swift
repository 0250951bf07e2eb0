import TorcProtocol

extension Call {
    /// Whether it is a PUBLISH or SPUBLISH in a transaction.
    package var publishes: Bool {
        guard case .constant(.command(let command)) = reply else { return false }
        return CommandTable.find(command.slice(0))?.publishes == true
    }
}
