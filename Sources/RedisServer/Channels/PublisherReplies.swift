import TorcBase

/// Holds a publisher's replies until the subscribers' nodes have its messages. So a message that is published after such a reply, at any node,
/// arrives later. The client's further commands run meanwhile.
final class PublisherReplies {
    /// How often the client has published, and how many of those times are acknowledged.
    var counts: (published: Int, delivered: Int) = (0, 0)
    private var held: Deque<(output: Output, awaited: Int)> = Deque()
    private(set) var bytes: Int = 0

    var isIdle: Bool { held.isEmpty && counts.published == counts.delivered }

    /// Takes the output of a turn.
    /// - Returns: what may be written now.
    func pass(_ output: Output) -> Output {
        if !output.isEmpty {
            held.append((output, counts.published))
            bytes += output.count
        }
        var ready: Output = Output()
        while !held.isEmpty, held[0].awaited <= counts.delivered, let next = held.popFirst() { ready += next.output }
        bytes -= ready.count
        return ready
    }
}
