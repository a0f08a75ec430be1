"""Hashes all that can change the result of a test: its files, the settings and the system."""

import hashlib
import json
import os
import pathlib
import re
import subprocess
from collections.abc import Sequence

# The beginnings of the names of variables that can change the result of any step.
SETTINGS = ("PATH", "CC", "CFLAGS", "LD", "CHROMIUM", "CLOCK_", "E2E_", "INVITATION_", "SEEDS",
            "STORE_", "TMPDIR", "UPDATE_DOCS", "WORLD_", "CMOCKA_", "FAULT_REPORTS", "LANG", "LC_",
            "LSAN_", "MACHINES", "NODE_", "OPENSSL_", "PICTURES", "PYTHON", "TSAN_", "TZ")
SYSTEM = ["/var/lib/dpkg/status", "/etc/ld.so.cache"]
# An ELF note with the linker's hash of the whole program, which includes the commit.
BUILD_ID = re.compile(rb"\x04\0\0\0\x14\0\0\0\x03\0\0\0GNU\0.{20}", re.DOTALL)


def hash_of(*values: object) -> str:
    return hashlib.sha256(json.dumps(values, sort_keys=True).encode()).hexdigest()


class Inputs:
    """Reads each file once, so an instance must not outlive a build."""

    def __init__(self, top: pathlib.Path) -> None:
        self.top = top
        self.hashes: dict[str, str] = {}

    def git(self, *words: str) -> bytes:
        return subprocess.check_output(["git", "--git-dir=.git", *words], cwd=self.top,
                                       stderr=subprocess.DEVNULL)

    def listed(self, *pathspecs: str) -> list[str]:
        """The files that git does not ignore. It lists a checkout inside this one as a folder."""
        names = os.fsdecode(self.git("ls-files", "-coz", "--exclude-standard", "--", *pathspecs))
        return [name for name in names.split("\0")
                if os.path.isfile(path := f"{self.top}/{name}") or os.path.islink(path)]

    def times(self) -> dict[str, float]:
        return {name: os.lstat(f"{self.top}/{name}").st_mtime for name in self.listed()}

    def content(self, path: pathlib.Path) -> bytes:
        content = path.read_bytes()
        if path.match("bin/shoal"):  # node/base/commit.h
            commit = self.git("rev-parse", "HEAD").strip() + rb"(-modified|\0{9})"
            return re.sub(commit, b"", BUILD_ID.sub(b"", content, count=1))
        return content

    def path(self, name: str) -> str:
        """The hash of a file or folder, which may be missing. It follows symbolic links."""
        if name not in self.hashes:
            path, state = self.top / name, list[object]()
            if os.path.isdir(path):
                state = [{each: self.path(f"{name}/{each}") for each in os.listdir(path)}]
            elif os.path.isfile(path):
                # The programs are large, and SHA-1 is twice as fast as SHA-256 on old processors.
                state = [hashlib.sha1(self.content(path)).hexdigest(), path.stat().st_mode]
            self.hashes[name] = hash_of(state)
        return self.hashes[name]

    def files(self, reads: Sequence[str]) -> str:
        """Takes absolute paths, paths in build/, and pathspecs of git for the files of the tree."""
        names = [name for name in reads if name.startswith(("/", "build/"))]
        hashes = {name: self.path(name) for name in names}
        if pathspecs := [name for name in reads if name not in names]:
            for name in self.listed(*pathspecs):
                path = f"{self.top}/{name}"  # a link to a folder may lead back into the tree
                hashes[name] = self.path(name) if os.path.isfile(path) else os.readlink(path)
        return hash_of(hashes)

    def machine(self) -> str:
        """The user, the variables and the installed programs also decide what a test skips."""
        settings = {name: value for name, value in os.environ.items() if name.startswith(SETTINGS)}
        folders = filter(os.path.isdir, os.get_exec_path())
        paths = [path for folder in folders for path in pathlib.Path(folder).glob("*")]
        paths.append(pathlib.Path(settings.get("CHROMIUM", "")))
        programs = {str(path): os.path.getmtime(path) for path in paths if os.path.isfile(path)}
        return hash_of(os.geteuid(), os.uname().release, settings, programs, self.files(SYSTEM))


def tree_state(top: pathlib.Path) -> str | None:
    """A hash of the commit and the present files. None outside a checkout of git."""
    inputs = Inputs(top)
    try:
        return hash_of(inputs.git("rev-parse", "HEAD").decode(), inputs.files(["."]))
    except (OSError, subprocess.CalledProcessError):
        return None
