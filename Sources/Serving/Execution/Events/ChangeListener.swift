import TorcModel
import TorcWire

/// Hears which keys change in the shards that this node leads, to invalidate the caches of clients.
package protocol ChangeListener: AnyObject {
    func note(_ key: UnsafeRawBufferPointer, by write: KeyChange.Write)
    func noteFlush()
    /// Some changes may have gone unreported.
    func noteGap()
    /// Passes on what was noted. The responses to those writes leave afterwards.
    func send()
}
