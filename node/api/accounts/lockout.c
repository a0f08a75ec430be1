#include "node/api/accounts/lockout.h"
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/routing/customer.h"
#include "node/base/pacing/backoff.h"
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"
#include "node/base/collections/ring.h"

#define NAMES_MAX       4096
#define FORGET_MS       ((int64_t)900 * 1000)
#define FORGET_LOCKS_MS ((int64_t)86400 * 1000)
#define KNOWN_MAX       256
#define SAVED_VERSION   2

struct wrong_attempts {
    unsigned wrong;
    struct mono_time last;  // last wrong attempt
    struct mono_time until; // end of the lock; in the past if not locked
};

struct address_record {
    uint8_t key[crypto_shorthash_BYTES];
    bool is_used;
    uint32_t locks;
    struct wrong_attempts record;
};

struct lockout {
    uint8_t key[crypto_shorthash_KEYBYTES];
    struct wrong_attempts names[NAMES_MAX];
    struct address_record addresses[LOCKOUT_ADDRESSES_MAX];
    // Hashes of names with the addresses from which they signed in.
    uint8_t known[KNOWN_MAX][crypto_shorthash_BYTES];
    struct ring known_ring; // always full; unused entries are zero
};

struct lockout *lockout_new(const struct env *env)
{
    struct lockout *lockout = memory_new(1, sizeof(*lockout));
    lockout->known_ring.count = KNOWN_MAX;
    env_random_bytes(env, lockout->key, sizeof(lockout->key));
    return lockout;
}

void lockout_free(struct lockout *lockout)
{
    free(lockout);
}

static size_t name_index(const struct lockout *lockout, const char *name)
{
    uint64_t hash;
    crypto_shorthash((uint8_t *)&hash, (const uint8_t *)name, strlen(name), lockout->key);
    return hash % NAMES_MAX;
}

// A proxy on this machine forwards all clients from these addresses, so they are never locked.
static bool is_everybodys(const char *address)
{
    return strcmp(address, "127.0.0.1") == 0 || strcmp(address, "::1") == 0;
}

// The index of the address; -1 if it is not in the table.
static ptrdiff_t address_find(const struct lockout *lockout, const char *address)
{
    uint8_t key[crypto_shorthash_BYTES];
    customer_key(lockout->key, address, key);
    for (ptrdiff_t i = 0; i < LOCKOUT_ADDRESSES_MAX; i++) {
        const struct address_record *record = &lockout->addresses[i];
        if (record->is_used && memcmp(record->key, key, sizeof(key)) == 0)
            return i;
    }
    return -1;
}

// Takes an entry for a new address: a free entry, or the one with the oldest wrong attempt.
static struct address_record *address_take(struct lockout *lockout, const char *address)
{
    struct address_record *oldest = &lockout->addresses[0];
    for (size_t i = 0; i < LOCKOUT_ADDRESSES_MAX && oldest->is_used; i++) {
        struct address_record *record = &lockout->addresses[i];
        if (!record->is_used || record->record.last.ms < oldest->record.last.ms)
            oldest = record;
    }
    *oldest = (struct address_record){.is_used = true};
    customer_key(lockout->key, address, oldest->key);
    return oldest;
}

static void known_key(const struct lockout *lockout, const char *name, const char *address,
                      uint8_t key[crypto_shorthash_BYTES])
{
    uint8_t both[2 * crypto_shorthash_BYTES];
    crypto_shorthash(both, (const uint8_t *)name, strlen(name), lockout->key);
    customer_key(lockout->key, address, both + crypto_shorthash_BYTES);
    crypto_shorthash(key, both, sizeof(both), lockout->key);
}

static bool is_known(const struct lockout *lockout, const uint8_t key[crypto_shorthash_BYTES])
{
    for (size_t i = 0; i < KNOWN_MAX; i++) {
        if (memcmp(lockout->known[i], key, crypto_shorthash_BYTES) == 0)
            return true;
    }
    return false;
}

static int64_t wait_s(const struct wrong_attempts *record, struct now now)
{
    int64_t left_ms = record->until.ms - now.mono.ms;
    return left_ms > 0 ? (left_ms + 999) / 1000 : 0;
}

int64_t lockout_wait_s(const struct lockout *lockout, const char *name, const char *address,
                       struct now now)
{
    int64_t of_name = 0, of_address = 0;
    ptrdiff_t i = address_find(lockout, address);
    uint8_t key[crypto_shorthash_BYTES];
    if (name != nullptr)
        known_key(lockout, name, address, key);
    if (name != nullptr && !is_known(lockout, key))
        of_name = wait_s(&lockout->names[name_index(lockout, name)], now);
    if (i >= 0)
        of_address = wait_s(&lockout->addresses[i].record, now);
    return of_name > of_address ? of_name : of_address;
}

static bool record_wrong(struct wrong_attempts *record, int64_t lock_s, struct now now)
{
    if (now.mono.ms - record->last.ms > FORGET_MS)
        record->wrong = 0;
    record->last = now.mono;
    record->wrong++;
    if (record->wrong < LOCKOUT_ATTEMPTS)
        return false;
    record->wrong = 0;
    record->until = mono_after(now.mono, lock_s * 1000);
    return true;
}

static bool address_wrong(struct lockout *lockout, const char *address, struct now now)
{
    ptrdiff_t i = address_find(lockout, address);
    struct address_record *record =
        i >= 0 ? &lockout->addresses[i] : address_take(lockout, address);
    if (now.mono.ms - record->record.last.ms > FORGET_LOCKS_MS)
        record->locks = 0;
    int64_t lock_s = backoff_after(record->locks + 1, LOCKOUT_ADDRESS_S, LOCKOUT_ADDRESS_MAX_S);
    bool is_locked = record_wrong(&record->record, lock_s, now);
    record->locks += is_locked ? 1 : 0;
    return is_locked;
}

