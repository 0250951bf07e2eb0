import TorcModel

/// The keys that blocked clients wait for, as a running command meets them.
package protocol AwaitedKeys: AnyObject {
    /// False if `admits` is true for every key.
    var areAnyPromised: Bool { get }

    /// Whether a command may use the key now. If not, it runs again once the key's blocked clients have been served.
    /// - Parameter isHarmless: is asked if the key is promised, and additions may pass.
    func admits(_ key: UnsafeRawBufferPointer, in database: Database, isHarmless: (KeyPromise) -> Bool) -> Bool

    /// Whether a command that lists, counts, flushes or swaps a database may run now.
    /// - Parameter database: nil stands for all.
    func admitsAllKeys(of database: Database?) -> Bool

    /// A command has written a key in a way that may serve a blocked client.
    func noteAddition(to key: UnsafeRawBufferPointer, in database: Database)
    /// A command, transaction or script of a client has ended. Its additions are promised from now on.
    func endCommand()
}

/// What the clients that are blocked on a key are about to take.
package struct KeyPromise {
    /// Whether any of them pops from that end.
    package let popsFront: Bool
    package let popsBack: Bool
    /// The commands that have come before them since the promise began, including the one that asks.
    package let additionCount: Int
    /// Whether any of them has been blocked since before the key became busy.
    package let hasEarlierWaiters: Bool

    package init(popsFront: Bool, popsBack: Bool, additionCount: Int, hasEarlierWaiters: Bool) {
        (self.popsFront, self.popsBack, self.additionCount) = (popsFront, popsBack, additionCount)
        self.hasEarlierWaiters = hasEarlierWaiters
    }
}
