#include "node/client/access_client.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/secret.h"
#include "node/io/net/loop.h"
#include "node/api/actions/access.h"
#include "node/api/documents/document.h"

#define REQUEST_SIZE_MAX 4096
#define TOKENS_MAX       65536

struct access_client {
    struct node_client *node; // nullptr: no node runs; the other members are then used
    struct net_loop *loop;
    struct env env;
    struct log *log;
    struct access *access;
    struct buffer request;
    struct json_writer writer; // of the request
    struct buffer answer;      // may contain secrets
};

static bool open_files(struct access_client *client, const char *data, struct error *error)
{
    struct stat status;
    if (stat(data, &status) != 0 || !S_ISDIR(status.st_mode))
        return error_set(
            error, "no node runs, and the data directory \"%.300s\" does not exist; set --data DIR",
            data);
    // As root, this would create files that the node cannot read, and follow its user's links.
    if (status.st_uid != geteuid())
        return error_set(
            error,
            "no node runs, and the data directory \"%.300s\" belongs to another user; start "
            "the node, or run this as that user (sudo -u \\#%u shoal ...)",
            data, (unsigned)status.st_uid);
    client->loop = net_loop_new();
    client->log = log_new_silent();
    if (client->loop == nullptr)
        error_set(error, "cannot start the event loop: %s", strerror(errno));
    else if (!net_env_init(&client->env, client->log))
        error_set(error, "no random numbers from the system");
    else
        client->access = access_open(data, &client->env, error);
    return client->access != nullptr;
}

struct access_client *access_client_open(const char *data, struct error *error)
{
    struct access_client *client = memory_new(1, sizeof(*client));
    client->request = buffer_init(REQUEST_SIZE_MAX);
    client->answer = buffer_init(DOCUMENT_SIZE_MAX);
    client->node = node_client_open(data, error);
    if (client->node != nullptr || open_files(client, data, error))
        return client;
    access_client_close(client);
    return nullptr;
}

void access_client_close(struct access_client *client)
{
    if (client == nullptr)
        return;
    node_client_close(client->node);
    access_close(client->access);
    log_free(client->log);
    net_loop_free(client->loop);
    buffer_clear(&client->request);
    secret_clear(&client->answer);
    free(client);
}

struct json_writer *access_client_request(struct access_client *client, const char *command)
{
    if (client->node != nullptr)
        return node_client_request(client->node, command);
    buffer_reset(&client->request);
    client->writer = json_writer_init(&client->request);
    json_begin_object(&client->writer, nullptr);
    json_write_text(&client->writer, "command", command);
    return &client->writer;
}

static void on_answered(struct access_task *task)
{
    struct access_client *client = task->caller.context;
    if (task->change.problem.status != 0)
        api_problem_write(task->change.problem.detail.text, &client->answer);
    else
        write_bytes(&client->answer, task->document.data, task->document.size);
}

struct json *access_client_answer(struct access_client *client, struct error *error)
{
    if (client->node != nullptr)
        return node_client_answer(client->node, error);
    json_end_object(&client->writer);
    if (client->request.failed) {
        error_set(error, "the request is too long");
        return nullptr;
    }
    struct json *request =
        json_parse((const char *)client->request.data, client->request.size, TOKENS_MAX);
    struct access_call *call = access_call_read(json_root(request), net_loop_now(client->loop));
    json_free(request);
    if (call == nullptr) {
        error_set(error, "this command needs a running node");
        return nullptr;
    }
    secret_clear(&client->answer);
    call->task.caller = (struct access_caller){.answer = on_answered, .context = client};
    access_call_run(client->access, call);
    return node_client_parse(&client->answer, error);
}
