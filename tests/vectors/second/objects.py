"""Encoded objects: share, body and both coinbases (protocol sections 2, 3 and 7).

Of a pool, the encoding depends on `version` and `aux_chain` alone; in version 3 also on `chain`,
and the commitment on all its values.
"""

import re
import struct
from collections.abc import Sequence
from typing import NamedTuple

from basics import Fields, H, Outputs, Reader, expand_own, require, sha256d, u, varbytes, varint
from coin import AUX_CHAINS, Header, has_segwit
from pool import pool_id

P2PKH, P2SH = rb"\x76\xa9\x14.{20}\x88\xac", rb"\xa9\x14.{20}\x87"
SCRIPTS = re.compile(
    P2PKH + b"|" + P2SH + rb"|\x00\x14.{20}|\x00\x20.{32}|\x51\x20.{32}", re.DOTALL
)
AUX = re.compile(rb"(\xfa\xbemm.{40})?", re.DOTALL)
AUX_SCRIPTS = re.compile(b"|" + P2PKH + b"|" + P2SH, re.DOTALL)
AUX_MAGIC = b"\xfa\xbemm"
TAG = b"\x05shoal"
NO_EXTRANONCE = bytes(12)


class Info(NamedTuple):
    anchor: bytes
    link_height: int
    time: int
    link_bits: int
    grain_shift: int
    node_tag: bytes
    payout_script: bytes
    body_root: bytes
    aux: bytes = b""  # in version 1
    aux_script: bytes = b""  # from version 2 on
    pool_id: bytes = b""  # in version 3; not encoded


class AuxWork(NamedTuple):
    version: int
    prev: bytes
    time: int
    bits: int
    height: int
    value: int
    branch: list[bytes]


class Share(NamedTuple):
    header: bytes
    coinbase_value: int
    extranonce: bytes
    witness: bytes
    merkle_branch: list[bytes]
    info: Info
    is_early: bool = False  # the extranonce stands in the scriptSig
    aux_work: AuxWork | None = None


def read_hashes(reader: Reader, most: int) -> list[bytes]:
    return [reader.take(32) for _ in range(reader.count(most))]


def write_hashes(hashes: Sequence[bytes]) -> bytes:
    return varint(len(hashes)) + b"".join(hashes)


def committed_id(pool: Fields) -> bytes:
    """What stands before share_info in the commitment."""
    return pool_id(pool) if pool["version"] >= 3 else b""


def read_info(reader: Reader, pool: Fields) -> Info:
    anchor = reader.take(32)
    height, time, bits, shift = struct.unpack("<IIIB", reader.take(13))
    tag, script, root = reader.take(16), reader.varbytes(), reader.take(32)
    last = reader.varbytes()
    is_first = pool["version"] == 1
    aux, aux_script = (last, b"") if is_first else (b"", last)
    info = Info(anchor, height, time, bits, shift, tag, script, root, aux, aux_script)
    expand_own(info.link_bits)
    require(SCRIPTS.fullmatch(info.payout_script), "payout_script")
    require(has_segwit(pool) or AUX_SCRIPTS.fullmatch(info.payout_script), "segwit script")
    require(AUX.fullmatch(info.aux), "aux")
    require(AUX_SCRIPTS.fullmatch(info.aux_script), "aux_script")
    require(AUX_CHAINS[pool["aux_chain"]] or not info.aux_script, "aux_script without its chain")
    return info._replace(pool_id=committed_id(pool))


def write_info(info: Info) -> bytes:
    numbers = struct.pack("<IIIB", *info[1:5])
    script, last = varbytes(info.payout_script), varbytes(info.aux or info.aux_script)
    return info.anchor + numbers + info.node_tag + script + info.body_root + last


def info_hash(info: Info) -> bytes:
    return H("shoal/share", info.pool_id + write_info(info))


def read_aux_work(reader: Reader) -> AuxWork:
    version, prev = reader.u(4), reader.take(32)
    time, bits, height, value = struct.unpack("<IIIQ", reader.take(20))
    return AuxWork(version, prev, time, bits, height, value, read_hashes(reader, 14))


def write_aux_work(work: AuxWork) -> bytes:
    numbers = struct.pack("<IIIQ", *work[2:6])
    return u(4, work.version) + work.prev + numbers + write_hashes(work.branch)


def flags_of(share: Share) -> int:
    return bool(share.witness) | share.is_early << 1


def header_of(pool: Fields, data: bytes) -> bytes:
    """The header of an encoded share. From version 2 on, a byte of flags stands before it."""
    return data[1:81] if pool["version"] == 1 else data[2:82]


