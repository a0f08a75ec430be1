#include "tests/bench/grown_pool.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/coin/pow/target.h"
#include "node/books/standings/standings.h"
#include "testnet/common/clock.h"
#include "tests/support/share_maker.h"

#define SPACING_S       30
#define MARGIN_S        120 // age of the newest link
#define ADDRESSES       1000
#define BRANCH_COUNT    12 // a full block
#define AUX_BRANCH      6
#define LANES           8 // shares hashed together
#define HEADER_LINE     (2 * HEADER_SIZE + 1)
#define POOL_TEXT_SIZE  16384
#define PRUNED_AT_ONCE  64
#define PENDING_MAX     (32u << 20)
#define SETTLE_MS       600000
#define WINDOW_MULTIPLE 1000000000
#define DAY_AFTER_LINKS (16 * GROWN_LINKS_A_DAY)

// A link takes 256 hashes and a block 4,096. Scrypt is slow: 16 and 32.
#define LINK_BITS         0x20010000
#define BLOCK_BITS        "1f0fffff"
#define SCRYPT_LINK_BITS  0x200fffff
#define SCRYPT_BLOCK_BITS "2007ffff"

struct growth {
    struct grown_spec spec;
    const char *folder;
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct store *store;
    struct sharechain *chain;
    struct standings *standings;
    struct pow_memory *pow_memory;
    char *headers; // lines of hex, block 0 first
    uint32_t height;
    int64_t clock_s;
};

// The work of one link.
struct job {
    struct mint *mint;
    struct u256 block_target;
    struct buffer prefix_bytes;
    struct coinbase_prefix prefix;
};

static void path_of(const char *folder, const char *name, char path[PROCESS_PATH_SIZE])
{
    snprintf(path, PROCESS_PATH_SIZE, "%s/%s", folder, name);
}

static uint32_t random_below(struct growth *growth, uint32_t limit)
{
    uint32_t number;
    growth->env.random(growth->env.context, &number, sizeof number);
    return number % limit;
}

static void make_coin(struct growth *growth)
{
    const struct chain_params *params = growth->pool.chain;
    char program[PROCESS_PATH_SIZE], data[PROCESS_PATH_SIZE], genesis[16], blocks[16], spacing[16];
    size_t count = (size_t)growth->spec.links * SPACING_S / params->spacing;
    process_path("../tests/dated_coin", program);
    path_of(growth->folder, "coin", data);
    snprintf(genesis, sizeof genesis, "%u", growth->pool.genesis_time);
    snprintf(blocks, sizeof blocks, "%zu", count);
    snprintf(spacing, sizeof spacing, "%u", params->spacing);
    const char *bits = growth->spec.is_litecoin ? SCRYPT_BLOCK_BITS : BLOCK_BITS;
    const char *argv[] = {program, params->name, data, genesis, bits, blocks, spacing, nullptr};
    size_t capacity = (count + 1) * HEADER_LINE + 1;
    growth->headers = memory_new(capacity, 1);
    process_output(argv, growth->headers, capacity);
}

static void header_at(const struct growth *growth, size_t height, uint8_t header[HEADER_SIZE])
{
    if (!hex_decode(growth->headers + height * HEADER_LINE, HEADER_LINE - 1, header, HEADER_SIZE))
        process_fail("the coin has no header %zu", height);
}

static void follow_coin(struct growth *growth)
{
    int64_t due = (growth->clock_s - growth->pool.genesis_time) / growth->pool.chain->spacing;
    while (growth->height < due) {
        uint8_t header[HEADER_SIZE];
        header_at(growth, ++growth->height, header);
        if (sharechain_add_header(growth->chain, header) != VERDICT_VALID)
            process_fail("header %u of the coin is invalid", growth->height);
    }
}

