// `shoal pool` without a coin daemon: exit status and output.
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/encoding/u256.h"
#include "node/io/pool/choices.h"
#include "node/io/pool/file.h"
#include "node/coin/pow/target.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/unit/node/cli/command/run.h"
#include "tests/unit/node/config/values/invitation_sample.h"

#define WHOLE                                                                                      \
    "--chain", "regtest", "--name", "reef", "--hashrate", "1M", "--anchor-height", "0",            \
        "--anchor-header", ANCHOR

UNIT_TEST(pool_new_writes_a_file_that_check_takes)
{
    char path[] = "/tmp/shoal-pool-XXXXXX", again[80];
    int file = mkstemp(path);
    close(file);
    unlink(path);
    struct said made, checked, shown;
    struct run new = {"pool", ARGV("new", WHOLE, "--min-payout=70000", path)};
    assert_int_equal(run(&new, &made), EXIT_OK);
    struct run check = {"pool", ARGV("check", path)};
    assert_int_equal(run(&check, &checked), EXIT_OK);
    snprintf(again, sizeof(again), "pool_id %.70s", checked.out);
    assert_string_equal(made.out, again);
    assert_non_null(strstr(made.error, "All nodes need this file"));
    assert_non_null(strstr(checked.error, "pool \"reef\" on regtest"));
    assert_null(strstr(made.error, "Merged mining"));
    struct run show = {"pool", ARGV("show", path)};
    assert_int_equal(run(&show, &shown), EXIT_OK);
    assert_non_null(strstr(shown.out, "70000"));
    assert_non_null(strstr(shown.out, again));
    // An existing pool file is never overwritten: its miners would lose their pool.
    assert_fails(&new, EXIT_FAILED, strerror(EEXIST));
    unlink(path);
}

#define CHAIN(name) "new", "--chain", name, "--name", "reef", "--anchor-header", ANCHOR, "-"

UNIT_TEST(new_pool_mines_dogecoin_with_litecoin)
{
    const struct {
        const char *const *argv;
        const char *line, *advice;
    } cases[] = {
        {ARGV(CHAIN("litecoin"), "--hashrate=1G"), "\naux_chain = dogecoin\n", "doge=ADDRESS"},
        {ARGV(CHAIN("litecoin"), "--hashrate=1G", "--aux-chain=none"), "\naux_chain = none\n",
         "Merged mining: none"},
        {ARGV(CHAIN("litecoin-regtest")), "\naux_chain = none\n", "Merged mining: none"},
        {ARGV(CHAIN("devchain-scrypt"), "--aux-chain", "devchain-aux"),
         "\naux_chain = devchain-aux\n", "Merged mining: devchain-aux"},
        {ARGV(CHAIN("bitcoin"), "--hashrate=1P"), "\naux_chain = none\n", ""},
        {ARGV(CHAIN("litecoin"), "--hashrate=1G", "--version=1"), "\nversion = 1\n", ""},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct said said;
        assert_int_equal(run(&(struct run){"pool", cases[i].argv}, &said), EXIT_OK);
        assert_non_null(strstr(said.out, cases[i].line));
        assert_non_null(strstr(said.error, cases[i].advice));
    }
}

UNIT_TEST(typed_name_of_a_new_pool_is_converted_or_refused)
{
    const char *const cases[][2] = {
        {"Gärtner", "gartner"},
        {"Ga\u0308rtner", "gartner"},
        {"Anna's club", "annas-club"},
        {" Große Łódź – Việt 2! ", "grosse-lodz-viet-2"},
        {"-valid--name-", "-valid--name-"},
        {"Straße 8901234567890123456789012", nullptr},
        {"Straße 901234567890123456789012", "strasse-901234567890123456789012"},
        {"Клуб 1", nullptr},
        {"a\xff", nullptr},
        {"?", nullptr}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct run new = {"pool", ARGV("new", "--chain", "regtest", "--name", cases[i][0],
                                       "--anchor-header", ANCHOR, "-")};
        struct said said;
        struct pool pool;
        struct pool_error wrong;
        assert_int_equal(run(&new, &said), cases[i][1] == nullptr ? EXIT_MISUSED : EXIT_OK);
        if (cases[i][1] == nullptr)
            continue;
        assert_true(pool_parse(said.out, strlen(said.out), &pool, &wrong));
        assert_string_equal(pool.name, cases[i][1]);
    }
}

