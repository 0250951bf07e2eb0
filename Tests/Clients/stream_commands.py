"""Random commands on streams and their groups, as lines of words. No reply depends on a clock, but for times themselves."""
TOP = 2 ** 64 - 1
ODD_IDS = ['0', '0-0', '0-1', '-', '+', '$', '>', '1-', '-1', '1-2-3', '+3', '03-01', '2--0', '3-*', '(', '(-', '(+', '(0-0',
           f'{TOP}', f'{TOP}-{TOP}', f'({TOP}-{TOP}', f'{TOP + 1}', f'4-{TOP}', f'(4-{TOP}', '1' * 130]


def streams(r):
    pick, clock = r.choice, 1
    # Without holes lag is known; long values and names lie outside their pages.
    deletes, size, pad = r.random() < 0.6, pick([1, 1, 300, 5000]), 'x' * pick([0, 0, 0, 3000])

    def maybe(text, chance=0.3): return text if r.random() < chance else ''
    def key(): return pick(['{#}a'] * 6 + ['{#}b'])
    def group(): return pad + pick(['g', 'g', 'g', 'gg', 'f'])
    def consumer(): return pad + pick(['c', 'cc', 'b'])
    def count(): return pick([1, 1, 2, 2, 3, 5, 20, 100, 0, -1])
    def one(): return pick(ODD_IDS) if r.random() < 0.04 else f'{r.randint(0, clock + 1)}{maybe(f"-{r.randrange(2)}")}'
    def some(): return ' '.join(one() for _ in range(r.randint(1, 4)))
    def bound(end): return pick([end, end, one(), '(' + one()])
    def idle(): return pick([0, 0, -1, 500_000])
    def read(): return maybe(f'ENTRIESREAD {pick([count(), -2])}', 0.2)
    def trim(): return pick([f'MAXLEN {maybe("=")} {count()}', f'MINID {one()}']) + maybe(f' LIMIT {count()}', 0.05)

    def add():
        nonlocal clock
        clock += r.randrange(2)
        fields = ' '.join(f'f{n} {"v" * r.randint(1, size)}' for n in range(r.randint(1, 3)))
        return f'XADD {key()} {maybe("NOMKSTREAM", 0.1)} {maybe(trim(), 0.04)} {pick([f"{clock}-*"] * 9 + [one()])} {fields}'

    def sources(special):
        ids = [pick([special, special, special, '0', one()]) for _ in range(pick([1, 1, 2]))]
        ids = [special if id == '+' else id for id in ids]  # Redis 7.0 has no +; later_commands.py has it
        return f'{maybe(f"COUNT {count()}", 0.7)} STREAMS {" ".join(key() for _ in ids)} {" ".join(ids)}'

    makers = [
        (25, add),
        (1, lambda: f'XLEN {key()}'),
        (3, lambda: f'XRANGE {key()} {bound("-")} {bound("+")} {maybe(f"COUNT {count()}")}'),
        (3, lambda: f'XREVRANGE {key()} {bound("+")} {bound("-")} {maybe(f"COUNT {count()}")}'),
        (4 * deletes, lambda: f'XDEL {key()} {some()}'),
        (1, lambda: f'XTRIM {key()} {trim()}'),
        (1, lambda: f'XSETID {key()} {pick([one(), clock + 1])} {maybe(f"ENTRIESADDED {count()}")} {maybe("MAXDELETEDID " + one())}'),
        (3, lambda: f'XREAD {sources("$")}'),
        (14, lambda: f'XREADGROUP GROUP {group()} {consumer()} {maybe("NOACK", 0.1)} {sources(">")}'),
        (4, lambda: f'XACK {key()} {group()} {some()}'),
        (5, lambda: f'XCLAIM {key()} {group()} {consumer()} {idle()} {some()} ' + ' '.join(r.sample(
            ['FORCE', 'JUSTID', 'IDLE 1000000', 'TIME 5', 'TIME -1', f'RETRYCOUNT {count()}', f'LASTID {one()}'], r.randrange(4)))),
        (4, lambda: f'XAUTOCLAIM {key()} {group()} {consumer()} {idle()} {bound("-")} {maybe(f"COUNT {count()}", 0.7)} {maybe("JUSTID")}'),
        (2, lambda: f'XPENDING {key()} {group()}'),
        (4, lambda: f'XPENDING {key()} {group()} {maybe(f"IDLE {idle()}")} {bound("-")} {bound("+")} {count()} {maybe(consumer())}'),
        (5, lambda: f'XGROUP CREATE {key()} {group()} {pick(["$", "0", one()])} {maybe("MKSTREAM")} {read()}'),
        (2, lambda: f'XGROUP SETID {key()} {group()} {pick(["$", "0", one()])} {read()}'),
        (0.5, lambda: f'XGROUP DESTROY {key()} {group()}'),
        (2, lambda: f'XGROUP {pick(["CREATECONSUMER", "DELCONSUMER"])} {key()} {group()} {consumer()}'),
        (4, lambda: f'XINFO GROUPS {key()}'),
        (2, lambda: f'XINFO CONSUMERS {key()} {group()}'),
        (3, lambda: f'XINFO STREAM {key()} {pick(["", "FULL", f"FULL COUNT {count()}"])}'),
        (0.2, lambda: f'DEL {key()}'),
    ]
    weights = [weight for weight, _ in makers]
    while True: yield r.choices(makers, weights)[0][1]()
