#include "tests/chain_data/headers.h"

#include <ctype.h>
#include <stdlib.h>
#include "node/base/encoding/hex.h"
#include "node/coin/pow/target.h"
#include "sharechain/headers/chain.h"
#include "sharechain/pool/built_in.h"

#define PERIOD             2016
#define PERIODS_PER_WALK   8
#define ANCHOR_HEADERS_MAX 256

// The first block of Litecoin (Litecoin Core 0.21, src/chainparams.cpp).
#define LITECOIN_GENESIS_TIME 1317972665
#define LITECOIN_GENESIS_BITS 0x1e0ffff0
// nMinimumChainWork of testnet4 in Bitcoin Core 28 (src/kernel/chainparams.cpp), and its block.
#define TESTNET4_WORK        "00000000000000000000000000000000000000000000005faa15d02e6202f3ba"
#define TESTNET4_WORK_HEIGHT 39550

// The words of a text file. Like a reader, it remembers a failure.
struct words {
    const char *at;
    bool failed;
};

static struct words words_of(const struct data_file *file)
{
    return (struct words){.at = (const char *)file->content.data};
}

static bool has_word(struct words *words)
{
    while (isspace((unsigned char)*words->at))
        words->at++;
    return !words->failed && *words->at != '\0';
}

static void read_word(struct words *words, char *out, size_t size)
{
    size_t len = has_word(words) ? strcspn(words->at, " \t\r\n") : 0;
    words->failed = len == 0 || len >= size;
    len = words->failed ? 0 : len;
    memcpy(out, words->at, len);
    out[len] = '\0';
    words->at += len;
}

static uint32_t read_number(struct words *words, int base)
{
    char word[16], *end;
    read_word(words, word, sizeof word);
    unsigned long long number = strtoull(word, &end, base);
    words->failed = words->failed || *end != '\0' || number > UINT32_MAX;
    return (uint32_t)number;
}

static struct header fields_of(const uint8_t bytes[HEADER_SIZE])
{
    struct header header = header_decode(bytes);
    return header;
}

// A header chain that begins at any header. It borrows the pool, so the struct must not move.
struct walk {
    const struct data_file *file;
    struct pool pool;
    struct header_chain *headers;
};

struct anchor {
    const struct chain_params *chain;
    uint32_t height; // the first of a period, on chains that have periods
    uint32_t prev_time;
    const uint8_t *bytes;
};

static void walk_init(struct walk *walk, const struct data_file *file, const struct anchor *anchor)
{
    walk->file = file;
    pool_defaults(&walk->pool);
    pool_built_in_find(anchor->chain->name, &walk->pool); // for the version of the protocol
    walk->pool.chain = anchor->chain;
    walk->pool.anchor_height = anchor->height;
    walk->pool.anchor_prev_time = anchor->prev_time;
    memcpy(walk->pool.anchor_header, anchor->bytes, HEADER_SIZE);
    walk->headers = header_chain_new(file->env, &walk->pool, nullptr);
}

static void walk_clear(struct walk *walk)
{
    header_chain_free(walk->headers);
}

static bool check_next_bits(const struct walk *walk, uint32_t time, uint32_t bits)
{
    const struct header_node *tip = header_chain_best(walk->headers);
    uint32_t required = header_chain_required_bits(walk->headers, tip, time);
    return required == bits ||
           data_file_fail(walk->file, "block %lld has the bits %08x, but the node requires %08x",
                          (long long)tip->height + 1, bits, required);
}

// pow: as for header_chain_add.
static bool add_header(struct walk *walk, const uint8_t bytes[HEADER_SIZE],
                       const struct hash256 *pow)
{
    const struct header_node *parent = header_chain_best(walk->headers);
    const struct header header = fields_of(bytes);
    long long height = parent->height + 1;
    if (!check_next_bits(walk, header.time, header.bits))
        return false;
    if (header.time < header_chain_time_min(walk->headers, parent))
        return data_file_fail(walk->file, "block %lld is before the node's earliest time", height);
    if (header_chain_add(walk->headers, bytes, pow) != VERDICT_VALID ||
        header_chain_best(walk->headers)->height != height)
        return data_file_fail(walk->file, "the node does not accept header %lld", height);
    return true;
}

// Adds a header without proof of work, with the bits that the node requires.
static bool add_time(struct walk *walk, uint32_t time)
{
    const struct header_node *parent = header_chain_best(walk->headers);
    const struct header header = {.version = 0x20000000,
                                  .prev = parent->id,
                                  .time = time,
                                  .bits = header_chain_required_bits(walk->headers, parent, time)};
    uint8_t bytes[HEADER_SIZE];
    header_encode(&header, bytes);
    return add_header(walk, bytes, &header_pow_checked);
}

