#include "tests/bench/node_bench_scene.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "node/base/json/json.h"
#include "node/coin/pow/target.h"
#include "tests/bench/bench.h"

#define BLOCK_BITS      0x1e0fffffu
#define LINK_BITS       0x1f200000u
#define GRAINS_PER_LINK 8    // the default
#define BODY_GRAINS     64   // the default
#define DIFFICULTY      1e-9 // what the connections ask for
#define TEXT_SIZE       65536
#define PAYEES          64
#define GRAINS_EACH     6
#define OUTPUTS         48 // of the pool file, and more payees than these
#define BRANCHES        12 // of 2049 transactions or more
#define BLOCKS_LATE     7  // credits enter payouts six blocks late
#define ARGUMENTS_MAX   40 // of the node
#define LINK_MS         300

#define FILL_MS     4000 // the daemon has as many transactions as it wants
#define FILL_TRIES  4
#define POLL_MS     20
#define PATIENCE_MS 20000

void scene_path(const struct scene *scene, const char *name, char out[PROCESS_PATH_SIZE])
{
    snprintf(out, PROCESS_PATH_SIZE, "%s/%s", scene->folder, name);
}

static void fill_bands(struct scene *scene)
{
    bool overflowed = false;
    struct u256 block, link;
    if (!target_expand(BLOCK_BITS, &block) || !target_expand(LINK_BITS, &link))
        process_fail("wrong bits");
    struct u256 grain = u256_multiply_u64(&link, GRAINS_PER_LINK, &overflowed);
    struct u256 share = target_from_difficulty(DIFFICULTY, pow_algorithm(POW_SHA256D));
    // Where links follow close on each other, link and grain target become a little harder.
    struct u256 link_easing = u256_shift_right(&link, 4);
    struct u256 grain_easing = u256_shift_right(&grain, 4);
    struct u256 link_most = u256_subtract(&link, &link_easing);
    struct u256 grain_most = u256_subtract(&grain, &grain_easing);
    scene->statistics_band = (struct work_band){.above = grain, .most = share};
    scene->grain_band = (struct work_band){.above = link, .most = grain_most};
    scene->link_band = (struct work_band){.above = block, .most = link_most};
    scene->block_band = (struct work_band){.above = u256_from_u64(0), .most = block};
}

static void start_daemon(struct scene *scene, char anchor[TEXT_SIZE])
{
    char program[PROCESS_PATH_SIZE], log[PROCESS_PATH_SIZE], port[16];
    process_path("devchain", program);
    scene_path(scene, "devchain.log", log);
    scene->daemon_port = process_free_port();
    snprintf(port, sizeof port, "%u", scene->daemon_port);
    // Traffic stops when three times this many wait: enough for a template of 4,000 transactions.
    const char *argv[] = {
        program,  "--bits", "1e0fffff",  "--transactions", "1334",  "--spacing", "1",
        "--port", port,     "--no-auth", "--log-level",    "debug", nullptr,     nullptr};
    scene->daemon_pid = process_start(argv, log);
    argv[12] = "--print-anchor";
    process_output(argv, anchor, TEXT_SIZE);
    anchor[strcspn(anchor, "\n")] = '\0';
}

// `argv` has room for them, and both are closed by nullptr. `flags` may be nullptr.
static void append_flags(const char **argv, const char *const *flags)
{
    while (*argv != nullptr)
        argv++;
    while (flags != nullptr && *flags != nullptr)
        *argv++ = *flags++;
}

void scene_make_pool(const struct scene *scene, const char *const *flags)
{
    char program[PROCESS_PATH_SIZE], file[PROCESS_PATH_SIZE], text[TEXT_SIZE];
    process_path("shoal", program);
    scene_path(scene, "pool", file);
    const char *argv[ARGUMENTS_MAX] = {
        program, "pool",           "new",      file,          "--name",
        "bench", "--easiest-bits", "1f200000", "--half-life", "86400"};
    append_flags(argv, flags);
    process_output(argv, text, sizeof text);
}

void scene_init(struct scene *scene, const char *folder)
{
    *scene = (struct scene){.folder = folder, .scanner = scanner_new(POW_SHA256D)};
    fill_bands(scene);
}

