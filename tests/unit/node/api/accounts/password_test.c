// Hashes and their check; each costs some 50 ms.
#include "node/api/accounts/password.h"
#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"

UNIT_TEST(hashed_password_is_right_and_another_is_not)
{
    struct password_job make = {.fresh = "correct horse battery"};
    password_job_run(&make);
    assert_int_equal(strncmp(make.hash, "$argon2id$v=19$m=65536,t=2,p=1$", 31), 0);
    assert_true(password_hash_is_ours(make.hash));
    assert_string_equal(make.fresh, ""); // wiped
    struct password_job check = {.old = "correct horse battery"};
    snprintf(check.against, sizeof(check.against), "%s", make.hash);
    password_job_run(&check);
    assert_true(check.is_right);
    assert_string_equal(check.old, "");
    assert_string_equal(check.hash, "");
    snprintf(check.old, sizeof(check.old), "correct horse batterz");
    password_job_run(&check);
    assert_false(check.is_right);
}

UNIT_TEST(new_password_is_not_hashed_where_the_old_one_is_wrong)
{
    struct password_job job = {.old = "something else", .fresh = "correct horse battery"};
    snprintf(job.against, sizeof(job.against), "%s", password_hash_unused());
    password_job_run(&job);
    assert_false(job.is_right);
    assert_string_equal(job.hash, "");
}

// Else a name that does not exist would be told from one that does by the time of the answer.
UNIT_TEST(hash_of_nobody_is_one_of_ours)
{
    assert_true(password_hash_is_ours(password_hash_unused()));
}

UNIT_TEST(hashes_of_other_kinds_are_not_ours)
{
    static const char *const hashes[] = {
        "",
        "x",
        "$argon2i$v=19$m=65536,t=2,p=1$c2hvYWwtbm9ib2R5LTE2YQ$"
        "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
        "$argon2id$v=19$m=8,t=1,p=1$c2hvYWwtbm9ib2R5LTE2YQ$"
        "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
        "$argon2id$v=19$m=65536,t=2,p=1$c2hvYWwtbm9ib2R5LTE2YQ",
        "$argon2id$v=19$m=65536,t=2,p=1$c2hvYWwtbm9ib2R5LTE2YQ$"
        "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA\xff",
        "$argon2id$v=19$m=65536,t=2,p=1$c2hvYWwtbm9ib2R5LTE2YQ$"
        "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
    };
    for (size_t i = 0; i < sizeof(hashes) / sizeof(hashes[0]); i++)
        assert_false(password_hash_is_ours(hashes[i]));
}

UNIT_TEST(passwords_have_a_size)
{
    char text[PASSWORD_SIZE_MAX + 2];
    memset(text, 'x', sizeof(text));
    text[PASSWORD_SIZE_MAX + 1] = '\0';
    assert_non_null(password_wrong(text));
    text[PASSWORD_SIZE_MAX] = '\0';
    assert_null(password_wrong(text));
    text[PASSWORD_SIZE_MIN] = '\0';
    assert_null(password_wrong(text));
    text[3] = '\n';
    assert_non_null(password_wrong(text));
    assert_non_null(password_wrong("nine byte"));
    assert_non_null(password_wrong(""));
}
