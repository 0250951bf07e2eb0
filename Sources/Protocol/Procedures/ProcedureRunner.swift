/// Knows what commands mean. Replication is handed one, as it is handed a store.
package protocol ProcedureRunner: AnyObject {
    /// - Parameter view: valid within the call.
    /// - Returns: the bytes of a `ProcedureReply`.
    /// - Throws: where it takes too much: nothing of it is to count.
    func run(_ procedure: Procedure, on view: any SlotView) throws(OperationFault) -> [UInt8]
}
