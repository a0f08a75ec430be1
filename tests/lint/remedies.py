"""Each remedy that the browser names has a field there.

Every sentence in the sources of the node counts as a message that a page may show, unless it is
known to go elsewhere. A configuration key, flag, command or file to delete in it needs a row in
node/web/widgets/remedies.js, and each link into Settings needs its card or field.

Banners do not use that table. Their messages give the remedy in words, and may add a key or command
in parentheses.
"""

import re
from collections.abc import Iterator

from tree import LITERALS, Finding, Rule, Tree, blank, line_of

TABLE = "node/web/widgets/remedies.js"
KEYS = "node/config/table.c"
SOURCES = ("node/", "stratum/", "sharechain/", "dht/")

# Files whose texts are for a terminal, or are about a file that the operator has edited by hand.
OTHER_READERS = (
    "node/api/fault_report/",
    "node/cli/",
    "node/client/",
    "node/main.c",
    "node/packaging/",
    "node/config/file.c",
    "node/config/table.c",
    "node/config/topic.c",
    "node/config/values/daemon_setting.c",
    "node/web/settings/daemon_service.js",
)
# Files that word banners, or other texts that page and terminal show alike.
BANNERS = (
    "node/view/problems/",
    "node/api/backup/plan_text.c",
    "node/view/work/borrowing.c",
    "node/view/node/proxy.c",
    "node/api/documents/problems.c",
    "node/io/daemon/",
    "node/mining/clock.c",
    "node/mining/swarm/problem.c",
    "node/mining/swarm/reach.c",
    "node/mining/swarm/rendezvous.c",
    "node/mining/swarm/rules.c",
    "node/mining/swarm/seeds",
    "node/mining/swarm/state.h",
)
# Texts in the arguments of these go to the log, or describe the API.
OTHER_CALLS = re.compile(r"\b(?:log_\w+|LOG_\w+|COLUMN|CARD|TEXT|SWITCH)\(")
DESCRIPTION = re.compile(r"\.(?:doc|summary|meaning) =\s*$")

# Single messages that keep their key or command, by file and beginning.
EXEMPT = {
    # They are about the command line, or name the flag or file that overrides the field.
    "node/config/config.c": ['"%.80s" is not a flag', "data: missing"],
    "node/config/cross_check.c": ["%s: missing; TLS needs"],
    "node/config/keys.c": ["; set %s in"],
    "node/config/output.c": ["Every setting can", " of the data directory"],
    "node/io/pool/earlier.c": ["set %s%s, remove", "leave-pool = "],
    # They end the start, so no page shows them.
    "node/api/accounts/access_file.c": ["accounts: "],
    "node/io/start_check.c": ["seed: missing", "or --rendezvous", "--rendezvous"],
    "node/mining/swarm/identity.c": ["the salt of"],
    "node/io/pool/secret.c": ["secret: "],
    "sharechain/pool/pool.c": ["unknown key"],
    # Only a command names a folder.
    "node/api/backup/document.c": ['"%.300s" has no complete backup'],
    # They reach only the log.
    "node/setup/setup.c": ["that of setup-code", "setup-code has", "another process already"],
    "node/mining/miners/tls.c": ["the miner "],
    # A browser that is refused, or has no account, must not be able to change that.
    "node/io/http/guard.c": ["Without TLS", "The host name"],
    "node/web/pages/settings.js": ["To set a new password"],
    "node/web/setup.html": ["The code proves"],
    # A node that does not run has no page.
    "node/web/setup/running.js": ["The node does not answer"],
    # It says why a field is missing.
    "node/api/settings/settings.c": ["A browser cannot set"],
}

