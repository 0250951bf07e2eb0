"""What Torc is to reach, and how a row says whether it has."""

AT_LEAST, AT_MOST = '≥', '≤'

# The reference ring, beside Valkey with two asynchronous replicas.
REFERENCE_PIPELINED = 1.0  # requests a second at a pipeline of 16 ÷ appendfsync everysec
REFERENCE_CPU = 1.5        # processor time of such a write, background work included
REFERENCE_LOOP = 1.0       # processor time of the leader's loop ÷ that of the primary's main thread
REFERENCE_ALWAYS = 1.0     # requests a second of 50 connections ÷ appendfsync always
REFERENCE_EVERYSEC = 0.7   # the same ÷ appendfsync everysec
REFERENCE_LEASED = 0.9     # GETs a second on one connection to the leader, with read leases
REFERENCE_ASYNC = 0.9      # requests a second at the leader of a database with durability=async
REFERENCE_LATENCY = 1.2    # of a write on one connection ÷ floor.c
CHURN_TAIL = 1.0           # p99.9 at half of the top rate ÷ appendfsync always
CHURN_WRITTEN = 1.0        # bytes that a node writes to its device ÷ appendfsync always
CHURN_MEMORY_MIB = 80.0    # resident, of a node with 12 MB of data
IDLE_PERCENT = 1.0         # of a core, for three idle nodes
RESTART_S = 2.0            # from kill -9 of all nodes until they serve 2 million keys again
ALONE = 1.2                # one node in memory at a pipeline of 16 ÷ the faster of Valkey and Redis 8
# Requests a second, Torc ÷ Redis, by commands in a pipeline.
REDIS_BENCHMARK = {1: 0.97, 16: 1.8, 64: 3.0}
TORC_BENCH = {1: 1.15, 16: 1.8, 64: 3.0}
# The same, Torc ÷ Valkey.
VALKEY = {1: 1.2, 16: 2.2, 64: 3.5}
# Processor time of the server for a request, Torc ÷ Redis.
CPU = {1: 0.90, 16: 0.55, 64: 0.35}
# Durable SET, Torc ÷ Redis with an append-only file.
EVERYSEC = {1: 1.1, 16: 1.8, 64: 2.0}
ALWAYS = {1: 1.0, 16: 1.6, 64: 2.0}
# The JSON protocol ÷ Redis's, both of Torc.
JSON = {1: 0.95, 16: 0.8, 64: 0.6}
# Database 1, scripts, PUBLISH, collections: one node ÷ the faster of Redis and Valkey; three ÷ Redis with two replicas and WAIT 1.
APPLICATIONS = {1: 1.0, 16: 1.2}
APPLICATIONS_REPLICATED = 0.9
TLS = {1: 1.0, 16: 1.2}   # ÷ Redis or Valkey with TLS
SECRET = 0.85             # SET on three nodes with a ring secret ÷ without
REPLICATED_SET = 1.5      # ÷ Redis with two replicas and WAIT 1
REPLICATED_SET_THROUGH_ANY = {1: 0.9, 16: 1.0}
QUORUM_GET = 0.6          # ÷ a GET at one
QUORUM_GET_THROUGH_ANY = 0.5
INCR = 0.9                # ÷ SET
HTTP = 0.83               # ÷ nginx that returns a fixed answer: 1.2 times as long for a request
ETCD = 5.0                # ÷ etcd of three members
BYTES_A_KEY = 153         # key of 16 B, value of 100 B
COLLECTION_BYTES = 1.0    # ÷ Valkey
IDLE_MB = 20
CONNECTIONS = 0.7         # requests a second, 10,000 connections ÷ 50
KEYS = 1.5                # processor time of a request, 10⁷ keys ÷ 10³
START_S = {'stop': 1.5, 'kill': 3.0}
PING_MS = 2.0             # p99.99, beyond what an idle node shows
TARGETS_MS = 150          # the table of 1,000 members
COLD_GET = 3.0            # processor time of a GET that finds its entry on disk only ÷ RocksDB's own


def reached(sign, goal, value):
    """None where there is no value, or no goal: such rows are for comparison."""
    if value is None or goal is None: return None
    return value >= goal if sign == AT_LEAST else value <= goal
