#include "node/coin/chain_params.h"

#include <assert.h>
#include <string.h>
#include "node/coin/pow/target.h"

#define RETARGET_BLOCKS  2016
#define SUBSIDY_FIRST    5000000000u
#define HALVINGS_TO_ZERO 64

// Without segwit an output has at most 34 bytes, so 60 fit every device that takes 48 on Bitcoin.
#define CASH_OUTPUTS 60
// 2027-05-15 12:00 UTC. The daemons use it on regtest, too.
#define CASH_FAST_TIME 1810382400

#define BITCOIN_FIRST_BLOCK "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f"
#define REGTEST_FIRST_BLOCK "0f9188f13cb7b2c71f2a335e3a4fc328bf5beb436012afca590b1a11466e2206"

#define DAEMON(name, product, site)                                                                \
    .daemon_name = (name), .daemon_product = (product), .daemon_site = (site)
#define BITCOIN_CORE      DAEMON("bitcoind", "Bitcoin Core", "https://bitcoincore.org/en/download/")
#define BITCOIN_CASH_NODE DAEMON("bitcoind", "Bitcoin Cash Node", "https://bitcoincashnode.org/")
#define LITECOIN_CORE     DAEMON("litecoind", "Litecoin Core", "https://litecoin.org/")
#define DOGECOIN_CORE                                                                              \
    DAEMON("dogecoind", "Dogecoin Core", "https://github.com/dogecoin/dogecoin/releases")
#define DEVCHAIN DAEMON("devchain", "devchain", nullptr)

