"""Banned functions, and the files that may call some of them."""

import re
from collections.abc import Iterator

from layers import IMPURE, PURE, layer_of
from tree import Finding, Rule, Tree, line_of

# Unbounded copies, parsing without errors, hidden state, and the clock that can jump.
BANNED = (
    "sprintf vsprintf strcpy strcat strncat stpcpy strtok gets atoi atol atoll atof sscanf fscanf "
    "scanf rand srand rand_r random srandom drand48 time gettimeofday sleep usleep alloca"
).split()
# Banned in base, coin and the engines: sockets, files, threads, clocks, waiting.
BANNED_IN_PURE = (
    "clock clock_gettime nanosleep clock_nanosleep localtime localtime_r ctime socket bind listen "
    "accept connect send recv poll select open openat creat fopen freopen tmpfile read write fork "
    "pthread_create thrd_create mmap getenv system getrandom getentropy signal sigaction exit"
).split()
# Unit and simulator tests use no wall clock and do not sleep.
BANNED_IN_TESTS = "clock_gettime nanosleep clock_nanosleep localtime ctime".split()
# They take whole keys. All other code of the product goes through the kinds of record.h.
RAW_STORE = "store_get store_each store_put store_remove".split()

CALL = re.compile(r"(?<![\w.>])(\w+)\s*\(")


def banned_at(path: str) -> set[str]:
    names = set(BANNED)
    if layer_of(path) in PURE and not IMPURE.match(path):
        names.update(BANNED_IN_PURE)
    if path.startswith(("tests/unit/", "tests/sim/")):
        names.update(BANNED_IN_TESTS)
    if not path.startswith(("sharechain/store/", "tests/")):
        names.update(RAW_STORE)
    if path == "tests/support/shifted_clock.c":  # it defines them
        names -= {"time", "gettimeofday"}
    return names


def check_calls(tree: Tree) -> Iterator[Finding]:
    for path, code in tree.code():
        names = banned_at(path)
        for match in CALL.finditer(code):
            name = match.group(1)
            if name in names:
                yield Finding(path, line_of(code, match.start()), f"{name}() is not allowed here")


RULES = [
    Rule(
        "banned calls",
        check_calls,
        refused=[
            *({"testnet/a.c": f"int b = {name} (c);"} for name in BANNED),
            {"dht/sync/a.c": "int b = socket(c);"},
            *({"sharechain/a.c": f"int b = {name}(c);"} for name in BANNED_IN_PURE),
            *({"node/books/a.c": f"{name}(store, a);"} for name in RAW_STORE),
            {"sharechain/a.c": "store_get(store, a);"},
            {"tests/unit/node/io/net/a_test.c": "clock_gettime(CLOCK_REALTIME, &t);"},
            {"node/base/a.c": 'log("a"); x = y ? time(NULL) : 0;'},
        ],
        accepted=[
            {"node/a.c": "// sprintf(a)\nputs(\"atoi(b)\"); row->time(c); d.open(e); run_time(f);"},
            {"node/io/net/a.c": "clock_gettime(CLOCK_MONOTONIC, &t); connect(a);"},
            {"sharechain/store/lmdb_lock.c": "int a = open(b, c);"},
            {"sharechain/store/record.c": "store_get(a);", "tests/a.c": "store_put(a);"},
            {"node/a.c": "record_get(a); record_store_put(b);"},
        ],
    )
]
