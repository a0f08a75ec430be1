"""Stages the addresses of --payees, so that every job pays them all.

A processor cannot match the work of a device. In such a cluster, links and blocks therefore take
two hashes, and never get harder (coins.py). Every share is both, and has the same weight whatever
its difficulty, so one share keeps an address in the payouts.

A node of its own takes these shares, and the cluster's nodes sync from it. They can then have the
difficulty of a device from the start, and list none of the addresses as a worker.
"""

import hashlib
import json
import shutil
import socket
from contextlib import ExitStack
from itertools import count
from typing import Any

from . import addresses, network, warm_up
from .daemons import daemons_of
from .errors import Failure, NotYet
from .nodes import Node
from .ports import NODES_MAX
from .processes import SHOAL, stop
from .state import Cluster

# Links are a second apart, so shares come in batches: one link can credit 64 others.
BATCH = 60
DIFFICULTY = "1e-9"  # the lowest setting
TARGET = 1 << 252  # meets it with SHA-256d, and with scrypt the easiest link


class StagingNode(Node):
    """Its directory exists from before the pool file until the staging is complete."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, NODES_MAX + 1)

    def settings(self) -> dict[str, str]:
        return super().settings() | {
            "stratum-listen": self.stratum,
            "stratum-difficulty": DIFFICULTY,
            "stratum-difficulty-min": "0",
            "first-node": "1",
        }


def sha256d(data: bytes) -> bytes:
    return hashlib.sha256(hashlib.sha256(data).digest()).digest()


class Payee:
    """A client of Stratum V1 for one share. Unlike the miner, it can wait for the others of its
    batch, whose job the first share replaces."""

    def __init__(self, connection: socket.socket, address: str, cluster: Cluster) -> None:
        self.connection = connection
        self.lines = connection.makefile("rb")
        self.address = address
        self.is_scrypt = cluster.coin.is_scrypt
        self.send("mining.subscribe", "shoal-miner/staging")
        _, self.extranonce1, self.extranonce2_size = self.receive("id", "mining.subscribe")
        aux = ",doge=none" if cluster.coin.is_merged else ""
        self.send("mining.authorize", address, f"d={DIFFICULTY}{aux}")
        self.share = self.solve(*self.receive("method", "mining.notify")[:8])

    def send(self, method: str, *params: object) -> None:
        request = {"id": method, "method": method, "params": params}
        self.connection.sendall(json.dumps(request).encode() + b"\n")

    def receive(self, key: str, value: str) -> Any:
        for message in map(json.loads, self.lines):
            if message.get("error"):
                raise Failure(f"staging {self.address} failed: {message['error']}")
            if message.get(key) == value:
                return message.get("params") or message["result"]
        raise Failure(f"staging {self.address} failed: the node has closed the connection")

    def pow_of(self, header: bytes) -> int:
        if self.is_scrypt:
            digest = hashlib.scrypt(header, salt=header, n=1024, r=1, p=1, dklen=32)
        else:
            digest = sha256d(header)
        return int.from_bytes(digest, "little")

    def solve(self, job: str, prev: str, before: str, after: str, *rest: Any) -> list[str]:
        branch, version, bits, time = rest
        extranonce2 = "00" * self.extranonce2_size
        root = sha256d(bytes.fromhex(before + self.extranonce1 + extranonce2 + after))
        for sibling in branch:
            root = sha256d(root + bytes.fromhex(sibling))
        head = swap_words(version + prev) + root + swap_words(time + bits)
        nonces = (f"{nonce:08x}" for nonce in count())
        nonce = next(each for each in nonces if self.pow_of(head + swap_words(each)) < TARGET)
        return [self.address, job, extranonce2, time, nonce]


def swap_words(text: str) -> bytes:
    return b"".join(bytes.fromhex(text[at : at + 8])[::-1] for at in range(0, len(text), 8))


def mine_batch(node: Node, batch: list[str]) -> None:
    """One share becomes the next link and block. The link after it credits the others."""
    cluster = node.cluster
    network.await_agreement(cluster, [node])
    daemon = daemons_of(cluster)[0]
    height = daemon.height()

    def check_accepted() -> None:
        if daemon.height() <= height:
            raise NotYet("the daemon has not accepted it")

    with ExitStack() as stack:
        dial = (socket.create_connection(node.endpoints[0], cluster.timeout_s) for _ in batch)
        payees = [Payee(stack.enter_context(one), to, cluster) for one, to in zip(dial, batch)]
        for payee in payees:
            payee.send("mining.submit", *payee.share)
        for payee in payees:
            payee.receive("id", "mining.submit")
            payee.lines.close()
    cluster.wait_for("a staged block", check_accepted)


def addresses_of(cluster: Cluster) -> list[str]:
    return [addresses.make_up(cluster.coin.prefix, i) for i in range(cluster.state.payees)]


def check_paid(node: Node) -> None:
    outputs = node.serving_status()["job"]["outputs"]
    if outputs != node.cluster.state.payees:
        raise NotYet(f"the job of {node.name} pays {outputs} addresses")


def stage(node: StagingNode) -> None:
    """Leaves the node running."""
    cluster = node.cluster
    node.set_program(SHOAL)
    node.start([])
    *others, last = addresses_of(cluster)
    daemon = daemons_of(cluster)[0]
    if daemon.height() > 0:  # a share on a much later block than its link's earns nothing
        mine_batch(node, [last])
    for at in range(0, len(others), BATCH):
        mine_batch(node, others[at : at + BATCH])
        daemon.generate()  # the job on the batch's own block was made before its last shares
    mine_batch(node, [last])
    warm_up.age_shares(cluster)
    mine_batch(node, [last])
    cluster.wait_for("the payees", lambda: check_paid(node))


def hand_over(staging: StagingNode, nodes: list[Node]) -> None:
    """Removes the staging node, once the others have its chain."""
    cluster = staging.cluster
    for node in nodes:
        cluster.wait_for("the payees", lambda: check_paid(node))
    stop([staging.process])
    if not cluster.state.rendezvous_node:
        for node in nodes:
            network.call_peers(node)
    network.apply_groups(cluster)
    shutil.rmtree(staging.data)
