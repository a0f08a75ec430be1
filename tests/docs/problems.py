"""The list of problem codes, from the node's table of them."""

import re

from manual import ROOT

ROW = re.compile(r'\[PROBLEM_\w+\] =\s+\{"(\w+)",\s+"([^"]+)"(.*?)\}', re.DOTALL)


def markdown() -> str:
    source = (ROOT / "node/view/view_problem_kinds.c").read_text(encoding="utf-8")
    lines = ["| code | title | in `/healthz` |", "|---|---|---|"]
    for code, title, rest in sorted(ROW.findall(source)):
        codes = "`, `".join([code, *re.findall(r'aux_code = "(\w+)"', rest)])
        is_listed = "is_alert_only" not in rest
        lines.append(f"| `{codes}` | {title} | {'yes' if is_listed else 'no'} |")
    return "\n".join(lines) + "\n"
