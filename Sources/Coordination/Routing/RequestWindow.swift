/// A ring buffer indexed by ascending request numbers. Most elements are removed soon after they were added.
///
///     base                         base + span
///      | first | gone | … | last |
///
/// Invariant: `places` covers every number from `base` on. So its size follows the age of the oldest element that is not set aside.
struct RequestWindow<Element> {
    private var places: [Element?] = Array(repeating: nil, count: 16)
    /// The lowest number that may be here.
    private var base: UInt64 = 1
    /// The number that the next element gets.
    private(set) var next: UInt64 = 1
    /// The number of elements in `places`.
    private var placed: Int = 0
    private var aside: [UInt64: Element] = [:]

    var count: Int { placed + aside.count }

    /// The lowest number that is not set aside.
    var oldest: UInt64? { placed > 0 ? base : nil }

    private func index(_ number: UInt64) -> Int { Int(number & UInt64(places.count - 1)) }

    mutating func append(_ element: Element) {
        if next - base == UInt64(places.count) { grow() }
        places[index(next)] = element
        next += 1
        placed += 1
    }

    /// Reserves the number `next`: an element may be given to it later (`fill`).
    mutating func reserve() {
        if placed == 0 { base = next }
        if next - base == UInt64(places.count) { grow() }
        next += 1
    }

    /// - Precondition: `number` is reserved and was never filled.
    mutating func fill(_ number: UInt64, with element: Element) {
        while next - min(base, number) > UInt64(places.count) { grow() }
        base = min(base, number)
        places[index(number)] = element
        placed += 1
    }

    /// Setting a missing element does nothing.
    subscript(number: UInt64) -> Element? {
        get { (number >= base && number < next ? places[index(number)] : nil) ?? aside[number] }
        set {
            if aside[number] != nil { aside[number] = newValue } else if self[number] != nil { places[index(number)] = newValue }
        }
    }

    /// Looks at an element without copying it.
    @inline(__always)
    func read<Result>(_ number: UInt64, _ body: (borrowing Element) -> Result) -> Result? {
        if number >= base, number < next, let element = places[index(number)] { return body(element) }
        return aside.isEmpty ? nil : aside[number].map { body($0) }
    }

    @inline(__always)
    func contains(_ number: UInt64) -> Bool { read(number) { _ in } != nil }

    /// For an element that will stay long: it no longer keeps the window open.
    mutating func setAside(_ number: UInt64) { if let element = removePlaced(number) { aside[number] = element } }

    mutating func remove(_ number: UInt64) -> Element? { removePlaced(number) ?? aside.removeValue(forKey: number) }

    @inline(__always)
    private mutating func removePlaced(_ number: UInt64) -> Element? {
        guard number >= base, number < next else { return nil }
        // A swap avoids a copy.
        var element: Element?
        swap(&element, &places[index(number)])
        guard element != nil else { return nil }
        placed -= 1
        while base < next, places[index(base)] == nil { base += 1 }
        return element
    }

    /// The numbers of those that match, ascending.
    func numbers(where matches: (Element) -> Bool) -> [UInt64] {
        let numbers: [UInt64] = (base..<next).filter { places[index($0)].map(matches) ?? false }
        return aside.isEmpty ? numbers : (numbers + aside.filter { matches($0.value) }.keys).sorted()
    }

    private mutating func grow() {
        var larger = [Element?](repeating: nil, count: places.count * 2)
        for number in base..<next { larger[Int(number & UInt64(larger.count - 1))] = places[index(number)] }
        places = larger
    }
}
