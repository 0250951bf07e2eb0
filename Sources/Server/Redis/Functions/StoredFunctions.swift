import TorcModel
import TorcProcedures
import TorcRedis

/// Where the ring keeps its libraries: two entries in the scripts' slot, which one batch writes.
enum StoredFunctions {
    /// Its value is `FunctionSet.payload`.
    static let payloadName: [UInt8] = Space.scripts.name(of: Array("functions".utf8), in: Space.scriptSlot)
    /// Its value is `FunctionSet.sha`, by which a node checks its own copy with a short read.
    static let shaName: [UInt8] = Space.scripts.name(of: Array("functions-sha".utf8), in: Space.scriptSlot)

    static func isName(_ name: [UInt8], in slot: Slot) -> Bool {
        slot == Space.scriptSlot && (name == payloadName || name == shaName)
    }

    /// The write is aborted unless the payload's entry is as expected.
    static func write(_ set: FunctionSet, if expectation: Expectation) -> Operation {
        let isEmpty: Bool = set.libraries.isEmpty
        return .batch([
            KeyedWrite(key: payloadName, write: Write(isEmpty ? .delete : .set(set.payload), if: expectation, for: .forever)),
            KeyedWrite(key: shaName, write: Write(isEmpty ? .delete : .set(set.sha), for: .forever), isRequired: false),
        ])
    }
}

extension RedisNode {
    /// The libraries that a read of the payload has found.
    func functions(in outcome: Outcome) throws(RedisFault) -> FunctionSet {
        switch outcome {
        case .notFound: latestFunctions = FunctionSet()
        case .found(let entry) where entry.value == latestFunctions.payload: break
        case .found(let entry):
            latestFunctions = try FunctionSet().adding(latestFunctions.libraries(in: entry.value, runner), replaces: false)
        default: throw RedisFault(outcome)
        }
        return latestFunctions
    }
}
