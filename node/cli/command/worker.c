#include "node/cli/command/worker.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/cli/command/prices.h"
#include "node/cli/show/parts.h"
#include "node/coin/address_typed.h"

#define PAGE_ROWS        500 // the limit of the documents "workers" and "miners"
#define LISTED_MAX       4   // workers in one error message
#define ADDRESS_TEXT_MIN 25

// Payments are also listed for addresses of the second coin and of earlier pools.
static bool begins_with_address(struct node_client *client, const char *typed)
{
    struct error ignored; // the next request fails in the same way
    struct command_chains chains = {{nullptr}};
    struct script script;
    struct json *status = node_client_get(client, "status", &ignored);
    if (status != nullptr)
        command_chains_read(&chains, json_root(status));
    json_free(status);
    for (size_t i = 0; i < COINS_RECORDED_MAX; i++) {
        if (chains.of[i] != nullptr && address_typed_decode(chains.of[i], typed, &script, &ignored))
            return true;
    }
    return false;
}

// The document "workers" with all that have this name. nullptr with an error if there are none.
static struct json *get_named(struct node_client *client, const struct command_worker *worker,
                              struct error *error)
{
    bool has_address = worker->address[0] != '\0';
    struct json_writer *request = node_client_request(client, "workers");
    json_write_text(request, "name", worker->name);
    json_write_u64(request, "limit", PAGE_ROWS);
    if (has_address)
        json_write_text(request, "address", worker->address);
    struct json *json = node_client_answer(client, error);
    if (json == nullptr || json_size(json_get(json_root(json), "workers")) > 0)
        return json;
    json_free(json);
    error_set(error, "no worker %sis named \"%s\"; \"shoal workers\" lists them",
              has_address ? "of this address " : "", worker->name);
    return nullptr;
}

// `name` is nullptr for a whole address.
static void set_worker(struct command_worker *worker, const char *address, const char *name)
{
    snprintf(worker->address, sizeof(worker->address), "%s", address);
    snprintf(worker->name, sizeof(worker->name), "%s", name == nullptr ? "" : name);
    worker->is_one = name != nullptr;
    worker->is_connected = false;
}

bool command_worker_read(struct node_client *client, const char *typed,
                         struct command_worker *worker, struct error *error)
{
    if (typed[0] == '\0')
        return error_set(error, "the argument is empty; name a worker or a payout address");
    if (begins_with_address(client, typed)) {
        struct address_typed address;
        address_typed_read(nullptr, typed, strlen(typed), &address);
        set_worker(worker, address.text, address_typed_worker(typed, &address));
        return true;
    }
    set_worker(worker, "", typed);
    struct json *named = get_named(client, worker, error);
    bool is_name = named != nullptr;
    json_free(named);
    if (!is_name)
        set_worker(worker, typed, nullptr);
    return is_name || strlen(typed) >= ADDRESS_TEXT_MIN;
}

static int rank_of(struct json_value row, const char *name, enum command_worker_wish wish)
{
    enum command_worker_wish state =
        show_get_bool(row, "is_online") ? COMMAND_WORKER_CONNECTED : COMMAND_WORKER_ABSENT;
    return (strcmp(show_get_text(row, "name").value, name) == 0 ? 2 : 0) + (state == wish ? 1 : 0);
}

bool command_worker_choose(struct node_client *client, enum command_worker_wish wish,
                           struct command_worker *worker, struct error *error)
{
    if (worker->name[0] == '\0')
        return true;
    const struct command_worker typed = *worker;
    struct json *json = get_named(client, &typed, error);
    if (json == nullptr)
        return false;
    struct json_value first = json_first(json_get(json_root(json), "workers"));
    struct error list = {.text = ""};
    int best = 0;
    size_t count = 0;
    for (struct json_value row = first; json_exists(row); row = json_next(row)) {
        int rank = rank_of(row, typed.name, wish);
        best = rank > best ? rank : best;
    }
    for (struct json_value row = first; json_exists(row); row = json_next(row)) {
        if (rank_of(row, typed.name, wish) < best)
            continue;
        set_worker(worker, show_get_payee(row).value, show_get_text(row, "name").value);
        worker->is_connected = show_get_bool(row, "is_online");
        if (++count <= LISTED_MAX)
            error_append(&list, "%s%s.%s", count == 1 ? "" : " or ", worker->address, worker->name);
    }
    bool is_whole = !json_is_present(json_get(json_root(json), "next"));
    json_free(json);
    return (count == 1 && is_whole) ||
           error_set(error, "several workers are named \"%s\"; write %s%s", typed.name, list.text,
                     count > LISTED_MAX || !is_whole ? ", or another that \"shoal workers\" lists"
                                                     : "");
}

bool command_worker_read_address(struct node_client *client, const char *typed,
                                 struct command_worker *worker, struct error *error)
{
    return command_worker_read(client, typed, worker, error) &&
           (worker->address[0] != '\0' ||
            command_worker_choose(client, COMMAND_WORKER_ANY, worker, error));
}

struct connections {
    struct command_connection *items;
    size_t count;
    bool is_shared;
    uint64_t from; // of the next page; 0 after the last
};

static struct command_connection connection_of(struct json_value row)
{
    struct command_connection connection = {};
    struct show_text peer = show_get_text(row, "peer");
    const char *port = strrchr(peer.value, ':');
    json_to_u64(json_get(row, "session"), &connection.session);
    if (port == nullptr || !ip_parse_host(peer.value, (size_t)(port - peer.value), &connection.ip))
        connection.ip = (struct ip){.family = IP_NONE};
    return connection;
}

static bool add_page(struct node_client *client, const struct command_worker *worker,
                     struct connections *list, struct error *error)
{
    struct json_writer *request = node_client_request(client, "miners");
    json_write_text(request, "address", worker->address);
    json_write_text(request, "worker", worker->name);
    json_write_u64(request, "from", list->from);
    json_write_u64(request, "limit", PAGE_ROWS);
    struct json *json = node_client_answer(client, error);
    if (json == nullptr)
        return false;
    struct json_value rows = json_get(json_root(json), "miners");
    list->items =
        memory_resize(list->items, list->count + json_size(rows) + 1, sizeof(*list->items));
    for (struct json_value row = json_first(rows); json_exists(row); row = json_next(row)) {
        list->items[list->count++] = connection_of(row);
        list->is_shared = list->is_shared || show_get_number(row, "users") > 1;
    }
    list->from = (uint64_t)show_get_number(json_root(json), "next");
    json_free(json);
    return true;
}

static bool gather_connections(struct node_client *client, const struct command_worker *worker,
                               struct connections *list, struct error *error)
{
    do {
        if (!add_page(client, worker, list, error))
            return false;
    } while (list->from != 0);
    // A proxy's connection is listed only under the name of its first worker.
    if (list->is_shared || (list->count == 0 && worker->is_connected))
        return error_set(error, "this worker shares a proxy's connection with other workers; "
                                "\"shoal miners\" shows its session number and IP address");
    if (list->count == 0 && worker->name[0] == '\0')
        return error_set(error, "no miner is connected with only this address as its user name; "
                                "add the worker's name, as in ADDRESS.rig1");
    return list->count > 0 || error_set(error, "\"%s\" is not connected", worker->name);
}

struct command_connection *command_worker_connections(struct node_client *client,
                                                      const struct command_worker *worker,
                                                      size_t *count, struct error *error)
{
    struct connections list = {};
    if (!gather_connections(client, worker, &list, error)) {
        free(list.items);
        return nullptr;
    }
    *count = list.count;
    return list.items;
}
