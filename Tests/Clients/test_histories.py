"""Archives, standbys and incremental backups of a ring that goes back in time, and an archive whose files or processes fail."""

import glob
import os
import pathlib
import random
import shutil
import signal
import time
import urllib.request

from followers import Follower, connect, content, servers, stamp, torc
from processes import HOST, stopped, until
from test_archive import Base


class Case(Base):
    def write(self, prefix, count):
        with connect(self.ring.nodes[0]) as client:
            for number in range(count):
                client.set(f"{prefix}:{number}", number)

    def end_ring(self, number):
        for node in self.ring.nodes:
            os.kill(node.pid, number)
        for node in self.ring.nodes:
            node.process.wait(60)

    def start_ring(self):
        for node in self.ring.nodes:
            node.start()
        for node in self.ring.nodes:
            node.await_ready()

    def restored(self, *words):
        target = self.make_ring(1)
        torc(target, "restore", *words)
        found = content(target.nodes[0])
        target.close()
        return found


class FoldersPutBack(Case):
    def check(self, undone_count, new_count):
        self.write("early", 20)
        self.start()
        standby = Follower(copy := self.make_ring(1), "standby", servers(self.ring))
        self.addCleanup(standby.end)
        standby.await_text("caught up")
        self.end_ring(signal.SIGTERM)
        shutil.copytree(self.ring.folder, self.folder / "old")
        self.start_ring()
        self.write("undone", undone_count)
        before, full, newer = content(self.ring.nodes[0]), self.folder / "full", self.folder / "newer"
        moment = self.pass_time(1)
        until(lambda: content(copy.nodes[0]) == before, 60, "the standby has the writes that will be undone")
        torc(self.ring, "backup", full)
        with stopped(self.follower, standby):
            self.end_ring(signal.SIGTERM)
            for node in self.ring.nodes:
                shutil.rmtree(f"{node.folder}/data")
                shutil.copytree(self.folder / "old" / node.name / "data", f"{node.folder}/data")
            self.start_ring()
            self.write("new", new_count)
        wanted = content(self.ring.nodes[0])
        self.assertEqual(len(wanted), 20 + new_count)

        torc(self.ring, "backup", newer, "-since", full)
        self.assertEqual(self.restored(full, newer), wanted)
        self.follower.await_text("reset to older data")
        self.pass_time()
        self.follower.stop()
        self.assertEqual(self.restored(self.archive, "-at", "latest"), wanted)
        self.assertEqual(self.restored(self.archive, "-at", stamp(moment)), before)
        standby.await_text("reset to older data")
        until(lambda: copy.nodes[0].ask("DBSIZE") == (":", b"%d" % len(wanted)), 60, "the standby is copied again")
        self.assertIn("nothing is lost", torc(copy, "promote", "-from", servers(self.ring)))
        self.assertEqual(content(copy.nodes[0]), wanted)

    def test_a_ring_that_has_passed_its_followers_positions_again(self):
        self.check(100, 1_500)

    def test_a_ring_that_is_still_before_them(self):
        self.check(1_500, 20)

    def test_a_ring_of_several_shards(self):
        self.ring.close()
        self.ring = self.make_ring(5)
        until(lambda: self.ring.nodes[0].status()["ring"]["shards"] > 1, 60, "the ring splits")
        self.check(300, 900)


