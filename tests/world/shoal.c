// Does for a node what `shoal node` and the operating system do.
#include "tests/world/shoal.h"
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "dht/transport/identity.h"
#include "node/api/backup/upload.h"
#include "node/io/private_file.h"
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/io/pool/value.h"
#include "node/config/setup.h"
#include "node/mining/upgrade/takeover.h"
#include "node/node.h"
#include "tests/world/document.h"
#include "tests/world/io/internal.h"

#define STOP_MS    (10 * SECOND)
#define UPGRADE_MS HOUR

struct process {
    struct shoal *shoal;
    struct config config;
    struct pool pool;
    struct log *log;
    struct net_loop *loop;
    struct net_timer *signal; // gives the loop a turn
    struct node *node;
};

struct shoal {
    STAILQ_ENTRY(shoal) link;
    struct world *world;
    struct host *host;
    struct pool pool;
    uint32_t switch_level;
    const char *data;
    int argc;
    const char *argv[8];
    const char *settings; // the text of the configuration file
    struct buffer log;    // ends with a zero beyond its size
    struct process *running, *successor;
};

static STAILQ_HEAD(, shoal) shoals = STAILQ_HEAD_INITIALIZER(shoals);

static void append_log(struct shoal *shoal, const char *line, size_t size)
{
    write_bytes(&shoal->log, line, size);
    write_u8(&shoal->log, 0);
    shoal->log.size--;
}

static void on_log_line(void *context, enum log_level, const char *line, size_t size)
{
    const struct process *process = context;
    if (process->loop->is_dead)
        return;
    append_log(process->shoal, line, size);
    if (getenv("WORLD_LOG") != nullptr)
        fprintf(stderr, "%s: %.*s", process->loop->host->name, (int)size, line);
}

static struct wall_time log_time(void *context)
{
    const struct process *process = context;
    return net_loop_now(process->loop).wall;
}

static void process_free(struct process *process)
{
    node_free(process->node);
    net_timer_free(process->signal);
    process->loop->is_dead = true;
    net_loop_free(process->loop);
    log_free(process->log);
    free(process);
}

static void on_stopped(void *context)
{
    struct process *process = context;
    struct shoal *shoal = process->shoal;
    bool wants_restart = node_wants_restart(process->node) && !process->loop->is_dead;
    process_free(process);
    shoal->running = shoal->successor;
    shoal->successor = nullptr;
    struct error error;
    if (wants_restart && backup_upload_is_ready(shoal->data) &&
        !backup_upload_restore(shoal->data, &error))
        fail_msg("%s", error.text);
    if (wants_restart && config_setup_settle(shoal->data, shoal_try_start(shoal)))
        shoal_start(shoal);
    if (shoal->running != nullptr) {
        shoal->running->loop->predecessor = nullptr;
        shoal->running->loop->is_starting = false;
    }
}

static void on_replaced(void *context)
{
    struct process *process = context;
    process->loop->is_dead = true;
    net_loop_stop(process->loop);
}

static void on_signal(void *, struct now)
{
}

static bool read_files(struct process *process, struct error *error)
{
    struct error wrong;
    if (config_read(process->shoal->argc, process->shoal->argv, &process->config, &wrong))
        return pool_value_read(process->config.pool, &process->pool, error);
    error_set(error, "%s", wrong.text);
    return false;
}

static struct node *start_node(struct process *process, struct error *error)
{
    const struct node_options options = {.config = &process->config,
                                         .argc = process->shoal->argc,
                                         .argv = process->shoal->argv,
                                         .pool = &process->pool,
                                         .loop = process->loop,
                                         .log = process->log,
                                         .switch_level = process->shoal->switch_level,
                                         .takeover = takeover_new(),
                                         .replaced = on_replaced,
                                         .context = process};
    takeover_begin(options.takeover);
    struct node *node = node_new(&options, error);
    takeover_free(options.takeover);
    return node;
}

static void start_successor(void *context);

