"""What today's object stores and their logins ask of `torc`. Every service is SeaweedFS or a mock on loopback."""

import base64
import hashlib
import http.server
import json
import os
import subprocess
import threading
import time
import unittest
import urllib.parse

import settings
from followers import Follower, stamp
from processes import HOST, until
from seaweed import ACCESS_KEY, SECRET_KEY
from test_backup_stores import S3Case

ROLE = "arn:aws:iam::123456789012:role/backup"


class Issuer(http.server.ThreadingHTTPServer):
    """Gives out the store's keys as STS, a container's endpoint and the instance metadata service do."""

    def __init__(self):
        super().__init__((HOST, 0), Issuing)
        self.url, self.requests, self.seconds_valid = f"http://{HOST}:{self.server_address[1]}", [], 3_600
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Issuing(http.server.BaseHTTPRequestHandler):
    def log_message(self, *words):
        pass

    def reply(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()))
        self.server.requests.append(form.get("Action", self.path))
        keys = {"AccessKeyId": ACCESS_KEY, "SecretAccessKey": SECRET_KEY, "Expiration": stamp(time.time() + self.server.seconds_valid)}
        roles, has_token = "/latest/meta-data/iam/security-credentials/", self.headers["x-aws-ec2-metadata-token"] == "session"
        is_signed = f"Credential={ACCESS_KEY}/" in self.headers.get("Authorization", "")
        if form.get("RoleArn") == ROLE and (form.get("WebIdentityToken") == "a+b/c" or is_signed):
            fields = "".join(f"<{name}>{value}</{name}>" for name, value in keys.items())
            return f"<Response><Result><Credentials>{fields}</Credentials></Result></Response>"
        if self.path == "/container" and self.headers["Authorization"] == "a+b/c" or self.path == roles + "backup" and has_token:
            return json.dumps(keys)
        return "session" if (self.command, self.path) == ("PUT", "/latest/api/token") else "backup" if self.path == roles and has_token else None

    def answer(self):
        text = self.reply()
        body = (text or "<ErrorResponse><Error><Code>InvalidIdentityToken</Code></Error></ErrorResponse>").encode()
        self.send_response_only(200 if text else 400)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_PUT = do_POST = answer


class Logins(S3Case):
    def setUp(self):
        super().setUp()
        del self.variables["AWS_ACCESS_KEY_ID"], self.variables["AWS_SECRET_ACCESS_KEY"]
        self.issuer = self.enterContext(Issuer())
        self.addCleanup(self.issuer.shutdown)
        (self.folder / "token").write_text("a+b/c\n")
        (self.folder / ".aws").mkdir()
        self.container = {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{self.issuer.url}/container", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": "token"}

    def requests_of_a_backup(self, profile="", **variables):
        (self.folder / ".aws/config").write_text(f"[default]\n{profile}")
        self.issuer.requests.clear()
        self.torc("backup", "s3://vault/login", AWS_ENDPOINT_URL_STS=self.issuer.url, **variables)
        return [name.rpartition("/")[2] for name in self.issuer.requests]

    def test_each_source_is_asked_when_its_variable_or_the_profile_names_it(self):
        identity, instance = {"AWS_WEB_IDENTITY_TOKEN_FILE": "token", "AWS_ROLE_ARN": ROLE}, {"AWS_EC2_METADATA_SERVICE_ENDPOINT": self.issuer.url}
        self.assertEqual(self.requests_of_a_backup(**identity), ["AssumeRoleWithWebIdentity"])
        self.assertEqual(self.requests_of_a_backup(f"web_identity_token_file = token\nrole_arn = {ROLE}"), ["AssumeRoleWithWebIdentity"])
        self.assertEqual(self.requests_of_a_backup(**self.container), ["container"])
        self.assertEqual(self.requests_of_a_backup(**instance), ["token", "", "backup"])
        for source, variables in ("EcsContainer", self.container), ("Ec2InstanceMetadata", instance):
            self.assertEqual(self.requests_of_a_backup(f"credential_source = {source}\nrole_arn = {ROLE}", **variables)[-1], "AssumeRole")
        self.assertEqual(self.requests_of_a_backup(f"aws_access_key_id = {ACCESS_KEY}\naws_secret_access_key = {SECRET_KEY}", **instance), [])
        (self.folder / "token").write_text("revoked")
        said = self.torc("backup", "s3://vault/login", code=2, AWS_ENDPOINT_URL_STS=self.issuer.url, **identity)
        self.assertIn("gives no credentials for S3: InvalidIdentityToken", said)

    def test_credentials_that_expire_soon_are_renewed(self):
        self.fill(100, 100_000)
        self.assertEqual(len(self.requests_of_a_backup(**self.container)), 1)
        self.issuer.seconds_valid = 60
        self.assertGreater(len(self.requests_of_a_backup(**self.container)), 1)

    def test_an_archive_rereads_the_credentials_file_which_may_also_name_the_endpoint(self):
        refused = {"key": None}
        proxy = self.through_proxy(lambda method, target: "refuse" if f"={refused['key']}/" in proxy.last_headers["Authorization"] else None)
        endpoint = self.variables.pop("AWS_ENDPOINT_URL")

        def save(key):
            text = f"[default]\naws_access_key_id = {key}\naws_secret_access_key = {SECRET_KEY}\nendpoint_url = {endpoint}\n"
            (self.folder / ".aws/credentials").write_text(text)

        save(ACCESS_KEY)
        # Should the endpoint be ignored, the proxy variable keeps the requests on this machine.
        follower = Follower(self.ring, "archive", "s3://vault/renewed", **self.variables, https_proxy=endpoint)
        self.addCleanup(follower.end)
        follower.await_text("follows the ring")
        refused["key"] = ACCESS_KEY
        self.zero.set("key", 1)
        follower.await_text("trying again")
        save(ACCESS_KEY + "2")
        follower.await_text("takes files again")
        follower.stop()


