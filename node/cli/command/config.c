// `shoal config`: checks the configuration as `shoal node` does, and prints all values.
#include <errno.h>
#include <stdio.h>
#include <unistd.h>
#include "node/base/private.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/client/node_client.h"
#include "node/config/setup.h"
#include "node/setup/setup.h"
#include "node/io/daemon/cookie.h"
#include "node/io/data_store.h"
#include "node/io/start_check.h"
#include "node/mining/swarm/swarm.h"

// params: of the daemon; nullptr if not known.
static void warn_of_cookie(const char *key, const char *path, const struct chain_params *params)
{
    struct error problem;
    if (path[0] == '\0' || access(path, R_OK) == 0)
        return;
    cookie_describe_unread(params, path, errno, &problem);
    private_unmark(problem.text);
    fprintf(stderr, "shoal: warning: %s: %s\n", key, problem.text);
}

// Only warnings: the full nodes create these files when they start. `pool` may be nullptr.
static void warn_of_cookies(const struct config *config, const struct pool *pool)
{
    const struct aux_chain *aux = pool != nullptr ? pool->aux_chain : nullptr;
    warn_of_cookie("daemon-cookie", config->daemon.cookie, pool != nullptr ? pool->chain : nullptr);
    warn_of_cookie("aux-daemon-cookie", config->aux_daemon.cookie,
                   aux != nullptr ? &aux->params : nullptr);
}

static void warn_of_seed(const struct config *config, const struct pool *pool)
{
    struct error error;
    if (config->seed.count > 0 || swarm_wants_rendezvous(config, pool) ||
        config_setup_is_founder(config))
        return;
    (void)start_check_refuse_seedless(config, pool, &error);
    fprintf(stderr, "shoal: warning: %s. Only a node with saved peers starts without that\n",
            error.text);
}

// This saves reading a store that is being written, as before each upgrade by a package.
static bool runs_in(const struct config *config, const struct pool *pool)
{
    struct error ignored;
    char id[65];
    struct node_client *client = node_client_open(config->data, &ignored);
    struct json *status = client == nullptr ? nullptr : node_client_get(client, "status", &ignored);
    hash_to_hex(&pool->id, id);
    bool is_same = status != nullptr &&
                   json_text_equals(json_get(json_get(json_root(status), "pool"), "id"), id);
    json_free(status);
    node_client_close(client);
    return is_same;
}

static bool check_start(const struct config *config, struct error *error)
{
    struct pool pool;
    bool has_pool = start_check_read_pool(config, &pool, error);
    warn_of_cookies(config, has_pool ? &pool : nullptr);
    if (!has_pool || !start_check(config, &pool, error) ||
        (!runs_in(config, &pool) && !data_store_check_pool(config, &pool, error)))
        return false;
    warn_of_seed(config, &pool);
    return true;
}

int command_config(struct command_line *line)
{
    struct config *config = &line->config;
    struct error error;
    // Settings that the setup in the browser will ask for are not reported as missing.
    bool awaits_setup =
        config_read_partly(line->argc, line->argv, config, &error) && setup_is_needed(config);
    if (!awaits_setup && !config_read(line->argc, line->argv, config, &error))
        return command_fail(EXIT_MISUSED, "%s", error.text);
    for (size_t i = 0; i < config->warnings.count; i++)
        fprintf(stderr, "shoal: warning: %s\n", config->warnings.items[i].text);
    if (awaits_setup)
        warn_of_cookies(config, nullptr);
    bool would_start = awaits_setup || check_start(config, &error);
    // The values show where a refused one comes from.
    struct buffer text = buffer_init(LIMIT_CONFIG_FILE_SIZE);
    config_write_values(config, &text);
    int status = command_print(&text);
    return would_start ? status : command_fail(EXIT_FAILED, "%s", error.text);
}
