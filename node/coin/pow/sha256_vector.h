// SHA-256 with the processor's SHA instructions: the code shared by sha256_sha_ni.c and
// sha256_armv8.c. Only these files include it, once each, after defining the following for their
// instruction set:
//
//   VECTOR                     a vector of four 32-bit words
//   VARIABLES                  a struct with the working variables a..h in two vectors, `first`
//                              and `second`, in the order required by the instructions
//   variables_pack             from the words a..d and e..h
//   variables_unpack           the reverse
//   load store                 four words in memory order
//   swap_bytes                 of each word
//   add                        word by word
//   four_words                 a vector of four given words
//   four_rounds                of the compression, with the sum of schedule and constants
//   next_words                 w[t..t+3] from the sixteen words before them, oldest first
//
// Defines the functions of an engine, with names that begin with vector_.
#ifndef SHOAL_NODE_COIN_POW_SHA256_VECTOR_H
#define SHOAL_NODE_COIN_POW_SHA256_VECTOR_H

#include <stdint.h>

static inline VARIABLES variables_load(const uint32_t state[8])
{
    return variables_pack(load(state), load(state + 4));
}

static inline void rounds_from(VARIABLES *v, VECTOR schedule, size_t t)
{
    four_rounds(v, add(schedule, load(sha256_constants + t)));
}

static inline VARIABLES variables_add(VARIABLES a, VARIABLES b)
{
    return (VARIABLES){add(a.first, b.first), add(a.second, b.second)};
}

static inline VARIABLES compress(VARIABLES start, VECTOR w0, VECTOR w1, VECTOR w2, VECTOR w3)
{
    VARIABLES v = start;
    for (size_t t = 0; t < 48; t += 16) {
        rounds_from(&v, w0, t);
        w0 = next_words(w0, w1, w2, w3);
        rounds_from(&v, w1, t + 4);
        w1 = next_words(w1, w2, w3, w0);
        rounds_from(&v, w2, t + 8);
        w2 = next_words(w2, w3, w0, w1);
        rounds_from(&v, w3, t + 12);
        w3 = next_words(w3, w0, w1, w2);
    }
    rounds_from(&v, w0, 48);
    rounds_from(&v, w1, 52);
    rounds_from(&v, w2, 56);
    rounds_from(&v, w3, 60);
    return variables_add(v, start);
}

// compress() for two computations at once, because a single one leaves the processor waiting for
// its own results half of the time. Overwrites `words`; the last iteration computes sixteen unused
// words, which has no measurable cost.
static inline void compress_two(VARIABLES states[2], VECTOR words[2][4])
{
    VARIABLES first = states[0], second = states[1];
    for (size_t t = 0; t < 64; t += 16) {
        for (size_t i = 0; i < 4; i++) {
            VECTOR *x = words[0], *y = words[1];
            rounds_from(&first, x[i], t + 4 * i);
            rounds_from(&second, y[i], t + 4 * i);
            x[i] = next_words(x[i], x[(i + 1) % 4], x[(i + 2) % 4], x[(i + 3) % 4]);
            y[i] = next_words(y[i], y[(i + 1) % 4], y[(i + 2) % 4], y[(i + 3) % 4]);
        }
    }
    states[0] = variables_add(states[0], first);
    states[1] = variables_add(states[1], second);
}

static inline VARIABLES compress_block(VARIABLES start, const uint8_t block[64])
{
    return compress(start, swap_bytes(load(block)), swap_bytes(load(block + 16)),
                    swap_bytes(load(block + 32)), swap_bytes(load(block + 48)));
}

static void vector_blocks(uint32_t state[8], const uint8_t *data, size_t count)
{
    VARIABLES v = variables_load(state);
    for (; count > 0; count--, data += 64)
        v = compress_block(v, data);
    VECTOR abcd, efgh;
    variables_unpack(v, &abcd, &efgh);
    store(state, abcd);
    store(state + 4, efgh);
}

// Padding: end_mark follows the message, and end_size ends the block with the size in bits.
static inline VECTOR end_mark(void)
{
    return four_words(0x80000000, 0, 0, 0);
}

static inline VECTOR end_size(uint32_t bits)
{
    return four_words(0, 0, 0, bits);
}

static inline void digest_write(VARIABLES state, struct hash256 *out)
{
    VECTOR abcd, efgh;
    variables_unpack(state, &abcd, &efgh);
    store(out->bytes, swap_bytes(abcd));
    store(out->bytes + 16, swap_bytes(efgh));
}

static void vector_hash_digest(const uint32_t digest[8], struct hash256 *out)
{
    VARIABLES start = variables_load(sha256_initial);
    digest_write(compress(start, load(digest), load(digest + 4), end_mark(), end_size(256)), out);
}

static void vector_hash_two_blocks(const uint8_t blocks[128], struct hash256 *out)
{
    VARIABLES start = variables_load(sha256_initial);
    VECTOR abcd, efgh;
    variables_unpack(compress_block(compress_block(start, blocks), blocks + 64), &abcd, &efgh);
    digest_write(compress(start, abcd, efgh, end_mark(), end_size(256)), out);
}

static void vector_hash_two_messages(const uint8_t *messages, size_t size, struct hash256 out[2])
{
    const VECTOR zero = four_words(0, 0, 0, 0);
    VARIABLES states[2];
    VECTOR words[2][4];
    for (size_t i = 0; i < 2; i++) {
        states[i] = variables_load(sha256_initial);
        for (size_t part = 0; part < 4; part++)
            words[i][part] = swap_bytes(load(messages + size * i + 16 * part));
    }
    compress_two(states, words);
    for (size_t i = 0; i < 2; i++) {
        words[i][0] = size == 80 ? swap_bytes(load(messages + size * i + 64)) : end_mark();
        words[i][1] = size == 80 ? end_mark() : zero;
        words[i][2] = zero;
        words[i][3] = end_size((uint32_t)(8 * size));
    }
    compress_two(states, words);
    for (size_t i = 0; i < 2; i++) {
        variables_unpack(states[i], &words[i][0], &words[i][1]);
        words[i][2] = end_mark();
        words[i][3] = end_size(256);
        states[i] = variables_load(sha256_initial);
    }
    compress_two(states, words);
    for (size_t i = 0; i < 2; i++)
        digest_write(states[i], &out[i]);
}

#endif
