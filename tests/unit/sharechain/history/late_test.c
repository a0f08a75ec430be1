// Nodes whose reads of the store may all be late.
#include <string.h>
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define CACHED 4096 // reads

// Half of the reads that miss its cache are late, also of records that were just put. The cache is
// far smaller than a chain.
struct slow_disk {
    struct store_kind kind; // must be first
    const struct store_kind *quick;
    const struct env *env;
    uint64_t cache[CACHED];
    bool is_always_late; // if a read misses the cache
    size_t late_count;
};

static struct slow_disk *disk_of(const struct store *store)
{
    return (struct slow_disk *)(uintptr_t)store->kind;
}

static bool is_late(struct slow_disk *disk, enum store_table table, const uint8_t *key, size_t size)
{
    uint64_t hash = table + 1;
    for (size_t i = 0; i < size; i++)
        hash = hash * 131 + key[i];
    bool is_cached = disk->cache[hash % CACHED] == hash;
    disk->cache[hash % CACHED] = hash;
    if (is_cached || (!disk->is_always_late && env_random_below(disk->env, 2) == 0))
        return false;
    disk->late_count++;
    return true;
}

static enum found slow_get(struct store *store, enum store_table table, const void *key,
                           size_t key_size, struct buffer *out)
{
    struct slow_disk *disk = disk_of(store);
    return is_late(disk, table, key, key_size) ? FOUND_LATER
                                               : disk->quick->get(store, table, key, key_size, out);
}

static enum found slow_each(struct store *store, const struct store_range *range)
{
    struct slow_disk *disk = disk_of(store);
    return is_late(disk, range->table, range->from, range->from_size)
               ? FOUND_LATER
               : disk->quick->each(store, range);
}

static void slow_down(struct slow_disk *disk, struct port_node *node)
{
    const struct store_kind *quick = node->store->kind;
    store_end_start(node->store);
    *disk = (struct slow_disk){.kind = *quick, .quick = quick, .env = &node->env};
    disk->kind.get = slow_get;
    disk->kind.each = slow_each;
    node->store->kind = &disk->kind;
}

static void speed_up(const struct slow_disk *disk, struct port_node *node)
{
    node->store->kind = disk->quick;
}

// `a` mines and prunes, and `b` catches up, while both disks are slow.
static void grow_and_learn(struct pair *pair, bool is_far)
{
    struct slow_disk disks[2];
    slow_down(&disks[0], &pair->a);
    slow_down(&disks[1], &pair->b);
    size_t told = pair->a.told_links;
    uint32_t height = port_node_height(&pair->a);
    if (is_far)
        pair_grow_far(pair, &pair->a);
    else
        pair_grow(pair, &pair->a, 90);
    assert_int_equal(pair->a.told_links - told, port_node_height(&pair->a) - height);
    speed_up(&disks[0], &pair->a); // its store stands in for the daemon of b
    port_node_give_daemon(&pair->b, &pair->a);
    pair->a.store->kind = &disks[0].kind;
    pair->sync.clock_s = pair->clock_s;
    assert_true(port_sync_run(&pair->sync));
    port_node_tidy(&pair->a, pair->clock_s);
    port_node_tidy(&pair->b, pair->clock_s);
    assert_true(disks[0].late_count > 0 && (!is_far || disks[1].late_count > 0));
    speed_up(&disks[0], &pair->a);
    speed_up(&disks[1], &pair->b);
    assert_int_equal(pair->sync.faults, 0);
    assert_int_equal(pair->a.damage_reports + pair->b.damage_reports, 0);
    assert_int_equal(pair->b.port->refetches, 0);
    assert_int_equal(sharechain_prune(pair->a.chain, 1), 0);
    assert_int_equal(sharechain_prune(pair->b.chain, 1), 0);
    port_assert_equal(&pair->a, &pair->b);
    port_assert_clean(&pair->b, pair->clock_s);
}

