// Rare cases at the port: extreme pools, several proofs at once, and reads that are late.
#include <errno.h>
#include <string.h>
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

UNIT_TEST(plausible_ids_end_at_the_easiest_grain_or_at_half_of_all)
{
    static const struct {
        uint32_t bits;
        uint16_t grains;
        uint8_t highest, refused; // the last byte of an id
    } cases[] = {
        {0x20100000, 4, 0x40, 0x41},
        {0x20300000, 4, 0x80, 0x81}, // the product is above the half
        {0x20410000, 4, 0x80, 0x81}, // it overflows
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct pool pool;
        struct port_node node;
        port_pool(&pool);
        pool.easiest_bits = cases[i].bits;
        pool.grains_per_link = cases[i].grains;
        port_node_open(&node, &pool, 1);
        struct hash256 id = {.bytes[31] = cases[i].highest};
        assert_true(node.table.is_plausible(node.port, &id));
        id.bytes[31] = cases[i].refused;
        assert_false(node.table.is_plausible(node.port, &id));
        port_node_close(&node);
    }
}

// A node whose start fails frees parts that it has not made.
UNIT_TEST(freeing_nothing_is_allowed)
{
    errno = EIO; // as in the clean-up after a failure
    chain_port_free(nullptr);
    port_proof_free(nullptr);
    sharechain_free(nullptr);
    assert_int_equal(errno, EIO);
}

// Sync takes all shares from one peer while it cannot check them.
VERSION_TEST(only_the_other_chain_can_be_unconfirmed, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.a.chain;
    struct chain_port *beside = pair.a.port->beside;
    struct link *root = chain->root;
    chain->root = best_at(chain, 2); // as after a start from a base that is too high
    beside->chain = chain;
    assert_true(pair.a.table.is_confirmed(pair.a.port));
    assert_false(pair.a.port->beside_table.is_confirmed(beside));
    chain->root = root;
    assert_true(pair.a.port->beside_table.is_confirmed(beside));
    beside->chain = nullptr;
    pair_close(&pair);
}

VERSION_TEST(held_links_of_other_sources_stay_when_one_is_forgotten, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    pair.clock_s += 300;
    struct made_share made = pair_make(&pair, &pair.a, MAKER_LINK);
    pair.clock_s -= 300;
    assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_UNKNOWN);
    pair.a.table.forget_source(pair.a.port, 8);
    assert_true(port_holds(pair.a.port, &made.id));
    pair.a.table.forget_source(pair.a.port, 9);
    assert_false(port_holds(pair.a.port, &made.id));
    made_share_clear(&made);
    pair_close(&pair);
}

// The number of old headers that are read before one is late; 0: none is.
static unsigned *recalls_until_late(void)
{
    static unsigned count;
    return &count;
}

// Reads of the header with the id at this address are late; nullptr: none are.
static const struct hash256 **late_id(void)
{
    static const struct hash256 *id;
    return &id;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(header_chain_recall) __real_header_chain_recall, __wrap_header_chain_recall;
typeof(header_chain_read) __real_header_chain_read, __wrap_header_chain_read;

enum found __wrap_header_chain_recall(struct header_chain *chain, const struct hash256 *id,
                                      const struct header_node **node)
{
    *node = nullptr;
    if (*recalls_until_late() > 0 && --*recalls_until_late() == 0)
        return FOUND_LATER;
    return __real_header_chain_recall(chain, id, node);
}

enum found __wrap_header_chain_read(const struct header_chain *chain, const struct hash256 *id,
                                    const struct header_node **node)
{
    *node = nullptr;
    return id == *late_id() ? FOUND_LATER : __real_header_chain_read(chain, id, node);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

// `b` proves all links of `a`. The header of each is late at first.
static struct chain_proof *prove(struct pair *pair)
{
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    struct chain_proof_state step;
    port_node_give_headers(&pair->b, &pair->a);
    port_link_locator(pair->b.port, 1, ids);
    struct chain_proof *proof = port_proof_new(pair->b.port, &pair->pool.id);
    for (uint32_t height = 1; height <= port_node_height(&pair->a); height++) {
        struct buffer list = buffer_init(SIZE_MAX);
        assert_int_equal(sharechain_skeletons_from(pair->a.chain, height, 1, &list), FOUND_YES);
        *recalls_until_late() = 1;
        assert_int_equal(port_proof_step(proof, list.data + 2, list.size - 2, &step),
                         CHAIN_PROOF_AGAIN);
        assert_int_equal(port_proof_step(proof, list.data + 2, list.size - 2, &step),
                         CHAIN_PROOF_OK);
        buffer_clear(&list);
    }
    return proof;
}

// Versions 1 and 2 estimate their start. Without these headers, it would be too high or too low.
VERSION_TEST(late_header_delays_a_proof_and_the_choice_of_its_start, 1)
{
    struct pair pair;
    struct chain_plan plan;
    pair_open(&pair, state, 1);
    pair_grow(&pair, &pair.a, 200);
    struct chain_proof *proof = prove(&pair);
    const struct now now = port_now(pair.clock_s);
    for (unsigned late = 1; late <= 2; late++) {
        *recalls_until_late() = late;
        assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, now), FOUND_LATER);
    }
    assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, now), FOUND_YES);
    port_proof_free(proof);
    pair_close(&pair);
}

VERSION_TEST(older_proof_is_accepted_and_freed_beside_a_newer_one, 3)
{
    struct pair pair;
    struct chain_plan plan;
    pair_open(&pair, state, 1);
    struct chain_proof *older = prove(&pair);
    struct chain_proof *empty = port_proof_new(pair.b.port, &pair.pool.id);
    assert_int_equal(port_proof_accept(pair.b.port, older, &plan, port_now(pair.clock_s)),
                     FOUND_YES);
    port_proof_free(older);
    assert_true(pair.b.port->proofs == empty && empty->next == nullptr);
    port_proof_free(empty);
    pair_close(&pair);
}

