"""The built-in miners: they run all the time, or find single blocks on demand."""

import time
from typing import NamedTuple

from .coins import AUXILIARY
from .daemons import daemons_of
from .errors import Failure, NotYet
from .network import await_agreement, peers_of
from .nodes import Node, nodes_of
from .processes import MINER, RUN, Command, Process, stop
from .state import Cluster

ON_DEMAND_SPEED = 5  # times the cluster's hashrate
LEAD_MAX_S = 10  # of the best link's time before a block; nodes hold back links that lead by 60 s


class Owner(NamedTuple):
    name: str
    team: str  # two teams give the page of standings some content
    part: float  # of the hashrate
    scheme: str


OWNERS = [
    Owner("ana", "reef", 3 / 6, "stratum+tcp"),
    Owner("ben", "reef", 2 / 6, "stratum2+tcp"),
    Owner("cho", "atoll", 1 / 6, "stratum+tcp"),
]


def password_of(cluster: Cluster, owner: Owner) -> str:
    return f"doge={AUXILIARY[owner.name]}" if cluster.coin.is_merged else "x"


def command_of(owner: Owner, nodes: list[Node], hashrate: float, is_fixed: bool) -> Command:
    cluster = nodes[0].cluster
    options = f",d={cluster.pace.link_difficulty:.12f}" if is_fixed else ""
    flags = [word for node in nodes for word in ("--url", f"{owner.scheme}://{node.stratum}")]
    flags += ["--user", f"{cluster.coin.addresses[owner.name]}.{owner.name}@{owner.team}"]
    flags += ["--password", password_of(cluster, owner) + options]
    flags += ["--hashrate", str(max(1, round(hashrate)))]
    return [MINER, *flags, *(["--scrypt"] if cluster.coin.is_scrypt else [])]


def check_processor(cluster: Cluster) -> None:
    if not cluster.pace.suits_processor:
        raise Failure("a processor is too slow for the --hashrate of this cluster: use the device")


def processes_of(cluster: Cluster) -> list[Process]:
    """One for each owner, and one for each further node.

    The demo has no further ones, so that an owner's dashboard measures all of that owner's work.
    """
    count = len(OWNERS) if cluster.state.warms_up else max(len(OWNERS), cluster.state.nodes)
    return [Process(cluster.folder, f"miner-{i}") for i in range(count)]


def are_running(cluster: Cluster) -> bool:
    return any(process.is_running() for process in processes_of(cluster))


def start(cluster: Cluster) -> None:
    check_processor(cluster)
    nodes, processes = nodes_of(cluster), processes_of(cluster)
    stop(processes)
    owners = [OWNERS[i % len(OWNERS)] for i in range(len(processes))]
    is_fixed = cluster.state.payees > 0  # all shares weigh the same, so they must cost the same
    for i, (owner, process) in enumerate(zip(owners, processes)):
        first = i % len(nodes)  # it fails over to the others
        hashrate = cluster.state.hashrate * owner.part / owners.count(owner)
        process.start(command_of(owner, nodes[first:] + nodes[:first], hashrate, is_fixed))


def mine_one(node: Node, owner: Owner, unit: str) -> None:
    """Runs a fast miner for one "share" or "block". Its shares are as hard as the easiest link."""
    cluster = node.cluster
    process = Process(cluster.folder, "miner-on-demand")

    def check_found() -> None:
        if process.is_running():
            raise NotYet(f"the miner has not found one; see {process.log}")

    hashrate = ON_DEMAND_SPEED * cluster.state.hashrate
    command = command_of(owner, [node], hashrate, is_fixed=True)
    try:
        process.start([*command, f"--{unit}s", "1", "--seconds", str(cluster.timeout_s + 1)])
        cluster.wait_for(f"a {unit}", check_found)
    finally:
        stop([process])


def mine_link(node: Node, owner: Owner) -> None:
    """Returns when the node's group builds on the link."""
    cluster, group = node.cluster, [node, *peers_of(node)]

    def attempt() -> None:
        mine_one(node, owner, "share")
        if node.ask("status")["tip"]["height"] <= height:
            raise NotYet("no share was hard enough")

    await_agreement(cluster, group, allows_tie=True)
    height = node.ask("status")["tip"]["height"]
    cluster.wait_for("a link", attempt)
    await_agreement(cluster, group)


def mine_block(node: Node) -> None:
    """The owners take turns. Returns when the node's group builds on the block."""
    cluster = node.cluster
    check_processor(cluster)
    daemon, group = daemons_of(cluster)[0], [node, *peers_of(node)]

    def check_clock() -> None:
        if node.ask("status")["tip"]["time"] > time.time() + LEAD_MAX_S:
            raise NotYet("the share-chain is ahead of it")

    def check_accepted() -> None:
        if daemon.height() <= height:
            raise NotYet(f'the daemon has not accepted it; see "{RUN} logs {node.number}"')

    cluster.wait_for("the clock", check_clock)
    await_agreement(cluster, group, allows_tie=True)
    height = daemon.height()
    mine_one(node, OWNERS[height % len(OWNERS)], "block")
    cluster.wait_for("a block", check_accepted)
    await_agreement(cluster, group)
