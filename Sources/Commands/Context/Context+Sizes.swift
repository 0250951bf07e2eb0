import TorcBase
import TorcEngine
import TorcModel
import TorcRedis

/// Every key and value that a command names or makes is checked here once it is above the limits of earlier releases.
extension Context {
    @inline(never)
    func admit(longKey key: Bytes) throws(RedisFault) {
        if let fault = RedisFault(ofKey: key) { throw fault }
        try require(.five, for: "a key of more than \(Limits.formerKeyBytesMax) bytes")
    }

    @inline(__always)
    func admit(stringOf count: Int) throws(RedisFault) {
        if count > Limits.formerValueBytesMax { try admit(large: count, over: Limits.formerValueBytesMax) }
    }

    /// Below level five an element leaves room for two keys, since one that fitted no reply of a pop would block its queue.
    func admit(elementOf count: Int) throws(RedisFault) {
        let former: Int = Limits.formerValueBytesMax - 2 * Limits.formerKeyBytesMax
        if count > former { try admit(large: count, over: former) }
    }

    @inline(never)
    private func admit(large count: Int, over former: Int) throws(RedisFault) {
        guard count <= Limits.valueBytesMax else { throw .tooLong }
        try require(.five, for: "a value of more than \(former) bytes")
    }
}
