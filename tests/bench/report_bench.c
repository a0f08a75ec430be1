// What the documents of a node cost over a long share-chain: 340 000 grains in a store on disk,
// as in a default pool, 2 000 miners, and a book of 4 096 addresses. Each round a link comes
// in and then every document is made once, so that nothing of it is remembered from the round
// before. First, what a farm of 20 000 workers with one address costs beside one of 2 000.
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/coin/address.h"
#include "node/books/payments/payments.h"
#include "node/api/documents/table.h"
#include "node/books/standings/standings.h"
#include "tests/support/idle_node.h"
#include "tests/bench/default_pool.h"
#include "tests/bench/report_bench_farm.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_folder.h"
#include "tests/support/work_days_add.h"

#define GRAINS           BENCH_SIZE(340000, 5000) // the history of a default pool
#define EARLY_LINKS      150                      // come faster, until a link is worth enough
#define EARLY_S          4
#define SPACING_S        30
#define LINKS_PER_BLOCK  20
#define MINERS           2000
#define RARE_MINER       999999 // has one share, near the beginning
#define ADDRESSES        4096
#define BRANCH_COUNT     12
#define ROUNDS           5
#define SETTLE_LINKS     256
#define MOST_MS          50.0
#define REFUSED_PAUSE_MS 100
// Records of a year
#define YEAR_DAYS     365u
#define DAY_S         86400u
#define PAYING_BLOCKS 2000u
#define PAYEES        48u
#define WORKERS       500u

struct scene {
    struct config config;
    struct pool pool;
    struct maker_random random;
    struct idle_node node;
    struct buffer out;
    int64_t clock_s;
    uint64_t salt;
    uint32_t links;
    uint64_t grains;
};

static void fail(const char *what)
{
    fprintf(stderr, "report_bench: %s\n", what);
    exit(2);
}

static void add_share(struct scene *scene, struct mint *mint, const struct maker_spec *spec,
                      struct made_share *made)
{
    if (!maker_share_of(mint, spec, made))
        fail("a share could not be found");
    const struct share_arrival arrival = {
        .bytes = made->bytes,
        .size = made->size,
        .pow = &made->pow,
        .mint = mint,
        .body = made->body,
        .body_size = made->body_size,
        .source = SHARECHAIN_OWN,
    };
    if (sharechain_add_share(scene->node.sharechain, &arrival) != VERDICT_VALID)
        fail("a share that was made is not valid");
}

// Some links are blocks of the pool, where the devchain takes them; others' blocks come between.
static void add_block(struct scene *scene, const struct made_share *link)
{
    struct sharechain *chain = scene->node.sharechain;
    uint8_t header[HEADER_SIZE];
    memcpy(header, link->bytes + share_header_at(&scene->pool), sizeof(header));
    if (sharechain_add_header(chain, header) == VERDICT_VALID)
        return;
    maker_header(chain, header_chain_best(sharechain_headers(chain)), (uint32_t)scene->clock_s,
                 scene->salt, header);
    sharechain_add_header(chain, header);
}

static uint32_t choose_miner(const struct scene *scene)
{
    if (scene->links == EARLY_LINKS && scene->grains == 5)
        return RARE_MINER;
    return (uint32_t)(scene->salt * 7919 % MINERS);
}

static void grow_link(struct scene *scene)
{
    struct made_share made;
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(scene->node.sharechain))->id,
        .now = {scene->clock_s * 1000},
        .branch_count = BRANCH_COUNT,
    };
    struct mint *mint = maker_mint(scene->node.sharechain, &spec);
    if (mint == nullptr)
        fail("nothing can be mined");
    bool is_early = scene->links < EARLY_LINKS;
    uint32_t grains = scene->node.pool->grains_per_link;
    for (uint32_t i = is_early ? grains : 0; i <= grains; i++) {
        spec.want = i < grains ? MAKER_GRAIN : MAKER_LINK;
        spec.salt = ++scene->salt;
        spec.script = maker_script(choose_miner(scene));
        add_share(scene, mint, &spec, &made);
        scene->grains += spec.want == MAKER_GRAIN ? 1 : 0;
        if (spec.want == MAKER_LINK && scene->links % LINKS_PER_BLOCK == 0)
            add_block(scene, &made);
        made_share_clear(&made);
    }
    mint_release(mint);
    scene->links++;
    while (standings_follow(scene->node.books.standings, false)) {
    }
    scene->clock_s += is_early ? EARLY_S : SPACING_S;
    if (scene->links % SETTLE_LINKS == 0 && !store_settle(scene->node.store, 20000))
        fail("the disk is too slow");
}

