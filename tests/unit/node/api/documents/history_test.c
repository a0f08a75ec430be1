// What the documents say of the past: blocks that a share counted in, and what the pool worked over
// the time, each held against the chain itself.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

#define BLOCKS 6

static void ask_share(struct node_fixture *fixture, const struct hash256 *id, struct answer *answer)
{
    char hex[65], request[128];
    hash_to_hex(id, hex);
    snprintf(request, sizeof(request), "{\"command\":\"share\",\"id\":\"%s\"}", hex);
    ask(&fixture->node, answer, request);
}

static void find_blocks(struct node_fixture *fixture, struct hash256 blocks[BLOCKS])
{
    node_fixture_grow(fixture, 20, 1);
    for (size_t i = 0; i < BLOCKS; i++) {
        node_fixture_grow(fixture, 1, 1);
        blocks[i] = node_fixture_find_block(fixture);
        node_fixture_follow(fixture);
    }
}

// By the window of each block, link by link.
static bool is_paid_by(const struct node_fixture *fixture, const struct hash256 *block,
                       const struct hash256 *link_id)
{
    struct sharechain *chain = fixture->node.sharechain;
    struct window_view window;
    struct link_view link;
    assert_true(sharechain_share_window(chain, block, &window));
    struct hash256 at = window.epoch;
    for (uint32_t i = 0; i < window.links_count; i++) {
        if (hash_equal(&at, link_id))
            return true;
        assert_true(sharechain_link(chain, &at, &link));
        at = link.anchor;
    }
    return false;
}

UNIT_TEST(share_names_the_blocks_whose_window_held_it, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct sharechain *chain = fixture->node.sharechain;
    struct hash256 blocks[BLOCKS];
    struct link_view link;
    uint64_t most = 0, least = BLOCKS;
    find_blocks(fixture, blocks);
    struct link_view tip = sharechain_tip(chain);
    for (uint32_t height = 1; height <= tip.height; height++) {
        struct answer answer;
        uint64_t wanted = 0;
        assert_true(sharechain_link_at(chain, height, &link));
        for (size_t i = 0; i < BLOCKS; i++)
            wanted += is_paid_by(fixture, &blocks[i], &link.id) ? 1 : 0;
        ask_share(fixture, &link.id, &answer);
        assert_int_equal(get_u64(answer.root, "counted_in_total"), wanted);
        assert_int_equal(json_size(json_get(answer.root, "counted_in")), wanted);
        answer_clear(&answer);
        most = wanted > most ? wanted : most;
        least = wanted < least ? wanted : least;
    }
    assert_true(most > 1 && least == 0);
}

UNIT_TEST(share_counts_next_if_the_next_block_pays_for_its_link, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct sharechain *chain = fixture->node.sharechain;
    struct link_view link;
    size_t paid = 0;
    node_fixture_grow(fixture, 60, 4);
    node_fixture_mint(fixture);
    struct link_view tip = sharechain_tip(chain);
    for (uint32_t height = 1; height <= tip.height; height++) {
        struct answer answer;
        bool counts = false;
        assert_true(sharechain_link_at(chain, height, &link));
        ask_share(fixture, &link.id, &answer);
        assert_true(json_to_bool(json_get(answer.root, "counts_next"), &counts));
        // Six blocks of four links each are not deep enough.
        assert_false(counts && height > tip.height - 20);
        paid += counts ? 1 : 0;
        answer_clear(&answer);
    }
    assert_true(paid > 0);
}

// Credits second by second, from a link's parent up to the link.
static double work_between(const struct sharechain *chain, int64_t begin, int64_t end)
{
    struct link_view link, before;
    double work = 0;
    struct link_view tip = sharechain_tip(chain);
    for (uint32_t height = 2; height <= tip.height; height++) {
        assert_true(sharechain_link_at(chain, height - 1, &before));
        assert_true(sharechain_link_at(chain, height, &link));
        for (int64_t second = before.time; second < (int64_t)link.time; second++) {
            if (second >= begin && second < end)
                work += u256_to_double(&link.credits) / (link.time - before.time);
        }
    }
    return work;
}

