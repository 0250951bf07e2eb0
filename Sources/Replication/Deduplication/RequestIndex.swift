import TorcBase
import TorcModel
import TorcWire

/// Finds a remembered request by its id. It is built at the first lookup, since most shards never see a retry.
///
/// Invariant: for the hash of each id up to `covered`, it has the latest version with that hash. Forgotten requests stay in it.
final class RequestIndex {
    private var versions: VersionsByHash = VersionsByHash()
    private var covered: Version = .zero

    /// How many log entries it has indexed.
    private(set) var count: Int = 0

    func find(_ id: RequestID, in requests: borrowing RememberedRequests) -> RememberedRequest? {
        for index in requests.index(after: covered)..<requests.count {
            let request: RememberedRequest = requests[index]
            request.forEachID { versions.set(request.version, at: Self.hash($0)) }
            (covered, count) = (request.version, count + 1)
        }
        guard let version = versions[Self.hash(id)] else { return nil }
        // The first candidate is the request, unless two hashes collide.
        for index in (0..<requests.index(after: version)).reversed() {
            let last: RequestID = requests.name(at: index).request
            guard last.origin == id.origin, last.number &- id.number <= SharedAnswers.distanceMax else { continue }
            if let found = requests[index].part(for: id) { return found }
        }
        return nil
    }

    private static func hash(_ id: RequestID) -> UInt64 { id.origin &+ id.number }
}
