"""Cases of version 3: easing, the commitment, the median time, side branches and proofs."""

from collections.abc import Iterator
from random import Random

from basics import Fields, compact, expand, sha256d
from chain import Link
from objects import Share
from skeleton import base
from story import POOL, Story

# Two seconds between links halve the target, which leaves room for easing.
RULES: Fields = {"version": 3, "chain": "devchain", "aux_chain": "none", "easiest_bits": "200fffff"}
RULES |= {"link_spacing": 62, "half_life": 60}


def begin(name: str, **rules: int | str) -> Story:
    story = Story(name, **(RULES | rules))
    story.pace = story.pool["link_spacing"]
    return story


def harden(story: Story, halvings: int) -> None:
    story.pace = 2
    for _ in range(halvings):
        story.add("fast link", story.draft(0))
    story.pace = story.pool["link_spacing"]


def changed(share: Share, **fields: int | bytes) -> Share:
    return share._replace(info=share.info._replace(**fields))  # type: ignore[arg-type]


def tell_easing() -> Story:
    story = begin("4 links 5 to 10 blocks above the tip, with the bits before and after easing")
    harden(story, 3)
    anchor = story.link
    grain = story.add("grain", story.draft(1), is_link=False)
    story.add_blocks(4)
    for _ in range(6):
        story.add_blocks(1)
        share = story.draft(2, [grain], anchor)
        story.add(f"link on block {story.block.height}", share)
        story.add("the same without easing", changed(share, link_bits=anchor.child_bits))
        twice = compact(2 * expand(share.info.link_bits))
        story.add("the same with twice its target", changed(share, link_bits=twice))
        story.add("child of the eased link", story.draft(3))
    return story


def tell_shifts() -> Story:
    story = begin("4 easing lowers the largest grain_shift", easiest_bits="207fffff")
    harden(story, 4)
    anchor = story.link
    for count in (5, 2):
        story.add_blocks(count)
        for shift in range(2, 6):
            note = f"grain_shift {shift} on block {story.block.height}"
            story.add(note, story.draft(1, anchor=anchor, shift=shift))
    return story


def tell_commitments() -> Story:
    name = "3 commitments with the id of the pool, with another one and without one"
    story = begin(name, chain="devchain-scrypt", aux_chain="devchain-aux")
    share = story.draft(1)
    for pool_id in (b"", bytes(32), share.info.pool_id):
        story.add(f"pool_id '{pool_id.hex()}'", changed(share, pool_id=pool_id))
    return story


STORIES = (tell_easing, tell_shifts, tell_commitments)


def pool_cases() -> Iterator[tuple[str, Fields]]:
    for version in (3, 4):
        yield f"version {version}", {"kind": "keys", "pool": POOL | {"version": version}}


def retarget_cases() -> Iterator[tuple[str, Fields]]:
    """The smallest target reaches the largest after 255 doublings."""
    rules = {"link_spacing": 30, "half_life": 600, "a_time": 130, "b_time": 100}
    for bits, easiest in (("01010000", "21008000"), ("1b0404cb", "1d00ffff")):
        for blocks in (-3, 5, 6, 13, 18, 19, 259, 260, 261, 262, 2**32 + 5, 2**32 + 6):
            inputs = {"easiest_bits": easiest, "a_link_bits": bits, "blocks": blocks}
            yield f"{bits}, {blocks} blocks above the tip", rules | inputs


def headers_cases() -> Iterator[tuple[str, Fields]]:
    for version, height in ((2, 2016), (3, 0), (3, 2016)):
        story = begin("medians", anchor_height=height)
        story.add_blocks(12)
        case = {key: story.pool[key] for key in ("chain", "anchor_height", "anchor_header")}
        case |= {"version": version, "headers": story.proof()["headers"], "missing": []}
        yield f"version {version}, anchor at {height}", case | {"orders": [list(range(12))]}


def skeleton_cases() -> Iterator[tuple[str, Fields]]:
    story = begin("a proof with a pause")
    harden(story, 3)
    for blocks in (1, 7, 0, 2):
        story.add_blocks(blocks)
        story.add("link", story.draft(1))
    yield "from link 2 without a cut", story.proof(2)
    for first, cut in ((1, 0), (1, 8), (2, -1), (3, 1), (4, 7), (7, 10)):
        yield f"from link {first}, cut {cut}", story.proof(first) | {"cut": cut}
    yield from first_link_cases()


def first_link_cases() -> Iterator[tuple[str, Fields]]:
    """Proofs of one link, which has no anchor to be compared with."""
    story = begin("a proof of one link")
    story.add("link", story.draft(0))
    valid, proof, easiest = story.world.share(story.link.id), story.proof(), expand(story.link.bits)
    changes = {
        "link 1 with easier bits than the easiest": {"link_bits": compact(2 * easiest)},
        "link 1 with harder bits than the easiest": {"link_bits": compact(easiest // 2)},
        "as many links as seconds": {"link_height": story.pace},
        "more links than seconds": {"link_height": story.pace + 1},
    }
    for name, fields in changes.items():
        link = story.add(name, changed(valid.share, **fields))
        skeleton = story.skeleton(valid._replace(share=link))
        yield name, proof | {"skeletons": [skeleton.hex()], "cut": 0}


MAKERS = {
    "pool": pool_cases,
    "retarget": retarget_cases,
    "headers": headers_cases,
    "skeleton": skeleton_cases,
}


# Random cases, too large to keep


def any_side_branch(random: Random, version: int) -> Story:
    """Each link of one branch includes a link of the other, up to the limit of rule 6 and beyond
    it."""
    horizon, fork = random.randint(1, 4), random.randint(0, 3)
    lag = random.randint(0, horizon)
    name = f"version {version}: side branch from link {fork}, {lag} behind, horizon {horizon}"
    story = begin(name, version=version, horizon=horizon)
    for _ in range(fork):
        story.add("common link", story.draft(0))
    main = side = story.link
    waiting: list[Share] = []
    for _ in range(horizon + 122):
        waiting.append(story.add("side link", story.draft(1, anchor=side)))
        side = story.link
        grains = [waiting.pop(0)] if len(waiting) > lag else []
        share = story.add("link that includes one", story.draft(2, grains, main))
        if not isinstance(story.world.links[sha256d(share.header)], Link):
            break
        main = story.link
    assert main.height == fork + horizon + (120 if version >= 3 else 122)
    return story


def any_proofs(random: Random) -> Iterator[Fields]:
    story = begin(f"proofs {random.random()}", horizon=2, window_blocks=random.randint(1, 6))
    for i in range(170):
        story.add_blocks(random.choice((0, 0, 1, 1, 2, 7)) if i > 110 else 0)
        story.pace = random.choice((2, 62, 62, 150))
        story.add("link", story.draft(0))
    return proofs_near_base(random, story)


def proofs_near_base(random: Random, story: Story) -> Iterator[Fields]:
    """Parts of the story's chain, most of which begin around its base."""
    whole, oldest = story.proof(), base(story.link)
    near = oldest.height if oldest else 0
    anywhere = random.randrange(story.link.height)
    for first in sorted({0, 1, *range(max(near - 3, 0), near + 3), anywhere}):
        cut = random.randint(-1, story.block.level + 1)
        inputs = {"skeletons": whole["skeletons"][first:], "cut": cut}
        yield {"name": f"{story.name}: from link {first + 1}, cut {cut}"} | whole | inputs
