// Reading the canonical form of a pool.
#include "sharechain/pool/canonical.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/support/unit.h"

static size_t write_pool(const struct pool *pool, uint8_t bytes[256])
{
    struct buffer out = buffer_init_fixed(bytes, 256);
    pool_write_canonical(pool, &out);
    return out.size;
}

UNIT_TEST(pool_of_each_version_is_read_back_with_its_id_and_no_other_size)
{
    struct pool pool, again;
    struct pool_error error;
    uint8_t bytes[256] = {};
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++) {
        assert_true(pool_built_in_find(pool_built_in_name(i), &pool));
        for (; pool.version > 0 && pool.version >= pool.chain->pool_version_min; pool.version--) {
            pool.aux_chain = pool.version == 1 ? nullptr : pool.aux_chain;
            assert_true(pool_finish(&pool, &error));
            size_t size = write_pool(&pool, bytes);
            for (size_t other = 0; other <= size + 1; other++)
                assert_int_equal(pool_canonical_read(bytes, other, &again, &error), other == size);
            assert_true(pool_canonical_read(bytes, size, &again, &error));
            assert_memory_equal(&again.id, &pool.id, sizeof(pool.id));
        }
    }
}

UNIT_TEST(wrong_value_is_refused_with_its_key)
{
    static const struct {
        size_t at;
        uint8_t value;
        const char *key, *text;
    } cases[] = {
        {0, POOL_VERSION_MAX + 1, "version", "update shoal"},
        {0, 0, "", "canonical form"},
        {1, 33, "name", "longer"},
        {2, 'B', "name", "not a valid pool name"},
        {3, 0, "", "canonical form"},
        {9, 200, "chain", "update shoal"},
        {10, 0, "link_spacing", "out of range"},
        {140, 200, "aux_chain", "update shoal"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct pool pool;
        struct pool_error error;
        uint8_t bytes[256];
        assert_true(pool_built_in_find("bitcoin", &pool));
        size_t size = write_pool(&pool, bytes);
        bytes[cases[i].at] = cases[i].value;
        assert_false(pool_canonical_read(bytes, size, &pool, &error));
        assert_string_equal(error.key, cases[i].key);
        assert_non_null(strstr(error.cause.text, cases[i].text));
    }
}
