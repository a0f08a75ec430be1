// Cheap shares of peers (protocol section 9): what a node keeps of them, and whose credit they
// cannot take. `a` is the honest node; `b` mines on an old anchor or on a side branch.
#include <stdlib.h>
#include "node/coin/header.h"
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define FLOOD 4000 // shares: more than twice the common budget

static void grow(struct pair *pair, struct port_node *node, uint32_t links, uint32_t seconds)
{
    const struct port_growth growth = {.links = links, .seconds = seconds, .scripts = 1};
    port_node_grow(node, &growth, &pair->clock_s);
}

// The rules of the pool `bitcoin`, and no share is a block. Both nodes have the same links, of
// about 30 hashes each.
static void open_pool(struct pair *pair)
{
    struct pool_error error;
    *pair = (struct pair){.clock_s = 0};
    port_pool_version(&pair->pool, 3);
    struct header anchor = header_decode(pair->pool.anchor_header);
    anchor.bits = 0x1b00ffff;
    header_encode(&anchor, pair->pool.anchor_header);
    pair->pool.window_blocks = 1008;
    pair->pool.half_life = 600;
    pair->pool.horizon = 240;
    pair->pool.grains_per_link = 8;
    pair->pool.body_grains_max = 64;
    assert_true(pool_finish(&pair->pool, &error));
    port_node_open(&pair->a, &pair->pool, 1);
    port_node_open(&pair->b, &pair->pool, 2);
    pair->clock_s = pair->pool.genesis_time + 100;
    grow(pair, &pair->a, 82, 1);
    pair_learn(pair, &pair->a, &pair->b);
}

static struct mint *mint_of(const struct pair *pair, struct port_node *node)
{
    const struct maker_spec spec = {.prev = header_chain_best(sharechain_headers(node->chain))->id,
                                    .now = {pair->clock_s * 1000}};
    struct mint *mint = maker_mint(node->chain, &spec);
    assert_non_null(mint);
    return mint;
}

// As open_pool; then the work of `a` rises 64-fold. Returns a mint on the link before that.
static struct mint *open_with_cheap_mint(struct pair *pair)
{
    open_pool(pair);
    struct mint *cheap = mint_of(pair, &pair->b);
    grow(pair, &pair->a, 123, 1);
    grow(pair, &pair->a, 1, 60); // ends the surge
    return cheap;
}

static struct made_share share_of(struct pair *pair, const struct mint *mint, enum maker_want want)
{
    struct made_share made;
    const struct maker_spec spec = {
        .script = maker_script(7), .want = want, .salt = env_random_u64(&pair->b.env)};
    assert_true(maker_share_of(mint, &spec, &made));
    if (want == MAKER_GRAIN)
        made_share_clear(&made);
    return made;
}

// Returns the number of shares that `a` keeps.
static size_t flood(struct pair *pair, const struct mint *mint, enum maker_want want, size_t count)
{
    size_t kept = 0;
    for (size_t i = 0; i < count; i++) {
        struct made_share made = share_of(pair, mint, want);
        enum verdict verdict = pair_relay(pair, &pair->a, &made);
        assert_true(verdict == VERDICT_VALID || verdict == VERDICT_IGNORED);
        kept += verdict == VERDICT_VALID;
        made_share_clear(&made);
    }
    return kept;
}

// Gives `a` shares that meet the link target, but whose bodies do not exist.
static void flood_without_bodies(struct pair *pair, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct mint *mint = mint_of(pair, &pair->a);
        env_random_bytes(&pair->b.env, mint->info.body_root.bytes, 32);
        struct made_share made = share_of(pair, mint, MAKER_LINK);
        made_share_clear(&made);
        assert_int_equal(pair_relay(pair, &pair->a, &made), VERDICT_VALID);
        mint_release(mint);
    }
}

UNIT_TEST(cheap_grains_come_from_a_budget_that_links_refill)
{
    struct pair pair;
    struct mint *cheap = open_with_cheap_mint(&pair);
    assert_in_range(flood(&pair, cheap, MAKER_GRAIN, FLOOD), 500, FLOOD / 2);
    assert_int_equal(flood(&pair, cheap, MAKER_GRAIN, 100), 0);
    struct mint *current = mint_of(&pair, &pair.a);
    assert_int_equal(flood(&pair, current, MAKER_GRAIN, 100), 100);
    grow(&pair, &pair.a, 10, 30);
    assert_in_range(flood(&pair, cheap, MAKER_GRAIN, 500), 10, 100);
    mint_release(current);
    mint_release(cheap);
    pair_close(&pair);
}

