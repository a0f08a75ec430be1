// User name and password at a fall-back pool, for a miner that lacks some of the values.
#include "node/mining/upstream/credentials.h"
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
