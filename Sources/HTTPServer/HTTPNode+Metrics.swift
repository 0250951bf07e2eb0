import TorcBase
import TorcProtocol
import TorcUV

/// `GET /metrics`, for Prometheus. Each node reports only on itself, so sums over all nodes are correct.
extension HTTPNode {
    var metrics: HTTPResponse { HTTPResponse(.ok, .metrics, metricsText) }

    package var metricsText: [UInt8] {
        var text = MetricsText()
        measureProcess(&text)
        clients.measure(&text)
        clients.ring?.measure(&text)
        return text.text
    }

    private func measureProcess(_ text: inout MetricsText) {
        let usage = Process.usage(of: .process)
        text.add(
            "torc_build_info", .gauge, "The version that runs; always 1.", by: "version", [(label: Product.version, value: 1)]
        )
        text.add(
            "process_cpu_seconds_total", .counter, "User and system CPU time.",
            seconds: UInt64(usage.userTime + usage.systemTime))
        text.add("process_start_time_seconds", .gauge, "When the node started, since 1970.", startedAt / 1_000)
        text.add("process_resident_memory_bytes", .gauge, "Resident memory.", Process.residentBytes)
    }

    package func measure(_ text: inout MetricsText) {
        text.add(
            "torc_http_responses_total", .counter, "Answers to HTTP clients, by status.", by: "code",
            responses.sorted { $0.key < $1.key }.map { ("\($0.key)", $0.value) })
        text.add(
            "torc_http_request_duration_seconds", "Time from an HTTP request to its response.",
            durations.sorted { $0.key < $1.key }.map { ([("method", $0.key)], $0.value) })
    }
}
