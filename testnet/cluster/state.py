"""A cluster's directory: what commands remember between them, their lock, and their waits."""

import fcntl
import json
import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import TypeVar

from .coins import COINS, Pace
from .errors import Failure, NotRunning, NotYet
from .processes import POLL_S, RUN, Command, Process, output, try_lock

T = TypeVar("T")
STATE = "state.json"


@dataclass
class State:
    chain: str
    hashrate: int
    nodes: int
    daemon_program: str | None  # None: devchain
    home_addresses: list[str]
    is_verbose: bool
    warms_up: bool = False  # the demo, if it starts with the built-in miners
    payees: int = 0  # staged addresses
    port_offset: int = 0
    rendezvous_node: str | None = None
    groups: list[list[int]] = field(default_factory=list)  # empty unless it is split
    fault: str = "off"


def write_json(path: Path, value: object) -> None:
    """Readers never see a part of it, and other users nothing."""
    draft = path.with_suffix(".new")
    draft.touch(0o600)
    draft.write_text(json.dumps(value, indent=2) + "\n")
    draft.replace(path)


def read_state(folder: Path) -> State:
    try:
        return State(**json.loads((folder / STATE).read_text()))
    except (ValueError, TypeError):
        raise Failure(
            f'{folder / STATE} is damaged or from another version: run "{RUN} down", '
            "and delete the file"
        ) from None


def holder_of(folder: Path) -> Process:
    """The process that reserves the ports. A cluster is up while it runs."""
    return Process(folder, "ports")


def check_up(folder: Path) -> None:
    if not holder_of(folder).is_running():
        raise NotRunning(
            f'no cluster is running in {folder}: start one with "{RUN} --detach", '
            "or name another with --data"
        )


def wait_for(what: str, seconds: float, attempt: Callable[[], T]) -> T:
    """Repeats the attempt while it raises NotYet."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return attempt()
        except NotYet as reason:
            if time.monotonic() > deadline:
                raise Failure(f"waited {seconds:g} s for {what}: {reason}") from None
        time.sleep(POLL_S)


@contextmanager
def locked(folder: Path, seconds: float) -> Iterator[None]:
    """Commands that change a cluster take turns."""
    descriptor = os.open(folder, os.O_RDONLY)

    def take() -> None:
        if not try_lock(descriptor, fcntl.LOCK_EX):
            raise NotYet("another command is changing it")

    try:
        wait_for("the cluster", seconds, take)
        yield
    finally:
        os.close(descriptor)


class Cluster:
    def __init__(self, folder: Path, state: State, timeout_s: float) -> None:
        self.folder = folder
        self.state = state
        self.timeout_s = timeout_s
        self.coin = COINS[state.chain]
        self.pace = Pace(self.coin, state.hashrate, state.payees)

    def save(self) -> None:
        write_json(self.folder / STATE, asdict(self.state))

    def output(self, command: Command) -> str:
        return output(command, self.folder, self.timeout_s)

    def wait_for(self, what: str, attempt: Callable[[], T]) -> T:
        """Also ends when the cluster is taken down."""

        def while_up() -> T:
            check_up(self.folder)
            return attempt()

        return wait_for(what, self.timeout_s, while_up)
