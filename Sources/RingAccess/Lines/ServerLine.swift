import TorcClient
import TorcConsole
import TorcModel
import TorcUV

/// A connection to one server, for a thread that has nothing else to do than to wait for it. Its loop runs only within its calls,
/// and within those of the connections that share it.
package final class ServerLine {
    /// For the head of each request.
    package let login: String
    package let address: NodeAddress
    private let patience: Duration
    private let loop: Loop
    private let ownsLoop: Bool
    private let stream: Stream
    /// What came; up to `taken` it has been read.
    private var buffer: [UInt8] = []
    private var taken = 0
    package private(set) var failure: CLIError?
    /// If set, it gets all input in place of the buffer.
    private var sink: ((UnsafeRawBufferPointer) -> Void)?
    private var isWaiting: Bool = false

    /// - Parameters:
    ///   - patience: how long to wait for the connection, and later for each piece of an answer.
    ///   - shared: a loop that outlives the connection; nil: it has its own.
    package init(
        to address: NodeAddress, _ access: Access, patience: Duration, speaking language: Language = .http, on shared: Loop? = nil
    ) throws(CLIError) {
        self.address = address
        self.patience = patience
        login = access.httpField
        Signal.ignoreBrokenPipe()
        ownsLoop = shared == nil
        if let shared { loop = shared } else { loop = try Loop.make() }
        switch Dial.wait(on: loop, for: address, access, speaking: language, timeout: patience) {
        case .connected(let stream): self.stream = stream
        case .failed(let error):
            if ownsLoop { loop.close() }
            // Also of a certificate: the ring has answered STATUS, so another node has a good one.
            throw .unreachable("\(address): \(error.advised)")
        }
        stream.onRead = { [unowned self] bytes in
            if let sink { sink(bytes) } else { buffer += bytes }
            wake()
        }
        stream.onDrained = { [unowned self] in wake() }
        stream.onClose = { [unowned self] reason in
            failure = .unreachable(reason == .endOfFile ? "\(address) closed the connection" : "\(address): \(reason)")
            wake()
        }
    }

    deinit {
        (stream.onRead, stream.onDrained, stream.onClose) = (nil, nil, nil)
        if ownsLoop { loop.close() } else { stream.close() }
    }

    /// Ends the connection at once. Waiting for it throws `reason` from now on.
    package func close(because reason: CLIError? = nil) {
        failure = failure ?? reason ?? .unreachable("the connection to \(address) has ended")
        stream.onClose = nil
        stream.close()
        wake()
    }

    private func wake() { if isWaiting { loop.stop() } }

    /// Hands all input that has not been read, and all that comes, to `sink`.
    package func divert(to sink: @escaping (UnsafeRawBufferPointer) -> Void) {
        buffer[taken...].withUnsafeBytes(sink)
        (buffer, taken, self.sink) = ([], 0, sink)
    }

    /// As `send`, but does not wait.
    package func post(_ bytes: [UInt8]) { if failure == nil { stream.write(bytes) } }

    /// Where the server ends meanwhile, what it has said before can still be read.
    package func send(_ bytes: [UInt8]) throws(CLIError) {
        stream.write(bytes)
        while stream.writeQueueBytes > 0 { try wait() }
    }

    /// The next line, without its end.
    package func readLine() throws(CLIError) -> [UInt8] {
        while true {
            if let end = buffer[taken...].firstIndex(of: 0x0A) {
                let line = buffer[taken..<end]
                taken = end + 1
                return Array(line.last == 0x0D ? line.dropLast() : line)
            }
            guard buffer.count - taken < 64 << 10 else { throw .unreachable("\(address) answers in another protocol") }
            try wait()
        }
    }

    package func read(_ count: Int) throws(CLIError) -> [UInt8] {
        while buffer.count - taken < count { try wait() }
        defer { taken += count }
        return Array(buffer[taken..<taken + count])
    }

    private func wait() throws(CLIError) {
        buffer.removeFirst(taken)
        taken = 0
        let before = (buffer.count, stream.writeQueueBytes)
        if try !wait(atMost: patience), before == (buffer.count, stream.writeQueueBytes) { throw .silence(of: address) }
    }

    /// Until bytes have come or gone, or the connection has ended.
    /// - Returns: false if the time ran out.
    @discardableResult
    package func wait(atMost time: Duration) throws(CLIError) -> Bool {
        if let failure { throw failure }
        isWaiting = true
        defer { isWaiting = false }
        return loop.run(atMost: time)
    }
}

extension Loop {
    package static func make() throws(CLIError) -> Loop {
        do throws(IOError) { return try Loop() } catch { throw .unreachable(error.text) }
    }

    /// - Returns: false if nothing stopped it in that time.
    @discardableResult
    package func run(atMost time: Duration) -> Bool {
        var isLate: Bool = false
        let timer: Timer = Timer(self) { [self] in
            isLate = true
            stop()
        }
        timer.start(after: time)
        run()
        timer.close()
        return !isLate
    }
}
