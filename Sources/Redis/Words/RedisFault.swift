import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests

/// An error as a Redis client is told it: one line with its prefix, in Redis's wording where Redis has one.
package struct RedisFault: Error, Equatable, Sendable {
    /// Whatever bytes a client sent may be in it.
    package let bytes: [UInt8]

    package init(_ text: String) { bytes = Array(text.utf8) }

    /// With a word of the command in it, as Redis prints it: up to a zero byte, and so many bytes at the most.
    package init(_ before: String, _ word: ArraySlice<UInt8>, _ after: String = "", upTo count: Int = 128) {
        bytes = Array(before.utf8) + word.printed(upTo: count) + Array(after.utf8)
    }

    package init(bytes: [UInt8]) { self.bytes = bytes }

    package static let syntax = RedisFault("ERR syntax error")
    package static let notAnInteger = RedisFault("ERR value is not an integer or out of range")
    package static let notAFloat = RedisFault("ERR value is not a valid float")
    package static let notFinite = RedisFault("ERR increment would produce NaN or Infinity")
    package static let wrongType = RedisFault("WRONGTYPE Operation against a key holding the wrong kind of value")
    package static let noSuchKey = RedisFault("ERR no such key")
    package static let tooLong = RedisFault("ERR string exceeds maximum allowed size (proto-max-bulk-len)")
    package static let crossSlot = RedisFault(
        "CROSSSLOT Keys in request don't hash to the same slot: give them the same {tag}, as in {tag}a and {tag}b, "
            + "use one of the databases 1 to 255, or found the ring with -db0 single")
    package static let noCluster: RedisFault = RedisFault("ERR This instance has cluster support disabled")
    package static let otherDatabase = RedisFault("ERR a transaction can watch the keys of one database only")
    package static let notForScripts: RedisFault = RedisFault("ERR This Redis command is not allowed from script")
    package static let noScript = RedisFault("NOSCRIPT No matching script. Please use EVAL.")
    package static let keyTooLong = RedisFault("ERR key is over the limit of \(Limits.keyBytesMax) bytes")

    package static func arity(_ command: String) -> RedisFault {
        RedisFault("ERR wrong number of arguments for '\(command)' command")
    }

    /// Redis refuses a timeout that would overflow when it is added to the Unix time, which has 41 bits.
    package static func check(timeoutMilliseconds timeout: Int64) throws(RedisFault) {
        guard timeout >= 0 else { throw RedisFault("ERR timeout is negative") }
        guard timeout <= Int64.max - (1 << 41) else { throw RedisFault("ERR timeout is out of range") }
    }

    static func execAborted(by reason: some Sequence<UInt8>) -> RedisFault {
        RedisFault(bytes: Array("EXECABORT Transaction discarded because of: ".utf8) + reason)
    }

    package static func invalidExpire(_ command: String) -> RedisFault {
        RedisFault("ERR invalid expire time in '\(command)' command")
    }

    package static func unknownSubcommand(_ name: ArraySlice<UInt8>, of command: String) -> RedisFault {
        RedisFault("ERR unknown subcommand '", name, "'. Try \(command) HELP.")
    }

    /// Of a command that is there, with words that it does not take.
    package static func unknownForm(_ name: ArraySlice<UInt8>, of command: String) -> RedisFault {
        RedisFault("ERR unknown subcommand or wrong number of arguments for '", name, "'. Try \(command) HELP.")
    }

    /// What cannot be done on the value that is there.
    package init(_ fault: OperationFault) {
        switch fault {
        case .notAnInteger: self = .notAnInteger
        case .overflow: self = RedisFault("ERR increment or decrement would overflow")
        case .valueTooLong: self = .tooLong
        case .notADecimal: self = .notAFloat
        case .notFinite: self = .notFinite
        case .wrongType: self = .wrongType
        case .otherSlot: self = .crossSlot
        case .interrupted, .ringHasSplit: self = RedisFault("TRYAGAIN \(fault.message)")
        case .damaged, .procedureTooLarge, .relocationTooLarge, .procedureTooSlow, .killed, .reservedKey:
            self = RedisFault("ERR \(fault.message)")
        case .batchTooLarge:
            self = RedisFault(
                "ERR keys and values of one slot are over the limit of \(Limits.batchBytesMax) bytes together")
        }
    }

    /// Why no client may name this key, or nil if one may.
    @inline(__always)
    package init?(ofKey key: UnsafeRawBufferPointer) {
        guard key.count > Limits.keyBytesMax || OwnEntry.isName(key) else { return nil }
        self = key.count > Limits.keyBytesMax ? .keyTooLong : RedisFault(.reservedKey)
    }

    /// Without its prefix.
    package var message: ArraySlice<UInt8> { bytes.drop { $0 != UInt8(ascii: " ") }.dropFirst() }
}

extension RESPWriter {
    package mutating func refuse(_ fault: RedisFault) { error(fault.bytes) }
}

extension ArraySlice<UInt8> {
    func printed(upTo count: Int) -> ArraySlice<UInt8> { prefix(count).prefix { $0 != 0 } }
}