// nullptr if the node refuses to start.
static struct process *process_start(struct shoal *shoal)
{
    struct error error;
    struct process *process = memory_new(1, sizeof(*process));
    struct net_loop *loop = host_loop(shoal->host);
    loop->owner = (struct loop_owner){process, on_stopped, start_successor};
    loop->predecessor = shoal->running == nullptr ? nullptr : shoal->running->loop;
    loop->is_starting = true;
    process->shoal = shoal;
    process->loop = loop;
    process->signal = net_timer_new(loop, on_signal, nullptr);
    bool is_read = read_files(process, &error);
    process->log = log_new(process->config.log_level, process->config.log_form, on_log_line,
                           log_time, process);
    shoal->world->starting = loop;
    process->node = is_read ? start_node(process, &error) : nullptr;
    shoal->world->starting = nullptr;
    if (process->node == nullptr) {
        log_event(process->log, LOG_ERROR, "node", "cannot start", LOG_TEXT("reason", error.text));
        process_free(process);
        return nullptr;
    }
    timer_start_in(process->signal, 0);
    return process;
}

static void start_successor(void *context)
{
    struct shoal *shoal = ((struct process *)context)->shoal;
    shoal->successor = process_start(shoal);
}

static void shoal_free(void *context)
{
    struct shoal *shoal = context;
    STAILQ_REMOVE(&shoals, shoal, shoal, link);
    buffer_clear(&shoal->log);
    free(shoal);
}

struct shoal *shoal_new(struct world *world, const char *name, const struct pool *pool)
{
    struct error error;
    const char *base = world_text(world, "%s/%s", world_folder(world), name);
    struct shoal *shoal = memory_new(1, sizeof(*shoal));
    *shoal = (struct shoal){.world = world,
                            .host = world_host(world, name),
                            .pool = *pool,
                            .data = base,
                            .argc = 2,
                            .argv = {"--config", world_text(world, "%s.conf", base)},
                            .settings = ""};
    const char *late_seed = getenv("WORLD_LATE");
    if (late_seed != nullptr)
        shoal_delay_reads(shoal, strtoull(late_seed, nullptr, 10));
    shoal->log = buffer_init(SIZE_MAX);
    append_log(shoal, "", 0);
    STAILQ_INSERT_TAIL(&shoals, shoal, link);
    world_keep(world, shoal_free, shoal);
    if (!pool_file_write(world_text(world, "%s.pool", base), pool, &error))
        fail_msg("%s", error.text);
    shoal_configure(shoal,
                    "pool = %s.pool\ndata = %s\nupnp = 0\nfirst-node = 1\n"
                    "stratum-listen = 0.0.0.0:%d\nhttp-listen = 0.0.0.0:%d\n"
                    "peer-listen = 0.0.0.0:%d",
                    base, base, SHOAL_STRATUM_PORT, SHOAL_HTTP_PORT, SHOAL_PEER_PORT);
    return shoal;
}

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return *line == '\0' ? line : line + 1;
}

static bool has_key_of(const char *lines, const char *line)
{
    size_t size = strcspn(line, " =");
    for (; *lines != '\0'; lines = next_line(lines)) {
        if (strcspn(lines, " =") == size && strncmp(lines, line, size) == 0)
            return true;
    }
    return false;
}

void shoal_configure(struct shoal *shoal, const char *format, ...)
{
    char changes[8192];
    va_list arguments;
    va_start(arguments, format);
    assert_in_range(vsnprintf(changes, sizeof(changes), format, arguments), 0, sizeof(changes) - 1);
    va_end(arguments);
    struct buffer text = buffer_init(SIZE_MAX);
    for (const char *line = shoal->settings; *line != '\0'; line = next_line(line)) {
        if (!has_key_of(changes, line))
            write_bytes(&text, line, (size_t)(next_line(line) - line));
    }
    for (const char *line = changes; *line != '\0'; line = next_line(line)) {
        size_t size = strcspn(line, "\n");
        if (size > 0 && strcspn(line, "=") + 1 != size)
            write_format(&text, "%.*s\n", (int)size, line);
    }
    shoal->settings = world_text(shoal->world, "%.*s", (int)text.size, (const char *)text.data);
    buffer_clear(&text);
    FILE *file = fopen(shoal->argv[1], "w");
    assert_non_null(file);
    fchmod(fileno(file), 0600);
    fputs(shoal->settings, file);
    assert_int_equal(fclose(file), 0);
}

