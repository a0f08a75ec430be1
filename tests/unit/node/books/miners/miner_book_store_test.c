// Records of the book of miners that other versions have written.
#include <unistd.h>
#include "node/books/miners/miner_book_parts.h"
#include "tests/support/raw_store.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

#define OLD_WORKERS 3000u

// The lengths of a tally's arrays.
struct shape {
    uint8_t spans, verdicts;
};
static void write_double(struct buffer *buffer, double value)
{
    uint64_t bits;
    memcpy(&bits, &value, sizeof(bits));
    write_u64(buffer, bits);
}

static const struct shape released = {.spans = 4, .verdicts = 11};

static void write_old_tally(struct buffer *out, struct shape shape, uint64_t accepted)
{
    write_u64(out, BEGIN_S * 1000 - 5000); // the first share
    write_u64(out, BEGIN_S * 1000);        // the last one
    for (int i = 0; i < shape.spans; i++)
        write_double(out, 1e6);
    for (int i = 0; i < shape.verdicts; i++)
        write_u64(out, accepted + (uint64_t)i);
    write_double(out, 1e6); // accepted work
    write_double(out, 7);   // best difficulty
    write_u64(out, BEGIN_S * 1000);
    write_u64(out, BEGIN_S * 1000);
}

static void write_old_worker(struct buffer *out, uint32_t number)
{
    char name[16];
    snprintf(name, sizeof(name), "w%u", number);
    const char *const texts[] = {name, "bitaxe", "reef"};
    for (size_t i = 0; i < 3; i++) {
        write_u8(out, (uint8_t)strlen(texts[i]));
        write_text(out, texts[i]);
    }
    write_u64(out, BEGIN_S * 1000); // when it was last seen
    write_old_tally(out, released, number);
}

// As the first version of the book wrote it: an address with its workers in one record.
static void put_old_record(struct fixture *fixture)
{
    struct script payout = maker_script(1);
    uint8_t key[1 + SCRIPT_SIZE_MAX] = {};
    memcpy(key + 1, payout.bytes, payout.size);
    struct buffer out = buffer_init(4 << 20);
    write_u8(&out, 1);
    write_u8(&out, released.spans);
    write_u8(&out, released.verdicts);
    write_u64(&out, BEGIN_S * 1000);
    write_old_tally(&out, released, 77);
    for (size_t i = 0; i < 2; i++) { // histories
        write_u64(&out, 0);
        for (size_t j = 0; j < (i == MINER_DAY ? 144 : 168); j++) {
            write_double(&out, 0);
            write_u64(&out, 0);
        }
    }
    write_u32(&out, OLD_WORKERS);
    for (uint32_t i = 0; i < OLD_WORKERS; i++)
        write_old_worker(&out, i);
    for (uint32_t i = 0; i < 2 * OLD_WORKERS; i++) // speeds, then the work of their last shares
        write_double(&out, 1 + i);
    assert_false(out.failed);
    store_put(fixture->store, STORE_WORKERS, key, 1 + (size_t)payout.size, out.data, out.size);
    buffer_clear(&out);
}

UNIT_TEST(old_record_of_a_large_farm_opens_whole, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    fixture->workers_max = 2 * OLD_WORKERS;
    put_old_record(fixture);
    for (int i = 0; i < 2; i++) { // the second time from the records of today
        restart(fixture, 0);
        assert_int_equal(get_miner(fixture, 1).workers_count, OLD_WORKERS);
        assert_int_equal(get_miner(fixture, 1).figures.shares[STRATUM_ACCEPTED], 77);
        assert_true(find_worker(fixture, 1, "w2999", &worker));
        assert_int_equal(worker.figures.shares[STRATUM_ACCEPTED], 2999);
        assert_string_equal(worker.facts->device, "bitaxe");
        assert_string_equal(worker.facts->team.name, "reef");
    }
    connect_as(fixture, 1, 1, "w2999");
    assert_near(miner_book_speed(fixture->book, (struct channel_id){1}), 3000);
}

