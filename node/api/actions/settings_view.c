// The document "settings": what the cards of the Settings page show besides the document "config".
// It is an action because it reads the data directory, and creates the node's own RPC login there.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/actions/table.h"
#include "node/api/settings/settings.h"
#include "node/api/settings/daemon.h"
#include "node/base/memory.h"
#include "node/coin/chain_names.h"
#include "node/coin/test_networks.h"
#include "node/io/daemon/local.h"
#include "node/io/daemon/own_login.h"
#include "node/io/daemon/program.h"
#include "node/io/pool/earlier.h"
#include "node/mining/trial/daemon.h"
#include "sharechain/pool/built_in.h"

struct settings_files {
    char data[CONFIG_TEXT_SIZE];
    struct pool_earlier_list earlier;
    bool needs_login;
    struct own_login login;
    struct error login_problem;
};

struct settings_view {
    const struct config *config;
    const struct pool *pool;
    const struct settings_files *files;
    bool is_first_node;
};

struct settings_daemon_row {
    const char *coin, *program, *url, *user, *cookie;
    const char *product, *product_url, *namesake, *problem, *section;
    char configuration[2 * CONFIG_TEXT_SIZE], file[3 * LOCAL_WORD_SIZE];
    char preview[PROGRAM_VERSION_SIZE];
    uint16_t port, spare_port, disk_gb, download_gb;
    bool has_password, is_sought;
    size_t count;
};

static const struct column daemon_columns[] = {
    COLUMN("coin", settings_daemon_row, coin, TEXT, "Name of its coin or test chain."),
    COLUMN("program", settings_daemon_row, program, TEXT, nullptr),
    COLUMN("usual_port", settings_daemon_row, port, COUNT, nullptr),
    COLUMN("spare_port", settings_daemon_row, spare_port, COUNT,
           "RPC port for an installation beside `namesake`. The place `local` tries it first.",
           .null = IF_ZERO),
    COLUMN("url", settings_daemon_row, url, TEXT, "Without user and password; empty: none is set."),
    COLUMN("user", settings_daemon_row, user, TEXT, nullptr),
    COLUMN("has_password", settings_daemon_row, has_password, BOOL, nullptr),
    COLUMN("cookie", settings_daemon_row, cookie, TEXT, "Path of the cookie file.",
           .null = IF_ZERO),
    COLUMN("count", settings_daemon_row, count, COUNT, "Configured full nodes; this is the first."),
    COLUMN("is_sought", settings_daemon_row, is_sought, BOOL,
           "True if the node looks for it on its own machine, and uses it without a setting."),
    COLUMN("product", settings_daemon_row, product, TEXT, "Such as `Bitcoin Cash Node`."),
    COLUMN("product_url", settings_daemon_row, product_url, TEXT, "The page with its downloads.",
           .null = IF_ZERO),
    COLUMN("preview", settings_daemon_row, preview, TEXT,
           "On a test network that has new rules early: the first version with them, which may be "
           "a preview.",
           .null = IF_ZERO),
    COLUMN("namesake", settings_daemon_row, namesake, TEXT,
           "A product of another coin with the same program name, folder and ports.",
           .null = IF_ZERO),
    COLUMN("disk_gb", settings_daemon_row, disk_gb, COUNT,
           "Free disk to plan for, pruned; 0: not known."),
    COLUMN("download_gb", settings_daemon_row, download_gb, COUNT,
           "Size of its first download, even if pruned; 0: not known."),
    COLUMN("configuration", settings_daemon_row, configuration, TEXT,
           "For a new full node on the node's machine. It has a hash of the node's password.",
           .null = IF_ZERO),
    COLUMN("configuration_file", settings_daemon_row, file, TEXT, "Its usual path.",
           .null = IF_ZERO),
    COLUMN("configuration_section", settings_daemon_row, section, TEXT,
           "On a test network, the section of that file in which rpcport counts.", .null = IF_ZERO),
    COLUMN("configuration_problem", settings_daemon_row, problem, TEXT,
           "Why `configuration` is null although the program needs one.", .null = IF_ZERO),
};
static const struct schema daemon_schema =
    SCHEMA(settings_daemon_row, daemon_columns, .name = "SettingsDaemon");

static void fill_configuration(const struct settings_view *view, const struct chain_params *chain,
                               struct settings_daemon_row *row)
{
    char word[LOCAL_WORD_SIZE];
    local_coin_word(chain, word);
    snprintf(row->file, sizeof(row->file), "~/.%s/%s.conf", word, word);
    row->section = chain_is_test(chain) ? chain->rpc_chain_names[0] : nullptr;
    row->problem = view->files->login_problem.text;
    struct buffer out = buffer_init_fixed(row->configuration, sizeof(row->configuration) - 1);
    if (!error_is_set(&view->files->login_problem))
        own_login_write_conf(&view->files->login, chain, view->config->proxy, &out);
}

