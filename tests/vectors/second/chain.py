"""Whole share-chains (protocol sections 4 to 8): verdicts depend only on the objects that are
present, not on their order of arrival.

Verdicts are the words of chain.json: valid, invalid, unknown, and `not valid` where the protocol
lets an implementation call what can never be valid either of the two.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property
from typing import Any, NamedTuple

from basics import Fields, H, Outputs, Refused, compact, expand, number, sha256d, work
from coin import (
    AUX_CHAINS,
    Header,
    HeaderStore,
    factor_of,
    period_start,
    plain_bits,
    pow_value,
    required_bits,
)
from objects import Info, Share, header_of, read_body, read_share, share_root
from payout import Rules, payout
from pool import pool_id


def half_lives(pool: Fields, a_time: int, b_time: int) -> int:
    """The x of section 4."""
    dt: int = min(a_time - b_time, 4 * pool["half_life"])
    return int((dt - pool["link_spacing"]) * 65536 // pool["half_life"])


def child_bits(pool: Fields, a_bits: int, a_time: int, b_time: int) -> int:
    """link_bits of a share anchored on link A, whose own anchor is B."""
    x = half_lives(pool, a_time, b_time)
    i, target = x >> 16, expand(a_bits) * factor_of(x)
    target = (target << i if i >= 0 else target >> -i) >> 16
    return compact(min(max(target, 1), expand(pool["easiest_bits"])))


def eased(pool: Fields, bits: int, levels: int) -> int:
    """link_bits of a share whose prev is this many levels above the tip of its anchor."""
    if pool["version"] < 3 or levels <= 5:
        return bits
    return compact(min(expand(bits) << levels - 5, expand(pool["easiest_bits"])))


def grain_target(pool: Fields, link_bits: int, grain_shift: int) -> int | None:
    """None if the shift is too large."""
    target = min(expand(link_bits) * pool["grains_per_link"], 2**255) >> grain_shift
    return target if target >= expand(link_bits) else None


class Fault(Exception):
    """The reason for which an object is not valid."""


class Invalid(Fault):
    verdict = "invalid"


class Altered(Invalid):
    """The share does not decode, or its coinbase does not hash to the merkle root: so there is no
    verdict on the id."""


class Unknown(Fault):
    verdict = "unknown"


class NotValid(Fault):
    verdict = "not valid"


def check(condition: object, what: str) -> None:
    if not condition:
        raise Invalid(what)


def value_of(result: Any) -> Any:
    if isinstance(result, Fault):
        raise result
    return result


def ask_all(questions: Iterable[tuple[Callable[[bytes], Any], bytes]]) -> list[Any]:
    """The answers, or the most serious fault: a reference to an invalid object makes an object
    invalid, whatever else is missing."""
    answers, faults = [], []
    for function, argument in questions:
        try:
            answers.append(function(argument))
        except Fault as fault:
            faults.append(fault)
    for kind in (Invalid, NotValid, Unknown):
        for found in faults:
            if isinstance(found, kind):
                raise kind(str(found))
    return answers


class Window(NamedTuple):
    weights: Counter[bytes]
    aux_weights: Counter[bytes]
    links: int


class Link:
    """A valid link, or link 0, which is virtual."""

    def __init__(
        self,
        pool: Fields,
        identity: bytes,
        anchor: "Link | None",
        info: Info | None,
        prev: Header,
    ) -> None:
        self.pool, self.id, self.anchor = pool, identity, anchor
        self.credits: Counter[bytes] = Counter()
        self.aux_credits: Counter[bytes] = Counter()
        self.credited: set[bytes] = set()
        moves = anchor is None or prev.chainwork > anchor.tip.chainwork
        self.tip: Header = prev if moves or anchor is None else anchor.tip
        self.height = info.link_height if info else 0
        self.time = info.time if info else pool["genesis_time"]
        self.bits: int = info.link_bits if info else pool["easiest_bits"]
        self.work: int = anchor.work + work(expand(self.bits)) if anchor else 0

    @cached_property
    def child_bits(self) -> int:
        if self.anchor is None:
            return self.bits
        return child_bits(self.pool, self.bits, self.time, self.anchor.time)

    def bits_on(self, prev: Header) -> int:
        """link_bits of a share with this anchor and prev."""
        return eased(self.pool, self.child_bits, prev.level - self.tip.level)

    def ancestors(self) -> Iterator["Link"]:
        """This link and its ancestors, down to link 0."""
        link: Link | None = self
        while link:
            yield link
            link = link.anchor

    def epoch(self, n: int) -> "Link":
        """The last link, from this one down, with level(tip) <= n - 6; else link 0."""
        for link in self.ancestors():
            if link.tip.level <= n - 6:
                break
        return link

    @cached_property
    def window(self) -> Window:
        """The weights per script in both sums, and the number of links in the window."""
        k, bits = period_start(self.tip).k, plain_bits(self.pool["chain"], self.tip)
        enough = max(1, k * work(expand(bits)) * self.pool["window_multiple"] // 1000)
        weights: Counter[bytes] = Counter()
        aux_weights: Counter[bytes] = Counter()
        links = 0
        for link in self.ancestors():
            too_old = link.tip.level + self.pool["window_blocks"] < self.tip.level
            if link.anchor is None or too_old or weights.total() >= enough:
                break
            weights += link.credits
            aux_weights += link.aux_credits
            links += 1
        return Window(weights, aux_weights, links)


def is_detached(anchor: Link, prev: Header) -> bool:
    return prev.level > anchor.tip.level + 5


def window_of(anchor: Link, prev: Header) -> Window:
    """The window that a share with this anchor and prev pays; an empty one if it is detached."""
    if is_detached(anchor, prev):
        return Window(Counter(), Counter(), 0)
    return anchor.epoch(prev.level).window


def check_place(pool: Fields, anchor: Link, prev: Header, info: Info, header: bytes) -> None:
    """The rules of section 5 that need no coinbase."""
    check(info.link_bits == anchor.bits_on(prev), "link_bits")
    check_order(anchor, prev, info)
    check_header(pool, prev, info, header)


def check_order(anchor: Link, prev: Header, info: Info) -> None:
    check(info.link_height == anchor.height + 1, "link_height")
    check(info.time > anchor.time, "time")
    check(prev.chainwork >= anchor.tip.chainwork, "prev is stale")


def check_header(pool: Fields, prev: Header, info: Info, header: bytes) -> None:
    """The rules that need no anchor."""
    time, bits = number(header[68:72]), number(header[72:76])
    check(bits == required_bits(pool, prev, time), "header_bits")
    check(prev.median_time < time <= info.time + 7200, "header_time")
    check(grain_target(pool, info.link_bits, info.grain_shift), "grain_shift")


class Valid(NamedTuple):
    id: bytes
    share: Share
    anchor: Link
    prev: Header
    weight: int
    payouts: Outputs
    aux_payouts: Outputs
    misses_link: bool


class World:
    """A pool with all headers, shares and bodies that have arrived."""

    def __init__(self, pool: Fields) -> None:
        self.pool, self.pool_id = pool, pool_id(pool)
        self.aux_chain = AUX_CHAINS[pool["aux_chain"]]
        self.headers = HeaderStore(pool)
        self.copies: dict[bytes, list[bytes]] = defaultdict(list)  # id: the bytes of shares
        self.bodies: dict[bytes, bytes] = {}  # by body_root
        self.shares: dict[bytes, Any] = {}  # bytes: Valid, or the fault
        self.links: dict[bytes, Any] = {}  # id: Link, or the fault
        self.links[self.pool_id] = Link(pool, self.pool_id, None, None, self.headers.anchor)
        # id: the one copy whose rebuilt coinbase hashes to the merkle root
        self.here: dict[bytes, bytes] = {}

    def id_of(self, data: bytes) -> bytes:
        """The id of these bytes as a share."""
        return sha256d(header_of(self.pool, data))

    def add_share(self, data: bytes) -> None:
        self.shares[data] = Unknown("not judged")
        if data not in self.copies[self.id_of(data)]:
            self.copies[self.id_of(data)].append(data)

    def add_body(self, data: bytes) -> None:
        self.bodies[H("shoal/body", data)] = data

    def settle(self) -> None:
        """Judges all objects that are not valid yet, until nothing changes."""
        before = None
        while before != (now := [self.words(data) for data in self.shares]):
            before = now
            for data in self.shares:
                identity = self.id_of(data)
                self.judge(self.shares, data, self.check_share, data)
                self.judge(self.links, identity, self.check_link, identity)

    def judge(
        self,
        results: dict[bytes, Any],
        key: bytes,
        function: Callable[[bytes], Any],
        argument: bytes,
    ) -> None:
        if isinstance(results.get(key, Unknown()), Fault):
            try:
                results[key] = function(argument)
            except Fault as fault:
                results[key] = fault

    def words(self, data: bytes) -> tuple[str, str]:
        """The verdicts on these bytes as a share, and on their id as a link."""
        results = self.shares[data], self.links.get(self.id_of(data), Unknown())
        share, link = (getattr(result, "verdict", "valid") for result in results)
        if share != "valid":
            return share, share
        return share, "none" if results[0].misses_link else link

    def prev(self, identity: bytes) -> Header:
        try:
            header = self.headers.find(identity)
        except Refused as fault:
            raise Invalid("prev: " + str(fault)) from fault
        if header is None:
            raise Unknown("prev")
        return header

    def share(self, identity: bytes) -> Valid:
        """The valid share with this id."""
        if identity in self.here:
            valid: Valid = value_of(self.shares[self.here[identity]])
            return valid
        faults = [self.shares[data] for data in self.copies.get(identity, ())]
        # Anchor or prev is invalid: the coinbase cannot be rebuilt.
        if any(isinstance(f, (Invalid, NotValid)) and not isinstance(f, Altered) for f in faults):
            raise NotValid("a share whose coinbase cannot be rebuilt")
        raise Unknown("not here")

    def anchor(self, identity: bytes) -> Link:
        if identity != self.pool_id:
            self.share(identity)
        link: Link = value_of(self.links.get(identity, Unknown("not judged")))
        return link

    def payout_lists(self, anchor: Link, prev: Header, share: Share) -> tuple[Outputs, Outputs]:
        """The lists of both chains for a share with this anchor and prev."""
        info, salt, window = share.info, self.pool_id + prev.id, window_of(anchor, prev)
        reward = prev.child_subsidy(self.pool["chain"])
        rules = Rules(self.pool["outputs"], self.pool["min_payout"], reward)
        own = payout(rules, salt, window.weights, info.payout_script, share.coinbase_value)
        if share.aux_work is None or self.aux_chain is None:
            return own[1], []
        value = share.aux_work.value
        return own[1], payout(self.aux_chain, salt, window.aux_weights, info.aux_script, value)[1]

    def check_share(self, data: bytes) -> Valid:
        """Section 5."""
        try:
            share = read_share(self.pool, data)
        except Refused as fault:
            raise Altered(str(fault)) from fault
        info, header, chain = share.info, share.header, self.pool["chain"]
        anchor, prev = ask_all([(self.anchor, info.anchor), (self.prev, header[4:36])])
        lists = self.payout_lists(anchor, prev, share)
        if share_root(prev, *lists, share) != header[36:68]:
            raise Altered("coinbase")
        self.here[sha256d(header)] = data
        check_place(self.pool, anchor, prev, info, header)
        check(prev.child_subsidy(chain) <= share.coinbase_value <= 2**53, "coinbase_value")
        if share.aux_work and self.aux_chain:
            check(self.aux_chain.reward <= share.aux_work.value <= 2**53, "aux_value")
        target = grain_target(self.pool, info.link_bits, info.grain_shift)
        value = pow_value(chain, header)
        if target is None or value > target:
            raise Invalid("pow")
        misses_link = value > expand(info.link_bits)
        return Valid(sha256d(header), share, anchor, prev, work(target), *lists, misses_link)

    def check_link(self, identity: bytes) -> Link:
        """Section 7."""
        valid = self.share(identity)
        info = valid.share.info
        body = self.bodies.get(info.body_root)
        if valid.misses_link:
            raise NotValid("pow") if body is None else Invalid("pow")
        if body is None:
            raise Unknown("body")
        try:
            ids = read_body(body, self.pool["body_grains_max"])
        except Refused as fault:
            raise Invalid("body: " + str(fault)) from fault
        grains = ask_all([(self.share, grain) for grain in ids])
        self.check_grains(valid.anchor, grains)
        return self.make_link(valid, grains)

    def check_grains(self, anchor: Link, grains: list[Valid]) -> None:
        """Rules 1 to 6 for the valid shares that a link on this anchor includes."""
        ancestors = {link.id for link in anchor.ancestors()}
        credited = {identity for link in anchor.ancestors() for identity in link.credited}
        included = {grain.id for grain in grains}
        height = anchor.height + 1
        for grain in grains:
            info, n = grain.share.info, grain.prev.level
            check(not is_detached(grain.anchor, grain.prev), "rule 1: detached")
            check(height - self.pool["horizon"] <= info.link_height <= height, "rule 2")
            check(grain.id not in ancestors | credited, "rule 3")
            check(info.anchor in ancestors | credited | included, "rule 4")
            check(grain.anchor.epoch(n) is anchor.epoch(n), "rule 5")
            if self.pool["version"] >= 3:
                common = next(link for link in grain.anchor.ancestors() if link.id in ancestors)
                check(common.height >= height - self.pool["horizon"] - 120, "rule 6")

    def make_link(self, valid: Valid, grains: list[Valid]) -> Link:
        info = valid.share.info
        link = Link(self.pool, valid.id, valid.anchor, info, valid.prev)
        link.credited = {grain.id for grain in grains}
        if not is_detached(valid.anchor, valid.prev):
            link.credits[info.payout_script] += valid.weight
            link.aux_credits[info.aux_script] += valid.weight
        for grain in grains:
            theirs = grain.share.info
            fee = grain.weight * self.pool["inclusion_fee_bp"] // 10000
            link.credits[info.payout_script] += fee
            link.credits[theirs.payout_script] += grain.weight - fee
            if theirs.aux_script and grain.prev.level >= link.tip.level - 5:
                link.aux_credits[info.aux_script] += fee
                link.aux_credits[theirs.aux_script] += grain.weight - fee
        del link.aux_credits[b""]
        return link

    def valid_links(self) -> list[Link]:
        """Link 0 and all others, by height."""
        links = [link for link in self.links.values() if isinstance(link, Link)]
        return sorted(links, key=lambda link: (link.height, link.id))

    def tip(self) -> Link:
        """Fork choice: most cumulative work, then the smaller id as a little-endian integer."""
        return max(self.valid_links(), key=lambda link: (link.work, -number(link.id)))