static size_t assert_history_is_that_of_the_links(struct node_fixture *fixture, const char *span)
{
    char request[64];
    struct answer answer;
    snprintf(request, sizeof(request), "{\"command\":\"hashrate\",\"span\":\"%s\"}", span);
    ask(&fixture->node, &answer, request);
    int64_t step = (int64_t)get_u64(answer.root, "step_s");
    struct json_value rates = json_get(answer.root, "hashrates");
    size_t count = json_size(rates);
    int64_t begin = (int64_t)get_u64(answer.root, "ends_at") - (int64_t)count * step;
    for (struct json_value v = json_first(rates); json_exists(v); v = json_next(v)) {
        double rate = 0;
        double wanted = work_between(fixture->node.sharechain, begin, begin + step) / (double)step;
        assert_true(json_to_double(v, &rate));
        assert_true(fabs(rate - wanted) <= 1e-6 * wanted);
        begin += step;
    }
    answer_clear(&answer);
    return count;
}

UNIT_TEST(history_of_the_hashrate_is_that_of_the_links, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    assert_int_equal(assert_history_is_that_of_the_links(fixture, "hour"), 0);
    node_fixture_grow(fixture, 400, 7);
    size_t hour = assert_history_is_that_of_the_links(fixture, "hour");
    size_t day = assert_history_is_that_of_the_links(fixture, "day");
    size_t window = assert_history_is_that_of_the_links(fixture, "window");
    assert_true(hour >= 15 && day > hour && day <= 120);
    assert_true(window > 0);
}

// A link that credits nothing, as those far back after a start: six blocks passed without one.
static void add_link_without_credits(struct node_fixture *fixture)
{
    struct sharechain *chain = fixture->node.sharechain;
    struct made_share made;
    for (uint64_t i = 0; i < 6; i++) {
        uint8_t header[HEADER_SIZE];
        fixture->clock_s += 600;
        maker_header(chain, header_chain_best(sharechain_headers(chain)),
                     (uint32_t)fixture->clock_s, i, header);
        assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    }
    struct maker_spec spec = {.prev = header_chain_best(sharechain_headers(chain))->id,
                              .now = {fixture->clock_s * 1000},
                              .script = maker_script(1),
                              .want = MAKER_LINK,
                              .salt = ++fixture->salt,
                              .branch_count = 3};
    assert_true(maker_share(chain, &spec, &made));
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
}

UNIT_TEST(time_without_known_work_is_left_out, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    for (int i = 0; i < 5; i++)
        add_link_without_credits(fixture);
    node_fixture_grow(fixture, 100, 7);
    ask(&fixture->node, &answer, "{\"command\":\"hashrate\",\"span\":\"day\"}");
    struct json_value rates = json_get(answer.root, "hashrates");
    assert_true(json_size(rates) > 0);
    for (struct json_value v = json_first(rates); json_exists(v); v = json_next(v)) {
        double rate = 0;
        assert_true(json_to_double(v, &rate));
        assert_true(rate > 0);
    }
    answer_clear(&answer);
}

// As after a fast start: the work of the first link took a time that nobody knows.
UNIT_TEST(hashrate_of_a_young_pool_is_of_the_time_that_is_known, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    for (int links = 2; links <= 4; links++) {
        struct link_view first;
        struct answer answer;
        double rate = 0, now = 0;
        node_fixture_grow(fixture, links == 2 ? 2 : 1, 7);
        struct link_view tip = sharechain_tip(fixture->node.sharechain);
        assert_true(sharechain_link_at(fixture->node.sharechain, 1, &first));
        struct u256 since = u256_subtract(&tip.credits_to, &first.credits_to);
        ask(&fixture->node, &answer, "{\"command\":\"status\"}");
        assert_true(json_to_double(json_get(answer.root, "now"), &now));
        double wanted = u256_to_double(&since) / (now - first.time);
        assert_true(json_to_double(json_get(answer.root, "pool_hashrate"), &rate));
        assert_true(fabs(rate - wanted) <= 1e-6 * wanted);
        answer_clear(&answer);
    }
}

static double round_work(struct node_fixture *fixture, bool has_block)
{
    struct answer answer;
    double expected;
    node_fixture_follow(fixture);
    ask(&fixture->node, &answer, "{\"command\":\"luck\"}");
    struct json_value round = json_get(answer.root, "round");
    assert_int_equal(json_is_null(json_get(round, "last_block_at")), !has_block);
    assert_true(json_to_double(json_get(round, "expected"), &expected));
    answer_clear(&answer);
    return expected;
}

UNIT_TEST(round_begins_again_with_each_block, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    assert_true(round_work(fixture, false) == 0);
    node_fixture_grow(fixture, 40, 3);
    node_fixture_find_block(fixture);
    assert_true(round_work(fixture, true) == 0);
    node_fixture_add_link(fixture);
    assert_true(round_work(fixture, true) > 0);
}
