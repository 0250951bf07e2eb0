import TorcRedis

/// The items of one state of a tree that may differ in another: those in its root, and in leaves that have changed.
struct TreeChanges {
    /// A leaf that has not changed.
    struct Leaf: Equatable {
        let page: Int
        let count: Int
    }

    private(set) var kept: [Leaf] = []
    /// The other items: one run before each kept leaf, and one after the last.
    private(set) var runs: [[Item]] = [[]]

    /// Of several trees in a row. It reads inner nodes and changed leaves.
    init(_ trees: Tree..., isChanged: (Int) -> Bool) throws(RedisFault) {
        for tree in trees { try add(tree.root, of: tree.head, isChanged) }
    }

    var items: some Sequence<Item> { runs.joined() }

    private mutating func add(_ node: Node, of head: Head, _ isChanged: (Int) -> Bool) throws(RedisFault) {
        for index in 0..<node.count {
            if node.isLeaf {
                runs[runs.count - 1].append(try node.item(index))
            } else if case let child = try node.child(index), node.level == 1, !isChanged(child.page) {
                kept.append(Leaf(page: child.page, count: child.total))
                runs.append([])
            } else {
                let below: Node = try Node(head.page(node.child(index).page).bytes)
                guard below.level == node.level - 1 else { throw .damaged }
                try add(below, of: head, isChanged)
            }
        }
    }
}
