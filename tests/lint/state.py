"""No mutable variables at file scope, and each part of the node's state is changed only by its own
file or folder.
"""

import re
from collections.abc import Iterator

from parts import part_of
from tree import Finding, Rule, Tree, line_of, top_level_items

BODY = re.compile(r"\{[^{}]*\}")
ATTRIBUTE = re.compile(r"__attribute__\s*\(\(.*?\)\)|\[\[.*?\]\]|\b__extension__\b", re.DOTALL)
NOT_A_VARIABLE = re.compile(r"^(typedef|extern|static_assert)\b|^$")
TYPE_ALONE = re.compile(r"^(static\s+)?(struct|union|enum)\b\s*\w*\s*(: \w+\s*)?(@\s*)?$")
FUNCTION_POINTER = re.compile(r"\(\s*\*\s*(\w+)")
FUNCTION_TYPE = re.compile(r"\btypedef\b[^;(]*?(\w+)\s*\([^*]")
STATIC = re.compile(r"\b(static|thread_local)\b")

# Allowed static variables in functions. Tests may use them as scratch space.
STATICS = {
    ("node/coin/pow/cpu.c", "kept"),  # processor features, the same for all threads
    ("node/coin/pow/sha256.c", "chosen"),  # the implementation for this processor, the same
}


def collapse(text: str) -> str:
    """Replaces braces and their content by @, so that a declaration is one line of words."""
    text = ATTRIBUTE.sub(" ", text)
    while BODY.search(text):
        text = BODY.sub("@", text)
    return " ".join(text.split())


def is_mutable(declaration: str) -> bool:
    """True if a declaration (without its initialiser) declares something that can be changed."""
    pointer = FUNCTION_POINTER.search(declaration)
    if pointer:
        return pointer.group(1) != "const"
    if "*" in declaration:
        return not re.search(r"\bconst\b", declaration.rpartition("*")[2])
    return not re.search(r"\bconst\b", declaration)


def is_mutable_item(text: str, function_types: set[str]) -> bool:
    words = collapse(text).rstrip("; ")
    if NOT_A_VARIABLE.search(words) or TYPE_ALONE.search(words):
        return False
    if words.removeprefix("static ").partition(" ")[0] in function_types:
        return "*" in words and "(" not in words and is_mutable(words.partition("=")[0])
    declaration = words.partition("=")[0].strip()
    if "(" in declaration and not FUNCTION_POINTER.search(declaration):
        return False  # a prototype
    if FUNCTION_POINTER.search(declaration) and declaration.find("(") < declaration.find("(*"):
        return False  # a prototype that takes a function
    return is_mutable(declaration)


def mutable_statics(body: str) -> Iterator[tuple[int, str]]:
    """Returns (index, name) of the static variables in a function that are not constants."""
    for match in STATIC.finditer(body):
        depth, end = 0, match.start()
        while body[end] not in ";=" or depth > 0:
            depth += (body[end] == "{") - (body[end] == "}")
            end += 1
        declaration = collapse(body[match.start() : end])
        if is_mutable(declaration):
            yield match.start(), re.findall(r"\w+", declaration.partition("[")[0])[-1]


def check_state(tree: Tree) -> Iterator[Finding]:
    function_types: set[str] = set()
    for _, code in tree.code():
        function_types.update(FUNCTION_TYPE.findall(code))
    for path, code in tree.code():
        for start, end, body in top_level_items(code):
            text = code[start:end]
            at = start + len(text) - len(text.lstrip())
            is_world = path.startswith("tests/world/")  # it stands for the kernel and its state
            if body is None and not is_world and is_mutable_item(text, function_types):
                yield Finding(path, line_of(code, at), "a variable at file scope")
            if body is None or path.startswith("tests/"):
                continue
            for index, name in mutable_statics(code[body:end]):
                if (path, name) not in STATICS:
                    yield Finding(path, line_of(code, body + index), f"{name}: a static variable")


