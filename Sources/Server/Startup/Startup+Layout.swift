extension Startup {
    func checkLayout() throws(StartError) {
        guard options.layout == .single, options.redisCluster else { return }
        throw StartError(
            "-redis-cluster needs -db0 sharded: with -db0 single the ring answers as one Redis, not as a cluster",
            code: StartError.badUsage)
    }
}
