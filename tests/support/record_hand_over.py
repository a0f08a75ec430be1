#!/usr/bin/env python3
"""Records the state that a release hands over in an upgrade: record_hand_over.py PROGRAMS FOLDER

PROGRAMS has shoal, devchain and miner of the release. FOLDER receives the pool file and three
hand-overs: with miners at work, on the fall-back pool, and after a drain. This script takes the
place of the new program, saves what it receives and refuses to take over. All ports are loopback.
"""
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

USER = "rltc1qyn2tjm6cmfk54pgjxyam6q4z36lse22ah0ptec,n38RLDR7URryU5Q8wT5R5t8ndr9YbSrxCP"
# Too hard for these miners: without a link or block, the pool file alone gives the share-chain.
BITS = "1c00ffff"


def receive(path: str) -> None:
    """The part of the new program; node/mining/upgrade/state.h has the messages."""
    with socket.socket(fileno=int(os.environ["_SHOAL_PREDECESSOR"].split()[0])) as old:
        old.send(b"loaded\0")
        state = socket.recv_fds(old, 256, 1)[1][0]
        Path(path).write_bytes(os.pread(state, os.fstat(state).st_size, 0))
        old.send(b"failed: recorded\0")
        while old.recv(256):  # the connections
            pass


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


def wait_for(condition: Callable[[], object]) -> None:
    end = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < end, f"no result in line {condition.__code__.co_firstlineno}"
        time.sleep(0.2)


class Scene:
    def __init__(self, programs: Path, out: Path, stack: ExitStack) -> None:
        self.programs, self.out, self.stack = programs, out, stack
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))

    def start(self, program: Path, *words: str) -> "subprocess.Popen[bytes]":
        process = subprocess.Popen([program, *words], cwd=self.folder, stdout=subprocess.DEVNULL)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        return process

    def shoal(self, *words: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run([self.programs / "shoal", *words], cwd=self.folder, text=True,
                              capture_output=True, check=False)

    def daemon(self, kind: str) -> tuple[str, "subprocess.Popen[bytes]"]:
        port = str(free_port())
        return f"http://127.0.0.1:{port}", self.start(
            self.programs / "devchain", kind, "--bits", BITS, "--transactions", "3", "--spacing",
            "600", "--no-auth", "--port", port, "--log-level", "error")

    def pool(self, path: Path, daemon: str, aux_chain: str) -> Path:
        wait_for(lambda: self.shoal(
            "pool", "new", str(path), "--name", "hand-over", "--daemon", daemon, "--chain",
            "devchain-scrypt", "--aux-chain", aux_chain, "--easiest-bits", BITS).returncode == 0)
        return path

    def node(self, name: str, pool: Path, daemon: str, *flags: str) -> int:
        """Starts a copy of the program, which `record` replaces. Returns the port for miners."""
        port = free_port()
        shutil.copy(self.programs / "shoal", self.folder / f"{name}-program")
        self.start(self.folder / f"{name}-program", "node", "--data", name, "--pool", str(pool),
                   "--daemon", daemon, "--first-node", "--upnp", "0", "--http-listen", "",
                   "--peer-listen", f"127.0.0.1:{free_port()}", "--log-level", "error",
                   "--stratum-listen", f"127.0.0.1:{port}", "--stratum-difficulty", "0.002",
                   "--stratum-difficulty-min", "0.001", *flags)
        wait_for(lambda: self.shoal("status", "--check", "--data", name).returncode == 0)
        return port

    def miner(self, port: int, worker: str, *flags: str) -> "subprocess.Popen[bytes]":
        return self.start(self.programs / "miner", "--scrypt", "--url", f"127.0.0.1:{port}",
                          "--user", f"{USER}.{worker}", "--hashrate", "300", *flags)

    def accepted(self, name: str) -> list[int]:
        miners = json.loads(self.shoal("miners", "--json", "--data", name).stdout)["miners"]
        return [miner["shares"]["accepted"] for miner in miners]

    def record(self, name: str) -> None:
        program = self.folder / "node-program"
        program.unlink()
        program.write_text(f'#!/bin/sh\nexec "{sys.executable}" "{Path(__file__).resolve()}" '
                           f'--receive "{self.out / name}"\n')
        program.chmod(0o700)
        self.shoal("upgrade", "--data", "node")
        assert (self.out / name).exists()


def record_all(scene: Scene) -> None:
    (coin, daemon), (aux, _) = scene.daemon("--scrypt"), scene.daemon("--aux")
    other, _ = scene.daemon("--scrypt")
    fall_back = scene.node("fall-back", scene.pool(scene.folder / "pool", other, "none"), other)
    port = scene.node("node", scene.pool(scene.out / "pool", coin, "devchain-aux"), coin,
                      "--aux-daemon", aux, "--upstream-after", "1",
                      "--upstream-url", f"127.0.0.1:{fall_back}")
    scene.miner(port, "gone", "--shares", "2").wait()
    scene.miner(port, "pool@reef", "--extranonce-subscribe")
    scene.miner(port, "alone", "--password", "solo")
    scene.miner(port, "two", "--v2")
    wait_for(lambda: sum(count >= 2 for count in scene.accepted("node")) == 3)
    scene.shoal("ban", "192.0.2.66", "--miners", "--data", "node")
    with socket.create_connection(("127.0.0.1", port)) as client:
        client.send(b'{"id":7,"method":"mining.subs')
        wait_for(lambda: len(scene.accepted("node")) == 4)
        scene.record("mining")
    daemon.kill()
    wait_for(lambda: any(scene.accepted("fall-back")))
    scene.record("fall-back")
    scene.shoal("drain", "--data", "node")
    scene.record("drained")


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    if sys.argv[1] == "--receive":
        receive(sys.argv[2])
        return
    programs, out = (Path(word).resolve() for word in sys.argv[1:])
    out.mkdir(parents=True)
    with ExitStack() as stack:
        record_all(Scene(programs, out, stack))


if __name__ == "__main__":
    main()
