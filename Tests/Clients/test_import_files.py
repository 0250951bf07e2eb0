"""torc import of files as people keep them. The oracle is a Redis or Valkey that loads the same files."""
import gzip
import random
import shutil
import subprocess
from pathlib import Path

import processes
import settings
from processes import until
from test_import import LIBRARY, WRITES, Case, connect, contents, fill, rdb
from wire import encode

FUTURE = 4_000_000_000_000
MORE_WRITES = [
    'LSET list-large $ x', 'HDEL hash-large $', 'ZINCRBY zset-large 1 $', 'COPY set-large s# REPLACE', 'SETBIT bits $ 1',
    'SORT numbers-small BY text* GET text* STORE l#', 'XADD stream-large MAXLEN ~ 10 LIMIT 100 * f $', 'XACK stream-large workers 2-1',
    'GEOADD places $ $ p#', 'RENAMENX text$ text$', 'MOVE text$ 3', 'HSETEX fields EX 3600 FIELDS 1 f# $', 'HINCRBYFLOAT fields f# 0.5',
    'HPERSIST fields FIELDS 1 f#', 'MSETEX 1 a# $ EX 3600', 'INCREX n# EX 3600', 'XADD ids KEEPREF IDMP p $ * f $', 'SETEX a# 3600 $']


def aof(*lines): return b''.join(encode(line.encode().split()) for line in lines)
def zstd(data, *flags): return subprocess.run(['zstd', *flags], input=data, capture_output=True, check=True).stdout
def string(data): return b'\x80' + len(data).to_bytes(4, 'big') + data


class FileCase(Case):
    def write(self, name, data):
        path = Path(self.folder, name)
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(data)
        return path

    def strings(self): return {key.decode(): value.decode() for (_, key), (_, value, _) in contents(self.node, [0]).items()}

    def assert_loads_as_in_redis(self, data, name='debian'):
        text = self.torc('import', self.write('appendonly.aof', data), '-flush')
        folder = processes.folder('oracle')
        Path(folder, 'appendonly.aof').write_bytes(data)
        self.assert_same(self.source('--dir', folder, '--appendonly', 'yes', name=name))
        return text


