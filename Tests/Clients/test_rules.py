"""The rules of ACL SETUSER: generated users and commands, allowed and denied as by redis-server."""
import random
import re
import unittest

import settings
from processes import Redis, Ring, newer_oracle
from wire import Errand, Link, encode, exchange, tree

NAMES = ['a', 'a1', 'ab', 'b', 'b1', 'c:1', 'a*']
PATTERNS = ['a*', 'b*', 'a', '?1', '[ab]', '[^a]*', '*1', 'c:*', r'a\*', '*']
# K stands for a key or a channel. None of them waits, or changes the connection for good.
RUN = '''get K|set K 1|set K 1 get|set K get|incr K|append K 1|strlen K|getdel K|getex K|mget K K|mset K 1 K 1|del K K|exists K K|ttl K
|type K|rename K K|copy K K|expire K 100|lpush K 1|lpop K|llen K|lmove K K left left|lmpop 2 K K left|sadd K 1|sinterstore K K K
|sintercard 2 K K|smove K K 1|zadd K 1 m|zunionstore K 2 K K|zrangestore K K 0 1|hset K f 1|hgetall K|xread streams K K 0 0
|xreadgroup group streams streams streams K >|xinfo stream K|xgroup create K g $|object encoding K|bitop and K K|pfmerge K K
|bitfield K get u8 0|bitfield K set u8 0 1|georadius K 0 0 1 m store K|sort K store K|sort K store K store K|sort K by w*|sort K get #
|sort K by nosort|sort_ro K get w*|lcs K K|publish K m|spublish K m|eval return 1 K|eval_ro return 1 K|ping|echo a|echo B|select 1
|config get save|client id|acl whoami|dbsize|keys *'''.replace('\n', '').split('|')
ONLY_DRY = ['subscribe K K', 'psubscribe K', 'ssubscribe K', 'unsubscribe K', 'blpop K K 0', 'watch K', 'auth a', 'get', 'config x', 'x']
BAD = ['x', '+x', '+@x', '+config|x', '-echo|a', '+echo|', '+config|get|a', '%X~a', '%~a', '~a b', '&a b', '(+get', '(on)', '#1', '']
DENIED = re.compile(rb"-(NOPERM[^\r]*|EXECABORT[^\r]*|ERR ACL failure in script[^\r]*|ERR \w+ option of SORT denied)")


def replies(link, commands):
    return exchange([Errand(link, [b''.join(encode([word.encode() for word in words]) for words in commands)], len(commands))])[0]


def texts(reply): return sorted(item[1].decode() for item in reply[1])


