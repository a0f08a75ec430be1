//   RECORD_BREAKDOWN   coin || block id -> breakdown_fields
#include "node/books/payments/breakdowns.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/ring.h"
#include "node/base/pacing/token_bucket.h"

#define RECENT_MAX      8
#define VERSION         1
#define KEY_SIZE        33
#define VALUE_SIZE_MAX  (256 + BREAKDOWN_SAVED_MAX * 96)
#define LINES_PER_TOKEN 1000.0

// A token is a few milliseconds of work.
static const struct token_limit visitors_limit = {.count = 5, .per_ms = 1000, .burst = 50};

struct breakdowns {
    struct breakdown items[RECENT_MAX];
    struct ring ring;
    struct token_bucket visitors;
};

struct breakdowns *breakdowns_new(void)
{
    return memory_new(1, sizeof(struct breakdowns));
}

void breakdowns_free(struct breakdowns *recent)
{
    for (size_t i = 0; recent != nullptr && i < RECENT_MAX; i++)
        breakdown_clear(&recent->items[i]);
    free(recent);
}

const struct breakdown *breakdowns_find(const struct breakdowns *recent, enum coin coin,
                                        const struct hash256 *share)
{
    for (size_t i = 0; i < recent->ring.count; i++) {
        if (recent->items[i].coin == coin && hash_equal(&recent->items[i].share, share))
            return &recent->items[i];
    }
    return nullptr;
}

const struct breakdown *breakdowns_add(struct breakdowns *recent, const struct breakdown *made)
{
    struct breakdown *slot = &recent->items[ring_push(&recent->ring, RECENT_MAX)];
    breakdown_clear(slot);
    *slot = *made;
    return slot;
}

bool breakdowns_admit_visitor(struct breakdowns *recent, struct mono_time now)
{
    return token_bucket_fill(&recent->visitors, &visitors_limit, now) >= 1;
}

void breakdowns_charge_visitor(struct breakdowns *recent, size_t lines_count)
{
    token_bucket_charge(&recent->visitors, &visitors_limit,
                        1 + (double)lines_count / LINES_PER_TOKEN);
}

static void line_fields(struct codec *codec, struct payout_line *line)
{
    codec_script(codec, "script", &line->script);
    codec_u256(codec, "work", &line->work);
    codec_u64(codec, "due", &line->due_sats);
    codec_u64(codec, "paid", &line->paid_sats);
    codec_double(codec, "chance", &line->chance);
    line->outcome = codec_enum(codec, "outcome", line->outcome, PAYOUT_OUTCOMES_COUNT);
}

static void breakdown_fields(struct codec *codec, struct breakdown *own)
{
    codec_version(codec, VERSION);
    codec_hash(codec, "share", &own->share);
    codec_script(codec, "finder", &own->finder);
    codec_i64(codec, "height", &own->height);
    codec_u64(codec, "value", &own->value_sats);
    codec_u32(codec, "links", &own->links_count);
    codec_u32(codec, "first_link", &own->first_link);
    codec_u32(codec, "last_link", &own->last_link);
    codec_u32(codec, "first_time", &own->first_time);
    codec_u32(codec, "last_time", &own->last_time);
    codec_u256(codec, "work", &own->work);
    codec_u32(codec, "scripts", &own->scripts_count);
    codec_u32(codec, "exact", &own->exact_count);
    codec_u32(codec, "drawn", &own->drawn_count);
    codec_count(codec, "lines", &own->lines_count, BREAKDOWN_SAVED_MAX);
    codec_require(codec, own->lines_count == 0 || !u256_is_zero(&own->work));
    if (codec_is_reading(codec))
        own->lines = memory_new(own->lines_count, sizeof(*own->lines));
    for (size_t i = 0; i < own->lines_count; i++)
        line_fields(codec, &own->lines[i]);
}

static struct bytes_view make_key(enum coin coin, const struct hash256 *block,
                                  uint8_t key[KEY_SIZE])
{
    key[0] = (uint8_t)coin;
    memcpy(key + 1, block->bytes, sizeof(block->bytes));
    return (struct bytes_view){key, KEY_SIZE};
}

void breakdowns_save(struct store *store, const struct hash256 *block, struct breakdown *own)
{
    uint8_t key[KEY_SIZE];
    struct buffer value = buffer_init(VALUE_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    breakdown_fields(&codec, own);
    record_put(store, RECORD_BREAKDOWN, make_key(own->coin, block, key), buffer_view(&value));
    buffer_clear(&value);
}

enum found breakdowns_read(struct store *store, enum coin coin, const struct hash256 *block,
                           struct breakdown *own)
{
    uint8_t key[KEY_SIZE];
    *own = (struct breakdown){.coin = coin};
    struct buffer value = buffer_init(VALUE_SIZE_MAX);
    enum found found = record_get(store, RECORD_BREAKDOWN, make_key(coin, block, key), &value);
    if (found == FOUND_YES) {
        struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
        breakdown_fields(&codec, own);
        found = found_if(codec_is_done(&codec));
    }
    if (found != FOUND_YES)
        breakdown_clear(own);
    buffer_clear(&value);
    return found;
}
