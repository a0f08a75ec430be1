#include "tests/bench/node_bench_load.h"

#include <arpa/inet.h>
#include <errno.h>
#include <math.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/base/json/json.h"
#include "node/coin/address.h"
#include "node/base/memory.h"
#include "node/io/net/loop.h"
#include "stratum/v2/message.h"
#include "tests/bench/bench.h"
#include "tests/bench/node_bench_process.h"

#define CONNECTIONS_MAX 10000
#define EVENTS_MAX      64
#define READ_SIZE       65536
#define TOKENS_MAX      256
#define HEAD_SIZE       64
#define JOB_END_SIZE    48 // of a job's parameters, from the end of its merkle branch on
#define RETRY_MS        2
#define CHAIN           "devchain"
#define RECORDED_MAX    (1u << 30)
#define QUIET_MS        200 // longer than any pause between the jobs of one block
#define STANDARD_JOBS   1   // flag of SetupConnection

struct arrival {
    struct load_connection *connection;
    size_t size;
    double ns;
};

static void replay(struct load *load);

void load_init(struct load *load, uint16_t port, bool is_echo)
{
    *load = (struct load){.port = port, .is_echo = is_echo, .epoll = epoll_create1(EPOLL_CLOEXEC)};
    load->users_per_address = 1;
    load->recorded = buffer_init(RECORDED_MAX);
    load->connections = memory_new(CONNECTIONS_MAX, sizeof *load->connections);
    if (load->epoll < 0)
        process_fail("epoll: %s", strerror(errno));
}

static void drop(struct load_connection *connection)
{
    close(connection->fd);
    SSL_free(connection->tls);
    if (connection->v2 != nullptr)
        v2_frame_reader_clear(connection->v2);
    free(connection->v2);
    free(connection->partial);
    device_job_clear(&connection->job);
    device_job_clear(&connection->first_job);
    *connection = (struct load_connection){.fd = -1};
}

void load_close(struct load *load, size_t count)
{
    replay(load);
    while (load->count > count)
        drop(&load->connections[--load->count]);
}

void load_clear(struct load *load)
{
    load_close(load, 0);
    close(load->epoll);
    free(load->connections);
    buffer_clear(&load->recorded);
}

void load_mark(struct load *load)
{
    replay(load);
    load->answers = 0;
    load->bytes_received = 0;
    load->told_count = 0;
    load->full_count = 0;
    for (size_t i = 0; i < load->count; i++)
        load->connections[i].is_told = load->connections[i].is_full = false;
}

static bool contains(const char *text, size_t size, const char *word)
{
    return memmem(text, size, word, strlen(word)) != nullptr;
}

static void keep_job(struct device_job *job, struct json_value params)
{
    const char *what;
    device_job_clear(job);
    if (!device_job_read(job, params, &what))
        process_fail("a job without %s", what);
}

static void keep_jobs(struct load_connection *connection, struct json_value params)
{
    bool is_clean = false;
    for (struct json_value v = json_first(params); json_exists(v); v = json_next(v))
        json_to_bool(v, &is_clean); // the last one
    keep_job(&connection->job, params);
    if (is_clean)
        keep_job(&connection->first_job, params);
}

void load_read_extranonce(struct json_value result, struct extranonce *extranonce)
{
    struct json_value first = json_next(json_first(result));
    uint64_t second_size;
    if (!json_is_text(first) || !json_to_u64(json_next(first), &second_size))
        process_fail("an answer to mining.subscribe without an extranonce");
    struct text_span text = json_raw(first);
    extranonce->first_size = text.size / 2;
    extranonce->second_size = (size_t)second_size;
    if (text.size > 2 * JOB_EXTRANONCE1_MAX || second_size > JOB_EXTRANONCE2_MAX ||
        !json_to_hex(first, extranonce->first, text.size / 2))
        process_fail("an extranonce that cannot be used");
}

static void read_document(struct load_connection *connection, const char *line, size_t size)
{
    struct json *json = json_parse(line, size, TOKENS_MAX);
    if (json == nullptr)
        process_fail("not JSON: %.*s", (int)size, line);
    struct json_value root = json_root(json);
    if (json_text_equals(json_get(root, "method"), "mining.notify"))
        keep_jobs(connection, json_get(root, "params"));
    else if (json_is_array(json_get(root, "result")))
        load_read_extranonce(json_get(root, "result"), &connection->extranonce);
    json_free(json);
}

static double arrival_ns(const struct load *load)
{
    return load->replayed_ns > 0 ? load->replayed_ns : bench_now_ns();
}

