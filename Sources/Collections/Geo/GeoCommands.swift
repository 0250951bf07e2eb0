enum GeoCommands {
    static let table: [String: Handler] = [:]
}
