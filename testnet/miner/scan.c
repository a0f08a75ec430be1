#include "testnet/miner/scan.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/cpu.h"
#include "node/coin/pow/scrypt.h"
#include "node/coin/pow/target.h"
#include "testnet/miner/scan_kernel.h"

#define MIDSTATE_SIZE 64
#define NONCE_OFFSET  76
#define BATCH_MAX     64 // headers hashed in one call without a kernel

struct scanner {
    struct pow_memory *pow;
    scan_kernel_function *kernel; // nullptr: hash in batches
    uint32_t lanes;
    uint32_t batch;
    uint8_t headers[BATCH_MAX][HEADER_SIZE];
    struct hash256 hashes[BATCH_MAX];
};

static void choose_kernel([[maybe_unused]] struct scanner *scanner,
                          [[maybe_unused]] unsigned features)
{
#ifdef __x86_64__
    if (features & CPU_SHA_NI) {
        scanner->kernel = scan_kernel_sha_ni;
        scanner->lanes = SCAN_SHA_NI_LANES;
    } else if (features & CPU_AVX2) {
        scanner->kernel = features & CPU_AVX512VL ? scan_kernel_avx512 : scan_kernel_avx2;
        scanner->lanes = SCAN_VECTOR_LANES;
    }
#endif
}

struct scanner *scanner_new_with(enum pow_kind kind, unsigned features)
{
    struct scanner *scanner = memory_new(1, sizeof *scanner);
    scanner->pow = pow_memory_new(kind);
    scanner->lanes = kind == POW_SCRYPT ? (uint32_t)scrypt_lanes() : 1;
    if (kind == POW_SHA256D)
        choose_kernel(scanner, features & cpu_features());
    scanner->batch = BATCH_MAX / scanner->lanes * scanner->lanes;
    return scanner;
}

struct scanner *scanner_new(enum pow_kind kind)
{
    return scanner_new_with(kind, cpu_features());
}

void scanner_free(struct scanner *scanner)
{
    if (scanner == nullptr)
        return;
    pow_memory_free(scanner->pow);
    free(scanner);
}

uint32_t scanner_lanes(const struct scanner *scanner)
{
    return scanner->lanes;
}

static uint32_t word_be(const uint8_t *bytes)
{
    return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 | bytes[3];
}

void scan_work_prepare(struct scan_work *work)
{
    struct sha256 sha = sha256_init();
    sha256_update(&sha, work->header, MIDSTATE_SIZE);
    work->midstate = sha.state;
}

static void write_nonce(uint8_t header[HEADER_SIZE], uint32_t nonce)
{
    for (size_t i = 0; i < 4; i++)
        header[NONCE_OFFSET + i] = (uint8_t)(nonce >> (8 * i));
}

static uint64_t scan_with_kernel(struct scanner *scanner, const struct scan_work *work,
                                 uint32_t first, uint64_t count, struct scan_hits *hits)
{
    struct scan_kernel kernel;
    memcpy(kernel.midstate, work->midstate.words, sizeof kernel.midstate);
    for (size_t i = 0; i < 3; i++)
        kernel.tail[i] = word_be(work->header + MIDSTATE_SIZE + 4 * i);
    struct u256 high = u256_shift_right(&work->target, 224);
    kernel.high_max = (uint32_t)u256_low_u64(&high);
    uint64_t done = 0;
    while (done < count && hits->count < SCAN_HITS_MAX) {
        done += scanner->kernel(&kernel, first + (uint32_t)done, count - done);
        if (done < count) {
            // The nonce counts if node/coin/pow confirms the hash.
            uint32_t nonce = first + (uint32_t)done++;
            uint8_t header[HEADER_SIZE];
            struct hash256 hash;
            memcpy(header, work->header, sizeof header);
            write_nonce(header, nonce);
            pow_hash(scanner->pow, header, &hash);
            if (target_is_met(&hash, &work->target))
                hits->hits[hits->count++] = (struct scan_hit){.nonce = nonce, .hash = hash};
        }
    }
    return done;
}

static uint64_t scan_in_batches(struct scanner *scanner, const struct scan_work *work,
                                uint32_t first, uint64_t count, struct scan_hits *hits)
{
    for (size_t i = 0; i < scanner->batch; i++)
        memcpy(scanner->headers[i], work->header, HEADER_SIZE);
    for (uint64_t done = 0; done < count;) {
        uint32_t batch = count - done < scanner->batch ? (uint32_t)(count - done) : scanner->batch;
        for (uint32_t i = 0; i < batch; i++)
            write_nonce(scanner->headers[i], first + (uint32_t)done + i);
        pow_hash_many(scanner->pow, (const uint8_t (*)[HEADER_SIZE])scanner->headers, batch,
                      scanner->hashes);
        for (uint32_t i = 0; i < batch; i++) {
            done++;
            if (!target_is_met(&scanner->hashes[i], &work->target))
                continue;
            hits->hits[hits->count++] =
                (struct scan_hit){.nonce = first + (uint32_t)done - 1, .hash = scanner->hashes[i]};
            if (hits->count == SCAN_HITS_MAX)
                return done;
        }
    }
    return count;
}

uint64_t scanner_scan(struct scanner *scanner, const struct scan_work *work, uint32_t first,
                      uint64_t count, struct scan_hits *hits)
{
    assert(first + count <= UINT64_C(0x100000000));
    hits->count = 0;
    if (scanner->kernel != nullptr)
        return scan_with_kernel(scanner, work, first, count, hits);
    return scan_in_batches(scanner, work, first, count, hits);
}
