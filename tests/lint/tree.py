"""Input of the rules: the files of the repository, and the structure of C sources.

A rule is a function of a tree that yields findings. It carries samples: trees that it must refuse
and trees that it must accept, so that a rule which catches nothing fails by itself.
"""

import functools
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple


class Finding(NamedTuple):
    path: str
    line: int
    message: str


class Rule(NamedTuple):
    name: str
    check: Callable[["Tree"], Iterable[Finding]]
    refused: list[dict[str, str]]
    accepted: list[dict[str, str]]


class Skipped(Exception):
    """A check cannot run on this machine; the text says why."""


class Function(NamedTuple):
    name: str
    first_line: int
    last_line: int
    body: str


LITERALS = re.compile(
    r"//[^\n]*|/\*.*?\*/|\"(?:\\.|[^\"\\\n])*\"|'(?:\\.|[^'\\\n])*'", re.DOTALL
)
DIRECTIVE = re.compile(r"^[ \t]*#(?:[^\n\\]|\\.)*(?:\\\n(?:[^\n\\]|\\.)*)*", re.MULTILINE)
BRACKET_OR_END = re.compile(r"[][(){};]")
SKIPPED_FOLDERS = {".git", "build", "node_modules", "__pycache__"}


def blank(text: str) -> str:
    return "\n".join(" " * len(line) for line in text.split("\n"))


class Tree:
    """Texts by path; paths are relative to the root, with slashes."""

    def __init__(self, texts: dict[str, str], binaries: Iterable[str] = ()) -> None:
        self.texts = texts
        self.all_paths = sorted([*texts, *binaries])

    def paths(self, *endings: str) -> list[str]:
        return [path for path in sorted(self.texts) if path.endswith(endings)]

    def code(self) -> Iterator[tuple[str, str]]:
        """Yields (path, C text without comments, literals and directives); line numbers stay."""
        for path in self.paths(".c", ".h"):
            yield path, code_of(self.texts[path])


@functools.cache  # most rules read the code of every file
def code_of(text: str) -> str:
    def keep_quotes(match: re.Match[str]) -> str:
        literal = match.group(0)
        if literal[0] in "\"'":
            return literal[0] + blank(literal[1:-1]) + literal[0]
        return blank(literal)

    return DIRECTIVE.sub(lambda match: blank(match.group(0)), LITERALS.sub(keep_quotes, text))


def line_of(text: str, index: int) -> int:
    return text.count("\n", 0, index) + 1


def top_level_items(code: str) -> Iterator[tuple[int, int, int | None]]:
    """Yields (start, end, start of the body) for each declaration of a file; no body: None."""
    start, depth = 0, 0
    body: int | None = None
    for found in BRACKET_OR_END.finditer(code):
        index, char = found.start(), found.group()
        if char in "([{":
            if char == "{" and depth == 0 and code[start:index].rstrip().endswith(")"):
                body = index
            depth += 1
        elif char in ")]}":
            depth -= 1
            if depth == 0 and char == "}" and body is not None:
                yield start, index + 1, body
                start, body = index + 1, None
        elif char == ";" and depth == 0:
            yield start, index + 1, None
            start = index + 1


@functools.cache
def functions(code: str) -> list[Function]:
    return list(find_functions(code))


def find_functions(code: str) -> Iterator[Function]:
    for start, end, body in top_level_items(code):
        if body is None:
            continue
        opening = opening_of(code, start + len(code[start:body].rstrip()) - 1)
        named = re.search(r"\b\w+\s*$", code[start:opening])
        name_at = start + named.start() if named else start
        yield Function(
            named.group(0).strip() if named else "?",
            line_of(code, name_at),
            line_of(code, end - 1),
            code[body:end],
        )


def opening_of(code: str, closing: int) -> int:
    """Returns the index of the parenthesis matching the one at `closing`."""
    depth = 0
    for index in range(closing, -1, -1):
        depth += (code[index] == ")") - (code[index] == "(")
        if depth == 0:
            return index
    return closing


def git_paths(root: pathlib.Path, *arguments: str) -> list[str] | None:
    """The paths that git prints with -z. None if it fails, or if the root is no repository."""
    if not shutil.which("git"):
        return None
    # Neither a folder above the root nor the variables of a hook may select another repository.
    command = ["git", "--git-dir=.git", *arguments]
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    done = subprocess.run(command, cwd=root, env=environment, capture_output=True, check=False)
    return list(filter(None, os.fsdecode(done.stdout).split("\0"))) if not done.returncode else None


def repository(root: pathlib.Path) -> Tree:
    """The files in git and new ones that are not ignored; without git, all but build output."""
    paths = git_paths(root, "ls-files", "-coz", "--exclude-standard") or walked(root)
    texts, binaries = {}, []
    for path in paths:
        try:
            texts[path] = (root / path).read_bytes().decode("utf-8")
        except FileNotFoundError:
            pass  # deleted but not committed
        except UnicodeDecodeError:
            binaries.append(path)
    return Tree(texts, binaries)


def walked(root: pathlib.Path) -> Iterator[str]:
    for folder, folders, names in os.walk(root):
        folders[:] = [name for name in folders if name not in SKIPPED_FOLDERS]
        for name in names:
            yield pathlib.Path(folder, name).relative_to(root).as_posix()
