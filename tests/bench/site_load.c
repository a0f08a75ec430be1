#include "tests/bench/site_load.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>
#include "node/coin/pow/target.h"
#include "node/io/net/loop.h"
#include "node/io/net/tcp.h"
#include "stratum/v2/message.h"
#include "tests/bench/bench.h"

#define BUFFER_MAX    (8u << 20)
#define READ_SIZE     65536
#define EVENTS_MAX    256
#define TOKENS_MAX    256
#define HOST_FIRST    0x7f010001 // 127.1.0.1; each connection has an IP address of its own
#define GRAIN_MS      500        // links of the default pool credit two grains a second
#define SCAN_COUNT    8
#define NONCES_MAX    (1u << 20) // for one share
#define STANDARD_JOBS 1          // flag of SetupConnection
#define GROUPS_MAX    (SITE_CHANNELS_PER_PROXY / SITE_MINERS_PER_ADDRESS + 1)

// The channels of a group share a job. A line of Stratum V1 is parsed at its first share, so that
// the time of a new block is the node's.
struct site_job {
    size_t refs;
    struct buffer line;
    struct device_job job;
};

struct site_miner {
    struct site_connection *connection;
    struct site_miner *next_in_group;
    struct site_job *job, *future;
    struct extranonce extranonce;
    double difficulty, difficulty_next; // of its job, and of the next one
    double work;
    uint32_t nonce;
    bool is_told, is_lowered, has_header;
    struct scan_work scan;
};

struct site_proxy {
    struct v2_key key;
    bool has_keys, is_extended;
    struct v2_frame_cipher cipher;
    struct v2_frame_reader reader;
    struct site_group {
        uint32_t id;
        struct site_miner *first;
    } groups[GROUPS_MAX];
    size_t groups_count;
};

struct site_connection {
    int fd;
    struct site_miner *miners;
    size_t count;
    struct site_proxy *proxy; // nullptr: a device
    struct buffer in, out;
    uint32_t events; // that epoll watches
};

struct site_load {
    struct scene *scene;
    struct env env;
    int epoll;
    struct site_miner *miners;
    size_t miners_count;
    struct site_connection *connections; // proxies first
    size_t connections_count, proxies_count;
    size_t dialed, welcomed, waiting_max; // connections
    enum { SITE_AWAY, SITE_CONNECTED, SITE_CLOSING } state;
    struct site_counts counts;
    bool is_mining;
    double mining_ns, grain_ns;
    uint64_t turns; // of miners since mining_ns
    struct scan_hits hits;
};

void site_address(size_t number, char out[ADDRESS_SIZE_MAX])
{
    uint8_t key_hash[20] = {0x73, 0x69, 0x74, 0x65};
    struct script script;
    memcpy(key_hash + 8, &number, sizeof number);
    if (!script_witness(0, key_hash, sizeof key_hash, &script) ||
        !address_encode(chain_params_by_name("devchain"), &script, out))
        process_fail("no address for owner %zu", number);
}

static void write_user(const struct site_load *load, const struct site_miner *miner,
                       char out[LOAD_USER_SIZE])
{
    char address[ADDRESS_SIZE_MAX];
    size_t number = (size_t)(miner - load->miners);
    site_address(number / SITE_MINERS_PER_ADDRESS, address);
    snprintf(out, LOAD_USER_SIZE, "%.80s.w%zu", address, number);
}

static void replace_job(struct site_job **place, struct site_job *job)
{
    struct site_job *old = *place;
    *place = job;
    if (job != nullptr)
        job->refs++;
    if (old == nullptr || --old->refs > 0)
        return;
    buffer_clear(&old->line);
    device_job_clear(&old->job);
    free(old);
}

static void start_job(struct site_load *load, struct site_miner *miner, struct site_job *job,
                      bool is_clean)
{
    struct site_counts *counts = &load->counts;
    counts->working += miner->job == nullptr;
    load->welcomed += miner->job == nullptr && miner == miner->connection->miners;
    replace_job(&miner->job, job);
    miner->has_header = false;
    miner->difficulty = miner->difficulty_next;
    if (!miner->is_lowered && miner->difficulty < 1.5 * SITE_DIFFICULTY) {
        miner->is_lowered = true;
        counts->lowered++;
    }
    if (is_clean && !miner->is_told) {
        miner->is_told = true;
        if (++counts->told == load->miners_count)
            counts->told_last_ns = bench_now_ns();
    }
}

