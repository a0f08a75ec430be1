"""The coin's chain: the tables of chains of protocol section 1, and the headers of section 6."""

import hashlib
from typing import NamedTuple

from basics import LIMIT, Fields, compact, expand, number, require, sha256d, work

PERIOD = 2016
FAST_TIME = 1810382400  # T of the main network
FAST_TIMES = {"bitcoincash": FAST_TIME, "bitcoincash-regtest": FAST_TIME, "chipnet": 1794744000}
EASY_CHAINS = ("testnet4", "chipnet")
# The constants t0, h0, half-life and bits of ASERT.
SCHEDULES = {
    "bitcoincash": (1605447844, 661646, 172800, 0x1804DAFE),
    "chipnet": (1605451779, 16843, 3600, 0x1D00FFFF),
}


class Chain(NamedTuple):
    code: int
    scrypt: bool
    halving: int
    spacing: int
    limit: int  # 0: that of the anchor
    rule: str
    prefix: str = ""  # of CashAddr; such a chain has no segwit and needs version 3
    anchor_least: int = 0


class AuxChain(NamedTuple):
    code: int
    scrypt: bool
    reward: int  # the R0 of the auxiliary payout list
    outputs: int
    min_payout: int


CHAINS = {
    "bitcoin": Chain(1, False, 210000, 600, 0x1D00FFFF, "bitcoin"),
    "testnet4": Chain(2, False, 210000, 600, 0x1D00FFFF, "testnet4"),
    "regtest": Chain(4, False, 150, 600, 0x207FFFFF, "constant"),
    "litecoin": Chain(17, True, 840000, 150, 0x1E0FFFFF, "litecoin"),
    "litecoin-regtest": Chain(20, True, 150, 150, 0x207FFFFF, "constant"),
    "bitcoincash": Chain(33, False, 210000, 600, 0x1D00FFFF, "asert", "bitcoincash", 663264),
    "chipnet": Chain(34, False, 210000, 600, 0x1D00FFFF, "asert", "bchtest", 116928),
    "bitcoincash-regtest": Chain(36, False, 150, 600, 0x207FFFFF, "constant", "bchreg"),
    "devchain": Chain(64, False, 210000, 600, 0, "anchor"),
    "devchain-scrypt": Chain(80, True, 210000, 600, 0, "anchor"),
}
AUX_CHAINS: dict[str, AuxChain | None] = {
    "none": None,
    "dogecoin": AuxChain(1, True, 10**12, 400, 2 * 10**9),
    "dogecoin-regtest": AuxChain(4, True, 10**12, 400, 2 * 10**9),
    "devchain-aux": AuxChain(64, True, 10**12, 400, 2 * 10**9),
}


def has_segwit(pool: Fields) -> bool:
    """The pool of a case may lack its chain before version 3."""
    return pool["version"] < 3 or not CHAINS[pool["chain"]].prefix


def level_of(ticks: int) -> int:
    return (ticks + 599) // 600


def subsidy(chain: str, level: int, k: int) -> int:
    halvings = level // CHAINS[chain].halving
    return (50 * 10**8 >> halvings) // k if halvings < 64 else 0


def pow_value(chain: str, header: bytes) -> int:
    if CHAINS[chain].scrypt:
        return number(hashlib.scrypt(header, salt=header, n=1024, r=1, p=1, dklen=32))
    return number(sha256d(header))


