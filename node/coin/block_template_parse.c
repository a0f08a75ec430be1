#include "node/coin/block_template_parse.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/tx.h"
#include "node/base/limits.h"
#include "node/coin/pow/target.h"

void template_txs_clear(struct template_txs *txs)
{
    free(txs->txs);
    free(txs->bytes);
    free(txs->has_fee);
    free(txs->parents);
    free(txs->parents_end);
    *txs = (struct template_txs){0};
}

// Memory needed for the transactions.
struct totals {
    size_t bytes;
    size_t parents;
};

static enum template_result measure(struct json_value array, struct totals *totals,
                                    const char **field)
{
    *totals = (struct totals){0};
    struct json_value tx = json_first(array);
    for (; json_exists(tx); tx = json_next(tx)) {
        struct json_value data = json_get(tx, "data");
        struct json_value depends = json_get(tx, "depends");
        *field = "transactions[].data";
        if (!json_is_text(data))
            return TEMPLATE_MALFORMED;
        *field = "transactions[].depends";
        if (!json_is_array(depends))
            return TEMPLATE_MALFORMED;
        const char *hex;
        size_t hex_size;
        json_raw(data, &hex, &hex_size);
        totals->bytes += hex_size / 2;
        totals->parents += json_size(depends);
    }
    *field = "transactions";
    return totals->bytes > LIMIT_RPC_REPLY_SIZE ? TEMPLATE_TOO_LARGE : TEMPLATE_OK;
}

// If the daemon sends an id, it must equal the computed one.
static bool id_is_right(struct json_value text, const struct hash256 *id)
{
    char display[2 * sizeof id->bytes + 1];
    if (!json_is_present(text))
        return true;
    hash_to_display(id, display);
    return json_text_equals(text, display);
}

