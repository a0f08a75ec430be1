// A backend with up to three fake daemons on one loop, and a record of its events. Time limits are
// tenths of a second instead of minutes.
#ifndef SHOAL_TESTS_UNIT_NODE_IO_DAEMON_HARNESS_H
#define SHOAL_TESTS_UNIT_NODE_IO_DAEMON_HARNESS_H

#include "node/io/daemon/backend.h"
#include "node/base/collections/map.h"
#include "tests/support/fake_daemon.h"
#include "tests/support/test_log.h"

#define HARNESS_DAEMONS     3
#define HARNESS_REPORTS_MAX 64
#define HARNESS_UNSAFE_MS   300

struct harness {
    struct net_loop *loop;
    struct env env;
    struct log *log;
    struct test_log lines;
    struct fake_daemon *daemons[HARNESS_DAEMONS];
    uint16_t ports[HARNESS_DAEMONS];
    size_t daemons_count;
    struct backend_config config; // changed by a test between harness_init and harness_start
    char urls[HARNESS_DAEMONS][96];
    struct backend *backend;

    size_t templates_count;
    size_t new_blocks_count;
    int64_t template_height; // height of the last template; -1 while work is unsafe
    struct hash256 template_prev;
    size_t template_txs_count;
    struct mono_time template_at;
    size_t unsafe_count;
    char unsafe_reason[512];

    // If set, acts like the node: fetches a new tip's header, then uses a provisional template.
    bool has_tips;
    struct hash256 tip;
    size_t tips_count; // tips reported before their template
    size_t provisional_count;
    size_t provisional_after; // calls of getblocktemplate before the last provisional template

    struct map *headers; // known ones
    struct hash256 headers_last;
    size_t headers_count; // delivered
    size_t headers_calls; // of headers_arrived
    bool headers_broke_order;
    size_t headers_finished_count;
    enum headers_result headers_result;

    struct block_report reports[HARNESS_REPORTS_MAX];
    char reasons[HARNESS_REPORTS_MAX][128];
    size_t reports_count;
};

// Creates fake daemons with the same chain of 10 blocks. The backend is not started yet.
void harness_init(struct harness *harness, size_t daemons_count);
// Sets shorter time-outs and a watchdog of HARNESS_UNSAFE_MS, for tests that wait for them. The
// defaults leave room for a busy machine.
void harness_hurry(struct harness *harness);
void harness_start(struct harness *harness);
void harness_clear(struct harness *harness);
// Frees only the backend, and runs the loop. The test fails if an event still arrives.
void harness_expect_silent_end(struct harness *harness);
// Kills a daemon, or starts it again on its port (with a new chain of the given branch and length).
void harness_kill(struct harness *harness, size_t i);
void harness_revive(struct harness *harness, size_t i, size_t blocks, uint32_t branch);

// Runs the loop until the condition is true; the test fails after some seconds.
void harness_run_until(struct harness *harness, bool (*condition)(struct harness *harness));
void harness_run_for(struct harness *harness, int64_t ms);

size_t harness_active(struct harness *harness); // SIZE_MAX if none
struct daemon_view harness_daemon_view(struct harness *harness, size_t i);
void harness_know_header(struct harness *harness, const struct hash256 *id);
// Creates a block on the tip of the last daemon or of another one. The fake daemons ignore the
// bytes after the header.
struct hash256 harness_make_block(struct harness *harness, uint8_t block[100]);
struct hash256 harness_make_block_on(struct hash256 prev, uint8_t block[100]);
struct hash256 harness_submit(struct harness *harness);
// Like harness_submit, for use right after the only daemon has been killed.
struct hash256 harness_submit_unheard(struct harness *harness);
// Conditions.
bool has_work(struct harness *harness);
bool is_unsafe(struct harness *harness);
bool is_first_active(struct harness *harness);
bool is_second_active(struct harness *harness);
bool has_report(struct harness *harness);
bool has_two_reports(struct harness *harness);

#endif
