// Headers from peers, on a chain with the rules of testnet4 and a minimum difficulty of two hashes.
// Some tests change the rule for bits to ASERT.
#include <string.h>
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

#define SOURCE      7
#define EASY_BITS   0x207fffffu
#define REAL_BITS   0x1e7ffff0u // just over 2^16 times harder
#define BURST       4096
#define CHEAP_S     1201 // after its parent, a header has the minimum difficulty
#define HALF_LIFE_S 172800

struct scene {
    struct chain_params params;
    struct pool pool;
    struct port_node peer, node;
    int64_t clock_s;
    uint64_t salt;
};

static void scene_open(struct scene *scene, uint32_t anchor_bits)
{
    memset(scene, 0, sizeof(*scene));
    port_pool_version(&scene->pool, 3);
    scene->params = *chain_params_by_name("testnet4");
    scene->params.bits_limit = EASY_BITS;
    scene->pool.chain = &scene->params;
    struct header anchor = header_decode(scene->pool.anchor_header);
    anchor.bits = anchor_bits;
    header_encode(&anchor, scene->pool.anchor_header);
    port_node_open(&scene->peer, &scene->pool, 1);
    port_node_open(&scene->node, &scene->pool, 2);
    scene->clock_s = anchor.time;
}

static void scene_close(struct scene *scene)
{
    port_node_close(&scene->peer);
    port_node_close(&scene->node);
}

static const struct header_node *best_of(const struct port_node *node)
{
    return header_chain_best(sharechain_headers(node->chain));
}

// The peer gets a child of its header `parent`.
static const struct header_node *mine(struct scene *scene, const struct header_node *parent,
                                      uint32_t seconds)
{
    uint8_t bytes[HEADER_SIZE];
    maker_header(scene->peer.chain, parent, parent->time + seconds, ++scene->salt, bytes);
    assert_int_equal(sharechain_add_header(scene->peer.chain, bytes), VERDICT_VALID);
    struct hash256 id = header_id(bytes);
    return header_chain_find(sharechain_headers(scene->peer.chain), &id);
}

static enum verdict give(struct scene *scene, const uint8_t *bytes, size_t count)
{
    const struct network_chain *table = &scene->node.table;
    return table->add_headers(table->context, SOURCE, bytes, count, port_now(scene->clock_s));
}

// Both get a cheap header on the best one, at its time.
static void extend(struct scene *scene)
{
    const struct header_node *header = mine(scene, best_of(&scene->peer), CHEAP_S);
    scene->clock_s = header->time;
    assert_int_equal(give(scene, header->bytes, 1), VERDICT_VALID);
}

// Gives the node cheap rivals of its best header until it ignores one. Returns their number.
static size_t flood(struct scene *scene)
{
    const struct header_node *parent = best_of(&scene->node)->parent;
    uint8_t bytes[HEADER_SIZE];
    for (size_t count = 0; count <= 4 * BURST; count++) {
        maker_header(scene->node.chain, parent, parent->time + CHEAP_S, ++scene->salt, bytes);
        enum verdict verdict = give(scene, bytes, 1);
        if (verdict == VERDICT_IGNORED)
            return count;
        assert_int_equal(verdict, VERDICT_VALID);
    }
    fail_msg("no header was ignored");
    return 0;
}

UNIT_TEST(cheap_forks_come_from_a_budget)
{
    struct scene scene;
    scene_open(&scene, REAL_BITS);
    const struct header_node *anchor = best_of(&scene.peer);
    extend(&scene);
    assert_int_equal(flood(&scene), BURST);
    scene.clock_s += 600;
    assert_int_equal(flood(&scene), 10);
    assert_int_equal(port_node_entries(&scene.node, STORE_HEADERS), 1 + BURST + 10);
    // Known headers, those of the daemon and those with real work cost nothing.
    assert_int_equal(give(&scene, best_of(&scene.peer)->bytes, 1), VERDICT_VALID);
    const struct header_node *cheap = mine(&scene, anchor, CHEAP_S);
    assert_int_equal(give(&scene, cheap->bytes, 1), VERDICT_IGNORED);
    assert_int_equal(sharechain_add_daemon_headers(scene.node.chain, cheap->bytes, 1),
                     VERDICT_VALID);
    assert_int_equal(give(&scene, mine(&scene, anchor, 600)->bytes, 1), VERDICT_VALID);
    scene_close(&scene);
}

