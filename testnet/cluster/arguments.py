"""The command line."""

import os
import re
import shutil
from argparse import (
    REMAINDER,
    SUPPRESS,
    ArgumentParser,
    ArgumentTypeError,
    Namespace,
    RawDescriptionHelpFormatter,
)
from collections.abc import Callable
from pathlib import Path
from typing import NoReturn

from . import commands
from .coins import COINS
from .errors import Misuse
from .ports import NODES_MAX
from .processes import IS_INSTALLED, RUN, TOP

TIMEOUT_S = 60
MANUAL = TOP.parent / "share/doc/shoal" if IS_INSTALLED else "docs"
PAYEES_MAX = 1000  # the protocol's limit of outputs
# As in testnet/devchain/fault.h.
FAULTS = {
    "off": "works again",
    "hang": "accepts requests, and never answers them",
    "slow": "holds its answers until the fault ends",
    "garbage": "answers with bytes that are not JSON",
    "error500": "answers with HTTP status 500 and an HTML page",
    "empty": "answers with an empty body",
    "warmup": "answers with error -28, like a full node that is starting",
    "overpay": "offers a satoshi too much, so that blocks are invalid",
    "other-chain": 'reports the chain "main", and builds on an unknown block',
    "reject": "rejects every block with bad-cb-amount",
    "expired": "answers with error -100, like an expired Bitcoin Cash Node",
    "no-peers": "refuses templates with error -9, as without peers",
    "denied": "answers with HTTP status 403, as for a forbidden call",
}
FAULTS_HELP = "kinds of fault, and what the daemon then does:\n" + "\n".join(
    f"  {kind:13}{text}" for kind, text in FAULTS.items()
)
CHAINS = {"bitcoind": "regtest", "litecoind": "litecoin-regtest"}
SWITCHES = {
    "--detach": "return when all nodes serve miners, and leave the cluster running",
    "--no-miners": "start with the built-in miners paused",
    "--merged": "merged mining of two scrypt coins, like Litecoin and Dogecoin",
    "--cash": "the regtest of Bitcoin Cash, with its rules and addresses",
    "--lan": "open the Stratum ports, and no others, to the home network",
    "--strangers": "no seeds: the nodes find each other in a private mainline DHT",
    "--verbose": "show each link of the share-chain, and log at level debug",
    "--no-install": "in a checkout: install no package, and download no compiler",
    "--no-build": "in a checkout: use the programs in build/bin as they are",
}


