"""The pool file, its canonical form and the id of the pool (protocol section 1)."""

import codecs
import re
from typing import Any, NamedTuple

from basics import Fields, H, Refused, expand, expand_own, number, require, u, varbytes
from coin import AUX_CHAINS, CHAINS

U32_MAX = 2**32 - 1
NUMBER, BITS = "0|[1-9][0-9]*", "[0-9a-f]{8}"


class Key(NamedTuple):
    form: str  # of the text
    size: int = 0  # of a number in the canonical form
    default: str | None = None  # None: the key is required
    least: int = 0
    most: int = U32_MAX


KEYS = {
    "version": Key(NUMBER, 1, "1", 1, 3),
    "name": Key("[a-z0-9-]{1,32}"),
    "chain": Key("|".join(CHAINS)),
    "link_spacing": Key(NUMBER, 4, "30", 1, 3600),
    "half_life": Key(NUMBER, 4, "600", 60, 86400),
    "easiest_bits": Key(BITS, 4),
    "grains_per_link": Key(NUMBER, 2, "120", 1, 1000),
    "body_grains_max": Key(NUMBER, 2, "480", 1, 4000),
    "horizon": Key(NUMBER, 2, "240", 1, 2000),
    "inclusion_fee_bp": Key(NUMBER, 2, "100", 0, 1000),
    "window_multiple": Key(NUMBER, 4, "8000", 1, 10**9),
    "window_blocks": Key(NUMBER, 4, "1008", 1, 100000),
    "outputs": Key(NUMBER, 2, "48", 1, 1000),
    "min_payout": Key(NUMBER, 8, "50000", 1, 10**10),
    "genesis_time": Key(NUMBER, 4),
    "anchor_height": Key(NUMBER, 4),
    "anchor_prev_time": Key(NUMBER, 4, "0"),
    "anchor_header": Key("[0-9a-f]{160}"),
    "aux_chain": Key("|".join(AUX_CHAINS), 0, "none"),
}


def decode(file: bytes) -> str:
    """The text of a pool file. Bytes that are not UTF-8 become U+FFFD, which no value allows."""
    is_utf16 = file.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        text = file.decode("utf-16") if is_utf16 else file.decode("utf-8-sig", "replace")
    except UnicodeDecodeError as error:
        raise Refused("invalid UTF-16") from error
    require("\0" not in text, "U+0000")
    return text


def read_text(text: str) -> dict[str, str]:
    """The keys of a pool file with their texts."""
    texts = {}
    for line in re.split("[\r\n]", text.lstrip("\ufeff")):
        line = re.split("[#;]", line)[0].strip()
        if line:
            key, equals, value = line.partition("=")
            require(equals, "a line without =")
            require(key.strip() not in texts, "a key given twice")
            texts[key.strip()] = value.strip(" \t\"'")
    return texts


def read_value(key: str, text: str | None) -> Any:
    row = KEYS[key]
    if text is None or not re.fullmatch(row.form, text):
        raise Refused(key)
    if row.size == 0:
        return bytes.fromhex(text) if key == "anchor_header" else text
    value = int(text, 16 if row.form == BITS else 10)
    require(row.least <= value <= row.most, key)
    return value


def make_pool(texts: dict[str, str]) -> Fields:
    """The values of a pool from the texts of its keys."""
    require(texts.keys() <= KEYS.keys(), "unknown key")
    pool = {key: read_value(key, texts.get(key, row.default)) for key, row in KEYS.items()}
    chain, aux_chain = CHAINS[pool["chain"]], AUX_CHAINS[pool["aux_chain"]]
    is_litecoin = pool["chain"] == "litecoin" and pool["anchor_height"] > 0
    require(expand_own(pool["easiest_bits"]) <= 2**255, "easiest_bits")
    require(pool["anchor_height"] % 2016 == 0 or pool["chain"] == "chipnet", "anchor_height")
    require(pool["anchor_height"] >= chain.anchor_least, "anchor_height")
    require(pool["version"] >= 3 or not chain.prefix, "a chain of version 3")
    require(pool["anchor_prev_time"] == 0 or is_litecoin, "anchor_prev_time")
    expand(number(pool["anchor_header"][72:76]))
    require(pool["version"] >= 2 or "aux_chain" not in texts, "aux_chain in version 1")
    require(aux_chain is None or aux_chain.scrypt == chain.scrypt, "another proof of work")
    return pool


def canonical(pool: Fields) -> bytes:
    aux_chain = AUX_CHAINS[pool["aux_chain"]]
    others = {
        "name": varbytes(pool["name"].encode()),
        "chain": u(1, CHAINS[pool["chain"]].code),
        "anchor_header": pool["anchor_header"],
        "aux_chain": u(1, aux_chain.code if aux_chain else 0) if pool["version"] >= 2 else b"",
    }
    return b"".join(others[key] if key in others else u(KEYS[key].size, pool[key]) for key in KEYS)


def pool_id(pool: Fields) -> bytes:
    return H("shoal/pool", canonical(pool))
