import TorcEngine
import TorcModel
import TorcRedis

/// In a cross-slot transaction a page that has not been fetched reads as missing, and the command runs again once it has come. A scan
/// asks for the neighbouring leaves too, or it would run once for each of them.
extension Tree {
    /// What an inner node that is missing counts for.
    private static let leavesPerNode: Int = 16

    /// - Parameter place: at the child that is missing.
    @inline(never)
    func readAhead(around place: Place) throws(RedisFault) {
        guard let view = context.view as? CrossSlotView, let id = head.entry.head?.id else { return }
        let count: Int = view.takeReadAhead(of: id, in: head.entry.slot)
        for step in [1, -1] {
            var (left, next): (Int, Place?) = (count, place)
            while left > 0, let above = next {
                try touchLeaves(below: above.node, from: above.index + step, by: step, &left)
                next = above.parent?.pointee
            }
        }
    }

    private func touchLeaves(below node: Node, from start: Int, by step: Int, _ left: inout Int) throws(RedisFault) {
        var index: Int = start
        while left > 0, (0..<node.count).contains(index) {
            let page: DraftEntry = try head.page(node.child(index).page)
            index += step
            guard node.level > 1, page.isThere else {
                left -= node.level > 1 ? Self.leavesPerNode : 1
                continue
            }
            let child: Node = try Node(page.bytes)
            guard child.level == node.level - 1 else { throw .damaged }
            try touchLeaves(below: child, from: step > 0 ? 0 : child.count - 1, by: step, &left)
        }
    }
}