class Header:
    """A good header. The anchor has no parent and no chain work."""

    median_from = 0  # of the anchor: headers below this height have the median time 0
    fast_time = 0  # of the anchor: T, or 0 on a chain without fast blocks

    def __init__(
        self,
        identity: bytes,
        time: int,
        bits: int,
        parent: "Header | None",
        height: int,
        has_old_bits: bool = False,
    ) -> None:
        self.id, self.time, self.bits, self.parent = identity, time, bits, parent
        self.height = height
        self.stays_slow: bool = has_old_bits or bool(parent and parent.stays_slow)
        self.anchor: Header = parent.anchor if parent else self
        self.chainwork: int = parent.chainwork + work(expand(bits)) if parent else 0
        self.k: int = parent.child_k if parent and not self.stays_slow else 1
        self.ticks: int = parent.ticks + 600 // self.k if parent else 600 * height
        self.level = level_of(self.ticks)
        is_due = parent and 0 < self.anchor.fast_time <= self.median_time
        self.child_k: int = 10 if is_due and not self.stays_slow else self.k

    @property
    def has_fast_children(self) -> bool:
        """This header is at U or above."""
        return self.child_k > 1

    def child_subsidy(self, chain: str) -> int:
        return subsidy(chain, level_of(self.ticks + 600 // self.child_k), self.child_k)

    def ancestor(self, height: int) -> "Header":
        header = self
        while header.parent and header.height > height:
            header = header.parent
        return header

    @property
    def median_time(self) -> int:
        """The median of the last 11 times; of an even number, the upper middle one."""
        if self.height < self.anchor.median_from:
            return 0
        times: list[int] = []
        header: Header | None = self
        while header and len(times) < 11:
            times.append(header.time)
            header = header.parent
        return sorted(times)[len(times) // 2]


def make_anchor(pool: Fields, identity: bytes, time: int, bits: int) -> Header:
    anchor = Header(identity, time, bits, None, pool["anchor_height"])
    anchor.fast_time = FAST_TIMES.get(pool["chain"], 0)
    if pool["version"] >= 3 and anchor.height > 0:
        anchor.median_from = anchor.height + 10
    return anchor


def retarget(chain: str, scaled_bits: int, first_time: int, last_time: int) -> int:
    """Bits of a new period: the old target scaled by the period's duration, at most fourfold."""
    row = CHAINS[chain]
    wanted = PERIOD * row.spacing
    took = min(max(last_time - first_time, wanted // 4), wanted * 4)
    target, limit = expand(scaled_bits), expand(row.limit)
    # Litecoin halves a target at its limit before it multiplies, and doubles it afterwards.
    halved = row.rule == "litecoin" and target.bit_length() >= limit.bit_length()
    target = ((target >> halved) * took % LIMIT // wanted) << halved
    return compact(min(target, limit))


def period_bits(pool: Fields, last: Header) -> int:
    rule = CHAINS[pool["chain"]].rule
    first = last.ancestor(last.height - PERIOD + 1)
    first_time = first.time
    if rule == "litecoin" and first.height > 0:
        first_time = first.parent.time if first.parent else pool["anchor_prev_time"]
    # BIP 94: the first header of a period has its real difficulty, the last one may not.
    scaled = first.bits if rule == "testnet4" else last.bits
    return retarget(pool["chain"], scaled, first_time, last.time)


def factor_of(x: int) -> int:
    """The factor of section 4."""
    f = x & 65535
    return 65536 + ((195766423245049 * f + 971821376 * f**2 + 5127 * f**3 + 2**47) >> 48)


def asert(chain: str, parent: Header, k: int) -> int:
    start, height, half_life, bits = SCHEDULES[chain]
    n = (parent.time - start - (parent.ticks - 600 * height)) * 65536
    x = n // half_life if n >= 0 else -(-n // half_life)
    product, shift = expand(bits) * factor_of(x), (x >> 16) - 16
    target = product << shift if shift >= 0 else product >> -shift
    return compact(min(max(target * k, 1), expand(0x1D00FFFF)))


def paced_bits(chain: str, parent: Header, k: int, time: int) -> int:
    """The bits of a child with this k and time, on a chain with ASERT."""
    is_easy = chain in EASY_CHAINS and time - parent.time > 1200 // k
    return CHAINS[chain].limit if is_easy else asert(chain, parent, k)


def required_bits(pool: Fields, parent: Header, time: int) -> int:
    """Required bits of a child of `parent` with this time."""
    row = CHAINS[pool["chain"]]
    if row.rule == "constant":
        return row.limit
    if row.rule == "anchor":
        return parent.anchor.bits
    if row.rule == "asert":
        return paced_bits(pool["chain"], parent, parent.child_k, time)
    if (parent.height + 1) % PERIOD == 0:
        return period_bits(pool, parent)
    if row.rule == "testnet4":
        if time > parent.time + 2 * row.spacing:
            return row.limit
        while parent.height % PERIOD != 0 and parent.bits == row.limit and parent.parent:
            parent = parent.parent
    return parent.bits


def child_of(pool: Fields, parent: Header, identity: bytes, time: int, bits: int) -> Header | None:
    """None unless time and bits are allowed. Only the child of U may have the old rule's bits."""
    is_required = bits == required_bits(pool, parent, time)
    has_choice = CHAINS[pool["chain"]].rule == "asert" and parent.k < parent.child_k
    is_slow = has_choice and bits == paced_bits(pool["chain"], parent, 1, time)
    if time <= parent.median_time or not (is_required or is_slow):
        return None
    return Header(identity, time, bits, parent, parent.height + 1, not is_required)


def period_start(header: Header) -> Header:
    """The ancestor at the height p of section 8."""
    return header.ancestor(header.height // PERIOD * PERIOD)


def plain_bits(chain: str, header: Header) -> int:
    """The bits b of section 8, without minimum-difficulty exceptions."""
    if CHAINS[chain].rule == "constant":
        return CHAINS[chain].limit
    first = period_start(header)
    if chain == "chipnet" and first.bits == CHAINS[chain].limit:
        return asert(chain, first.parent or first, first.k)
    return first.bits


class HeaderStore:
    """The good headers among the given ones, independent of their order."""

    def __init__(self, pool: Fields) -> None:
        raw = pool["anchor_header"]
        time, bits = number(raw[68:72]), number(raw[72:76])
        self.pool = pool
        self.raw: dict[bytes, bytes] = {}
        self.anchor = make_anchor(pool, sha256d(raw), time, bits)
        self.known: dict[bytes, Header | None] = {self.anchor.id: self.anchor}  # None: not good

    def add(self, raw: bytes) -> None:
        self.raw[sha256d(raw)] = raw

    def find(self, identity: bytes) -> Header | None:
        """The good header of this id, None if it or an ancestor is missing; refuses a bad one."""
        path = []
        while identity not in self.known and identity in self.raw:
            path.append(identity)
            identity = self.raw[identity][4:36]
        if identity not in self.known:
            return None
        header = self.known[identity]
        for identity in reversed(path):
            header = header and self.child(header, identity)
            self.known[identity] = header
        require(header, "not good")
        return header

    def child(self, parent: Header, identity: bytes) -> Header | None:
        raw = self.raw[identity]
        time, bits = number(raw[68:72]), number(raw[72:76])
        header = child_of(self.pool, parent, identity, time, bits)
        return header if header and pow_value(self.pool["chain"], raw) <= expand(bits) else None
