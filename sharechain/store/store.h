// The node's database: ordered tables of key -> value, in memory (tests, simulator) or in LMDB. All
// functions belong to the event loop's thread.
//
// A put is readable at once. A writer thread commits all puts gathered so far in one synced
// transaction: after 30 s, when 2 MB wait, or on store_flush. A put is on disk when store_durable
// reaches its sequence number. The node holds its answer to a miner's credited share until then,
// for one second at most, because such a commit takes from under a millisecond to a second.
//
// After kill -9 the disk contains a prefix of the puts: a batch is complete or absent, and no put
// exists without all earlier ones. If the disk is full or fails, the batch stays in memory and is
// retried every second; store_health reports it.
//
// While the node starts, reads wait for the disk. Afterwards (store_end_start) none does, because
// a disk or network mount may hang: what neither the latest puts nor the kernel's cache contain is
// FOUND_LATER. A reader thread fetches it and wakes the event loop, and the same read then gets
// further.
//
// Records have checksums. A damaged record is absent. The store removes it, or moves all intact
// records to a new file, and reports that once (store_next_notice). Until then, reads of damaged
// pages fail.
//
// Shares are keyed by ascending record numbers, so that a commit appends to the file. With hashes
// as keys, almost every share would rewrite a page of its own.
#ifndef SHOAL_SHARECHAIN_STORE_STORE_H
#define SHOAL_SHARECHAIN_STORE_STORE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/error.h"
#include "node/base/found.h"

enum store_table {
    STORE_META,    // small named values; blocks of the pool (ledger_store.c) and their payments by
                   // address (payments.h); "work_day" || ...: work per worker and day (work_days)
    STORE_HEADERS, // be32 height || header id -> header
    STORE_SHARES,  // be64 record number -> pow hash || share: valid shares, in the order in which
                   // they became valid
    STORE_BODIES,  // be64 record number of its share -> body of a valid link
    STORE_BLOCKS,  // be64 number -> record of a found block and its state; number || 0 -> the block
                   // itself, until daemons have answered
    STORE_WORKERS, // 0 || script -> a payout address; 1 || ... -> the history of a worker; 2 || ...
                   // -> its figures (miner_book)
    STORE_SKELETONS, // be64 record number of its share -> skeleton of a valid link
    STORE_OLD_LINKS, // skeletons below the root: be32 serial || be32 height -> skeleton, and id ->
                     // be32 height
    STORE_TABLES_COUNT
};

enum store_health {
    STORE_HEALTHY,
    STORE_DISK_FULL, // out of space: puts stay in memory and are retried
    STORE_DISK_ERROR // the same for another reason: see store_health_text
};

enum store_reading {
    STORE_IDLE,    // no read waits for the disk
    STORE_WAITING, // a late read has no answer yet
    STORE_SILENT   // the disk has not answered for STORE_SILENT_MS, or has failed a read since then
};
#define STORE_SILENT_MS 5000

// One commit: its duration and the size of its puts.
struct store_commit {
    uint64_t duration_us;
    uint64_t bytes;
};

enum store_notice_kind {
    STORE_REPAIRED,  // the file was damaged and is intact again
    STORE_MIGRATED,  // all records of an older schema have checksums now
    STORE_COMPACTED, // free space was returned to the file system
    STORE_NOTICE_KINDS
};

struct store_notice {
    enum store_notice_kind kind;
    uint64_t file_bytes; // afterwards
    char lost[288];      // by a repair, such as "shares: 3, found blocks: 1"
    bool may_lack_own;   // the loss includes tables that no peer can supply
};

// Key and value are borrowed for the call. Return false to stop the walk.
typedef bool store_visitor(void *context, const void *key, size_t key_size, const void *value,
                           size_t value_size);

struct store;
struct store_entry;

// The part of a table to visit, and the visitor.
struct store_range {
    enum store_table table;
    const void *from;
    size_t from_size;   // 0: from the first entry on
    size_t prefix_size; // only keys that begin with this many bytes of `from`
    size_t count_max;   // 0: no limit
    store_visitor *visitor;
    void *context;
};

// Implementation behind struct store. The public functions below describe each entry.
struct store_kind {
    uint64_t (*add)(struct store *store, struct store_entry *entry); // takes ownership
    enum found (*get)(struct store *store, enum store_table table, const void *key, size_t key_size,
                      struct buffer *out);
    // FOUND_LATER or FOUND_YES. It may go on beyond prefix and count until the visitor stops it.
    enum found (*each)(struct store *store, const struct store_range *range);
    uint64_t (*durable)(const struct store *store);
    bool (*close)(struct store *store, struct error *error);
    // NULL for a store without a disk.
    void (*end_start)(struct store *store);
    enum store_reading (*reading)(const struct store *store);
    enum store_health (*health)(const struct store *store);
    void (*describe_health)(const struct store *store, struct error *error);
    uint64_t (*pending_bytes)(const struct store *store);
    bool (*is_nearly_full)(const struct store *store);
    bool (*next_commit)(struct store *store, struct store_commit *commit);
    bool (*next_notice)(struct store *store, struct store_notice *notice);
    uint64_t (*flush)(struct store *store);
    bool (*settle)(struct store *store, unsigned timeout_ms);
    struct store_copy *(*copy)(struct store *store); // see copy.h
    bool (*hold)(struct store *store, bool is_held);
    bool (*reread)(struct store *store);
};

struct store {
    const struct store_kind *kind;
    bool is_held;     // see store_hold
    bool has_started; // see store_end_start
};

