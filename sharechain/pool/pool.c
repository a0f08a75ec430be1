#include "sharechain/pool/pool.h"
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/decimal.h"
#include "node/base/encoding/hex.h"
#include "node/base/encoding/plain_text.h"
#include "node/base/limits.h"
#include "node/coin/chain_names.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"

#define VALUE_SIZE_MAX (2 * HEADER_SIZE) // characters of the longest value: the anchor header
#define ANCHOR_PERIOD  2016
#define NO_AUX_CHAIN   "none"

enum key_kind { KEY_NUMBER, KEY_BITS, KEY_HEIGHT, KEY_NAME, KEY_CHAIN, KEY_HEADER, KEY_AUX };

// One row per key, in canonical order (section 1). Reading, checking, showing and hashing all use
// this table.
struct key_row {
    const char *name;
    enum key_kind kind;
    size_t offset; // of the field in struct pool
    size_t size;   // bytes of the field: 1, 2, 4 or 8, also in the canonical form
    const char *default_text;
    uint64_t min;
    uint64_t max;
    const char *range; // as shown in messages; nullptr if it names chains, see range_of
    const char *meaning;
};

#define FIELD(field) offsetof(struct pool, field), sizeof(((struct pool *)nullptr)->field)

static const struct key_row rows[] = {
    {"version", KEY_NUMBER, FIELD(version), "1", 1, POOL_VERSION_MAX, "1 to 3", "protocol version"},
    {"name", KEY_NAME, FIELD(name), "", 1, POOL_NAME_MAX, "1 to 32 of a-z, 0-9 and -",
     "name of the pool"},
    {"chain", KEY_CHAIN, FIELD(chain), "", 0, 0, nullptr, "the coin"},
    {"link_spacing", KEY_NUMBER, FIELD(link_spacing), "30", 1, 3600, "1 to 3600",
     "target time between links, in seconds"},
    {"half_life", KEY_NUMBER, FIELD(half_life), "600", 60, 86400, "60 to 86400",
     "half-life of the link difficulty adjustment, in seconds"},
    {"easiest_bits", KEY_BITS, FIELD(easiest_bits), "", 0, 0,
     "8 hex digits as in 1d00ffff, target at most 2^255",
     "first and easiest link target; within 100x of the expected hashrate"},
    {"grains_per_link", KEY_NUMBER, FIELD(grains_per_link), "120", 1, 1000, "1 to 1000",
     "the grain target is the link target times this number"},
    {"body_grains_max", KEY_NUMBER, FIELD(body_grains_max), "480", 1, POOL_BODY_GRAINS_MAX,
     "1 to 4000", "maximum number of grains in one link"},
    {"horizon", KEY_NUMBER, FIELD(horizon), "240", 1, 2000, "1 to 2000",
     "number of links within which a grain can be credited"},
    {"inclusion_fee_bp", KEY_NUMBER, FIELD(inclusion_fee_bp), "100", 0, 1000, "0 to 1000",
     "part of a grain's weight for the miner of the link that credits it, in basis points"},
    {"window_multiple", KEY_NUMBER, FIELD(window_multiple), "8000", 1, 1000000000,
     "1 to 1000000000", "length of the payout window, in thousandths of the work of a block"},
    {"window_blocks", KEY_NUMBER, FIELD(window_blocks), "1008", 1, 100000, "1 to 100000",
     "maximum length of the payout window, in blocks"},
    {"outputs", KEY_NUMBER, FIELD(outputs), "48", 1, 1000, "1 to 1000",
     "maximum number of payouts in one block; older Antminers may accept only 13"},
    {"min_payout", KEY_NUMBER, FIELD(min_payout), "50000", 1, 10000000000, "1 to 10000000000",
     "smallest planned payout, in satoshi"},
    {"genesis_time", KEY_NUMBER, FIELD(genesis_time), "", 0, UINT32_MAX, "0 to 4294967295",
     "time of link 0, in seconds since 1970"},
    {"anchor_height", KEY_HEIGHT, FIELD(anchor_height), "", 0, UINT32_MAX, nullptr,
     "height of the anchor header"},
    {"anchor_prev_time", KEY_NUMBER, FIELD(anchor_prev_time), "0", 0, UINT32_MAX, nullptr,
     "time of the header before the anchor"},
    {"anchor_header", KEY_HEADER, FIELD(anchor_header), "", 0, 0,
     "80 bytes as 160 lower-case hex digits", "first block header that the pool uses"},
    {"aux_chain", KEY_AUX, FIELD(aux_chain), NO_AUX_CHAIN, 0, 0, nullptr,
     "second coin that the same work mines (merged mining); from version 2 on"},
};

