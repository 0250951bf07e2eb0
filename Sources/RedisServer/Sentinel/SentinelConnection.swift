import TorcModel
import TorcProtocol
import TorcRedis
import TorcUV

/// A client of the Sentinel port. Its commands and replies are small, so it is closed if either piles up.
final class SentinelConnection {
    private static let bytesMax: Int = 256 << 10

    let stream: Stream
    private(set) var session: SentinelSession
    /// When it was admitted, in the loop's time.
    let since: UInt64
    private(set) var lastRead: UInt64
    private unowned let port: SentinelPort
    private let reader: RESPReader = RESPReader(bulkBytesMax: 16 << 10, commandBytesMax: 64 << 10)
    /// True while a FAILOVER awaits its reply; later commands wait behind it.
    private var isWaiting: Bool = false
    private var hasInputEnded: Bool = false
    private var isClosing: Bool = false

    init(_ stream: Stream, _ session: SentinelSession, of port: SentinelPort) {
        self.stream = stream
        self.session = session
        self.port = port
        since = stream.loop.turnTime
        lastRead = since
    }

    func start(firstBytes: [UInt8], onClose: @escaping () -> Void) {
        stream.readsPerTurn = 1
        stream.onRead = { [unowned self] in read($0) }
        stream.onEnd = { [unowned self] in
            hasInputEnded = true
            serve()
        }
        stream.onClose = { _ in onClose() }
        firstBytes.withUnsafeBytes(read)
    }

    func tell(_ events: [SentinelEvents.Event]) {
        var writer: RESPWriter = RESPWriter(.two)
        for event in events { session.write(event, to: &writer) }
        send(writer)
    }

    private func read(_ bytes: UnsafeRawBufferPointer) {
        guard !isClosing else { return }
        lastRead = stream.loop.turnTime
        reader.append(bytes)
        serve()
        if reader.pendingBytes > Self.bytesMax { stream.close() }
    }

    func serve() {
        guard !isClosing, !isWaiting else { return }
        var (step, bytes): (SentinelSession.Step, Int) = (.answered, 0)
        while step == .answered {
            guard stream.isOpen, !port.commands.isPaused else { return }
            var writer: RESPWriter = RESPWriter(.two)
            guard let next = takeNext(&writer) else { break }
            guard bytes <= Self.bytesMax else { return stream.close() }
            (step, bytes) = (next, bytes + writer.output.count)
            reply(writer)
        }
        if case .failOver(let name) = step { return failOver(name) }
        guard step == .closing || hasInputEnded else { return }
        isClosing = true
        stream.shutdownAfterWrites()
    }

    /// - Returns: nil if no whole command has come.
    private func takeNext(_ writer: inout RESPWriter) -> SentinelSession.Step? {
        do throws(RESPFault) {
            guard let command = try reader.next() else { return nil }
            let step: SentinelSession.Step = session.take(command, view: port.view, &writer)
            return port.commands.finish(step, command, for: self, &writer)
        } catch {
            if error.consequence != .closesAtOnce { writer.error(Array("ERR ".utf8) + error.message) }
            return error.consequence == .none ? .answered : .closing
        }
    }

    private func failOver(_ name: SentinelName) {
        isWaiting = true
        port.failOver(name, for: stream.remoteAddress) { [self] fault in
            guard stream.isOpen else { return }
            var writer: RESPWriter = RESPWriter(session.version)
            if let fault { writer.refuse(fault) } else { writer.ok() }
            reply(writer)
            // In a later turn: the answer may come at once, and a pipeline of these must not recurse.
            Timer(stream.loop) { [self] in
                isWaiting = false
                if stream.isOpen { serve() }
            }.start(after: .zero)
        }
    }

    private func reply(_ writer: RESPWriter) {
        if session.client.muting == .none { send(writer) }
    }

    private func send(_ writer: RESPWriter) {
        guard writer.output.count > 0, !isClosing else { return }
        // One long reply may exceed the limit, as CLIENT LIST does.
        if stream.writeQueueBytes > Self.bytesMax { stream.close() } else { stream.write(writer.output.whole) }
    }
}
