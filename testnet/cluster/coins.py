"""The test coins, their payout addresses, and the difficulties that suit a hashrate."""

from dataclasses import dataclass

BITCOIN = {
    "ana": "bcrt1qwjrgsg0ha6qrwqvxyaannl7ls7wwrlpvwdk7k7",
    "ben": "bcrt1p7evcnrr4s8wsyxqwfrpnc87j3vu3zxq6r3u90r6rkwsf7fk3zvyq5and53",
    "cho": "mga1SyuTE3vCrJ1qtxigDKD14xPF6dZj1R",
}
LITECOIN = {
    "ana": "rltc1qj6lfu4ekmymyld73w7umzkev66d4ygynu6pfks",
    "ben": "rltc1pvrlk5kvt58hrh44u045zm6ggmh70x5uc0wdv3yfqv7hexput9p6qj6js3u",
    "cho": "mn17EdFP6FkQeREbdtdjbngLnq84KobEVU",
}
CASH = {
    "ana": "bchreg:qr85pkup64khxj7fvvg5wss6hf5pceexhule6gn6p5",
    "ben": "bchreg:ppln2wfk66pma4tlvh38qajqwcglgx7hts89vm8dkk",
    "cho": "bchreg:qprj8htcr2m68vmqgk9hp5a8uun87klnuqz33cm5wh",
}
AUXILIARY = {
    "ana": "mz9ZKE7GPpnXvTUuxwv4NQdVqBvS6oN8MB",
    "ben": "2N4xtktHJXWf9JNDGMtSbzRh5Ki6dwVffbJ",
    "cho": "myKPscUnBFyFjCwXuwKmxLxtF1iwJBHb2S",
}


@dataclass(frozen=True)
class Coin:
    chosen: str  # how the command line selects it
    addresses: dict[str, str]
    prefix: str  # of its longest addresses
    hashrate: int  # the default
    devchain_flags: tuple[str, ...] = ()
    is_scrypt: bool = False
    is_merged: bool = False
    is_regtest: bool = False  # every share is a block
    demo_hashrate: int | None = None  # if the warm-up would take too long at the default
    nodes: int = 1  # the default
    payees: int = 0  # the default


# A window on regtest is at most two million hashes long, so its miners are slow.
COINS = {
    "devchain": Coin(
        "without --merged, --cash and --daemon", BITCOIN, "bcrt1", 3_000_000, demo_hashrate=120_000
    ),
    "devchain-scrypt": Coin(
        "with --merged", LITECOIN, "rltc1", 600, ("--scrypt",), is_scrypt=True, is_merged=True
    ),
    # By default, a small network whose blocks are as full as those of the public pool can be.
    "bitcoincash-regtest": Coin(
        "with --cash", CASH, "bchreg:", 3000, ("--cash",), is_regtest=True, nodes=3, payees=60
    ),
    "regtest": Coin("with --daemon bitcoind", BITCOIN, "bcrt1", 3000, is_regtest=True),
    "litecoin-regtest": Coin(
        "with --daemon litecoind", LITECOIN, "rltc1", 100, is_scrypt=True, is_regtest=True
    ),
}
EASIEST_BITS = "207fffff"  # two hashes


class Pace:
    def __init__(self, coin: Coin, hashrate: int, payees: int) -> None:
        self.payees = payees
        # With payees, a processor must be able to add blocks on every chain: see payees.py.
        self.has_easy_blocks = coin.is_regtest or payees > 0
        self.suits_processor = hashrate <= (5000 if coin.is_scrypt else 10_000_000)
        self.hashes_per_difficulty = 1 << (16 if coin.is_scrypt else 32)
        # The time of each link is at least a second after the last, so faster links would run ahead
        # of the clock. Chips report no easy shares, so a device gets slower links.
        link_s = 10 if not self.suits_processor else 4 if self.has_easy_blocks else 1.12
        self.block_s = 5 if self.suits_processor else 30
        # A round number, which a job can have exactly.
        self.link_difficulty = float(f"{hashrate * link_s / self.hashes_per_difficulty:.2g}")

    def link_bits(self) -> str:
        target = int((0xFFFF << 240) / self.hashes_per_difficulty / self.link_difficulty)
        size = target.bit_length() // 8 + 1
        return f"{size:02x}{target >> 8 * (size - 3):06x}"

    def pool_flags(self) -> list[str]:
        flags = [f"--easiest-bits={EASIEST_BITS if self.payees else self.link_bits()}"]
        if self.payees:
            flags += [f"--outputs={self.payees}", "--min-payout=1", "--window-blocks=100000"]
        if self.suits_processor or self.payees:  # at this spacing, links never get harder
            flags += ["--link-spacing=1", "--half-life=60"]
        else:
            flags += ["--link-spacing=10"]
        if self.has_easy_blocks:
            flags += ["--grains-per-link=1", "--window-multiple=1000000000"]
        return flags

    def node_settings(self) -> dict[str, str]:
        settings = {"stratum-difficulty": str(self.link_difficulty)}
        if self.payees:
            # Far above a link, so that jobs may be harder than links. Far below the miner's pace
            # and an ASIC's floor, because a node tests a silent device with easier jobs.
            least = max(64 / self.hashes_per_difficulty, min(self.link_difficulty / 64, 256))
            settings["stratum-difficulty-min"] = f"{least:.2g}"
        elif self.has_easy_blocks:  # an easier share would be a block without credit
            settings["stratum-difficulty-min"] = str(self.link_difficulty)
        return settings
