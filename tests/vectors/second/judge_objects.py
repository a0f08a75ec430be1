"""Computes the expected results of cases about single objects: pool files, shares, coinbases,
skeletons, targets, headers and addresses. A judge refuses what its case must refuse."""

from collections.abc import Iterable

from address import read_address, script_of, write_address
from basics import (
    Fields,
    H,
    Outputs,
    Reader,
    Refused,
    compact,
    expand,
    number,
    require,
    sha256,
    sha256d,
    work,
)
from chain import World, child_bits, eased, grain_target, half_lives
from coin import (
    CHAINS,
    HeaderStore,
    child_of,
    make_anchor,
    plain_bits,
    required_bits,
    retarget,
    subsidy,
)
from objects import (
    AuxWork,
    Info,
    Share,
    aux_commitment,
    flags_of,
    info_hash,
    merkle_root,
    read_body,
    read_info,
    read_share,
    write_aux_block,
    write_aux_coinbase,
    write_aux_header,
    write_coinbase,
    write_share,
)
from pool import canonical, decode, make_pool, pool_id, read_text
from skeleton import (
    Skeleton,
    base,
    follow,
    height_of,
    make_skeleton,
    read_skeleton,
    recent_work,
    write_skeleton,
)


def hexbits(bits: int) -> str:
    return f"{bits:08x}"


def hexes(hashes: Iterable[bytes]) -> list[str]:
    return [value.hex() for value in hashes]


def unhexes(texts: Iterable[str]) -> list[bytes]:
    return [bytes.fromhex(text) for text in texts]


def pool_of(fields: Fields) -> Fields:
    """The pool of a case. Its numbers are given as such or as texts."""
    texts = {key: str(value) for key, value in fields.items() if key != "pool_id"}
    return make_pool(texts)


def codec_of(case: Fields) -> Fields:
    """What the encoding of objects and their commitment depend on."""
    codec: Fields = {"version": 1, "aux_chain": "none"}
    codec |= case.get("pool", {})
    return pool_of(codec) if codec["version"] >= 3 else codec


# Targets and headers


def judge_compact(case: Fields) -> Fields:
    if case["op"] == "compact":
        target = int(case["target"], 16)
        return {"bits": hexbits(compact(target)), "work": str(work(target))}
    target = expand(int(case["bits"], 16))
    bits = hexbits(compact(target))
    return {"target": f"{target:064x}", "work": str(work(target)), "compact": bits}


def judge_retarget(case: Fields) -> Fields:
    rules = case | {"easiest_bits": int(case["easiest_bits"], 16)}
    times = case["a_time"], case["b_time"]
    bits = child_bits(rules, int(case["a_link_bits"], 16), *times)
    if "blocks" in case:
        bits = eased(rules | {"version": 3}, bits, case["blocks"])
    return {"link_bits": hexbits(bits), "x": str(half_lives(rules, *times))}


def judge_grain(case: Fields) -> Fields:
    target = grain_target(case, int(case["link_bits"], 16), case["grain_shift"])
    if target is None:
        return {"invalid": True}
    return {"grain_target": f"{target:064x}", "weight": str(work(target))}


def judge_headers(case: Fields) -> list[Fields]:
    anchor = bytes.fromhex(case["anchor_header"])
    store = HeaderStore({"version": 1, "anchor_prev_time": 0} | case | {"anchor_header": anchor})
    headers = dict(enumerate(unhexes(case["headers"])))
    given = {i: header for i, header in headers.items() if i not in case["missing"]}
    for header in given.values():
        store.add(header)
    return [judge_header(store, i, header) for i, header in given.items()]


def judge_header(store: HeaderStore, index: int, raw: bytes) -> Fields:
    try:
        header = store.find(sha256d(raw))
    except Refused:
        return {"index": index, "verdict": "invalid"}
    if header is None:
        return {"index": index, "verdict": "unknown"}
    place = {"height": header.height, "chainwork": str(header.chainwork)}
    return {"index": index, "verdict": "valid", "median_time": header.median_time} | place


