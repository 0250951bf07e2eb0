import TorcClient
import TorcModel
import TorcProtocol
import TorcUV

/// Which ring it is, and where it is reached.
struct RingPlace {
    let id: String
    /// Those that the user named, then the others.
    let servers: [NodeAddress]
    let timeout: Duration
    /// The ACL user that `torc` logs in as.
    let user: String
    private let access: Access

    init(client: TorcClient, servers: [NodeAddress], timeout: Duration) throws(CLIError) {
        let status: TorcStatus
        do throws(TorcError) {
            access = try Access(client.options)
            status = try client.awaitAnswer(to: JSONRequest(kind: .status)).status()
        } catch {
            throw CLIError(error)
        }
        id = status.ring.first { $0.name == "id" }?.value ?? ""
        let others = status.nodes.filter { $0.liveness == "alive" }.compactMap { NodeAddress($0.addr) }
        self.servers = servers + others.filter { !servers.contains($0) }
        self.timeout = timeout
        user = client.options.user ?? "default"
    }

    func connect() -> RingLine { RingLine(servers, access, patience: timeout) }

    /// It waits longer, since one large key can take many seconds.
    func connectAsRedis(on loop: Loop? = nil) -> RingLine {
        RingLine(servers, access, patience: max(timeout, .seconds(30)), speaking: .resp, on: loop)
    }
}
