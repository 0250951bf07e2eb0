/// The ring setting `pipeline-order`: which commands of a Redis connection keep their order in a ring of several shards.
package enum PipelineOrder: String, CaseIterable, Sendable {
    // The order is on disk and on the wire: do not change it.
    /// All of them, as in Redis.
    case strict
    /// Those on keys of one slot.
    case perKey = "per-key"

    init(number: UInt64) { self = number == 0 ? .strict : .perKey }
}
