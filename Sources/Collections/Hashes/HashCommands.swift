enum HashCommands {
    static let table: [String: Handler] = [:]
}
