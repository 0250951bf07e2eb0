import TorcEngine
import TorcModel
import TorcProcedures
import TorcRequests

extension Batch {
    /// With a draft and a runner of its own.
    /// - Parameter before: the entry under a key.
    package init(version: Version, at now: Timestamp, on before: @escaping (_ key: [UInt8]) -> Entry?) {
        let draft = Draft { entry, draft in if let found = before(Array(entry.name)) { draft.fill(entry, with: found) } }
        draft.begin(version, in: Slot(key: []), at: now)
        self.init(draft: draft)
        runner = Self.sharedRunner
    }

    /// Each runner starts a Lua interpreter, and tests compute many thousand writes.
    private nonisolated(unsafe) static let sharedRunner = CommandRunner()
}

extension Operation {
    package func computed(on present: Entry?, at now: Timestamp) -> Computation {
        var batch = Batch(version: Version(epoch: 9, sequence: 9), at: now) { _ in present }
        return batch.compute(self, key: [])
    }
}

extension Write {
    package func computed(on present: Entry?, at now: Timestamp) -> Computation {
        Operation.write(self).computed(on: present, at: now)
    }
}