UNIT_TEST(refusal_of_a_name_never_counts_bytes_as_characters)
{
    struct run new = {"pool", ARGV("new", "--chain", "regtest", "--name", "ЖЖЖЖЖЖЖЖЖЖЖЖЖЖЖЖЖЖЖЖ",
                                   "--anchor-header", ANCHOR, "-")};
    struct said said;
    assert_int_equal(run(&new, &said), EXIT_MISUSED);
    assert_null(strstr(said.error, "40"));
}

UNIT_TEST(new_pool_has_the_sizes_of_its_chain)
{
    const struct {
        const char *const *argv;
        unsigned version, grains, room, blocks, outputs;
    } cases[] = {
        {ARGV(CHAIN("bitcoin"), "--hashrate=1P"), 3, 8, 64, 1008, 48},
        {ARGV(CHAIN("bitcoincash"), "--hashrate=1P", "--anchor-height=969696"), 3, 8, 64, 1008, 60},
        {ARGV(CHAIN("bitcoincash-regtest"), "--outputs=13"), 3, 8, 64, 1008, 13},
        {ARGV(CHAIN("litecoin"), "--hashrate=1G"), 3, 16, 128, 1152, 48},
        {ARGV(CHAIN("devchain-scrypt"), "--window-blocks=7"), 3, 16, 128, 7, 48},
        {ARGV(CHAIN("devchain"), "--grains-per-link=2"), 3, 2, 64, 1008, 48},
        {ARGV(CHAIN("devchain"), "--grains-per-link=120"), 3, 120, 960, 1008, 48},
        {ARGV(CHAIN("devchain"), "--grains-per-link=1000"), 3, 1000, 4000, 1008, 48},
        {ARGV(CHAIN("devchain"), "--grains-per-link=120", "--body-grains-max=9"), 3, 120, 9, 1008,
         48},
        {ARGV(CHAIN("litecoin"), "--hashrate=1G", "--version=2"), 2, 120, 480, 1008, 48},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct said said;
        struct pool pool;
        struct pool_error wrong;
        assert_int_equal(run(&(struct run){"pool", cases[i].argv}, &said), EXIT_OK);
        assert_true(pool_parse(said.out, strlen(said.out), &pool, &wrong));
        assert_int_equal(pool.version, cases[i].version);
        assert_int_equal(pool.grains_per_link, cases[i].grains);
        assert_int_equal(pool.body_grains_max, cases[i].room);
        assert_int_equal(pool.window_blocks, cases[i].blocks);
        assert_int_equal(pool.outputs, cases[i].outputs);
    }
}

UNIT_TEST(pool_of_version_1_is_shown_with_its_upgrade)
{
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    struct said said;
    test_folder_file(&folder, "old", path);
    struct run what = {"pool", ARGV("new", WHOLE, "--version", "1", path)};
    assert_int_equal(run(&what, &said), EXIT_OK);
    what.argv = ARGV("show", path);
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.error, "shoal pool upgrade"));
    what.argv = ARGV("upgrade", path);
    assert_fails(&what, EXIT_MISUSED, "NEW-FILE is missing: shoal pool upgrade FILE NEW-FILE");
    what.argv = ARGV("upgrade", path, "x");
    assert_fails(&what, EXIT_MISUSED, "daemon: missing; --daemon URL");
    what.argv = ARGV("upgrade", path, "x", "--daemon", "http://127.0.0.1:1");
    assert_fails(&what, EXIT_FAILED, "connection refused");
    what.argv = ARGV("upgrade", path, "x", "--daemon=http://a", "--aux-chain=gold");
    assert_fails(&what, EXIT_MISUSED, "aux_chain: unknown auxiliary chain 'gold'");
    unlink(path);
    what.argv = ARGV("new", WHOLE, path);
    assert_int_equal(run(&what, &said), EXIT_OK);
    what.argv = ARGV("show", path);
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_null(strstr(said.error, "upgrade"));
    what.argv = ARGV("upgrade", path, "x");
    assert_fails(&what, EXIT_FAILED, "already uses version 3");
    test_folder_remove(&folder);
}

