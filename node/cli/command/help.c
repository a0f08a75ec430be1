// `shoal help` and `shoal version`.
#include "node/cli/command/help.h"
#include <stdio.h>
#include <string.h>
#include "node/base/commit.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/config/table.h"
#include "node/config/topic.h"
#include "node/base/text/text.h"

#define WIDTH_MAX   100
#define NAME_COLUMN 14 // of commands, with the two spaces in front
#define INDENT      6

static const char exit_text[] =
    "Exit status: 0 success; 1 failure, or a negative answer; 2 wrong arguments or configuration; "
    "3 no running node.\n";

// The commands of "shoal --help", in the order in which a new user needs them.
static const char *const common_names[] = {"node",    "status", "top",    "workers", "address",
                                           "payouts", "blocks", "peers",  "invite",  "pool",
                                           "config",  "backup", "upgrade"};

// "  name        meaning": the meaning is wrapped within its column.
static void write_row(const char *name, const char *meaning, struct buffer *out, size_t width)
{
    struct buffer text = buffer_init(COMMAND_TEXT_MAX);
    text_wrap(&text, meaning, NAME_COLUMN + 2, width);
    write_u8(&text, '\0');
    write_text(out, "  ");
    text_write_column(out, name, NAME_COLUMN);
    if (!text.failed)
        write_text(out, (const char *)text.data + NAME_COLUMN + 2);
    buffer_clear(&text);
}

static void write_usage_of_program(struct buffer *out)
{
    write_format(out,
                 "shoal %s: node of a decentralized mining pool\n\n"
                 "Usage: shoal COMMAND [ARGUMENT ...] [--flag value ...]\n",
                 SHOAL_VERSION);
}

static void write_common_commands(const struct command *commands, struct buffer *out, size_t width)
{
    write_usage_of_program(out);
    write_text(out, "\n");
    for (size_t i = 0; i < sizeof(common_names) / sizeof(common_names[0]); i++)
        write_row(common_names[i], command_find(commands, common_names[i])->meaning, out, width);
    write_text(out, "\n");
    text_wrap(out,
              "\"shoal help COMMAND\" explains a command, with examples.\n\"shoal help --all\" "
              "lists all commands, and \"shoal help config\" all settings.\nSee also \"shoal help "
              "split\", \"shoal help fallback\" and \"shoal help tor\".",
              0, width);
}

static void write_all_commands(const struct command *commands, struct buffer *out, size_t width)
{
    write_usage_of_program(out);
    for (const struct command *command = commands; command->name != nullptr; command++) {
        if (command_group_begins(commands, command) != nullptr)
            write_format(out, "\n%s:\n", command_group_begins(commands, command));
        write_row(command->name, command->meaning, out, width);
    }
    write_text(out, "\nTopics, for \"shoal help TOPIC\":\n");
    for (const struct config_topic *topic = config_topics; topic->name != nullptr; topic++)
        write_row(topic->name, topic->meaning, out, width);
    write_text(out, "\n");
    text_wrap(out, exit_text, 0, width);
}

void command_sentence(const char *text, char out[COMMAND_SENTENCE_SIZE])
{
    snprintf(out, COMMAND_SENTENCE_SIZE, "%s.", text);
    if (out[0] >= 'a' && out[0] <= 'z')
        out[0] = (char)(out[0] - 'a' + 'A');
}

static void write_sentence(struct buffer *out, const char *text, size_t width)
{
    char sentence[COMMAND_SENTENCE_SIZE];
    command_sentence(text, sentence);
    text_wrap(out, sentence, INDENT, width);
}

static void write_options(const struct command_option *options, struct buffer *out)
{
    for (; options != nullptr && options->name != nullptr; options++)
        write_format(out, " %s--%s%s%s%s", options->is_required ? "" : "[", options->name,
                     options->value == nullptr ? "" : " ",
                     options->value == nullptr ? "" : options->value,
                     options->is_required ? "" : "]");
}

