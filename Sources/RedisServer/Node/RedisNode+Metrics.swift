import TorcBase
import TorcModel

extension RedisNode {
    package func measure(_ text: inout MetricsText) {
        text.add(
            "torc_redis_commands_total", .counter, "Commands of Redis clients.", by: "command",
            counters.named.map { ($0.name, $0.counts.calls) })
        text.add(
            "torc_redis_errors_total", .counter, "Redis errors by code; scripts' own codes count as other.",
            by: "error", counters.errors.byLabel)
        text.add("torc_redis_hits_total", .counter, "Keyspace hits of Redis clients.", counters.hits)
        text.add(
            "torc_redis_misses_total", .counter, "Keyspace misses of Redis clients.", counters.misses)
    }
}
