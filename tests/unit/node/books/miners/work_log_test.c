// The log of work: statements, charts and figures agree after any crash, and the store stays small.
#include "node/base/memory.h"
#include "node/books/miners/miner_book_parts.h"
#include "node/books/miners/merge.h"
#include "tests/support/hanging_store.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

#define FIRST_DAY  (BEGIN_S / WORK_DAY_S) // it ends 100 minutes after BEGIN_S
#define DIFFICULTY 0.1                    // which a float would round

static void submit(struct fixture *fixture, uint64_t session, uint32_t script, const char *worker)
{
    const struct script payout = maker_script(script);
    const struct stratum_checked_share share = {.channel = {session},
                                                .worker = worker,
                                                .payout = &payout,
                                                .difficulty = DIFFICULTY,
                                                .is_own = true};
    miner_book_checked(fixture->book, &share, fixture->now);
}

static void tick(struct fixture *fixture, int ticks, int64_t step_s)
{
    for (int i = 0; i < ticks; i++) {
        pass_s(fixture, step_s);
        miner_book_tick(fixture->book, fixture->now);
    }
}

static void merge_log(struct fixture *fixture)
{
    pass_s(fixture, 3600);
    do
        tick(fixture, 1, 1);
    while (fixture->book->days->merge.stage != MERGE_IDLE);
}

static int64_t today(const struct fixture *fixture)
{
    return wall_seconds(fixture->now.wall) / WORK_DAY_S;
}

static long in_statement(struct fixture *fixture, uint32_t script, const char *worker)
{
    const struct script payout = maker_script(script);
    struct work_list list = {};
    double work = 0;
    for (int64_t day = FIRST_DAY; day <= today(fixture); day++) {
        assert_int_not_equal(work_days_read(fixture->book->days, &payout, day, &list), FOUND_LATER);
        for (size_t i = 0; i < list.count; i++)
            work += strcmp(list.items[i].name, worker) == 0 ? list.items[i].shares : 0;
    }
    work_list_clear(&list);
    assert_true(fabs(work / DIFFICULTY - round(work / DIFFICULTY)) <= 1e-10 * work);
    return lround(work / DIFFICULTY);
}

static void add_accepted(void *sum, const struct miner_stretch *stretch)
{
    *(long *)sum += stretch->accepted;
    assert_true(fabs(stretch->hashes - stretch->accepted * DIFFICULTY * HASHES) <=
                1e-2 * stretch->hashes);
}

static long in_chart(struct fixture *fixture, const char *worker, enum miner_history history)
{
    const struct script payout = maker_script(1);
    const struct miner_span span = {history, fixture->now, worker};
    long sum = 0;
    assert_true(miner_book_each_stretch(fixture->book, &payout, &span, add_accepted, &sum));
    return sum;
}

static void assert_shares(struct fixture *fixture, const char *name, long shares)
{
    struct worker_view worker;
    assert_true(find_worker(fixture, 1, name, &worker));
    assert_int_equal(worker.figures.shares[STRATUM_ACCEPTED], shares);
    assert_int_equal(in_chart(fixture, name, MINER_WEEK), shares);
    assert_int_equal(in_statement(fixture, 1, name), shares);
}

static bool add_size(void *sum, struct bytes_view key, struct bytes_view value)
{
    *(size_t *)sum += key.size + value.size;
    return true;
}

static size_t bytes_of(struct store *store, enum record_kind kind)
{
    size_t sum = 0;
    const struct record_walk walk = {.kind = kind, .visitor = add_size, .context = &sum};
    assert_int_not_equal(record_each(store, &walk), FOUND_LATER);
    return sum;
}

// Remembers the writes to a store, each with the shares that a worker had sent by then.
struct recorder {
    struct store_kind kind; // must be first
    const struct store_kind *memory;
    struct recorded_write {
        struct store_entry *entry;
        long sent;
    } *writes;
    size_t count, capacity;
    long sent;
    uint64_t pending_bytes;
};

static struct recorder *recorder_of(const struct store *store)
{
    bool is_delayed = store->kind->get == hanging_store_get;
    return (struct recorder *)(uintptr_t)(is_delayed ? hanging_store_of(store)->responding
                                                     : store->kind);
}

static struct store_entry *copy_of(const struct store_entry *entry)
{
    return memory_copy(entry, sizeof(*entry) + entry->key_size + entry->value_size);
}

