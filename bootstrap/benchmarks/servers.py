"""Gives a script its nodes, through launcher.sh."""

import os
import subprocess

PROGRAM = os.path.join(os.path.dirname(os.path.abspath(__file__)), "launcher.sh")


class Launcher(subprocess.Popen[str]):
    """The process that starts the nodes. The nodes end with its `with` block."""

    def __init__(self, dist: str, folder: str, first_port: int) -> None:
        command = [PROGRAM, dist, folder, str(first_port)]
        super().__init__(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def ask(self, *words: object) -> str:
        print(*words, sep="\t", file=self.stdin, flush=True)
        if self.stdout and (response := self.stdout.readline()):
            return response
        raise RuntimeError("the launcher has ended")

    def create(self, cluster: str, count: int) -> list[Node]:
        """Returns the nodes of a new RaftKV cluster, which do not run yet."""
        addresses = self.ask("create", cluster, "raftkv", count).split()
        return [Node(self, cluster, number, pair) for number, pair in enumerate(addresses, 1)]


class Node:
    """A node, with its ports for HTTP and for its peers."""

    def __init__(self, launcher: Launcher, cluster: str, number: int, addresses: str) -> None:
        self.launcher, self.cluster, self.number = launcher, cluster, number
        self.id = f"n{number}"
        self.port, self.peer_port = (int(address.split(":")[1]) for address in addresses.split(","))
        self.pid: int | None = None

    def start(self, *settings: str) -> None:
        self.pid = int(self.launcher.ask("start", self.cluster, self.number, *settings))

    def send_signal(self, signal: int) -> None:
        if self.pid is None:
            raise RuntimeError(f"{self.id} was not started")
        os.kill(self.pid, signal)
