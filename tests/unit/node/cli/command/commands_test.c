// Commands without a running node, and commands with wrong arguments: exit status and output.
#include "node/cli/command/line.h"
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/cli/command/password_prompt.h"
#include "node/io/start_failure.h"
#include "node/io/start_mark.h"
#include "node/setup/notice.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/unit/node/cli/command/run.h"

UNIT_TEST(question_without_a_node_says_where_it_was_asked)
{
    static const char *const names[] = {"status",  "miners", "blocks", "luck", "credits",
                                        "daemons", "peers",  "dht",    "chain"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        struct run what = {names[i], ARGV("--data", "/nowhere/at/all")};
        assert_fails(&what, EXIT_UNREACHED, "no node answers at /nowhere/at/all/control.sock");
        what.argv = ARGV("--json", "--data", "/nowhere/at/all");
        assert_fails(&what, EXIT_UNREACHED, "check that \"shoal node\" runs");
        what.argv = ARGV("--dat", "/x");
        assert_fails(&what, EXIT_MISUSED, "did you mean --data?");
        what.argv = strcmp(names[i], "miners") == 0 ? ARGV("rig1", "all") : ARGV("all");
        assert_fails(&what, EXIT_MISUSED, "unexpected argument \"all\"");
    }
    struct run block = {"block", ARGV("--json")};
    assert_fails(&block, EXIT_MISUSED, "BLOCK is missing: shoal block BLOCK");
    block.argv = ARGV("00ff");
    assert_fails(&block, EXIT_MISUSED, "64 hex digits");
    struct run payouts = {"payouts", ARGV("--data", "/nowhere/at/all")};
    assert_fails(&payouts, EXIT_UNREACHED, "no node answers at /nowhere/at/all/control.sock");
    payouts.argv = ARGV("--csv", "--data", "/nowhere/at/all");
    assert_fails(&payouts, EXIT_UNREACHED, "no node answers at /nowhere/at/all/control.sock");
    payouts.argv = ARGV("--csv", "--format", "xls");
    assert_fails(&payouts, EXIT_MISUSED, "comma|semicolon|decimal-comma");
}

UNIT_TEST(status_of_a_starting_node_asks_for_no_restart)
{
    const struct test_folder folder = test_folder_new();
    char data[TEST_PATH_SIZE];
    struct said said;
    test_folder_file(&folder, "new", data);
    const struct run status = {"status", ARGV("--data", data)};
    int mark = start_mark_open(data);
    assert_int_equal(run(&(struct run){"status", ARGV("--json", "--live", "--data", data)}, &said),
                     EXIT_UNREACHED);
    assert_string_equal(said.out, "");
    assert_null(strstr(said.error, "control.sock"));
    start_mark_close(start_mark_open(data)); // a second start beside it fails
    start_failure_save(data, "its reason");
    assert_fails(&status, EXIT_UNREACHED, "starting");
    assert_fails(&status, EXIT_UNREACHED, "its reason");
    start_failure_remove(data);
    start_mark_close(mark);
    assert_fails(&status, EXIT_UNREACHED, "control.sock");
    test_folder_remove(&folder);
}

UNIT_TEST(status_of_a_node_that_waits_for_its_setup_is_page_and_code)
{
    const struct test_folder folder = test_folder_new();
    const char *data = folder.path;
    char path[TEST_PATH_SIZE];
    struct said said;
    struct setup_notice *notice = setup_notice_open(data, "http://nas:8080/", "ABCD-2345", "");
    struct run status = {"status", ARGV("--data", data)};
    struct run live = {"status", ARGV("--live", "--data", data)};
    assert_int_equal(run(&live, &said), EXIT_OK);
    assert_string_equal(said.out, "Waiting for setup at http://nas:8080/\nCode: ABCD-2345\n");
    // Scripts wait for a success, and the package restarts such a node instead of upgrading it.
    assert_fails(&status, EXIT_UNREACHED, "Waiting for setup at http://nas:8080/\nCode: ABCD-2345");
    assert_fails(&(struct run){"upgrade", status.argv}, EXIT_UNREACHED, "nas");
    setup_notice_close(notice);

    // As a killed node leaves it.
    test_folder_file(&folder, "setup-page", path);
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL, 0600);
    assert_int_equal(write(file, "Waiting\n", 8), 8);
    close(file);
    assert_fails(&live, EXIT_UNREACHED, "no node answers");
    test_folder_remove(&folder);
}

