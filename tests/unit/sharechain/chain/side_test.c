// What a fetch needs beside the links of its proven chain, and what peers can make it spend there.
#include <string.h>
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define INVENTED_MAX 4000

static void write_share(struct share *share, const struct hash256 *anchor, struct buffer *out)
{
    share->info.anchor = *anchor;
    share_encode(share, out);
}

static struct hash256 invented_id(struct share *share, uint32_t number)
{
    memcpy(share->header + HEADER_SIZE - sizeof(number), &number, sizeof(number));
    share->header[0] = 0x77;
    struct hash256 id = header_id(share->header);
    return id;
}

// Links 14, 46 and so on get an invented anchor. That one has another, and so on, without any work.
static enum found share_on_endless_anchors(void *context, const struct hash256 *id,
                                           struct buffer *out)
{
    const struct chain_port *port = context;
    struct link_view link;
    struct share share;
    struct hash256 pow;
    bool is_altered = sharechain_link(port->chain, id, &link) && link.height % 32 == 14;
    if (!is_altered && sharechain_share_bytes(port->chain, id, out) == FOUND_YES)
        return FOUND_YES;
    struct hash256 served = *id;
    assert_true(sharechain_link_at(port->chain, 14, &link));
    if (!is_altered)
        served = link.id;
    struct share next;
    assert_true(sharechain_share_stored(port->chain, &link.id, &next, &pow) == FOUND_YES);
    assert_true(sharechain_share_stored(port->chain, &served, &share, &pow) == FOUND_YES);
    for (uint32_t i = 0; i < INVENTED_MAX; i++) {
        const struct hash256 anchor = invented_id(&next, i);
        if (hash_equal(id, &served)) {
            write_share(&share, &anchor, out);
            return FOUND_YES;
        }
        served = anchor;
        share = next;
    }
    return FOUND_NO;
}

static void count_share(void *context, uint8_t *, size_t size)
{
    size_t *sum = context;
    *sum += size;
}

VERSION_TEST(invented_anchors_do_not_keep_a_node_from_the_other_peer, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    pair_grow(&pair, &pair.a, 100);
    struct port_node faulty = pair.a;
    faulty.table.share_bytes = share_on_endless_anchors;
    pair.sync.from = &faulty;
    pair.sync.second = &pair.a;
    pair.sync.answer_ms[0] = 200;
    port_sync_begin(&pair.sync);
    while (port_node_height(&pair.b) < port_node_height(&pair.a)) {
        assert_true(port_sync_step(&pair.sync));
        assert_true(port_sync_now(&pair.sync).wall.ms < (pair.clock_s + 60) * 1000);
    }
    assert_true(port_sync_now(&pair.sync).wall.ms > (pair.clock_s + 30) * 1000);
    port_sync_end(&pair.sync);
    assert_int_equal(pair.sync.faults, 0);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

VERSION_TEST(each_proven_link_pays_for_32_kib_beside_it, 3)
{
    struct pair pair;
    size_t bytes = 0;
    pair_open(&pair, state, 2);
    pair_learn(&pair, &pair.a, &pair.b);
    pair_grow(&pair, &pair.a, 2);
    pair.a.table.share_bytes = share_on_endless_anchors;
    pair.sync.meddle = count_share;
    pair.sync.context = &bytes;
    assert_true(port_sync_run(&pair.sync));
    assert_in_range(bytes, 60000, 72000);
    assert_int_equal(port_node_height(&pair.b), 13);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_close(&pair);
}

// A link loses its race, and a grain is found on it. Its body is unlike all others.
static void lose_a_race(struct pair *pair)
{
    struct made_share grain = pair_make(pair, &pair->a, MAKER_GRAIN);
    pair->clock_s += 30;
    struct made_share first = pair_make(pair, &pair->a, MAKER_LINK);
    assert_int_equal(maker_add(pair->a.chain, &grain, SHARECHAIN_OWN), VERDICT_VALID);
    struct made_share second = pair_make(pair, &pair->a, MAKER_LINK);
    const struct u256 ids[] = {u256_from_bytes_le(first.id.bytes),
                               u256_from_bytes_le(second.id.bytes)};
    bool first_wins = u256_compare(&ids[0], &ids[1]) < 0;
    maker_add(pair->a.chain, first_wins ? &second : &first, SHARECHAIN_OWN);
    struct made_share late = pair_make(pair, &pair->a, MAKER_GRAIN);
    maker_add(pair->a.chain, first_wins ? &first : &second, SHARECHAIN_OWN);
    assert_int_equal(maker_add(pair->a.chain, &late, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&grain);
    made_share_clear(&first);
    made_share_clear(&second);
    made_share_clear(&late);
}

TWO_VERSIONS_TEST(bodies_of_lost_links_come_with_their_batch, 2, 3)
{
    struct pair pair;
    pair_open(&pair, state, 3);
    for (size_t i = 0; i < 60; i++) {
        lose_a_race(&pair);
        pair_grow(&pair, &pair.a, 1);
    }
    pair.sync.answer_ms[0] = 100;
    port_sync_begin(&pair.sync);
    while (port_node_height(&pair.b) < port_node_height(&pair.a))
        assert_true(port_sync_step(&pair.sync));
    assert_in_range(port_sync_now(&pair.sync).wall.ms - pair.clock_s * 1000, 3000, 11000);
    port_sync_end(&pair.sync);
    pair_close(&pair);
}

struct supplied {
    struct pair *pair;
    uint32_t height;  // its grains are altered in the first attempt
    size_t shares[2]; // of each peer in the second attempt, among those taken on trust
};

static void spoil_and_slow_down(void *context, uint8_t *bytes, size_t size)
{
    struct supplied *supplied = context;
    struct pair *pair = supplied->pair;
    struct share share;
    assert_true(share_decode(&pair->pool, bytes, size, &share));
    if (pair->b.chain->home->generation_last > 1) {
        pair->sync.answer_ms[0] = 400;
        supplied->shares[pair->sync.answering] += share.info.link_height < supplied->height + 400;
        return;
    }
    struct hash256 id = header_id(share.header);
    if (share.info.link_height != supplied->height ||
        sharechain_link_verdict(pair->a.chain, &id, nullptr) == VERDICT_VALID)
        return;
    share.info.payout_script.bytes[21] ^= 0x55;
    struct buffer out = buffer_init_fixed(bytes, size);
    share_encode(&share, &out);
}

VERSION_TEST(slow_single_supplier_is_replaced, 3)
{
    struct pair pair;
    struct port_node scout;
    pair_open(&pair, state, 16);
    pair_grow_far(&pair, &pair.a);
    port_node_open(&scout, &pair.pool, 78);
    pair_learn(&pair, &pair.a, &scout);
    struct supplied supplied = {&pair, sharechain_whole_from(scout.chain) + 20, {0, 0}};
    port_node_close(&scout);
    pair.sync.meddle = spoil_and_slow_down;
    pair.sync.context = &supplied;
    pair.sync.answer_ms[0] = 5;
    pair.sync.answer_ms[1] = 5;
    pair.sync.second = &pair.a;
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    assert_true(supplied.shares[0] > 0 && supplied.shares[1] > supplied.shares[0]);
    pair_close(&pair);
}
