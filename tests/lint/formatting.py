"""The format of the C files. A file that passed is not checked again until it changes."""

import hashlib
import shutil
import subprocess

from linters import ROOT, mark_of
from tree import Tree

# Versions break lines differently, so only one can judge. Debian 12 and 13 both have this one.
PROGRAM = "clang-format-22"
SAMPLE = "int a (void) {return 1 ;}\n"


def findings(arguments: list[str], given: str = "") -> dict[str, str]:
    """Returns the first finding by file. The key of any other failure is the program."""
    command = [PROGRAM, "--style=file", "--dry-run", "-Werror", *arguments]
    done = subprocess.run(
        command, cwd=ROOT, input=given, capture_output=True, text=True, check=False
    )
    found: dict[str, str] = {}
    for line in done.stderr.splitlines():
        if line.endswith("[-Wclang-format-violations]"):
            path, number, _ = line.split(":", 2)
            found.setdefault(path, f"{path}:{number}: run {PROGRAM} -i {path}")
    if done.returncode != (1 if found else 0):
        found[PROGRAM] = f"{PROGRAM} ended with status {done.returncode}: {done.stderr}"
    return found


def failures(repository: Tree) -> list[str]:
    if not shutil.which(PROGRAM):
        return [f"{PROGRAM} is missing: run `node/packaging/install-packages lint`"]
    if not findings(["--assume-filename=node/a.c"], SAMPLE):
        return [f"{PROGRAM} accepts a sample that it must refuse"]
    hashes = {
        path: hashlib.sha256(repository.texts[path].encode()).hexdigest()
        for path in repository.paths(".c", ".h")
    }
    mark = mark_of(PROGRAM, [repository.texts[".clang-format"]])
    passed = set(mark.read_text(encoding="utf-8").split() if mark.exists() else [])
    found = findings([path for path in hashes if hashes[path] not in passed])
    if PROGRAM not in found:
        passed = {hashes[path] for path in hashes if path not in found}
        mark.write_text("\n".join(passed), encoding="utf-8")
    return list(found.values())
