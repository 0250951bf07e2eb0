import TorcBase
import TorcModel
import TorcStore

/// The log of a shard whose writes follow from their numbers. They go round a few keys, and are patches but for some deletes and the writes
/// after those.
enum PatchedLog {
    static let home = slot(15_000)
    /// The length of each key's value.
    static let sizes = [300, 900, 3_000, 3_000, 5_000, 5_000, 400, 2_500, 600, 700, 2_100, Limits.largeValueBytes + 5]

    /// Write `number` is appended, and earlier ones are applied and trimmed.
    static func steps(_ number: Int) -> [StoreModel.Step] {
        var steps: [StoreModel.Step] = [.append(write(number), home)]
        if number > 3 { steps.append(.apply(write(number - 3), home, keepsRequest: number % 4 != 0)) }
        // Every other request is forgotten again, in the batch that has stored it or in a later one.
        if number > 9, number % 2 == 0 {
            steps.append(.setMeta(.request(home.shard, Version(rawValue: UInt64(number - 3 - number % 3 * 2))), nil))
        }
        if number % 3 == 0 { steps.append(.setMeta(.progress(home.shard), progress(number))) }
        if number > 5 { steps.append(.removeLogEntry(Version(rawValue: UInt64(number - 5)), home)) }
        return steps
    }

    /// Mostly zeros, of lengths around those of `SparseWords`.
    private static func progress(_ number: Int) -> [UInt8] {
        (0..<(60 + number % 75)).map { ($0 + number) % 11 == 0 ? UInt8(truncatingIfNeeded: number * 29) : 0 }
    }

    static func write(_ number: Int) -> LogEntry {
        let (key, version) = ([UInt8(number % sizes.count)], Version(rawValue: UInt64(number)))
        let (request, time) = (RequestID(origin: 7, number: UInt64(number)), Timestamp(milliseconds: UInt64(number)))
        let expiry = number % 5 == 0 ? Timestamp(milliseconds: 1 << 50) : nil
        let content = value(number).map(Content.init(digesting:))
        let whole = LogEntry(
            version: version, request: request, timestamp: time, key: key,
            change: content.map { .set($0, expiry: expiry) } ?? .delete)
        guard let content, let base = value(number - sizes.count) else { return whole }
        withUnsafeTemporaryAllocation(byteCount: 200, alignment: 1) { buffer in
            let patch = content.bytes.withUnsafeBytes { value in
                base.withUnsafeBytes {
                    PatchWriter.write(value, digest: content.digest, over: $0, distance: UInt64(sizes.count), to: buffer)
                }
            }
            key.withUnsafeBytes { name in
                var view = ChangeView(key: name, value: patch!, expiry: expiry)
                view.isPatch = true
                whole.log(
                    as: LogEntry(
                        packing: view, version: version, request: request, timestamp: time, key: key, answer: whole.answer)!)
            }
        }
        return whole
    }

    /// Each of a key's last 16 writes has left its mark, so a patch that is skipped or applied to the wrong base shows.
    private static func value(_ number: Int) -> [UInt8]? {
        guard number > 0, number % 47 != 0 else { return nil }
        let round = number / sizes.count
        var value = [UInt8](repeating: 0, count: sizes[number % sizes.count])
        for earlier in max(0, round - 15)...round { value[earlier % 16 * 17] = UInt8(truncatingIfNeeded: earlier + 1) }
        return value
    }
}
