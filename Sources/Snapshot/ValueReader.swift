import TorcCommands
import TorcConsole
import TorcEngine
import TorcModel
import TorcRDB
import TorcRedis

/// Lets a node's code for collections read a key and its pages outside of a node.
final class ValueReader {
    private let page: (_ name: [UInt8], Slot) throws(CLIError) -> Entry?
    /// A draft cannot throw when it reads.
    private var failure: CLIError?
    private lazy var context: Context = makeContext()

    init(page: @escaping (_ name: [UInt8], Slot) throws(CLIError) -> Entry?) { self.page = page }

    /// - Returns: nil if the key is corrupt, or a page is missing.
    func value(of key: StoredRecord) throws(CLIError) -> RDBValue? {
        try open(key) { context, entry in try? context.load(entry) }
    }

    func open<Result>(_ key: StoredRecord, _ body: (Context, DraftEntry) throws(CLIError) -> Result) throws(CLIError) -> Result {
        context.draft.begin(.zero, in: key.slot, at: Timestamp(milliseconds: 0))
        defer { context.draft.end() }
        let entry: DraftEntry = context.draft.unread(key.name, in: key.slot)
        context.draft.fill(entry, with: key.entry)
        let result: Result = try body(context, entry)
        if let failure = failure.take() { throw failure }
        return result
    }

    private func makeContext() -> Context {
        let context: Context = Context(on: Draft { [unowned self] entry, draft in fill(entry, of: draft) })
        // A node's bounds on one command's time and memory do not apply here.
        context.stepsPerLook = .max
        return context
    }

    private func fill(_ entry: DraftEntry, of draft: Draft) {
        do throws(CLIError) { if let found = try page(Array(entry.name), entry.slot) { draft.fill(entry, with: found) } } catch {
            failure = error
        }
    }
}

extension CLIError {
    static func corrupt(_ key: KeyName) -> CLIError { .refused("\(key) cannot be exported: \(OperationFault.damaged.message)") }
}
