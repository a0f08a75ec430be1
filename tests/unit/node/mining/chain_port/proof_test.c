// Single steps of a proof and of following it, as dht/sync calls them.
#include <stdlib.h>
#include <string.h>
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define LINKS 12 // of a new pair; the first six build on one block, and the others on a second one

static void open_in(struct pair *pair, uint8_t version, uint64_t seed)
{
    struct pool pool;
    port_pool_version(&pool, version);
    pair_open_with(pair, &pool, seed);
}

static struct link_view link_of(const struct port_node *node, uint32_t height)
{
    struct link_view view;
    assert_true(sharechain_link_at(node->chain, height, &view));
    return view;
}

// `nonce` is added to that of the skeleton's header.
static enum chain_proof_result step(struct chain_proof *proof, struct port_node *from,
                                    uint32_t height, uint8_t nonce)
{
    struct chain_proof_state state;
    struct buffer list = buffer_init(SIZE_MAX);
    assert_int_equal(sharechain_skeletons_from(from->chain, height, 1, &list), FOUND_YES);
    list.data[2 + HEADER_SIZE] = (uint8_t)(list.data[2 + HEADER_SIZE] + nonce);
    enum chain_proof_result result = port_proof_step(proof, list.data + 2, list.size - 2, &state);
    buffer_clear(&list);
    return result;
}

// `b` proves the links of `a` up to this one.
static struct chain_proof *prove(struct pair *pair, uint32_t last)
{
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    port_link_locator(pair->b.port, 1, ids);
    struct chain_proof *proof = port_proof_new(pair->b.port, &pair->pool.id);
    for (uint32_t height = 1; height <= last; height++)
        assert_int_equal(step(proof, &pair->a, height, 0), CHAIN_PROOF_OK);
    return proof;
}

static void copy_links(struct pair *pair, const struct network_chain *to)
{
    for (uint32_t height = 1; height <= port_node_height(&pair->a); height++) {
        const struct hash256 id = link_of(&pair->a, height).id;
        struct buffer share = buffer_init(SIZE_MAX);
        struct buffer body = buffer_init(SIZE_MAX);
        assert_int_equal(sharechain_share_bytes(pair->a.chain, &id, &share), FOUND_YES);
        assert_int_equal(sharechain_body_bytes(pair->a.chain, &id, &body), FOUND_YES);
        const struct share_arrival arrival = {.source = 1,
                                              .bytes = share.data,
                                              .size = share.size,
                                              .body = body.data,
                                              .body_size = body.size,
                                              .is_sync = true};
        assert_int_equal(to->add_share(to->context, &arrival, port_now(pair->clock_s)),
                         VERDICT_VALID);
        buffer_clear(&share);
        buffer_clear(&body);
    }
}

static void close_with(struct pair *pair, struct chain_proof *proof)
{
    port_proof_free(proof);
    pair_close(pair);
}

UNIT_TEST(skeleton_that_does_not_follow_causes_no_request_for_its_header)
{
    struct pair pair, foreign;
    struct chain_proof_state ignored;
    open_in(&pair, 3, 1);
    open_in(&foreign, 3, 5);
    struct chain_proof *proof = port_proof_new(pair.b.port, &(struct hash256){{1}});
    assert_int_equal(step(proof, &pair.a, 2, 0), CHAIN_PROOF_BAD);
    port_proof_free(proof);
    port_node_give_headers(&pair.b, &pair.a);
    proof = prove(&pair, 6);
    assert_int_equal(step(proof, &foreign.a, 7, 0), CHAIN_PROOF_BAD);
    assert_int_equal(port_proof_step(proof, (const uint8_t *)"", 1, &ignored), CHAIN_PROOF_BAD);
    pair_close(&foreign);
    close_with(&pair, proof);
}

