"""Runs the programs of a build in one temporary folder, and waits for their results."""

import os
import random
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import TypeVar

# The limit of a wait for something that normally happens at once. It only ends a failing test.
WAIT_S = 60
POLL_S = 0.05
# Below those of testnet/run and tests/e2e, and those that the kernel gives to outgoing connections.
PORTS = range(10000, 13000)

T = TypeVar("T")


class Failure(Exception):
    """A check has failed."""


class CommandFailure(Failure):
    """Inside `wait_for`, the condition is not met yet: a node may still be starting."""


def expect(what: str, actual: T, wanted: T) -> None:
    if actual != wanted:
        raise Failure(f"{what}: {actual}, wanted {wanted}")


def wait_for(what: str, condition: Callable[[], T | None]) -> T:
    """Returns the first true value of the condition."""
    deadline = time.monotonic() + WAIT_S
    while True:
        reason = ""
        try:
            if value := condition():
                return value
        except CommandFailure as failure:
            reason = f" ({failure})"
        if time.monotonic() > deadline:
            raise Failure(f"waited {WAIT_S} s in vain for {what}{reason}")
        time.sleep(POLL_S)


def free_port() -> int:
    """A loopback port that is free for both TCP and UDP."""
    for port in random.sample(PORTS, len(PORTS)):
        with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
            with suppress(OSError):
                tcp.bind(("127.0.0.1", port))
                udp.bind(("127.0.0.1", port))
                return port
    raise Failure(f"no loopback port from {PORTS[0]} to {PORTS[-1]} is free")


class Programs:
    def __init__(self, binaries: Path, folder: Path) -> None:
        self.binaries = binaries
        self.folder = folder
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        # The settings of a node that is installed on this machine must not reach the test.
        self.env = {key: text for key, text in os.environ.items() if not key.startswith("SHOAL_")}
        self.env["HOME"] = str(folder)

    def output(self, program: str, *arguments: str) -> str:
        """Runs a command to its end."""
        try:
            done = subprocess.run(
                [self.binaries / program, *arguments],
                cwd=self.folder,
                env=self.env,
                capture_output=True,
                encoding="utf-8",
                timeout=WAIT_S,
            )
        except subprocess.TimeoutExpired as error:
            raise Failure(error) from error
        if done.returncode != 0:
            raise CommandFailure(f"{program} {arguments[0]}: {done.stderr.strip()}")
        return done.stdout

    def start(self, name: str, program: str, *arguments: str) -> None:
        with self.log_path(name).open("ab") as log:
            self.running[name] = subprocess.Popen(
                [self.binaries / program, *arguments],
                cwd=self.folder,
                env=self.env,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def log_path(self, name: str) -> Path:
        return self.folder / f"{name}.log"

    def check_running(self, name: str) -> None:
        if (status := self.running[name].poll()) is not None:
            log = self.log_path(name).read_text(errors="replace")
            raise Failure(f"{name} has ended with status {status}: {log[-500:]}")

    def await_end(self, name: str) -> None:
        """Waits until the process has ended, which it must do with status 0."""
        process = self.running[name]
        wait_for(f"the end of {name}", lambda: process.poll() is not None)
        del self.running[name]
        expect(f"exit status of {name}", process.returncode, 0)

    def stop(self, name: str) -> None:
        self.running[name].terminate()
        self.await_end(name)

    def kill_all(self) -> None:
        for process in self.running.values():
            process.kill()
        for process in self.running.values():
            process.wait()
