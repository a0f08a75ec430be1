// Any bytes as a share of each form and as a body: what decodes encodes to the same bytes.
#include <assert.h>
#include <string.h>
#include "sharechain/rules/share.h"
#include "tests/fuzz/pool_forms.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void try_share(const struct pool *pool, const uint8_t *data, size_t size)
{
    struct share share;
    uint8_t bytes[SHARE_SIZE_MAX];
    if (!share_decode(pool, data, size, &share))
        return;
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    share_encode(&share, &out);
    assert(!out.failed && out.size == size && memcmp(bytes, data, size) == 0);
}

static void try_body(const uint8_t *data, size_t size)
{
    struct body body;
    if (!body_decode(data, size, 4000, &body))
        return;
    for (size_t i = 0; i < body.count; i++) {
        struct hash256 id = body_id_at(&body, i);
        assert(body_contains(&body, &id));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    for (size_t i = 0; i < POOL_FORMS_COUNT; i++) {
        const struct pool pool = pool_form(i);
        try_share(&pool, data, size);
    }
    try_body(data, size);
    return 0;
}