UNIT_TEST(proof_may_begin_at_any_link_in_version_3)
{
    struct pair pair;
    struct hash256 id;
    open_in(&pair, 3, 1);
    port_node_give_headers(&pair.b, &pair.a);
    id = link_of(&pair.a, 4).id;
    struct chain_proof *proof = port_proof_new(pair.b.port, &id);
    assert_int_equal(proofs_lowest_header(pair.b.port), INT64_MAX);
    assert_int_equal(step(proof, &pair.a, 5, 0), CHAIN_PROOF_OK);
    assert_int_equal(proof->from_height, 4);
    struct chain_proof *later = port_proof_new(pair.b.port, &pair.pool.id);
    assert_int_equal(proofs_lowest_header(pair.b.port), link_of(&pair.a, 5).tip_height);
    port_proof_free(later);
    close_with(&pair, proof);
}

UNIT_TEST(skeleton_without_the_work_of_a_link_is_refused)
{
    struct pair pair;
    unsigned refused = 0;
    open_in(&pair, 3, 1);
    port_node_give_headers(&pair.b, &pair.a);
    for (uint8_t nonce = 1; nonce < 16; nonce++) {
        struct chain_proof *proof = prove(&pair, LINKS - 1);
        refused += step(proof, &pair.a, LINKS, nonce) == CHAIN_PROOF_BAD;
        port_proof_free(proof);
    }
    assert_true(refused > 0);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(proof_begins_after_an_unknown_link_only_in_version_3, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct chain_proof *proof = port_proof_new(pair.b.port, &(struct hash256){{1}});
    assert_int_equal(proof != nullptr, pair.pool.version == 3);
    close_with(&pair, proof);
}

UNIT_TEST(only_version_3_limits_the_length_of_a_proof)
{
    for (uint8_t version = 1; version <= 3; version += 2) {
        struct pair pair;
        open_in(&pair, version, 1);
        port_node_give_headers(&pair.b, &pair.a);
        struct chain_proof *proof = prove(&pair, 1);
        proof->from_height -= 10000000; // as if that many links had come before
        assert_int_equal(step(proof, &pair.a, 2, 0),
                         version == 3 ? CHAIN_PROOF_BAD : CHAIN_PROOF_OK);
        assert_int_equal(pair.b.table.work_at != nullptr, version == 3);
        close_with(&pair, proof);
    }
}

UNIT_TEST(locator_leaves_out_the_links_that_a_pruned_peer_cannot_continue_in_version_3)
{
    for (uint8_t version = 1; version <= 3; version += 2) {
        struct pair pair;
        struct hash256 ids[CHAIN_LOCATOR_MAX];
        open_in(&pair, version, 1);
        assert_true(port_link_locator(pair.a.port, 1, ids) > 1);
        assert_int_equal(port_link_locator(pair.a.port, 2, ids) == 1, version == 3);
        assert_int_equal(
            port_link_locator(pair.a.port, UINT32_MAX - history_margin(&pair.pool) + 1, ids) == 1,
            version == 3);
        pair_close(&pair);
    }
}

UNIT_TEST(chain_is_followed_only_while_it_has_more_work)
{
    struct pair pair;
    struct chain_plan plan;
    open_in(&pair, 3, 1);
    const struct now now = port_now(pair.clock_s);
    port_node_give_headers(&pair.b, &pair.a);
    struct chain_proof *proof = prove(&pair, LINKS);
    assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, now), FOUND_YES);
    assert_int_equal(port_proof_fetched(proof, now), CHAIN_FETCH_LACKS_LINKS);
    copy_links(&pair, &pair.b.table);
    assert_int_equal(port_proof_fetched(proof, now), CHAIN_FETCH_DONE);
    assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, now), FOUND_NO);
    assert_true(plan.needs_other_proof);
    close_with(&pair, proof);
}

UNIT_TEST(anchor_on_the_proven_chain_needs_no_side_body)
{
    struct pair pair;
    struct hash256 id;
    open_in(&pair, 3, 1);
    port_node_give_headers(&pair.b, &pair.a);
    struct chain_proof *proof = prove(&pair, LINKS);
    struct made_share made = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_false(port_side_anchor(proof, &(struct bytes_view){made.bytes, made.size}, &id));
    proof->trail.links[LINKS].id.bytes[0] ^= 1;
    assert_true(port_side_anchor(proof, &(struct bytes_view){made.bytes, made.size}, &id));
    assert_false(port_side_anchor(proof, &(struct bytes_view){made.bytes, made.size - 1}, &id));
    made_share_clear(&made);
    close_with(&pair, proof);
}

