/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences are Torc's.
extension CommandPage {
    private static let ofSubscribers = "pubsub noscript loading stale"
    private static let ofChannels = "pubsub loading stale"

    static let channels: [CommandPage] = pages(
        of: .pubsub,
        [
            .init("subscribe", -2, "2.0.0", flags: ofSubscribers, cost: "O(N)", takes: "channel...", "Listens to channels."),
            .init(
                "psubscribe", -2, "2.0.0", flags: ofSubscribers, cost: "O(N)", takes: "pattern...",
                "Listens to all channels that match."),
            .init(
                "ssubscribe", -2, "7.0.0", flags: ofSubscribers, keys: [.all("not_key")], cost: "O(N)", takes: "shardchannel...",
                "Listens to sharded channels."),
            .init("unsubscribe", -1, "2.0.0", flags: ofSubscribers, cost: "O(N)", takes: "[channel...]", "Takes SUBSCRIBE back."),
            .init(
                "punsubscribe", -1, "2.0.0", flags: ofSubscribers, cost: "O(N)", takes: "[pattern:pattern...]",
                "Takes PSUBSCRIBE back."),
            .init(
                "sunsubscribe", -1, "7.0.0", flags: ofSubscribers, keys: [.all("not_key")], cost: "O(N)",
                takes: "[shardchannel...]", "Takes SSUBSCRIBE back."),
            .init(
                "publish", 3, "2.0.0", flags: ofChannels + " fast", cost: "O(N)", takes: "channel message",
                "Tells all who listen to a channel, at whatever node."),
            .init(
                "spublish", 3, "7.0.0", flags: ofChannels + " fast", keys: [.one("not_key")], cost: "O(N)",
                takes: "shardchannel message", "Tells all who listen to a sharded channel, at whatever node."),
            .init(
                "pubsub", -2, "2.8.0", "Who listens in the ring.",
                beneath: [
                    .init(
                        "channels", -2, "2.8.0", flags: ofChannels, cost: "O(N)", takes: "[pattern:pattern]",
                        "The channels that have subscribers."),
                    .init("help", 2, "6.2.0", flags: "loading stale", "Lists what is beneath it."),
                    .init("numpat", 2, "2.8.0", flags: ofChannels, cost: "O(N)", "How many patterns have subscribers."),
                    .init(
                        "numsub", -2, "2.8.0", flags: ofChannels, cost: "O(N)", takes: "[channel...]",
                        "How many subscribers channels have."),
                    .init(
                        "shardchannels", -2, "7.0.0", flags: ofChannels, cost: "O(N)", takes: "[pattern:pattern]",
                        "The sharded channels that have subscribers."),
                    .init(
                        "shardnumsub", -2, "7.0.0", flags: ofChannels, cost: "O(N)", takes: "[shardchannel...]",
                        "How many subscribers sharded channels have."),
                ]),
        ])
}