static void count_job(struct load *load, struct load_connection *connection, bool is_clean,
                      bool has_transactions)
{
    connection->jobs++;
    connection->clean_jobs += is_clean ? 1 : 0;
    if (is_clean && !connection->is_told) {
        connection->is_told = true;
        load->told_last_ns = arrival_ns(load);
        if (load->told_count++ == 0)
            load->told_first_ns = load->told_last_ns;
    }
    if (connection->is_told && !connection->is_full && has_transactions) {
        connection->is_full = true;
        load->full_last_ns = arrival_ns(load);
        if (load->full_count++ == 0)
            load->full_first_ns = load->full_last_ns;
    }
}

static void take_job(struct load *load, struct load_connection *connection, const char *line,
                     size_t size)
{
    load->job_line_size = size + 1;
    while (size > 0 && line[size - 1] != ']')
        size--;
    size_t end_size = size < JOB_END_SIZE ? size : JOB_END_SIZE;
    const char *end = line + size - end_size;
    count_job(load, connection, contains(end, end_size, ",true]"),
              !contains(end, end_size, ",[],"));
}

static void send_next(struct load_connection *connection)
{
    struct work_lines *lines = connection->lines;
    size_t begin = lines->next == 0 ? 0 : lines->ends[lines->next - 1];
    size_t size = lines->ends[lines->next] - begin;
    if (send(connection->fd, lines->text + begin, size, MSG_NOSIGNAL) != (ssize_t)size)
        process_fail("a line could not be sent: %s", strerror(errno));
    lines->next++;
}

static void take_answer(struct load *load, struct load_connection *connection)
{
    load->answers++;
    if (connection->lines == nullptr)
        return;
    if (connection->lines->next < connection->lines_end)
        send_next(connection);
    else
        connection->lines = nullptr;
}

static void take_line(struct load *load, struct load_connection *connection, const char *line,
                      size_t size)
{
    // The beginning tells the kind of a line, except that ckpool puts the method last.
    size_t head_size = size < HEAD_SIZE ? size : HEAD_SIZE;
    bool is_low = load->expects_low_difficulty && contains(line, head_size, "\"error\":[23,");
    if (!is_low && contains(line, head_size, "\"error\":["))
        process_fail("the server says %.*s", (int)size, line);
    if (is_low || contains(line, head_size, "\"result\":true")) {
        take_answer(load, connection);
        return;
    }
    bool is_job = contains(line, head_size, "\"mining.notify\",\"params\"") ||
                  contains(line + size - head_size, head_size, "\"mining.notify\"}");
    if (is_job)
        take_job(load, connection, line, size);
    if (!load->is_echo && (connection->keeps_jobs || !is_job))
        read_document(connection, line, size);
}

static void keep_partial(struct load_connection *connection, const char *text, size_t size)
{
    connection->partial = realloc(connection->partial, connection->partial_size + size + 1);
    if (connection->partial == nullptr)
        process_fail("out of memory");
    memcpy(connection->partial + connection->partial_size, text, size);
    connection->partial_size += size;
}

static void take_bytes(struct load *load, struct load_connection *connection, const char *text,
                       size_t size)
{
    const char *end = text + size;
    load->bytes_received += size;
    while (text < end) {
        const char *newline = memchr(text, '\n', (size_t)(end - text));
        if (newline == nullptr || connection->partial_size > 0)
            keep_partial(connection, text, (size_t)((newline == nullptr ? end : newline) - text));
        if (newline == nullptr)
            return;
        if (connection->partial_size > 0) {
            take_line(load, connection, connection->partial, connection->partial_size);
            connection->partial_size = 0;
        } else {
            take_line(load, connection, text, (size_t)(newline - text));
        }
        text = newline + 1;
    }
    if (connection->partial_size == 0 && connection->partial != nullptr) {
        free(connection->partial);
        connection->partial = nullptr;
    }
}

static void take_records(struct load *load, struct load_connection *connection, const void *data,
                         size_t size)
{
    char text[READ_SIZE];
    int length;
    BIO_write(SSL_get_rbio(connection->tls), data, (int)size);
    while ((length = SSL_read(connection->tls, text, sizeof text)) > 0)
        take_bytes(load, connection, text, (size_t)length);
    if (SSL_get_error(connection->tls, length) != SSL_ERROR_WANT_READ)
        process_fail("the server ended TLS, or sent a damaged record");
}

