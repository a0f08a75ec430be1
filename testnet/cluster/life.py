"""Brings a whole cluster up, and takes it down."""

import os
import re
import shutil
import signal
import subprocess
import tempfile
from argparse import Namespace
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from . import build, listing, miners, network, payees, ports
from .coins import COINS
from .daemons import LAST_CALL_S, FullNode, daemons_of
from .errors import Failure, Misuse, NotYet
from .nodes import nodes_of
from .processes import DEVCHAIN, HERE, IS_INSTALLED, MINER, RUN, SHOAL, SIGNALS, Process, stop
from .state import STATE, Cluster, State, holder_of, locked, read_state

MAINLINE = HERE / "mainline.py"
TEMPORARY = ".temporary-testnet"  # `down` removes a directory whose own path is in this file
PATH_BYTES_MAX = 107 - len("/node16/control.sock")  # the limit of a Unix socket
OWN_PROCESS = re.compile(r"ports|mainline|coin|coin-peer|aux-coin|node\d*|miner-(\d+|on-demand)")


def default_folder() -> Path:
    return Path(tempfile.gettempdir()).resolve() / f"shoal-testnet-{os.getuid()}"


def check_folder(folder: Path) -> None:
    if folder.is_symlink() or folder.exists() and not folder.is_dir():
        raise Misuse(f"{folder} is not a directory: name one with --data")
    if folder.exists() and folder.lstat().st_uid != os.getuid():
        raise Failure(f"{folder} belongs to another user: name another directory with --data")
    if len(bytes(folder)) > PATH_BYTES_MAX:
        raise Misuse(f"{folder} is longer than {PATH_BYTES_MAX} bytes: use a shorter --data")


def folder_of(options: Namespace) -> Path:
    folder: Path = options.data or default_folder()
    check_folder(folder)
    return folder


def running_in(folder: Path) -> list[Process]:
    names = [path.stem for path in folder.glob("*.pid") if OWN_PROCESS.fullmatch(path.stem)]
    return [process for name in names if (process := Process(folder, name)).is_running()]


def is_temporary(folder: Path) -> bool:
    """A copy of a temporary directory is not."""
    return (folder / TEMPORARY).exists() and (folder / TEMPORARY).read_bytes() == bytes(folder)


def claim_temporary(folder: Path) -> None:
    """Removes what a crash has left, but keeps the directory itself, which is the lock."""
    paths = [path for path in folder.iterdir() if path.name != TEMPORARY]
    if paths and not is_temporary(folder):
        raise Failure(f"{folder} has files that are not temporary: move it, or use --data")
    for path in paths:
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()
    (folder / TEMPORARY).write_bytes(bytes(folder))


def claim_kept(folder: Path) -> None:
    is_new = not holder_of(folder).pid_file.exists() and not (folder / "pool").exists()
    for path in (folder / STATE, folder / listing.FILE):
        if is_new and path.exists():
            raise Failure(f"a new cluster would overwrite {path}: use another --data")
    (folder / TEMPORARY).unlink(missing_ok=True)


def payees_in(pool: str) -> int:
    """Only --payees lowers the smallest payout."""
    outputs = re.search(r"^outputs = (\d+)", pool, re.M)
    return int(outputs[1]) if outputs and re.search(r"^min_payout = 1\b", pool, re.M) else 0


def plan(folder: Path, options: Namespace) -> State:
    """Refuses options that do not fit the chains in the directory."""
    coin = COINS[options.chain]
    pool = (folder / "pool").read_text(errors="replace") if (folder / "pool").exists() else None
    usual_payees = coin.payees if pool is None else payees_in(pool)
    payee_count = usual_payees if options.payees is None else options.payees
    warms_up = options.has_miners and not options.detach and not payee_count
    demo_hashrate = coin.demo_hashrate or coin.hashrate
    hashrate = options.hashrate or (demo_hashrate if warms_up else coin.hashrate)
    if pool is not None:
        found = re.search(r"^chain = (\S+)", pool, re.M)
        if not found or found[1] not in COINS:
            raise Failure(f"{folder / 'pool'} is not the pool of a testnet: use another --data")
        coin = COINS[found[1]]
        if found[1] != options.chain:
            raise Failure(f"--data {folder}: its pool runs only {coin.chosen}")
        if payee_count != usual_payees:
            raise Failure(f"--data {folder}: its pool runs only with --payees {usual_payees}")
        before = read_state(folder).hashrate if (folder / STATE).exists() else coin.hashrate
        if not options.hashrate and before in (coin.hashrate, coin.demo_hashrate):
            hashrate = before
        if before != hashrate:
            raise Failure(f"--data {folder}: its pool runs only with --hashrate {before}")
    return State(
        chain=options.chain,
        hashrate=hashrate,
        nodes=options.nodes,
        daemon_program=str(options.daemon) if options.daemon else None,
        home_addresses=options.home_addresses,
        is_verbose=options.verbose,
        warms_up=warms_up and hashrate == demo_hashrate,
        payees=payee_count,
    )