class Rules(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        ring = Ring(settings.binaries, 1)
        cls.servers = [ring.nodes[0], Redis(program=newer_oracle('redis-7.2'))]
        cls.addClassCleanup(ring.close)
        cls.addClassCleanup(cls.servers[1].end)
        cls.categories = texts(cls.servers[1].ask('ACL', 'CAT'))
        cls.commands = sorted(set.intersection(*(set(texts(server.ask('COMMAND', 'LIST'))) for server in cls.servers)))

    def setUp(self):
        self.random, self.admins = random.Random(settings.seed), self.links()

    def links(self):
        links = [Link(server.address) for server in self.servers]
        for link in links: self.addCleanup(link.close)
        return links

    def same(self, links, commands, rules=None, view=lambda reply: reply):
        ours, theirs = [replies(link, commands) for link in links]
        for command, one, other in zip(commands, ours, theirs): self.assertEqual(view(one), view(other), f'{command} by {rules}')
        return ours

    def selector(self):
        pick = self.random.choice
        kinds = [lambda: pick('++-') + '@' + pick(self.categories), lambda: pick('+-') + pick(RUN).split()[0].upper(),
                 lambda: pick(['~', '%R~', '%W~', '%rw~']) + pick(PATTERNS), lambda: '&' + pick(PATTERNS),
                 lambda: pick(['+echo|A', '+echo|b', '+get|a', '+config|get', '-config|get', '-xinfo|stream', '+client|id', '-shutdown']),
                 lambda: pick(['allkeys', 'resetkeys', 'allchannels', 'resetchannels', 'allcommands', 'nocommands'])]
        return pick([[], ['+@all']]) + [kind() for kind in self.random.choices(kinds, [3, 3, 5, 2, 2, 1], k=self.random.randrange(9))]

    def rules(self):
        rules = self.selector()
        for _ in range(self.random.choice([0, 0, 1, 2])):
            text = f'({" ".join(self.selector())})'
            rules += self.random.choice([[text], text.split()])
        if self.random.random() < 0.1: rules.append(self.random.choice([*BAD, 'clearselectors']))
        return rules

    def command(self, forms): return [self.random.choice(NAMES) if word == 'K' else word for word in self.random.choice(forms).split()]

    def test_dry_runs_of_generated_users_and_of_their_listed_copies(self):
        for _ in range(settings.amount(400, 4000)):
            rules = [self.rules(), self.rules()[:2]]
            self.same(self.admins, [['acl', 'setuser', 'u', *part] for part in [['reset'], *rules]], rules)
            commands = [self.command(RUN + ONLY_DRY) for _ in range(25)]
            verdicts = self.same(self.admins, [['acl', 'dryrun', 'u', *words] for words in commands], rules)
            line = next(line for line in texts(tree(self.admins[0].ask(b'ACL', b'LIST'))) if line.startswith('user u '))
            again = [['acl', 'setuser', 'c', 'reset', *line.split()[2:]]] + [['acl', 'dryrun', 'c', *words] for words in commands]
            self.assertEqual([reply.replace(b'User c ', b'User u ') for reply in replies(self.admins[0], again)], [b'+OK\r\n', *verdicts], line)

    def test_commands_in_pipelines_transactions_and_scripts(self):
        users, denied = self.links(), 0
        self.same(users, [['acl', 'setuser', 'r', 'on', 'nopass'], ['select', '1'], ['auth', 'r', 'x']])
        inner = [form for form in RUN if not form.startswith(('eval', 'config', 'client', 'acl', 'sort'))]
        for _ in range(settings.amount(200, 2000)):
            rules = self.rules()
            self.same(self.admins, [['acl', 'setuser', 'r', *part] for part in (['reset', 'on', 'nopass'], rules, ['(+eval +multi +exec)'])])
            commands = [self.command(RUN) for _ in range(20)] + [['multi'], self.command(inner), self.command(inner), ['exec']]
            commands += [['eval', 'return redis.call(unpack(ARGV))', '0', *self.command(inner)] for _ in range(4)]
            denied += sum(bool(DENIED.match(reply)) for reply in self.same(users, commands, rules, DENIED.findall))
            self.same(users, [['eval', 'return redis.acl_check_cmd(unpack(ARGV))', '0', *self.command(inner)]], rules)
        self.assertGreater(denied, 1000)

    def test_every_command_by_category_and_by_access_to_keys(self):
        arities = [int(item[1][1][1]) for item in self.servers[1].ask('COMMAND', 'INFO', *self.commands)[1]]
        commands = [(name.split('|') + ['1'] * 9)[:abs(arity)] for name, arity in zip(self.commands, arities)]
        commands[self.commands.index('pfmerge')].append('1')  # without a source Redis checks no key at all
        for rules in [f'~* &* +@{name}' for name in self.categories] + ['+@all', '+@all %R~*', '+@all %W~*']:
            self.same(self.admins, [['acl', 'setuser', 'e', 'reset', *rules.split()]] + [['acl', 'dryrun', 'e', *words] for words in commands],
                      rules)
        self.same(self.admins, [['acl', 'cat', name] for name in self.categories],
                  view=lambda reply: set(texts(tree(reply))) & set(self.commands))

    def test_replies_and_errors(self):
        lines = '''acl cat|acl cat x|acl cat all|acl cat a b|acl genpass 0|acl genpass 4097|acl genpass x|acl log x|acl log 1 2|acl log -1
        |acl deluser default|acl deluser x|acl getuser x|acl getuser default|acl dryrun x get a|acl whoami|acl|acl x|acl setuser
        |acl setuser g reset on nopass ~a %R~b &c +get (%W~d +set)|acl getuser g|client kill user x|client kill user g|acl deluser g g
        |auth x|config set requirepass secret|ping|reset|get a|x|get|multi|exec|hello 3|hello 3 auth default x|auth x|auth x secret
        |auth a b c|auth secret|auth x|acl whoami|acl setuser default nopass'''
        for protocol in '23':
            self.same(self.admins, [['hello', protocol]], view=lambda reply: reply[:2])
            # One at a time: within a pipeline, Redis 7.2 leaves out its reply to a failed login.
            for line in lines.replace('secret', protocol).split('|'): self.same(self.admins, [line.split()])
        self.same(self.admins, [['acl', 'genpass', *bits] for bits in ([], ['1'], ['9'], ['4096'])], view=len)
