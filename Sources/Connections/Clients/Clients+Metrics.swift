import TorcBase
import TorcModel

extension Clients {
    package func measure(_ text: inout MetricsText) {
        text.add("torc_connections", .gauge, "Clients that are connected.", count)
        text.add("torc_connections_waiting", .gauge, "Clients whose command waits, as BLPOP does.", waitingCount)
        text.add("torc_connections_limit", .gauge, "As many clients as may be connected.", clientsMax)
        text.add("torc_connections_refused_total", .counter, "Clients turned away because of that.", refusedCount)
        text.add("torc_client_input_bytes", .gauge, "Requests that have not come whole.", inputBytes)
        text.add("torc_client_unread_bytes", .gauge, "Answers that clients have not read.", room.unreadBytes)
        text.add(
            "torc_client_unread_limit_bytes", .gauge, "What those may take before the slowest client is closed.",
            limits.outputBytesMax)
        redisServer.measure(&text)
        httpServer.measure(&text)
        text.add("torc_json_requests_total", .counter, "Requests of JSON clients.", load.jsonRequests)
        text.add(
            "torc_request_duration_seconds",
            "From when a turn of the node reads a request for keys to when its answer leaves, of a sample of them.",
            load.sampler.series)
    }
}
