// User name and password at a fall-back pool, for a miner that lacks some of the values.
#include "node/mining/upstream/credentials.h"
#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"

static const struct credentials_miner miner = {.address = "bc1qme"};

UNIT_TEST(account_is_hidden_in_the_words_of_a_pool)
{
    char words[] = "unknown user ana.rig at banana";
    credentials_hide_account(&(struct credentials){.user = "{address}.{worker}"}, words);
    assert_string_equal(words, "unknown user ana.rig at banana");
    credentials_hide_account(&(struct credentials){.user = "ana.{worker}"}, words);
    assert_string_equal(words, "unknown user ***.rig at banana");
    char more[] = "invalid worker: qq12 or bobrig";
    credentials_hide_account(&(struct credentials){.user = "in:QQ12.bob{worker}"}, more);
    assert_string_equal(more, "invalid worker: **** or ***rig");
}

UNIT_TEST(missing_value_leaves_no_separator_and_no_empty_password)
{
    struct credentials login;
    credentials_write(&(struct credentials){"{address}_{worker}", "{worker}"}, &miner, &login);
    assert_string_equal(login.user, "bc1qme");
    assert_string_equal(login.password, "x");
    credentials_write(&(struct credentials){"me{worker}", "doge={doge}"}, &miner, &login);
    assert_string_equal(login.user, "me");
    assert_string_equal(login.password, "doge=none");
}

UNIT_TEST(result_that_is_too_long_is_cut)
{
    struct credentials login, patterns = {.user = "{address}{address}{address}."};
    struct credentials_miner longest = {.worker = ""};
    memset(longest.address, 'a', sizeof(longest.address) - 1);
    credentials_write(&patterns, &longest, &login);
    assert_in_range(strlen(login.user), 2 * strlen(longest.address), sizeof(login.user) - 1);
    assert_null(strchr(login.user, '.'));
}

#define CASH "qz693kls2hz9clfx9fxwfkn8359qwxdejqcxmmndfh"

static void assert_respelled(const char *chain, const char *user, const char *expected)
{
    struct credentials login = {};
    snprintf(login.user, sizeof(login.user), "%s", user);
    assert_int_equal(credentials_respell(chain_params_by_name(chain), &login),
                     strcmp(user, expected) != 0);
    assert_string_equal(login.user, expected);
}

UNIT_TEST(only_a_cash_address_that_is_the_payee_has_another_spelling)
{
    const char *cash = "bitcoincash-regtest";
    assert_respelled(cash, "bchreg:" CASH, CASH);
    assert_respelled(cash, CASH "_rig", "bchreg:" CASH "_rig");
    assert_respelled(cash, "QZ693KLS2HZ9CLFX9FXWFKN8359QWXDEJQCXMMNDFH.Rig", "bchreg:" CASH ".Rig");
    assert_respelled(cash, "ana." CASH, "ana." CASH);
    const char *segwit = "BC1QW508D6QEJXTDG4Y5R3ZARVARY0C5XW7KV8F3T4.rig";
    assert_respelled("bitcoin", segwit, segwit);
    char full[250];
    snprintf(full, sizeof(full), CASH ".%0206d", 0);
    assert_respelled(cash, full, full); // the prefix would cut off the worker's name
}
