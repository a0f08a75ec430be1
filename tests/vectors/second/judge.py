"""Computes the expected results of cases: here of chain.json and payout.json."""

from collections import Counter
from collections.abc import Callable, Iterable
from typing import Any

import judge_objects
from basics import Fields, Outputs, Refused, Weights, number, sha256, sha256d
from chain import Fault, Link, World, is_detached
from coin import AUX_CHAINS
from judge_objects import hexbits, pool_of
from objects import flags_of, write_outputs
from payout import Rules, payout


# chain.json


def world_of(case: Fields, order: Iterable[int]) -> World:
    world = World(pool_of(case["pool"]))
    for thing in (case["objects"][i] for i in order):
        if "header" in thing:
            world.headers.add(bytes.fromhex(thing["header"]))
        if "share" in thing:
            world.add_share(bytes.fromhex(thing["share"]))
        if thing.get("body") is not None:
            world.add_body(bytes.fromhex(thing["body"]))
    world.settle()
    return world


def judge_chain(case: Fields, order: Iterable[int] | None = None) -> Fields:
    """Uses the order only to determine which objects exist."""
    order = range(len(case["objects"])) if order is None else order
    world = world_of(case, order)
    tip = world.tip()
    return {
        "tip": tip.id.hex(),
        "tip_height": tip.height,
        "objects": [judge_object(world, case["objects"][i]) for i in order],
        "links": [judge_link(world, link) for link in world.valid_links()[1:]],
    }


def judge_object(world: World, thing: Fields) -> Fields:
    if "share" in thing:
        share, link = world.words(bytes.fromhex(thing["share"]))
        return {"share": share, "link": link}
    if "header" not in thing:
        return {}
    try:
        header = world.headers.find(sha256d(bytes.fromhex(thing["header"])))
        return {"header": "valid" if header else "unknown"}
    except Refused:
        return {"header": "invalid"}


def judge_link(world: World, link: Link) -> Fields:
    share = world.share(link.id)
    epoch = share.anchor.epoch(share.prev.level)
    described = {
        "id": link.id.hex(),
        "height": link.height,
        "link_bits": hexbits(link.bits),
        "cum_work": str(link.work),
        "weight": str(share.weight),
        "detached": is_detached(share.anchor, share.prev),
        "tip": link.tip.id.hex(),
        "tip_height": link.tip.height,
        "epoch": {"link": epoch.id.hex(), "height": epoch.height} | describe_window(epoch),
        "window": describe_window(link),
        "payout_count": len(share.payouts),
        "payout_sha256": sha256(write_outputs(share.payouts)).hex(),
        "credits": describe_credits(link.credits),
    }
    if world.pool["version"] >= 2:
        described["flags"] = flags_of(share.share)
    if world.aux_chain:
        described |= {
            "aux_credits": describe_credits(link.aux_credits),
            "aux_sum": str(epoch.window.aux_weights.total()),
            "aux_payout_count": len(share.aux_payouts),
            "aux_payout_sha256": sha256(write_outputs(share.aux_payouts)).hex(),
        }
    return described


def describe_credits(credits: Weights) -> list[str]:
    return sorted(f"{script.hex()}:{weight}" for script, weight in credits.items() if weight)


def describe_window(link: Link) -> Fields:
    return {"sum": str(link.window.weights.total()), "links": link.window.links}


# payout.json


def recipe_weight(recipe: Fields, i: int) -> int:
    base = int(recipe["base"])
    if recipe["kind"] == "hash":
        drawn = sha256(f"w{recipe['salt']}{i}".encode())[:8]
        return 1 + (number(drawn) * base >> 64)
    return {
        "equal": base,
        "zipf": base // (i + 1),
        "giant": 1 + i % 7 if i else base,
        "giants": base // (i + 1) if i < 5 else 1 + i % 7,
        "linear": base * (i + 1),
        "halving": base >> i % 64,
        "steps": base * (1 + i // 10),
    }[recipe["kind"]]


def weights_of(case: Fields) -> Counter[bytes]:
    """The sum of weights per script."""
    weights: Counter[bytes] = Counter()
    if "recipe" in case:
        recipe = case["recipe"]
        for i in range(recipe["n"]):
            script = sha256(f"{recipe['salt']}{i}".encode())[:20]
            weights[b"\0\x14" + script] = recipe_weight(recipe, i)
        return weights
    for entry in case["credits"] if "credits" in case else case["weights"]:
        text, _, weight = entry.partition(":")
        weights[bytes.fromhex(text)] += int(weight)
    return weights


def judge_payout(case: Fields) -> Fields:
    weights, salt = weights_of(case), bytes.fromhex(case["pool_id"] + case["prev"])
    if "aux_value" in case:
        return judge_aux_payout(case, weights, salt)
    rules = Rules(case["K"], int(case["min_payout"]), int(case["R0"]))
    own_script = bytes.fromhex(case.get("own_script", ""))
    return describe_payout(*payout(rules, salt, weights, own_script, int(case["R"])))


def judge_aux_payout(case: Fields, weights: Counter[bytes], salt: bytes) -> Fields:
    """Credits without a script take no part."""
    del weights[b""]
    rules = AUX_CHAINS[case["pool"]["aux_chain"]]
    if rules is None:
        raise Refused("no auxiliary chain")
    own_script = bytes.fromhex(case["own_aux_script"])
    paid = Counter() if case["detached"] else weights
    branch, outputs = payout(rules, salt, paid, own_script, int(case["aux_value"]))
    if branch == "empty":
        branch = "own" if own_script else "6a"
    counts = {"scripts": sum(map(bool, weights.values())), "sum": str(weights.total())}
    return describe_payout(branch, outputs) | counts


def describe_payout(branch: str, outputs: Outputs) -> Fields:
    result = {"branch": branch, "count": len(outputs)}
    result["sha256"] = sha256(write_outputs(outputs)).hex()
    if len(outputs) <= 13:
        result["outputs"] = [f"{script.hex()}:{amount}" for script, amount in outputs]
    return result


JUDGES: dict[str, Callable[..., Any]] = judge_objects.JUDGES | {
    "chain": judge_chain,
    "payout": judge_payout,
}


def judge(kind: str, case: Fields, *order: Any) -> Any:
    try:
        return JUDGES[kind](case, *order)
    except (Refused, Fault) as fault:
        return {"refuse": str(fault)}


def is_met(expected: Any, found: Any) -> bool:
    """True if the result has all expected values. Reasons are for people."""
    if isinstance(expected, dict):
        keys = expected.keys() - {"reason"}
        return keys <= found.keys() and all(
            key == "refuse" or is_met(expected[key], found[key]) for key in keys
        )
    if isinstance(expected, list):
        return len(expected) == len(found) and all(map(is_met, expected, found))
    return bool(expected == found)


def agrees(kind: str, case: Fields) -> bool:
    parts = case.get("partial", ())
    return is_met(case["expect"], judge(kind, case)) and all(
        is_met(part["expect"], judge(kind, case, part["order"])) for part in parts
    )