// A stranger holds the best header and empties the budget. The real chain goes on with easy blocks.
UNIT_TEST(header_with_real_work_frees_its_last_sixteen_ancestors)
{
    struct scene scene;
    uint8_t headers[18][HEADER_SIZE], wrong[2][HEADER_SIZE];
    scene_open(&scene, REAL_BITS);
    const struct header_node *real = best_of(&scene.peer);
    for (size_t i = 0; i < 20; i++)
        extend(&scene);
    flood(&scene);
    for (size_t i = 0; i < 18; i++) {
        real = mine(&scene, real, i < 17 ? CHEAP_S : 600);
        memcpy(headers[i], real->bytes, HEADER_SIZE);
    }
    assert_int_equal(give(&scene, headers[0], 18), VERDICT_IGNORED);
    assert_int_equal(sharechain_add_header(scene.node.chain, headers[0]), VERDICT_VALID);
    size_t count = port_node_entries(&scene.node, STORE_HEADERS);
    assert_int_equal(give(&scene, headers[1], 16), VERDICT_IGNORED);
    memcpy(wrong[0], headers[1], HEADER_SIZE); // which is not the parent of the last one
    memcpy(wrong[1], headers[17], HEADER_SIZE);
    assert_int_equal(give(&scene, wrong[0], 2), VERDICT_IGNORED);
    headers[17][HEADER_SIZE - 1] ^= 0x80; // it now only claims its work
    assert_int_equal(give(&scene, headers[1], 17), VERDICT_IGNORED);
    assert_int_equal(port_node_entries(&scene.node, STORE_HEADERS), count);
    headers[17][HEADER_SIZE - 1] ^= 0x80;
    assert_int_equal(give(&scene, headers[1], 17), VERDICT_VALID);
    assert_true(hash_equal(&best_of(&scene.node)->id, &real->id));
    scene_close(&scene);
}

UNIT_TEST(header_over_the_budget_is_not_checked)
{
    struct scene scene;
    uint8_t bytes[HEADER_SIZE];
    scene_open(&scene, REAL_BITS);
    extend(&scene);
    struct header header = header_decode(best_of(&scene.peer)->bytes);
    header.bits--;
    header_encode(&header, bytes);
    assert_int_equal(give(&scene, bytes, 1), VERDICT_INVALID);
    assert_int_equal(flood(&scene), BURST - 1);
    header.nonce++;
    header_encode(&header, bytes);
    assert_int_equal(give(&scene, bytes, 1), VERDICT_IGNORED);
    scene_close(&scene);
}

// testnet4 begins at the minimum difficulty, and most of its later blocks have it too.
UNIT_TEST(cheap_history_is_fetched_whole)
{
    struct scene scene;
    scene_open(&scene, EASY_BITS);
    // A retarget from such an easy target overflows, and its header then takes at least as many
    // hashes as a period has seconds. This keeps those headers cheap too.
    scene.params.spacing = 1;
    extend(&scene);
    flood(&scene);
    for (size_t i = 0; i < 2 * BURST; i++)
        mine(&scene, best_of(&scene.peer), CHEAP_S);
    const struct header_node *best = best_of(&scene.peer);
    // The budget stays empty: only the wall clock moves.
    struct now now = {.mono = port_now(scene.clock_s).mono, .wall = port_now(best->time).wall};
    for (int64_t height = 1; height <= best->height; height++) {
        const uint8_t *bytes = header_node_ancestor(best, height)->bytes;
        assert_int_equal(scene.node.table.add_headers(scene.node.port, SOURCE, bytes, 1, now),
                         VERDICT_VALID);
    }
    scene_close(&scene);
}