UNIT_TEST(node_without_its_files_does_not_start)
{
    struct run what = {"node", ARGV("--daemon", "http://a")};
    assert_fails(&what, EXIT_MISUSED, "pool: missing");
    assert_fails(&what, EXIT_MISUSED, "shoal node --setup");
    what.argv = ARGV("--pool", "/nowhere/p", "--daemon", "http://a");
    assert_fails(&what, EXIT_FAILED, "pool: cannot read \"/nowhere/p\"");
    what.argv = ARGV("--config", "/nowhere/c");
    assert_fails(&what, EXIT_MISUSED, "config: cannot read \"/nowhere/c\"");
}

UNIT_TEST(values_in_force_are_printed)
{
    struct said said;
    struct run what = {"config", ARGV("--pool", "bitcoin", "--data", "/nowhere", "--daemon",
                                      "http://a", "--log-level", "warn")};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "[log]\nlevel = warn\n"));
    assert_null(strstr(said.error, "daemon-cookie"));
    what.argv = ARGV("--pool", "bitcoin", "--data", "/nowhere", "--daemon", "http://a",
                     "--daemon-cookie", "/nowhere/c");
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.error, "daemon-cookie: cannot read the cookie file \"/nowhere/c"));
    what.argv = ARGV("--pool", "bitcoin", "--data", "/nowhere");
    assert_int_equal(run(&what, &said), EXIT_OK); // the node looks for a daemon
    what.argv = ARGV("--pool", "p");
    assert_int_equal(run(&what, &said), EXIT_FAILED);
    assert_non_null(strstr(said.error, "the built-in pools are bitcoin, bitcoincash, litecoin"));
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
UNIT_TEST(accounts_are_made_and_removed_while_no_node_runs)
{
    const struct test_folder folder = test_folder_new();
    const char *data = folder.path;
    char path[TEST_PATH_SIZE];
    struct said *said = malloc(sizeof(*said));
    assert_non_null(said);
    struct run what = {"account", ARGV("add", "alice", "--role", "admin", "--data", data)};
    assert_int_equal(run_with_input(&what, "too short\n", said), EXIT_FAILED);
    assert_non_null(strstr(said->error, "fewer than 10 characters"));
    assert_int_equal(run_with_input(&what, "", said), EXIT_FAILED);
    assert_non_null(strstr(said->error, "the password is missing"));
    assert_int_equal(run_with_input(&what, "correct horse battery\n", said), EXIT_OK);
    assert_int_equal(run_with_input(&what, "correct horse battery\n", said), EXIT_FAILED);
    assert_non_null(strstr(said->error, "already"));
    what =
        (struct run){"token", ARGV("create", "--role", "viewer", "--label", "x", "--data", data)};
    assert_int_equal(run(&what, said), EXIT_OK);
    assert_int_equal(strncmp(said->out, "shoal_", 6), 0);
    what = (struct run){"account", ARGV("remove", "alice", "--data", data)};
    assert_int_equal(run(&what, said), EXIT_OK);
    assert_int_equal(run(&what, said), EXIT_FAILED);
    what = (struct run){"audit", ARGV("--data", data)};
    assert_int_equal(run(&what, said), EXIT_OK);
    assert_non_null(strstr(said->out, "accounts/remove"));
    assert_null(strstr(said->out, "argon2"));
    what = (struct run){"drain", ARGV("--data", data)};
    assert_int_equal(run(&what, said), EXIT_UNREACHED);
    static const char *const names[] = {"accounts.json", "accounts.lock", "audit.log",
                                        "changes.json"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        assert_int_equal(unlink(test_folder_file(&folder, names[i], path)), 0);
    assert_int_equal(rmdir(data), 0); // it has no other file
    free(said);
}

UNIT_TEST(wrong_words_of_an_operator_are_named)
{
    struct run what = {"ban", ARGV("192.0.2.1", "--for", "5y", "--data", "/x")};
    assert_fails(&what, EXIT_MISUSED, "\"5y\" must be a duration");
    what = (struct run){"log-level", ARGV("loud")};
    assert_fails(&what, EXIT_MISUSED, "must be one of error|warn|info|debug");
    what = (struct run){"token", ARGV("create", "--role", "god", "--label", "x")};
    assert_fails(&what, EXIT_MISUSED, "must be one of viewer|operator|admin");
    what = (struct run){"account", ARGV("add", "bob", "--data", "/nowhere/at")};
    assert_fails(&what, EXIT_FAILED, "/nowhere/at");
}

// password: nullptr if the line is not valid text.
static void assert_password(const char *bytes, size_t size, const char *password)
{
    int ends[2], old = dup(STDIN_FILENO);
    char out[PASSWORD_PROMPT_SIZE];
    assert_int_equal(pipe(ends), 0);
    assert_int_equal(write(ends[1], bytes, size), size);
    close(ends[1]);
    dup2(ends[0], STDIN_FILENO);
    close(ends[0]);
    struct error wrong;
    assert_int_equal(password_prompt_read("", out, &wrong), password != nullptr);
    dup2(old, STDIN_FILENO);
    close(old);
    if (password != nullptr)
        assert_string_equal(out, password);
    else
        assert_int_equal(wrong.code, ERROR_NOT_UTF8);
}

UNIT_TEST(password_from_any_shell_is_the_same)
{
    static const char wide[] = "\xff\xfe \0s\0e\0\"\0\r\0\n";
    assert_password(" se\"\n", 5, " se\"");
    assert_password(" se\"\r\n", 6, " se\"");
    assert_password("\ufeff se\"", 7, " se\"");
    assert_password(wide, sizeof(wide), " se\"");
    assert_password("\xfe\xff\0s\0\r\0\n", 8, "s");
    assert_password(wide + 2, sizeof(wide) - 2, nullptr);
    assert_password("s\xe9\n", 3, nullptr);
}

UNIT_TEST(pasted_words_are_taken_as_meant)
{
    struct said said;
    struct run new = {"pool", ARGV("new", "--chain", "“regtest”", "--name=\u00a0reef", "--hashrate",
                                   "'1M'", "--anchor-height", "0", "--anchor-header", ANCHOR, "-")};
    assert_int_equal(run(&new, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "\nname = reef\n"));
    struct run dash = {"pool", ARGV("check", "p", "—daemon")};
    assert_fails(&dash, EXIT_MISUSED, "it contains U+2014, a dash instead of a hyphen");
}

UNIT_TEST(every_command_is_in_the_help_the_manual_and_the_completions)
{
    static const struct {
        const char *name;
        const char *argument; // nullptr: none
        const char *form;     // how a command name appears in the output
    } texts[] = {
        {"help", "--all", "\n  %s "},
        {"man", nullptr, "\\fBshoal %s\\fR"},
        {"completion", "bash", "    '%s ')"},
        {"completion", "zsh", "        '%s:"},
        {"completion", "fish", "__fish_use_subcommand -a %s -d"},
    };
    struct said *said = malloc(sizeof(*said));
    assert_non_null(said);
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        struct run what = {texts[i].name, ARGV(texts[i].argument)};
        assert_int_equal(run(&what, said), EXIT_OK);
        for (const struct command *command = command_table; command->name != nullptr; command++) {
            char part[128], name[64];
            bool is_roff = strcmp(texts[i].name, "man") == 0;
            write_name(command->name, is_roff, name);
            const char *place = strchr(texts[i].form, '%');
            snprintf(part, sizeof(part), "%.*s%s%s", (int)(place - texts[i].form), texts[i].form,
                     name, place + 2);
            if (strstr(said->out, part) == nullptr)
                fail_msg("\"%s\" is not in what \"shoal %s\" prints", part, texts[i].name);
        }
    }
    free(said);
}

