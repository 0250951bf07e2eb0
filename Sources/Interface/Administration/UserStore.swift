import TorcAdmin
import TorcBase
import TorcModel

/// The ring's users, as one node reads and changes them.
package protocol UserStore: AnyObject {
    /// Gets the encoded users and calls back, at once or later, with the new ones or nil for no change. Runs again after a conflict.
    typealias Change = (_ book: [UInt8]?, _ write: @escaping ([UInt8]?) -> Void) -> Void

    /// Nil if the ring has stored none.
    var users: RingUsers? { get }
    var knowsUsers: Bool { get }
    /// Hears that `users` or `knowsUsers` have changed. `isLate`: the ring may have gone by these users for a while.
    var onUsers: (_ isLate: Bool) -> Void { get set }
    /// True if the node holds all its slots, so that a failed change is worth a warning.
    var isReady: Bool { get }
    var now: Instant { get }

    func changeUsers(_ change: @escaping Change, _ completion: @escaping (UserChangeResult) -> Void)
    func note(_ notice: Notice)
    /// Runs slow work, possibly on another thread.
    func compute<Result: Sendable>(_ work: @escaping @Sendable () -> Result, _ completion: @escaping (Result) -> Void)
}

package enum UserChangeResult: Equatable, Sendable {
    case done
    /// Nothing was changed.
    case failed(String)
    /// The change may have been written, or may yet be.
    case unknown(String)
}
