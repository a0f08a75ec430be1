#include "node/coin/pow/roots.h"

#include <string.h>
#include "node/coin/pow/cpu.h"

const struct roots_engine *roots_find_engine([[maybe_unused]] size_t count)
{
#ifdef __x86_64__
    if (count > 1 && (cpu_features() & (CPU_AVX512VL | CPU_SHA_NI)) == CPU_AVX512VL)
        return &roots_engine_avx512;
    if (count > 2 && (cpu_features() & (CPU_AVX2 | CPU_SHA_NI)) == CPU_AVX2)
        return &roots_engine_avx2;
#endif
    return nullptr;
}

// The 64-byte blocks of one message that remain to be hashed, including its padding. Blocks that
// lie wholly inside the message's `middle` are read in place (`direct`); the others are copied.
struct lane {
    size_t count;
    size_t direct_count; // the direct blocks follow the first copied block
    const uint8_t *direct;
    uint8_t copied[4 * 64];
};

static void store_be(uint8_t *out, uint32_t word)
{
    const uint8_t bytes[] = {(uint8_t)(word >> 24), (uint8_t)(word >> 16), (uint8_t)(word >> 8),
                             (uint8_t)word};
    memcpy(out, bytes, sizeof bytes);
}

static void fill_lane(struct lane *lane, const struct roots_message *message)
{
    size_t size = message->begun.size % 64;
    memset(lane->copied, 0, sizeof lane->copied);
    memcpy(lane->copied, message->begun.block, size);
    lane->direct_count = 0;
    if (message->middle_size > 0) {
        size_t first = message->middle_size < 64 - size ? message->middle_size : 64 - size;
        size_t last = (message->middle_size - first) % 64;
        lane->direct = message->middle + first;
        lane->direct_count = (message->middle_size - first) / 64;
        memcpy(lane->copied + size, message->middle, first);
        memcpy(lane->copied + size + first, message->middle + message->middle_size - last, last);
        size += first + last;
    }
    memcpy(lane->copied + size, message->tail, message->tail_size);
    size += message->tail_size;
    lane->copied[size] = 0x80;
    size_t blocks = (size + 8) / 64 + 1;
    uint64_t bits = 8 * (message->begun.size + message->middle_size + message->tail_size);
    store_be(lane->copied + 64 * blocks - 8, (uint32_t)(bits >> 32));
    store_be(lane->copied + 64 * blocks - 4, (uint32_t)bits);
    lane->count = blocks + lane->direct_count;
}

// Past the end of a lane's message, returns an arbitrary block, whose result is ignored.
static const uint8_t *block_of(const struct lane *lane, size_t index)
{
    if (index == 0 || index >= lane->count)
        return lane->copied;
    return index <= lane->direct_count ? lane->direct + 64 * (index - 1)
                                       : lane->copied + 64 * (index - lane->direct_count);
}

static void set_state(uint32_t states[8][ROOTS_MAX], size_t lane, const uint32_t words[8])
{
    for (size_t i = 0; i < 8; i++)
        states[i][lane] = words[i];
}

static void write_digest(uint32_t states[8][ROOTS_MAX], size_t lane, uint8_t *out)
{
    for (size_t i = 0; i < 8; i++)
        store_be(out + 4 * i, states[i][lane]);
}

static void hash_in_lanes(const struct roots_engine *engine, const struct roots_message *messages,
                          size_t count, struct hash256 *hashes)
{
    struct lane lanes[ROOTS_MAX];
    uint32_t states[8][ROOTS_MAX] = {};
    uint8_t digests[ROOTS_MAX][64] = {};
    const uint8_t *blocks[ROOTS_MAX];
    size_t longest = 0;
    for (size_t i = 0; i < count; i++) {
        fill_lane(&lanes[i], &messages[i]);
        set_state(states, i, messages[i].begun.state.words);
        longest = lanes[i].count > longest ? lanes[i].count : longest;
    }
    for (size_t index = 0; index < longest; index++) {
        for (size_t i = 0; i < ROOTS_MAX; i++)
            blocks[i] = i < count ? block_of(&lanes[i], index) : digests[i];
        engine->compress(states, blocks);
        for (size_t i = 0; i < count; i++) {
            if (index + 1 == lanes[i].count)
                write_digest(states, i, digests[i]);
        }
    }
    for (size_t i = 0; i < ROOTS_MAX; i++) {
        digests[i][32] = 0x80;
        digests[i][62] = 0x01; // 256 bits
        blocks[i] = digests[i];
        set_state(states, i, sha256_initial);
    }
    engine->compress(states, blocks);
    for (size_t i = 0; i < count; i++)
        write_digest(states, i, hashes[i].bytes);
}

void roots_hash(const struct roots_engine *engine, const struct roots_message *messages,
                size_t count, struct hash256 *hashes)
{
    if (engine != nullptr) {
        hash_in_lanes(engine, messages, count, hashes);
        return;
    }
    for (size_t i = 0; i < count; i++) {
        struct sha256 sha = messages[i].begun;
        sha256_update(&sha, messages[i].middle, messages[i].middle_size);
        sha256_update(&sha, messages[i].tail, messages[i].tail_size);
        hashes[i] = sha256d_final(&sha);
    }
}

void roots_compute(const struct roots_engine *engine, struct hash256 leaves[ROOTS_MAX],
                   size_t count, const struct hash256 *branch, size_t depth)
{
    if (engine != nullptr) {
        engine->climb(leaves, branch, depth);
        return;
    }
    for (size_t level = 0; level < depth; level++) {
        struct hash256 pairs[2 * ROOTS_MAX];
        for (size_t i = 0; i < count; i++) {
            pairs[2 * i] = leaves[i];
            pairs[2 * i + 1] = branch[level];
        }
        sha256d_64_many(pairs, count, leaves);
    }
}

void roots_join_pairs(const struct roots_engine *engine, struct hash256 *nodes, size_t count)
{
    size_t done = 0;
    for (; engine != nullptr && count - done >= ROOTS_MAX; done += ROOTS_MAX) {
        struct roots_message messages[ROOTS_MAX];
        for (size_t i = 0; i < ROOTS_MAX; i++)
            messages[i] = (struct roots_message){.begun = sha256_init(),
                                                 .middle = (const uint8_t *)&nodes[2 * (done + i)],
                                                 .middle_size = 2 * sizeof(*nodes)};
        hash_in_lanes(engine, messages, ROOTS_MAX, nodes + done);
    }
    sha256d_64_many(nodes + 2 * done, count - done, nodes + done);
}