static uint64_t record_write(struct store *store, struct store_entry *entry)
{
    struct recorder *recorder = recorder_of(store);
    recorder->writes = memory_grow(recorder->writes, recorder->count, &recorder->capacity,
                                   sizeof(*recorder->writes));
    recorder->writes[recorder->count++] = (struct recorded_write){copy_of(entry), recorder->sent};
    return recorder->memory->add(store, entry);
}

static uint64_t pending_bytes(const struct store *store)
{
    return recorder_of(store)->pending_bytes;
}

static void recorder_init(struct recorder *recorder, struct store *store)
{
    *recorder = (struct recorder){.kind = *store->kind, .memory = store->kind};
    recorder->kind.add = record_write;
    recorder->kind.pending_bytes = pending_bytes;
    store->kind = &recorder->kind;
}

static void recorder_clear(struct recorder *recorder, struct store *store)
{
    store->kind = recorder->memory;
    for (size_t i = 0; i < recorder->count; i++)
        free(recorder->writes[i].entry);
    free(recorder->writes);
}

// Starts a second node on the first writes of the fixture's.
static void start_after(const struct fixture *fixture, size_t writes, struct fixture *after)
{
    *after = *fixture;
    after->store = store_memory_new();
    for (size_t i = 0; i < writes; i++)
        after->store->kind->add(after->store,
                                copy_of(recorder_of(fixture->store)->writes[i].entry));
    open_book(after);
}

static void stop_log(struct fixture *fixture)
{
    miner_book_free(fixture->book, fixture->now);
    store_close(fixture->store);
}

static void put_as_released(struct store *store, enum record_kind kind, double work)
{
    const struct script payout = maker_script(1);
    uint8_t key[4 + SCRIPT_SIZE_MAX] = {0, 0, FIRST_DAY >> 8, FIRST_DAY & 0xff};
    uint8_t value[13] = {1, 3, 'o', 'l', 'd'};
    memcpy(key + 4, payout.bytes, payout.size);
    memcpy(value + 5, &work, sizeof(work));
    record_put(store, kind, (struct bytes_view){key, 4u + payout.size},
               (struct bytes_view){value, sizeof(value)});
}

// A share comes every 30 s, so a minute has two.
static void check_crash(const struct fixture *fixture, size_t writes, long sent)
{
    struct fixture after;
    start_after(fixture, writes, &after);
    long kept = in_statement(&after, 1, "rig"), of_address = in_chart(&after, nullptr, MINER_WEEK);
    assert_true(kept >= sent - 2 && kept <= sent);
    assert_true(of_address >= 2 * (sent - 2) && of_address <= 2 * sent);
    for (int start = 0; start < 3; start++) {
        assert_shares(&after, "rig", kept + start);
        assert_int_equal(in_statement(&after, 1, "old"), 30);
        const struct miner_span week = {MINER_WEEK, after.now, nullptr};
        long of_node = 0;
        assert_true(miner_book_each_stretch(after.book, nullptr, &week, add_accepted, &of_node));
        assert_int_equal(of_node, of_address + start);
        assert_int_equal(get_miner(&after, 1).figures.shares[STRATUM_ACCEPTED], of_address + start);
        connect_as(&after, 1, 1, "rig");
        submit(&after, 1, 1, "rig");
        if (start == 1)
            merge_log(&after);
        restart(&after, 1);
    }
    stop_log(&after);
}

// The run has a rest of a release, merges, midnight, a restart and a jump of two days.
UNIT_TEST(crash_at_any_write_counts_each_share_once, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct recorder recorder;
    recorder_init(&recorder, fixture->store);
    put_as_released(fixture->store, RECORD_WORK_DAY, 10 * DIFFICULTY);
    put_as_released(fixture->store, RECORD_WORK_REMAINDER, 20 * DIFFICULTY);
    connect_as(fixture, 1, 1, "rig");
    restart(fixture, 1800);
    size_t first = recorder.count;
    for (int i = 0; i < 200; i++) {
        if (i == 90)
            restart(fixture, 0);
        if (i == 170)
            pass_s(fixture, 2 * WORK_DAY_S);
        connect_as(fixture, 1, 1, "rig");
        recorder.sent++;
        submit(fixture, 1, 1, "rig");
        submit(fixture, 1, 1, "rig-behind");
        tick(fixture, 1, 30);
    }
    assert_int_equal(bytes_of(fixture->store, RECORD_WORK_REMAINDER), 0);
    for (size_t i = first; i < recorder.count; i++)
        check_crash(fixture, i, recorder.writes[i].sent);
    recorder_clear(&recorder, fixture->store);
}