// One put or removal that an implementation keeps in memory, with its key and value in the same
// allocation.
struct store_entry {
    struct store_entry *next; // next entry to write
    uint64_t sequence;
    enum store_table table;
    bool is_removal;
    size_t key_size;
    size_t value_size;
    uint8_t bytes[]; // key, then value
};

// Creates a put with copies of key and value; sequence is 0. Free it with free().
struct store_entry *store_entry_new(enum store_table table, const void *key, size_t key_size,
                                    const void *value, size_t value_size);

const uint8_t *store_entry_value(const struct store_entry *entry);
// The entry's part of store_pending_bytes.
uint64_t store_entry_size(const struct store_entry *entry);

#define STORE_KEY_SIZE_MAX 200

// Version of the layout of tables and values. STORE_META contains it as a u32 under this key. It
// can be read, not put. The first commit raises an older one.
#define STORE_SCHEMA     2
#define STORE_SCHEMA_KEY "schema"
bool store_is_schema_record(enum store_table table, const void *key, size_t key_size);

// The next four functions are for this folder and for tests. Other code uses record.h.
//
// Returns the put's sequence number, which is above 0. Keys have 1 to STORE_KEY_SIZE_MAX bytes. An
// existing value is replaced.
uint64_t store_put(struct store *store, enum store_table table, const void *key, size_t key_size,
                   const void *value, size_t value_size);
uint64_t store_remove(struct store *store, enum store_table table, const void *key,
                      size_t key_size);
// Appends the value to out. Reads include the puts that are not on disk yet.
MUST_USE enum found store_get(struct store *store, enum store_table table, const void *key,
                              size_t key_size, struct buffer *out);
// Visits the entries of the range in key order. The visitor may read, but must not put, remove or
// settle. FOUND_NO: there was none. After FOUND_LATER the visitor may have seen the first ones.
MUST_USE enum found store_each(struct store *store, const struct store_range *range);

enum store_reading store_reading(const struct store *store);
// True if waiting for late reads is of no use at present.
bool store_is_silent(const struct store *store);
// Ends the start: from now on no read waits for the disk. A late result is kept for the next
// attempt, for a minute and up to 32 MB.
void store_end_start(struct store *store);
// Begins to commit all puts so far, and does not wait. For data that no peer can supply again.
// Returns the sequence number of the newest put (memory store: 0).
uint64_t store_flush(struct store *store);
// All puts up to this sequence number are on disk (memory store: are done).
uint64_t store_durable(const struct store *store);
// True if waiting for this put is of use: it is not on disk yet, and the store is not held.
bool store_will_commit(const struct store *store, uint64_t sequence);
enum store_health store_health(const struct store *store);
// A message for the operator: the problem and what to do. Empty when healthy.
void store_health_text(const struct store *store, struct error *error);
// Bytes put but not yet on disk.
uint64_t store_pending_bytes(const struct store *store);
// True if the last commit left less than STORE_ROOM_MIN for further puts, on the disk and in free
// pages of the file. Removals need room too, and wait behind earlier puts: they free nothing once
// the disk is full.
#define STORE_ROOM_MIN (64u << 20)
bool store_is_nearly_full(const struct store *store);
// Returns each finished commit once, oldest first; false if there is none. At most
// STORE_COMMITS_KEPT are kept. The memory store has none.
#define STORE_COMMITS_KEPT 64
bool store_next_commit(struct store *store, struct store_commit *commit);
// Returns the latest notice of each kind once; false if there is none.
bool store_next_notice(struct store *store, struct store_notice *notice);
// Waits until all puts are on disk, at most timeout_ms. For a clean stop. Returns false on
// time-out.
bool store_settle(struct store *store, unsigned timeout_ms);
// While held, puts stay in memory and the file does not change, so that another process can read it
// (store_lmdb_options.lock). Returns false while a commit is in progress: try again, or wait for it
// with store_settle. Closing a held store discards these puts.
bool store_hold(struct store *store, bool is_held);
// Settles for up to 5 s and frees the store. Returns false if a put is not on disk. If the disk
// does not respond, the threads and their memory stay until the process ends. Accepts NULL.
bool store_close(struct store *store);
// The same, with the text of store_health_text at the end.
bool store_close_with_reason(struct store *store, struct error *error);

struct store *store_memory_new(void);

struct store_lmdb_options {
    const char *path;        // directory; created with mode 0700 if missing
    uint64_t map_size_first; // bytes; doubles when full. 0: 64 MiB
    // Called by the store's threads after each commit, notice and change of health, and when late
    // reads have arrived or failed. It must only wake the event loop.
    void (*wake)(void *context);
    void *context;
    unsigned delay_ms;  // for which a put waits for others without store_flush. 0: 30 s
    unsigned retry_ms;  // between attempts to write to a full or failing disk. 0: one second
    unsigned silent_ms; // 0: STORE_SILENT_MS
    // The lock of a store that another process has opened (store_lmdb_lock); 0: none. The store is
    // then held until store_hold(store, false), and the other process must not write any more.
    int lock;
};
// As `lock`, for a store that no program writes, such as that of a backup. The store stays held,
// and its directory unchanged.
#define STORE_READ_ONLY (-1)

// Returns NULL with an error message if access is denied, another program uses the store, a newer
// version created it, or its damage cannot be repaired.
struct store *store_lmdb_open(const struct store_lmdb_options *options, struct error *error);
// The descriptor of the lock against other programs, to pass it to the process that continues.
int store_lmdb_lock(const struct store *store);
// For a store opened with a lock: reads what the other process has written since. Returns false if
// the disk cannot be read.
bool store_reread(struct store *store);

#endif
