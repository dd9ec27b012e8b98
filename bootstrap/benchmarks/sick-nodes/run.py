#!/usr/bin/env python3
"""Measures what one sick member of three does to the clients of the other two, in RaftKV and in etcd.

Usage: run.py DISTRIBUTION [PATTERN]. The pattern selects rows by their names, such as 'clock|hung disk, leader'.
Needs root, cc, nft, wrk, Linux 5.19, and etcd on the PATH. It runs in a network namespace of its own.
docs/benchmarks.md has the method. The exit code is 1 if RaftKV has lost a write, a key or its history.
"""

import base64
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from members import NUMBERS, Member, build, encode, request, until

WARM_SECONDS = 6
FAULT_SECONDS = 15
WINDOW_SECONDS = 0.5
PAUSE_SECONDS = 0.02
FULL_LOAD_SECONDS = 600
DAY = 86400


@dataclass
class Fault:
    name: str
    begin: Callable[[Member], None]
    cause: str  # the pattern by which RaftKV's status names it


FAULTS = [
    Fault("syncs of 200 ms", lambda member: member.order(sync_millis=200), "node_slow"),
    Fault("syncs of 2 s", lambda member: member.order(sync_millis=2000), "node_slow"),
    Fault("hung disk", lambda member: member.order(sync_millis=10**9), "disk_stalled"),
    Fault("one failed sync", lambda member: member.order(failing_syncs=1), "log_stalled"),
    Fault("a tenth of a core", Member.starve, "node_slow"),
    Fault("blocked log", Member.block_log, "log_blocked"),
    Fault("dropped connections", Member.drop_connections, "unreachable"),
]
CLOCKS = {"a minute": 60, "a day": DAY, "ten years": 3650 * DAY}


class Writers:
    """Two clients at each member, each of which puts a new key 20 ms after the last one, and waits a second at most."""

    def __init__(self, members: list[Member]) -> None:
        self.acknowledged: list[tuple[float, float, str]] = []  # the end, the latency and the key
        self.ended = threading.Event()
        self.threads = [threading.Thread(target=self.write, args=(member,), daemon=True) for member in members * 2]
        for thread in self.threads:
            thread.start()

    def write(self, member: Member) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", member.port, timeout=1)
        while not self.ended.wait(PAUSE_SECONDS):
            key, began = f"load/{uuid.uuid4()}", time.monotonic()
            try:
                connection.request("POST", "/v3/kv/put", json.dumps({"key": encode(key), "value": encode("v" * 200)}))
                response = connection.getresponse()
                if response.read() and response.status == http.client.OK:
                    self.acknowledged.append((time.monotonic(), time.monotonic() - began, key))
            except (OSError, http.client.HTTPException):
                connection.close()

    def latencies(self, begin: float, end: float) -> list[float]:
        return [latency for at, latency, _ in self.acknowledged if begin <= at < end]

    def recovery(self, began: float, seconds: float) -> str:
        """Returns the time until the last window that lacks half of the usual writes, or has twice their latency."""
        usual = self.latencies(began - 2, began)
        windows, last = int(seconds / WINDOW_SECONDS), 0
        for window in range(1, windows + 1):
            found = self.latencies(began + (window - 1) * WINDOW_SECONDS, began + window * WINDOW_SECONDS)
            if len(found) < len(usual) / 2 * WINDOW_SECONDS / 2 or \
                    statistics.median(found) > 2 * statistics.median(usual) + 0.002:
                last = window
        return f"over {seconds}" if last >= windows - 1 else f"{last * WINDOW_SECONDS:.1f}"

    def lost(self, members: list[Member]) -> int:
        """Ends the clients, and returns how many acknowledged keys some member lacks."""
        self.ended.set()
        for thread in self.threads:
            thread.join()
        missing: set[str] = set()
        for member in members:
            missing |= {key for _, _, key in self.acknowledged} - keys_at(member)
        return len(missing)


def keys_at(member: Member) -> set[str]:
    query = {"key": encode("load/"), "range_end": encode("load0"), "keys_only": True}
    until(f"{member.name} serves", lambda: member.call("kv/range", query))
    return {base64.b64decode(entry["key"]).decode() for entry in member.call("kv/range", query)["kvs"]}


@contextlib.contextmanager
def cluster(dist: str | None, tools: str) -> Iterator[list[Member]]:
    """Yields the members of RaftKV, or without a distribution of etcd. The first one leads."""
    folder = tempfile.mkdtemp(dir=tools)
    members = [Member(dist, tools, folder, number) for number in NUMBERS]
    try:
        until("all members serve", lambda: all(member.call("kv/put", {"key": encode("first")}) for member in members))
        yield sorted(members, key=Member.leads, reverse=True)
    finally:
        for member in members:
            member.stop()
    shutil.rmtree(folder)


def observe(asked: Member, sick: Member, cause: str, began: float, seconds: float) -> str:
    """Waits for the end of the fault, and returns when a healthy member's status has first named it."""
    named = "-"
    while time.monotonic() < began + seconds:
        if named == "-" and asked.dist:
            nodes = json.loads(request(asked.http_port, "GET", "/cluster/nodes") or "{}").get("nodes", [])
            if any(node["id"] == sick.name and cause in json.dumps(node) for node in nodes):
                named = f"{time.monotonic() - began:.1f}"
        time.sleep(0.25)
    return named