static void flush(const struct site_load *load, struct site_connection *connection)
{
    struct buffer *out = &connection->out;
    ssize_t size = out->size == 0 ? 0 : send(connection->fd, out->data, out->size, MSG_NOSIGNAL);
    if (out->failed)
        process_fail("the node does not read a miner");
    // The next read notices a broken connection.
    buffer_consume(out, size < 0 ? 0 : (size_t)size);
    struct epoll_event event = {.events = EPOLLIN | (out->size > 0 ? EPOLLOUT : 0),
                                .data.ptr = connection};
    if (event.events != connection->events &&
        epoll_ctl(load->epoll, connection->events == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD,
                  connection->fd, &event) != 0)
        process_fail("epoll: %s", strerror(errno));
    connection->events = event.events;
}

// Stratum V1

static struct json *parse(const void *line, size_t size)
{
    struct json *json = json_parse(line, size, TOKENS_MAX);
    if (json == nullptr)
        process_fail("not JSON: %.*s", (int)size, (const char *)line);
    return json;
}

static void count_stale(struct site_load *load, struct site_miner *miner)
{
    miner->work -= miner->difficulty;
    load->counts.stale++;
}

static void receive_line(struct site_load *load, struct site_miner *miner, const char *line,
                         size_t size)
{
    const char *head_end = line + (size < 64 ? size : 64);
    const char *method = memmem(line, (size_t)(head_end - line), "\"method\":\"", 10);
    if (method != nullptr && strncmp(method + 10, "mining.notify", 13) == 0) {
        struct site_job *job = memory_new(1, sizeof *job);
        job->line = buffer_init(BUFFER_MAX);
        write_bytes(&job->line, line, size);
        start_job(load, miner, job, memcmp(line + size - 6, "true]}", 6) == 0);
        return;
    }
    struct json *json = parse(line, size);
    struct json_value root = json_root(json), result = json_get(root, "result");
    uint64_t id = 0;
    bool is_error = json_is_array(json_get(root, "error"));
    if (is_error && memmem(line, size, "[21,", 4) != nullptr)
        count_stale(load, miner);
    else if (is_error)
        process_fail("the node says %.*s", (int)size, line);
    else if (json_text_equals(json_get(root, "method"), "mining.set_difficulty"))
        miner->difficulty_next = strtod((const char *)memchr(line, '[', size) + 1, nullptr);
    else if (json_is_array(result))
        load_read_extranonce(result, &miner->extranonce);
    else if (json_to_u64(json_get(root, "id"), &id) && id > 2)
        load->counts.accepted++;
    json_free(json);
}

static size_t receive_lines(struct site_load *load, struct site_connection *connection)
{
    const char *text = (const char *)connection->in.data, *at = text, *end;
    while ((end = memchr(at, '\n', connection->in.size - (size_t)(at - text))) != nullptr) {
        receive_line(load, connection->miners, at, (size_t)(end - at));
        at = end + 1;
    }
    return (size_t)(at - text);
}

// Stratum V2

static void write_message(struct site_connection *connection, const struct v2_message *message)
{
    uint8_t bytes[V2_FRAME_MINER_PAYLOAD_MAX];
    struct v2_frame frame;
    struct buffer payload = buffer_init_fixed(bytes, sizeof bytes);
    if (!v2_message_encode(message, &payload, &frame) ||
        !v2_frame_seal(&connection->proxy->cipher, &frame, &connection->out))
        process_fail("the node does not read a proxy");
}

static void open_channels(const struct site_load *load, struct site_connection *connection)
{
    struct site_proxy *proxy = connection->proxy;
    struct v2_certificate certificate;
    struct v2_noise_keys keys;
    struct curve_x key;
    if (!v2_noise_finish(&proxy->key, connection->in.data, &certificate, &key, &keys))
        process_fail("the handshake of a proxy failed");
    v2_frame_cipher_init(&proxy->cipher, keys.to_server);
    v2_frame_reader_init(&proxy->reader, keys.to_client, BUFFER_MAX);
    proxy->has_keys = true;
    struct v2_message setup = {.type = V2_SETUP_CONNECTION,
                               .setup_connection = {.min_version = 2,
                                                    .max_version = 2,
                                                    .flags = proxy->is_extended ? 0 : STANDARD_JOBS,
                                                    .vendor = v2_text("bench")}};
    write_message(connection, &setup);
    for (uint32_t i = 0; i < connection->count; i++) {
        char user[LOAD_USER_SIZE];
        write_user(load, &connection->miners[i], user);
        struct v2_message open = {.type = proxy->is_extended ? V2_OPEN_EXTENDED_CHANNEL
                                                             : V2_OPEN_STANDARD_CHANNEL,
                                  .open_channel = {.request_id = i,
                                                   .user_identity = v2_text(user),
                                                   .max_target = u256_max(),
                                                   .min_extranonce_size = 2}};
        write_message(connection, &open);
    }
}