static void put_figures(struct fixture *fixture, char name, struct shape shape)
{
    struct script payout = maker_script(1);
    uint8_t key[3 + SCRIPT_SIZE_MAX] = {2, payout.size};
    memcpy(key + 2, payout.bytes, payout.size);
    key[2 + payout.size] = (uint8_t)name;
    struct buffer out = buffer_init(4096);
    write_bytes(&out, (uint8_t[]){1, shape.spans, shape.verdicts}, 3);
    write_text(&out, "\006bitaxe\004reef");
    write_u64(&out, BEGIN_S * 1000); // when it was last seen
    write_old_tally(&out, shape, 50);
    write_double(&out, 3000); // speed
    write_double(&out, 1e5);  // work of its last share
    store_put(fixture->store, STORE_WORKERS, key, 3 + (size_t)payout.size, out.data, out.size);
    buffer_clear(&out);
}

UNIT_TEST(worker_saved_with_other_verdicts_and_spans_is_kept, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const struct shape shapes[] = {{RATE_SPANS - 1, STRATUM_VERDICTS_COUNT - 1},
                                          {RATE_SPANS + 1, STRATUM_VERDICTS_COUNT + 2}};
    for (size_t i = 0; i < 2; i++) {
        const char name[] = {(char)('a' + i), '\0'};
        struct worker_view worker;
        put_figures(fixture, name[0], shapes[i]);
        restart(fixture, 0);
        assert_true(find_worker(fixture, 1, name, &worker));
        for (size_t j = 0; j < STRATUM_VERDICTS_COUNT; j++)
            assert_int_equal(worker.figures.shares[j], j < shapes[i].verdicts ? 50 + j : 0);
        assert_near(worker.figures.best_difficulty, 7);
        connect_as(fixture, 1, 1, name);
        assert_near(miner_book_speed(fixture->book, (struct channel_id){1}), 3000);
    }
}

#define RELEASED_AT_S INT64_C(1798237331)

static void copy_file(const char *from, const char *to)
{
    char bytes[4096];
    FILE *in = fopen(from, "rb"), *out = fopen(to, "wb");
    assert_true(in != nullptr && out != nullptr);
    for (size_t size; (size = fread(bytes, 1, sizeof(bytes), in)) > 0;)
        assert_int_equal(fwrite(bytes, 1, size, out), size);
    fclose(in);
    assert_int_equal(fclose(out), 0);
}

static void ignore_wake(void *)
{
}

static bool copy_record(void *store, const void *key, size_t key_size, const void *value,
                        size_t value_size)
{
    store_put(store, STORE_WORKERS, key, key_size, value, value_size);
    return true;
}

// Returns the records of workers that the release has written, in a store in memory.
static struct store *released_records(const char *release)
{
    const struct test_folder folder = test_folder_new();
    char file[TEST_PATH_SIZE];
    struct error error;
    char from[4096];
    snprintf(from, sizeof(from), "%s/tests/released/%s/data/node/chain/store.mdb", TEST_DATA,
             release);
    copy_file(from, test_folder_file(&folder, "store.mdb", file));
    struct store_lmdb_options options = {.path = folder.path, .wake = ignore_wake};
    struct store *disk = store_lmdb_open(&options, &error);
    struct store *records = store_memory_new();
    assert_non_null(disk);
    assert_true(raw_each(disk, STORE_WORKERS, nullptr, 0, copy_record, records));
    store_close(disk);
    test_folder_remove(&folder);
    return records;
}

// A later version may append values. The last one, the work of a share, is rounded to a float.
static bool assert_saved_again(void *store, const void *key, size_t key_size, const void *value,
                               size_t value_size)
{
    if (*(const uint8_t *)key != record_prefix(RECORD_WORKER_FIGURES).data[0])
        return true;
    struct buffer again = buffer_init(1 << 20);
    assert_true(raw_get(store, STORE_WORKERS, key, key_size, &again));
    assert_true(again.size >= value_size);
    // The head of figures has the lengths of their arrays, which may grow and move what follows.
    if (RATE_SPANS == released.spans && STRATUM_VERDICTS_COUNT == released.verdicts)
        assert_memory_equal(again.data, value, value_size - sizeof(double));
    buffer_clear(&again);
    return true;
}

