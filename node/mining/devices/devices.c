#include "node/mining/devices/devices.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/pacing/backoff.h"
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/coin/script.h"
#include "node/io/http/client.h"
#include "node/io/net/interfaces.h"

#define INTERVAL_MS      60000 // between two attempts at a device
#define INTERVAL_MS_MAX  3600000
#define LOOK_PART        12 // the connections are listed this many times per interval
#define TIMEOUT_MS       2000
#define REPLY_SIZE_MAX   65536
#define GOOD_MS          600000 // figures stay valid for this long
#define REQUESTS_AT_ONCE 32
#define HTTP_PORT        80
#define CGMINER_PORT     4028

// Rounds after which a device that lacks a figure gets all requests again.
#define SEARCH_ROUNDS 10

// A round sends these requests in turn, until it has both power and temperature. Later rounds send
// only the requests that have returned a figure.
enum way { AXEOS, SUMMARY, STATS, NEW_STATS, TUNER_STATUS, TEMPS, WAYS_COUNT };
static const char *const cgminer_requests[WAYS_COUNT] = {
    [SUMMARY] = "{\"command\":\"summary\"}",                  // Whatsminer
    [STATS] = "{\"command\":\"stats\"}",                      // Avalon; temperature of Antminers
    [NEW_STATS] = "{\"command\":\"stats\",\"new_api\":true}", // Antminer L9 and L11
    [TUNER_STATUS] = "{\"command\":\"tunerstatus\"}",         // Braiins OS
    [TEMPS] = "{\"command\":\"temps\"}",
};

struct device_round {
    enum way way; // of the pending request
    bool is_search, has_answer;
    struct device_figures figures;
};

struct device {
    struct devices *devices;
    struct hash256 key; // of its worker
    char worker[LIMIT_WORKER_NAME + 1];
    struct net_address address;
    struct device_round round;
    unsigned rounds;
    unsigned useful_ways; // bit set of enum way: requests that returned a figure
    bool has_figures, is_locked;
    struct device_figures figures;
    struct mono_time read_at, next_at;
    int64_t wait_ms;
    uint64_t look;                  // the last devices.look that found its connection
    struct http_exchange *exchange; // the pending request is either this or `call`
    struct cgminer_call *call;
};

// A connection to the cgminer API, which outlives its device until it is closed.
struct cgminer_call {
    struct device *device; // nullptr: no longer wanted
    const char *request;
    struct net_connection *connection;
    struct net_timer *timer; // its time limit
    struct buffer reply;
};

// The connections that may be asked, with the keys of their workers.
struct device_candidate {
    struct net_address address;
    struct heat_reading worker;
};

struct device_candidates {
    const struct devices *devices;
    struct net_addresses own;
    struct device_candidate *items; // nullptr between two looks
    size_t count;
    struct stratum_walk walk;
};

struct devices {
    struct devices_options options;
    struct http_client *client;
    struct net_timer *timer;
    struct map *all; // key of a worker -> struct device
    uint64_t look;
    struct device_candidates candidates;
    size_t asked;                  // devices with a pending request
    struct mono_time locked_until; // see is_recent in struct locked_devices
};

static struct now now_of(const struct devices *devices)
{
    return net_loop_now(devices->options.loop);
}

bool devices_may_request(const struct devices_options *options,
                         const struct device_session *session)
{
    const struct ip *ip = &session->address->ip;
    // Behind loopback there are local proxies and tunnels, and the services of this machine.
    return !session->address->is_unix && !session->is_proxied && ip_is_home(ip) &&
           (!ip_is_loopback(ip) || options->has_loopback);
}

static bool is_complete(const struct device_figures *figures)
{
    return !isnan(figures->watts) && !isnan(figures->temperature_c);
}

static void end_round(struct device *device)
{
    const struct device_figures *found = &device->round.figures;
    struct mono_time now = now_of(device->devices).mono;
    int64_t interval_ms = device->devices->options.interval_ms;
    device->devices->asked--;
    // An answer without figures ends the old ones: a paused device reports no power.
    if (device->round.has_answer) {
        device->figures = *found;
        device->has_figures = !isnan(found->watts) || !isnan(found->temperature_c);
        device->read_at = now;
    }
    device->wait_ms = device->useful_ways != 0 || device->is_locked
                          ? interval_ms
                          : backoff_next(device->wait_ms, interval_ms, INTERVAL_MS_MAX);
    device->next_at = mono_after(now, device->wait_ms);
}

static void request_next(struct device *device, enum way first);

static void take_figure(struct device *device, double *figure, double value)
{
    if (!isnan(*figure) || isnan(value))
        return;
    *figure = value;
    device->useful_ways |= 1u << device->round.way;
}

