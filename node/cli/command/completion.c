// `shoal completion`: writes scripts that complete commands, verbs, flags and their values in bash,
// zsh and fish, from the tables of commands and configuration keys.
#include <stdio.h>
#include <string.h>
#include "node/cli/command/help.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/config/table.h"
#include "node/config/topic.h"
#include "sharechain/pool/built_in.h"

struct completion_flag {
    const char *name;
    const char *value; // as in struct command_option
    const char *meaning;
};

typedef void flag_visit(struct buffer *out, const struct completion_flag *flag);

static void visit_options(const struct command_option *options, flag_visit *visit,
                          struct buffer *out)
{
    for (; options != nullptr && options->name != nullptr; options++)
        visit(out, &(struct completion_flag){options->name, options->value, options->meaning});
}

// All flags of a command and of one of its verbs (nullptr: none).
static void visit_flags(const struct command *command, const struct command_verb *verb,
                        flag_visit *visit, struct buffer *out)
{
    struct command_pool_key key;
    visit_options(command->options, visit, out);
    if (verb != nullptr)
        visit_options(verb->options, visit, out);
    const struct config_row *row;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        bool is_shown = command->keys == COMMAND_KEYS_ALL ||
                        (command->keys == COMMAND_KEYS_DATA &&
                         (strcmp(row->name, "data") == 0 || strcmp(row->name, "config") == 0));
        if (is_shown)
            visit(out, &(struct completion_flag){row->name, row->value_name, row->help});
    }
    for (size_t i = 0; verb != nullptr && verb->takes_pool_keys && command_pool_key(i, &key); i++)
        visit(out, &(struct completion_flag){key.flag, "VALUE", key.info.meaning});
}

enum value_kind {
    VALUE_NONE,
    VALUE_FILE,
    VALUE_POOL, // a file, or the name of a built-in pool
    VALUE_DIR,
    VALUE_CHOICES,
    VALUE_COMMAND,
    VALUE_OTHER
};

// The kind of a flag's value or of an argument, with or without brackets.
static enum value_kind value_kind(const char *value)
{
    if (value == nullptr || value[0] == '\0')
        return VALUE_NONE;
    const char *name = value + (value[0] == '[' ? 1 : 0);
    size_t size = strcspn(name, " ]");
    if (strchr(value, '|') != nullptr && strchr(value, ' ') == nullptr)
        return VALUE_CHOICES;
    if (size == 4 && strncmp(name, "FILE", 4) == 0)
        return VALUE_FILE;
    if (size == 4 && strncmp(name, "POOL", 4) == 0)
        return VALUE_POOL;
    if (size == 3 && strncmp(name, "DIR", 3) == 0)
        return VALUE_DIR;
    return size == 7 && strncmp(name, "COMMAND", 7) == 0 ? VALUE_COMMAND : VALUE_OTHER;
}

// "[a|b]" as "a b"
static void write_choices(struct buffer *out, const char *value)
{
    for (const char *c = value; *c != '\0'; c++) {
        if (*c != '[' && *c != ']')
            write_u8(out, *c == '|' ? ' ' : (uint8_t)*c);
    }
}

static void write_pools(struct buffer *out, const char *before, const char *after)
{
    write_text(out, before);
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++)
        write_format(out, "%s%s", i == 0 ? "" : " ", pool_built_in_name(i));
    write_text(out, after);
}

static void write_topics(struct buffer *out, const char *before, const char *after)
{
    write_text(out, before);
    for (const struct config_topic *topic = config_topics; topic->name != nullptr; topic++)
        write_format(out, " %s", topic->name);
    write_text(out, after);
}

static void bash_flag(struct buffer *out, const struct completion_flag *flag)
{
    write_format(out, " --%s", flag->name);
}

// A branch of `case $prev`: completes the value of a flag.
static void bash_value(struct buffer *out, const struct completion_flag *flag)
{
    enum value_kind kind = value_kind(flag->value);
    if (kind == VALUE_NONE || kind == VALUE_COMMAND)
        return;
    write_format(out, "        --%s) ", flag->name);
    if (kind == VALUE_FILE || kind == VALUE_DIR)
        write_text(out, kind == VALUE_FILE ? "_shoal_files -f; " : "_shoal_files -d; ");
    if (kind == VALUE_POOL)
        write_pools(out, "_shoal_files -f '", "'; ");
    if (kind == VALUE_CHOICES) {
        write_text(out, "_shoal_words '");
        write_choices(out, flag->value);
        write_text(out, "'; ");
    }
    write_text(out, "return ;;\n");
}

