// A condition, and the time at which it last changed. All zero: false since the world began.
#ifndef SHOAL_TESTS_WORLD_SEARCH_SPELL_H
#define SHOAL_TESTS_WORLD_SEARCH_SPELL_H

#include <stdint.h>

struct spell {
    bool is_on;
    int64_t since_ms, seen_ms;
};

static inline void spell_set(struct spell *spell, bool is_on, int64_t now_ms)
{
    if (spell->is_on != is_on)
        spell->since_ms = now_ms;
    spell->is_on = is_on;
    spell->seen_ms = now_ms;
}

// True if the condition has held throughout the last `ms`.
static inline bool spell_has_lasted(const struct spell *spell, int64_t ms)
{
    return spell->is_on && spell->seen_ms - spell->since_ms >= ms;
}

// True if the condition has held at some point in the last `ms`.
static inline bool spell_is_recent(const struct spell *spell, int64_t ms)
{
    return spell->is_on || spell->seen_ms - spell->since_ms < ms;
}

#endif
