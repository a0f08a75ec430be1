// What tools for public-pool read. Home Assistant's integration converts each number with float()
// and reads lastSeen as a date of ISO 8601; displays add up hashRate.
#include "node/api/server/web_public_pool.h"
#include <stdio.h>
#include <string.h>
#include "node/books/payments/ledger_state.h"
#include "node/coin/address.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

struct answer {
    struct buffer text;
    struct http_reply reply;
    struct json *json;
    struct json_value root;
};

static void get(struct node_fixture *fixture, const char *path, struct answer *answer)
{
    struct api_router *pool = web_public_pool_router_new(idle_node_sources(&fixture->node));
    char whole_path[160];
    struct http_request request = {.method = HTTP_GET, .path = whole_path, .query = ""};
    struct api_call call = {.request = &request, .now = net_loop_now(fixture->node.loop)};
    snprintf(whole_path, sizeof(whole_path), WEB_PUBLIC_POOL_PREFIX "%s", path);
    answer->text = buffer_init(1u << 20);
    answer->reply = (struct http_reply){.status = 200, .text = &answer->text};
    assert_non_null(pool);
    if (api_router_find(pool, &call, &answer->reply) && api_call_read(&call, &answer->reply))
        call.answer(call.context, &call, &answer->reply);
    api_call_clear(&call);
    api_router_free(pool);
    answer->json = json_parse((const char *)answer->text.data, answer->text.size, 50000);
    assert_non_null(answer->json);
    answer->root = json_root(answer->json);
}

static void clear(struct answer *answer)
{
    json_free(answer->json);
    buffer_clear(&answer->text);
}

static void assert_text(struct json_value object, const char *name, const char *wanted)
{
    char text[128];
    assert_true(json_to_text(json_get(object, name), text, sizeof(text)));
    assert_string_equal(text, wanted);
}

static void assert_number(struct json_value object, const char *name, double wanted)
{
    double number;
    assert_true(json_to_double(json_get(object, name), &number));
    assert_true(number >= wanted * 0.999 && number <= wanted * 1.001);
}

static void path_of_script(const struct node_fixture *fixture, int number, char out[128])
{
    char address[ADDRESS_SIZE_MAX];
    struct script payout = maker_script((uint8_t)number);
    assert_true(address_encode(fixture->node.pool->chain, &payout, address));
    snprintf(out, 128, "client/%s", address);
}

// "garage" mines, "attic" has gone.
static void add_workers(struct node_fixture *fixture)
{
    struct miner_book *book = fixture->node.books.miner_book;
    struct now now = net_loop_now(fixture->node.loop);
    struct script payout = maker_script(1);
    static const char *const names[] = {"garage", "attic"};
    for (uint64_t i = 0; i < 2; i++) {
        struct stratum_session_view view = {.channel = {i + 1},
                                            .worker = names[i],
                                            .kind = "bitaxe",
                                            .team = "",
                                            .payout = &payout};
        struct stratum_checked_share checked = {.channel = {i + 1},
                                                .worker = names[i],
                                                .verdict = STRATUM_ACCEPTED,
                                                .difficulty = 5,
                                                .hash_difficulty = 7};
        miner_book_connected(book, &view, now);
        miner_book_checked(book, &checked, now);
    }
    miner_book_gone(book, (struct channel_id){2}, now);
}

UNIT_TEST(client_has_the_members_of_public_pool, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    char path[128], date[64];
    add_workers(fixture);
    path_of_script(fixture, 1, path);
    get(fixture, path, &answer);
    assert_int_equal(answer.reply.status, 200);
    assert_number(answer.root, "bestDifficulty", 7);
    assert_number(answer.root, "workersCount", 1);
    struct json_value worker = json_first(json_get(answer.root, "workers"));
    assert_text(worker, "name", "garage");
    assert_text(worker, "bestDifficulty", "7.00");
    double hashrate;
    assert_true(json_to_double(json_get(worker, "hashRate"), &hashrate));
    assert_true(json_to_text(json_get(worker, "sessionId"), date, sizeof(date)));
    assert_int_equal(strlen(date), 8);
    assert_true(json_to_text(json_get(worker, "startTime"), date, sizeof(date)));
    assert_true(json_to_text(json_get(worker, "lastSeen"), date, sizeof(date)));
    assert_int_equal(strlen(date), strlen("2026-12-31T23:59:59.000Z"));
    assert_int_equal(date[10], 'T');
    assert_false(json_exists(json_next(worker)));
    clear(&answer);
}

