/// A computation on a thread of its own, which reaches the node's state only through a `Gate`. The loop owns this handle; dropping it
/// abandons the computation, which then ends by itself and frees its memory off the loop.
package final class SlicedRun<Result> {
    package enum Progress {
        /// It wants the next slice at once.
        case reading
        /// It has not needed the node lately.
        case computing
        case finished(Result)
    }

    /// The thread writes the result before it finishes the gate; the loop reads it after.
    private final class Box { var result: Result? }

    private let gate: Gate
    private let box: Box

    /// Nil if the system has no thread to give.
    package init?(behind gate: Gate, _ compute: @escaping () -> Result) {
        let box: Box = Box()
        (self.gate, self.box) = (gate, box)
        let isStarted: Bool = DetachedThread.start {
            box.result = compute()
            gate.finish()
        }
        guard isStarted else { return nil }
    }

    deinit { gate.shut() }

    package func advance(by slice: Gate.Slice) -> Progress {
        let (wasUsed, isDone): (Bool, Bool) = gate.open(for: slice)
        if isDone, let result = box.result.take() { return .finished(result) }
        return wasUsed ? .reading : .computing
    }
}
