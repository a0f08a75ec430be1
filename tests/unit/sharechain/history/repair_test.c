// The store loses one record. The node must end on its peer's chain, and blame no peer.
#include <string.h>
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define BELOW_TIP 100 // links: a new node needs all records of this one

enum loss {
    LOST_GRAIN,
    LOST_LINK,
    LOST_BODY,
    LOST_SKELETON,
    LOST_TRUSTED_SKELETON, // its coinbase cannot be rebuilt
    LOST_ROOT,
    LOST_ROOT_SKELETON,
    LOST_OLD_SKELETON, // versions 1 and 2
    LOSSES_COUNT
};

static void remove_record(struct port_node *node, enum store_table table, const void *key,
                          size_t key_size)
{
    size_t before = port_node_entries(node, table);
    store_remove(node->store, table, key, key_size);
    assert_int_equal(port_node_entries(node, table), before - 1);
}

static void lose_of_share(struct port_node *node, enum store_table table, const struct entry *entry)
{
    uint8_t key[RECORD_KEY_SIZE];
    persist_key(entry->record, key);
    remove_record(node, table, key, sizeof(key));
}

static void lose_old_skeleton(struct port_node *node, uint32_t height)
{
    uint8_t key[RECORD_KEY_SIZE];
    persist_key((uint64_t)old_serial(node->chain, height) << 32 | height, key);
    remove_record(node, STORE_OLD_LINKS, key, sizeof(key));
}

static void lose(struct port_node *node, enum loss loss)
{
    const struct sharechain *chain = node->chain;
    const struct link *link = best_at(chain, chain->best->height - BELOW_TIP);
    const struct entry *grain = link->anchored;
    while (grain->link != nullptr)
        grain = grain->anchored_next;
    switch (loss) {
    case LOST_GRAIN:
    case LOST_LINK:
        lose_of_share(node, STORE_SHARES, loss == LOST_GRAIN ? grain : link->entry);
        break;
    case LOST_BODY:
    case LOST_SKELETON:
        lose_of_share(node, loss == LOST_BODY ? STORE_BODIES : STORE_SKELETONS, link->entry);
        break;
    case LOST_TRUSTED_SKELETON:
        lose_old_skeleton(node, chain->root->height + 5);
        break;
    case LOST_ROOT:
        remove_record(node, STORE_META, "root", 4);
        break;
    case LOST_ROOT_SKELETON:
        lose_old_skeleton(node, chain->root->height);
        break;
    case LOST_OLD_SKELETON:
    case LOSSES_COUNT:
        lose_old_skeleton(node, chain->root->height / 2);
        break;
    }
}

static void restart_after_loss(struct port_node *node)
{
    port_node_restart(node);
    struct sharechain_counts counts = sharechain_counts(node->chain);
    assert_int_equal(counts.waiting, 0);
    assert_int_equal(counts.waiting_bytes, 0);
}

// A new node tries to join with this one, which finds out what it cannot serve.
static void ask_for_everything(const struct pair *pair, struct port_node *node)
{
    struct port_node fresh;
    port_node_open(&fresh, &pair->pool, 60);
    struct port_sync sync = {.from = node, .to = &fresh, .clock_s = pair->clock_s};
    port_sync_run(&sync);
    port_node_close(&fresh);
}

static void repair(struct pair *pair, struct port_node *node)
{
    struct port_sync sync = {.from = &pair->a, .to = node, .clock_s = pair->clock_s};
    port_node_give_daemon(node, &pair->a);
    port_sync_run(&sync);
    assert_int_equal(sync.faults, 0);
    port_assert_equal(&pair->a, node);
}

// A skeleton is rebuilt. Without the root's record, a fetched chain looks like an unfinished one,
// and only the store can report the loss.
static size_t reports_of(enum loss loss)
{
    return loss == LOST_SKELETON || loss == LOST_ROOT ? 0 : 1;
}

// Nothing is left of the loss at the next start.
static void assert_repaired(struct pair *pair, struct port_node *node, size_t reports)
{
    assert_int_equal(node->damage_reports, reports);
    assert_false(sharechain_is_damaged(node->chain));
    assert_int_equal(stats_of(node).replacements, 0);
    port_assert_clean(node, pair->clock_s);
    port_node_restart(node);
    port_assert_equal(&pair->a, node);
    pair_assert_serves(pair, node);
    assert_int_equal(node->damage_reports, reports);
}

