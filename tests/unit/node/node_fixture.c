#include "tests/support/unit.h"
#include "tests/support/store_memory.h"
#include "tests/unit/node/node_fixture.h"
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <uv.h>
#include "node/books/standings/standings.h"
#include "tests/support/idle_node.h"

#define FAST_LINKS 60
#define START_S    1800014400 // 2027-01-15 12:00 UTC

// Replaces the node's only source of the date. The wall clock starts at the same noon in each run,
// so no test meets midnight, and the fixed dates of the tests keep their age.
int uv_gettimeofday(uv_timeval64_t *tv)
{
    static _Atomic int64_t first_s;
    struct timespec now;
    int64_t unset = 0;
    timespec_get(&now, TIME_UTC);
    atomic_compare_exchange_strong(&first_s, &unset, now.tv_sec);
    *tv = (uv_timeval64_t){START_S + now.tv_sec - first_s, (int32_t)(now.tv_nsec / 1000)};
    return 0;
}

static void open_daemons(struct node_fixture *fixture)
{
    struct config_list *daemons = &fixture->config.daemon.urls;
    snprintf(daemons->items[0], sizeof(daemons->items[0]), "http://ana:secret@127.0.0.1:1");
    daemons->count = 1;
    assert_true(mining_open_daemons(&fixture->node.mining, COIN_OWN, &fixture->error));
}

static void open_node(struct node_fixture *fixture)
{
    struct idle_node *node = &fixture->node;
    maker_env_init(&node->env, &fixture->random, 7);
    fixture->clock_s = fixture->pool.genesis_time + 10;
    if (fixture->pool.aux_chain != nullptr)
        fixture->aux_work = (struct aux_work){
            .version = 0x620104,
            .prev = {{1}},
            .time = fixture->pool.genesis_time,
            .bits = 0x207fffff,
            .height = 1000,
            .value = fixture->pool.aux_chain->nominal_value,
        };
    node->config = &fixture->config;
    node->pool = &fixture->pool;
    node->store = store_memory_new();
    const struct sharechain_events events = mining_chain_events(&node->mining);
    node->sharechain = sharechain_new(&node->env, node->pool, node->store, &events);
    assert_non_null(node->sharechain);
    idle_node_open(node);
    open_daemons(fixture);
}

void node_fixture_open(struct node_fixture *fixture)
{
    memset(fixture, 0, sizeof(*fixture));
    maker_pool(&fixture->pool, 30, 16);
    open_node(fixture);
}

void node_fixture_open_merged(struct node_fixture *fixture)
{
    memset(fixture, 0, sizeof(*fixture));
    maker_merged_pool(&fixture->pool, &fixture->aux_chain);
    open_node(fixture);
}

void node_fixture_open_pool(struct node_fixture *fixture, const struct pool *pool)
{
    memset(fixture, 0, sizeof(*fixture));
    fixture->pool = *pool;
    open_node(fixture);
}

void node_fixture_close(struct node_fixture *fixture)
{
    idle_node_close(&fixture->node);
}

int node_fixture_set_up(void **state)
{
    struct node_fixture *fixture = malloc(sizeof(*fixture));
    node_fixture_open(fixture);
    *state = fixture;
    return 0;
}

int node_fixture_set_up_merged(void **state)
{
    struct node_fixture *fixture = malloc(sizeof(*fixture));
    node_fixture_open_merged(fixture);
    *state = fixture;
    return 0;
}

int node_fixture_set_up_fast(void **state)
{
    struct node_fixture *fixture = *state = calloc(1, sizeof(*fixture));
    maker_pool(&fixture->pool, 30, 16);
    fixture->chain = *fixture->pool.chain;
    fixture->chain.spacing = 600;
    fixture->chain.fast_time = fixture->pool.genesis_time + 600 * (NODE_FIXTURE_LAST_SLOW - 5);
    fixture->pool.chain = &fixture->chain;
    fixture->pool.window_blocks = 20; // so that pruning begins early
    open_node(fixture);
    return 0;
}

int node_fixture_tear_down(void **state)
{
    node_fixture_close(*state);
    free(*state);
    return 0;
}

static struct team team_of(uint32_t script)
{
    static const struct team teams[] = {{""}, {"reef"}, {""}, {"atoll"}};
    return teams[script % 4];
}

static struct script aux_script_of(const struct node_fixture *fixture, uint32_t script)
{
    bool has_one = fixture->pool.aux_chain != nullptr && script % 3 != 0;
    return has_one ? maker_aux_script(script) : (struct script){.size = 0};
}