static const struct chain_params chains[] = {
    {
        .code = CHAIN_BITCOIN,
        .name = "bitcoin",
        .first_block = BITCOIN_FIRST_BLOCK,
        .record_number = 2,
        .coin = "BTC",
        .coin_alias = "XBT",
        .title = "Bitcoin",
        .explorer = "https://mempool.space",
        .pow = POW_SHA256D,
        .halving_interval = 210000,
        .maturity = 100,
        .bits_rule = BITS_RETARGET,
        .bits_limit = 0x1d00ffff,
        .spacing = 600,
        .bip54_period = RETARGET_BLOCKS,
        .p2pkh_version = 0x00,
        .p2sh_versions = {0x05, 0x05},
        .secret_version = 0x80,
        .bech32_prefix = "bc",
        .uri_scheme = "bitcoin",
        .address_beginnings = "bc1q, bc1p, 1 or 3",
        BITCOIN_CORE,
        .daemon_prune_mib = 10000,
        .daemon_disk_gb = 35,
        .daemon_download_gb = 850,
        .daemon_version_rules = 210100, // 0.21.1 is the first release that activates Taproot
        .daemon_version_min = 210100,
        .daemon_subversion = "/Satoshi:",
        .daemon_has_cookie_perms = true,
        .daemon_rpc_option = "server=1",
        .rpc_port = 8332,
        .rpc_chain_names = {"main", "mainnet"}, // btcd reports mainnet
    },
    {
        .code = CHAIN_TESTNET4,
        .name = "testnet4",
        .record_number = 3,
        .pow = POW_SHA256D,
        .halving_interval = 210000,
        .maturity = 100,
        .bits_rule = BITS_RETARGET_BIP94,
        .bits_limit = 0x1d00ffff,
        .has_easy_blocks = true,
        .spacing = 600,
        .bip54_period = RETARGET_BLOCKS,
        .p2pkh_version = 0x6f,
        .p2sh_versions = {0xc4, 0xc4},
        .secret_version = 0xef,
        .bech32_prefix = "tb",
        .uri_scheme = "bitcoin",
        .address_beginnings = "tb1q, tb1p, m, n or 2",
        BITCOIN_CORE,
        .daemon_prune_mib = 10000,
        .daemon_has_cookie_perms = true,
        .daemon_folder = "testnet4",
        .daemon_rpc_option = "server=1",
        .rpc_port = 48332,
        .rpc_chain_names = {"testnet4"},
    },
    {
        .code = CHAIN_REGTEST,
        .name = "regtest",
        .first_block = REGTEST_FIRST_BLOCK,
        .record_number = 4,
        .pow = POW_SHA256D,
        .halving_interval = 150,
        .maturity = 100,
        .bits_rule = BITS_CONSTANT,
        .bits_limit = 0x207fffff,
        .spacing = 600,
        .bip54_period = 144, // from Bitcoin Core 28, a period of regtest is one day
        .p2pkh_version = 0x6f,
        .p2sh_versions = {0xc4, 0xc4},
        .secret_version = 0xef,
        .bech32_prefix = "bcrt",
        .uri_scheme = "bitcoin",
        .address_beginnings = "bcrt1q, bcrt1p, m, n or 2",
        BITCOIN_CORE,
        .daemon_has_cookie_perms = true,
        .daemon_folder = "regtest",
        .daemon_rpc_option = "server=1",
        .rpc_port = 18443,
        .rpc_chain_names = {"regtest"},
    },
    {
        .code = CHAIN_LITECOIN,
        .name = "litecoin",
        .first_block = "12a765e31ffd4059bada1e25190f6e98c99d9714d334efa41a195a7e7e04bfe2",
        .record_number = 5,
        .coin = "LTC",
        .title = "Litecoin",
        .explorer = "https://litecoinspace.org",
        // Its miners earn most of their income from Dogecoin.
        .usual_aux_chain = "dogecoin",
        .pow = POW_SCRYPT,
        .halving_interval = 840000,
        .maturity = 100,
        .bits_rule = BITS_RETARGET,
        .bits_limit = 0x1e0fffff,
        .spacing = 150,
        .retarget_reaches_before = true,
        .retarget_halves_first = true,
        .p2pkh_version = 0x30,
        .p2sh_versions = {0x32, 0x05},
        .secret_version = 0xb0,
        .bech32_prefix = "ltc",
        .uri_scheme = "litecoin",
        .address_beginnings = "ltc1q, ltc1p, L or M",
        .has_mweb = true,
        LITECOIN_CORE,
        .daemon_prune_mib = 5000,
        .daemon_disk_gb = 20,
        .daemon_download_gb = 250,
        .daemon_rpc_option = "server=1",
        // Release 0.21.5.7 adds the MWEB rule that is active from block 3,172,640. Before 0.21.5.8,
        // a copy with altered MWEB data can make the daemon refuse the true block.
        .daemon_version_rules = 210507,
        .daemon_version_min = 210508,
        .daemon_subversion = "/LitecoinCore:",
        .rpc_port = 9332,
        .rpc_chain_names = {"main", "mainnet"},
    },
    {
        .code = CHAIN_LITECOIN_REGTEST,
        .name = "litecoin-regtest",
        .first_block = "530827f38f93b43ed12af0b3ad25a288dc02ed74d6d7857862df51fc56c416f9",
        .record_number = 6,
        .pow = POW_SCRYPT,
        .halving_interval = 150,
        .maturity = 100,
        .bits_rule = BITS_CONSTANT,
        .bits_limit = 0x207fffff,
        .spacing = 150,
        .p2pkh_version = 0x6f,
        .p2sh_versions = {0x3a, 0xc4},
        .secret_version = 0xef,
        .bech32_prefix = "rltc",
        .uri_scheme = "litecoin",
        .address_beginnings = "rltc1q, rltc1p, m, n or Q",
        .has_mweb = true,
        LITECOIN_CORE,
        .daemon_folder = "regtest",
        .daemon_rpc_option = "server=1",
        .rpc_port = 19443,
        .rpc_chain_names = {"regtest"},
    },
    {
        .code = CHAIN_DEVCHAIN,
        .name = "devchain",
        .record_number = 7,
        .pow = POW_SHA256D,
        .halving_interval = 210000,
        .maturity = 100,
        .bits_rule = BITS_OF_ANCHOR,
        .spacing = 600,
        .bip54_period = RETARGET_BLOCKS,
        .p2pkh_version = 0x6f,
        .p2sh_versions = {0xc4, 0xc4},
        .secret_version = 0xef,
        .bech32_prefix = "bcrt",
        .uri_scheme = "bitcoin",
        .address_beginnings = "bcrt1q, bcrt1p, m, n or 2",
        DEVCHAIN,
        .rpc_port = 18643,
        .rpc_chain_names = {"devchain"},
    },
    {
        .code = CHAIN_DEVCHAIN_SCRYPT,
        .name = "devchain-scrypt",
        .record_number = 8,
        .pow = POW_SCRYPT,
        .halving_interval = 210000,
        .maturity = 100,
        .bits_rule = BITS_OF_ANCHOR,
        .spacing = 150,
        .p2pkh_version = 0x6f,
        .p2sh_versions = {0x3a, 0xc4},
        .secret_version = 0xef,
        .bech32_prefix = "rltc",
        .uri_scheme = "litecoin",
        .address_beginnings = "rltc1q, rltc1p, m, n or Q",
        DEVCHAIN,
        .rpc_port = 19643,
        .rpc_chain_names = {"devchain-scrypt"},
        .has_mweb = true, // never active, as in the first blocks of Litecoin's regtest
    },
    {
        .code = CHAIN_BITCOINCASH,
        .name = "bitcoincash",
        .first_block = BITCOIN_FIRST_BLOCK,
        .fork_blocks =
            {
                {478559, "000000000000000000651ef99cb9fcbe0dadde1d424bd9f15ff20136191a5eec",
                 "Bitcoin"},
                {556767, "0000000000000000004626ff6e3b936941d341c5932ece4357eeccac44e6d56c",
                 "Bitcoin SV"},
                {661648, "0000000000000000029e471c41818d24b8b74c911071c4ef0b4a0509f9b5a8ce",
                 "eCash"},
            },
        .record_number = 12,
        .coin = "BCH",
        .title = "Bitcoin Cash",
        .explorer = "https://blockchair.com/bitcoin-cash",
        .pow = POW_SHA256D,
        .halving_interval = 210000,
        .maturity = 100,
        .bits_rule = BITS_ASERT,
        .bits_limit = 0x1d00ffff,
        .asert = {.bits = 0x1804dafe, .height = 661646, .time = 1605447844, .half_life_s = 172800},
        .spacing = 600,
        .fast_time = CASH_FAST_TIME,
        .fast_warning_level = 1003501,
        .pool_version_min = 3,
        .usual_outputs = CASH_OUTPUTS,
        .anchor_height_min = 663264,
        .p2pkh_version = 0x00,
        .p2sh_versions = {0x05, 0x05},
        .secret_version = 0x80,
        .cashaddr_prefix = "bitcoincash",
        .address_beginnings = "bitcoincash:q or bitcoincash:p",
        .template_lacks_rules = true,
        .has_sorted_txs = true,
        .daemon_size_option = "blockmaxsize=4000000",
        BITCOIN_CASH_NODE,
        .daemon_prune_mib = 5000,
        .daemon_disk_gb = 20,
        .daemon_download_gb = 250,
        .daemon_rpc_option = "server=1",
        // Release 28 expired with the upgrade of 2026-05-15.
        .daemon_version_rules = 29000000,
        .daemon_version_min = 29000000,
        .daemon_subversion = "/Bitcoin Cash Node:",
        .other_subversion = "/bchd:",
        .daemon_version_has_build = true,
        .daemon_expires = true,
        .daemon_parks_blocks = true,
        .rpc_port = 8332,
        .rpc_chain_names = {"main", "mainnet"}, // bchd reports mainnet
    },
    {
        .code = CHAIN_BITCOINCASH_REGTEST,
        .name = "bitcoincash-regtest",
        .first_block = REGTEST_FIRST_BLOCK,
        .record_number = 13,
        .pow = POW_SHA256D,
        .halving_interval = 150,
        .maturity = 100,
        .bits_rule = BITS_CONSTANT,
        .bits_limit = 0x207fffff,
        .spacing = 600,
        .fast_time = CASH_FAST_TIME,
        .pool_version_min = 3,
        .usual_outputs = CASH_OUTPUTS,
        .p2pkh_version = 0x6f,
        .p2sh_versions = {0xc4, 0xc4},
        .secret_version = 0xef,
        .cashaddr_prefix = "bchreg",
        .address_beginnings = "bchreg:q or bchreg:p",
        .template_lacks_rules = true,
        .has_sorted_txs = true,
        .daemon_size_option = "blockmaxsize=4000000",
        BITCOIN_CASH_NODE,
        .daemon_folder = "regtest",
        .daemon_rpc_option = "server=1",
        .daemon_subversion = "/Bitcoin Cash Node:",
        .other_subversion = "/bchd:",
        .daemon_version_has_build = true,
        .daemon_expires = true,
        .daemon_parks_blocks = true,
        .rpc_port = 18443,
        .rpc_chain_names = {"regtest"},
    },
    {
        .code = CHAIN_CHIPNET,
        .name = "chipnet",
        // The testnet4 of Bitcoin Cash has the same one. Its daemons report another chain name.
        .first_block = "000000001dd410c49a788668ce26751718cc797474d3152a5fc073dd44fd9f7b",
        .record_number = 14,
        .pow = POW_SHA256D,
        .halving_interval = 210000,
        .maturity = 100,
        .bits_rule = BITS_ASERT,
        .bits_limit = 0x1d00ffff,
        .has_easy_blocks = true,
        .asert = {.bits = 0x1d00ffff, .height = 16843, .time = 1605451779, .half_life_s = 3600},
        .spacing = 600,
        .fast_time = 1794744000, // 2026-11-15 12:00 UTC, half a year before the main network
        .pool_version_min = 3,
        .usual_outputs = CASH_OUTPUTS,
        .anchor_height_min = 116928, // it left that testnet4 at block 115,252
        .allows_any_anchor = true,
        .p2pkh_version = 0x6f,
        .p2sh_versions = {0xc4, 0xc4},
        .secret_version = 0xef,
        .cashaddr_prefix = "bchtest",
        .address_beginnings = "bchtest:q or bchtest:p",
        .template_lacks_rules = true,
        .has_sorted_txs = true,
        .daemon_size_option = "blockmaxsize=2000000", // the daemon warns of a larger value
        BITCOIN_CASH_NODE,
        .daemon_disk_gb = 1,
        .daemon_download_gb = 1,
        .daemon_folder = "chipnet",
        .daemon_rpc_option = "server=1",
        // Release 29.2.0 lacks the fast blocks.
        .daemon_version_rules = 29020100,
        .daemon_version_min = 29020100,
        .daemon_subversion = "/Bitcoin Cash Node:",
        .other_subversion = "/bchd:",
        .daemon_version_has_build = true,
        .daemon_expires = true,
        .daemon_parks_blocks = true,
        .rpc_port = 48332,
        .rpc_chain_names = {"chip", "chipnet"}, // bchd reports chipnet
    },
};

