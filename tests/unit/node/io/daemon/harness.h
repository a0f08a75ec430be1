// A backend with up to three fake daemons on one loop, and a record of its events. Time limits are
// tenths of a second instead of minutes.
#ifndef SHOAL_TESTS_UNIT_NODE_IO_DAEMON_HARNESS_H
#define SHOAL_TESTS_UNIT_NODE_IO_DAEMON_HARNESS_H

#include "node/io/daemon/backend.h"
#include "node/base/map.h"
#include "tests/support/fake_daemon.h"
#include "tests/support/test_log.h"

#define WORLD_DAEMONS     3
#define WORLD_REPORTS_MAX 64
#define WORLD_UNSAFE_MS   300

struct world {
    struct net_loop *loop;
    struct env env;
    struct log *log;
    struct test_log lines;
    struct fake_daemon *daemons[WORLD_DAEMONS];
    uint16_t ports[WORLD_DAEMONS];
    size_t daemons_count;
    struct backend_config config; // changed by a test between world_init and world_start
    char urls[WORLD_DAEMONS][96];
    struct backend *backend;

    size_t templates_count;
    size_t new_blocks_count;
    int64_t template_height; // of the last one; -1 while work is unsafe
    struct hash256 template_prev;
    struct mono_time template_at;
    size_t unsafe_count;
    char unsafe_reason[512];

    // If has_tips, as the node: fetches the header of a new tip, then uses a provisional template.
    bool has_tips;
    struct hash256 tip;
    size_t tips_count; // reported before their template
    size_t provisional_count;
    size_t provisional_after; // calls of getblocktemplate before the last one

    struct map *headers; // known ones
    struct hash256 headers_last;
    size_t headers_count; // delivered
    size_t headers_calls; // of headers_arrived
    bool headers_broke_order;
    size_t headers_finished_count;
    enum headers_result headers_result;

    struct block_report reports[WORLD_REPORTS_MAX];
    char reasons[WORLD_REPORTS_MAX][128];
    size_t reports_count;
};

// Creates fake daemons with the same chain of 10 blocks. The backend is not started yet.
void world_init(struct world *world, size_t daemons_count);
// Sets shorter time-outs and a watchdog of WORLD_UNSAFE_MS, for tests that wait for them. The
// defaults leave room for a busy machine.
void world_hurry(struct world *world);
void world_start(struct world *world);
void world_clear(struct world *world);
// Kills a daemon, or starts it again on its port (with a new chain of the given branch and length).
void world_kill(struct world *world, size_t i);
void world_revive(struct world *world, size_t i, size_t blocks, uint32_t branch);

// Runs the loop until the condition is true; the test fails after some seconds.
void world_run_until(struct world *world, bool (*condition)(struct world *world));
void world_run_for(struct world *world, int64_t ms);

size_t world_active(struct world *world); // SIZE_MAX if none
struct daemon_view world_daemon_view(struct world *world, size_t i);
void world_know_header(struct world *world, const struct hash256 *id);
// Creates a block on the tip of the last daemon or of another one. The fake daemons ignore the
// bytes after the header.
struct hash256 world_make_block(struct world *world, uint8_t block[100]);
struct hash256 world_make_block_on(struct hash256 prev, uint8_t block[100]);
struct hash256 world_submit(struct world *world);
// The same right after the only daemon has been killed.
struct hash256 world_submit_unheard(struct world *world);
// Conditions.
bool has_work(struct world *world);
bool is_unsafe(struct world *world);
bool is_first_active(struct world *world);
bool is_second_active(struct world *world);
bool has_report(struct world *world);
bool has_two_reports(struct world *world);

#endif