UNIT_TEST(crash_keeps_hashrate_rejects_and_best_share, set_up, tear_down)
{
    struct fixture *fixture = *state, after;
    struct recorder recorder;
    struct worker_view before, worker;
    struct best_shares best;
    recorder_init(&recorder, fixture->store);
    connect_as(fixture, 1, 1, "rig");
    for (int i = 0; i <= 300; i++) {
        judge(fixture, 1, i % 50 == 49 ? STRATUM_STALE : STRATUM_ACCEPTED, i == 200 ? 99 : 3);
        tick(fixture, 1, 4);
    }
    start_after(fixture, recorder.count, &after);
    assert_true(find_worker(fixture, 1, "rig", &before));
    assert_true(find_worker(&after, 1, "rig", &worker));
    assert_memory_equal(worker.figures.shares, before.figures.shares,
                        sizeof(before.figures.shares));
    assert_int_equal(worker.figures.share_at.ms, before.figures.share_at.ms);
    assert_near(worker.figures.best_difficulty, 99);
    assert_true(fabs(worker.figures.hashrates[RATE_10M] / before.figures.hashrates[RATE_10M] - 1) <
                0.01);
    miner_book_best_shares(after.book, nullptr, &best);
    assert_near(best.items[0].difficulty, 99);
    assert_string_equal(best.items[0].worker, "rig");
    assert_int_equal(in_statement(&after, 1, "rig"), 0); // the work was for a fall-back pool
    stop_log(&after);
    recorder_clear(&recorder, fixture->store);
}

static void mine(struct fixture *fixture, int periods)
{
    connect_as(fixture, 1, 1, "rig");
    for (int i = 0; i < periods; i++) {
        submit(fixture, 1, 1, "rig");
        tick(fixture, 2, WORK_PERIOD_S / 2);
    }
}

UNIT_TEST(late_reads_for_days_lose_nothing, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct script payout = maker_script(1);
    struct hanging_store hanging;
    for (int round = 1; round <= 2; round++) {
        hanging_store_hang(&hanging, fixture->store);
        mine(fixture, 400);
        const struct miner_span span = {MINER_DAY, fixture->now, "rig"};
        long in_memory = 0;
        assert_false(
            miner_book_each_stretch(fixture->book, &payout, &span, add_accepted, &in_memory));
        assert_int_equal(in_memory, CHART_DAY_STEPS - 1);
        hanging_store_respond(&hanging, fixture->store);
        if (round == 2)
            restart(fixture, 0);
        assert_shares(fixture, "rig", 400 * round);
        merge_log(fixture);
        restart(fixture, 0);
        merge_log(fixture);
        assert_shares(fixture, "rig", 400 * round);
    }
}

UNIT_TEST(full_disk_holds_back_all_but_the_log, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct recorder recorder;
    recorder_init(&recorder, fixture->store);
    recorder.pending_bytes = 100 << 20;
    mine(fixture, 30);
    assert_int_equal(bytes_of(fixture->store, RECORD_WORKER_CHART), 0);
    assert_shares(fixture, "rig", 30);
    recorder_clear(&recorder, fixture->store);
    merge_log(fixture);
    merge_log(fixture);
    assert_int_equal(bytes_of(fixture->store, RECORD_WORK_LOG), sizeof(uint32_t)); // no row
    assert_shares(fixture, "rig", 30);
}

UNIT_TEST(old_periods_merge_into_hours_and_days, set_up, tear_down)
{
    struct fixture *fixture = *state;
    mine(fixture, 30 * CHART_DAY_STEPS);
    assert_in_range(bytes_of(fixture->store, RECORD_WORKER_CHART), 9000,
                    11500); // with address and node
    assert_in_range(bytes_of(fixture->store, RECORD_WORK_LOG), 1, 600);
    assert_int_equal(in_chart(fixture, "rig", MINER_DAY), CHART_DAY_STEPS - 1);
    assert_int_equal(in_chart(fixture, "rig", MINER_WEEK), in_chart(fixture, nullptr, MINER_WEEK));
    pass_s(fixture, 8 * WORK_DAY_S);
    merge_log(fixture);
    merge_log(fixture);
    assert_int_equal(bytes_of(fixture->store, RECORD_WORKER_CHART), 0);
    assert_int_equal(in_statement(fixture, 1, "rig"), 30 * CHART_DAY_STEPS);
}