static void check_each_loss(void **state, bool is_at_start)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    pair_grow_far(&pair, &pair.a);
    for (enum loss loss = 0; loss < LOSSES_COUNT; loss++) {
        struct port_node node;
        // A running node never reads the root's record.
        if ((loss == LOST_OLD_SKELETON && pair.pool.version >= 3) ||
            (loss == LOST_ROOT && !is_at_start))
            continue;
        port_node_open(&node, &pair.pool, 10 + loss);
        pair_learn(&pair, &pair.a, &node);
        port_node_tidy(&node, pair.clock_s);
        lose(&node, loss);
        if (is_at_start)
            restart_after_loss(&node);
        if (!is_at_start || loss == LOST_OLD_SKELETON)
            ask_for_everything(&pair, &node);
        repair(&pair, &node);
        assert_repaired(&pair, &node, reports_of(loss));
        port_node_close(&node);
    }
    pair_close(&pair);
}

TWO_VERSIONS_TEST(record_that_is_missing_at_the_start_is_fetched_again, 1, 3)
{
    check_each_loss(state, true);
}

TWO_VERSIONS_TEST(record_that_is_lost_while_running_is_fetched_again, 2, 3)
{
    check_each_loss(state, false);
}

// Its records are of the first generation, and its chain begins at link 0.
TWO_VERSIONS_TEST(young_chain_is_repaired_too, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 2);
    pair_grow(&pair, &pair.a, 150);
    for (int i = 0; i < 2 * (LOST_SKELETON + 1); i++) {
        struct port_node node;
        enum loss loss = (enum loss)(i / 2);
        port_node_open(&node, &pair.pool, 10);
        pair_learn(&pair, &pair.a, &node);
        lose(&node, loss);
        if (i % 2 == 0)
            restart_after_loss(&node);
        else
            ask_for_everything(&pair, &node);
        repair(&pair, &node);
        assert_repaired(&pair, &node, reports_of(loss));
        port_node_close(&node);
    }
    pair_close(&pair);
}

TWO_VERSIONS_TEST(node_that_has_pruned_by_itself_is_repaired_too, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 3);
    pair_learn(&pair, &pair.a, &pair.b);
    while (sharechain_root_height(pair.b.chain) == 0) {
        pair_grow(&pair, &pair.a, 110);
        pair_learn(&pair, &pair.a, &pair.b);
    }
    lose(&pair.b, LOST_ROOT);
    port_node_restart(&pair.b);
    port_node_tidy(&pair.a, pair.clock_s);
    repair(&pair, &pair.b);
    assert_repaired(&pair, &pair.b, 1);
    pair_close(&pair);
}

// The link that credits the lost grain is a valid share, with the records of a link. They must go
// with it, also if it never becomes a link again.
VERSION_TEST(records_of_a_link_that_lost_its_grain_go_with_the_chain, 3)
{
    struct pair pair;
    pair_open(&pair, state, 5);
    pair_grow(&pair, &pair.a, 150);
    pair_learn(&pair, &pair.a, &pair.b);
    lose(&pair.b, LOST_GRAIN);
    restart_after_loss(&pair.b);
    pair_grow_far(&pair, &pair.a);
    port_node_give_daemon(&pair.b, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_close(&pair);
}

// The pool goes on during the repair, and the node follows it on its damaged chain.
TWO_VERSIONS_TEST(damaged_chain_that_grows_during_the_repair_is_replaced, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 4);
    pair_grow_far(&pair, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    lose(&pair.b, LOST_BODY);
    ask_for_everything(&pair, &pair.b);
    port_sync_begin(&pair.sync);
    while (sharechain_other(pair.b.chain) == nullptr)
        assert_true(port_sync_step(&pair.sync));
    pair.clock_s += 30;
    struct made_share link = pair_make(&pair, &pair.a, MAKER_LINK);
    assert_int_equal(pair_relay(&pair, &pair.a, &link), VERDICT_VALID);
    assert_int_equal(pair_relay(&pair, &pair.b, &link), VERDICT_VALID);
    while (port_sync_step(&pair.sync)) {
    }
    port_sync_end(&pair.sync);
    assert_tip(&pair.b, &link.id);
    uint32_t generation = pair.b.chain->home->generation_last;
    repair(&pair, &pair.b);
    assert_int_equal(pair.b.chain->home->generation_last, generation); // it did not begin again
    assert_repaired(&pair, &pair.b, 1);
    made_share_clear(&link);
    pair_close(&pair);
}
