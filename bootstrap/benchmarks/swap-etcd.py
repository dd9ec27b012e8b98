#!/usr/bin/env python3
"""Measures how long three members take no writes when RaftKV replaces etcd, and on the way back.

Usage: swap-etcd.py DISTRIBUTION [MEGABYTES]. Needs etcd, etcdctl and etcdutl on the PATH.
A pause lasts from the stop of the clients until each member has taken a write. Values are 4,000 random bytes.
"""

import base64
import contextlib
import hashlib
import http.client
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from typing import Any

VALUE_BYTES = 4000
KEYS_PER_TXN = 125


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


class Member:
    def __init__(self, folder: str, name: str, ports: contextlib.ExitStack) -> None:
        sockets = [ports.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(2)]
        self.client, self.peer = (f"http://127.0.0.1:{one.getsockname()[1]}" for one in sockets)
        self.name, self.data = name, os.path.join(folder, name)
        self.flags = [f"--name={name}", f"--data-dir={self.data}", f"--initial-advertise-peer-urls={self.peer}"]

    def start(self, program: str) -> subprocess.Popen[bytes]:
        urls = [f"--{kind}-client-urls={self.client}" for kind in ("listen", "advertise")]
        with open(self.data + ".log", "ab") as log:
            command = [program, *self.flags, *urls, f"--listen-peer-urls={self.peer}"]
            return subprocess.Popen(command, stdout=log, stderr=log)

    def call(self, method: str, request: dict[str, Any]) -> dict[str, Any]:
        """Repeats the request until it succeeds."""
        deadline = time.monotonic() + 120
        while time.monotonic() < deadline:
            connection = http.client.HTTPConnection(self.client.removeprefix("http://"), timeout=30)
            with contextlib.closing(connection), contextlib.suppress(OSError):
                connection.request("POST", "/v3/kv/" + method, json.dumps(request))
                response = connection.getresponse()
                if response.status == http.client.OK:
                    return dict(json.load(response))
            time.sleep(0.05)
        raise RuntimeError(f"{self.name} does not serve; see {self.data}.log")

    def digest(self, batches: int) -> str:
        """Returns a hash of the loaded keys, with their values and revisions."""
        digest = hashlib.sha256()
        for batch in range(batches):
            found = self.call("range", {"key": encode(b"%d/" % batch), "range_end": encode(b"%d0" % batch)})
            digest.update(json.dumps(found["kvs"], sort_keys=True).encode())
        return digest.hexdigest()


class Cluster:
    def __init__(self, folder: str) -> None:
        with contextlib.ExitStack() as ports:
            self.members = [Member(folder, f"m{number}", ports) for number in (1, 2, 3)]
        for member in self.members:
            member.flags.append("--initial-cluster=" + ",".join(f"{m.name}={m.peer}" for m in self.members))
        self.processes: list[subprocess.Popen[bytes]] = []

    def start(self, program: str) -> None:
        self.processes = [member.start(program) for member in self.members]
        for member in self.members:
            member.call("put", {"key": encode(b"probe")})

    def stop(self) -> None:
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait()

    def load(self, batches: range) -> None:
        for batch in batches:
            keys = (encode(b"%d/%d" % (batch, number)) for number in range(KEYS_PER_TXN))
            puts = [{"request_put": {"key": key, "value": encode(os.urandom(VALUE_BYTES))}} for key in keys]
            self.members[0].call("txn", {"success": puts})

    def swap(self, title: str, program: str, batches: int, snapshot: str = "") -> None:
        expected = self.members[0].digest(batches)
        began = time.monotonic()
        if snapshot:
            save = ["etcdctl", "--endpoints", self.members[0].client, "snapshot", "save", snapshot]
            subprocess.run(save, check=True, capture_output=True)
        stopping = time.monotonic()
        self.stop()
        stop = time.monotonic() - stopping
        if snapshot:
            for member in self.members:
                shutil.rmtree(os.path.join(member.data, "member"))
                restore = ["etcdutl", "snapshot", "restore", snapshot, *member.flags]
                subprocess.run(restore, check=True, capture_output=True)
        self.start(program)
        pause = time.monotonic() - began
        if any(member.digest(batches) != expected for member in self.members):
            raise RuntimeError(f"{title}: the keys differ")
        print(f"{title}: {pause:.1f} s, of which {stop:.1f} s for the stop; {batches * KEYS_PER_TXN} keys are equal")


def main(distribution: str, megabytes: str = "100") -> None:
    batches = int(megabytes) * 1_000_000 // (VALUE_BYTES * KEYS_PER_TXN)
    folder = tempfile.mkdtemp(prefix="swap-etcd-")
    cluster = Cluster(folder)
    try:
        cluster.start("etcd")
        cluster.load(range(batches))
        cluster.swap("to RaftKV", os.path.join(distribution, "bin", "etcd"), batches)
        cluster.load(range(batches, batches + 1))
        cluster.swap("back to etcd", "etcd", batches + 1, os.path.join(folder, "snapshot.db"))
    finally:
        cluster.stop()
    shutil.rmtree(folder)


if __name__ == "__main__":
    if not sys.argv[1:]:
        sys.exit(__doc__)
    main(*sys.argv[1:])
