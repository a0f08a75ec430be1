#include "tests/world/actors/pool_switch.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "testnet/miner/v1.h"
#include "tests/world/actors/v1_habits.h"
#include "tests/world/world.h"

#define AT_ONCE_MS 100 // a new connection without a pause

#define BITAXE_ATTEMPTS   3
#define BITAXE_CLOSED_MS  SECOND
#define BITAXE_REFUSED_MS (5 * SECOND) // after a connection that was not established
#define PROBE_EVERY_MS    MINUTE
#define PROBE_WAIT_MS     (5 * SECOND)
#define PROBE_READ_SIZE   1023

#define NERDQAXE_PAUSE_MS  (10 * SECOND)
#define NERDQAXE_BACKUP_MS (40 * SECOND) // 30 s, and up to 10 until its second task looks

#define CGMINER_LOGIN_MS    MINUTE
#define CGMINER_TERMINAL_MS (90 * SECOND)
#define CGMINER_RACE_MS     (3 * SECOND)

struct pool_switch {
    struct pool_switch_options options;
    const struct device_switching *habits;
    struct net_timer *dial_timer;
    struct net_timer *timer; // of the next probe, change of pool or time-out of the family
    struct net_connection *probe;
    bool is_away;
    struct mono_time backup_at; // it hashes there from then on

    bool is_established; // the connection for mining
    bool awaits_login;   // cgminer takes the next answer for that of its login
    bool is_trusted;     // the firmware believes that this connection works
    bool was_trusted;    // or that any earlier one did
    bool is_reconnecting;
    unsigned failures; // in a row
    struct mono_time lost_at;
};

static struct mono_time after(const struct pool_switch *pools, int64_t ms)
{
    return mono_after(net_loop_now(pools->options.loop).mono, ms);
}

static void leave(struct pool_switch *pools)
{
    if (!pools->is_away)
        pools->backup_at = after(pools, pools->habits->backup_start_s * SECOND);
    pools->is_away = pools->options.has_backup;
}

static bool is_bitaxe(const struct pool_switch *pools)
{
    return pools->habits->failover == FAILOVER_OLD_BITAXE ||
           pools->habits->failover == FAILOVER_BITAXE;
}

static void ignore_bytes(void *, struct net_connection *, const uint8_t *, size_t)
{
}

static void ignore_end(void *, struct net_connection *, const char *)
{
}

static void close_probe(struct pool_switch *pools)
{
    static const struct net_connection_events ignored = {.received = ignore_bytes,
                                                         .closed = ignore_end};
    if (pools->probe == nullptr)
        return;
    net_connection_hand_over(pools->probe, &ignored, nullptr);
    net_connection_close(pools->probe);
    pools->probe = nullptr;
}

// Up to 2.13, the close of the backup's connection counts as the first failure.
static void end_probe(struct pool_switch *pools, bool has_passed)
{
    close_probe(pools);
    net_timer_start(pools->timer, has_passed ? MONO_NEVER : after(pools, PROBE_EVERY_MS));
    if (!has_passed)
        return;
    pools->is_away = false;
    pools->failures = pools->habits->failover == FAILOVER_OLD_BITAXE;
    net_timer_start(pools->dial_timer, after(pools, BITAXE_CLOSED_MS));
}

static void on_probe_connected(void *context, struct net_connection *connection)
{
    struct pool_switch *pools = context;
    if (pools->options.is_v2)
        end_probe(pools, true);
    else
        net_connection_write(connection, pools->options.probe, strlen(pools->options.probe));
}

// It reads once, and the answer to mining.subscribe has these words, too.
static void on_probe_received(void *context, struct net_connection *, const uint8_t *data,
                              size_t size)
{
    static const char words[] = "mining.notify";
    end_probe(context, memmem(data, size < PROBE_READ_SIZE ? size : PROBE_READ_SIZE, words,
                              strlen(words)) != nullptr);
}

static void on_probe_closed(void *context, struct net_connection *, const char *)
{
    struct pool_switch *pools = context;
    pools->probe = nullptr;
    end_probe(pools, false);
}

static void begin_probe(struct pool_switch *pools)
{
    static const struct net_connection_events events = {
        .connected = on_probe_connected, .received = on_probe_received, .closed = on_probe_closed};
    const struct net_connect_options target = pools->options.target(pools->options.context);
    pools->probe = net_connect(pools->options.loop, &target, &events, pools);
    net_timer_start(pools->timer, after(pools, PROBE_WAIT_MS));
}

static void on_timer(void *context, struct now)
{
    struct pool_switch *pools = context;
    if (is_bitaxe(pools) && pools->probe == nullptr)
        begin_probe(pools);
    else if (is_bitaxe(pools))
        end_probe(pools, false);
    else if (pools->habits->failover == FAILOVER_NERDQAXE)
        leave(pools);
    else if (pools->is_trusted)
        pools->is_away = false;
    else
        pools->options.hang_up(pools->options.context, "no answer to the login");
}

