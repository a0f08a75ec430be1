#include "node/cli/command/syntax.h"
#include <stdio.h>
#include <string.h>
#include "node/base/text/text.h"
#include "node/coin/chain_names.h"

const struct command *command_find(const struct command *commands, const char *name)
{
    for (const struct command *command = commands; command->name != nullptr; command++) {
        if (strcmp(command->name, name) == 0)
            return command;
    }
    return nullptr;
}

const struct command_verb *command_verb_find(const struct command *command, const char *name)
{
    for (const struct command_verb *verb = command->verbs; verb != nullptr && verb->name != nullptr;
         verb++) {
        if (strcmp(verb->name, name) == 0)
            return verb;
    }
    return nullptr;
}

const struct command *command_nearest(const struct command *commands, const char *name)
{
    const struct command *best = nullptr;
    size_t least = SIZE_MAX;
    for (const struct command *command = commands; command->name != nullptr; command++) {
        if (text_is_nearer(name, command->name, &least))
            best = command;
    }
    return best;
}

const char *command_group_begins(const struct command *commands, const struct command *command)
{
    static const char *const texts[] = {
        [COMMAND_GROUP_RUN] = "Run a node",
        [COMMAND_GROUP_ASK] = "Query a running node",
        [COMMAND_GROUP_OPERATE] = "Control a running node",
        [COMMAND_GROUP_ABOUT] = "Help",
    };
    return command == commands || command[-1].group != command->group ? texts[command->group]
                                                                      : nullptr;
}

// For these keys, the default of "shoal pool new" differs from the default of a pool file that
// omits them.
static const char *new_pool_default(const struct pool_key_info *info)
{
    static const char *const defaults[][2] = {
        {"version", "3"},
        {"grains_per_link", "8, on scrypt chains 16"},
        {"body_grains_max", "64, on scrypt chains 128; at least 8 times grains-per-link"},
        {"window_blocks", "1008, on scrypt chains 1152"},
        {"outputs", "48, on Bitcoin Cash 60"},
    };
    for (size_t i = 0; i < sizeof(defaults) / sizeof(defaults[0]); i++) {
        if (strcmp(info->name, defaults[i][0]) == 0)
            return defaults[i][1];
    }
    return info->default_text;
}

bool command_pool_key(size_t i, struct command_pool_key *key)
{
    if (!pool_key_row(i, &key->info))
        return false;
    if (strcmp(key->info.name, "aux_chain") == 0)
        snprintf(key->default_text, sizeof(key->default_text), "%s, none on other chains",
                 chain_names_of(CHAINS_MERGED).text);
    else
        snprintf(key->default_text, sizeof(key->default_text), "%s", new_pool_default(&key->info));
    snprintf(key->flag, sizeof(key->flag), "%s", key->info.name);
    for (char *at = key->flag; (at = strchr(at, '_')) != nullptr;)
        *at = '-';
    return true;
}
