import TorcBackupFiles
import TorcBackups
import TorcConsole
import TorcFeed
import TorcModel

/// Checks again and again that an archive's files can restore the present.
///
/// It reads a file when it first sees it, when the store shows a change to it, and after `rereadAfter`.
final class ArchiveAudit {
    /// What the writer has stored, and the present needs.
    struct Claim: Equatable {
        let snapshot: Int
        let lastSegment: Int
    }

    private struct Known {
        let stamp: String
        let readAt: ContinuousClock.Instant
        /// For a segment: its head, its first and its last chunk, without their records.
        var outline: Segment?
        var digest: ContentDigest?
    }

    private static let rereadAfter: Duration = .seconds(12 * 3_600)

    private let archive: Archive
    private let ring: String
    private var known: [String: Known] = [:]

    init(_ archive: Archive, ring: String) { (self.archive, self.ring) = (archive, ring) }

    /// - Returns: what keeps the archive from restoring the present; nil if nothing does.
    /// - Throws: if the store cannot be listed, or does not answer.
    func problem(with claim: Claim) throws(CLIError) -> String? {
        // The writer may be replacing small segments by a joined one just now.
        try attempt(claim) == nil ? nil : try attempt(claim)
    }

    private func attempt(_ claim: Claim) throws(CLIError) -> String? {
        let stamps: [String: String] = Dictionary(try archive.store.list(archive.folder).map { ($0.name, $0.stamp) }) {
            first, _ in first
        }
        known = known.filter { stamps[$0.key] == $0.value.stamp && .now - $0.value.readAt < Self.rereadAfter }
        do throws(CLIError) { try check(claim, stamps) } catch {
            guard error.code != .unavailable, !error.isDenied else { throw error }
            return error.message
        }
        return nil
    }

    private func check(_ claim: Claim, _ stamps: [String: String]) throws(CLIError) {
        let name: String = SegmentName.ofSnapshot(claim.snapshot)
        guard let stamp = stamps[name] else { throw .refused("\(name) is missing") }
        if known[name] == nil {
            let digest: ContentDigest = try archive.store.check(archive.store.open(archive.path(ofSnapshot: claim.snapshot)))
                .check.digest
            known[name] = Known(stamp: stamp, readAt: .now, digest: digest)
        }
        var (previous, next): (Segment?, Int) = (nil, claim.snapshot)
        for segmentName in ArchiveCatalog(names: Array(stamps.keys)).segments where segmentName.numbers.contains(next) {
            guard next <= claim.lastSegment else { break }
            let segment: Segment = try outline(of: segmentName, stamp: stamps[segmentName.description] ?? "")
            guard segment.ring == ring, previous.map(segment.continues) != false else {
                throw .refused("\(segmentName) does not continue the file before it")
            }
            if segmentName.snapshot == claim.snapshot { try archive.check(known[name]?.digest, isSnapshotOf: segment) }
            (previous, next) = (segment, segmentName.numbers.upperBound + 1)
        }
        guard next > claim.lastSegment else { throw .refused("the file of changes number \(next) is missing") }
    }

    private func outline(of name: SegmentName, stamp: String) throws(CLIError) -> Segment {
        if let outline = known[name.description]?.outline { return outline }
        var segment: Segment = try archive.segment(name)
        segment.chunks = Array(segment.chunks.prefix(1) + segment.chunks.suffix(1))
        for index in segment.chunks.indices { (segment.chunks[index].records, segment.chunks[index].spans) = ([], []) }
        known[name.description] = Known(stamp: stamp, readAt: .now, outline: segment)
        return segment
    }
}
