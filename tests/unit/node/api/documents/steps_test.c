// A statement of a large site takes many attempts, and is whole.
#include <stdio.h>
#include <string.h>
#include "node/coin/address.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/documents/ask.h"
#include "tests/unit/node/node_fixture.h"

#define WORKERS 5000

static void mine(struct idle_node *node, const struct script *payout)
{
    const struct stratum_share found = {.payee = &(struct payee){.payout = *payout}};
    for (unsigned i = 0; i < WORKERS; i++) {
        char name[16];
        snprintf(name, sizeof(name), "w%04u", i);
        const struct stratum_session_view session = {
            .channel = {i + 1}, .worker = name, .kind = "bitaxe", .team = "", .payout = payout};
        const struct stratum_checked_share share = {.channel = {i + 1},
                                                    .worker = name,
                                                    .payout = payout,
                                                    .difficulty = 1 + i % 2,
                                                    .is_own = true,
                                                    .share = &found};
        books_apply(&node->books, &(struct event){.kind = EVENT_MINER_UP, .miner = &session});
        books_apply(&node->books, &(struct event){.kind = EVENT_SHARE, .share = &share});
    }
}

static size_t count_csv_lines(struct idle_node *node, const char *address)
{
    struct document_call call;
    size_t count = 0;
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    document_call_init(&call, document_find("statement_csv"), API_PUBLIC);
    assert_true(document_set(&call, "address", address, strlen(address)));
    assert_int_equal(report_write(idle_node_sources(node), &call, &out), FOUND_YES);
    for (size_t i = 0; i < out.size; i++)
        count += out.data[i] == '\n';
    buffer_clear(&out);
    return count;
}

UNIT_TEST(large_statement_is_read_divided_and_written_in_steps, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct script payout = maker_script(1);
    char address[ADDRESS_SIZE_MAX], request[256];
    struct answer answer;
    size_t count = 0;
    mine(&fixture->node, &payout);
    assert_true(address_encode(fixture->pool.chain, &payout, address));
    assert_int_equal(count_csv_lines(&fixture->node, address), 1 + WORKERS);
    snprintf(request, sizeof(request),
             "{\"command\":\"statement\",\"address\":\"%s\",\"sum\":\"2500\",\"decimals\":0}",
             address);
    ask(&fixture->node, &answer, request);
    assert_in_range(answer.attempts, 6, 8);
    // Parts of 1/3 and 2/3 of a unit: each larger one is rounded up.
    for (struct json_value row = json_first(json_get(answer.root, "workers")); json_exists(row);
         row = json_next(row))
        assert_text_has(row, "amount", count++ % 2 == 0 ? "0" : "1");
    assert_int_equal(count, WORKERS);
    answer_clear(&answer);
}
