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
PACKAGING = TOP / "node/packaging"
TOOLCHAIN = PACKAGING / "toolchain"
LOG = BUILD / "testnet.log"
APT_LOG = BUILD / "logs/apt.log"
MISSING_SCRIPTS = BUILD / "missing-scripts.txt"  # of node/web/scripts.cmake
LINES_SHOWN = 40  # enough for CMake's list of all libraries
PROGRAMS = ["shoal", "devchain", "miner"]


def install(command: Command) -> None:
    """An installer prints its own messages, so that the user sees them whole."""
    process = subprocess.Popen(command)
    try:
        process.wait()
    finally:
        process.wait()  # after Ctrl-C, it ends as soon as that is safe
    if process.returncode != 0:
        raise Failure("the programs cannot be built, for the reason above")


def run_step(what: str, command: Command, log: TextIO) -> None:
    is_terminal = sys.stderr.isatty()
    clear = "\r\033[K" if is_terminal else ""
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace"
    ) as process:
        for lines, line in enumerate(process.stdout or (), 1):
            log.write(line)
            if is_terminal:
                count = re.match(r"\[\d+/\d+\]", line)
                sys.stderr.write(f"{clear}{what} {count[0] if count else '.' * (lines % 4)}")
    sys.stderr.write(clear)
    if process.returncode != 0:
        raise Failure(f"{what} failed; {last_lines(LOG, LINES_SHOWN)}")


def build(log: TextIO) -> None:
    path = os.path.relpath(LOG)
    print(f"Preparing the programs, a few minutes the first time (log: {path})", file=sys.stderr)
    log.truncate(0)
    run_step("configuring", [TOOLCHAIN, PACKAGING / "configure", "--once", "dev"], log)
    run_step("building", [TOOLCHAIN, "cmake", "--build", BUILD, "--target", *PROGRAMS], log)
    if MISSING_SCRIPTS.exists():
        sys.stderr.write(MISSING_SCRIPTS.read_text())


def prepare(package_lists: list[str], wants_build: bool) -> None:
    """Without any list, nothing is installed or downloaded."""
    if not package_lists and not wants_build:
        return
    APT_LOG.parent.mkdir(parents=True, exist_ok=True)
    with LOG.open("a", buffering=1) as log:
        fcntl.flock(log, fcntl.LOCK_EX)  # two clusters may start at once
        if package_lists:
            install([PACKAGING / "install-packages", "--log", APT_LOG, *package_lists])
        if wants_build:
            install([TOOLCHAIN] if package_lists else [TOOLCHAIN, "--no-install"])
            build(log)