UNIT_TEST(stuck_link_causes_one_start_from_the_base_an_hour_unless_the_clock_is_slow)
{
    struct pair pair;
    open_in(&pair, 3, 1);
    port_node_give_headers(&pair.b, &pair.a);
    struct chain_proof *proof = prove(&pair, LINKS);
    int64_t time = link_of(&pair.a, LINKS).time;
    assert_false(port_proof_stuck(proof, LINKS + 1, port_now(time)));
    assert_false(port_proof_stuck(proof, LINKS, port_now(time - 1)));
    assert_true(port_proof_stuck(proof, LINKS, port_now(time)));
    assert_false(port_proof_stuck(proof, LINKS, port_now(time + 3599)));
    assert_true(port_proof_stuck(proof, LINKS, port_now(time + 3600)));
    close_with(&pair, proof);
}

// `b` has a link of its own, and has accepted the chain of `a` beside it.
static struct chain_proof *begin_beside(struct pair *pair, uint8_t version, struct chain_plan *plan)
{
    open_in(pair, version, 1);
    port_node_give_headers(&pair->b, &pair->a);
    port_node_grow(&pair->b, &(struct port_growth){.links = 1, .seconds = 1, .scripts = 1},
                   &pair->clock_s);
    pair->b.port->wants_whole_proof = true;
    struct chain_proof *proof = prove(pair, LINKS);
    assert_int_equal(port_proof_accept(pair->b.port, proof, plan, port_now(pair->clock_s)),
                     FOUND_YES);
    assert_non_null(plan->chain);
    return proof;
}

UNIT_TEST(complete_chain_waits_half_a_minute_for_the_daemon_in_version_3)
{
    struct pair pair;
    struct chain_plan plan;
    struct chain_proof *proof = begin_beside(&pair, 3, &plan);
    copy_links(&pair, plan.chain);
    assert_int_equal(port_proof_fetched(proof, port_now(pair.clock_s)), CHAIN_FETCH_WAITS);
    assert_int_equal(port_proof_fetched(proof, port_now(pair.clock_s + 29)), CHAIN_FETCH_WAITS);
    assert_int_equal(port_proof_fetched(proof, port_now(pair.clock_s + 30)), CHAIN_FETCH_REFUSED);
    port_node_give_daemon(&pair.b, &pair.a);
    assert_int_equal(port_proof_fetched(proof, port_now(pair.clock_s + 31)), CHAIN_FETCH_DONE);
    assert_int_equal(port_node_height(&pair.b), LINKS);
    close_with(&pair, proof);
}

UNIT_TEST(shallow_fork_needs_no_daemon_in_version_1)
{
    struct pair pair;
    struct chain_plan plan;
    struct chain_proof *proof = begin_beside(&pair, 1, &plan);
    copy_links(&pair, plan.chain);
    assert_int_equal(port_proof_fetched(proof, port_now(pair.clock_s)), CHAIN_FETCH_DONE);
    close_with(&pair, proof);
}

UNIT_TEST(chain_from_link_1_takes_nothing_on_trust)
{
    struct pair pair;
    struct chain_plan plan;
    struct chain_proof *proof = begin_beside(&pair, 1, &plan);
    assert_true(plan.chain->is_confirmed(plan.chain->context));
    assert_false(port_proof_stuck(proof, 1, port_now(pair.clock_s + 100)));
    struct made_share made = pair_make(&pair, &pair.a, MAKER_GRAIN);
    copy_links(&pair, plan.chain);
    made.bytes[share_header_at(&pair.pool) + HEADER_SIZE + 8] ^= 1; // the extranonce
    const struct share_arrival arrival = {.source = 1, .bytes = made.bytes, .size = made.size};
    assert_int_equal(plan.chain->add_share(plan.chain->context, &arrival, port_now(pair.clock_s)),
                     VERDICT_INVALID);
    made_share_clear(&made);
    close_with(&pair, proof);
}

