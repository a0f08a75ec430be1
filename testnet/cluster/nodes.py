"""One node of a cluster: its settings, its program and its control socket."""

import json
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from . import ports
from .daemons import daemons_of
from .errors import NotYet
from .processes import Process
from .state import Cluster

SEEDS_MAX = 8
ANSWER_S = 10
# A long coinbase is there to try devices. Users can change this line in the node's file.
TRIAL = "stratum-device-override = presumed"


class Node:
    def __init__(self, cluster: Cluster, number: int) -> None:
        self.cluster = cluster
        self.number = number
        self.name = f"node {number}"
        self.process = Process(cluster.folder, "node" if number == 1 else f"node{number}")
        self.data = cluster.folder / self.process.name
        self.config = self.data.with_suffix(".conf")
        self.token_file = self.data.with_suffix(".token")
        # A symbolic link: a live upgrade starts whatever the node's own command names by then.
        self.program = self.data.with_suffix(".bin") / "shoal"
        self.endpoints = ports.of_node(number, cluster.state.port_offset)
        self.endpoints += [(host, self.endpoints[0][1]) for host in cluster.state.home_addresses]
        self.stratum, self.http, self.peer, *self.home_stratum = (
            f"{host}:{port}" for host, port in self.endpoints
        )

    def ask(self, command: str, **parameters: object) -> Any:
        self.process.check()
        try:
            with socket.socket(socket.AF_UNIX) as control:
                control.settimeout(min(ANSWER_S, self.cluster.timeout_s))
                control.connect(str(self.data / "control.sock"))
                control.sendall(json.dumps({"command": command, **parameters}).encode() + b"\n")
                answer = json.loads(control.makefile("rb").readline())
        except (OSError, ValueError) as error:
            raise NotYet(f"{self.name} does not answer: {error}") from None
        if "error" in answer:
            raise NotYet(f"{self.name} refuses {command}: {answer['error']}")
        return answer

    def serving_status(self) -> Any:
        status = self.ask("status")
        if status["job"] is None or status["stratum"]["is_paused"]:
            raise NotYet(f"{self.name} serves no miners: {status['stratum']['pause_reason']}")
        if not status["network"]["may_mint"]:
            raise NotYet(f"{self.name} has not joined the pool: {status['network']['problem']}")
        if self.cluster.coin.is_merged and not status["job"].get("aux"):
            raise NotYet(f"{self.name} has no work for the auxiliary chain")
        return status

    def settings(self) -> dict[str, str]:
        state = self.cluster.state
        settings = {
            "config": str(self.config),
            "pool": str(self.cluster.folder / "pool"),
            "data": str(self.data),
            "stratum-listen": ",".join([self.stratum, *self.home_stratum]),
            "http-listen": self.http,
            "peer-listen": self.peer,
            "peer-public": self.peer,
            "upnp": "0",
            "rendezvous": "0",
            "log-format": "json",
        }
        if state.is_verbose:
            settings["log-level"] = "debug"
        if state.rendezvous_node:
            settings |= {"rendezvous": "1", "rendezvous-node": state.rendezvous_node}
        for daemon in daemons_of(self.cluster):
            settings |= daemon.settings()
        return settings | self.cluster.pace.node_settings()

    def write_seeds(self, group: list["Node"]) -> None:
        """Names the next nodes of the group, as in a ring, and keeps the user's own settings."""
        others = [node for node in group if node.number != self.number]
        others.sort(key=lambda node: (node.number - self.number) % ports.NODES_MAX)
        first = [TRIAL] if self.cluster.state.payees else []
        old = self.config.read_text().splitlines() if self.config.exists() else first
        lines = [f"seed = {node.peer}" for node in others[:SEEDS_MAX]]
        lines += [line for line in old if not line.startswith("seed = ")]
        self.config.write_text("".join(f"{line}\n" for line in lines))

    def set_program(self, program: Path) -> None:
        self.program.parent.mkdir(exist_ok=True)
        self.program.unlink(missing_ok=True)
        self.program.symlink_to(program)

    @contextmanager
    def trying(self, program: Path | None) -> Iterator[None]:
        """The node keeps this program unless the block fails."""
        before = self.program.readlink()
        self.set_program(program or before)
        try:
            yield
        except BaseException:
            self.set_program(before)
            raise

    def check_begun(self) -> None:
        dht = self.ask("dht")
        if not dht["has_begun"]:
            raise NotYet("it has not joined the network")
        # Two strangers that search in the same instant find each other only a minute later.
        if self.cluster.state.rendezvous_node and dht["rendezvous"]["announcements"] == 0:
            raise NotYet("it has not announced itself in the mainline DHT")

    def create_token(self) -> None:
        words = "token create --role=admin --label=testnet --expires=never".split()
        token = self.cluster.output([self.program, *words, "--data", self.data])
        self.token_file.touch(0o600)
        self.token_file.write_text(token)

    def start(self, peers: list["Node"]) -> None:
        """Returns when the node answers its peers."""
        is_stranger = self.cluster.state.rendezvous_node is not None
        ports.check_free(self.endpoints)
        self.write_seeds([] if is_stranger else peers)
        settings = self.settings() | ({} if peers or is_stranger else {"first-node": "1"})
        flags = [f"--{key}={value}" for key, value in settings.items()]
        self.process.start([self.program, "node", *flags])
        self.cluster.wait_for(self.name, self.check_begun)
        if not self.token_file.exists() or not self.ask("tokens")["tokens"]:
            self.create_token()


def nodes_of(cluster: Cluster) -> list[Node]:
    return [Node(cluster, number) for number in range(1, cluster.state.nodes + 1)]


def running_nodes(cluster: Cluster) -> list[Node]:
    return [node for node in nodes_of(cluster) if node.process.is_running()]