class AppendOnlyFiles(FileCase):
    def test_the_folder_of_each_server_gives_what_that_server_loads(self):
        for name, preamble in ('debian', 'no'), ('redis', 'yes'), ('valkey', 'yes'):
            with self.subTest(name):
                source = self.source('--aof-use-rdb-preamble', preamble, '--aof-timestamp-enabled', 'yes', name=name)
                fill(source, has_field_expiry=name != 'debian')
                source.ask('CONFIG', 'SET', 'appendonly', 'yes')
                until(lambda: b'aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0' in source.ask('INFO')[1], 60, 'the base is written')
                r = random.Random(settings.seed)
                writes = [line for line in WRITES + MORE_WRITES if name != 'debian' or 'fields' not in line]
                with connect(source) as client:
                    for number in range(5):
                        pipeline = client.pipeline(transaction=False)
                        for line in r.choices(writes, k=400) + ['SWAPDB 0 3', f'SELECT {3 * (number // 3)}']:
                            pipeline.execute_command(*(word.replace('#', str(r.randrange(8))).replace('$', str(r.randrange(50))) for word in line.split()))
                        pipeline.execute(raise_on_error=False)
                source.ask('FUNCTION', 'LOAD', 'REPLACE', LIBRARY.replace('42', '43'))
                source.ask('CONFIG', 'SET', 'appendonly', 'no')
                self.torc('import', Path(source.folder, 'appendonlydir'), '-flush')
                self.assertIn('no differences', self.torc('import', source.folder, '-verify'))
                self.assert_same(self.source('--dir', source.folder, '--appendonly', 'yes', name=name))
                self.assertEqual(self.node.ask('FCALL', 'answer', 0), (':', b'43'))

    def test_nothing_expires_during_the_replay(self):
        expired = b'\xfc' + (5000).to_bytes(8, 'little')
        base = rdb(expired + b'\x00\x07renewed\x011', expired + b'\x00\x04gone\x011')
        self.assert_loads_as_in_redis(base + aof(
            'INCR renewed', f'PEXPIREAT renewed {FUTURE}', 'INCR gone', 'SET limit 0 PXAT 5000', 'INCR limit',
            'RPUSH from a b', 'PEXPIREAT from 5000', 'LMOVE from to LEFT LEFT', 'SET kept 1 PXAT 5000', 'EXPIRE kept 100', 'PERSIST kept',
            *(line.replace('#', key) for key in 'st' for line in ('XADD # 1-1 f v', 'PEXPIREAT # 5000', 'XADD # 2-1 f v')), 'PERSIST s',
            'HSET fields a 1 b 1', 'HPEXPIREAT fields 5000 FIELDS 2 a b', 'HINCRBY fields a 1', 'HINCRBY fields b 1',
            f'HPEXPIREAT fields {FUTURE} FIELDS 1 a'), 'valkey')
        self.assertEqual({key for _, key in contents(self.node, [0])}, {b'renewed', b'to', b'kept', b's', b'fields'})
        self.torc('import', '-', '-flush', input=aof('SETEX a 7200 1', 'SET b 1 EX 7200', 'SET c 1', 'PEXPIRE c 7200000'))
        for key in 'abc': self.assertIn(int(self.node.ask('TTL', key)[1]), range(1, 7201))

    def test_a_torn_tail_is_left_out_and_corruption_is_refused(self):
        whole, tail = rdb(b'\x00\x03old\x011') + aof('SET b 1', 'FLUSHALL', 'SET a 1'), aof('MULTI', 'INCR a', 'EXEC')
        for cut in 1, 10, len(tail) - len(aof('EXEC')), len(tail) - 1:
            self.assertIn(f'incomplete command or transaction ({cut} byte', self.assert_loads_as_in_redis(whole + tail[:cut]))
        for rest in bytes(100), b'*0\r\n', b'*\n', b'*1\r\n$-5\r\n', tail.replace(b'$4', b'$3'):
            self.assertIn('redis-check-aof', self.torc('import', self.write('bad.aof', whole + rest), '-flush', code=2))
        self.assertEqual(self.strings(), {'a': '1'})

    def test_an_empty_base_file_is_refused(self):
        self.write('a.1.base.rdb', b'')
        self.write('a.1.incr.aof', aof('SET a 1'))
        manifest = self.write('a.manifest', b'file a.1.base.rdb seq 1 type b\nfile a.1.incr.aof seq 1 type i\n')
        self.assertIn('copy it again', self.torc('import', manifest, '-flush', code=2))

    def test_one_part_is_never_taken_for_the_whole(self):
        base = self.write('aof/my app.2.base.rdb', rdb(b'\xfa\x08aof-base\xc0\x01', b'\x00\x01a\x011'))
        first = self.write('aof/my app.2.incr.aof', aof('INCR a', 'SELECT 3'))
        self.write('aof/my app.3.incr.aof.gz', gzip.compress(aof('INCR a')))
        manifest = self.write('aof/my app.manifest', b'file "my app.2.base.rdb" seq 2 type b\nfile gone seq 1 type h\n'
                              b'file "my app.2.incr.aof" seq 2 type i startoffset 0\n# comment\ntype i seq 3 file "my app.3.incr.aof"\n')
        for path in base, first, manifest, self.folder:
            self.torc('import', path, '-flush')
            self.assertEqual(self.strings(), {'a': '3'})
        renamed = shutil.copy(base, Path(self.folder, 'dump.rdb'))
        self.assertIn('only one part', self.torc('import', renamed, '-flush', code=2))
        self.assertIn('several sources (aof, dump.rdb)', self.torc('import', self.folder, '-flush', code=2))
        first.write_bytes(aof('INCR a')[:-1])
        self.assertIn("not the AOF's last file", self.torc('import', manifest, '-flush', code=2))
        first.unlink()
        self.assertIn('2.incr.aof, which is missing', self.torc('import', base, '-flush', code=2))
        manifest.unlink()
        self.assertIn('no manifest', self.torc('import', base.parent, '-flush', code=2))
        self.assertIn('only one part', self.torc('import', base, '-flush', code=2))
        self.assertEqual(self.strings(), {'a': '3'})
        self.torc('import', base, '-flush', '-alone')
        self.assertEqual(self.strings(), {'a': '1'})

    def test_keys_of_commands_that_cannot_be_replayed_are_named(self):
        path = self.write('appendonly.aof', aof('JSON.SET doc $ 1', 'RENAME doc moved', 'JSON.SET gone $ 1', 'DEL gone', 'JSON.SET a $ 1', 'SET a 1',
                                                'SADD set x', 'BF.ADD set x', 'SUNIONSTORE derived set'))
        text = self.torc('import', path, code=2)
        for words in '3 keys cannot', '"moved"', '"set"', '"derived"', 'JSON.SET': self.assertIn(words, text)
        self.assert_empty()
        self.torc('import', path, '-skip-unsupported')
        self.assertEqual(self.strings(), {'a': '1'})

    def test_a_command_whose_effect_is_unknown_ends_the_import(self):
        for line in 'LMOVEM a b LEFT RIGHT', 'TRIMSLOTS RANGES 1 0 16383', 'FT._CREATEIFNX index SCHEMA f TEXT', 'JSON.MSET c $ 1 b $ 1':
            path = self.write('appendonly.aof', aof('RPUSH a 1', 'RPUSH b 2', line, 'DEL a c RANGES index'))
            self.assertRegex(self.torc('import', path, '-skip-unsupported', code=2), f'(?i){line.split()[0]}.*BGREWRITEAOF')
            self.assert_empty()