UNIT_TEST(pool_new_refuses_what_is_wrong)
{
    const struct {
        const char *const *argv;
        int status;
        const char *part;
    } cases[] = {
        {ARGV("new"), EXIT_MISUSED, "FILE is missing: shoal pool new FILE"},
        {ARGV("new", "a", "b"), EXIT_MISUSED, "unexpected argument \"b\""},
        {ARGV("new", "x", "--name"), EXIT_MISUSED, "--name: value missing"},
        {ARGV("new", "x", "--nam", "y"), EXIT_MISUSED, "did you mean --name?"},
        {ARGV("new", "x", "--hashrat", "y"), EXIT_MISUSED, "did you mean --hashrate?"},
        {ARGV("new", "x", "--min-payuot"), EXIT_MISUSED, "did you mean --min-payout?"},
        {ARGV("new", "x", "--data", "y"), EXIT_MISUSED, "unknown flag --data"},
        {ARGV("new", "x", "--chain", "doge"), EXIT_MISUSED, "chain: unknown chain 'doge'"},
        {ARGV("new", "x", "--link-spacing", "0"), EXIT_MISUSED, "link_spacing: 0"},
        {ARGV("new", "x", "--hashrate", "1,200 GH/s"), EXIT_MISUSED,
         "write 1200 for thousands, or 1.2000 for decimals"},
        {ARGV("new", "x", "--chain", "regtest", "--daemon", "8332"), EXIT_FAILED,
         "neither a URL nor HOST:PORT"},
        {ARGV("new", "x", "--chain", "bitcoin", "--hashrate", "40"), EXIT_MISUSED, "hashrate: add"},
        {ARGV("new", "x", "--hashrate", "fast"), EXIT_MISUSED, "hashrate: \"fast\""},
        {ARGV("new", "x", "--hashrate", "1T", "--easiest-bits", "1d00ffff", "--chain", "regtest"),
         EXIT_MISUSED, "not both"},
        {ARGV("new", "x", "--daemon", "http://127.0.0.1:1", "--anchor-height", "0"), EXIT_MISUSED,
         "not both"},
        {ARGV("new", "x", "--daemon", "http://127.0.0.1:1"), EXIT_MISUSED, "chain: "},
        {ARGV("new", "x", "--daemon", "ftp://a", "--chain", "regtest"), EXIT_FAILED, "daemon: "},
        {ARGV("new", "x", "--daemon", "http://127.0.0.1:1", "--chain", "regtest"), EXIT_FAILED,
         "connection refused"},
        {ARGV("new", "x", "--chain", "regtest"), EXIT_MISUSED, "name: "},
        {ARGV("new", "x", "--chain", "bitcoin", "--name", "y"), EXIT_MISUSED, "--hashrate 500T"},
        {ARGV("new", "x", "--chain", "regtest", "--name", "y"), EXIT_MISUSED,
         "anchor_header: missing; --daemon URL"},
        {ARGV("new", "x", WHOLE, "--aux-chain", "dogecoin"), EXIT_MISUSED,
         "aux_chain: dogecoin has another proof of work than regtest; valid here: none"},
        {ARGV("new", "/nowhere/at/all", WHOLE), EXIT_FAILED, "cannot create \"/nowhere/at/all\""},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct run what = {"pool", cases[i].argv};
        assert_fails(&what, cases[i].status, cases[i].part);
        assert_int_equal(access("x", F_OK), -1);
    }
}

