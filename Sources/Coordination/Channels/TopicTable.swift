import TorcModel

/// Values under topics, and which of them a message is for. Its order depends on nothing but what was done to it.
package struct TopicTable<Value> {
    package typealias Item = (topic: Topic, value: Value)

    /// By the kind of their topics.
    private var lists: [[Item]] = [[], [], [], [], []]
    private var places: [Topic: Int] = [:]
    /// What the sizes of its topics add up to.
    package private(set) var size = 0

    package init() {}

    package var isEmpty: Bool { size == 0 }
    package var all: [Item] { lists.flatMap { $0 } }

    package func items(of kind: Topic.Kind) -> [Item] { lists[Int(kind.rawValue)] }

    package subscript(topic: Topic) -> Value? {
        get { places[topic].map { lists[Int(topic.kind.rawValue)][$0].value } }
        set {
            let list = Int(topic.kind.rawValue)
            switch (places[topic], newValue) {
            case (let place?, let value?): lists[list][place].value = value
            case (nil, let value?):
                places[topic] = lists[list].count
                lists[list].append((topic, value))
                size += topic.size
            case (let place?, nil):
                let last = lists[list].removeLast()
                if place < lists[list].count {
                    lists[list][place] = last
                    places[last.topic] = place
                }
                places[topic] = nil
                size -= topic.size
            case (nil, nil): break
            }
        }
    }

    /// That of the channel first, then those of the patterns that match it.
    package func forEach(hearing channel: Topic, _ body: (Value) -> Void) {
        if let value = self[channel] { body(value) }
        guard channel.kind == .channel else { return }
        for item in items(of: .pattern) where item.topic.matches(channel) { body(item.value) }
    }
}
