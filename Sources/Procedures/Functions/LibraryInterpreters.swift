import Glibc
import Synchronization
import TorcBase
import TorcEngine
import TorcModel
import TorcRequests

/// A node's interpreters for functions. Each library has its own, which holds the library's variables.
///
/// Invariant: one call at a time uses an interpreter, on the loop or on the thread of a long command. Such a thread reaches the table only
/// through its `Gate`, but may hand an interpreter back at any time.
package final class LibraryInterpreters {
    final class Interpreter {
        let lua: Lua = Lua()
        fileprivate let isInUse: Atomic<Bool> = Atomic(false)
        fileprivate var lastUse: UInt64 = 0
        /// True once a call has reached variables that could not be saved.
        private(set) var mayNotSaveVariables: Bool = false
        /// The write set of the latest call.
        private var latestDraft: ObjectIdentifier?

        /// Zero while it is in use.
        fileprivate var memoryBytes: Int { isInUse.load(ordering: .acquiring) ? 0 : lua.memoryBytes }

        func handBack() { isInUse.store(false, ordering: .releasing) }

        /// - Returns: true if the previous call may belong to the same write, so that its savepoint must be kept.
        func beginCall(in draft: Draft) -> Bool {
            exchange(&latestDraft, with: ObjectIdentifier(draft)) == ObjectIdentifier(draft) && draft.hasSideEffects
        }

        /// Makes the variables share the fate of the call's writes.
        func endCall(in draft: Draft, isUndone: Bool) {
            if !lua.savesVariables { mayNotSaveVariables = true }
            guard let savepoint = lua.savepoint else { return }
            guard !isUndone else { return lua.restore(savepoint) }
            draft.noteSideEffect { [self] in
                guard !isInUse.exchange(true, ordering: .acquiring) else { return }
                lua.restore(savepoint)
                handBack()
            }
        }
    }

    /// Nodes are not told of a deleted library. So beyond these limits, a new interpreter replaces those that were used least recently.
    private static let countMax: Int = 1_024
    private static let memoryBytesMax: Int = 128 << 20
    private static let pollMicroseconds: UInt32 = 500

    private var interpreters: [UInt64: Interpreter] = [:]
    private var useCount: UInt64 = 0

    var memoryBytes: Int { interpreters.values.reduce(0) { $0 + $1.memoryBytes } }

    /// The libraries with these SHA-1s are being loaded again, and start with new variables.
    package func reset(_ shas: [[UInt8]]) { for sha in shas { interpreters[Self.key(of: sha)] = nil } }

    /// - Parameter gate: lets a long command wait for its turn.
    /// - Returns: nil if another call has the interpreter, and this one cannot wait or has been abandoned.
    func take(for function: Script, behind gate: Gate?) -> Interpreter? {
        guard let gate else { return take(for: function, bytesMax: Lua.memoryBytesMaxOnLoop) }
        while let taken: Interpreter? = gate.pass({ take(for: function, bytesMax: Lua.memoryBytesMax) }) {
            if let taken { return taken }
            usleep(Self.pollMicroseconds)
        }
        return nil
    }

    private func take(for function: Script, bytesMax: Int) -> Interpreter? {
        let key: UInt64 = Self.key(of: function.sha)
        let interpreter: Interpreter = interpreters[key] ?? add(for: key)
        useCount += 1
        interpreter.lastUse = useCount
        guard !interpreter.isInUse.exchange(true, ordering: .acquiring) else { return nil }
        interpreter.lua.bytesMax = bytesMax
        return interpreter
    }

    private func add(for key: UInt64) -> Interpreter {
        while interpreters.count >= Self.countMax || memoryBytes > Self.memoryBytesMax,
            let oldest = interpreters.min(by: { $0.value.lastUse < $1.value.lastUse })
        {
            interpreters[oldest.key] = nil
        }
        let interpreter: Interpreter = Interpreter()
        interpreters[key] = interpreter
        return interpreter
    }

    /// The last digit of a function's SHA-1 holds its flags.
    private static func key(of sha: [UInt8]) -> UInt64 { sha.dropLast().withUnsafeBytes(XXH3.hash) }
}