void scene_start_devchain(struct scene *scene)
{
    char anchor[TEXT_SIZE];
    // Before anything else, so that it inherits no connection.
    uint16_t echo_port = process_free_port();
    scene->echo_pid = process_fork(echo_serve, echo_port);
    load_init(&scene->echo, echo_port, true);
    start_daemon(scene, anchor);
    scene_make_pool(scene,
                    (const char *[]){"--chain", "devchain", "--anchor-header", anchor, nullptr});
    process_wait_ms(FILL_MS);
}

void scene_open(struct scene *scene, const char *folder)
{
    scene_init(scene, folder);
    scene_start_devchain(scene);
}

void scene_close(struct scene *scene)
{
    scene_stop_relay(scene);
    scene_stop_node(scene);
    scanner_free(scene->scanner);
    free(scene->regtest);
    if (scene->echo_pid != 0) {
        load_clear(&scene->echo);
        process_stop(scene->echo_pid);
    }
    if (scene->daemon_pid != 0)
        process_stop(scene->daemon_pid);
}

void scene_start_node(struct scene *scene)
{
    char program[PROCESS_PATH_SIZE], log[PROCESS_PATH_SIZE], pool[PROCESS_PATH_SIZE];
    char daemon[64], listen[64], http[64] = "", peer[64] = "", name[32];
    uint16_t port = process_free_port();
    process_path("shoal", program);
    scene_path(scene, "node.log", log);
    scene_path(scene, "pool", pool);
    snprintf(name, sizeof name, "node-%zu", ++scene->nodes_started);
    scene_path(scene, name, scene->data);
    snprintf(daemon, sizeof daemon, "http://127.0.0.1:%u", scene->daemon_port);
    snprintf(listen, sizeof listen, "127.0.0.1:%u", port);
    if (scene->http_port != 0)
        snprintf(http, sizeof http, "127.0.0.1:%u", scene->http_port);
    if (scene->peer_port != 0)
        snprintf(peer, sizeof peer, "127.0.0.1:%u", scene->peer_port);
    const char *argv[ARGUMENTS_MAX] = {program,
                                       "node",
                                       "--pool",
                                       pool,
                                       "--data",
                                       scene->data,
                                       "--daemon",
                                       daemon,
                                       "--daemon-poll",
                                       "1",
                                       "--stratum-listen",
                                       listen,
                                       "--http-listen",
                                       http,
                                       "--stratum-connections",
                                       scene->connections != nullptr ? scene->connections : "12000",
                                       "--stratum-difficulty-min",
                                       "1e-9",
                                       "--first-node",
                                       "--rendezvous",
                                       "0",
                                       "--upnp",
                                       "0",
                                       "--log-level",
                                       scene->log == nullptr ? "info" : "debug",
                                       "--peer-listen",
                                       peer,
                                       nullptr};
    append_flags(argv, scene->flags);
    load_init(&scene->node, port, false);
    scene->nonce = 0;
    scene->node_pid =
        scene->log == nullptr ? process_start(argv, log) : process_start_heard(argv, scene->log);
}

void scene_stop_node(struct scene *scene)
{
    if (scene->node_pid == 0)
        return;
    load_clear(&scene->node);
    process_stop(scene->node_pid);
    scene->node_pid = 0;
}

void scene_start_relay(struct scene *scene, const char *user)
{
    char url[64];
    snprintf(url, sizeof url, "stratum+tcp://127.0.0.1:%u", scene->node.port);
    const char *const flags[] = {"--upstream-url",
                                 url,
                                 "--upstream-user",
                                 user,
                                 "--upstream-allow",
                                 "all",
                                 "--upstream-after",
                                 "1",
                                 "--stratum-shares-per-minute",
                                 "1",
                                 nullptr};
    struct scene *relay = scene->relay = memory_new(1, sizeof *relay);
    *relay = (struct scene){.folder = scene->folder,
                            .daemon_port = process_free_port(),
                            .flags = flags,
                            .nodes_started = scene->nodes_started++};
    scene_start_node(relay);
    relay->flags = nullptr;
    process_unpin(relay->node_pid);
}

void scene_stop_relay(struct scene *scene)
{
    if (scene->relay != nullptr)
        scene_stop_node(scene->relay);
    free(scene->relay);
    scene->relay = nullptr;
}

