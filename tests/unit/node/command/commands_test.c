// Commands without a running node, and commands with wrong arguments: exit status and output.
#include "node/command/command_line.h"
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>
#include "node/base/u256.h"
#include "node/command/command_pool.h"
#include "node/command/password_prompt.h"
#include "node/pow/target.h"

#define ARGUMENTS_MAX 40

struct said {
    char out[131072];
    char error[4096];
};

struct run {
    const char *command;
    const char *const *argv;
};

static void read_back(int file, char *out, size_t capacity)
{
    ssize_t size = pread(file, out, capacity - 1, 0);
    out[size < 0 ? 0 : size] = '\0';
    close(file);
}

static int temporary_file(void)
{
    char path[] = "/tmp/shoal-said-XXXXXX";
    int file = mkstemp(path);
    assert_true(file >= 0);
    unlink(path);
    return file;
}

// Runs a command and captures standard output and standard error. argv ends with NULL.
static int run(const struct run *run, struct said *said)
{
    int out = temporary_file(), error = temporary_file(), argc = 0;
    fflush(NULL);
    int old_out = dup(STDOUT_FILENO), old_error = dup(STDERR_FILENO);
    dup2(out, STDOUT_FILENO);
    dup2(error, STDERR_FILENO);
    while (run->argv[argc] != NULL)
        argc++;
    int status = command_line_run(command_find(run->command), argc, run->argv);
    fflush(NULL);
    dup2(old_out, STDOUT_FILENO);
    dup2(old_error, STDERR_FILENO);
    close(old_out);
    close(old_error);
    read_back(out, said->out, sizeof(said->out));
    read_back(error, said->error, sizeof(said->error));
    return status;
}

#define ARGV(...)                                                                                  \
    (const char *const[])                                                                          \
    {                                                                                              \
        __VA_ARGS__, NULL                                                                          \
    }

static void assert_fails(const struct run *what, int status, const char *part)
{
    struct said said;
    int found = run(what, &said);
    if (found != status || strstr(said.error, part) == NULL)
        fail_msg("status %d, \"%s\" instead of %d, \"%s\"", found, said.error, status, part);
    assert_memory_equal(said.error, "shoal: ", 7);
}

#define ANCHOR                                                                                     \
    "0100000000000000000000000000000000000000000000000000000000000000000000003ba3edfd7a7b12b27ac7" \
    "2c3e67768f617fc81bc3888a51323a9fb8aa4b1e5e4adae5494dffff7f2002000000"
#define WHOLE                                                                                      \
    "--chain", "regtest", "--name", "reef", "--hashrate", "1M", "--anchor-height", "0",            \
        "--anchor-header", ANCHOR

static void pool_new_writes_a_file_that_check_takes(void **state)
{
    (void)state;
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
    assert_non_null(strstr(made.error, "Copy this file to all other nodes"));
    assert_non_null(strstr(checked.error, "pool \"reef\" on regtest"));
    assert_null(strstr(made.error, "Merged mining"));
    struct run show = {"pool", ARGV("show", path)};
    assert_int_equal(run(&show, &shown), EXIT_OK);
    assert_non_null(strstr(shown.out, "70000"));
    assert_non_null(strstr(shown.out, again));
    // An existing pool file is never overwritten: its miners would lose their pool.
    assert_fails(&new, EXIT_FAILED, "File exists");
    unlink(path);
}

#define CHAIN(name) "new", "--chain", name, "--name", "reef", "--anchor-header", ANCHOR, "-"