static enum template_result read_data(struct json_value entry, uint8_t *bytes, bool may_be_hogex,
                                      struct template_tx *tx, const char **field)
{
    struct json_value data = json_get(entry, "data");
    const char *hex;
    size_t hex_size;
    json_raw(data, &hex, &hex_size);
    size_t size = hex_size / 2;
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
    tx->txid = summary.txid;
    tx->wtxid = summary.wtxid;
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

static enum template_result read_counts(struct json_value entry, struct template_tx *tx,
                                        bool *has_fee, const char **field)
{
    struct json_value fee = json_get(entry, "fee");
    uint64_t sigops;
    *field = "transactions[].fee";
    *has_fee = json_is_present(fee);
    if (*has_fee && !json_to_u64(fee, &tx->fee))
        return TEMPLATE_MALFORMED;
    // Absent means unknown, not zero (BIP 22); the limit could not be checked.
    *field = "transactions[].sigops";
    if (!json_to_u64(json_get(entry, "sigops"), &sigops) || sigops > UINT32_MAX)
        return TEMPLATE_MALFORMED;
    tx->sigops = (uint32_t)sigops;
    return TEMPLATE_OK;
}

static enum template_result read_all(struct json_value array, bool may_have_hogex,
                                     struct template_txs *out, const char **field)
{
    size_t bytes_used = 0;
    uint32_t parents_used = 0;
    struct json_value entry = json_first(array);
    for (size_t i = 0; i < out->count; i++, entry = json_next(entry)) {
        struct template_tx *tx = &out->txs[i];
        enum template_result result =
            read_data(entry, out->bytes + bytes_used, may_have_hogex, tx, field);
        if (result != TEMPLATE_OK)
            return result;
        bytes_used += tx->size;
        result = read_counts(entry, tx, &out->has_fee[i], field);
        if (result != TEMPLATE_OK)
            return result;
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

enum template_result template_txs_read(struct json_value array, bool may_have_hogex,
                                       struct template_txs *out, const char **field)
{
    *out = (struct template_txs){0};
    *field = "transactions";
    size_t count = json_size(array);
    if (!json_is_array(array))
        return TEMPLATE_MALFORMED;
    if (count > LIMIT_TEMPLATE_TXS)
        return TEMPLATE_TOO_LARGE;
    struct totals totals;
    enum template_result result = measure(array, &totals, field);
    if (result != TEMPLATE_OK)
        return result;
    out->txs = memory_new(count, sizeof *out->txs);
    out->bytes = memory_resize(NULL, totals.bytes, 1);
    out->has_fee = memory_new(count, sizeof *out->has_fee);
    out->parents = memory_new(totals.parents, sizeof *out->parents);
    out->parents_end = memory_new(count, sizeof *out->parents_end);
    out->count = count;
    result = read_all(array, may_have_hogex, out, field);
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

#define WEIGHT_LIMIT_DEFAULT 4000000u // BIP 141, for daemons that send no limit
#define SIGOP_LIMIT_DEFAULT  80000u
#define COINBASE_VALUE_MAX   ((uint64_t)1 << 53) // protocol section 5
#define COMMITMENT_HEAD_SIZE 6
#define COMMITMENT_SIZE      (COMMITMENT_HEAD_SIZE + 32)

static struct json_value get(struct template_parse *parse, const char *field)
{
    parse->field = field;
    return json_get(parse->source, field);
}

static bool get_u32(struct template_parse *parse, const char *field, uint32_t *out)
{
    uint64_t value;
    if (!json_to_u64(get(parse, field), &value) || value > UINT32_MAX)
        return false;
    *out = (uint32_t)value;
    return true;
}

// The name of a rule without the "!" that some begin with.
struct rule {
    const char *name;
    size_t size;
    bool is_required; // "!": a miner must support the rule to build a valid block
};

static struct rule rule_of(struct json_value value)
{
    struct rule rule = {0};
    json_raw(value, &rule.name, &rule.size);
    rule.is_required = rule.size > 0 && rule.name[0] == '!';
    rule.name += rule.is_required;
    rule.size -= rule.is_required;
    return rule;
}

static bool rule_is(const struct rule *rule, const char *name)
{
    return rule->size == strlen(name) && memcmp(rule->name, name, rule->size) == 0;
}

static bool rule_is_known(const struct rule *rule)
{
    static const char *const known[] = {"csv",  "segwit",    "taproot",
                                        "mweb", "testdummy", "consensuscleanup"};
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        if (rule_is(rule, known[i]))
            return true;
    }
    return false;
}

static bool is_unknown(const struct rule *rule)
{
    return rule->is_required && !rule_is_known(rule);
}

void block_template_unknown_rule(struct json_value result, char name[TEMPLATE_RULE_SIZE])
{
    struct json_value value = json_first(json_get(result, "rules"));
    name[0] = '\0';
    for (; json_exists(value) && name[0] == '\0'; value = json_next(value)) {
        struct rule rule = rule_of(value);
        if (is_unknown(&rule))
            snprintf(name, TEMPLATE_RULE_SIZE, "%.*s", (int)rule.size, rule.name);
    }
}

static enum template_result read_rules(struct template_parse *parse)
{
    struct json_value rules = get(parse, "rules");
    // Daemons without a list of rules have had segwit active for years; default_witness_commitment
    // shows it.
    parse->has_segwit = !json_is_present(rules);
    if (!json_is_present(rules))
        return TEMPLATE_OK;
    if (!json_is_array(rules))
        return TEMPLATE_MALFORMED;
    struct json_value value = json_first(rules);
    for (; json_exists(value); value = json_next(value)) {
        struct rule rule = rule_of(value);
        if (!json_is_text(value))
            return TEMPLATE_MALFORMED;
        if (is_unknown(&rule))
            return TEMPLATE_RULES_UNKNOWN;
        parse->has_segwit = parse->has_segwit || rule_is(&rule, "segwit");
        parse->has_mweb = parse->has_mweb || rule_is(&rule, "mweb");
    }
    return TEMPLATE_OK;
}

static bool read_version(struct template_parse *parse)
{
    int64_t version;
    // Some daemons write an int32, others a uint32.
    if (!json_to_i64(get(parse, "version"), &version) || version < INT32_MIN ||
        version > UINT32_MAX)
        return false;
    parse->made->version = (uint32_t)version;
    return true;
}

static bool read_prev(struct template_parse *parse)
{
    char display[2 * sizeof parse->made->prev.bytes + 1];
    return json_to_text(get(parse, "previousblockhash"), display, sizeof display) &&
           hash_from_display(&parse->made->prev, display);
}

static bool read_bits(struct template_parse *parse)
{
    uint8_t bytes[4];
    struct u256 target;
    if (!json_to_hex(get(parse, "bits"), bytes, sizeof bytes))
        return false;
    struct reader reader = reader_init(bytes, sizeof bytes);
    parse->made->bits = read_u32_be(&reader);
    return target_expand(parse->made->bits, &target);
}

static bool read_times(struct template_parse *parse)
{
    struct block_template *made = parse->made;
    if (!get_u32(parse, "curtime", &made->time))
        return false;
    // Optional in BIP 23; curtime is a valid time, so it can be used instead.
    made->min_time = made->time;
    made->has_min_time = json_is_present(get(parse, "mintime"));
    if (!made->has_min_time)
        return true;
    return get_u32(parse, "mintime", &made->min_time) && made->min_time <= made->time;
}

static bool read_height(struct template_parse *parse)
{
    uint32_t height;
    if (!get_u32(parse, "height", &height) || height == 0)
        return false;
    parse->made->height = height;
    return true;
}

static enum template_result read_value(struct template_parse *parse)
{
    struct block_template *made = parse->made;
    if (!json_to_u64(get(parse, "coinbasevalue"), &made->coinbase_value) ||
        made->coinbase_value > COINBASE_VALUE_MAX)
        return TEMPLATE_MALFORMED;
    if (made->coinbase_value < chain_subsidy(parse->params, made->height))
        return TEMPLATE_COINBASE_LOW;
    return TEMPLATE_OK;
}

// The script `6a24aa21a9ed` and the commitment (BIP 141, 145); btcd omits the script.
static bool read_commitment(struct template_parse *parse)
{
    static const uint8_t head[COMMITMENT_HEAD_SIZE] = {0x6a, 0x24, 0xaa, 0x21, 0xa9, 0xed};
    uint8_t script[COMMITMENT_SIZE];
    struct json_value text = get(parse, "default_witness_commitment");
    parse->has_commitment = json_is_present(text);
    if (!parse->has_commitment)
        return true;
    if (json_to_hex(text, parse->commitment.bytes, sizeof parse->commitment.bytes))
        return true;
    if (!json_to_hex(text, script, sizeof script) || memcmp(script, head, sizeof head) != 0)
        return false;
    memcpy(parse->commitment.bytes, script + sizeof head, sizeof parse->commitment.bytes);
    return true;
}

static enum template_result read_mweb(struct template_parse *parse)
{
    struct json_value text = get(parse, "mweb");
    if (!parse->params->has_mweb)
        return TEMPLATE_OK;
    // While the rule is active, a block without the extension is invalid.
    if (!json_is_present(text))
        return parse->has_mweb ? TEMPLATE_MALFORMED : TEMPLATE_OK;
    const char *hex;
    size_t hex_size;
    json_raw(text, &hex, &hex_size);
    size_t size = hex_size / 2;
    if (size == 0 || size > LIMIT_RPC_REPLY_SIZE)
        return size == 0 ? TEMPLATE_MALFORMED : TEMPLATE_TOO_LARGE;
    struct block_template *made = parse->made;
    made->memory->mweb = memory_resize(NULL, size, 1);
    if (!json_to_hex(text, made->memory->mweb, size))
        return TEMPLATE_MALFORMED;
    made->mweb = made->memory->mweb;
    made->mweb_size = size;
    return TEMPLATE_OK;
}

static bool read_limit(struct template_parse *parse, const char *field, uint32_t absent,
                       uint64_t *limit)
{
    *limit = absent;
    struct json_value value = get(parse, field);
    return !json_is_present(value) || json_to_u64(value, limit);
}

enum template_result template_parse_fields(struct template_parse *parse)
{
    parse->field = "result";
    if (!json_is_object(parse->source))
        return TEMPLATE_MALFORMED;
    enum template_result result = read_rules(parse);
    if (result != TEMPLATE_OK)
        return result;
    if (!read_version(parse) || !read_prev(parse) || !read_bits(parse) || !read_times(parse) ||
        !read_height(parse) || !read_commitment(parse) ||
        !read_limit(parse, "sigoplimit", SIGOP_LIMIT_DEFAULT, &parse->sigop_limit) ||
        !read_limit(parse, "weightlimit", WEIGHT_LIMIT_DEFAULT, &parse->weight_limit))
        return TEMPLATE_MALFORMED;
    result = read_value(parse);
    if (result != TEMPLATE_OK)
        return result;
    struct block_template *made = parse->made;
    if (!json_to_text(get(parse, "longpollid"), made->longpoll_id, sizeof made->longpoll_id))
        made->longpoll_id[0] = '\0';
    return read_mweb(parse);
}