static void bash_words(struct buffer *out, const char *arguments)
{
    enum value_kind kind = value_kind(arguments);
    if (kind == VALUE_FILE || kind == VALUE_DIR)
        write_text(out, kind == VALUE_FILE ? "        files=-f\n" : "        files=-d\n");
    if (kind == VALUE_POOL)
        write_pools(out, "        files=-f words='", "'\n");
    if (kind == VALUE_COMMAND)
        write_topics(out, "        words=\"$commands", "\"\n");
    if (kind == VALUE_CHOICES) {
        write_text(out, "        words='");
        write_choices(out, arguments);
        write_text(out, "'\n");
    }
}

static void bash_branch(struct buffer *out, const struct command *command,
                        const struct command_verb *verb)
{
    write_format(out, "    '%s %s')\n        flags='", command->name,
                 verb == nullptr ? "" : verb->name);
    visit_flags(command, verb, bash_flag, out);
    write_text(out, " --help'\n        case $prev in\n");
    visit_flags(command, verb, bash_value, out);
    write_text(out, "        esac\n");
    bash_words(out, verb == nullptr ? command->arguments : verb->arguments);
    write_text(out, "        ;;\n");
}

static void bash_command(struct buffer *out, const struct command *command)
{
    if (command->verbs == nullptr) {
        bash_branch(out, command, nullptr);
        return;
    }
    write_format(out, "    '%s ') words='", command->name);
    for (const struct command_verb *verb = command->verbs; verb->name != nullptr; verb++)
        write_format(out, "%s%s", verb == command->verbs ? "" : " ", verb->name);
    write_text(out, "' flags=--help ;;\n");
    for (const struct command_verb *verb = command->verbs; verb->name != nullptr; verb++)
        bash_branch(out, command, verb);
}

static const char bash_begin[] =
    "# Completes the command shoal in bash; written by \"shoal completion bash\".\n"
    "_shoal_words() { mapfile -t COMPREPLY < <(compgen -W \"$1\" -- \"$cur\"); }\n"
    "_shoal_files() {\n"
    "    compopt -o filenames 2>/dev/null\n"
    "    mapfile -t COMPREPLY < <(compgen \"$1\" -W \"${2-}\" -- \"$cur\")\n"
    "}\n"
    "_shoal() {\n"
    "    local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD-1]}\n"
    "    local commands words='' flags='' files='' verb=''\n"
    "    COMPREPLY=()\n"
    "    # bash splits --flag=value at the equals sign\n"
    "    [ \"$cur\" != = ] || cur=\n"
    "    [ \"$prev\" != = ] || prev=${COMP_WORDS[COMP_CWORD-2]}\n";

static const char bash_middle[] = "    if [ \"$COMP_CWORD\" -eq 1 ]; then\n"
                                  "        _shoal_words \"$commands --help --version\"\n"
                                  "        return\n"
                                  "    fi\n"
                                  "    case ${COMP_WORDS[1]} in\n";

static const char bash_end[] = "    *) return ;;\n"
                               "    esac\n"
                               "    if [[ $cur == -* ]]; then\n"
                               "        _shoal_words \"$flags\"\n"
                               "    elif [ -n \"$files\" ]; then\n"
                               "        _shoal_files \"$files\" \"$words\"\n"
                               "    else\n"
                               "        _shoal_words \"$words\"\n"
                               "    fi\n"
                               "}\n"
                               "complete -F _shoal shoal\n";

static void write_bash(const struct command *commands, struct buffer *out)
{
    write_text(out, bash_begin);
    write_text(out, "    commands='");
    for (const struct command *command = commands; command->name != nullptr; command++)
        write_format(out, "%s%s", command == commands ? "" : " ", command->name);
    write_text(out, "'\n");
    write_text(out, bash_middle);
    for (const struct command *command = commands; command->name != nullptr; command++) {
        if (command->verbs != nullptr)
            write_format(out, "    %s) [ \"$COMP_CWORD\" -eq 2 ] || verb=${COMP_WORDS[2]} ;;\n",
                         command->name);
    }
    write_text(out, "    esac\n    case \"${COMP_WORDS[1]} $verb\" in\n");
    for (const struct command *command = commands; command->name != nullptr; command++)
        bash_command(out, command);
    write_text(out, bash_end);
}

