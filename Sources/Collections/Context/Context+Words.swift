import TorcProtocol
import TorcRedis

extension Context {
    package func integer(_ index: Int) throws(RedisFault) -> Int {
        guard let number = words[index].integer else { throw .notAnInteger }
        return Int(number)
    }
}
