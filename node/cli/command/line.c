#include "node/cli/command/line.h"
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/api/backup/replacement.h"
#include "node/base/memory.h"
#include "node/base/encoding/plain_text.h"
#include "node/config/table.h"
#include "node/config/topic.h"
#include "node/config/values/daemon_setting.h"
#include "node/config/values/invitation_text.h"
#include "node/config/values/stray_word.h"
#include "node/io/crashes.h"
#include "node/io/start_failure.h"
#include "node/io/start_mark.h"
#include "node/setup/notice.h"
#include "node/setup/setup.h"
#include "node/base/text/text.h"
#include "sharechain/pool/pool.h"

#define FLAGS_MAX   64
#define PROBLEM_MAX 1024

// The arguments collected before the configuration is read.
struct gathering {
    struct command_line *line;
    int at;                           // the next argument
    const char *flags[FLAGS_MAX + 2]; // of the configuration; room for --config
    int flags_count;
    size_t arguments_count;
    bool is_remainder; // after "--": no more flags
};

int command_fail(int status, const char *format, ...)
{
    char text[PROBLEM_MAX];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    // Messages often quote pasted text.
    invitation_text_hide(text, sizeof(text));
    struct buffer safe = BUFFER_ON_STACK(PROBLEM_MAX * 2);
    text_write_safe(&safe, text);
    fprintf(stderr, "shoal: %.*s\n", (int)safe.size, (const char *)safe.data);
    return status;
}

// Reports the error with a pointer to the help; always returns false.
__attribute__((format(printf, 2, 3))) static bool refuse(const struct command_line *line,
                                                         const char *format, ...)
{
    struct error error;
    va_list args;
    va_start(args, format);
    error_set_list(&error, format, args);
    va_end(args);
    command_fail(EXIT_MISUSED, "%s; see \"shoal %s --help\"", error.text, line->command->name);
    return false;
}

static const struct command_option *find_in(const struct command_option *options, const char *name,
                                            size_t size)
{
    for (; options != nullptr && options->name != nullptr; options++) {
        if (strlen(options->name) == size && memcmp(options->name, name, size) == 0)
            return options;
    }
    return nullptr;
}

static const struct command_option *option_find(const struct command_line *line, const char *name,
                                                size_t size)
{
    const struct command_option *option = find_in(line->command->options, name, size);
    if (option == nullptr && line->verb != nullptr)
        option = find_in(line->verb->options, name, size);
    return option;
}

static bool is_choice(const char *choices, const char *value)
{
    size_t value_size = strlen(value);
    for (;;) {
        size_t size = strcspn(choices, "|");
        if (size == value_size && memcmp(choices, value, size) == 0)
            return true;
        if (choices[size] == '\0')
            return false;
        choices += size + 1;
    }
}

// Only a word with a | lists the allowed values; any other word names the argument.
static bool is_allowed(const char *wanted, const char *value)
{
    return strchr(wanted, '|') == nullptr || is_choice(wanted, value);
}

// The word without quotes and invisible characters that were pasted with it. Lives as long as the
// line.
static const char *keep(struct command_line *line, const char *word)
{
    char *text = plain_text_value(text_span_of(word));
    line->texts[line->texts_count++] = text;
    return text;
}

static bool add_option(struct command_line *line, const struct command_option *option,
                       const char *value)
{
    if (line->options_count == COMMAND_OPTIONS_MAX)
        return refuse(line, "--%s: too many options", option->name);
    value = value == nullptr ? nullptr : keep(line, value);
    bool is_repeatable = option->value != nullptr && strstr(option->value, "...") != nullptr;
    if (command_line_has(line, option->name) && !is_repeatable)
        return refuse(line, "--%s: set twice; remove one", option->name);
    if (option->value == nullptr && value != nullptr)
        return refuse(line, "--%s takes no value", option->name);
    if (option->value != nullptr && value == nullptr) {
        command_fail(EXIT_MISUSED, "--%s: value missing; write --%s %s", option->name, option->name,
                     option->value);
        return false;
    }
    if (value != nullptr && !is_allowed(option->value, value)) {
        command_fail(EXIT_MISUSED, "--%s: \"%.200s\" must be one of %s", option->name, value,
                     option->value);
        return false;
    }
    line->options[line->options_count] = option->name;
    line->values[line->options_count] = value == nullptr ? "" : value;
    line->options_count++;
    return true;
}

