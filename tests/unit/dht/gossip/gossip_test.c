// What gossip relays and to which peers, choking, and its limits.
#include "tests/support/unit.h"
#include "tests/unit/dht/gossip/bench.h"

UNIT_TEST(own_share_goes_to_all_even_if_they_choke_us)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 6);
    for (uint32_t peer = 4; peer <= 6; peer++)
        give(bench, peer, &(struct peer_message){.type = PEER_CHOKE});
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    tell_own(bench, bytes, nullptr);
    for (uint32_t peer = 1; peer <= 6; peer++)
        assert_true(was_sent(bench, peer, PEER_SHARE, &id));
    assert_int_equal(bench->sent[bench->sent_count - 1].lane, TRANSPORT_LANE_URGENT);
    assert_int_equal(count_sent(bench, 0, PEER_HAVE), 0);
    tell_own(bench, bytes, nullptr); // relayed only once
    assert_int_equal(count_sent(bench, 0, PEER_SHARE), 6);
    bench_free(bench);
}

UNIT_TEST(share_is_pushed_or_announced_but_not_to_who_has_it)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 5);
    give(bench, 4, &(struct peer_message){.type = PEER_CHOKE});
    give(bench, 5, &(struct peer_message){.type = PEER_CHOKE});
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    give_ids(bench, 2, PEER_HAVE, &id, 1);
    assert_true(was_sent(bench, 2, PEER_WANT, &id));
    give_share(bench, 1, bytes);
    assert_int_equal(bench->delivered[1], 1);
    assert_false(was_sent(bench, 1, PEER_SHARE, &id)); // it sent the share
    assert_false(was_sent(bench, 2, PEER_SHARE, &id)); // it announced the share
    assert_true(was_sent(bench, 3, PEER_SHARE, &id));
    assert_true(was_sent(bench, 4, PEER_HAVE, &id)); // it chokes us
    assert_true(was_sent(bench, 5, PEER_HAVE, &id));
    assert_int_equal(count_sent(bench, 0, PEER_SHARE), 1);
    assert_int_equal(count_sent(bench, 0, PEER_HAVE), 2);
    give(bench, 4, &(struct peer_message){.type = PEER_UNCHOKE});
    toy_make(bytes, TOY_VALID, false, 2);
    give_share(bench, 1, bytes);
    assert_int_equal(count_sent(bench, 4, PEER_SHARE), 1);
    bench_free(bench);
}

// Opens 16 peers; those from 3 on choke us.
static struct bench *bench_among(size_t population)
{
    struct bench *bench = bench_new(0);
    gossip_set_population(bench->gossip, population);
    open_peers(bench, 1, 16);
    for (uint32_t peer = 3; peer <= 16; peer++)
        give(bench, peer, &(struct peer_message){.type = PEER_CHOKE});
    bench->sent_count = 0;
    return bench;
}

static void give_young(struct bench *bench, uint64_t number, uint32_t steps)
{
    uint8_t bytes[TOY_SIZE];
    struct peer_message message = {.type = PEER_SHARE, .share = {bytes, TOY_SIZE}, .steps = steps};
    toy_make(bytes, TOY_VALID, false, number);
    give(bench, 1, &message);
}

UNIT_TEST(young_share_goes_to_all_for_some_steps)
{
    struct bench *bench = bench_among(10000);
    uint8_t bytes[TOY_SIZE];
    toy_make(bytes, TOY_VALID, false, 1);
    tell_own(bench, bytes, nullptr);
    assert_int_equal(bench->sent[0].steps, 2);
    for (uint64_t number = 2; number < 40; number++) { // time passes
        toy_make(bytes, TOY_VALID, false, number);
        give_share(bench, 1, bytes);
    }
    for (uint32_t steps = 0; steps <= 2; steps++) {
        bench->sent_count = 0;
        give_young(bench, 100 + steps, steps);
        assert_int_equal(count_sent(bench, 0, PEER_SHARE), steps == 0 ? 1 : 15);
        assert_int_equal(count_sent(bench, 0, PEER_HAVE), steps == 0 ? 14 : 0);
        assert_int_equal(bench->sent[0].steps, steps == 0 ? 0 : steps - 1);
    }
    bench->sent_count = 0;
    give_young(bench, 200, UINT32_MAX); // only the plausible number of steps is accepted
    assert_int_equal(bench->sent[0].steps, 1);
    bench_free(bench);
}

