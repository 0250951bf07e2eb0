import TorcModel
import TorcUV

/// A node that a file of settings names under `[[nodes]]`.
struct ListedNode {
    /// The keys of such a node, and the flags that they stand for.
    static let keys: [(name: String, flag: String)] = [
        ("id", "id"), ("address", "addr"), ("zone", "zone"), ("weight", "weight"), ("sentinel-addr", "sentinel-addr"),
        ("client-addr", "client-addr"), ("sentinel-advertise", "sentinel-advertise"), ("readonly-port", "readonly-port"),
        ("readonly-advertise", "readonly-advertise"),
    ]

    let id: String
    /// What the others reach it by.
    let address: NodeAddress
    let place: TOMLPlace
    /// What the file says of this node alone.
    let settings: [FileSetting]

    /// Equal for addresses that are one, however they are written.
    static func plain(_ address: NodeAddress) -> NodeAddress {
        let number = SocketAddress(ip: address.host, port: 0)?.ip
        return NodeAddress(host: number ?? address.host.lowercased(), port: address.port)
    }
}
