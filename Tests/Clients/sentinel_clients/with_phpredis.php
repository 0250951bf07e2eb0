<?php
// phpredis. Its RedisSentinel talks to one sentinel, so the application goes through the list.
function connect(): Redis {
    foreach (explode(' ', getenv('SENTINELS')) as $port) {
        try {
            $master = (new RedisSentinel('127.0.0.1', (int) $port, 0.5, null, 0, 0.5))->getMasterAddrByName('mymaster');
            if (!$master) continue;
            $redis = new Redis();
            $redis->connect($master[0], (int) $master[1], 0.5, null, 0, 0.5);
            if ($redis->select((int) getenv('DATABASE'))) return $redis;
        } catch (RedisException) {
        }
    }
    throw new RedisException('no sentinel names a master');
}

for ($number = 0, $redis = null; ; $number++) {
    try {
        $redis ??= connect();
        if ($redis->set("done:phpredis:$number", 1)) printf("%d %f\n", $number, microtime(true));
    } catch (RedisException) {
        $redis = null;
    }
    usleep(20000);
}
