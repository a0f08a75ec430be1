// The series of each worker, and their number by state.
#include <stdio.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/api/metrics/metrics.h"
#include "node/api/server/web_workers.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

// A worker with one accepted and one rejected share; it leaves if is_away.
static void add_worker(struct idle_node *node, uint64_t session, const char *name, bool is_away)
{
    struct now now = net_loop_now(node->loop);
    struct script payout = maker_script(1);
    struct stratum_session_view view = {
        .channel = {session}, .worker = name, .kind = "bitaxe", .team = "", .payout = &payout};
    struct stratum_checked_share checked = {
        .channel = {session}, .worker = name, .verdict = STRATUM_ACCEPTED, .difficulty = 1};
    miner_book_connected(node->books.miner_book, &view, now);
    miner_book_checked(node->books.miner_book, &checked, now);
    checked.verdict = STRATUM_STALE;
    miner_book_checked(node->books.miner_book, &checked, now);
    if (is_away)
        miner_book_gone(node->books.miner_book, (struct channel_id){session}, now);
}

static void assert_line(const struct buffer *text, const struct idle_node *node, const char *form)
{
    char address[ADDRESS_SIZE_MAX], line[256];
    struct script payout = maker_script(1);
    assert_true(address_encode(node->pool->chain, &payout, address));
    size_t name_size = strcspn(form, "{") + 1;
    snprintf(line, sizeof(line), "\n%.*saddress=\"%s\",%s", (int)name_size, form, address,
             form + name_size);
    if (memmem(text->data, text->size, line, strlen(line)) == nullptr)
        fail_msg("no line %s in\n%.*s", line, (int)text->size, (const char *)text->data);
}

UNIT_TEST(workers_have_series_of_their_own, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    add_worker(node, 1, "attic", true);
    add_worker(node, 2, "a\"b\\", false);
    struct buffer text = buffer_init(METRICS_WORKERS_SIZE_MAX);
    metrics_write_workers(idle_node_sources(node), &(struct metrics_place){.metric = 0}, &text);
    assert_false(text.failed);
    assert_line(&text, node, "shoal_worker_state{worker=\"attic\",state=\"away\"} 1\n");
    assert_line(&text, node, "shoal_worker_state{worker=\"a\\\"b\\\\\",state=\"mining\"} 1\n");
    assert_line(&text, node, "shoal_worker_shares_total{worker=\"attic\",result=\"accepted\"} 1\n");
    assert_line(&text, node, "shoal_worker_shares_total{worker=\"attic\",result=\"rejected\"} 1\n");
    assert_line(&text, node, "shoal_worker_last_share_timestamp_seconds{worker=\"attic\"} 1");
    buffer_clear(&text);
}

UNIT_TEST(metrics_of_the_node_count_workers_by_state, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    add_worker(node, 1, "attic", true);
    add_worker(node, 2, "garage", false);
    struct buffer text = buffer_init(METRICS_SIZE_MAX);
    struct metrics *metrics = metrics_new(idle_node_sources(node), nullptr);
    assert_non_null(metrics);
    metrics_write(metrics, &(struct http_server_counts){.connections = 0}, &text);
    write_u8(&text, 0);
    assert_non_null(strstr((const char *)text.data, "\nshoal_workers{state=\"away\"} 1\n"));
    assert_non_null(strstr((const char *)text.data, "\nshoal_workers{state=\"mining\"} 1\n"));
    assert_null(strstr((const char *)text.data, "attic"));
    metrics_free(metrics);
    buffer_clear(&text);
}

static size_t count_in(const struct buffer *text, const char *word)
{
    size_t count = 0, size = strlen(word);
    for (size_t i = 0; i + size <= text->size; i++)
        count += (char)text->data[i] == word[0] && memcmp(text->data + i, word, size) == 0 ? 1 : 0;
    return count;
}

// The first part ends exactly with its second metric.
UNIT_TEST(text_of_many_workers_comes_in_bounded_parts, node_fixture_set_up, node_fixture_tear_down)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    const size_t workers = METRICS_WORKERS_AT_ONCE / 2;
    struct web_workers web = {.sources = idle_node_sources(node)};
    for (size_t i = 1; i <= workers; i++) {
        char name[32];
        snprintf(name, sizeof(name), "rig%zu", i);
        add_worker(node, i, name, false);
    }
    struct buffer text = buffer_init(SIZE_MAX);
    for (struct metrics_place place = {.metric = 0}; !place.is_done;) {
        size_t before = count_in(&text, "{address=");
        metrics_write_workers(web.sources, &place, &text);
        // The metric of shares has two lines for each worker.
        assert_in_range(count_in(&text, "{address=") - before, 0, 3 * workers);
    }
    assert_int_equal(count_in(&text, "# TYPE"), 6);
    assert_int_equal(count_in(&text, "} NaN\nshoal_worker_hashrate"), 0);
    assert_int_equal(count_in(&text, "{address="), 5 * workers);
    for (uint64_t ticket = 1; ticket <= WEB_WORKERS_SCRAPES_MAX + 2; ticket++) {
        struct http_reply reply = http_reply_init(&text);
        web_workers_answer(&web, ticket, &reply);
        assert_int_equal(reply.has_parts, ticket != WEB_WORKERS_SCRAPES_MAX + 1);
        http_body_unref(reply.body);
        if (!reply.has_parts)
            web_workers_part_sent(&web, nullptr, 1, false); // that client has left
    }
    web_workers_clear(&web);
    buffer_clear(&text);
}
