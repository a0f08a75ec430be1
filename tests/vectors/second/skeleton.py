"""Skeletons of links (protocol section 9), and the SHA-256 states in them."""

import struct
from collections.abc import Sequence
from itertools import takewhile
from typing import NamedTuple

from basics import Fields, Reader, expand, number, require, sha256, sha256d, u, varbytes, work
from chain import Link, World, check, check_header, check_order, check_place
from coin import Header, pow_value
from objects import Info, info_hash, merkle_root, read_hashes, read_info, write_hashes, write_info

END_SIZE = 63  # the SHL1 output and the locktime


class Skeleton(NamedTuple):
    header: bytes
    merkle_branch: list[bytes]
    info: Info
    state: Sequence[int]
    blocks: int
    rest: bytes


def root_bits(value: int, power: int) -> int:
    """The first 32 bits behind the point of the power-th root of a number."""
    scaled, low, high = value << 32 * power, 0, value << 32
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if middle ** power <= scaled else (low, middle)
    return low % 2**32


PRIMES = [n for n in range(2, 312) if all(n % d for d in range(2, n))]
START = [root_bits(prime, 2) for prime in PRIMES[:8]]
ROUNDS = [root_bits(prime, 3) for prime in PRIMES]


def mix(value: int, *turns: int) -> int:
    """The exclusive or of a word rotated to the right; a negative turn is a shift."""
    result = 0
    for turn in turns:
        result ^= value >> abs(turn) | (value << 32 - turn if turn > 0 else 0)
    return result % 2**32


def compress(state: Sequence[int], block: bytes) -> Sequence[int]:
    """The SHA-256 state after one more block of 64 bytes."""
    words = list(struct.unpack(">16I", block))
    for i in range(16, 64):
        early, late = mix(words[i - 15], 7, 18, -3), mix(words[i - 2], 17, 19, -10)
        words.append((words[i - 16] + early + words[i - 7] + late) % 2**32)
    a, b, c, d, e, f, g, h = state
    for constant, word in zip(ROUNDS, words):
        first = h + mix(e, 6, 11, 25) + (e & f ^ ~e & g) + constant + word
        second = mix(a, 2, 13, 22) + (a & b ^ a & c ^ b & c)
        a, b, c, d, e, f, g, h = (first + second) % 2**32, a, b, c, (d + first) % 2**32, e, f, g
    return [(x + y) % 2**32 for x, y in zip(state, (a, b, c, d, e, f, g, h))]


def state_after(state: Sequence[int], data: bytes) -> Sequence[int]:
    for at in range(0, len(data), 64):
        state = compress(state, data[at : at + 64])
    return state


def finish(state: Sequence[int], blocks: int, rest: bytes) -> bytes:
    """The SHA-256 of a message of which a state after some blocks and the rest are known."""
    bits = 8 * (64 * blocks + len(rest))
    padding = b"\x80" + bytes(-(len(rest) + 9) % 64) + bits.to_bytes(8, "big")
    return struct.pack(">8I", *state_after(state, rest + padding))


def make_skeleton(header: bytes, branch: list[bytes], info: Info, coinbase: bytes) -> Skeleton:
    blocks = (len(coinbase) - END_SIZE) // 64
    state = state_after(START, coinbase[: 64 * blocks])
    return Skeleton(header, branch, info, state, blocks, coinbase[64 * blocks :])


def write_skeleton(pool: Fields, skeleton: Skeleton) -> bytes:
    start = u(1, pool["version"]) + skeleton.header + write_hashes(skeleton.merkle_branch)
    state = struct.pack(">8I", *skeleton.state) + u(2, skeleton.blocks)
    return start + write_info(skeleton.info) + state + varbytes(skeleton.rest)


def read_skeleton(pool: Fields, data: bytes) -> Skeleton:
    """A skeleton of the right form that proves its commitment."""
    reader = Reader(data)
    require(reader.u(1) == pool["version"], "version")
    header, branch, info = reader.take(80), read_hashes(reader, 16), read_info(reader, pool)
    state, blocks, rest = struct.unpack(">8I", reader.take(32)), reader.u(2), reader.varbytes()
    reader.end()
    require(blocks >= 1 and END_SIZE <= len(rest) < END_SIZE + 64, "size of rest")
    output = bytes(8) + b"\x32\x6a\x30SHL1" + info_hash(info)
    require(rest[-END_SIZE:].startswith(output), "commitment")
    txid = sha256(finish(state, blocks, rest))
    require(merkle_root(txid, branch) == header[36:68], "merkle root")
    return Skeleton(header, branch, info, state, blocks, rest)


def height_of(skeleton: Skeleton) -> int:
    return number(skeleton.rest[-4:]) + 1


def check_start(pool: Fields, last: Link | None, prev: Header, info: Info) -> None:
    """One of the first two links of a proof that begins above link 1."""
    check(expand(info.link_bits) <= expand(pool["easiest_bits"]), "link_bits")
    if last:
        check_order(last, prev, info)
    else:
        check(info.link_height <= info.time - pool["genesis_time"], "more links than seconds")


def follow(world: World, skeletons: Sequence[Skeleton], is_anywhere: bool) -> Link:
    """The last of these links; the headers are in the world. They begin with link 1, or with any
    link, which then has no anchor."""
    is_cut = is_anywhere and len(skeletons) > 0 and skeletons[0].info.link_height >= 2
    link = None if is_cut else world.tip()
    for i, skeleton in enumerate(skeletons):
        header, info = skeleton.header, skeleton.info
        check(link is None or info.anchor == link.id, "anchor")
        prev = world.prev(header[4:36])
        if link is None or is_cut and i == 1:
            check_start(world.pool, link, prev, info)
            check_header(world.pool, prev, info, header)
        else:
            check_place(world.pool, link, prev, info, header)
        check(height_of(skeleton) == prev.height + 1, "locktime")
        check(pow_value(world.pool["chain"], header) <= expand(info.link_bits), "pow")
        link = Link(world.pool, sha256d(header), link, info, prev)
    assert link
    return link


# History. None stands for a link below the oldest one at hand.


def back(link: Link | None, count: int) -> Link | None:
    for _ in range(count):
        link = link.anchor if link and link.height > 0 else link
    return link


def below(link: Link | None, level: int) -> Link | None:
    ancestors = link.ancestors() if link else ()
    return next((at for at in ancestors if at.tip.level <= level or at.height == 0), None)


def base(last: Link) -> Link | None:
    horizon, blocks = last.pool["horizon"], last.pool["window_blocks"]
    link = back(last, 2 * horizon)
    for depth in (6, blocks + 1, blocks + 1):
        link = link and below(link, link.tip.level - depth)
    return back(link, horizon + 120)


def recent_work(last: Link, cut: int) -> int:
    old = below(last, cut)
    recent = takewhile(lambda link: link is not old, last.ancestors())
    return sum(work(expand(link.bits)) for link in recent)
