#include "tests/unit/stratum/devices/farm.h"

#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "stratum/jobs/job.h"
#include "stratum/hand_over/save.h"
#include "tests/support/deaf_stratum.h"
#include "tests/unit/stratum/rig.h"

#define RECONNECT_MS (10 * SECOND)
#define WORK_MS      (30 * SECOND)
#define AFTER_PREFIX 61 // bytes of a coinbase with an early extranonce
#define SHARE_GAP_MS 10 // no device reports shares faster

static const uint8_t prefix[4096] = {[RIG_SCRIPT_SIG_AT] = 20};

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
void __wrap_job_header(const struct job *job, const struct job_solution *solution, uint8_t *header);
void __wrap_job_header(const struct job *, const struct job_solution *solution, uint8_t *header)
{
    memset(header, (int)solution->nonce, HEADER_SIZE);
}

// Nonce 0 meets any difficulty of a job, and nonce ff none.
void __wrap_sha256d_80(const uint8_t *header, struct hash256 *hash);
void __wrap_sha256d_80(const uint8_t *header, struct hash256 *hash)
{
    *hash = (struct hash256){.bytes = {[20] = 1, [31] = header[0]}};
}
// NOLINTEND(bugprone-reserved-identifier)

static struct mono_time after_chance(struct farm *farm, struct mono_time from, double mean_ms)
{
    return mono_after(from, (int64_t)fmin(-mean_ms * log(1 - random_unit(&farm->random)), 1e12));
}

static void reschedule(struct farm *farm, struct farm_device *device)
{
    struct mono_time at =
        mono_min(mono_min(device->connect_at, device->share_at), device->toggle_at);
    schedule_set(&farm->schedule, &device->node,
                 device->has_news ? mono_min(at, device->switch_at) : at);
}

static void plan_share(struct farm *farm, struct farm_device *device)
{
    struct mono_time from = mono_after(farm->now.mono, SHARE_GAP_MS);
    double mean_ms = 1000 * 0x1p32 * device->job.difficulty / device->model.hashrate;
    from = from.ms > device->awake_at.ms ? from : device->awake_at;
    device->share_at =
        device->job.size == 0 || device->is_paused ? MONO_NEVER : after_chance(farm, from, mean_ms);
}

static void forget_connection(struct farm *farm, struct farm_device *device)
{
    device->session = 0;
    device->job.size = 0;
    device->has_news = false;
    device->share_at = MONO_NEVER;
    device->connect_at = mono_after(farm->now.mono, RECONNECT_MS);
    reschedule(farm, device);
}

void farm_hang_up(struct farm *farm, struct farm_device *device)
{
    stratum_disconnected(farm->stratum, device->session, farm->now);
    forget_connection(farm, device);
}

// The text after `start`, if the line begins with that.
static const char *skip(const char *line, const char *end, const char *start)
{
    size_t size = strlen(start);
    return (size_t)(end - line) > size && memcmp(line, start, size) == 0 ? line + size : nullptr;
}

static void read_line(struct farm *farm, struct farm_device *device, const char *line,
                      const char *end)
{
    const char *method = skip(line, end, "{\"id\":null,\"method\":\""), *at;
    if (method == nullptr)
        return;
    if ((at = skip(method, end, "mining.set_difficulty\",\"params\":[")) != nullptr)
        device->difficulty = strtod(at, nullptr);
    device->refusals += skip(method, end, "client.show_message\",\"params\":[\"Device") != nullptr;
    if ((at = skip(method, end, "mining.notify\",\"params\":[\"")) == nullptr)
        return;
    const char *coinbase = at + 8 + 3 + 64 + 3;
    const char *branches = memchr(coinbase, '[', (size_t)(end - coinbase));
    memcpy(device->newest.id, at, 8);
    memcpy(device->newest.time, (const char *)memrchr(at, '"', (size_t)(end - at)) - 8, 8);
    device->newest.size = (uint32_t)(branches - coinbase - 5) / 2 + COINBASE_EXTRANONCE_SIZE;
    device->newest.difficulty = device->difficulty;
    int64_t period = device->model.switch_ms;
    device->switch_at =
        mono_after(farm->now.mono, period > 0 ? period - farm->now.mono.ms % period : 0);
    device->has_news = true;
    device->jobs++;
    reschedule(farm, device);
}

static size_t on_send(void *context, uint64_t session, const void *bytes, size_t size)
{
    struct farm *farm = context;
    struct farm_device *device = farm->by_slot[session % FARM_SLOTS];
    if (device->session != session) {
        farm->dead[farm->dead_count++] = session;
        return 0;
    }
    for (const char *line = bytes, *last = line + size; line < last;) {
        const char *end = memchr(line, '\n', (size_t)(last - line));
        read_line(farm, device, line, end);
        line = end + 1;
    }
    return 0;
}

