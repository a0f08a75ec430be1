"""Rules for the text of all files and for the tree as a whole."""

import json
import posixpath
import re
from collections.abc import Iterator

from linters import ROOT
from tree import Finding, Rule, Tree, line_of

# See docs/development/architecture.md. CMake reads presets only from the top folder.
TOP = set(
    "CMakeLists.txt CMakePresets.json LICENSE README.md "
    "node dht sharechain stratum tests testnet docs".split()
)
DATA = ("tests/vectors/cases/", "tests/fuzz/corpus/")
# A pattern is slow, so it is applied only to texts that have one of its words, in any case.
REMARKS = [
    ("todo fixme xxx hack", r"\b(TODO|FIXME|XXX|HACK)\b", "do it, or write down an issue"),
    ("/work/ /root/ /users/", r"(?<![\w.])/(work|root|Users)/", "a path of one machine"),
    ("// #", r"(?m)^ *(//|#) *[-=*]{3,}", "a banner: split the file, or write a sentence"),
    ("/tmp/", r"/tmp/b-\w", "a path of one machine"),
    ("brief prompt assistant", r"(?i)\b(the|this|your|my) (brief|prompt|assistant)\b",
     "talk about the work"),
    ("asked requested instructed", r"(?i)\bas (asked|requested|instructed)\b",
     "talk about the work"),
]
GUARD = re.compile(r"^#ifndef (\w+)\n#define (\w+)$", re.MULTILINE)
COMMANDS = "build/compile_commands.json"
CMAKE_COMMENT = re.compile(r"#[^\n]*")
TOOLCHAIN = re.compile(r'"toolchainFile": "([^"]*)"')
SUBDIRECTORY = re.compile(r"add_subdirectory\(([\w/]+)[\s)]")
SCRIPT = re.compile(r"[\w-]+\.cmake\b")


def is_data(path: str) -> bool:
    return path.startswith(DATA) or path.endswith((".json", ".svg", ".lock"))


def check_top(tree: Tree) -> Iterator[Finding]:
    for name in sorted({path.partition("/")[0] for path in tree.texts}):
        if name not in TOP and not name.startswith("."):
            yield Finding(name, 1, "does not belong at the top of the repository")


def check_whitespace(tree: Tree) -> Iterator[Finding]:
    for path, text in tree.texts.items():
        if is_data(path):
            continue
        if text and not text.endswith("\n"):
            yield Finding(path, text.count("\n") + 1, "no newline at the end of the file")
        for number, line in enumerate(text.split("\n"), 1):
            if line != line.rstrip():
                yield Finding(path, number, "white space at the end of a line")
            if "\t" in line:
                yield Finding(path, number, "a tab")


def check_remarks(tree: Tree) -> Iterator[Finding]:
    for path, text in tree.texts.items():
        if is_data(path) or path == "tests/lint/text.py":
            continue
        lowered = text.lower()
        for words, pattern, why in REMARKS:
            if not any(word in lowered for word in words.split()):
                continue
            for match in re.finditer(pattern, text):
                yield Finding(path, line_of(text, match.start()), f"{match.group(0)!r}: {why}")


def check_guards(tree: Tree) -> Iterator[Finding]:
    for path in tree.paths(".h"):
        wanted = "SHOAL_" + re.sub(r"\W", "_", path).upper()
        found = GUARD.search(tree.texts[path])
        if not found or set(found.groups()) != {wanted}:
            yield Finding(path, 1, f"the header guard must be {wanted}")
        elif not tree.texts[path].rstrip().endswith("#endif"):
            yield Finding(path, tree.texts[path].count("\n"), "text after the header guard")


def check_sources_are_built(tree: Tree) -> Iterator[Finding]:
    if COMMANDS not in tree.texts and not (ROOT / COMMANDS).exists():
        yield Finding(COMMANDS, 1, "is missing: run `cmake --preset dev`")
        return
    commands = json.loads(tree.texts.get(COMMANDS) or (ROOT / COMMANDS).read_bytes())
    built = {(ROOT / entry["file"]).resolve() for entry in commands}
    for path in tree.paths(".c"):
        # The sources for other processors have no command, but the file of their folder names them.
        folder, name = posixpath.split(path)
        beside = CMAKE_COMMENT.sub("", tree.texts.get(f"{folder}/CMakeLists.txt", ""))
        if ROOT / path not in built and name not in re.split(r"[\s()]", beside):
            yield Finding(path, 1, "not built: add it to a CMakeLists.txt, and configure again")