// Links of one second show that the target is far too easy. A faulty miner does not slow down.
UNIT_TEST(current_shares_of_a_surge_are_limited_for_each_link)
{
    struct pair pair;
    open_pool(&pair);
    struct mint *mint = mint_of(&pair, &pair.a);
    assert_in_range(flood(&pair, mint, MAKER_GRAIN, FLOOD), 500, FLOOD / 2);
    assert_int_equal(flood(&pair, mint, MAKER_GRAIN, 100), 0);
    grow(&pair, &pair.a, 1, 1);
    assert_in_range(flood(&pair, mint, MAKER_GRAIN, 500), 2 * pair.pool.grains_per_link, 100);
    // The next best link is kept, whatever the flood has used.
    pair_learn(&pair, &pair.a, &pair.b);
    struct made_share link = pair_make(&pair, &pair.b, MAKER_LINK);
    assert_int_equal(pair_relay(&pair, &pair.a, &link), VERDICT_VALID);
    assert_tip(&pair.a, &link.id);
    grow(&pair, &pair.a, 1, 60);
    assert_int_equal(flood(&pair, mint, MAKER_GRAIN, 500), 500);
    made_share_clear(&link);
    mint_release(mint);
    pair_close(&pair);
}

UNIT_TEST(side_branch_saves_no_bytes_in_a_surge)
{
    struct pair pair;
    open_pool(&pair);
    struct made_share link = pair_make(&pair, &pair.b, MAKER_LINK);
    assert_int_equal(maker_add(pair.b.chain, &link, SHARECHAIN_OWN), VERDICT_VALID);
    grow(&pair, &pair.a, 2, 1);
    assert_int_equal(pair_relay(&pair, &pair.a, &link), VERDICT_VALID);
    struct mint *side = mint_of(&pair, &pair.b);
    flood(&pair, side, MAKER_GRAIN, FLOOD);
    grow(&pair, &pair.a, 1, 1);
    assert_in_range(flood(&pair, side, MAKER_GRAIN, 500), 2 * pair.pool.grains_per_link, 100);
    made_share_clear(&link);
    mint_release(side);
    pair_close(&pair);
}

// Eight links in 80 seconds are mere luck, about once in 150 links. After a link that is 60 seconds
// ahead of the clock, their times are only 20 seconds apart.
UNIT_TEST(link_ahead_of_the_clock_starts_no_surge)
{
    struct pair pair;
    struct mint *cheap = open_with_cheap_mint(&pair);
    grow(&pair, &pair.a, 20, 30);
    grow(&pair, &pair.a, 1, 30 + 60);
    grow(&pair, &pair.a, 6, 1);
    grow(&pair, &pair.a, 1, 4);
    grow(&pair, &pair.a, 1, 10);
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    struct mint *current = mint_of(&pair, &pair.a);
    assert_int_equal(flood(&pair, current, MAKER_GRAIN, 8), 8);
    mint_release(current);
    mint_release(cheap);
    pair_close(&pair);
}

// A large site has left, and the surge lasts until the smaller miners find a link.
UNIT_TEST(cheap_grains_do_not_use_up_the_bytes_of_a_surge)
{
    struct pair pair;
    struct mint *cheap = open_with_cheap_mint(&pair);
    grow(&pair, &pair.a, 60, 1);
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    struct mint *current = mint_of(&pair, &pair.a);
    assert_int_equal(flood(&pair, current, MAKER_GRAIN, 8), 8);
    mint_release(current);
    mint_release(cheap);
    pair_close(&pair);
}

static void count_announced(void *context, const struct new_share *share)
{
    *(size_t *)context += !share->is_fetched;
}

