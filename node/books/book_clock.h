// The clock for the books and notifications. Both delete and overwrite records by age, so they
// follow the machine's clock only as far as the blocks of the node's coin daemon confirm it.
//
// After a start the clock is unconfirmed. The time is then the machine's, and records must not age
// by it. A block within two hours of the clock confirms it. From then on the time runs with the
// monotonic clock, and follows a jump of the machine's clock only if a new block is nearer to the
// new time than to the old one. If new blocks keep arriving more than two hours old, the machine's
// clock has been ahead since the start, and the time begins at that of a block instead.
//
// Shares, links and peers use the machine's clock (node/mining/clock.h). No I/O.
#ifndef SHOAL_NODE_BOOKS_BOOK_CLOCK_H
#define SHOAL_NODE_BOOKS_BOOK_CLOCK_H

#include "node/base/time.h"

// Starts zeroed. The read-only functions accept nullptr, which stands for a correct clock.
struct book_clock {
    bool is_confirmed;
    int64_t offset_ms;         // wall time minus monotonic time, once it is confirmed
    struct wall_time block_at; // time of the newest block; 0: none was seen
};

// Call it at each turn of the loop. block_s: Unix time of the daemon's newest block; 0: unknown.
void book_clock_follow(struct book_clock *clock, int64_t block_s, struct now now);
// Call it while new blocks steadily look old. age_s: the age of the last one at its arrival, by the
// machine's clock.
void book_clock_see_old_blocks(struct book_clock *clock, int64_t age_s, struct now now);

// Converts a reading of the machine's clocks to this clock's time.
struct now book_clock_now(const struct book_clock *clock, struct now now);
bool book_clock_is_confirmed(const struct book_clock *clock);
// The time by which records age: book_clock_now, but only as far as blocks have confirmed it. 0
// until a block was seen.
struct wall_time book_clock_reached(const struct book_clock *clock, struct now now);

#endif
