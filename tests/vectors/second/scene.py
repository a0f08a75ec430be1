"""Random share-chains, mined at easy targets: valid and invalid objects, in many orders."""

from random import Random
from typing import Any, TypeVar

from basics import LIMIT, Fields, H, Refused, compact, expand, number, sha256d, u
from chain import Fault, Link, Valid, World, grain_target
from coin import AUX_CHAINS, CHAINS, FAST_TIME, Header, has_segwit, pow_value, required_bits
from judge_objects import hexbits, pool_of
from objects import (
    AUX_MAGIC,
    AuxWork,
    Info,
    Share,
    committed_id,
    header_of,
    share_root,
    write_hashes,
    write_share,
)
from pieces import AUX_FORMS, SCRIPT_FORMS, ZEROS, any_aux_work, any_hashes, any_script

ANCHOR_TIME = 1296688602
TIME_MAX = 2**32 - 1
NONCES_MAX = 3000
EMPTY_BODY = b"\0"
CHAIN_NAMES = ["devchain", "regtest"] * 6 + ["bitcoin", "litecoin", "testnet4"]
CHAIN_NAMES += ["devchain-scrypt", "litecoin-regtest"]
CHAIN_NAMES_3 = CHAIN_NAMES + ["bitcoincash-regtest"] * 8 + ["bitcoincash"]


Thing = TypeVar("Thing")


def any_anchor_header(random: Random) -> str:
    """An easy anchor header, sometimes with non-canonical bits, which are allowed there."""
    bits = random.choice((0x207FFFFF, 0x207FFFFF, 0x2200007F, 0x207F0000))
    return (u(4, 1) + bytes(64) + u(4, ANCHOR_TIME) + u(4, bits) + u(4, 2)).hex()