void command_write_usage(const struct command *command, const struct command_verb *verb,
                         struct buffer *out)
{
    const char *arguments = verb == nullptr ? command->arguments : verb->arguments;
    write_text(out, command->name);
    write_format(out, "%s%s", verb == nullptr ? "" : " ", verb == nullptr ? "" : verb->name);
    write_format(out, "%s%s", arguments[0] == '\0' ? "" : " ", arguments);
    if (verb != nullptr)
        write_options(verb->options, out);
    write_options(command->options, out);
    switch (command->keys) {
    case COMMAND_KEYS_NONE:
        return;
    case COMMAND_KEYS_DATA:
        write_text(out, " [--data DIR] [--config FILE]");
        return;
    case COMMAND_KEYS_ALL:
        write_text(out, " [--setting value ...]");
        return;
    }
}

static void write_flag(struct buffer *out, const char *name, const char *value, const char *meaning,
                       size_t width)
{
    write_format(out, "  --%s%s%s\n", name, value == nullptr ? "" : " ",
                 value == nullptr ? "" : value);
    write_sentence(out, meaning, width);
}

static void write_flags(const struct command_option *options, struct buffer *out, size_t width)
{
    for (; options != nullptr && options->name != nullptr; options++)
        write_flag(out, options->name, options->value, options->meaning, width);
}

static void write_pool_keys(struct buffer *out, size_t width)
{
    struct command_pool_key key;
    write_text(out, "\nRules in a pool file, set by flags of \"shoal pool new\":\n");
    for (size_t i = 0; command_pool_key(i, &key); i++) {
        char meaning[512];
        bool has_default = key.default_text[0] != '\0';
        snprintf(meaning, sizeof(meaning), "%s: %s%s%s", key.info.meaning, key.info.range,
                 has_default ? ". Default: " : "", key.default_text);
        write_flag(out, key.flag, "VALUE", meaning, width);
    }
}

static void write_all_flags(const struct command *command, struct buffer *out, size_t width)
{
    bool has_data = command->keys == COMMAND_KEYS_DATA;
    if (command->options != nullptr || has_data)
        write_text(out, "\nFlags:\n");
    write_flags(command->options, out, width);
    if (has_data) {
        write_flag(out, "data", "DIR",
                   "data directory of the node. Default: ~/.shoal, or else the system service's",
                   width);
        write_flag(out, "config", "FILE", "configuration file that sets the data directory", width);
    }
    if (strcmp(command->name, "pool") == 0)
        write_pool_keys(out, width);
    if (command->keys == COMMAND_KEYS_ALL) {
        write_text(out, "\n");
        config_write_help(out, width);
    }
}

static void write_examples(const char *examples, struct buffer *out)
{
    if (examples == nullptr)
        return;
    write_text(out, "\nExamples:");
    for (const char *line = examples; *line != '\0'; line = strchr(line, '\n') + 1)
        write_format(out, "%s  %.*s\n", line[0] == '#' ? "\n" : "", (int)strcspn(line, "\n"), line);
}

static void write_topic_help(const struct config_topic *topic, struct buffer *out, size_t width)
{
    write_format(out, "%s: %s\n\n", topic->name, topic->meaning);
    text_wrap(out, topic->description, 0, width);
    write_examples(topic->examples, out);
    write_text(out, "\nSettings (in the configuration file, write NAME = VALUE without the --):\n");
    for (const char *const *name = topic->settings; *name != nullptr; name++)
        config_row_write_flag(config_row_find(*name), out, width);
}

static void write_command_help(const struct command *command, struct buffer *out, size_t width)
{
    struct buffer usage = buffer_init(COMMAND_TEXT_MAX);
    write_format(out, "shoal %s: %s\n\n", command->name, command->meaning);
    if (command->verbs == nullptr) {
        write_text(&usage, "Usage: shoal ");
        command_write_usage(command, nullptr, &usage);
    }
    write_u8(&usage, '\0');
    if (command->verbs == nullptr && !usage.failed)
        text_wrap(out, (const char *)usage.data, 0, width);
    for (const struct command_verb *verb = command->verbs; verb != nullptr && verb->name != nullptr;
         verb++) {
        buffer_reset(&usage);
        write_text(&usage, "shoal ");
        command_write_usage(command, verb, &usage);
        write_u8(&usage, '\0');
        if (!usage.failed)
            text_wrap(out, (const char *)usage.data, 2, width);
        write_sentence(out, verb->meaning, width);
    }
    buffer_clear(&usage);
    write_text(out, "\n");
    text_wrap(out, command->description, 0, width);
    write_examples(command->examples, out);
    for (const struct command_verb *verb = command->verbs; verb != nullptr && verb->name != nullptr;
         verb++) {
        if (verb->options != nullptr)
            write_format(out, "\nFlags of \"shoal %s %s\":\n", command->name, verb->name);
        write_flags(verb->options, out, width);
    }
    write_all_flags(command, out, width);
}

