/// Holds the process's resident memory to 1.25 × `-memory` plus a constant (docs/operating/storage.md).
///
/// The table keeps to `-memory` by itself. The rest of the bound is for buffers, logs and the allocator; what these take beyond it,
/// the table is asked to give up.
struct MemoryBound {
    static let constantBytes: Int = 192 << 20
    /// The table gives way this far below the bound, since resident memory is sampled and the table shrinks gradually.
    private static let marginBytes: Int = 32 << 20
    private static let ticksPerSample: Int = 4

    let bytes: Int
    private let memoryBytes: Int
    private var ticks: Int = 0
    /// As of the latest sample.
    private(set) var residentBytes: Int = 0
    /// What the table should leave to the rest of the process.
    private(set) var borrowedBytes: Int = 0

    /// - Parameter memoryBytes: `-memory`.
    init(memoryBytes: Int) {
        self.memoryBytes = min(memoryBytes, .max / 2)
        bytes = self.memoryBytes / 4 * 5 + Self.constantBytes
    }

    var excessBytes: Int { max(residentBytes - bytes, 0) }

    var warning: String? {
        guard excessBytes > 0 else { return nil }
        return
            "it takes \(residentBytes >> 20) MiB of memory, and -memory allows \(bytes >> 20) MiB in all: look for large commands, "
            + "clients that do not read, or a node that is behind; or raise -memory"
    }

    mutating func onTick(tableBytes: () -> Int, residentBytes sample: () -> Int) {
        defer { ticks += 1 }
        guard ticks.isMultiple(of: Self.ticksPerSample) else { return }
        residentBytes = sample()
        borrowedBytes = max(residentBytes - tableBytes() + memoryBytes - (bytes - Self.marginBytes), 0)
    }
}
