"""The files that have changed, for a check that is too slow for all files."""

import pathlib
import subprocess
import tempfile
from collections.abc import Iterator
from typing import NamedTuple

from tree import git_paths

# The first of these that exists has the commits that were checked before. The main branch of the
# remote comes first, because pushing a topic branch does not check it.
UPSTREAMS = ["origin/main", "origin/HEAD", "@{upstream}", "main"]
RECENT_COMMITS = 30


class Changes(NamedTuple):
    pending: list[str]  # in the working tree, or in commits that the upstream branch lacks
    recent: list[str]  # the other files of the newest commits, newest first


def find(root: pathlib.Path) -> Changes:
    """Both lists are empty in an archive, and in a clean clone of a single commit."""
    names = ["--name-only", "-z"]
    diffs = (git_paths(root, "diff", *names, "--merge-base", base, "--")
             for base in [*UPSTREAMS, "HEAD"])
    pending: list[str] = next((paths for paths in diffs if paths is not None), [])
    pending += git_paths(root, "ls-files", "-z", "--others", "--exclude-standard") or []
    # The first commit of a shallow clone has no parent, and appears to add every file.
    log = git_paths(root, "log", *names, f"-{RECENT_COMMITS}", "--min-parents=1", "--format=")
    recent = [path for path in dict.fromkeys(log or []) if path not in pending]
    return Changes(*([p for p in paths if (root / p).is_file()] for paths in (pending, recent)))


# Shell commands that run in order in one folder, each with the changes that must be found after it.
SAMPLES = [
    ("touch first", Changes([], [])),
    ("git init -b main && commit first", Changes([], [])),
    ("commit a && commit 'b c'", Changes([], ["b c", "a"])),
    ("git switch -c topic && commit d", Changes(["d"], ["b c", "a"])),
    ("git branch pushed && git branch -u pushed && commit e", Changes(["e"], ["d", "b c", "a"])),
    ("git update-ref refs/remotes/origin/main main", Changes(["d", "e"], ["b c", "a"])),
    ("git switch --detach && git branch -D main", Changes(["d", "e"], ["b c", "a"])),
    ("echo >>a && rm d && touch f", Changes(["a", "e", "f"], ["b c"])),
]
# A hook of git sets variables that would lead these commands to the real repository.
SAMPLES_START = """
unset $(git rev-parse --local-env-vars)
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
commit() { echo "$1" >"$1" && git add . && git -c user.name=a -c user.email=a commit -m a; }
"""


def failures_on_samples() -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="shoal changes ") as folder:
        for commands, wanted in SAMPLES:
            script = ["sh", "-c", SAMPLES_START + commands]
            subprocess.run(script, cwd=folder, capture_output=True, check=True)
            if (found := find(pathlib.Path(folder))) != wanted:
                yield f"after `{commands}`, the changes must be {wanted}, but are {found}"
