"""The list of problem codes, from the rows in the node's source."""

import re

from manual import ROOT

ROW = re.compile(r'PROBLEM_ROW\(\s*(\w+),\s+"([^"]+)"(.*?)\);', re.DOTALL)


def rows() -> list[tuple[str, str, str]]:
    """The code, the title and the other members of each kind."""
    files = (ROOT / "node/view/problems/finders").glob("*.c")
    return sorted(row for file in files for row in ROW.findall(file.read_text(encoding="utf-8")))


def markdown() -> str:
    lines = ["| code | title | in `/healthz` |", "|---|---|---|"]
    for code, title, rest in rows():
        codes = "`, `".join(dict.fromkeys([code, *re.findall(r'aux_code = "(\w+)"', rest)]))
        is_listed = re.search(r"HEALTH_(LISTS|FAILS)", rest)
        lines.append(f"| `{codes}` | {title} | {'yes' if is_listed else 'no'} |")
    return "\n".join(lines) + "\n"