def measure(dist: str | None, tools: str, fault: Fault, role: int) -> tuple[str, str, int]:
    """Returns the seconds until the clients recover and until the status names the cause, and the lost writes."""
    with cluster(dist, tools) as members:
        sick = members[role]
        healthy = [member for member in members if member is not sick]
        writers = Writers(healthy)
        time.sleep(WARM_SECONDS)
        began = time.monotonic()
        fault.begin(sick)
        named = observe(healthy[0], sick, fault.cause, began, FAULT_SECONDS)
        sick.heal()
        return writers.recovery(began, FAULT_SECONDS), named, writers.lost(members)


def wrong_clocks(dist: str, tools: str, selects: Callable[[str], object]) -> int:
    """Prints the rows of RaftKV's clocks. A key with a time to live and an old revision count as writes, too."""
    rows = [(f"clock {size} {side}, {name}", sign * seconds, role)
            for role, name in enumerate(("leader", "follower")) for size, seconds in CLOCKS.items()
            for side, sign in (("ahead", 1), ("behind", -1))]
    rows, all_lost, seconds = [row for row in rows if selects(row[0])], 0, 4
    if not rows:
        return 0
    with cluster(dist, tools) as members:
        for name, error, role in rows:
            sick, asked = members[role], members[2]
            writers = Writers([member for member in members if member is not sick])
            old = asked.call("kv/put", {"key": encode("past")})["header"]["revision"]
            request(asked.http_port, "PUT", "/keys/before?ttl=30s", "1")
            time.sleep(2.5)
            began = time.monotonic()
            sick.order(seconds_ahead=error)
            request(sick.http_port, "PUT", "/keys/during?ttl=30s", "1")
            named = observe(asked, sick, "clock_wrong", began, seconds)
            sick.heal()
            lost = writers.lost(members) + (not asked.call("kv/range", {"key": encode("past"), "revision": old}))
            lost += sum(request(asked.http_port, "GET", f"/keys/{key}") is None for key in ("before", "during"))
            print(f"| {name} | {writers.recovery(began, seconds)} | | {named} | {lost} | |", flush=True)
            all_lost += lost
    return all_lost


def equally_slow(dist: str, tools: str) -> None:
    with cluster(dist, tools) as members:
        term, writers = members[0].term(), Writers(members)
        for millis in (0, 200, 0, 2000, 0):
            for member in members:
                member.order(sync_millis=millis)
            time.sleep(FAULT_SECONDS if millis else WARM_SECONDS)
        lost = writers.lost(members)
        print(f"\nWith all disks equally slow: {members[0].term() - term} new terms, {lost} lost writes.")


def raised_alarms(members: list[Member]) -> list[str]:
    """Returns the codes of the alarms that the members have logged since their first start."""
    logs = "".join(pathlib.Path(member.data + ".log").read_text(errors="replace") for member in members)
    return sorted(set(re.findall(r"\(alarm (\w+)\)", logs)))


def full_load(dist: str, tools: str) -> None:
    """Puts random keys through 128 connections at each member, as fast as the cluster takes them."""
    with open(f"{tools}/puts.lua", "w") as script:
        script.write('request = function()\n'
                     '  return wrk.format("PUT", "/keys/k" .. math.random(100000), nil, string.rep("v", 200))\nend\n')
    with cluster(dist, tools) as members:
        term = members[0].term()
        loads = [subprocess.Popen(["wrk", "-t1", "-c128", f"-d{FULL_LOAD_SECONDS}s", "-s", script.name,
                                   f"http://127.0.0.1:{member.http_port}"], stdout=subprocess.PIPE, text=True)
                 for member in members]
        reports = "".join(load.communicate()[0] for load in loads)
        rate = sum(map(float, re.findall(r"Requests/sec: *([\d.]+)", reports)))
        refused = sum(map(int, re.findall(r"Non-2xx or 3xx responses: *(\d+)", reports)))
        print(f"\nIn {FULL_LOAD_SECONDS} s at {rate:.0f} puts a second: {members[0].term() - term} new terms, "
              f"{refused} refused puts, alarms: {', '.join(raised_alarms(members)) or 'none'}.")


def main() -> int:
    if len(sys.argv) not in (2, 3):
        print(__doc__, file=sys.stderr)
        return 2
    if "SICK_NODES_NAMESPACE" not in os.environ:
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv],
                   {**os.environ, "SICK_NODES_NAMESPACE": "yes"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    dist, selects = os.path.abspath(sys.argv[1]), re.compile("".join(sys.argv[2:])).search
    tools, all_lost = tempfile.mkdtemp(prefix="sick-nodes-", dir=os.environ.get("BENCH_DIR")), 0
    print(f"The logs are in {tools}, and stay there after a failure.", file=sys.stderr)
    build(tools)
    print("| fault | usual latency after, s | in etcd | named after, s | lost | in etcd |\n|---|" + "---:|" * 5)
    for fault in FAULTS:
        for role, name in enumerate(("leader", "follower")):
            if selects(row := f"{fault.name}, {name}"):
                ours, named, lost = measure(dist, tools, fault, role)
                theirs, _, lost_by_etcd = measure(None, tools, fault, role)
                print(f"| {row} | {ours} | {theirs} | {named} | {lost} | {lost_by_etcd} |", flush=True)
                all_lost += lost
    all_lost += wrong_clocks(dist, tools, selects)
    if selects("equally slow"):
        equally_slow(dist, tools)
    if selects("full load"):
        full_load(dist, tools)
    shutil.rmtree(tools)
    return 1 if all_lost else 0


if __name__ == "__main__":
    sys.exit(main())
