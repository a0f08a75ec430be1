"""The demo: prints events from the logs of the nodes, and at last each miner's work and coins."""

import json
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from . import miners
from .daemons import SATS, Daemon, daemons_of
from .errors import Failure
from .listing import print_table
from .nodes import Node, nodes_of
from .state import Cluster, holder_of, read_state

TURN_S = 0.25
ANSWER_S = 5  # a daemon may hang on purpose
# From then on, ten blocks of Bitcoin Cash count as one (docs/protocol/protocol.md).
FAST_BLOCKS_TIME = 1810382400


def say(kind: str, text: str) -> None:
    print(f"{time.strftime('%H:%M:%S')}  {kind:<6} {text}")


def worker_of(event: Any) -> str:
    return str(event.get("user", "a miner")).rpartition(".")[2]


def name_of(daemon: Daemon, address: str) -> str:
    return next((name for name, own in daemon.addresses.items() if own == address), address)


def percent(parts: Counter[str], key: str) -> str:
    return f"{100 * parts[key] / max(parts.total(), 1):5.1f} %"


class Story:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        cluster.timeout_s = ANSWER_S
        self.daemons = daemons_of(cluster)
        self.first_heights = [daemon.height() + 1 for daemon in self.daemons]
        self.read_bytes: Counter[int] = Counter()  # of each node's log
        self.stopped: set[str] = set()
        self.has_served: set[int] = set()
        self.found: dict[str, Any] = {}  # blocks that wait for the daemon's answer
        self.work: dict[int, Counter[str]] = {}  # hashes that each node has accepted
        self.note_work()
        self.earlier_work = sum(self.work.values(), Counter[str]())

    def introduce(self) -> None:
        state = self.cluster.state
        if state.rendezvous_node:
            print(f"No node has a seed. They use a private mainline DHT, {state.rendezvous_node}.")
        if miners.are_running(self.cluster):
            parts = ", ".join(f"{owner.name} {100 * owner.part:.0f} %" for owner in miners.OWNERS)
            print(f"Three miners share {state.hashrate:,} hashes a second: {parts}.")
        is_fast = state.chain == "bitcoincash-regtest" and time.time() >= FAST_BLOCKS_TIME
        first = "about the 60th" if is_fast else "the sixth"
        print(f"New work is paid from {first} block on. Until then, a block pays only its finder.")
        print("Ctrl-C ends the demo, and compares each miner's work and coins.\n")

    def note_work(self) -> None:
        """A stopped node keeps its last figures."""
        for node in nodes_of(self.cluster):
            with suppress(Failure):
                self.work[node.number] = Counter(
                    {
                        name_of(self.daemons[0], row["address"]): round(row["work_accepted"])
                        for row in node.ask("addresses")["addresses"]
                    }
                )

    def new_events(self, node: Node) -> Iterator[Any]:
        with node.process.log.open("rb") as log:
            log.seek(self.read_bytes[node.number])
            while (line := log.readline()).endswith(b"\n"):
                self.read_bytes[node.number] += len(line)
                with suppress(ValueError):
                    yield json.loads(line)

    def tell_block(self, node: Node, found: Any, result: Any) -> None:
        daemon = self.daemons[0 if found["event"] == "block found" else -1]
        kind = "aux" if daemon.is_aux else "block"
        text = f"{found['height']}, found by {worker_of(found)} at {node.name},"
        if result["fate"] not in ("accepted", "already known"):
            say(kind, f"{text} was not accepted: {result['reason'] or result['fate']}")
            return
        try:
            paid = daemon.payouts(found["hash"])
        except Failure as failure:
            say(kind, f"{text} was accepted, but {failure}")
            return
        say(kind, f"{text} pays {paid.total() / SATS:.2f} coins")
        rows = [
            [name_of(daemon, address), f"{sats / SATS:14.8f}", percent(paid, address)]
            for address, sats in paid.items()
        ]
        print_table(sorted(rows), 19)
        self.note_work()

    def tell(self, node: Node, event: Any) -> None:
        match event["event"]:
            case "block found" | "block of the auxiliary chain found":
                self.found[event["hash"]] = event
            case "result of a found block" if event["hash"] in self.found:
                self.tell_block(node, self.found.pop(event["hash"]), event)
            case "miner connected":
                say("miner", f"{worker_of(event)} connected to {node.name}")
            case "miner disconnected":
                say("miner", f"{worker_of(event)} left {node.name}")
            case "new link" | "switched to a heavier branch":
                if self.cluster.state.is_verbose and node.number == 1:
                    say("link", f"{event['height']}: {event['event']}, grains: {event['grains']}")
            case "loaded from disk":
                self.has_served.discard(node.number)
                if event["links"] > 0:
                    say("nodes", f"{node.name} continues from link {event['height']} on its disk")
            case "serving miners":
                self.has_served.add(node.number)
                say("nodes", f"{node.name} is synced and serves miners")
            case "not serving miners" if node.number not in self.has_served:
                pass
            case text if event["level"] in ("warn", "error"):
                reason = event.get("reason") or event.get("problem")
                say(event["level"], f"{node.name}: {text}" + (f": {reason}" if reason else ""))

    def tell_news(self) -> None:
        self.cluster.state = read_state(self.cluster.folder)
        nodes = nodes_of(self.cluster)
        for node in nodes:
            events = list(self.new_events(node))
            dialled = {each["address"] for each in events if each["event"] == "peer connected"}
            if met := [str(other.number) for other in nodes if other.peer in dialled]:
                noun = "node" if len(met) == 1 else "nodes"
                say("nodes", f"{node.name} connected to {noun} {', '.join(met)}")
            for event in events:
                self.tell(node, event)
        parts: list[Node | Daemon] = [*nodes, *self.daemons]
        stopped = {part.name for part in parts if not part.process.is_running()}
        for name in sorted(stopped - self.stopped):
            say("nodes", f'{name} has stopped; "testnet/run start {name.split()[-1]}" restarts it')
        self.stopped = stopped

    def follow(self, seconds: int) -> None:
        deadline = time.monotonic() + (seconds or float("inf"))
        while time.monotonic() < deadline and holder_of(self.cluster.folder).is_running():
            with suppress(FileNotFoundError):  # another command may remove the directory
                self.tell_news()
            time.sleep(TURN_S)

    def conclude(self) -> None:
        try:
            self.print_parts()
        except Failure:
            print("\nThe table of work and coins is missing, because the daemon does not answer.")

    def print_parts(self) -> None:
        self.note_work()
        columns = {"work": sum(self.work.values(), Counter[str]()) - self.earlier_work}
        counts = []
        for daemon, first in zip(self.daemons, self.first_heights):
            coins = columns["aux coins" if daemon.is_aux else "coins"] = Counter()
            heights = range(first, daemon.height() + 1)
            counts.append(len(heights))
            for height in heights:
                for address, sats in daemon.payouts(daemon.call("getblockhash", height)).items():
                    coins[name_of(daemon, address)] += sats
        rows = [["miner", *(f"{title:>7}" for title in columns), f"{'coins paid':>16}"]]
        for name in sorted({name for parts in columns.values() for name in parts}):
            paid = f"{columns['coins'][name] / SATS:16.8f}"
            rows.append([name, *(percent(parts, name) for parts in columns.values()), paid])
        print(f"\nBlocks of this run in the daemon's chain: {counts[0]}\n")
        print_table(rows)
        print("\nThe longer a pool runs, the closer the coins follow the work.")