static void on_close(void *context, uint64_t session, enum stratum_close)
{
    struct farm *farm = context;
    struct farm_device *device = farm->by_slot[session % FARM_SLOTS];
    if (device->session == session)
        forget_connection(farm, device);
}

static bool on_job(void *context, const struct stratum_job_request *request,
                   struct stratum_commitment *commitment, struct buffer *own_prefix)
{
    const struct farm *farm = context;
    commitment->time_max = UINT32_MAX;
    commitment->is_solo = request->is_solo && !farm->denies_solo;
    if (commitment->is_solo)
        write_bytes(own_prefix, prefix, FARM_COINBASE(1) - AFTER_PREFIX);
    else
        commitment->grain_target = farm->grain_target;
    return true;
}

static void on_refused(void *context, const struct stratum_refused_device *device)
{
    struct farm *farm = context;
    farm->reports++;
    farm->report = *device;
}

static void start_engine(struct farm *farm)
{
    struct stratum_events events = deaf_stratum_events();
    events.context = farm;
    events.send = on_send;
    events.close = on_close;
    events.job_commitment = on_job;
    events.device_refused = on_refused;
    farm->stratum = stratum_new(&farm->env, &events, &farm->config);
}

static void set_work(struct farm *farm, bool is_clean)
{
    struct u256 easiest = u256_max();
    farm->height += is_clean;
    farm->work_at = mono_after(farm->now.mono, WORK_MS);
    struct stratum_work work = {.height = farm->height,
                                .version = 0x20000000,
                                .time = (uint32_t)wall_seconds(farm->now.wall),
                                .network_target = u256_shift_right(&easiest, 100),
                                .is_clean = is_clean,
                                .prefix = prefix,
                                .prefix_size = FARM_COINBASE(farm->payouts) - AFTER_PREFIX,
                                .owner = farm};
    stratum_set_work(farm->stratum, &work, farm->now);
}

void farm_set_payouts(struct farm *farm, unsigned payouts)
{
    farm->payouts = payouts;
    set_work(farm, true);
}

struct farm *farm_new(uint64_t seed, unsigned payouts)
{
    struct farm *farm = memory_new(1, sizeof(*farm));
    random_init(&farm->random, seed, 0);
    farm->env = (struct env){random_fill, &farm->random, log_new_silent()};
    farm->config = stratum_config_default(chain_params_by_name("regtest"));
    farm->now = (struct now){.mono = {HOUR}, .wall = {INT64_C(1735689600000)}};
    start_engine(farm);
    farm_set_payouts(farm, payouts);
    return farm;
}

void farm_free(struct farm *farm)
{
    stratum_free(farm->stratum);
    schedule_clear(&farm->schedule);
    log_free(farm->env.log);
    free(farm);
}

void farm_pause(struct farm *farm, struct farm_device *device, bool is_paused)
{
    int64_t mean_ms = is_paused ? device->model.off_ms : device->model.on_ms;
    device->is_paused = is_paused;
    device->toggle_at =
        mean_ms > 0 ? after_chance(farm, farm->now.mono, (double)mean_ms) : MONO_NEVER;
    if (is_paused && device->model.restarts) {
        farm_hang_up(farm, device);
        device->connect_at = device->toggle_at;
    }
    plan_share(farm, device);
    reschedule(farm, device);
}

struct farm_device *farm_add(struct farm *farm, struct farm_model model)
{
    assert(farm->count < FARM_DEVICES_MAX);
    struct farm_device *device = &farm->devices[farm->count++];
    model.agent = model.agent != nullptr ? model.agent : "Antminer S21 Pro/1";
    model.password = model.password != nullptr ? model.password : "x";
    model.host = model.host > 0 ? model.host : FARM_DEVICES_MAX + (unsigned)farm->count;
    model.worker = model.worker > 0 ? model.worker : FARM_DEVICES_MAX + (unsigned)farm->count;
    model.hashrate = model.hashrate > 0 ? model.hashrate : 200e12;
    device->model = model;
    device->connect_at = farm->now.mono;
    schedule_add(&farm->schedule, &device->node, MONO_NEVER);
    farm_pause(farm, device, false);
    return device;
}

static void log_in(struct farm *farm, struct farm_device *device)
{
    const struct farm_model *model = &device->model;
    struct stratum_peer peer = {.is_guest = model->is_guest};
    char lines[512];
    snprintf(peer.text, sizeof(peer.text), "%s.%u.%u", model->is_on_loopback ? "127.0" : "198.18",
             model->host / 256, model->host % 256);
    device->connect_at = mono_after(farm->now.mono, RECONNECT_MS);
    if (!ip_parse(peer.text, &peer.ip) ||
        stratum_connected(farm->stratum, &peer, farm->now, &device->session) != STRATUM_CONNECTED)
        return;
    farm->by_slot[device->session % FARM_SLOTS] = device;
    device->connections++;
    device->connect_at = MONO_NEVER;
    device->awake_at = mono_after(farm->now.mono, model->boot_ms);
    device->submit_size = (size_t)snprintf(
        device->submit, sizeof(device->submit),
        "{\"id\":3,\"method\":\"mining.submit\",\"params\":[\"" RIG_ADDRESS ".%u\",\"",
        model->worker);
    snprintf(lines, sizeof(lines),
             "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"%s\"]}\n"
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"" RIG_ADDRESS
             ".%u\",\"%s\"]}\n",
             model->agent, model->worker, model->password);
    stratum_receive(farm->stratum, device->session, lines, strlen(lines), farm->now);
}

