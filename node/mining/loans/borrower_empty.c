#include "node/mining/loans/borrower_empty.h"
#include "node/mining/empty_block.h"

#define VERSION_NO_SIGNAL 0x20000000 // BIP 9

// The first block of a test chain can be years older than its pool.
static bool is_old(const struct pool *pool, const struct header_node *header, struct now now)
{
    bool is_before_pool = chain_is_toy(pool->chain) && header->time < pool->genesis_time;
    int64_t time = is_before_pool ? pool->genesis_time : header->time;
    return wall_seconds(now.wall) - time >= EMPTY_AGE_MAX_S;
}

static bool has_more_work(const struct header_node *a, const struct header_node *b)
{
    return u256_compare(&a->chainwork, &b->chainwork) > 0;
}

static size_t count_followers(const struct header_node *header, const struct hash256 *tips,
                              size_t count)
{
    size_t followers = 0;
    for (size_t i = 0; i < count; i++)
        followers += hash_equal(&tips[i], &header->id);
    return followers;
}

// True if `a` has more work than `b` even without the easy headers at its end.
static bool has_proven_lead(const struct pool *pool, const struct header_node *a,
                            const struct header_node *b)
{
    while (a != nullptr && has_more_work(a, b) && chain_bits_are_easy(pool->chain, a->bits))
        a = a->parent;
    return a == nullptr || has_more_work(a, b);
}

// Any peer can make an easy header that has no block. Being first with it must gain nothing.
static bool replaces(const struct pool *pool, const struct header_node *tip,
                     const struct header_node *followed, const struct hash256 *tips, size_t count)
{
    bool has_easy = chain_bits_are_easy(pool->chain, tip->bits) ||
                    chain_bits_are_easy(pool->chain, followed->bits);
    if (!has_easy || has_proven_lead(pool, tip, followed) || has_proven_lead(pool, followed, tip))
        return has_more_work(tip, followed);
    size_t votes = count_followers(tip, tips, count), held = count_followers(followed, tips, count);
    return votes != held ? votes > held : has_more_work(followed, tip);
}

static const struct header_node *follow(struct empty_choice *choice, const struct sharechain *chain,
                                        const struct hash256 *tips, size_t count, struct now now)
{
    const struct pool *pool = sharechain_pool(chain);
    const struct header_chain *headers = sharechain_headers(chain);
    const struct header_node *followed = header_chain_find(headers, &choice->followed);
    if (followed != nullptr &&
        (mono_is_due(choice->followed_until, now) || is_old(pool, followed, now))) {
        // The followed header has expired. It must not get another minute as the best header.
        choice->is_led = true;
        choice->led_since = mono_after(now.mono, -EMPTY_FOLLOWED_MS);
        followed = nullptr;
    }
    choice->has_old_tip = false;
    for (size_t i = 0; i < count; i++) {
        const struct header_node *tip = header_chain_find(headers, &tips[i]);
        if (tip == nullptr || is_old(pool, tip, now)) {
            choice->has_old_tip = true;
            continue;
        }
        if (followed != nullptr && tip != followed && !replaces(pool, tip, followed, tips, count))
            continue;
        followed = tip;
        choice->followed = tip->id;
        choice->followed_until = mono_after(now.mono, EMPTY_FOLLOWED_MS);
    }
    return followed;
}

const struct header_node *borrower_empty_choose(struct empty_choice *choice,
                                                const struct sharechain *chain,
                                                const struct hash256 *tips, size_t count,
                                                struct now now)
{
    const struct header_node *followed = follow(choice, chain, tips, count, now);
    const struct header_node *best = header_chain_best(sharechain_headers(chain));
    if (followed == nullptr)
        return nullptr;
    // Further headers do not prolong the minute, because they may all lack their blocks.
    const struct pool *pool = sharechain_pool(chain);
    if (!choice->is_led)
        choice->led_since = now.mono;
    choice->is_led = has_more_work(best, followed) && !is_old(pool, best, now) &&
                     !chain_bits_are_easy(pool->chain, best->bits);
    bool is_new = !mono_is_due(mono_after(choice->led_since, EMPTY_FOLLOWED_MS), now);
    return choice->is_led && is_new ? best : followed;
}

struct block_template *borrower_empty_template(struct empty_choice *choice,
                                               const struct sharechain *chain,
                                               const struct header_node *prev, struct now now)
{
    if (!hash_equal(&choice->parent, &prev->id)) {
        choice->parent = prev->id;
        choice->parent_since = now.mono;
    }
    struct block_template *made =
        empty_block_template(chain, VERSION_NO_SIGNAL, prev, choice->parent_since, now);
    block_template_mark_empty_block(made);
    return made;
}