static void nearest_option(const struct command_option *options, const char *name, size_t *least,
                           const char **best)
{
    for (; options != nullptr && options->name != nullptr; options++) {
        if (text_is_nearer(name, options->name, least))
            *best = options->name;
    }
}

// Keys of pool files have underscores, their flags hyphens; both forms are accepted.
static bool is_same_key(const char *key, const char *typed)
{
    for (; *key != '\0' && (*typed == *key || (*typed == '-' && *key == '_')); key++)
        typed++;
    return *key == '\0' && *typed == '\0';
}

static bool find_pool_key(const struct command_line *line, const char *typed,
                          struct command_option *option)
{
    struct pool_key_info key;
    if (line->verb == nullptr || !line->verb->takes_pool_keys)
        return false;
    for (size_t i = 0; pool_key_row(i, &key); i++) {
        if (!is_same_key(key.name, typed))
            continue;
        *option = (struct command_option){key.name, "VALUE", key.meaning, false};
        return true;
    }
    return false;
}

// Sets *best if a key is more similar than those compared before.
static bool nearest_pool_key(const char *name, size_t *least, struct command_pool_key *best)
{
    struct command_pool_key key;
    bool is_found = false;
    for (size_t i = 0; command_pool_key(i, &key); i++) {
        if (!text_is_nearer(name, key.flag, least))
            continue;
        *best = key;
        is_found = true;
    }
    return is_found;
}

// Explains a flag of bitcoind, such as -rpcuser=NAME, without its value. False for any other text.
static bool explain_daemon_flag(const struct command_line *line, const char *text)
{
    const char *advice = daemon_setting_advice(text);
    if (advice == nullptr || line->command->keys == COMMAND_KEYS_NONE)
        return false;
    command_fail(EXIT_MISUSED, "%s is %s", stray_word_show(text).text, advice);
    return true;
}

static bool refuse_flag(const struct command_line *line, const char *name)
{
    struct command_pool_key pool_key;
    const char *best = nullptr;
    size_t least = SIZE_MAX;
    const struct stray_word shown = stray_word_show(name);
    const struct config_topic *topic = config_topic_find(name);
    if (topic != nullptr) {
        command_fail(EXIT_MISUSED, "unknown flag --%s; %s", shown.text, topic->hint);
        return false;
    }
    nearest_option(line->command->options, name, &least, &best);
    if (line->verb != nullptr)
        nearest_option(line->verb->options, name, &least, &best);
    if (line->verb != nullptr && line->verb->takes_pool_keys &&
        nearest_pool_key(name, &least, &pool_key))
        best = pool_key.flag;
    const struct config_row *row =
        line->command->keys == COMMAND_KEYS_NONE ? nullptr : config_row_nearest(name);
    if (row != nullptr && text_is_nearer(name, row->name, &least))
        best = row->name;
    if (best == nullptr)
        return refuse(line, "unknown flag --%s", shown.text);
    command_fail(EXIT_MISUSED, "unknown flag --%s; did you mean --%s?", shown.text, best);
    return false;
}

// A flag of the configuration with its value, for config_read_partly.
static bool add_key(struct gathering *gathering, const struct config_row *row, bool is_off)
{
    const char *next =
        gathering->at < gathering->line->argc ? gathering->line->argv[gathering->at] : nullptr;
    const char *flag = gathering->line->argv[gathering->at - 1];
    if (gathering->flags_count + 2 > FLAGS_MAX)
        return refuse(gathering->line, "--%s: too many flags", row->name);
    gathering->flags[gathering->flags_count++] = flag;
    bool has_value = strchr(flag, '=') != nullptr;
    bool is_bare = config_row_is_switch(row) && (is_off || next == nullptr || next[0] == '-');
    if (has_value || is_bare || next == nullptr)
        return true;
    gathering->flags[gathering->flags_count++] = next;
    gathering->at++;
    return true;
}