static void choose_pool(const struct grown_spec *spec, struct pool *pool)
{
    const struct chain_params *coin =
        chain_params_by_code(spec->is_litecoin ? CHAIN_DEVCHAIN_SCRYPT : CHAIN_DEVCHAIN);
    pool_defaults_new(pool, coin);
    if (spec->version > 0 && spec->version < pool->version) {
        pool_defaults(pool);
        pool->chain = coin;
        pool->version = (uint8_t)spec->version;
    }
    pool->aux_chain = spec->is_litecoin ? aux_chain_by_name("devchain-aux") : nullptr;
    if (spec->grains > 0) {
        pool->grains_per_link = (uint16_t)spec->grains;
        pool->body_grains_max = (uint16_t)(8 * spec->grains);
    }
    pool->window_blocks /= BENCH_SIZE(1, 60);
    if (spec->window > 0)
        pool->window_blocks = spec->window;
    memcpy(pool->name, "grown", sizeof "grown");
    pool->window_multiple = WINDOW_MULTIPLE;
    pool->easiest_bits = spec->is_litecoin ? SCRYPT_LINK_BITS : LINK_BITS;
    pool->genesis_time =
        (uint32_t)wall_seconds(clock_now().wall) - MARGIN_S - spec->links * SPACING_S;
}

static void write_pool(struct growth *growth)
{
    char path[PROCESS_PATH_SIZE];
    struct pool_error error;
    header_at(growth, 0, growth->pool.anchor_header);
    if (!pool_finish(&growth->pool, &error))
        process_fail("pool: %s", error.cause.text);
    struct buffer text = buffer_init(POOL_TEXT_SIZE);
    pool_write_text(&growth->pool, &text);
    path_of(growth->folder, "pool", path);
    FILE *file = fopen(path, "w");
    if (file == nullptr || fwrite(text.data, 1, text.size, file) != text.size || fclose(file) != 0)
        process_fail("cannot write %s", path);
    buffer_clear(&text);
}

void grown_pool_read(const char *folder, struct pool *pool)
{
    char path[PROCESS_PATH_SIZE], text[POOL_TEXT_SIZE];
    struct pool_error error;
    path_of(folder, "pool", path);
    FILE *file = fopen(path, "r");
    if (file == nullptr)
        process_fail("cannot read %s", path);
    size_t size = fread(text, 1, sizeof text, file);
    fclose(file);
    if (!pool_parse(text, size, pool, &error))
        process_fail("%s: %s", path, error.cause.text);
}

static void job_init(struct growth *growth, struct job *job)
{
    const struct header_node *prev = header_chain_best(sharechain_headers(growth->chain));
    uint32_t fees = random_below(growth, 5000000);
    const struct aux_work aux = {.version = 0x620104,
                                 .time = (uint32_t)growth->clock_s,
                                 .bits = 0x1a00ffff,
                                 .height = (uint32_t)(growth->clock_s / 60 % 5000000),
                                 .value = 1000000000000u + fees,
                                 .branch = {.count = AUX_BRANCH}};
    const struct mint_spec spec = {
        .prev = prev->id,
        .now = {growth->clock_s * 1000},
        .has_witness = true,
        .coinbase_value = chain_subsidy(growth->pool.chain, prev->pace, prev->height + 1) + fees,
        .aux_work = growth->pool.aux_chain != nullptr ? &aux : nullptr,
    };
    enum mint_result result = sharechain_mint(growth->chain, &spec, &job->mint);
    if (result != MINT_OK || !target_expand(job->mint->header_bits, &job->block_target))
        process_fail("cannot mint: %s", mint_result_text(result));
    job->prefix_bytes = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
}

// A share of a random address, complete but for its nonce.
static void fill_share(struct growth *growth, struct job *job, struct share *share)
{
    const struct mint *mint = job->mint;
    uint32_t address = random_below(growth, growth->spec.addresses);
    struct payee payee = {.payout = maker_script(address)};
    if (mint->has_aux_work)
        payee.aux = maker_aux_script(address);
    if (job->prefix_bytes.size == 0 || mint_is_own(mint)) {
        buffer_reset(&job->prefix_bytes);
        mint_write_prefix(mint, &payee, &job->prefix_bytes);
        coinbase_prefix_init(&job->prefix, job->prefix_bytes.data, job->prefix_bytes.size, false);
    }
    struct share_info info;
    mint_share_info(mint, &payee, 0, &info);
    mint_share(mint, &info, share);
    growth->env.random(growth->env.context, share->extranonce, sizeof share->extranonce);
    share->branch.count = BRANCH_COUNT;
    for (size_t i = 0; i < BRANCH_COUNT; i++)
        share->branch.hashes[i].bytes[0] = (uint8_t)(i + 1);
    struct hash256 txid;
    struct header header = {.version = 0x20000000, .prev = mint->prev, .bits = mint->header_bits};
    header.time = mint->info.time > mint->header_time_min ? mint->info.time : mint->header_time_min;
    struct hash256 info_hash = share_info_hash(&share->info);
    coinbase_txid(&job->prefix, &(struct coinbase_end){&info_hash, share->extranonce, mint->height},
                  &txid);
    header.merkle_root = merkle_branch_root(&share->branch, &txid);
    header_encode(&header, share->header);
}