UNIT_TEST(unknown_address_is_an_empty_client_and_a_wrong_one_is_not_found, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    char path[128];
    path_of_script(fixture, 2, path);
    get(fixture, path, &answer);
    assert_int_equal(answer.reply.status, 200);
    assert_false(json_exists(json_get(answer.root, "bestDifficulty")));
    assert_number(answer.root, "workersCount", 0);
    assert_false(json_exists(json_first(json_get(answer.root, "workers"))));
    clear(&answer);
    get(fixture, "client/nonsense", &answer);
    assert_int_equal(answer.reply.status, 404);
    clear(&answer);
}

UNIT_TEST(pool_lists_its_blocks, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    char path[128];
    node_fixture_grow(fixture, 70, 10);
    node_fixture_find_block(fixture);
    node_fixture_follow(fixture);
    node_fixture_mint(fixture);
    get(fixture, "pool", &answer);
    assert_int_equal(answer.reply.status, 200);
    struct json_value block = json_first(json_get(answer.root, "blocksFound"));
    path_of_script(fixture, 1, path);
    assert_text(block, "minerAddress", strchr(path, '/') + 1);
    assert_false(json_exists(json_next(block)));
    double height, found, hashrate;
    assert_true(json_to_double(json_get(block, "height"), &found) && found > 0);
    assert_true(json_to_double(json_get(answer.root, "blockHeight"), &height) && height >= found);
    assert_true(json_to_double(json_get(answer.root, "totalHashRate"), &hashrate));
    assert_number(answer.root, "totalMiners", 0);
    assert_number(answer.root, "fee", 0);
    clear(&answer);
}

UNIT_TEST(pool_lists_only_the_newest_of_many_unconfirmed_blocks, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger *ledger = idle_node_sources(&fixture->node)->books->ledger;
    struct answer answer;
    for (int64_t height = 1; height <= LEDGER_OWN_MAX + 5; height++) {
        const struct ledger_block facts = {.id = {{(uint8_t)height, (uint8_t)(height >> 8)}},
                                           .height = height,
                                           .link_height = 1,
                                           .payout_script = maker_script(1)};
        ledger_store_block(ledger, ledger_add(ledger, &facts));
    }
    get(fixture, "pool", &answer);
    assert_number(json_first(json_get(answer.root, "blocksFound")), "height", 6);
    clear(&answer);
}

// The numbers of Bitcoin's block 840,000 and bitcoind's getmininginfo after it.
UNIT_TEST(network_has_the_numbers_of_the_daemon, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct block_template work = {.height = 840001, .bits = 0x17034219};
    struct answer answer;
    get(fixture, "network", &answer);
    assert_int_equal(answer.reply.status, 503);
    clear(&answer);
    fixture->node.mining.work.block_template = &work;
    get(fixture, "network", &answer);
    fixture->node.mining.work.block_template = nullptr;
    assert_number(answer.root, "blocks", 840000);
    assert_number(answer.root, "difficulty", 86388558925171.02);
    double hashrate;
    assert_true(json_to_double(json_get(answer.root, "networkhashps"), &hashrate));
    assert_true(hashrate > 1e20);
    clear(&answer);
}

UNIT_TEST(network_hashrate_follows_fast_blocks, node_fixture_set_up_fast, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    double hashrates[2];
    node_fixture_add_blocks(fixture, NODE_FIXTURE_LAST_SLOW);
    for (int i = 0; i < 2; i++) {
        struct block_template work = {.height = NODE_FIXTURE_LAST_SLOW + i, .bits = 0x17034219};
        struct answer answer;
        fixture->node.mining.work.block_template = &work;
        get(fixture, "network", &answer);
        fixture->node.mining.work.block_template = nullptr;
        assert_true(json_to_double(json_get(answer.root, "networkhashps"), &hashrates[i]));
        clear(&answer);
    }
    assert_float_equal((float)(hashrates[1] / hashrates[0]), 10, 0.01f);
}
