enum StreamCommands {
    static let table: [String: Handler] = [:]
}
