import TorcBase
import TorcProtocol
import TorcUV

/// Listens to channels, in the protocol of Redis, and subscribes anew on every line.
final class Subscriber: SideTask {
    private let channels: [String]
    private let patterns: [String]
    private let mailbox: Mailbox
    /// Called once: with nil when the node has confirmed all.
    private var onReady: (@Sendable (TorcError?) -> Void)?
    private var unconfirmed = 0
    private var input: [UInt8] = []
    /// True from a reconnection to the next message.
    private var hasGap: Bool = false

    init(channels: [String], patterns: [String], _ mailbox: Mailbox, onReady: @escaping @Sendable (TorcError?) -> Void) {
        self.channels = channels
        self.patterns = patterns
        self.mailbox = mailbox
        self.onReady = onReady
    }

    var speaksJSON: Bool { false }
    var mayBeginAgain: Bool { true }

    func begin(on line: SideLine) {
        (input, unconfirmed) = ([], channels.count + patterns.count)
        hasGap = onReady == nil
        var writer = RESPWriter(.two)
        if !channels.isEmpty { writer.bulks(["SUBSCRIBE"] + channels) }
        if !patterns.isEmpty { writer.bulks(["PSUBSCRIBE"] + patterns) }
        line.stream.write(writer.output.bytes)
    }

    func take(_ bytes: UnsafeRawBufferPointer) -> SideStep {
        input += bytes
        var used = 0
        do throws(TorcError) {
            var tokens = RESPTokens(input[...])
            while let value = tokens.nextValue() {
                used = value.endIndex
                try take(value)
            }
        } catch {
            fail(error)
            return .ended(leavesLineUsable: false)
        }
        input.removeFirst(used)
        return input.count <= Limits.frameBytesMax ? .goesOn : .broken("it does not answer as a node does")
    }

    private func take(_ value: ArraySlice<UInt8>) throws(TorcError) {
        var tokens = RESPTokens(value)
        if case .error(let words) = tokens.next() {
            throw TorcError(.refused, "refused: \(Self.text(words))", denial: TorcError.Denial(ofAnswer: Self.text(words)))
        }
        var words: [ArraySlice<UInt8>] = []
        while case .string(let word) = tokens.next() { words.append(word) }
        switch (words.first.map(Self.text), words.count) {
        case ("message", 3): try deliver(words[2], on: words[1], pattern: nil)
        case ("pmessage", 4): try deliver(words[3], on: words[2], pattern: Self.text(words[1]))
        default:
            unconfirmed -= 1
            if unconfirmed == 0 { onReady.take()?(nil) }
        }
    }

    private func deliver(_ bytes: ArraySlice<UInt8>, on channel: ArraySlice<UInt8>, pattern: String?) throws(TorcError) {
        try mailbox.add(TorcMessage(channel: Self.text(channel), pattern: pattern, bytes: Array(bytes), followsGap: hasGap))
        // The new connection may miss messages until the node has confirmed all its subscriptions.
        hasGap = hasGap && unconfirmed > 0
    }

    private static func text(_ word: ArraySlice<UInt8>) -> String { String(decoding: word, as: UTF8.self) }

    func cancel(on line: SideLine?) -> Bool {
        onReady.take()?(nil)
        mailbox.end(nil)
        return true
    }

    func fail(_ error: TorcError) {
        onReady.take()?(error)
        mailbox.end(error)
    }
}