static struct work_search search_of(const struct scene *scene, size_t i,
                                    const struct device_job *job)
{
    const struct load_connection *connection = &scene->node.connections[i];
    if (job->id[0] == '\0')
        process_fail("connection %zu has no job", i);
    return (struct work_search){.scanner = scene->scanner,
                                .job = job,
                                .extranonce = connection->extranonce,
                                .user = connection->user,
                                .nonce = scene->nonce};
}

void scene_search_many(struct scene *scene, size_t connection, const struct work_band *band,
                       size_t count, struct work_lines *lines)
{
    struct work_search search =
        search_of(scene, connection, &scene->node.connections[connection].job);
    work_find(&search, band, count, lines);
    scene->nonce = search.nonce;
}

void scene_search(struct scene *scene, size_t connection, const struct work_band *band,
                  struct work_lines *lines)
{
    scene_search_many(scene, connection, band, 1, lines);
}

static void find_one(struct scene *scene, size_t connection, const struct work_band *band)
{
    struct work_lines lines = {.count = 0};
    struct load_turn turn = {connection, 1, &lines, .each = 1, .wait_ms = PATIENCE_MS};
    scene_search(scene, connection, band, &lines);
    load_run(&scene->node, &turn);
    work_lines_clear(&lines);
}

void scene_find_link(struct scene *scene)
{
    find_one(scene, 0, &scene->link_band);
    load_idle(&scene->node, LINK_MS);
}

void scene_find_block(struct scene *scene, size_t told)
{
    load_mark(&scene->node);
    find_one(scene, 0, &scene->block_band);
    load_await_told(&scene->node, told, PATIENCE_MS);
}

static void find_grains(struct scene *scene)
{
    struct work_lines lines[PAYEES] = {{.count = 0}};
    struct load_turn turn = {.count = PAYEES, .lines = lines, .each = 1, .wait_ms = PATIENCE_MS};
    for (size_t i = 0; i < PAYEES; i++)
        scene_search_many(scene, i, &scene->grain_band, GRAINS_EACH, &lines[i]);
    // One at a time, so that each payee has a grain before the surge begins.
    for (size_t i = 0; i < GRAINS_EACH; i++)
        load_run(&scene->node, &turn);
    for (size_t i = 0; i < PAYEES; i++)
        work_lines_clear(&lines[i]);
}

void scene_fill_window(struct scene *scene)
{
    load_close(&scene->node, 0); // those that keep no jobs
    load_open(&scene->node, PAYEES, true, PATIENCE_MS);
    find_grains(scene);
    for (size_t i = 0; i < PAYEES * GRAINS_EACH / BODY_GRAINS; i++)
        scene_find_link(scene);
    for (size_t i = 0; i < BLOCKS_LATE; i++)
        scene_find_block(scene, PAYEES);
}

void scene_fill_window_with_blocks(struct scene *scene)
{
    // Each link's time is a second after the last, and at most a minute ahead of the clock.
    const size_t payees = OUTPUTS + 1;
    static_assert(OUTPUTS + 1 + BLOCKS_LATE < 60);
    load_open(&scene->node, payees, true, PATIENCE_MS);
    for (size_t i = 0; i < payees + BLOCKS_LATE; i++) {
        load_mark(&scene->node);
        find_one(scene, i % payees, &scene->link_band);
        load_await_told(&scene->node, payees, PATIENCE_MS);
        load_idle(&scene->node, POLL_MS);
    }
}

void scene_search_empty_block(struct scene *scene, struct work_lines *lines)
{
    struct work_search search = search_of(scene, 0, &scene->node.connections[0].first_job);
    work_find(&search, &scene->block_band, 1, lines);
    scene->nonce = search.nonce;
}

void scene_find_empty_block(struct scene *scene)
{
    struct work_lines lines = {.count = 0};
    scene_search_empty_block(scene, &lines);
    load_mark(&scene->node);
    load_send(&scene->node, 0, lines.text, lines.ends[0]);
    work_lines_clear(&lines);
    load_await_told(&scene->node, scene->node.count, PATIENCE_MS);
}

bool scene_has_full_job(const struct scene *scene)
{
    return scene->node.connections[0].job.branches_count >= BRANCHES;
}

