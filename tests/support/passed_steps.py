"""Records the steps that have passed, so that a long run can resume."""

import hashlib
import json
import os
import pathlib
import subprocess

from step_results import Result
from steps import Step, variables_of

# The beginnings of the names of variables that can change the result of any step.
SETTINGS = ("PATH", "CC", "CFLAGS", "LD", "CHROMIUM", "CLOCK_", "E2E_", "INVITATION_", "SEEDS",
            "STORE_", "TMPDIR", "UPDATE_DOCS", "WORLD_")


def tree_state(top: pathlib.Path) -> str | None:
    """A hash of all files that git does not ignore. None outside a checkout of git."""

    def git(*words: str, given: bytes = b"") -> bytes:
        return subprocess.check_output(["git", "--git-dir=.git", *words], cwd=top, input=given,
                                       stderr=subprocess.DEVNULL)

    try:
        new = git("ls-files", "--others", "--exclude-standard")
        parts = [git("rev-parse", "HEAD^{tree}"), git("diff-index", "--binary", "HEAD"),
                 new, git("hash-object", "--stdin-paths", given=new)]
    except (OSError, subprocess.CalledProcessError):
        return None
    return hashlib.sha256(b"\0".join(parts)).hexdigest()


class PassedSteps:
    """Keeps a file STEP.passed beside each log."""

    def __init__(self, top: pathlib.Path, logs: pathlib.Path, steps: list[Step]) -> None:
        self.steps = {step.name: step for step in steps}
        self.top = top
        self.logs = logs
        self.tree = tree_state(top)

    def path(self, step: Step) -> pathlib.Path:
        return self.logs / f"{step.name}.passed"

    def conditions(self, step: Step) -> list[object]:
        """The user and the variables decide which checks a step skips, and what a build makes."""
        settings = {name: value for name, value in os.environ.items() if name.startswith(SETTINGS)}
        return [self.tree, os.geteuid(), settings,
                [variables_of(command) for command in step.commands],
                *(self.conditions(self.steps[name]) for name in step.needs)]

    def add(self, step: Step, result: Result) -> None:
        if self.tree != tree_state(self.top):
            self.tree = None  # from now on, the built programs may belong to either tree
        if self.tree is not None:
            self.path(step).write_text(json.dumps([self.conditions(step), result], default=sorted))

    def remove(self, step: Step) -> None:
        self.path(step).unlink(missing_ok=True)

    def find(self, step: Step) -> Result | None:
        try:
            conditions, fields = json.loads(self.path(step).read_text())
        except (OSError, ValueError):
            return None
        if self.tree is None or conditions != self.conditions(step):
            return None
        result = Result(*fields)
        return result._replace(names=frozenset(result.names))
