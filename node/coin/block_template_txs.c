#include "node/coin/block_template_txs.h"

#include <stdlib.h>
#include "node/base/limits.h"
#include "node/base/memory.h"
#include "node/coin/tx.h"

void template_txs_clear(struct template_txs *txs)
{
    free(txs->txs);
    free(txs->ids);
    free(txs->bytes);
    free(txs->has_fee);
    free(txs->parents);
    free(txs->parents_end);
    *txs = (struct template_txs){};
}

struct survey {
    uint64_t size; // of the kept transactions
    size_t count, parents_count;
    bool lacks_data, lacks_depends;
};

// Finds what to allocate. It takes one pass, because the text is larger than the processor's cache.
static struct survey survey_txs(struct json_value array, const bool *is_kept)
{
    struct survey survey = {};
    for (struct json_value tx = json_first(array); json_exists(tx); tx = json_next(tx)) {
        struct json_value data = json_get(tx, "data"), depends = json_get(tx, "depends");
        survey.lacks_data |= !json_is_text(data);
        survey.lacks_depends |= !json_is_array(depends);
        survey.parents_count += json_size(depends);
        if (is_kept == nullptr || *is_kept++) {
            survey.size += json_raw(data).size / 2;
            survey.count++;
        }
    }
    return survey;
}

uint64_t template_txs_size(struct json_value array)
{
    return survey_txs(array, nullptr).size;
}

// If the daemon sends an id, it must equal the computed one.
static bool id_is_right(struct json_value text, const struct hash256 *id)
{
    char display[2 * sizeof id->bytes + 1];
    if (!json_is_present(text))
        return true;
    return json_text_equals(text, hash_to_display(id, display));
}

// Reads entry i, whose bytes follow those of the one before.
static enum template_result read_data(struct json_value entry, size_t i, bool may_be_hogex,
                                      struct template_txs *out, const char **field)
{
    struct template_tx *tx = &out->txs[i];
    uint8_t *bytes = out->bytes + (i == 0 ? 0 : tx[-1].data - out->bytes + tx[-1].size);
    struct json_value data = json_get(entry, "data");
    struct text_span hex = json_raw(data);
    size_t size = hex.size / 2;
    *field = "transactions[].data";
    if (!json_to_hex(data, bytes, size))
        return TEMPLATE_MALFORMED;

    struct reader reader = reader_init(bytes, size);
    struct tx_summary summary;
    if (!tx_read(&reader, &summary) || !reader_is_done(&reader))
        return TEMPLATE_TX_BAD;
    if (summary.is_hogex && !may_be_hogex)
        return TEMPLATE_TX_BAD;
    *field = "transactions[].txid";
    if (!id_is_right(json_get(entry, "txid"), &summary.txid))
        return TEMPLATE_TX_BAD;
    *field = "transactions[].hash";
    if (!id_is_right(json_get(entry, "hash"), &summary.wtxid))
        return TEMPLATE_TX_BAD;

    tx->data = bytes;
    tx->size = (uint32_t)size;
    out->ids[i] = (struct template_tx_ids){summary.txid, summary.wtxid};
    tx->weight = (uint32_t)tx_weight(&summary);
    return TEMPLATE_OK;
}

// `depends` counts from 1 and may refer only to earlier transactions.
static bool read_parents(struct json_value depends, size_t index, uint32_t *parents)
{
    struct json_value parent = json_first(depends);
    for (; json_exists(parent); parent = json_next(parent)) {
        uint64_t position;
        if (!json_to_u64(parent, &position) || position < 1 || position > index)
            return false;
        *parents++ = (uint32_t)(position - 1);
    }
    return true;
}

// Absent means unknown, not zero (BIP 22); the limit could not be checked.
static bool read_sigops(struct json_value entry, struct template_tx *tx)
{
    uint64_t sigops;
    if (!json_to_u64(json_get(entry, "sigops"), &sigops) || sigops > UINT32_MAX)
        return false;
    tx->sigops = (uint32_t)sigops;
    return true;
}

