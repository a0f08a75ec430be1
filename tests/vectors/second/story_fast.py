"""Random stories across the change of Bitcoin Cash to fast blocks."""

from collections.abc import Iterator
from random import Random

import story_v3
from basics import Fields, u
from coin import FAST_TIME
from story import ANCHOR, Story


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
