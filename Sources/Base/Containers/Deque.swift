import CTorcProcessor

/// A queue in a ring of memory that is its own.
///
/// Every slot of a node has some of these, and each write touches them. So it is no array: that keeps its count beside its
/// elements, one more line of memory to wait for in each of thousands of slots, and is counted by references.
///
/// The type itself is `@usableFromInline`, too: else other modules call its generic functions instead of having their own, inlined.
@usableFromInline
package struct Deque<Element>: ~Copyable {
    @usableFromInline
    static var roomMin: UInt32 { 4 }

    /// Of `room` places, a power of two or none, those in use begin at `head`, and go on at the beginning behind the end.
    @usableFromInline
    var places: UnsafeMutablePointer<Element>?
    @usableFromInline
    var head: UInt32 = 0
    @usableFromInline
    var used: UInt32 = 0
    @usableFromInline
    var room: UInt32 = 0

    @inlinable
    package init() {}

    @inlinable
    deinit {
        for index in 0..<used { place(index)?.deinitialize(count: 1) }
        places?.deallocate()
    }

    @inlinable
    package var count: Int { Int(used) }

    @inlinable
    package var isEmpty: Bool { used == 0 }

    /// - Precondition: there are more than `index`.
    @inlinable
    package subscript(index: Int) -> Element {
        @inline(__always) get {
            guard index >= 0, index < count, let place = place(UInt32(index)) else {
                preconditionFailure("there are \(count) elements, not \(index + 1)")
            }
            return place.pointee
        }
    }

    @inlinable
    package var first: Element? { isEmpty ? nil : self[0] }

    @inlinable
    package var last: Element? { isEmpty ? nil : self[count - 1] }

    @inlinable @inline(__always)
    package mutating func append(_ element: Element) {
        if used == room { grow() }
        place(used)?.initialize(to: element)
        used += 1
    }

    @inlinable @inline(__always)
    package mutating func popFirst() -> Element? {
        guard used > 0, let first = place(0) else { return nil }
        head = (head + 1) & (room - 1)
        used -= 1
        return first.move()
    }

    @inlinable
    package mutating func popLast() -> Element? {
        guard used > 0, let last = place(used - 1) else { return nil }
        used -= 1
        return last.move()
    }

    /// Gives the memory back as well, where there is much.
    @inlinable
    package mutating func shrinkIfEmpty() {
        guard used == 0, room > Self.roomMin else { return }
        places?.deallocate()
        (places, head, room) = (nil, 0, 0)
    }

    @inlinable @inline(__always)
    func place(_ index: UInt32) -> UnsafeMutablePointer<Element>? {
        places.map { $0 + Int((head + index) & (room - 1)) }
    }

    @inlinable @inline(never)
    mutating func grow() {
        let larger = max(Self.roomMin, room * 2)
        let new = UnsafeMutablePointer<Element>.allocate(capacity: Int(larger))
        for index in 0..<used {
            if let place = place(index) { (new + Int(index)).moveInitialize(from: place, count: 1) }
        }
        places?.deallocate()
        (places, head, room) = (new, 0, larger)
    }

    // MARK: Fetching from memory ahead of time

    /// Where the object begins that an element is, or begins with a reference to; nil: there is no such element.
    @inlinable @inline(__always)
    package func reference(at index: Int) -> UnsafeRawPointer? {
        guard index >= 0, index < count, let place = place(UInt32(index)) else { return nil }
        return UnsafeRawPointer(place).load(as: UnsafeRawPointer?.self)
    }

    /// For a loop that is at `index`: prefetches the object of an element that it will reach a few steps later.
    @inlinable @inline(__always)
    package func prefetchObject(following index: Int) {
        guard let object = reference(at: index + 8) else { return }
        for line in 0..<4 { torc_prefetch(object + line * 64) }
    }
}
