#!/usr/bin/env python3
"""Measures what the commands for many keys cost, through kvcli and through HTTP, on one node. Needs GNU time.

Prints the CPU time of the node and of kvcli, and the most resident memory of each. Each size runs on a warm node.
Through HTTP, the figures are the means of several runs.
"""

import argparse
import glob
import http.client
import json
import os
import re
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from itertools import batched, takewhile
from statistics import fmean
from typing import Any

from servers import Launcher, Node

type Json = dict[str, Any]
VALUE_BYTES = 100
WRITERS = 64
PIPELINED = 50
ENTRIES_MAX = 1_000
RUNS_MIN, RUNS_MAX = 2, 40


class Api:
    """One connection to the node."""

    def __init__(self, node: Node) -> None:
        self.connection = http.client.HTTPConnection("127.0.0.1", node.port, timeout=120)

    def call(self, method: str, target: str, body: Json | str | None = None, change: str = "") -> Json:
        text = json.dumps(body) if isinstance(body, dict) else body
        self.connection.request(method, target, text, {"X-Raft-Change": change} if change else {})
        response = self.connection.getresponse()
        content = response.read()
        if response.status >= 300:
            raise OSError(f"{method} {target}: {content!r}")
        return dict(json.loads(content)) if content.startswith(b"{") else {}

    def apply(self, target: Json, entries: list[Json] | None = None) -> None:
        """Reads a plan, and writes its steps as one change."""
        steps: dict[int, list[Json]] = {}
        page: Json = {"next_cursor": ""}
        taken = 0
        while "next_cursor" in page:
            request = target | {"values": True, "cursor": page["next_cursor"]}
            if entries is not None:
                end = taken + ENTRIES_MAX
                request |= {"entries": entries[taken:end], "more_entries": end < len(entries)}
            page = self.call("POST", "/plan", request)
            taken += page.get("entries_taken", 0)
            for key in page["changes"]:
                steps.setdefault(key["step"], []).append(key)
        if "refusal" in page:
            raise RuntimeError(page["refusal"])
        change = self.call("POST", "/changes")["id"]
        for keys in steps.values():
            if self.call("POST", "/revert", {"changes": keys, "atomic": page["atomic"]}, change)["skipped"]:
                raise RuntimeError("a key was skipped")


