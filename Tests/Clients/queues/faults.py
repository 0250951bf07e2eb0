"""What is done to a store. Each fault hits one server, for so many seconds."""
import itertools
import random
import signal
import time


def kill_leader(store, seconds): store.restart(_killed(store.leader(), seconds))


def kill_follower(store, seconds): store.restart(_killed(store.follower(), seconds))


def replace_leader(store, seconds): store.replace(_killed(store.leader(), seconds))


def pause_leader(store, seconds):
    process = store.leader().process
    process.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    process.send_signal(signal.SIGCONT)


def _killed(server, seconds):
    server.end()
    time.sleep(seconds)
    return server


def plan(count, seed, seconds=(3, 6)):
    """Faults with their lengths: by default long enough for a failover, and on both sides of redis-py's timeout of five seconds."""
    choice, kinds = random.Random(seed), [kill_leader, pause_leader, replace_leader, kill_follower]
    return [(fault, choice.uniform(*seconds)) for fault in itertools.islice(itertools.cycle(kinds), count)]
