// The options --from and --to of the commands that read records.
#ifndef SHOAL_NODE_CLI_COMMAND_PERIOD_H
#define SHOAL_NODE_CLI_COMMAND_PERIOD_H

#include "node/base/json/json.h"
#include "node/base/text/calendar.h"
#include "node/cli/command/commands.h"

// The first and the last day, as 2026-12-31; "" without the option.
struct command_period {
    char since[CALENDAR_TEXT_SIZE], until[CALENDAR_TEXT_SIZE];
};

// Accepts the dates that tables of prices have. False after an error, which has been reported.
bool command_period_read(const struct command_line *line, struct command_period *period);
// Adds the parameters "since" and "until" to a request.
void command_period_write(const struct command_period *period, struct json_writer *request);

#endif
