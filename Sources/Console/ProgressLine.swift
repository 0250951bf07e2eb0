import Glibc

/// One line on a terminal that says how far something is; nothing where nobody looks.
package struct ProgressLine {
    private static let interval = Duration.milliseconds(200)

    package let isShown = isatty(STDERR_FILENO) == 1
    private let start = ContinuousClock.now
    private var last: ContinuousClock.Instant?
    private let prefix: String

    /// - Parameter step: stands before the figures.
    package init(_ step: String? = nil) { prefix = step.map { $0 + ": " } ?? "" }

    /// - Parameters:
    ///   - part: of the whole, 0 to 1.
    ///   - bytes: that have passed.
    package mutating func show(_ part: Double, bytes: UInt64) {
        let now = ContinuousClock.now
        guard isShown, last.map({ now - $0 >= Self.interval }) ?? true else { return }
        last = now
        let seconds = (now - start) / .seconds(1)
        let rate = seconds > 0 ? ", \(Amount.bytes(UInt64(Double(bytes) / seconds)))/s" : ""
        let left = part > 0 && seconds >= 1 ? ", about \(Amount.seconds(UInt64(seconds / part - seconds) + 1)) left" : ""
        write("\(prefix)\(Int(part * 100)) %, \(Amount.bytes(bytes))\(rate)\(left)")
    }

    package mutating func show(_ text: String) {
        guard isShown else { return }
        last = .now
        write(text)
    }

    /// Takes the line away.
    package func end() { if isShown, last != nil { write("") } }

    private func write(_ text: String) {
        // Back to the beginning, and nothing behind.
        let bytes = Array("\r\(text)\u{1B}[K".utf8)
        _ = Glibc.write(STDERR_FILENO, bytes, bytes.count)
    }
}
