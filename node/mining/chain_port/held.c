// Links ahead of the clock. They are held, limited per source and in total, and added when their
// time has come.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/mining/chain_port/state.h"
#include "node/coin/pow/sha256.h"

static size_t cost_of(const struct held_link *held)
{
    return sizeof(*held) + held->share_size + held->body_size;
}

// Removes the link that *at points to from the list. The caller owns it then.
static struct held_link *take(struct chain_port *port, struct held_link **at)
{
    struct held_link *held = *at;
    *at = held->next;
    if (held->next == nullptr)
        port->held_last = at;
    port->held_count--;
    port->held_bytes -= cost_of(held);
    return held;
}

static size_t bytes_of_source(const struct chain_port *port, uint32_t source)
{
    size_t bytes = 0;
    for (const struct held_link *held = port->held_first; held != nullptr; held = held->next)
        bytes += held->source == source ? cost_of(held) : 0;
    return bytes;
}

static void drop_oldest_of(struct chain_port *port, uint32_t source)
{
    for (struct held_link **at = &port->held_first; *at != nullptr; at = &(*at)->next) {
        if ((*at)->source != source)
            continue;
        free(take(port, at));
        return;
    }
}

static uint32_t dearest_source(const struct chain_port *port)
{
    uint32_t dearest = 0;
    size_t most = 0;
    for (const struct held_link *held = port->held_first; held != nullptr; held = held->next) {
        size_t bytes = bytes_of_source(port, held->source);
        if (bytes > most) {
            most = bytes;
            dearest = held->source;
        }
    }
    return dearest;
}

static bool is_held(const struct chain_port *port, const struct hash256 *object)
{
    for (const struct held_link *held = port->held_first; held != nullptr; held = held->next) {
        if (hash_equal(&held->object, object))
            return true;
    }
    return false;
}

bool port_holds(const struct chain_port *port, const struct hash256 *id)
{
    for (const struct held_link *held = port->held_first; held != nullptr; held = held->next) {
        struct hash256 held_id = header_id(held->bytes + share_header_at(port->pool));
        if (hash_equal(&held_id, id))
            return true;
    }
    return false;
}

// When the clock will reach this second, if it is not set in the meantime.
static struct mono_time when(int64_t seconds, struct now now)
{
    return (struct mono_time){now.mono.ms + seconds * 1000 - now.wall.ms};
}

void port_hold(struct chain_port *port, const struct share_arrival *arrival, struct now now)
{
    struct hash256 object = sha256_once(arrival->bytes, arrival->size);
    if (is_held(port, &object))
        return;
    uint32_t time = arrival->share->info.time;
    bool has_body = arrival->body != nullptr && arrival->body_size <= CHAIN_PORT_HELD_BODY;
    size_t body_size = has_body ? arrival->body_size : 0;
    struct held_link *held = memory_new(1, sizeof(*held) + arrival->size + body_size);
    *held = (struct held_link){
        .object = object,
        .pow = *arrival->pow,
        .source = arrival->source,
        .time = time,
        .due = when((int64_t)time - CHAIN_PORT_AHEAD_S, now),
        .is_sync = arrival->is_sync,
        .share_size = arrival->size,
        .body_size = body_size,
    };
    memcpy(held->bytes, arrival->bytes, arrival->size);
    if (body_size > 0)
        memcpy(held->bytes + arrival->size, arrival->body, body_size);
    *port->held_last = held;
    port->held_last = &held->next;
    port->held_count++;
    port->held_bytes += cost_of(held);
    while (bytes_of_source(port, arrival->source) > CHAIN_PORT_HELD_SOURCE)
        drop_oldest_of(port, arrival->source);
    while (port->held_bytes > CHAIN_PORT_HELD_BYTES)
        drop_oldest_of(port, dearest_source(port));
}

void port_drop_held(struct chain_port *port)
{
    while (port->held_first != nullptr)
        free(take(port, &port->held_first));
}

void port_drop_held_of(struct chain_port *port, uint32_t source)
{
    struct held_link **at = &port->held_first;
    while (*at != nullptr) {
        if ((*at)->source == source)
            free(take(port, at));
        else
            at = &(*at)->next;
    }
}

void port_release_held(struct chain_port *port, struct now now)
{
    struct held_link **at = &port->held_first;
    while (*at != nullptr) {
        int64_t from = (int64_t)(*at)->time - CHAIN_PORT_AHEAD_S;
        (*at)->due = when(from, now); // the clock may have been set
        if (wall_seconds(now.wall) < from) {
            at = &(*at)->next;
            continue;
        }
        struct held_link *held = take(port, at);
        const struct share_arrival arrival = {
            .source = held->source,
            .bytes = held->bytes,
            .size = held->share_size,
            .body = held->body_size == 0 ? nullptr : held->bytes + held->share_size,
            .body_size = held->body_size,
            .is_sync = held->is_sync,
            .pow = &held->pow,
        };
        sharechain_add_share(port->chain, &arrival);
        free(held);
    }
}

struct mono_time port_held_deadline(const struct chain_port *port)
{
    struct mono_time next = MONO_NEVER;
    for (const struct held_link *held = port->held_first; held != nullptr; held = held->next)
        next = mono_min(next, held->due);
    return next;
}
