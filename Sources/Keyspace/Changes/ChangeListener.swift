import TorcModel
import TorcWire

/// Receives the keys that change in the shards that this node leads, to invalidate client-side caches.
package protocol ChangeListener: AnyObject {
    func note(_ key: UnsafeRawBufferPointer, by write: KeyChange.Write)
    func noteFlush()
    /// Some changes may have gone unreported.
    func noteGap()
    /// Sends the noted changes. Called before the responses to those writes are sent.
    func send()
}