UNIT_TEST(headers_ahead_of_the_clock_do_not_move_the_cut)
{
    struct scene scene;
    uint8_t headers[200][HEADER_SIZE];
    scene_open(&scene, REAL_BITS);
    extend(&scene);
    const struct header_node *tip = best_of(&scene.peer);
    chain_port_set_daemon_tip(scene.node.port, &tip->id);
    for (size_t i = 0; i < 200; i++)
        memcpy(headers[i], mine(&scene, best_of(&scene.peer), CHEAP_S)->bytes, HEADER_SIZE);
    assert_int_equal(give(&scene, headers[0], 200), VERDICT_IGNORED);
    assert_int_equal(best_of(&scene.node)->height, tip->height + 5);
    assert_int_equal(sharechain_coin_height(scene.node.chain), tip->height);
    // A rival of a known header cannot raise the best one, and a valid share may build on it.
    assert_int_equal(give(&scene, mine(&scene, tip, 30 * 86400)->bytes, 1), VERDICT_VALID);
    scene.clock_s += CHEAP_S;
    assert_int_equal(give(&scene, headers[0], 6), VERDICT_VALID);
    scene_close(&scene);
}

// The anchor is on the schedule.
static const struct header_node *open_asert_at(struct scene *scene, uint32_t anchor_bits)
{
    scene_open(scene, anchor_bits);
    const struct header_node *anchor = best_of(&scene->peer);
    scene->params.bits_rule = BITS_ASERT;
    scene->params.has_easy_blocks = false;
    scene->params.asert = (struct asert_schedule){
        .bits = anchor->bits, .time = anchor->time, .half_life_s = HALF_LIFE_S};
    return anchor;
}

// The anchor is 2^10 times harder than the limit.
static const struct header_node *open_asert(struct scene *scene)
{
    return open_asert_at(scene, 0x1f1fff00);
}

static enum verdict verdict_on(const struct scene *scene, const struct header_node *header)
{
    return header_chain_verdict(sharechain_headers(scene->node.chain), &header->id);
}

UNIT_TEST(asert_header_far_easier_than_the_anchor_comes_only_from_the_daemon)
{
    struct scene scene;
    uint8_t headers[3][HEADER_SIZE];
    const struct header_node *anchor = open_asert(&scene);
    scene.clock_s += 100 * HALF_LIFE_S;
    const struct header_node *late = mine(&scene, anchor, 600 + 8 * HALF_LIFE_S);
    const struct header_node *easiest = mine(&scene, late, 600); // exactly 256 times easier
    const struct header_node *later = mine(&scene, easiest, 700);
    const struct header_node *cheap = mine(&scene, later, 1);
    const struct header_node *child = mine(&scene, cheap, 1); // hard enough again
    memcpy(headers[0], later->bytes, HEADER_SIZE);
    memcpy(headers[1], cheap->bytes, HEADER_SIZE);
    memcpy(headers[2], child->bytes, HEADER_SIZE);
    assert_int_equal(give(&scene, late->bytes, 1), VERDICT_VALID);
    assert_int_equal(give(&scene, easiest->bytes, 1), VERDICT_VALID);
    assert_int_equal(sharechain_add_daemon_headers(scene.node.chain, later->bytes, 1),
                     VERDICT_VALID);
    assert_int_equal(give(&scene, headers[0], 3), VERDICT_IGNORED);
    assert_int_equal(give(&scene, child->bytes, 1), VERDICT_UNKNOWN);
    assert_int_equal(port_node_entries(&scene.node, STORE_HEADERS), 3);
    assert_int_equal(verdict_on(&scene, cheap), VERDICT_UNKNOWN);
    assert_int_equal(sharechain_add_daemon_headers(scene.node.chain, cheap->bytes, 1),
                     VERDICT_VALID);
    assert_int_equal(verdict_on(&scene, child), VERDICT_UNKNOWN); // it was not kept
    assert_int_equal(give(&scene, headers[0], 3), VERDICT_VALID);
    assert_int_equal(verdict_on(&scene, child), VERDICT_VALID);
    scene_close(&scene);
}

