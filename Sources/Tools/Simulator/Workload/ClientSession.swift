import TorcRequests

/// What one client has seen: as it tells nodes, and as the checks know it.
struct ClientSession {
    var seen = SeenVersions()
    /// By ledger: how far the key's order was shown to it.
    private var places: [Int: Int] = [:]

    func place(of ledger: Int) -> Int { places[ledger] ?? 0 }

    mutating func show(_ place: Int, of ledger: Int) { places[ledger] = max(self.place(of: ledger), place) }
}
