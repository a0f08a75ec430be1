"""Share-chains told step by step. Each is a case about few rules; those here have version 2."""

from collections.abc import Iterable
from random import Random
from typing import Any

from basics import Fields, H, Outputs, expand, sha256, sha256d, u
from chain import Link, Valid, World, grain_target
from coin import has_segwit, pow_value, required_bits
from judge import judge_chain
from judge_objects import pool_of
from objects import (
    AuxWork,
    Info,
    Share,
    aux_commitment,
    committed_id,
    share_root,
    write_aux_coinbase,
    write_aux_header,
    write_coinbase,
    write_hashes,
    write_share,
)
from pieces import AUX_FORMS
from skeleton import make_skeleton, write_skeleton

REWARD, VALUE_MAX, U32_MAX = 10**12, 2**53, 2**32 - 1
ANCHOR = u(4, 1) + bytes(64) + u(4, 1296688602) + u(4, 0x207FFFFF) + u(4, 2)
POOL: Fields = {
    "version": 2,
    "name": "story",
    "chain": "devchain-scrypt",
    "link_spacing": 30,
    "half_life": 600,
    "easiest_bits": "2000ffff",
    "grains_per_link": 16,
    "body_grains_max": 100,
    "horizon": 30,
    "inclusion_fee_bp": 1000,
    "window_multiple": 10**9,
    "window_blocks": 1008,
    "outputs": 7,
    "min_payout": "50000",
    "genesis_time": 1700000000,
    "anchor_height": 0,
    "anchor_prev_time": 0,
    "anchor_header": ANCHOR.hex(),
    "aux_chain": "devchain-aux",
}


def aux_script(member: int) -> bytes:
    start, end, size = AUX_FORMS[member % 2]
    return start + sha256(f"aux {member}".encode())[:size] + end


def with_script(share: Share, script: bytes) -> Share:
    return share._replace(info=share.info._replace(aux_script=script))


def work_of(share: Share) -> AuxWork:
    """For stories with an auxiliary chain."""
    assert share.aux_work
    return share.aux_work


def with_aux(share: Share, **fields: Any) -> Share:
    return share._replace(aux_work=work_of(share)._replace(**fields))