UNIT_TEST(asert_chain_with_easy_blocks_is_followed_down_to_the_lowest_difficulty)
{
    struct scene scene;
    const struct header_node *header = open_asert(&scene);
    scene.params.has_easy_blocks = true;
    scene.clock_s += 20 * HALF_LIFE_S;
    header = mine(&scene, header, 20 * HALF_LIFE_S);
    assert_int_equal(give(&scene, header->bytes, 1), VERDICT_VALID);
    const struct header_node *child = mine(&scene, header, 1);
    assert_int_equal(child->usual_bits, EASY_BITS);
    assert_int_equal(give(&scene, child->bytes, 1), VERDICT_VALID);
    // The clock still limits a branch that is not the highest.
    assert_int_equal(give(&scene, mine(&scene, header, 10801)->bytes, 1), VERDICT_IGNORED);
    scene_close(&scene);
}

UNIT_TEST(easy_fast_header_is_at_most_twelve_minutes_ahead)
{
    struct scene scene;
    const struct header_node *anchor = open_asert(&scene);
    scene.params.has_easy_blocks = true;
    scene.params.fast_time = anchor->time + 1;
    const struct header_node *last_slow = mine(&scene, anchor, 600);
    scene.clock_s = last_slow->time;
    assert_int_equal(give(&scene, last_slow->bytes, 1), VERDICT_VALID);
    assert_int_equal(give(&scene, mine(&scene, last_slow, 721)->bytes, 1), VERDICT_IGNORED);
    const struct header_node *easy = mine(&scene, last_slow, 720);
    assert_int_equal(easy->bits, EASY_BITS);
    assert_int_equal(give(&scene, easy->bytes, 1), VERDICT_VALID);
    assert_int_equal(give(&scene, mine(&scene, easy, 120)->bytes, 1), VERDICT_VALID); // it has work
    scene_close(&scene);
}

// The late header has the anchor's bits. Each share on it would be a block, and blocks are kept and
// recorded whatever they cost.
UNIT_TEST(asert_header_whose_children_are_cheap_is_ignored)
{
    struct scene scene;
    const struct header_node *anchor = open_asert(&scene);
    scene.clock_s += 100 * HALF_LIFE_S;
    const struct header_node *late = mine(&scene, anchor, 700 + 8 * HALF_LIFE_S);
    assert_int_equal(give(&scene, late->bytes, 1), VERDICT_IGNORED);
    assert_int_equal(verdict_on(&scene, late), VERDICT_UNKNOWN);
    scene_close(&scene);
}

// On other chains, a rival of a known header may have any time.
UNIT_TEST(asert_header_three_hours_ahead_is_ignored_until_its_time)
{
    struct scene scene;
    const struct header_node *anchor = open_asert(&scene);
    extend(&scene);
    const struct header_node *early = mine(&scene, anchor, CHEAP_S + 3 * 3600 + 1);
    assert_int_equal(give(&scene, early->bytes, 1), VERDICT_IGNORED);
    assert_int_equal(verdict_on(&scene, early), VERDICT_UNKNOWN);
    scene.clock_s++;
    assert_int_equal(give(&scene, early->bytes, 1), VERDICT_VALID);
    scene_close(&scene);
}

// The peer mines links that become much harder than the easiest ones, and the node learns them.
static void grow_pool(struct scene *scene)
{
    const struct port_growth fast = {.links = 20, .seconds = 1, .scripts = 3};
    extend(scene);
    port_node_grow(&scene->peer, &fast, &scene->clock_s);
    struct port_sync sync = {.from = &scene->peer, .to = &scene->node, .clock_s = scene->clock_s};
    assert_true(port_sync_run(&sync));
}

