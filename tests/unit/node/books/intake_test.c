// Takes in a store that b0f5d6d9 has put aside, with crashes, a full disk and failing reads.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/books/intake.h"
#include "node/books/miners/work_list.h"
#include "node/books/payments/earlier_gaps.h"
#include "node/books/payments/ledger.h"
#include "node/io/pool/file.h"
#include "tests/support/hanging_store.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"

#define RELEASED   TEST_DATA "/tests/released/b0f5d6d9/data"
#define KEPT_ID    "ffdb137dee476669"
#define NOW_S      1800000000
#define PUTS_MAX   256
#define MANY       4000 // records of 1 KB
#define MEMORY_MAX (3u << 20)

// The store in use. It has a disk only in that it counts what waits for one.
struct test_store {
    struct store_kind kind; // must be first
    const struct store_kind *memory;
    struct store *store;
    struct store_entry *puts[PUTS_MAX]; // the first ones
    size_t puts_count;
    uint64_t pending, pending_max;
    bool is_full;
    bool is_nearly_full; // and so fast that nothing waits
};

struct fixture {
    struct test_folder data;
    struct pool pool;
    struct test_store used;
    struct test_log lines; // of the last start
};

static struct test_store *test_store_of(const struct store *store)
{
    return (struct test_store *)(uintptr_t)store->kind;
}

static uint64_t add(struct store *store, struct store_entry *entry)
{
    struct test_store *test = test_store_of(store);
    if (test->puts_count < PUTS_MAX)
        test->puts[test->puts_count++] =
            memory_copy(entry, sizeof(*entry) + store_entry_size(entry));
    test->pending += test->is_nearly_full ? 0 : store_entry_size(entry);
    test->pending_max = test->pending > test->pending_max ? test->pending : test->pending_max;
    return test->memory->add(store, entry);
}

static uint64_t pending_bytes(const struct store *store)
{
    return test_store_of(store)->pending;
}

static bool settle(struct store *store, unsigned)
{
    struct test_store *test = test_store_of(store);
    test->pending = test->is_full ? test->pending : 0;
    return !test->is_full;
}

static enum store_health health(const struct store *store)
{
    return test_store_of(store)->is_full ? STORE_DISK_FULL : STORE_HEALTHY;
}

static bool is_nearly_full(const struct store *store)
{
    return test_store_of(store)->is_nearly_full;
}

__attribute__((format(printf, 1, 2))) static void run_shell(const char *format, ...)
{
    char line[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line, sizeof(line), format, arguments);
    va_end(arguments);
    assert_int_equal(system(line), 0); // NOLINT(cert-env33-c): copies files
}

static int set_up(void **state)
{
    struct error error;
    struct fixture *fixture = *state = memory_new(1, sizeof(*fixture));
    struct test_store *used = &fixture->used;
    fixture->data = test_folder_new();
    run_shell("cd '" RELEASED "/node' && install -m 600 pool-" KEPT_ID ".conf %s && "
              "install -D -m 600 -t %s/chain chain/" KEPT_ID ".mdb",
              fixture->data.path, fixture->data.path);
    assert_true(pool_file_read(RELEASED "/pool", &fixture->pool, &error));
    used->store = store_memory_new();
    used->memory = used->store->kind;
    used->kind = *used->memory;
    used->kind.add = add;
    used->kind.pending_bytes = pending_bytes;
    used->kind.settle = settle;
    used->kind.health = health;
    used->kind.is_nearly_full = is_nearly_full;
    used->store->kind = &used->kind;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    test_folder_remove(&fixture->data);
    for (size_t i = 0; i < fixture->used.puts_count; i++)
        free(fixture->used.puts[i]);
    store_close(fixture->used.store);
    free(fixture);
    return 0;
}

static void fill(void *, void *out, size_t size)
{
    memset(out, 1, size);
}

static bool start(struct fixture *fixture, struct store *store, bool is_live)
{
    struct error error = {};
    struct log *log = test_log_new(&fixture->lines, LOG_INFO);
    const struct env env = {fill, nullptr, log};
    struct intake intake = {.env = &env,
                            .log = log,
                            .data = fixture->data.path,
                            .pool = &fixture->pool,
                            .store = store,
                            .is_live = is_live};
    bool is_started = intake_open(&intake, &error) && intake_run(&intake, NOW_S, &error);
    assert_true(is_started || error.text[0] != '\0');
    intake_close(&intake);
    log_free(log);
    return is_started;
}

static bool write_record(void *out, struct bytes_view key, struct bytes_view value)
{
    write_bytes(out, key.data, key.size);
    write_bytes(out, value.data, value.size);
    return true;
}