class Trial:
    """All commands on one folder, through one interface."""

    def __init__(self, node: Node, dist: str, work: str, count: int, by_kvcli: bool) -> None:
        self.node, self.dist, self.work, self.count, self.by_kvcli = node, dist, work, count, by_kvcli
        self.api = Api(node)
        self.folder, self.other = (f"{name}{time.monotonic_ns()}/" for name in "ab")
        self.names = sorted(f"key{i * 7919 % count:06}" for i in range(count))
        self.client = (0.0, 0)
        self.costs: dict[str, tuple[float, int, float, int]] = {}

    @contextmanager
    def measured(self, name: str, keys_after: int) -> Iterator[None]:
        def cpu_seconds() -> float:
            with open(f"/proc/{self.node.pid}/stat") as stat:
                return sum(map(int, stat.read().rsplit(")", 1)[1].split()[11:13])) / os.sysconf("SC_CLK_TCK")

        with open(f"/proc/{self.node.pid}/clear_refs", "w") as peak:
            peak.write("5")
        before = cpu_seconds()
        yield
        spent = cpu_seconds() - before
        with open(f"/proc/{self.node.pid}/status") as status:
            self.costs[name] = (spent, int(re.findall(r"VmHWM:\s*(\d+)", status.read())[0]) >> 10, *self.client)
        if (found := self.api.call("GET", "/stats")["key_count"]) != keys_after:
            raise RuntimeError(f"{name} has left {found} keys instead of {keys_after}")

    def run(self, words: list[str], target: Json | None, entries: list[Json] | None = None) -> None:
        if self.by_kvcli:
            command = [f"{self.dist}/bin/kvcli", "--server", f"127.0.0.1:{self.node.port}", "--timeout", "60s", *words]
            environment = os.environ | {"XDG_STATE_HOME": self.work}
            timed = ["time", "--format", "%U %S %M", *command]
            ended = subprocess.run(timed, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, env=environment, text=True)
            if ended.returncode:
                raise RuntimeError(ended.stderr)
            user, system, resident = ended.stderr.split()[-3:]
            self.client = (float(user) + float(system), int(resident) >> 10)
        elif target is None:
            self.api.call("DELETE", f"/keys?prefix={words[-1]}")
        else:
            self.api.apply(target, entries)

    def import_values(self, name: str, letter: str) -> None:
        file = f"{self.work}/keys.properties"
        with open(file, "w") as out:
            out.writelines(f"{key}={letter * VALUE_BYTES}\n" for key in self.names)
        entries = [{"key": self.folder + key, "value": letter * VALUE_BYTES} for key in self.names]
        with self.measured(name, self.count):
            target = {"prefix": self.folder, "delete": True}
            self.run(["import", "--delete", "--prefix", self.folder, file], target, entries)

    def put_singly(self) -> None:
        change = self.api.call("POST", "/changes")["id"]

        def put(first: int) -> None:
            """Pipelines its puts, since Python's client would take longer than the node."""
            head = f"HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Raft-Change: {change}\r\nContent-Length: {VALUE_BYTES}\r\n\r\n"
            names = [self.names[i * 7919 % self.count] for i in range(first, self.count, WRITERS)]
            with socket.create_connection(("127.0.0.1", self.node.port)) as node, node.makefile("rb") as responses:
                for some in batched(names, PIPELINED, strict=False):
                    puts = (f"PUT /keys/{self.folder}{name} {head}{'s' * VALUE_BYTES}" for name in some)
                    node.sendall("".join(puts).encode())
                    time.sleep(0.05)  # so that one read takes many responses
                    for _ in some:
                        status, *_headers = takewhile(bytes.strip, responses)
                        if b" 201 " not in status:
                            raise OSError(status)

        with ThreadPoolExecutor(WRITERS) as pool:
            list(pool.map(put, range(WRITERS)))

    def undo(self, name: str) -> None:
        change = self.api.call("GET", "/changes?by=change&limit=1")
        while not change["changes"]:
            change = self.api.call("GET", f"/changes?by=change&limit=1&cursor={change['next_cursor']}")
        newest = change["changes"][0]["id"]
        with self.measured(name, self.count):
            self.run(["undo", "--yes", "--change", newest], {"prefix": "", "change": newest})

    def revert(self, name: str, revision: int) -> None:
        with self.measured(name, self.count):
            target = {"prefix": self.folder, "revision": revision}
            self.run(["revert", "--yes", "--to", str(revision), self.folder], target)

    def revision(self) -> int:
        return int(self.api.call("GET", "/keys?limit=1")["revision"])

    def all(self) -> dict[str, tuple[float, int, float, int]]:
        self.import_values("import of new keys", "a")
        first = self.revision()
        self.import_values("import of new values", "b")
        self.undo("undo of an import")
        self.import_values("import of new values", "c")
        self.revert("revert of an import", first)
        self.put_singly()
        self.undo("undo of single puts")
        before = self.revision()
        self.put_singly()
        self.revert("revert of single puts", before)
        with self.measured("rename", self.count):
            target = {"prefix": self.other, "copy_of": self.folder, "rename": True}
            self.run(["rename", "--prefix", self.folder, self.other], target)
        self.undo("undo of a rename")
        with self.measured("copy", 2 * self.count):
            self.run(["copy", "--prefix", self.folder, self.other], {"prefix": self.other, "copy_of": self.folder})
        with self.measured("deletion", self.count):
            self.run(["delete", "--prefix", self.other], None)
        self.api.call("DELETE", f"/keys?prefix={self.folder}")
        return self.costs


def await_ready(node: Node) -> None:
    for _ in range(600):
        with suppress(OSError):
            Api(node).call("GET", "/ready")
            return
        time.sleep(0.1)
    raise RuntimeError("the node is not ready")


def mean_costs(trials: list[Trial]) -> dict[str, list[float]]:
    runs = [trial.all() for trial in trials]
    return {name: [fmean(each) for each in zip(*(run[name] for run in runs), strict=True)] for name in runs[0]}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sizes", nargs="*", type=int, default=[1_000, 10_000, 100_000], help="numbers of keys")
    parser.add_argument("--dist", help="another distribution")
    parser.add_argument("--port", type=int, default=24900, help="the first port")
    arguments = parser.parse_args()
    dist = arguments.dist or glob.glob(os.path.join(os.path.dirname(__file__), "../target/dist/raftkv-*/"))[0]
    with tempfile.TemporaryDirectory(prefix="raftkv-plans.") as work, Launcher(dist, work, arguments.port) as launcher:
        [node] = launcher.create("store", 1)
        node.start("KVSTORE_OPTS=-Xmx1g", "--server.enable-grpc=false")
        await_ready(node)
        Trial(node, dist, work, 20_000, by_kvcli=False).all()
        for by_kvcli in (False, True):
            results = []
            for size in arguments.sizes:
                runs = 1 if by_kvcli else min(max(100_000 // size, RUNS_MIN), RUNS_MAX)
                results.append(mean_costs([Trial(node, dist, work, size, by_kvcli) for _ in range(runs)]))
            print("kvcli" if by_kvcli else "HTTP", *arguments.sizes, sep=" | ")
            for name in results[0]:
                cells = ["{:.3f} s, {:.0f} MiB; kvcli {:.2f} s, {:.0f} MiB".format(*each[name]) for each in results]
                print(name, *(cell if by_kvcli else cell.split(";")[0] for cell in cells), sep=" | ", flush=True)


if __name__ == "__main__":
    main()