// Adds the group if the proxy has none with this id.
static struct site_group *get_group(struct site_proxy *proxy, uint32_t id)
{
    for (size_t i = 0; i < proxy->groups_count; i++) {
        if (proxy->groups[i].id == id)
            return &proxy->groups[i];
    }
    if (proxy->groups_count == GROUPS_MAX)
        process_fail("a proxy has more groups than addresses");
    proxy->groups[proxy->groups_count] = (struct site_group){id, nullptr};
    return &proxy->groups[proxy->groups_count++];
}

static double difficulty_of(const struct u256 *target)
{
    return target_to_difficulty(target, pow_algorithm(POW_SHA256D));
}

static void receive_opened(struct site_connection *connection,
                           const struct v2_open_channel_success *opened)
{
    if (opened->request_id >= connection->count || opened->channel_id != opened->request_id + 1)
        process_fail("the node does not number channels from 1 on");
    struct site_miner *miner = &connection->miners[opened->request_id];
    struct site_group *group = get_group(connection->proxy, opened->group_channel_id);
    miner->next_in_group = group->first;
    group->first = miner;
    miner->difficulty_next = difficulty_of(&opened->target);
    miner->extranonce.first_size = opened->extranonce_prefix.size;
    miner->extranonce.second_size = opened->extranonce_size;
    memcpy(miner->extranonce.first, opened->extranonce_prefix.data, miner->extranonce.first_size);
}

// *time is not set for a job that waits for its block.
static struct site_job *read_job(const struct v2_message *message, struct v2_optional_u32 *time)
{
    const struct v2_new_extended_job *extended = &message->new_extended_job;
    const struct v2_new_job *standard = &message->new_job;
    struct site_job *made = memory_new(1, sizeof *made);
    struct device_job *job = &made->job;
    job->has_root = message->type == V2_NEW_JOB;
    *time = job->has_root ? standard->min_ntime : extended->min_ntime;
    job->time = time->value;
    job->version = job->has_root ? standard->version : extended->version;
    snprintf(job->id, sizeof job->id, "%u", job->has_root ? standard->job_id : extended->job_id);
    if (job->has_root) {
        job->root = standard->merkle_root;
        return made;
    }
    job->branches_count = extended->merkle_path.size / sizeof job->branches[0];
    memcpy(job->branches, extended->merkle_path.data, extended->merkle_path.size);
    job->coinbase1_size = extended->coinbase_tx_prefix.size;
    job->coinbase1 = memory_copy(extended->coinbase_tx_prefix.data, job->coinbase1_size);
    job->coinbase2_size = extended->coinbase_tx_suffix.size;
    job->coinbase2 = memory_copy(extended->coinbase_tx_suffix.data, job->coinbase2_size);
    return made;
}

// A job or a new block, for one channel or for a group.
static void receive_work(struct site_load *load, struct site_connection *connection,
                         const struct v2_message *message)
{
    const struct v2_set_new_prev_hash *block = &message->set_new_prev_hash;
    uint32_t id = message->changed_channel_id; // all of these messages begin with it
    bool is_group = id > connection->count;
    struct v2_optional_u32 time = {.is_set = false};
    struct site_job *job =
        message->type == V2_SET_NEW_PREV_HASH ? nullptr : read_job(message, &time);
    struct site_miner *miner =
        is_group ? get_group(connection->proxy, id)->first : &connection->miners[id - 1];
    if (miner == nullptr)
        process_fail("a job is for no channel");
    for (; miner != nullptr; miner = is_group ? miner->next_in_group : nullptr) {
        if (job == nullptr) {
            miner->future->job.prev = block->prev_hash;
            miner->future->job.bits = block->nbits;
            miner->future->job.time = block->min_ntime;
            start_job(load, miner, miner->future, true);
        } else if (time.is_set) {
            job->job.prev = miner->job->job.prev;
            job->job.bits = miner->job->job.bits;
            start_job(load, miner, job, false);
        } else {
            replace_job(&miner->future, job);
        }
    }
}

