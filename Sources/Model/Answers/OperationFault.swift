import TorcBase

/// Why an operation cannot be done on the value that is there.
package enum OperationFault: UInt8, Error, Sendable, CaseIterable {
    // The numbers are on disk: do not change them.
    case notAnInteger = 1
    case overflow = 2
    case valueTooLong = 3
    case notADecimal = 4
    case notFinite = 5
    case batchTooLarge = 6
    case otherSlot = 7
    case interrupted = 8
    case procedureTooLarge = 9
    case procedureTooSlow = 10
    case wrongType = 11
    case damaged = 12
    case relocationTooLarge = 13
    /// Only a ring of one shard could have run it.
    case ringHasSplit = 14
    case killed = 20
    /// Only a coordinator says this, so it is in no log and no message.
    case reservedKey = 32

    package var message: String {
        switch self {
        case .notAnInteger: "value is not an integer or out of range"
        case .overflow: "increment or decrement would overflow"
        case .valueTooLong: "value would be over the limit of \(Limits.valueBytesMax) bytes"
        case .notADecimal: "value is not a decimal number"
        case .batchTooLarge: "values of the batch would be over the limit of \(Limits.batchBytesMax) bytes together"
        case .reservedKey: "this key is reserved for the ring's own records: choose another"
        case .otherSlot: "keys of one write must be of one slot: give them one {tag}"
        case .interrupted: "the node that was to run it went away; nothing was done"
        case .ringHasSplit: "the ring has just split into several shards; nothing was done"
        case .procedureTooLarge:
            "a command, script or transaction may have 512 MiB each of arguments, effects and reply, and work on 2 GiB; nothing was done"
        case .procedureTooSlow:
            "the command, script or transaction took too long: split it, or raise script-time-limit; nothing was done"
        case .killed: "Script killed by user with SCRIPT KILL; nothing was done"
        case .damaged: "part of this collection is missing or damaged; DEL removes the key"
        case .relocationTooLarge: "at most 1 GiB goes to another database in one step: move the keys in parts; nothing was done"
        case .wrongType: "the key holds a collection, not a string"
        case .notFinite: "increment would produce NaN or Infinity"
        }
    }
}