static void mint_work(struct scene *scene)
{
    struct idle_node *node = &scene->node;
    const struct header_node *best = header_chain_best(sharechain_headers(node->sharechain));
    struct mint_spec spec = {
        .prev = best->id,
        .coinbase_value = chain_subsidy(node->pool->chain, best->pace, best->height + 1),
        .now = {scene->clock_s * 1000},
    };
    mint_release(node->mining.work.mint);
    node->mining.work.mint = nullptr;
    if (sharechain_mint(node->sharechain, &spec, &node->mining.work.mint) != MINT_OK)
        fail("no work could be made");
    node->mining.work.prev = best->id;
}

static void open_daemons(struct scene *scene)
{
    struct error error;
    struct config_list *daemons = &scene->config.daemon.urls;
    snprintf(daemons->items[0], sizeof(daemons->items[0]), "http://127.0.0.1:1");
    daemons->count = 1;
    if (!mining_open_daemons(&scene->node.mining, COIN_OWN, &error))
        fail(error.text);
}

static void fill_miner_book(struct idle_node *node)
{
    struct now now = net_loop_now(node->loop);
    for (uint64_t i = 1; i <= ADDRESSES; i++) {
        struct script payout = maker_script((uint32_t)(i - 1));
        struct stratum_session_view session = {
            .channel = {i}, .worker = "rig", .kind = "bitaxe", .team = "", .payout = &payout};
        struct stratum_checked_share checked = {
            .channel = {i}, .worker = "rig", .difficulty = (double)i, .hash_difficulty = (double)i};
        miner_book_connected(node->books.miner_book, &session, now);
        miner_book_checked(node->books.miner_book, &checked, now);
    }
}

// A year of blocks that pay as many miners as a block can on most devices.
static void fill_payments(struct idle_node *node)
{
    struct coinbase_output outputs[PAYEES];
    for (uint32_t i = 0; i < PAYEES; i++)
        outputs[i] = (struct coinbase_output){.amount = 100000 + i, .script = maker_script(i)};
    for (uint32_t i = 1; i <= PAYING_BLOCKS; i++) {
        struct ledger_block block = {.id = {{(uint8_t)i, (uint8_t)(i >> 8), 0xff}},
                                     .height = i,
                                     .time = 1700000000 + i * (YEAR_DAYS * DAY_S / PAYING_BLOCKS),
                                     .outputs = outputs,
                                     .outputs_count = PAYEES};
        payments_set(node->store, &block, true);
    }
}

static void fill_work_days(struct idle_node *node)
{
    struct now now = net_loop_now(node->loop);
    struct script payout = maker_script(1);
    now.wall.ms -= (int64_t)YEAR_DAYS * DAY_S * 1000;
    for (uint32_t day = 0; day < YEAR_DAYS; day++, now.wall.ms += DAY_S * 1000) {
        for (uint32_t i = 0; i < WORKERS; i++) {
            char name[16];
            snprintf(name, sizeof(name), "rack%02u-%03u", i / 50, i);
            struct stratum_checked_share share = {
                .worker = name, .payout = &payout, .difficulty = 1000 + i};
            work_days_add(node->books.work_days, &share, now);
        }
        work_days_tick(node->books.work_days, now);
    }
}