class Story:
    def __init__(self, name: str, **rules: int | str) -> None:
        self.name, self.random = name, Random(name)
        self.pace = 30  # seconds from an anchor to its shares
        self.objects: list[Fields] = []
        self.pool: Fields = POOL | rules
        self.world = World(pool_of(self.pool))
        self.block, self.link = self.world.headers.anchor, self.world.tip()  # the last ones

    def grind(self, header: bytes, above: int, most: int) -> bytes:
        """The header with a nonce whose proof of work is between two bounds."""
        while not above < pow_value(self.pool["chain"], header) <= most:
            header = header[:76] + self.random.randbytes(4)
        return header

    def add_blocks(self, count: int, spacing: int = 60) -> None:
        for _ in range(count):
            parent, time = self.block, self.block.time + spacing
            bits, root = required_bits(self.world.pool, parent, time), self.random.randbytes(32)
            raw = u(4, 2**29) + parent.id + root + u(4, time) + u(4, bits) + bytes(4)
            raw = self.grind(raw, -1, expand(bits))
            self.objects.append({"header": raw.hex(), "note": f"block {parent.height + 1}"})
            self.world.headers.add(raw)
            self.block = self.world.prev(sha256d(raw))

    def draft(
        self,
        member: int,
        grains: Iterable[Share] = (),
        anchor: Link | None = None,
        shift: int = 0,
    ) -> Share:
        """A share without a header, on the last link by default, that includes other shares."""
        random, anchor = self.random, anchor or self.link
        body = write_hashes(sorted(sha256d(grain.header) for grain in grains))
        self.world.add_body(body)
        numbers = anchor.height + 1, anchor.time + self.pace, anchor.bits_on(self.block), shift
        tag, script = random.randbytes(16), b"\0\x14" + sha256(f"{member}".encode())[:20]
        script = script if has_segwit(self.pool) else aux_script(member)
        texts = tag, script, H("shoal/body", body), b"", aux_script(member)
        prev, time, is_early = random.randbytes(32), random.getrandbits(32), random.random() < 0.5
        aux_work = AuxWork(0x620104, prev, time, 0x1A01FFFF, 5900000, REWARD, [])
        info, extranonce = Info(anchor.id, *numbers, *texts), random.randbytes(12)
        info = info._replace(pool_id=committed_id(self.world.pool))
        share = Share(b"", 50 * 10**8, extranonce, b"", [], info, is_early, aux_work)
        return share if self.world.aux_chain else with_script(share, b"")._replace(aux_work=None)

    def lists(self, share: Share) -> tuple[Outputs, Outputs]:
        return self.world.payout_lists(self.world.links[share.info.anchor], self.block, share)

    def add(self, note: str, share: Share, is_link: bool = True) -> Share:
        """Mines a draft on the last block and adds it. Returns it with its header."""
        return self.give(note, self.mine(share, self.header(share), is_link))

    def header(self, share: Share, payouts: Outputs | None = None) -> bytes:
        """A header for a draft on the last block. `payouts` replaces the right list."""
        prev, (right, aux) = self.block, self.lists(share)
        root, time = share_root(prev, payouts or right, aux, share), prev.time + 60
        bits = required_bits(self.world.pool, prev, time)
        return u(4, 2**29) + prev.id + root + u(4, time) + u(4, bits) + bytes(4)

    def mine(self, share: Share, header: bytes, is_link: bool) -> Share:
        link = expand(share.info.link_bits)
        grain = grain_target(self.world.pool, share.info.link_bits, share.info.grain_shift)
        bounds = (-1, link) if is_link else (link, grain or link)
        return share._replace(header=self.grind(header, *bounds))

    def give(self, note: str, share: Share) -> Share:
        data, body = write_share(self.pool, share), self.world.bodies[share.info.body_root]
        self.objects.append({"share": data.hex(), "body": body.hex(), "note": note})
        self.world.add_share(data)
        self.world.settle()
        link = self.world.links[sha256d(share.header)]
        self.link = link if isinstance(link, Link) else self.link
        return share

    def skeleton(self, valid: Valid) -> bytes:
        share, height = valid.share, valid.prev.height + 1
        aux = b""
        if share.aux_work:
            aux = aux_commitment(write_aux_header(share.aux_work, valid.aux_payouts))
        coinbase = write_coinbase(height, valid.payouts, share, aux, valid.prev.has_fast_children)
        made = make_skeleton(share.header, share.merkle_branch, share.info, coinbase)
        return write_skeleton(self.pool, made)

    def proof(self, first: int = 1) -> Fields:
        """The inputs of a case of skeletons, from this height to the last link."""
        links = [link for link in self.link.ancestors() if link.height >= first][::-1]
        return {
            "kind": "follow",
            "pool": self.pool,
            "headers": [thing["header"] for thing in self.objects if "header" in thing],
            "skeletons": [self.skeleton(self.world.share(link.id)).hex() for link in links],
        }

    def case(self) -> Fields:
        order = list(range(len(self.objects)))
        orders = [order, order[::-1], self.random.sample(order, len(order))]
        case = {"name": self.name, "pool": self.pool, "objects": self.objects, "orders": orders}
        return case | {"expect": judge_chain(case)}


def tell_values() -> Story:
    story = Story("5 aux_value at both ends of its range and beyond them, and in links")
    first = story.link
    for value in (REWARD - 1, REWARD, VALUE_MAX, VALUE_MAX + 1, 2**64 - 1):
        grain = with_aux(story.draft(1, anchor=first), value=value)
        grain = story.add(f"aux_value {value}", grain, is_link=False)
        story.add("link that includes it", story.draft(2, [grain], first))
    return story


def tell_heights() -> Story:
    story = Story("3 pushes of aux_height")
    grains = []
    for height in (0, 1, 16, 17, 127, 128, 32767, 32768, 2**31 - 1, 2**31, U32_MAX):
        grain = with_aux(story.draft(height), height=height)
        grains.append(story.add(f"aux_height {height}", grain, is_link=False))
    story.add("link that includes them", story.draft(0, grains))
    return story


def twins(txid: bytes, count: int) -> list[bytes]:
    """A branch in which every hash equals its sibling."""
    branch = []
    for _ in range(count):
        branch.append(txid)
        txid = sha256d(txid + txid)
    return branch


def tell_branches() -> Story:
    story = Story("3 aux_branch with hashes that equal their siblings")
    for count in (0, 1, 14):
        share = story.draft(count)
        coinbase = write_aux_coinbase(work_of(share), story.lists(share)[1])
        share = with_aux(share, branch=twins(sha256d(coinbase), count))
        story.add(f"branch of {count}", share)
    return story


