import CTorcUV
import Glibc

/// Calls back when an eventfd has been signalled, and resets it. The descriptor must stay open until this is closed.
package final class EventWatcher: Handle {
    private let descriptor: Int32
    private var onEvent: (() -> Void)?

    package init(_ loop: Loop, descriptor: Int32, onEvent: @escaping () -> Void) throws(IOError) {
        let poll: UnsafeMutablePointer<uv_poll_t> = .allocate(capacity: 1)
        self.descriptor = descriptor
        self.onEvent = onEvent
        super.init(loop, poll) { uv_poll_init($0, poll, descriptor) }
        try created()
        try IOError.check(uv_poll_start(poll, Int32(UV_READABLE.rawValue), ready))
        hold()
    }

    override func didClose() { onEvent = nil }

    fileprivate func fire() {
        var count: UInt64 = 0
        if isOpen, Glibc.read(descriptor, &count, 8) == 8 { onEvent?() }
    }
}

private func ready(_ poll: UnsafeMutablePointer<uv_poll_t>?, _: Int32, _: Int32) {
    Handle.object(of: poll, as: EventWatcher.self)?.fire()
}