UNIT_TEST(records_of_a_release_are_read_and_written_alike, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct now now = {{5000}, {RELEASED_AT_S * 1000}};
    struct store *records = released_records("7abf79fc");
    struct miner_book_options options = {
        .env = &fixture->env, .store = records, .addresses_max = 9, .workers_max = 9};
    struct miner_book *book = miner_book_new(&options, now);
    assert_int_equal(book->groups_count, 4);
    assert_int_equal(book->workers.count, 5);
    struct worker_walk walk = worker_order_walk(&book->workers, 1);
    const struct worker *hall = worker_order_next(&walk);
    assert_string_equal(hall->entry->name, "hall-1");
    assert_int_equal(tally_shares(&hall->tally, STRATUM_ACCEPTED), 55);
    assert_near(hall->tally.best_difficulty, 0.04314045423022837);
    assert_int_equal(wall_seconds(hall->tally.best_at), 1798237068);
    assert_int_equal(wall_seconds(hall->tally.share_at), 1798237093);
    assert_int_equal(wall_seconds(hall->seen_at), 1798237094);
    book->options.store = fixture->store;
    walk = worker_order_walk(&book->workers, 0);
    for (struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;)
        miner_book_keep_worker(book, worker, now);
    raw_each(records, STORE_WORKERS, nullptr, 0, assert_saved_again, fixture->store);
    miner_book_free(book, now);
    store_close(records);
}

// The record of an address in releases up to store format 7 lacks the last byte.
UNIT_TEST(logins_that_a_release_has_counted_for_the_owner_stay_counted, set_up, tear_down)
{
    enum { OWNER = 1, GUEST, MINING_GUEST, LATER };
    struct fixture *fixture = *state;
    for (uint32_t i = OWNER; i < LATER; i++) {
        fixture->is_guest = i != OWNER;
        connect_as(fixture, i, i, "rig");
    }
    judge(fixture, MINING_GUEST, STRATUM_ACCEPTED, 3);
    miner_book_free(fixture->book, fixture->now);
    for (uint32_t i = OWNER; i < LATER; i++) {
        const struct script payout = maker_script(i);
        const struct bytes_view key = {payout.bytes, payout.size};
        struct buffer value = buffer_init(SIZE_MAX);
        assert_int_equal(record_get(fixture->store, RECORD_ADDRESS, key, &value), FOUND_YES);
        record_put(fixture->store, RECORD_ADDRESS, key,
                   (struct bytes_view){value.data, value.size - 1});
        buffer_clear(&value);
    }
    open_book(fixture);
    fixture->is_guest = false;
    for (uint32_t i = OWNER; i <= LATER; i++)
        connect_as(fixture, i, i, "rig");
    restart(fixture, 1);
    for (uint32_t i = OWNER; i <= LATER; i++)
        assert_int_equal(get_miner(fixture, i).has_only_logins, i == GUEST || i == LATER);
}

struct chart_sum {
    int64_t sign;
    size_t count;
    int64_t accepted[CHART_WEEK_STEPS], seen;
};

static void add_stretch(void *context, const struct miner_stretch *stretch)
{
    struct chart_sum *sum = context;
    sum->accepted[sum->count++] += sum->sign * stretch->accepted;
    sum->seen += stretch->accepted;
}

static void assert_workers_add_up_to_the_node(struct fixture *fixture, enum miner_history history)
{
    struct chart_sum sum = {.sign = -1};
    struct miner_span span = {history, fixture->now, nullptr};
    struct worker_walk walk = worker_order_walk(&fixture->book->workers, 0);
    miner_book_each_stretch(fixture->book, nullptr, &span, add_stretch, &sum);
    sum.sign = 1;
    for (const struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;) {
        sum.count = 0;
        span.worker = worker->entry->name;
        assert_true(miner_book_each_stretch(fixture->book, &worker->group->payout, &span,
                                            add_stretch, &sum));
    }
    assert_true(sum.seen > 0);
    for (size_t i = 0; i < CHART_WEEK_STEPS; i++)
        assert_int_equal(sum.accepted[i], 0);
}

static void mine_as_first_worker(struct fixture *fixture)
{
    const struct worker *worker = fixture->book->workers.blocks[0].items[0];
    const struct stratum_session_view view = {.channel = {1},
                                              .worker = worker->entry->name,
                                              .kind = "",
                                              .team = "",
                                              .payout = &worker->group->payout};
    miner_book_connected(fixture->book, &view, fixture->now);
    fixture->workers[1] = view.worker;
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    for (int i = 0; i < 10; i++) {
        pass_s(fixture, 1);
        miner_book_tick(fixture->book, fixture->now);
    }
}

