#include "node/coin/block_template_parse.h"

#include <stdio.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/limits.h"
#include "node/coin/pow/target.h"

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
    struct text_span text = json_raw(value);
    bool is_required = text.size > 0 && text.at[0] == '!';
    return (struct rule){text.at + is_required, text.size - is_required, is_required};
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
    if (name[0] == '\0') // the template has a witness, and its chain has no segwit
        snprintf(name, TEMPLATE_RULE_SIZE, "segwit");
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
    if (parse->params->fast_time == 0 &&
        made->coinbase_value < chain_subsidy(parse->params, PACE_USUAL, made->height))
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
    struct text_span hex = json_raw(text);
    size_t size = hex.size / 2;
    if (size == 0 || size > LIMIT_RPC_REPLY_SIZE)
        return size == 0 ? TEMPLATE_MALFORMED : TEMPLATE_TOO_LARGE;
    struct block_template *made = parse->made;
    made->memory->mweb = memory_resize(nullptr, size, 1);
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

static bool read_limits(struct template_parse *parse)
{
    if (parse->params->has_sorted_txs)
        return read_limit(parse, "sizelimit", LIMIT_TEMPLATE_BLOCK_SIZE, &parse->size_limit);
    return read_limit(parse, "sigoplimit", SIGOP_LIMIT_DEFAULT, &parse->sigop_limit) &&
           read_limit(parse, "weightlimit", WEIGHT_LIMIT_DEFAULT, &parse->weight_limit);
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
        !read_height(parse) || !read_commitment(parse) || !read_limits(parse))
        return TEMPLATE_MALFORMED;
    result = read_value(parse);
    if (result != TEMPLATE_OK)
        return result;
    struct block_template *made = parse->made;
    if (!json_to_text(get(parse, "longpollid"), made->longpoll_id, sizeof made->longpoll_id))
        made->longpoll_id[0] = '\0';
    return read_mweb(parse);
}