UNIT_TEST(show_and_check_take_an_invitation_and_do_not_repeat_it)
{
    static struct said said;
    static const char sample[] = SAMPLE;
    char head[sizeof(sample)], tail[sizeof(sample)], part[13];
    snprintf(part, sizeof(part), "%.12s", sample + SAMPLE_SECRET_AT);
    assert_int_equal(run(&(struct run){"pool", ARGV("check", sample)}, &said), EXIT_OK);
    assert_string_equal(said.out, SAMPLE_POOL_ID "\n");
    assert_int_equal(run(&(struct run){"pool", ARGV("show", sample)}, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "pool_id " SAMPLE_POOL_ID));
    assert_non_null(strstr(said.error, SAMPLE_SEED));
    assert_non_null(strstr(said.error, "it is a password"));
    assert_null(strstr(said.error, SAMPLE_SECRET));
    // A shell splits an invitation that is wrapped and not in quotes.
    snprintf(head, sizeof(head), "%.*s", SAMPLE_SECRET_AT, sample);
    snprintf(tail, sizeof(tail), "%s", sample + SAMPLE_SECRET_AT);
    assert_fails(&(struct run){"pool", ARGV("check", head)}, EXIT_FAILED, "cut short");
    assert_int_equal(run(&(struct run){"pool", ARGV("check", head, tail)}, &said), EXIT_MISUSED);
    assert_non_null(strstr(said.error, "as one line or in quotes"));
    assert_null(strstr(said.error, part));
    int ends[2];
    assert_int_equal(pipe(ends), 0);
    assert_int_equal(write(ends[1], sample, strlen(sample)), strlen(sample));
    close(ends[1]);
    snprintf(head, sizeof(head), "/dev/fd/%d", ends[0]);
    assert_fails(&(struct run){"pool", ARGV("check", head)}, EXIT_FAILED, "from a pipe");
    close(ends[0]);
}

UNIT_TEST(pool_check_names_file_line_and_key)
{
    char path[] = "/tmp/shoal-pool-XXXXXX", part[80];
    int file = mkstemp(path);
    static const char text[] = "name = reef\nlink_spacing = 0\n";
    assert_int_equal(write(file, text, sizeof(text) - 1), sizeof(text) - 1);
    close(file);
    struct run what = {"pool", ARGV("check", path)};
    snprintf(part, sizeof(part), "%s:2: link_spacing: ", path);
    assert_fails(&what, EXIT_FAILED, part);
    unlink(path);
    what.argv = ARGV("check", "/nowhere");
    snprintf(part, sizeof(part), "cannot read \"/nowhere\": %s", strerror(ENOENT));
    assert_fails(&what, EXIT_FAILED, part);
    what.argv = ARGV("show");
    assert_fails(&what, EXIT_MISUSED, "POOL is missing: shoal pool show POOL");
    what.argv = ARGV("check", "a", "b");
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"b\"");
    what.argv = ARGV("check", "a", "--name", "b");
    assert_fails(&what, EXIT_MISUSED, "unknown flag --name");
    what.argv = ARGV("make");
    assert_fails(&what, EXIT_MISUSED, "shoal pool new, upgrade, show, check or secret");
    what.argv = ARGV("check", "/tmp");
    snprintf(part, sizeof(part), "cannot read \"/tmp\": %s; Docker creates one", strerror(EISDIR));
    assert_fails(&what, EXIT_FAILED, part);
}

UNIT_TEST(secret_is_new_each_time_and_taken_by_the_configuration)
{
    struct said first, second;
    struct run what = {"pool", ARGV("secret")};
    assert_int_equal(run(&what, &first), EXIT_OK);
    assert_int_equal(run(&what, &second), EXIT_OK);
    assert_int_equal(strlen(first.out), 65);
    assert_int_equal(strspn(first.out, "0123456789abcdef"), 64);
    assert_string_not_equal(first.out, second.out);
    first.out[64] = '\0';
    what = (struct run){"config", ARGV("--pool", "regtest", "--data", "/nowhere", "--daemon",
                                       "http://a", "--secret", first.out)};
    assert_int_equal(run(&what, &second), EXIT_OK);
    assert_null(strstr(second.out, first.out));
    what = (struct run){"pool", ARGV("secret", "32")};
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"32\"");
}

UNIT_TEST(easiest_bits_fit_a_tenth_of_the_hashrate)
{
    struct u256 target;
    assert_true(target_expand(pool_easiest_bits(1e15, 30), &target));
    struct u256 work = target_work(&target);
    double hashes = u256_to_double(&work);
    assert_true(hashes > 0.99 * 3e15 && hashes < 1.01 * 3e15);
    assert_true(
        target_expand(pool_easiest_bits(1e6, 1),
                      &target)); // the target never becomes harder: it fits the whole hashrate
    work = target_work(&target);
    hashes = u256_to_double(&work);
    assert_true(hashes > 0.99 * 1e6 && hashes < 1.01 * 1e6);
    assert_int_equal(pool_easiest_bits(1e-3, 30), 0x21008000);
    assert_true(target_bits_are_canonical(pool_easiest_bits(1e23, 3600)));
}