static void take_frames(struct load *load, struct load_connection *connection, const void *data,
                        size_t size)
{
    struct reader input = reader_init(data, size);
    struct v2_frame frame;
    struct v2_message message;
    enum v2_frame_result result;
    while ((result = v2_frame_read(connection->v2, &input, &frame)) != V2_FRAME_INCOMPLETE) {
        if (result != V2_FRAME_COMPLETE || v2_message_decode(&frame, &message) != V2_MESSAGE_OK)
            process_fail("the server sent a damaged frame");
        if (message.type == V2_SET_NEW_PREV_HASH) {
            count_job(load, connection, true, connection->has_transactions);
        } else if (message.type == V2_NEW_EXTENDED_JOB) {
            connection->has_transactions = message.new_extended_job.merkle_path.size > 0;
            if (message.new_extended_job.min_ntime.is_set)
                count_job(load, connection, false, connection->has_transactions);
        } else if (message.type == V2_NEW_JOB) {
            // A merkle root does not show transactions, so the last job before the pause counts.
            connection->has_transactions = true;
            load->full_last_ns = arrival_ns(load);
        }
    }
}

static void replay(struct load *load)
{
    struct reader input = reader_init(load->recorded.data, load->recorded.size);
    if (load->recorded.failed)
        process_fail("the server sends jobs without a pause");
    for (size_t at = 0; at < load->recorded.size;) {
        struct arrival arrival;
        memcpy(&arrival, read_view(&input, sizeof arrival), sizeof arrival);
        load->replayed_ns = arrival.ns;
        (arrival.connection->tls != nullptr ? take_records : take_frames)(
            load, arrival.connection, read_view(&input, arrival.size), arrival.size);
        at += sizeof arrival + arrival.size;
    }
    load->replayed_ns = 0;
    load->recorded.size = 0; // keeps the memory, so that the next round causes no page faults
}

// False if the connection is at its end.
static bool read_some(struct load *load, struct load_connection *connection)
{
    char buffer[READ_SIZE];
    ssize_t size = recv(connection->fd, buffer, sizeof buffer, MSG_DONTWAIT);
    if (size > 0 && connection->tls == nullptr && connection->v2 == nullptr) {
        take_bytes(load, connection, buffer, (size_t)size);
    } else if (size > 0) {
        load->recorded_ns = bench_now_ns();
        const struct arrival arrival = {connection, (size_t)size, load->recorded_ns};
        write_bytes(&load->recorded, &arrival, sizeof arrival);
        write_bytes(&load->recorded, buffer, arrival.size);
    }
    return size > 0 || (size < 0 && (errno == EAGAIN || errno == EINTR));
}

static void on_dialed(struct load *load, size_t i);

static void on_lost(struct load *load, size_t i)
{
    if (!load->is_returning)
        process_fail("the server closed connection %zu of %zu", i, load->count);
    drop(&load->connections[i]);
}

bool load_poll(struct load *load, int ms)
{
    struct epoll_event events[EVENTS_MAX];
    int count = epoll_wait(load->epoll, events, EVENTS_MAX, ms);
    for (int i = 0; i < count; i++) {
        struct load_connection *connection = &load->connections[events[i].data.u32];
        if (connection->is_dialing)
            on_dialed(load, events[i].data.u32);
        else if (!read_some(load, connection))
            on_lost(load, events[i].data.u32);
    }
    if (load->recorded.size > 0 && bench_now_ns() > load->recorded_ns + QUIET_MS * 1e6)
        replay(load);
    return count > 0;
}

// Of a script that nobody can spend: the number, as a hash of a public key.
static void name_user(struct load *load, struct load_connection *connection)
{
    char address[ADDRESS_SIZE_MAX];
    uint8_t key_hash[20] = {0x62, 0x65, 0x6e, 0x63, 0x68};
    struct script script;
    size_t number = load->users_named++;
    size_t owner = number - number % load->users_per_address;
    memcpy(key_hash + 8, &owner, sizeof owner);
    if (!script_witness(0, key_hash, sizeof key_hash, &script) ||
        !address_encode(chain_params_by_name(CHAIN), &script, address))
        process_fail("no address for connection %zu", number);
    snprintf(connection->user, sizeof connection->user, "%s.w%zu", address, number);
}

// `kind`: flags of socket(). False if the server refuses the connection.
static bool dial(const struct load *load, struct load_connection *connection, int kind)
{
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons(load->port),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int yes = 1;
    connection->fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | kind, 0);
    if (connection->fd < 0)
        process_fail("socket: %s (the limit of open files?)", strerror(errno));
    setsockopt(connection->fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    return connect(connection->fd, (const struct sockaddr *)&address, sizeof address) == 0 ||
           errno == EINPROGRESS;
}