UNIT_TEST(who_calls_all_shares_young_is_seldom_believed)
{
    struct bench *bench = bench_among(10000);
    for (uint64_t number = 1; number <= 400; number++)
        give_young(bench, number, 2);
    size_t believed = (count_sent(bench, 0, PEER_SHARE) - 400) / 14;
    assert_int_equal(believed, 400 / GOSSIP_YOUNG_EVERY);
    bench_free(bench);
}

UNIT_TEST(small_network_has_no_young_shares)
{
    static const struct {
        size_t population;
        uint32_t steps;
    } cases[] = {{0, 0}, {255, 0}, {256, 1}, {4095, 1}, {4096, 2}, {65536, 3}, {SIZE_MAX, 3}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct bench *bench = bench_among(cases[i].population);
        uint8_t bytes[TOY_SIZE];
        toy_make(bytes, TOY_VALID, false, 1);
        tell_own(bench, bytes, nullptr);
        assert_int_equal(count_sent(bench, 0, PEER_SHARE), 16);
        assert_int_equal(bench->sent[0].steps, cases[i].steps);
        bench_free(bench);
    }
}

UNIT_TEST(what_becomes_valid_together_is_announced_together)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 2);
    give(bench, 2, &(struct peer_message){.type = PEER_CHOKE});
    for (uint64_t i = 0; i < 40; i++) {
        struct peer_message message = {.type = PEER_SHARE, .share = {bytes, TOY_SIZE}};
        toy_make(bytes, TOY_VALID, false, i);
        gossip_receive(bench->gossip, 1, &message, toy_now(bench->ms));
        toy_tell(&bench->chain, bench->gossip, false, toy_now(bench->ms));
    }
    run_until(bench, bench->ms);
    assert_int_equal(count_sent(bench, 2, PEER_HAVE), 3); // 16, 16 and 8
    assert_int_equal(bench->sent[bench->sent_count - 1].ids_count, 8);
    bench_free(bench);
}

UNIT_TEST(announced_share_is_sent_once_to_who_asks)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 2);
    give(bench, 2, &(struct peer_message){.type = PEER_CHOKE});
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    give_share(bench, 1, bytes);
    give_ids(bench, 2, PEER_WANT, &id, 1);
    assert_int_equal(count_sent(bench, 2, PEER_SHARE), 1);
    assert_int_equal(bench->sent[bench->sent_count - 1].lane, TRANSPORT_LANE_ANSWER);
    give_ids(bench, 2, PEER_WANT, &id, 1); // it has the share
    assert_int_equal(count_sent(bench, 2, PEER_SHARE), 1);
    assert_int_equal(bench->faults[2][PEER_FAULT_FLOOD], 0);
    give_ids(bench, 1, PEER_WANT, &id, 1); // it sent the share itself
    assert_int_equal(count_sent(bench, 1, PEER_SHARE), 0);
    struct hash256 other = toy_make(bytes, TOY_VALID, false, 2);
    give_ids(bench, 2, PEER_WANT, &other, 1); // never announced, or forgotten since
    assert_int_equal(count_sent(bench, 2, PEER_SHARE), 1);
    assert_int_equal(bench->faults[2][PEER_FAULT_FLOOD], 0);
    bench_free(bench);
}

UNIT_TEST(who_brings_a_share_is_not_sent_it_even_if_it_asks)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 3);
    give(bench, 2, &(struct peer_message){.type = PEER_CHOKE});
    give(bench, 3, &(struct peer_message){.type = PEER_CHOKE});
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    give_share(bench, 1, bytes);
    assert_int_equal(count_sent(bench, 0, PEER_HAVE), 2);
    give_share(bench, 2, bytes);
    give_ids(bench, 3, PEER_HAVE, &id, 1);
    give_ids(bench, 2, PEER_WANT, &id, 1);
    give_ids(bench, 3, PEER_WANT, &id, 1);
    assert_int_equal(count_sent(bench, 0, PEER_SHARE), 0);
    bench_free(bench);
}