// Ends a request. text: nullptr without an answer.
static void finish(struct device *device, const void *text, size_t size)
{
    struct device_round *round = &device->round;
    struct device_figures read;
    device->exchange = nullptr;
    device->call = nullptr;
    round->has_answer = round->has_answer || text != nullptr;
    if (text != nullptr && device_reply_read(text, size, &read)) {
        take_figure(device, &round->figures.watts, read.watts);
        take_figure(device, &round->figures.temperature_c, read.temperature_c);
        take_figure(device, &round->figures.hashrate, read.hashrate);
        if (!isnan(read.target_c))
            round->figures.target_c = read.target_c;
    }
    // Every firmware with the cgminer API answers "summary".
    if (is_complete(&round->figures) || (text == nullptr && round->way == SUMMARY))
        end_round(device);
    else
        request_next(device, round->way + 1);
}

// The web pages of most other devices also need a password, but their figures are at the other
// port. Only AxeOS answers with this single word.
static bool is_locked_axeos(const struct http_answer *answer)
{
    static const char word[] = "Unauthorized";
    return answer->result == HTTP_OK && answer->status == 401 &&
           answer->body->size == strlen(word) &&
           memcmp(answer->body->data, word, strlen(word)) == 0;
}

static void on_answered(void *context, const struct http_answer *answer)
{
    struct device *device = context;
    bool is_good = answer->result == HTTP_OK && answer->status == 200;
    if (answer->result == HTTP_OK)
        device->is_locked = is_locked_axeos(answer);
    if (device->is_locked)
        device->devices->locked_until = mono_after(now_of(device->devices).mono, GOOD_MS);
    finish(device, is_good ? answer->body->data : nullptr, is_good ? answer->body->size : 0);
}

static void on_connected(void *context, struct net_connection *connection)
{
    const struct cgminer_call *call = context;
    net_connection_write(connection, call->request, strlen(call->request));
}

// The answer ends with a zero byte or with the connection.
static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct cgminer_call *call = context;
    write_bytes(&call->reply, data, size);
    if (call->reply.failed || memchr(data, 0, size) != nullptr)
        net_connection_reset(connection);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct cgminer_call *call = context;
    bool is_whole = !call->reply.failed && call->reply.size > 0;
    if (call->device != nullptr)
        finish(call->device, is_whole ? call->reply.data : nullptr, call->reply.size);
    net_timer_free(call->timer);
    buffer_clear(&call->reply);
    free(call);
}

static const struct net_connection_events call_events = {
    .connected = on_connected,
    .received = on_received,
    .closed = on_closed,
};

static void address_text(const struct net_address *address, bool is_url, char out[64])
{
    char text[IP_TEXT_SIZE];
    ip_to_text(&address->ip, text);
    snprintf(out, 64, address->ip.family == IP_V4 || !is_url ? "%s" : "[%s]", text);
}

static void request_axeos(struct device *device)
{
    const struct devices *devices = device->devices;
    char address[64], url[128];
    address_text(&device->address, true, address);
    snprintf(url, sizeof(url), "http://%s:%u/api/system/info", address, devices->options.http_port);
    struct http_call request = {.url = url,
                                .party = NET_PARTY_OWN,
                                .timeout_ms = TIMEOUT_MS,
                                .connect_timeout_ms = TIMEOUT_MS,
                                .reply_size_max = REPLY_SIZE_MAX,
                                .answered = on_answered,
                                .context = device};
    device->exchange = http_client_start(devices->client, &request);
}

static void on_too_late(void *context, struct now)
{
    const struct cgminer_call *call = context;
    net_connection_reset(call->connection);
}

static void request_cgminer(struct device *device)
{
    const struct devices *devices = device->devices;
    struct net_loop *loop = devices->options.loop;
    char address[64];
    address_text(&device->address, false, address);
    struct net_connect_options options = {.host = address,
                                          .port = devices->options.cgminer_port,
                                          .party = NET_PARTY_OWN,
                                          .timeout_ms = TIMEOUT_MS};
    struct cgminer_call *call = memory_new(1, sizeof(*call));
    call->device = device;
    call->request = cgminer_requests[device->round.way];
    call->reply = buffer_init(REPLY_SIZE_MAX);
    call->timer = net_timer_new(loop, on_too_late, call);
    call->connection = net_connect(loop, &options, &call_events, call);
    net_timer_start(call->timer, mono_after(now_of(devices).mono, TIMEOUT_MS));
    device->call = call;
}