static bool send_login(const struct load_connection *connection)
{
    char hello[2 * LOAD_USER_SIZE + 160];
    int size = snprintf(hello, sizeof hello,
                        "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"bench/1\"]}\n"
                        "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\","
                        "\"d=1e-9\"]}\n",
                        connection->user);
    if (connection->tls != nullptr)
        return SSL_write(connection->tls, hello, size) == size;
    return send(connection->fd, hello, (size_t)size, MSG_NOSIGNAL) == (ssize_t)size;
}

static bool begin_tls(struct load_connection *connection)
{
    static SSL_CTX *context;
    if (context == nullptr)
        context = SSL_CTX_new(TLS_client_method());
    connection->tls = SSL_new(context);
    if (connection->tls == nullptr || SSL_set_fd(connection->tls, connection->fd) != 1 ||
        SSL_connect(connection->tls) != 1)
        return false;
    SSL_set_mode(connection->tls, SSL_MODE_RELEASE_BUFFERS);
    SSL_set0_rbio(connection->tls, BIO_new(BIO_s_mem()));
    return true;
}

static bool send_message(int fd, struct v2_frame_cipher *cipher, const struct v2_message *message)
{
    uint8_t plain[V2_FRAME_MINER_PAYLOAD_MAX], sealed[V2_FRAME_MINER_PAYLOAD_MAX];
    struct v2_frame frame;
    struct buffer payload = buffer_init_fixed(plain, sizeof plain);
    struct buffer out = buffer_init_fixed(sealed, sizeof sealed);
    return v2_message_encode(message, &payload, &frame) && v2_frame_seal(cipher, &frame, &out) &&
           send(fd, out.data, out.size, MSG_NOSIGNAL) == (ssize_t)out.size;
}

static bool open_channel(struct load_connection *connection, bool is_extended)
{
    uint8_t answer[V2_NOISE_ANSWER_SIZE];
    struct env env;
    struct v2_key key;
    struct v2_certificate certificate;
    struct curve_x server_key;
    struct v2_noise_keys keys;
    struct v2_frame_cipher cipher;
    if (!net_env_init(&env, nullptr))
        return false;
    v2_key_init(&key, &env);
    if (send(connection->fd, key.encoded.bytes, V2_NOISE_HELLO_SIZE, MSG_NOSIGNAL) < 0 ||
        recv(connection->fd, answer, sizeof answer, MSG_WAITALL) != sizeof answer ||
        !v2_noise_finish(&key, answer, &certificate, &server_key, &keys))
        return false;
    v2_frame_cipher_init(&cipher, keys.to_server);
    connection->v2 = memory_new(1, sizeof *connection->v2);
    v2_frame_reader_init(connection->v2, keys.to_client, READ_SIZE);
    const struct v2_message setup = {.type = V2_SETUP_CONNECTION,
                                     .setup_connection = {.min_version = 2,
                                                          .max_version = 2,
                                                          .flags = is_extended ? 0 : STANDARD_JOBS,
                                                          .vendor = v2_text("bench")}};
    const struct v2_message open = {
        .type = is_extended ? V2_OPEN_EXTENDED_CHANNEL : V2_OPEN_STANDARD_CHANNEL,
        .open_channel = {.user_identity = v2_text(connection->user),
                         .nominal_hash_rate = 1, // gets the lowest difficulty
                         .max_target = u256_max(),
                         .min_extranonce_size = 2}};
    return send_message(connection->fd, &cipher, &setup) &&
           send_message(connection->fd, &cipher, &open);
}

static bool greet(enum load_kind kind, struct load_connection *connection)
{
    if (kind == LOAD_V2_STANDARD || kind == LOAD_V2_EXTENDED)
        return open_channel(connection, kind == LOAD_V2_EXTENDED);
    return (kind == LOAD_PLAIN || begin_tls(connection)) && send_login(connection);
}

static void watch(const struct load *load, size_t i, int operation, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.u32 = (uint32_t)i};
    if (epoll_ctl(load->epoll, operation, load->connections[i].fd, &event) != 0)
        process_fail("epoll: %s", strerror(errno));
}

static bool is_welcome(const struct load *load, const struct load_connection *connection,
                       uint64_t answers_before)
{
    if (load->is_echo)
        return load->answers == answers_before + 2;
    // The rivals send a job before they answer the login.
    return connection->jobs > 0 && (connection->v2 != nullptr || load->answers > answers_before);
}

