"""Checks the table of odds against the public pools, whose anchors also give the setup its odds."""

import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/start/start.md"
BLOCK_SECONDS = {"Bitcoin Cash": 600, "Bitcoin": 600, "Litecoin": 150}
COIN = f"({'|'.join(BLOCK_SECONDS)})"
HASHRATE = r"([\d.]+ [GTPE]H/s)"
TIME = r"([\d,]+ \w+)"
ROW = re.compile(rf"\| {COIN} \| {HASHRATE}[^|]* \| {TIME} \| {HASHRATE} \| {TIME} \|")
UNITS = {"GH/s": 1e9, "TH/s": 1e12, "PH/s": 1e15, "EH/s": 1e18,
         "hours": 3600, "days": 86400, "months": 2629800, "years": 31557600}
TOLERANCE = 0.05


def value_of(quantity: str) -> float:
    number, unit = quantity.split()
    return float(number.replace(",", "")) * UNITS[unit]


def is_near(quantity: str, expected: float) -> bool:
    return abs(value_of(quantity) / expected - 1) <= TOLERANCE


def public_pool(coin: str) -> tuple[float, int]:
    """The hashes for a block at the pool's anchor, and the most payouts of a block."""
    keys = subprocess.run([ROOT / "build/bin/shoal", "pool", "show", coin.lower().replace(" ", "")],
                          capture_output=True, text=True, check=True).stdout
    bits = bytes.fromhex(re.findall(r"\b[0-9a-f]{160}\b", keys)[0])[72:76]
    work = 2**256 / (int.from_bytes(bits[:3], "little") * 256 ** (bits[3] - 3))
    return work, int(re.findall(r"^outputs .* (\d+)$", keys, re.MULTILINE)[0])


def wrong_networks(page: pathlib.Path, text: str) -> list[str]:
    """Network hashrates that the page assumes, but the anchors of the public pools do not have."""
    if page != PAGE:
        return []
    assumed = re.findall(rf"{HASHRATE} for {COIN}", " ".join(text.split()))
    if {coin for _, coin in assumed} != set(BLOCK_SECONDS):
        return ["no network hashrate for each coin"]
    return [f"{coin}: the pool's anchor does not have {hashrate}" for hashrate, coin in assumed
            if not is_near(hashrate, public_pool(coin)[0] / BLOCK_SECONDS[coin])]


def wrong_waits(page: pathlib.Path, text: str) -> list[str]:
    """Rows of the table of odds that do not follow from the public pools."""
    if page != PAGE:
        return []
    rows = ROW.findall(text)
    wrong = [] if {row[0] for row in rows} == set(BLOCK_SECONDS) else ["no row for each coin"]
    if len(rows) != len(re.findall(r"^\|.*H/s", text, re.MULTILINE)):
        wrong.append("a row of odds has an unknown form")
    for coin, miner, solo_wait, pool, pool_wait in rows:
        work, outputs = public_pool(coin)
        if round(value_of(pool) / value_of(miner), 6) != outputs:
            wrong.append(f"{coin}: the wait is shortest from {outputs} times {miner}")
        wrong += [f"{coin}: {hashrate} find no block in {wait}"
                  for hashrate, wait in ((miner, solo_wait), (pool, pool_wait))
                  if not is_near(wait, work / value_of(hashrate))]
    return wrong
