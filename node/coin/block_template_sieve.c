#include "node/coin/block_template_sieve.h"

#include <inttypes.h>
#include <string.h>
#include "node/base/encoding/decimal.h"
#include "node/base/limits.h"

#define MEMBER_DEPTH 3 // the reply, its result, and a member of that
#define FEE_NAME     "\"fee\":"

// The position of the first such character from `at` on, or `end`.
static size_t find(const char *text, size_t at, size_t end, char wanted)
{
    const char *found = memchr(text + at, wanted, end - at);
    return found == nullptr ? end : (size_t)(found - text);
}

// Returns how many bytes belong to the string, with its closing quote. Nearly all of an answer is
// hex digits, and the event loop waits meanwhile, so bytes are read singly only after an escape.
static size_t skip_text(struct template_sieve *sieve, const char *text, size_t size)
{
    size_t at = sieve->is_escaped ? 1 : 0;
    at = find(text, at, find(text, at, size, '"'), '\\');
    while (at < size && text[at] != '"')
        at += text[at] == '\\' ? 2 : 1;
    sieve->is_escaped = at > size;
    sieve->is_in_text = at >= size;
    return at < size ? at + 1 : size;
}

// Appends bytes to the body, or drops the current member of the result if it has become too long.
// The bytes must lie wholly inside one member, or wholly outside.
static void copy(struct template_sieve *sieve, const char *text, size_t size, struct buffer *body)
{
    if (sieve->depth >= MEMBER_DEPTH &&
        (body->size + size > LIMIT_TEMPLATE_TEXT_SIZE || sieve->tokens > SIEVE_TOKENS_MAX)) {
        sieve->is_dropped = true;
        body->size = sieve->offset;
    }
    if (!sieve->is_dropped)
        write_bytes(body, text, size);
}

static void extend_pair(struct template_sieve *sieve, const char *text, size_t size)
{
    size_t room = sizeof(sieve->pair) - sieve->pair_size, taken = size < room ? size : room;
    memcpy(sieve->pair + sieve->pair_size, text, taken);
    sieve->pair_size += taken;
}

// If the current pair is "fee":N, adds N to the sum.
static void add_fee(struct template_sieve *sieve)
{
    size_t at = strlen(FEE_NAME), size = sieve->pair_size;
    if (size <= at || size == sizeof(sieve->pair) || memcmp(sieve->pair, FEE_NAME, at) != 0)
        return;
    uint64_t fee;
    if (!decimal_decode(sieve->pair + at, size - at, UINT64_MAX - sieve->fees_sats, &fee))
        return;
    sieve->fees_sats += fee;
    sieve->fees_count++;
}

// For each character outside strings, before it changes the depth.
static void follow_pair(struct template_sieve *sieve, char c)
{
    bool ends = sieve->depth == MEMBER_DEPTH + 1 && (c == ',' || c == '}');
    if (ends)
        add_fee(sieve);
    if (ends || sieve->depth <= MEMBER_DEPTH)
        sieve->pair_size = 0;
    else if ((uint8_t)c > ' ')
        extend_pair(sieve, &c, 1);
}

static void write_summary(const struct template_sieve *sieve, struct buffer *body)
{
    write_format(body, "{\"count\":%" PRIu64, sieve->count);
    if (sieve->fees_count == sieve->count)
        write_format(body, "," FEE_NAME "%" PRIu64, sieve->fees_sats);
    write_text(body, "}");
}

void template_sieve_write(struct template_sieve *sieve, const char *text, size_t size,
                          struct buffer *body)
{
    size_t copied = 0;
    for (size_t at = 0; at < size;) {
        if (sieve->is_in_text) {
            size_t skipped = skip_text(sieve, text + at, size - at);
            extend_pair(sieve, text + at, skipped);
            at += skipped;
            continue;
        }
        char c = text[at++];
        follow_pair(sieve, c);
        bool opens = c == '[' || c == '{', closes = c == ']' || c == '}';
        if (opens && sieve->depth == MEMBER_DEPTH - 1) {
            copy(sieve, text + copied, at - 1 - copied, body);
            copied = at - 1;
            sieve->offset = body->size;
            sieve->count = sieve->tokens = sieve->fees_count = sieve->fees_sats = 0;
        } else if (closes && sieve->depth == MEMBER_DEPTH) {
            copy(sieve, text + copied, at - copied, body);
            copied = at;
            if (sieve->is_dropped)
                write_summary(sieve, body);
            sieve->is_dropped = false;
        }
        sieve->count += opens && sieve->depth == MEMBER_DEPTH;
        sieve->tokens += opens || c == ',' || c == ':'; // one of them precedes each token
        sieve->depth += opens - closes;
        sieve->is_in_text = c == '"';
    }
    copy(sieve, text + copied, size - copied, body);
}
