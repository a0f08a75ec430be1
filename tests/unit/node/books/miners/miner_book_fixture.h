// A book of miners over a store in memory, and a clock that a test moves.
#ifndef SHOAL_TESTS_UNIT_NODE_BOOKS_MINERS_MINER_BOOK_FIXTURE_H
#define SHOAL_TESTS_UNIT_NODE_BOOKS_MINERS_MINER_BOOK_FIXTURE_H

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/books/miners/miner_book.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

#define BEGIN_S INT64_C(1700000400) // a multiple of ten minutes
#define HASHES  4096.0              // of a share of difficulty 1

struct fixture {
    struct maker_random random;
    struct env env;
    struct store *store;
    struct miner_book *book;
    struct now now;
    const struct book_clock *clock; // nullptr: the clock is right
    size_t addresses_max, workers_max;
    bool is_guest;           // applies to the next connections
    bool has_aux_address;    // likewise
    uint8_t foreign_percent; // applies to the next shares
    const char *workers[16]; // by session
};

static inline void open_book(struct fixture *fixture)
{
    struct miner_book_options options = {
        .env = &fixture->env,
        .store = fixture->store,
        .clock = fixture->clock,
        .hashes_per_difficulty = HASHES,
        .addresses_max = fixture->addresses_max,
        .workers_max = fixture->workers_max,
        .loads_mined_scripts = true,
    };
    fixture->book = miner_book_new(&options, fixture->now);
    assert_non_null(fixture->book);
}

static inline int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    maker_env_init(&fixture->env, &fixture->random, 3);
    fixture->store = store_memory_new();
    fixture->now = (struct now){{5000}, {BEGIN_S * 1000}};
    fixture->addresses_max = 4;
    fixture->workers_max = 100;
    open_book(fixture);
    *state = fixture;
    return 0;
}

static inline int tear_down(void **state)
{
    struct fixture *fixture = *state;
    miner_book_free(fixture->book, fixture->now);
    store_close(fixture->store);
    maker_env_clear(&fixture->env);
    free(fixture);
    return 0;
}

static inline void pass_ms(struct fixture *fixture, int64_t ms)
{
    fixture->now.mono.ms += ms;
    fixture->now.wall.ms += ms;
}

static inline void pass_s(struct fixture *fixture, int64_t seconds)
{
    pass_ms(fixture, seconds * 1000);
}

// Simulates a restart, after which the monotonic clock has a different origin.
static inline void restart(struct fixture *fixture, int64_t down_s)
{
    miner_book_free(fixture->book, fixture->now);
    fixture->now.wall.ms += down_s * 1000;
    fixture->now.mono.ms = 77;
    open_book(fixture);
}

// address: with port; nullptr for none.
static inline void connect_from(struct fixture *fixture, uint64_t session, uint32_t script,
                                const char *worker, const char *address)
{
    struct script payout = maker_script(script);
    struct stratum_session_view view = {.channel = {session},
                                        .address = address,
                                        .is_guest = fixture->is_guest,
                                        .worker = worker,
                                        .kind = "bitaxe",
                                        .team = "",
                                        .aux_payout = fixture->has_aux_address ? &payout : nullptr,
                                        .payout = &payout};
    miner_book_connected(fixture->book, &view, fixture->now);
    if (session < 16)
        fixture->workers[session] = worker;
}

static inline void connect_as(struct fixture *fixture, uint64_t session, uint32_t script,
                              const char *worker)
{
    connect_from(fixture, session, script, worker, nullptr);
}

static inline void judge(struct fixture *fixture, uint64_t session, enum stratum_verdict verdict,
                         double hash_difficulty)
{
    struct stratum_checked_share checked = {
        .channel = {session},
        .worker =
            session < 16 && fixture->workers[session] != nullptr ? fixture->workers[session] : "",
        .verdict = verdict,
        .difficulty = 2,
        .foreign_percent = fixture->foreign_percent,
        .hash_difficulty = hash_difficulty,
    };
    miner_book_checked(fixture->book, &checked, fixture->now);
}

static inline struct miner_view get_miner(struct fixture *fixture, uint32_t script)
{
    struct miner_view view;
    struct script payout = maker_script(script);
    assert_true(miner_book_find(fixture->book, &payout, fixture->now, &view));
    return view;
}

static inline bool has_miner(struct fixture *fixture, uint32_t script)
{
    struct miner_view view;
    struct script payout = maker_script(script);
    return miner_book_find(fixture->book, &payout, fixture->now, &view);
}

static inline bool find_worker(struct fixture *fixture, uint32_t script, const char *name,
                               struct worker_view *view)
{
    struct script payout = maker_script(script);
    return miner_book_find_worker(fixture->book, &payout, name, fixture->now, view);
}

static inline void assert_near(double value, double wanted)
{
    if (fabs(value - wanted) > 1e-6 * (1 + fabs(wanted)))
        fail_msg("%.12g is not %.12g", value, wanted);
}

#endif