static bool see_share(void *context, struct bytes_view, struct bytes_view value)
{
    struct wall_time *last = context, at = miner_book_read_address(value).share_at;
    *last = at.ms > last->ms ? at : *last;
    return true;
}

static void go_to_last_share(struct fixture *fixture)
{
    const struct record_walk walk = {
        .kind = RECORD_ADDRESS, .visitor = see_share, .context = &fixture->now.wall};
    fixture->now.wall.ms = 0;
    assert_int_equal(record_each(fixture->store, &walk), FOUND_YES);
}

// A store that loses all puts but the first ones.
struct killed_store {
    struct store_kind kind; // must be first
    const struct store_kind *memory;
    int left;
};

static uint64_t add_until_killed(struct store *store, struct store_entry *entry)
{
    struct killed_store *killed = (struct killed_store *)(uintptr_t)store->kind;
    if (killed->left-- > 0)
        return killed->memory->add(store, entry);
    free(entry);
    return 1;
}

static void assert_charts_have_all_shares(struct fixture *fixture)
{
    const struct miner_span span = {MINER_WEEK, fixture->now, nullptr};
    struct chart_sum node = {.sign = 1};
    miner_book_each_stretch(fixture->book, nullptr, &span, add_stretch, &node);
    assert_true(node.seen > 0);
    for (size_t i = 0; i < fixture->book->groups_count; i++) {
        const struct payout_group *group = fixture->book->groups[i];
        struct chart_sum sum = {.sign = 1};
        miner_book_each_stretch(fixture->book, &group->payout, &span, add_stretch, &sum);
        assert_int_equal(sum.seen, tally_shares(&group->tally, STRATUM_ACCEPTED));
        node.seen -= sum.seen;
    }
    assert_int_equal(node.seen, 0);
}

static void kill_migration_at_each_write(struct fixture *fixture, const char *release)
{
    struct store *records = released_records(release);
    struct killed_store killed = {.left = -1};
    fixture->addresses_max = 100;
    for (int writes = 0; killed.left < 0; writes++) {
        miner_book_free(fixture->book, fixture->now);
        store_close(fixture->store);
        fixture->store = store_memory_new();
        raw_each(records, STORE_WORKERS, nullptr, 0, copy_record, fixture->store);
        go_to_last_share(fixture);
        killed = (struct killed_store){*fixture->store->kind, fixture->store->kind, writes};
        killed.kind.add = add_until_killed;
        fixture->store->kind = &killed.kind;
        open_book(fixture);
        miner_book_free(fixture->book, fixture->now);
        fixture->store->kind = killed.memory;
        open_book(fixture);
        assert_charts_have_all_shares(fixture);
        if (strcmp(release, "7ad9790") != 0) // it had no charts of workers
            assert_workers_add_up_to_the_node(fixture, MINER_DAY);
    }
    store_close(records);
}

UNIT_TEST(migration_that_is_killed_at_any_write_keeps_all_charts, set_up, tear_down)
{
    static const char *const releases[] = {"7ad9790", "7abf79fc", "b0f5d6d9", "6cc9c0f1"};
    for (size_t i = 0; i < sizeof(releases) / sizeof(releases[0]); i++)
        kill_migration_at_each_write(*state, releases[i]);
}

UNIT_TEST(charts_of_releases_go_on_and_their_rings_expire, set_up, tear_down)
{
    static const char *const releases[] = {"7abf79fc", "b0f5d6d9", "6cc9c0f1"};
    struct fixture *fixture = *state;
    fixture->addresses_max = 100;
    for (size_t i = 0; i < sizeof(releases) / sizeof(releases[0]); i++) {
        miner_book_free(fixture->book, fixture->now);
        store_close(fixture->store);
        fixture->store = released_records(releases[i]);
        go_to_last_share(fixture);
        open_book(fixture);
        for (int hours = 0; hours < 9 * 24; hours += 5) {
            restart(fixture, hours == 0 ? 0 : 5 * 3600);
            mine_as_first_worker(fixture);
            assert_workers_add_up_to_the_node(fixture, MINER_DAY);
            assert_workers_add_up_to_the_node(fixture, MINER_WEEK);
        }
        assert_int_equal(record_any(fixture->store, RECORD_WORKER_HISTORY, RECORD_NO_KEY),
                         FOUND_NO);
    }
}