UNIT_TEST(other_chain_is_discarded_after_the_clock_was_set_back_by_a_day)
{
    struct pair pair;
    struct chain_plan plan;
    struct chain_proof *proof = begin_beside(&pair, 1, &plan);
    port_node_tidy(&pair.b, pair.clock_s);
    struct now now = port_now(pair.clock_s + 3600);
    assert_int_equal(chain_port_next_deadline(pair.b.port).ms, now.mono.ms);
    now.wall = port_now(pair.clock_s - PAIR_KEPT_S).wall;
    chain_port_tick(pair.b.port, now);
    assert_null(sharechain_other(pair.b.chain));
    assert_false(port_proof_stuck(proof, 1, port_now(pair.clock_s + 100)));
    assert_int_equal(port_proof_fetched(proof, now), CHAIN_FETCH_DONE);
    close_with(&pair, proof);
}

UNIT_TEST(port_lets_go_of_a_chain_that_the_share_chain_has_discarded)
{
    struct pair pair;
    struct chain_plan plan;
    struct chain_proof *proof = begin_beside(&pair, 1, &plan);
    sharechain_other_discard(pair.b.chain);
    chain_port_tick(pair.b.port, port_now(pair.clock_s));
    assert_null(pair.b.port->beside->chain);
    close_with(&pair, proof);
}

UNIT_TEST(proof_continues_the_other_chain_as_long_as_that_exists)
{
    struct pair pair;
    struct chain_plan plan;
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    struct u256 work;
    port_proof_free(begin_beside(&pair, 3, &plan));
    copy_links(&pair, plan.chain);
    const struct hash256 tip = tip_of(&pair.a);
    port_link_locator(pair.b.port, 2, ids);
    assert_false(hash_equal(&ids[0], &tip));
    port_link_locator(pair.b.port, 1, ids);
    assert_true(hash_equal(&ids[0], &tip));
    struct chain_proof *proof = port_proof_new(pair.b.port, &(struct hash256){{1}});
    assert_false(proof->is_from_other);
    port_proof_free(proof);
    proof = port_proof_new(pair.b.port, &tip);
    pair_grow(&pair, &pair.a, 2);
    port_node_give_headers(&pair.b, &pair.a);
    assert_int_equal(step(proof, &pair.a, LINKS + 1, 0), CHAIN_PROOF_OK);
    assert_int_equal(step(proof, &pair.a, LINKS + 2, 0), CHAIN_PROOF_OK);
    assert_int_equal(proof->skeletons.size, 0);
    assert_true(
        port_proof_work(proof, (uint32_t)sharechain_coin_level(pair.b.chain).number, &work));
    const struct link_view last = link_of(&pair.a, LINKS + 2);
    assert_memory_equal(&work, &last.work, sizeof work);
    sharechain_other_discard(pair.b.chain);
    assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, port_now(pair.clock_s)),
                     FOUND_NO);
    close_with(&pair, proof);
}

UNIT_TEST(forgetting_a_fetch_or_a_source_empties_the_other_chain_too)
{
    struct pair pair;
    struct chain_plan plan;
    struct chain_proof *proof = begin_beside(&pair, 1, &plan);
    struct made_share made = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_int_equal(maker_add(sharechain_other(pair.b.chain), &made, 1), VERDICT_UNKNOWN);
    pair.b.table.forget_fetched(pair.b.port);
    struct sharechain_counts counts = sharechain_counts(sharechain_other(pair.b.chain));
    assert_int_equal(counts.waiting, 0);
    assert_int_equal(maker_add(sharechain_other(pair.b.chain), &made, 1), VERDICT_UNKNOWN);
    pair.b.table.forget_source(pair.b.port, 1);
    counts = sharechain_counts(sharechain_other(pair.b.chain));
    assert_int_equal(counts.waiting, 0);
    made_share_clear(&made);
    close_with(&pair, proof);
}

