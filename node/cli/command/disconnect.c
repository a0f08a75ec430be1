// `shoal disconnect`: closes the connections of a worker, or one connection by its session number.
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/cli/command/line.h"
#include "node/cli/command/worker.h"

static bool close_session(struct node_client *client, const char *number, struct error *error)
{
    json_write_text(node_client_request(client, "miners/disconnect"), "session", number);
    struct json *json = node_client_answer(client, error);
    bool is_closed = json != nullptr;
    json_free(json);
    return is_closed;
}

// Returns the number of closed connections; 0 with an error.
static size_t close_worker(struct node_client *client, struct command_worker *worker,
                           struct error *error)
{
    size_t count = 0, closed = 0;
    if (!command_worker_choose(client, COMMAND_WORKER_CONNECTED, worker, error))
        return 0;
    struct command_connection *list = command_worker_connections(client, worker, &count, error);
    for (size_t i = 0; i < count; i++) {
        char number[24];
        snprintf(number, sizeof(number), "%" PRIu64, list[i].session);
        closed += close_session(client, number, error) ? 1 : 0; // it may have ended meanwhile
    }
    free(list);
    return closed;
}

// A number is always a session: a script whose session has just ended must not close a worker that
// has this number as its name.
static size_t close_named(struct node_client *client, const char *typed, struct error *error)
{
    struct command_worker worker;
    bool is_worker = command_worker_read(client, typed, &worker, error);
    bool is_number = typed[0] != '\0' && typed[strspn(typed, "0123456789")] == '\0';
    if (!is_number)
        return is_worker ? close_worker(client, &worker, error) : 0;
    if (!close_session(client, typed, error)) {
        if (is_worker)
            error_append(error, "; for the worker with this name, write ADDRESS.%s", typed);
        return 0;
    }
    if (is_worker)
        command_fail(
            EXIT_OK,
            "%s was read as a session number; for the worker with this name, write ADDRESS.%s",
            typed, typed);
    return 1;
}

int command_disconnect(struct command_line *line)
{
    struct error error;
    struct node_client *client = node_client_open(line->config.data, &error);
    if (client == nullptr)
        return command_fail_unreached(line, error.text);
    size_t closed = close_named(client, line->arguments[0], &error);
    node_client_close(client);
    if (closed == 0)
        return command_fail(EXIT_FAILED, "%s", error.text);
    if (closed == 1)
        printf("disconnected\n");
    else
        printf("disconnected; miner connections closed: %zu\n", closed);
    return EXIT_OK;
}
