// Writes and reads the state of an upgrade. One function does both for each record, so the two
// sides cannot differ.
#include "node/mining/upgrade/state.h"

#include "node/base/memory.h"

#define CONNECTION "connection"

void upgrade_facts_record(struct codec *state, struct upgrade_facts *facts)
{
    struct codec record = codec_begin(state, "node", CODEC_NAMED);
    codec_mono(&record, "started.mono", &facts->started.mono);
    codec_wall(&record, "started.wall", &facts->started.wall);
    codec_i64(&record, "frozen_ns", &facts->frozen_ns);
    codec_hash(&record, "tip", &facts->tip);
    codec_u32(&record, "root", &facts->root);
    codec_bool(&record, "is_synced", &facts->is_synced);
    codec_bool(&record, "is_drained", &facts->is_drained);
    codec_bool(&record, "is_idle", &facts->is_idle);
    codec_text(&record, "version", facts->version, sizeof(facts->version));
    codec_u64(&record, "upstream.sent", &facts->upstream.sent);
    codec_u64(&record, "upstream.lost", &facts->upstream.lost);
    codec_u64(&record, "upstream.unanswered", &facts->upstream.unanswered);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct codec behind =
            codec_begin(&record, coin == COIN_AUX ? "aux_lag" : "lag", CODEC_NAMED);
        chain_behind_fields(&behind, &facts->behind[coin]);
        codec_end(&behind);
    }
    struct codec ages = codec_begin(&record, "tip_ages", CODEC_NAMED);
    tip_ages_fields(&ages, &facts->tip_ages);
    codec_end(&ages);
    struct codec doubt = codec_begin(&record, "doubt", CODEC_NAMED);
    line_doubt_fields(&doubt, &facts->doubt);
    codec_end(&doubt);
    codec_end(&record);
}

struct codec upgrade_stratum_record(struct codec *state)
{
    return codec_begin(state, "stratum", CODEC_NAMED);
}

static void connection_fields(struct codec *codec, struct miners_connection *connection)
{
    struct net_address *peer = &connection->peer;
    uint8_t ip[16];
    ip_to_v6(&peer->ip, ip);
    codec_u64(codec, "session", &connection->session);
    codec_u32(codec, "listener", &connection->listener);
    codec_bytes(codec, "peer.ip", ip, sizeof(ip));
    codec_u16(codec, "peer.port", &peer->port);
    codec_bool(codec, "peer.is_unix", &peer->is_unix);
    if (codec_is_reading(codec) && !peer->is_unix)
        peer->ip = ip_v6(ip);
}

static void append(struct upgrade_connections *connections,
                   const struct miners_connection *connection)
{
    MEMORY_APPEND(connections->items, connections->count, connections->capacity, *connection);
}

bool upgrade_connections_add(struct upgrade_connections *connections,
                             const struct miners_connection *connection)
{
    if (connections->count == UPGRADE_CONNECTIONS_MAX)
        return false;
    append(connections, connection);
    return true;
}

void upgrade_connection_records(struct codec *state, struct upgrade_connections *connections)
{
    struct codec record;
    if (!codec_is_reading(state)) {
        for (size_t i = 0; i < connections->count; i++) {
            record = codec_begin(state, CONNECTION, CODEC_NAMED);
            connection_fields(&record, &connections->items[i]);
            codec_end(&record);
        }
        return;
    }
    for (size_t cursor = 0; codec_next(state, CONNECTION, &cursor, &record);) {
        struct miners_connection connection = {.descriptor = -1};
        connection_fields(&record, &connection);
        append(connections, &connection);
    }
}

// A template that is nullptr is left out, and is read as nullptr.
static void template_field(struct codec *codec, const char *name,
                           struct block_template **block_template)
{
    if (!codec_is_reading(codec) && *block_template == nullptr)
        return;
    struct codec record = codec_begin(codec, name, CODEC_NAMED);
    if (codec_is_reading(codec))
        *block_template = block_template_restore(&record);
    else
        block_template_save(*block_template, &record);
    codec_end(&record);
}

void upgrade_work_fields(struct codec *codec, struct sharechain *chain, struct node_workbase *work)
{
    struct codec record = codec_begin(codec, "mint", CODEC_NAMED);
    if (codec_is_reading(codec))
        work->mint = sharechain_mint_restore(chain, &record);
    else
        mint_save(work->mint, &record);
    codec_end(&record);
    template_field(codec, "template", &work->block_template);
    template_field(codec, "aux_template", &work->aux_template);
}