JS_STRING = r"'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`"
JS_SUM = rf"(?:{JS_STRING})(?:\s*\+\s*(?:{JS_STRING}))*"
JS_TEXT = re.compile(rf"//[^\n]*|/\*.*?\*/|({JS_SUM})", re.DOTALL)
ROW = re.compile(rf"^    \[({JS_STRING}),", re.MULTILINE)
# Each coin has its own keys for the daemon, so a message gets their beginning as an argument.
DAEMON_KEY = re.compile(r"%s(?=-[a-z])|(?<=\b[sS]et )%s")
LINK = re.compile(r"#/settings/([\w-]+)(?:/(\w+))?")
PLACE = re.compile(r"(?:\bkey: |\bname: |Kind\(|make(?:Card|Fold|List)\()'([\w-]+)'")
UNLINKED = re.compile(r"\bsetText\([^;]*?[^'\w-](?:problem|detail|advice|adviceOf)\b(?!')")


def unquoted(literal: str) -> str:
    return re.sub(r"\\(['\"])", r"\1", literal[1:-1])


def other_calls(code: str) -> Iterator[range]:
    for call in OTHER_CALLS.finditer(code):
        depth, end = 1, call.end()
        while depth > 0 and end < len(code):
            depth += (code[end] == "(") - (code[end] == ")")
            end += 1
        yield range(call.start(), end)


def c_texts(source: str) -> Iterator[tuple[int, str]]:
    """Yields (index, text) for each string, joined from its parts, also in macros."""
    code = LITERALS.sub(
        lambda m: f'"{blank(m[0][2:])}"' if m[0][0] == '"' else blank(m[0]), source
    )
    calls = list(other_calls(code))
    for run in re.finditer(r'"\s*"(?:[\s\\]*"\s*")*', code):
        at = run.start()
        if any(at in call for call in calls) or DESCRIPTION.search(code[max(0, at - 40) : at]):
            continue
        parts = LITERALS.findall(source[at : run.end()])
        yield at, "".join(unquoted(part) for part in parts if part[0] == '"')


def texts(path: str, source: str) -> Iterator[tuple[int, str]]:
    if path.endswith(".js"):
        for run in JS_TEXT.finditer(source):
            yield run.start(), "".join(map(unquoted, re.findall(JS_STRING, run[1] or "")))
    elif path.endswith(".html"):
        # A browser without JavaScript has no fields.
        shown = re.sub(r"<noscript>.*?</noscript>", lambda m: blank(m[0]), source, flags=re.DOTALL)
        for run in re.finditer(r">([^<]+)", shown):
            yield run.start(), " ".join(run[1].split())
    else:
        yield from c_texts(source)


def messages(tree: Tree) -> Iterator[tuple[str, int, str]]:
    for path in tree.paths(".c", ".h", ".js", ".html"):
        if not path.startswith(SOURCES) or path.startswith(OTHER_READERS) or path == TABLE:
            continue
        for at, text in texts(path, tree.texts[path]):
            if " " not in text.strip() or text.startswith(tuple(EXEMPT.get(path, []))):
                continue
            for version in sorted({DAEMON_KEY.sub(key, text) for key in ("daemon", "aux-daemon")}):
                yield path, line_of(tree.texts[path], at), version


def remedy_pattern(tree: Tree) -> re.Pattern[str]:
    """A key that is a plain word counts after "set" or before "=". Backticks are the API's."""
    keys = re.findall(r'^    \{"([a-z-]+)",', tree.texts[KEYS], re.MULTILINE)
    names = "|".join(key for key in keys if "-" in key)
    words = "|".join(key for key in keys if "-" not in key)
    return re.compile(
        rf"(?<![\w./#`-])(?:(?:{names}|[sS]et (?:{words})|--[a-z-]+)(?![\w-])"
        rf"|(?:{words}) = (?![%\"]|$))"
        r"|(?:[\"“]|\b(?:[Rr]un|[Uu]se|[Ss]ee|with|sudo) )shoal [a-z]+"
        r"|\b[Dd]elete [\w-]+\.[a-z]+"
    )