// Stratum V1 has error 21 for both.
static bool is_stale(const struct v2_bytes *code)
{
    return memmem(code->data, code->size, "stale-share", 11) != nullptr ||
           memmem(code->data, code->size, "invalid-job-id", 14) != nullptr;
}

static void receive_message(struct site_load *load, struct site_connection *connection,
                            const struct v2_message *message)
{
    enum v2_message_type type = message->type;
    const struct v2_bytes *code = &message->submit_error.error_code;
    if (type == V2_SUBMIT_SUCCESS)
        load->counts.accepted += message->submit_success.new_submits_accepted_count;
    else if (type == V2_SUBMIT_ERROR && is_stale(code))
        count_stale(load, &connection->miners[message->submit_error.channel_id - 1]);
    else if (type == V2_NEW_JOB || type == V2_NEW_EXTENDED_JOB || type == V2_SET_NEW_PREV_HASH)
        receive_work(load, connection, message);
    else if (type == V2_SET_TARGET)
        connection->miners[message->set_target.channel_id - 1].difficulty_next =
            difficulty_of(&message->set_target.maximum_target);
    else if (type == V2_OPEN_STANDARD_CHANNEL_SUCCESS || type == V2_OPEN_EXTENDED_CHANNEL_SUCCESS)
        receive_opened(connection, &message->open_channel_success);
    else if (type == V2_SUBMIT_ERROR)
        process_fail("the node refuses a share: %.*s", (int)code->size, (const char *)code->data);
    else if (type != V2_SETUP_CONNECTION_SUCCESS && type != V2_RECONNECT)
        process_fail("the node sends a proxy a message of type %#x", (unsigned)type);
}

static size_t receive_frames(struct site_load *load, struct site_connection *connection)
{
    struct reader input = reader_init(connection->in.data, connection->in.size);
    struct v2_frame frame;
    struct v2_message message;
    enum v2_frame_result result;
    if (!connection->proxy->has_keys) {
        if (read_view(&input, V2_NOISE_ANSWER_SIZE) == nullptr)
            return 0;
        open_channels(load, connection);
    }
    while ((result = v2_frame_read(&connection->proxy->reader, &input, &frame)) !=
           V2_FRAME_INCOMPLETE) {
        if (result != V2_FRAME_COMPLETE || v2_message_decode(&frame, &message) != V2_MESSAGE_OK)
            process_fail("the node sends a proxy a damaged frame");
        receive_message(load, connection, &message);
    }
    return connection->in.size;
}

// Connections

static void hang_up(struct site_connection *connection)
{
    // A reset leaves no port in TIME_WAIT for the next connection.
    const struct linger reset = {.l_onoff = 1};
    if (connection->events == 0)
        return;
    setsockopt(connection->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    close(connection->fd);
    connection->events = 0;
    buffer_clear(&connection->in);
    buffer_clear(&connection->out);
    if (connection->proxy != nullptr)
        v2_frame_reader_clear(&connection->proxy->reader);
    for (size_t i = 0; i < connection->count; i++) {
        replace_job(&connection->miners[i].job, nullptr);
        replace_job(&connection->miners[i].future, nullptr);
    }
}

static void dial(struct site_load *load, size_t index);

static void serve(struct site_load *load, struct site_connection *connection)
{
    char bytes[READ_SIZE];
    ssize_t size = recv(connection->fd, bytes, sizeof bytes, 0);
    if (size == 0 || (size < 0 && errno != EAGAIN)) {
        // On a busy machine, a login can exceed the node's time limit. Devices then try again.
        if (load->state == SITE_CONNECTED && connection->miners->job == nullptr) {
            hang_up(connection);
            dial(load, (size_t)(connection - load->connections));
            return;
        }
        if (load->state != SITE_CLOSING)
            process_fail("the node has closed the connection of w%td",
                         connection->miners - load->miners);
        load->counts.closed += connection->count;
        hang_up(connection);
        return;
    }
    if (size > 0) {
        write_bytes(&connection->in, bytes, (size_t)size);
        buffer_consume(&connection->in, connection->proxy == nullptr
                                            ? receive_lines(load, connection)
                                            : receive_frames(load, connection));
    }
    flush(load, connection);
}

static void dial(struct site_load *load, size_t index)
{
    struct site_connection *connection = &load->connections[index];
    struct sockaddr_in from = {AF_INET, .sin_addr.s_addr = htonl(HOST_FIRST + (uint32_t)index)};
    struct sockaddr_in to = {AF_INET, htons(load->scene->node.port),
                             .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    const int yes = 1;
    int fd = connection->fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0 || setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes) != 0 ||
        bind(fd, (const struct sockaddr *)&from, sizeof from) != 0 ||
        (connect(fd, (const struct sockaddr *)&to, sizeof to) != 0 && errno != EINPROGRESS))
        process_fail("connection %zu: %s", index, strerror(errno));
    connection->in = buffer_init(BUFFER_MAX);
    connection->out = buffer_init(BUFFER_MAX);
    struct site_proxy *proxy = connection->proxy;
    if (proxy != nullptr) {
        *proxy = (struct site_proxy){.is_extended = index % 2 == 1};
        v2_key_init(&proxy->key, &load->env);
        write_bytes(&connection->out, proxy->key.encoded.bytes, sizeof proxy->key.encoded.bytes);
    } else {
        char user[LOAD_USER_SIZE];
        write_user(load, connection->miners, user);
        write_format(&connection->out,
                     "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"bench/1\"]}\n"
                     "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\",\"x\"]}\n",
                     user);
    }
    flush(load, connection);
}

