#include "testnet/common/options.h"

#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STATUS_USAGE 2

struct parse {
    const struct option_set *set;
    uint8_t *out;
    struct error *error;
};

static const struct option *find_option(const struct option_set *set, const char *name, size_t size)
{
    for (size_t i = 0; i < set->count; i++) {
        const struct option *option = &set->options[i];
        if (strlen(option->name) == size && memcmp(option->name, name, size) == 0)
            return option;
    }
    return nullptr;
}

static uint64_t suffix_factor(char suffix)
{
    switch (suffix) {
    case 'k':
        return 1000;
    case 'M':
        return 1000000;
    case 'G':
        return 1000000000;
    case 'T':
        return 1000000000000;
    default:
        return 0;
    }
}

// Digits with an optional fraction and suffix: "2M", "1.5k", "600".
static bool parse_count(const char *text, uint64_t *value)
{
    size_t size = strlen(text);
    if (size == 0 || size > 24 || strspn(text, "0123456789.kMGT") != size)
        return false;
    uint64_t factor = suffix_factor(text[size - 1]);
    size_t digits = factor == 0 ? size : size - 1;
    if (digits == 0 || strspn(text, "0123456789.") != digits)
        return false;
    if (memchr(text, '.', digits) == nullptr) {
        errno = 0;
        unsigned long long whole = strtoull(text, nullptr, 10);
        if (errno != 0 || (factor > 1 && whole > UINT64_MAX / factor))
            return false;
        *value = whole * (factor == 0 ? 1 : factor);
        return true;
    }
    char *end;
    double scaled = strtod(text, &end) * (double)factor;
    if (factor == 0 || end != text + digits || !(scaled >= 0 && scaled < 9e18) ||
        floor(scaled) != scaled)
        return false;
    *value = (uint64_t)scaled;
    return true;
}

static bool parse_number(const char *text, double *value)
{
    char *end;
    *value = strtod(text, &end);
    return text[0] != '\0' && strspn(text, "0123456789.eE+-") == strlen(text) && *end == '\0' &&
           isfinite(*value);
}

static bool is_choice(const char *choices, const char *text)
{
    size_t size = strlen(text);
    for (const char *at = choices; *at != '\0';) {
        size_t length = strcspn(at, "|");
        if (length == size && memcmp(at, text, size) == 0)
            return true;
        at += length + (at[length] == '|');
    }
    return false;
}

static bool complain(const struct parse *parse, const struct option *option, const char *value)
{
    switch (option->kind) {
    case OPTION_COUNT:
    case OPTION_NUMBER:
        error_set(parse->error, "--%s %s: must be a number from %llu to %llu%s", option->name,
                  value, (unsigned long long)option->min, (unsigned long long)option->max,
                  option->kind == OPTION_COUNT ? ", suffixes k, M, G, T allowed" : "");
        break;
    case OPTION_CHOICE:
        error_set(parse->error, "--%s %s: must be one of %s", option->name, value, option->choices);
        break;
    case OPTION_LIST:
        error_set(parse->error, "--%s %s: repeated too often, at most %d times", option->name,
                  value, OPTION_LIST_MAX);
        break;
    case OPTION_FLAG:
        error_set(parse->error, "--%s=%s: takes no value, use --%s alone", option->name, value,
                  option->name);
        break;
    case OPTION_TEXT:
        error_set(parse->error, "--%s %s: must be %s", option->name, value, option->value_name);
        break;
    }
    return false;
}

// Writes the field with memcpy, because the table contains only its offset.
static bool store_value(const struct parse *parse, const struct option *option, const char *value)
{
    uint8_t *field = parse->out + option->offset;
    uint64_t count = 0;
    double number = 0;
    switch (option->kind) {
    case OPTION_FLAG:
        break;
    case OPTION_LIST: {
        struct option_list list;
        memcpy(&list, field, sizeof list);
        if (list.count == OPTION_LIST_MAX)
            return complain(parse, option, value);
        list.items[list.count++] = value;
        memcpy(field, &list, sizeof list);
        break;
    }
    case OPTION_COUNT:
        if (!parse_count(value, &count) || count < option->min || count > option->max)
            return complain(parse, option, value);
        memcpy(field, &count, sizeof count);
        break;
    case OPTION_NUMBER:
        if (!parse_number(value, &number) || number < (double)option->min ||
            number > (double)option->max)
            return complain(parse, option, value);
        memcpy(field, &number, sizeof number);
        break;
    case OPTION_CHOICE:
        if (!is_choice(option->choices, value))
            return complain(parse, option, value);
        memcpy(field, &value, sizeof value);
        break;
    case OPTION_TEXT:
        memcpy(field, &value, sizeof value);
        break;
    }
    return true;
}