static void add_share(struct growth *growth, const struct job *job, const struct share *share,
                      const struct hash256 *pow)
{
    uint8_t bytes[SHARE_SIZE_MAX];
    struct buffer encoded = buffer_init_fixed(bytes, sizeof bytes);
    share_encode(share, &encoded);
    bool is_link = target_is_met(pow, &job->mint->link_target);
    const struct share_arrival arrival = {.bytes = bytes,
                                          .size = encoded.size,
                                          .pow = pow,
                                          .mint = job->mint,
                                          .share = share,
                                          .body = is_link ? job->mint->body : nullptr,
                                          .body_size = is_link ? job->mint->body_size : 0};
    if (sharechain_add_share(growth->chain, &arrival) != VERDICT_VALID)
        process_fail("a share is invalid at link %u", sharechain_tip_height(growth->chain));
}

// Adds grains_per_link shares, of which the last is a link. None is a block.
static void mine(struct growth *growth, struct job *job)
{
    struct share lanes[LANES], link;
    struct hash256 pows[LANES], link_pow;
    uint8_t headers[LANES][HEADER_SIZE];
    uint32_t grains_left = growth->pool.grains_per_link - 1u;
    bool has_link = false;
    for (size_t i = 0; i < LANES; i++)
        fill_share(growth, job, &lanes[i]);
    for (uint32_t nonce = 0; grains_left > 0 || !has_link; nonce++) {
        for (size_t i = 0; i < LANES; i++) {
            memcpy(lanes[i].header + HEADER_SIZE - sizeof nonce, &nonce, sizeof nonce);
            memcpy(headers[i], lanes[i].header, HEADER_SIZE);
        }
        pow_hash_many(growth->pow_memory, (const uint8_t (*)[HEADER_SIZE])headers, LANES, pows);
        for (size_t i = 0; i < LANES; i++) {
            bool is_link = target_is_met(&pows[i], &job->mint->link_target);
            if (!target_is_met(&pows[i], &job->mint->grain_target) ||
                target_is_met(&pows[i], &job->block_target) ||
                (is_link ? has_link : grains_left == 0))
                continue;
            if (is_link) {
                link = lanes[i];
                link_pow = pows[i];
                has_link = true;
            } else {
                add_share(growth, job, &lanes[i], &pows[i]);
                grains_left--;
            }
            fill_share(growth, job, &lanes[i]);
        }
    }
    add_share(growth, job, &link, &link_pow);
}

static void settle(const struct growth *growth)
{
    if (!store_settle(growth->store, SETTLE_MS))
        process_fail("the disk did not take the chain within %d ms", SETTLE_MS);
}

static void copy_store(const struct growth *growth, uint32_t links)
{
    char from[PROCESS_PATH_SIZE], to[PROCESS_PATH_SIZE], nothing[2];
    settle(growth);
    path_of(growth->folder, "chain", from);
    snprintf(to, sizeof to, "%s/chain-%u", growth->folder, links);
    process_output((const char *[]){"/bin/cp", "-a", from, to, nullptr}, nothing, sizeof nothing);
}

