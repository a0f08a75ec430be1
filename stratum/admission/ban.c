#include "stratum/admission/ban.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/pacing/backoff.h"
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/base/pacing/token_bucket.h"
#include "node/coin/pow/sha256.h"

#define SCORE_BAN        100.0
#define SCORE_FADES_A_MS (SCORE_BAN / BAN_SCORE_MS)
#define ENTRIES_MAX      16384u // without entries that have sessions
#define ROOM_MIN         1024u  // free entries that are worth a walk of the table
#define WALK_AGAIN_MS    1000
#define BACKOFF_FIRST_MS 3000
#define BACKOFF_MAX_MS   600000
#define USER_FORGET_MS   3600000

// State of one address or user name.
struct ban_entry {
    struct hash256 key; // must be first: the map reads it
    uint32_t sessions;
    unsigned further : 30; // channels beyond one for each session
    bool is_listed : 1;
    bool is_user : 1;
    struct token_bucket connections;
    double score;
    struct mono_time scored_at;
    struct mono_time banned_until;
    union {
        int64_t backoff_ms;    // of a user name
        uint64_t expelled_end; // of an address; see ban_expel
    };
};

struct ban_table {
    const struct stratum_config *config;
    struct map *entries;
    // All entries with a ban or without a session. Walks read only these, so the connected
    // addresses of a large site cost them nothing. A sweep drops others from the list.
    struct ban_entry **listed;
    size_t listed_count, listed_capacity;
    size_t connected_count;         // entries that have sessions
    struct mono_time banned_until;  // no ban lasts longer
    struct mono_time walk_again_at; // make_room does nothing until then
};

struct ban_table *ban_table_new(const struct env *env, const struct stratum_config *config)
{
    struct ban_table *table = memory_new(1, sizeof(*table));
    *table = (struct ban_table){.config = config, .entries = map_new_of_keyed(env)};
    return table;
}

void ban_table_free(struct ban_table *table)
{
    if (table == nullptr)
        return;
    map_free_with_values(table->entries);
    free(table->listed);
    free(table);
}

static struct hash256 address_key(const struct ip *address)
{
    struct ip host = ip_host(address);
    struct hash256 key = {{(uint8_t)host.family}};
    memcpy(key.bytes + 1, host.bytes, sizeof(host.bytes));
    return key;
}

bool ban_is_trusted(const struct ban_table *table, const struct ip *address)
{
    for (size_t i = 0; i < table->config->networks_trusted_count; i++) {
        const struct stratum_network *network = &table->config->networks_trusted[i];
        if (ip_is_in(address, &network->ip, network->prefix_bits))
            return true;
    }
    return ip_is_loopback(address);
}

static double score_at(const struct ban_entry *entry, struct mono_time now)
{
    double faded = (double)(now.ms - entry->scored_at.ms) * SCORE_FADES_A_MS;
    return entry->score > faded ? entry->score - faded : 0;
}

static struct token_limit connection_limit(const struct ban_table *table)
{
    const struct stratum_config *config = table->config;
    return (struct token_limit){.count = config->connections_per_second_address,
                                .per_ms = 1000,
                                .burst = 2.0 * config->sessions_per_address_max};
}

static bool is_forgettable(const struct ban_table *table, const struct ban_entry *entry,
                           struct mono_time now)
{
    struct token_limit limit = connection_limit(table);
    if (token_bucket_left(&entry->connections, &limit, now) < limit.burst)
        return false;
    return entry->is_user ? now.ms - entry->scored_at.ms > USER_FORGET_MS
                          : score_at(entry, now) <= 0;
}

static void list_entry(struct ban_table *table, struct ban_entry *entry)
{
    if (entry->is_listed)
        return;
    MEMORY_APPEND(table->listed, table->listed_count, table->listed_capacity, entry);
    entry->is_listed = true;
}