static struct made_share make_on(struct scene *scene, const struct header_node *prev,
                                 enum maker_want want)
{
    struct made_share made;
    const struct maker_spec spec = {.prev = prev->id,
                                    .now = {scene->clock_s * 1000},
                                    .script = maker_script(1),
                                    .want = want,
                                    .salt = ++scene->salt};
    assert_true(maker_share(scene->peer.chain, &spec, &made));
    return made;
}

static enum verdict relay(struct scene *scene, const struct made_share *made)
{
    const struct share_arrival arrival = {
        .source = SOURCE, .bytes = made->bytes, .size = made->size};
    return scene->node.table.add_share(scene->node.port, &arrival, port_now(scene->clock_s));
}

// Changes the nonce until the share has no work to speak of.
static void remove_work(const struct scene *scene, struct made_share *made)
{
    struct share share;
    assert_true(share_decode(&scene->pool, made->bytes, made->size, &share));
    do {
        share.header[HEADER_SIZE - 1]++;
        made->id = header_id(share.header);
    } while (made->id.bytes[31] < 0xc0);
    struct buffer out = buffer_init_fixed(made->bytes, sizeof(made->bytes));
    share_encode(&share, &out);
}

UNIT_TEST(share_with_work_pays_for_its_stale_header)
{
    struct scene scene;
    scene_open(&scene, EASY_BITS);
    grow_pool(&scene);
    flood(&scene);
    const struct header_node *stale = mine(&scene, best_of(&scene.peer)->parent, CHEAP_S);
    struct made_share grain = make_on(&scene, stale, MAKER_GRAIN);
    struct made_share invented = grain;
    remove_work(&scene, &invented);
    assert_int_not_equal(relay(&scene, &invented), VERDICT_VALID);
    assert_int_equal(give(&scene, stale->bytes, 1), VERDICT_IGNORED);
    assert_int_equal(relay(&scene, &grain), VERDICT_UNKNOWN);
    assert_int_equal(give(&scene, stale->bytes, 1), VERDICT_VALID);
    assert_true(sharechain_has_share(scene.node.chain, &grain.id));
    made_share_clear(&grain);
    scene_close(&scene);
}