UNIT_TEST(removed_worker_keeps_its_statement_and_loses_its_chart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct script payout = maker_script(1);
    mine(fixture, 30);
    submit(fixture, 1, 1, "rig");
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    assert_int_equal(miner_book_remove(fixture->book, &payout, "rig", fixture->now), 1);
    mine(fixture, 1);
    restart(fixture, 0);
    assert_int_equal(in_chart(fixture, "rig", MINER_WEEK), 1);
    assert_int_equal(in_statement(fixture, 1, "rig"), 32);
}

UNIT_TEST(counts_of_a_period_can_exceed_16_bits, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    for (int i = 0; i < 70000; i++) {
        submit(fixture, 1, 1, "rig");
        judge(fixture, 1, STRATUM_STALE, 0);
    }
    merge_log(fixture);
    restart(fixture, 0);
    assert_int_equal(get_miner(fixture, 1).figures.shares[STRATUM_STALE], 70000);
    assert_shares(fixture, "rig", 70000);
}

static void farm_mines(struct fixture *fixture, uint32_t script, size_t workers)
{
    const struct script payout = maker_script(script);
    struct work_list list = {};
    for (size_t i = 1; i <= workers; i++) {
        char name[24];
        snprintf(name, sizeof(name), "s%06zu", i);
        if (workers <= fixture->workers_max)
            connect_as(fixture, i + 100, script, name);
        submit(fixture, i + 100, script, name);
    }
    assert_int_equal(work_days_read(fixture->book->days, &payout, today(fixture), &list),
                     FOUND_YES);
    assert_int_equal(list.count, workers);
    work_list_clear(&list);
    for (size_t i = 1; i <= workers; i++)
        miner_book_gone(fixture->book, (struct channel_id){i + 100}, fixture->now);
}

UNIT_TEST(largest_farm_keeps_all_rows_on_the_day_of_a_new_address, set_up, tear_down)
{
    farm_mines(*state, 1, 100000);
    farm_mines(*state, 2, 100000);
}

UNIT_TEST(farm_is_removed_in_steps_and_a_returning_worker_stays, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct script payout = maker_script(1);
    fixture->workers_max = 999;
    restart(fixture, 0);
    farm_mines(fixture, 1, 999);
    assert_int_equal(miner_book_remove(fixture->book, &payout, nullptr, fixture->now), 999);
    assert_int_equal(get_miner(fixture, 1).workers_count, 999 - FORGOTTEN_AT_ONCE);
    connect_as(fixture, 1, 1, "s000999");
    assert_true(miner_book_tick(fixture->book, fixture->now));
    assert_int_equal(get_miner(fixture, 1).workers_count, 999 - 2 * FORGOTTEN_AT_ONCE);
    restart(fixture, 0);
    assert_int_equal(get_miner(fixture, 1).workers_count, 1);
    assert_shares(fixture, "s000999", 1);
    assert_int_equal(in_statement(fixture, 1, "s000998"), 1);
}

// Gives a memory store the sequence numbers of a real one.
static uint64_t newest_put(struct store *store)
{
    return store_durable(store);
}

UNIT_TEST(removal_awaits_its_last_step_if_the_other_workers_return, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct script payout = maker_script(1);
    static struct store_kind kind;
    kind = *fixture->store->kind;
    kind.flush = newest_put;
    fixture->store->kind = &kind;
    char last[24];
    fixture->workers_max = 999;
    restart(fixture, 0);
    farm_mines(fixture, 1, 2 * FORGOTTEN_AT_ONCE + 1);
    miner_book_remove(fixture->book, &payout, nullptr, fixture->now);
    uint64_t first_step = store_flush(fixture->store);
    assert_true(miner_book_tick(fixture->book, fixture->now));
    snprintf(last, sizeof(last), "s%06d", 2 * FORGOTTEN_AT_ONCE + 1);
    connect_as(fixture, 1, 1, last);
    assert_in_range(miner_book_removal_sequence(fixture->book), first_step + 1, UINT64_MAX - 1);
}

