"""Commands, settings and requests quoted in the documentation, tried with the program."""

import functools
import json
import os
import pathlib
import re
import subprocess
import tempfile

FENCE = re.compile(r"```(\w*)\n(.*?)```", re.DOTALL)
PROMPT = re.compile(r"^\$ .*$", re.MULTILINE)
INDENTED = re.compile(r"^ {4}.*$", re.MULTILINE)
# Behind -u and adduser, `shoal` is a user; behind --target, a target of the build.
COMMAND = re.compile(r"(?<!-u )(?<!adduser )(?<!--target )\bshoal ([a-z][a-z-]+\b[^|;&>)#\n]*)")
INLINE = re.compile(r"`(?:sudo )?shoal ([a-z][^`\n]*)`")
INLINE_COMMAND = re.compile(r"`([^`\n]+ [^`\n]+)`")
PRESET = re.compile(r"--preset (\w+)")
# The pool file is made by the reader.
TREE_PATH = re.compile(r"(?<![\w/.-])((?:docs|node|testnet|tests)/(?!packaging/pool)[\w./-]*\w)")
# `shoal drain`, `undrain`: the second is a command, too.
ROW = re.compile(r"^\| (`shoal [^|]*)\|", re.MULTILINE)
SETTING = re.compile(r"`([a-z][a-z-]+ = [^`\n]+)`")
REQUEST = re.compile(r"(?:(GET|POST|PUT|PATCH|DELETE) |:8080)/api/v1(/[\w./%-]+)")
RESOURCE = re.compile(r"resource: \S+/api/v1(/\S+)")
MEMBER = re.compile(r"value_json\.([\w.]+)")
NAME = re.compile(r"`(?:--([a-z][a-z\d-]*)(?:[ =][^`\n]*)?|([a-z][a-z\d]*(?:-[a-z\d]+)+))`")
# Example files have prose, too. A command is in quotes, or follows something that starts a program.
EXAMPLE_QUOTED = re.compile(r'([`"])(?:sudo )?shoal ([a-z][^`"\n]*)\1')
EXAMPLE_RUN = re.compile(
    r'(?:(?:^ {4}|(?:command|validate): |exec (?:\w+ )?|-- |\| |bin/|@as_root@)shoal|"\$@") '
    r"([a-z].*?)(?: 2)?(?=[|;&<>)`]|$)", re.MULTILINE)
# Words of this form that belong to other programs, or are examples.
FOREIGN_NAMES = {"fonts-lato", "hall1-07", "hall1-08", "health-cmd", "mypool-0", "mypool-miners",
                 "mypool-peers", "visitor-request-limit-exempt-hosts"}

KEY = "ab" * 32
PLACEHOLDERS = {
    "HOST:PORT": "127.0.0.1:8400",
    "HOST": "127.0.0.1",
    "host:port": "127.0.0.1:1",
    "SERVER-KEY": "server-9bXiEd8boQVhq7WddEcERUL5tyyJVFYdU8th3HfbNXK3Yw6GRXh",
    "KEY": KEY,
    "ADDRESS": "127.0.0.1",
    "HASH": KEY,
    "SESSION": "1",
    "LEVEL": "info",
    '"$since"': "2026-12-31",
    '"${start#*|}"': "2026-12-31",
    "/etc/shoal/shoal.conf": "empty.conf",
    "@etc@/shoal.conf": "empty.conf",
    "--config %s": "--config empty.conf",
    "--data /var/lib/shoal": "--data .",
}
STATUS_WRONG_ARGUMENTS = 2


def filled(text: str) -> str:
    for name, value in PLACEHOLDERS.items():
        text = re.sub(rf"(?<!\w){re.escape(name)}(?!\w)", value, text)
    return text


def blocks(text: str, language: str) -> list[str]:
    return [content for name, content in FENCE.findall(text) if name == language]


def scripts(text: str) -> str:
    joined = text.replace("\\\n", " ")
    rest = FENCE.sub("", joined)
    return "\n".join([*blocks(joined, "sh"), *PROMPT.findall(joined), *INDENTED.findall(rest)])


def commands(text: str) -> set[str]:
    """Arguments of each quoted `shoal` command."""
    found = set(COMMAND.findall(scripts(text)))
    found.update(INLINE.findall(text))
    for row in ROW.findall(text):
        found.update(re.findall(r"`(?:shoal )?([a-z][^`]*)`", row))
    return {" ".join(words.split()) for words in found}


def example_commands(text: str) -> set[str]:
    """Arguments of each `shoal` command in a script or a configuration file."""
    text = re.sub(r"(?m)^ {4,}", "    ", filled(text))
    found = [words for _, words in EXAMPLE_QUOTED.findall(text)] + EXAMPLE_RUN.findall(text)
    return {" ".join(words.split()) for words in found}


