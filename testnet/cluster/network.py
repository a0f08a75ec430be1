"""Splits and joins the nodes, and waits until they agree.

A split needs no firewall: each node bans the addresses of the other groups, and so closes the
connections that it has dialled. Inbound ones all come from 127.0.0.1, so both sides need their ban.
"""

import time

from .daemons import daemons_of
from .errors import Failure, NotRunning, NotYet
from .nodes import Node, running_nodes
from .ports import NODES_MAX, peer_host
from .processes import RUN
from .state import Cluster

BAN_S = 365 * 86400
SHARES_S = 20  # a node reports a change of chain within 10 s, and is then asked for its shares
NUMBERS = range(1, NODES_MAX + 1)


def running_groups(cluster: Cluster) -> list[list[Node]]:
    nodes = running_nodes(cluster)
    groups = cluster.state.groups or [list(NUMBERS)]
    found = [[node for node in nodes if node.number in group] for group in groups]
    return [group for group in found if group]


def numbers_beside(node: Node) -> list[int]:
    """The node's group, including stopped nodes."""
    for group in node.cluster.state.groups or [list(NUMBERS)]:
        if node.number in group:
            return group
    raise Failure(f'{node.name} is in no group of the split: run "{RUN} heal" first')


def peers_of(node: Node) -> list[Node]:
    numbers = set(numbers_beside(node)) - {node.number}
    return [other for other in running_nodes(node.cluster) if other.number in numbers]


def banned_by(node: Node) -> set[int]:
    addresses = {ban["address"] for ban in node.ask("peers")["bans"]}
    return {number for number in NUMBERS if peer_host(number) in addresses}


def call_peers(node: Node) -> None:
    """A node forgets banned peers for minutes, but asks its seeds at once when they change."""
    for seeds in (list[Node](), peers_of(node)):
        node.write_seeds(seeds)
        node.ask("config/reload")


def check_connected(group: list[Node]) -> None:
    peers = {
        node.ask("dht")["own"]["node_id"]: {
            peer["node_id"] for peer in node.ask("peers")["peers"] if peer["is_open"]
        }
        for node in group
    }
    reached = {min(peers)}
    for _ in group:
        reached = reached.union(*(peers.get(each, ()) for each in reached))
    if not reached >= peers.keys():
        raise NotYet(f"nodes {[node.number for node in group]} are not all connected")


def apply_groups(cluster: Cluster) -> None:
    """Makes the bans of the running nodes fit the cluster's groups."""
    named = {number for group in cluster.state.groups for number in group}
    changed = []
    for node in running_nodes(cluster):
        banned, wanted = banned_by(node), named - set(numbers_beside(node))
        for number in wanted - banned:
            node.ask("peers/ban", address=peer_host(number), seconds=BAN_S, reason="testnet split")
        if banned != wanted:
            changed.append((node, banned - wanted))
    for node, freed in changed:
        for number in freed:
            node.ask("peers/unban", address=peer_host(number))
    for node, _ in changed:
        call_peers(node)
    for group in running_groups(cluster):
        cluster.wait_for("the nodes to connect", lambda: check_connected(group))
    keep_lone_nodes_mining(cluster)


def make_first(node: Node) -> None:
    # A release without this member mines on without peers anyway.
    if node.ask("settings").get("is_first_node") is False:
        node.ask("first-node", state="on")


def keep_lone_nodes_mining(cluster: Cluster) -> None:
    """Without a peer, a node would mine solo. Strangers, who search for each other, should."""
    for group in running_groups(cluster):
        if len(group) == 1 and not cluster.state.rendezvous_node:
            cluster.wait_for(group[0].name, lambda: make_first(group[0]))


def check_agreement(nodes: list[Node], block: str, allows_tie: bool) -> None:
    statuses = [node.serving_status() for node in nodes]
    for node, status in zip(nodes, statuses):
        both = f"{node.name} and {nodes[0].name}"
        if status["tip"]["work"] != statuses[0]["tip"]["work"]:
            raise NotYet(f"{both} have different best links")
        # After a split, a node fetches only a heavier chain.
        if status["tip"]["id"] != statuses[0]["tip"]["id"] and not allows_tie:
            raise NotYet(f'{both} have different chains of equal work; "{RUN} mine" decides')
        if status["job"]["prev"] != block:
            raise NotYet(f"{node.name} does not work on the daemon's best block")
        if status["job"]["link_height"] != status["tip"]["height"] + 1:
            raise NotYet(f"{node.name} does not work on its best link")


def await_agreement(cluster: Cluster, nodes: list[Node], allows_tie: bool = False) -> None:
    if not nodes:
        raise NotRunning(f'no node is running: use "{RUN} start 1"')
    daemon = daemons_of(cluster)[0]
    cluster.wait_for(
        "the nodes to agree",
        lambda: check_agreement(nodes, daemon.call("getbestblockhash"), allows_tie),
    )


def await_shares(cluster: Cluster, nodes: list[Node]) -> None:
    """Accepts a lasting difference, because nodes do not exchange shares that are too old."""
    deadline = time.monotonic() + SHARES_S

    def check() -> None:
        sets = {frozenset(share[0] for share in node.ask("loose")["shares"]) for node in nodes}
        if len(sets) > 1 and time.monotonic() < deadline:
            raise NotYet("they have different uncredited shares")

    cluster.wait_for("the nodes to agree", check)
