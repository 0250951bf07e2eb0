"""A cache in database 1 takes ten times its maxmemory of writes, beside a job queue in database 2, while their leaders are killed."""
import collections
import concurrent.futures
import itertools
import random
import threading
import time

from processes import until
from wire import tree

from .client import NULL, OK, Client, bring_back, database, is_failure, kill_leader, status

CACHE, QUEUE = 1, 2
VALUE_BYTES, PIPELINE = 1000, 50
MIB = 1 << 20

Sample = collections.namedtuple('Sample', 'at cache memory disk')


class Proof:
    def __init__(self, ring, maxmemory, seconds, kills):
        self.ring, self.maxmemory, self.seconds, self.kills = ring, maxmemory, seconds, kills
        self.is_over, self.begin = threading.Event(), time.monotonic()
        self.written, self.refused, self.interrupted = 0, 0, 0
        self.pushed, self.taken, self.samples = set(), collections.Counter(), []
        self.final_bytes = None

    def elapsed(self): return time.monotonic() - self.begin

    def run(self):
        self.ring.order('RING', f'db{CACHE}.maxmemory={self.maxmemory}', f'db{CACHE}.maxmemory-policy=allkeys-lru', f'db{QUEUE}.maxmemory=0')
        self.begin = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(4) as threads:
            tasks = [threads.submit(task) for task in (self.fill, self.produce, self.consume, self.watch)]
            try:
                self.kill_leaders()
                tasks[0].result()
            finally:
                self.is_over.set()
            for task in tasks: task.result()
        for name in ('jobs', 'active'):
            self.taken.update(int(job) for _, job in tree(Client(self.ring.nodes, QUEUE).insist([('LRANGE', name, 0, -1)])[0])[1])
        self.final_bytes = until(lambda: (size := database(self.ring, CACHE)['bytes']) <= self.maxmemory and size, 30, 'the cache is in its bound')
        return self

    def kill_leaders(self):
        for kill in range(self.kills):
            time.sleep(max(0, self.seconds * (kill + 0.5) / self.kills - self.elapsed()))
            node = kill_leader(self.ring, (CACHE, QUEUE)[kill % 2])
            time.sleep(min(5, self.seconds / self.kills / 4))
            bring_back(self.ring, node)

    def fill(self):
        """New keys without a ttl, as Rails' cache writes them, evenly over the time. The values do not compress."""
        client, draws, numbers, total = Client(self.ring.nodes, CACHE), random.Random(1), itertools.count(), 10 * self.maxmemory
        while self.written < total and not self.is_over.is_set():
            time.sleep(max(0, self.seconds * self.written / total - self.elapsed()))
            for reply in client.send([('SET', f'page:{next(numbers)}', draws.randbytes(VALUE_BYTES)) for _ in range(PIPELINE)]):
                if reply == OK: self.written += VALUE_BYTES
                elif reply.startswith(b'-OOM'): self.refused += 1
                else: self.interrupted += 1
            if self.refused: return

    def produce(self):
        client = Client(self.ring.nodes, QUEUE)
        for job in itertools.count():
            if self.is_over.wait(0.005): return
            if not is_failure(client.ask('RPUSH', 'jobs', job)): self.pushed.add(job)

    def consume(self):
        """A job whose LMOVE got no reply stays in `active`, where it is found at the end."""
        client = Client(self.ring.nodes, QUEUE)
        while not self.is_over.is_set():
            reply = client.ask('BLMOVE', 'jobs', 'active', 'LEFT', 'RIGHT', 0.2)
            if is_failure(reply) or reply in (NULL, b'*-1\r\n'): continue
            self.taken[int(tree(reply)[1])] += 1
            client.insist([('LREM', 'active', 0, tree(reply)[1])])

    def watch(self):
        while not self.is_over.wait(min(1, self.seconds / 30)):
            try: report = status(self.ring)
            except (OSError, ValueError, KeyError, RuntimeError): continue  # its node has just been killed
            cache = next(row['bytes'] for row in report['databases'] if row['number'] == CACHE)
            most = [max(node.get(name) or 0 for node in report['nodes']) for name in ('resident_bytes', 'disk_bytes')]
            self.samples.append(Sample(self.elapsed(), cache, *most))

    def peaks(self, parts):
        """The highest figures in each of so many equal parts of the run."""
        length = self.samples[-1].at / parts
        groups = itertools.groupby(self.samples, lambda sample: min(int(sample.at / length), parts - 1))
        return [Sample(*map(max, zip(*group, strict=True))) for _, group in groups]

    def problems(self):
        found = [f'the cache refused {self.refused} writes'] if self.refused else []
        if lost := self.pushed - self.taken.keys(): found.append(f'{len(lost)} jobs were lost')
        if twice := sum(count > 1 for count in self.taken.values()): found.append(f'{twice} jobs were taken twice')
        if not self.pushed: found.append('the queue took no job')
        if (peak := self.peaks(1)[0].cache) > 1.25 * self.maxmemory: found.append(f'the cache grew to {peak} bytes')
        if self.final_bytes < 0.9 * self.maxmemory: found.append(f'the cache ends with only {self.final_bytes} bytes')
        # The log and RocksDB need some minutes to reach their sizes.
        if self.seconds >= 300:
            _, middle, last = self.peaks(3)
            found += [f'{name} does not level off' for name in ('memory', 'disk') if getattr(last, name) > 1.25 * getattr(middle, name)]
        return found

    def table(self):
        return ['| until | cache | memory of a node | disk of a node |', '|---|---|---|---|'] + [
            f'| {peak.at:.0f} s | {peak.cache / MIB:.1f} MiB | {peak.memory / MIB:.0f} MiB | {peak.disk / MIB:.0f} MiB |' for peak in self.peaks(5)] + [
            '', f'{self.written / MIB:,.0f} MiB were written into a maxmemory of {self.maxmemory / MIB:g} MiB, with {self.kills} kills. '
            f'{self.refused} writes were refused, and {self.interrupted} met a kill. '
            f'Of {len(self.pushed):,} acknowledged jobs {len(self.pushed - self.taken.keys())} were lost.']