def judge_header_bits(case: Fields) -> Fields:
    if case["kind"] == "subsidy":
        return {"subsidy": str(subsidy(case["chain"], case["height"], 1))}
    if case["kind"] == "retarget":
        scaled, times = int(case["scaled_bits"], 16), (case["first_time"], case["last_time"])
        return {"bits": hexbits(retarget(case["chain"], scaled, *times))}
    start, first, bits = case["anchor_time"], case["anchor_height"], int(case["anchor_bits"], 16)
    last = make_anchor(case | {"version": 3}, b"", start, bits)
    line = {first: last}
    for height in range(first + 1, first + case["n"] + 1):
        time = case["times"].get(str(height), start + (height - first) * case["spacing"])
        given = case.get("given_bits", {}).get(str(height))
        bits = int(given, 16) if given else required_bits(case, last, time)
        child = child_of(case, last, b"", time, bits)
        if child is None:
            return {"invalid_at": height}
        last = line[height] = child
    return {
        "bits": {height: hexbits(line[int(height)].bits) for height in case["expect"]["bits"]},
        "child_bits": [hexbits(required_bits(case, last, t)) for t in case["ask_times"]],
        "plain_bits": hexbits(plain_bits(case["chain"], last)),
    }


# Pool files


def judge_pool(case: Fields) -> Fields:
    text = decode(bytes.fromhex(case["file"])) if case["kind"] == "file" else case.get("text", "")
    pool = pool_of(case["pool"]) if case["kind"] == "keys" else make_pool(read_text(text))
    return {"canonical": canonical(pool).hex(), "pool_id": pool_id(pool).hex()}


# Shares and bodies


def judge_share_codec(case: Fields) -> Fields:
    data = bytes.fromhex(case["hex"])
    if case["kind"] == "varint":
        reader = Reader(data)
        value = reader.varint()
        reader.end()
        return {"value": str(value)}
    if case["kind"] == "body":
        ids, root = read_body(data, case["body_grains_max"]), H("shoal/body", data).hex()
        return {"body_root": root, "grain_count": len(ids), "grains": hexes(ids)}
    share = read_share(codec_of(case), data)
    require(write_share(codec_of(case), share) == data, "another encoding")
    return describe_share(codec_of(case), share)


def describe_share(pool: Fields, share: Share) -> Fields:
    info, header = share.info, share.header
    fields = info._asdict() | {
        "header": header,
        "coinbase_value": str(share.coinbase_value),
        "extranonce": share.extranonce,
        "witness_commitment": share.witness or None,
        "merkle_branch": hexes(share.merkle_branch),
        "link_bits": hexbits(info.link_bits),
        "flags": flags_of(share),
        "aux_work": describe_aux_work(share.aux_work),
    }
    for key in ("aux_script", "flags", "aux_work") if pool["version"] == 1 else ("aux",):
        del fields[key]
    del fields["pool_id"]
    return {
        "id": sha256d(header).hex(),
        "prev": header[4:36].hex(),
        "header_time": number(header[68:72]),
        "header_bits": hexbits(number(header[72:76])),
        "share_info_hash": info_hash(info).hex(),
        "fields": {k: v.hex() if isinstance(v, bytes) else v for k, v in fields.items()},
    }


def describe_aux_work(aux_work: AuxWork | None) -> Fields | None:
    if aux_work is None:
        return None
    others: Fields = {"prev": aux_work.prev.hex(), "bits": hexbits(aux_work.bits)}
    others |= {"value": str(aux_work.value), "branch": hexes(aux_work.branch)}
    return {f"aux_{key}": value for key, value in (aux_work._asdict() | others).items()}


def aux_work_of(fields: Fields) -> AuxWork:
    return AuxWork(
        fields["aux_version"],
        bytes.fromhex(fields["aux_prev"]),
        fields["aux_time"],
        int(fields["aux_bits"], 16),
        fields["aux_height"],
        int(fields["aux_value"]),
        unhexes(fields["aux_branch"]),
    )


# Coinbases


def outputs_of(case: Fields) -> Outputs:
    if "outputs_recipe" in case:
        recipe = case["outputs_recipe"]
        scripts = (sha256(f"{recipe['salt']}{i}".encode())[:20] for i in range(recipe["n"]))
        return [(b"\0\x14" + script, 1000 + i) for i, script in enumerate(scripts)]
    outputs = [o.split(":") if isinstance(o, str) else o.values() for o in case["outputs"]]
    return [(bytes.fromhex(script), int(amount)) for script, amount in outputs]


def describe_coinbase(prefix: str, coinbase: bytes) -> Fields:
    size = {f"{prefix}coinbase_sha256": sha256(coinbase).hex(), "size": len(coinbase)}
    return size | {f"{prefix}coinbase": coinbase.hex(), f"{prefix}txid": sha256d(coinbase).hex()}