static const struct aux_work *aux_work_of(const struct node_fixture *fixture)
{
    return fixture->aux_work.height == 0 ? nullptr : &fixture->aux_work;
}

static struct made_share make(struct node_fixture *fixture, enum maker_want want, uint32_t script)
{
    struct sharechain *chain = fixture->node.sharechain;
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(chain))->id,
        .now = {fixture->clock_s * 1000},
        .script = maker_script(script),
        .aux_script = aux_script_of(fixture, script),
        .aux_work = aux_work_of(fixture),
        .team = team_of(script),
        .want = want,
        .salt = ++fixture->salt,
        .branch_count = 3,
    };
    struct made_share made;
    // At the easiest target there are no grains that are not links.
    if (!maker_share(chain, &spec, &made)) {
        spec.want = MAKER_LINK;
        assert_true(maker_share(chain, &spec, &made));
    }
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    return made;
}

static void add(struct node_fixture *fixture, enum maker_want want, uint32_t script)
{
    struct made_share made = make(fixture, want, script);
    made_share_clear(&made);
}

void node_fixture_add_link(struct node_fixture *fixture)
{
    add(fixture, MAKER_LINK, 1);
}

static void add_block(struct node_fixture *fixture)
{
    struct sharechain *chain = fixture->node.sharechain;
    const struct header_node *best = header_chain_best(sharechain_headers(chain));
    uint8_t header[HEADER_SIZE];
    maker_header(chain, best, (uint32_t)fixture->clock_s, fixture->salt, header);
    assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
}

void node_fixture_add_blocks(struct node_fixture *fixture, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        fixture->clock_s += 600;
        add_block(fixture);
    }
}

void node_fixture_grow(struct node_fixture *fixture, uint32_t links, uint32_t links_per_block)
{
    for (uint32_t i = 1; i <= links; i++) {
        add(fixture, MAKER_GRAIN, 1 + i % 3);
        add(fixture, MAKER_GRAIN, 1 + (i + 1) % 3);
        add(fixture, MAKER_LINK, 1 + (i + 2) % 3);
        // Fast at first, so that the target leaves the easiest one, then at the wanted pace.
        fixture->clock_s += ++fixture->links_grown <= FAST_LINKS ? 10 : 30;
        if (i % links_per_block == 0)
            add_block(fixture);
    }
    while (standings_follow(fixture->node.books.standings, false)) {
    }
}

struct hash256 node_fixture_find_block(struct node_fixture *fixture)
{
    struct idle_node *node = &fixture->node;
    const struct header_node *prev = header_chain_best(sharechain_headers(node->sharechain));
    int64_t height = prev->height + 1;
    enum verdict verdict = VERDICT_INVALID;
    struct made_share made = {};
    while (verdict != VERDICT_VALID) { // every other hash meets the bits of this devchain
        made_share_clear(&made);
        made = make(fixture, MAKER_LINK, 1);
        uint8_t header[HEADER_SIZE];
        memcpy(header, made.bytes + share_header_at(&fixture->pool), sizeof(header));
        verdict = sharechain_add_header(node->sharechain, header);
    }
    struct ledger_block block = {
        .id = made.id,
        .share = made.id,
        .height = height,
        .value_sats = chain_subsidy(fixture->pool.chain, prev->pace, height),
        .payout_script = maker_script(1),
        .is_link = true,
        .find.found_at = fixture->clock_s,
    };
    snprintf(block.find.user, sizeof(block.find.user), "somebody.rig%lld", (long long)height);
    blocks_add(&node->mining.coins[COIN_OWN].blocks, &block);
    made_share_clear(&made);
    return block.id;
}

void node_fixture_read_shares(struct node_fixture *fixture)
{
    ledger_set_tip(fixture->node.books.ledger, COIN_OWN, nullptr);
    while (ledger_follow(fixture->node.books.ledger)) {
    }
}

// False if the ledger has no question.
static bool answer_by_headers(struct idle_node *node)
{
    const struct header_chain *headers = sharechain_headers(node->sharechain);
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    size_t count =
        ledger_questions(node->books.ledger, COIN_OWN, questions, CHAIN_QUERY_QUESTIONS_MAX);
    for (size_t i = 0; i < count; i++) {
        struct hash256 id;
        bool has_id = header_chain_id_at(headers, header_chain_best(headers), questions[i].height,
                                         &id) == FOUND_YES;
        chain_reader_answered(&node->mining.coins[COIN_OWN].blocks.reader, &questions[i],
                              has_id ? &id : nullptr);
    }
    return count > 0;
}