def read_share(pool: Fields, data: bytes) -> Share:
    reader, is_first = Reader(data), pool["version"] == 1
    require(reader.u(1) == pool["version"], "version")
    flags = 0 if is_first else reader.u(1)
    header, value, extranonce = reader.take(80), reader.u(8), reader.take(12)
    flags = reader.u(1) if is_first else flags
    require(flags <= (1 if is_first else 3), "flags")
    require(has_segwit(pool) or not flags & 1, "witness commitment")
    witness = reader.take(32) if flags & 1 else b""
    branch = read_hashes(reader, 16)
    aux_work = read_aux_work(reader) if AUX_CHAINS[pool["aux_chain"]] else None
    info = read_info(reader, pool)
    reader.end()
    return Share(header, value, extranonce, witness, branch, info, flags > 1, aux_work)


def write_share(pool: Fields, share: Share) -> bytes:
    flags, work = u(1, flags_of(share)), u(8, share.coinbase_value) + share.extranonce
    start = share.header + work + flags if pool["version"] == 1 else flags + share.header + work
    aux_work = write_aux_work(share.aux_work) if share.aux_work else b""
    end = share.witness + write_hashes(share.merkle_branch) + aux_work + write_info(share.info)
    return u(1, pool["version"]) + start + end


def read_body(data: bytes, grains_max: int) -> list[bytes]:
    reader = Reader(data)
    ids = read_hashes(reader, grains_max)
    reader.end()
    require(all(a < b for a, b in zip(ids, ids[1:])), "grain ids not strictly ascending")
    return ids


# Coinbases


def push_height(height: int) -> bytes:
    """Height as in BIP 34: OP_0 to OP_16 up to 16, else the shortest number with a sign bit."""
    if height <= 16:
        return u(1, 0x50 + height) if height else b"\0"
    return varbytes(u(height.bit_length() // 8 + 1, height))


def write_outputs(outputs: Outputs) -> bytes:
    return b"".join(u(8, amount) + varbytes(script) for script, amount in outputs)


def write_transaction(
    version: int, script: bytes, sequence: int, outputs: Outputs, locktime: int
) -> bytes:
    """A coinbase without witness data."""
    start = u(4, version) + b"\1" + bytes(32) + b"\xff" * 4 + varbytes(script) + u(4, sequence)
    return start + varint(len(outputs)) + write_outputs(outputs) + u(4, locktime)


def write_coinbase(
    height: int, payouts: Outputs, share: Share, aux: bytes, is_fast: bool = False
) -> bytes:
    """aux: the 44 bytes of the auxiliary commitment, or nothing."""
    script = push_height(height) + TAG + (varbytes(aux) if aux else b"")
    last = share.extranonce
    if share.is_early:
        script, last = script + varbytes(share.extranonce), NO_EXTRANONCE
    if share.witness:
        payouts = payouts + [(b"\x6a\x24\xaa\x21\xa9\xed" + share.witness, 0)]
    commitment = b"\x6a\x30SHL1" + info_hash(share.info) + last
    sequence = 0xFFFFFFFF if is_fast else 0xFFFFFFFE
    return write_transaction(2, script, sequence, payouts + [(commitment, 0)], height - 1)


def merkle_root(txid: bytes, branch: list[bytes]) -> bytes:
    for other in branch:
        txid = sha256d(txid + other)
    return txid


def write_aux_coinbase(work: AuxWork, payouts: Outputs) -> bytes:
    return write_transaction(1, push_height(work.height) + TAG, 0xFFFFFFFF, payouts, 0)


def write_aux_header(work: AuxWork, payouts: Outputs) -> bytes:
    root = merkle_root(sha256d(write_aux_coinbase(work, payouts)), work.branch)
    return u(4, work.version) + work.prev + root + u(4, work.time) + u(4, work.bits) + u(4, 0)


def aux_commitment(aux_header: bytes) -> bytes:
    return AUX_MAGIC + sha256d(aux_header)[::-1] + u(4, 1) + u(4, 0)


def share_root(prev: Header, payouts: Outputs, aux_payouts: Outputs, share: Share) -> bytes:
    """The merkle root for a share's header."""
    aux = share.info.aux
    if share.aux_work:
        aux = aux_commitment(write_aux_header(share.aux_work, aux_payouts))
    coinbase = write_coinbase(prev.height + 1, payouts, share, aux, prev.has_fast_children)
    return merkle_root(sha256d(coinbase), share.merkle_branch)


def write_aux_block(
    aux_header: bytes, aux_coinbase: bytes, header: bytes, branch: list[bytes], coinbase: bytes
) -> bytes:
    """The block of the auxiliary chain whose only transaction is its coinbase."""
    proof = coinbase + bytes(32) + write_hashes(branch) + bytes(4)
    return aux_header + proof + b"\0" + bytes(4) + header + b"\1" + aux_coinbase