// Fills the anchor's period with headers at even distances, because a retarget uses only the times
// at its ends.
static bool check_retarget(const struct data_file *file, const struct anchor *anchor,
                           uint32_t last_time, uint32_t next_bits)
{
    struct walk walk;
    int64_t first_time = fields_of(anchor->bytes).time;
    bool is_good = true;
    walk_init(&walk, file, anchor);
    for (int64_t i = 1; i < PERIOD && is_good; i++)
        is_good =
            add_time(&walk, (uint32_t)(first_time + (last_time - first_time) * i / (PERIOD - 1)));
    is_good = is_good && check_next_bits(&walk, last_time + 1, next_bits);
    walk_clear(&walk);
    return is_good;
}

bool headers_check_run(const struct data_file *file)
{
    uint8_t (*headers)[HEADER_SIZE] = (void *)file->content.data;
    if (file->content.size != ((size_t)file->last - file->first + 1) * HEADER_SIZE)
        return data_file_fail(file, "its size does not match the heights in its name");
    // An anchor begins a period. Litecoin also needs the time of the header before it.
    uint32_t from = file->first + (file->chain->retarget_reaches_before && file->first > 0);
    uint32_t height = (from + PERIOD - 1) / PERIOD * PERIOD;
    if (height >= file->last)
        return data_file_fail(file, "it needs the first header of a period, and later ones");
    size_t at = height - file->first;
    const struct anchor anchor = {file->chain, height, at > 0 ? fields_of(headers[at - 1]).time : 0,
                                  headers[at]};
    struct walk walk;
    bool is_good = true;
    walk_init(&walk, file, &anchor);
    while (is_good && ++at <= file->last - file->first)
        is_good = add_header(&walk, headers[at], nullptr);
    walk_clear(&walk);
    return is_good && data_file_pass(file, "%u headers are valid; retargets: %u",
                                     file->last - height, (file->last - height) / PERIOD);
}

static bool read_line(const struct data_file *file, struct words *words, uint32_t *height,
                      uint8_t header[HEADER_SIZE])
{
    char hex[2 * HEADER_SIZE + 1];
    uint32_t before = *height;
    *height = read_number(words, 10);
    read_word(words, hex, sizeof hex);
    // A file whose name has its first height has no gaps.
    bool is_in_order =
        file->first == 0 ? *height > before : *height == (before == 0 ? file->first : before + 1);
    return (is_in_order && !words->failed && hex_decode(hex, strlen(hex), header, HEADER_SIZE)) ||
           data_file_fail(file, "the line after block %u is missing or malformed", before);
}

bool headers_check_lines(const struct data_file *file)
{
    struct words words = words_of(file);
    uint8_t header[HEADER_SIZE];
    uint32_t height = 0, valid_count = 0, easy_count = 0;
    struct pool pool;
    struct walk walk = {};
    if (file->chain->bits_rule != BITS_ASERT || !pool_built_in_find(file->chain->name, &pool))
        return data_file_fail(file, "its chain needs ASERT and a built-in pool");
    while (has_word(&words) && *words.at == '#')
        words.at += strcspn(words.at, "\n");
    bool is_good = true, has_anchor = false;
    while (is_good && has_word(&words)) {
        is_good = read_line(file, &words, &height, header);
        if (!is_good)
            break;
        if (walk.headers != nullptr && height == header_chain_best(walk.headers)->height + 1) {
            is_good = add_header(&walk, header, nullptr);
            valid_count++;
            easy_count += chain_bits_are_easy(file->chain, fields_of(header).bits);
        } else {
            walk_clear(&walk);
            walk_init(&walk, file, &(struct anchor){file->chain, height, 0, header});
        }
        has_anchor |= height == pool.anchor_height;
        if (is_good && height == pool.anchor_height &&
            memcmp(header, pool.anchor_header, HEADER_SIZE) != 0)
            is_good = data_file_fail(file, "block %u is not the built-in anchor", height);
    }
    walk_clear(&walk);
    if (is_good && valid_count == 0)
        return data_file_fail(file, "it has no header with its parent");
    return is_good && data_file_pass(file, "%u headers are valid, %u of them easy%s", valid_count,
                                     easy_count, has_anchor ? "; it has the built-in anchor" : "");
}

