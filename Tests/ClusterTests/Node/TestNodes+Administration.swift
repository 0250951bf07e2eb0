import TorcInterface

@testable import TorcControl
@testable import TorcCluster

/// An operator of the ring.
extension TestNodes {
    /// - Returns: what the command came to; nil: no answer came in time.
    func administer(_ text: String, at host: TestHost) -> AdministrationAnswer? {
        var answer: AdministrationAnswer?
        turn(host) {
            $0.onAdministered = { _, new in answer = new }
            $0.administer(text, token: 1)
        }
        run(until: { answer != nil }, within: .seconds(4))
        return answer
    }

    /// The same in words.
    func words(_ text: String, at host: TestHost) -> String {
        switch administer(text, at: host) {
        case .done(let text): text
        case .told(let report): "\(report)"
        case .refused(let text): "refused: \(text)"
        case .unknown(let text): "unknown: \(text)"
        case nil: "no answer"
        }
    }

    /// Writes every key as its own value.
    /// - Returns: whether all were written.
    func writeAll(at host: TestHost) -> Bool {
        TestNodes.keys.allSatisfy { key in
            if case .written = ask(host, .set(value: key, ttlMilliseconds: nil), key) { true } else { false }
        }
    }
}