void node_fixture_follow(struct node_fixture *fixture)
{
    struct ledger *ledger = fixture->node.books.ledger;
    const struct header_node *best =
        header_chain_best(sharechain_headers(fixture->node.sharechain));
    node_fixture_read_shares(fixture);
    ledger_set_tip(ledger, COIN_OWN,
                   &(struct chain_query_tip){.id = best->id, .height = best->height});
    for (int64_t height; ledger_scan_height(ledger, COIN_OWN, &height);)
        ledger_scan_block(ledger, COIN_OWN, header_node_ancestor(best, height)->bytes, HEADER_SIZE);
    while (answer_by_headers(&fixture->node)) {
    }
}

void node_fixture_place(struct node_fixture *fixture, const struct ledger_block *block,
                        int64_t confirmations)
{
    struct idle_node *node = &fixture->node;
    const struct hash256 other = {{0xee}};
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    const struct chain_query_question question = {.height = block->height};
    const struct chain_query_tip tip = {
        .height = block->height - 1 + (confirmations < 0 ? -confirmations : confirmations)};
    ledger_set_tip(node->books.ledger, block->coin, nullptr);
    ledger_set_tip(node->books.ledger, block->coin, &tip);
    ledger_questions(node->books.ledger, block->coin, questions, CHAIN_QUERY_QUESTIONS_MAX);
    chain_reader_answered(&node->mining.coins[block->coin].blocks.reader, &question,
                          confirmations < 0 ? &other : &block->id);
}

void node_fixture_reopen_ledger(struct node_fixture *fixture)
{
    struct idle_node *node = &fixture->node;
    ledger_free(node->books.ledger);
    node->books.ledger = ledger_new(&node->env, node->sharechain, node->store, fixture->clock_s);
    assert_true(mining_load_blocks(&node->mining));
}

void node_fixture_mint(struct node_fixture *fixture)
{
    struct idle_node *node = &fixture->node;
    const struct header_node *best = header_chain_best(sharechain_headers(node->sharechain));
    struct mint_spec spec = {
        .prev = best->id,
        .coinbase_value = chain_subsidy(node->pool->chain, best->pace, best->height + 1) + 12345,
        .aux_work = aux_work_of(fixture),
        .now = {fixture->clock_s * 1000},
    };
    mint_release(node->mining.work.mint);
    node->mining.work.mint = nullptr;
    assert_int_equal(sharechain_mint(node->sharechain, &spec, &node->mining.work.mint), MINT_OK);
    node->mining.work.prev = best->id;
    node->mining.work.plan.jobs = WORK_JOBS_POOL;
}

void node_fixture_serve(struct idle_node *node)
{
    static const uint8_t prefix[50]; // with an empty scriptSig
    struct stratum_work work = {
        .height = 1,
        .version = 0x20000000,
        .bits = 0x207fffff,
        .time = 1000,
        .min_time = 1,
        .is_clean = true,
        .prefix = prefix,
        .prefix_size = sizeof(prefix),
        .owner = calloc(1, sizeof(struct node_workbase))}; // work_released frees it
    assert_non_null(work.owner);
    stratum_set_work(node->stratum, &work, net_loop_now(node->loop));
}

struct block_template *node_fixture_template(const struct chain_params *params,
                                             const struct hash256 *id, int64_t height,
                                             uint64_t value)
{
    char prev[65], text[512];
    hash_to_display(id, prev);
    // As Dogecoin Core 1.14 sends it, without the members that are not read.
    snprintf(text, sizeof(text),
             "{\"version\":6422532,\"rules\":[\"csv\"],\"previousblockhash\":\"%s\","
             "\"transactions\":[],\"coinbasevalue\":%llu,\"bits\":\"%08x\",\"height\":%lld,"
             "\"curtime\":1700000020,\"mintime\":1700000001,\"sigoplimit\":20000,"
             "\"sizelimit\":1000000}",
             prev, (unsigned long long)value, NODE_FIXTURE_BITS, (long long)height);
    struct json *json = json_parse(text, strlen(text), 64);
    const struct coinbase_needs needs = {.weight = 200000, .sigops = 1600};
    struct block_template *made = nullptr;
    const char *field = "";
    assert_int_equal(block_template_parse(params, json_root(json), &needs, &made, &field),
                     TEMPLATE_OK);
    json_free(json);
    return made;
}

void node_fixture_bring(struct idle_node *node, enum coin coin, struct block_template *made,
                        bool is_new_block)
{
    sources_template_changed(&node->mining.coins[coin].sources, made, is_new_block);
    work_follow_sources(&node->mining.work);
}