static bool refuse(const struct parse *parse, const char *argument, const char *what)
{
    return error_set(parse->error, "%s: %s; `%s --help` lists all options", argument, what,
                     parse->set->program);
}

// Reads the option at argv[*at] with its value and advances *at.
static bool parse_argument(const struct parse *parse, int argc, char *const *argv, int *at)
{
    const char *argument = argv[(*at)++];
    if (strncmp(argument, "--", 2) != 0)
        return refuse(parse, argument, "not an option, use --name value");
    const char *name = argument + 2;
    size_t size = strcspn(name, "=");
    const struct option *option = find_option(parse->set, name, size);
    if (option == nullptr)
        return refuse(parse, argument, "unknown option");
    const char *value = name[size] == '=' ? name + size + 1 : nullptr;
    if (option->kind == OPTION_FLAG) {
        const bool on = true;
        if (value != nullptr)
            return complain(parse, option, value);
        memcpy(parse->out + option->offset, &on, sizeof on);
        return true;
    }
    if (value == nullptr && *at < argc)
        value = argv[(*at)++];
    if (value == nullptr || value[0] == '\0') {
        char wanted[96];
        snprintf(wanted, sizeof wanted, "value missing, use --%s %s", option->name,
                 option->value_name);
        return refuse(parse, argument, wanted);
    }
    return store_value(parse, option, value);
}

enum options_result options_parse(const struct option_set *set, int argc, char *const *argv,
                                  void *out, struct error *error)
{
    struct parse parse = {.set = set, .out = out, .error = error};
    for (size_t i = 0; i < set->count; i++) {
        const struct option *option = &set->options[i];
        if (option->fallback != nullptr && !store_value(&parse, option, option->fallback))
            return OPTIONS_BAD;
    }
    for (int at = 1; at < argc;) {
        if (strcmp(argv[at], "--help") == 0 || strcmp(argv[at], "-h") == 0)
            return OPTIONS_HELP;
        if (!parse_argument(&parse, argc, argv, &at))
            return OPTIONS_BAD;
    }
    return OPTIONS_OK;
}

void options_write_help(const struct option_set *set, struct buffer *out)
{
    write_format(out, "usage: %s [options]\n\n%s\n\n", set->program, set->purpose);
    for (size_t i = 0; i < set->count; i++) {
        const struct option *option = &set->options[i];
        const char *value = option->kind == OPTION_CHOICE ? option->choices : option->value_name;
        write_format(out, "  --%s", option->name);
        if (option->kind != OPTION_FLAG)
            write_format(out, " %s", value);
        if (option->fallback != nullptr)
            write_format(out, " (default %s)", option->fallback);
        write_text(out, "\n");
        for (const char *line = option->help; *line != '\0';) {
            int length = (int)strcspn(line, "\n");
            write_format(out, "        %.*s\n", length, line);
            line += length + (line[length] == '\n');
        }
    }
    write_text(out, "  --help\n        this text\n");
    if (set->epilogue != nullptr)
        write_format(out, "\n%s\n", set->epilogue);
}

int options_end(const struct option_set *set, enum options_result result, const char *error)
{
    if (result == OPTIONS_BAD) {
        fprintf(stderr, "%s: %s\n", set->program, error);
        return STATUS_USAGE;
    }
    struct buffer help = buffer_init(1 << 16);
    options_write_help(set, &help);
    fwrite(help.data, 1, help.size, stdout);
    buffer_clear(&help);
    return EXIT_SUCCESS;
}
