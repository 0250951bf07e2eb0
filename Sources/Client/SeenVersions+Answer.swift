import TorcModel
import TorcRequests

extension SeenVersions {
    /// Notes what an answer shows.
    /// - Returns: the answer, without what was asked for here.
    mutating func take(_ answer: Answer, to exchange: Exchange) -> Answer {
        guard let slot = exchange.slot else { return answer }
        let response = answer.response
        // Its keys hash to several slots.
        guard exchange.database != .zeroInOneSlot else {
            if response.isSuccess || answer.isConflict { seeUnknown() }
            return answer
        }
        if exchange.readsAnyCopy, let text = response.seen, let seen = SeenVersions(text: text) {
            see(seen.floor(of: slot), in: slot, askedAt: exchange.floor)
            return answer.withoutSeen
        }
        let version = response.version.flatMap(Version.init(text:))
        if let version {
            see(version, in: slot)
        } else if answer.isNotFound || answer.isConflict || response.result != nil {
            seeUnknown(in: slot)
        }
        return answer
    }
}

extension Answer {
    /// As a node answers who does not say what it has seen.
    fileprivate var withoutSeen: Answer {
        guard let seen = response.seen else { return self }
        // No text within another one has quotes without a backslash.
        let field = Array(",\"seen\":\"".utf8) + seen + [UInt8(ascii: "\"")]
        guard let start = text.indices.last(where: { self.text[$0...].starts(with: field) }) else { return self }
        var plain = (text: text, response: response)
        plain.text.removeSubrange(start..<start + field.count)
        plain.response.seen = nil
        return Answer(text: plain.text, response: plain.response)
    }
}
