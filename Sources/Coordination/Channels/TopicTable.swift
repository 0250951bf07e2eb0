import TorcModel

/// Maps topics to values, and matches channels against them. Its iteration order is deterministic.
package struct TopicTable<Value> {
    package typealias Item = (topic: Topic, value: Value)

    /// One list for each `Topic.Kind`.
    private var lists: [[Item]] = [[], [], [], [], []]
    private var indices: [Topic: Int] = [:]
    /// The total size of the topics.
    package private(set) var size = 0

    package init() {}

    package var isEmpty: Bool { size == 0 }
    package var all: [Item] { lists.flatMap { $0 } }

    package func items(of kind: Topic.Kind) -> [Item] { lists[Int(kind.rawValue)] }

    package subscript(topic: Topic) -> Value? {
        get { indices[topic].map { lists[Int(topic.kind.rawValue)][$0].value } }
        set {
            let list = Int(topic.kind.rawValue)
            switch (indices[topic], newValue) {
            case (let index?, let value?): lists[list][index].value = value
            case (nil, let value?):
                indices[topic] = lists[list].count
                lists[list].append((topic, value))
                size += topic.size
            case (let index?, nil):
                let last = lists[list].removeLast()
                if index < lists[list].count {
                    lists[list][index] = last
                    indices[last.topic] = index
                }
                indices[topic] = nil
                size -= topic.size
            case (nil, nil): break
            }
        }
    }

    /// Visits the channel's value, and then the values of the patterns that match it.
    package func forEach(hearing channel: Topic, _ body: (Value) -> Void) {
        if let value = self[channel] { body(value) }
        guard channel.kind == .channel else { return }
        for item in items(of: .pattern) where item.topic.matches(channel) { body(item.value) }
    }
}
