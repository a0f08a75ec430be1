"""The coin daemons of a cluster: devchain, or a real full node on regtest."""

import base64
import http.client
import json
import secrets
import socket
from collections import Counter
from contextlib import closing, suppress
from functools import partial
from typing import Any

from . import ports
from .coins import AUXILIARY, EASIEST_BITS
from .errors import Failure, Misuse, NotYet
from .ports import LOOPBACK
from .processes import DEVCHAIN, IDLE, Process, stop
from .state import Cluster

SATS = 10**8
LAST_CALL_S = 10
# MWEB would begin at block 432, which litecoind makes only if it has an MWEB transaction.
NO_MWEB = "vbparams=mweb:-2:0"
# In a file, a release ignores the options that it does not know.
FULL_NODE_OPTIONS = """connect=0 dnsseed=0 discover=0 upnp=0 natpmp=0 listenonion=0 listen=1
    peertimeout=1000000000 rpcthreads=64 rpcworkqueue=128 checkblockindex=0 keypool=1
    fallbackfee=0.001 printtoconsole=1""".split()


class Daemon:
    """A devchain."""

    def __init__(self, cluster: Cluster, is_aux: bool = False) -> None:
        self.cluster = cluster
        self.is_aux = is_aux
        self.name = "aux-daemon" if is_aux else "daemon"
        self.block_noun = "aux block" if is_aux else "block"
        self.process = Process(cluster.folder, "aux-coin" if is_aux else "coin")
        self.data = cluster.folder / self.process.name
        self.port = (ports.AUX_RPC if is_aux else ports.RPC) + cluster.state.port_offset
        self.url = f"http://{LOOPBACK}:{self.port}"
        self.cookie = self.data / "regtest/.cookie" if cluster.state.daemon_program else None
        self.addresses = AUXILIARY if is_aux else cluster.coin.addresses

    def call(self, method: str, *params: object) -> Any:
        request = json.dumps({"id": 1, "method": method, "params": params})
        connection = http.client.HTTPConnection(LOOPBACK, self.port, self.cluster.timeout_s)
        try:
            with closing(connection):
                login = base64.b64encode(self.cookie.read_bytes() if self.cookie else b":")
                headers = {"Authorization": f"Basic {login.decode()}"}
                connection.request("POST", "/", request, headers)
                answer = json.load(connection.getresponse())
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise NotYet(f"the {self.name} does not answer {method}: {error}") from None
        if answer.get("error"):
            raise NotYet(f"the {self.name} refuses {method}: {answer['error']['message']}")
        return answer["result"]

    def height(self) -> int:
        self.process.check()
        return int(self.call("getblockcount"))

    def is_in_chain(self, block_hash: str) -> bool:
        return bool(self.call("getblockheader", block_hash)["confirmations"] > 0)

    def payouts(self, block_hash: str) -> Counter[str]:
        """The satoshis that a block pays to each address."""
        paid: Counter[str] = Counter()
        for output in self.call("getblock", block_hash, 2)["tx"][0]["vout"]:
            script = output["scriptPubKey"]
            address = script.get("address") or script.get("addresses", ["others"])[0]
            paid[address] += round(output["value"] * SATS)
        return +paid

    def settings(self) -> dict[str, str]:
        """How a node reaches it."""
        cookie = {"daemon-cookie": str(self.cookie)} if self.cookie else {}
        return {self.name: self.url} | cookie

    def start(self) -> None:
        ports.check_free([(LOOPBACK, self.port)])
        # As with Dogecoin beside Litecoin, auxiliary blocks come two and a half times as often.
        spacing = self.cluster.pace.block_s / (2.5 if self.is_aux else 1)
        flags = ["--aux"] if self.is_aux else [*self.cluster.coin.devchain_flags]
        flags += ["--hashrate", str(self.cluster.state.hashrate), "--spacing", str(spacing)]
        if self.cluster.state.payees and not self.is_aux and not self.cluster.coin.is_regtest:
            flags += ["--bits", EASIEST_BITS]
        flags += ["--transactions", "8", "--port", str(self.port), "--no-auth"]
        self.process.start([DEVCHAIN, *flags, "--data", self.data])
        self.cluster.wait_for(f"the {self.name}", self.height)

    def generate(self) -> None:
        """Adds a block from outside the pool."""
        self.call("generate", 1)

    def reorganise(self, depth: int) -> None:
        self.call("devreorg", depth)

    def set_fault(self, fault: str) -> None:
        self.call("devfault", fault)


class FullNode(Daemon):
    def start(self) -> None:
        peer_port = ports.DAEMON_PEER + self.cluster.state.port_offset
        ports.check_free([(LOOPBACK, self.port), (LOOPBACK, peer_port)])
        self.data.mkdir(exist_ok=True)
        config = self.data / "testnet.conf"
        options = [*FULL_NODE_OPTIONS, f"rpcport={self.port}", f"bind={LOOPBACK}:{peer_port}"]
        options.append(f"bind=127.0.0.2:{peer_port}=onion")  # else it takes a fixed port
        if self.cluster.coin.is_scrypt:
            options.append(NO_MWEB)
        config.write_text("\n".join(["regtest=1", "[regtest]", *options, ""]))
        program = str(self.cluster.state.daemon_program)
        self.process.start([program, "-regtest", f"-datadir={self.data}", f"-conf={config}"])
        self.cluster.wait_for("the daemon", self.height)
        # Litecoin Core gives no template without a recent block and a peer. A silent peer will do.
        if self.call("getblockchaininfo")["initialblockdownload"]:
            self.generate()
        peer = Process(self.cluster.folder, "coin-peer")
        stop([peer])
        with socket.create_connection((LOOPBACK, peer_port), self.cluster.timeout_s) as connection:
            peer.start(IDLE, [connection.fileno()])
        rules = {"rules": ["segwit", "mweb"]}
        self.cluster.wait_for("a template", partial(self.call, "getblocktemplate", rules))

    def call_last(self, method: str) -> None:
        """A call before the program is ended. It may hang, or have ended already."""
        self.cluster.timeout_s = min(self.cluster.timeout_s, LAST_CALL_S)
        with suppress(Failure):
            self.call(method)

    def flush(self) -> None:
        """Writes the chain to disk. After a crash, no peer could send the lost blocks again."""
        self.call_last("gettxoutsetinfo")

    def begin_stop(self) -> None:
        """After a signal, Bitcoin Core 30.0 first awaits the end of each long poll. That takes up
        to a minute, so it would be killed before it has saved its chain. This call ends them."""
        self.call_last("stop")

    def generate(self) -> None:
        # With a constant script, a block could equal one that a reorganisation has marked invalid.
        self.call("generatetodescriptor", 1, f"raw(6a08{secrets.token_hex(8)})")

    def reorganise(self, depth: int) -> None:
        height = self.height()
        if depth > height:
            raise Failure(f"there are only {height} blocks to replace")
        self.call("invalidateblock", self.call("getblockhash", height - depth + 1))
        for _ in range(depth + 1):
            self.generate()

    def set_fault(self, fault: str) -> None:
        raise Misuse('only devchain has faults: use "stop daemon" or "kill daemon"')


def daemons_of(cluster: Cluster) -> list[Daemon]:
    """That of the pool's own coin comes first."""
    if cluster.state.daemon_program:
        return [FullNode(cluster)]
    return [Daemon(cluster), *([Daemon(cluster, is_aux=True)] if cluster.coin.is_merged else [])]
