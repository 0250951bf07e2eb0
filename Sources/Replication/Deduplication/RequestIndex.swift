import TorcBase
import TorcModel
import TorcWire

/// Finds a remembered request by its id. It is built at the first lookup, since most shards never see a retry.
///
/// Invariant: for the hash of each id up to `covered`, it has the latest version with that hash. Forgotten requests stay in it.
final class RequestIndex {
    private var versions: VersionsByHash = VersionsByHash()
    private var covered: Version = .zero

    var count: Int { versions.count }

    func find(_ id: RequestID, in requests: borrowing RememberedRequests) -> RememberedRequest? {
        for index in requests.index(after: covered)..<requests.count {
            let (other, version): (RequestID, Version) = requests.name(at: index)
            versions.set(version, at: Self.hash(other))
            covered = version
        }
        guard let version = versions[Self.hash(id)] else { return nil }
        // The first candidate is the request, unless two hashes collide.
        for index in (0..<requests.index(after: version)).reversed() where requests.name(at: index).request == id {
            return requests[index]
        }
        return nil
    }

    private static func hash(_ id: RequestID) -> UInt64 { id.origin &+ id.number }
}
