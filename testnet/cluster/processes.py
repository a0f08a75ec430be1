"""Starts programs that outlive the command, and ends them from a later one."""

import fcntl
import os
import signal
import subprocess
import time
from collections import deque
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path

from .errors import Failure

# The folder of the script `run`. An installation has the programs there, too, instead of their
# source: it is PREFIX/lib/shoal-testnet (node/packaging/testnet).
HERE = Path(__file__).resolve().parents[1]
TOP = HERE.parent
IS_INSTALLED = (HERE / "devchain").is_file()
BIN = HERE if IS_INSTALLED else TOP / "build/bin"
SHOAL = TOP.parent / "bin/shoal" if IS_INSTALLED else BIN / "shoal"
DEVCHAIN, MINER = BIN / "devchain", BIN / "miner"
RUN = "shoal-testnet" if IS_INSTALLED else "testnet/run"  # the command, in messages
POLL_S = 0.05
STOP_S = 20
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
IDLE = ["sleep", "infinity"]  # keeps a socket open

Command = Sequence[str | Path]


def environment(home: Path) -> dict[str, str]:
    """The settings of a real node on this machine must not reach the cluster."""
    return {
        key: text
        for key, text in os.environ.items()
        if not key.startswith("SHOAL_") and key != "NOTIFY_SOCKET"
    } | {"HOME": str(home)}


def output(command: Command, home: Path, seconds: float) -> str:
    name = Path(command[0]).name
    try:
        done = subprocess.run(
            command, env=environment(home), capture_output=True, text=True, timeout=seconds
        )
    except subprocess.TimeoutExpired:
        raise Failure(f"{name} did not finish in {seconds:g} s; see --timeout") from None
    if done.returncode != 0:
        raise Failure(f"{name} failed: {(done.stderr or done.stdout).strip()}")
    return done.stdout


def last_lines(log: Path, count: int = 15) -> str:
    with log.open(errors="replace") as file:
        return f"the end of {log}:\n{''.join(deque(file, count)).rstrip()}"


def try_lock(descriptor: int, kind: int) -> bool:
    try:
        fcntl.flock(descriptor, kind | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


class Process:
    """A process group, whose standard input is the locked file NAME.pid.

    The kernel releases the lock when the group has ended, so a stale file never leads to a signal.
    In a live upgrade, the new process inherits both the group and the lock.
    """

    def __init__(self, folder: Path, name: str) -> None:
        self.folder = folder
        self.name = name
        self.log = folder / f"{name}.log"
        self.pid_file = folder / f"{name}.pid"

    def start(self, command: Command, sockets: Sequence[int] = ()) -> None:
        if self.is_running():
            raise Failure(f"{self.name} is already running")
        with self.pid_file.open("w+") as lock, self.log.open("a") as log:
            fcntl.flock(lock, fcntl.LOCK_EX)
            subprocess.Popen(
                command,
                cwd=self.folder,
                env=environment(self.folder),
                stdin=lock,
                stdout=log,
                stderr=log,
                pass_fds=sockets,
                start_new_session=True,
                # The child writes its number, as this command may be interrupted at any time.
                preexec_fn=lambda: os.write(0, b"%d\n" % os.getpid()),
            )

    def is_running(self) -> bool:
        with suppress(FileNotFoundError), self.pid_file.open() as file:
            return not try_lock(file.fileno(), fcntl.LOCK_SH)
        return False

    def check(self) -> None:
        if not self.is_running():
            raise Failure(f"{self.name} has ended; {last_lines(self.log)}")

    def send(self, number: int) -> None:
        with suppress(ProcessLookupError, FileNotFoundError, ValueError):
            if self.is_running():
                os.killpg(int(self.pid_file.read_text()), number)


def stop(processes: Iterable[Process], first: int = signal.SIGTERM) -> None:
    """Returns when all have ended, by force if necessary."""
    left = list(processes)
    for number in (first, signal.SIGKILL):
        for process in left:
            process.send(number)
            process.send(signal.SIGCONT)
        deadline = time.monotonic() + STOP_S
        while left := [each for each in left if each.is_running()]:
            if time.monotonic() > deadline:
                break
            time.sleep(POLL_S)
    if left:
        raise Failure(f"{left[0].name} does not end, even after SIGKILL")
