/// A slot as a procedure sees it: what is committed, under the writes that are pending, under what the procedure has done so far.
package protocol SlotView: AnyObject {
    var slot: Slot { get }
    /// It stands still while a procedure runs.
    var now: Timestamp { get }
    func draw() -> UInt64

    /// Nil: nothing, or it has expired.
    func entry(_ name: [UInt8]) -> Entry?
    /// In their order; nil: more than `Limits.procedureNamesMax`.
    func names(withPrefix prefix: [UInt8]) -> [[UInt8]]?
    /// Of the database that lives in the slot.
    func keyCount() -> Int
    func randomName() -> [UInt8]?

    /// Why a member has no room for that; nil: all have.
    func shortage(for write: Write) -> String?
    func run(_ item: KeyedWrite) -> WriteAnswer
    /// As `Operation.batch`.
    func run(_ items: [KeyedWrite]) -> WriteAnswer
    var mark: WriteMark { get }
    /// Nothing of what was written since has happened.
    func undo(to mark: WriteMark)
}

/// How far the writes of one step had come.
package typealias WriteMark = (effects: Int, events: Int, bytes: Int)