// The formula is checked for every period. A walk through each would take ten times as long as all
// other files, so the header chain is checked for some, including the shorter first one.
static bool check_listed_retarget(const struct data_file *file, const struct anchor *anchor,
                                  uint32_t last_time, uint32_t next_bits)
{
    const struct header first = fields_of(anchor->bytes);
    uint32_t first_time = anchor->height == 0 ? first.time : anchor->prev_time;
    uint32_t bits = chain_retarget_bits(anchor->chain, first.bits, first_time, last_time);
    if (bits != next_bits)
        return data_file_fail(file, "block %u has the bits %08x, but the retarget gives %08x",
                              anchor->height + PERIOD, next_bits, bits);
    return anchor->height / PERIOD % PERIODS_PER_WALK != 0 ||
           check_retarget(file, anchor, last_time, next_bits);
}

bool headers_check_retargets(const struct data_file *file)
{
    if (file->chain->code != CHAIN_LITECOIN)
        return data_file_fail(file, "only Litecoin's retargets follow from these times");
    uint8_t first[HEADER_SIZE];
    struct anchor anchor = {.chain = file->chain, .bytes = first};
    header_encode(&(struct header){.time = LITECOIN_GENESIS_TIME, .bits = LITECOIN_GENESIS_BITS},
                  first);
    struct words words = words_of(file);
    do {
        uint32_t last_height = read_number(&words, 10);
        uint32_t last_time = read_number(&words, 10);
        uint32_t next_bits = read_number(&words, 16);
        if (words.failed || last_height != anchor.height + PERIOD - 1)
            return data_file_fail(file, "the line of block %u is missing or malformed",
                                  anchor.height + PERIOD - 1);
        if (!check_listed_retarget(file, &anchor, last_time, next_bits))
            return false;
        anchor.height += PERIOD;
        anchor.prev_time = last_time;
        header_encode(&(struct header){.time = last_time + 1, .bits = next_bits}, first);
    } while (has_word(&words));
    return data_file_pass(file, "%u retargets give the real bits", anchor.height / PERIOD);
}

static bool check_testnet4_work(const struct walk *walk)
{
    const struct header_node *genesis = header_chain_anchor(walk->headers);
    struct u256 target;
    char text[65];
    target_expand(genesis->bits, &target);
    // The header chain counts no work for its anchor.
    struct u256 work = target_work(&target);
    work = u256_add(&work, &header_chain_best(walk->headers)->chainwork);
    u256_to_hex(&work, text);
    return strcmp(text, TESTNET4_WORK) == 0 ||
           data_file_fail(walk->file, "the work up to block %d is %s instead of %s",
                          TESTNET4_WORK_HEIGHT, text, TESTNET4_WORK);
}

static bool add_times(struct walk *walk)
{
    const struct data_file *file = walk->file;
    struct words words = words_of(file);
    if (read_number(&words, 10) != header_chain_anchor(walk->headers)->time)
        return data_file_fail(file, "the first time is not that of the built-in anchor");
    for (uint32_t height = 1; height <= file->last; height++) {
        uint32_t time = read_number(&words, 10);
        if (words.failed)
            return data_file_fail(file, "the time of block %u is missing or malformed", height);
        if (!add_time(walk, time) || (height == TESTNET4_WORK_HEIGHT && !check_testnet4_work(walk)))
            return false;
    }
    return true;
}

bool headers_check_times(const struct data_file *file)
{
    struct pool pool;
    if (file->chain->code != CHAIN_TESTNET4 || file->last < TESTNET4_WORK_HEIGHT ||
        !pool_built_in_find(file->chain->name, &pool))
        return data_file_fail(file, "only the work of testnet4 at block %d is known",
                              TESTNET4_WORK_HEIGHT);
    struct walk walk;
    walk_init(&walk, file, &(struct anchor){.chain = file->chain, .bytes = pool.anchor_header});
    bool is_good = add_times(&walk);
    walk_clear(&walk);
    return is_good && data_file_pass(file, "%u times are valid, and give the work of Bitcoin Core",
                                     file->last);
}

// Headers of one chain, in any order and with gaps.
struct samples {
    const struct chain_params *chain;
    size_t count;
    uint32_t heights[ANCHOR_HEADERS_MAX];
    uint8_t headers[ANCHOR_HEADERS_MAX][HEADER_SIZE];
};

static const uint8_t *find_sample(const struct samples *samples, int64_t height)
{
    for (size_t i = 0; i < samples->count; i++) {
        if (samples->heights[i] == height)
            return samples->headers[i];
    }
    return nullptr;
}