// Shares

static void make_header(struct site_miner *miner)
{
    static const uint8_t rolled[JOB_EXTRANONCE2_MAX] = {};
    struct site_job *job = miner->job;
    if (job->job.id[0] == '\0') {
        const char *what;
        struct json *json = parse(job->line.data, job->line.size);
        if (!device_job_read(&job->job, json_get(json_root(json), "params"), &what))
            process_fail("a job without %s", what);
        json_free(json);
    }
    device_job_header(&job->job, &miner->extranonce, rolled, job->job.version, miner->scan.header);
    scan_work_prepare(&miner->scan);
    miner->has_header = true;
}

static uint32_t find_nonce(struct site_load *load, struct site_miner *miner, bool is_grain)
{
    const struct scene *scene = load->scene;
    const struct work_band *band = is_grain ? &scene->grain_band : &scene->statistics_band;
    if (!miner->has_header)
        make_header(miner);
    // The margin covers the rounding of a difficulty that came as a target.
    miner->scan.target =
        is_grain ? band->most
                 : target_from_difficulty(miner->difficulty * 1.001, pow_algorithm(POW_SHA256D));
    for (uint32_t tried = 0; tried < NONCES_MAX; tried += SCAN_COUNT) {
        scanner_scan(scene->scanner, &miner->scan, miner->nonce, SCAN_COUNT, &load->hits);
        miner->nonce += SCAN_COUNT;
        for (size_t i = 0; i < load->hits.count; i++) {
            if (!target_is_met(&load->hits.hits[i].hash, &band->above))
                return load->hits.hits[i].nonce;
        }
    }
    process_fail("each share of difficulty %g is a grain", miner->difficulty);
}

static void submit(struct site_load *load, struct site_miner *miner, bool is_grain)
{
    static const uint8_t rolled[JOB_EXTRANONCE2_MAX] = {};
    struct site_connection *connection = miner->connection;
    uint32_t nonce = find_nonce(load, miner, is_grain);
    const struct device_job *job = &miner->job->job;
    size_t rolled_size = miner->extranonce.second_size;
    miner->work += miner->difficulty;
    load->counts.sent++;
    if (connection->proxy == nullptr) {
        char user[LOAD_USER_SIZE];
        write_user(load, miner, user);
        write_format(&connection->out,
                     "{\"id\":3,\"method\":\"mining.submit\",\"params\":[\"%s\",\"%s\",\"%0*d\","
                     "\"%08x\",\"%08x\"]}\n",
                     user, job->id, (int)(2 * rolled_size), 0, job->time, nonce);
    } else {
        struct v2_message share = {
            .type = job->has_root ? V2_SUBMIT_STANDARD : V2_SUBMIT_EXTENDED,
            .submit = {.channel_id = (uint32_t)(miner - connection->miners) + 1,
                       .sequence_number = miner->nonce,
                       .job_id = (uint32_t)strtoul(job->id, nullptr, 10),
                       .nonce = nonce,
                       .ntime = job->time,
                       .version = job->version,
                       .extranonce = {rolled, rolled_size}}};
        write_message(connection, &share);
    }
}

