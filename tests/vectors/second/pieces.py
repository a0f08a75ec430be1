"""Random cases about single objects, and the parts of which random share-chains are made, too."""

from random import Random

import skeleton
from basics import Fields, Outputs, compact, sha256d, u
from coin import AUX_CHAINS, FAST_TIME, FAST_TIMES, child_of, make_anchor, paced_bits
from judge_objects import codec_of, describe_aux_work, hexes, pool_of
from objects import (
    AUX_MAGIC,
    AuxWork,
    Info,
    Share,
    aux_commitment,
    committed_id,
    flags_of,
    merkle_root,
    write_aux_coinbase,
    write_aux_header,
    write_coinbase,
    write_info,
    write_share,
)
from pool import pool_id

U32_MAX = 2**32 - 1
ZEROS = bytes(32)
HEIGHTS = (1, 2, 15, 16, 17, 127, 128, 840000, 2**23, 2**31 - 1, 2**31, U32_MAX)
SCRIPT_FORMS = [  # what stands before and behind the hash, and its size
    (b"\x76\xa9\x14", b"\x88\xac", 20),
    (b"\xa9\x14", b"\x87", 20),
    (b"\0\x14", b"", 20),
    (b"\0\x20", b"", 32),
    (b"\x51\x20", b"", 32),
]
AUX_FORMS = SCRIPT_FORMS[:2]


def any_script(random: Random, forms: list[tuple[bytes, bytes, int]]) -> bytes:
    start, end, size = random.choice(forms)
    return start + random.randbytes(size) + end


def any_hashes(random: Random, *counts: int) -> list[bytes]:
    return [random.randbytes(32) for _ in range(random.choice(counts))]


def any_aux_work(random: Random, reward: int) -> AuxWork:
    """As a node without a template has it, or with any values in range."""
    pick, word = random.choice, random.getrandbits(32)
    if random.random() < 0.1:
        return AuxWork(0, ZEROS, 0, 0, 0, reward, [])
    value = reward + pick((0, 1, 12345, 10**9, 2**53 - reward))
    numbers = pick((0x1A01FFFF, 0, word)), pick((0,) + HEIGHTS), value
    branch = any_hashes(random, 0, 0, 1, 3, 14)
    return AuxWork(pick((0x620104, word)), random.randbytes(32), word, *numbers, branch)


def any_codec(random: Random, version: int) -> Fields:
    """The values of a pool on which encoding and commitment depend."""
    aux_chain = random.choice(list(AUX_CHAINS)) if version >= 2 else "none"
    codec: Fields = {"version": version, "aux_chain": aux_chain}
    if version < 3:
        return codec
    codec |= {"name": "piece", "chain": "devchain-scrypt", "easiest_bits": "207fffff"}
    codec |= {"genesis_time": random.getrandbits(32), "anchor_height": 0}
    codec |= {"anchor_header": (bytes(72) + u(4, 0x207FFFFF) + bytes(4)).hex()}
    return codec | {"pool_id": pool_id(pool_of(codec)).hex()}


def describe_codec(pool: Fields) -> Fields:
    return pool if pool["version"] >= 2 else {"version": 1}


def any_info(random: Random, pool: Fields) -> Info:
    bits, words = compact(1 + random.getrandbits(random.randint(1, 255))), random.getrandbits(72)
    numbers = words % 2**32, words >> 40, bits, words >> 32 & 255
    aux = aux_script = b""
    if random.random() < 0.7:
        aux = AUX_MAGIC + random.randbytes(40) if pool["version"] == 1 else b""
        aux_script = any_script(random, AUX_FORMS) if AUX_CHAINS[pool["aux_chain"]] else b""
    ids, script = any_hashes(random, 2), any_script(random, SCRIPT_FORMS)
    last = aux, aux_script, committed_id(codec_of({"pool": pool}))
    return Info(ids[0], *numbers, random.randbytes(16), script, ids[1], *last)


