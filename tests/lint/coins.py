"""A coin is a row: only the table of chains names one.

See docs/development/contributing.md, "Add a coin".
"""

import re
from collections.abc import Iterator

from tree import Finding, Rule, Tree, line_of

TABLE = "node/coin/chain_params.c"
PRODUCT = ("node/", "dht/", "sharechain/", "stratum/")
EXEMPT = (
    "node/coin/chain_params.",
    "sharechain/pool/built_in.c",  # a pool names its chain
    "node/config/values/daemon_setting.c",  # sections and options of a daemon's configuration file
    "node/packaging/",
)
# The texts by which code could recognise a row: name, unit, title, and the ids of its blocks.
MARKS = re.compile(r'\.(?:name|coin|title) = "([^"]+)"|"([0-9a-f]{64})"')
CODES = re.compile(r"\.code = (CHAIN_\w+)")
TOKENS = re.compile(
    r"""//[^\n]*|/\*.*?\*/|(["'`])((?:\\.|(?!\1)[^\\\n])*)\1|([{,]\s*)?\b(\w+)(:)?""", re.DOTALL
)


def check_coins(tree: Tree) -> Iterator[Finding]:
    table = tree.texts.get(TABLE, "")
    marks = {word or block for word, block in MARKS.findall(table)}
    codes = set(CODES.findall(table))
    for path in tree.paths(".c", ".h", ".js"):
        if not path.startswith(PRODUCT) or path.startswith(EXEMPT):
            continue
        text = tree.texts[path]
        if not any(mark in text for mark in marks | codes):
            continue
        for match in TOKENS.finditer(text):
            _, literal, before, word, colon = match.groups()
            if literal in marks or word in codes or (before and colon and word in marks):
                message = f"{literal or word} names a chain; use a column of {TABLE}"
                yield Finding(path, line_of(text, match.end()), message)


ROW = {TABLE: f'{{.code = CHAIN_GOLD, .name = "gold", .coin = "AU", .first_block = "{"0" * 64}"}}'}
RULES = [
    Rule(
        "coins are rows",
        check_coins,
        refused=[
            ROW | {"node/a.c": 'if (strcmp(chain->name, "gold") == 0)'},
            ROW | {"sharechain/a.c": "if (chain->code == CHAIN_GOLD)"},
            ROW | {"node/io/a.c": f'const char *first = "{"0" * 64}";'},
            ROW | {"node/web/a.js": "if (coin.unit === 'AU')"},
            ROW | {"node/web/a.js": "const EXPLORERS = { AU: 'https://a.example' };"},
        ],
        accepted=[
            ROW | {"node/a.c": '// as in "gold"\nputs("such as gold"); int gold = CHAIN_SIZE;'},
            ROW | {"tests/a.c": 'find("gold");', "sharechain/pool/built_in.c": '{"gold"}'},
        ],
    )
]