class Clocks(Case):
    def shift(self, seconds):
        """Sets the clocks of all nodes."""
        (self.folder / "next").write_text(f"{seconds:+d}\n")
        (self.folder / "next").rename(self.folder / "offset")
        for node in self.ring.nodes:
            until(lambda node=node: abs(int(node.ask("TIME")[1][0][1]) - time.time() - seconds) < 2, 30, "its clock has moved")

    def test_all_clocks_are_an_hour_ahead_for_a_while(self):
        self.ring.close()
        self.shift(0)
        (library,) = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
        faked = {"FAKETIME_TIMESTAMP_FILE": str(self.folder / "offset"), "FAKETIME_CACHE_DURATION": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
        self.ring = self.make_ring(3, LD_PRELOAD=library, FAKETIME_FORCE_MONOTONIC_FIX="0", NO_FAKE_STAT="1", **faked)
        self.start("-keep", "10m")
        self.write("early", 10)
        early = self.pass_time(1)
        self.shift(3_600)
        self.write("ahead", 10)
        until(lambda: self.reach() > time.time() + 3_000, 30, "the archive has the wrong time")
        self.shift(0)
        self.write("later", 100)
        moment = time.time() + 1
        until(lambda: moment < int(max(self.archive.glob("changes-*[0-9]")).name[-13:]) / 1_000 < moment + 3_000, 30, "the archive goes on")
        self.follower.stop()
        self.assertEqual([len(self.restored(self.archive, "-at", at)) for at in (stamp(early), stamp(moment), "latest")], [10, 120, 120])
        self.assertIn("does not have that time", torc(self.ring, "verify", self.archive, "-at", stamp(moment + 1_800), code=2))


class Failures(Case):
    def test_an_archive_that_cannot_restore_the_present_takes_a_snapshot_and_says_so(self):
        self.write("first", 10)
        self.start()

        def flip(path):
            data = bytearray(path.read_bytes())
            data[len(data) // 2] ^= 1
            path.write_bytes(data)

        harms = (pathlib.Path.unlink, "changes-*[0-9]"), (flip, "changes-*[0-9]"), (pathlib.Path.unlink, "snapshot-*"), (flip, "snapshot-*")
        for count, (harm, pattern) in enumerate(harms, 1):
            self.write(count, 10)
            self.pass_time()
            harm(max(self.archive.glob(pattern)))
            until(lambda count=count: self.follower.text.count("follows the ring") > count, 60, lambda: self.follower.text)
            self.assertEqual(self.follower.text.count("cannot restore the present"), count)
            self.assertEqual(self.restored(self.archive, "-at", "latest"), content(self.ring.nodes[0]))
            if count == 1:
                self.check_that_the_gap_shows()
        self.assertRegex(self.follower.text, r"^\d{4}-\d\d-\d\dT\S+Z ")

    def check_that_the_gap_shows(self):
        node = self.ring.nodes[2]
        until(lambda: node.status()["ring"].get("archive_gaps") == 1, 60, "STATUS has the gap")
        for command in "status", "doctor":
            self.assertIn("the archive has a gap", torc(self.ring, command, code=None))
        with urllib.request.urlopen(f"http://{HOST}:{node.port}/metrics") as page:
            self.assertIn("\ntorc_archive_gaps 1\n", page.read().decode())
        self.assertIn("has 1 gap", torc(self.ring, "verify", self.archive, code=1))

    def test_a_crash_of_ring_and_archive_leaves_no_gap(self):
        self.start()
        self.pass_time()
        with stopped(self.follower), connect(self.ring.nodes[0]) as client:
            draw = random.Random(1)
            for number in range(300):
                client.set(f"key:{number % 20}", draw.randbytes(100_000))
            self.end_ring(signal.SIGKILL)
        self.follower.end()
        self.start_ring()
        self.follower.start()
        self.pass_time()
        self.follower.stop()
        self.assertEqual(len(self.windows()), 1, self.follower.text)
        self.assertEqual(self.restored(self.archive, "-at", "latest"), content(self.ring.nodes[0]))

    def test_a_stop_includes_every_acknowledged_write_or_says_that_it_does_not(self):
        self.start()
        with stopped(self.follower):
            self.write("last", 500)
            os.kill(self.follower.pid, signal.SIGTERM)
        self.assertEqual(self.follower.process.wait(60), 0)
        self.assertEqual(len(self.restored(self.archive, "-at", "latest")), 500)
        self.follower.start()
        self.follower.await_text("follows the ring")
        self.end_ring(signal.SIGKILL)
        self.assertEqual(self.follower.end(signal.SIGTERM), 3)
        self.assertIn("stopped without the ring's last writes", self.follower.text)

    def test_neither_a_stop_nor_a_start_vouches_for_a_damaged_snapshot(self):
        self.start()
        with stopped(self.follower):
            os.truncate(max(self.archive.glob("snapshot-*")), 100)
            os.kill(self.follower.pid, signal.SIGTERM)
        self.assertEqual(self.follower.process.wait(60), 3, self.follower.text)
        self.follower.start()
        self.follower.await_text("follows the ring")
        self.assertEqual(self.restored(self.archive, "-at", "latest"), {})

    def test_an_archive_outlasts_a_new_password_and_says_why_it_waits_after_a_promotion(self):
        client, file = self.enterContext(connect(self.ring.nodes[0])), self.folder / "password"
        file.touch(0o600)
        file.write_text("old")
        client.execute_command("ACL", "SETUSER", "keeper", "on", ">old", "~*", "+@all")
        self.start(TORC_USER="keeper", TORC_CLIENT_PASSWORD_FILE=str(file))
        client.execute_command("ACL", "SETUSER", "keeper", "resetpass", ">new")
        self.follower.await_text("waiting for the ring's changes")
        file.write_text("new")
        self.pass_time()
        standby = Follower(copy := self.make_ring(1), "standby", servers(self.ring))
        self.addCleanup(standby.end)
        standby.await_text("caught up")
        torc(copy, "promote", "-from", servers(self.ring))
        self.follower.await_text("the ring has become a standby")
