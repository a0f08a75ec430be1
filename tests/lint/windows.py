"""Git for Windows can check the tree out, and leaves its bytes as they are."""

import re
from collections.abc import Iterator
from itertools import accumulate

from tree import Finding, Rule, Tree

# As is_valid_win32_path in Git's compat/mingw.c. A device's name is reserved with any extension.
REFUSED = re.compile(
    r"(^|/)(aux|con|conin\$|conout\$|nul|prn|com[1-9]|lpt\d) *([./]|$)"
    r'|[<>:"|?*\\\x00-\x1f]|[. ](/|$)',
    re.IGNORECASE,
)
ATTRIBUTES = ".gitattributes"
UNCONVERTED = "* -text"


def check_names(tree: Tree) -> Iterator[Finding]:
    spellings: dict[str, str] = {}
    for path in tree.all_paths:
        if REFUSED.search(path):
            yield Finding(path, 1, "Windows refuses this name")
        for prefix in accumulate(path.split("/"), lambda folder, name: f"{folder}/{name}"):
            other = spellings.setdefault(prefix.lower(), prefix)
            if other != prefix:
                yield Finding(path, 1, f"{prefix} differs from {other} only in letter case")


def check_line_ends(tree: Tree) -> Iterator[Finding]:
    if UNCONVERTED not in tree.texts.get(ATTRIBUTES, "").splitlines():
        yield Finding(ATTRIBUTES, 1, f'without "{UNCONVERTED}", core.autocrlf breaks the scripts')


def files(*paths: str) -> dict[str, str]:
    return dict.fromkeys(paths, "")


RULES = [
    Rule(
        "file names work on Windows",
        check_names,
        refused=[
            *map(files, ["a/aux.c", "a/AUX/b", "nul", "com1.a.b", "prn .c", "a:b", "a./b", "a "]),
            files("a/b.c", "a/B.c"),
            files("a/b", "A/c"),
            files("a", "A/b"),
        ],
        accepted=[files("a/aux_chain.c", "a/b.aux", "config/com10", ".ci/run", "a/B", "c/b")],
    ),
    Rule(
        "checkouts keep line ends",
        check_line_ends,
        refused=[{}, {ATTRIBUTES: "* text=auto\n"}],
        accepted=[{ATTRIBUTES: f"{UNCONVERTED}\n"}],
    ),
]
