import TorcBase
import TorcEngine
import TorcModel
import TorcRedis

/// Checks the keys and values that a command names or makes.
extension Context {
    @inline(never)
    func admit(longKey key: Bytes) throws(RedisFault) {
        if let fault = RedisFault(ofKey: key) { throw fault }
    }

    @inline(__always)
    func admit(stringOf count: Int) throws(RedisFault) {
        guard count <= Limits.valueBytesMax else { throw .tooLong }
    }
}