// False if the server does not take it now.
static bool log_in(struct load *load, size_t i)
{
    struct load_connection *connection = &load->connections[i];
    uint64_t before = load->answers;
    if (!dial(load, connection, 0))
        return false;
    struct timeval patience = {.tv_sec = 5};
    setsockopt(connection->fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    if (!greet(load->kind, connection))
        return false;
    while (!is_welcome(load, connection, before)) {
        char first;
        if (recv(connection->fd, &first, 1, MSG_PEEK) <= 0 || !read_some(load, connection))
            return false;
        replay(load);
    }
    watch(load, i, EPOLL_CTL_ADD, EPOLLIN);
    return true;
}

void load_open(struct load *load, size_t count, bool keeps_jobs, int wait_ms)
{
    double deadline = bench_now_ns() + wait_ms * 1e6;
    if (count > CONNECTIONS_MAX)
        process_fail("%zu connections are too many", count);
    while (load->count < count) {
        struct load_connection *connection = &load->connections[load->count];
        *connection = (struct load_connection){.fd = -1, .keeps_jobs = keeps_jobs};
        name_user(load, connection);
        if (log_in(load, load->count)) {
            load->count++;
            continue;
        }
        drop(connection);
        if (bench_now_ns() > deadline)
            process_fail("only %zu of %zu connections within %d ms", load->count, count, wait_ms);
        load_idle(load, RETRY_MS);
    }
}

// The connection is established, or has failed.
static void on_dialed(struct load *load, size_t i)
{
    struct load_connection *connection = &load->connections[i];
    connection->is_dialing = false;
    if (send_login(connection))
        watch(load, i, EPOLL_CTL_MOD, EPOLLIN);
    else
        on_lost(load, i);
}

double load_try_return(struct load *load, size_t count, int wait_ms)
{
    size_t first = load->count;
    if (count > CONNECTIONS_MAX)
        process_fail("%zu connections are too many", count);
    load_mark(load);
    for (size_t i = first; i < count; i++) {
        load->connections[i] = (struct load_connection){.fd = -1, .is_dialing = true};
        name_user(load, &load->connections[i]);
    }
    double begin = bench_now_ns();
    for (; load->count < count; load->count++) {
        if (!dial(load, &load->connections[load->count], SOCK_NONBLOCK))
            process_fail("connect: %s", strerror(errno));
        watch(load, load->count, EPOLL_CTL_ADD, EPOLLOUT);
    }
    uint64_t wanted = count - first;
    bool is_done = false;
    load->is_returning = true;
    while (!is_done && bench_now_ns() < begin + wait_ms * 1e6) {
        load_poll(load, RETRY_MS);
        is_done = load->is_echo ? load->answers >= 2 * wanted
                                : load->answers >= wanted && load->told_count >= wanted;
    }
    load->is_returning = false;
    return is_done ? (bench_now_ns() - begin) / 1e9 : HUGE_VAL;
}

double load_return(struct load *load, size_t count, int wait_ms)
{
    double seconds = load_try_return(load, count, wait_ms);
    if (isinf(seconds))
        process_fail("not all of %zu connections have a job within %d ms", count, wait_ms);
    return seconds;
}

void load_idle(struct load *load, int ms)
{
    double deadline = bench_now_ns() + ms * 1e6;
    int left_ms = ms;
    while (left_ms >= 1) {
        load_poll(load, left_ms);
        left_ms = (int)((deadline - bench_now_ns()) / 1e6);
    }
}

void load_await_told(struct load *load, size_t count, int wait_ms)
{
    double deadline = bench_now_ns() + wait_ms * 1e6;
    while (load->told_count < count) {
        if (bench_now_ns() > deadline)
            process_fail("only %zu of %zu connections were told of a new block within %d ms",
                         load->told_count, count, wait_ms);
        load_poll(load, RETRY_MS);
    }
}

void load_send(struct load *load, size_t i, const char *text, size_t size)
{
    if (send(load->connections[i].fd, text, size, MSG_NOSIGNAL) != (ssize_t)size)
        process_fail("a line could not be sent: %s", strerror(errno));
}

void load_run(struct load *load, const struct load_turn *turn)
{
    double deadline = bench_now_ns() + turn->wait_ms * 1e6;
    uint64_t wanted = load->answers + turn->count * turn->each;
    for (size_t i = 0; i < turn->count; i++) {
        struct load_connection *connection = &load->connections[turn->first + i];
        if (turn->lines[i].next + turn->each > turn->lines[i].count)
            process_fail("too few lines");
        connection->lines = &turn->lines[i];
        connection->lines_end = turn->lines[i].next + turn->each;
        send_next(connection);
    }
    while (load->answers < wanted) {
        if (bench_now_ns() > deadline)
            process_fail("%llu answers are missing after %d ms",
                         (unsigned long long)(wanted - load->answers), turn->wait_ms);
        load_poll(load, load->never_sleeps ? 0 : RETRY_MS);
    }
}