static void request_next(struct device *device, enum way first)
{
    struct device_round *round = &device->round;
    bool is_connected = device->look == device->devices->look;
    for (round->way = first; round->way < WAYS_COUNT && is_connected; round->way++) {
        if (!round->is_search && (device->useful_ways & 1u << round->way) == 0)
            continue;
        if (round->way == AXEOS)
            request_axeos(device);
        else
            request_cgminer(device);
        if (device->exchange != nullptr || device->call != nullptr)
            return;
    }
    end_round(device);
}

static void begin_round(struct device *device)
{
    bool lacks_figure =
        !device->has_figures || !is_complete(&device->figures) || !device->round.has_answer;
    // The target is a setting, so it outlasts an answer that lacks it.
    device->round =
        (struct device_round){.is_search = device->useful_ways == 0 ||
                                           (lacks_figure && device->rounds % SEARCH_ROUNDS == 0),
                              .figures = {NAN, NAN, NAN, device->figures.target_c}};
    device->rounds++;
    device->devices->asked++;
    request_next(device, AXEOS);
}

static void free_device(struct device *device)
{
    if (device->exchange != nullptr)
        http_exchange_cancel(device->exchange);
    if (device->call != nullptr) {
        device->call->device = nullptr;
        net_connection_reset(device->call->connection);
    }
    if (device->exchange != nullptr || device->call != nullptr)
        device->devices->asked--;
    free(device);
}

// A miner or proxy on this machine may connect from any of its addresses.
static bool is_own(const struct device_candidates *candidates, const struct ip *ip)
{
    for (size_t i = 0; i < candidates->own.count; i++) {
        if (ip_equal(&candidates->own.items[i], ip))
            return !ip_is_loopback(ip); // devices_may_request decides about loopback
    }
    return false;
}

static void see(void *visitor, const struct device_session *session)
{
    struct device_candidates *candidates = visitor;
    if (candidates->count == DEVICES_MAX ||
        !devices_may_request(&candidates->devices->options, session) ||
        is_own(candidates, &session->address->ip))
        return;
    struct device_candidate *added = &candidates->items[candidates->count++];
    added->address = *session->address;
    added->worker = (struct heat_reading){.key = worker_key(session->payout, session->worker),
                                          .address = session->address->ip,
                                          .temperature_c = NAN};
    (void)strncpy(added->worker.name, session->worker, LIMIT_WORKER_NAME);
    // A hot device has not left, even if keep_single drops its connection.
    heat_see(candidates->devices->options.heat, &added->worker, now_of(candidates->devices));
}

static int compare_addresses(const void *a, const void *b)
{
    const struct device_candidate *left = a, *right = b;
    return ip_compare(&left->address.ip, &right->address.ip);
}

static int compare_keys(const void *a, const void *b)
{
    const struct device_candidate *left = a, *right = b;
    return memcmp(&left->worker.key, &right->worker.key, sizeof(left->worker.key));
}

// Keeps only the candidates that are unique by `compare`. Several miners with one address are
// behind a router or proxy, and the figures of one device would not fit the hashrate of several
// with one name.
static void keep_single(struct device_candidates *candidates,
                        int (*compare)(const void *, const void *))
{
    struct device_candidate *items = candidates->items;
    size_t kept = 0;
    qsort(items, candidates->count, sizeof(*items), compare);
    for (size_t i = 0, next; i < candidates->count; i = next) {
        next = i + 1;
        while (next < candidates->count && compare(&items[i], &items[next]) == 0)
            next++;
        if (next == i + 1)
            items[kept++] = items[i];
    }
    candidates->count = kept;
}

static bool has_figures(const struct device *device, struct now now)
{
    return device->has_figures && now.mono.ms - device->read_at.ms <= GOOD_MS;
}

static void take_up(struct devices *devices, struct device_candidate *candidate)
{
    const struct hash256 *key = &candidate->worker.key;
    struct device *device = map_find(devices->all, key);
    if (device == nullptr || !ip_equal(&device->address.ip, &candidate->address.ip)) {
        if (device != nullptr)
            free_device(map_remove(devices->all, key));
        device = memory_new(1, sizeof(*device));
        *device = (struct device){.devices = devices,
                                  .key = *key,
                                  .address = candidate->address,
                                  .figures.target_c = NAN,
                                  .wait_ms = devices->options.interval_ms};
        memcpy(device->worker, candidate->worker.name, sizeof(device->worker));
        map_set(devices->all, &device->key, device);
    }
    device->look = devices->look;
    if (has_figures(device, now_of(devices)))
        candidate->worker.temperature_c = device->figures.temperature_c;
    candidate->worker.allowed_c = device->figures.target_c + HEAT_ABOVE_TARGET_C;
    heat_read(devices->options.heat, candidate->worker, now_of(devices));
}

