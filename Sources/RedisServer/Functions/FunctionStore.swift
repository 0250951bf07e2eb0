import TorcModel
import TorcProcedures
import TorcRedis
import TorcRequests

/// Reads and changes the ring's libraries. They are two entries in the scripts' slot, which one batch writes.
///
/// Invariant: a command uses libraries that were read after its last byte arrived. So a command that is sent after FUNCTION LOAD has
/// answered never runs the old code, whichever node gets it.
///
/// Each method calls one of its closures once, possibly at once.
final class FunctionStore {
    typealias Change = (FunctionSet) throws(RedisFault) -> FunctionSet
    typealias Failure = (Outcome) -> Void

    /// Its value is `FunctionSet.payload`.
    private static let payloadName: [UInt8] = Space.functionsName
    /// Its value is `FunctionSet.sha`, by which a node checks its own copy with a short read.
    private static let shaName: [UInt8] = Space.functionsSHAName

    /// The libraries as this node saw them last. They run only after the ring has confirmed them.
    private(set) var latest: FunctionSet = FunctionSet()
    private unowned let node: RedisNode

    init(of node: RedisNode) { self.node = node }

    func read(orElse fail: @escaping Failure, _ take: @escaping (FunctionSet) -> Void) {
        node.askScriptSlot(.get, Self.shaName) { [self] outcome in
            switch outcome {
            case .found(let entry) where entry.value == latest.sha: take(latest)
            case .found, .notFound: readPayload(orElse: fail) { set, _ in take(set) }
            default: fail(outcome)
            }
        }
    }

    /// Reads the libraries and writes the changed set. If another change came between, it begins again.
    /// - Parameters:
    ///   - isWhole: true if the change replaces everything. It then needs no read, and so works even if a stored library does not load.
    ///   - loaded: the libraries that it adds. They get new variables before any call can see the change.
    func change(
        isWhole: Bool, loading loaded: [FunctionLibrary], _ change: @escaping Change, orElse fail: @escaping Failure,
        _ take: @escaping (Version) -> Void
    ) {
        func write(over old: FunctionSet, if expectation: Expectation) {
            let set: FunctionSet
            do throws(RedisFault) { set = try change(old) } catch { return fail(error.outcome) }
            node.resetVariables(of: loaded) { [self] in
                node.askScriptSlot(Self.write(set, if: expectation), []) { [self] outcome in
                    switch outcome {
                    case .aborted: self.change(isWhole: isWhole, loading: loaded, change, orElse: fail, take)
                    case .batch(let version, _, _):
                        latest = set
                        take(version)
                    default: fail(outcome)
                    }
                }
            }
        }
        if isWhole { write(over: FunctionSet(), if: .any) } else { readPayload(orElse: fail, write) }
    }

    private func readPayload(orElse fail: @escaping Failure, _ take: @escaping (FunctionSet, Expectation) -> Void) {
        node.askScriptSlot(.get, Self.payloadName) { [self] outcome in
            switch outcome {
            case .notFound:
                latest = FunctionSet()
                take(latest, .absent)
            case .found(let entry):
                do throws(RedisFault) { try load(entry.value) } catch { return fail(error.outcome) }
                take(latest, .version(entry.version))
            default: fail(outcome)
            }
        }
    }

    private func load(_ payload: [UInt8]) throws(RedisFault) {
        guard payload != latest.payload else { return }
        latest = try FunctionSet().adding(latest.libraries(in: payload, node.runner), replaces: false)
    }

    /// The write is aborted unless the payload's entry is as expected.
    private static func write(_ set: FunctionSet, if expectation: Expectation) -> Operation {
        let isEmpty: Bool = set.libraries.isEmpty
        return .batch([
            KeyedWrite(key: payloadName, write: Write(isEmpty ? .delete : .set(set.payload), if: expectation, for: .forever)),
            KeyedWrite(key: shaName, write: Write(isEmpty ? .delete : .set(set.sha), for: .forever), isRequired: false),
        ])
    }
}