static void write_quoted(struct buffer *out, const char *text, const char *escaped)
{
    for (const char *c = text; *c != '\0'; c++) {
        if (*c == '\'')
            write_text(out, "'\\''");
        else if (strchr(escaped, *c) != nullptr)
            write_format(out, "\\%c", *c);
        else
            write_u8(out, (uint8_t)*c);
    }
}

// The first sentence describes the flag; the others are for the help.
static void write_meaning(struct buffer *out, const char *text, const char *escaped)
{
    char first[COMMAND_SENTENCE_SIZE];
    const char *end = strstr(text, ". ");
    snprintf(first, sizeof(first), "%.*s",
             (int)(end == nullptr ? strlen(text) : (size_t)(end - text)), text);
    write_quoted(out, first, escaped);
}

static void zsh_action(struct buffer *out, const char *value)
{
    switch (value_kind(value)) {
    case VALUE_NONE:
        return;
    case VALUE_FILE:
        write_text(out, ":file:_files");
        return;
    case VALUE_POOL:
        write_pools(out, ":pool:{compadd ", "; _files}");
        return;
    case VALUE_DIR:
        write_text(out, ":directory:_files -/");
        return;
    case VALUE_CHOICES:
        write_text(out, ":value:(");
        write_choices(out, value);
        write_text(out, ")");
        return;
    case VALUE_COMMAND:
        write_text(out, ":command:(${commands%%:*})");
        return;
    case VALUE_OTHER:
        write_text(out, ":");
        write_quoted(out, value, ":[]\\");
        write_text(out, ": ");
        return;
    }
}

static void zsh_flag(struct buffer *out, const struct completion_flag *flag)
{
    write_format(out, " \\\n            '--%s[", flag->name);
    write_meaning(out, flag->meaning, ":[]\\");
    write_text(out, "]");
    zsh_action(out, flag->value);
    write_text(out, "'");
}

static void zsh_branch(struct buffer *out, const struct command *command,
                       const struct command_verb *verb)
{
    const char *arguments = verb == nullptr ? command->arguments : verb->arguments;
    write_format(out, "    '%s %s')\n        _arguments '--help[show help]'", command->name,
                 verb == nullptr ? "" : verb->name);
    visit_flags(command, verb, zsh_flag, out);
    if (value_kind(arguments) == VALUE_COMMAND) {
        write_topics(out, " \\\n            \"1:command:(${(j: :)commands%%:*}", ")\"");
    } else if (arguments[0] != '\0') {
        write_text(out, " \\\n            '1");
        zsh_action(out, arguments);
        write_text(out, "'");
    }
    write_text(out, " ;;\n");
}

static void zsh_entry(struct buffer *out, const char *name, const char *meaning)
{
    write_format(out, "        '%s:", name);
    write_quoted(out, meaning, ":\\");
    write_text(out, "'\n");
}

static void zsh_command(struct buffer *out, const struct command *command)
{
    if (command->verbs == nullptr) {
        zsh_branch(out, command, nullptr);
        return;
    }
    write_format(out, "    '%s ')\n        verbs=(\n", command->name);
    for (const struct command_verb *verb = command->verbs; verb->name != nullptr; verb++)
        zsh_entry(out, verb->name, verb->meaning);
    write_text(out, "        )\n        _describe 'subcommand' verbs ;;\n");
    for (const struct command_verb *verb = command->verbs; verb->name != nullptr; verb++)
        zsh_branch(out, command, verb);
}

static void write_zsh(const struct command *commands, struct buffer *out)
{
    write_text(out, "#compdef shoal\n"
                    "# Completes the command shoal in zsh; written by \"shoal completion zsh\".\n"
                    "_shoal() {\n    local -a commands verbs\n    local name verb\n"
                    "    commands=(\n");
    for (const struct command *command = commands; command->name != nullptr; command++)
        zsh_entry(out, command->name, command->meaning);
    write_text(out, "    )\n    if (( CURRENT == 2 )); then\n"
                    "        _describe command commands\n        return\n    fi\n"
                    "    shift words\n    (( CURRENT-- ))\n    name=$words[1]\n"
                    "    case $name in\n");
    for (const struct command *command = commands; command->name != nullptr; command++) {
        if (command->verbs == nullptr)
            continue;
        write_format(out,
                     "    %s) if (( CURRENT > 2 )); then\n            shift words\n"
                     "            (( CURRENT-- ))\n            verb=$words[1]\n        fi ;;\n",
                     command->name);
    }
    write_text(out, "    esac\n    case \"$name $verb\" in\n");
    for (const struct command *command = commands; command->name != nullptr; command++)
        zsh_command(out, command);
    write_text(out, "    esac\n}\n_shoal \"$@\"\n");
}