const struct chain_params *chain_params_row(size_t i)
{
    return i < sizeof chains / sizeof chains[0] ? &chains[i] : nullptr;
}

const struct chain_params *chain_params_by_name(const char *name)
{
    for (size_t i = 0; chain_params_row(i) != nullptr; i++) {
        if (strcmp(chains[i].name, name) == 0)
            return &chains[i];
    }
    return nullptr;
}

const struct chain_params *chain_params_by_code(unsigned code)
{
    for (size_t i = 0; chain_params_row(i) != nullptr; i++) {
        if ((unsigned)chains[i].code == code)
            return &chains[i];
    }
    return nullptr;
}

bool chain_allows_empty_blocks(const struct chain_params *params)
{
    return params->pow == POW_SHA256D;
}

bool chain_is_toy(const struct chain_params *params)
{
    return params->bits_rule == BITS_CONSTANT || params->bits_rule == BITS_OF_ANCHOR;
}

bool chain_has_cheap_blocks(const struct chain_params *params)
{
    return chain_is_toy(params) || params->has_easy_blocks;
}

bool chain_bits_are_easy(const struct chain_params *params, uint32_t bits)
{
    return params->has_easy_blocks && bits == params->bits_limit;
}

int64_t chain_easy_mark(const struct chain_params *params, struct pace pace, int64_t height,
                        uint32_t parent_time)
{
    if (!params->has_easy_blocks)
        return INT64_MAX;
    return parent_time + 2 * (int64_t)chain_block_spacing(params, pace, height);
}