class Dumps(FileCase):
    def test_the_dumps_of_redis_cli_go_in(self):
        for name, checksum, diskless in ('debian', 'yes', 'yes'), ('debian', 'no', 'no'), ('redis', 'no', 'yes'), ('valkey', 'yes', 'yes'):
            source = self.source('--rdbchecksum', checksum, '--repl-diskless-sync', diskless, name=name)
            source.ask('SET', 'server', name + checksum)
            source.ask('FUNCTION', 'LOAD', LIBRARY)
            for flag, keys in ('--rdb', '1 key'), ('--functions-rdb', '0 keys'):
                with self.subTest(name=name, checksum=checksum, flag=flag):
                    dump = subprocess.run(['redis-cli', '-p', str(source.port), flag, '-'], capture_output=True, timeout=60, check=True).stdout
                    text = self.torc('import', '-', '-flush', input=dump)
                    self.assertRegex(text, f'imported {keys} .* and 1 library')
                    self.assertNotIn('after its end', text)
                    self.assert_same(source)

    def test_gzip_and_zstd_are_unpacked(self):
        data = rdb(b'\x00\x01a\x011') + encode([b'SET', b'b', random.Random(1).randbytes(1_200_000) + bytes(3 << 20)]) + aof('DEL b', 'INCR a')
        skippable = b'\x50\x2a\x4d\x18\x01\x00\x00\x00x'
        for packed in (gzip.compress(data), gzip.compress(data[:99]) + gzip.compress(data[99:]) + bytes(9), zstd(data, '--long=28'),
                       skippable + zstd(data[:99]) + zstd(data[99:])):
            self.node.ask('DEL', 'a')
            self.torc('import', self.file(packed))
            self.assertIn('ends too early', self.torc('import', '/dev/stdin', '-flush', input=packed[:-12], code=2))
            self.assertIn('is corrupt', self.torc('import', '-', '-flush', input=packed[:5000] + b'oops' + packed[5004:], code=2))
            self.assertEqual(self.strings(), {'a': '2'})
        archive = shutil.make_archive(f'{processes.folder("tar")}/data', 'gztar', self.folder)
        self.assertIn('packed with tar', self.torc('import', archive, code=2))

    def test_what_redis_skips_is_skipped(self):
        path = self.file(rdb(b'\xfc' + bytes(8) + b'\x02\x05empty\x00', b'\x00\x01a\x011') + b'\n')
        self.assertIn('1 byte after its end', self.torc('import', path))
        self.assert_same(self.source('--dir', self.folder))

    def test_arrays_can_be_left_out(self):
        source = self.source(name='redis')
        for line in f'ARSET one 3 short 5 1.5 {"long" * 9}', 'ARINSERT two x', 'SET a 1', 'SAVE': source.ask(*line.split())
        self.assertEqual(self.torc('import', source.folder, '-skip-unsupported').count('does not support arrays'), 2)
        self.assertEqual(self.strings(), {'a': '1'})

    def test_hashes_with_a_template_go_in(self):
        listpack = b'\x0d\x00\x00\x00\x03\x00\x07\x01\x01\x01\x02\x01\xff'
        self.torc('import', self.file(rdb(b'\xf2\x07\x02\x01a\x01b', b'\x20\x01x\x07\x011\x012', b'\x1e\x01y' + string(listpack),
                                          b'\x1f\x01z\x01\x02\x01a\x01b\x011\x012')))
        self.assertEqual(list(contents(self.node, [0]).values()), [(b'hash', [(b'a', b'1'), (b'b', b'2')], -1)] * 3)