static void new_pool_mines_dogecoin_with_litecoin(void **state)
{
    (void)state;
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

static void new_pool_has_the_grains_and_the_window_of_its_chain(void **state)
{
    (void)state;
    const struct {
        const char *const *argv;
        unsigned version, grains, room, blocks;
    } cases[] = {
        {ARGV(CHAIN("bitcoin"), "--hashrate=1P"), 3, 8, 64, 1008},
        {ARGV(CHAIN("litecoin"), "--hashrate=1G"), 3, 16, 128, 1152},
        {ARGV(CHAIN("devchain-scrypt"), "--window-blocks=7"), 3, 16, 128, 7},
        {ARGV(CHAIN("devchain"), "--grains-per-link=2"), 3, 2, 64, 1008},
        {ARGV(CHAIN("devchain"), "--grains-per-link=120"), 3, 120, 960, 1008},
        {ARGV(CHAIN("devchain"), "--grains-per-link=1000"), 3, 1000, 4000, 1008},
        {ARGV(CHAIN("devchain"), "--grains-per-link=120", "--body-grains-max=9"), 3, 120, 9, 1008},
        {ARGV(CHAIN("litecoin"), "--hashrate=1G", "--version=2"), 2, 120, 480, 1008},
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
    }
}

static void pool_of_version_1_is_shown_with_its_upgrade(void **state)
{
    (void)state;
    char folder[] = "/tmp/shoal-pool-XXXXXX", path[64];
    struct said said;
    assert_non_null(mkdtemp(folder));
    snprintf(path, sizeof(path), "%s/old", folder);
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
    unlink(path);
    rmdir(folder);
}

static void pool_new_refuses_what_is_wrong(void **state)
{
    (void)state;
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

static void pool_check_names_file_line_and_key(void **state)
{
    (void)state;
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
    assert_fails(&what, EXIT_FAILED, "cannot read \"/nowhere\": No such file");
    what.argv = ARGV("show");
    assert_fails(&what, EXIT_MISUSED, "FILE is missing: shoal pool show FILE");
    what.argv = ARGV("check", "a", "b");
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"b\"");
    what.argv = ARGV("check", "a", "--name", "b");
    assert_fails(&what, EXIT_MISUSED, "unknown flag --name");
    what.argv = ARGV("make");
    assert_fails(&what, EXIT_MISUSED, "shoal pool new, upgrade, show, check or secret");
    what.argv = ARGV("check", "/tmp");
    assert_fails(&what, EXIT_FAILED,
                 "cannot read \"/tmp\": Is a directory; Docker creates one if the file");
}

static void secret_is_new_each_time_and_taken_by_the_configuration(void **state)
{
    (void)state;
    struct said first, second;
    struct run what = {"pool", ARGV("secret")};
    assert_int_equal(run(&what, &first), EXIT_OK);
    assert_int_equal(run(&what, &second), EXIT_OK);
    assert_int_equal(strlen(first.out), 65);
    assert_int_equal(strspn(first.out, "0123456789abcdef"), 64);
    assert_string_not_equal(first.out, second.out);
    first.out[64] = '\0';
    what =
        (struct run){"config", ARGV("--pool", "p", "--daemon", "http://a", "--secret", first.out)};
    assert_int_equal(run(&what, &second), EXIT_OK);
    assert_null(strstr(second.out, first.out));
    what = (struct run){"pool", ARGV("secret", "32")};
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"32\"");
}