// An old share that gossip has forgotten, with something that looks like a body.
UNIT_TEST(body_for_an_old_share_is_no_delivery)
{
    struct bench *bench = bench_new(16);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 2);
    for (uint64_t i = 0; i < 40; i++) {
        toy_make(bytes, TOY_VALID, false, i);
        give_share(bench, 1, bytes);
    }
    toy_make(bytes, TOY_VALID, false, 0);
    struct peer_message link = {
        .type = PEER_LINK, .share = {bytes, TOY_SIZE}, .body = {(const uint8_t *)"body", 4}};
    give(bench, 2, &link);
    assert_int_equal(bench->chain.judged, 41);
    assert_int_equal(bench->delivered[2], 0);
    bench_free(bench);
}

UNIT_TEST(link_goes_with_its_body)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 3);
    give(bench, 3, &(struct peer_message){.type = PEER_CHOKE});
    struct hash256 id = toy_make(bytes, TOY_VALID, true, 1);
    struct peer_message link = {
        .type = PEER_LINK, .share = {bytes, TOY_SIZE}, .body = {(const uint8_t *)"body", 4}};
    give(bench, 1, &link);
    assert_true(was_sent(bench, 2, PEER_LINK, &id));
    assert_true(was_sent(bench, 3, PEER_HAVE, &id));
    give_ids(bench, 3, PEER_WANT, &id, 1);
    assert_true(was_sent(bench, 3, PEER_LINK, &id));
    assert_int_equal(bench->sent[bench->sent_count - 1].body_size, 4);
    bench_free(bench);
}

UNIT_TEST(body_of_a_share_that_is_here_is_taken)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 3);
    struct hash256 id = toy_make(bytes, TOY_VALID, true, 1);
    give_share(bench, 1, bytes);
    assert_false(toy_has_link(&bench->chain, &id));
    struct peer_message link = {
        .type = PEER_LINK, .share = {bytes, TOY_SIZE}, .body = {(const uint8_t *)"body", 4}};
    give(bench, 2, &link);
    assert_true(toy_has_link(&bench->chain, &id));
    assert_int_equal(bench->delivered[2], 0); // the share was known before
    size_t judged = bench->chain.judged;
    give(bench, 3, &link);
    assert_int_equal(bench->chain.judged, judged);
    bench_free(bench);
}

UNIT_TEST(full_connection_gets_an_announcement_or_nothing)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 3);
    bench->is_full[2] = true;
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    struct peer_message message = {.type = PEER_SHARE, .share = {bytes, TOY_SIZE}};
    gossip_receive(bench->gossip, 1, &message, toy_now(bench->ms));
    toy_tell(&bench->chain, bench->gossip, false, toy_now(bench->ms));
    bench->is_full[2] = false; // sent in the meantime
    run_until(bench, bench->ms);
    assert_true(was_sent(bench, 2, PEER_HAVE, &id));
    assert_true(was_sent(bench, 3, PEER_SHARE, &id));
    bench->is_full[2] = true;
    give_ids(bench, 2, PEER_WANT, &id, 1); // cannot be answered: dropped
    bench->is_full[2] = false;
    assert_int_equal(count_sent(bench, 2, PEER_SHARE), 0);
    bench_free(bench);
}

UNIT_TEST(valid_block_is_relayed_once_and_a_wrong_one_is_a_fault)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    uint8_t block[200] = {};
    open_peers(bench, 1, 5);
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    memcpy(block, bytes + 1, 80);
    struct peer_message message = {
        .type = PEER_BLOCK, .share = {bytes, TOY_SIZE}, .body = {block, sizeof block}};
    give(bench, 1, &message); // not enough work for a block
    assert_int_equal(bench->faults[1][PEER_FAULT_INVALID_SHARE], 1);
    assert_int_equal(bench->blocks, 0);
    assert_int_equal(count_sent(bench, 0, PEER_BLOCK), 0);
    block[80] = 'B';
    give(bench, 2, &message); // the share is known, the block is not
    give(bench, 3, &message);
    assert_int_equal(bench->blocks, 1);
    assert_false(was_sent(bench, 2, PEER_BLOCK, &id));
    assert_true(was_sent(bench, 1, PEER_BLOCK, &id));
    assert_true(was_sent(bench, 4, PEER_BLOCK, &id));
    assert_true(was_sent(bench, 5, PEER_BLOCK, &id));
    // The block of an invalid share is not accepted.
    toy_make(bytes, TOY_UNKNOWN, false, 2);
    memcpy(block, bytes + 1, 80);
    size_t sent = count_sent(bench, 0, PEER_BLOCK);
    give(bench, 1, &message);
    assert_int_equal(bench->blocks, 1);
    assert_int_equal(count_sent(bench, 0, PEER_BLOCK), sent);
    bench_free(bench);
}

