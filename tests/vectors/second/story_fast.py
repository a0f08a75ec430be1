"""Stories across the change of Bitcoin Cash to fast blocks."""

from collections.abc import Iterator
from random import Random

import story_v3
from basics import Fields, compact, expand, u
from chain import is_detached
from coin import FAST_TIME
from story import ANCHOR, VALUE_MAX, Story
from story_v3 import changed


def begin(random: Random, name: str, slow_blocks: int, horizon: int) -> Story:
    """U is `slow_blocks` on a branch with the usual spacing of stories."""
    time = FAST_TIME - 60 * (slow_blocks - 5)
    return story_v3.begin(
        f"{name} {random.random()}",
        chain="bitcoincash-regtest",
        anchor_header=(ANCHOR[:68] + u(4, time) + ANCHOR[72:]).hex(),
        genesis_time=FAST_TIME + 86400,
        horizon=horizon,
        window_blocks=random.randint(1, 6),
    )


def after_activation(name: str) -> Story:
    """The window pays three miners. The last link is on the second fast block of a level."""
    story = begin(Random(0), name, 12, 3)
    story.name = name
    story_v3.harden(story, 1)
    for member in range(7):
        story.add_blocks(2)
        story.add("link", story.draft(member % 3))
    assert story.block.k > 1
    return story


def tell_wrong_payouts() -> Story:
    story = after_activation("8 fast blocks: wrong payouts on the tip, its level and later levels")
    anchor = story.link
    for blocks in (0, 1, 10, 50):
        story.add_blocks(blocks)
        share = story.draft(9, anchor=anchor)
        if not is_detached(anchor, story.block):  # a detached share tries the list before
            (first, a), (second, b), *rest = story.lists(share)[0]
        lists = {
            "pays the window": [(first, a), (second, b), *rest],
            "pays only its miner": [(share.info.payout_script, share.coinbase_value)],
            "moves a satoshi": [(first, a - 1), (second, b + 1), *rest],
            "pays in another order": [(second, b), (first, a), *rest],
        }
        for note, payouts in lists.items():
            for kind in ("grain", "link"):
                mined = story.mine(share, story.header(share, payouts), kind == "link")
                story.give(f"{kind} on block {story.block.height} {note}", mined)
    return story


def tell_wrong_fields() -> Story:
    story = after_activation("5 fast blocks: shares that break one rule, or just keep it")
    anchor, prev, share = story.link, story.block, story.draft(9)
    info, subsidy = share.info, prev.child_subsidy(story.pool["chain"])
    fields = {
        "link_height": (info.link_height - 1, info.link_height + 1),
        "link_bits": (info.link_bits - 1, compact(2 * expand(info.link_bits))),
        "time": (anchor.time, anchor.time + 1),
        "grain_shift": (4, 5),
    }
    for key, values in fields.items():
        for value in values:
            story.add(f"{key} {value}", changed(share, **{key: value}))
    for value in (subsidy - 1, subsidy, VALUE_MAX, VALUE_MAX + 1):
        story.add(f"coinbase_value {value}", share._replace(coinbase_value=value))
    header = story.header(share)
    times = prev.median_time, prev.median_time + 1, info.time + 7200, info.time + 7201
    headers = {f"header_time {time}": header[:68] + u(4, time) + header[72:] for time in times}
    headers["other header_bits"] = header[:72] + u(4, prev.bits - 1) + header[76:]
    for note, other in headers.items():
        story.give(note, story.mine(share, other, is_link=True))
    story.give("too little work", share._replace(header=story.grind(header, 2**255, 2**256)))
    link = story.add("right link", share)
    story.give("copy with another extranonce", link._replace(extranonce=bytes(12)))
    story.give("copy with another branch", link._replace(merkle_branch=[bytes(32)]))
    story.give("copy with another node_tag", changed(link, node_tag=bytes(16)))
    story.block = prev.ancestor(prev.height - 1)
    story.add("stale prev on the level of the tip", share)
    return story


def tell_wrong_bodies() -> Story:
    story = after_activation("7 fast blocks: links that include what they must not")
    fork = story.link
    once, late = (story.add("grain", story.draft(i), is_link=False) for i in (4, 5))
    bad = story.add("invalid grain", changed(story.draft(6), time=fork.time), is_link=False)
    story.add("rule 1: includes it", story.draft(0, [bad]))
    lost = story.add("lost link", story.draft(7))
    side = story.add("grain on it", story.draft(7), is_link=False)
    story.add("rule 2: includes a higher share", story.draft(0, [lost, side], fork))
    link = story.add("link that includes a grain", story.draft(0, [once], fork))
    story.add("rule 3: includes it again", story.draft(0, [once]))
    story.add("rule 3: includes its anchor", story.draft(0, [link]))
    story.add("rule 4: includes a grain without its lost anchor", story.draft(0, [side]))
    story.add("includes both", story.draft(0, [lost, side]))
    story.add("link", story.draft(0))
    anchor = story.link
    story.add("includes a grain at the horizon", story.draft(0, [late]))
    story.add("link", story.draft(0, anchor=anchor))
    story.add("rule 2: includes a grain beyond the horizon", story.draft(0, [late]))
    anchor = story.link
    for blocks in (58, 1):
        story.add_blocks(blocks)
        note = f"grain {story.block.level - anchor.tip.level} levels above the tip"
        grain = story.add(note, story.draft(8, anchor=anchor), is_link=False)
        story.add("rule 1: includes it", story.draft(0, [grain], anchor))
    return story


STORIES = (tell_wrong_payouts, tell_wrong_fields, tell_wrong_bodies)


# Random cases, too large to keep


def any_fork(random: Random) -> Story:
    """Two branches of the coin with different U overtake each other, so the level of the links'
    tips can fall."""
    story = begin(random, "fork across U", 12, 30)
    story_v3.harden(story, 2)
    ends, spacings, side = [story.block] * 2, (60, random.choice((20, 30, 50))), 0
    for member in range(30):
        grain = story.add("grain", story.draft(member + 1), is_link=False)
        side ^= random.random() < 0.3
        behind, story.block = story.block.height - ends[side].height, ends[side]
        counts = (0, 1, 9, 10, 20) if story.block.has_fast_children else (0, 1, 2, 3)
        story.add_blocks(behind + random.choice(counts), spacings[side])
        ends[side] = story.block
        story.add("link", story.draft(member, [grain]))
    return story


def any_proofs(random: Random) -> Iterator[Fields]:
    """The windows above the base begin near U."""
    story = begin(random, "proofs across U", random.randint(12, 20), 2)
    for i in range(155):
        counts = (0, 1, 4, 9, 10, 11, 55) if story.block.has_fast_children else (0, 1, 1, 2)
        story.add_blocks(random.choice(counts) if i > 120 else 0)
        story.pace = random.choice((2, 62, 62, 150))
        story.add("link", story.draft(0))
    return story_v3.proofs_near_base(random, story)
