import TorcClient
import TorcModel

/// Fetches the status from each side of a ring, by asking the nodes that the other sides miss.
struct RingSurveyor {
    let ring: any RestartedRing

    /// Adds to `status` the views of the nodes that do not answer in it.
    func survey(after status: TorcStatus) -> RingSurvey {
        var survey: RingSurvey = RingSurvey(views: [status])
        addViews(of: status.nodes, to: &survey, except: nil)
        return survey
    }

    /// Begins with the server that the user named, which may be the only address that leads to the ring from here.
    func survey(asking nodes: [TorcStatus.Node]) -> RingSurvey {
        let first: NodeAddress? = ring.servers.first
        var survey: RingSurvey = RingSurvey(views: first.flatMap(ring.status(at:)).map { [$0] } ?? [])
        addViews(of: nodes, to: &survey, except: first)
        guard survey.views.isEmpty else { return survey }
        let others: [NodeAddress] = ring.servers.dropFirst().filter { server in !nodes.contains { $0.address == server } }
        return RingSurvey(views: others.lazy.compactMap(ring.status(at:)).first.map { [$0] } ?? [])
    }

    private func addViews(of nodes: [TorcStatus.Node], to survey: inout RingSurvey, except asked: NodeAddress?) {
        for node in nodes where survey.node(node.id) == nil && node.address != asked {
            if let view = node.address.flatMap(ring.status(at:)) { survey.views.append(view) }
        }
    }
}