static bool add_flag(struct gathering *gathering, const char *text)
{
    struct command_line *line = gathering->line;
    size_t size = strcspn(text + 2, "=");
    const char *value = text[2 + size] == '=' ? text + 3 + size : nullptr;
    const struct command_option *option = option_find(line, text + 2, size);
    struct command_option pool_key;
    char name[64];
    snprintf(name, sizeof(name), "%.*s", (int)(size < 63 ? size : 63), text + 2);
    if (option == nullptr && find_pool_key(line, name, &pool_key))
        option = &pool_key;
    if (option != nullptr) {
        if (value == nullptr && option->value != nullptr && gathering->at < gathering->line->argc)
            value = gathering->line->argv[gathering->at++];
        return add_option(line, option, value);
    }
    bool is_off;
    const struct config_row *row = config_flag_find(name, &is_off);
    if (row == nullptr || line->command->keys == COMMAND_KEYS_NONE)
        return !explain_daemon_flag(line, text) && refuse_flag(line, name);
    return add_key(gathering, row, is_off);
}

static const char *synopsis(const struct command_line *line)
{
    return line->verb != nullptr ? line->verb->arguments : line->command->arguments;
}

// Word i of the synopsis, without brackets; false past its end.
static bool synopsis_word(const struct command_line *line, size_t i, char out[64],
                          bool *is_optional)
{
    const char *text = synopsis(line);
    for (;; i--) {
        size_t size = strcspn(text, " ");
        if (size == 0)
            return false;
        if (i == 0) {
            *is_optional = text[0] == '[';
            size_t skipped = *is_optional ? 1 : 0;
            snprintf(out, 64, "%.*s", (int)(size - 2 * skipped), text + skipped);
            return true;
        }
        text += size + (text[size] == ' ' ? 1 : 0);
    }
}

static void list_verbs(const struct command *command, char *out, size_t size)
{
    size_t used = 0;
    for (const struct command_verb *verb = command->verbs; verb->name != nullptr; verb++) {
        const char *joint = verb == command->verbs ? "" : verb[1].name == nullptr ? " or " : ", ";
        int added = snprintf(out + used, size - used, "%s%s", joint, verb->name);
        if (added < 0 || (size_t)added >= size - used)
            return;
        used += (size_t)added;
    }
}

// True if the current word, which is misplaced, may be a password or its part after a space.
static bool may_be_password(const struct gathering *gathering)
{
    const struct command_line *line = gathering->line;
    for (int i = 0; i < gathering->at - 1; i++) {
        if (strncmp(line->argv[i], "--", 2) == 0 && strstr(line->argv[i], "password") != nullptr)
            return true;
    }
    return stray_word_may_be_login(line->argc - gathering->at + 1,
                                   line->argv + gathering->at - 1) ||
           (strcmp(line->command->name, "account") == 0 && gathering->arguments_count > 0);
}

static bool refuse_password(const struct command_line *line)
{
    return refuse(line, "unexpected argument, not shown because it may be a password");
}

static bool add_argument(struct gathering *gathering, const char *word)
{
    struct command_line *line = gathering->line;
    char wanted[64], note[PLAIN_TEXT_NOTE_SIZE];
    bool is_optional;
    if (line->command->verbs != nullptr && line->verb == nullptr) {
        char verbs[256] = "";
        line->verb = command_verb_find(line->command, word);
        if (line->verb != nullptr)
            return true;
        list_verbs(line->command, verbs, sizeof(verbs));
        command_fail(EXIT_MISUSED, "unknown subcommand \"%s\"; use shoal %s %s",
                     stray_word_show(word).text, line->command->name, verbs);
        return false;
    }
    if (gathering->arguments_count == COMMAND_ARGUMENTS_MAX ||
        !synopsis_word(line, gathering->arguments_count, wanted, &is_optional)) {
        if (may_be_password(gathering))
            return refuse_password(line);
        const struct stray_word shown = stray_word_show(word);
        plain_text_note(text_span_of(shown.text), note); // a flag may have a pasted Unicode dash
        return refuse(line, "unexpected argument \"%s\"%s", shown.text, note);
    }
    word = keep(line, word);
    if (!is_allowed(wanted, word)) {
        command_fail(EXIT_MISUSED, "\"%.100s\" must be one of %s", word, wanted);
        return false;
    }
    line->arguments[gathering->arguments_count] = word;
    gathering->arguments_count++;
    return true;
}