UNIT_TEST(link_whose_body_comes_with_a_proven_chain_is_not_announced)
{
    struct pair pair;
    size_t announced = 0;
    open_pool(&pair);
    struct made_share grain = pair_make(&pair, &pair.b, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_VALID);
    assert_int_equal(pair_relay(&pair, &pair.b, &grain), VERDICT_VALID);
    struct made_share link = pair_make(&pair, &pair.b, MAKER_LINK), bare = link;
    bare.body = nullptr;
    assert_int_equal(pair_relay(&pair, &pair.a, &bare), VERDICT_VALID);
    pair.a.chain->events = (struct sharechain_events){&announced, count_announced, nullptr};
    sharechain_add_proven_body(pair.a.chain, link.body, link.body_size, 1);
    assert_tip(&pair.a, &link.id);
    assert_int_equal(announced, 0);
    made_share_clear(&grain);
    made_share_clear(&link);
    pair_close(&pair);
}

// A body takes several times the bytes of a share, and may arrive long after it.
UNIT_TEST(bodies_of_cheap_links_are_paid_too)
{
    struct pair pair;
    struct made_share links[100];
    struct mint *cheap = open_with_cheap_mint(&pair);
    // A body that no link of `a` has.
    struct made_share grain = share_of(&pair, cheap, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_VALID);
    assert_int_equal(pair_relay(&pair, &pair.b, &grain), VERDICT_VALID);
    mint_release(cheap);
    cheap = mint_of(&pair, &pair.b);
    for (size_t i = 0; i < 100; i++) {
        links[i] = share_of(&pair, cheap, MAKER_LINK);
        struct made_share alone = links[i];
        alone.body = nullptr;
        alone.body_size = 0;
        assert_int_equal(pair_relay(&pair, &pair.a, &alone), VERDICT_VALID);
    }
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    for (size_t i = 0; i < 100; i++) {
        assert_int_equal(pair_relay(&pair, &pair.a, &links[i]), VERDICT_VALID);
        assert_int_equal(sharechain_link_verdict(pair.a.chain, &links[i].id, nullptr),
                         VERDICT_UNKNOWN);
    }
    // A proven chain gets what it needs.
    pair.a.table.add_body(pair.a.port, 9, links[0].body, links[0].body_size, true);
    assert_int_equal(sharechain_link_verdict(pair.a.chain, &links[0].id, nullptr), VERDICT_VALID);
    for (size_t i = 0; i < 100; i++)
        made_share_clear(&links[i]);
    mint_release(cheap);
    pair_close(&pair);
}

UNIT_TEST(cheap_grains_do_not_take_the_places_of_current_ones)
{
    struct pair pair;
    struct hash256 ids[40];
    struct body body;
    struct mint *cheap = open_with_cheap_mint(&pair);
    struct mint *current = mint_of(&pair, &pair.a);
    assert_int_equal(flood(&pair, cheap, MAKER_GRAIN, 400), 400);
    for (size_t i = 0; i < 40; i++) {
        struct made_share made = share_of(&pair, current, MAKER_GRAIN);
        assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_VALID);
        ids[i] = made.id;
    }
    struct mint *next = mint_of(&pair, &pair.a);
    assert_true(body_decode(next->body, next->body_size, 64, &body));
    assert_int_equal(body.count, 64);
    for (size_t i = 0; i < 40; i++)
        assert_true(body_contains(&body, &ids[i]));
    mint_release(next);
    mint_release(current);
    mint_release(cheap);
    pair_close(&pair);
}

UNIT_TEST(dropped_grain_is_taken_when_the_next_best_link_credits_it)
{
    struct pair pair;
    struct hash256 id;
    uint32_t source;
    struct mint *cheap = open_with_cheap_mint(&pair);
    pair_learn(&pair, &pair.a, &pair.b);
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    struct made_share grain = share_of(&pair, cheap, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_IGNORED);
    assert_int_equal(pair_relay(&pair, &pair.b, &grain), VERDICT_VALID);
    struct made_share link = pair_make(&pair, &pair.b, MAKER_LINK);
    assert_int_equal(pair_relay(&pair, &pair.a, &link), VERDICT_VALID);
    // What another share waits for comes after it.
    struct made_share orphan = share_of(&pair, cheap, MAKER_GRAIN);
    struct share share;
    assert_true(share_decode(&pair.pool, orphan.bytes, orphan.size, &share));
    share.info.anchor.bytes[0] ^= 1;
    struct buffer out = buffer_init_fixed(orphan.bytes, orphan.size);
    share_encode(&share, &out);
    assert_int_equal(pair_relay(&pair, &pair.a, &orphan), VERDICT_UNKNOWN);
    assert_int_equal(sharechain_lacking(pair.a.chain, MISSING_SHARE, &id, &source, 1), 1);
    assert_memory_equal(&id, &grain.id, sizeof(id));
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_VALID);
    assert_tip(&pair.a, &link.id);
    made_share_clear(&link);
    mint_release(cheap);
    pair_close(&pair);
}

