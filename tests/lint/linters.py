"""Linters and type checkers of JavaScript, styles, shell, Python and workflows.

Each one also gets a sample with faults that it must find. A linter that passed is skipped until a
file changes that it reads; build/lint/ has the marks.
"""

import collections
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from tree import Skipped, Tree

ROOT = pathlib.Path(__file__).resolve().parents[2]
CACHE = "build/lint"
MODULES = "tests/lint/node_modules/.bin"
API = "build/openapi.json"
WORKFLOWS = ".github/workflows/"
NPM_INSTALL = ["tests/support/npm_install", "tests/lint"]
SETTINGS = [
    "docs/reference/platforms.md",
    "tests/lint/browsers.mjs",
    "tests/lint/linters.py",
    "tests/lint/eslint.config.mjs",
    "tests/lint/package-lock.json",
    "node/web/d3.d.ts",
    "node/web/qrcode.d.ts",
    "node/web/tsconfig.json",
    "node/web/types.d.ts",
]
SHEBANG = re.compile(r"#!.*\b(sh|bash|python3)\n")
LANGUAGES = {"js": "js", "mjs": "js", "sh": "sh", "bash": "sh", "python3": "py", "py": "py",
             "css": "css"}
SAMPLES = {
    "js": "/** @param {Api['Status']} status */\nexport const a = (status) => status.b + c;\n"
          "document.body.checkVisibility();\nPromise.withResolvers();\n",
    "css": 'a { --b: light-dark(red, red); content: "c" / ""; d { field-sizing: content; } }\n',
    "sh": "#!/bin/sh\necho $1\n",
    "py": "import os\n\n\ndef a(b: int) -> str:\n    return b\n",
    "yml": "on: push\njobs:\n  a:\n    steps:\n      - run: echo\n",
}
FINDING = re.compile(r"([^\s:(]+)[:(](\d+)\S* (.+)")


def language_of(path: str, text: str) -> str | None:
    if path.startswith(WORKFLOWS) and path.endswith((".yml", ".yaml")):
        return "yml"
    shebang = SHEBANG.match(text)
    return LANGUAGES.get(shebang.group(1) if shebang else path.rpartition(".")[2])


Commands = Iterator[tuple[list[str], str]]  # with their working folders


def eslint(paths: list[str]) -> Commands:
    language = paths[-1].rpartition(".")[2]  # two runs at once must not share a cache
    config = ["--config", "tests/lint/eslint.config.mjs", "--format", "json"]
    cache = ["--cache", "--cache-strategy", "content", "--cache-location", f"{CACHE}/{language}"]
    yield NPM_INSTALL, "."
    yield [f"{MODULES}/eslint", *config, *cache, *paths], "."


def typescript(_paths: list[str]) -> Commands:
    """Checks the dashboard; the types of its documents are those that the API describes."""
    yield NPM_INSTALL, "."
    yield [f"{MODULES}/openapi-typescript", API, "--output", f"{CACHE}/api.d.ts"], "."
    # The package "typescript" is the older release that openapi-typescript needs as a library.
    tsc = "tests/lint/node_modules/typescript-7/bin/tsc"
    yield [tsc, "--project", "node/web", "--pretty", "false"], "."


def shellcheck(paths: list[str]) -> Commands:
    yield ["shellcheck", "--format", "gcc", *paths], "."


def pyflakes(paths: list[str]) -> Commands:
    yield ["pyflakes3", *paths], "."


def mypy(paths: list[str]) -> Commands:
    """One run for each folder, because they have modules of the same name."""
    options = ["--strict", "--scripts-are-modules", "--cache-dir", str(ROOT / CACHE / "mypy")]
    folders: dict[str, list[str]] = collections.defaultdict(list)
    for path in paths:
        folder, _, name = path.rpartition("/")
        folders[folder].append(name)
    for folder, names in folders.items():
        yield ["mypy", *options, *names], folder


