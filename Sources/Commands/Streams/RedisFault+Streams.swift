import TorcBase
import TorcRedis

extension RedisFault {
    static let invalidStreamID = RedisFault("ERR Invalid stream ID specified as stream command argument")

    static func noKey(_ key: Bytes, orGroup group: Bytes, _ ending: String = "") -> RedisFault {
        RedisFault(
            bytes: quoting("NOGROUP No such key", key).bytes + quoting(" or consumer group", group).bytes + Array(ending.utf8))
    }

    static func noGroup(_ group: Bytes, of key: Bytes) -> RedisFault {
        RedisFault(bytes: quoting("NOGROUP No such consumer group", group).bytes + quoting(" for key name", key).bytes)
    }

    static func quoting(_ text: String, _ word: Bytes) -> RedisFault {
        RedisFault(text + " '", ArraySlice(word), "'", upTo: Limits.formerKeyBytesMax)
    }
}
