import TorcRequests

/// Whom CLIENT KILL means: all that it says must fit.
package struct KillFilter: Equatable, Sendable {
    package private(set) var id: Int64?
    package private(set) var address: String?
    private var localAddress: String?
    private var type: String?
    private var user: [UInt8]?
    private var skipsSelf = true
    /// MAXAGE, in seconds: younger connections stay.
    package private(set) var ageLimit: Int64?

    /// The old form.
    package init(address: String) {
        self.address = address
        skipsSelf = false
    }

    package init(_ command: RESPCommand, isUser: ([UInt8]) -> Bool = { $0 == User.defaultName }) throws(RedisFault) {
        guard command.count % 2 == 0 else { throw .syntax }
        for index in stride(from: 2, to: command.count, by: 2) {
            let name = command.slice(index)
            let value = command.slice(index + 1)
            if name.means("id") {
                guard let number = value.integer, number > 0 else {
                    throw RedisFault("ERR client-id should be greater than 0")
                }
                id = number
            } else if name.means("addr") {
                address = value.text
            } else if name.means("laddr") {
                localAddress = value.text
            } else if name.means("type") {
                let type = value.text.lowercased()
                guard ["normal", "master", "replica", "slave", "pubsub"].contains(type) else {
                    throw RedisFault("ERR Unknown client type '\(value.text)'")
                }
                self.type = type
            } else if name.means("user") {
                guard isUser(Array(value)) else { throw RedisFault("ERR No such user '\(value.text)'") }
                user = Array(value)
            } else if name.means("maxage") {
                guard let seconds = value.integer else { throw RedisFault("ERR maxage is not an integer or out of range") }
                guard seconds > 0 else { throw RedisFault("ERR maxage should be greater than 0") }
                ageLimit = seconds
            } else if name.means("skipme") {
                guard value.means("yes") || value.means("no") else { throw .syntax }
                skipsSelf = value.means("yes")
            } else {
                throw .syntax
            }
        }
    }

    package func matches(
        id: Int64, address: String, localAddress: String, isSelf: Bool, type: String = "normal", user: [UInt8] = User.defaultName,
        age: UInt64 = 0
    ) -> Bool {
        age >= ageLimit ?? 0 && (self.user ?? user) == user && (self.type ?? type) == type && !(skipsSelf && isSelf)
            && (self.id.map { $0 == id } ?? true)
            && (self.address.map { $0 == address } ?? true) && (self.localAddress.map { $0 == localAddress } ?? true)
    }
}