def actionlint(paths: list[str]) -> Commands:
    if not shutil.which("actionlint"):
        raise Skipped("it is not in PATH; Debian has no package of it, but conda-forge has")
    yield ["actionlint", "-oneline", "-no-color", *paths], "."


class Linter(NamedTuple):
    language: str
    texts: list[str]  # parts of the findings in the sample
    commands: Callable[[list[str]], Commands]


LINTERS = {  # by the name of the program
    "eslint": Linter("js", ["'c' is not defined", "checkVisibility", "withResolvers"], eslint),
    "eslint-css": Linter("css", ["light-dark", "alternative", "nested", "field-sizing"], eslint),
    "typescript": Linter("js", ["Property 'b' does not exist"], typescript),
    "shellcheck": Linter("sh", ["SC2086"], shellcheck),
    "pyflakes3": Linter("py", ["'os' imported but unused"], pyflakes),
    "mypy": Linter("py", ["Incompatible return value type"], mypy),
    "actionlint": Linter("yml", ['"runs-on" section is missing'], actionlint),
}


def findings(output: str, folder: str) -> Iterator[str]:
    """The findings in the output of a program as PATH:LINE: MESSAGE, from the root."""
    if output.startswith("[{"):  # ESLint
        for file in json.loads(output):
            path = os.path.relpath(file["filePath"], ROOT)
            for one in file["messages"]:
                yield f"{path}:{one.get('line', 1)}: {one['message']} ({one['ruleId']})"
        return
    for line in output.splitlines():
        found = FINDING.match(line)
        if found:
            path, number, message = found.groups()
            yield f"{os.path.normpath(os.path.join(folder, path))}:{number}: {message}"


def sample_of(language: str) -> str:
    return f"{CACHE}/sample.{language}"


def run(linter: Linter, paths: list[str]) -> Iterator[str]:
    sample = sample_of(linter.language)
    in_sample = ""
    for command, folder in linter.commands([*paths, sample]):
        if "/" not in command[0] and not shutil.which(command[0]):
            yield f"{command[0]} is missing: run `node/packaging/install-packages lint`"
            return
        done = subprocess.run(
            command, cwd=ROOT / folder, capture_output=True, text=True, check=False
        )
        found = list(findings(done.stdout, folder))
        in_sample += "".join(one for one in found if one.startswith(sample))
        yield from (one for one in found if not one.startswith(sample))
        if done.returncode != 0 and not found:
            yield f"{command[0]}: {done.stdout}{done.stderr}"
            return
    if not all(text in in_sample for text in linter.texts):
        yield f"accepts a sample that it must refuse: {sample}"


def mark_of(name: str, texts: Iterable[str]) -> pathlib.Path:
    """The file that exists if the linter has passed with these texts."""
    program = shutil.which(name)
    version = str(os.stat(program).st_mtime_ns) if program else ""
    return ROOT / CACHE / hashlib.sha256("\0".join([name, version, *texts]).encode()).hexdigest()


def failures(name: str, repository: Tree) -> list[str]:
    linter = LINTERS[name]
    paths = [
        path
        for path, text in sorted(repository.texts.items())
        if language_of(path, text) == linter.language
    ]
    read = [path for path in [*SETTINGS, *paths] if path in repository.texts]
    texts = [text for path in read for text in (path, repository.texts[path])]
    if name == "typescript":
        if not (ROOT / API).exists():
            return [f"{API} is missing: run `cmake --build build --target openapi`"]
        texts.append((ROOT / API).read_text(encoding="utf-8"))
    mark = mark_of(name, texts)
    if mark.exists():
        return []
    found = list(run(linter, paths))
    if not found:
        mark.touch()
    return found


def prepare() -> None:
    (ROOT / CACHE).mkdir(parents=True, exist_ok=True)
    for language, text in SAMPLES.items():
        (ROOT / sample_of(language)).write_text(text, encoding="utf-8")
