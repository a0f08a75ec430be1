"""Rules for the text of all files and for the tree as a whole."""

import posixpath
import re
from collections.abc import Iterator

from tree import Finding, Rule, Tree, line_of

# See docs/architecture.md. CMake reads presets only from the top folder.
TOP = set(
    "CMakeLists.txt CMakePresets.json LICENSE README.md "
    "node dht sharechain stratum tests testnet docs".split()
)
DATA = ("tests/vectors/cases/", "tests/fuzz/corpus/")
REMARKS = [
    (re.compile(r"\b(TODO|FIXME|XXX|HACK)\b"), "do it, or write down an issue"),
    (re.compile(r"(?<![\w.])/(work|root|Users)/"), "a path of one machine"),
    (re.compile(r"^ *(//|#) *[-=*]{3,}", re.M), "a banner: split the file, or write a sentence"),
    (re.compile(r"/tmp/b-\w"), "a path of one machine"),
    (re.compile(r"\b(the|this|your|my) (brief|prompt|assistant)\b", re.I), "talk about the work"),
    (re.compile(r"\bas (asked|requested|instructed)\b", re.I), "talk about the work"),
]
GUARD = re.compile(r"^#ifndef (\w+)\n#define (\w+)$", re.MULTILINE)
WHOLE_FOLDER = re.compile(r"^shoal_(layer|test_folder)\(([\w/]+)", re.MULTILINE)
GLOB = re.compile(r"^file\(GLOB \w+ CONFIGURE_DEPENDS ([^)]*)\)", re.MULTILINE)
CMAKE_COMMENT = re.compile(r"#[^\n]*")
CMAKE_SET = re.compile(r"\bset\((\w+)\s+([^)]*)\)")
FOREACH = re.compile(r"foreach\((\w+)\s+([^)]*)\)(.*?)endforeach\(\)", re.DOTALL)
CMAKE_SOURCE = re.compile(r"[\w./${}-]+\.c\b")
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
        for pattern, why in REMARKS:
            for match in pattern.finditer(text):
                yield Finding(path, line_of(text, match.start()), f"{match.group(0)!r}: {why}")


def check_guards(tree: Tree) -> Iterator[Finding]:
    for path in tree.paths(".h"):
        wanted = "SHOAL_" + re.sub(r"\W", "_", path).upper()
        found = GUARD.search(tree.texts[path])
        if not found or set(found.groups()) != {wanted}:
            yield Finding(path, 1, f"the header guard must be {wanted}")
        elif not tree.texts[path].rstrip().endswith("#endif"):
            yield Finding(path, tree.texts[path].count("\n"), "text after the header guard")


def listed_sources(folder: str, text: str) -> Iterator[str]:
    """Returns the paths of the C files in a CMake file."""
    text = CMAKE_COMMENT.sub("", text).replace("${CMAKE_CURRENT_SOURCE_DIR}/", "")
    for variable, value in CMAKE_SET.findall(text):
        text = text.replace("${%s}" % variable, value)

    def unroll(match: re.Match[str]) -> str:
        variable, items, body = match.groups()
        return " ".join(body.replace("${%s}" % variable, item) for item in items.split())

    for name in CMAKE_SOURCE.findall(FOREACH.sub(unroll, text)):
        if name.startswith("${CMAKE_SOURCE_DIR}/"):
            yield name.removeprefix("${CMAKE_SOURCE_DIR}/")
        else:
            yield posixpath.normpath(posixpath.join(folder, name))


def check_sources_are_built(tree: Tree) -> Iterator[Finding]:
    listed: set[str] = set()
    for path in tree.paths("CMakeLists.txt", ".cmake"):
        listed.update(listed_sources(posixpath.dirname(path), tree.texts[path]))
    folders = [
        (posixpath.join(posixpath.dirname(path), folder), kind == "layer")
        for path in tree.paths("CMakeLists.txt")
        for kind, folder in WHOLE_FOLDER.findall(CMAKE_COMMENT.sub("", tree.texts[path]))
    ]
    folders += [
        (posixpath.dirname(posixpath.join(posixpath.dirname(path), pattern)), False)
        for path in tree.paths("CMakeLists.txt")
        for patterns in GLOB.findall(tree.texts[path])
        for pattern in patterns.split()
        if posixpath.basename(pattern) == "*.c"
    ]
    for path in tree.paths(".c"):
        is_in_folder = any(
            path.startswith(f"{folder}/") if is_deep else posixpath.dirname(path) == folder
            for folder, is_deep in folders
        )
        if path not in listed and not is_in_folder:
            yield Finding(path, 1, "in no CMakeLists.txt, so it is never built")


def check_folders_are_built(tree: Tree) -> Iterator[Finding]:
    toolchains = TOOLCHAIN.findall(tree.texts.get("CMakePresets.json", ""))
    for path in tree.paths("CMakeLists.txt", ".cmake"):
        if path in toolchains:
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
            {"node/a.c": "", "node/CMakeLists.txt": "shoal_library(x SOURCES b.c)"},
            {"node/a.c": "", "node/CMakeLists.txt": "shoal_library(x SOURCES b.c) # a.c"},
            {"node/a.c": "", "CMakeLists.txt": "shoal_library(x SOURCES a.c)"},
            {"tests/a/b/c.c": "", "tests/CMakeLists.txt": "shoal_test_folder(a x)"},
            {"tests/a/b.c": "", "tests/CMakeLists.txt": "file(GLOB x CONFIGURE_DEPENDS *.c)"},
        ],
        accepted=[
            {"node/a.c": "", "node/CMakeLists.txt": "shoal_library(x SOURCES b.c a.c)"},
            {"node/a/b/c.c": "", "node/CMakeLists.txt": "shoal_layer(a x)"},
            {"tests/a/b.c": "", "tests/CMakeLists.txt": "file(GLOB x CONFIGURE_DEPENDS a/*.c)"},
            {"node/a.c": "", "node/CMakeLists.txt": "foreach(p b a)\nx(${p}.c)\nendforeach()"},
            {"node/a.c": "", "tests/x.cmake": "x(${CMAKE_CURRENT_SOURCE_DIR}/../node/a.c)"},
            {"node/a.c": "", "tests/x.cmake": "x(${CMAKE_SOURCE_DIR}/node/a.c)"},
            {"node/a.c": "", "tests/x.cmake": "set(n ../node) x(${n}/a.c)"},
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
            {"CMakePresets.json": '{"toolchainFile": "tests/a.cmake"}', "tests/a.cmake": ""},
        ],
    ),
]
