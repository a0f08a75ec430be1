// `shoal config`: reads the configuration as `shoal node` does and prints all values.
#include <errno.h>
#include <stdio.h>
#include <unistd.h>
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/io/pool/value.h"
#include "node/config/config.h"
#include "node/setup/setup.h"
#include "node/io/daemon/cookie.h"
#include "sharechain/pool/anchor.h"

// params: of the daemon; nullptr if not known.
static void warn_of_cookie(const char *key, const char *path, const struct chain_params *params)
{
    struct error problem;
    if (path[0] == '\0' || access(path, R_OK) == 0)
        return;
    cookie_describe_unread(params, path, errno, &problem);
    fprintf(stderr, "shoal: warning: %s: %s\n", key, problem.text);
}

// Only warnings: these files may be created later.
static void warn_of_files(const struct config *config)
{
    struct pool pool;
    struct error error;
    bool has_pool = pool_value_read(config->pool, &pool, &error);
    if (!has_pool || !pool_anchor_check(&pool, &error))
        fprintf(stderr, "shoal: warning: pool: %s\n", error.text);
    warn_of_cookie("daemon-cookie", config->daemon.cookie, has_pool ? pool.chain : nullptr);
    warn_of_cookie("aux-daemon-cookie", config->aux_daemon.cookie,
                   has_pool && pool.aux_chain != nullptr ? &pool.aux_chain->params : nullptr);
}

int command_config(struct command_line *line)
{
    struct config *config = &line->config;
    struct error error;
    // Settings that the setup in the browser will ask for are not reported as missing.
    bool is_read =
        (config_read_partly(line->argc, line->argv, config, &error) && setup_is_needed(config)) ||
        config_read(line->argc, line->argv, config, &error);
    if (!is_read)
        return command_fail(EXIT_MISUSED, "%s", error.text);
    for (size_t i = 0; i < config->warnings.count; i++)
        fprintf(stderr, "shoal: warning: %s\n", config->warnings.items[i].text);
    warn_of_files(config);
    struct buffer text = buffer_init(LIMIT_CONFIG_FILE_SIZE);
    config_write_values(config, &text);
    return command_print(&text);
}