static void grow_link(struct growth *growth)
{
    struct job job;
    growth->clock_s += SPACING_S;
    follow_coin(growth);
    job_init(growth, &job);
    mine(growth, &job);
    mint_release(job.mint);
    buffer_clear(&job.prefix_bytes);
    while (standings_follow(growth->standings, false)) {
    }
    uint32_t links = sharechain_tip_height(growth->chain);
    while (sharechain_prune(growth->chain, PRUNED_AT_ONCE) > 0)
        continue;
    bool is_due = growth->spec.commit_links > 0 && links % growth->spec.commit_links == 0;
    if (is_due || store_pending_bytes(growth->store) > PENDING_MAX)
        settle(growth);
    for (size_t i = 0; i < GROWN_COPIES_MAX; i++) {
        if (growth->spec.copies[i] == links)
            copy_store(growth, links);
    }
}

// Commits after each link, as a node does every 30 s, and notes the bytes written.
static void grow_last_day(struct growth *growth)
{
    char path[PROCESS_PATH_SIZE];
    settle(growth);
    double before = process_written(getpid());
    for (uint32_t i = 0; i < GROWN_LINKS_A_DAY; i++) {
        grow_link(growth);
        settle(growth);
    }
    path_of(growth->folder, "day", path);
    FILE *file = fopen(path, "w");
    if (file == nullptr || fprintf(file, "%.0f\n", process_written(getpid()) - before) < 0 ||
        fclose(file) != 0)
        process_fail("cannot write %s", path);
}

double grown_pool_day_mb(const char *folder)
{
    char path[PROCESS_PATH_SIZE], text[32];
    path_of(folder, "day", path);
    FILE *file = fopen(path, "r");
    if (file == nullptr || fgets(text, sizeof text, file) == nullptr)
        process_fail("cannot read %s", path);
    fclose(file);
    return strtod(text, nullptr) / 1e6;
}

static void open_chain(struct growth *growth)
{
    char path[PROCESS_PATH_SIZE];
    struct error error;
    path_of(growth->folder, "chain", path);
    maker_env_init(&growth->env, &growth->random, 3);
    growth->store =
        store_lmdb_open(&(struct store_lmdb_options){.path = path, .delay_ms = UINT_MAX}, &error);
    if (growth->store == nullptr)
        process_fail("%s", error.text);
    growth->chain = sharechain_new(&growth->env, &growth->pool, growth->store, nullptr);
    if (!sharechain_load(growth->chain, &error))
        process_fail("%s", error.text);
    growth->standings = standings_new(&growth->env, growth->chain, growth->store);
    growth->pow_memory = pow_memory_new(growth->pool.chain->pow);
}

void grown_pool_make(const struct grown_spec *spec, const char *folder)
{
    struct growth growth = {.spec = *spec, .folder = folder};
    if (spec->addresses == 0)
        growth.spec.addresses = ADDRESSES;
    mkdir(folder, 0700);
    choose_pool(spec, &growth.pool);
    make_coin(&growth);
    write_pool(&growth);
    open_chain(&growth);
    growth.clock_s = growth.pool.genesis_time;
    bool has_last_day = spec->links > DAY_AFTER_LINKS + GROWN_LINKS_A_DAY;
    for (uint32_t i = has_last_day ? GROWN_LINKS_A_DAY : 0; i < spec->links; i++)
        grow_link(&growth);
    if (has_last_day)
        grow_last_day(&growth);
    if (sharechain_tip_height(growth.chain) != spec->links)
        process_fail("the chain has %u links, not %u", sharechain_tip_height(growth.chain),
                     spec->links);
    settle(&growth);
    pow_memory_free(growth.pow_memory);
    standings_free(growth.standings);
    sharechain_free(growth.chain);
    store_close(growth.store);
    maker_env_clear(&growth.env);
    free(growth.headers);
}

void grown_pool_find(const struct grown_spec *spec, const char *pools, const char *name,
                     char path[PROCESS_PATH_SIZE])
{
    mkdir(pools, 0700);
    path_of(pools, name, path);
    if (access(path, F_OK) == 0)
        return;
    char growing[PROCESS_PATH_SIZE + 16];
    snprintf(growing, sizeof growing, "%s-%d", path, (int)getpid());
    grown_pool_make(spec, growing);
    if (rename(growing, path) != 0)
        process_fail("cannot rename %s", growing);
}
