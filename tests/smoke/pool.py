"""A pool on devchain in which every share is a link and a block, so no step waits for luck."""

import json
import os
from pathlib import Path
from typing import Any

from cluster import network, ports
from cluster.daemons import Daemon
from cluster.errors import NotYet
from cluster.nodes import Node
from cluster.processes import stop
from cluster.state import Cluster, State, holder_of

BITS = "2000ffff"  # of links and blocks: 256 hashes
DIFFICULTY = 2**-24  # the same target in Stratum
HASHRATE = 1000
WAIT_S = 60  # only ends a failing test
# The address of each node's miner. The second one uses Stratum V2.
MINERS = [
    "bcrt1q69ma9qpkejwmef0jy7ys69wxcrscjjrv06nwcn",
    "bcrt1p50k48lfxkqxxv6zc2jumuzyryeur776x6at2t3cqwxgsjqwagqgsu6468l",
    "myadhxvWjhdFXLcGZ6tPLE7ZyyVdihswtA",
]


def expect(what: str, actual: object, wanted: object) -> None:
    """A difference fails the check, unless a wait tries again."""
    if actual != wanted:
        raise NotYet(f"{what}: {actual}, wanted {wanted}")


class EasyNode(Node):
    def settings(self) -> dict[str, str]:
        settings = super().settings()
        del settings["stratum-difficulty"]
        return settings | {"stratum-difficulty-min": str(DIFFICULTY)}

    def count_peers(self) -> int:
        return len({peer["node_id"] for peer in self.ask("peers")["peers"] if peer["is_open"]})

    def payments(self, address: str, height: int) -> list[int]:
        """The satoshis that `shoal payouts` lists for this block."""
        words = ["payouts", address, "--json", f"--data={self.data}"]
        rows = json.loads(self.cluster.output([self.program, *words]))["payments"]
        return [int(row["amount_sats"]) for row in rows if row["height"] == height]

    def stop(self) -> int:
        """Returns the exit status."""
        self.process.check()
        stop([self.process])
        _, status = os.waitpid(int(self.process.pid_file.read_text()), 0)
        return os.waitstatus_to_exitcode(status)


class Pool:
    def __init__(self, binaries: Path, folder: Path) -> None:
        state = State("devchain", HASHRATE, len(MINERS), None, [], is_verbose=True)
        state.port_offset = ports.reserve(holder_of(folder))
        self.binaries = binaries
        self.cluster = Cluster(folder, state, WAIT_S)
        self.daemon = Daemon(self.cluster)
        self.nodes = [EasyNode(self.cluster, i + 1) for i in range(len(MINERS))]

    def start(self) -> None:
        """Only the first node is a seed, so the others have to discover each other."""
        flags = ["--bits", BITS, "--transactions", "0", "--port", str(self.daemon.port)]
        self.daemon.process.start([self.binaries / "devchain", *flags, "--no-auth"])
        self.cluster.wait_for("the daemon", self.daemon.height)
        flags = ["--name=smoke", "--chain=devchain", f"--daemon={self.daemon.url}"]
        # Links are at least a second apart, so they never get harder.
        flags += [f"--easiest-bits={BITS}", "--link-spacing=1", "--half-life=60"]
        flags += ["--grains-per-link=1", "--window-multiple=1000000"]
        shoal = self.binaries / "shoal"
        self.cluster.output([shoal, "pool", "new", *flags, self.cluster.folder / "pool"])
        for node in self.nodes:
            node.set_program(shoal)
            node.start([] if node.number == 1 else [self.nodes[0]])
            self.cluster.wait_for(f"a job of {node.name}", node.serving_status)

    def payouts(self, height: int) -> dict[str, int]:
        return self.daemon.payouts(self.daemon.call("getblockhash", height))

    def mine(self, i: int) -> None:
        """Miner i finds a block at its node. Returns once all nodes build on the new tips."""
        node = self.nodes[i]
        before = node.serving_status()
        flags = ["--url", node.stratum, "--user", MINERS[i], *(["--v2"] if i == 1 else [])]
        flags += ["--hashrate", str(HASHRATE), "--shares", "1"]
        self.cluster.output([self.binaries / "miner", *flags])
        self.cluster.wait_for(f"the block of {node.name}", lambda: check_new_tips(node, before))
        network.await_agreement(self.cluster, [*self.nodes])


def check_new_tips(node: Node, before: Any) -> None:
    now = node.serving_status()
    if now["tip"]["id"] == before["tip"]["id"] or now["job"]["prev"] == before["job"]["prev"]:
        raise NotYet("it still works on the old link or block")