static bool check_arguments(const struct gathering *gathering)
{
    const struct command_line *line = gathering->line;
    const struct command *command = line->command;
    char wanted[64], verbs[256] = "";
    bool is_optional;
    if (command->verbs != nullptr && line->verb == nullptr) {
        list_verbs(command, verbs, sizeof(verbs));
        command_fail(EXIT_MISUSED, "subcommand missing; use shoal %s %s", command->name, verbs);
        return false;
    }
    if (!synopsis_word(line, gathering->arguments_count, wanted, &is_optional) || is_optional)
        return true;
    command_fail(EXIT_MISUSED, "%s is missing: shoal %s%s%s %s; see \"shoal %s --help\"", wanted,
                 command->name, line->verb == nullptr ? "" : " ",
                 line->verb == nullptr ? "" : line->verb->name, synopsis(line), command->name);
    return false;
}

static bool gather(struct gathering *gathering)
{
    while (gathering->at < gathering->line->argc) {
        const char *text = gathering->line->argv[gathering->at++];
        bool is_good;
        if (!gathering->is_remainder && strcmp(text, "--") == 0) {
            gathering->is_remainder = true;
            continue;
        }
        // "-" alone is a file name, not a flag.
        if (!gathering->is_remainder && strncmp(text, "--", 2) == 0)
            is_good = add_flag(gathering, text);
        else if (!gathering->is_remainder && text[0] == '-' && text[1] != '\0')
            is_good = !explain_daemon_flag(gathering->line, text) &&
                      (may_be_password(gathering)
                           ? refuse_password(gathering->line)
                           : refuse(gathering->line, "\"%s\" is not a flag; flags begin with --",
                                    stray_word_show(text).text));
        else
            is_good = add_argument(gathering, text);
        if (!is_good)
            return false;
    }
    return check_arguments(gathering);
}

bool command_line_lacks_node(const struct command_line *line)
{
    const struct config *config = &line->config;
    size_t data = config_row_index(config_row_find("data"));
    return config->config_file[0] == '\0' && config->given[data] == CONFIG_LAYER_DEFAULT &&
           access(config->data, F_OK) != 0;
}

static int fail_config(struct command_line *line, int status, const struct error *error)
{
    line->config_error = *error;
    return line->command->takes_config_error ? EXIT_OK : command_fail(status, "%s", error->text);
}

int command_line_read_config(struct command_line *line, int argc, const char *const *argv)
{
    struct error error;
    if (!(line->command->replaces_setup ? config_read_for_restore
                                        : config_read_partly)(argc, argv, &line->config, &error))
        return fail_config(line, EXIT_MISUSED, &error);
    switch (replacement_recover(line->config.data, &error)) {
    case REPLACEMENT_WHOLE:
        return EXIT_OK;
    case REPLACEMENT_MIXED:
        error_prefix(&error, "a restore is unfinished: ");
        return fail_config(line, EXIT_FAILED, &error);
    case REPLACEMENT_UNDONE:
        break;
    }
    fprintf(stderr, "shoal: warning: an interrupted restore was undone; \"%s\" is as before it\n",
            line->config.data);
    return command_line_read_config(line, argc, argv); // the undo may have changed settings
}

