// Parses the arguments of a command according to its row of the table: verb, arguments, options and
// configuration flags. Called by main.c, read by the commands. Reports errors on standard error.
#ifndef SHOAL_NODE_CLI_COMMAND_LINE_H
#define SHOAL_NODE_CLI_COMMAND_LINE_H

#include "node/cli/command/syntax.h"
#include "node/config/config.h"

#define SERVICE_CONFIG "/etc/shoal/shoal.conf"

#define COMMAND_ARGUMENTS_MAX 4
#define COMMAND_OPTIONS_MAX   32 // for a command and one of its verbs together

struct command_line {
    const struct command *commands; // the whole table, for help
    const struct command *command;
    int argc; // all arguments as typed
    const char *const *argv;
    const struct command_verb *verb;              // nullptr if the command has none
    const char *arguments[COMMAND_ARGUMENTS_MAX]; // nullptr for omitted ones
    // The options given; the value is "" for options without one.
    const char *options[COMMAND_OPTIONS_MAX];
    const char *values[COMMAND_OPTIONS_MAX];
    size_t options_count;
    char *texts[COMMAND_ARGUMENTS_MAX +
                COMMAND_OPTIONS_MAX]; // owned; the pointers above point into them
    size_t texts_count;
    struct config config;      // read for COMMAND_KEYS_DATA; no key is required
    struct error config_error; // why reading `config` has failed
};

// Parses the arguments and runs the command. Returns the exit status.
int command_line_run(const struct command *commands, const struct command *command, int argc,
                     const char *const *argv);
// The value of an option; nullptr if not given.
const char *command_line_value(const struct command_line *line, const char *name);
static inline bool command_line_has(const struct command_line *line, const char *name)
{
    return command_line_value(line, name) != nullptr;
}
// Reads line->config without requiring any key, and undoes an interrupted restore of its data
// directory. EXIT_OK, or the status after an error, which has been reported.
int command_line_read_config(struct command_line *line, int argc, const char *const *argv);
// Whether no node is named by flags or environment, and the default data directory does not exist.
// Commands then use the system service; this remains true if the user cannot read its files.
bool command_line_lacks_node(const struct command_line *line);

// Prints "shoal: ..." to standard error and returns the status.
int command_fail(int status, const char *format, ...) __attribute__((format(printf, 2, 3)));
// Reports that no running node answers. Returns EXIT_UNREACHED, except that --live succeeds for a
// node that waits for its setup.
int command_fail_unreached(const struct command_line *line, const char *error);
// True if the system service is installed, even if this user may not read its configuration.
bool command_line_has_service(void);

#endif
