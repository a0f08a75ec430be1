#include "node/api/backup/settings.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/api/backup/overrides.h"
#include "node/base/memory.h"
#include "node/base/secret.h"
#include "node/config/setup.h"
#include "node/config/table.h"
#include "node/io/certificate.h"
#include "node/io/net/tcp.h"
#include "node/io/pool/earlier.h"
#include "node/io/pool/value.h"
#include "sharechain/pool/anchor.h"

#define PORT_TRIES   100
#define LOCAL_DAEMON "http://127.0.0.1" // the chain decides the port
#define PROXY_TURNED_OFF                                                                           \
    "the configuration of this machine turns off the proxy with an empty value, so peers would "   \
    "see its IP address; remove that value first"

static const struct {
    const char *key, *clients;
} listeners[] = {{"stratum-listen", "miners"},
                 {"stratum-listen-proxied", "load balancers"},
                 {"stratum-listen-customers", "customers"},
                 {"peer-listen", "other nodes"}};
#define LISTENERS_COUNT (sizeof(listeners) / sizeof(listeners[0]))

struct fitting {
    const char *folder;
    const struct backup_machine *machine;
    struct config setup; // the settings of the backup
    struct config fresh; // `setup`, overridden by this machine's file, environment and flags
    struct net_loop *loop;
    struct error *note;
    struct error overridden; // names of the backup's settings that this machine overrides
};

static bool is_locked(const struct fitting *fitting, const char *key)
{
    return config_layer_of(&fitting->machine->config, key) > CONFIG_LAYER_SETUP;
}

static void mark_set(struct config *setup, const char *key)
{
    setup->given[config_row_index(config_row_find(key))] = CONFIG_LAYER_SETUP;
}

bool backup_settings_check_pool(const struct config *own, const struct pool *pool,
                                const char *remedy, struct error *error)
{
    struct pool fixed;
    return config_layer_of(own, "pool") <= CONFIG_LAYER_SETUP ||
           (pool_value_read(own->pool, &fixed, error) &&
            (hash_equal(&fixed.id, &pool->id) ||
             error_set(error,
                       "the backup belongs to the pool %s, but the configuration of this machine "
                       "sets another pool, %s; %s",
                       pool->name, fixed.name, remedy)));
}

static bool check_pool(const struct fitting *fitting, const struct pool *pool, struct error *error)
{
    const char *remedy = fitting->machine->has_node
                             ? "stop the node, remove the pool there, and restore in a terminal"
                             : "remove the pool there first";
    return pool_anchor_check(pool, error) &&
           backup_settings_check_pool(&fitting->machine->config, pool, remedy, error);
}

static bool has_name(const struct config_list *names, const char *name)
{
    for (size_t i = 0; i < names->count; i++) {
        if (strcasecmp(names->items[i], name) == 0)
            return true;
    }
    return false;
}

// Keeps this machine's HTTP settings, so that the browser still reaches the dashboard. Adds the
// host names of the backup.
static void keep_page(struct fitting *fitting)
{
    static const char *const keys[] = {"http-listen", "http-tls-cert", "http-tls-key", "http-plain",
                                       "http-host"};
    const struct config *own = &fitting->machine->config;
    struct config *setup = &fitting->setup;
    const struct config_list names = setup->http_host;
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        config_setup_remove(setup, keys[i]);
        if (config_layer_of(own, keys[i]) == CONFIG_LAYER_SETUP)
            config_copy_key(setup, own, keys[i]);
    }
    struct config_list *kept = &setup->http_host;
    for (size_t i = 0; i < names.count && kept->count < CONFIG_LIST_MAX; i++) {
        if (!has_name(kept, names.items[i]))
            memcpy(kept->items[kept->count++], names.items[i], CONFIG_TEXT_SIZE);
        mark_set(setup, "http-host");
    }
}

// True if the owner has set a proxy in a browser. This includes a proxy that the settings file has
// lost and that was read from its saved copy. An empty value, as an earlier backup may have left,
// does not count.
static bool has_chosen_proxy(const struct config *own)
{
    return config_layer_of(own, "proxy") <= CONFIG_LAYER_SETUP && own->proxy[0] != '\0';
}

static void take_key(struct config *setup, const struct config *own, const char *key)
{
    config_copy_key(setup, own, key);
    mark_set(setup, key);
}

static bool read_setup(const char *data, const char *name, struct config *setup,
                       struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    backup_path(data, name, path);
    backup_use_rights_of(data);
    bool is_read = config_setup_read(path, setup, error);
    backup_use_own_rights();
    return is_read;
}

