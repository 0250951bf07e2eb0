enum BitFieldCommands {
    static let table: [String: Handler] = [:]
}
