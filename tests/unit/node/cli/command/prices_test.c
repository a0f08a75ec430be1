// Prices go to the right coin where the name of one coin begins with that of another.
#include "node/cli/command/prices.h"
#include <stdio.h>
#include <stdlib.h>
#include "node/coin/prices.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/support/utf16.h"

#define EARLIER ((enum coin)2) // Bitcoin, after a change to a pool on Bitcoin Cash

// The coin that gets the price, or -1 after a refusal.
static int coin_of(const char *given, enum coin usual)
{
    const struct command_chains chains = {{[COIN_OWN] = chain_params_by_name("bitcoincash"),
                                           [EARLIER] = chain_params_by_name("bitcoin")}};
    struct prices prices[COINS_RECORDED_MAX] = {{.count = 0}};
    struct command_line *line = calloc(1, sizeof(*line));
    int found = -1;
    line->options[0] = "price";
    line->values[0] = given;
    line->options_count = 1;
    bool is_read = command_prices_read(line, &chains, usual, prices);
    for (int coin = 0; coin < COINS_RECORDED_MAX; coin++) {
        found = is_read && prices[coin].count > 0 ? coin : found;
        prices_clear(&prices[coin]);
    }
    free(line);
    return found;
}

static int coin_of_file(const struct test_folder *folder, const char *name, const char *heading,
                        enum coin usual)
{
    char path[TEST_PATH_SIZE];
    FILE *file = fopen(test_folder_file(folder, name, path), "we");
    assert_non_null(file);
    fprintf(file, "%s2026-01-01,400\n", heading);
    fclose(file);
    return coin_of(path, usual);
}

UNIT_TEST(coin_is_named_in_one_word_or_two)
{
    const char *const cash[] = {"BCH=400", "bitcoincash=400", "Bitcoin Cash=400",
                                "bitcoin-cash=400", "bitcoin_cash=400"};
    for (size_t i = 0; i < sizeof(cash) / sizeof(cash[0]); i++)
        assert_int_equal(coin_of(cash[i], EARLIER), COIN_OWN);
    assert_int_equal(coin_of("Bitcoin=60000", COIN_OWN), EARLIER);
}

UNIT_TEST(file_of_one_coin_is_refused_for_the_other)
{
    static const struct {
        const char *name, *heading;
        enum coin coin;
    } files[] = {{"Bitcoin Cash_1_1_2026_historical_data.csv", "", COIN_OWN},
                 {"bitcoin-cash.csv", "", COIN_OWN},
                 {"bitcoin_cash.csv", "", COIN_OWN},
                 {"a.csv", "Date,Bitcoin Cash\n", COIN_OWN},
                 {"Bitcoin_1_1_2026_historical_data.csv", "", EARLIER},
                 {"b.csv", "Date,Bitcoin price\n", EARLIER}};
    const struct test_folder folder = test_folder_new();
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        const char *name = files[i].name, *heading = files[i].heading;
        enum coin coin = files[i].coin, other = coin == COIN_OWN ? EARLIER : COIN_OWN;
        assert_int_equal(coin_of_file(&folder, name, heading, coin), coin);
        assert_int_equal(coin_of_file(&folder, name, heading, other), -1);
    }
    test_folder_remove(&folder);
}

// The node has never mined the coin in the name.
UNIT_TEST(file_of_a_foreign_coin_is_refused)
{
    static const struct {
        const char *name;
        int coin;
    } files[] = {{"ltc-usd-max.csv", -1},
                 {"Dogecoin.csv", -1},
                 {"bch-ltc.csv", COIN_OWN},
                 {"regtest.csv", COIN_OWN}};
    const struct test_folder folder = test_folder_new();
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
        assert_int_equal(coin_of_file(&folder, files[i].name, "", COIN_OWN), files[i].coin);
    test_folder_remove(&folder);
}

UNIT_TEST(file_in_utf16_needs_its_mark)
{
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    test_folder_file(&folder, "a.csv", path);
    for (enum utf16_form form = 0; form < UTF16_FORMS; form++) {
        assert_true(utf16_write_file(path, "2026-01-01\t400\r\n", form));
        assert_int_equal(coin_of(path, COIN_OWN), utf16_has_mark(form) ? COIN_OWN : -1);
    }
    test_folder_remove(&folder);
}

UNIT_TEST(price_is_void_only_on_a_public_test_network)
{
    for (size_t i = 0; chain_params_row(i) != nullptr; i++) {
        const struct chain_params *chain = chain_params_row(i);
        const struct command_chains chains = {{[COIN_OWN] = chain}};
        struct prices prices = {.count = 0};
        struct error error;
        assert_true(coin_prices_read(
            &prices, &(struct coin_prices_input){"400", "", chains.of, COIN_OWN}, &error));
        assert_int_equal(prices.is_void,
                         chain->code == CHAIN_CHIPNET || chain->code == CHAIN_TESTNET4);
        prices_clear(&prices);
    }
}
