import TorcModel

/// The keys that blocked clients wait for, as a running command meets them.
package protocol AwaitedKeys: AnyObject {
    /// False if `admits` is true for every key.
    var areAnyPromised: Bool { get }

    /// Whether a command may use the key now. If not, it runs again once the key's blocked clients have been served.
    /// - Parameter additionsMax: how many additions may come before those clients if this command is to pass; 0 if it never may.
    func admits(_ key: UnsafeRawBufferPointer, in database: Database, additionsMax: Int) -> Bool

    /// Whether a flush or swap of databases may run now.
    func admitsFlush() -> Bool

    /// A command has written a key in a way that may serve a blocked client.
    func noteAddition(to key: UnsafeRawBufferPointer, in database: Database)
    /// A command, transaction or script of a client has ended. Its additions are promised from now on.
    func endCommand()
}