UNIT_TEST(show_names_the_hashrate_for_which_the_pool_was_made)
{
    static const char *const cases[][3] = {
        {"500G", "30", " 500 GH/s"}, {"1P", "7", " 1.00 PH/s"}, {"12.5T", "1", " 12.5 TH/s"}};
    const struct test_folder folder = test_folder_new();
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char path[TEST_PATH_SIZE];
        struct said said;
        test_folder_file(&folder, cases[i][0], path);
        struct run new = {"pool",
                          ARGV("new", path, "--chain=regtest", "--name=reef", "--anchor-header",
                               ANCHOR, "--hashrate", cases[i][0], "--link-spacing", cases[i][1])};
        assert_int_equal(run(&new, &said), EXIT_OK);
        assert_int_equal(run(&(struct run){"pool", ARGV("show", path)}, &said), EXIT_OK);
        assert_non_null(strstr(said.error, cases[i][2]));
    }
    test_folder_remove(&folder);
}

UNIT_TEST(pool_on_a_test_chain_fits_one_core)
{
    static const char *const chains[][2] = {{"regtest", "1M"}, {"litecoin-regtest", "2k"}};
    for (size_t i = 0; i < 2; i++) {
        struct said said[2];
        char hashrate[32];
        snprintf(hashrate, sizeof(hashrate), "--hashrate=%s", chains[i][1]);
        const char *const argv[] = {"new",        "--name",          "reef", "--chain",
                                    chains[i][0], "--genesis-time",  "1",    "--anchor-height",
                                    "0",          "--anchor-header", ANCHOR, "-",
                                    nullptr};
        const char *const same[] = {"new",        "--name",
                                    "reef",       "--chain",
                                    chains[i][0], "--genesis-time",
                                    "1",          "--anchor-height",
                                    "0",          "--anchor-header",
                                    ANCHOR,       "-",
                                    hashrate,     nullptr};
        assert_int_equal(run(&(struct run){"pool", argv}, &said[0]), EXIT_OK);
        assert_int_equal(run(&(struct run){"pool", same}, &said[1]), EXIT_OK);
        assert_string_equal(said[0].out, said[1].out);
    }
}

// ANCHOR with the time 2027-05-14 12:00 UTC.
#define LATE_ANCHOR                                                                                \
    "0100000000000000000000000000000000000000000000000000000000000000000000003ba3edfd7a7b12b27ac7" \
    "2c3e67768f617fc81bc3888a51323a9fb8aa4b1e5e4ac0ece66bffff7f2002000000"
#define LATE                                                                                       \
    "new", "--chain", "bitcoincash-regtest", "--name", "reef", "--anchor-header", LATE_ANCHOR

UNIT_TEST(pool_with_a_late_anchor_is_shown_but_not_made_or_started)
{
    static const char reason[] = "block 2016 is not from before 2027-05-14 12:00 UTC";
    struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    struct said said;
    struct pool pool;
    struct error error;
    test_folder_file(&folder, "pool", path);
    assert_fails(&(struct run){"pool", ARGV(LATE, "--anchor-height", "2016", path)}, EXIT_FAILED,
                 reason);
    assert_int_equal(run(&(struct run){"pool", ARGV(LATE, "--anchor-height", "0", path)}, &said),
                     EXIT_OK);
    assert_true(pool_file_read(path, &pool, &error));
    pool.anchor_height = 2016;
    assert_true(pool_file_write(test_folder_file(&folder, "late", path), &pool, &error));
    const char *const *node = ARGV("--pool", path, "--data", folder.path, "--daemon",
                                   "http://127.0.0.1:1", "--upnp", "0", "--rendezvous", "0");
    assert_int_equal(run(&(struct run){"pool", ARGV("show", path)}, &said), EXIT_OK);
    assert_non_null(strstr(said.error, "anchor is too late"));
    assert_int_equal(run(&(struct run){"config", node}, &said), EXIT_FAILED);
    assert_non_null(strstr(said.error, reason));
    assert_fails(&(struct run){"pool", ARGV("check", path)}, EXIT_FAILED, reason);
    assert_fails(&(struct run){"node", node}, EXIT_FAILED, reason);
    test_folder_remove(&folder);
}