static struct buffer read_kind(struct store *store, enum record_kind kind)
{
    struct buffer out = buffer_init(SIZE_MAX);
    write_u8(&out, 0);
    const struct record_walk walk = {.kind = kind, .visitor = write_record, .context = &out};
    assert_int_not_equal(record_each(store, &walk), FOUND_LATER);
    return out;
}

static void assert_same_records(struct store *left, struct store *right)
{
    for (enum record_kind kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        struct buffer a = read_kind(left, kind), b = read_kind(right, kind);
        assert_int_equal(a.size, b.size);
        assert_memory_equal(a.data, b.data, a.size);
        buffer_clear(&a);
        buffer_clear(&b);
    }
}

static bool has_gap(const struct fixture *fixture, struct store *store, enum gap_cause cause)
{
    struct gaps gaps;
    const struct env env = {fill, nullptr, nullptr};
    struct sharechain *chain =
        sharechain_new(&env, &fixture->pool, store, &(struct sharechain_events){});
    struct ledger *ledger = ledger_new(&env, chain, store, 0);
    ledger_gaps(ledger, COIN_OWN, 0, &gaps);
    ledger_free(ledger);
    sharechain_free(chain);
    for (size_t i = 0; i < gaps.count; i++) {
        if (gaps.items[i].cause == cause)
            return true;
    }
    return false;
}

// After a crash the disk has a prefix of the puts.
UNIT_TEST(start_after_a_crash_at_any_put_gives_the_same_records, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct test_store *whole = &fixture->used;
    assert_true(start(fixture, whole->store, false));
    assert_int_equal(record_any(whole->store, RECORD_PAYMENT, RECORD_NO_KEY), FOUND_YES);
    assert_in_range(whole->puts_count, 10, PUTS_MAX - 1);
    for (size_t kept = 0; kept <= whole->puts_count; kept++) {
        struct store *store = store_memory_new();
        for (size_t i = 0; i < kept; i++) {
            const struct store_entry *put = whole->puts[i];
            store->kind->add(store, memory_copy(put, sizeof(*put) + store_entry_size(put)));
        }
        assert_true(start(fixture, store, false));
        assert_same_records(store, whole->store);
        store_close(store);
    }
}

// Only the read with the number `period` fails.
static enum found get_or_fail(struct store *store, enum store_table table, const void *key,
                              size_t key_size, struct buffer *out)
{
    struct hanging_store *hanging = hanging_store_of(store);
    return ++hanging->reads == hanging->period
               ? FOUND_LATER
               : hanging->responding->get(store, table, key, key_size, out);
}

static enum found walk_or_fail(struct store *store, const struct store_range *range)
{
    struct hanging_store *hanging = hanging_store_of(store);
    return ++hanging->reads == hanging->period ? FOUND_LATER
                                               : hanging->responding->each(store, range);
}

UNIT_TEST(failed_read_is_stated_and_made_up_at_the_next_start, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct hanging_store hanging;
    unsigned failing_read = 1;
    assert_true(start(fixture, fixture->used.store, false));
    for (bool has_failed = true; has_failed; failing_read++) {
        struct store *store = store_memory_new();
        store_end_start(store); // or it repeats the read
        hanging_store_hang(&hanging, store);
        hanging.period = failing_read;
        hanging.kind.get = get_or_fail;
        hanging.kind.each = walk_or_fail;
        bool is_started = start(fixture, store, false);
        hanging_store_respond(&hanging, store);
        has_failed = hanging.reads >= failing_read;
        if (has_failed)
            assert_true(!is_started || has_gap(fixture, store, GAP_NOT_TAKEN));
        assert_true(start(fixture, store, false));
        assert_same_records(store, fixture->used.store);
        store_close(store);
    }
    assert_true(failing_read > 10);
}

static void add_many_payments(const struct fixture *fixture)
{
    static const uint8_t value[1024];
    char path[64];
    struct error error;
    snprintf(path, sizeof(path), "%s/chain", fixture->data.path);
    run_shell("cd %s && mv " KEPT_ID ".mdb store.mdb", path);
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    for (unsigned i = 0; i < MANY; i++) {
        const uint8_t key[] = {COIN_OWN, 0xff, (uint8_t)(i >> 8), (uint8_t)i};
        record_put(store, RECORD_PAYMENT, (struct bytes_view){key, sizeof(key)},
                   (struct bytes_view){value, sizeof(value)});
    }
    assert_true(store_close(store));
    run_shell("cd %s && mv store.mdb " KEPT_ID ".mdb", path);
}