UNIT_TEST(idlest_farm_gives_way_in_steps, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->workers_max = 999;
    restart(fixture, 0);
    for (uint32_t script = 1; script <= 5; script++)
        farm_mines(fixture, script, script == 1 ? 900 : 1);
    assert_int_equal(get_miner(fixture, 1).workers_count, 900 - FORGOTTEN_AT_ONCE);
    tick(fixture, 900 / FORGOTTEN_AT_ONCE, 0);
    for (uint32_t script = 1; script <= 5; script++)
        assert_int_equal(has_miner(fixture, script), script > 1);
}

UNIT_TEST(evicted_farm_that_returns_displaces_the_next, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->workers_max = 9999;
    restart(fixture, 0);
    for (uint32_t script = 1; script <= 5; script++)
        farm_mines(fixture, script, 400);
    connect_as(fixture, 1, 1, "s000400");
    assert_int_equal(fixture->book->workers.count, 2000 - 2 * FORGOTTEN_AT_ONCE);
    restart(fixture, 0);
    for (uint32_t script = 1; script <= 5; script++)
        assert_int_equal(has_miner(fixture, script), script != 2);
    assert_shares(fixture, "s000400", 1);
}

UNIT_TEST(evicted_address_stays_in_the_chart_of_the_node, set_up, tear_down)
{
    struct fixture *fixture = *state;
    long of_node = 0;
    for (uint32_t script = 1; script <= 9; script++)
        farm_mines(fixture, script, 1);
    restart(fixture, 0);
    const struct miner_span day = {MINER_DAY, fixture->now, nullptr};
    assert_true(miner_book_each_stretch(fixture->book, nullptr, &day, add_accepted, &of_node));
    assert_int_equal(of_node, 9);
}

UNIT_TEST(clock_that_is_set_back_into_merged_periods_adds_to_the_charts, set_up, tear_down)
{
    struct fixture *fixture = *state;
    mine(fixture, 12);
    for (int round = 1; round <= 3; round++) {
        merge_log(fixture);
        merge_log(fixture);
        fixture->now.wall.ms = 1000 * BEGIN_S;
        if (round > 1)
            restart(fixture, 0);
        mine(fixture, 12);
        assert_shares(fixture, "rig", 12 + 12 * round);
        assert_int_equal(in_chart(fixture, nullptr, MINER_DAY), 12 + 12 * round);
    }
}

UNIT_TEST(parts_of_a_day_share_one_read_until_it_changes, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct script payout = maker_script(1);
    struct work_days *days = fixture->book->days;
    struct hanging_store hanging;
    struct work_list list = {};
    const struct work_part first = {nullptr, 1}, second = {"s000001", 1};
    farm_mines(fixture, 1, 3);
    merge_log(fixture);
    assert_int_equal(work_days_read_part(days, &payout, FIRST_DAY, first, &list), FOUND_YES);
    hanging_store_hang(&hanging, fixture->store);
    assert_int_equal(work_days_read_part(days, &payout, FIRST_DAY, second, &list), FOUND_YES);
    hanging_store_respond(&hanging, fixture->store);
    work_records_add(days->records, &(struct work_key){FIRST_DAY, payout}, &list, 1);
    assert_true(work_records_settle(days->records));
    assert_int_equal(work_days_read_part(days, &payout, FIRST_DAY, second, &list), FOUND_YES);
    assert_near(list.items[0].shares, 2 * DIFFICULTY);
    work_list_clear(&list);
}

UNIT_TEST(farm_is_saved_whole_in_short_turns, set_up, tear_down)
{
    struct fixture *fixture = *state, after;
    struct recorder recorder;
    fixture->workers_max = 5000;
    restart(fixture, 0);
    recorder_init(&recorder, fixture->store);
    farm_mines(fixture, 1, 5000);
    tick(fixture, 1, 0); // the walk of the minute stands within the address
    size_t done = 0;
    for (bool is_saved = false; !is_saved;) {
        size_t before = recorder.count;
        is_saved = miner_book_save_some(fixture->book, &done, fixture->now);
        assert_in_range(recorder.count - before, 0, 1100);
    }
    start_after(fixture, recorder.count, &after);
    assert_shares(&after, "s005000", 1);
    stop_log(&after);
    recorder_clear(&recorder, fixture->store);
}

