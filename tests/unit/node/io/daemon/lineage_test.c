// Which coin the blocks of a daemon show, for each coin that a pool can want.
#include "node/io/daemon/lineage.h"
#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"

#define BITCOIN_0  "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f"
#define LITECOIN_0 "12a765e31ffd4059bada1e25190f6e98c99d9714d334efa41a195a7e7e04bfe2"
#define REGTEST_0  "0f9188f13cb7b2c71f2a335e3a4fc328bf5beb436012afca590b1a11466e2206"
#define CASH_1     "000000000000000000651ef99cb9fcbe0dadde1d424bd9f15ff20136191a5eec"
#define CASH_2     "0000000000000000004626ff6e3b936941d341c5932ece4357eeccac44e6d56c"
#define CASH_3     "0000000000000000029e471c41818d24b8b74c911071c4ef0b4a0509f9b5a8ce"
#define ANCHOR     "00000000000000000000000000000000000000000000000000000000000000aa"
#define OTHER      "00000000000000000000000000000000000000000000000000000000000000bb"
#define SYNCED     970000

static const int64_t heights[] = {0, 478559, 556767, 661648, 969696};

// The ids of a daemon at those heights; nullptr: it refuses the call.
struct ids {
    const char *at[5];
};
static const struct ids bitcoin = {{BITCOIN_0, OTHER, OTHER, OTHER, ANCHOR}};
static const struct ids cash = {{BITCOIN_0, CASH_1, CASH_2, CASH_3, ANCHOR}};
static const struct ids sv = {{BITCOIN_0, CASH_1, OTHER, OTHER, OTHER}};
static const struct ids ecash = {{BITCOIN_0, CASH_1, CASH_2, OTHER, OTHER}};
static const struct ids litecoin = {{LITECOIN_0, OTHER, OTHER, OTHER, ANCHOR}};
static const struct ids proxy = {{nullptr, nullptr, nullptr, nullptr, ANCHOR}};

static struct lineage check(const char *chain, const struct ids *ids, int64_t tip_height)
{
    struct lineage lineage = {
        .wanted = chain_params_by_name(chain), .tip_height = tip_height, .anchor_height = 969696};
    assert_true(hash_from_display(&lineage.anchor, ANCHOR));
    for (int64_t height; lineage_next(&lineage, &height);) {
        char text[80] = "null";
        assert_true(height <= tip_height);
        for (size_t i = 0; i < 5; i++) {
            if (heights[i] == height && ids->at[i] != nullptr)
                snprintf(text, sizeof(text), "\"%s\"", ids->at[i]);
        }
        struct json *json = json_parse(text, strlen(text), 1);
        lineage_take(&lineage, json_root(json));
        json_free(json);
    }
    return lineage;
}

UNIT_TEST(other_coin_is_named_as_soon_as_the_daemon_has_a_block_of_its_own)
{
    static const struct {
        const char *chain;
        const struct ids *ids;
        int64_t height;
        const char *named; // nullptr: it passes
    } cases[] = {
        {"bitcoincash", &cash, SYNCED, nullptr},
        {"bitcoincash", &bitcoin, 478558, nullptr},
        {"bitcoincash", &bitcoin, 478559, "of Bitcoin, not of Bitcoin Cash:"},
        {"bitcoincash", &bitcoin, SYNCED, "of Bitcoin, not of Bitcoin Cash:"},
        {"bitcoincash", &sv, 556766, nullptr},
        {"bitcoincash", &sv, SYNCED, "of Bitcoin SV, not of Bitcoin Cash:"},
        {"bitcoincash", &ecash, 661647, nullptr},
        {"bitcoincash", &ecash, 661648, "of eCash, not of Bitcoin Cash:"},
        {"bitcoincash", &litecoin, 5, "of Litecoin, not of Bitcoin Cash:"},
        {"bitcoincash", &proxy, SYNCED, nullptr},
        {"bitcoin", &bitcoin, SYNCED, nullptr},
        {"bitcoin", &cash, 478558, nullptr},
        {"bitcoin", &cash, 478559, "of Bitcoin Cash, not of Bitcoin:"},
        {"bitcoin", &cash, SYNCED, "of Bitcoin Cash, not of Bitcoin:"},
        {"bitcoin", &sv, SYNCED, "of Bitcoin SV, not of Bitcoin:"},
        {"bitcoin", &ecash, SYNCED, "of eCash, not of Bitcoin:"},
        {"bitcoin", &proxy, SYNCED, nullptr},
        {"litecoin", &litecoin, SYNCED, nullptr},
        {"litecoin", &bitcoin, SYNCED, "of Bitcoin, not of Litecoin:"},
        {"litecoin", &cash, SYNCED, "of Bitcoin Cash, not of Litecoin:"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct error error = {};
        struct lineage lineage = check(cases[i].chain, cases[i].ids, cases[i].height);
        bool is_right = lineage_is_right(&lineage, "URL", &error);
        if (cases[i].named == nullptr ? !is_right : strstr(error.text, cases[i].named) == nullptr)
            fail_msg("case %zu: %s", i, error.text);
    }
}

UNIT_TEST(anchor_refuses_a_fork_that_the_table_lacks)
{
    struct error error;
    const struct ids later = {{BITCOIN_0, CASH_1, CASH_2, CASH_3, OTHER}};
    struct lineage lineage = check("bitcoincash", &later, 969695);
    assert_true(lineage_is_right(&lineage, "URL", &error));
    lineage = check("bitcoincash", &later, 969696);
    assert_false(lineage_is_right(&lineage, "URL", &error));
    assert_non_null(strstr(error.text, "pool's anchor (" OTHER " instead of " ANCHOR));
}

static bool is_open(const char *chain, const struct ids *ids, int64_t height)
{
    struct lineage lineage = check(chain, ids, height);
    return lineage_is_open(&lineage);
}

static const char *hint(const char *chain, const char *subversion)
{
    return lineage_hint(chain_params_by_name(chain), subversion)->name;
}

UNIT_TEST(program_is_a_hint_while_the_blocks_fit_two_chains)
{
    assert_true(is_open("bitcoin", &cash, 478558));
    assert_true(is_open("regtest", &(struct ids){{REGTEST_0}}, SYNCED));
    assert_false(is_open("bitcoin", &bitcoin, 478559));
    assert_false(is_open("bitcoincash", &cash, 478559));
    assert_false(is_open("litecoin", &litecoin, 5));
    assert_string_equal(hint("bitcoin", "/Bitcoin Cash Node:29.0.0(EB32.0)/"), "bitcoincash");
    assert_string_equal(hint("bitcoin", "/bchd:0.22.2(EB32.0)/"), "bitcoincash");
    assert_string_equal(hint("regtest", "/Bitcoin Cash Node:28.0.1/"), "bitcoincash-regtest");
    assert_string_equal(hint("bitcoincash", "/Satoshi:29.0.0(Bitcoin Cash Node)/"), "bitcoin");
}

// bchd gives that network the name of Bitcoin's testnet4, and it has the first block of chipnet.
UNIT_TEST(testnet4_of_bitcoin_cash_is_neither_testnet4_nor_chipnet)
{
    const struct chain_params *chipnet = chain_params_by_name("chipnet");
    const struct lineage lineage = check("testnet4", &(struct ids){{chipnet->first_block}}, 1000);
    assert_string_equal(lineage_other_coin(&lineage), "Bitcoin Cash");
    assert_false(lineage_has_name(chipnet, "testnet4") || lineage_has_name(chipnet, "test4"));
}