static void assert_completed_by_a_restart(struct fixture *fixture)
{
    struct test_store *used = &fixture->used;
    assert_true(has_gap(fixture, used->store, GAP_NOT_TAKEN));
    assert_true(used->pending_max < MEMORY_MAX);
    used->is_full = used->is_nearly_full = false;
    used->pending = 0;
    assert_true(start(fixture, used->store, false));
    assert_false(has_gap(fixture, used->store, GAP_NOT_TAKEN));
    struct buffer payments = read_kind(used->store, RECORD_PAYMENT);
    assert_int_equal(payments.size / 1028, MANY);
    assert_true(used->pending_max < MEMORY_MAX);
    buffer_clear(&payments);
}

UNIT_TEST(full_disk_leaves_a_gap_until_the_next_start, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add_many_payments(fixture);
    fixture->used.is_full = true;
    assert_true(start(fixture, fixture->used.store, false));
    assert_completed_by_a_restart(fixture);
}

UNIT_TEST(last_room_of_a_fast_disk_is_left_free, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add_many_payments(fixture);
    fixture->used.is_nearly_full = true;
    assert_true(start(fixture, fixture->used.store, false));
    assert_completed_by_a_restart(fixture);
}

UNIT_TEST(large_ledger_gets_more_time_from_the_service_manager, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    char lines[64] = "";
    int manager = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
    snprintf(address.sun_path, sizeof(address.sun_path), "%s/manager", fixture->data.path);
    assert_int_equal(bind(manager, (const struct sockaddr *)&address, sizeof(address)), 0);
    add_many_payments(fixture);
    setenv("NOTIFY_SOCKET", address.sun_path, 1);
    assert_true(start(fixture, fixture->used.store, false));
    unsetenv("NOTIFY_SOCKET");
    assert_true(recv(manager, lines, sizeof(lines) - 1, 0) > 0);
    assert_string_equal(lines, "EXTEND_TIMEOUT_USEC=900000000");
    close(manager);
}

UNIT_TEST(live_upgrade_leaves_a_large_ledger_to_the_next_start, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add_many_payments(fixture);
    assert_true(start(fixture, fixture->used.store, true));
    assert_completed_by_a_restart(fixture);
}

static bool sum_work(void *sum, struct bytes_view, struct bytes_view value)
{
    struct work_list list = {};
    work_list_decode(&list, value);
    for (size_t i = 0; i < list.count; i++)
        *(double *)sum += list.items[i].shares;
    work_list_clear(&list);
    return true;
}

static double work_of(struct store *store)
{
    double sum = 0;
    const struct record_walk walk = {.kind = RECORD_WORK_DAY, .visitor = sum_work, .context = &sum};
    assert_int_equal(record_each(store, &walk), FOUND_YES);
    return sum;
}

static bool copy_day(void *store, struct bytes_view key, struct bytes_view value)
{
    record_put(store, RECORD_WORK_DAY, key, value);
    return true;
}

// The same worker has done as much again on the day of the change, in the next pool.
UNIT_TEST(work_of_separate_stores_is_added_once, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct store *store = store_memory_new();
    const struct record_walk days = {
        .kind = RECORD_WORK_DAY, .visitor = copy_day, .context = store};
    assert_true(start(fixture, fixture->used.store, false));
    assert_int_equal(record_each(fixture->used.store, &days), FOUND_YES);
    double work = work_of(store);
    for (int i = 0; i < 2; i++) {
        assert_true(start(fixture, store, false));
        assert_true(work > 0 && work_of(store) == 2 * work);
        run_shell("touch -d 2020-01-01 %s/chain/" KEPT_ID ".mdb", fixture->data.path);
    }
    store_close(store);
}

UNIT_TEST(store_of_an_unknown_pool_is_a_gap_and_mixes_no_coins, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct store *store = fixture->used.store;
    run_shell("rm %s/pool-" KEPT_ID ".conf", fixture->data.path);
    assert_true(start(fixture, store, false));
    assert_true(has_gap(fixture, store, GAP_NOT_TAKEN));
    assert_int_equal(record_any(store, RECORD_PAYMENT, RECORD_NO_KEY), FOUND_NO);
}

// The numbers are stored, and a mistake would mix the amounts of two coins.
UNIT_TEST(each_chain_has_a_record_number_of_its_own)
{
    size_t count = 0;
    for (size_t i = 0; chain_params_row(i) != nullptr; i++, count++)
        assert_ptr_equal(chain_params_by_record_number(chain_params_row(i)->record_number),
                         chain_params_row(i));
    for (size_t i = 0; aux_chain_row(i) != nullptr; i++, count++)
        assert_ptr_equal(chain_params_by_record_number(aux_chain_row(i)->params.record_number),
                         &aux_chain_row(i)->params);
    assert_int_equal(COINS_COUNT + count, COINS_RECORDED_MAX);
    for (unsigned number = COINS_COUNT; number < COINS_RECORDED_MAX; number++)
        assert_non_null(chain_params_by_record_number(number));
}

