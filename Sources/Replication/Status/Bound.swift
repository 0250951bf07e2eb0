/// How full one of the queues of a node is.
package struct Bound: Sendable {
    package let what: String
    package let count: Int
    package let max: Int

    package init(what: String, count: Int, max: Int) { (self.what, self.count, self.max) = (what, count, max) }
}

extension [Bound] {
    /// Adds the bound only if it is exceeded. The simulator checks after every turn, so a pass must not allocate.
    package mutating func check(_ what: String, _ count: Int, max: Int) {
        if count > max { append(Bound(what: what, count: count, max: max)) }
    }
}
