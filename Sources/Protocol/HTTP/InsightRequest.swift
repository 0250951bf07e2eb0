/// The routes that explain a ring's load and its data. The raw value is the path.
package enum InsightRequest: String, Sendable {
    case day = "/cluster/timeline"
    case hour = "/cluster/timeline/hour"
    case slowCommands = "/cluster/slow-commands"
    case hotKeys = "/cluster/hot-keys"
    case largestKeys = "/cluster/largest-keys"
}
