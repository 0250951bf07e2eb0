/// A slot as a procedure sees it: what is committed, under the writes that are pending, under what the procedure has done so far.
package protocol SlotView: AnyObject {
    var draft: Draft { get }
    func draw() -> UInt64
    /// Whether others have waited so long for this node that what can be put off is to be.
    var isTurnLong: Bool { get }

    /// In their order; nil: more than `Limits.procedureNamesMax`.
    func names(withPrefix prefix: [UInt8]) -> [[UInt8]]?
    /// Of the database that lives in the slot.
    func keyCount() -> Int
    func randomName() -> [UInt8]?

    /// Whether no node lacks room.
    var hasRoom: Bool { get }
    /// Why a member has no room for that; nil: all have.
    func shortage(for write: Write) -> String?
    func run(_ item: KeyedWrite) -> WriteAnswer
    /// As `Operation.batch`.
    func run(_ items: [KeyedWrite]) -> WriteAnswer
    /// What `run` has counted against its bound counts no more.
    func beginBatch()
    /// Nothing of what was written since has happened.
    func undo(to mark: Draft.Mark)

    /// How many wait in a line; nil: nobody waits in the slot.
    var waiters: ((Wait.Line) -> Int)? { get }
    /// Keeps a collection as it is now, for the later pieces of a reply.
    /// - Returns: under which number.
    func keep(_ head: DraftEntry) -> UInt64
}