class Parser(ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Misuse(f'{message}; see "{self.prog} --help"')


def number(least: int, most: int) -> Callable[[str], int]:
    def read(text: str) -> int:
        if not text.isdecimal() or not least <= int(text) <= most:
            raise ArgumentTypeError(f'"{text}" must be a whole number from {least} to {most}')
        return int(text)

    return read


def hashrate(text: str) -> int:
    found = re.fullmatch(r"(\d+(?:\.\d+)?) ?([KMGTP]?)(H(/S)?)?", text.upper())
    rate = float(found[1]) * 1e3 ** " KMGTP".index(found[2]) if found else 0
    if not 100 <= rate <= 1e15:
        raise ArgumentTypeError(f'"{text}" must be from 100 to 1P hashes a second, such as 1.2T')
    return round(rate)


def program(text: str) -> Path:
    found = shutil.which(text)
    if found is None:
        raise ArgumentTypeError(f'"{text}" is neither an installed program nor the path of one')
    return Path(found).absolute()


def directory(text: str) -> Path:
    if not text:
        raise ArgumentTypeError("the directory is missing")
    return Path(text).resolve()


def add_common(parser: ArgumentParser) -> None:
    text = "the cluster's directory, which is kept (default: $TESTNET_DATA, or a temporary one)"
    parser.add_argument("--data", type=directory, metavar="DIR", default=SUPPRESS, help=text)
    text = f"time limit of each step, in seconds (default: {TIMEOUT_S})"
    seconds = number(1, 86400)
    parser.add_argument("--timeout", type=seconds, metavar="N", default=SUPPRESS, help=text)


def add_start(parser: ArgumentParser) -> None:
    add = parser.add_argument_group("options for starting a cluster").add_argument
    text = f"number of nodes, 1 to {NODES_MAX} (default: 1; with --cash or --strangers 3)"
    add("--nodes", type=number(1, NODES_MAX), metavar="N", help=text)
    add("--seconds", type=number(0, 10**9), metavar="N", help="end the demo after N seconds")
    add("--daemon", type=program, metavar="PROGRAM", help="use bitcoind or litecoind on regtest")
    text = "set the difficulties for your miner, such as 1.2T; implies --no-miners"
    add("--hashrate", type=hashrate, metavar="RATE", help=text)
    text = "every job pays N addresses, to try a long coinbase (default: none; with --cash 60)"
    add("--payees", type=number(0, PAYEES_MAX), metavar="N", help=text)
    for flag, text in SWITCHES.items():
        add(flag, action="store_true", help=text)


def add_commands(parser: ArgumentParser) -> None:
    group = parser.add_subparsers(
        title="commands for a running cluster", dest="command", metavar="COMMAND", prog=parser.prog
    )
    for run in commands.READING + commands.CHANGING:
        one = group.add_parser(run.__name__, help=run.__doc__, description=run.__doc__)
        one.set_defaults(run=run)
    group.add_parser("down", help="stop all processes, and remove a temporary directory")
    for one in group.choices.values():
        add_common(one)
    add = {name: one.add_argument for name, one in group.choices.items()}
    for name in ("logs", "stop", "kill", "start"):
        add[name]("target", help="the number of a node, daemon, or aux-daemon")
    for name in ("shoal", "upgrade"):
        add[name]("node", help="the number of a node")
    for name in ("start", "add", "upgrade"):
        add[name]("--program", type=program, help="the node runs this shoal from now on")
    for name in ("mine", "reorg"):
        add[name]("count", type=number(1, 10000), nargs="?", default=1, help="blocks (default: 1)")
    add["status"]("--json", action="store_true", help="print testnet.json with the present state")
    add["logs"]("--follow", action="store_true", help="print new lines until Ctrl-C")
    add["shoal"]("words", nargs=REMAINDER, help="the command and its arguments")
    add["split"]("groups", nargs="+", help="numbers of nodes, as in: 1,2 3,4,5")
    add["fault"]("kind", choices=FAULTS, metavar="kind", help="see below")
    group.choices["fault"].epilog = FAULTS_HELP
    group.choices["fault"].formatter_class = RawDescriptionHelpFormatter
    place = group.choices["mine"].add_mutually_exclusive_group().add_argument
    place("--node", metavar="N", help="at this node (default: the first running one)")
    place("--outside", action="store_true", help="in the daemon, so that they do not pay the pool")


def choose_chain(options: Namespace) -> str:
    if options.merged + options.cash + bool(options.daemon) > 1:
        raise Misuse("--merged, --cash, --daemon: use only one of these")
    if options.daemon and options.daemon.name not in CHAINS:
        raise Misuse(f"--daemon {options.daemon}: must be named bitcoind or litecoind")
    if options.daemon:
        return CHAINS[options.daemon.name]
    if options.merged:
        return "devchain-scrypt"
    return "bitcoincash-regtest" if options.cash else "devchain"


def parse() -> Namespace:
    parser = Parser(
        prog=RUN,
        usage="%(prog)s [OPTION ...]\n       %(prog)s COMMAND [ARGUMENT ...]",
        description="Runs a pool with worthless coins on this machine. Without a command, it starts"
        f"\na cluster and shows its blocks until Ctrl-C.\nSee {MANUAL}/development/testnet.md.",
        epilog=f"{FAULTS_HELP}\n\nExit status: 0 success; 1 failure or time limit; 2 wrong "
        "arguments; 3 the\ncluster or node is not running.",
        formatter_class=RawDescriptionHelpFormatter,
        allow_abbrev=False,
    )
    add_common(parser)
    add_start(parser)
    starting = vars(parser.parse_args([]))
    add_commands(parser)
    data = os.environ.get("TESTNET_DATA")
    defaults = Namespace(data=directory(data) if data else None, timeout=TIMEOUT_S)
    options = parser.parse_args(namespace=defaults)
    for name, default in starting.items():
        if options.command and vars(options)[name] != default:
            raise Misuse(f"--{name.replace('_', '-')} is only for starting a cluster")
    options.chain = choose_chain(options)
    options.nodes = options.nodes or (3 if options.strangers else COINS[options.chain].nodes)
    options.has_miners = not options.no_miners and not options.hashrate
    if options.strangers and options.nodes == 1:
        raise Misuse("--strangers needs at least 2 nodes")
    if options.detach and options.seconds:
        raise Misuse("--detach, --seconds: use only one of these")
    return options
