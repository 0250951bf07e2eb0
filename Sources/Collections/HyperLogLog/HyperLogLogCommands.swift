enum HyperLogLogCommands {
    static let table: [String: Handler] = [:]
}