bool chain_has_segwit(const struct chain_params *params)
{
    return params->bech32_prefix != nullptr;
}

bool chain_has_old_form(const struct chain_params *params)
{
    return params->p2sh_versions[1] != params->p2sh_versions[0];
}

uint64_t chain_subsidy(const struct chain_params *params, struct pace pace, int64_t height)
{
    assert(height >= 0);
    if (params->fixed_subsidy > 0)
        return params->fixed_subsidy;
    int64_t halvings = pace_level(pace, height).number / params->halving_interval;
    uint64_t of_level = halvings < HALVINGS_TO_ZERO ? (uint64_t)SUBSIDY_FIRST >> halvings : 0;
    return of_level / pace_blocks_per_level(pace, height);
}

struct pace chain_pace_at(const struct chain_params *params, struct pace of_parent, int64_t height,
                          uint32_t median_time)
{
    bool is_due = params->fast_time != 0 && median_time >= params->fast_time;
    return is_due && !pace_is_set(of_parent) ? (struct pace){.fast_above = height} : of_parent;
}

uint32_t chain_block_spacing(const struct chain_params *params, struct pace pace, int64_t height)
{
    return params->spacing / pace_blocks_per_level(pace, height);
}

uint32_t chain_retarget_bits(const struct chain_params *params, uint32_t scaled_bits,
                             int64_t first_time, int64_t last_time)
{
    assert(params->bits_rule == BITS_RETARGET || params->bits_rule == BITS_RETARGET_BIP94);
    struct u256 target;
    struct u256 limit;
    bool is_scalable = target_expand(scaled_bits, &target);
    bool has_limit = target_expand(params->bits_limit, &limit);
    assert(is_scalable && has_limit);

    int64_t timespan_wanted = (int64_t)RETARGET_BLOCKS * params->spacing;
    int64_t timespan = last_time - first_time;
    if (timespan < timespan_wanted / 4)
        timespan = timespan_wanted / 4;
    if (timespan > timespan_wanted * 4)
        timespan = timespan_wanted * 4;

    // The lost lowest bit is part of the consensus rule. So is the overflow of a product above 256
    // bits, which is possible only after an anchor header that is easier than the limit.
    bool is_halved =
        params->retarget_halves_first && u256_bit_length(&target) >= u256_bit_length(&limit);
    if (is_halved)
        target = u256_shift_right(&target, 1);
    target = u256_multiply_u64(&target, (uint64_t)timespan, nullptr);
    target = u256_divide_u64(&target, (uint64_t)timespan_wanted);
    if (is_halved)
        target = u256_shift_left(&target, 1);
    if (u256_compare(&target, &limit) > 0)
        target = limit;
    return target_compact(&target);
}

