enum ListCommands {
    static let table: [String: Handler] = [:]
}