def refusal(shoal: pathlib.Path, words: str, config: str = "") -> str:
    """Runs `shoal` in an empty home directory, where no node answers. Returns its error if it
    refuses the arguments or the configuration file."""
    environment = {k: v for k, v in os.environ.items() if not k.startswith("SHOAL_")}
    required = {"SHOAL_POOL": "pool", "SHOAL_DAEMON": "http://127.0.0.1:1", "SHOAL_FIRST_NODE": "1"}
    with tempfile.TemporaryDirectory() as home:
        # These commands need no node, but check their flags only if the data directory exists.
        if words.startswith(("account ", "token ")):
            pathlib.Path(home, ".shoal").mkdir(mode=0o700)
        pathlib.Path(home, "empty.conf").touch()
        pathlib.Path(home, "quoted.conf").write_text(config, encoding="utf-8")
        done = subprocess.run(
            [shoal, *words.split()],
            cwd=home,
            env={**environment, **required, "HOME": home},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
    return done.stderr.strip() if done.returncode == STATUS_WRONG_ARGUMENTS else ""


def refused_commands(shoal: pathlib.Path, quoted: set[str]) -> list[str]:
    refused = []
    for command in sorted(quoted):
        # One word names a command. `config` takes the flags of `node` and ends.
        is_name = " " not in command
        words = f"help {command}" if is_name else re.sub(r"^node\b", "config", command)
        if error := refusal(shoal, filled(words)):
            refused.append(f"shoal {command}: {error}")
    return refused


def refused_settings(shoal: pathlib.Path, text: str) -> list[str]:
    refused = []
    for config in [*blocks(text, "ini"), *SETTING.findall(text)]:
        # With flag --http-plain, a quoted address needs no certificate.
        if error := refusal(shoal, "config --config quoted.conf --http-plain", filled(config)):
            refused.append(f"{config}: {error}")
    return refused


def missing_in_tree(root: pathlib.Path, text: str) -> list[str]:
    """Scripts, files and CMake presets that quoted commands use and the source tree lacks."""
    code = "\n".join([scripts(text), *INLINE_COMMAND.findall(text)])
    known = json.loads((root / "CMakePresets.json").read_text(encoding="utf-8"))
    presets = {preset["name"] for preset in known["configurePresets"]}
    return [
        *(f"no file {path}" for path in TREE_PATH.findall(code) if not (root / path).exists()),
        *(f"no preset {name}" for name in PRESET.findall(code) if name not in presets),
    ]


@functools.cache
def words_in(root: pathlib.Path, *paths: str) -> set[str]:
    command = ["git", "grep", "--untracked", "-Ih", "", "--", *paths, ":!*.md", ":!*manual*.txt"]
    text = subprocess.check_output(command, cwd=root).decode(errors="replace")
    return set(re.findall(r"[a-z][a-z\d-]*", re.sub(r"(?m)^ *// .*", "", text)))


def unknown_names(root: pathlib.Path, text: str, usage: str, *, with_tests: bool) -> list[str]:
    """Quoted words like `http-listen` and `--json` that neither the code nor `usage` has."""
    known = words_in(root, ":!tests/released" if with_tests else ":!tests")
    names = {flag or name for flag, name in NAME.findall(FENCE.sub("", text))}
    names -= set(re.findall(r"--([\w-]+)", usage))
    return [f"no setting or flag {name}" for name in sorted(names - known - FOREIGN_NAMES)]


def unknown_requests(description: pathlib.Path, text: str) -> list[str]:
    """Requests that the description of the API lacks."""
    paths = json.loads(description.read_text(encoding="utf-8"))["paths"]
    unknown = []
    for method, path in REQUEST.findall(text):
        known = [
            operations
            for pattern, operations in paths.items()
            if re.fullmatch(re.sub(r"{\w+}", "[^/]+", pattern), path)
        ]
        if not any(method.lower() in operations or not method for operations in known):
            unknown.append(f"no request {method} {path}".replace("  ", " "))
    return unknown


def unknown_members(description: pathlib.Path, text: str) -> list[str]:
    """Members that a sensor of Home Assistant reads, but that its document may lack or leave null.
    A block of YAML has at most one resource."""
    api = json.loads(description.read_text(encoding="utf-8"))

    def has(path: str, member: str) -> bool:
        try:
            answer = api["paths"][path]["get"]["responses"]["200"]
            schema = answer["content"]["application/json"]["schema"]
            for name in member.split("."):
                if "$ref" in schema:
                    schema = api["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
                if schema["type"] != "object" or name not in schema["required"]:
                    return False
                schema = schema["properties"][name]
            return schema["type"] in ("string", "number", "integer", "boolean")
        except KeyError:
            return False

    return [f"{path} does not always have {member}" for block in blocks(text, "yaml")
            for path in RESOURCE.findall(block) for member in MEMBER.findall(block)
            if not has(path, member)]
