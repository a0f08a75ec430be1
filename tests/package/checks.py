"""Checks and commands of the tests in this folder."""

import pathlib
import shutil
import subprocess
import sys
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Checks:
    passed = failed = 0

    def check(self, name: str, is_good: bool, detail: object = "") -> bool:
        self.passed += bool(is_good)
        self.failed += not is_good
        print(f"{'ok     ' if is_good else 'FAILED '} {name}")
        if not is_good and detail:
            print("    " + "\n    ".join(str(detail).strip().splitlines()[:20]))
        sys.stdout.flush()
        return is_good


def run(*command: str | pathlib.Path, **options: Any) -> subprocess.CompletedProcess[str]:
    options = {"cwd": ROOT, "timeout": 900, **options}
    return subprocess.run(
        [str(word) for word in command],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
        check=False,
        **options,
    )


def has(tool: str) -> bool:
    if shutil.which(tool):
        return True
    print(f"skipped: the checks with {tool}, which is missing: "
          "node/packaging/install-packages package-test")
    return False
