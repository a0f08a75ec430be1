#include "node/mining/swarm/bans.h"
#include <string.h>
#include "node/base/codec.h"
#include "sharechain/store/store.h"

#define VALUE_SIZE (8 + 1 + 16)

// Key prefixes of the two kinds; none is a prefix of another.
static const char *const names[] = {[BANS_NODES] = "ban", [BANS_MINERS] = "miner-ban"};

struct ban_key {
    uint8_t bytes[9 + 8 + 1];
    size_t size;
};

// One key per banned host: an IPv4 address, or an IPv6 /64. An address_group has only 7 bytes of
// the /64, so the last one is appended.
static struct ban_key make_key(enum bans_kind kind, const struct ip *address)
{
    struct ban_key key;
    struct buffer buffer;
    buffer_init_fixed(&buffer, key.bytes, sizeof(key.bytes));
    write_bytes(&buffer, names[kind], strlen(names[kind]));
    write_u64(&buffer, address_group_host(address).value);
    if (address->family == IP_V6)
        write_u8(&buffer, address->bytes[7]);
    key.size = buffer.size;
    return key;
}

static void ban_fields(struct codec *codec, struct ip *address, int64_t *until_s)
{
    codec_i64(codec, "until_s", until_s);
    address->family = codec_enum(codec, "family", address->family, IP_V6 + 1);
    codec_bytes(codec, "bytes", address->bytes, sizeof(address->bytes));
}

void bans_keep(struct store *store, enum bans_kind kind, const struct ip *address, int64_t until_s)
{
    uint8_t value[VALUE_SIZE];
    struct buffer buffer;
    struct ban_key key = make_key(kind, address);
    buffer_init_fixed(&buffer, value, sizeof(value));
    struct codec codec = codec_writer(CODEC_PACKED, &buffer);
    struct ip copy = *address;
    ban_fields(&codec, &copy, &until_s);
    store_put(store, STORE_META, key.bytes, key.size, value, sizeof(value));
}

void bans_forget(struct store *store, enum bans_kind kind, const struct ip *address)
{
    struct ban_key key = make_key(kind, address);
    store_remove(store, STORE_META, key.bytes, key.size);
}

struct bans_restore {
    enum bans_kind kind;
    struct network *network; // of nodes
    struct stratum *stratum; // of miners
    struct now now;
    size_t over_count; // expired bans to delete, as many as fit; the rest next time
    struct ip over[64];
};

static bool restore(void *context, const void *key, size_t key_size, const void *value,
                    size_t value_size)
{
    struct bans_restore *all = context;
    struct codec codec = codec_reader(CODEC_PACKED, value, value_size);
    int64_t until_s = 0;
    struct ip address = {0};
    size_t name_size = strlen(names[all->kind]);
    if (key_size < name_size || memcmp(key, names[all->kind], name_size) != 0)
        return false; // past the last ban
    ban_fields(&codec, &address, &until_s);
    if (!codec_is_done(&codec))
        return true;
    int64_t left_ms = until_s * 1000 - all->now.wall.ms;
    if (left_ms > 0 && all->kind == BANS_NODES)
        network_ban(all->network, &address, left_ms, all->now);
    else if (left_ms > 0)
        stratum_ban(all->stratum, &address, left_ms, all->now);
    else if (all->over_count < sizeof(all->over) / sizeof(all->over[0]))
        all->over[all->over_count++] = address;
    return true;
}

static void restore_all(struct store *store, struct bans_restore *all)
{
    store_each(store, STORE_META, names[all->kind], strlen(names[all->kind]), restore, all);
    for (size_t i = 0; i < all->over_count; i++)
        bans_forget(store, all->kind, &all->over[i]);
}

void bans_restore_nodes(struct store *store, struct network *network, struct now now)
{
    restore_all(store, &(struct bans_restore){.kind = BANS_NODES, .network = network, .now = now});
}

void bans_restore_miners(struct store *store, struct stratum *stratum, struct now now)
{
    restore_all(store, &(struct bans_restore){.kind = BANS_MINERS, .stratum = stratum, .now = now});
}
