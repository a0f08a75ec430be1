// Records by their kind, on the memory store.
#include <string.h>
#include "sharechain/store/record.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

static struct bytes_view text(const char *string)
{
    return (struct bytes_view){(const uint8_t *)string, strlen(string)};
}

static bool append_key(void *context, struct bytes_view key, struct bytes_view)
{
    write_bytes(context, key.data, key.size);
    write_u8(context, ' ');
    return true;
}

static void expect_keys(struct store *store, struct record_walk walk, const char *keys)
{
    struct buffer seen = buffer_init(1000);
    walk.visitor = append_key;
    walk.context = &seen;
    assert_int_equal(record_each(store, &walk), keys[0] == '\0' ? FOUND_NO : FOUND_YES);
    write_u8(&seen, 0);
    assert_string_equal((const char *)seen.data, keys);
    buffer_clear(&seen);
}

UNIT_TEST(no_kind_sees_the_records_of_another)
{
    struct store *store = store_memory_new();
    for (unsigned kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        expect_keys(store, (struct record_walk){.kind = kind}, "");
        record_put(store, kind, text("a"), text("1"));
    }
    for (unsigned kind = 0; kind < RECORD_KINDS_COUNT; kind++)
        expect_keys(store, (struct record_walk){.kind = kind}, "a ");
    store_close(store);
}

UNIT_TEST(walk_keeps_to_prefix_beginning_and_count)
{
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

// A disk that delivers one record of a walk, and is then late.
struct trickle {
    struct store_kind kind; // must be first
    const struct store_kind *memory;
    const struct store_range *range;
    unsigned attempts;
};

static bool pass_one(void *context, const void *key, size_t key_size, const void *value,
                     size_t value_size)
{
    const struct store_range *range = ((struct trickle *)context)->range;
    range->visitor(range->context, key, key_size, value, value_size);
    return false;
}

static enum found trickle_each(struct store *store, const struct store_range *range)
{
    struct trickle *trickle = (struct trickle *)(uintptr_t)store->kind;
    struct store_range one = *range;
    trickle->range = range;
    trickle->attempts++;
    one.visitor = pass_one;
    one.context = trickle;
    assert_int_equal(trickle->memory->each(store, &one), FOUND_YES);
    return FOUND_LATER;
}

static bool expect_next(void *context, struct bytes_view key, struct bytes_view)
{
    assert_int_equal(key.data[0], (*(uint8_t *)context)++);
    return true;
}

UNIT_TEST(late_walk_goes_on_behind_its_last_record_but_only_during_the_start)
{
    struct store *store = store_memory_new();
    struct trickle trickle = {.kind = *store->kind, .memory = store->kind};
    uint8_t next = 0;
    const struct record_walk walk = {
        .kind = RECORD_SHARE, .count_max = 8, .visitor = expect_next, .context = &next};
    for (uint8_t key = 0; key < 10; key++)
        record_put(store, RECORD_SHARE, (struct bytes_view){&key, 1}, RECORD_NO_KEY);
    trickle.kind.each = trickle_each;
    store->kind = &trickle.kind;
    assert_int_equal(record_each(store, &walk), FOUND_YES);
    assert_int_equal(trickle.attempts, 8);
    store_end_start(store);
    next = 0;
    assert_int_equal(record_each(store, &walk), FOUND_LATER);
    assert_int_equal(next, 1);
    store_close(store);
}

UNIT_TEST(store_in_memory_has_no_news_and_never_waits)
{
    struct store *store = store_memory_new();
    struct store_commit commit;
    struct store_notice notice;
    assert_false(store_next_commit(store, &commit) || store_next_notice(store, &notice));
    assert_true(store_hold(store, true) && store_reread(store));
    store_close(store);
}