static void put_daemon(struct sink *sink, const struct settings_view *view,
                       const struct config_daemons *daemons, const struct chain_params *chain)
{
    struct http_url login;
    settings_daemon_login(daemons, chain, &login);
    struct settings_daemon_row row = {.coin = chain_title(chain),
                                      .program = chain->daemon_name,
                                      .product = chain->daemon_product,
                                      .product_url = chain->daemon_site,
                                      .namesake = local_namesake(chain),
                                      .disk_gb = chain->daemon_disk_gb,
                                      .download_gb = chain->daemon_download_gb,
                                      .port = chain->rpc_port,
                                      .spare_port = trial_daemon_spare_port(chain),
                                      .url = login.url,
                                      .user = login.user,
                                      .has_password = login.password[0] != '\0',
                                      .cookie = login.user[0] == '\0' ? daemons->cookie : "",
                                      .count = daemons->urls.count};
    if (chain_is_test(chain) && chain->daemon_version_rules != 0)
        program_write_version(chain, chain->daemon_version_rules, row.preview);
    row.is_sought = daemons->urls.count == 0;
    if (chain->daemon_rpc_option != nullptr)
        fill_configuration(view, chain, &row);
    SINK_PUT(sink, &row);
    explicit_bzero(&login, sizeof(login));
}

static void put_daemons(struct sink *sink, const void *parent)
{
    const struct settings_view *view = parent;
    put_daemon(sink, view, &view->config->daemon, view->pool->chain);
    if (view->pool->aux_chain != nullptr)
        put_daemon(sink, view, &view->config->aux_daemon, &view->pool->aux_chain->params);
}

struct settings_pool_row {
    const char *value, *name, *chain, *kind;
};

static const struct column pool_columns[] = {
    COLUMN("value", settings_pool_row, value, TEXT, "For the field `pool` of settings/pool."),
    COLUMN("name", settings_pool_row, name, TEXT, nullptr),
    COLUMN("chain", settings_pool_row, chain, TEXT, nullptr),
    COLUMN("kind", settings_pool_row, kind, TEXT, nullptr, .words = "current earlier built-in"),
};
static const struct schema pool_schema = SCHEMA(settings_pool_row, pool_columns);

static void put_pool(struct sink *sink, const struct pool *pool, const char *kind)
{
    char id[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(&pool->id, id);
    struct settings_pool_row row = {pool_is_built_in(pool) ? pool->name : id, pool->name,
                                    pool->chain->name, kind};
    SINK_PUT(sink, &row);
}

static void put_pools(struct sink *sink, const void *parent)
{
    const struct settings_view *view = parent;
    struct pool pool;
    put_pool(sink, view->pool, "current");
    for (size_t i = 0; i < view->files->earlier.count; i++) {
        const struct pool *earlier = &view->files->earlier.pools[i];
        if (!hash_equal(&earlier->id, &view->pool->id) && !pool_is_built_in(earlier))
            put_pool(sink, earlier, "earlier");
    }
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++) {
        if (pool_built_in_find(pool_built_in_name(i), &pool) &&
            !hash_equal(&pool.id, &view->pool->id))
            put_pool(sink, &pool, "built-in");
    }
}

struct settings_lock {
    const char *key;
    struct error reason;
};

static const struct column lock_columns[] = {
    COLUMN("key", settings_lock, key, TEXT, nullptr),
    COLUMN("reason", settings_lock, reason.text, TEXT,
           "Sentences that name the source of its value."),
};
static const struct schema lock_schema = SCHEMA(settings_lock, lock_columns);

static void put_locks(struct sink *sink, const void *parent)
{
    const struct settings_view *view = parent;
    struct settings_lock row;
    for (size_t i = 0; (row.key = settings_key(i)) != nullptr; i++) {
        if (settings_is_locked(view->config, view->pool, row.key, &row.reason))
            SINK_PUT(sink, &row);
    }
}

static const struct column view_columns[] = {
    LIST("daemons", put_daemons, daemon_schema, "Of the pool's coin, then of its second coin."),
    LIST("pools", put_pools, pool_schema, "The current pool, then those to choose from."),
    LIST("locked", put_locks, lock_schema,
         "Keys that a flag, the environment or the configuration file decides."),
    COLUMN("is_first_node", settings_view, is_first_node, BOOL,
           "True while first-node is in force."),
};
static const struct schema view_schema = SCHEMA(settings_view, view_columns, .name = "Settings");

static void read_files(void *data, struct net_call *)
{
    struct settings_files *files = data;
    pool_earlier_list(files->data, &files->earlier);
    if (files->needs_login)
        (void)own_login_open(files->data, &files->login, &files->login_problem);
}

static void prepare(struct operation *operation)
{
    struct settings_files *files = memory_new(1, sizeof(*files));
    memcpy(files->data, operation->actions->config->data, sizeof(files->data));
    const struct pool *pool = operation->actions->core->pool;
    files->needs_login =
        pool->chain->daemon_rpc_option != nullptr ||
        (pool->aux_chain != nullptr && pool->aux_chain->params.daemon_rpc_option != nullptr);
    operation->task.files = files;
    operation->task.read = read_files;
    operation->task.free_files = free;
}

static void apply(struct operation *operation, struct sink *answer)
{
    const struct settings_files *files = operation->task.files;
    struct settings_view view = {operation->actions->config, operation->actions->core->pool, files,
                                 swarm_is_first_node(operation->actions->mining->swarm)};
    SINK_PUT(answer, &view);
}

const struct action action_settings = {
    .route = {.name = "settings",
              .path = "settings",
              .role = API_ADMIN,
              .summary = "Daemons, pools and locked keys, for a change of the settings.",
              .schema = &view_schema},
    .is_notice = true,
    .prepare = prepare,
    .apply = apply,
};