def prepare_programs(options: Namespace) -> None:
    if not IS_INSTALLED:
        lists = ["build", "web", *(["strangers"] if options.strangers else [])]
        build.prepare([] if options.no_install else lists, not options.no_build)
    for program in (SHOAL, DEVCHAIN, MINER):
        if not program.exists():
            remedy = "install shoal and its testnet" if IS_INSTALLED else "leave out --no-build"
            raise Failure(f"{program} is missing: {remedy}")


def make_pool(cluster: Cluster) -> None:
    flags = ["--name=testnet", f"--chain={cluster.state.chain}", *cluster.pace.pool_flags()]
    flags += [f"--{key}={value}" for key, value in daemons_of(cluster)[0].settings().items()]
    if cluster.coin.is_merged:
        flags.append("--aux-chain=devchain-aux")
    cluster.output([SHOAL, "pool", "new", *flags, cluster.folder / "pool"])


def start_mainline(cluster: Cluster) -> str:
    process = Process(cluster.folder, "mainline")
    process.log.write_text("")
    process.start([MAINLINE])

    def read_address() -> str:
        process.check()
        if found := re.search(r"^ready (\S+)\n", process.log.read_text(), re.M):
            return found[1]
        raise NotYet(f"see {process.log}")

    return cluster.wait_for("the mainline DHT", read_address)


def start_all(cluster: Cluster, options: Namespace) -> None:
    cluster.state.port_offset = ports.reserve(holder_of(cluster.folder))
    cluster.save()
    for daemon in daemons_of(cluster):
        daemon.start()
    staging = payees.StagingNode(cluster)
    if not (cluster.folder / "pool").exists():
        if cluster.state.payees:
            staging.data.mkdir(0o700, exist_ok=True)
        make_pool(cluster)
    if options.strangers:
        cluster.state.rendezvous_node = start_mainline(cluster)
        cluster.save()
    needs_staging = cluster.state.payees > 0 and staging.data.exists()
    if needs_staging:
        payees.stage(staging)
    nodes = nodes_of(cluster)
    for i, node in enumerate(nodes):
        node.process.log.write_text("")
        node.set_program(SHOAL)
        node.start([staging] if needs_staging and i == 0 else nodes[:i])
    if needs_staging:
        payees.hand_over(staging, nodes)
    network.apply_groups(cluster)  # the last run may have ended in a split
    for node in nodes:
        cluster.wait_for(node.name, node.serving_status)
    listing.publish(cluster)
    if options.has_miners and not cluster.state.warms_up:
        miners.start(cluster)


def up(options: Namespace) -> Cluster:
    folder = folder_of(options)
    options.home_addresses = ports.home_addresses() if options.lan else []
    prepare_programs(options)
    if not options.data and not options.detach and running_in(folder):
        folder = Path(tempfile.mkdtemp(prefix="shoal-testnet."))
    folder.mkdir(0o700, parents=True, exist_ok=True)
    check_folder(folder)  # another user may have made it during the build
    with locked(folder, options.timeout):
        if running_in(folder):
            raise Failure(
                f'a cluster is already running in {folder}: end it with "{RUN} down", '
                "or give the new one another --data"
            )
        if options.data:
            claim_kept(folder)
        else:
            claim_temporary(folder)
        cluster = Cluster(folder, plan(folder, options), options.timeout)
        try:
            start_all(cluster, options)
        except BaseException:
            stop_all(folder)
            raise
    return cluster


def ignore_signals() -> None:
    for number in SIGNALS:
        signal.signal(number, signal.SIG_IGN)


def stop_all(folder: Path) -> None:
    ignore_signals()
    for prefix in ("miner", "node"):
        stop(process for process in running_in(folder) if process.name.startswith(prefix))
    with suppress(Failure, OSError):  # a crash may have left no state
        daemon = daemons_of(Cluster(folder, read_state(folder), LAST_CALL_S))[0]
        if isinstance(daemon, FullNode) and daemon.process.is_running():
            daemon.begin_stop()
    stop(running_in(folder))
    (folder / listing.FILE).unlink(missing_ok=True)
    if is_temporary(folder):
        shutil.rmtree(folder)


def down(folder: Path, timeout_s: float) -> None:
    """Needs no state, so it also clears up after a crash."""
    ignore_signals()
    holder = holder_of(folder)
    if not holder.pid_file.exists():
        print(f"No cluster is running in {folder}.")
        return
    stop([holder])  # ends the waits of other commands
    with suppress(FileNotFoundError), locked(folder, timeout_s):
        stop_all(folder)
    if folder.exists():
        print(f"Stopped. The next start with --data {folder} continues its chains.")
    else:
        print(f"Stopped and removed {folder} (--data DIR keeps the chains).")


@contextmanager
def guarded(folder: Path) -> Iterator[None]:
    """Takes the cluster down if this process is killed, which closes the guard's input."""
    with subprocess.Popen(
        ["sh", "-c", 'read -r _; exec "$0" down --data "$1"', HERE / "run", folder],
        stdin=subprocess.PIPE,
        stdout=subprocess.DEVNULL,
        start_new_session=True,
    ) as guard:
        try:
            yield
        finally:
            guard.kill()
