import TorcModel
import TorcProtocol
import TorcRequests

/// The local subscribers of one topic, or the monitors, and the messages buffered for them. A message is encoded once for each
/// RESP version in use.
final class Audience {
    /// Buffer capacity that is kept between turns, per member.
    private static let keptBytes = 256

    /// Nil unless the topic is a pattern.
    private let pattern: [UInt8]?
    private(set) var members: [Subscriber] = []
    private var two = RESPWriter(.two)
    private var three = RESPWriter(.three)
    private var speaksTwo = false
    private var speaksThree = false

    init(pattern: [UInt8]? = nil) { self.pattern = pattern }

    var isGathering: Bool { speaksTwo || speaksThree }

    /// - Precondition: it is not gathering.
    func add(_ subscriber: Subscriber) { members.append(subscriber) }

    /// - Precondition: it is not gathering.
    func remove(_ subscriber: Subscriber) {
        if let place = members.firstIndex(where: { $0 === subscriber }) { members.remove(at: place) }
    }

    func beginGathering(in version: RESPVersion) {
        if version == .two { speaksTwo = true } else { speaksThree = true }
    }

    func gather(_ payload: UnsafeRawBufferPointer, on channel: Topic) {
        if speaksTwo { two.message(payload, on: channel, matching: pattern) }
        if speaksThree { three.message(payload, on: channel, matching: pattern) }
    }

    func gather(line: String) {
        if speaksTwo { two.simple(line) }
        if speaksThree { three.simple(line) }
    }

    func gathered(in version: RESPVersion) -> [UInt8] { version == .two ? two.output.bytes : three.output.bytes }

    func endGathering() {
        if speaksTwo { two.output.removeAll(keptMax: Self.keptBytes * members.count) }
        if speaksThree { three.output.removeAll(keptMax: Self.keptBytes * members.count) }
        (speaksTwo, speaksThree) = (false, false)
    }
}