static void scene_open(struct scene *scene, const char *folder)
{
    struct error error;
    struct idle_node *node = &scene->node;
    const struct store_lmdb_options options = {.path = folder};
    memset(scene, 0, sizeof(*scene));
    default_pool(&scene->pool);
    maker_env_init(&node->env, &scene->random, 5);
    scene->clock_s = scene->pool.genesis_time + 10;
    scene->out = buffer_init(DOCUMENT_SIZE_MAX);
    node->config = &scene->config;
    node->pool = &scene->pool;
    node->store = store_lmdb_open(&options, &error);
    if (node->store == nullptr)
        fail(error.text);
    node->sharechain = sharechain_new(&node->env, node->pool, node->store, nullptr);
    if (!sharechain_load(node->sharechain, &error))
        fail(error.text);
    idle_node_open(node);
    open_daemons(scene);
    fill_miner_book(node);
    fill_payments(node);
    fill_work_days(node);
}

static void scene_close(struct scene *scene)
{
    idle_node_close(&scene->node);
    buffer_clear(&scene->out);
}

struct question {
    const char *document;
    const char *parameter; // nullptr: none is given
    const char *since;     // the same
    char value[ADDRESS_SIZE_MAX];
    const char *what; // for the table
    double times_ms[BENCH_ROUNDS_MAX];
};

#define QUESTIONS_MAX 64

struct questions {
    struct question items[QUESTIONS_MAX];
    size_t count;
};

static struct question *add_question(struct questions *questions, const char *document)
{
    if (questions->count == QUESTIONS_MAX)
        fail("too many documents");
    struct question *question = &questions->items[questions->count++];
    *question = (struct question){.document = document, .what = document};
    return question;
}

static void add_about(struct questions *questions, const char *document, const char *parameter,
                      const char *value, const char *what)
{
    struct question *question = add_question(questions, document);
    question->parameter = parameter;
    question->what = what;
    snprintf(question->value, sizeof(question->value), "%s", value);
}

// Every document without a parameter, and those that have one with what costs most.
static void choose_questions(const struct scene *scene, struct questions *questions)
{
    const struct document *document;
    char usual[ADDRESS_SIZE_MAX], rare[ADDRESS_SIZE_MAX], link_id[65], block_id[65];
    struct script script = maker_script(1);
    struct link_view link;
    for (size_t i = 0; (document = document_get(i)) != nullptr; i++) {
        if (document->route.path == nullptr || strchr(document->route.path, '{') == nullptr)
            add_question(questions, document->route.name);
    }
    add_about(questions, "hashrate", "span", "window", "hashrate of the whole window");
    address_encode(scene->pool.chain, &script, usual);
    script = maker_script(RARE_MINER);
    address_encode(scene->pool.chain, &script, rare);
    sharechain_link_at(scene->node.sharechain, scene->links / 2, &link);
    hash_to_hex(&link.id, link_id);
    struct ledger_list blocks = ledger_blocks(scene->node.books.ledger, COIN_OWN);
    if (blocks.count == 0)
        fail("no link is a block");
    size_t first = 0;
    while (first + 1 < blocks.count && !ledger_is_pool_block(blocks.items[first]))
        first++;
    hash_to_display(&blocks.items[first]->id, block_id);
    add_about(questions, "shares", "limit", "500", "shares, 500 of them");
    add_about(questions, "shares", "address", usual, "shares of one of 2 000 miners");
    add_about(questions, "shares", "address", rare, "shares of a miner with one, years ago");
    add_about(questions, "address", "address", usual, "page of one of 2 000 miners");
    add_about(questions, "address", "address", rare, "page of a miner with one share");
    add_about(questions, "share", "id", link_id, "one share");
    add_about(questions, "link", "id", link_id, "one link");
    add_about(questions, "block", "id", block_id, "one block");
    add_about(questions, "links", "limit", "500", "links, 500 of them");
    add_about(questions, "payouts_history", "limit", "100", "payouts_history, 100 of them");
    add_about(questions, "payments_csv", "address", usual, "2 000 payments of a year as CSV");
    add_about(questions, "statement", "address", usual, "statement of a year for 500 workers");
    questions->items[questions->count - 1].since = "2000";
}