static void easiest_bits_fit_a_tenth_of_the_hashrate(void **state)
{
    (void)state;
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

static void pool_on_a_test_chain_fits_one_core(void **state)
{
    (void)state;
    static const char *const chains[][2] = {{"regtest", "1M"}, {"litecoin-regtest", "2k"}};
    for (size_t i = 0; i < 2; i++) {
        struct said said[2];
        char hashrate[32];
        snprintf(hashrate, sizeof(hashrate), "--hashrate=%s", chains[i][1]);
        const char *const argv[] = {"new",        "--name",          "reef", "--chain",
                                    chains[i][0], "--genesis-time",  "1",    "--anchor-height",
                                    "0",          "--anchor-header", ANCHOR, "-",
                                    NULL};
        const char *const same[] = {"new",        "--name",
                                    "reef",       "--chain",
                                    chains[i][0], "--genesis-time",
                                    "1",          "--anchor-height",
                                    "0",          "--anchor-header",
                                    ANCHOR,       "-",
                                    hashrate,     NULL};
        assert_int_equal(run(&(struct run){"pool", argv}, &said[0]), EXIT_OK);
        assert_int_equal(run(&(struct run){"pool", same}, &said[1]), EXIT_OK);
        assert_string_equal(said[0].out, said[1].out);
    }
}

static void question_without_a_node_says_where_it_was_asked(void **state)
{
    (void)state;
    static const char *const names[] = {"status",  "miners", "blocks", "luck", "credits",
                                        "daemons", "peers",  "dht",    "chain"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        struct run what = {names[i], ARGV("--data", "/nowhere/at/all")};
        assert_fails(&what, EXIT_UNREACHED, "no node answers at /nowhere/at/all/control.sock");
        what.argv = ARGV("--json", "--data", "/nowhere/at/all");
        assert_fails(&what, EXIT_UNREACHED, "check that \"shoal node\" runs");
        what.argv = ARGV("--dat", "/x");
        assert_fails(&what, EXIT_MISUSED, "did you mean --data?");
        what.argv = ARGV("all");
        assert_fails(&what, EXIT_MISUSED, "unexpected argument \"all\"");
    }
    struct run block = {"block", ARGV("--json")};
    assert_fails(&block, EXIT_MISUSED, "HASH is missing: shoal block HASH");
    block.argv = ARGV("00ff");
    assert_fails(&block, EXIT_MISUSED, "64 hex digits");
    struct run payouts = {"payouts", ARGV("--data", "/nowhere/at/all")};
    assert_fails(&payouts, EXIT_UNREACHED, "no node answers at /nowhere/at/all/control.sock");
    payouts.argv = ARGV("--csv", "--data", "/nowhere/at/all");
    assert_fails(&payouts, EXIT_UNREACHED, "no node answers at /nowhere/at/all/control.sock");
    payouts.argv = ARGV("--csv", "--format", "xls");
    assert_fails(&payouts, EXIT_MISUSED, "comma|semicolon|decimal-comma");
}

static void node_without_its_files_does_not_start(void **state)
{
    (void)state;
    struct run what = {"node", ARGV("--daemon", "http://a")};
    assert_fails(&what, EXIT_MISUSED, "pool: missing");
    what.argv = ARGV("--pool", "/nowhere/p", "--daemon", "http://a");
    assert_fails(&what, EXIT_FAILED, "pool: cannot read \"/nowhere/p\"");
    what.argv = ARGV("--config", "/nowhere/c");
    assert_fails(&what, EXIT_MISUSED, "config: cannot read \"/nowhere/c\"");
}

static void values_in_force_are_printed(void **state)
{
    (void)state;
    struct said said;
    struct run what = {"config",
                       ARGV("--pool", "p", "--daemon", "http://a", "--log-level", "warn")};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "[log]\nlevel = warn\n"));
    assert_non_null(strstr(said.error, "warning: pool: cannot read \"p\""));
    assert_null(strstr(said.error, "daemon-cookie"));
    what.argv = ARGV("--pool", "p", "--daemon", "http://a", "--daemon-cookie", "/nowhere/c");
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.error, "daemon-cookie: cannot read \"/nowhere/c\""));
    what.argv = ARGV("--pool", "p");
    assert_fails(&what, EXIT_MISUSED, "daemon: missing");
}

// In roff a hyphen is \\-.
static void write_name(const char *name, bool is_roff, char out[64])
{
    size_t size = 0;
    for (; *name != '\0' && size < 62; name++) {
        if (*name == '-' && is_roff)
            out[size++] = '\\';
        out[size++] = *name;
    }
    out[size] = '\0';
}

static void every_command_is_in_the_help_the_manual_and_the_completions(void **state)
{
    (void)state;
    static const struct {
        const char *name;
        const char *argument; // NULL: none
        const char *form;     // how a command name appears in the output
    } texts[] = {
        {"help", NULL, "\n  %s "},
        {"man", NULL, "\\fBshoal %s\\fR"},
        {"completion", "bash", "    '%s ')"},
        {"completion", "zsh", "        '%s:"},
        {"completion", "fish", "__fish_use_subcommand -a %s -d"},
    };
    struct said *said = malloc(sizeof(*said));
    assert_non_null(said);
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        struct run what = {texts[i].name, ARGV(texts[i].argument)};
        assert_int_equal(run(&what, said), EXIT_OK);
        const struct command *command;
        for (size_t j = 0; (command = command_row(j)) != NULL; j++) {
            char part[128], name[64];
            bool is_roff = strcmp(texts[i].name, "man") == 0;
            write_name(command->name, is_roff, name);
            const char *place = strchr(texts[i].form, '%');
            snprintf(part, sizeof(part), "%.*s%s%s", (int)(place - texts[i].form), texts[i].form,
                     name, place + 2);
            if (strstr(said->out, part) == NULL)
                fail_msg("\"%s\" is not in what \"shoal %s\" prints", part, texts[i].name);
        }
    }
    free(said);
}

static void flags_that_may_be_left_out_stand_in_brackets(void **state)
{
    (void)state;
    struct said said;
    struct run what = {"help", ARGV("account")};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "add NAME --role viewer|operator|admin [--"));
    what.argv = ARGV("token");
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "create --role viewer|operator|admin --label TEXT [--"));
}

