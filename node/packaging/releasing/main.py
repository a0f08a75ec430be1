"""The steps of node/packaging/release."""

import hashlib
import os
import shutil
import subprocess
import sys
import time

import archive
import image
from mirror import output
from program import PROCESSORS, TOP, Program

DIST = TOP / "build/dist"
# Becomes DIST when it is complete, so that a failure keeps the last release.
NEW = TOP / "build/dist-work/new"


def source_time() -> str:
    """The time of the commit, which all files get. `git archive` gives it to its files."""
    if not (TOP / ".git").exists():
        return str(int((TOP / "CMakeLists.txt").stat().st_mtime))
    if output("git", "-C", TOP, "status", "--porcelain"):
        print("release: the tree has changes, so the programs name no exact commit", flush=True)
        return str(int(time.time()))
    return output("git", "-C", TOP, "log", "-1", "--format=%ct").strip()


def main(architectures: list[str]) -> None:
    os.environ.setdefault("SOURCE_DATE_EPOCH", source_time())
    shutil.rmtree(NEW, ignore_errors=True)
    NEW.mkdir(parents=True)
    for architecture in architectures:
        print(f"release: building for {architecture}", flush=True)
        program = Program(architecture)
        program.build()
        package = program.write_package("shoal", NEW)
        program.write_package("shoal-testnet", NEW)
        archive.write(program, NEW)
        image.write(program, package, NEW)
    sums = "".join(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n"
                   for path in sorted(NEW.iterdir()))
    (NEW / "SHA256SUMS").write_text(sums)
    shutil.rmtree(DIST, ignore_errors=True)
    NEW.rename(DIST)
    print(f"release: ready in {DIST}\n{sums}", end="")


if __name__ == "__main__":
    try:
        main(list(dict.fromkeys(sys.argv[1:] or PROCESSORS)))
    except subprocess.CalledProcessError as error:
        sys.exit(f"{error.stdout or ''}release: failed: {' '.join(map(str, error.cmd))}")
