import CTorcUV
import Glibc

/// systemd's notification protocol, as in sd_notify(3): one datagram to the socket that `NOTIFY_SOCKET` names.
package enum ServiceManager {
    /// Does nothing if the process has no such manager.
    package static func notify(_ state: String) {
        guard var name = getenv("NOTIFY_SOCKET").map({ Array(String(cString: $0).utf8) }), !name.isEmpty else { return }
        // An abstract socket.
        if name[0] == UInt8(ascii: "@") { name[0] = 0 }
        var address: sockaddr_un = sockaddr_un()
        guard name.count <= MemoryLayout.size(ofValue: address.sun_path) else { return }
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }
        let descriptor: Int32 = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        let length: socklen_t = socklen_t(MemoryLayout<sa_family_t>.size + name.count)
        withUnsafePointer(to: address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                _ = sendto(descriptor, state, state.utf8.count, 0, $0, length)
            }
        }
    }
}
