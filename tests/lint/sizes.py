"""Limits the size of functions, lines and nesting.

clang-tidy limits the number of parameters; a NOLINT comment with a reason allows more.
"""

import re
from collections.abc import Iterator

from tree import Finding, Rule, Tree, functions

FUNCTION_LINES_MAX = 70
LINE_COLUMNS_MAX = 100
BLOCKS_MAX = 3

CODE = (".c", ".h", ".py", ".js", ".mjs", ".cmake", "CMakeLists.txt")


def is_measured(path: str, text: str) -> bool:
    if path.startswith("node/web/"):
        return False
    return path.endswith(CODE) or text.startswith("#!")


def check_lines(tree: Tree) -> Iterator[Finding]:
    for path, text in tree.texts.items():
        if not is_measured(path, text):
            continue
        for number, line in enumerate(text.splitlines(), 1):
            if len(line) > LINE_COLUMNS_MAX:
                message = f"{len(line)} columns; a line has at most {LINE_COLUMNS_MAX}"
                yield Finding(path, number, message)


def check_functions(tree: Tree) -> Iterator[Finding]:
    for path, code in tree.code():
        for function in functions(code):
            lines = function.last_line - function.first_line + 1
            if lines > FUNCTION_LINES_MAX:
                message = f"{function.name}: {lines} lines; at most {FUNCTION_LINES_MAX}"
                yield Finding(path, function.first_line, message)


def deepest_block(body: str) -> tuple[int, int]:
    """(depth, index) of the most nested block of statements; the function's own has depth 0."""
    deepest = (0, 0)
    kinds: list[bool] = []
    for brace in re.finditer("[{}]", body):
        index = brace.start()
        if brace[0] == "{":
            # Braces that hold values follow "=", a comma, or without a space a type.
            before = body[:index].rstrip()[-1:]
            is_value = before in ("=", ",") or (before == ")" and body[index - 1] == ")")
            is_in_value = before == "{" and kinds[-1] is False
            kinds.append(not (is_value or is_in_value))
            if kinds[-1] and kinds.count(True) - 1 > deepest[0]:
                deepest = (kinds.count(True) - 1, index)
        else:
            kinds.pop()
    return deepest


def check_nesting(tree: Tree) -> Iterator[Finding]:
    for path, code in tree.code():
        for function in functions(code):
            depth, index = deepest_block(function.body)
            if depth > BLOCKS_MAX:
                line = function.last_line - function.body.count("\n", index)
                message = f"{function.name}: {depth} nested blocks; at most {BLOCKS_MAX}"
                yield Finding(path, line, message)


def function_of(lines: int) -> dict[str, str]:
    return {"node/a.c": "int a(void)\n{\n" + "    b();\n" * (lines - 3) + "}\n"}


RULES = [
    Rule(
        "line length",
        check_lines,
        refused=[{"node/a.h": "x" * 101}, {"tests/run": "#!/bin/sh\n# " + "é" * 99}],
        accepted=[{"node/a.h": "é" * 100}, {"docs/a.md": "x" * 200}],
    ),
    Rule(
        "function length",
        check_functions,
        refused=[
            function_of(71),
            {"node/a.c": "int a(void)\n{\n" + '    b("}");\n' * 68 + "}\n"},
            {"node/a.c": "int b;\nint a(\n  int b)\n{\n" + "    b(); // }\n" * 67 + "}\n"},
        ],
        accepted=[function_of(70), {"node/a.c": "int a[] = {\n" + "    1,\n" * 100 + "};\n"}],
    ),
    Rule(
        "nesting",
        check_nesting,
        refused=[
            {"node/a.c": "int a(void)\n{\nif (b) {\nfor (;;) {\ndo {\nif (c) {\n}}}}}\n"},
            {"node/a.c": "int a(void)\n{\nif (b) {} else {\nswitch (c) {\ncase 1: {\ndo {}}}}}"},
        ],
        accepted=[
            {"node/a.c": "int a(void)\n{\nif (b) {\nfor (;;) {\nif (c) {\n}}}}\n"},
            {"node/a.c": "int a(void)\n{\nif (b) {\nint c[] = {{{{1}}}, (struct d){{{2}}}};\n}}\n"},
        ],
    ),
]