UNIT_TEST(shortened_log_has_only_the_present_period, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct work_log *log = &fixture->book->days->log;
    connect_as(fixture, 1, 1, "rig");
    for (int i = 0; i < 610; i++) {
        submit(fixture, 1, 1, "rig");
        work_days_save(fixture->book->days);
        tick(fixture, 1, 1);
    }
    while (!miner_book_shorten_log(fixture->book))
        tick(fixture, 1, 0);
    assert_in_range(log->next - log->first, 10, 300);
    restart(fixture, 0);
    assert_shares(fixture, "rig", 610);
    connect_as(fixture, 1, 1, "rig");
    submit(fixture, 1, 1, "rig");
    merge_log(fixture);
    assert_shares(fixture, "rig", 611);
    assert_int_equal(in_chart(fixture, nullptr, MINER_WEEK), 611);
}

static uint32_t draw(struct fixture *fixture, uint32_t count)
{
    uint32_t number;
    env_random_bytes(&fixture->env, &number, sizeof(number));
    return number % count;
}

UNIT_TEST(packed_steps_agree_with_an_array, set_up, tear_down)
{
    enum { COUNT = 700 };
    struct steps *list = nullptr;
    struct bucket wanted[COUNT] = {};
    for (int round = 0; round < 100; round++) {
        struct bucket read[COUNT] = {};
        uint32_t first = draw(*state, COUNT / 2), last = first + draw(*state, COUNT);
        for (int i = 0; i < round; i++) {
            const struct bucket more = {1, draw(*state, 400), draw(*state, 70000)};
            uint32_t number = draw(*state, COUNT);
            steps_add(&list, number, more);
            bucket_add(&wanted[number], more);
        }
        steps_read(list, 0, read, COUNT);
        assert_memory_equal(read, wanted, sizeof(read));
        steps_keep(&list, first, last);
        for (uint32_t i = 0; i < COUNT; i++)
            wanted[i] = i < first || i > last ? (struct bucket){} : wanted[i];
    }
    free(list);
}

static size_t count_entries(const struct fixture *fixture)
{
    size_t count = 0;
    for (const struct work_address *address = TAILQ_FIRST(&fixture->book->days->table.all);
         address != nullptr; address = TAILQ_NEXT(address, in_all))
        count += address->count;
    return count;
}

UNIT_TEST(past_addresses_give_way_to_the_new_one, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct work_table *table = &fixture->book->days->table;
    for (uint32_t script = 1; script <= 20; script++) {
        farm_mines(fixture, script, 77);
        assert_int_equal(get_miner(fixture, script).workers_count, 77);
        pass_s(fixture, 7 * WORK_DAY_S);
        merge_log(fixture);
        assert_in_range(count_entries(fixture), 77, fixture->workers_max);
        assert_int_equal(table->unlisted_count, 0);
    }
    assert_int_equal(in_statement(fixture, 1, "s000077"), 1);
}

UNIT_TEST(shares_write_nothing_after_many_addresses_have_passed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (uint32_t script = WORK_ADDRESSES_MAX + 100; script > 0; script--)
        submit(fixture, 1, script, "rig");
    uint64_t writes = store_durable(fixture->store);
    for (uint32_t i = 0; i < 100; i++)
        submit(fixture, 1, 1 + i % 2, "rig");
    assert_int_equal(store_durable(fixture->store), writes);
    assert_int_equal(fixture->book->days->table.unlisted_count, WORK_ADDRESSES_MAX);
    tick(fixture, 1, 1);
    restart(fixture, 0);
    for (uint32_t script = 1; script <= WORK_ADDRESSES_MAX + 100; script++)
        assert_int_equal(in_statement(fixture, script, "rig"), script <= 2 ? 51 : 1);
}

UNIT_TEST(names_without_work_leave_the_table, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (uint32_t i = 0; i < 1000; i++) {
        char name[16];
        snprintf(name, sizeof(name), "%u", i);
        connect_as(fixture, 1, 1 + i / 100, name);
        judge(fixture, 1, STRATUM_MALFORMED, 0);
        miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    }
    assert_int_equal(count_entries(fixture), 0);
    assert_int_equal(map_count(fixture->book->facts), 0);
    assert_int_equal(fixture->book->days->table.unlisted_count, 0);
}

