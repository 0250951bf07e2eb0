import TorcConsole
import TorcRingAccess

/// Sends POST requests to a ring over several connections, since a node works on only one request of each at a time.
///
/// The requests may take effect in any order. One without an answer is sent again, so each must be safe to repeat.
final class ParallelPosts {
    private struct Post {
        let target: String
        let body: [UInt8]
        let ring: RingLine
    }

    /// Enough to keep a leader busy while earlier requests wait for the disks. More would only delay the ring's other clients.
    private static let openMax: Int = 16

    private let connect: () -> RingLine
    private var idle: [RingLine] = []
    /// The oldest first.
    private var open: [Post] = []

    init(connect: @escaping () -> RingLine) { self.connect = connect }

    /// Returns before the answer has come. A later call throws if it is a refusal.
    func post(_ body: [UInt8], to target: String) throws(CLIError) {
        if open.count >= Self.openMax { try awaitOldest() }
        let post: Post = Post(target: target, body: body, ring: idle.popLast() ?? connect())
        try send(post)
        open.append(post)
    }

    /// Returns when the ring has acknowledged all requests.
    func finish() throws(CLIError) {
        while !open.isEmpty { try awaitOldest() }
    }

    private func send(_ post: Post) throws(CLIError) {
        while true {
            do throws(CLIError) {
                return try post.ring.current().ask("POST", post.target, post.body)
            } catch {
                try post.ring.recover(from: error)
            }
        }
    }

    private func awaitOldest() throws(CLIError) {
        let post: Post = open.removeFirst()
        while true {
            do throws(CLIError) {
                _ = try post.ring.current().readAnswer()
                post.ring.noteSuccess()
                return idle.append(post.ring)
            } catch {
                try post.ring.recover(from: error)
                try send(post)
            }
        }
    }
}
