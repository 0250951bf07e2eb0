import TorcModel

/// Requests to a Torc node over HTTP (docs/using/http.md).
struct HTTPForms {
    /// A line for each head, or nothing.
    let login: String

    func template(_ verb: Verb, _ valueSize: Int, _ consistency: Consistency) -> RequestTemplate {
        let level = consistency == .quorum ? "" : "consistency=\(consistency.name)"
        switch verb {
        case .get, .rmw, .ping: return request("GET", verb, query: level)
        case .set, .insert: return request("PUT", verb, query: level, valueSize)
        case .fill: return request("PUT", verb, query: level, valueSize, field: "If-None-Match: *\r\n")
        case .del: return request("DELETE", verb, query: level)
        case .incr: return request("POST", verb, query: "op=incr" + (level.isEmpty ? "" : "&\(level)"))
        case .append: return request("POST", verb, query: "op=append" + (level.isEmpty ? "" : "&\(level)"), valueSize)
        }
    }

    private func request(
        _ method: String, _ verb: Verb, query: String, _ valueSize: Int = 0, field: String = ""
    ) -> RequestTemplate {
        var text = TemplateText()
        text.add("\(method) /kv/")
        text.addKey(of: verb)
        text.add("\(query.isEmpty ? "" : "?\(query)") HTTP/1.1\r\nHost: torc\r\n\(login)\(field)")
        if method != "GET" { text.add("Content-Length: \(valueSize)\r\n") }
        text.add("\r\n")
        if valueSize > 0 { text.addValue(valueSize) }
        return text.template()
    }
}