// Removes the entries that have decayed. With is_full, it removes all that have neither a ban nor a
// session.
static void sweep(struct ban_table *table, struct mono_time now, bool is_full)
{
    size_t kept = 0;
    for (size_t i = 0; i < table->listed_count; i++) {
        struct ban_entry *entry = table->listed[i];
        bool is_banned = entry->banned_until.ms > now.ms;
        if (!is_banned && entry->sessions > 0)
            entry->is_listed = false;
        else if (!is_banned && (is_full || is_forgettable(table, entry, now)))
            free(map_remove(table->entries, &entry->key));
        else
            table->listed[kept++] = entry;
    }
    table->listed_count = kept;
}

void ban_sweep(struct ban_table *table, struct mono_time now)
{
    sweep(table, now, false);
}

// A large site has more connected addresses than ENTRIES_MAX. The limit of sessions bounds those.
static size_t count_limited(const struct ban_table *table)
{
    return map_count(table->entries) - table->connected_count;
}

// The table is full, probably because one client uses many addresses: drop all entries without a
// ban or sessions. If that frees too few, the next attempt waits for WALK_AGAIN_MS, or each new
// address would cost another walk. Addresses that do not fit get no entry meanwhile.
static void make_room(struct ban_table *table, struct mono_time now)
{
    if (now.ms < table->walk_again_at.ms)
        return;
    ban_sweep(table, now);
    if (count_limited(table) >= ENTRIES_MAX)
        sweep(table, now, true);
    if (count_limited(table) + ROOM_MIN > ENTRIES_MAX)
        table->walk_again_at = mono_after(now, WALK_AGAIN_MS);
}

static struct ban_entry *entry_get(struct ban_table *table, const struct hash256 *key)
{
    struct ban_entry *entry = map_find(table->entries, key);
    if (entry == nullptr) {
        entry = memory_new(1, sizeof(*entry));
        entry->key = *key;
        map_set(table->entries, key, entry);
        list_entry(table, entry);
    }
    return entry;
}

// Returns nullptr if the table is full of bans and sessions.
static struct ban_entry *entry_for_score(struct ban_table *table, const struct hash256 *key,
                                         struct mono_time now)
{
    struct ban_entry *entry = map_find(table->entries, key);
    if (entry != nullptr)
        return entry;
    if (count_limited(table) >= ENTRIES_MAX) {
        make_room(table, now);
        if (count_limited(table) >= ENTRIES_MAX)
            return nullptr;
    }
    return entry_get(table, key);
}

bool ban_is_banned(const struct ban_table *table, const struct ip *address, struct mono_time now)
{
    struct hash256 key = address_key(address);
    const struct ban_entry *entry = map_find(table->entries, &key);
    return entry != nullptr && entry->banned_until.ms > now.ms;
}

bool ban_next(const struct ban_table *table, size_t *cursor, struct mono_time now,
              struct ip *address, struct mono_time *until)
{
    while (now.ms < table->banned_until.ms && *cursor < table->listed_count) {
        const struct ban_entry *entry = table->listed[(*cursor)++];
        if (entry->banned_until.ms > now.ms) { // never true for user names
            address->family = (enum ip_family)entry->key.bytes[0];
            memcpy(address->bytes, entry->key.bytes + 1, sizeof(address->bytes));
            *until = entry->banned_until;
            return true;
        }
    }
    return false;
}

uint32_t ban_count(const struct ban_table *table, struct mono_time now)
{
    size_t cursor = 0;
    struct ip address;
    struct mono_time until;
    uint32_t count = 0;
    while (ban_next(table, &cursor, now, &address, &until))
        count++;
    return count;
}

static void set_ban(struct ban_table *table, struct ban_entry *entry, struct mono_time until)
{
    entry->banned_until = until;
    list_entry(table, entry);
    if (until.ms > table->banned_until.ms)
        table->banned_until = until;
}

void ban_set(struct ban_table *table, const struct ip *address, struct mono_time until)
{
    struct hash256 key = address_key(address);
    set_ban(table, entry_get(table, &key), until);
}

bool ban_lift(struct ban_table *table, const struct ip *address, struct mono_time now)
{
    struct hash256 key = address_key(address);
    struct ban_entry *entry = map_find(table->entries, &key);
    if (entry == nullptr || entry->banned_until.ms <= now.ms)
        return false;
    entry->banned_until = now;
    entry->score = 0;
    return true;
}