UNIT_TEST(chain_on_stale_headers_is_fetched_in_a_flood)
{
    struct scene scene;
    scene_open(&scene, EASY_BITS);
    grow_pool(&scene);
    for (size_t i = 0; i < 20; i++) {
        enum maker_want want = i % 2 == 0 ? MAKER_GRAIN : MAKER_LINK;
        const struct header_node *stale = mine(&scene, best_of(&scene.peer)->parent, CHEAP_S);
        scene.clock_s += 15;
        struct made_share made = make_on(&scene, stale, want);
        assert_int_equal(maker_add(scene.peer.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
        made_share_clear(&made);
    }
    flood(&scene);
    struct port_sync sync = {.from = &scene.peer, .to = &scene.node, .clock_s = scene.clock_s};
    assert_true(port_sync_run(&sync));
    assert_int_equal(sync.faults, 0);
    port_assert_equal(&scene.peer, &scene.node);
    scene_close(&scene);
}

// Both get headers until the present ones have left the node's memory. Then its disk hangs.
static void age_and_hang(struct scene *scene, struct hanging_store *hanging)
{
    for (size_t i = 0; i < HEADER_CHAIN_RECENT + 300; i++)
        extend(scene);
    port_node_tidy(&scene->node, scene->clock_s);
    store_end_start(scene->node.store);
    hanging_store_hang(hanging, scene->node.store);
}

// The port's deadline is in the future while the disk hangs. Then the disk answers.
static void wait_and_respond(struct scene *scene, const struct hanging_store *hanging)
{
    port_node_tidy(&scene->node, scene->clock_s);
    assert_true(chain_port_next_deadline(scene->node.port).ms > port_now(scene->clock_s).mono.ms);
    hanging_store_respond(hanging, scene->node.store);
    chain_port_disk_answered(scene->node.port);
    port_node_tidy(&scene->node, scene->clock_s);
}

UNIT_TEST(header_on_a_parent_that_is_late_is_added_when_the_disk_answers)
{
    struct scene scene;
    struct hanging_store hanging;
    scene_open(&scene, EASY_BITS);
    for (size_t i = 0; i < 20; i++)
        extend(&scene);
    const struct header_node *stale = mine(&scene, best_of(&scene.peer)->parent, CHEAP_S);
    const struct header_node *of_daemon = mine(&scene, stale->parent, CHEAP_S);
    age_and_hang(&scene, &hanging);
    for (size_t i = 0; i <= BURST; i++) // attempts cost nothing
        assert_int_equal(give(&scene, stale->bytes, 1), VERDICT_LATER);
    // Otherwise sync would conclude that the peer has not supplied it.
    assert_false(scene.node.table.is_ready(scene.node.port, 0));
    assert_int_equal(sharechain_add_daemon_headers(scene.node.chain, of_daemon->bytes, 1),
                     VERDICT_LATER);
    wait_and_respond(&scene, &hanging);
    assert_true(header_chain_has(sharechain_headers(scene.node.chain), &stale->id));
    assert_true(header_chain_has(sharechain_headers(scene.node.chain), &of_daemon->id));
    assert_false(sharechain_awaits_disk(scene.node.chain));
    scene_close(&scene);
}

UNIT_TEST(share_on_a_header_that_is_late_is_judged_when_the_disk_answers)
{
    struct scene scene;
    struct hanging_store hanging;
    struct hash256 id;
    uint32_t source;
    scene_open(&scene, EASY_BITS);
    extend(&scene);
    struct made_share link = make_on(&scene, best_of(&scene.peer), MAKER_LINK);
    struct made_share invented = link;
    remove_work(&scene, &invented);
    age_and_hang(&scene, &hanging);
    const struct made_share *copies[] = {&invented, &link};
    for (size_t i = 0; i < 2; i++) {
        const struct share_arrival arrival = {.source = SOURCE,
                                              .bytes = copies[i]->bytes,
                                              .size = copies[i]->size,
                                              .body = link.body,
                                              .body_size = link.body_size,
                                              .is_sync = true};
        assert_int_equal(sharechain_add_share(scene.node.chain, &arrival), VERDICT_UNKNOWN);
    }
    // The header is not requested, and sync pauses instead of blaming a peer.
    assert_int_equal(sharechain_lacking(scene.node.chain, MISSING_HEADER, &id, &source, 1), 0);
    assert_false(scene.node.table.is_ready(scene.node.port, 0));
    wait_and_respond(&scene, &hanging);
    assert_true(scene.node.table.is_ready(scene.node.port, 0));
    assert_int_equal(sharechain_link_verdict(scene.node.chain, &link.id, nullptr), VERDICT_VALID);
    assert_int_equal(scene.node.told_links, 1);
    assert_int_equal(
        sharechain_share_verdict(scene.node.chain, &invented.id, invented.bytes, invented.size),
        VERDICT_INVALID);
    made_share_clear(&link);
    scene_close(&scene);
}

UNIT_TEST(answer_ends_at_its_first_invalid_header)
{
    struct scene scene;
    uint8_t headers[2][HEADER_SIZE];
    scene_open(&scene, EASY_BITS);
    memcpy(headers[1], mine(&scene, best_of(&scene.peer), CHEAP_S)->bytes, HEADER_SIZE);
    struct header header = header_decode(headers[1]);
    header.bits = 0;
    header_encode(&header, headers[0]);
    assert_int_equal(give(&scene, headers[0], 2), VERDICT_INVALID);
    assert_int_equal(port_node_entries(&scene.node, STORE_HEADERS), 0);
    scene_close(&scene);
}

UNIT_TEST(share_pays_only_for_the_last_eight_ancestors_of_its_header)
{
    struct scene scene;
    uint8_t headers[9][HEADER_SIZE], apart[2][HEADER_SIZE];
    scene_open(&scene, EASY_BITS);
    const struct header_node *stale = best_of(&scene.peer);
    for (size_t i = 0; i < 8; i++)
        extend(&scene);
    grow_pool(&scene);
    flood(&scene);
    for (size_t i = 0; i < 9; i++) {
        stale = mine(&scene, stale, CHEAP_S);
        memcpy(headers[i], stale->bytes, HEADER_SIZE);
    }
    struct made_share grain = make_on(&scene, stale, MAKER_GRAIN);
    assert_int_equal(relay(&scene, &grain), VERDICT_UNKNOWN);
    size_t count = port_node_entries(&scene.node, STORE_HEADERS);
    assert_int_equal(give(&scene, headers[0], 9), VERDICT_IGNORED);
    memcpy(apart[0], headers[0], HEADER_SIZE); // which is not the parent of the last one
    memcpy(apart[1], headers[8], HEADER_SIZE);
    assert_int_equal(give(&scene, apart[0], 2), VERDICT_IGNORED);
    assert_int_equal(port_node_entries(&scene.node, STORE_HEADERS), count);
    assert_int_equal(sharechain_add_header(scene.node.chain, headers[0]), VERDICT_VALID);
    assert_int_equal(give(&scene, headers[1], 8), VERDICT_VALID);
    made_share_clear(&grain);
    scene_close(&scene);
}

UNIT_TEST(proof_pays_for_headers_only_with_a_link_near_the_own_target)
{
    struct scene scene;
    scene_open(&scene, REAL_BITS);
    extend(&scene);
    assert_int_equal(flood(&scene), BURST);
    scene.node.chain->best->bits = REAL_BITS; // as in a pool that has grown
    struct chain_proof *proof = port_proof_new(scene.node.port, &scene.pool.id);
    proof->walk.link_bits = EASY_BITS;
    assert_int_equal(flood(&scene), 0);
    proof->walk.link_bits = REAL_BITS;
    assert_int_equal(flood(&scene), 8);
    port_proof_free(proof);
    scene_close(&scene);
}

// The first header after the anchor is U. Its children are exactly 2560 times easier.
UNIT_TEST(asert_limit_is_ten_times_higher_for_fast_headers)
{
    struct scene scene;
    const struct header_node *anchor = open_asert_at(&scene, 0x1f080000);
    scene.params.fast_time = anchor->time + 1;
    scene.clock_s += 100 * HALF_LIFE_S;
    const struct header_node *last_slow = mine(&scene, anchor, 600 + 8 * HALF_LIFE_S);
    assert_int_equal(last_slow->pace.fast_above, last_slow->height);
    assert_int_equal(give(&scene, last_slow->bytes, 1), VERDICT_VALID);
    assert_int_equal(give(&scene, mine(&scene, last_slow, 60)->bytes, 1), VERDICT_VALID);
    assert_int_equal(give(&scene, mine(&scene, last_slow, 160)->bytes, 1), VERDICT_IGNORED);
    assert_int_equal(give(&scene, mine(&scene, anchor, 700 + 8 * HALF_LIFE_S)->bytes, 1),
                     VERDICT_IGNORED);
    scene_close(&scene);
}

// The budget decides before the check, so a wrong header shows whether its bits count as real work.
UNIT_TEST(fast_header_has_real_work_with_a_tenth_of_the_difficulty)
{
    struct scene scene;
    uint8_t bytes[HEADER_SIZE];
    scene_open(&scene, 0x1c010000);
    scene.params.fast_time = best_of(&scene.peer)->time + 1;
    for (int i = 0; i < 3; i++) // A child of U with these bits would count as slow.
        extend(&scene);
    flood(&scene);
    struct header header = header_decode(best_of(&scene.peer)->bytes);
    for (uint32_t i = 0; i < 2; i++) {
        header.bits = 0x1d00a000 + i; // 160 times the anchor's target, and just above
        header_encode(&header, bytes);
        assert_int_equal(give(&scene, bytes, 1), i == 0 ? VERDICT_INVALID : VERDICT_IGNORED);
    }
    scene_close(&scene);
}
