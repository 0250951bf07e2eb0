import TorcProtocol

/// MOVE or COPY from one database to another.
package struct Transfer: Equatable, Sendable {
    package struct Place: Equatable, Sendable {
        package let name: [UInt8]
        package let slot: Slot

        init(_ key: [UInt8], in database: Database) {
            name = database.name(of: key)
            slot = database.slot(of: key)
        }
    }

    package let source: Place
    package let target: Place
    /// What is to be at the target.
    package let condition: Expectation
    package let deletesSource: Bool

    /// Nil: the call stays in its database.
    init?(_ call: Call, from database: Database) {
        guard let destination = call.destination, destination != database, case .write(let item)? = call.steps.first,
            let key = item.write.source
        else { return nil }
        source = Place(key, in: database)
        target = Place(item.key, in: destination)
        condition = item.write.condition
        deletesSource = call.steps.count > 1
    }
}