UNIT_TEST(skeleton_on_an_invalid_header_is_refused)
{
    struct pair pair;
    struct hash256 no_work;
    open_in(&pair, 3, 1);
    const struct link_view first = link_of(&pair.a, 1);
    const struct header_node *header =
        header_chain_find(sharechain_headers(pair.a.chain), &first.tip);
    memset(no_work.bytes, 0xff, sizeof no_work.bytes);
    assert_int_equal(sharechain_add_hashed_header(pair.b.chain, header->bytes, &no_work),
                     VERDICT_INVALID);
    struct chain_proof *proof = prove(&pair, 0);
    assert_int_equal(step(proof, &pair.a, 1, 0), CHAIN_PROOF_BAD);
    close_with(&pair, proof);
}

UNIT_TEST(dropped_proof_begins_no_chain_and_only_a_better_one_is_stored_next)
{
    for (uint32_t own_links = 0; own_links <= 2 * LINKS; own_links += 2 * LINKS) {
        struct pair pair;
        struct chain_plan plan;
        open_in(&pair, 3, 1);
        port_node_give_headers(&pair.b, &pair.a);
        port_node_grow(&pair.b,
                       &(struct port_growth){.links = own_links, .seconds = 1, .scripts = 1},
                       &pair.clock_s);
        pair.b.port->wants_whole_proof = true;
        struct chain_proof *proof = prove(&pair, LINKS);
        assert_false(proof->is_memory_only);
        proof->is_partial = true;
        assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, port_now(pair.clock_s)),
                         FOUND_NO);
        port_proof_free(proof);
        assert_int_equal(pair.b.port->expects_better, own_links == 0);
        pair_close(&pair);
    }
}

UNIT_TEST(proof_begins_anew_after_the_links_that_the_other_chain_has)
{
    struct pair pair;
    struct chain_plan plan;
    port_proof_free(begin_beside(&pair, 3, &plan));
    const struct port_growth growth = {
        .links = history_margin(&pair.pool), .seconds = 30, .scripts = 1};
    port_node_grow(&pair.a, &growth, &pair.clock_s);
    uint32_t height = port_node_height(&pair.a);
    for (int is_there = 0; is_there < 2; is_there++) {
        if (is_there)
            copy_links(&pair, plan.chain);
        pair.b.port->wants_whole_proof = true;
        struct chain_proof *proof = prove(&pair, height);
        assert_int_equal(proof->is_from_other, is_there);
        assert_int_equal(proof->from_height, is_there ? growth.links + 1 : 0);
        assert_int_equal(proof->skeletons.size == 0, is_there);
        port_proof_free(proof);
    }
    pair_close(&pair);
}

#define TRIMMED 65536 // links between two trims, and kept below the start

// Mining that many links takes too long, so the trail is filled with copies, one for each block.
static void lengthen(struct trail *trail, size_t count)
{
    trail->links = realloc(trail->links, (count + 2) * sizeof *trail->links);
    assert_non_null(trail->links);
    trail->capacity = count + 2;
    for (; trail->count < count; trail->count++) {
        trail->links[trail->count] = trail->links[0];
        trail->links[trail->count].tip_level.number = (int64_t)trail->count;
    }
}

