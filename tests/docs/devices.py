"""The table of what devices need, from that in stratum/devices/miner_kind.c."""

import pathlib
import subprocess
import sys

PROGRAM = pathlib.Path(__file__).resolve().parents[2] / "build/tests/device_table"
HEAD = ("| device | longest coinbase | payouts | least extranonce2 | least difficulty |\n"
        "|---|---|---|---|---|\n")
NAMES_SIZE_MAX = 70


def markdown() -> str:
    """Neighbours with the same needs share a row, as far as a line has room."""
    if not PROGRAM.exists():
        sys.exit(f"tests/docs/run: {PROGRAM} is missing: build the target device_table")
    printed = subprocess.run([PROGRAM], capture_output=True, text=True, check=True).stdout
    rows: list[tuple[str, str]] = []
    for line in dict.fromkeys(printed.splitlines()):
        name, needs = line.split(" |", 1)
        if rows and rows[-1][1] == needs and len(rows[-1][0] + name) <= NAMES_SIZE_MAX:
            name = f"{rows.pop()[0]}, {name}"
        rows.append((name, needs))
    return HEAD + "".join(f"| {name} |{needs}\n" for name, needs in rows)