void shoal_set_flags(struct shoal *shoal, const char *flags)
{
    for (shoal->argc = 2; flags[0] != '\0'; shoal->argc++) {
        size_t size = strcspn(flags, " ");
        assert_true((size_t)shoal->argc < sizeof(shoal->argv) / sizeof(shoal->argv[0]));
        shoal->argv[shoal->argc] = world_text(shoal->world, "%.*s", (int)size, flags);
        flags += size + strspn(flags + size, " ");
    }
}

void shoal_seed(struct shoal *shoal, struct shoal *seed)
{
    world_until(seed->world, json_is_present(value_at(shoal_ask(seed, "dht"), "own.seed")), MINUTE);
    const char *key = strchr(text_at(shoal_ask(seed, "dht"), "own.seed"), '/');
    shoal_configure(shoal, "first-node =\nseed = %s:%d%s", host_ip(seed->host), SHOAL_PEER_PORT,
                    key);
}

void shoal_set_switch(struct shoal *shoal, uint32_t height)
{
    shoal->switch_level = height;
}

static void write_identity(struct shoal *shoal, const char *hex)
{
    uint8_t bytes[IDENTITY_KEY_FILE_SIZE];
    struct error error;
    const char *path = world_text(shoal_world(shoal), "%s/identity.key", shoal_data(shoal));
    assert_true(hex_decode(hex, strlen(hex), bytes, sizeof(bytes)));
    (void)mkdir(shoal_data(shoal), 0700); // it may exist
    assert_true(private_file_write(path, bytes, sizeof(bytes), &error));
}

void shoal_give_identity(struct shoal *shoal)
{
    static const char hex[] =
        "73686f616c6b657901966af94f937e2c8570aa255d70783596406b4215e3320214951a0337bc51bc75"
        "9d9494fe21a17c8cd6e2ddcbe69ff90bd229d16e075074a913a37f169f624209ecde8cc3e02c9d15f2"
        "b51836bb57aa63eaa153c355fbfea6b3f32aa8621308bd23c6664d0ae92f9610da14646b4179b0";
    write_identity(shoal, hex);
}

void shoal_give_peer_identity(struct shoal *shoal, size_t number)
{
    static const char hex[][2 * IDENTITY_KEY_FILE_SIZE + 1] = {
        "73686f616c6b6579010101010101010101010101010101010101010101010101010101010101010101"
        "4925b40100000000020202020202020202020202020202020202020202020202020202020202020203"
        "03030303030303030303030303030303030303030303030303030303030303fe0f9a4d43b6ad99",
        "73686f616c6b657901ea0a186b9f8818663a5d665d9fa226934771b72b70c919151bc25f45480a91d4"
        "c3496f253658d04617aa6cf319e9b74ed707f56047fe2a5b9766ba2c4b6c94f5ac3d5193d4a7dce78f"
        "bc60b79e089d391b4709ccc04b8a4a544ccdae82e85bc1ab5f4e2ca9e74d17acaa217ba791b82a",
        "73686f616c6b657901aa23a889c62df3b11b932950437590b694e9d63c43452c527a5de7ff7bcb7569"
        "5b5aa726e56af663ed9b18ed8a71de399a88742fa0b14539af3612e34681415f6c3e08a6df5ccdf9b8"
        "a88e046032a80bc52ebb4eb13b5e1ba045dd10c696af946f23acaa2746da39f3e89a1f766f72cf"};
    assert_true(number < sizeof(hex) / sizeof(hex[0]));
    write_identity(shoal, hex[number]);
}

bool shoal_try_start(struct shoal *shoal)
{
    assert_null(shoal->running);
    shoal->running = process_start(shoal);
    if (shoal->running == nullptr)
        return false;
    shoal->running->loop->is_starting = false;
    return true;
}

void shoal_start(struct shoal *shoal)
{
    if (!shoal_try_start(shoal))
        fail_msg("%s does not start", shoal->host->name);
}

static struct process *running(const struct shoal *shoal)
{
    if (shoal->running == nullptr)
        fail_msg("%s does not run", shoal->host->name);
    assert(shoal->running != nullptr);
    return shoal->running;
}

void shoal_terminate(struct shoal *shoal)
{
    node_stop(running(shoal)->node);
    timer_start_in(running(shoal)->signal, 0);
}