static void every_flag_is_shown_with_hyphens(void **state)
{
    (void)state;
    struct said said;
    struct run what = {"help", ARGV("pool")};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "\n  --link-spacing VALUE\n"));
    for (const char *flag = said.out; (flag = strstr(flag, "--")) != NULL; flag += 2)
        assert_null(memchr(flag, '_', strcspn(flag, " \n")));
    what = (struct run){"completion", ARGV("bash")};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, " --link-spacing "));
    assert_null(strstr(said.out, "--link_spacing"));
}

static void command_that_is_none_is_told_from_one_that_may_be_meant(void **state)
{
    (void)state;
    struct run what = {"help", ARGV("stats")};
    assert_fails(&what, EXIT_MISUSED, "did you mean \"status\"?");
    what.argv = ARGV("foo"); // two letters off "pool"
    assert_fails(&what, EXIT_MISUSED, "unknown command \"foo\"; \"shoal help\" lists all");
    what.argv = ARGV("nonsense");
    assert_fails(&what, EXIT_MISUSED, "unknown command \"nonsense\"; \"shoal help\" lists all");
    what.argv = ARGV("status", "x");
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"x\"");
    what.argv = ARGV("--data", "x");
    assert_fails(&what, EXIT_MISUSED, "unknown flag --data");
    what = (struct run){"man", ARGV("shoal.txt")};
    assert_fails(&what, EXIT_MISUSED, "\"shoal.txt\" must be one of shoal|shoal.conf");
    what = (struct run){"completion", ARGV(NULL)};
    assert_fails(&what, EXIT_MISUSED, "bash|zsh|fish is missing");
    what = (struct run){"status", ARGV("--json=1")};
    assert_fails(&what, EXIT_MISUSED, "--json takes no value");
    what.argv = ARGV("-j");
    assert_fails(&what, EXIT_MISUSED, "flags begin with --");
    what.argv = ARGV("--", "--json");
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"--json\"");
}

static void version_names_copyright_and_licence(void **state)
{
    (void)state;
    struct said said;
    struct run what = {"version", ARGV(NULL)};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_string_equal(said.out, "shoal " SHOAL_VERSION "\n"
                                  "Copyright (c) 2026 The shoal developers\n"
                                  "Licence: MIT\n");
    what.argv = ARGV("1");
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"1\"");
}

static int run_with_input(const struct run *what, const char *input, struct said *said)
{
    int file = temporary_file(), old = dup(STDIN_FILENO);
    assert_int_equal(pwrite(file, input, strlen(input), 0), strlen(input));
    dup2(file, STDIN_FILENO);
    int status = run(what, said);
    dup2(old, STDIN_FILENO);
    close(old);
    close(file);
    return status;
}

// Without a running node, the commands use its files.
static void accounts_are_made_and_removed_while_no_node_runs(void **state)
{
    (void)state;
    char folder[] = "/tmp/shoal-owner-XXXXXX", path[64];
    struct said *said = malloc(sizeof(*said));
    assert_non_null(said);
    assert_non_null(mkdtemp(folder));
    struct run what = {"account", ARGV("add", "alice", "--role", "admin", "--data", folder)};
    assert_int_equal(run_with_input(&what, "too short\n", said), EXIT_FAILED);
    assert_non_null(strstr(said->error, "fewer than 10 bytes"));
    assert_int_equal(run_with_input(&what, "", said), EXIT_FAILED);
    assert_non_null(strstr(said->error, "the password is missing"));
    assert_int_equal(run_with_input(&what, "correct horse battery\n", said), EXIT_OK);
    assert_int_equal(run_with_input(&what, "correct horse battery\n", said), EXIT_FAILED);
    assert_non_null(strstr(said->error, "already"));
    what =
        (struct run){"token", ARGV("create", "--role", "viewer", "--label", "x", "--data", folder)};
    assert_int_equal(run(&what, said), EXIT_OK);
    assert_int_equal(strncmp(said->out, "shoal_", 6), 0);
    what = (struct run){"account", ARGV("remove", "alice", "--data", folder)};
    assert_int_equal(run(&what, said), EXIT_OK);
    assert_int_equal(run(&what, said), EXIT_FAILED);
    what = (struct run){"audit", ARGV("--data", folder)};
    assert_int_equal(run(&what, said), EXIT_OK);
    assert_non_null(strstr(said->out, "accounts/remove"));
    assert_null(strstr(said->out, "argon2"));
    what = (struct run){"drain", ARGV("--data", folder)};
    assert_int_equal(run(&what, said), EXIT_UNREACHED);
    static const char *const names[] = {"accounts.json", "accounts.lock", "audit.log"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        snprintf(path, sizeof(path), "%s/%s", folder, names[i]);
        assert_int_equal(unlink(path), 0);
    }
    assert_int_equal(rmdir(folder), 0);
    free(said);
}