UNIT_TEST(own_block_goes_to_all_behind_its_share)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    uint8_t block[100] = {};
    open_peers(bench, 1, 6);
    bench->sent_count = 0;
    gossip_set_quiet(bench->gossip, true);
    struct new_share share = {.bytes = bytes, .size = TOY_SIZE, .is_own = true};
    share.id = toy_make(bytes, TOY_VALID, false, 1);
    const struct chain_block found = {COIN_OWN, block, sizeof block};
    gossip_announce_block(bench->gossip, &share, &found, toy_now(bench->ms));
    run_until(bench, bench->ms);
    for (uint32_t peer = 1; peer <= 6; peer++) {
        assert_true(was_sent(bench, peer, PEER_SHARE, &share.id));
        assert_true(was_sent(bench, peer, PEER_BLOCK, &share.id));
    }
    assert_int_equal(bench->sent[0].type, PEER_SHARE);
    assert_int_equal(bench->sent[bench->sent_count - 1].type, PEER_BLOCK);
    bench_free(bench);
}

UNIT_TEST(fastest_deliverers_and_one_more_stay_unchoked)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    struct gossip_peer_view view;
    uint64_t number = 0;
    open_peers(bench, 1, 12);
    for (uint32_t peer = 1; peer <= 12; peer++)
        gossip_peer_round_trip(bench->gossip, peer, 20);
    assert_int_equal(count_unchoked(bench, 1, 12), 4);
    assert_int_equal(count_sent(bench, 0, PEER_CHOKE), 8);
    for (size_t round = 0; round < 12; round++) {
        for (size_t i = 0; i < GOSSIP_RANK_SHARES; i++) {
            struct hash256 id = toy_make(bytes, TOY_VALID, false, ++number);
            int64_t start = bench->ms;
            for (uint32_t peer = 12; peer >= 1; peer--) { // peer 12 is the fastest
                run_until(bench, start + (12 - peer) * 5);
                assert_true(gossip_peer(bench->gossip, peer, &view));
                if (view.we_choke)
                    give_ids(bench, peer, PEER_HAVE, &id, 1);
                else
                    give_share(bench, peer, bytes);
                if (was_sent(bench, peer, PEER_WANT, &id))
                    give_share(bench, peer, bytes);
            }
            run_until(bench, start + 2000);
            bench->sent_count = 0;
        }
        assert_int_equal(count_unchoked(bench, 1, 12), 4);
    }
    for (uint32_t peer = 10; peer <= 12; peer++)
        assert_true(gossip_peer(bench->gossip, peer, &view) && !view.we_choke);
    // Now the fastest peers fall silent, and others replace them.
    for (size_t i = 0; i < 2 * GOSSIP_RANK_SHARES; i++) {
        toy_make(bytes, TOY_VALID, false, ++number);
        give_share(bench, 4, bytes);
        run_until(bench, bench->ms + 10);
        give_share(bench, 5, bytes);
        give_share(bench, 6, bytes);
        run_until(bench, bench->ms + 2000);
    }
    for (uint32_t peer = 4; peer <= 6; peer++)
        assert_true(gossip_peer(bench->gossip, peer, &view) && !view.we_choke);
    assert_int_equal(count_unchoked(bench, 1, 12), 4);
    bench_free(bench);
}

