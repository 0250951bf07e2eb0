extension Startup {
    func checkLayout() throws(StartError) {
        if options.layout == .single, options.sharding == .never {
            throw StartError(
                "-sharding never already keeps database 0 in one log: leave -db0 single out",
                code: StartError.badUsage)
        }
        guard options.layout == .single, options.redisCluster else { return }
        throw StartError(
            "-redis-cluster needs -db0 sharded: with -db0 single the ring answers as one Redis, not as a cluster",
            code: StartError.badUsage)
    }
}
