/// Of a message that is pending: to whom and when it was last given, and how often.
struct Delivery: Equatable {
    var consumer: UInt64
    var time: UInt64
    var count = 1

    func packed(in context: Context) -> Bytes { context.packed([consumer, time, UInt64(truncatingIfNeeded: count)]) }
}

extension Delivery {
    init(_ item: Item) {
        let value = item.shortValue
        self.init(consumer: value[number: 0], time: value[number: 1], count: Int(truncatingIfNeeded: value[number: 2]))
    }
}