void backup_settings_name_earlier(const struct hash256 *pool, char out[BACKUP_NAME_SIZE])
{
    char id[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(pool, id);
    snprintf(out, BACKUP_NAME_SIZE, "pool-%s.conf", id);
}

// The settings of a newer node are damaged, but may still have the secret that has replaced the
// backup's. If they have none, that of the backup stays, so that a loss does not open the pool.
static void keep_secret(struct config *setup, const struct config *own,
                        const struct backup_plan *plan, const struct hash256 *pool)
{
    char name[BACKUP_NAME_SIZE];
    struct error ignored;
    struct config *earlier = memory_new(1, sizeof(*earlier));
    backup_settings_name_earlier(pool, name);
    (void)read_setup(own->data, name, earlier, &ignored);
    const struct config *source = plan->has_other_pool ? earlier : own;
    if (backup_plan_node_counts(plan) && source->secret[0] != '\0')
        take_key(setup, source, "secret");
    if (backup_plan_node_counts(plan) && own->replaced_secrets[0] != '\0')
        take_key(setup, own, "replaced-secrets");
    memory_free_secret(earlier, sizeof(*earlier));
}

static bool turns_off_proxy(const struct config *own, const struct config *restored)
{
    return restored->proxy[0] != '\0' && config_layer_of(own, "proxy") > CONFIG_LAYER_SETUP &&
           own->proxy[0] == '\0';
}

// A restore must not reveal the address of a machine whose owner has chosen a proxy.
static void keep_proxy(struct fitting *fitting)
{
    const struct config *own = &fitting->machine->config;
    if (has_chosen_proxy(own))
        take_key(&fitting->setup, own, "proxy");
    else if (fitting->setup.proxy[0] != '\0' && !is_locked(fitting, "proxy"))
        error_append(fitting->note, " The node connects only through the proxy of the backup. If "
                                    "this machine has another one, change it in Settings.");
}

static bool write_setup(const char *folder, const char *name, const struct config *setup,
                        struct error *error)
{
    struct buffer text = buffer_init(LIMIT_CONFIG_FILE_SIZE);
    write_text(&text, BACKUP_OVERRIDES_DUE "\n");
    config_setup_write(setup, folder, &text);
    bool is_written = backup_write(folder, name, &text, error);
    secret_clear(&text);
    return is_written;
}

// Reads the configuration as the next start will. The restore adds the line of the pool itself.
static bool read_fresh(struct fitting *fitting, struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    const struct backup_machine *machine = fitting->machine;
    backup_path(fitting->folder, BACKUP_POOL, path);
    bool is_written = config_setup_set(&fitting->setup, "pool", path, error) &&
                      write_setup(fitting->folder, CONFIG_SETUP_FILE, &fitting->setup, error);
    config_setup_remove(&fitting->setup, "pool");
    backup_path(fitting->folder, CONFIG_SETUP_FILE, path);
    return is_written &&
           config_read_with_setup(machine->argc, machine->argv, path, &fitting->fresh, error);
}

// 0 for the path of a socket.
static unsigned long port_of(const char *address)
{
    return strncmp(address, "unix:", 5) == 0 ? 0 : strtoul(strrchr(address, ':') + 1, nullptr, 10);
}

static void set_port(char address[CONFIG_TEXT_SIZE], unsigned long port)
{
    char *at = strrchr(address, ':') + 1;
    if (port_of(address) != 0)
        snprintf(at, CONFIG_TEXT_SIZE - (size_t)(at - address), "%lu", port);
}

// The listener is closed before the loop runs, so it accepts no connection.
static bool is_free(struct net_loop *loop, const char *address)
{
    struct error ignored;
    struct net_listener *listener =
        net_listener_open(loop, &(struct net_listen_options){.address = address}, &ignored);
    net_listener_close(listener);
    return listener != nullptr;
}

// The running node frees the ports in `held` before the restored one starts.
static bool can_listen(const struct fitting *fitting, const char *wanted,
                       const struct config_list *held)
{
    char address[CONFIG_TEXT_SIZE];
    snprintf(address, sizeof(address), "%s", wanted);
    for (size_t i = 0; fitting->machine->has_node && i < held->count; i++) {
        if (strcmp(held->items[i], wanted) == 0)
            return true;
        if (port_of(held->items[i]) == port_of(wanted))
            set_port(address, 0);
    }
    return is_free(fitting->loop, address);
}

static const struct config_list *list_of(const struct config *config, const char *key)
{
    return (const void *)((const uint8_t *)config + config_row_find(key)->offset);
}

// An IPv6 address in peer-listen is optional if that key has another address: the node starts
// without it.
static bool is_optional(const struct config *config, const struct config_list *list, size_t i)
{
    return list == &config->peer_listen && list->count > 1 && list->items[i][0] == '[';
}

// The first address of the key on which the node could not listen, or nullptr.
static const char *find_unusable(const struct fitting *fitting, const struct config *config,
                                 const char *key)
{
    const struct config_list *list = list_of(config, key);
    for (size_t i = 0; i < list->count; i++) {
        if (!is_optional(config, list, i) &&
            !can_listen(fitting, list->items[i], list_of(&fitting->machine->config, key)))
            return list->items[i];
    }
    return nullptr;
}

// Takes this machine's addresses in place of unusable ones, if necessary with a higher port.
static void fit_addresses(struct fitting *fitting, const char *key, const char *clients)
{
    struct config *setup = &fitting->setup;
    struct config_list *list = (void *)((uint8_t *)setup + config_row_find(key)->offset);
    const char *unusable =
        is_locked(fitting, key) ? nullptr : find_unusable(fitting, &fitting->fresh, key);
    if (unusable == nullptr)
        return;
    take_key(setup, &fitting->machine->config, key);
    for (size_t tries = 0; tries < PORT_TRIES && find_unusable(fitting, setup, key) != nullptr;
         tries++) {
        for (size_t i = 0; i < list->count; i++)
            set_port(list->items[i], port_of(list->items[i]) + 1);
    }
    error_append(fitting->note, " This machine cannot listen on %.60s, so %s %s%.60s.", unusable,
                 clients, list->count == 0 ? "cannot connect" : "connect to ",
                 list->count == 0 ? "" : list->items[0]);
}

static void note_overridden(void *context, const char *key)
{
    struct fitting *fitting = context;
    struct error *keys = &fitting->overridden;
    if (config_layer_of(&fitting->setup, key) == CONFIG_LAYER_SETUP && is_locked(fitting, key) &&
        strncmp(key, "setup", strlen("setup")) != 0)
        error_append(keys, "%s%s", error_is_set(keys) ? ", " : "", key);
}

// A node that found its daemon by itself has none in its settings. With the setup page enabled, it
// would wait for its setup again at the next start, unless it can mine without one.
static void fit_daemon(struct fitting *fitting)
{
    char shown[200];
    struct error ignored;
    if (fitting->fresh.daemon.urls.count == 0 && fitting->fresh.setup &&
        !config_setup_needs_no_daemon(&fitting->fresh)) {
        (void)config_setup_set(&fitting->setup, "daemon", LOCAL_DAEMON, &ignored);
        config_copy_key(&fitting->fresh, &fitting->setup, "daemon");
    }
    struct buffer text = buffer_init_fixed(shown, sizeof(shown));
    config_row_write(config_row_find("daemon"), &fitting->fresh, &text);
    if (text.size > 0)
        error_append(fitting->note,
                     " The full node is %.*s. If this machine cannot reach it, change it in "
                     "Settings.",
                     (int)text.size, shown);
}

static bool fit(struct fitting *fitting, const struct pool *pool, struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    backup_path(fitting->folder, CONFIG_SETUP_FILE, path);
    if (!config_setup_read(path, &fitting->setup, error))
        return error_prefix(error, "the settings of the backup cannot be read: ");
    keep_page(fitting);
    keep_proxy(fitting);
    keep_secret(&fitting->setup, &fitting->machine->config, &fitting->machine->plan, &pool->id);
    if (!read_fresh(fitting, error))
        return error_prefix(error, "the settings of the backup do not fit this machine: ");
    if (turns_off_proxy(&fitting->fresh, &fitting->setup))
        return error_set(error, PROXY_TURNED_OFF);
    config_compare(&fitting->setup, &fitting->fresh, note_overridden, fitting);
    if (error_is_set(&fitting->overridden))
        error_append(fitting->note, " The configuration of this machine overrides: %.300s.",
                     fitting->overridden.text);
    for (size_t i = 0; i < LISTENERS_COUNT; i++)
        fit_addresses(fitting, listeners[i].key, listeners[i].clients);
    fit_daemon(fitting);
    return write_setup(fitting->folder, CONFIG_SETUP_FILE, &fitting->setup, error);
}

bool backup_settings_fit(const char *folder, const struct pool *pool,
                         const struct backup_machine *machine, struct error *note,
                         struct error *error)
{
    struct fitting *fitting = memory_new(1, sizeof(*fitting));
    fitting->folder = folder;
    fitting->machine = machine;
    fitting->note = note;
    fitting->loop = net_loop_new();
    error_set(error, "too many open files: try again later");
    bool is_fit =
        fitting->loop != nullptr && check_pool(fitting, pool, error) && fit(fitting, pool, error);
    net_loop_free(fitting->loop);
    memory_free_secret(fitting, sizeof(*fitting));
    return is_fit;
}

struct inspection {
    const struct config *own, *restored;
    struct net_loop *loop;
    void (*warn)(const char *text);
};

static bool is_of_backup(const struct inspection *inspection, const char *key)
{
    return config_layer_of(inspection->restored, key) == CONFIG_LAYER_SETUP &&
           config_layer_of(inspection->own, key) <= CONFIG_LAYER_SETUP;
}

static void warn_of(const struct inspection *inspection, struct error *fault)
{
    error_append(fault, "; unless that changes before the node starts, correct %s/%s",
                 inspection->restored->data, CONFIG_SETUP_FILE);
    inspection->warn(fault->text);
}

static void inspect_address(const struct inspection *inspection, const char *key,
                            const char *address)
{
    if (!is_of_backup(inspection, key) || port_of(address) == 0 ||
        is_free(inspection->loop, address))
        return;
    struct error fault = error_make("%s: this machine cannot listen on %.60s", key, address);
    warn_of(inspection, &fault);
}

bool backup_settings_keep(const struct config *own, const struct backup_plan *plan,
                          const struct hash256 *pool, const char *data, struct error *error)
{
    static const char staged[] = CONFIG_SETUP_FILE BACKUP_STAGED;
    struct error ignored;
    struct {
        struct config replaced, staged;
    } *files = memory_new(1, sizeof(*files));
    // `own` lacks the saved proxy if a flag or variable of the command overrides it.
    (void)read_setup(data, CONFIG_SETUP_FILE, &files->replaced, &ignored);
    const struct config *saved = has_chosen_proxy(own) ? own : &files->replaced;
    bool is_kept = !has_chosen_proxy(saved) && !backup_plan_node_counts(plan);
    if (!is_kept && read_setup(data, staged, &files->staged, error)) {
        if (has_chosen_proxy(saved))
            take_key(&files->staged, saved, "proxy");
        keep_secret(&files->staged, own, plan, pool);
        is_kept = write_setup(data, staged, &files->staged, error);
    }
    memory_free_secret(files, sizeof(*files));
    return is_kept;
}

// Stages the node's saved settings under this name, with one other value.
static bool stage_edited(struct replacement *replacement, const char *name, const char *key,
                         const char *value, struct error *error)
{
    const char *data = replacement_folder(replacement);
    struct config *setup = memory_new(1, sizeof(*setup));
    struct buffer text = buffer_init(LIMIT_CONFIG_FILE_SIZE);
    bool is_staged = read_setup(data, CONFIG_SETUP_FILE, setup, error) &&
                     config_setup_set(setup, key, value, error);
    config_setup_write(setup, data, &text);
    is_staged = is_staged && replacement_write(replacement, name, &text, error);
    secret_clear(&text);
    memory_free_secret(setup, sizeof(*setup));
    return is_staged;
}

bool backup_settings_stage_proxy(struct replacement *replacement, const char *proxy,
                                 struct error *error)
{
    return stage_edited(replacement, CONFIG_SETUP_FILE, "proxy", proxy, error);
}

// Damaged settings are not kept. The store then still is, and an invitation leads back to it.
bool backup_settings_stage_left(struct replacement *replacement, const struct hash256 *pool,
                                struct error *error)
{
    char name[BACKUP_NAME_SIZE], value[INVITATION_TEXT_SIZE];
    struct pool left;
    struct error ignored;
    const char *data = replacement_folder(replacement);
    struct config *setup = memory_new(1, sizeof(*setup));
    bool is_read = read_setup(data, CONFIG_SETUP_FILE, setup, &ignored);
    backup_use_rights_of(data);
    is_read =
        is_read && pool_value_read(setup->pool, &left, &ignored) && hash_equal(&left.id, pool);
    backup_use_own_rights();
    memory_free_secret(setup, sizeof(*setup));
    if (!is_read)
        return true;
    backup_settings_name_earlier(pool, name);
    pool_value_write(&left, value);
    return stage_edited(replacement, name, "pool", value, error);
}

void backup_settings_check(const struct config *own, const struct config *restored,
                           void (*warn)(const char *text))
{
    const struct inspection inspection = {own, restored, net_loop_new(), warn};
    struct certificate_files files = {.identity = nullptr};
    if (turns_off_proxy(own, restored))
        warn(PROXY_TURNED_OFF);
    if (inspection.loop == nullptr)
        return;
    for (size_t k = 0; k < LISTENERS_COUNT; k++) {
        const struct config_list *list = list_of(restored, listeners[k].key);
        for (size_t i = 0; i < list->count; i++) {
            if (!is_optional(restored, list, i))
                inspect_address(&inspection, listeners[k].key, list->items[i]);
        }
    }
    if (restored->http_listen[0] != '\0')
        inspect_address(&inspection, "http-listen", restored->http_listen);
    net_loop_free(inspection.loop);
    if (is_of_backup(&inspection, "http-tls-cert"))
        certificate_files_read(&files, restored);
    if (error_is_set(&files.error))
        warn_of(&inspection, &files.error);
    certificate_files_clear(&files);
}