static size_t help_width(void)
{
    size_t width = console_width();
    return width == 0 ? CONSOLE_WIDTH_USUAL : width > WIDTH_MAX ? WIDTH_MAX : width;
}

// Other programs have these commands. The most similar name would be a wrong guess for them.
static const char *advice_for(const char *name)
{
    static const char log[] = "the log of the service is in \"sudo journalctl -u shoal\"; \"shoal "
                              "node\" writes it to standard error";
    static const char *const advice[][2] = {
        {"start", "use \"sudo systemctl start shoal\" for the service, or \"shoal node\" to run a "
                  "node in this terminal"},
        {"stop", "use \"sudo systemctl stop shoal\" for the service, or Ctrl-C in the terminal of "
                 "\"shoal node\""},
        {"restart", "use \"sudo systemctl restart shoal\" for the service; \"shoal reload\" "
                    "applies most settings without a restart"},
        {"log", log},
        {"logs", log},
        {"setup", "\"sudo shoal status\" shows the setup page of the service and its code; "
                  "\"shoal node --setup\" serves that page without the service"},
    };
    for (size_t i = 0; i < sizeof(advice) / sizeof(advice[0]); i++) {
        if (strcmp(name, advice[i][0]) == 0)
            return advice[i][1];
    }
    const struct config_topic *topic = config_topic_find(name);
    return topic == nullptr ? nullptr : topic->hint;
}

// nullptr if no topic is similar to the name, or if a command is at least as similar.
static const struct config_topic *nearest_topic(const struct command *commands, const char *name)
{
    size_t least = SIZE_MAX;
    for (const struct command *command = commands; command->name != nullptr; command++)
        (void)text_is_nearer(name, command->name, &least);
    const struct config_topic *best = nullptr;
    for (const struct config_topic *topic = config_topics; topic->name != nullptr; topic++) {
        if (text_is_nearer(name, topic->name, &least))
            best = topic;
    }
    return best;
}

int command_unknown(const struct command *commands, const char *name)
{
    const char *advice = advice_for(name);
    if (advice != nullptr)
        return command_fail(EXIT_MISUSED, "unknown command \"%s\"; %s", name, advice);
    const struct config_topic *topic = nearest_topic(commands, name);
    if (topic != nullptr)
        return command_fail(EXIT_MISUSED, "unknown command \"%s\"; did you mean \"shoal help %s\"?",
                            name, topic->name);
    const struct command *nearest = command_nearest(commands, name);
    if (nearest != nullptr)
        return command_fail(
            EXIT_MISUSED,
            "unknown command \"%s\"; did you mean \"%s\"? \"shoal help --all\" lists all", name,
            nearest->name);
    return command_fail(EXIT_MISUSED, "unknown command \"%s\"; \"shoal help --all\" lists all",
                        name);
}

int command_help(struct command_line *line)
{
    struct buffer text = buffer_init(COMMAND_TEXT_MAX);
    const char *name = line->arguments[0];
    const struct command *command = name == nullptr ? nullptr : command_find(line->commands, name);
    const struct config_topic *topic = name == nullptr ? nullptr : config_topic_find(name);
    if (name != nullptr && command == nullptr && topic == nullptr)
        return command_unknown(line->commands, name);
    if (command != nullptr)
        write_command_help(command, &text, help_width());
    else if (topic != nullptr)
        write_topic_help(topic, &text, help_width());
    else if (command_line_has(line, "all"))
        write_all_commands(line->commands, &text, help_width());
    else
        write_common_commands(line->commands, &text, help_width());
    return command_print(&text);
}

int command_version(struct command_line *)
{
    printf("shoal %s\nCommit: %s\nCopyright (c) 2026 The shoal developers\nLicence: MIT\n",
           SHOAL_VERSION, commit_id);
    return EXIT_OK;
}
