"""Dependencies allowed between folders: the tables of node/README.md and dht/README.md."""

import posixpath
import re
from collections.abc import Iterator

import parts
from tree import Finding, Rule, Tree, line_of

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*([<"])([^>"]+)[>"]', re.MULTILINE)

# From the bottom. Each may use itself and those before it. The engines know nothing of each other.
ENGINES = ["dht", "sharechain", "stratum"]
LAYERS = ["node/base", "node/coin", "node/config", "node/io", "node/event", "node/books",
          "node/mining", "node/view", "node/notify", "node/api", "node/node", "node/client",
          "node/setup", "node/cli", "node/main", "node/write_openapi"]
# What the other folders may use besides themselves. tests/ may use all.
BELOW_ENGINES = ["node/base", "node/coin"]
KNOWN: dict[str, list[str]] = {
    **{engine: BELOW_ENGINES for engine in ENGINES},
    **{layer: LAYERS[:i] for i, layer in enumerate(LAYERS)},
    "node/web": [],
    "testnet/common": ["node/base"],
    "testnet/devchain": BELOW_ENGINES + ["testnet/common", "testnet/miner", "node/io"],
    "testnet/miner": BELOW_ENGINES + ["testnet/common", "node/io", "stratum"],
}
KNOWN["node/io"] += ["sharechain"]
KNOWN["node/books"] += ["sharechain", "stratum"]
for upper in LAYERS[LAYERS.index("node/mining") :]:
    KNOWN[upper] += ENGINES + ["node/web"]
# The parts of dht/ that each of them may use. dht/network uses all.
NETWORK: dict[str, list[str]] = {
    "dht/transport": [],
    "dht/kademlia": ["dht/transport"],
    "dht/mainline": ["dht/transport"],
    "dht/peers": ["dht/transport"],
    "dht/gossip": ["dht/transport"],
    "dht/sync": ["dht/transport", "dht/gossip"],
    "dht/loans": ["dht/transport", "dht/gossip"],
}
# These ask node/view. They get no header of node/mining, not even through another header.
ASKERS = ("node/api/documents/", "node/api/metrics/", "node/notify/")
# No I/O, threads or clocks.
PURE = [*BELOW_ENGINES, *ENGINES]

# Headers of libraries and the paths (prefixes) in the node and the testnet that may include them.
LIBRARIES = {
    "uv.h": ["node/io/net/"],
    "curl/": ["node/io/http/", "node/config/values/http_url"],
    "miniupnpc/": ["node/io/net/"],
    "openssl/": ["node/io/http/", "node/api/accounts/totp", "node/coin/pow/sha256_openssl"],
    "microhttpd.h": [f"node/io/http/{name}.c" for name in
                     "accept answer connection core parts request stream".split()],
    "zlib.h": ["node/io/http/gzip"],
    "gnutls/": ["node/io/http/accept", "node/io/net/tls"],
    "lmdb.h": ["sharechain/store/lmdb"],
    "msgpack": ["dht/"],
    "secp256k1": ["node/coin/"],
    "sodium.h": ["node/", "dht/", "stratum/jobs/job.c", "stratum/v2/", "testnet/"],
}
# System headers that PURE may include: no files, no waiting, no clocks.
PURE_SYSTEM = set(
    "arm_neon.h asm/hwcap.h assert.h cpuid.h ctype.h endian.h errno.h float.h immintrin.h "
    "inttypes.h limits.h math.h stdarg.h stdatomic.h stdckdint.h stddef.h stdint.h "
    "stdio.h stdlib.h string.h strings.h sys/auxv.h sys/queue.h time.h".split()
)
IMPURE = re.compile(r"^(sharechain/store/lmdb\w*\.[ch]|node/base/(addresses/ip\.c|thread\.[ch]))$")
# Private headers of a folder and those below it; tests may include them.
PRIVATE = re.compile(r"^(internal|(\w+_)?state)\.h$")


def includes(text: str) -> Iterator[tuple[int, bool, str]]:
    for match in INCLUDE.finditer(text):
        yield line_of(text, match.start()), match.group(1) == '"', match.group(2)


def layer_of(path: str) -> str:
    names = posixpath.splitext(path)[0].split("/")
    return names[0] if names[0] in ENGINES else "/".join(names[:2])


def may_use(path: str, other: str) -> bool:
    folder, target = posixpath.dirname(path), posixpath.dirname(other)
    if folder in NETWORK and layer_of(other) == "dht":
        return target == folder or target in NETWORK[folder]
    if path.startswith(ASKERS) and layer_of(other) == "node/mining":
        return False
    return layer_of(other) in [layer_of(path), *KNOWN.get(layer_of(path), [])]


def judge_own(tree: Tree, path: str, header: str) -> str | None:
    folder, target = posixpath.dirname(path), posixpath.dirname(header)
    if header not in tree.texts:
        return f"{header} does not exist; write the path from the root of the repository"
    if folder.startswith("tests"):
        return None
    if layer_of(path) not in KNOWN:
        return f"folder {folder} has no row in tests/lint/layers.py"
    if header == "node/base/thread.h" and not (IMPURE.match(path) or path.startswith("node/io/")):
        return f"{header} is for node/io and the store: use a lane (node/io/net/lane.h)"
    is_in_io = folder.startswith("node/io/")  # libcurl and libmicrohttpd run on the loop
    is_below = path.startswith(target + "/")
    if not is_below and not is_in_io and PRIVATE.match(posixpath.basename(header)):
        return f"{header} is private to {target}"
    return None if may_use(path, header) else f"{folder} may not include {target}"


def judge_system(path: str, header: str) -> str | None:
    folder = posixpath.dirname(path)
    if folder.startswith("tests"):
        return None
    for library, places in LIBRARIES.items():
        if header.startswith(library):
            if not path.startswith(tuple(places)):
                return f"<{header}> may be included only in {' '.join(places)}"
            is_private = PRIVATE.match(posixpath.basename(path)) or IMPURE.match(path)
            if path.endswith(".h") and not is_private:
                return f"<{header}> in a header: include libraries in .c files only"
            return None
    if layer_of(path) in PURE and not IMPURE.match(path) and header not in PURE_SYSTEM:
        return f"<{header}> in base, coin or an engine, which use no I/O, threads or clocks"
    return None


def check_includes(tree: Tree) -> Iterator[Finding]:
    for path in tree.paths(".c", ".h"):
        for line, is_own, header in includes(tree.texts[path]):
            why = judge_own(tree, path, header) if is_own else judge_system(path, header)
            if why:
                yield Finding(path, line, why)


def check_circles(tree: Tree) -> Iterator[Finding]:
    uses = [
        parts.Use(path, line, header, f"includes {header}")
        for path in tree.paths(".c", ".h")
        for line, is_own, header in includes(tree.texts[path])
        if is_own
    ]
    for circle in parts.circles(uses, tree.texts):
        yield Finding(circle[0].path, circle[0].line, parts.describe(circle))


def way_to_mining(tree: Tree, header: str, seen: set[str]) -> list[str]:
    """The headers from this one to one of node/mining; empty if it leads to none."""
    if layer_of(header) == "node/mining":
        return [header]
    if header in seen:
        return []
    seen.add(header)
    for _, is_own, other in includes(tree.texts.get(header, "")):
        if is_own and (way := way_to_mining(tree, other, seen)):
            return [header, *way]
    return []


def check_askers(tree: Tree) -> Iterator[Finding]:
    for path in tree.paths(".c", ".h"):
        seen: set[str] = set()
        for line, is_own, header in includes(tree.texts[path] if path.startswith(ASKERS) else ""):
            if is_own and (way := way_to_mining(tree, header, seen)):
                yield Finding(path, line, f"includes {', and so '.join(way)}: ask node/view")


def own(path: str, header: str) -> dict[str, str]:
    return {path: f'#include "{header}"\n', header: ""}


def system(path: str, header: str) -> dict[str, str]:
    return {path: f"#include <{header}>\n"}


def each_other(one: str, other: str) -> dict[str, str]:
    return own(f"{one}.c", f"{other}.h") | own(f"{other}.c", f"{one}.h")


RULES = [
    Rule(
        "layers",
        check_includes,
        refused=[
            *(own(f"{low}/a.c", f"{high}/b.h") for low, high in zip(LAYERS[:9], LAYERS[1:])),
            own("node/api/server/a.c", "node/node.h"),
            own("node/node.c", "node/cli/command/a.h"),
            own("node/setup/a.c", "node/cli/command/a.h"),
            own("node/books/a.c", "dht/network/network.h"),
            own("stratum/jobs/job.c", "sharechain/rules/share.h"),
            own("sharechain/rules/share.c", "node/io/net/tcp.h"),
            own("node/main.c", "tests/support/rig.h"),
            own("node/node.c", "testnet/common/clock.h"),
            own("node/node.c", "sharechain/state.h"),
            own("node/api/metrics/metrics.c", "node/mining/swarm/state.h"),
            own("node/api/documents/document.c", "node/mining/work.h"),
            own("dht/transport/transport.c", "dht/gossip/gossip.h"),
            own("node/other/a.c", "node/base/encoding/hex.h"),
            {"node/base/encoding/hex.c": '#include "hex.h"\n', "node/base/encoding/hex.h": ""},
            system("node/io/daemon/backend.c", "uv.h"),
            system("node/io/daemon/backend.c", "curl/curl.h"),
            system("sharechain/chain.c", "lmdb.h"),
            system("sharechain/chain.c", "pthread.h"),
            own("sharechain/chain.c", "node/base/thread.h"),
            system("stratum/v1/line.c", "sys/socket.h"),
            system("node/base/telemetry/log.c", "unistd.h"),
            system("node/io/net/tcp.h", "uv.h"),
        ],
        accepted=[
            own("node/base/encoding/hex.c", "node/base/bytes.h"),
            own("sharechain/rules/share.c", "node/coin/header.h"),
            own("sharechain/rules/share.c", "sharechain/state.h"),
            own("dht/sync/sync.c", "dht/gossip/gossip.h"),
            own("node/node.c", "stratum/stratum.h"),
            own("node/main.c", "node/cli/command/line.h"),
            own("node/cli/command/node.c", "node/node.h"),
            own("node/api/actions/action.c", "node/mining/work.h"),
            own("tests/unit/node/io/net/tcp_test.c", "node/io/net/uv_state.h"),
            system("node/io/net/uv_state.h", "uv.h"),
            system("sharechain/store/lmdb_writer.c", "pthread.h"),
            system("tests/bench/pow_bench.c", "openssl/sha.h"),
            system("node/base/telemetry/log.c", "string.h"),
        ],
    ),
    Rule(
        "only the view looks inside mining",
        check_askers,
        refused=[
            own(f"{folder}a.c", "node/view/b.h") | own("node/view/b.h", "node/mining/c.h")
            for folder in ASKERS
        ],
        accepted=[
            own("node/notify/a.c", "node/view/b.h") | own("node/view/b.c", "node/mining/c.h"),
            own("node/api/actions/a.c", "node/mining/b.h"),
        ],
    ),
    Rule(
        "no circle of parts",
        check_circles,
        refused=[
            each_other("node/mining/work", "node/mining/merged"),
            each_other("node/mining/work/work", "node/mining/work/merged"),
            own("node/mining/work/a.c", "node/mining/loans/b.h")
            | own("node/mining/loans/c.c", "node/mining/work/d.h"),
            each_other("node/api/server/a", "node/api/actions/b"),
            each_other("node/mining/work", "node/mining/swarm/a"),
            own("node/mining/a_b.c", "node/mining/c.h") | own("node/mining/c.c", "node/mining/a.h"),
        ],
        accepted=[
            each_other("node/mining/swarm/a", "node/mining/swarm/b"),
            own("node/mining/a.c", "node/mining/b.h") | own("node/mining/b.c", "node/mining/c.h"),
        ],
    ),
]
