// Metrics of the running node as text for Prometheus. Most values are counters of the engines, read
// at each scrape. The hooks below measure times between stages; they are cheap and allocate
// nothing.
//
// Labels are fixed words, never an address, user or peer, so the number of series is bounded.
// Series of workers are a text of their own, which the scraper chooses. docs/monitoring/README.md
// lists all metrics; a test compares it. Created by node.c; all functions run on the loop's thread.
#ifndef SHOAL_NODE_API_METRICS_METER_H
#define SHOAL_NODE_API_METRICS_METER_H

#include <stdbool.h>
#include <stdint.h>
#include "node/io/daemon/backend.h"
#include "node/base/bytes.h"

struct meter;
struct found_block;
struct log_output;
struct report_sources;

#define METER_CONTENT_TYPE "text/plain; version=0.0.4; charset=utf-8"
#define METER_SIZE_MAX     (256u << 10)
// All workers that the book of miners can hold, with the longest names.
#define METER_WORKERS_SIZE_MAX (32u << 20)

// clock: net_clock_ns, except in tests.
typedef uint64_t meter_clock(void);
struct meter *meter_new(const struct report_sources *sources, const struct log_output *log_output,
                        meter_clock *clock);
void meter_free(struct meter *meter);
// Appends the text (METER_CONTENT_TYPE, less than METER_SIZE_MAX). Needs all sources.
void meter_write(const struct meter *meter, struct buffer *out);
// Appends the series of each worker, labelled with its address and name (less than
// METER_WORKERS_SIZE_MAX).
void meter_write_workers(const struct report_sources *sources, struct buffer *out);

// Hooks. They accept NULL, for nodes without a meter in tests.

// Call before reading bytes of a miner: the time when its submits were received.
void meter_received(struct meter *meter);
// The Stratum engine's events of the same names.
uint64_t meter_submit_arrived(const struct meter *meter);
void meter_submit_answered(struct meter *meter, uint64_t mark);
// Bytes were written to a miner's socket: all answers and jobs created since the last write.
void meter_sent(struct meter *meter);

// A new block, reported by the daemon alone or by its template, starts the measurement; call the
// last two functions before and after stratum_set_work.
void meter_tip_seen(struct meter *meter);
void meter_template_seen(struct meter *meter, bool is_new_block);
void meter_work_made(struct meter *meter, bool is_new_block);
void meter_work_sent(struct meter *meter);

// Measures how long an own share takes to the peers. Each open stream has a word `owed`, one bit
// for each share since its last write, 0 at first. Call the first function before relaying a share,
// with the words of all open streams; the others after a write to a stream, and at its end.
void meter_share_relayed(struct meter *meter, uint32_t *const owed[], size_t count);
void meter_stream_written(struct meter *meter, uint32_t *owed);
void meter_stream_gone(struct meter *meter, uint32_t *owed);

// A daemon answered about a block. Call it before recording the answer in the block.
void meter_block_checked(struct meter *meter, const struct found_block *block,
                         enum block_fate fate);
// The best link changed. depth: links removed from the best chain.
void meter_tip_changed(struct meter *meter, uint32_t depth);
// The store's writer finished a write.
void meter_store_woken(struct meter *meter);
// Call at the end of each turn of the loop.
void meter_turn_ended(struct meter *meter);

#endif