static void wrong_words_of_an_operator_are_named(void **state)
{
    (void)state;
    struct run what = {"ban", ARGV("192.0.2.1", "--for", "5y", "--data", "/x")};
    assert_fails(&what, EXIT_MISUSED, "\"5y\" must be a duration");
    what = (struct run){"log-level", ARGV("loud")};
    assert_fails(&what, EXIT_MISUSED, "must be one of error|warn|info|debug");
    what = (struct run){"token", ARGV("create", "--role", "god", "--label", "x")};
    assert_fails(&what, EXIT_MISUSED, "must be one of viewer|operator|admin");
    what = (struct run){"account", ARGV("add", "bob", "--data", "/nowhere/at")};
    assert_fails(&what, EXIT_FAILED, "/nowhere/at");
}

static void assert_password(const char *bytes, size_t size, const char *password)
{
    int ends[2], old = dup(STDIN_FILENO);
    char out[PASSWORD_PROMPT_SIZE];
    assert_int_equal(pipe(ends), 0);
    assert_int_equal(write(ends[1], bytes, size), size);
    close(ends[1]);
    dup2(ends[0], STDIN_FILENO);
    close(ends[0]);
    assert_true(password_prompt_read("", out));
    dup2(old, STDIN_FILENO);
    close(old);
    assert_string_equal(out, password);
}

static void password_from_any_shell_is_the_same(void **state)
{
    (void)state;
    static const char wide[] = "\xff\xfe \0s\0e\0\"\0\r\0\n";
    assert_password(" se\"\n", 5, " se\"");
    assert_password(" se\"\r\n", 6, " se\"");
    assert_password("\ufeff se\"", 7, " se\"");
    assert_password(wide, sizeof(wide), " se\"");
}

static void pasted_words_are_taken_as_meant(void **state)
{
    (void)state;
    struct said said;
    struct run new = {"pool", ARGV("new", "--chain", "“regtest”", "--name=\u00a0reef", "--hashrate",
                                   "'1M'", "--anchor-height", "0", "--anchor-header", ANCHOR, "-")};
    assert_int_equal(run(&new, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "\nname = reef\n"));
    struct run dash = {"pool", ARGV("check", "p", "—daemon")};
    assert_fails(&dash, EXIT_MISUSED, "it contains U+2014, a dash instead of a hyphen");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pool_new_writes_a_file_that_check_takes),
        cmocka_unit_test(new_pool_mines_dogecoin_with_litecoin),
        cmocka_unit_test(new_pool_has_the_grains_and_the_window_of_its_chain),
        cmocka_unit_test(pool_of_version_1_is_shown_with_its_upgrade),
        cmocka_unit_test(pool_new_refuses_what_is_wrong),
        cmocka_unit_test(pool_check_names_file_line_and_key),
        cmocka_unit_test(secret_is_new_each_time_and_taken_by_the_configuration),
        cmocka_unit_test(easiest_bits_fit_a_tenth_of_the_hashrate),
        cmocka_unit_test(pool_on_a_test_chain_fits_one_core),
        cmocka_unit_test(question_without_a_node_says_where_it_was_asked),
        cmocka_unit_test(node_without_its_files_does_not_start),
        cmocka_unit_test(values_in_force_are_printed),
        cmocka_unit_test(accounts_are_made_and_removed_while_no_node_runs),
        cmocka_unit_test(wrong_words_of_an_operator_are_named),
        cmocka_unit_test(password_from_any_shell_is_the_same),
        cmocka_unit_test(pasted_words_are_taken_as_meant),
        cmocka_unit_test(every_command_is_in_the_help_the_manual_and_the_completions),
        cmocka_unit_test(flags_that_may_be_left_out_stand_in_brackets),
        cmocka_unit_test(every_flag_is_shown_with_hyphens),
        cmocka_unit_test(version_names_copyright_and_licence),
        cmocka_unit_test(command_that_is_none_is_told_from_one_that_may_be_meant),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
