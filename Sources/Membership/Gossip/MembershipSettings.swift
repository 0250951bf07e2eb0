/// The failure detector's timeouts and limits. All nodes of a ring should use the same ones.
///
/// They are tuned together (docs/design/membership.md): a process may pause for 4 s without being declared dead, and in a ring
/// of ten all nodes know of a crash within 5 s. That requires noticing silence early and declaring death late.
package struct MembershipSettings: Sendable {
    /// Each neighbour, and one other peer in turn, is probed once in each interval; stretched by the local
    /// health (`LocalHealth`).
    package var probeInterval: Duration = .milliseconds(500)
    /// An idle node sends one probe in this time, which measures round trips and shows whether UDP gets through.
    package var idleProbeInterval: Duration = .seconds(1)
    /// How many successors on the circle are probed in every interval. So silence is noticed within one interval in a ring of
    /// any size.
    package var neighbours = 2
    /// How long a direct ping may take before others are asked to try; stretched in the same way.
    package var pingTimeout: Duration = .milliseconds(200)
    /// How long a probe may take; stretched in the same way. It must leave room after `pingTimeout` for a
    /// ping over a third node.
    package var probeTimeout: Duration = .milliseconds(600)
    /// How many others are asked (k in the SWIM paper).
    package var indirectProbes = 3

    /// The minimum time that a suspect has to refute, in a ring of up to ten nodes.
    package var suspicionMin: Duration = .milliseconds(4_100)
    /// Added to that minimum for each doubling of the ring, since rumors take longer to spread.
    package var suspicionGrowth: Duration = .milliseconds(400)
    /// An unconfirmed suspicion lasts this many times the minimum.
    package var suspicionStretchMax = 6
    /// The number of confirmations that reduces the timeout to its minimum (K in the Lifeguard paper).
    package var suspicionConfirmations = 3
    /// The expected number of nodes that probe a suspect as soon as they hear of the suspicion.
    package var suspicionCheckers = 8
    /// The worst local health: intervals and time-outs are stretched at most by this factor.
    package var healthFactorMax = 8

    /// The interval and fanout of dedicated gossip packets, which are sent while rumors are queued.
    package var gossipInterval: Duration = .milliseconds(100)
    package var gossipFanout = 3
    /// Each node passes news on this many times log10(nodes) times (λ in the SWIM paper).
    package var retransmitMultiplier = 4
    /// How many times a joining node passes on the rumors from its seed.
    package var joinRetransmits = 2

    /// The delay before an exchange once a node has joined or returned. Jitter may double it.
    package var joinExchange: Duration = .seconds(2)

    /// The interval of pings to a random dead node, by which the sides of a healed partition find each other.
    package var redialInterval: Duration = .seconds(2)
    /// The interval of exchanges. Above 32 nodes it grows with log2 of the ring's size.
    package var exchangeInterval: Duration = .seconds(30)
    /// A gap of this length between inputs counts as a local pause.
    package var pauseMin: Duration = .seconds(1)

    package init() {}

    /// The least time that a suspect has in a ring of `nodes`.
    func suspicionMin(nodes: Int) -> Duration {
        let doublings = max(Logarithm.base2Milli(nodes) - Logarithm.base2Milli(10), 0)
        return suspicionMin + suspicionGrowth * doublings / 1_000
    }
}
