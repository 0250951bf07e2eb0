import TorcClient
import TorcConsole
import TorcProtocol

/// Prints the progress of a restart, as text or as one JSON object a line.
struct RestartOutput {
    let printsJSON: Bool
    let printer: Printer

    func event(_ event: String, of node: String) {
        guard printsJSON else { return printer.line("\(node): \(event)") }
        printer.line(JSONValue.object([("node", .string(node)), ("event", .string(event))]).bytes)
    }

    func warn(_ text: String) { printer.error("warning: \(text)") }

    func pause(_ pause: Duration) {
        let milliseconds: Int = Int((pause / .milliseconds(1)).rounded(.up))
        guard !printsJSON else {
            return printer.line(JSONValue.object([("event", .string("serving")), ("pause_ms", .integer(milliseconds))]).bytes)
        }
        let tenths: Int = (milliseconds + 99) / 100
        printer.line("The ring paused for at most \(tenths / 10).\(tenths % 10) s.")
    }

    func summary(of status: TorcStatus) {
        if !printsJSON, let summary = status.summary { printer.line(summary) }
    }
}
