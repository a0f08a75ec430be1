"""Installs missing packages and builds the programs, with a log and one line of progress."""

import fcntl
import os
import re
import subprocess
import sys
from typing import TextIO

from .errors import Failure
from .processes import TOP, Command, last_lines

BUILD = TOP / "build"
LOG = BUILD / "testnet.log"
PROGRAMS = ["shoal", "devchain", "miner"]


def run_step(what: str, command: Command, log: TextIO) -> bool:
    """True if the command has printed anything."""
    is_terminal = sys.stderr.isatty()
    clear = "\r\033[K" if is_terminal else ""
    lines = 0
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace"
    ) as process:
        for lines, line in enumerate(process.stdout or (), 1):
            log.write(line)
            if line.startswith("install: "):  # names the packages before sudo asks
                sys.stderr.write(clear + line)
            elif is_terminal:
                count = re.match(r"\[\d+/\d+\]", line)
                sys.stderr.write(f"{clear}{what} {count[0] if count else '.' * (lines % 4)}")
    sys.stderr.write(clear)
    if process.returncode != 0:
        raise Failure(f"{what} failed; {last_lines(LOG)}")
    return lines > 0


def prepare(package_lists: list[str], wants_build: bool) -> None:
    if not package_lists and not wants_build:
        return
    BUILD.mkdir(exist_ok=True)
    path = os.path.relpath(LOG)
    print(f"Preparing the programs, about a minute the first time (log: {path})", file=sys.stderr)
    with LOG.open("a", buffering=1) as log:
        fcntl.flock(log, fcntl.LOCK_EX)  # two clusters may start at once
        log.truncate(0)
        install: Command = [TOP / "node/packaging/install-packages", *package_lists]
        has_installed = bool(package_lists) and run_step("installing", install, log)
        if not wants_build:
            return
        # CMake refuses the preset in a tree that a plain `cmake -B build` has made for make.
        fresh = [] if (BUILD / "build.ninja").exists() else ["--fresh"]
        if fresh or has_installed:
            run_step("configuring", ["cmake", "-S", TOP, "--preset", "dev", *fresh], log)
        run_step("building", ["cmake", "--build", BUILD, "--target", *PROGRAMS], log)
