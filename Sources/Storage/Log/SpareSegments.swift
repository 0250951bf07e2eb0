import Synchronization

/// Files in the log's folder that wait to become segments: used ones, and ones that were made ahead. Any thread may use it.
///
/// Overwriting blocks that a file already has changes nothing in the file system, so a sync writes only the batches. Appending makes
/// the file system commit its journal at each sync, which delays everything that syncs on that disk.
///
/// Invariant: each file durably begins with zeros where a segment has its head, and nobody else uses it. The rest has the salt of
/// another segment, or none, so it holds no frame of the segment that the file will become.
final class SpareSegments: Sendable {
    private static let suffix: String = ".spare"

    /// About as many as one checkpoint frees; more are removed.
    private let countMax: Int
    private let segmentBytes: Int
    private let growthMax: Int
    private let folder: String
    private let state: Mutex<(paths: [String], lastNumber: Int)> = Mutex(([], 0))

    /// Takes over what an earlier process has left.
    /// - Parameter uncached: drop the files from the page cache, since the kernel declines direct writes to cached pages.
    init(folder: String, tuning: DiskTuning, uncached: Bool) {
        (self.folder, segmentBytes, growthMax) = (folder, tuning.segmentBytes, tuning.segmentGrowthMax)
        countMax = max(4, tuning.checkpointLogBytes / segmentBytes)
        for name in FileSystem.names(in: folder) where name.hasSuffix(Self.suffix) {
            // Other files are nobody's business.
            guard let number = UInt32(name.dropLast(Self.suffix.count)) else { continue }
            state.withLock { $0.lastNumber = max($0.lastNumber, Int(number)) }
            adopt("\(folder)/\(name)", uncached: uncached)
        }
    }

    var isEmpty: Bool { state.withLock { $0.paths.isEmpty } }

    func take() -> String? { state.withLock { $0.paths.popLast() } }

    func removeAll() { while let path = take() { FileSystem.remove(path) } }

    /// Makes a file of zeros. If that fails, segments grow as they are written, which is as safe but slower.
    func makeOne(uncached: Bool) { add(nextPath(), zeroing: segmentBytes, uncached: uncached) }

    /// Keeps the file of a segment that is no longer needed, or removes it.
    func recycle(_ path: String, uncached: Bool) {
        let spare: String = nextPath()
        do throws(FileSystem.Failure) { try FileSystem.move(path, to: spare) } catch { return FileSystem.remove(path) }
        adopt(spare, uncached: uncached)
    }

    private func nextPath() -> String {
        state.withLock { state in
            state.lastNumber += 1
            return "\(folder)/\(state.lastNumber)\(Self.suffix)"
        }
    }

    /// A file whose last batch was large is of no use. Of segments that have grown, only a few are kept.
    private func adopt(_ path: String, uncached: Bool) {
        let growth: Int = state.withLock { $0.paths.count } < countMax / growthMax ? growthMax : 1
        guard let size = FileSystem.size(of: path), size >= segmentBytes, size <= (growth + 1) * segmentBytes else {
            return FileSystem.remove(path)
        }
        add(path, zeroing: LogSegment.headBytes, uncached: uncached)
    }

    private func add(_ path: String, zeroing count: Int, uncached: Bool) {
        do throws(FileSystem.Failure) {
            try FileSystem.writeZeros(count, to: path, uncached: uncached)
        } catch {
            return FileSystem.remove(path)
        }
        let isWanted: Bool = state.withLock { state in
            guard state.paths.count < countMax else { return false }
            state.paths.append(path)
            return true
        }
        if !isWanted { FileSystem.remove(path) }
    }
}
