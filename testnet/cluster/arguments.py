"""The command line."""

import os
import re
import shutil
from argparse import REMAINDER, SUPPRESS, ArgumentParser, ArgumentTypeError, Namespace
from collections.abc import Callable
from pathlib import Path
from typing import NoReturn

from . import commands
from .errors import Misuse
from .ports import NODES_MAX

TIMEOUT_S = 60
FAULTS = """off hang slow garbage error500 empty warmup overpay other-chain reject expired no-peers
    denied""".split()
CHAINS = {"bitcoind": "regtest", "litecoind": "litecoin-regtest"}
SWITCHES = {
    "--detach": "return when all nodes serve miners, and leave the cluster running",
    "--no-miners": "start with the built-in miners paused",
    "--merged": "merged mining of two scrypt coins, like Litecoin and Dogecoin",
    "--cash": "the regtest of Bitcoin Cash, with its rules and addresses",
    "--lan": "open the Stratum ports, and no others, to the home network",
    "--strangers": "no seeds: the nodes find each other in a private mainline DHT",
    "--verbose": "show each link of the share-chain, and log at level debug",
    "--no-install": "install no package, and download no compiler",
    "--no-build": "use the programs in build/bin as they are",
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
    text = f"number of nodes, 1 to {NODES_MAX} (default: 1; with --strangers 3)"
    add("--nodes", type=number(1, NODES_MAX), metavar="N", help=text)
    add("--seconds", type=number(0, 10**9), metavar="N", help="end the demo after N seconds")
    add("--daemon", type=program, metavar="PROGRAM", help="use bitcoind or litecoind on regtest")
    text = "set the difficulties for your miner, such as 1.2T; implies --no-miners"
    add("--hashrate", type=hashrate, metavar="RATE", help=text)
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
    add["fault"]("kind", choices=FAULTS, metavar="kind", help=", ".join(FAULTS))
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
        prog="testnet/run",
        usage="%(prog)s [OPTION ...]\n       %(prog)s COMMAND [ARGUMENT ...]",
        description="Runs a pool with worthless coins on this machine. Without a command, it "
        "starts a cluster and shows its blocks until Ctrl-C. See docs/development/testnet.md.",
        epilog="Exit status: 0 success; 1 failure or time limit; 2 wrong arguments; 3 the cluster "
        "or node is not running.",
        allow_abbrev=False,
    )
    add_common(parser)
    add_start(parser)
    starting = vars(parser.parse_args([]))
    add_commands(parser)
    data = os.environ.get("TESTNET_DATA")
    defaults = Namespace(data=directory(data) if data else None, timeout=TIMEOUT_S)
    options = parser.parse_args(namespace=defaults)
    for name in starting:
        if options.command and vars(options)[name]:
            raise Misuse(f"--{name.replace('_', '-')} is only for starting a cluster")
    options.chain = choose_chain(options)
    options.nodes = options.nodes or (3 if options.strangers else 1)
    options.has_miners = not options.no_miners and not options.hashrate
    if options.strangers and options.nodes == 1:
        raise Misuse("--strangers needs at least 2 nodes")
    if options.detach and options.seconds:
        raise Misuse("--detach, --seconds: use only one of these")
    return options