void shoal_stop(struct shoal *shoal)
{
    shoal_terminate(shoal);
    world_until(shoal->world, shoal->running == nullptr, STOP_MS);
}

void shoal_kill(struct shoal *shoal)
{
    running(shoal)->loop->is_dead = true;
    shoal->host->kills++;
    on_stopped(shoal->running);
}

void shoal_lose_data(struct shoal *shoal)
{
    assert_null(shoal->running);
    backup_remove_folder(shoal->data);
}

size_t shoal_kills(const struct shoal *shoal)
{
    return shoal->host->kills;
}

void shoal_reload(struct shoal *shoal)
{
    node_reload(running(shoal)->node);
    timer_start_in(running(shoal)->signal, 0);
    world_advance(shoal->world, 0);
}

bool shoal_is_upgrading(struct shoal *shoal)
{
    return strcmp(text_at(shoal_ask(shoal, "status"), "upgrade.state"), "loading") == 0;
}

bool shoal_upgrade(struct shoal *shoal)
{
    size_t before = shoal_logged(shoal, "took over from the running process");
    shoal_ask(shoal, "upgrade");
    world_until(shoal->world, !shoal_is_upgrading(shoal), UPGRADE_MS);
    return shoal_logged(shoal, "took over from the running process") > before;
}

bool shoal_is_running(const struct shoal *shoal)
{
    return shoal->running != nullptr;
}

void shoal_hold_disk(struct shoal *shoal, bool is_held)
{
    running(shoal)->loop->is_disk_held = is_held;
    disks_resume(running(shoal)->loop);
}

void shoal_fill_disk(struct shoal *shoal, bool is_full)
{
    shoal->host->is_disk_full = is_full;
}

void shoal_slow_disk(struct shoal *shoal, int64_t sync_ms_max)
{
    shoal->host->sync_ms_max = sync_ms_max;
}

size_t shoal_puts(const struct shoal *shoal)
{
    return shoal->host->puts;
}

size_t shoal_slow_commits(const struct shoal *shoal)
{
    return shoal->host->slow_commits;
}

void shoal_begin_chore(struct shoal *shoal)
{
    running(shoal)->loop->has_disk_chore = true;
}

void shoal_delay_reads(struct shoal *shoal, uint64_t seed)
{
    shoal->host->late_seed = seed;
}

void shoal_hold_tasks(struct shoal *shoal, bool is_held)
{
    running(shoal)->loop->are_tasks_held = is_held;
    lanes_resume(running(shoal)->loop);
}

void shoal_exhaust(struct shoal *shoal, enum resource resource)
{
    running(shoal)->loop->lacks_threads = resource == RESOURCE_THREADS;
    running(shoal)->loop->lacks_http_clients = resource == RESOURCE_HTTP_CLIENTS;
    running(shoal)->loop->lacks_descriptors = resource == RESOURCE_MINER_SOCKETS;
}

struct world *shoal_world(const struct shoal *shoal)
{
    return shoal->world;
}

struct host *shoal_host(const struct shoal *shoal)
{
    return shoal->host;
}

const struct pool *shoal_pool(const struct shoal *shoal)
{
    return &shoal->pool;
}

const char *shoal_data(const struct shoal *shoal)
{
    return shoal->data;
}

const char *shoal_log(const struct shoal *shoal)
{
    return (const char *)shoal->log.data;
}

size_t shoal_logged(const struct shoal *shoal, const char *text)
{
    size_t count = 0;
    for (const char *at = strstr(shoal_log(shoal), text); at != nullptr && *at != '\0';
         at = strstr(next_line(at), text))
        count++;
    return count;
}

void shoal_kill_all(void)
{
    struct shoal *shoal;
    STAILQ_FOREACH(shoal, &shoals, link) {
        if (shoal->running != nullptr)
            shoal_kill(shoal);
    }
}

void shoal_print_all(size_t lines_max)
{
    const struct shoal *shoal;
    STAILQ_FOREACH(shoal, &shoals, link) {
        const char *tail = shoal_log(shoal);
        for (size_t count = shoal_logged(shoal, ""); count > lines_max; count--)
            tail = next_line(tail);
        fprintf(stderr, "--- the log of %s ends with\n%s", shoal->host->name, tail);
    }
}
