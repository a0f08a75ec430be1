#include "node/mining/swarm/bans.h"
#include <stdlib.h>
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"

#define VALUE_SIZE (8 + 1 + 16)

static const enum record_kind records[] = {[BANS_NODES] = RECORD_PEER_BAN,
                                           [BANS_MINERS] = RECORD_MINER_BAN};

struct ban_key {
    uint8_t bytes[8 + 1];
    size_t size;
};

// One key per banned host: an IPv4 address, or an IPv6 /64. An address_group has only 7 bytes of
// the /64, so the last one is appended.
static struct ban_key make_key(const struct ip *address)
{
    struct ban_key key;
    struct buffer buffer = buffer_init_fixed(key.bytes, sizeof(key.bytes));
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
    struct ban_key key = make_key(address);
    struct buffer buffer = buffer_init_fixed(value, sizeof(value));
    struct codec codec = codec_writer(CODEC_PACKED, &buffer);
    struct ip copy = *address;
    ban_fields(&codec, &copy, &until_s);
    record_put(store, records[kind], (struct bytes_view){key.bytes, key.size},
               (struct bytes_view){value, sizeof(value)});
}

void bans_forget(struct store *store, enum bans_kind kind, const struct ip *address)
{
    struct ban_key key = make_key(address);
    record_remove(store, records[kind], (struct bytes_view){key.bytes, key.size});
}

static bool load_ban(void *context, struct bytes_view, struct bytes_view value)
{
    struct ban_list *list = context;
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    struct stored_ban ban = {.until_s = 0};
    ban_fields(&codec, &ban.address, &ban.until_s);
    if (!codec_is_done(&codec))
        return true;
    MEMORY_APPEND(list->items, list->count, list->capacity, ban);
    return true;
}

bool bans_load(struct store *store, enum bans_kind kind, struct ban_list *list)
{
    const struct record_walk walk = {.kind = records[kind], .visitor = load_ban, .context = list};
    if (record_each(store, &walk) != FOUND_LATER)
        return true;
    ban_list_clear(list);
    return false;
}

void ban_list_clear(struct ban_list *list)
{
    free(list->items);
    *list = (struct ban_list){.items = nullptr};
}

static int64_t left_ms(const struct stored_ban *ban, struct wall_time time)
{
    return ban->until_s * 1000 - time.ms;
}

void bans_apply_to_nodes(const struct ban_list *list, struct network *network, struct now now)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct stored_ban *ban = &list->items[i];
        if (left_ms(ban, now.wall) > 0)
            network_ban(network, &ban->address, left_ms(ban, now.wall), now);
    }
}

void bans_apply_to_miners(const struct ban_list *list, struct stratum *stratum, struct now now)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct stored_ban *ban = &list->items[i];
        if (left_ms(ban, now.wall) > 0)
            stratum_ban(stratum, &ban->address, left_ms(ban, now.wall), now);
    }
}

static bool remove_ended(struct store *store, enum bans_kind kind, struct wall_time time)
{
    struct ban_list list = {.items = nullptr};
    if (!bans_load(store, kind, &list))
        return false;
    for (size_t i = 0; i < list.count; i++) {
        if (left_ms(&list.items[i], time) <= 0)
            bans_forget(store, kind, &list.items[i].address);
    }
    ban_list_clear(&list);
    return true;
}

bool bans_remove_ended(struct store *store, struct wall_time time)
{
    return remove_ended(store, BANS_NODES, time) && remove_ended(store, BANS_MINERS, time);
}
