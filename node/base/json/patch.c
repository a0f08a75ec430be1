#include "node/base/json/patch.h"
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

// The value as it is written: a text with its quotes.
static struct bytes_view source_of(struct json_value value)
{
    size_t quote = json_is_text(value) ? 1 : 0;
    struct text_span text = json_raw(value);
    return (struct bytes_view){(const uint8_t *)text.at - quote, text.size + 2 * quote};
}

static bool is_same(struct json_value a, struct json_value b)
{
    struct bytes_view one = source_of(a), other = source_of(b);
    return one.size == other.size && memcmp(one.data, other.data, one.size) == 0;
}

// The parser limits the depth. NOLINTNEXTLINE(misc-no-recursion)
static bool has_words(struct json_value value)
{
    if (json_is_text(value)) {
        struct bytes_view text = source_of(value);
        size_t end = 1;
        while (isdigit(text.data[end])) // the closing quote ends it
            end++;
        return end + 1 < text.size;
    }
    for (struct json_value at = json_first(value); json_exists(at); at = json_next(at)) {
        if (has_words(at))
            return true;
    }
    return false;
}

// True if both objects have the same names in the same order, so that a patch can address members
// by position. Names that begin with a digit are refused, because JavaScript reorders numeric
// names.
static bool has_same_members(struct json_value a, struct json_value b)
{
    if (!json_is_object(a) || !json_is_object(b) || json_size(a) != json_size(b))
        return false;
    for (a = json_first(a), b = json_first(b); json_exists(a); a = json_next(a), b = json_next(b)) {
        struct text_span one = json_name(a);
        struct text_span other = json_name(b);
        if (one.size != other.size || memcmp(one.at, other.at, one.size) != 0 ||
            isdigit((unsigned char)one.at[0]))
            return false;
    }
    return true;
}

// Returns the item at this position, or the first item if the position is negative.
static struct json_value item_at(struct json_value container, long position)
{
    struct json_value at = json_first(container);
    for (long i = 0; i < position; i++)
        at = json_next(at);
    return at;
}

// How far the items have moved towards the start. Charts and lists of news change at their ends, so
// the shift of the middle item is used. Any result gives a correct patch.
static long find_shift(struct json_value before, struct json_value after)
{
    long middle = (long)json_size(after) / 2, shift = -middle, nearest = 0;
    struct json_value wanted = item_at(after, middle);
    bool is_found = false;
    for (struct json_value at = json_first(before); json_exists(at); at = json_next(at), shift++) {
        if (!is_same(at, wanted) || (is_found && labs(shift) >= labs(nearest)))
            continue;
        nearest = shift;
        is_found = true;
    }
    return nearest;
}

static bool write_whole(struct buffer *out, struct json_value value)
{
    struct bytes_view source = source_of(value);
    bool is_container = json_is_object(value) || json_is_array(value);
    write_text(out, is_container ? "[" : "");
    write_bytes(out, source.data, source.size);
    write_text(out, is_container ? "]" : "");
    return has_words(value);
}

// The parser limits the depth. NOLINTNEXTLINE(misc-no-recursion)
bool json_patch_write(struct buffer *out, struct json_value before, struct json_value after)
{
    bool are_lists = json_is_array(before) && json_is_array(after);
    if (!are_lists && !has_same_members(before, after))
        return write_whole(out, after);
    long shift = are_lists ? find_shift(before, after) : 0, i = 0;
    const char *comma = "";
    bool is_worded = false;
    write_text(out, "{");
    if (shift != 0 || json_size(before) != json_size(after)) {
        write_format(out, "\"shift\":%ld,\"length\":%zu", shift, json_size(after));
        comma = ",";
    }
    struct json_value next = item_at(before, shift);
    for (struct json_value at = json_first(after); json_exists(at); at = json_next(at), i++) {
        struct json_value old = {.document = nullptr};
        if (i + shift >= 0) {
            old = next;
            next = json_next(next);
        }
        if (is_same(old, at))
            continue;
        write_format(out, "%s\"%ld\":", comma, i);
        comma = ",";
        is_worded |= json_patch_write(out, old, at);
    }
    write_text(out, "}");
    return is_worded;
}