// `b` mines this link and a grain on it. `a` gets both, and between them so many other candidates
// that the link is no longer among the newest.
static void bury_link(struct pair *pair, const struct made_share *link, bool sends_body)
{
    struct made_share sent = *link;
    sent.body = sends_body ? link->body : nullptr;
    assert_int_equal(pair_relay(pair, &pair->b, link), VERDICT_VALID);
    assert_int_equal(pair_relay(pair, &pair->a, &sent), VERDICT_VALID);
    flood_without_bodies(pair, 100);
    struct made_share grain = pair_make(pair, &pair->b, MAKER_GRAIN);
    assert_int_equal(pair_relay(pair, &pair->a, &grain), VERDICT_UNKNOWN);
    made_share_clear(&grain);
}

UNIT_TEST(dropped_grain_is_requested_for_an_older_candidate_that_would_be_best)
{
    struct pair pair;
    struct hash256 id;
    uint32_t source;
    struct mint *cheap = open_with_cheap_mint(&pair);
    pair_learn(&pair, &pair.a, &pair.b);
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    struct made_share grain = share_of(&pair, cheap, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_IGNORED);
    assert_int_equal(pair_relay(&pair, &pair.b, &grain), VERDICT_VALID);
    struct made_share link = pair_make(&pair, &pair.b, MAKER_LINK);
    bury_link(&pair, &link, true);
    assert_int_equal(sharechain_lacking(pair.a.chain, MISSING_SHARE, &id, &source, 1), 1);
    assert_memory_equal(&id, &grain.id, sizeof(id));
    made_share_clear(&link);
    mint_release(cheap);
    pair_close(&pair);
}

// A tenth of the pool is cut off for 45 minutes, and a faulty peer has used up the common budget.
UNIT_TEST(short_partition_keeps_its_credit)
{
    struct pair pair;
    struct hash256 ids[400];
    size_t count = 0;
    struct mint *cheap = open_with_cheap_mint(&pair);
    pair_learn(&pair, &pair.a, &pair.b);
    struct link_view fork = sharechain_tip(pair.a.chain);
    const struct link *first = pair.b.chain->best;
    int64_t start_s = pair.clock_s;
    double part = 1;
    while (pair.clock_s < start_s + 2700) {
        pair.clock_s += (int64_t)(300 * part);
        for (size_t i = 0; i < 8; i++) {
            struct made_share made = pair_make(&pair, &pair.b, i < 7 ? MAKER_GRAIN : MAKER_LINK);
            assert_int_equal(maker_add(pair.b.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
            assert_true(count < 400);
            ids[count++] = made.id;
            made_share_clear(&made);
        }
        part = work_part(first, pair.b.chain->best->child_bits);
    }
    assert_true(part < 0.2);
    pair.clock_s = start_s;
    grow(&pair, &pair.a, 95, 30);
    pair_learn(&pair, &pair.a, &pair.b);
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    assert_int_equal(flood(&pair, cheap, MAKER_GRAIN, 10), 0);
    struct port_sync sync = {.from = &pair.b, .to = &pair.a, .clock_s = pair.clock_s};
    port_sync_run(&sync);
    grow(&pair, &pair.a, 40, 30);
    struct link_view tip = sharechain_tip(pair.a.chain);
    for (size_t i = 0; i < count; i++)
        assert_true(sharechain_is_credited(pair.a.chain, &ids[i], tip.height - fork.height));
    mint_release(cheap);
    pair_close(&pair);
}

UNIT_TEST(missing_bodies_do_not_hide_the_body_that_a_share_needs)
{
    struct pair pair;
    struct hash256 ids[2];
    uint32_t sources[2];
    open_pool(&pair);
    // This grain gives the link a body that `a` does not have.
    struct made_share grain = pair_make(&pair, &pair.b, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.b, &grain), VERDICT_VALID);
    struct made_share link = pair_make(&pair, &pair.b, MAKER_LINK);
    bury_link(&pair, &link, false);
    // The newest candidates get only the first half of the list.
    assert_int_equal(sharechain_lacking(pair.a.chain, MISSING_BODY, ids, sources, 2), 2);
    assert_memory_equal(&ids[1], &link.id, sizeof(link.id));
    const struct link_lack wanted = {.link = link.id, .source = 9, .kind = MISSING_BODY};
    assert_int_equal(sharechain_link_lacking(pair.a.chain, &wanted, ids, sources, 2), 1);
    assert_memory_equal(&ids[0], &link.id, sizeof(link.id));
    made_share_clear(&grain);
    made_share_clear(&link);
    pair_close(&pair);
}

// Shares whose bodies do not exist are valid grains, and links credit them.
UNIT_TEST(missing_bodies_do_not_keep_a_new_node_from_a_lost_link)
{
    struct pair pair;
    struct port_node fresh;
    open_pool(&pair);
    flood_without_bodies(&pair, 600);
    grow(&pair, &pair.a, 12, 30);
    // Three links in a row lose, each with a grain on it.
    for (size_t i = 0; i < 6; i++) {
        pair.clock_s++;
        struct made_share made = pair_make(&pair, &pair.b, i % 2 == 0 ? MAKER_GRAIN : MAKER_LINK);
        assert_int_equal(pair_relay(&pair, &pair.b, &made), VERDICT_VALID);
        assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_VALID);
        made_share_clear(&made);
    }
    grow(&pair, &pair.a, 40, 30);
    port_node_open(&fresh, &pair.pool, 3);
    struct port_sync sync = {.from = &pair.a, .to = &fresh, .clock_s = pair.clock_s};
    assert_true(port_sync_run(&sync));
    port_assert_equal(&pair.a, &fresh);
    assert_true(port_node_height(&fresh) == port_node_height(&pair.a));
    port_node_close(&fresh);
    pair_close(&pair);
}