// EXIT_OK, or the status after an error, which has been reported.
static int read_line(struct command_line *line)
{
    struct gathering gathering = {.line = line};
    if (!gather(&gathering))
        return EXIT_MISUSED;
    if (line->command->keys == COMMAND_KEYS_NONE)
        return EXIT_OK;
    int status = command_line_read_config(line, gathering.flags_count, gathering.flags);
    // Without --data and --config, commands are for the user's own node, or for the system service
    // if the user has no data directory.
    if (status != EXIT_OK || !command_line_lacks_node(line) || access(SERVICE_CONFIG, R_OK) != 0)
        return status;
    gathering.flags[gathering.flags_count++] = "--config";
    gathering.flags[gathering.flags_count++] = SERVICE_CONFIG;
    return command_line_read_config(line, gathering.flags_count, gathering.flags);
}

int command_line_run(const struct command *commands, const struct command *command, int argc,
                     const char *const *argv)
{
    struct command_line *line = memory_new(1, sizeof(*line));
    line->commands = commands;
    line->command = command;
    line->argc = argc;
    line->argv = argv;
    int status = command->keys == COMMAND_KEYS_ALL ? EXIT_OK : read_line(line);
    if (status == EXIT_OK)
        status = command->run(line);
    for (size_t i = 0; i < line->texts_count; i++)
        free(line->texts[i]);
    free(line);
    return status;
}

const char *command_line_value(const struct command_line *line, const char *name)
{
    for (size_t i = 0; i < line->options_count; i++) {
        if (strcmp(line->options[i], name) == 0)
            return line->values[i];
    }
    return nullptr;
}

bool command_line_has_service(void)
{
    return access(SERVICE_CONFIG, F_OK) == 0 || errno == EACCES;
}

// Prints the command that reaches the system service, if there is one. Only root can read its
// files.
static void advise_service(const struct command_line *line)
{
    const char *name = line->command->name;
    if (!command_line_has_service())
        return;
    if (geteuid() != 0)
        fprintf(stderr, "shoal: for the system service, use: sudo shoal %s\n", name);
    else
        fprintf(stderr, "shoal: for the system service, use: shoal %s --config %s\n", name,
                SERVICE_CONFIG);
}

int command_fail_unreached(const struct command_line *line, const char *error)
{
    const char *file = line->config.config_file;
    bool is_service = strcmp(file, SERVICE_CONFIG) == 0;
    char notice[SETUP_NOTICE_SIZE];
    struct error failure;
    if (setup_notice_read(line->config.data, notice)) {
        if (command_line_has(line, "live"))
            return fputs(notice, stdout) >= 0 ? EXIT_OK : EXIT_FAILED;
        fprintf(stderr, "shoal: the node is not set up yet\n%s", notice);
        return EXIT_UNREACHED;
    }
    bool has_failed = start_failure_read(line->config.data, &failure);
    if (start_mark_is_set(line->config.data)) {
        command_fail(EXIT_UNREACHED, "the node is starting: wait, this can take some minutes");
        if (has_failed) // a service that fails again and again is starting most of the time
            command_fail(EXIT_UNREACHED, "its previous start failed: %s", failure.text);
        return EXIT_UNREACHED;
    }
    if (has_failed)
        return command_fail(EXIT_UNREACHED, "the node could not start: %s", failure.text);
    if (crashes_has_left_mark(line->config.data))
        return command_fail(EXIT_UNREACHED, "the node has ended unexpectedly: start it again. %s",
                            CRASHES_ADVICE);
    command_fail(EXIT_UNREACHED, "%s", error);
    if (file[0] == '\0' || (is_service && geteuid() != 0))
        advise_service(line);
    else if (setup_is_needed(&line->config))
        fprintf(stderr, "shoal: this node is not set up yet: start it, then \"shoal status\" "
                        "shows the address and the code of its setup page\n");
    else if (is_service)
        fprintf(stderr, "shoal: to start the system service, use: systemctl start shoal\n");
    // A node that cannot write to its data directory has saved no reason.
    if (file[0] != '\0')
        fprintf(stderr,
                "shoal: if it does not start, its log has the reason: journalctl %s-u shoal -e\n",
                is_service || geteuid() == 0 ? "" : "--user ");
    return EXIT_UNREACHED;
}