#define DOGECOIN_SUBSIDY 1000000000000 // the least; early blocks and those of regtest have more
#define DOGECOIN_RULES                                                                             \
    .nominal_value = DOGECOIN_SUBSIDY, .outputs = 400, .min_payout = 2000000000,                   \
    .password_key = "doge"

static const struct aux_chain aux_chains[] = {
    {
        .code = 1,
        DOGECOIN_RULES,
        .params =
            {
                .name = "dogecoin",
                .first_block = "1a91e3dace36e2be3bf030a65679fe821aa1d6ef92e7c9902eb318182c355691",
                .record_number = 9,
                .coin = "DOGE",
                .coin_alias = "XDG",
                .title = "Dogecoin",
                .explorer = "https://blockchair.com/dogecoin",
                .pow = POW_SCRYPT,
                .fixed_subsidy = DOGECOIN_SUBSIDY,
                .maturity = 240,
                .spacing = 60,
                .p2pkh_version = 0x1e,
                .p2sh_versions = {0x16, 0x16},
                .secret_version = 0x9e,
                .uri_scheme = "dogecoin",
                .address_beginnings = "D, 9 or A",
                DOGECOIN_CORE,
                .daemon_prune_mib = 5000,
                .daemon_disk_gb = 40,
                .daemon_download_gb = 300,
                .daemon_has_one_prevblk = true,
                .daemon_rpc_option = "server=1",
                .rpc_port = 22555,
                .rpc_chain_names = {"main"},
            },
    },
    {
        .code = 4,
        DOGECOIN_RULES,
        .params =
            {
                .name = "dogecoin-regtest",
                .record_number = 10,
                .pow = POW_SCRYPT,
                .fixed_subsidy = DOGECOIN_SUBSIDY,
                .maturity = 60,
                .spacing = 60,
                .p2pkh_version = 0x6f,
                .p2sh_versions = {0xc4, 0xc4},
                .secret_version = 0xef,
                .uri_scheme = "dogecoin",
                .address_beginnings = "m, n or 2",
                DOGECOIN_CORE,
                .daemon_has_one_prevblk = true,
                .daemon_folder = "regtest",
                .daemon_rpc_option = "server=1",
                .rpc_port = 18332,
                .rpc_chain_names = {"regtest"},
            },
    },
    {
        .code = 64,
        DOGECOIN_RULES,
        .params =
            {
                .name = "devchain-aux",
                .record_number = 11,
                .pow = POW_SCRYPT,
                .fixed_subsidy = DOGECOIN_SUBSIDY,
                .maturity = 60,
                .spacing = 60,
                .p2pkh_version = 0x6f,
                .p2sh_versions = {0xc4, 0xc4},
                .secret_version = 0xef,
                .uri_scheme = "dogecoin",
                .address_beginnings = "m, n or 2",
                DEVCHAIN,
                .daemon_has_one_prevblk = true,
                .rpc_port = 20643,
                .rpc_chain_names = {"devchain-aux"},
            },
    },
};

