"""Gives the pool of the demo a past, so that its next block pays all built-in miners.

A block pays only work that is six levels old (docs/protocol/protocol.md, section 8). The owners
therefore mine links in the ratio of their hashrates, and blocks from outside the pool make these
old enough. Each step waits for all nodes, so neither luck nor a busy machine changes the parts.
Any further staged credit would distort the blocks that pay it, long after the warm-up.
"""

import random
import time

from . import miners
from .daemons import daemons_of
from .errors import NotYet
from .nodes import nodes_of
from .state import Cluster

LINKS = 6  # the owners' parts are sixths
DELAY_LEVELS = 6
# From then on, a level of Bitcoin Cash has ten blocks.
FAST_BLOCKS_TIME = 1810382400


def links_of(owner: miners.Owner) -> int:
    return round(LINKS * owner.part)


def delay_blocks(cluster: Cluster) -> int:
    is_fast = cluster.state.chain == "bitcoincash-regtest" and time.time() >= FAST_BLOCKS_TIME
    return DELAY_LEVELS * (10 if is_fast else 1)


def is_warm(cluster: Cluster) -> bool:
    """True if the next block of each coin pays all owners, at every node."""
    for node in nodes_of(cluster):
        payouts = node.ask("payouts")
        for daemon in daemons_of(cluster):
            block = (payouts["aux"] if daemon.is_aux else payouts)["next_block"]
            if block is None or block["is_solo"]:
                return False
            credited = {payee["address"] for payee in block["window"]["payees"]}
            if not credited.issuperset(daemon.addresses.values()):
                return False
    return True


def age_shares(cluster: Cluster) -> None:
    """Adds the blocks after which all shares count.

    After six levels without a link, a block would pay only its finder, so a link must follow. It is
    detached (protocol, section 5), so it earns no credit and the parts stay exact.
    """
    for _ in range(delay_blocks(cluster)):
        daemons_of(cluster)[0].generate()


def run(cluster: Cluster) -> None:
    nodes = nodes_of(cluster)

    def mine_link(owner: miners.Owner) -> None:
        miners.mine_link(nodes[miners.OWNERS.index(owner) % len(nodes)], owner)

    def check_warm() -> None:
        if not is_warm(cluster):
            raise NotYet("the next block would not pay all built-in miners")

    turns = [owner for owner in miners.OWNERS for _ in range(links_of(owner))]
    # The links leave the window one by one, so any fixed order would favour its last owner.
    random.shuffle(turns)
    for owner in turns:
        mine_link(owner)
    age_shares(cluster)
    mine_link(random.choice(turns))
    cluster.wait_for("the warm-up", check_warm)
