import TorcProtocol

/// What a node says to a login, from the pieces in which it comes: one line, in JSON as in the protocol of Redis.
struct LoginAnswer {
    enum Verdict {
        case accepted
        /// The node has just started, or many logins wait.
        case later(TorcError)
        case failed(TorcError)
    }

    private static let bytesMax = 4_096
    private static let strange = Verdict.failed(TorcError(.unavailable, "it does not answer a login as a node does"))

    private var line: [UInt8] = []

    /// - Returns: nil: more is to come.
    mutating func take(_ bytes: UnsafeRawBufferPointer, for user: String) -> Verdict? {
        line += bytes
        guard let end = line.firstIndex(of: 0x0A) else { return line.count > Self.bytesMax ? Self.strange : nil }
        defer { line = [] }
        if line.starts(with: "+OK".utf8) { return .accepted }
        if line[0] == UInt8(ascii: "-") {
            return Self.verdict(String(decoding: line[1..<end].prefix { $0 != 0x0D }, as: UTF8.self), user)
        }
        guard let response = try? JSONResponseParser().parse(Array(line[..<end])) else { return Self.strange }
        return response.isSuccess ? .accepted : Self.verdict(response.error ?? "an error without a word", user)
    }

    private static func verdict(_ error: String, _ user: String) -> Verdict {
        if error.contains("TRYAGAIN") { return .later(TorcError(.unavailable, error)) }
        guard let denial = TorcError.Denial(ofAnswer: error) else { return .failed(TorcError(.unavailable, error)) }
        let wrong = "wrong password for user \(user), or that user is unknown or switched off"
        return .failed(TorcError(.refused, denial == .wrongPassword ? wrong : error, denial: denial))
    }
}
