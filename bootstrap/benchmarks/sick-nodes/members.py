"""Three members of RaftKV or etcd, whose disks, clocks, logs, processors and connections can be made sick."""

import base64
import contextlib
import http.client
import json
import os
import signal
import struct
import subprocess
import threading
import time
from collections.abc import Callable
from typing import Any

HERE = os.path.dirname(os.path.abspath(__file__))
NUMBERS = (1, 2, 3)
FIRST_GROUP = 61000  # The firewall tells a member's connections by its group.


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def build(folder: str) -> None:
    compiler = ["cc", "-std=gnu23", "-O2", "-Wall", "-Wextra", "-Werror"]
    subprocess.run([*compiler, "-pthread", "-o", f"{folder}/syncs", f"{HERE}/syncs.c"], check=True)
    subprocess.run([*compiler, "-shared", "-fPIC", "-o", f"{folder}/clock.so", f"{HERE}/clock.c", "-ldl"], check=True)


def until(what: str, holds: Callable[[], object], seconds: float = 60) -> None:
    end = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > end:
            raise TimeoutError(f"not within {seconds} s: {what}")
        time.sleep(0.1)


def request(port: int, method: str, path: str, body: str | None = None, timeout: float = 2) -> str | None:
    """Returns the body of a successful response, or None."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=timeout)
    with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
        connection.request(method, path, body)
        response = connection.getresponse()
        if response.status < 300:
            return response.read().decode()
    return None


class Member:
    """One member. It starts again a second after its process has ended, as under a supervisor."""

    def __init__(self, dist: str | None, tools: str, folder: str, number: int) -> None:
        self.dist, self.tools, self.number = dist, tools, number
        self.name, self.data = f"n{number}", f"{folder}/n{number}"
        self.port, self.peer_port, self.http_port = 2370 + number, 2380 + number, 8080 + number
        self.orders = os.open(self.data + ".orders", os.O_RDWR | os.O_CREAT)
        self.order()
        self.reads_log, self.has_cpu, self.ended = threading.Event(), threading.Event(), threading.Event()
        self.reads_log.set()
        self.log_out, self.log_in = os.pipe()
        self.process = self.start()
        self.threads = [threading.Thread(target=work, daemon=True) for work in (self.supervise, self.copy_log)]
        for thread in self.threads:
            thread.start()

    def command(self) -> list[str]:
        if self.dist:
            members = ",".join(f"n{n}=127.0.0.1:{2380 + n}" for n in NUMBERS)
            return [
                f"{self.dist}/bin/kvstore", f"--storage.data-dir={self.data}", f"--etcd.addr=127.0.0.1:{self.port}",
                f"--server.http-addr=127.0.0.1:{self.http_port}", f"--server.grpc-addr=127.0.0.1:{9090 + self.number}",
                "--raft.enabled", f"--raft.node-id={self.name}", f"--raft.raft-addr=127.0.0.1:{self.peer_port}",
                f"--raft.initial-cluster={members}",
            ]
        client, peer = f"http://127.0.0.1:{self.port}", f"http://127.0.0.1:{self.peer_port}"
        return [
            "etcd", f"--name={self.name}", f"--data-dir={self.data}", f"--listen-client-urls={client}",
            f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
            "--initial-cluster=" + ",".join(f"n{n}=http://127.0.0.1:{2380 + n}" for n in NUMBERS),
        ]

    def start(self) -> subprocess.Popen[bytes]:
        orders = self.data + ".orders"
        return subprocess.Popen(
            [f"{self.tools}/syncs", orders, *self.command()], stdout=self.log_in, stderr=self.log_in,
            env={**os.environ, "LD_PRELOAD": f"{self.tools}/clock.so", "ORDERS": orders},
            group=FIRST_GROUP + self.number)

    def supervise(self) -> None:
        while not self.ended.wait(1):
            if self.process.poll() is not None:
                self.process = self.start()

    def copy_log(self) -> None:
        with open(self.data + ".log", "ab", buffering=0) as log:
            while self.reads_log.wait() and (text := os.read(self.log_out, 1 << 16)):
                log.write(text.lstrip(b"\n"))

    def order(self, sync_millis: int = 0, failing_syncs: int = 0, seconds_ahead: int = 0) -> None:
        os.pwrite(self.orders, struct.pack("3q", sync_millis, failing_syncs, seconds_ahead), 0)

    def starve(self) -> None:
        """Lets the process run for 10 ms in each 100 ms, as a container's limit does."""
        def throttle() -> None:
            while not self.has_cpu.is_set():
                self.process.send_signal(signal.SIGSTOP)
                time.sleep(0.09)
                self.process.send_signal(signal.SIGCONT)
                time.sleep(0.01)
        self.has_cpu.clear()
        threading.Thread(target=throttle, daemon=True).start()

    def block_log(self) -> None:
        """Fills the pipe of the log, and asks for something that the member logs."""
        self.reads_log.clear()
        filler = os.open(f"/proc/self/fd/{self.log_in}", os.O_WRONLY | os.O_NONBLOCK)
        for _ in range(2):  # The reader takes one more part.
            with contextlib.suppress(BlockingIOError):
                while True:
                    os.write(filler, b"\n")
            time.sleep(0.05)
        os.close(filler)
        if self.dist:
            request(self.http_port, "POST", "/admin/snapshot", timeout=0.3)
        else:
            request(self.port, "POST", "/v3/kv/compaction", '{"revision":2}', timeout=0.3)

    def drop_connections(self) -> None:
        rules = (f"tcp dport {self.peer_port} drop; tcp sport {self.peer_port} drop; "
                 f"meta skgid {FIRST_GROUP + self.number} tcp dport 2381-2383 drop;")
        subprocess.run(["nft", f"table ip sick {{ chain out {{ type filter hook output priority 0; {rules} }}; }}"],
                       check=True)

    def heal(self) -> None:
        self.order()
        self.has_cpu.set()
        self.reads_log.set()
        subprocess.run(["nft", "delete table ip sick"], stderr=subprocess.DEVNULL, check=False)

    def call(self, path: str, body: dict[str, Any]) -> dict[str, Any]:
        """Returns the response of etcd's API; an empty one if the call has failed."""
        return dict(json.loads(request(self.port, "POST", "/v3/" + path, json.dumps(body), 5) or "{}"))

    def leads(self) -> bool:
        status = self.call("maintenance/status", {})
        return bool(status) and status.get("leader") == status["header"]["member_id"]

    def term(self) -> int:
        return int(self.call("maintenance/status", {})["raftTerm"])

    def stop(self) -> None:
        self.ended.set()
        self.threads[0].join()
        self.heal()
        self.process.kill()
        self.process.wait()
        os.close(self.log_in)
        os.close(self.orders)
