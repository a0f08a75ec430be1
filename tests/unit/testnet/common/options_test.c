#include "testnet/common/options.h"

#include <string.h>
#include "tests/support/unit.h"

struct filled {
    bool loud;
    const char *name;
    uint64_t rate;
    double share;
    const char *colour;
    struct option_list urls;
};

#define FIELD(name) offsetof(struct filled, name)

static const struct option options[] = {
    {.name = "loud", .kind = OPTION_FLAG, .offset = FIELD(loud), .help = "be loud"},
    {.name = "name", .kind = OPTION_TEXT, .offset = FIELD(name), .value_name = "TEXT", .help = "x"},
    {.name = "rate",
     .kind = OPTION_COUNT,
     .offset = FIELD(rate),
     .min = 1,
     .max = 5000000000,
     .fallback = "1.5k",
     .value_name = "N",
     .help = "how fast\nand how often"},
    {.name = "share",
     .kind = OPTION_NUMBER,
     .offset = FIELD(share),
     .min = 0,
     .max = 1,
     .fallback = "0.5",
     .value_name = "X",
     .help = "x"},
    {.name = "colour",
     .kind = OPTION_CHOICE,
     .offset = FIELD(colour),
     .choices = "red|green",
     .fallback = "red",
     .help = "x"},
    {.name = "url", .kind = OPTION_LIST, .offset = FIELD(urls), .value_name = "URL", .help = "x"},
};

static const struct option_set set = {.program = "tool",
                                      .purpose = "Does things.",
                                      .options = options,
                                      .count = sizeof options / sizeof options[0]};

static enum options_result parse(struct filled *filled, struct error *error, const char *a,
                                 const char *b, const char *c)
{
    // What is filled in points into the arguments.
    static char copies[4][64];
    memset(copies, 0, sizeof copies);
    memcpy(copies[0], "tool", sizeof "tool");
    char *argv[] = {copies[0], copies[1], copies[2], copies[3], nullptr};
    const char *given[] = {a, b, c};
    int argc = 1;
    for (int i = 0; i < 3 && given[i] != nullptr; i++)
        strncpy(copies[argc++], given[i], sizeof copies[0] - 1);
    *filled = (struct filled){};
    error_clear(error);
    return options_parse(&set, argc, argv, filled, error);
}

UNIT_TEST(defaults_are_filled_in)
{
    struct filled filled;
    struct error error;
    assert_int_equal(parse(&filled, &error, nullptr, nullptr, nullptr), OPTIONS_OK);
    assert_false(filled.loud);
    assert_null(filled.name);
    assert_int_equal(filled.rate, 1500);
    assert_true(filled.share > 0.49 && filled.share < 0.51);
    assert_string_equal(filled.colour, "red");
    assert_int_equal(filled.urls.count, 0);
}

UNIT_TEST(counts_take_suffixes_and_fractions_of_them)
{
    static const struct {
        const char *text;
        uint64_t value;
    } good[] = {{"1", 1},      {"600", 600},          {"2M", 2000000},
                {"0.5k", 500}, {"1.25G", 1250000000}, {"5G", 5000000000}};
    static const char *const bad[] = {
        "",          "0",       "6G",   "2m",    "-1",  "1.5",
        "k",         "1kk",     "0x10", " 5",    "1e6", "99999999999999999999",
        "20000000T", "1.2345k", ".k",   "1..5k", "nan"};
    struct filled filled;
    struct error error;
    for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
        assert_int_equal(parse(&filled, &error, "--rate", good[i].text, nullptr), OPTIONS_OK);
        assert_int_equal(filled.rate, good[i].value);
    }
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
        assert_int_equal(parse(&filled, &error, "--rate", bad[i], nullptr), OPTIONS_BAD);
}

UNIT_TEST(errors_name_option_value_and_what_would_be_right)
{
    struct filled filled;
    struct error error;
    parse(&filled, &error, "--rate", "fast", nullptr);
    assert_string_equal(error.text,
                        "--rate fast: must be a number from 1 to 5000000000, suffixes k, M, "
                        "G, T allowed");
    parse(&filled, &error, "--colour=blue", nullptr, nullptr);
    assert_string_equal(error.text, "--colour blue: must be one of red|green");
    parse(&filled, &error, "--share", "1.5", nullptr);
    assert_string_equal(error.text, "--share 1.5: must be a number from 0 to 1");
    parse(&filled, &error, "--loud=yes", nullptr, nullptr);
    assert_string_equal(error.text, "--loud=yes: takes no value, use --loud alone");
    parse(&filled, &error, "--name", nullptr, nullptr);
    assert_string_equal(error.text, "--name: value missing, use --name TEXT; `tool --help` "
                                    "lists all options");
    parse(&filled, &error, "--nme", "x", nullptr);
    assert_string_equal(error.text, "--nme: unknown option; `tool --help` lists all options");
    parse(&filled, &error, "file", nullptr, nullptr);
    assert_string_equal(error.text,
                        "file: not an option, use --name value; `tool --help` lists all "
                        "options");
}

UNIT_TEST(choice_must_be_a_whole_word)
{
    struct filled filled;
    struct error error;
    assert_int_equal(parse(&filled, &error, "--colour", "re", nullptr), OPTIONS_BAD);
    assert_int_equal(parse(&filled, &error, "--colour", "red|green", nullptr), OPTIONS_BAD);
    assert_int_equal(parse(&filled, &error, "--colour", "green", nullptr), OPTIONS_OK);
    assert_string_equal(filled.colour, "green");
}

UNIT_TEST(lists_keep_their_order_up_to_their_limit)
{
    struct filled filled = {};
    struct error error;
    char program[] = "tool";
    char item[] = "--url=a";
    char *argv[OPTION_LIST_MAX + 2];
    argv[0] = program;
    for (size_t i = 1; i < OPTION_LIST_MAX + 2; i++)
        argv[i] = item;
    assert_int_equal(options_parse(&set, OPTION_LIST_MAX + 1, argv, &filled, &error), OPTIONS_OK);
    assert_int_equal(filled.urls.count, OPTION_LIST_MAX);
    filled = (struct filled){};
    assert_int_equal(options_parse(&set, OPTION_LIST_MAX + 2, argv, &filled, &error), OPTIONS_BAD);
    assert_int_equal(parse(&filled, &error, "--url=a", "--url", "b"), OPTIONS_OK);
    assert_string_equal(filled.urls.items[0], "a");
    assert_string_equal(filled.urls.items[1], "b");
}

UNIT_TEST(help_names_every_option_with_its_default)
{
    struct buffer help = buffer_init(10000);
    options_write_help(&set, &help);
    write_u8(&help, 0);
    const char *text = (const char *)help.data;
    for (size_t i = 0; i < set.count; i++)
        assert_non_null(strstr(text, options[i].name));
    assert_non_null(strstr(text, "--rate N (default 1.5k)\n        how fast\n        and how"));
    assert_non_null(strstr(text, "--colour red|green (default red)"));
    buffer_clear(&help);
}
