enum SortCommands {
    static let table: [String: Handler] = [:]
}
