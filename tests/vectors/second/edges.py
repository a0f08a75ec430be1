"""Cases about single objects of version 2 at the limits of their fields: (name, inputs)."""

from collections.abc import Iterable, Iterator
from random import Random

import pieces
from basics import Fields, sha256d
from judge import judge
from judge_objects import describe_aux_work
from objects import write_aux_coinbase, write_share
from story import POOL, REWARD, U32_MAX, VALUE_MAX, tell_old_prevs, twins

AUX_POOL = {"version": 2, "aux_chain": "devchain-aux"}
PLAIN_POOL = {"version": 2, "aux_chain": "none"}


def pool_cases() -> Iterator[tuple[str, Fields]]:
    required = "version name chain easiest_bits genesis_time anchor_height anchor_header".split()
    lines = [f"{key} = {POOL[key]}" for key in required]
    for line in (
        "aux_chain=dogecoin",
        "aux_chain = 'dogecoin'",
        'aux_chain = "none"',
        "aux_chain = dogecoin-regtest ; for tests",
        "aux_chain = dogecoin, devchain-aux",
        "aux_chain",
        "aux_chain = # dogecoin",
        "aux-chain = dogecoin",
    ):
        yield line, {"kind": "text", "text": "\r\n".join([line, *lines])}
    highest = {
        "outputs": 1000,
        "min_payout": str(10**10),
        "anchor_height": U32_MAX // 2016 * 2016,
    }
    yield "highest values", {"kind": "keys", "pool": POOL | highest}


def share_cases() -> Iterator[tuple[str, Fields]]:
    random = Random("shares")
    for name, pool, *counts in (
        ("smallest", PLAIN_POOL, 0, 0),
        ("largest", AUX_POOL, 16, 14),
        ("largest without an auxiliary chain", PLAIN_POOL, 16, 0),
        ("aux_branch of 15", AUX_POOL, 16, 15),
    ):
        branch, aux_branch = (pieces.any_hashes(random, count) for count in counts)
        share = pieces.any_share(random, pool)._replace(merkle_branch=branch)
        if share.aux_work:
            share = share._replace(aux_work=share.aux_work._replace(branch=aux_branch))
        witness = random.randbytes(32) if branch else b""
        share = share._replace(witness=witness, is_early=bool(branch))
        yield name, {"kind": "share", "pool": pool, "hex": write_share(pool, share).hex()}


def coinbase_cases() -> Iterator[tuple[str, Fields]]:
    random = Random("coinbases")
    twin_counts = {0: 14, 2: 1, 255: 2, 256: 3, 65535: 4, 65536: 13, 2**23 - 1: 0, 2**24: 14}
    for height, count in twin_counts.items():
        work = pieces.any_aux_work(random, REWARD)._replace(height=height, branch=[])
        outputs = pieces.any_outputs(random, pieces.AUX_FORMS)[:2]
        txid = sha256d(write_aux_coinbase(work, outputs))
        work = work._replace(branch=twins(txid, count))
        inputs = {"kind": "aux", "aux_work": describe_aux_work(work)}
        name = f"aux_height {height}, {count} hashes that equal their siblings"
        yield name, inputs | {"outputs": pieces.describe_outputs(outputs)}


def payout_cases() -> Iterator[tuple[str, Fields]]:
    """Around the limits of 400 outputs and of a 500th of the sum, which is min_payout."""
    random = Random("payouts")
    windows = {f"a giant and {n} of a 500th": [(500 - n) * 8] + [8] * n for n in (1, 2, 3)}
    windows |= {f"a giant and {n} below a 500th": [500 * 8] + [7] * n for n in (1, 2, 3, 40)}
    windows |= {
        f"weights of {n} bits": [2**n - 1, 2 ** (n - 9), 1] for n in (55, 56, 200)
    }
    cases: dict[str, Fields] = {
        name: {"credits": describe_credits(random, w)} for name, w in windows.items()
    }
    for count in (399, 400, 401):
        recipe = {"n": count, "salt": "edge", "kind": "equal", "base": "7"}
        cases[f"{count} equal"] = {"recipe": recipe}
    for name, window in cases.items():
        for value in (REWARD, VALUE_MAX):
            share: Fields = {"pool": AUX_POOL, "pool_id": random.randbytes(32).hex()}
            share |= {"prev": random.randbytes(32).hex(), "aux_value": str(value)}
            share |= {"detached": False, "own_aux_script": ""}
            yield f"{name}, aux_value {value}", share | window


def describe_credits(random: Random, weights: Iterable[int]) -> list[str]:
    return [f"{pieces.any_script(random, pieces.AUX_FORMS).hex()}:{w}" for w in weights]


def skeleton_cases() -> Iterator[tuple[str, Fields]]:
    """The smallest and the largest rest, and the links of a story."""
    random, wanted = Random("skeletons"), [(flags, size) for flags in (0, 2) for size in (63, 126)]
    while wanted:
        case = pieces.make_skeleton(random, 2)
        if case["kind"] != "encode" or len(case["coinbase_parts"]["outputs"]) > 5:
            continue
        found = case["coinbase_parts"]["flags"], len(judge("skeleton", case)["rest"]) // 2
        if found in wanted:
            wanted.remove(found)
            yield "flags {}, rest of {}".format(*found), case
    follow = tell_old_prevs().proof()
    yield "links of a story", follow
    yield "links of a story, the last block missing", follow | {"headers": follow["headers"][:-1]}


MAKERS = {
    "pool": pool_cases,
    "share_codec": share_cases,
    "coinbase": coinbase_cases,
    "payout": payout_cases,
    "skeleton": skeleton_cases,
}
