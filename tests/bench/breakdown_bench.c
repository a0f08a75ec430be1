// What it costs to explain a block of a default pool: a whole window of 20,160 links, with 1,000
// addresses that all mine at this node. Each round asks for another block, so that nothing is
// remembered. Times are CPU time; a turn is one attempt at a document, or one step of the books.
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/api/documents/table.h"
#include "node/books/own_breakdowns.h"
#include "node/books/payments/breakdowns.h"
#include "tests/bench/bench.h"
#include "tests/bench/default_pool.h"
#include "tests/support/idle_node.h"
#include "tests/support/store_memory.h"

#define ADDRESSES       1000
#define LINKS_PER_BLOCK 20
#define EARLY_LINKS     80 // come faster, until grains are easier than links
#define BLOCKS          20 // more than the node remembers
#define FLOOD_REQUESTS  10000
#define TURN_MOST_MS    50

struct bench_pool {
    struct config config;
    struct pool pool;
    struct maker_random random;
    struct idle_node node;
    struct maker_spec spec;
    struct hash256 blocks[BLOCKS];
};

struct cost {
    double all_ms, turn_ms;
};

static void require(bool condition, const char *what)
{
    if (condition)
        return;
    fprintf(stderr, "breakdown_bench: %s\n", what);
    exit(2);
}

static struct hash256 mine_link(struct bench_pool *pool, bool is_early)
{
    struct sharechain *chain = pool->node.sharechain;
    struct made_share made;
    pool->spec.prev = header_chain_best(sharechain_headers(chain))->id;
    pool->spec.now.ms += is_early ? 4000 : 30000;
    struct mint *mint = maker_mint(chain, &pool->spec);
    unsigned left = is_early ? 1 : pool->pool.grains_per_link;
    do {
        pool->spec.want = left > 1 ? MAKER_GRAIN : MAKER_LINK;
        pool->spec.script = maker_script((uint32_t)(++pool->spec.salt % ADDRESSES));
        require(mint != nullptr && maker_share_of(mint, &pool->spec, &made) &&
                    maker_add(chain, &made, SHARECHAIN_OWN) == VERDICT_VALID,
                "cannot mine a share");
        made_share_clear(&made);
    } while (--left > 0);
    mint_release(mint);
    return made.id;
}

// The last link of each of the last levels stands for a block.
static void mine_window(struct bench_pool *pool)
{
    struct sharechain *chain = pool->node.sharechain;
    for (unsigned i = 0; i < EARLY_LINKS; i++)
        mine_link(pool, true);
    for (uint32_t level = 0; level < pool->pool.window_blocks + 2 * BLOCKS; level++) {
        uint8_t header[HEADER_SIZE];
        for (unsigned i = 0; i < LINKS_PER_BLOCK; i++)
            pool->blocks[level % BLOCKS] = mine_link(pool, false);
        maker_header(chain, header_chain_best(sharechain_headers(chain)),
                     (uint32_t)wall_seconds(pool->spec.now), level, header);
        sharechain_add_header(chain, header);
    }
    for (size_t i = 0; i < BLOCKS; i++)
        ledger_add_found(pool->node.books.ledger,
                         &(struct ledger_block){.id = pool->blocks[i],
                                                .share = pool->blocks[i],
                                                .payout_script = maker_script(0)});
}

static void add_turn(struct cost *cost, double begin_ns)
{
    double took_ms = (bench_cpu_ns() - begin_ns) / 1e6;
    cost->all_ms += took_ms;
    cost->turn_ms = fmax(cost->turn_ms, took_ms);
}

// Returns the status.
static int ask(struct bench_pool *pool, struct document_call *call, size_t block, struct cost *cost)
{
    struct document_progress progress = {.state = nullptr};
    char id[65];
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    hash_to_display(&pool->blocks[block % BLOCKS], id);
    document_set(call, "id", id, strlen(id));
    for (enum found found = FOUND_LATER; found == FOUND_LATER;) {
        double begin_ns = bench_cpu_ns();
        found = document_attempt(&pool->node.sources, call, &progress, &out);
        add_turn(cost, begin_ns);
    }
    buffer_clear(&out);
    return call->status;
}

