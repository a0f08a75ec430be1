#include "node/notify/state.h"
#include <stdio.h>
#include <string.h>
#include "node/io/pool/coins.h"

// The beginning of RECORD_NOTIFY_WATCH. It has a fixed size.
struct watch_head {
    struct hash256 pool_id;
    char chain[32];
};

static struct watch_head head_of(const struct pool *pool)
{
    struct watch_head head = {.pool_id = pool->id};
    snprintf(head.chain, sizeof(head.chain), "%s", pool->chain->name);
    return head;
}

// False if the store cannot be read.
static bool load_marks(struct detectors *detectors, const struct notify_options *options,
                       enum coin coin, struct now now)
{
    const struct chain_params *chain = pool_coins_chain(options->pool, coin);
    struct paid_marks *paid = detectors_marks(detectors, coin);
    struct paid_marks *found = detectors_finds(detectors, coin);
    if (chain != nullptr && (!paid_marks_load(paid, options->store, RECORD_NOTIFY_PAID, chain) ||
                             !paid_marks_load(found, options->store, RECORD_NOTIFY_FOUND, chain)))
        return false;
    // Without its marks, a repaired node cannot know which payments it has reported. This precedes
    // detectors_load, which would begin them with the height in its record.
    if (options->was_repaired && !paid->has_begun) {
        paid_marks_begin(paid, 0);
        paid_marks_note_restore(paid, now.wall);
    }
    return true;
}

static void load_watch(struct detectors *detectors, const struct pool *pool,
                       const struct buffer *record, bool is_restored, struct now now)
{
    struct watch_head saved, own = head_of(pool);
    if (record->size < sizeof(saved))
        return;
    memcpy(&saved, record->data, sizeof(saved));
    if (memcmp(saved.chain, own.chain, sizeof(own.chain)) != 0)
        return;
    detectors_load(detectors, record->data + sizeof(saved), record->size - sizeof(saved),
                   is_restored, now);
    if (!hash_equal(&saved.pool_id, &own.pool_id))
        detectors_change_pool(detectors, now);
}

// Reads RECORD_NOTIFY_STATE, or removes it once it is replaced. False if the store cannot be read.
static bool load_released(struct detectors *detectors, struct store *store, bool is_replaced,
                          bool is_restored, struct now now)
{
    struct buffer saved = buffer_init(NOTIFY_STATE_SIZE_MAX);
    enum found found = record_get(store, RECORD_NOTIFY_STATE, RECORD_NO_KEY, &saved);
    if (found == FOUND_YES && is_replaced)
        record_remove(store, RECORD_NOTIFY_STATE, RECORD_NO_KEY);
    else if (found == FOUND_YES)
        detectors_load(detectors, saved.data, saved.size, is_restored, now);
    buffer_clear(&saved);
    return found != FOUND_LATER;
}

bool notify_state_load(struct detectors *detectors, const struct notify_options *options,
                       bool is_restored, struct now now)
{
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        if (!load_marks(detectors, options, coin, now))
            return false;
    }
    struct buffer saved = buffer_init(NOTIFY_STATE_SIZE_MAX);
    enum found found = record_get(options->store, RECORD_NOTIFY_WATCH, RECORD_NO_KEY, &saved);
    if (found == FOUND_YES)
        load_watch(detectors, options->pool, &saved, is_restored, now);
    buffer_clear(&saved);
    return found != FOUND_LATER &&
           load_released(detectors, options->store, found == FOUND_YES, is_restored, now);
}

void notify_state_save(struct detectors *detectors, const struct notify_options *options)
{
    struct store *store = options->store;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        const struct chain_params *chain = pool_coins_chain(options->pool, coin);
        if (chain == nullptr)
            continue;
        paid_marks_save(detectors_marks(detectors, coin), store, RECORD_NOTIFY_PAID, chain);
        paid_marks_save(detectors_finds(detectors, coin), store, RECORD_NOTIFY_FOUND, chain);
    }
    const struct watch_head head = head_of(options->pool);
    struct buffer out = buffer_init(NOTIFY_STATE_SIZE_MAX);
    write_bytes(&out, &head, sizeof(head));
    if (detectors_save(detectors, &out))
        record_put(store, RECORD_NOTIFY_WATCH, RECORD_NO_KEY, buffer_view(&out));
    buffer_clear(&out);
}