static bool read_samples(const struct data_file *file, struct samples *samples)
{
    struct words words = words_of(file);
    for (size_t line = 1; has_word(&words); line++) {
        char chain[64], hex[2 * HEADER_SIZE + 1];
        size_t i = samples->count;
        if (i == ANCHOR_HEADERS_MAX)
            return data_file_fail(file, "too many headers of %s", samples->chain->name);
        read_word(&words, chain, sizeof chain);
        samples->heights[i] = read_number(&words, 10);
        read_word(&words, hex, sizeof hex);
        if (words.failed || !hex_decode(hex, strlen(hex), samples->headers[i], HEADER_SIZE))
            return data_file_fail(file, "line %zu is not a chain, a height and a header", line);
        samples->count += strcmp(chain, samples->chain->name) == 0;
    }
    return true;
}

static bool has_work(const struct chain_params *chain, const uint8_t header[HEADER_SIZE])
{
    struct hash256 pow;
    struct pow_memory *memory = pow_memory_new(chain->pow);
    pow_hash(memory, header, &pow);
    pow_memory_free(memory);
    return target_bits_are_met(&pow, fields_of(header).bits);
}

static bool is_child(const uint8_t header[HEADER_SIZE], const uint8_t parent[HEADER_SIZE])
{
    struct hash256 prev = fields_of(header).prev;
    struct hash256 id = header_id(parent);
    return hash_equal(&id, &prev);
}

// Checks what the samples show of the period that begins at this height: its second header, and
// the retarget at its end.
static bool check_period(const struct data_file *file, const struct samples *samples,
                         uint32_t height, size_t *retargets_count)
{
    const uint8_t *before = find_sample(samples, (int64_t)height - 1);
    const uint8_t *second = find_sample(samples, height + 1);
    const uint8_t *last = find_sample(samples, height + PERIOD - 1);
    const uint8_t *next = find_sample(samples, height + PERIOD);
    const struct anchor anchor = {samples->chain, height, before ? fields_of(before).time : 0,
                                  find_sample(samples, height)};
    struct walk walk;
    walk_init(&walk, file, &anchor);
    bool is_good = second == nullptr || add_header(&walk, second, nullptr);
    walk_clear(&walk);
    if (!is_good || last == nullptr || next == nullptr)
        return is_good;
    ++*retargets_count;
    return check_retarget(file, &anchor, fields_of(last).time, fields_of(next).bits);
}

static bool check_samples(const struct data_file *file, const struct samples *samples,
                          size_t *retargets_count)
{
    const char *name = samples->chain->name;
    for (size_t i = 0; i < samples->count; i++) {
        uint32_t height = samples->heights[i];
        const uint8_t *parent = find_sample(samples, (int64_t)height - 1);
        if (!has_work(samples->chain, samples->headers[i]))
            return data_file_fail(file, "%s %u misses its target", name, height);
        if (parent != nullptr && !is_child(samples->headers[i], parent))
            return data_file_fail(file, "%s %u has another parent", name, height);
        if (height % PERIOD == 0 && !check_period(file, samples, height, retargets_count))
            return false;
    }
    return true;
}

static bool check_anchor(const struct data_file *file, const struct samples *samples,
                         const struct pool *pool)
{
    const uint8_t *anchor = find_sample(samples, pool->anchor_height);
    const uint8_t *parent = find_sample(samples, (int64_t)pool->anchor_height - 1);
    if (anchor == nullptr || memcmp(anchor, pool->anchor_header, HEADER_SIZE) != 0)
        return data_file_fail(file, "the anchor header of the pool %s is not block %u of the file",
                              pool->name, pool->anchor_height);
    if (pool->chain->retarget_reaches_before &&
        (parent == nullptr || fields_of(parent).time != pool->anchor_prev_time))
        return data_file_fail(file, "anchor_prev_time of the pool %s is not the time of block %u",
                              pool->name, pool->anchor_height - 1);
    return true;
}

bool headers_check_anchors(const struct data_file *file)
{
    size_t anchors_count = 0, retargets_count = 0;
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++) {
        struct pool pool;
        pool_built_in_find(pool_built_in_name(i), &pool);
        struct samples samples = {.chain = pool.chain};
        if (!read_samples(file, &samples))
            return false;
        if (samples.count == 0)
            continue;
        if (!check_anchor(file, &samples, &pool) ||
            !check_samples(file, &samples, &retargets_count))
            return false;
        anchors_count++;
    }
    if (anchors_count == 0)
        return data_file_fail(file, "it has no header of a built-in pool's chain");
    return data_file_pass(file, "%zu built-in anchors are real; retargets: %zu", anchors_count,
                          retargets_count);
}
