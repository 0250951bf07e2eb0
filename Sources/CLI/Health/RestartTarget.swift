import TorcClient
import TorcConsole
import TorcModel
import TorcProtocol
import TorcRestart
import TorcRingAccess

/// Carries the questions of RESTART to a ring.
struct RestartTarget: RestartedRing {
    let inspector: RingInspector
    let place: RingPlace

    var servers: [NodeAddress] { place.servers }

    func status() throws(CLIError) -> TorcStatus { try inspector.status() }

    func status(at address: NodeAddress) -> TorcStatus? { place.status(at: address, patience: place.timeout) }

    func configuration(of node: String) -> String? {
        (try? inspector.ask(.inspect(id: node)))?.elements.first?["configuration"]?.text
    }

    func waitUntilSettled(
        timeout: Duration, _ obstacle: (TorcStatus) throws(CLIError) -> String?
    ) throws(CLIError) -> TorcStatus {
        try inspector.waitUntilSettled(timeout: timeout, obstacle)
    }
}
