// The list can be four times as large as a block. To save time and memory, the choice relies on the
// daemon's ids and decodes one transaction at a time. template_txs_read checks the chosen ones.
#include "node/coin/block_template_sorted.h"

#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"
#include "node/base/limits.h"
#include "node/base/memory.h"

struct listed_tx {
    struct hash256 txid;
    uint64_t fee_sats;
    uint32_t size;
    uint32_t next_parent, parents_end; // range of choice.parents that is not known to be kept
    bool is_seen;
    struct listed_tx *child; // waits for the decision on this one
};

struct choice {
    size_t count;
    struct listed_tx *offers; // in the template's order
    struct listed_tx **order; // by txid, and later by fee rate
    uint32_t *parents;        // indices into `offers`
    bool *is_kept;
    uint64_t room;
    size_t kept_count;
};

static int by_txid(const void *a, const void *b)
{
    const struct listed_tx *first = *(struct listed_tx *const *)a,
                           *second = *(struct listed_tx *const *)b;
    return memcmp(first->txid.bytes, second->txid.bytes, sizeof first->txid.bytes);
}

static int by_fee_rate(const void *a, const void *b)
{
    const struct listed_tx *first = *(struct listed_tx *const *)a,
                           *second = *(struct listed_tx *const *)b;
    double lead = (double)first->fee_sats * second->size - (double)second->fee_sats * first->size;
    return lead > 0 ? -1 : lead < 0 ? 1 : by_txid(a, b);
}

static bool read_offer(struct json_value entry, struct listed_tx *offer)
{
    char display[2 * sizeof offer->txid.bytes + 1];
    struct text_span hex = json_raw(json_get(entry, "data"));
    offer->size = (uint32_t)(hex.size / 2);
    return offer->size > 0 && json_to_u64(json_get(entry, "fee"), &offer->fee_sats) &&
           json_to_text(json_get(entry, "hash"), display, sizeof display) &&
           hash_from_display(&offer->txid, display);
}

// Appends the offers that the inputs of this transaction spend to choice->parents.
static bool read_parents(struct choice *choice, struct reader tx, uint32_t *parents_count)
{
    struct listed_tx spent;
    const struct listed_tx *key = &spent;
    read_u32(&tx); // version
    for (uint64_t left = read_varint(&tx); left > 0; left--) {
        read_bytes(&tx, spent.txid.bytes, sizeof spent.txid.bytes);
        read_u32(&tx); // output
        read_view(&tx, (size_t)read_varint(&tx));
        read_u32(&tx); // sequence
        if (tx.failed)
            return false;
        struct listed_tx **parent =
            bsearch(&key, choice->order, choice->count, sizeof key, by_txid);
        if (parent != nullptr)
            choice->parents[(*parents_count)++] = (uint32_t)(*parent - choice->offers);
    }
    return true;
}

static bool read_offers(struct choice *choice, struct json_value array)
{
    size_t size = 0, size_max = 0, i = 0;
    for (struct json_value tx = json_first(array); json_exists(tx); tx = json_next(tx), i++) {
        struct listed_tx *offer = choice->order[i] = &choice->offers[i];
        if (!read_offer(tx, offer))
            return false;
        size += offer->size;
        size_max = offer->size > size_max ? offer->size : size_max;
    }
    qsort(choice->order, choice->count, sizeof(struct listed_tx *), by_txid);
    // Each input has a txid.
    choice->parents = memory_new(size / sizeof(struct hash256), sizeof *choice->parents);
    uint8_t *bytes = memory_new(size_max, 1);
    uint32_t parents_count = 0;
    bool is_read = true;
    struct listed_tx *offer = choice->offers;
    for (struct json_value tx = json_first(array); is_read && json_exists(tx); tx = json_next(tx)) {
        offer->next_parent = parents_count;
        is_read = json_to_hex(json_get(tx, "data"), bytes, offer->size) &&
                  read_parents(choice, reader_init(bytes, offer->size), &parents_count);
        offer++->parents_end = parents_count;
    }
    free(bytes);
    return is_read;
}

// Decides on the ancestors of an offer, and then on the offer. A chain can be as long as the list,
// so `child` replaces the stack of a recursion.
static void decide(struct choice *choice, struct listed_tx *offer)
{
    while (offer != nullptr) {
        offer->is_seen = true;
        if (offer->next_parent == offer->parents_end) {
            if (offer->size <= choice->room && choice->kept_count < LIMIT_TEMPLATE_TXS) {
                choice->is_kept[offer - choice->offers] = true;
                choice->room -= offer->size;
                choice->kept_count++;
            }
            offer = offer->child;
            continue;
        }
        uint32_t parent = choice->parents[offer->next_parent];
        if (choice->is_kept[parent]) {
            offer->next_parent++;
        } else if (choice->offers[parent].is_seen) {
            offer = offer->child; // dropped with its parent
        } else {
            choice->offers[parent].child = offer;
            offer = &choice->offers[parent];
        }
    }
}

bool template_sorted_choose(struct json_value array, uint64_t room, bool *is_kept,
                            uint64_t *dropped_sats)
{
    size_t count = json_size(array);
    struct choice choice = {.count = count,
                            .offers = memory_new(count, sizeof(struct listed_tx)),
                            .order = memory_new(count, sizeof(struct listed_tx *)),
                            .room = room};
    choice.is_kept = is_kept;
    bool is_read = read_offers(&choice, array);
    if (is_read)
        qsort(choice.order, count, sizeof(struct listed_tx *), by_fee_rate);
    for (size_t i = 0; is_read && i < count; i++) {
        if (!choice.order[i]->is_seen)
            decide(&choice, choice.order[i]);
    }
    for (size_t i = 0; is_read && i < count; i++)
        is_read = is_kept[i] || !ckd_add(dropped_sats, *dropped_sats, choice.offers[i].fee_sats);
    free(choice.offers);
    free(choice.order);
    free(choice.parents);
    return is_read;
}