def any_share(random: Random, pool: Fields) -> Share:
    """A share that decodes, with a random header."""
    row, witness = AUX_CHAINS[pool["aux_chain"]], random.choice((b"", random.randbytes(32)))
    return Share(
        header=random.randbytes(80),
        coinbase_value=random.getrandbits(random.choice((33, 64))),
        extranonce=random.randbytes(12),
        witness=witness,
        merkle_branch=any_hashes(random, 0, 1, 2, 16),
        info=any_info(random, pool),
        is_early=pool["version"] >= 2 and random.random() < 0.5,
        aux_work=any_aux_work(random, row.reward) if row else None,
    )


def damage(random: Random, data: bytes) -> bytes:
    at, value = random.randrange(len(data)), random.choice((0, 1, 2, 14, 15, 16, 17, 253, 255))
    return random.choice(
        (
            data[:at],
            data + data[:1],
            data[:at] + data[at + 1 :],
            data[:at] + u(1, value) + data[at + 1 :],
            data[:2] + u(1, value) + data[3:],
        )
    )


def make_share_codec(random: Random, version: int) -> Fields:
    """A share, often damaged, and sometimes in another pool."""
    pool = any_codec(random, version)
    data = write_share(pool, any_share(random, pool))
    if random.random() < 0.5:
        data = damage(random, data)
    if version >= 2 and random.random() < 0.2:
        pool = any_codec(random, random.randint(1, 3))
    return {"kind": "share", "pool": describe_codec(pool), "hex": data.hex()}


def any_outputs(random: Random, forms: list[tuple[bytes, bytes, int]]) -> Outputs:
    count = random.choice((1, 1, 2, 5, 30))
    return [(any_script(random, forms), random.getrandbits(50)) for _ in range(count)]


def describe_outputs(outputs: Outputs) -> list[Fields]:
    return [{"script": script.hex(), "amount": str(amount)} for script, amount in outputs]


def describe_parts(pool: Fields, share: Share, height: int, outputs: Outputs, aux: bytes) -> Fields:
    """What the coinbase of a share is made of, as in coinbase.json."""
    parts: Fields = {
        "height": height,
        "extranonce": share.extranonce.hex(),
        "outputs": describe_outputs(outputs),
        "witness_commitment": share.witness.hex() or None,
        "aux": aux.hex(),
    }
    return parts if pool["version"] == 1 else {"flags": flags_of(share)} | parts


def make_coinbase(random: Random, version: int) -> Fields:
    """The coinbase of either chain, or a block of the auxiliary one."""
    pool = any_codec(random, version)
    share, height = any_share(random, pool), random.choice(HEIGHTS)
    outputs, aux = any_outputs(random, SCRIPT_FORMS), share.info.aux
    case: Fields = {"merkle_branch": hexes(share.merkle_branch)}
    if share.aux_work:
        aux_outputs = any_outputs(random, AUX_FORMS)
        header = write_aux_header(share.aux_work, aux_outputs)
        aux = aux_commitment(header)
        kind = random.choice(("parent", "aux", "aux_block"))
        if kind == "aux":
            work = describe_aux_work(share.aux_work)
            return {"kind": kind, "aux_work": work, "outputs": describe_outputs(aux_outputs)}
        if kind == "aux_block":
            coinbases = {
                "aux_coinbase": write_aux_coinbase(share.aux_work, aux_outputs).hex(),
                "coinbase": write_coinbase(height, outputs, share, aux).hex(),
            }
            headers = {"aux_header": header.hex(), "header": share.header.hex()}
            return {"kind": kind} | headers | coinbases | case
    case |= describe_parts(pool, share, height, outputs, aux)
    case["share_info"] = write_info(share.info).hex()
    if version >= 3:
        case["pool"] = pool
    return case if version == 1 else {"kind": "parent"} | case


def make_fast_header_bits(random: Random) -> Fields:
    """Headers with unordered times around T, up to two years off their schedule."""
    height, count = 2016 * random.randint(490, 550), random.randint(15, 60)
    heights = [str(height + i) for i in range(1, count + 1)]
    times = [FAST_TIME + 60 * (i - 20 + random.randint(0, 4)) for i in range(count)]
    anchor = {"anchor_height": height, "anchor_time": FAST_TIME - 10**5, "anchor_bits": "1804dafe"}
    line = {"anchor_prev_time": 0, "spacing": 600, "n": count, "times": dict(zip(heights, times))}
    asked = {"ask_times": times[-1:], "expect": {"bits": dict.fromkeys(heights)}}
    case = {"kind": "headers", "chain": "bitcoincash"} | anchor | line | asked
    return case | {"given_bits": draw_other_rule(random, case)}


