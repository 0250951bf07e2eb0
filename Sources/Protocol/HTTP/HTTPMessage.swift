/// A request as it came: its line, the fields that mean something here, and its body.
package struct HTTPMessage: Equatable, Sendable {
    /// In capitals.
    package var method = ""
    /// Path and query, as they were written.
    package var target: [UInt8] = []
    package var body: [UInt8] = []
    /// Whether the client goes on after the answer.
    package var keepsAlive = true
    /// It may not know that connections last, and that bodies come in chunks.
    package var isVersion10 = false
    private var fields: [HTTPFieldName: String] = [:]

    package init() {}

    package subscript(_ name: HTTPFieldName) -> String? {
        get { fields[name] }
        set { fields[name] = newValue }
    }

    /// Extends a repeated field in place. A head has room for tens of thousands of repetitions.
    mutating func append(_ text: String, to name: HTTPFieldName) { fields[name, default: ""] += ", " + text }

    package var isHead: Bool { method == "HEAD" }
}
