"""Backups that can be trusted: encrypted, in S3, verified, kept after a mistake, and restored into a ring that is in use."""

import collections
import contextlib
import json
import os
import pathlib
import random
import re
import socket
import ssl
import subprocess
import unittest

import redis

import settings
from processes import HOST, Ring, folder, free_ports
from relay import Relay
from seaweed import ACCESS_KEY, SECRET_KEY, FaultyProxy, Seaweed


@unittest.skipUnless(settings.target == "torc", "redis-server has no such backups")
class Base(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ring = Ring(settings.binaries, 3, storage="rocksdb")
        cls.addClassCleanup(cls.ring.close)

    def setUp(self):
        self.folder = pathlib.Path(folder("torc-stores."))
        self.variables = {"HOME": str(self.folder), "SWIFT_BACKTRACE": "enable=no"}
        self.zero, self.one = (self.enterContext(redis.Redis(*self.ring.nodes[1].address, db=db, socket_timeout=120)) for db in (0, 1))
        self.zero.flushall()
        self.torc("secret", "new", "key")

    def torc(self, *words, code=0, data=None, **variables):
        """Returns its output and errors."""
        command = [os.path.join(settings.binaries, "torc"), "-server", f"{HOST}:{self.ring.nodes[0].port}", *map(str, words)]
        done = subprocess.run(command, cwd=self.folder, env=self.variables | variables, input=data or b"", capture_output=True, timeout=300)
        text = (done.stdout + done.stderr).decode(errors="replace")
        if code is not None:
            self.assertEqual(done.returncode, code, text)
        for secret in ACCESS_KEY, SECRET_KEY, (self.folder / "key").read_text().strip():
            self.assertNotIn(secret, text)
        return text

    def finding(self, *flags):
        report = json.loads(self.torc("-json", "doctor", *flags, code=None))
        return next((item["level"], item["text"]) for item in report["findings"] if item["check"] == "backup")

    def fill(self, count, size):
        draw = random.Random(settings.seed)
        values = {f"key:{number}".encode(): draw.randbytes(size) for number in range(count)}
        for key, value in values.items():
            self.zero.set(key, value)
        return values

    def content(self, client=None):
        client = client or self.zero
        return {key: client.get(key) for key in client.keys()}


class Tunnel(Relay):
    """A way to one node, behind which the port `real` appears as `shown`."""

    def __init__(self, target, real, shown):
        self.real, self.shown = (f"{HOST}:{port}".encode() for port in (real, shown))
        super().__init__(free_ports(1)[0], target)

    async def pump(self, reader, writer, record):
        with contextlib.suppress(OSError), contextlib.closing(writer):
            while piece := await reader.read(1 << 16):
                record += piece
                writer.write(piece.replace(self.real, self.shown))


class Files(Base):
    def test_an_encrypted_chain_needs_its_keys_and_shows_nothing(self):
        values = self.fill(20, 10_000)
        size = json.loads(self.torc("-json", "backup", "full", "-key-file", "key"))["file_bytes"]
        sealed = (self.folder / "full").read_bytes()
        self.assertEqual(len(sealed), size)
        self.assertNotIn(values[b"key:3"][:32], sealed)
        self.torc("secret", "new", "next")
        (self.folder / "both").write_text((self.folder / "next").read_text() + (self.folder / "key").read_text())
        self.zero.set("later", 1)
        self.torc("backup", "newer", "-since", "full", TORC_BACKUP_KEY_FILE="both")
        self.assertIn("newer is intact: 21 keys", self.torc("verify", "full", "newer", "-key-file", "both"))
        self.assertIn("name it with -key-file", self.finding("-backups", ".")[1])
        self.assertEqual(self.finding("-backups", ".", "-key-file", "both")[0], "ok")
        self.zero.set("mine", 1)
        self.assertIn("name it with -key-file", self.torc("restore", "full", "-flush", code=2))
        self.assertIn("newer is encrypted with the key", self.torc("restore", "full", "newer", "-flush", "-key-file", "key", code=2))
        self.assertIn("damaged", self.torc("restore", "-", "-flush", "-key-file", "key", data=sealed[:-1], code=2))
        self.assertEqual(self.zero.dbsize(), 22)
        self.torc("restore", "-", "newer", "-flush", "-key-file", "both", data=sealed)
        self.assertEqual(self.content(), values | {b"later": b"1"})

    def test_verify_and_doctor_read_to_the_end(self):
        self.fill(20, 1_000)
        self.torc("backup", "torc-20200101T000000Z.backup")
        self.torc("backup", ".", "-keep", 2)
        older, latest = sorted(self.folder.glob("*.backup"))
        self.assertEqual(self.torc("verify", ".").count("is intact: 20 keys"), 2)
        self.assertEqual(self.finding("-backups", ".")[0], "ok")
        for size in 3_000, 20:
            os.truncate(latest, size)
            self.assertRegex(self.torc("verify", ".", code=2), f"(?s){older.name} is intact.*{latest.name} is not whole")
            level, text = self.finding("-backups", ".")
            self.assertEqual(level, "problem")
            self.assertRegex(text, f"{latest.name} is not whole.*{older.name}")

    def test_retention_spares_a_larger_backup_that_it_cannot_read(self):
        self.fill(20, 1_000)
        self.torc("backup", "torc-20200101T000000Z.backup")
        self.zero.flushall()
        self.zero.set("session", 1)
        self.assertIn("is kept", self.torc("backup", ".", "-keep", 1, "-key-file", "key"))

    def test_retention_neither_deletes_nor_counts_the_backups_of_another_ring(self):
        other = Ring(settings.binaries, 1)
        self.addCleanup(other.close)
        for day in 1, 2, 3, 4:
            self.torc(*(["-server", f"{HOST}:{other.nodes[0].port}"] if day % 2 == 0 else []), "backup", f"torc-2020010{day}T000000Z.backup")
        self.torc("backup", ".", "-keep", 2)
        self.assertEqual([path.name[12] for path in sorted(self.folder.glob("torc-2020*"))], ["2", "3", "4"])

    def test_a_restore_that_would_bring_nothing_or_too_much_deletes_nothing(self):
        self.fill(10, 100_000)
        self.zero.rpush("list", *(b"x" * 1_000 for _ in range(1_500)))
        self.torc("backup", "full")
        self.zero.flushall()
        self.one.set("mine", 1)
        self.assertIn("has no key to restore", self.torc("-database", 1, "restore", "full", "-flush", code=2))
        self.zero.config_set("maxmemory", "2mb")
        self.addCleanup(self.zero.config_set, "maxmemory", 0)
        self.assertIn("raise it with torc RING maxmemory", self.torc("restore", "full", "-flush", code=2))
        self.assertEqual(self.one.dbsize(), 1)

    def test_retention_spares_the_last_backup_with_the_data(self):
        # The first is told from the empty ones by its content, the second by its size.
        for count, size in (3, 10), (20, 100_000):
            values, vault = self.fill(count, size), pathlib.Path(folder("torc-vault."))
            for day in range(1, 7):
                if day == 3:
                    self.zero.flushall()
                said = self.torc("backup", vault, "-keep", 2, "-key-file", "key")
                self.assertEqual("torc-20200102T000000Z.backup is kept" in said, day > 3, said)
                max(vault.iterdir()).rename(vault / f"torc-2020010{day}T000000Z.backup")
            self.assertEqual([path.name[12] for path in sorted(vault.iterdir())], ["2", "5", "6"])
            self.torc("restore", min(vault.iterdir()), "-key-file", "key")
            self.assertEqual(self.content(), values)
            self.assertNotIn("is kept", self.torc("backup", vault, "-keep", 2, "-key-file", "key"))
            self.assertEqual(len(list(vault.iterdir())), 2)

    def test_a_restore_merges_into_or_replaces_what_a_ring_has(self):
        saved = {b"a*1": b"old", b"ab": b"old", b"list": b"old"}
        self.zero.mset(saved)
        self.one.set("a*1", "old")
        self.torc("backup", "full")

        def after(*words):
            self.zero.flushall()
            self.zero.mset({"a*1": "new", "a*2": "new", "ab": "new"})
            self.one.set("a*2", "new")
            self.torc(*words)
            return [" ".join(f"{key.decode()}={value.decode()}" for key, value in sorted(self.content(db).items())) for db in (self.zero, self.one)]

        self.assertIn("-merge keeps them", self.torc("restore", "full", code=1))
        self.assertEqual(after("restore", "full", "-merge"), ["a*1=old a*2=new ab=old list=old", "a*1=old a*2=new"])
        self.assertEqual(after("restore", "full", "-flush"), ["a*1=old ab=old list=old", "a*1=old"])
        self.assertEqual(after("restore", "full", "-flush", "-prefix", "a*"), ["a*1=old ab=new", "a*1=old"])
        self.assertEqual(after("-database", 1, "restore", "full", "-flush"), ["a*1=new a*2=new ab=new", "a*1=old"])
        self.zero.rpush("list", *range(5_000))
        self.torc("restore", "full", "-merge")
        self.assertEqual(self.zero.get("list"), b"old")

    def test_a_restore_goes_to_the_leader_unless_its_address_leads_to_another_ring(self):
        values = self.fill(300, 10_000)
        self.torc("backup", "full")
        other = Ring(settings.binaries, 1)
        self.addCleanup(other.close)
        leader = self.ring.leader("key")
        follower = next(node for node in self.ring.nodes if node is not leader)
        for shown in leader.port, other.nodes[0].port:
            self.zero.flushall()
            tunnel = Tunnel(follower.port, leader.port, shown)
            self.addCleanup(tunnel.close)
            self.torc("-server", f"{HOST}:{tunnel.port}", "restore", "full")
            self.assertEqual(self.content(), values)
            self.assertEqual(b"POST /cluster/entries" in tunnel.recording(), shown != leader.port)
        self.assertEqual(other.nodes[0].ask("KEYS", "*")[1], [])

    def test_a_user_who_may_flush_but_not_restore_deletes_nothing(self):
        self.zero.set("key", 1)
        self.torc("backup", "full")
        self.zero.execute_command("ACL", "SETUSER", "janitor", "reset", "on", ">broom", "~*", "+@all", "-restore")
        self.addCleanup(self.zero.acl_deluser, "janitor")
        self.assertIn("nothing was deleted", self.torc("-user", "janitor", "restore", "full", "-flush", code=2, TORC_PASSWORD="broom"))
        self.assertEqual(self.zero.dbsize(), 1)


class S3Case(Base):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.store = Seaweed()
        cls.addClassCleanup(cls.store.end)

    def setUp(self):
        super().setUp()
        self.variables |= {"AWS_ACCESS_KEY_ID": ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": SECRET_KEY}
        self.variables["AWS_ENDPOINT_URL"] = f"http://{HOST}:{self.store.port}"

    def through_proxy(self, fault, tls=None):
        proxy = FaultyProxy(self.store, fault, tls)
        self.addCleanup(proxy.close)
        self.variables["AWS_ENDPOINT_URL"] = f"{'https' if tls else 'http'}://{HOST}:{proxy.port}"
        return proxy


class InS3(S3Case):
    def test_a_large_backup_comes_back_although_each_request_fails_at_first(self):
        values, tries = self.fill(180, 100_000), collections.Counter()

        def fault(method, target):
            tries[method, target] += 1
            return {1: "busy", 2: "cut" if method == "GET" else "lose"}.get(tries[method, target] % 3)

        self.through_proxy(fault)
        path = "s3://vault/größe & co/a+b=c.torc"
        self.torc("backup", path, "-key-file", "key", "-rate", 0)
        self.assertEqual(sum("partNumber" in target for _, target in tries), 3)
        self.zero.delete("key:1")
        self.torc("backup", path + ".1", "-since", path, "-key-file", "key")
        self.zero.flushall()
        self.torc("restore", path, path + ".1", "-key-file", "key")
        del values[b"key:1"]
        self.assertEqual(self.content(), values)

    def test_a_failed_upload_leaves_the_older_object_and_no_parts(self):
        self.zero.set("key", 1)
        self.torc("backup", "s3://vault/failing")
        self.fill(180, 100_000)
        self.through_proxy(lambda method, target: "refuse" if "partNumber=2" in target else None)
        self.assertIn("AccessDenied", self.torc("backup", "s3://vault/failing", "-rate", 0, code=2))
        self.assertIn("intact: 1 key,", self.torc("verify", "s3://vault/failing"))
        uploads = self.store.curl("GET", "vault?uploads=").stdout
        self.assertIn(b"ListMultipartUploadsResult", uploads)
        self.assertNotIn(b"failing", uploads)

    def test_a_folder_with_two_pages_of_names_keeps_the_latest(self):
        self.zero.set("key", 1)
        for day in 1, 2, 3:
            self.torc("backup", f"s3://vault/many files/torc-2020010{day}T000000Z.backup")
        self.assertEqual(self.store.curl("PUT", "vault/many%20files/other-[1-1001].partial", "-d", "", "-Z").returncode, 0)
        self.torc("backup", "s3://vault/many files", "-keep", 2)
        names = re.findall(r"torc-(\d+)T\S+ is intact", self.torc("verify", "s3://vault/many files/"))
        self.assertEqual((len(names), names[0]), (2, "20200103"))
        self.assertEqual(self.store.curl("GET", "vault/many%20files/other-1001.partial").returncode, 0)
        self.assertEqual(self.finding("-backups", "s3://vault/many files")[0], "ok")

    def test_credentials_come_from_a_file_and_mistakes_are_named(self):
        self.assertIn("check AWS_SECRET_ACCESS_KEY", self.torc("backup", "s3://vault/a", code=2, AWS_SECRET_ACCESS_KEY="wrong"))
        self.assertIn("NoSuchKey", self.torc("restore", "s3://vault/missing", code=2))
        self.assertIn("is a folder", self.torc("backup", "s3://vault", code=2))
        self.assertIn("no answer from", self.torc("verify", "s3://vault/a", code=3, AWS_ENDPOINT_URL=f"http://{HOST}:{self.closed_port()}"))
        del self.variables["AWS_ACCESS_KEY_ID"], self.variables["AWS_SECRET_ACCESS_KEY"]
        self.assertIn("no credentials", self.torc("backup", "s3://vault/a", code=2))
        (self.folder / ".aws").mkdir()
        (self.folder / ".aws/credentials").write_text(f"[default]\naws_access_key_id = {ACCESS_KEY}\naws_secret_access_key = {SECRET_KEY}\n")
        self.torc("backup", "s3://vault/a")

    def test_a_store_with_tls_must_be_trusted_and_gets_the_session_token(self):
        request = f"req -x509 -newkey ed25519 -nodes -subj /CN=store -addext subjectAltName=IP:{HOST} -keyout tls.key -out tls.crt"
        subprocess.run(["openssl", *request.split()], cwd=self.folder, check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "tls.crt", self.folder / "tls.key")
        proxy = self.through_proxy(lambda method, target: "refuse" if "token" in target else None, tls)
        self.assertIn("AWS_CA_BUNDLE", self.torc("backup", "s3://vault/secure", code=2))
        self.torc("backup", "s3://vault/secure", AWS_CA_BUNDLE="tls.crt")
        self.torc("verify", "s3://vault/token", code=2, AWS_CA_BUNDLE="tls.crt", AWS_SESSION_TOKEN="for/now")
        self.assertEqual(proxy.last_headers["x-amz-security-token"], "for/now")
        self.assertRegex(proxy.last_headers["Authorization"], "SignedHeaders=[^,]*x-amz-security-token")

    def closed_port(self):
        """Bound, so that nothing else can listen there."""
        holder = self.enterContext(socket.socket())
        holder.bind((HOST, 0))
        return holder.getsockname()[1]