def coinbase_of(case: Fields, info: Info, aux: bytes) -> bytes:
    witness = bytes.fromhex(case["witness_commitment"] or "")
    is_early, extranonce = case.get("flags", 0) > 1, bytes.fromhex(case["extranonce"])
    share = Share(b"", 0, extranonce, witness, [], info, is_early)
    return write_coinbase(case["height"], outputs_of(case), share, aux)


def judge_coinbase(case: Fields) -> Fields:
    if case.get("kind") == "aux":
        return judge_aux_coinbase(case)
    if case.get("kind") == "aux_block":
        header, branch = bytes.fromhex(case["header"]), unhexes(case["merkle_branch"])
        keys = ("aux_header", "aux_coinbase", "coinbase")
        aux_header, aux_coinbase, coinbase = unhexes(case[key] for key in keys)
        block = write_aux_block(aux_header, aux_coinbase, header, branch, coinbase)
        return {"aux_block": block.hex()}
    pool = {"version": 2 if "flags" in case else 1, "aux_chain": "dogecoin"}
    pool = codec_of(case) if "pool" in case else pool
    info = read_info(Reader(bytes.fromhex(case["share_info"])), pool)
    coinbase = coinbase_of(case, info, bytes.fromhex(case["aux"]))
    root = merkle_root(sha256d(coinbase), unhexes(case["merkle_branch"])).hex()
    hashes = {"merkle_root": root, "share_info_hash": info_hash(info).hex()}
    return describe_coinbase("", coinbase) | hashes


def judge_aux_coinbase(case: Fields) -> Fields:
    aux_work, payouts = aux_work_of(case["aux_work"]), outputs_of(case)
    header = write_aux_header(aux_work, payouts)
    return describe_coinbase("aux_", write_aux_coinbase(aux_work, payouts)) | {
        "root": header[36:68].hex(),
        "aux_header": header.hex(),
        "aux_hash": sha256d(header).hex(),
        "aux": aux_commitment(header).hex(),
    }


# Skeletons


def judge_skeleton(case: Fields) -> Fields:
    if case["kind"] == "read":
        return describe_skeleton(read_skeleton(codec_of(case), bytes.fromhex(case["hex"])))
    if case["kind"] == "follow":
        return judge_links(case)
    info = read_info(Reader(bytes.fromhex(case["share_info"])), codec_of(case))
    if parts := case["coinbase_parts"]:
        coinbase = coinbase_of(parts, info, bytes.fromhex(parts.get("aux", info.aux.hex())))
    else:
        coinbase = bytes.fromhex(case["coinbase"])
    header, branch = bytes.fromhex(case["header"]), unhexes(case["merkle_branch"])
    skeleton = make_skeleton(header, branch, info, coinbase)
    encoded = write_skeleton(codec_of(case), skeleton).hex()
    return describe_skeleton(skeleton) | {"skeleton": encoded}


def describe_skeleton(skeleton: Skeleton) -> Fields:
    return {
        "blocks": skeleton.blocks,
        "rest": skeleton.rest.hex(),
        "height": height_of(skeleton),
        "id": sha256d(skeleton.header).hex(),
    }


def judge_links(case: Fields) -> Fields:
    world = World(pool_of(case["pool"]))
    for header in unhexes(case["headers"]):
        world.headers.add(header)
    skeletons = [read_skeleton(world.pool, data) for data in unhexes(case["skeletons"])]
    link = follow(world, skeletons, "cut" in case)
    place = {"id": link.id.hex(), "height": link.height}
    if "cut" not in case:
        return place | {"cum_work": str(link.work)}
    oldest, recent = base(link), recent_work(link, case["cut"])
    return place | {"recent_work": str(recent), "base": oldest.height if oldest else None}


# Addresses


def judge_address(case: Fields) -> Fields:
    prefix = CHAINS[case["chain"]].prefix
    payee = read_address(prefix, case["text"])
    return {"script": script_of(*payee).hex(), "address": write_address(prefix, *payee)}


JUDGES = {
    "addresses": judge_address,
    "compact": judge_compact,
    "retarget": judge_retarget,
    "grain": judge_grain,
    "headers": judge_headers,
    "header_bits": judge_header_bits,
    "pool": judge_pool,
    "share_codec": judge_share_codec,
    "coinbase": judge_coinbase,
    "skeleton": judge_skeleton,
}