def check_folders_are_built(tree: Tree) -> Iterator[Finding]:
    toolchains = TOOLCHAIN.findall(tree.texts.get("CMakePresets.json", ""))
    top = CMAKE_COMMENT.sub("", tree.texts.get("CMakeLists.txt", ""))
    for path in tree.paths("CMakeLists.txt", ".cmake"):
        if path in toolchains or f"include({path})" in top:
            continue
        folder, name = posixpath.split(path)
        if name == "CMakeLists.txt":
            if folder == "":
                continue
            parent = posixpath.dirname(folder)
            while parent and f"{parent}/CMakeLists.txt" not in tree.texts:
                parent = posixpath.dirname(parent)
            child = folder.removeprefix(parent).lstrip("/")
            joined, pattern = posixpath.join(parent, "CMakeLists.txt"), SUBDIRECTORY
        else:
            child, joined, pattern = name, posixpath.join(folder, "CMakeLists.txt"), SCRIPT
        if child not in pattern.findall(CMAKE_COMMENT.sub("", tree.texts.get(joined, ""))):
            yield Finding(path, 1, f"not included by {joined}, so it is never built")


def header(path: str, name: str) -> dict[str, str]:
    return {path: f"#ifndef {name}\n#define {name}\nint a;\n#endif\n"}


RULES = [
    Rule(
        "top of the repository",
        check_top,
        refused=[{"src/a.c": ""}, {"notes.txt": ""}],
        accepted=[{"README.md": "", "node/a.c": "", ".ci/run": "", ".gitignore": ""}],
    ),
    Rule(
        "white space",
        check_whitespace,
        refused=[{"node/a.c": "a \n"}, {"docs/a.md": "a"}, {"tests/run": "\ta\n"}],
        accepted=[{"node/a.c": "a\n\nb\n", "node/empty": ""}],
    ),
    Rule(
        "remarks",
        check_remarks,
        refused=[
            {"node/a.c": "// TODO: later\n"},
            {"node/a.c": "int a;\n// ---- Helpers\n"},
            {"docs/a.md": "see /Users/me/notes\n"},
            {"tests/run": "cd /root/src\n"},
            {"docs/a.md": "done as requested\n"},
        ],
        accepted=[{"node/a.c": "// mkdtemp(XXXXXX) in build/work/root\n"}],
    ),
    Rule(
        "header guards",
        check_guards,
        refused=[
            {"node/a.h": "int a;\n"},
            header("node/a.h", "SHOAL_A_H"),
            {"node/a.h": "#ifndef SHOAL_NODE_A_H\n#define SHOAL_NODE_A_H\n#endif\nint a;\n"},
        ],
        accepted=[header("node/base/a.h", "SHOAL_NODE_BASE_A_H")],
    ),
    Rule(
        "every source is built",
        check_sources_are_built,
        refused=[
            {"node/a.c": "", COMMANDS: '[{"file": "node/b.c"}, {"file": "dht/a.c"}]'},
            {"node/a.c": "", COMMANDS: "[]", "node/CMakeLists.txt": "x(ba.c) # a.c"},
        ],
        accepted=[
            {"node/a.c": "", "node/a.h": "", COMMANDS: '[{"file": "node/a.c"}]'},
            {"node/a.c": "", COMMANDS: "[]", "node/CMakeLists.txt": "x(b.c a.c)"},
        ],
    ),
    Rule(
        "every folder is built",
        check_folders_are_built,
        refused=[
            {"node/CMakeLists.txt": "", "CMakeLists.txt": "add_subdirectory(nodes)"},
            {"node/a.cmake": "", "node/CMakeLists.txt": "# include(a.cmake)"},
            {"tests/e2e/CMakeLists.txt": ""},
        ],
        accepted=[
            {
                "CMakeLists.txt": "add_subdirectory(node elsewhere)",
                "node/CMakeLists.txt": "include(a.cmake)",
                "node/a.cmake": "",
            },
            {"CMakeLists.txt": "include(node/a.cmake)", "node/a.cmake": ""},
            {"CMakePresets.json": '{"toolchainFile": "tests/a.cmake"}', "tests/a.cmake": ""},
        ],
    ),
]