UNIT_TEST(only_the_newest_candidates_wait_for_their_grains)
{
    struct pair pair;
    struct hash256 ids[64] = {};
    struct made_share *links = calloc(3 * YOUNG_CANDIDATES_MAX, sizeof(*links));
    open_pool(&pair);
    for (uint32_t i = 0; i < 3 * YOUNG_CANDIDATES_MAX; i++) {
        struct mint *mint = mint_of(&pair, &pair.a);
        for (uint8_t k = 0; k < 64; k++)
            ids[k] = (struct hash256){{k, (uint8_t)i, (uint8_t)(i >> 8)}};
        struct buffer body = buffer_init(4096);
        body_encode(ids, 64, &body);
        free(mint->body);
        mint->body = body.data;
        mint->body_size = body.size;
        mint->info.body_root = body_root(body.data, body.size);
        links[i] = share_of(&pair, mint, MAKER_LINK);
        assert_int_equal(pair_relay(&pair, &pair.a, &links[i]), VERDICT_VALID);
        mint_release(mint);
    }
    assert_int_equal(map_count(pair.a.chain->waits[WAIT_SHARE]), 64 * YOUNG_CANDIDATES_MAX);
    port_node_restart(&pair.a);
    for (uint32_t i = 0; i < 3 * YOUNG_CANDIDATES_MAX; i++) {
        assert_int_equal(pair_relay(&pair, &pair.a, &links[i]), VERDICT_VALID);
        made_share_clear(&links[i]);
    }
    assert_int_equal(map_count(pair.a.chain->waits[WAIT_SHARE]), 64 * YOUNG_CANDIDATES_MAX);
    free(links);
    pair_close(&pair);
}

UNIT_TEST(old_candidate_becomes_a_link_when_its_body_arrives_again)
{
    struct pair pair;
    open_pool(&pair);
    struct made_share grain = pair_make(&pair, &pair.b, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.b, &grain), VERDICT_VALID);
    struct mint *mint = mint_of(&pair, &pair.b);
    struct made_share old = share_of(&pair, mint, MAKER_LINK);
    assert_int_equal(pair_relay(&pair, &pair.a, &old), VERDICT_VALID);
    mint->body[1] ^= 1; // the newer candidates include a grain that does not exist
    mint->info.body_root = body_root(mint->body, mint->body_size);
    assert_int_equal(flood(&pair, mint, MAKER_LINK, YOUNG_CANDIDATES_MAX), YOUNG_CANDIDATES_MAX);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_VALID);
    assert_int_equal(sharechain_link_verdict(pair.a.chain, &old.id, nullptr), VERDICT_UNKNOWN);
    sharechain_add_body(pair.a.chain, old.body, old.body_size, 9);
    assert_int_equal(sharechain_link_verdict(pair.a.chain, &old.id, nullptr), VERDICT_VALID);
    made_share_clear(&old);
    made_share_clear(&grain);
    mint_release(mint);
    pair_close(&pair);
}