static bool fits(const struct farm_device *device, const struct farm_job *job)
{
    return device->model.coinbase_max == 0 || job->size <= device->model.coinbase_max;
}

static void switch_job(struct farm *farm, struct farm_device *device)
{
    enum farm_fault fault = device->model.fault;
    device->has_news = false;
    if (fits(device, &device->newest) || fault == FARM_SPOILS)
        device->job = device->newest;
    else if (fault == FARM_STOPS)
        device->job.size = 0;
    else if (fault == FARM_HANGS_UP)
        farm_hang_up(farm, device);
    else if (fault == FARM_CRASHES)
        forget_connection(farm, device);
    plan_share(farm, device);
}

static void submit(struct farm *farm, struct farm_device *device)
{
    static const char remainder[] = "JOB.....\",\"EXTRANONCE2.....\",\"TIME....\",\"000000..\"]}\n";
    const struct farm_job *job = &device->job;
    bool is_valid =
        fits(device, job) && !random_chance(&farm->random, device->model.errors_permille);
    bool is_solo = is_valid && job->size <= FARM_COINBASE(1);
    char *at = memcpy(device->submit + device->submit_size, remainder, sizeof(remainder)),
         extranonce[17];
    farm->submits++;
    hex_encode((const uint8_t *)&farm->submits, 8, extranonce);
    memcpy(at, job->id, 8);
    memcpy(at + 11, extranonce, 16);
    memcpy(at + 30, job->time, 8);
    memset(at + 47, is_valid ? '0' : 'f', 2);
    device->shares += is_valid;
    device->solo_shares += is_solo;
    device->work += is_valid ? job->difficulty : 0;
    device->solo_work += is_solo ? job->difficulty : 0;
    plan_share(farm, device);
    stratum_receive(farm->stratum, device->session, device->submit,
                    device->submit_size + sizeof(remainder) - 1, farm->now);
}

static void act(struct farm *farm, struct farm_device *device)
{
    if (mono_is_due(device->toggle_at, farm->now))
        farm_pause(farm, device, !device->is_paused);
    else if (mono_is_due(device->connect_at, farm->now))
        log_in(farm, device);
    else if (device->has_news && mono_is_due(device->switch_at, farm->now))
        switch_job(farm, device);
    else
        submit(farm, device);
    reschedule(farm, device);
}

void farm_run(struct farm *farm, int64_t ms)
{
    struct mono_time end = mono_after(farm->now.mono, ms);
    while (!mono_is_due(end, farm->now)) {
        struct schedule_node *first = schedule_first(&farm->schedule);
        struct mono_time tick_at = stratum_next_deadline(farm->stratum);
        struct mono_time at = mono_min(mono_min(first->at, tick_at), mono_min(farm->work_at, end));
        if (at.ms > farm->now.mono.ms) {
            farm->now.wall.ms += at.ms - farm->now.mono.ms;
            farm->now.mono = at;
        }
        if (mono_is_due(first->at, farm->now))
            act(farm, (struct farm_device *)first);
        else if (mono_is_due(tick_at, farm->now))
            stratum_tick(farm->stratum, farm->now);
        else if (mono_is_due(farm->work_at, farm->now))
            set_work(farm, random_chance(&farm->random, 50));
        while (farm->dead_count > 0)
            stratum_disconnected(farm->stratum, farm->dead[--farm->dead_count], farm->now);
    }
}

static void save_owner(void *, void *, struct codec *)
{
}

static void *restore_owner(void *context, struct codec *)
{
    return context;
}

static bool is_passed_on(void *, uint64_t session)
{
    return session != 0;
}

void farm_upgrade(struct farm *farm)
{
    struct buffer state = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_NAMED, &state);
    stratum_save(farm->stratum, &(struct stratum_saver){farm, save_owner, is_passed_on}, &codec);
    stratum_free(farm->stratum);
    start_engine(farm);
    codec = codec_reader(CODEC_NAMED, state.data, state.size);
    bool is_whole = stratum_restore(farm->stratum, &(struct stratum_restorer){farm, restore_owner},
                                    &codec, farm->now);
    assert(is_whole);
    buffer_clear(&state);
}

static void count_listed(void *context, const struct stratum_refused_device *)
{
    ++*(size_t *)context;
}

size_t farm_listed(const struct farm *farm)
{
    size_t count = 0;
    stratum_each_refused(farm->stratum, count_listed, &count);
    return count;
}