static void clear_candidates(struct device_candidates *candidates)
{
    free(candidates->items);
    free(candidates->own.items);
    *candidates = (struct device_candidates){.items = nullptr};
}

// False if the look at the connections needs another turn.
static bool look_further(struct devices *devices)
{
    struct device_candidates *candidates = &devices->candidates;
    if (candidates->items == nullptr)
        *candidates = (struct device_candidates){
            devices, net_interfaces_addresses(devices->options.loop),
            .items = memory_new(DEVICES_MAX, sizeof(*candidates->items))};
    if (!devices->options.next_sessions(devices->options.context, &candidates->walk, see,
                                        candidates))
        return false;
    devices->look++;
    keep_single(candidates, compare_addresses);
    keep_single(candidates, compare_keys);
    for (size_t i = 0; i < candidates->count; i++)
        take_up(devices, &candidates->items[i]);
    clear_candidates(candidates);
    return true;
}

static void on_timer(void *context, struct now now)
{
    struct devices *devices = context;
    size_t cursor = 0;
    struct device *device;
    if (!look_further(devices)) {
        net_timer_start(devices->timer, now.mono);
        return;
    }
    while ((device = map_next(devices->all, &cursor)) != nullptr) {
        bool is_pending = device->exchange != nullptr || device->call != nullptr;
        if (device->look != devices->look)
            free_device(map_remove_current(devices->all, cursor));
        else if (!is_pending && devices->asked < REQUESTS_AT_ONCE &&
                 mono_is_due(device->next_at, now))
            begin_round(device);
    }
    net_timer_start(devices->timer, mono_after(now.mono, devices->options.interval_ms / LOOK_PART));
}

struct devices *devices_new(const struct devices_options *options)
{
    struct devices *devices = memory_new(1, sizeof(*devices));
    devices->options = *options;
    if (options->interval_ms == 0)
        devices->options.interval_ms = INTERVAL_MS;
    if (options->http_port == 0)
        devices->options.http_port = HTTP_PORT;
    if (options->cgminer_port == 0)
        devices->options.cgminer_port = CGMINER_PORT;
    devices->all = map_new(options->env);
    devices->client = http_client_new(options->loop);
    devices->timer = net_timer_new(options->loop, on_timer, devices);
    if (devices->client == nullptr) {
        devices_free(devices);
        return nullptr;
    }
    net_timer_start(devices->timer, now_of(devices).mono);
    return devices;
}

void devices_free(struct devices *devices)
{
    size_t cursor = 0;
    void *device;
    if (devices == nullptr)
        return;
    while ((device = map_next(devices->all, &cursor)) != nullptr)
        free_device(device);
    clear_candidates(&devices->candidates);
    map_free(devices->all);
    http_client_free(devices->client);
    net_timer_free(devices->timer);
    free(devices);
}

static const struct device *find(const struct devices *devices, const struct script *payout,
                                 const char *worker)
{
    if (devices == nullptr || map_count(devices->all) == 0)
        return nullptr;
    struct hash256 key = worker_key(payout, worker);
    const struct device *device = map_find(devices->all, &key);
    return device != nullptr && device->look == devices->look ? device : nullptr;
}

bool devices_is_hot(const struct devices *devices, const struct script *payout, const char *worker)
{
    struct hash256 key = worker_key(payout, worker);
    const struct hot_device *hot =
        devices ? map_find(devices->options.heat->devices, &key) : nullptr;
    return hot != nullptr && hot->exceeded_c > 0;
}

bool devices_find(const struct devices *devices, const struct script *payout, const char *worker,
                  struct now now, struct device_figures *figures)
{
    const struct device *device = find(devices, payout, worker);
    if (device == nullptr || !has_figures(device, now))
        return false;
    *figures = device->figures;
    return true;
}

struct locked_devices devices_locked(const struct devices *devices, struct now now)
{
    struct locked_devices locked = {.is_recent = !mono_is_due(devices->locked_until, now)};
    const struct device *device;
    for (size_t cursor = 0; locked.is_recent && (device = map_next(devices->all, &cursor));) {
        if (device->is_locked && (locked.count++ == 0 || strcmp(device->worker, locked.worker) < 0))
            locked.worker = device->worker;
    }
    return locked;
}

struct ip devices_address(const struct devices *devices, const struct script *payout,
                          const char *worker)
{
    const struct device *device = find(devices, payout, worker);
    return device == nullptr ? (struct ip){.family = IP_NONE} : device->address.ip;
}