// Unchoked peers that announce instead of pushing count as silent, however early they announce.
UNIT_TEST(words_do_not_keep_a_place)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    struct gossip_peer_view view;
    open_peers(bench, 1, 12);
    for (uint32_t peer = 1; peer <= 12; peer++)
        gossip_peer_round_trip(bench->gossip, peer, 20);
    for (uint64_t i = 1; i <= 2 * GOSSIP_RANK_SHARES; i++) {
        struct hash256 id = toy_make(bytes, TOY_VALID, false, i);
        for (uint32_t peer = 1; peer <= 3; peer++)
            give_ids(bench, peer, PEER_HAVE, &id, 1);
        for (uint32_t peer = 8; peer <= 10; peer++)
            give_share(bench, peer, bytes);
        run_until(bench, bench->ms + 2000);
    }
    for (uint32_t peer = 8; peer <= 10; peer++)
        assert_true(gossip_peer(bench->gossip, peer, &view) && !view.we_choke);
    bench_free(bench);
}

UNIT_TEST(place_of_an_unchoked_peer_that_leaves_is_given_away)
{
    struct bench *bench = bench_new(0);
    open_peers(bench, 1, 12);
    gossip_peer_closed(bench->gossip, 2, toy_now(bench->ms));
    assert_int_equal(count_unchoked(bench, 3, 12) + count_unchoked(bench, 1, 1), 4);
    for (uint32_t peer = 5; peer <= 12; peer++)
        gossip_peer_closed(bench->gossip, peer, toy_now(bench->ms));
    assert_int_equal(count_unchoked(bench, 3, 4) + count_unchoked(bench, 1, 1), 3);
    bench_free(bench);
}

UNIT_TEST(peers_and_slots_are_bounded_and_used_again)
{
    struct bench *bench = bench_new(64);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, GOSSIP_PEERS_MAX);
    assert_false(gossip_peer_opened(bench->gossip, 100));
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    give_share(bench, 1, bytes);
    for (size_t round = 0; round < 2; round++) {
        for (uint32_t peer = 1; peer <= GOSSIP_PEERS_MAX; peer++) {
            gossip_peer_closed(bench->gossip, peer, toy_now(bench->ms));
            assert_true(gossip_peer_opened(bench->gossip, peer));
        }
    }
    // None of the current peers has it or was offered it.
    bench->sent_count = 0;
    for (uint32_t peer = 1; peer <= GOSSIP_PEERS_MAX; peer++)
        give_ids(bench, peer, PEER_WANT, &id, 1);
    assert_int_equal(bench->sent_count, 0);
    bench_free(bench);
}

UNIT_TEST(flood_of_announcements_is_charged_to_who_floods)
{
    struct bench *bench = bench_new(1024);
    struct gossip_stats before, after;
    struct hash256 ids[PEER_IDS_MAX];
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 10);
    gossip_stats(bench->gossip, &before);
    for (size_t round = 0; round < 1000; round++) {
        for (uint32_t peer = 1; peer <= 8; peer++) {
            for (size_t i = 0; i < PEER_IDS_MAX; i++)
                ids[i] = seeded_hash(&bench->seeded);
            bench->sent_count = 0;
            give_ids(bench, peer, PEER_HAVE, ids, PEER_IDS_MAX);
        }
        run_until(bench, bench->ms + 1);
    }
    gossip_stats(bench->gossip, &after);
    assert_true(after.memory - before.memory < (size_t)8 * 128 * 1024);
    assert_true(after.wants_in_flight <= (size_t)8 * GOSSIP_WANTS_PEER_MAX);
    assert_true(after.ids_announced <= (size_t)8 * (GOSSIP_BURST + GOSSIP_HAVE_RATE));
    // Other peers are served as before.
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    bench->sent_count = 0;
    give_ids(bench, 10, PEER_HAVE, &id, 1);
    assert_true(was_sent(bench, 10, PEER_WANT, &id));
    give_share(bench, 10, bytes);
    assert_true(was_sent(bench, 9, PEER_SHARE, &id));
    // The announced ids are forgotten, together with the peers.
    bench->sent_count = 0;
    run_until(bench, bench->ms + 60000);
    for (uint32_t peer = 1; peer <= 8; peer++)
        gossip_peer_closed(bench->gossip, peer, toy_now(bench->ms));
    gossip_stats(bench->gossip, &after);
    assert_true(after.memory < before.memory + 8192);
    bench_free(bench);
}