static double make_document(struct scene *scene, const struct question *question)
{
    struct document_call call;
    buffer_reset(&scene->out);
    document_call_init(&call, document_find(question->document), API_ADMIN);
    if (question->parameter != nullptr)
        document_set(&call, question->parameter, question->value, strlen(question->value));
    if (question->since != nullptr)
        document_set(&call, "since", question->since, strlen(question->since));
    double begin = bench_now_ns();
    bool is_made = report_write(idle_node_sources(&scene->node), &call, &scene->out) == FOUND_YES;
    double took = bench_now_ns() - begin;
    if (!is_made)
        fail(call.detail.text);
    return took / 1e6;
}

static double follow_blocks(struct scene *scene)
{
    double worst = 0;
    for (bool has_more = true; has_more;) {
        double begin = bench_now_ns();
        has_more = ledger_follow(scene->node.books.ledger);
        double took = (bench_now_ns() - begin) / 1e6;
        worst = took > worst ? took : worst;
    }
    return worst;
}

static void print_times(struct bench *bench, struct questions *questions)
{
    for (size_t i = 0; i < questions->count; i++) {
        struct question *question = &questions->items[i];
        char what[80];
        snprintf(what, sizeof(what), "document: %s", question->what);
        struct bench_row row = {
            .what = what,
            .unit = "ms",
            .ours = bench_median(question->times_ms, bench->rounds),
            .most = MOST_MS,
        };
        bench_row_print(bench, &row);
    }
}

// As after a first sync: nothing is saved, and all shares come from the disk by the reader thread.
static void measure_standings(struct bench *bench, struct scene *scene)
{
    struct idle_node *node = &scene->node;
    struct store *saved = store_memory_new();
    struct standings *standings = standings_new(&node->env, node->sharechain, saved);
    struct standings_view view = {.height = 0};
    double longest = 0, all = 0;
    store_settle(node->store, 20000);
    store_end_start(node->store);
    for (bool has_more = true; has_more || view.height < sharechain_tip_height(node->sharechain);) {
        double begin = bench_cpu_ns();
        has_more = standings_follow(standings, false);
        double took = bench_cpu_ns() - begin;
        longest = took > longest ? took : longest;
        all += took;
        view = standings_view(standings);
        if (!has_more)
            poll(nullptr, 0, REFUSED_PAUSE_MS); // a read was refused: a node pauses, too
    }
    struct bench_row rows[] = {
        {.what = "standings counted anew and saved: CPU",
         .unit = "s",
         .ours = all / 1e9,
         .most = 2},
        {.what = "standings counted anew and saved: longest step",
         .unit = "ms",
         .ours = longest / 1e6,
         .most = MOST_MS},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        bench_row_print(bench, &rows[i]);
    standings_free(standings);
    store_close(saved);
}

static void measure(struct bench *bench, struct scene *scene)
{
    static struct questions questions;
    double worst = follow_blocks(scene);
    choose_questions(scene, &questions);
    for (size_t round = 0; round < bench->rounds; round++) {
        grow_link(scene);
        mint_work(scene);
        ledger_follow(scene->node.books.ledger);
        for (size_t i = 0; i < questions.count; i++)
            questions.items[i].times_ms[round] = make_document(scene, &questions.items[i]);
    }
    print_times(bench, &questions);
    struct bench_row row = {
        .what = "blocks of the pool read in: longest turn",
        .unit = "ms",
        .ours = worst,
        .most = MOST_MS,
    };
    bench_row_print(bench, &row);
}

int main(int argc, char **argv)
{
    static struct scene scene;
    struct bench bench;
    if (!bench_init(&bench, ROUNDS, argc, argv))
        return 2;
    const struct test_folder folder = test_folder_new();
    farm_measure(&bench);
    double begin = bench_now_ns();
    scene_open(&scene, folder.path);
    while (scene.grains < GRAINS)
        grow_link(&scene);
    mint_work(&scene);
    printf("report_bench: %u links with %llu grains, made in %.0f s\n", scene.links,
           (unsigned long long)scene.grains, (bench_now_ns() - begin) / 1e9);
    measure(&bench, &scene);
    measure_standings(&bench, &scene);
    scene_close(&scene);
    test_folder_remove(&folder);
    return bench_finish(&bench);
}