static double points_of(enum ban_offence offence)
{
    switch (offence) {
    case BAN_SHARE_GOOD:
        return -2;
    case BAN_SHARE_INVALID:
        return 1;
    case BAN_SHARE_MALFORMED:
        return 2;
    case BAN_FLOOD:
        return 50;
    }
    return 0;
}

bool ban_add_offence(struct ban_table *table, const struct ip *address, enum ban_offence offence,
                     struct mono_time now)
{
    struct hash256 key = address_key(address);
    double points = points_of(offence);
    struct ban_entry *entry = points < 0 ? map_find(table->entries, &key) : nullptr;
    if (points > 0 && !ban_is_trusted(table, address))
        entry = entry_for_score(table, &key, now);
    if (entry == nullptr)
        return false;
    double score = score_at(entry, now) + points;
    entry->score = score > 0 ? score : 0;
    entry->scored_at = now;
    if (entry->score < SCORE_BAN)
        return false;
    entry->score = 0;
    struct mono_time until = {now.ms + table->config->ban_ms};
    if (until.ms > entry->banned_until.ms) // an operator's ban may last longer
        set_ban(table, entry, until);
    return true;
}

bool ban_take_connection(struct ban_table *table, const struct ip *address, struct mono_time now)
{
    struct hash256 key = address_key(address);
    if (ban_is_trusted(table, address))
        return true;
    struct ban_entry *entry = entry_for_score(table, &key, now);
    struct token_limit limit = connection_limit(table);
    return entry == nullptr || token_bucket_take(&entry->connections, &limit, 1, now);
}

void ban_session_joined(struct ban_table *table, const struct ip *address)
{
    struct hash256 key = address_key(address);
    if (entry_get(table, &key)->sessions++ == 0)
        table->connected_count++;
}

void ban_session_left(struct ban_table *table, const struct ip *address)
{
    struct hash256 key = address_key(address);
    struct ban_entry *entry = map_find(table->entries, &key);
    if (entry == nullptr || entry->sessions == 0 || --entry->sessions > 0)
        return;
    table->connected_count--;
    list_entry(table, entry);
}

void ban_count_further(struct ban_table *table, const struct ip *address, bool is_added)
{
    struct hash256 key = address_key(address);
    struct ban_entry *entry = entry_get(table, &key);
    if (is_added)
        entry->further++;
    else
        entry->further--;
}

uint32_t ban_expel(struct ban_table *table, const struct ip *address, uint64_t id_end)
{
    struct hash256 key = address_key(address);
    struct ban_entry *entry = map_find(table->entries, &key);
    if (entry == nullptr)
        return 0;
    entry->expelled_end = id_end;
    return entry->sessions;
}

bool ban_is_expelled(const struct ban_table *table, const struct ip *address, uint64_t id)
{
    struct hash256 key = address_key(address);
    const struct ban_entry *entry = map_find(table->entries, &key);
    return entry != nullptr && id < entry->expelled_end;
}

uint32_t ban_sessions(const struct ban_table *table, const struct ip *address)
{
    struct hash256 key = address_key(address);
    const struct ban_entry *entry = map_find(table->entries, &key);
    return entry != nullptr ? entry->sessions + (uint32_t)entry->further : 0;
}

int64_t ban_user_backoff_ms(struct ban_table *table, const char *user, struct mono_time now)
{
    struct hash256 key = sha256_tagged("shoal/refused-user", user, strlen(user));
    struct ban_entry *entry = entry_for_score(table, &key, now);
    if (entry == nullptr)
        return BACKOFF_MAX_MS;
    bool is_forgotten = now.ms - entry->scored_at.ms > USER_FORGET_MS;
    entry->is_user = true;
    entry->backoff_ms =
        backoff_next(is_forgotten ? 0 : entry->backoff_ms, BACKOFF_FIRST_MS, BACKOFF_MAX_MS);
    entry->scored_at = now;
    return entry->backoff_ms;
}
