//   RECORD_BARRED   coin -> its lasting bars
#include "node/mining/loans/borrower_bars.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/mining/swarm/swarm.h"
#include "sharechain/store/record.h"

#define VERSION      1
#define AUX_BAR_MS   (7 * INT64_C(86400000))
#define BURIED_DEPTH 6 // with this many levels above its height, a block no longer turns up

static void bar_fields(struct codec *codec, struct lasting_bar *bar)
{
    codec_hash(codec, "lender", &bar->lender.hash);
    codec_hash(codec, "block", &bar->block);
    codec_i64(codec, "height", &bar->height);
    codec_wall(codec, "since", &bar->since);
}

static void save(struct borrower_bars *bars)
{
    struct store *store = bars->blocks->core->store;
    const uint8_t key = (uint8_t)bars->blocks->coin;
    struct buffer value = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    codec_version(&codec, VERSION);
    for (size_t i = 0; i < bars->count; i++)
        bar_fields(&codec, &bars->items[i]);
    record_put(store, RECORD_BARRED, (struct bytes_view){&key, 1}, buffer_view(&value));
    store_flush(store);
    buffer_clear(&value);
}

static void load(struct borrower_bars *bars)
{
    const uint8_t key = (uint8_t)bars->blocks->coin;
    struct buffer value = buffer_init(SIZE_MAX);
    enum found found =
        record_get(bars->blocks->core->store, RECORD_BARRED, (struct bytes_view){&key, 1}, &value);
    bars->is_loaded = found != FOUND_LATER;
    if (found == FOUND_YES) {
        struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
        codec_version(&codec, VERSION);
        while (codec_is_ok(&codec) && bars->count < LOAN_BARRED_MAX) {
            bar_fields(&codec, &bars->items[bars->count]);
            bars->count += codec_is_ok(&codec) ? 1 : 0;
        }
    }
    buffer_clear(&value);
}

static void remove_at(struct borrower_bars *bars, size_t i)
{
    memmove(&bars->items[i], &bars->items[i + 1], (--bars->count - i) * sizeof(bars->items[0]));
}

void borrower_bars_add(struct borrower_bars *bars, struct lasting_bar bar)
{
    for (size_t i = 0; i < bars->count; i++) {
        if (hash_equal(&bars->items[i].lender.hash, &bar.lender.hash))
            return;
    }
    if (bars->count == LOAN_BARRED_MAX)
        remove_at(bars, 0);
    bars->items[bars->count++] = bar;
    save(bars);
}

// The age counts in both directions, so that a clock that was years ahead does not prolong the bar.
static int64_t aux_left_ms(const struct lasting_bar *bar, struct now now)
{
    return AUX_BAR_MS - llabs(now.wall.ms - bar->since.ms);
}

// The lender can supply the header of a spoiled block, so only a header on top of it is evidence.
static bool is_in_headers(const struct borrower_bars *bars, const struct lasting_bar *bar,
                          struct now now)
{
    const struct header_chain *headers = sharechain_headers(bars->blocks->core->sharechain);
    const struct header_node *best = header_chain_best(headers);
    if (levels_above(header_level(best), pace_level(best->pace, bar->height)) < BURIED_DEPTH)
        swarm_poll_headers(bars->swarm, now); // without a loan, the node may get no others
    return best->height > bar->height && header_chain_has(headers, &bar->block) &&
           header_chain_is_on_branch(headers, best, bar->height, &bar->block) == FOUND_YES;
}

static bool is_over(const struct borrower_bars *bars, const struct lasting_bar *bar,
                    const struct loan_trust *trust, struct now now)
{
    const struct node_blocks *blocks = bars->blocks;
    const struct ledger_block *block =
        ledger_find(blocks->books->ledger, blocks->coin, &bar->block);
    bool is_trusted = trust->trusts_all || loan_trust_names(trust, &bar->lender.hash);
    if (!config_borrows(blocks->core->config) || !is_trusted ||
        (block != nullptr && block_is_paying(block)))
        return true;
    return blocks->coin == COIN_AUX ? aux_left_ms(bar, now) <= 0 : is_in_headers(bars, bar, now);
}

void borrower_bars_review(struct borrower_bars *bars, struct loan_trust *trust, struct now now)
{
    enum coin coin = bars->blocks->coin;
    // In a live upgrade, the earlier process writes to the store until the books are opened.
    if (!bars->is_loaded && bars->blocks->books->ledger != nullptr)
        load(bars);
    for (size_t i = bars->count; i > 0; i--) {
        if (!is_over(bars, &bars->items[i - 1], trust, now))
            continue;
        remove_at(bars, i - 1);
        save(bars);
    }
    trust->barred_count[coin] = bars->count;
    for (size_t i = 0; i < bars->count; i++)
        trust->barred[coin][i] = bars->items[i].lender;
}

void borrower_bars_report(const struct borrower_bars *bars, struct borrow_status *status,
                          struct now now)
{
    status->is_bar_lasting = bars->count > 0;
    if (bars->count == 0)
        return;
    const struct lasting_bar *bar = &bars->items[bars->count - 1];
    status->barred = bar->lender.hash;
    status->has_spoiled_block = true;
    status->barred_until =
        bars->blocks->coin == COIN_AUX ? mono_after(now.mono, aux_left_ms(bar, now)) : MONO_NEVER;
}
