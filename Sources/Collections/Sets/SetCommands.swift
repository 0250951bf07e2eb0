enum SetCommands {
    static let table: [String: Handler] = [:]
}
