enum SortedSetCommands {
    static let table: [String: Handler] = [:]
}
