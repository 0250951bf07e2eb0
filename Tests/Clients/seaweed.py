"""SeaweedFS as an S3 store on loopback, and a proxy in front of it that makes requests fail."""

import http.client
import http.server
import json
import os
import pathlib
import subprocess
import threading
import unittest

import settings
from processes import HOST, Server, folder, free_ports, until

ACCESS_KEY, SECRET_KEY = "TORCTESTKEYID", "torc/test+secret=key"


class Seaweed(Server):
    def __init__(self):
        program = os.path.join(settings.ROOT, ".build", "seaweedfs", "bin", "weed")
        if not os.path.exists(program):
            raise unittest.SkipTest("no SeaweedFS from conda-forge: install micromamba")
        ports = dict(zip(("s3", "master", "volume", "filer"), free_ports(4), strict=True))
        super().__init__(ports["s3"])
        home = folder("torc-seaweed.")
        keys = [{"accessKey": key, "secretKey": SECRET_KEY} for key in (ACCESS_KEY, ACCESS_KEY + "2")]
        user = {"name": "test", "credentials": keys, "actions": ["Admin"]}
        pathlib.Path(home, "users.json").write_text(json.dumps({"identities": [user]}))
        flags = [f"-{name}.port={port}" for name, port in ports.items()]
        flags += ["-s3", "-s3.config=users.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"]
        flags += ["-master.peers=none", "-master.telemetry=false", "-master.volumeSizeLimitMB=256", "-volume.max=32"]
        self.launch([program, "server", "-dir=.", f"-ip={HOST}", "-volume.minFreeSpace=100MiB", *flags], home)
        until(lambda: self.curl("PUT", "vault").returncode == 0, 120, "SeaweedFS makes a bucket")
        until(lambda: self.curl("PUT", "vault/probe", "--data-binary", "x" * 2000).returncode == 0, 120, "SeaweedFS takes data")

    def curl(self, method, target, *flags):
        login = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{ACCESS_KEY}:{SECRET_KEY}", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
        command = ["curl", "-sf", "--noproxy", "*", "-H", "content-type: text/plain", *login, "-X", method, *flags]
        return subprocess.run([*command, f"http://{HOST}:{self.port}/{target}"], capture_output=True, stdin=subprocess.DEVNULL)


class FaultyProxy(http.server.ThreadingHTTPServer):
    """`fault(method, target)` returns None, "busy", "refuse", "lose" for a reply that never comes, or "cut" for half of it."""

    def __init__(self, store, fault, tls=None):
        super().__init__((HOST, 0), Forwarder)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.last_headers, self.last_body = {}, b""
        self.store, self.fault, self.port = store, fault, self.server_address[1]
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()


class Forwarder(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *words):
        pass

    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.last_headers, self.server.last_body = self.headers, body
        fault = self.server.fault(self.command, self.path)
        if fault in ("busy", "refuse"):
            status, code = (503, "SlowDown") if fault == "busy" else (403, "AccessDenied")
            return self.answer(status, [], f"<Error><Code>{code}</Code></Error>".encode())
        store = http.client.HTTPConnection(HOST, self.server.store.port)
        store.request(self.command, self.path, body, {name: value for name, value in self.headers.items() if name != "Expect"})
        reply = store.getresponse()
        content = reply.read()
        store.close()
        self.close_connection = fault is not None
        if fault != "lose":
            self.answer(reply.status, reply.getheaders(), content, len(content) // 2 if fault == "cut" else None)

    def answer(self, status, headers, content, sent=None):
        self.send_response_only(status)
        for name, value in headers:
            if name.lower() not in ("content-length", "transfer-encoding"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content[:sent])

    do_GET = do_PUT = do_POST = do_DELETE = forward