UNIT_TEST(first_help_fits_a_terminal_and_leads_to_the_rest)
{
    struct said said;
    struct run what = {"help", ARGV(nullptr)};
    assert_int_equal(run(&what, &said), EXIT_OK);
    size_t lines = 0;
    for (const char *at = said.out; (at = strchr(at, '\n')) != nullptr; at++)
        lines++;
    assert_in_range(lines, 12, 23);
    assert_non_null(strstr(said.out, "\n  status "));
    assert_non_null(strstr(said.out, "\"shoal help --all\""));
}

UNIT_TEST(flags_that_may_be_left_out_stand_in_brackets)
{
    struct said said;
    struct run what = {"help", ARGV("account")};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "add NAME --role viewer|operator|admin [--"));
    what.argv = ARGV("token");
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "create --role viewer|operator|admin --label TEXT [--"));
}

UNIT_TEST(every_flag_is_shown_with_hyphens)
{
    struct said said;
    struct run what = {"help", ARGV("pool")};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, "\n  --link-spacing VALUE\n"));
    for (const char *flag = said.out; (flag = strstr(flag, "--")) != nullptr; flag += 2)
        assert_null(memchr(flag, '_', strcspn(flag, " \n")));
    what = (struct run){"completion", ARGV("bash")};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_non_null(strstr(said.out, " --link-spacing "));
    assert_null(strstr(said.out, "--link_spacing"));
}

