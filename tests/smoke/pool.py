"""A pool on devchain in which every share is a link and a block, so no step waits for luck."""

import http.client
import json
import re
from contextlib import closing
from typing import Any, NamedTuple

from programs import WAIT_S, Failure, Programs, free_port, wait_for

BITS = "2000ffff"  # of links and blocks: 256 hashes
DIFFICULTY = 2**-24  # the same target in Stratum
HASHRATE = 1000


class Miner(NamedTuple):
    address: str
    script: str
    flags: list[str]


# One for each node.
MINERS = [
    Miner(
        "bcrt1q69ma9qpkejwmef0jy7ys69wxcrscjjrv06nwcn",
        "0014d177d28036cc9dbca5f227890d15c6c0e189486c",
        [],
    ),
    Miner(
        "bcrt1p50k48lfxkqxxv6zc2jumuzyryeur776x6at2t3cqwxgsjqwagqgsu6468l",
        "5120a3ed53fd26b00c66685854b9be088326783f7b46d756a5c70071910901dd4011",
        ["--v2"],
    ),
    Miner(
        "myadhxvWjhdFXLcGZ6tPLE7ZyyVdihswtA",
        "76a914c62469647fb7c14f454a6cf37428cdbdb964918388ac",
        [],
    ),
]


class Daemon:
    def __init__(self, programs: Programs) -> None:
        flags = ["--bits", BITS, "--transactions", "0", "--port", "0", "--no-auth"]
        programs.start("devchain", "devchain", *flags)
        log = programs.log_path("devchain")
        port = wait_for("devchain", lambda: re.search(r" port=(\d+) ", log.read_text()))[1]
        self.host = f"127.0.0.1:{port}"
        self.url = f"http://{self.host}"

    def call(self, method: str, *params: object) -> Any:
        request = json.dumps({"id": 1, "method": method, "params": params})
        try:
            with closing(http.client.HTTPConnection(self.host, timeout=WAIT_S)) as connection:
                connection.request("POST", "/", request)
                answer = json.load(connection.getresponse())
        except OSError as error:
            raise Failure(f"{method}: {error}") from error
        if answer["error"] is not None:
            raise Failure(f"{method}: {answer['error']}")
        return answer["result"]

    def height(self) -> int:
        return int(self.call("getblockcount"))

    def payouts(self, height: int) -> dict[str, int]:
        """The satoshis that the coinbase of this block pays to each script."""
        coinbase = self.call("getblock", self.call("getblockhash", height), 2)["tx"][0]
        return {
            output["scriptPubKey"]["hex"]: round(output["value"] * 10**8)
            for output in coinbase["vout"]
            if output["value"] > 0
        }


class Node:
    def __init__(self, programs: Programs, name: str, *flags: str) -> None:
        """Starts the node, and waits until it has work for miners."""
        self.programs = programs
        self.name = name
        programs.start(
            name,
            "shoal",
            "node",
            "--pool=smoke.pool",
            f"--data={name}",
            "--stratum-listen=127.0.0.1:0",
            f"--peer-listen=127.0.0.1:{free_port()}",
            "--http-listen=",
            "--upnp=0",
            "--rendezvous=0",
            f"--stratum-difficulty-min={DIFFICULTY}",
            "--log-level=debug",
            *flags,
        )
        wait_for(f"a job of {name}", lambda: self.ask("status")["job"] is not None)

    def ask(self, *command: str) -> Any:
        self.programs.check_running(self.name)
        return json.loads(self.programs.output("shoal", *command, "--json", "--data", self.name))

    def count_peers(self) -> int:
        return len({peer["node_id"] for peer in self.ask("peers")["peers"] if peer["is_open"]})

    def payments(self, address: str) -> list[tuple[int, int]]:
        """The height and the satoshis of each payment."""
        rows = self.ask("payouts", address)["payments"]
        return [(row["height"], int(row["amount_sats"])) for row in rows]


class Pool:
    def __init__(self, programs: Programs) -> None:
        self.programs = programs
        self.nodes: list[Node] = []

    def start(self) -> None:
        """Only the first node is a seed, so the others have to discover each other."""
        self.daemon = Daemon(self.programs)
        daemon = f"--daemon={self.daemon.url}"
        self.programs.output(
            "shoal",
            "pool",
            "new",
            "--name=smoke",
            "--chain=devchain",
            daemon,
            f"--easiest-bits={BITS}",
            "--link-spacing=1",  # Links are at least a second apart, so they never get harder.
            "--half-life=60",
            "--grains-per-link=1",
            "--window-multiple=1000000",
            "smoke.pool",
        )
        self.nodes.append(Node(self.programs, "node1", daemon, "--first-node"))
        seed = self.nodes[0].ask("dht")["own"]["seed"]
        for number in range(2, len(MINERS) + 1):
            self.nodes.append(Node(self.programs, f"node{number}", daemon, f"--seed={seed}"))

    def mine(self, i: int) -> None:
        """Miner i finds a block at its node. Returns once all nodes build on the new tips."""
        node, miner = self.nodes[i], MINERS[i]
        before = node.ask("status")
        flags = ["--url", f"127.0.0.1:{before['stratum']['ports'][0]}", "--user", miner.address]
        flags += ["--hashrate", str(HASHRATE), "--shares", "1", *miner.flags]
        self.programs.start("miner", "miner", *flags)
        self.programs.await_end("miner")
        wait_for(f"all nodes to build on the block of {node.name}", lambda: self.agrees(before))

    def agrees(self, before: Any) -> bool:
        """True if all nodes have jobs on the same tips, which are above those of this status."""
        statuses = [node.ask("status") for node in self.nodes]
        link, block = statuses[0]["tip"], self.daemon.call("getbestblockhash")
        return all(
            status["tip"]["id"] == link["id"] != before["tip"]["id"]
            and status["job"] is not None
            and status["job"]["link_height"] == link["height"] + 1
            and status["job"]["prev"] == block != before["job"]["prev"]
            for status in statuses
        )