def any_pool(random: Random, version: int) -> Fields:
    """A pool in which links, grains and blocks all take a few hashes."""
    pick = random.choice
    aux_chain = pick(list(AUX_CHAINS)) if version >= 2 else "none"
    is_scrypt = aux_chain != "none"
    names = CHAIN_NAMES_3 if version >= 3 else CHAIN_NAMES
    chain = pick([name for name in names if CHAINS[name].scrypt or not is_scrypt])
    # On regtests, the subsidies at these heights are 50 coins, 74 satoshi and 0.
    heights = [0] * 4 + [4032, 6048] if "regtest" in chain else [0, 2016, TIME_MAX // 2016 * 2016]
    height = max(pick(heights), CHAINS[chain].anchor_least)
    return {
        "version": version,
        "name": "scene",
        "chain": chain,
        "link_spacing": pick((1, 30, 90)),
        "half_life": pick((60, 61, 600)),
        "easiest_bits": hexbits(compact(2**255 >> pick((0, 1, 2, 5)))),
        "grains_per_link": pick((1, 2, 4, 16, 1000)),
        "body_grains_max": pick((1, 3, 5, 100)),
        "horizon": pick((1, 2, 3, 10, 30)),
        "inclusion_fee_bp": pick((0, 1, 333, 1000)),
        "window_multiple": pick([1, 3000, 20000, 90000] + [10**9] * 4),
        "window_blocks": pick([1, 3, 7, 15, 100000] + [1008] * 3),
        "outputs": pick((1, 2, 3, 4, 7, 7, 1000, 1000)),
        "min_payout": str(pick([1, 10**8, 10**9, 3 * 10**9, 10**10] + [50000] * 3)),
        "genesis_time": pick([1700000000] * 9 + [ANCHOR_TIME, TIME_MAX - 8000]),
        "anchor_height": height,
        "anchor_prev_time": ANCHOR_TIME - 9 if chain == "litecoin" and height else 0,
        "anchor_header": any_anchor_header(random),
    } | ({"aux_chain": aux_chain} if version >= 2 else {})


class Scene:
    """Stores all created objects in a world, which determines valid anchors and parents."""

    def __init__(self, random: Random, version: int) -> None:
        self.random = random
        self.objects: list[Fields] = []
        self.shares: list[bytes] = []
        self.pool = any_pool(random, version)
        self.first_time = 0  # headers after the anchor are later
        if self.pool["chain"] == "bitcoincash-regtest" and self.chance(0.6):
            self.first_time = FAST_TIME - random.choice((1, 3, 600, 1500))
            self.pool["genesis_time"] = FAST_TIME + 86400
        self.world = World(pool_of(self.pool))
        self.headers, self.links = [self.world.headers.anchor], [self.world.tip()]
        self.grains: list[Valid] = []
        self.scripts = [b"\0\x14" + random.randbytes(20) for _ in range(random.choice((1, 4, 9)))]
        if not has_segwit(self.pool):
            self.scripts = [any_script(random, AUX_FORMS) for _ in self.scripts]
        self.aux_scripts = [self.any_aux_script() for _ in self.scripts]
        self.is_divided = self.chance(0.4)
        self.camps: dict[bytes, int | None] = {self.world.pool_id: None}  # of links, by id: 0 or 1

    def any_aux_script(self) -> bytes:
        has_one = self.world.aux_chain and self.chance(0.7)
        return any_script(self.random, AUX_FORMS) if has_one else b""

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def recent(self, things: list[Thing]) -> Thing:
        """Usually the last element, sometimes a much earlier one."""
        back = int(self.random.expovariate(1) * self.random.choice((1, 1, 4)))
        return things[-min(back + 1, len(things))]

    def grind(self, header: bytes, above: int, most: int) -> bytes:
        """A nonce whose proof of work is between two bounds, if one is found quickly."""
        chain = self.pool["chain"]
        tries = 100 if "scrypt" in chain or "litecoin" in chain else NONCES_MAX
        for nonce in range(tries if most - above > LIMIT // tries else 1):
            header = header[:76] + u(4, nonce)
            if above < pow_value(chain, header) <= most:
                break
        return header

    def make_header(self) -> None:
        parent = max(self.headers, key=lambda header: header.chainwork)
        if self.chance(0.5):
            parent = self.recent(self.headers)
        median = parent.median_time or self.random.choice((0, parent.time))
        median = max(median, self.first_time)
        time = min(median + self.random.choice((1, 1, 2, 600, 1200)), TIME_MAX)
        bits = required_bits(self.world.pool, parent, time)
        above, most = -1, expand(bits)
        if self.chance(0.04):
            faults = (time, bits ^ 1, -1), (time, bits, most), (parent.median_time, bits, -1)
            time, bits, above = self.random.choice(faults)
            most = LIMIT if above > 0 else most
        root = self.random.randbytes(32)
        header = u(4, 2**29) + parent.id + root + u(4, time) + u(4, bits) + u(4, 0)
        self.give_header(self.grind(header, above, most))

    def give_header(self, raw: bytes) -> None:
        self.objects.append({"header": raw.hex()})
        self.world.headers.add(raw)
        self.settle()
        try:
            header = self.world.headers.find(sha256d(raw))
        except Refused:
            return
        if header and header not in self.headers:
            self.headers.append(header)

    def any_anchor(self) -> Link:
        """Usually the tip; in a partitioned pool, the tip of either part."""
        if not self.is_divided or self.chance(0.1):
            return self.world.tip() if self.chance(0.6) else self.recent(self.links)
        camp = self.random.choice((0, 1))
        return [link for link in self.links if self.camps[link.id] in (None, camp)][-1]

    def any_prev(self, anchor: Link) -> Header:
        fresh = [header for header in self.headers if header.chainwork >= anchor.tip.chainwork]
        if self.chance(0.6):
            return max(fresh, key=lambda header: header.chainwork)
        return self.recent(self.headers if self.chance(0.1) else fresh)

    def any_body(self, anchor: Link) -> bytes:
        """Grains that a link on this anchor can include, sometimes with invalid ones."""
        chosen: list[Valid] = []
        grains = self.random.sample(self.grains, min(len(self.grains), 20))
        for grain in sorted(grains, key=lambda grain: grain.share.info.link_height):
            try:
                self.world.check_grains(anchor, chosen + [grain])
            except Fault as fault:
                if not self.chance(0.3 if str(fault) == "rule 5" else 0.01):
                    continue
            chosen.append(grain)
        if self.chance(0.9):
            chosen = chosen[: self.pool["body_grains_max"]]
        ids = {grain.id for grain in chosen}
        if self.chance(0.05):
            ids.update(self.random.sample(self.strangers(), 2))
        body = write_hashes(sorted(ids, reverse=self.chance(0.02)))
        return body + b"\0" if self.chance(0.01) else body

    def strangers(self) -> list[bytes]:
        """Ids of invalid shares and of unknown ones."""
        results = self.world.shares.items()
        ids = {self.world.id_of(data) for data, result in results if isinstance(result, Fault)}
        return sorted(ids) + [self.random.randbytes(32) for _ in range(2)]

    def any_info(self, anchor: Link, prev: Header, body: bytes) -> Info:
        pick, spacing = self.random.choice, self.pool["link_spacing"]
        time = anchor.time + pick((1, spacing, spacing, spacing, 2 * spacing, 5 * spacing, 3000))
        if self.pool["version"] >= 3 and self.chance(0.3):
            time = anchor.time + 1  # a harder target, which leaves room for easing
        most, bits = 0, anchor.bits_on(prev)
        while grain_target(self.world.pool, bits, most + 1):
            most += 1
        numbers = min(time, TIME_MAX), bits, pick((0, 0, 0, most))
        tag, member = self.random.randbytes(16), self.random.randrange(len(self.scripts))
        who = tag, self.scripts[member], H("shoal/body", body), *self.any_aux(member)
        info = Info(anchor.id, anchor.height + 1, *numbers, *who, committed_id(self.world.pool))
        return info if self.chance(0.96) else self.spoil(info, anchor, most)

    def any_aux(self, member: int) -> tuple[bytes, bytes]:
        """The fields aux and aux_script of a member, who changes the latter at times."""
        if self.pool["version"] == 1:
            return AUX_MAGIC + self.random.randbytes(40) if self.chance(0.1) else b"", b""
        return b"", self.aux_scripts[member] if self.chance(0.9) else self.any_aux_script()

    def spoil(self, info: Info, anchor: Link, shift_max: int) -> Info:
        harder = compact(max(expand(info.link_bits) - 1, 1))
        other = self.world.id_of(self.recent(self.shares)) if self.shares else ZEROS
        faults: list[tuple[str, Any]] = [("link_height", info.link_height + n) for n in (-1, 1)]
        faults += [("time", time) for time in (anchor.time, 0, TIME_MAX)]
        faults += [("grain_shift", shift) for shift in (shift_max + 1, 255)]
        faults += [("anchor", identity) for identity in (ZEROS, other)]
        faults += [("body_root", ZEROS), ("link_bits", harder), ("link_bits", anchor.child_bits)]
        if not has_segwit(self.pool):
            faults += [("payout_script", any_script(self.random, [form])) for form in SCRIPT_FORMS]
        faults += [("pool_id", identity) for identity in (b"", ZEROS, self.world.pool_id)]
        return info._replace(**dict([self.random.choice(faults)]))

    def any_work(self, info: Info) -> tuple[int, int]:
        """Proof-of-work bounds for a link, for a grain only, or for neither."""
        link = expand(info.link_bits)
        grain = grain_target(self.world.pool, info.link_bits, info.grain_shift) or link
        if self.chance(0.6) or grain == link:
            return -1, link
        return (link, grain) if self.chance(0.95) else (grain, LIMIT)

    def any_aux_work(self) -> AuxWork | None:
        """None without an auxiliary chain; sometimes with a value out of range."""
        if self.world.aux_chain is None:
            return None
        reward = self.world.aux_chain.reward
        aux_work = any_aux_work(self.random, reward)
        wrong = self.random.choice((0, reward - 1, 2**53 + 1, 2**64 - 1))
        return aux_work._replace(value=wrong) if self.chance(0.02) else aux_work

    def mine(self, anchor: Link, prev: Header, info: Info) -> Share:
        random, pick, pool = self.random, self.random.choice, self.world.pool
        value = prev.child_subsidy(pool["chain"]) + pick((0, 0, 1, 12345, 10**8))
        if self.chance(0.02):
            value = pick((value // 2, 2**53, 2**53 + 1, 2**64 - 1))
        branch = any_hashes(random, 0, 0, 1, 16)
        extranonce, witness = random.randbytes(12), pick((b"", random.randbytes(32)))
        if not has_segwit(pool) and self.chance(0.96):
            witness = b""
        is_early = pool["version"] >= 2 and self.chance(0.5)
        share = Share(b"", value, extranonce, witness, branch, info, is_early, self.any_aux_work())
        payers = [anchor if self.chance(0.98) else pick(self.links) for _ in range(2)]
        own = self.world.payout_lists(payers[0], prev, share)[0]
        aux = self.world.payout_lists(payers[1], prev, share)[1]
        root = share_root(prev, own, aux, share)
        first, last = prev.median_time + 1, info.time + 7200
        time = min(pick([first] * 30 + [first - 1, first + 600, last, last + 1]), TIME_MAX)
        bits = required_bits(pool, prev, time) ^ self.chance(0.01)
        header = u(4, 2**29) + prev.id + root + u(4, time) + u(4, bits) + u(4, 0)
        return share._replace(header=self.grind(header, *self.any_work(info)))

    def make_share(self) -> None:
        anchor = self.any_anchor()
        body, prev = self.any_body(anchor), self.any_prev(anchor)
        share = self.mine(anchor, prev, self.any_info(anchor, prev, body))
        is_given, data = self.chance(0.9), write_share(self.pool, share)
        self.give(data, body if is_given else None)
        if not is_given and self.chance(0.5):
            self.give(self.random.choice((None, data + b"\0")), body)

    def make_copy(self) -> None:
        """Alters a share without changing its id."""
        pick = self.random.choice
        share = self.world.share(pick(self.grains).id).share
        other, script = self.world.id_of(pick(self.shares)), pick(self.scripts)
        infos: list[tuple[str, Any]] = [("anchor", pick(self.links).id)]
        infos += [("anchor", other), ("anchor", ZEROS)]
        infos += [("time", share.info.time ^ 1), ("payout_script", script), ("body_root", ZEROS)]
        altered: list[tuple[str, Any]] = []
        altered += [("info", share.info._replace(**dict([change]))) for change in infos]
        altered += [("coinbase_value", share.coinbase_value ^ 1), ("extranonce", bytes(12))]
        altered += [("merkle_branch", branch) for branch in (share.merkle_branch[1:], [ZEROS])]
        altered += [("witness", b"" if share.witness else ZEROS)]
        if self.pool["version"] >= 2:
            altered += [("is_early", not share.is_early)]
        if share.aux_work:
            altered += self.altered_aux(share.aux_work, share.info)
        copy = write_share(self.pool, share._replace(**dict([pick(altered)])))
        if self.pool["version"] >= 2 and self.chance(0.1):
            copy = copy[:1] + u(1, copy[1] ^ 4) + copy[2:]  # an unknown flag
        self.give(copy, pick((None, EMPTY_BODY)))

    def altered_aux(self, work: AuxWork, info: Info) -> list[tuple[str, Any]]:
        """Changes to the auxiliary fields of a share."""
        changes = [(key, getattr(work, key) ^ 1) for key in ("version", "time", "bits", "height")]
        changes += [("value", work.value ^ 1), ("value", 0), ("value", 2**64 - 1), ("prev", ZEROS)]
        changes += [("branch", branch) for branch in (work.branch[1:], work.branch[:13] + [ZEROS])]
        altered = [("aux_work", work._replace(**dict([change]))) for change in changes]
        scripts = [script for script in self.aux_scripts + [b""] if script != info.aux_script]
        return altered + [("info", info._replace(aux_script=script)) for script in scripts]

    def give(self, data: bytes | None, body: bytes | None) -> None:
        """A share, with or without its body, or a body alone."""
        self.objects.append({"body": None if body is None else body.hex()})
        if body is not None:
            self.world.add_body(body)
        if data is not None:
            self.objects[-1]["share"] = data.hex()
            self.shares.append(data)
            self.world.add_share(data)
        self.settle()
        if data is None:
            return
        header = header_of(self.pool, data)
        is_block = pow_value(self.pool["chain"], header) <= expand(number(header[72:76]))
        if is_block and self.chance(0.1):
            self.give_header(header)

    def settle(self) -> None:
        """Records objects that became valid."""
        self.world.settle()
        grains = {grain.id for grain in self.grains}
        for data in self.shares:
            valid, link = self.world.shares[data], self.world.links[self.world.id_of(data)]
            if not isinstance(valid, Fault) and valid.id not in grains:
                self.grains.append(valid)
            if isinstance(link, Link) and link.id not in self.camps:
                camp = self.camps[link.anchor.id] if link.anchor else None
                self.camps[link.id] = self.random.choice((0, 1)) if camp is None else camp
                self.links.append(link)

    def play(self, steps: int) -> None:
        asleep, sleepiness = 0, 0.05 if self.pool["version"] >= 3 else 0.02
        for _ in range(steps):
            asleep = 6 if self.chance(sleepiness) else max(asleep - 1, 0)
            if asleep or self.chance(0.45):
                for _ in range(self.headers[-1].child_k):
                    self.make_header()
            elif self.grains and self.chance(0.06):
                self.make_copy()
            else:
                self.make_share()


def make_chain(random: Random, version: int) -> Fields:
    scene = Scene(random, version)
    scene.play(random.choice((10, 40, 80, 120)))
    count = len(scene.objects)
    orders = [list(range(count)), list(range(count))[::-1]]
    orders += [random.sample(range(count), count) for _ in range(3)]
    partial = [random.sample(range(count), random.randint(1, count)) for _ in range(2)]
    parts = [{"order": order} for order in partial]
    return {"pool": scene.pool, "objects": scene.objects, "orders": orders, "partial": parts}