// The outlook decides whether a slow proof of work is computed at all.
UNIT_TEST(dropped_share_is_known_without_its_hash)
{
    struct pair pair;
    struct share share;
    struct mint *cheap = open_with_cheap_mint(&pair);
    struct made_share made = share_of(&pair, cheap, MAKER_GRAIN);
    const struct share_arrival arrival = {.size = made.size, .share = &share, .id = &made.id};
    assert_true(share_decode(&pair.pool, made.bytes, made.size, &share));
    assert_int_equal(sharechain_share_outlook(pair.a.chain, &arrival), SHARE_DECIDABLE);
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    assert_int_equal(sharechain_share_outlook(pair.a.chain, &arrival), SHARE_DOUBTFUL);
    assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_IGNORED);
    assert_int_equal(sharechain_share_outlook(pair.a.chain, &arrival), SHARE_DROPPED);
    mint_release(cheap);
    pair_close(&pair);
}

UNIT_TEST(dropped_share_is_not_hashed_again)
{
    struct pair pair;
    struct mint *cheap = open_with_cheap_mint(&pair);
    struct made_share made = share_of(&pair, cheap, MAKER_GRAIN);
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_IGNORED);
    // From here on, the port takes the hash for a slow one.
    struct chain_params slow = *pair.pool.chain;
    slow.pow = POW_SCRYPT;
    struct pool pool = pair.pool;
    pool.chain = &slow;
    pair.a.port->pool = &pool;
    for (size_t i = 0; i < 10; i++)
        assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_IGNORED);
    assert_true(pair.a.port->waiting_hashes.spent == 0);
    made = share_of(&pair, cheap, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_IGNORED);
    assert_true(pair.a.port->waiting_hashes.spent > 0);
    mint_release(cheap);
    pair_close(&pair);
}

// Its coinbase cannot be checked, so it waits without a penalty, whatever its hash is.
VERSION_TEST(share_on_an_anchor_beyond_the_history_is_doubtful, 3)
{
    struct pair pair;
    struct share share;
    struct link_view old;
    pair_open(&pair, state, 3);
    pair_grow_far(&pair, &pair.a);
    assert_true(sharechain_link_at(pair.a.chain, sharechain_root_height(pair.a.chain) + 20, &old));
    struct made_share made = pair_make(&pair, &pair.a, MAKER_GRAIN);
    made_share_clear(&made);
    assert_true(share_decode(&pair.pool, made.bytes, made.size, &share));
    share.info.anchor = old.id;
    struct header header = header_decode(share.header);
    header.prev = find_link(pair.a.chain, &old.id)->tip->id;
    header_encode(&header, share.header);
    made.id = header_id(share.header);
    struct buffer out = buffer_init_fixed(made.bytes, made.size);
    share_encode(&share, &out);
    const struct share_arrival arrival = {.size = made.size, .share = &share, .id = &made.id};
    assert_int_equal(sharechain_share_outlook(pair.a.chain, &arrival), SHARE_DOUBTFUL);
    assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_UNKNOWN);
    pair_close(&pair);
}

UNIT_TEST(link_that_is_overtaken_does_not_pay_for_its_cheap_grain)
{
    struct pair pair;
    struct mint *cheap = open_with_cheap_mint(&pair);
    pair_learn(&pair, &pair.a, &pair.b);
    struct made_share grain = share_of(&pair, cheap, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.b, &grain), VERDICT_VALID);
    struct made_share link = pair_make(&pair, &pair.b, MAKER_LINK);
    assert_int_equal(pair_relay(&pair, &pair.a, &link), VERDICT_VALID);
    grow(&pair, &pair.a, 2, 30);
    flood(&pair, cheap, MAKER_GRAIN, FLOOD);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_IGNORED);
    made_share_clear(&link);
    mint_release(cheap);
    pair_close(&pair);
}
