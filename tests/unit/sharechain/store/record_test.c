// Records by their kind, on the memory store.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include <string.h>
#include "sharechain/store/record.h"

static struct bytes_view text(const char *string)
{
    return (struct bytes_view){(const uint8_t *)string, strlen(string)};
}

static bool append_key(void *context, struct bytes_view key, struct bytes_view value)
{
    (void)value;
    write_bytes(context, key.data, key.size);
    write_u8(context, ' ');
    return true;
}

static void expect_keys(struct store *store, struct record_walk walk, const char *keys)
{
    struct buffer seen;
    buffer_init(&seen, 1000);
    walk.visitor = append_key;
    walk.context = &seen;
    assert_int_equal(record_each(store, &walk), keys[0] == '\0' ? FOUND_NO : FOUND_YES);
    write_u8(&seen, 0);
    assert_string_equal((const char *)seen.data, keys);
    buffer_clear(&seen);
}

static void no_kind_sees_the_records_of_another(void **state)
{
    (void)state;
    struct store *store = store_memory_new();
    for (unsigned kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        expect_keys(store, (struct record_walk){.kind = kind}, "");
        record_put(store, kind, text("a"), text("1"));
    }
    for (unsigned kind = 0; kind < RECORD_KINDS_COUNT; kind++)
        expect_keys(store, (struct record_walk){.kind = kind}, "a ");
    store_close(store);
}

static void walk_keeps_to_prefix_beginning_and_count(void **state)
{
    (void)state;
    static const char *const keys[] = {"a1", "b1", "b2", "b3", "c1"};
    struct store *store = store_memory_new();
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
        record_put(store, RECORD_PAYMENT, text(keys[i]), text("1"));
    struct record_walk walk = {.kind = RECORD_PAYMENT, .prefix = text("b")};
    expect_keys(store, walk, "b1 b2 b3 ");
    walk.from = text("b2");
    expect_keys(store, walk, "b2 b3 ");
    walk.count_max = 1;
    expect_keys(store, walk, "b2 ");
    record_remove(store, RECORD_PAYMENT, text("b2"));
    expect_keys(store, walk, "b3 ");
    store_close(store);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_kind_sees_the_records_of_another),
        cmocka_unit_test(walk_keeps_to_prefix_beginning_and_count),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
