/// Sends a job's requests, a bounded number at a time. The requests in flight keep it alive.
package final class RequestWindow {
    /// Sends the request with this index, or returns false if there is none for now. `done` must be called once for each request.
    package typealias Sender = (_ index: Int, _ done: @escaping () -> Void) -> Bool

    private let size: Int
    private let sendNext: Sender
    private let finish: () -> Void
    private var sent: Int = 0
    private var answered: Int = 0
    /// Prevents recursion, since a request may be answered while it is being sent.
    private var isSending: Bool = false

    private init(_ size: Int, _ sendNext: @escaping Sender, _ finish: @escaping () -> Void) {
        (self.size, self.sendNext, self.finish) = (size, sendNext, finish)
    }

    /// Calls `finish` once, when no request is in flight and `sendNext` has no more.
    package static func run(size: Int, sendNext: @escaping Sender, finish: @escaping () -> Void) {
        RequestWindow(size, sendNext, finish).fill()
    }

    private func fill() {
        isSending = true
        while sent - answered < size, sendNext(sent, onAnswer) { sent += 1 }
        isSending = false
        if answered == sent { finish() }
    }

    private func onAnswer() {
        answered += 1
        if !isSending { fill() }
    }
}
