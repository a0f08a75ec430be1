"""What a block owes for the work in its window, beside what it pays in the daemon's chain."""

from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from .daemons import SATS, Daemon
from .errors import Failure, NotYet
from .listing import print_table
from .nodes import running_nodes
from .payees import addresses_of


@dataclass
class Account:
    """Of one block, by address."""

    daemon: Daemon
    block_hash: str
    paid: Counter[str]
    due: Counter[str] = field(default_factory=Counter)
    work: Counter[str] = field(default_factory=Counter)  # empty if it pays only its finder
    has_draw: bool = False


def ask_breakdown(daemon: Daemon, block_hash: str) -> Any:
    for node in running_nodes(daemon.cluster):
        with suppress(Failure):
            page = breakdown = node.ask("breakdown", id=block_hash)
            while page["next"]:
                page = node.ask("breakdown", id=block_hash, **{"from": page["next"]})
                breakdown["payees"] += page["payees"]
            if breakdown["is_whole"]:
                return breakdown
    raise NotYet("no node reports the work that it pays")


def divide(sats: int, work: Counter[str]) -> Counter[str]:
    """Rounds cumulatively, as the protocol does, so that no satoshi is left over."""
    due: Counter[str] = Counter()
    work_so_far = 0
    for address, hashes in work.most_common():
        work_so_far += hashes
        due[address] = sats * work_so_far // work.total() - due.total()
    return due


def read_account(daemon: Daemon, block_hash: str) -> Account:
    """Uses none of the node's amounts, only its credits."""
    account = Account(daemon, block_hash, daemon.payouts(block_hash))
    breakdown = ask_breakdown(daemon, block_hash)
    if window := breakdown["window"]:
        account.work.update({line["address"]: int(line["work"]) for line in breakdown["payees"]})
        account.due = divide(account.paid.total(), account.work)
        account.has_draw = window["exact"] < window["addresses"]
    return account


def named(daemon: Daemon, addresses: Counter[str]) -> list[tuple[str, set[str]]]:
    """The rows of a table. The built-in miners come first, and the staged payees share the last
    row. Others are named by the end of their address."""
    rows = [(name, {address}) for name, address in daemon.addresses.items() if address in addresses]
    staged = addresses.keys() & addresses_of(daemon.cluster)
    others = sorted(addresses.keys() - daemon.addresses.values() - staged)
    rows += [(f"...{address[-6:]}", {address}) for address in others]
    return rows + ([(f"{len(staged)} staged", staged)] if staged else [])


def part_of(parts: Counter[str], row: set[str]) -> int:
    return sum(parts[address] for address in row)


def coins(sats: int) -> str:
    return f"{sats // SATS}.{sats % SATS:08}"


def percent(parts: Counter[str], row: set[str]) -> str:
    return f"{100 * part_of(parts, row) / max(parts.total(), 1):.1f} %"


def print_block(account: Account, indent: int) -> None:
    rows = [
        [
            name,
            f"{percent(account.work, row)} of the work",
            f"{percent(account.paid, row)} of the coins",
            coins(part_of(account.paid, row)),
        ]
        for name, row in named(account.daemon, account.work + account.paid)
    ]
    print_table(rows, indent, has_numbers=True)


def print_totals(daemon: Daemon, shown: list[Account]) -> None:
    """Leaves out the blocks that a reorganisation has replaced."""
    accounts = [
        each for each in shown if each.daemon is daemon and daemon.is_in_chain(each.block_hash)
    ]
    noun = daemon.block_noun
    if not accounts:
        print(f"No {noun} of this run was shared among the miners.\n")
        return
    due = sum((each.due for each in accounts), Counter[str]())
    paid = sum((each.paid for each in accounts), Counter[str]())
    count = f"{len(accounts)} {noun}{'s' if len(accounts) > 1 else ''}"
    print(f"Totals of {count}, with the payouts read from the coin's own chain:\n")
    rows = [["miner", "due for its work", "paid by the blocks"]]
    for name, row in named(daemon, due + paid):
        rows.append([name, coins(part_of(due, row)), coins(part_of(paid, row))])
    print_table(rows, has_numbers=True)
    if any(each.due != each.paid and not each.has_draw for each in accounts):
        print("\nA block did not pay what was due. Please report this as a bug.\n")
    elif due != paid:
        print("\nSmall payouts were drawn by lot, so due and paid agree only on average.\n")
    else:
        print("\nDue and paid agree to the satoshi.\n")