static enum template_result read_all(struct json_value array, const bool *is_kept,
                                     const struct chain_params *params, struct template_txs *out,
                                     const char **field)
{
    uint32_t parents_used = 0;
    struct json_value entry = json_first(array);
    for (size_t i = 0; i < out->count; i++, entry = json_next(entry)) {
        while (is_kept != nullptr && !*is_kept++)
            entry = json_next(entry);
        struct template_tx *tx = &out->txs[i];
        enum template_result result = read_data(entry, i, params->has_mweb, out, field);
        if (result != TEMPLATE_OK)
            return result;
        struct json_value fee = json_get(entry, "fee");
        *field = "transactions[].fee";
        out->has_fee[i] = json_is_present(fee);
        if (out->has_fee[i] && !json_to_u64(fee, &tx->fee))
            return TEMPLATE_MALFORMED;
        if (params->has_sorted_txs)
            continue;
        *field = "transactions[].sigops";
        if (!read_sigops(entry, tx))
            return TEMPLATE_MALFORMED;
        struct json_value depends = json_get(entry, "depends");
        *field = "transactions[].depends";
        if (!read_parents(depends, i, out->parents + parents_used))
            return TEMPLATE_MALFORMED;
        parents_used += (uint32_t)json_size(depends);
        out->parents_end[i] = parents_used;
    }
    *field = "";
    return TEMPLATE_OK;
}

enum template_result template_txs_read(struct json_value array, const bool *is_kept,
                                       const struct chain_params *params, struct template_txs *out,
                                       const char **field)
{
    *out = (struct template_txs){};
    *field = "transactions";
    if (!json_is_array(array))
        return TEMPLATE_MALFORMED;
    const struct survey survey = survey_txs(array, is_kept);
    size_t count = survey.count;
    if (count > LIMIT_TEMPLATE_TXS || survey.size > LIMIT_RPC_REPLY_SIZE)
        return TEMPLATE_TOO_LARGE;
    *field = "transactions[].data";
    if (survey.lacks_data)
        return TEMPLATE_MALFORMED;
    *field = "transactions[].depends";
    if (!params->has_sorted_txs && survey.lacks_depends)
        return TEMPLATE_MALFORMED;
    out->txs = memory_new(count, sizeof *out->txs);
    out->ids = memory_new(count, sizeof *out->ids);
    out->bytes = memory_resize(nullptr, (size_t)survey.size, 1);
    out->has_fee = memory_new(count, sizeof *out->has_fee);
    out->parents =
        memory_new(params->has_sorted_txs ? 0 : survey.parents_count, sizeof *out->parents);
    out->parents_end = memory_new(count, sizeof *out->parents_end);
    out->count = count;
    enum template_result result = read_all(array, is_kept, params, out, field);
    if (result != TEMPLATE_OK)
        template_txs_clear(out);
    return result;
}

static uint32_t parents_begin(const struct template_txs *txs, size_t i)
{
    return i == 0 ? 0 : txs->parents_end[i - 1];
}

// Marks the last transaction and its ancestors. Parents come before children, so one pass from the
// end is enough.
static void mark_ancestors_of_last(const struct template_txs *txs, bool *is_marked)
{
    if (txs->count == 0)
        return;
    is_marked[txs->count - 1] = true;
    for (size_t i = txs->count; i-- > 0;) {
        for (uint32_t j = parents_begin(txs, i); is_marked[i] && j < txs->parents_end[i]; j++)
            is_marked[txs->parents[j]] = true;
    }
}

// Drops every transaction that spends an output of a dropped one, in one pass from the start.
static void drop_dependants(const struct template_txs *txs, bool *is_kept)
{
    for (size_t i = 0; i < txs->count; i++) {
        for (uint32_t j = parents_begin(txs, i); j < txs->parents_end[i]; j++)
            is_kept[i] = is_kept[i] && is_kept[txs->parents[j]];
    }
}

bool template_txs_trim(const struct template_txs *txs, const struct template_room *room,
                       bool *is_kept)
{
    uint64_t weight = 0;
    uint64_t sigops = 0;
    for (size_t i = 0; i < txs->count; i++) {
        weight += txs->txs[i].weight;
        sigops += txs->txs[i].sigops;
        is_kept[i] = false;
    }
    // For transactions not reached yet, is_kept means that they must stay.
    if (room->keeps_last)
        mark_ancestors_of_last(txs, is_kept);
    for (size_t i = txs->count; i-- > 0;) {
        const struct template_tx *tx = &txs->txs[i];
        bool is_over_weight = weight > room->weight;
        bool is_over_sigops = sigops > room->sigops;
        bool helps = is_over_weight || (is_over_sigops && tx->sigops > 0);
        if (is_kept[i] || !helps) {
            is_kept[i] = true;
            continue;
        }
        weight -= tx->weight;
        sigops -= tx->sigops;
    }
    if (weight > room->weight || sigops > room->sigops)
        return false;
    drop_dependants(txs, is_kept);
    return true;
}