UNIT_TEST(split_fallback_and_tor_are_topics_and_hints)
{
    static const struct {
        const char *word, *flag, *setting;
    } topics[] = {{"split", "--split=90", "upstream-share"},
                  {"fallback", "--fallback", "upstream-url"},
                  {"Fall-Back", "--failover-url", "upstream-url"},
                  {"Tor", "--tor", "proxy"}};
    static const char *const shells[] = {"bash", "zsh", "fish"};
    struct said said;
    for (size_t i = 0; i < sizeof(topics) / sizeof(topics[0]); i++) {
        assert_int_equal(run(&(struct run){"help", ARGV(topics[i].word)}, &said), EXIT_OK);
        assert_non_null(strstr(said.out, topics[i].setting));
        assert_fails(&(struct run){"config", ARGV(topics[i].flag)}, EXIT_MISUSED,
                     topics[i].setting);
        assert_fails(&(struct run){"status", ARGV(topics[i].flag)}, EXIT_MISUSED,
                     topics[i].setting);
    }
    for (size_t i = 0; i < sizeof(shells) / sizeof(shells[0]); i++) {
        assert_int_equal(run(&(struct run){"completion", ARGV(shells[i])}, &said), EXIT_OK);
        assert_non_null(strstr(said.out, " split fallback tor"));
    }
}

UNIT_TEST(version_names_copyright_and_licence)
{
    struct said said;
    struct run what = {"version", ARGV(nullptr)};
    assert_int_equal(run(&what, &said), EXIT_OK);
    assert_string_equal(said.out, "shoal " SHOAL_VERSION "\n"
                                  "Commit: unknown\n"
                                  "Copyright (c) 2026 The shoal developers\n"
                                  "Licence: MIT\n");
    what.argv = ARGV("1");
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"1\"");
}

UNIT_TEST(shells_complete_the_names_of_built_in_pools)
{
    static const char *const wanted[][2] = {
        {"bash", "--pool) _shoal_files -f 'bitcoin bitcoincash litecoin "},
        {"bash", "files=-f words='bitcoin bitcoincash litecoin "},
        {"zsh", "'1:pool:{compadd bitcoin bitcoincash litecoin "},
        {"fish", "-l pool -r -F -a 'bitcoin bitcoincash litecoin "}};
    for (size_t i = 0; i < sizeof(wanted) / sizeof(wanted[0]); i++) {
        struct said said;
        struct run what = {"completion", ARGV(wanted[i][0])};
        assert_int_equal(run(&what, &said), EXIT_OK);
        assert_non_null(strstr(said.out, wanted[i][1]));
    }
}

UNIT_TEST(command_that_is_none_is_told_from_one_that_may_be_meant)
{
    struct run what = {"help", ARGV("stats")};
    assert_fails(&what, EXIT_MISUSED, "did you mean \"status\"?");
    what.argv = ARGV("splt");
    assert_fails(&what, EXIT_MISUSED, "did you mean \"shoal help split\"?");
    what.argv = ARGV("tow"); // as near to the topic "tor"
    assert_fails(&what, EXIT_MISUSED, "did you mean \"top\"?");
    what.argv = ARGV("foo"); // two letters off "pool"
    assert_fails(&what, EXIT_MISUSED, "unknown command \"foo\"; \"shoal help --all\" lists all");
    static const char *const hints[][2] = {{"start", "systemctl start shoal"},
                                           {"stop", "systemctl stop shoal"},
                                           {"restart", "systemctl restart shoal"},
                                           {"logs", "journalctl -u shoal"},
                                           {"setup", "shoal node --setup"}};
    for (size_t i = 0; i < sizeof(hints) / sizeof(hints[0]); i++)
        assert_fails(&(struct run){"help", ARGV(hints[i][0])}, EXIT_MISUSED, hints[i][1]);
    what.argv = ARGV("nonsense");
    assert_fails(&what, EXIT_MISUSED,
                 "unknown command \"nonsense\"; \"shoal help --all\" lists all");
    what.argv = ARGV("status", "x");
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"x\"");
    what.argv = ARGV("--data", "x");
    assert_fails(&what, EXIT_MISUSED, "unknown flag --data");
    what = (struct run){"status", ARGV("--rpcport", "8332")};
    assert_fails(&what, EXIT_MISUSED, "--rpcport is a setting of the full node");
    what.argv = ARGV("-rpcpassword=secret");
    assert_fails(&what, EXIT_MISUSED, "-rpcpassword is a setting of the full node");
    what = (struct run){"man", ARGV("shoal.txt")};
    assert_fails(&what, EXIT_MISUSED, "\"shoal.txt\" must be one of shoal|shoal.conf");
    what = (struct run){"completion", ARGV(nullptr)};
    assert_fails(&what, EXIT_MISUSED, "bash|zsh|fish is missing");
    what = (struct run){"status", ARGV("--json=1")};
    assert_fails(&what, EXIT_MISUSED, "--json takes no value");
    what.argv = ARGV("-j");
    assert_fails(&what, EXIT_MISUSED, "flags begin with --");
    what.argv = ARGV("--", "--json");
    assert_fails(&what, EXIT_MISUSED, "unexpected argument \"--json\"");
}
