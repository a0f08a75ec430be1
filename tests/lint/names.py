"""One meaning for each type name: no struct, union or enum of the product is defined twice."""

import re
from collections.abc import Iterator

from tree import Finding, Rule, Tree, line_of

DEFINITION = re.compile(r"\b(?:struct|union|enum)\s+(?:\[\[\w+\]\] )?(\w+)(?: : \w+)?\s*\{")


def check_types(tree: Tree) -> Iterator[Finding]:
    first: dict[str, str] = {}
    for path, code in tree.code():
        if path.startswith("tests/"):
            continue
        for match in DEFINITION.finditer(code):
            name = match.group(1)
            if name in first:
                yield Finding(path, line_of(code, match.start()), f"{name}: see {first[name]}")
            first.setdefault(name, path)


RULES = [
    Rule(
        "types have one meaning",
        check_types,
        refused=[
            {"dht/a.c": "struct a {\n int b;\n};", "stratum/a.h": "struct a { int b; };"},
            {"node/a.c": "enum a { B };", "testnet/b.c": "union a { int b; };"},
            {"node/a.c": "enum a : uint8_t { B };", "dht/b.c": "enum [[nodiscard]] a { C };"},
        ],
        accepted=[
            {"dht/a.h": "struct a { int b; };", "stratum/a.c": "struct a c = {1}; struct a;"},
            {"dht/a.h": "struct a { int b; };", "tests/a.c": "struct a { int b; };"},
        ],
    )
]