void scene_fill_template(struct scene *scene)
{
    for (size_t i = 0; i < FILL_TRIES; i++) {
        load_idle(&scene->node, FILL_MS);
        scene_find_empty_block(scene);
        // The first job on a new block is empty; the template follows.
        for (int ms = 0; ms < FILL_MS && !scene_has_full_job(scene); ms += POLL_MS)
            load_idle(&scene->node, POLL_MS);
        if (scene_has_full_job(scene))
            return;
    }
    process_fail("no template has %d branches", BRANCHES);
}

struct daemon_times scene_daemon_times(const struct scene *scene)
{
    char path[PROCESS_PATH_SIZE], line[512];
    struct daemon_times times = {};
    unsigned long transactions = 0;
    scene_path(scene, "devchain.log", path);
    FILE *log = fopen(path, "r");
    while (log != nullptr && fgets(line, sizeof line, log) != nullptr) {
        if (strstr(line, "new block") != nullptr) {
            times = (struct daemon_times){.block_ns = process_logged_ns(line)};
        } else if (times.template_ns <= 0 && strstr(line, "template sent") != nullptr) {
            times.template_ns = process_logged_ns(line);
            transactions = strtoul(strrchr(line, '=') + 1, nullptr, 10);
        }
    }
    if (transactions < SCENE_TRANSACTIONS)
        process_fail("the template has %lu transactions, not %d", transactions, SCENE_TRANSACTIONS);
    fclose(log);
    return times;
}

static struct json *ask_status(const struct scene *scene)
{
    char program[PROCESS_PATH_SIZE], text[TEXT_SIZE];
    process_path("shoal", program);
    const char *argv[] = {program, "status", "--json", "--data", scene->data, nullptr};
    process_output(argv, text, sizeof text);
    struct json *json = json_parse(text, strlen(text), 4096);
    if (json == nullptr)
        process_fail("the node's status is no JSON");
    return json;
}

static uint64_t number_at(const struct json *json, const char *group, const char *name)
{
    uint64_t number;
    if (!json_to_u64(json_get(json_get(json_root(json), group), name), &number))
        process_fail("the node's status has no %s of %s", name, group);
    return number;
}

uint64_t scene_shares_found(const struct scene *scene)
{
    struct json *json = ask_status(scene);
    uint64_t found = number_at(json, "found", "shares");
    json_free(json);
    return found;
}

void scene_check_job(const struct scene *scene)
{
    struct json *json = ask_status(scene);
    uint64_t outputs = number_at(json, "job", "outputs");
    json_free(json);
    const struct device_job *job = &scene->node.connections[0].job;
    if (outputs != OUTPUTS || job->branches_count < BRANCHES)
        process_fail("the job has %llu outputs and %zu branches, not %d and %d",
                     (unsigned long long)outputs, job->branches_count, OUTPUTS, BRANCHES);
}

void scene_say_job(const struct scene *scene)
{
    const struct device_job *job = &scene->node.connections[0].job;
    scene_check_job(scene);
    printf("submits are for jobs of %d outputs, a coinbase of %zu bytes and %zu branches\n",
           OUTPUTS,
           job->coinbase1_size + scene->node.connections[0].extranonce.first_size +
               scene->node.connections[0].extranonce.second_size + job->coinbase2_size,
           job->branches_count);
}

void scene_restart_node(struct scene *scene)
{
    // Most miners here send no shares. At this rate, they get no control during a measure.
    static const char *const flags[] = {"--stratum-shares-per-minute", "1", nullptr};
    scene->flags = flags;
    scene_stop_node(scene);
    scene_start_node(scene);
    load_open(&scene->node, 1, false, PATIENCE_MS);
}

void scene_prepare_pool(struct scene *scene)
{
    if (!scene->node.never_sleeps) {
        scene_restart_node(scene);
        process_pin(scene->node_pid, true);
        process_pin(scene->echo_pid, true);
        process_pin(0, false);
        scene->node.never_sleeps = scene->echo.never_sleeps = true;
        scene_fill_window(scene);
    }
    scene_stop_relay(scene);
    scene->node.users_per_address = 1;
    scene->node.kind = LOAD_PLAIN;
    load_close(&scene->node, 1);
    load_close(&scene->echo, 0);
    load_idle(&scene->node, SCENE_SETTLE_MS);
}

void scene_prepare_template(struct scene *scene)
{
    scene_prepare_pool(scene);
    scene_find_block(scene, 1); // renews the empty job of the first connection
    scene_fill_template(scene);
    scene_check_job(scene);
}