UNIT_TEST(store_is_opened_and_logged_once_also_in_a_live_upgrade, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (int is_live = 0; is_live < 2; is_live++) {
        struct store *store = store_memory_new();
        for (size_t starts = 0; starts < 2; starts++) {
            assert_true(start(fixture, store, is_live));
            assert_int_equal(test_log_count(&fixture->lines, ""), 2 - 2 * starts);
            assert_int_equal(test_log_count(&fixture->lines, "earlier pool taken in"), 1 - starts);
        }
        assert_false(has_gap(fixture, store, GAP_DAMAGED));
        store_close(store);
    }
}

UNIT_TEST(start_is_refused_if_it_cannot_tell_which_stores_are_taken_in, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct store *store = fixture->used.store;
    struct hanging_store hanging;
    assert_true(start(fixture, store, false));
    store_end_start(store);
    for (unsigned failing_read = 1, reads = 1; reads >= failing_read; failing_read++) {
        hanging_store_hang(&hanging, store);
        hanging.period = failing_read;
        hanging.kind.get = get_or_fail;
        hanging.kind.each = walk_or_fail;
        bool is_started = start(fixture, store, true);
        hanging_store_respond(&hanging, store);
        assert_int_equal(is_started, hanging.reads < failing_read);
        reads = hanging.reads + !is_started;
    }
    run_shell("rm -r %s/chain", fixture->data.path);
    assert_false(start(fixture, store, false));
}

// Replaces the kept store by one that has taken in a store named "key", and has a find.
static void keep_small_store(const struct fixture *fixture)
{
    static const uint8_t key[] = "key", find[] = "intact";
    char path[64];
    struct error error;
    snprintf(path, sizeof(path), "%s/chain", fixture->data.path);
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    record_put(store, RECORD_TAKEN, (struct bytes_view){key, 3}, RECORD_NO_KEY);
    record_put(store, RECORD_FIND, (struct bytes_view){key, 3}, (struct bytes_view){find, 6});
    assert_true(store_close(store));
    run_shell("cd %s && mv store.mdb " KEPT_ID ".mdb", path);
}

UNIT_TEST(stores_that_an_earlier_store_has_taken_in_count_as_taken, set_up, tear_down)
{
    struct fixture *fixture = *state;
    keep_small_store(fixture);
    assert_true(start(fixture, fixture->used.store, false));
    assert_int_equal(record_any(fixture->used.store, RECORD_TAKEN,
                                (struct bytes_view){(const uint8_t *)"key", 3}),
                     FOUND_YES);
}

UNIT_TEST(store_of_an_unknown_pool_without_payments_is_no_gap_and_no_news, set_up, tear_down)
{
    struct fixture *fixture = *state;
    keep_small_store(fixture);
    run_shell("rm %s/pool-" KEPT_ID ".conf", fixture->data.path);
    assert_true(start(fixture, fixture->used.store, false));
    assert_false(has_gap(fixture, fixture->used.store, GAP_NOT_TAKEN));
    assert_int_equal(test_log_count(&fixture->lines, "taken in"), 0);
}

// Those stores may have what this one has lost.
UNIT_TEST(stores_that_a_damaged_store_has_taken_in_do_not_count_as_taken, set_up, tear_down)
{
    struct fixture *fixture = *state;
    keep_small_store(fixture);
    run_shell("cd %s/chain && LC_ALL=C sed -i s/intact/broken/g " KEPT_ID ".mdb",
              fixture->data.path);
    assert_true(start(fixture, fixture->used.store, false));
    assert_true(has_gap(fixture, fixture->used.store, GAP_DAMAGED));
    assert_int_equal(record_any(fixture->used.store, RECORD_TAKEN,
                                (struct bytes_view){(const uint8_t *)"key", 3}),
                     FOUND_NO);
}

UNIT_TEST(repair_on_which_no_node_has_acted_is_a_gap, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char path[64];
    struct error error;
    keep_small_store(fixture);
    snprintf(path, sizeof(path), "%s/chain", fixture->data.path);
    run_shell("cd %s && LC_ALL=C sed s/intact/broken/g " KEPT_ID ".mdb >store.mdb", path);
    assert_true(store_close(store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error)));
    run_shell("cd %s && mv store.mdb " KEPT_ID ".mdb", path);
    assert_true(start(fixture, fixture->used.store, false));
    assert_true(has_gap(fixture, fixture->used.store, GAP_DAMAGED));
}