#define ROWS_COUNT (sizeof(rows) / sizeof(rows[0]))

struct key_range {
    char text[POOL_RANGE_SIZE];
};

static struct key_range range_of(const struct key_row *row)
{
    struct key_range range = {""};
    size_t size = sizeof(range.text);
    if (row->range != nullptr)
        snprintf(range.text, size, "%s", row->range);
    else if (row->kind == KEY_CHAIN)
        snprintf(range.text, size, "%s", chain_names_of(CHAINS_ALL).text);
    else if (row->kind == KEY_AUX)
        snprintf(range.text, size, NO_AUX_CHAIN ", %s", chain_names_of(CHAINS_AUX).text);
    else if (row->kind == KEY_HEIGHT)
        snprintf(range.text, size, "0 or a multiple of %d, except on %s", ANCHOR_PERIOD,
                 chain_names_of(CHAINS_ANY_ANCHOR).text);
    else
        snprintf(range.text, size, "0, except on %s above height 0",
                 chain_names_of(CHAINS_REACHING_BEFORE).text);
    return range;
}

static bool fail(struct pool_error *error, const char *key, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

// Sets key and message and returns false. Characters that cannot be printed appear as question
// marks.
static bool fail(struct pool_error *error, const char *key, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    snprintf(error->key, sizeof(error->key), "%s", key);
    error_set_list(&error->cause, format, args);
    va_end(args);
    for (char *c = error->key; *c != '\0'; c++)
        *c = *c < ' ' || *c > '~' ? '?' : *c;
    for (char *c = error->cause.text; *c != '\0'; c++)
        *c = *c < ' ' || *c > '~' ? '?' : *c;
    return false;
}

// The first protocol version that has the key.
static uint8_t since(const struct key_row *row)
{
    return row->kind == KEY_AUX ? 2 : 1;
}

static const struct key_row *row_find(const char *key)
{
    for (size_t i = 0; i < ROWS_COUNT; i++) {
        if (strcmp(rows[i].name, key) == 0)
            return &rows[i];
    }
    return nullptr;
}

// Reads and writes integer fields of any width. The row's range ensures that the value fits.
static uint64_t number_get(const struct key_row *row, const struct pool *pool)
{
    const void *field = (const uint8_t *)pool + row->offset;
    switch (row->size) {
    case sizeof(uint8_t):
        return *(const uint8_t *)field;
    case sizeof(uint16_t):
        return *(const uint16_t *)field;
    case sizeof(uint32_t):
        return *(const uint32_t *)field;
    default:
        return *(const uint64_t *)field;
    }
}

static void number_put(const struct key_row *row, struct pool *pool, uint64_t value)
{
    void *field = (uint8_t *)pool + row->offset;
    switch (row->size) {
    case sizeof(uint8_t):
        *(uint8_t *)field = (uint8_t)value;
        break;
    case sizeof(uint16_t):
        *(uint16_t *)field = (uint16_t)value;
        break;
    case sizeof(uint32_t):
        *(uint32_t *)field = (uint32_t)value;
        break;
    default:
        *(uint64_t *)field = value;
        break;
    }
}

static bool check_bits(const struct key_row *row, uint32_t bits, struct pool_error *error)
{
    struct u256 target;
    struct u256 one = u256_from_u64(1);
    struct u256 cap = u256_shift_left(&one, 255);
    if (!target_expand(bits, &target))
        return fail(error, row->name,
                    "%08x is not a valid target: it is negative, zero or too large", bits);
    if (!target_bits_are_canonical(bits))
        return fail(error, row->name, "%08x is not the shortest form: write %08x", bits,
                    target_compact(&target));
    if (u256_compare(&target, &cap) > 0)
        return fail(error, row->name, "%08x is easier than the limit of 2^255, which is 21008000",
                    bits);
    return true;
}

static bool check_name(const struct key_row *row, const char *name, size_t size,
                       struct pool_error *error)
{
    for (size_t i = 0; i < size; i++) {
        bool is_allowed = (name[i] >= 'a' && name[i] <= 'z') ||
                          (name[i] >= '0' && name[i] <= '9') || name[i] == '-';
        if (!is_allowed)
            return fail(error, row->name, "'%.32s' is not a valid pool name; valid: %s", name,
                        range_of(row).text);
    }
    // Only now is the size in bytes also the number of characters.
    if (size < row->min || size > row->max)
        return fail(error, row->name, "the name has %zu characters; valid: %s", size,
                    range_of(row).text);
    return true;
}

// The bits must expand; nothing else is checked (section 1).
static bool check_header(const struct key_row *row, const uint8_t bytes[HEADER_SIZE],
                         struct pool_error *error)
{
    struct u256 target;
    struct header header = header_decode(bytes);
    if (target_expand(header.bits, &target))
        return true;
    return fail(
        error, row->name,
        "its bits %08x are not a valid target; write the header in wire order, not reversed",
        header.bits);
}

// A file may name its chain after the anchor's height. pool_finish then checks the height again.
static bool check_number(const struct key_row *row, const struct pool *pool, uint64_t value,
                         struct pool_error *error)
{
    bool needs_period =
        row->kind == KEY_HEIGHT && pool->chain != nullptr && !pool->chain->allows_any_anchor;
    if (value < row->min || value > row->max || (needs_period && value % ANCHOR_PERIOD != 0))
        return fail(error, row->name, "%llu is out of range; valid: %s", (unsigned long long)value,
                    range_of(row).text);
    return true;
}

// Checks the range of one key.
static bool row_check(const struct key_row *row, const struct pool *pool, struct pool_error *error)
{
    switch (row->kind) {
    case KEY_NUMBER:
    case KEY_HEIGHT:
        return check_number(row, pool, number_get(row, pool), error);
    case KEY_BITS:
        return check_bits(row, (uint32_t)number_get(row, pool), error);
    case KEY_NAME:
        return check_name(row, pool->name, strnlen(pool->name, sizeof(pool->name)), error);
    case KEY_CHAIN:
        return pool->chain != nullptr || fail(error, row->name, "missing: %s", range_of(row).text);
    case KEY_HEADER:
        return check_header(row, pool->anchor_header, error);
    case KEY_AUX:
        return true; // pool_finish compares it with the chain
    }
    abort();
}

// Decimal, without sign or leading zeros (section 1).
static bool parse_number(const char *text, uint64_t *value)
{
    size_t size = strlen(text);
    return (size == 1 || text[0] != '0') && decimal_decode(text, size, UINT64_MAX, value);
}

// Lower-case hex with exactly this many bytes.
static bool parse_hex(const char *text, void *out, size_t size)
{
    if (strspn(text, "0123456789abcdef") != 2 * size)
        return false;
    return hex_decode(text, strlen(text), out, size);
}

static bool parse_bits(const char *text, uint64_t *value)
{
    uint8_t bytes[4];
    if (!parse_hex(text, bytes, sizeof(bytes)))
        return false;
    struct reader reader = reader_init(bytes, sizeof(bytes));
    *value = read_u32_be(&reader);
    return true;
}

static bool set_number(const struct key_row *row, const char *text, struct pool *pool,
                       struct pool_error *error)
{
    uint64_t value = 0;
    if (row->kind == KEY_BITS ? !parse_bits(text, &value) : !parse_number(text, &value))
        return fail(error, row->name, "'%.32s' is not a valid value; valid: %s", text,
                    range_of(row).text);
    // Check before the value is narrowed to the field's width.
    if (row->kind != KEY_BITS && !check_number(row, pool, value, error))
        return false;
    number_put(row, pool, value);
    return true;
}

// Parses a value of the row's kind and stores it. row_check checks its meaning.
static bool row_put(const struct key_row *row, const char *text, struct pool *pool,
                    struct pool_error *error)
{
    switch (row->kind) {
    case KEY_NUMBER:
    case KEY_BITS:
    case KEY_HEIGHT:
        return set_number(row, text, pool, error);
    case KEY_NAME:
        if (!check_name(row, text, strlen(text), error))
            return false;
        memset(pool->name, 0, sizeof(pool->name));
        memcpy(pool->name, text, strlen(text));
        return true;
    case KEY_CHAIN:
        pool->chain = chain_params_by_name(text);
        return pool->chain != nullptr ||
               fail(error, row->name, "unknown chain '%.24s'; valid: %s", text, range_of(row).text);
    case KEY_HEADER:
        return parse_hex(text, pool->anchor_header, HEADER_SIZE) ||
               fail(error, row->name, "the value has %zu characters; it must be %s", strlen(text),
                    range_of(row).text);
    case KEY_AUX:
        pool->aux_chain = aux_chain_by_name(text);
        return pool->aux_chain != nullptr || strcmp(text, NO_AUX_CHAIN) == 0 ||
               fail(error, row->name, "unknown auxiliary chain '%.24s'; valid: %s", text,
                    range_of(row).text);
    }
    abort();
}

static bool fail_unknown(struct pool_error *error, const char *key)
{
    for (size_t i = 0; i < ROWS_COUNT; i++) {
        if (plain_text_is_same_name(rows[i].name, key))
            return fail(error, key, "unknown key '%.24s'; use %s", key, rows[i].name);
    }
    return fail(error, key, "unknown key '%.24s'; \"shoal pool new --help\" lists the keys", key);
}

bool pool_set(struct pool *pool, const char *key, const char *value, struct pool_error *error)
{
    const struct key_row *row = row_find(key);
    if (row == nullptr)
        return fail_unknown(error, key);
    struct pool changed = *pool;
    if (!row_put(row, value, &changed, error) || !row_check(row, &changed, error))
        return false;
    *pool = changed;
    return true;
}

void pool_defaults(struct pool *pool)
{
    struct pool_error error;
    memset(pool, 0, sizeof(*pool));
    for (size_t i = 0; i < ROWS_COUNT; i++) {
        bool is_set = rows[i].default_text[0] == '\0' ||
                      pool_set(pool, rows[i].name, rows[i].default_text, &error);
        assert(is_set);
    }
}

void pool_defaults_new(struct pool *pool, const struct chain_params *chain)
{
    bool is_scrypt = chain->pow == POW_SCRYPT;
    pool_defaults(pool);
    pool->version = POOL_VERSION_MAX;
    pool->chain = chain;
    pool->grains_per_link = is_scrypt ? 16 : 8;
    pool->body_grains_max = is_scrypt ? 128 : 64;
    // Two whole days of Litecoin, so that a daily swing of the hashrate favours no hour.
    if (is_scrypt)
        pool->window_blocks = 1152;
    if (chain->usual_outputs > 0)
        pool->outputs = chain->usual_outputs;
}

// The keys whose range depends on the chain.
static bool check_chain(const struct pool *pool, struct pool_error *error)
{
    const struct chain_params *chain = pool->chain;
    if (pool->version < chain->pool_version_min)
        return fail(error, "chain", "%s needs version = %u", chain->name, chain->pool_version_min);
    if (pool->anchor_height < chain->anchor_height_min)
        return fail(error, "anchor_height",
                    "%u is from before today's rules of %s; valid: %s from %u on",
                    pool->anchor_height, chain->name,
                    chain->allows_any_anchor ? "any height" : "a multiple of 2016",
                    chain->anchor_height_min);
    bool has_prev_time = chain->retarget_reaches_before && pool->anchor_height > 0;
    return pool->anchor_prev_time == 0 || has_prev_time ||
           fail(error, "anchor_prev_time", "%u, but it must be %s", pool->anchor_prev_time,
                range_of(row_find("anchor_prev_time")).text);
}

// The auxiliary chain needs version 2 or later and accepts only the proof of work of its own kind.
static bool check_aux_chain(const struct pool *pool, struct pool_error *error)
{
    const struct aux_chain *aux = pool->aux_chain;
    if (aux == nullptr)
        return true;
    if (pool->version < 2)
        return fail(error, "aux_chain", "%s needs version = 2", aux->params.name);
    return aux->params.pow == pool->chain->pow ||
           fail(error, "aux_chain", "%s has another proof of work than %s; valid here: %s",
                aux->params.name, pool->chain->name, NO_AUX_CHAIN);
}

bool pool_finish(struct pool *pool, struct pool_error *error)
{
    error->line = 0;
    for (size_t i = 0; i < ROWS_COUNT; i++) {
        if (!row_check(&rows[i], pool, error))
            return false;
    }
    if (!check_chain(pool, error) || !check_aux_chain(pool, error))
        return false;
    struct buffer canonical = BUFFER_ON_STACK(256);
    pool_write_canonical(pool, &canonical);
    pool->id = sha256_tagged("shoal/pool", canonical.data, canonical.size);
    return true;
}

void pool_write_canonical(const struct pool *pool, struct buffer *out)
{
    for (size_t i = 0; i < ROWS_COUNT && since(&rows[i]) <= pool->version; i++) {
        const struct key_row *row = &rows[i];
        switch (row->kind) {
        case KEY_NUMBER:
        case KEY_BITS:
        case KEY_HEIGHT: {
            uint64_t value = number_get(row, pool);
            for (size_t byte = 0; byte < row->size; byte++)
                write_u8(out, (uint8_t)(value >> (8 * byte)));
            break;
        }
        case KEY_NAME:
            write_varint(out, strlen(pool->name));
            write_text(out, pool->name);
            break;
        case KEY_CHAIN:
            write_u8(out, (uint8_t)pool->chain->code);
            break;
        case KEY_HEADER:
            write_bytes(out, pool->anchor_header, HEADER_SIZE);
            break;
        case KEY_AUX:
            write_u8(out, pool->aux_chain != nullptr ? pool->aux_chain->code : 0);
            break;
        }
    }
}

static void row_text(const struct key_row *row, const struct pool *pool,
                     char out[VALUE_SIZE_MAX + 1])
{
    switch (row->kind) {
    case KEY_NUMBER:
    case KEY_HEIGHT:
        snprintf(out, VALUE_SIZE_MAX + 1, "%llu", (unsigned long long)number_get(row, pool));
        return;
    case KEY_BITS:
        snprintf(out, VALUE_SIZE_MAX + 1, "%08llx", (unsigned long long)number_get(row, pool));
        return;
    case KEY_NAME:
        snprintf(out, VALUE_SIZE_MAX + 1, "%s", pool->name);
        return;
    case KEY_CHAIN:
        snprintf(out, VALUE_SIZE_MAX + 1, "%s", pool->chain != nullptr ? pool->chain->name : "");
        return;
    case KEY_HEADER:
        hex_encode(pool->anchor_header, HEADER_SIZE, out);
        return;
    case KEY_AUX:
        snprintf(out, VALUE_SIZE_MAX + 1, "%s",
                 pool->aux_chain != nullptr ? pool->aux_chain->params.name : NO_AUX_CHAIN);
        return;
    }
}

bool pool_get(const struct pool *pool, const char *key, char *out, size_t capacity)
{
    const struct key_row *row = row_find(key);
    if (row == nullptr)
        return false;
    char text[VALUE_SIZE_MAX + 1];
    row_text(row, pool, text);
    snprintf(out, capacity, "%s", text);
    return true;
}

bool pool_key_row(size_t i, struct pool_key_info *info)
{
    if (i >= ROWS_COUNT)
        return false;
    *info = (struct pool_key_info){
        .name = rows[i].name,
        .default_text = rows[i].default_text,
        .meaning = rows[i].meaning,
    };
    memcpy(info->range, range_of(&rows[i]).text, sizeof(info->range));
    return true;
}

void pool_write_text(const struct pool *pool, struct buffer *out)
{
    char id[65];
    write_format(out,
                 "# Pool file of shoal. All nodes of a pool need the same file: a new one creates "
                 "another pool.\n"
                 "# pool_id %s\n",
                 hash_to_hex(&pool->id, id));
    for (size_t i = 0; i < ROWS_COUNT && since(&rows[i]) <= pool->version; i++) {
        char value[VALUE_SIZE_MAX + 1];
        row_text(&rows[i], pool, value);
        write_format(out, "\n# %s: %s\n%s = %s\n", rows[i].meaning, range_of(&rows[i]).text,
                     rows[i].name, value);
    }
}

static struct text_span cut_before(struct text_span span, char c)
{
    const char *found = memchr(span.at, c, span.size);
    if (found != nullptr)
        span.size = (size_t)(found - span.at);
    return span;
}

// Returns false if the text does not fit or contains a zero byte, which would hide the rest.
static bool span_to_text(struct text_span span, char *out, size_t capacity)
{
    if (span.size >= capacity || memchr(span.at, '\0', span.size) != nullptr)
        return false;
    memcpy(out, span.at, span.size);
    out[span.size] = '\0';
    return true;
}

// Parses one line without its comment. *seen has a bit for each row already set.
static bool parse_line(struct text_span line, struct pool *pool, uint32_t *seen,
                       struct pool_error *error)
{
    struct text_span key_span = plain_text_trim(cut_before(line, '='));
    const char *equals = memchr(line.at, '=', line.size);
    char key[sizeof(error->key)];
    char value[VALUE_SIZE_MAX + 16];
    if (equals == nullptr)
        return fail(error, "", "no = in '%.*s'; write key = value, or # before a comment",
                    line.size < 32 ? (int)line.size : 32, line.at);
    struct text_span value_span = plain_text_trim_item(
        (struct text_span){equals + 1, (size_t)(line.at + line.size - equals - 1)});
    if (!span_to_text(key_span, key, sizeof(key)))
        return fail(error, "", "the key is too long or contains a zero byte");
    const struct key_row *row = row_find(key);
    if (!span_to_text(value_span, value, sizeof(value)))
        return fail(error, key, "the value is too long (%zu characters) or contains a zero byte",
                    value_span.size);
    uint32_t bit = row != nullptr ? (uint32_t)1 << (row - rows) : 0;
    if ((*seen & bit) != 0)
        return fail(error, key, "the key appears twice");
    if (!pool_set(pool, key, value, error))
        return false;
    *seen |= bit;
    return true;
}

static bool check_keys(const struct pool *pool, uint32_t seen, struct pool_error *error)
{
    for (size_t i = 0; i < ROWS_COUNT; i++) {
        if (since(&rows[i]) > pool->version && (seen >> i & 1) != 0)
            return fail(error, rows[i].name, "this key needs version = %u", since(&rows[i]));
        if (rows[i].default_text[0] == '\0' && (seen >> i & 1) == 0)
            return fail(error, rows[i].name, "the key is missing; valid: %s",
                        range_of(&rows[i]).text);
    }
    return true;
}

static bool parse_lines(struct text_span remainder, struct pool *pool, uint32_t *seen,
                        struct pool_error *error)
{
    while (remainder.size > 0) {
        struct text_span line = cut_before(cut_before(plain_text_line(&remainder), '#'), ';');
        line = plain_text_trim(line);
        error->line++;
        if (line.size == 0 || parse_line(line, pool, seen, error))
            continue;

        char note[PLAIN_TEXT_NOTE_SIZE];
        plain_text_note(line, note);
        return error_append(&error->cause, "%s", note);
    }
    error->line = 0;
    return true;
}

bool pool_parse(const char *text, size_t size, struct pool *pool, struct pool_error *error)
{
    uint32_t seen = 0;
    memset(error, 0, sizeof(*error));
    pool_defaults(pool);
    if (size > LIMIT_POOL_FILE_SIZE)
        return fail(error, "", "the file has %zu bytes; a pool file has at most %d", size,
                    LIMIT_POOL_FILE_SIZE);
    return parse_lines((struct text_span){text, size}, pool, &seen, error) &&
           check_keys(pool, seen, error) && pool_finish(pool, error);
}
