import TorcRequests

/// Which connections CLIENT LIST asks for.
package struct ClientListFilter {
    private var type: String?
    private var ids: Set<Int64> = []

    package init(_ command: RESPCommand) throws(RedisFault) {
        if command.count == 4, command.slice(2).means("type") {
            type = command.slice(3).text.lowercased()
            guard ["normal", "master", "replica", "slave", "pubsub"].contains(type) else {
                throw RedisFault("ERR Unknown client type '\(command.slice(3).text)'")
            }
        } else if command.count > 3, command.slice(2).means("id") {
            for index in 3..<command.count {
                guard let id = command.slice(index).integer else { throw RedisFault("ERR Invalid client ID") }
                ids.insert(id)
            }
        } else if command.count > 2 {
            throw .syntax
        }
    }

    package func matches(id: Int64, type: String) -> Bool { (self.type ?? type) == type && (ids.isEmpty || ids.contains(id)) }
}