UNIT_TEST(long_proof_of_version_1_forgets_only_links_far_below_its_start)
{
    static const struct {
        uint8_t version;
        uint32_t links;
        bool is_from_other, is_trimmed;
    } cases[] = {
        {1, 70000, false, true},
        {1, 60000, false, false},
        {1, 70000, true, false},
        {3, 70000, false, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct pair pair;
        int64_t start;
        open_in(&pair, cases[i].version, 1);
        port_node_give_headers(&pair.b, &pair.a);
        struct chain_proof *proof = prove(&pair, 1);
        lengthen(&proof->trail, cases[i].links);
        proof->is_from_other = cases[i].is_from_other;
        proof->from_height = 3u - TRIMMED; // as if link 3 completed that many
        proof->is_memory_only = true;
        assert_int_equal(step(proof, &pair.a, 2, 0), CHAIN_PROOF_OK);
        assert_int_equal(proof->trail.first, 0);
        assert_int_equal(step(proof, &pair.a, 3, 0), CHAIN_PROOF_OK);
        assert_int_equal(proof_start(proof, &start), FOUND_YES);
        assert_int_equal(proof->trail.first, cases[i].is_trimmed ? start - TRIMMED : 0);
        assert_int_equal(trail_find(&proof->trail, start)->tip_level.number, start);
        assert_true(
            hash_equal(&trail_find(&proof->trail, cases[i].links + 1)->id, &proof->walk.id));
        close_with(&pair, proof);
    }
}

UNIT_TEST(long_proof_that_must_fit_memory_keeps_no_more_skeletons)
{
    struct pair pair;
    open_in(&pair, 3, 1);
    port_node_give_headers(&pair.b, &pair.a);
    pair.b.port->wants_whole_proof = true;
    struct chain_proof *proof = prove(&pair, 0);
    proof->is_memory_only = true;
    assert_int_equal(step(proof, &pair.a, 1, 0), CHAIN_PROOF_OK);
    assert_false(proof->is_partial);
    size_t size = proof->skeletons.size;
    proof->from_height -= 3000; // as if that many links had come before
    assert_int_equal(step(proof, &pair.a, 2, 0), CHAIN_PROOF_OK);
    assert_true(proof->is_partial);
    assert_int_equal(proof->skeletons.size, size);
    assert_int_equal(port_node_entries(&pair.b, STORE_OLD_LINKS), 0);
    close_with(&pair, proof);
}

UNIT_TEST(headers_stay_from_the_lowest_link_of_all_proofs)
{
    struct pair pair;
    open_in(&pair, 3, 1);
    port_node_give_headers(&pair.b, &pair.a);
    const struct hash256 id = link_of(&pair.a, LINKS - 1).id;
    struct chain_proof *high = port_proof_new(pair.b.port, &id);
    assert_int_equal(step(high, &pair.a, LINKS, 0), CHAIN_PROOF_OK);
    struct chain_proof *low = prove(&pair, LINKS);
    assert_int_equal(proofs_lowest_header(pair.b.port), link_of(&pair.a, 1).tip_height);
    port_proof_free(low);
    assert_int_equal(proofs_lowest_header(pair.b.port), link_of(&pair.a, LINKS).tip_height);
    close_with(&pair, high);
}

UNIT_TEST(proof_does_not_continue_an_other_chain_that_has_begun_anew)
{
    for (uint8_t version = 1; version <= 3; version += 2) {
        struct pair pair;
        struct chain_plan plan;
        port_proof_free(begin_beside(&pair, version, &plan));
        copy_links(&pair, plan.chain);
        const struct hash256 from = link_of(&pair.a, 2).id;
        const struct now now = port_now(pair.clock_s);
        struct chain_proof *proof = port_proof_new(pair.b.port, &from);
        for (uint32_t height = 3; height <= LINKS; height++)
            assert_int_equal(step(proof, &pair.a, height, 0), CHAIN_PROOF_OK);
        pair.b.port->wants_whole_proof = true;
        struct chain_proof *whole = prove(&pair, LINKS);
        assert_int_equal(port_proof_accept(pair.b.port, whole, &plan, now), FOUND_YES);
        port_proof_free(whole);
        assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, now), FOUND_NO);
        close_with(&pair, proof);
    }
}

UNIT_TEST(proof_does_not_begin_anew_at_the_root_of_the_other_chain)
{
    struct pair pair;
    struct chain_plan plan;
    port_proof_free(begin_beside(&pair, 3, &plan));
    const uint32_t margin = history_margin(&pair.pool);
    port_node_grow(&pair.a, &(struct port_growth){.links = margin, .seconds = 30, .scripts = 1},
                   &pair.clock_s);
    copy_links(&pair, plan.chain);
    struct sharechain *other = sharechain_other(pair.b.chain);
    struct link *root = other->root;
    other->root = best_at(other, margin + 1); // as after a start from that link
    pair.b.port->wants_whole_proof = true;
    struct chain_proof *proof = prove(&pair, margin + 2);
    other->root = root;
    assert_int_equal(proof->from_height, margin + 2);
    close_with(&pair, proof);
}