def make_chipnet_header_bits(random: Random) -> Fields:
    """Headers around T and around a multiple of 2016, many of them at the mark of easy blocks."""
    height, count = 2016 * 165 - random.randint(0, 50), random.randint(15, 60)
    start = time = FAST_TIMES["chipnet"] - random.randint(0, 12000)
    times = {}
    for i in range(1, count + 1):
        time += random.choice((-20, 1, 60, 120, 121, 600, 1200, 1201))
        times[str(height + i)] = time
    bits = random.choice(("1d00ffff", "1a21bfde"))
    anchor = {"anchor_height": height, "anchor_time": start, "anchor_bits": bits}
    line = {"anchor_prev_time": 0, "spacing": 600, "n": count, "times": times}
    asked = {"ask_times": [time + late for late in (120, 121, 1200, 1201)]}
    case: Fields = {"kind": "headers", "chain": "chipnet"} | anchor | line | asked
    case["expect"] = {"bits": dict.fromkeys(times)}
    return case | {"given_bits": draw_other_rule(random, case)}


def draw_other_rule(random: Random, case: Fields) -> dict[str, str]:
    """Often the old rule's bits for the child of U; seldom either rule's bits for any header."""
    last = make_anchor(case | {"version": 3}, b"", case["anchor_time"], 0x1804DAFE)
    given = {}
    for height, time in case["times"].items():
        bits = paced_bits(case["chain"], last, last.child_k, time)
        if random.random() < (0.5 if last.k < last.child_k else 0.01):
            bits = paced_bits(case["chain"], last, 11 - last.child_k, time)
            given[height] = f"{bits:08x}"
        child = child_of(case, last, b"", time, bits)
        if child is None:
            break
        last = child
    return given


def make_header_bits(random: Random, version: int) -> Fields:
    """ASERT after a header that is seconds to decades off its schedule. No version changes it."""
    if random.random() < 0.6:
        return random.choice((make_fast_header_bits, make_chipnet_header_bits))(random)
    height = 2016 * random.randint(329, random.choice((600, 2000, 2**20)))
    late = random.choice((1, -1)) * random.getrandbits(random.randint(1, 31))
    time = min(max(1605447844 + 600 * (height - 661646) + late, 0), U32_MAX)
    anchor = {"anchor_height": height, "anchor_time": time, "anchor_bits": "1804dafe"}
    line = {"anchor_prev_time": 0, "spacing": 600, "n": 0, "times": {}, "ask_times": [time]}
    return {"kind": "headers", "chain": "bitcoincash", "expect": {"bits": {}}} | anchor | line


def make_skeleton(random: Random, version: int) -> Fields:
    """A skeleton to encode, or to read, then often damaged."""
    pool = any_codec(random, version)
    share, height = any_share(random, pool), random.choice(HEIGHTS)
    outputs = any_outputs(random, SCRIPT_FORMS)
    aux = AUX_MAGIC + random.randbytes(40) if share.aux_work else share.info.aux
    coinbase, branch = write_coinbase(height, outputs, share, aux), share.merkle_branch
    root = merkle_root(sha256d(coinbase), branch)
    header = share.header[:36] + root + share.header[68:]
    if random.random() < 0.3:
        return {
            "kind": "encode",
            "pool": describe_codec(pool),
            "header": header.hex(),
            "merkle_branch": hexes(branch),
            "share_info": write_info(share.info).hex(),
            "coinbase": None,
            "coinbase_parts": describe_parts(pool, share, height, outputs, aux),
        }
    made = skeleton.make_skeleton(header, branch, share.info, coinbase)
    data = skeleton.write_skeleton(pool, made)
    if random.random() < 0.5:
        data = damage(random, data)
    if version >= 3 and random.random() < 0.2:
        pool = any_codec(random, version)
    return {"kind": "read", "pool": describe_codec(pool), "hex": data.hex()}
