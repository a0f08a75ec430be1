// `shoal pair add|remove`: whether an auxiliary address belongs to a payout address.
#include <stdio.h>
#include <string.h>
#include "node/cli/command/line.h"
#include "node/client/node_client.h"

int command_pair(struct command_line *line)
{
    const bool adds = strcmp(line->verb->name, "add") == 0;
    struct error error;
    struct node_client *client = node_client_open(line->config.data, &error);
    if (client == nullptr)
        return command_fail_unreached(line, error.text);
    struct json_writer *request = node_client_request(client, adds ? "pairs/add" : "pairs/remove");
    json_write_text(request, "address", line->arguments[0]);
    json_write_text(request, "aux_address", line->arguments[1]);
    struct json *json = node_client_answer(client, &error);
    const int status = json == nullptr ? command_fail(EXIT_FAILED, "%s", error.text) : EXIT_OK;
    if (status == EXIT_OK)
        puts(adds ? "added; the payments to the second address now count for the first"
                  : "removed; the payments to the second address no longer count for the first");
    json_free(json);
    node_client_close(client);
    return status;
}