UNIT_TEST(invented_names_fill_neither_the_log_nor_the_next_start, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char name[16] = "proxy";
    connect_as(fixture, 1, 1, name);
    for (int i = 1; i <= 5000; i++) {
        snprintf(name, sizeof(name), "%d", i);
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
        if (i % 1000 == 0)
            tick(fixture, 1, 60);
    }
    restart(fixture, 0);
    assert_in_range(bytes_of(fixture->store, RECORD_WORK_LOG), 1, 20000);
    assert_int_equal(count_entries(fixture), fixture->workers_max);
}

// Each store has work in its days, and more in its log.
UNIT_TEST(changes_of_the_pool_count_each_share_once, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct pool pool = {.chain = chain_params_row(0)};
    struct store *other = store_memory_new();
    for (long change = 1; change <= 5; change++) {
        struct pool_merge merge = {
            .from = fixture->store, .to = other, .from_pool = &pool, .to_pool = &pool};
        mine(fixture, 3);
        miner_book_free(fixture->book, fixture->now);
        uint64_t writes = store_durable(merge.from);
        for (int again = 0; again < 2; again++)
            miners_merge(&merge, &fixture->env, false);
        assert_int_equal(store_durable(merge.from), writes);
        other = merge.from;
        fixture->store = merge.to;
        open_book(fixture);
        assert_int_equal(in_statement(fixture, 1, "rig"), 3 * change);
    }
    store_close(other);
}

// A repair drops the last records, which the day includes already.
UNIT_TEST(damaged_end_of_the_log_costs_no_later_work, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct work_log *log = &fixture->book->days->log;
    connect_as(fixture, 1, 1, "rig");
    for (int i = 0; i < 50; i++) {
        submit(fixture, 1, 1, "rig");
        work_days_save(fixture->book->days);
    }
    tick(fixture, 1, 3600);
    assert_true(work_records_settle(fixture->book->days->records));
    struct work_log end = {.store = fixture->store, .first = log->first + 1};
    assert_true(work_log_remove_before(&end, log->next));
    restart(fixture, 0);
    connect_as(fixture, 1, 1, "rig");
    submit(fixture, 1, 1, "rig");
    restart(fixture, 0);
    assert_shares(fixture, "rig", 51);
}

// All shares are in the log. The kill comes at any write of the next ticks or of the stop.
static void kill_and_start(struct fixture *fixture, struct recorder *recorder)
{
    work_days_save(fixture->book->days);
    size_t first = recorder->count;
    tick(fixture, 3, 1);
    miner_book_free(fixture->book, fixture->now);
    size_t kept = first + draw(fixture, (uint32_t)(recorder->count - first + 1));
    struct recorder before = *recorder;
    struct store *killed = fixture->store;
    fixture->store = store_memory_new();
    recorder_init(recorder, fixture->store);
    for (size_t i = 0; i < kept; i++)
        record_write(fixture->store, copy_of(before.writes[i].entry));
    recorder_clear(&before, killed);
    store_close(killed);
    open_book(fixture);
}

static void disturb(struct fixture *fixture, struct recorder *recorder, uint32_t script)
{
    const struct script payout = maker_script(script);
    struct hanging_store hanging;
    uint32_t event = draw(fixture, 16);
    if (event == 0) {
        kill_and_start(fixture, recorder);
    } else if (event == 1) {
        fixture->now.wall.ms = 1000 * (BEGIN_S + draw(fixture, 4 * WORK_DAY_S));
    } else if (event == 2) {
        miner_book_remove(fixture->book, &payout, nullptr, fixture->now);
    } else if (event == 3) {
        work_days_join_commit(fixture->book->days, fixture->now);
    } else if (event == 4) {
        recorder->pending_bytes = draw(fixture, 3) == 0 ? 100 << 20 : 0;
    } else if (event < 7) {
        hanging_store_delay(&hanging, fixture->store, 1 + draw(fixture, 3));
        tick(fixture, 1, 70);
        hanging_store_respond(&hanging, fixture->store);
    } else if (event < 12) {
        tick(fixture, 1, draw(fixture, 900));
    }
}