static void print_cost(struct bench *bench, const char *what, struct cost cost, size_t count)
{
    char turn[80];
    snprintf(turn, sizeof(turn), "%s: longest turn", what);
    bench_row_print(
        bench, &(struct bench_row){
                   .what = what, .unit = "ms", .ours = cost.all_ms / (double)count, .most = 1000});
    bench_row_print(bench,
                    &(struct bench_row){
                        .what = turn, .unit = "ms", .ours = cost.turn_ms, .most = TURN_MOST_MS});
}

static struct cost ask_all_pages(struct bench_pool *pool, const char *document, size_t rounds)
{
    struct cost cost = {};
    struct document_call call;
    for (size_t round = 0; round < rounds; round++) {
        for (unsigned from = 0; from < ADDRESSES;
             from += (unsigned)document_number(&call, "limit")) {
            char text[16];
            document_call_init(&call, document_find(document), API_ADMIN);
            document_set(&call, "from", text, (size_t)snprintf(text, sizeof(text), "%u", from));
            require(ask(pool, &call, round, &cost) == 200, call.detail.text);
        }
    }
    return cost;
}

// The node's clock stands still, so this is the burst of the visitors' budget.
static struct cost flood(struct bench_pool *pool)
{
    struct cost cost = {};
    for (size_t i = 0; i < FLOOD_REQUESTS; i++) {
        struct document_call call;
        document_call_init(&call, document_find("breakdown"), API_PUBLIC);
        document_set(&call, "limit", "1", 1);
        int status = ask(pool, &call, i, &cost);
        require(status == 200 || status == 429, call.detail.text);
    }
    return cost;
}

static struct cost save_own(struct bench_pool *pool)
{
    struct books *books = &pool->node.books;
    struct now now = net_loop_now(books->loop);
    struct cost cost = {};
    struct breakdown saved;
    for (uint32_t i = 0; i < ADDRESSES; i++) {
        const struct script payout = maker_script(i);
        const struct stratum_session_view session = {
            .channel = {i + 1}, .worker = "", .kind = "", .team = "", .payout = &payout};
        miner_book_connected(books->miner_book, &session, now);
        const struct stratum_checked_share share = {
            .channel = session.channel, .worker = "", .difficulty = 1, .hash_difficulty = 1};
        miner_book_checked(books->miner_book, &share, now);
    }
    for (bool has_more = true; has_more;) {
        double begin_ns = bench_cpu_ns();
        has_more = own_breakdowns_follow(books->own_breakdowns, books->ledger, now);
        add_turn(&cost, begin_ns);
    }
    require(breakdowns_read(books->store, COIN_OWN, &pool->blocks[0], &saved) == FOUND_YES &&
                saved.lines_count == ADDRESSES &&
                saved.links_count >= pool->pool.window_blocks * LINKS_PER_BLOCK,
            "the window is not full");
    breakdown_clear(&saved);
    return cost;
}

int main(int argc, char **argv)
{
    static struct bench_pool pool;
    struct idle_node *node = &pool.node;
    struct bench bench;
    if (!bench_init(&bench, BLOCKS, argc, argv))
        return 2;
    default_pool(&pool.pool);
    pool.spec.now.ms = (int64_t)pool.pool.genesis_time * 1000;
    *node =
        (struct idle_node){.config = &pool.config, .pool = &pool.pool, .store = store_memory_new()};
    maker_env_init(&node->env, &pool.random, 1);
    node->sharechain = sharechain_new(&node->env, node->pool, node->store, nullptr);
    idle_node_open(node);
    mine_window(&pool);
    print_cost(&bench, "explain a block", ask_all_pages(&pool, "breakdown", bench.rounds),
               bench.rounds);
    print_cost(&bench, "write its evidence", ask_all_pages(&pool, "evidence", bench.rounds),
               bench.rounds);
    print_cost(&bench, "save its figures", save_own(&pool), BLOCKS);
    print_cost(&bench, "10,000 requests of visitors", flood(&pool), 1);
    idle_node_close(node);
    return bench_finish(&bench);
}
