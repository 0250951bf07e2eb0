import TorcBase
import TorcModel

extension Clients {
    package func measure(_ text: inout MetricsText) {
        text.add("torc_connections", .gauge, "Clients that are connected.", count)
        text.add("torc_connections_waiting", .gauge, "Clients whose command waits, as BLPOP does.", waitingCount)
        text.add("torc_connections_limit", .gauge, "The connection limit.", clientsMax)
        text.add("torc_connections_refused_total", .counter, "Clients refused at the limit.", refusedCount)
        text.add("torc_client_input_bytes", .gauge, "Bytes of incomplete requests.", inputBytes)
        text.add("torc_client_unread_bytes", .gauge, "Answers that clients have not read.", room.unreadBytes)
        text.add(
            "torc_client_unread_limit_bytes", .gauge, "The limit for unread replies (-output-buffer).",
            limits.outputBytesMax)
        redisServer.measure(&text)
        httpServer.measure(&text)
        text.add("torc_json_requests_total", .counter, "Requests of JSON clients.", load.jsonRequests)
        text.add(
            "torc_request_duration_seconds",
            "Time from reading a request to sending its reply; sampled.",
            load.sampler.series)
    }
}