const struct aux_chain *aux_chain_row(size_t i)
{
    return i < sizeof aux_chains / sizeof aux_chains[0] ? &aux_chains[i] : nullptr;
}

const struct aux_chain *aux_chain_by_name(const char *name)
{
    for (size_t i = 0; aux_chain_row(i) != nullptr; i++) {
        if (strcmp(aux_chains[i].params.name, name) == 0)
            return &aux_chains[i];
    }
    return nullptr;
}

const struct aux_chain *aux_chain_usual(const struct chain_params *chain)
{
    return chain->usual_aux_chain == nullptr ? nullptr : aux_chain_by_name(chain->usual_aux_chain);
}

const struct aux_chain *aux_chain_possible(const struct chain_params *chain)
{
    for (size_t i = 0; aux_chain_row(i) != nullptr; i++) {
        if (aux_chains[i].params.pow == chain->pow)
            return &aux_chains[i];
    }
    return nullptr;
}

const struct chain_params *chain_params_by_record_number(unsigned number)
{
    for (size_t i = 0; chain_params_row(i) != nullptr; i++) {
        if (chains[i].record_number == number)
            return &chains[i];
    }
    for (size_t i = 0; aux_chain_row(i) != nullptr; i++) {
        if (aux_chains[i].params.record_number == number)
            return &aux_chains[i].params;
    }
    return nullptr;
}

bool chain_params_is_aux(const struct chain_params *params)
{
    return aux_chain_by_name(params->name) != nullptr;
}

static bool begins_with(const struct chain_params *params, const char *first_block)
{
    return params->first_block != nullptr && strcmp(params->first_block, first_block) == 0;
}

const struct chain_params *chain_params_by_first_block(const char *id)
{
    for (size_t i = 0; i < sizeof(chains) / sizeof(chains[0]); i++) {
        if (begins_with(&chains[i], id))
            return &chains[i];
    }
    for (size_t i = 0; i < sizeof(aux_chains) / sizeof(aux_chains[0]); i++) {
        if (begins_with(&aux_chains[i].params, id))
            return &aux_chains[i].params;
    }
    return nullptr;
}