def tell_fees() -> Story:
    """Three grains, of which two have an aux_script, in links with and without one."""
    story = Story("7 fees between shares with and without an aux_script")
    first = story.link
    grains = [story.draft(1), story.draft(2), with_script(story.draft(3), b"")]
    grains = [story.add(f"grain {i}", grain, is_link=False) for i, grain in enumerate(grains)]
    for script in (aux_script(1), aux_script(9), b""):
        share = with_script(story.draft(4, grains, first), script)
        story.add(f"link with aux_script '{script.hex()}'", share)
    return story


def tell_old_prevs() -> Story:
    """The tip of a link comes from its prev or from its anchor."""
    story = Story("7 grains on a prev 5, 6 and 7 blocks behind the tip")
    grains = {0: story.add("grain on the anchor header", story.draft(0), is_link=False)}
    for height in (1, 2, 3):
        story.add_blocks(1)
        grains[height] = story.add(f"grain on block {height}", story.draft(height), is_link=False)
    story.add("link at tip 3 includes the grain 3 behind", story.draft(4, [grains[0]]))
    first = story.link
    for height in (6, 7, 8):
        story.add_blocks(height - story.block.height)
        share = story.draft(5, [grains[1]], first)
        story.add(f"link on block {height} includes the grain on block 1", share)
    story.add("tip of the anchor: grains 6 and 5 behind", story.draft(6, [grains[2], grains[3]]))
    for count in (5, 1):
        story.add_blocks(count)
        story.add(f"link on block {story.block.height}", story.draft(7))
    return story


def tell_detached() -> Story:
    story = Story("8 detached links with and without an aux_script, and what they include")
    story.add("link 1", story.draft(1))
    first = story.link
    old = story.add("grain on the anchor header", story.draft(2), is_link=False)
    story.add_blocks(5)
    recent = story.add("grain, 5 blocks over the tip", story.draft(3), is_link=False)
    story.add_blocks(1)
    lost = story.add("detached grain", story.draft(3), is_link=False)
    for script in (aux_script(4), b""):
        share = with_script(story.draft(4, [old, recent], first), script)
        story.add(f"detached link with aux_script '{script.hex()}'", share)
    story.add("link that includes a detached grain", story.draft(5, [lost]))
    for _ in range(2):
        story.add_blocks(3)
        story.add(f"link on block {story.block.height}", story.draft(5))
    return story


def tell_copies() -> Story:
    """Each copy has the id and the body of the link, and one other field."""
    story = Story("2 copies of a link with other auxiliary fields")
    link = story.add("link", with_aux(story.draft(1), branch=[bytes(32)]))
    work = work_of(link)
    numbers = "version", "time", "bits", "height", "value"
    changes = {key: getattr(work, key) ^ 1 for key in numbers}
    changes |= {"prev": bytes(32), "branch": []}
    for key, value in changes.items():
        story.give(f"copy with another {key}", with_aux(link, **{key: value}))
    story.give("copy without its aux_script", with_script(link, b""))
    story.give("copy with the extranonce elsewhere", link._replace(is_early=not link.is_early))
    story.add("link on it", story.draft(2))
    return story


def tell_window() -> Story:
    """Each window has two links, of which two, one or none have an aux_script."""
    story = Story("8 a window that ends by the weights of payout scripts", window_multiple=10000)
    for member, script in enumerate((aux_script(1), aux_script(2), b"", b"", b"")):
        story.add_blocks(1)
        share = with_script(story.draft(member), script)
        story.add(f"link with aux_script '{script.hex()}'", share)
    last = story.link
    story.add_blocks(2)
    for _ in range(3):
        story.add_blocks(1)
        story.add(f"link on block {story.block.height}", story.draft(5, anchor=last))
    return story


def tell_draws() -> Story:
    """One miner with nearly all the work, and twelve small ones for whom a few outputs remain."""
    story = Story("8 auxiliary outputs drawn among small miners", grains_per_link=1000)
    grains = [story.add("small", story.draft(i), is_link=False) for i in range(1, 13)]
    story.add("link that includes them", story.draft(0, grains, shift=7))
    for _ in range(5):
        story.add("large", story.draft(0, shift=7))
    story.add_blocks(5)
    story.add("link on block 5", story.draft(0))
    last = story.link
    for _ in range(2):
        story.add_blocks(1)
        share = story.draft(0, anchor=last)
        story.add(f"link on block {story.block.height}: a draw", share)
    return story


STORIES = (
    tell_values,
    tell_heights,
    tell_branches,
    tell_fees,
    tell_old_prevs,
    tell_detached,
    tell_copies,
    tell_window,
    tell_draws,
)