static void disturb_merge(struct fixture *fixture, struct recorder *recorder)
{
    struct hanging_store hanging;
    uint32_t event = draw(fixture, 12);
    if (event == 0) {
        kill_and_start(fixture, recorder);
    } else if (event == 1) {
        recorder->pending_bytes = draw(fixture, 3) == 0 ? 100 << 20 : 0;
    } else if (event == 2) {
        pass_s(fixture, draw(fixture, 6 * 3600));
    } else if (event == 3) {
        miner_book_shorten_log(fixture->book);
    } else if (event < 6) {
        hanging_store_delay(&hanging, fixture->store, 1 + draw(fixture, 3));
        tick(fixture, 1, 70);
        hanging_store_respond(&hanging, fixture->store);
    } else if (event < 10) {
        tick(fixture, 1, draw(fixture, 600));
    } else if (event == 10) {
        fixture->now.wall.ms -= 1000 * (int64_t)draw(fixture, 2 * 3600);
    }
}

UNIT_TEST(charts_stay_exact_in_any_order_of_failures, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (int run = 0; run < 3; run++) {
        long sent[3] = {};
        struct recorder recorder;
        recorder_init(&recorder, fixture->store);
        for (uint32_t script = 1; script <= 2; script++)
            connect_as(fixture, script, script, "rig");
        restart(fixture, 0);
        for (int64_t last_day = today(fixture) + 4; today(fixture) < last_day;) {
            uint32_t script = 1 + draw(fixture, 2);
            connect_as(fixture, script, script, "rig");
            submit(fixture, script, script, "rig");
            sent[script]++;
            disturb_merge(fixture, &recorder);
            const struct miner_span week = {MINER_WEEK, fixture->now, nullptr};
            long of_node = 0;
            miner_book_each_stretch(fixture->book, nullptr, &week, add_accepted, &of_node);
            assert_int_equal(of_node, sent[1] + sent[2]);
            assert_int_equal(in_chart(fixture, nullptr, MINER_WEEK), sent[1]);
            assert_int_equal(in_chart(fixture, "rig", MINER_WEEK), sent[1]);
        }
        recorder_clear(&recorder, fixture->store);
        stop_log(fixture);
        fixture->store = store_memory_new();
        open_book(fixture);
    }
}

// More addresses and names than the statistics keep, and a clock that jumps both ways.
UNIT_TEST(statements_stay_exact_in_any_order_of_failures, set_up, tear_down)
{
    enum { SCRIPTS = 6, NAMES = 3 };
    static const char *const names[NAMES] = {"", "rig", "rig2"};
    struct fixture *fixture = *state;
    fixture->workers_max = 7;
    for (int run = 0; run < 10; run++) {
        long sent[SCRIPTS][NAMES] = {};
        struct recorder recorder;
        recorder_init(&recorder, fixture->store);
        fixture->now.wall.ms = 1000 * BEGIN_S;
        for (int step = 0; step < 200; step++) {
            uint32_t script = draw(fixture, SCRIPTS), name = draw(fixture, NAMES);
            uint64_t session = 1 + draw(fixture, 5);
            miner_book_gone(fixture->book, (struct channel_id){session}, fixture->now);
            connect_as(fixture, session, script, names[draw(fixture, NAMES)]);
            submit(fixture, session, script, names[name]);
            sent[script][name]++;
            disturb(fixture, &recorder, script);
        }
        pass_s(fixture, 6 * WORK_DAY_S);
        for (uint32_t i = 0; i < SCRIPTS * NAMES; i++)
            assert_int_equal(in_statement(fixture, i / NAMES, names[i % NAMES]),
                             sent[i / NAMES][i % NAMES]);
        recorder_clear(&recorder, fixture->store);
        stop_log(fixture);
        fixture->store = store_memory_new();
        open_book(fixture);
    }
}

// The last address is moved right behind the key, where only a visit of all addresses finds it.
UNIT_TEST(step_to_the_next_work_of_a_day_visits_only_its_neighbours, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (uint32_t i = 1; i <= 4; i++) {
        connect_as(fixture, i, 2 * i, "a");
        submit(fixture, i, 2 * i, "a");
    }
    struct work_address *last = fixture->book->days->table.sorted[3];
    struct work_key key = {today(fixture), maker_script(2)};
    const struct script neighbour = maker_script(4);
    last->payout = maker_script(3);
    const enum found found = work_days_next(fixture->book->days, &key);
    last->payout = maker_script(8);
    assert_int_equal(found, FOUND_YES);
    assert_true(script_equal(&key.payout, &neighbour));
}