def check_messages(tree: Tree) -> Iterator[Finding]:
    remedy = remedy_pattern(tree)
    phrases = sorted(map(unquoted, ROW.findall(tree.texts[TABLE])), key=len, reverse=True)
    unused = set(phrases)
    for path, line, text in messages(tree):
        # An error about a value begins with its key, which is its subject and no remedy.
        rest = re.sub(r"^[a-z-]+(: | = .*\\n$)", "", text)
        if path.startswith(BANNERS):
            for found in remedy.findall(re.sub(r"\([^()]*\)", "", rest)):
                yield Finding(path, line, f"a banner needs words, with ({found.strip()}) behind")
            continue
        for phrase in phrases:
            if phrase not in rest:
                continue
            rest, count = re.subn(rf"(?<![\w./-](?=\w)){re.escape(phrase)}(?![\w-])", "…", rest)
            unused -= {phrase} if count else set()
        for found in remedy.findall(rest):
            yield Finding(path, line, f"a browser has no {found.strip()}: add a row to {TABLE}")
    for phrase in sorted(unused):
        yield Finding(TABLE, 1, f"no message has the phrase: {phrase}")


def check_pages(tree: Tree) -> Iterator[Finding]:
    pages = {path: tree.texts[path] for path in tree.paths(".js", ".html") if "node/web/" in path}
    settings = "".join(text for path, text in pages.items() if "settings" in path)
    places = set(PLACE.findall(settings))
    actions = {path: tree.texts[path] for path in tree.paths(".c") if "node/view/" in path}
    for path, text in (pages | actions).items():
        for link in LINK.finditer(text):
            if not places.issuperset(filter(None, link.groups())):
                yield Finding(path, line_of(text, link.start()), f"Settings lacks {link[0]}")
        for call in UNLINKED.finditer(text):
            yield Finding(path, line_of(text, call.start()), "show a message with setMessage")


def check_remedies(tree: Tree) -> Iterator[Finding]:
    yield from check_messages(tree)
    yield from check_pages(tree)


def sample(text: str, path: str = "node/view/a.c", row: str = "") -> dict[str, str]:
    return {
        KEYS: '    {"upnp", ""},\n    {"peer-listen", ""},\n    {"daemon-user", ""},\n',
        TABLE: f"    [{row}],\n" if row else "",
        "node/web/settings/kinds/all.js": "fields: [{ key: 'peer-listen', name: 'port' }]",
        path: text,
    }


RULES = [
    Rule(
        "remedies in the browser",
        check_remedies,
        refused=[
            sample('f("change peer-" // why\n  "listen, then");'),
            sample('#define A "first set " \\\n  "upnp"'),
            sample('a = {"Open", "#/settings/other"};'),
            sample('f("it needs upnp = 0");'),
            sample('f("give it --other");'),
            sample('f("now delete a.key");'),
            sample('f("see \\"shoal dht\\"");'),
            sample('f("enter %s-user here");'),
            sample('log_plain(a, "(b"); f("set upnp");'),
            sample("f('Now run shoal ' +\n 'restore.');", "node/web/a.js"),
            sample("<p>Set\n upnp</p>", "node/web/a.html"),
            sample('f("set upnp");', row="'set upnp', 'a', '#/settings/upnp'"),
            sample('f("other words");', row="'set upnp', 'a'"),
            sample("setText(a, sentence(problem.detail));", "node/web/a.js"),
            sample('f("set upnp");', "node/view/problems/problems.c"),
        ],
        accepted=[
            sample('f("forward it (set upnp)");', "node/view/problems/problems.c"),
            sample('f("set peer-listen");', row="'peer-listen', 'a', '#/settings/peer-listen'"),
            sample('f("peer-listen: no upnp, update shoal now"); g("peer-listen"); // set upnp'),
            sample('log_event(log, f(1), LOG_TEXT("a", "set upnp")); x = {.doc = "set upnp"};'),
            sample('f("set upnp");', "node/cli/a.c"),
        ],
    )
]
