"""The demo: prints events from the logs of the nodes, and at last what was due and paid."""

import json
import textwrap
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from . import accounts, miners, warm_up
from .daemons import SATS, Daemon, daemons_of
from .errors import Failure
from .nodes import Node, nodes_of
from .processes import RUN
from .state import Cluster, holder_of, read_state

TURN_S = 0.25
ANSWER_S = 5  # a daemon may hang on purpose
COLUMNS = 80
INDENT = len("12:00:00  ")
# These warnings are part of an ordinary start.
BEFORE_SYNC = ("not serving miners", "miners mine solo until the node has synced with a peer")


def worker_of(event: Any) -> str:
    return str(event.get("user", "a miner")).rpartition(".")[2]


class Story:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.daemons = daemons_of(cluster)
        self.read_bytes: Counter[int] = Counter()  # of each node's log
        self.stopped: set[str] = set()
        self.has_synced: set[int] = set()
        self.found: dict[str, Any] = {}  # blocks that wait for the daemon's answer
        self.shared: list[accounts.Account] = []
        self.needs_gap = True

    def say(self, text: str, has_table: bool = False) -> None:
        if self.needs_gap or has_table:
            print()
        self.needs_gap = has_table
        line = f"{time.strftime('%H:%M:%S')}  {text}"
        print(textwrap.fill(line, COLUMNS, subsequent_indent=" " * INDENT))

    def begin(self) -> None:
        cluster, state = self.cluster, self.cluster.state
        delay = warm_up.delay_blocks(cluster)
        if state.rendezvous_node:
            print(f"No node has a seed. They use a private mainline DHT, {state.rendezvous_node}.")
        if state.warms_up:
            parts = ", ".join(f"{owner.name} {100 * owner.part:.0f} %" for owner in miners.OWNERS)
            print(f"Three miners share {state.hashrate:,} hashes a second: {parts}.")
        if state.payees:
            print("The payees are made-up addresses with one staged share each.")
        print(f"Each block pays for recent shares. A new share counts after {delay} blocks.")
        if cluster.coin.is_merged:
            print('The same work also finds "aux blocks", which pay in a second coin.')
        print("Large pools draw the small payouts by lot, with the same pay on average.")
        print("Ctrl-C ends the demo, and compares what was due with what was paid.")
        if not state.warms_up:
            return
        if not warm_up.is_warm(cluster):
            self.stage_shares()
        self.catch_up()
        miners.start(cluster)

    def stage_shares(self) -> None:
        turns = ", ".join(f"{owner.name} {warm_up.links_of(owner)}" for owner in miners.OWNERS)
        self.say(
            "warm-up: at first, a pool pays only the finder of a block. The demo therefore stages "
            f"{warm_up.LINKS} equal shares ({turns}), and {warm_up.delay_blocks(self.cluster)} "
            "blocks of other miners, after which these shares count. One more share, which earns "
            "nothing, shows that the pool is active."
        )
        warm_up.run(self.cluster)
        self.say(
            "warm-up done: the next blocks pay only the staged shares, so their parts are exact. "
            "From now on the miners find shares by chance. Once these count, the parts vary "
            "around those of the hashrate."
        )

    def new_events(self, node: Node) -> Iterator[Any]:
        with node.process.log.open("rb") as log:
            log.seek(self.read_bytes[node.number])
            while (line := log.readline()).endswith(b"\n"):
                self.read_bytes[node.number] += len(line)
                with suppress(ValueError):
                    yield json.loads(line)

    def catch_up(self) -> None:
        """Of the events up to now, shows only problems."""
        for node in nodes_of(self.cluster):
            for event in self.new_events(node):
                if event["level"] in ("warn", "error"):
                    self.tell(node, event)
            self.has_synced.add(node.number)

    def tell_block(self, node: Node, found: Any, result: Any) -> None:
        daemon = self.daemons[0 if found["event"] == "block found" else -1]
        text = f"{daemon.block_noun} {found['height']}, found by {worker_of(found)} at {node.name},"
        if result["fate"] not in ("accepted", "already known"):
            self.say(f"{text} was not accepted: {result['reason'] or result['fate']}")
            return
        try:
            if not daemon.is_in_chain(found["hash"]):
                self.say(f"{text} lost to another block")
                return
            if found["solo"]:
                self.say(f"{text} pays only its finder")
                return
            account = self.cluster.wait_for(
                "its payouts", lambda: accounts.read_account(daemon, found["hash"])
            )
        except Failure as failure:
            self.say(f"{text} was accepted; {failure}")
            return
        text += f" pays {account.paid.total() / SATS:.2f} coins"
        if not account.work:
            self.say(f"{text} to its finder")
            return
        self.shared.append(account)
        self.say(text + (", with a draw" if account.has_draw else ""), has_table=True)
        accounts.print_block(account, INDENT)

    def tell(self, node: Node, event: Any) -> None:
        match event["event"]:
            case "block found" | "block of the auxiliary chain found":
                self.found[event["hash"]] = event
            case "result of a found block" if event["hash"] in self.found:
                self.tell_block(node, self.found.pop(event["hash"]), event)
            case "miner connected":
                self.say(f"{worker_of(event)} connected to {node.name}")
            case "miner disconnected":
                self.say(f"{worker_of(event)} left {node.name}")
            case "new link" | "switched to a heavier branch":
                if self.cluster.state.is_verbose and node.number == 1:
                    self.say(f"link {event['height']}: {event['event']}, grains: {event['grains']}")
            case "loaded from disk":
                self.has_synced.discard(node.number)
                if event["links"] > 0:
                    self.say(f"{node.name} continues from link {event['height']} on its disk")
            case "sync" if event["phase"] == "done" and node.number not in self.has_synced:
                self.has_synced.add(node.number)
                self.say(f"{node.name} is synced")
            case text if text in BEFORE_SYNC and node.number not in self.has_synced:
                pass
            case text if event["level"] in ("warn", "error"):
                reason = event.get("reason") or event.get("problem")
                self.say(f"{event['level']}: {node.name}: {text}{f': {reason}' if reason else ''}")

    def tell_news(self) -> None:
        self.cluster.state = read_state(self.cluster.folder)
        nodes = nodes_of(self.cluster)
        news = []
        for node in nodes:
            events = list(self.new_events(node))
            dialled = {each["address"] for each in events if each["event"] == "peer connected"}
            if met := [str(other.number) for other in nodes if other.peer in dialled]:
                noun = "node" if len(met) == 1 else "nodes"
                self.say(f"{node.name} connected to {noun} {', '.join(met)}")
            news += [(node, event) for event in events]
        for node, event in sorted(news, key=lambda each: str(each[1]["time"])):
            self.tell(node, event)
        parts: list[Node | Daemon] = [*nodes, *self.daemons]
        stopped = {part.name for part in parts if not part.process.is_running()}
        for name in sorted(stopped - self.stopped):
            self.say(f'{name} has stopped; "{RUN} start {name.split()[-1]}" restarts it')
        self.stopped = stopped

    def follow(self, seconds: int) -> None:
        self.cluster.timeout_s = ANSWER_S
        deadline = time.monotonic() + (seconds or float("inf"))
        while time.monotonic() < deadline and holder_of(self.cluster.folder).is_running():
            with suppress(FileNotFoundError):  # another command may remove the directory
                self.tell_news()
            time.sleep(TURN_S)

    def conclude(self) -> None:
        print()
        for daemon in self.daemons:
            try:
                accounts.print_totals(daemon, self.shared)
            except Failure:
                print(f"The totals are missing, because the {daemon.name} does not answer.\n")