TWO_VERSIONS_TEST(nodes_sync_serve_prune_and_agree, 2, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    grow_and_learn(&pair, true); // b joins at a base
    grow_and_learn(&pair, false);
    grow_and_learn(&pair, true); // its chain is replaced
    assert_true(sharechain_root_height(pair.a.chain) > 0);
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

struct forger {
    struct pair *pair;
    size_t lies;
};

// Alters one link whose coinbase the other chain cannot check.
static void alter_body_root(void *context, uint8_t *bytes, size_t size)
{
    struct forger *forger = context;
    const struct pair *pair = forger->pair;
    const struct sharechain *other = sharechain_other(pair->b.chain);
    struct share share;
    assert_true(share_decode(&pair->pool, bytes, size, &share));
    struct hash256 id = header_id(share.header);
    if (forger->lies > 0 || other == nullptr ||
        share.info.link_height != sharechain_whole_from(other) + 20 ||
        sharechain_link_verdict(pair->a.chain, &id, nullptr) != VERDICT_VALID)
        return;
    share.info.body_root.bytes[0] ^= 1;
    struct buffer out = buffer_init_fixed(bytes, size);
    share_encode(&share, &out);
    forger->lies++;
}

VERSION_TEST(altered_link_whose_skeleton_is_late_comes_from_another_peer, 3)
{
    struct pair pair;
    struct slow_disk disk;
    struct forger forger = {.pair = &pair};
    pair_open(&pair, state, 5);
    pair_grow_far(&pair, &pair.a);
    slow_down(&disk, &pair.b);
    disk.is_always_late = true;
    pair.sync.meddle = alter_body_root;
    pair.sync.context = &forger;
    pair.sync.second = &pair.a;
    assert_true(port_sync_run(&pair.sync));
    speed_up(&disk, &pair.b);
    assert_int_equal(forger.lies, 1);
    assert_int_equal(pair.sync.faults, 0);
    assert_int_equal(pair.b.chain->home->generation_last, 1);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

VERSION_TEST(link_whose_body_arrives_after_a_restart_waits_for_its_share, 3)
{
    struct pair pair;
    struct hanging_store hanging;
    pair_open(&pair, state, 2);
    struct made_share made = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &made), VERDICT_VALID);
    made_share_clear(&made);
    made = pair_make(&pair, &pair.a, MAKER_LINK);
    const struct share_arrival alone = {.source = 1, .bytes = made.bytes, .size = made.size};
    assert_int_equal(sharechain_add_share(pair.a.chain, &alone), VERDICT_VALID);
    port_node_restart(&pair.a);
    size_t told = pair.a.told_links;
    size_t skeletons = port_node_entries(&pair.a, STORE_SKELETONS);
    port_node_tidy(&pair.a, pair.clock_s);
    hanging_store_hang(&hanging, pair.a.store);
    sharechain_add_body(pair.a.chain, made.body, made.body_size, 1);
    port_node_tidy(&pair.a, pair.clock_s);
    assert_true(chain_port_next_deadline(pair.a.port).ms > port_now(pair.clock_s).mono.ms);
    hanging_store_respond(&hanging, pair.a.store);
    chain_port_disk_answered(pair.a.port);
    port_node_tidy(&pair.a, pair.clock_s);
    assert_tip(&pair.a, &made.id);
    assert_int_equal(pair.a.told_links, told + 1);
    assert_int_equal(port_node_entries(&pair.a, STORE_SKELETONS), skeletons + 1);
    made_share_clear(&made);
    pair_close(&pair);
}

VERSION_TEST(pruning_asks_a_silent_disk_once_a_second_and_continues, 3)
{
    struct pair pair;
    struct hanging_store hanging;
    pair_open(&pair, state, 4);
    sharechain_keep_root(pair.a.chain, true);
    pair_grow(&pair, &pair.a, 1250);
    sharechain_keep_root(pair.a.chain, false);
    store_end_start(pair.a.store);
    hanging_store_hang(&hanging, pair.a.store);
    assert_int_equal(sharechain_prune(pair.a.chain, 1), 0);
    struct now now = port_now(++pair.clock_s);
    pair.clock_s += 10;
    for (; now.mono.ms < port_now(pair.clock_s).mono.ms;
         now.mono = chain_port_next_deadline(pair.a.port))
        chain_port_tick(pair.a.port, now);
    assert_in_range(hanging.reads, 10, 30);
    hanging_store_respond(&hanging, pair.a.store);
    port_node_tidy(&pair.a, pair.clock_s);
    assert_true(sharechain_root_height(pair.a.chain) > 0);
    pair_close(&pair);
}

// A store in which only the read with this number fails.
static enum found get_but_one(struct store *store, enum store_table table, const void *key,
                              size_t key_size, struct buffer *out)
{
    struct slow_disk *disk = disk_of(store);
    return disk->late_count-- == 0 ? FOUND_LATER
                                   : disk->quick->get(store, table, key, key_size, out);
}

static enum found each_but_one(struct store *store, const struct store_range *range)
{
    struct slow_disk *disk = disk_of(store);
    return disk->late_count-- == 0 ? FOUND_LATER : disk->quick->each(store, range);
}

VERSION_TEST(any_failed_read_refuses_the_load_and_changes_nothing, 3)
{
    struct pair pair;
    struct slow_disk disk;
    struct error error;
    pair_open(&pair, state, 3);
    pair_grow_far(&pair, &pair.a);
    uint64_t sequence = store_durable(pair.a.store);
    slow_down(&disk, &pair.a);
    disk.kind.get = get_but_one;
    disk.kind.each = each_but_one;
    for (size_t failing = 0; failing < 16; failing++) {
        struct sharechain *chain = sharechain_new(&pair.a.env, &pair.pool, pair.a.store, nullptr);
        disk.late_count = failing;
        assert_false(sharechain_load(chain, &error));
        assert_non_null(strstr(error.text, "cannot read the share-chain"));
        assert_int_equal(store_durable(pair.a.store), sequence);
        sharechain_free(chain);
    }
    speed_up(&disk, &pair.a);
    pair_close(&pair);
}