// One flag; fish_flags writes the condition in front.
static void fish_flag(struct buffer *out, const struct completion_flag *flag)
{
    write_format(out, " -l %s", flag->name);
    switch (value_kind(flag->value)) {
    case VALUE_NONE:
        break;
    case VALUE_FILE:
        write_text(out, " -r -F");
        break;
    case VALUE_POOL:
        write_pools(out, " -r -F -a '", "'");
        break;
    case VALUE_DIR:
        write_text(out, " -x -a '(__fish_complete_directories)'");
        break;
    case VALUE_CHOICES:
        write_text(out, " -x -a '");
        write_choices(out, flag->value);
        write_text(out, "'");
        break;
    case VALUE_COMMAND:
    case VALUE_OTHER:
        write_text(out, " -x");
        break;
    }
    write_text(out, " -d '");
    write_meaning(out, flag->meaning, "\\");
    write_text(out, "'\n");
}

// Writes each line of fish_flag with `condition` in front.
static void fish_flags(struct buffer *out, const struct command *command,
                       const struct command_verb *verb, const char *condition)
{
    struct buffer lines = buffer_init(COMMAND_TEXT_MAX);
    visit_flags(command, verb, fish_flag, &lines);
    for (size_t at = 0, size; !lines.failed && at < lines.size; at += size) {
        const char *line = (const char *)lines.data + at;
        size = (size_t)((const char *)memchr(line, '\n', lines.size - at) - line) + 1;
        write_format(out, "complete -c shoal -n '__fish_seen_subcommand_from %s%s'", command->name,
                     condition);
        write_bytes(out, line, size);
    }
    buffer_clear(&lines);
}

static void fish_words(struct buffer *out, const char *name, const char *arguments)
{
    enum value_kind kind = value_kind(arguments);
    if (kind != VALUE_FILE && kind != VALUE_POOL && kind != VALUE_CHOICES && kind != VALUE_COMMAND)
        return;
    write_format(out, "complete -c shoal -n '__fish_seen_subcommand_from %s'", name);
    if (kind == VALUE_FILE)
        write_text(out, " -F");
    else if (kind == VALUE_POOL)
        write_pools(out, " -F -a '", "");
    else
        write_text(out, " -a '");
    if (kind == VALUE_COMMAND)
        write_topics(out, "$shoal_commands", "");
    else if (kind == VALUE_CHOICES)
        write_choices(out, arguments);
    write_text(out, kind == VALUE_FILE ? "\n" : "'\n");
}

static void fish_command(struct buffer *out, const struct command *command)
{
    write_format(out, "complete -c shoal -n __fish_use_subcommand -a %s -d '", command->name);
    write_quoted(out, command->meaning, "\\");
    write_text(out, "'\n");
    if (command->verbs == nullptr)
        fish_flags(out, command, nullptr, "");
    fish_words(out, command->name, command->arguments);
    for (const struct command_verb *verb = command->verbs; verb != nullptr && verb->name != nullptr;
         verb++) {
        char condition[128];
        write_format(out, "complete -c shoal -n '__fish_seen_subcommand_from %s' -a %s -d '",
                     command->name, verb->name);
        write_quoted(out, verb->meaning, "\\");
        write_text(out, "'\n");
        snprintf(condition, sizeof(condition), "; and __fish_seen_subcommand_from %s", verb->name);
        fish_flags(out, command, verb, condition);
        fish_words(out, verb->name, verb->arguments);
    }
}

static void write_fish(const struct command *commands, struct buffer *out)
{
    write_text(out, "# Completes the command shoal in fish; written by \"shoal completion fish\".\n"
                    "set -g shoal_commands");
    for (const struct command *command = commands; command->name != nullptr; command++)
        write_format(out, " %s", command->name);
    write_text(out, "\ncomplete -c shoal -f\ncomplete -c shoal -l help -d 'show help'\n");
    for (const struct command *command = commands; command->name != nullptr; command++)
        fish_command(out, command);
}

int command_completion(struct command_line *line)
{
    struct buffer text = buffer_init(COMMAND_TEXT_MAX);
    const char *shell = line->arguments[0];
    if (strcmp(shell, "bash") == 0)
        write_bash(line->commands, &text);
    else if (strcmp(shell, "zsh") == 0)
        write_zsh(line->commands, &text);
    else
        write_fish(line->commands, &text);
    return command_print(&text);
}