// `b` fetches the first six links of `a` beside its own chain.
static void begin_other_chain(struct pair *pair)
{
    pair->b.port->wants_whole_proof = true;
    pair->sync.links_max = 6;
    pair->sync.clock_s = pair->clock_s;
    assert_true(port_sync_run(&pair->sync));
    assert_int_equal(sharechain_tip_height(sharechain_other(pair->b.chain)), 6);
}

// A proof from such a link would continue the other chain, although the own one can take its links.
VERSION_TEST(locator_leaves_out_links_of_the_other_chain_that_the_own_one_has, 3)
{
    struct pair pair;
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    pair_open(&pair, state, 1);
    pair_learn(&pair, &pair.a, &pair.b);
    pair_grow(&pair, &pair.a, 3);
    begin_other_chain(&pair);
    const struct hash256 own = tip_of(&pair.b);
    port_link_locator(pair.b.port, 1, ids);
    assert_true(hash_equal(&ids[0], &own));
    pair_close(&pair);
}

// A peer can repeat its proof at no cost.
VERSION_TEST(refusals_of_a_deep_fork_are_all_counted_and_logged_within_a_budget, 3)
{
    struct pair pair;
    struct chain_plan plan;
    static struct test_log lines;
    pair_open(&pair, state, 1);
    struct port_growth growth = {
        .links = CHAIN_PORT_FORK_MAX + 1, .seconds = 30, .block_links = 20, .scripts = 1};
    int64_t parted_s = pair.clock_s;
    port_node_grow(&pair.b, &growth, &parted_s);
    port_node_grow(&pair.a, &growth, &pair.clock_s);
    struct chain_proof *proof = prove(&pair);
    log_free(pair.b.env.log);
    pair.b.env.log = test_log_new(&lines, LOG_ERROR);
    for (size_t i = 0; i < LOG_BUDGET_BURST + 10; i++)
        assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, port_now(pair.clock_s)),
                         FOUND_NO);
    assert_int_equal(stats_of(&pair.b).deep_forks_refused, LOG_BUDGET_BURST + 10);
    assert_int_equal(test_log_count(&lines, "deep fork"), LOG_BUDGET_BURST);
    port_proof_free(proof);
    pair_close(&pair);
}

// `b` proves the links of `a` above its own. `a` claims to keep those from `oldest` on.
static struct chain_proof *prove_from_tip(struct pair *pair, uint32_t oldest)
{
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    struct chain_proof_state step;
    const struct hash256 from = tip_of(&pair->b);
    port_node_give_headers(&pair->b, &pair->a);
    port_link_locator(pair->b.port, oldest, ids);
    struct chain_proof *proof = port_proof_new(pair->b.port, &from);
    while (proof->walk.height < port_node_height(&pair->a)) {
        struct buffer list = buffer_init(SIZE_MAX);
        assert_int_equal(sharechain_skeletons_from(pair->a.chain, proof->walk.height + 1, 1, &list),
                         FOUND_YES);
        assert_int_equal(port_proof_step(proof, list.data + 2, list.size - 2, &step),
                         CHAIN_PROOF_OK);
        buffer_clear(&list);
    }
    return proof;
}

// Only versions 1 and 2 have a choice of start.
VERSION_TEST(start_that_saves_few_links_is_taken_only_if_the_peer_has_pruned_them, 1)
{
    struct pair pair;
    struct chain_plan plan;
    pair_open(&pair, state, 1);
    pair_learn(&pair, &pair.a, &pair.b);
    const uint32_t here = port_node_height(&pair.b);
    for (int64_t start = -1; start <= here;) {
        pair_grow(&pair, &pair.a, 30);
        struct chain_proof *proof = prove_from_tip(&pair, 1);
        assert_int_not_equal(proof_start(proof, &start), FOUND_LATER);
        port_proof_free(proof);
    }
    for (uint32_t oldest = 1; oldest <= 1 + here; oldest += here) {
        struct chain_proof *proof = prove_from_tip(&pair, oldest);
        assert_int_equal(port_proof_accept(pair.b.port, proof, &plan, port_now(pair.clock_s)),
                         FOUND_YES);
        assert_int_equal(plan.chain != nullptr, oldest > 1);
        port_proof_free(proof);
    }
    pair_close(&pair);
}

VERSION_TEST(late_tip_of_the_daemon_delays_a_replacement_and_never_refuses_it, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    pair_grow(&pair, &pair.b, 1);
    pair_grow(&pair, &pair.a, 12);
    const struct hash256 own = tip_of(&pair.b), proven = tip_of(&pair.a);
    port_node_give_daemon(&pair.b, &pair.a);
    pair.b.port->wants_whole_proof = true;
    pair.sync.clock_s = pair.clock_s;
    *late_id() = &pair.b.port->daemon_tip;
    port_sync_begin(&pair.sync);
    while (port_sync_now(&pair.sync).mono.ms < port_now(pair.clock_s + 60).mono.ms)
        assert_true(port_sync_step(&pair.sync));
    assert_tip(&pair.b, &own);
    assert_int_equal(stats_of(&pair.b).deep_forks_refused, 0);
    *late_id() = nullptr;
    while (port_sync_step(&pair.sync)) {
    }
    assert_true(port_sync_end(&pair.sync));
    assert_tip(&pair.b, &proven);
    pair_close(&pair);
}