class Stores(S3Case):
    def test_every_object_and_part_has_its_md5(self):
        sums = []

        def note(method, target):
            if method == "PUT":
                sums.append(proxy.last_headers["Content-MD5"] == base64.b64encode(hashlib.md5(proxy.last_body).digest()).decode())

        proxy = self.through_proxy(note)
        self.torc("backup", "s3://vault/locked")
        self.fill(100, 100_000)
        self.torc("backup", "s3://vault/locked", "-rate", 0)
        self.assertEqual(sums, [True] * 3)

    def test_todays_libcurl_lists_writes_and_reads_odd_names(self):
        library = os.path.join(settings.ROOT, ".build", "libcurl", "lib", "libcurl.so.4")
        if not os.path.exists(library):
            raise unittest.SkipTest("no libcurl from conda-forge: install micromamba")
        self.variables["LD_LIBRARY_PATH"] = os.path.dirname(library)
        linked = subprocess.run(["ldd", os.path.join(settings.binaries, "torc")], env=self.variables, capture_output=True, text=True, check=True)
        self.assertIn(library, linked.stdout)
        values = self.fill(100, 100_000)
        self.assertEqual(self.store.curl("PUT", "vault/a%2Bb%20c/other%2B[1-1001].partial", "-d", "", "-Z").returncode, 0)
        self.torc("backup", "s3://vault/a+b c", "-keep", 2)
        name = self.torc("verify", "s3://vault/a+b c/").partition(" is intact")[0]
        self.torc("restore", name, "-flush")
        self.assertEqual(self.content(), values)

    def test_an_idle_archive_stores_no_segments_and_a_write_is_stored_at_once(self):
        requests = []
        self.through_proxy(lambda method, target: requests.append(method))
        follower = Follower(self.ring, "archive", "s3://vault/idle", **self.variables)
        self.addCleanup(follower.end)
        follower.await_text("follows the ring")

        def await_report():
            """Archives report every ten seconds."""
            ages = [0]
            until(lambda: ages.append(self.ring.nodes[0].status()["ring"].get("archive_age_s", 0)) or ages[-1] < ages[-2], 60, "it reports")

        await_report()
        requests.clear()
        await_report()
        self.assertEqual([method for method in requests if method != "GET"], [])
        self.zero.set("key", 1)
        until(lambda: "intact: 1 key" in self.torc("verify", "s3://vault/idle"), 60, "the write is stored")
