// Reads the chain of one coin's daemons for the ledger. It passes on their tip, sends the ledger's
// questions to the daemon in use, and fetches blocks from any daemon that has them. blocks.c owns
// it.
//
// One request runs at a time, and the ledger's questions come first. Reading a block takes two
// requests: the id at its height, then its bytes.
//
//   time-out, failure  The request ends without an answer, and the ledger gets no result. The next
//                      one follows after a second, or when a daemon works again.
//   refused block      A daemon that refuses the block, or gives no usable answer five times, is
//                      replaced by the next one. After the last, the ledger leaves the block
//                      unread. Such blocks are requested again after a minute, a time that doubles
//                      up to six hours, and whenever a daemon begins to work.
//   silent store       No block is requested; the questions go on.
#ifndef SHOAL_NODE_MINING_DAEMONS_CHAIN_READER_H
#define SHOAL_NODE_MINING_DAEMONS_CHAIN_READER_H

#include "node/books/books.h"
#include "node/mining/core.h"

struct node_daemons;

// Why the ledger wants a block, the most urgent reason first.
enum block_need { NEED_SCAN, NEED_UNREAD, NEED_TXID };

struct chain_reader {
    // Borrowed
    const struct node_core *core;
    const struct books *books;
    const struct node_daemons *daemons; // of the same coin
    enum coin coin;
    ledger_checked *checked;
    void *context;
    // State
    struct net_timer *timer;
    struct chain_query_tip tip;
    struct mono_time tip_at;       // when it was first seen
    struct mono_time behind_since; // when the ledger's scan fell behind; 0: it is not behind
    struct mono_time ask_at;       // the earliest time of the next request
    size_t unanswered;             // questions of the last request
    // The next block to read
    enum block_need need;
    int64_t wanted_height; // 0: none
    struct hash256 wanted; // zero until the daemon has named it
    size_t daemon;         // the daemon that is asked for it
    unsigned refusers;     // a bit for each daemon that has not supplied it
    unsigned tries;        // at that daemon
    struct mono_time requested_at, read_at;
    // Old blocks
    size_t old_daemon;        // supplied the last old block, so it is asked first
    struct mono_time seek_at; // the earliest time of the next step for transaction ids
    uint64_t arrivals;        // chain_query_arrivals at the last check
    bool has_refused;         // a block was refused since the last retry
    int64_t retry_ms;
    struct mono_time retry_at;
};

void chain_reader_open(struct chain_reader *reader);
void chain_reader_close(struct chain_reader *reader);
// Call when other daemons have taken over. It needs the ledger.
void chain_reader_restart(struct chain_reader *reader);
// The name of the coin's chain, for the log.
const char *chain_reader_name(const struct chain_reader *reader);
// Call at the end of each turn of the loop.
void chain_reader_turn_ended(struct chain_reader *reader, struct now now);
// An event of the daemons; the context is the struct chain_reader.
void chain_reader_answered(void *context, const struct chain_query_question *question,
                           const struct hash256 *id);

#endif
