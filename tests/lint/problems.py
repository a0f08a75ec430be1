"""A restart must not solve a problem, so each kind that lasts needs a scene that shows it."""

import re
from collections.abc import Iterator

from tree import Finding, Rule, Tree, line_of

LIST = "node/view/problems/kinds.h"
SCENES = "tests/world/scenes/"
SCENE = re.compile(SCENES + r"[\w/]+_test\.c")
CODE = re.compile(r"^ +X\(\w+, (\w+)\)", re.MULTILINE)
# The kinds that cannot outlast a restart, or are never notified.
PASSING = {
    "stopping": "it ends with the process",
    "drained": "the operator intends it, and a restart ends it",
    "certificate_files": "a node with such files refuses to start",
}


def check_scenes(tree: Tree) -> Iterator[Finding]:
    scenes = "".join(text for path, text in tree.texts.items() if SCENE.fullmatch(path))
    text = tree.texts.get(LIST, "")
    for match in CODE.finditer(text):
        code = match[1]
        if code not in PASSING and not all(
            f'{call}("{code}"' in scenes for call in ("lasting_keep", "lasting_end")
        ):
            message = f"no scene calls lasting_keep and lasting_end for {code} (lasting.h)"
            yield Finding(LIST, line_of(text, match.end()), message)


LISTED = {LIST: "    X(FLOOD, flood) \\\n    X(STOPPING, stopping)"}
RULES = [
    Rule(
        "lasting problems",
        check_scenes,
        refused=[LISTED, LISTED | {SCENES + "a_test.c": 'lasting_keep("flood", &lasting);'}],
        accepted=[
            LISTED | {SCENES + "a_test.c": 'lasting_keep("flood", &a); lasting_end("flood", &a);'}
        ],
    )
]