// Without a backup pool, a Bitaxe from 2.14 on stops its chip until a probe passes.
static void on_dial_timer(void *context, struct now)
{
    struct pool_switch *pools = context;
    bool is_old = pools->habits->failover == FAILOVER_OLD_BITAXE;
    if (is_bitaxe(pools) && pools->failures >= BITAXE_ATTEMPTS &&
        (pools->options.has_backup || !is_old)) {
        leave(pools);
        net_timer_start(pools->timer, after(pools, is_old ? 10 * SECOND : PROBE_EVERY_MS));
        return;
    }
    pools->options.dial(pools->options.context);
}

struct pool_switch *pool_switch_new(const struct pool_switch_options *options)
{
    struct pool_switch *pools = memory_new(1, sizeof(*pools));
    pools->options = *options;
    pools->habits = &options->model->switching;
    assert_int_not_equal(pools->habits->failover, FAILOVER_NONE);
    pools->timer = net_timer_new(options->loop, on_timer, pools);
    pools->dial_timer = net_timer_new(options->loop, on_dial_timer, pools);
    net_timer_start(pools->dial_timer, after(pools, 0));
    if (pools->habits->failover == FAILOVER_NERDQAXE)
        net_timer_start(pools->timer, after(pools, NERDQAXE_BACKUP_MS));
    return pools;
}

void pool_switch_free(struct pool_switch *pools)
{
    if (pools == nullptr)
        return;
    close_probe(pools);
    net_timer_free(pools->timer);
    net_timer_free(pools->dial_timer);
    free(pools);
}

void pool_switch_note_connected(struct pool_switch *pools)
{
    pools->is_established = true;
    if (pools->habits->failover == FAILOVER_CGMINER && !pools->is_trusted)
        net_timer_start(pools->timer, after(pools, CGMINER_LOGIN_MS));
}

// It never compares ids. It returns at once if the node has not worked since its start.
static bool cgminer_read(struct pool_switch *pools, const char *line)
{
    unsigned long id = v1_answered_id(line);
    if (id == 0 || !pools->awaits_login) {
        pools->awaits_login |= id == V1_REQUEST_SUBSCRIBE;
        return true;
    }
    pools->awaits_login = false;
    if (strstr(line, "\"result\":true") == nullptr)
        return false;
    net_timer_start(
        pools->timer,
        after(pools, pools->was_trusted ? pools->options.model->habits.return_s * SECOND : 0));
    pools->is_trusted = pools->was_trusted = true;
    pools->is_reconnecting = false;
    return true;
}

bool pool_switch_note_line(struct pool_switch *pools, const char *line)
{
    if (pools->habits->failover == FAILOVER_CGMINER)
        return cgminer_read(pools, line);
    if (is_bitaxe(pools)) {
        unsigned long id = v1_answered_id(line);
        if (id >= V1_REQUEST_AUTHORIZE && id < V1_REQUEST_SUBMIT) // even a refusal
            pools->failures = 0;
        return true;
    }
    if (line[0] != '{')
        return false;
    pools->is_trusted = true;
    pools->is_away = false;
    net_timer_stop(pools->timer);
    return true;
}

void pool_switch_note_job(struct pool_switch *pools)
{
    if (pools->options.is_v2)
        pools->failures = 0;
}

// The first attempt after a login is made at once, and only its failure makes cgminer leave.
static int64_t cgminer_pause_ms(struct pool_switch *pools, bool was_asked_to_reconnect)
{
    const struct device_switching *habits = pools->habits;
    net_timer_stop(pools->timer);
    if (pools->is_trusted) {
        pools->is_reconnecting = was_asked_to_reconnect;
        pools->lost_at = after(pools, 0);
        pools->failures = 0;
        return AT_ONCE_MS;
    }
    leave(pools);
    bool waits_for_terminal = pools->is_reconnecting && habits->has_terminal;
    pools->is_reconnecting = false;
    if (waits_for_terminal)
        return CGMINER_TERMINAL_MS;
    if (pools->was_trusted && pools->failures++ < habits->racing_logins &&
        after(pools, 0).ms < pools->lost_at.ms + CGMINER_RACE_MS)
        return 0;
    return (pools->was_trusted ? habits->retry_s : habits->first_retry_s) * SECOND;
}

void pool_switch_note_closed(struct pool_switch *pools, bool was_asked_to_reconnect)
{
    int64_t pause_ms = NERDQAXE_PAUSE_MS; // It ignores client.reconnect.
    if (pools->habits->failover == FAILOVER_CGMINER) {
        pause_ms = cgminer_pause_ms(pools, was_asked_to_reconnect);
    } else if (is_bitaxe(pools)) {
        pools->failures += !was_asked_to_reconnect;
        pause_ms = pools->is_established ? BITAXE_CLOSED_MS : BITAXE_REFUSED_MS;
    } else if (pools->is_trusted) {
        net_timer_start(pools->timer, after(pools, NERDQAXE_BACKUP_MS));
    }
    pools->is_established = pools->awaits_login = pools->is_trusted = false;
    net_timer_start(pools->dial_timer, after(pools, pause_ms));
}

bool pool_switch_is_away(const struct pool_switch *pools)
{
    return pools->is_away;
}

bool pool_switch_is_at_backup(const struct pool_switch *pools)
{
    return pools->is_away && after(pools, 0).ms >= pools->backup_at.ms;
}
