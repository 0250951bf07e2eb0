import TorcClient

/// What a restart begins with, once the ring has passed its checks.
struct RestartPlan {
    let before: RingSurvey
    /// The nodes to restart, as they were before.
    let nodes: [TorcStatus.Node]
    var warnings: [String] = []
}