bool lockout_wrong(struct lockout *lockout, const char *name, const char *address, struct now now)
{
    bool is_locked = !is_everybodys(address) && address_wrong(lockout, address, now);
    if (name != nullptr &&
        record_wrong(&lockout->names[name_index(lockout, name)], LOCKOUT_NAME_S, now))
        is_locked = true;
    return is_locked;
}

void lockout_right(struct lockout *lockout, const char *name, const char *address)
{
    uint8_t key[crypto_shorthash_BYTES];
    lockout->names[name_index(lockout, name)] = (struct wrong_attempts){};
    known_key(lockout, name, address, key);
    // Not for loopback: a known address bypasses the lock of the name, and loopback has no lock.
    if (is_everybodys(address) || is_known(lockout, key))
        return;
    memcpy(lockout->known[ring_push(&lockout->known_ring, KNOWN_MAX)], key, sizeof(key));
}

// Saved as wall-clock time, because the monotonic clock restarts with the machine.
static void time_field(struct codec *codec, const char *name, struct mono_time *time,
                       struct now now)
{
    struct wall_time wall = {now.wall.ms + (time->ms - now.mono.ms)};
    codec_wall(codec, name, &wall);
    time->ms = wall.ms - now.wall.ms + now.mono.ms;
}

// number: the index of the name plus 1. False at the end of the list, which is number 0.
static bool name_fields(struct codec *codec, uint16_t *number, struct mono_time *until,
                        struct now now)
{
    codec_u16(codec, "number", number);
    codec_require(codec, *number <= NAMES_MAX);
    if (*number == 0)
        return false;
    time_field(codec, "until", until, now);
    return codec_is_ok(codec);
}

// False at the end of the list, which is an address without locks.
static bool address_fields(struct codec *codec, struct address_record *record, struct now now)
{
    codec_u32(codec, "locks", &record->locks);
    if (record->locks == 0)
        return false;
    codec_bytes(codec, "key", record->key, sizeof(record->key));
    time_field(codec, "last", &record->record.last, now);
    time_field(codec, "until", &record->record.until, now);
    return codec_is_ok(codec);
}

static void known_fields(struct codec *codec, struct lockout *lockout)
{
    uint32_t oldest = (uint32_t)lockout->known_ring.first;
    codec_bytes(codec, "known", lockout->known, sizeof(lockout->known));
    codec_u32(codec, "oldest", &oldest);
    lockout->known_ring = (struct ring){oldest % KNOWN_MAX, KNOWN_MAX};
}

// Addresses stay in the table after their lock, because the next lock is longer.
static bool is_kept(const struct address_record *record, struct now now)
{
    return record->is_used && record->locks > 0 &&
           now.mono.ms - record->record.last.ms <= FORGET_LOCKS_MS;
}

void lockout_save(struct lockout *lockout, struct now now, struct buffer *out)
{
    struct codec codec = codec_writer(CODEC_PACKED, out);
    codec_version(&codec, SAVED_VERSION);
    codec_bytes(&codec, "key", lockout->key, sizeof(lockout->key));
    for (uint16_t number = 1; number <= NAMES_MAX; number++) {
        if (wait_s(&lockout->names[number - 1], now) > 0)
            name_fields(&codec, &number, &lockout->names[number - 1].until, now);
    }
    name_fields(&codec, &(uint16_t){}, &(struct mono_time){}, now);
    for (size_t i = 0; i < LOCKOUT_ADDRESSES_MAX; i++) {
        if (is_kept(&lockout->addresses[i], now))
            address_fields(&codec, &lockout->addresses[i], now);
    }
    address_fields(&codec, &(struct address_record){.locks = 0}, now);
    known_fields(&codec, lockout);
}

// After the clock was set back, a lock must not last longer than its full duration.
static void shorten(struct wrong_attempts *record, int64_t longest_s, struct now now)
{
    int64_t latest = now.mono.ms + longest_s * 1000;
    record->until.ms = record->until.ms < latest ? record->until.ms : latest;
    record->last.ms = record->last.ms < now.mono.ms ? record->last.ms : now.mono.ms;
}

bool lockout_load(struct lockout *lockout, const void *data, size_t size, struct now now)
{
    struct codec codec = codec_reader(CODEC_PACKED, data, size);
    struct lockout *loaded = memory_new(1, sizeof(*loaded));
    struct mono_time until = {};
    struct address_record record = {.is_used = true};
    codec_version(&codec, SAVED_VERSION);
    codec_bytes(&codec, "key", loaded->key, sizeof(loaded->key));
    for (uint16_t number = 0; name_fields(&codec, &number, &until, now);)
        loaded->names[number - 1].until = until;
    for (size_t i = 0; address_fields(&codec, &record, now); i++) {
        codec_require(&codec, i < LOCKOUT_ADDRESSES_MAX);
        if (codec_is_ok(&codec))
            loaded->addresses[i] = record;
    }
    known_fields(&codec, loaded);
    for (size_t i = 0; i < NAMES_MAX; i++)
        shorten(&loaded->names[i], LOCKOUT_NAME_S, now);
    for (size_t i = 0; i < LOCKOUT_ADDRESSES_MAX; i++)
        shorten(&loaded->addresses[i].record, LOCKOUT_ADDRESS_MAX_S, now);
    bool is_whole = codec_is_done(&codec);
    if (is_whole)
        *lockout = *loaded;
    free(loaded);
    return is_whole;
}
