"""Dependencies allowed between folders: the tables of docs/architecture.md."""

import posixpath
import re
from collections.abc import Iterator

from tree import Finding, Rule, Tree, line_of

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*([<"])([^>"]+)[>"]', re.MULTILINE)

LEAVES = ["node/base"]
COINS = LEAVES + ["node/coin/pow", "node/coin"]
NETWORK = ["dht/transport", "dht/kademlia", "dht/peers", "dht/gossip", "dht/sync", "dht"]
ENGINES = NETWORK + ["sharechain", "stratum"]
SERVICES = ["node/io/daemon", "node/io/net", "node/api"]
# Parts of the composition root, which share its state.
PARTS = ["node/base/text", "node/config", "node/mining/chain_port", "node/mining/devices", "node/api/notify",
         "node/books/standings", "node/mining/upstream", "node/web"]
ROOT = ["node", "node/mining/swarm", "node/api/actions", "node/api/server", "node/mining/upgrade"]
# Read the parts that they are given, not node/state.h.
VIEWS = ["node/api/documents", "node/api/metrics"]

# Folders that the files of a folder may include besides their own. tests/ may include all.
KNOWN: dict[str, list[str]] = {
    "node/base": [],
    "node/coin/pow": LEAVES,
    "node/coin": COINS,
    "dht/transport": COINS,
    "dht/kademlia": COINS + ["dht/transport"],
    "dht/peers": COINS + ["dht/transport"],
    "dht/gossip": COINS + ["dht/transport"],
    "dht/sync": COINS + ["dht/transport", "dht/gossip"],
    "dht": COINS + NETWORK,
    "sharechain": COINS,
    "stratum": COINS,
    "node/io/net": LEAVES,
    "node/io/daemon": COINS + ["node/io/net"],
    "node/api": COINS + ENGINES + ["node/io/net", "node/io/daemon"],
    "node/web": [],
    "node/base/text": LEAVES,
    "node/config": LEAVES + ["node/base/text"],
    "node/cli/show": LEAVES + ["node/base/text"],
    "node/mining/chain_port": COINS + NETWORK + ["sharechain"],
    "node/books/standings": COINS + ["sharechain"],
    "node/mining/devices": COINS + ["node/io/net"],
    "node/mining/upstream": COINS + ["stratum", "node/io/net", "node/base/text", "node/config"],
    "node/api/notify": COINS + ["sharechain", "node/io/net", "node/base/text", "node/config"],
    "node/api/documents": COINS + ["dht/transport", "sharechain", "stratum", "node",
                            "node/api", "node/io/daemon", "node/config", "node/mining/devices",
                            "node/api/notify", "node/api/actions", "node/books/standings", "node/mining/swarm",
                            "node/base/text", "node/mining/upgrade", "node/mining/upstream"],
    "node/api/metrics": COINS + ["dht", "stratum", "node/io/daemon", "node/api/server", "node/io/net",
                           "node/api/documents", "node/mining/swarm"],
    **{room: COINS + ENGINES + SERVICES + PARTS + ROOT + VIEWS for room in ROOT},
    "node/cli/command": COINS + ENGINES + SERVICES + PARTS + ROOT + VIEWS
                    + ["node/cli/show", "node/cli/setup"],
    # The first start needs what `shoal pool new` and `shoal account add` do.
    "node/cli/setup": COINS + ENGINES + SERVICES + PARTS + ROOT + VIEWS + ["node/cli/command"],
    "testnet/common": LEAVES,
    "testnet/devchain": COINS + ["testnet/common", "node/io/net"],
    "testnet/miner": COINS + ["testnet/common", "node/io/net", "stratum"],
}
FOR_ALL = {"node/base/limits.h"}
PURE = LEAVES + COINS + ENGINES

# Headers of libraries and the paths (prefixes) in the node and the testnet that may include them.
LIBRARIES = {
    "uv.h": ["node/io/net/"],
    "curl/": ["node/io/net/"],
    "miniupnpc/": ["node/io/net/"],
    "openssl/": ["node/io/net/", "node/api/accounts/totp"],
    "microhttpd.h": ["node/io/net/http_"],
    "gnutls/": ["node/io/http/http_accept", "node/io/net/tls"],
    "lmdb.h": ["sharechain/store_lmdb"],
    "jsmn.h": ["node/base/json"],
    "msgpack": ["dht/"],
    "secp256k1": ["node/coin/"],
    "sodium.h": ["node/", "dht/", "stratum/v2_", "testnet/"],
}
# System headers that layers 1-3 may include: no files, no waiting, no clocks.
PURE_SYSTEM = set(
    "arm_neon.h asm/hwcap.h assert.h cpuid.h ctype.h errno.h float.h immintrin.h inttypes.h "
    "limits.h math.h stdalign.h stdarg.h stdatomic.h stdbool.h stddef.h stdint.h stdio.h "
    "stdlib.h string.h strings.h sys/auxv.h time.h".split()
)
IMPURE = re.compile(r"^(sharechain/store_lmdb\w*\.[ch]|node/base/ip\.c)$")
# Private headers of a folder; tests may include them.
PRIVATE = re.compile(r"^(internal|(\w+_)?state)\.h$")
ROOT_SHOWS = {"node/node.h", "node/base/limits.h"}
# node/state.h has all parts of the node; node/join.c gives each part what it uses.
STATE_READERS = ("node/node.c", "node/join.c")


def includes(text: str) -> Iterator[tuple[int, bool, str]]:
    for match in INCLUDE.finditer(text):
        yield line_of(text, match.start()), match.group(1) == '"', match.group(2)


def judge_own(tree: Tree, path: str, header: str) -> str | None:
    folder, target = posixpath.dirname(path), posixpath.dirname(header)
    if path == "node/main.c":
        folder = "node/cli/command"  # it only calls the commands
    if header not in tree.texts:
        return f"{header} does not exist; write the path from the root of the repository"
    if folder.startswith("tests"):
        return None
    if header == "node/state.h" and path not in STATE_READERS:
        return "node/state.h shows all parts of the node: let node/join.c pass those that are used"
    are_in_root = folder in ROOT and target in ROOT
    is_private = PRIVATE.match(posixpath.basename(header)) or (
        target == "node" and header not in ROOT_SHOWS and folder not in VIEWS
    )
    if target != folder and is_private and not are_in_root:
        return f"{header} is private to {target}"
    if target == folder or header in FOR_ALL:
        return None
    if folder not in KNOWN:
        return f"folder {folder} has no row in tests/lint/layers.py"
    if target not in KNOWN[folder]:
        return f"{folder} may not include {target}"
    return None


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
    if folder in PURE and not IMPURE.match(path) and header not in PURE_SYSTEM:
        return f"<{header}> in layers 1-3, which use no I/O, threads or clocks"
    return None


def check_includes(tree: Tree) -> Iterator[Finding]:
    for path in tree.paths(".c", ".h"):
        for line, is_own, header in includes(tree.texts[path]):
            why = judge_own(tree, path, header) if is_own else judge_system(path, header)
            if why:
                yield Finding(path, line, why)


def own(path: str, header: str) -> dict[str, str]:
    return {path: f'#include "{header}"\n', header: ""}


def system(path: str, header: str) -> dict[str, str]:
    return {path: f"#include <{header}>\n"}


RULES = [
    Rule(
        "layers",
        check_includes,
        refused=[
            own("node/base/hex.c", "node/coin/pow/pow.h"),
            own("stratum/job.c", "sharechain/share.h"),
            own("sharechain/share.c", "node/io/net/tcp.h"),
            own("node/io/net/tcp.c", "node/io/daemon/rpc.h"),
            own("node/main.c", "tests/support/rig.h"),
            own("node/node.c", "testnet/common/clock.h"),
            own("node/node.c", "sharechain/state.h"),
            own("node/cli/command/node_client.c", "node/state.h"),
            own("node/cli/command/node_client.c", "node/mining/work.h"),
            own("node/mining/work.c", "node/state.h"),
            own("node/node.c", "node/cli/command/node_client.h"),
            own("node/api/documents/report.c", "node/state.h"),
            own("node/api/metrics/meter.c", "node/mining/swarm/swarm_state.h"),
            own("dht/transport/transport.c", "dht/gossip/gossip.h"),
            own("newroom/a.c", "node/base/hex.h"),
            {"node/base/hex.c": '#include "hex.h"\n', "node/base/hex.h": ""},
            system("node/io/daemon/backend.c", "uv.h"),
            system("node/io/daemon/backend.c", "curl/curl.h"),
            system("sharechain/chain.c", "lmdb.h"),
            system("sharechain/chain.c", "pthread.h"),
            system("stratum/line.c", "sys/socket.h"),
            system("node/base/log.c", "unistd.h"),
            system("node/io/net/tcp.h", "uv.h"),
            system("node/base/json.h", "jsmn.h"),
        ],
        accepted=[
            own("node/base/hex.c", "node/base/bytes.h"),
            own("sharechain/share.c", "node/coin/header.h"),
            own("sharechain/share.c", "node/base/limits.h"),
            own("sharechain/share.c", "sharechain/state.h"),
            own("node/node.c", "stratum/stratum.h"),
            own("node/main.c", "node/cli/command/command_line.h"),
            own("node/join.c", "node/state.h"),
            own("node/api/documents/report.c", "node/mining/work.h"),
            own("tests/unit/node/io/net/tcp_test.c", "node/io/net/internal.h"),
            system("node/io/net/internal.h", "uv.h"),
            system("sharechain/store_lmdb_writer.c", "pthread.h"),
            system("tests/bench/pow_bench.c", "openssl/sha.h"),
            system("node/base/log.c", "string.h"),
        ],
    )
]