class Flushing(FileCase):
    KEYS = b'\x00\x05app:a' + string(bytes(5000)) + b'\xfe\x03\x02\x05app:b\x01\x01x'

    def assert_refused(self, records, words, *login):
        with self.subTest(words):
            self.node.ask('SET', 'last', 'copy')
            text = self.torc(*login, 'import', self.file(rdb(records)), '-flush', code=2)
            self.assertEqual(self.node.ask('GET', 'last'), ('$', b'copy'))
            self.assertIn(words, text)

    def test_nothing_is_deleted_for_data_that_the_ring_would_refuse(self):
        self.node.ask('FUNCTION', 'LOAD', LIBRARY.replace('name=lib', 'name=other'))
        self.assert_refused(b'\xf5' + string(LIBRARY.encode()) + self.KEYS, 'answer already exists')
        self.assert_refused(b'\xf5' + string(b'#!js name=lib\n') + self.KEYS, '#!js')
        self.assert_refused(self.KEYS + b'\x02\x01s\x02\x01x\x01x', 'duplicate')
        self.addCleanup(self.node.ask, 'CONFIG', 'SET', 'maxmemory', 0)
        self.node.ask('CONFIG', 'SET', 'maxmemory', 4000)
        self.assert_refused(self.KEYS, 'RING maxmemory=')

    def test_nothing_is_deleted_for_a_user_who_could_not_finish(self):
        password = self.write('password', b'any\n')
        password.chmod(0o600)
        login, records = ['-user', 'mover', '-password-file', password], b'\xf5' + string(LIBRARY.encode()) + self.KEYS
        self.addCleanup(self.node.ask, 'ACL', 'DELUSER', 'mover')
        for rules, words in [('~* -restore', "'restore'"), ('~* -function', "'function|load'"), ('~* -select +select|0', "'select'"),
                             ('~app:a', '"app:b"')]:
            self.node.ask('ACL', 'SETUSER', 'mover', 'reset', 'on', 'nopass', '+@all', *rules.split())
            self.assert_refused(records, words, *login)
        self.node.ask('ACL', 'SETUSER', 'mover', '~app:*')
        self.torc(*login, 'import', self.file(rdb(records)), '-flush', '-dry-run')
        self.assertEqual(list(contents(self.node, (0, 3))), [(0, b'last')])
        self.torc(*login, 'import', self.file(rdb(records)), '-flush')
        self.assertEqual(list(contents(self.node, (0, 3))), [(0, b'app:a'), (1, b'app:b')])