UNIT_TEST(copies_above_the_rate_are_dropped_without_points)
{
    struct bench *bench = bench_new(1024);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 3);
    toy_make(bytes, TOY_IGNORED, false, 1);
    for (size_t i = 0; i < GOSSIP_BURST + 50; i++)
        give_share(bench, 1, bytes);
    assert_int_equal(bench->chain.judged, GOSSIP_BURST);
    run_until(bench, bench->ms + 1000);
    for (size_t i = 0; i < GOSSIP_HAVE_RATE + 50; i++)
        give_share(bench, 1, bytes);
    assert_int_equal(bench->chain.judged, GOSSIP_BURST + GOSSIP_HAVE_RATE);
    // The peer's choke counts, and it gets what was offered to it.
    give(bench, 1, &(struct peer_message){.type = PEER_CHOKE});
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 2);
    give_share(bench, 2, bytes);
    assert_true(was_sent(bench, 1, PEER_HAVE, &id));
    give_ids(bench, 1, PEER_WANT, &id, 1);
    assert_true(was_sent(bench, 1, PEER_SHARE, &id));
    assert_int_equal(bench->faults[1][PEER_FAULT_FLOOD], 0);
    bench_free(bench);
}

UNIT_TEST(idle_peer_costs_little)
{
    struct bench *bench = bench_new(1024);
    struct gossip_stats before, after;
    gossip_stats(bench->gossip, &before);
    assert_true(before.memory < (size_t)8 * 1024); // so that 10,000 engines fit into a simulation
    open_peers(bench, 1, 96);
    gossip_stats(bench->gossip, &after);
    assert_true(after.memory - before.memory <= (size_t)96 * 512);
    bench_free(bench);
}

UNIT_TEST(seen_ids_are_forgotten_but_the_chain_is_asked)
{
    struct bench *bench = bench_new(16);
    uint8_t bytes[TOY_SIZE];
    open_peers(bench, 1, 2);
    for (uint64_t i = 1; i <= 40; i++) {
        toy_make(bytes, TOY_VALID, false, i);
        give_share(bench, 1, bytes);
    }
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    size_t judged = bench->chain.judged;
    give_share(bench, 2, bytes);
    assert_int_equal(bench->chain.judged, judged);
    give_ids(bench, 2, PEER_HAVE, &id, 1);
    assert_int_equal(count_sent(bench, 2, PEER_WANT), 0);
    bench_free(bench);
}

UNIT_TEST(quiet_node_hears_nothing_and_blames_nobody)
{
    struct bench *bench = bench_new(0);
    uint8_t bytes[TOY_SIZE];
    struct gossip_peer_view view;
    open_peers(bench, 1, 2);
    struct hash256 id = toy_make(bytes, TOY_VALID, false, 1);
    give_ids(bench, 1, PEER_HAVE, &id, 1);
    gossip_set_quiet(bench->gossip, true);
    struct hash256 junk = {{0xff, 0xff}};
    give_share(bench, 1, bytes);
    give_ids(bench, 1, PEER_HAVE, &junk, 1);
    give_ids(bench, 1, PEER_WANT, &junk, 1);
    give(bench, 2, &(struct peer_message){.type = PEER_CHOKE});
    run_until(bench, 100000);
    assert_int_equal(bench->chain.judged, 0);
    assert_int_equal(bench->sent_count, 1); // the WANT from before
    assert_true(gossip_peer(bench->gossip, 1, &view));
    assert_int_equal(view.wants_broken, 0);
    for (size_t i = 0; i < 3; i++)
        assert_int_equal(bench->faults[1][i], 0);
    assert_true(gossip_peer(bench->gossip, 2, &view) && view.is_choking_us);
    bench->chain.newest = toy_keep(&bench->chain, bytes, nullptr, 0); // fetched by sync
    toy_tell(&bench->chain, bench->gossip, false, toy_now(bench->ms));
    assert_int_equal(bench->sent_count, 1);
    gossip_set_quiet(bench->gossip, false);
    toy_make(bytes, TOY_VALID, false, 2);
    give_share(bench, 1, bytes);
    assert_int_equal(bench->delivered[1], 1);
    bench_free(bench);
}
