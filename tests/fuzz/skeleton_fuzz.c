// Any bytes as a skeleton. Few inputs have right hashes, so the input is also read as share_info
// and extranonce of a skeleton that is then made right, and must read back.
#include <assert.h>
#include <string.h>
#include "sharechain/rules/skeleton.h"
#include "tests/fuzz/pool_forms.h"

#define COINBASE_SIZE_MAX 4096

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void must_read_back(const struct pool *pool, const struct skeleton *skeleton)
{
    uint8_t bytes[2048];
    uint8_t second[2048];
    struct skeleton decoded;
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    struct buffer again = buffer_init_fixed(second, sizeof(second));
    skeleton_encode(skeleton, &out);
    bool is_read = skeleton_decode(pool, out.data, out.size, &decoded);
    assert(is_read);
    skeleton_encode(&decoded, &again);
    assert(out.size == again.size && memcmp(bytes, second, out.size) == 0);
}

// What is left of the input after share_info stands before the SHL1 output.
static void try_made(const struct pool *pool, const uint8_t *data, size_t size)
{
    struct reader reader = reader_init(data, size);
    struct share share = {.coinbase_value = 0};
    struct header header = {.version = 1};
    uint8_t coinbase[COINBASE_SIZE_MAX] = {};
    struct skeleton skeleton;
    static const uint8_t extranonce[COINBASE_EXTRANONCE_SIZE] = {1, 2, 3};
    static const uint8_t output[] = {0, 0, 0, 0, 0, 0, 0, 0, 0x32, 0x6a, 0x30, 'S', 'H', 'L', '1'};
    if (!share_info_decode(pool, &reader, &share.info) || reader.left < 64 || reader.left > 3000)
        return;
    struct buffer out = buffer_init_fixed(coinbase, sizeof(coinbase));
    write_bytes(&out, reader.at, reader.left);
    write_bytes(&out, output, sizeof(output));
    struct hash256 hash = share_info_hash(&share.info);
    coinbase_write_tail(&hash, extranonce, 1000, &out);
    struct hash256 txid = sha256d(out.data, out.size);
    header.merkle_root = txid;
    header_encode(&header, share.header);
    skeleton_make(&share, out.data, out.size, &skeleton);
    must_read_back(pool, &skeleton);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    for (size_t i = 0; i < POOL_FORMS_COUNT; i++) {
        const struct pool form = pool_form(i), *pool = &form;
        struct skeleton skeleton;
        if (skeleton_decode(pool, data, size, &skeleton))
            must_read_back(pool, &skeleton);
        try_made(pool, data, size);
    }
    return 0;
}