// A prime that divides no count of miners: its multiples reach each miner once, spread over all
// connections.
#define STRIDE 7919

static void submit_due(struct site_load *load)
{
    double now_ns = bench_now_ns();
    double due = (now_ns - load->mining_ns) / 1e6 / SITE_SHARE_MS * (double)load->miners_count;
    // A load that is behind still reads between its shares.
    for (size_t i = 0; i < EVENTS_MAX && (double)load->turns < due; i++) {
        struct site_miner *miner = &load->miners[load->turns++ * STRIDE % load->miners_count];
        bool is_grain = now_ns >= load->grain_ns;
        if (is_grain)
            load->grain_ns = now_ns + GRAIN_MS * 1e6;
        submit(load, miner, is_grain);
        if (miner->connection->proxy == nullptr)
            flush(load, miner->connection);
    }
    for (size_t i = 0; i < load->proxies_count; i++)
        flush(load, &load->connections[i]);
}

void site_load_step(struct site_load *load)
{
    struct epoll_event events[EVENTS_MAX];
    for (size_t i = 0; i < EVENTS_MAX && load->state == SITE_CONNECTED &&
                       load->dialed < load->connections_count &&
                       load->dialed - load->welcomed < load->waiting_max;
         i++)
        dial(load, load->dialed++);
    if (load->is_mining)
        submit_due(load);
    if (load->state != SITE_CLOSING)
        load_poll(&load->scene->node, 0);
    int count = epoll_wait(load->epoll, events, EVENTS_MAX, 1);
    for (int i = 0; i < count; i++)
        serve(load, events[i].data.ptr);
}

struct site_load *site_load_new(struct scene *scene, size_t miners, size_t devices)
{
    struct site_load *load = memory_new(1, sizeof *load);
    size_t proxies = (miners - devices + SITE_CHANNELS_PER_PROXY - 1) / SITE_CHANNELS_PER_PROXY;
    *load = (struct site_load){.scene = scene,
                               .epoll = epoll_create1(EPOLL_CLOEXEC),
                               .miners = memory_new(miners, sizeof *load->miners),
                               .miners_count = miners,
                               .connections_count = proxies + devices,
                               .proxies_count = proxies,
                               .waiting_max = net_backlog_max() / 2};
    load->connections = memory_new(load->connections_count, sizeof *load->connections);
    if (load->epoll < 0 || !net_env_init(&load->env, nullptr))
        process_fail("the miners cannot start");
    for (size_t i = 0; i < miners; i++) {
        bool is_device = i < devices;
        struct site_connection *connection =
            &load->connections[is_device ? proxies + i : (i - devices) / SITE_CHANNELS_PER_PROXY];
        load->miners[i].connection = connection;
        if (connection->count++ > 0)
            continue;
        connection->miners = &load->miners[i];
        connection->proxy = is_device ? nullptr : memory_new(1, sizeof *connection->proxy);
    }
    return load;
}

void site_load_free(struct site_load *load)
{
    site_load_disconnect(load);
    for (size_t i = 0; i < load->proxies_count; i++)
        free(load->connections[i].proxy);
    close(load->epoll);
    free(load->connections);
    free(load->miners);
    free(load);
}

const struct site_counts *site_load_counts(const struct site_load *load)
{
    return &load->counts;
}

void site_load_connect(struct site_load *load)
{
    load->state = SITE_CONNECTED;
    load->dialed = load->welcomed = 0;
    load->counts = (struct site_counts){.working = 0};
}

void site_load_disconnect(struct site_load *load)
{
    load->state = SITE_AWAY;
    for (size_t i = 0; i < load->connections_count; i++)
        hang_up(&load->connections[i]);
}

void site_load_expect_close(struct site_load *load)
{
    load->state = SITE_CLOSING;
}

void site_load_mine(struct site_load *load, bool is_mining)
{
    load->is_mining = is_mining;
    load->mining_ns = bench_now_ns();
    load->turns = 0;
}

void site_load_mark(struct site_load *load)
{
    load->counts.told = 0;
    for (size_t i = 0; i < load->miners_count; i++)
        load->miners[i].is_told = false;
}

double site_load_work(const struct site_load *load, size_t miner)
{
    return load->miners[miner].work;
}
