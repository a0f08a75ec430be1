// Any bytes as a record of the log of work, of a day and of a worker's charts, which a backup
// brings from another machine. The book opens, shows its charts, and merges the log.
#include <assert.h>
#include <string.h>
#include "node/books/miners/miner_book.h"
#include "node/books/miners/work_chart.h"
#include "tests/support/store_memory.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fill(void *, void *out, size_t size)
{
    memset(out, 1, size);
}

static void check_stretch(void *, const struct miner_stretch *stretch)
{
    assert(stretch->hashes >= 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    // The script "a" and the name "b", on day 256.
    static const uint8_t chart_key[] = {0, 0, 4, 0, 1, 'a', 'b'}, day_key[] = {0, 0, 1, 0, 'a'};
    static const uint8_t log_key[8] = {64};
    const struct script payout = {.size = 1, .bytes = "a"};
    const struct bytes_view value = {data, size};
    const struct env env = {fill, nullptr, nullptr};
    struct store *store = store_memory_new();
    const struct miner_book_options options = {&env, store, nullptr, 1, 4, 4, true};
    const struct stratum_session_view session = {
        .channel = {1}, .worker = "b", .kind = "", .team = "", .payout = &payout};
    struct now now = {.wall = {INT64_C(256000) * WORK_DAY_S}};
    struct miner_book *book = miner_book_new(&options, now);
    miner_book_connected(book, &session, now);
    miner_book_free(book, now);
    record_put(store, RECORD_WORK_LOG, (struct bytes_view){log_key, sizeof(log_key)}, value);
    record_put(store, RECORD_WORK_DAY, (struct bytes_view){day_key, sizeof(day_key)}, value);
    record_put(store, RECORD_WORKER_CHART, (struct bytes_view){chart_key, sizeof(chart_key)},
               value);
    record_put(store, RECORD_WORKER_HISTORY, (struct bytes_view){chart_key + 4, 3}, value);
    book = miner_book_new(&options, now);
    for (int i = 0; i < 24; i++) {
        now.mono.ms += 1000;
        now.wall.ms += i % 8 == 1 ? 2000 * WORK_DAY_S : 0;
        miner_book_tick(book, now);
    }
    miner_book_each_stretch(book, &payout, &(struct miner_span){MINER_WEEK, now, "b"},
                            check_stretch, nullptr);
    miner_book_free(book, now);
    store_close(store);
    return 0;
}