PART = re.compile(r"\bstruct node_(\w+)\s*\{")
# What an assignment changes: `node->work.prev` in `node->work.prev = ...`.
CHANGED = re.compile(r"\b(\w+->[\w.>\[\]-]+?)\s*(?:[-+*/|&]?=(?!=)|\+\+|--)")
# The names in it that may be parts: `work` in `mining->work.` and in `jobs->work->`.
PASSED = re.compile(r"(?:->|\.)(?:aux_)?(\w+)(?=->|\.)")


def check_parts(tree: Tree) -> Iterator[Finding]:
    users = ("node/mining/", "node/api/", "node/node.c")
    files = [(path, code) for path, code in tree.code() if path.startswith(users)]
    homes = {name: part_of(path, tree.texts) for path, code in files for name in PART.findall(code)}
    homes.pop("core", None)  # belongs to all
    for path, code in files:
        for match in CHANGED.finditer(code):
            passed = PASSED.findall(match.group(1))
            part = next((name for name in reversed(passed) if name in homes), None)
            if part and part_of(path, tree.texts) != homes[part]:
                message = f"node_{part} changes only in {homes[part]}: add a function there"
                yield Finding(path, line_of(code, match.start()), message)


def lines(*declarations: str) -> list[dict[str, str]]:
    return [{"node/a.c": declaration + "\n"} for declaration in declarations]


def parts(path: str, statement: str) -> dict[str, str]:
    headers = {f"node/mining/{part}.h": f"struct node_{part} {{\n    int a;\n}};\n"
               for part in ("work", "miners")}
    return headers | {path: f"int f(void)\n{{\n    {statement}\n}}\n"}


RULES = [
    Rule(
        "no mutable globals",
        check_state,
        refused=lines(
            "int a;",
            "static int a = 1, b;",
            "static struct x y;",
            "static struct { int a; } y = {1};",
            "static const char *name = 0;",
            "static const char *names[] = {0};",
            "static bool (*hook)(int);",
            "static thread_local int a;",
            "int f(void)\n{\n    static size_t calls;\n    return calls++;\n}",
            "int f(void)\n{\n    static struct { int a; } b = {1};\n}",
            "volatile sig_atomic_t is_stopped;",
            "typedef int kind(int a);\nstatic kind *hook;",
        ),
        accepted=lines(
            "static const int a = 1;",
            "static const char *const names[] = {0};",
            "static const struct { const char *a; int b; } rows[] = {{0, 1}};",
            "extern char **environ;",
            "typedef int kind(int a);\nkind hook;\nstatic kind *const hooks[] = {hook};",
            "typedef int kind(int a);\nkind *find(int b);",
            "__extension__ typedef unsigned __int128 u128;",
            "struct a { int b; };\nenum { X, Y };\nunion c;\nstruct d;",
            "enum a : uint8_t { B };\nenum [[nodiscard]] c { D };",
            "int f(int a, bool (*b)(int));\nstatic int g(void);",
            "static bool (*const hooks[])(int) = {0};",
            "static_assert(sizeof(int) == 4, 0);",
            "int f(void)\n{\n    static const int a[] = {1};\n    int b = 0;\n    return b;\n}",
        ),
    ),
    Rule(
        "parts of the node",
        check_parts,
        refused=[
            parts("node/node.c", "node->mining.work.is_wanted = true;"),
            parts("node/mining/jobs.c", "jobs->work->is_wanted = true;"),
            parts("node/api/actions/a.c", "operate->mining->work.height++;"),
            parts("node/mining/a.c", "mining->miners.shares.items[0] += 1;"),
        ],
        accepted=[
            parts("node/mining/work.c", "jobs->work->is_wanted = true;"),
            parts("node/mining/miners_reports.c", "socket->miners->shares.count++;"),
            parts("node/mining/jobs.c", "return jobs->work->height == 1;"),
            parts("node/mining/mining.c", "mining->work = work;"),
        ],
    ),
]
