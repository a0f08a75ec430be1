// The node's database: ordered tables of key -> value, in LMDB (lmdb.c, which also describes the
// threads and files). All functions belong to the event loop's thread. Other code reads and writes
// through record.h.
//
// A write. A put or removal never fails or waits, and reads see it at once. Its states:
//
//   waiting -> being committed   after 30 s, when 2 MB wait, or on store_flush
//   being committed -> durable   the transaction is synced; store_durable reaches its number
//   being committed -> waiting   the commit has failed; it is repeated every second, without end
//
// A read gives FOUND_YES, FOUND_NO or FOUND_LATER. Later means unknown, never absent. While the
// node starts, a read waits for the disk, and Later means that the disk has failed. After
// store_end_start no read waits. A record that is neither among the latest puts nor in the kernel's
// cache is then *late*: a thread fetches it and wakes the event loop, and the caller reads again.
//
// A put or a read is abandoned only when the node stops; other time limits change only what the
// store reports. Puts stay in memory until they are durable, without a limit. At 256 MB the node
// stops miners' work.
//
//   slow disk     Puts gather in memory and share larger commits. Reads are late for longer. A
//                 miner's answer waits for the commit of its share for one second at most. Catching
//                 up with peers pauses while more than 8 MB wait.
//   hanging disk  store_health is STORE_DISK_ERROR while a commit has taken over two minutes.
//                 store_reading is STORE_SILENT while a read has received nothing for 5 s. Both end
//                 by themselves when the disk responds, and the commit and the read then finish.
//   full or       store_health is STORE_DISK_FULL or STORE_DISK_ERROR until a commit succeeds. A
//   failing disk  read that fails is Later, and makes the store silent for 5 s.
//   damaged file  A record with a wrong checksum is absent, and the store removes it. A read of a
//                 damaged page fails, until the store has moved all intact records to a new file.
//                 store_next_notice reports the loss once. Only peers or a backup can restore it.
//   bad sector    A page that the disk fails to read twice is damaged, while the disk reads the
//                 start of the file. With too many of them, the disk is failing, and commits stop.
//   crash         The file has all puts up to some number, at least store_durable, and none after
//                 it.
//   stop          It waits 5 s for the disk, then up to 30 s for a commit that is under way (0.5 s
//                 if it has taken 4 s). Puts that are not durable by then are lost, as in a crash.
//
// Puts reach the disk in their order, but a commit may end between any two of them. A caller that
// changes several records therefore orders them so that a start can continue from each step.
//
// The store has no concept of chains, and never rolls back. After a reorganisation, the shares and
// links of the abandoned branch stay until pruning removes them (sharechain/history/prune.c); a
// chain that is replaced whole is removed sooner (sharechain/history/tidy.c). Coin headers stay
// permanently. An owner whose records are no longer true changes them by ordinary puts and
// removals: the ledger removes the payments of an orphaned block, and puts them if it returns.
//
// Hand-over in a live upgrade. Two processes have the file open, and at most one of them writes:
//
//   1. The old process flushes and holds its store (store_hold), and passes on the lock.
//   2. The new process opens the store with that lock, which leaves it held, and loads it.
//   3. The old process releases its store and works on. At the switch it settles and holds again.
//   4. The new process reads what was added (store_reread), and releases its store.
//
// If the new process fails before that, it has written nothing, and the old one releases its store.
// The same holds if the old store does not settle in time: its puts keep waiting, and none is lost.
#ifndef SHOAL_SHARECHAIN_STORE_STORE_H
#define SHOAL_SHARECHAIN_STORE_STORE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/error.h"
#include "node/base/found.h"

// record.c lists the kinds of records in each table. Shares are keyed by ascending record numbers,
// so that a commit appends to the file. With hashes as keys, almost every share would rewrite a
// page of its own.
enum store_table {
    STORE_META,      // all kinds without a table of their own, each under a prefix
    STORE_HEADERS,   // coin headers
    STORE_SHARES,    // valid shares, in the order in which they became valid
    STORE_BODIES,    // bodies of valid links
    STORE_BLOCKS,    // blocks that this node has found
    STORE_WORKERS,   // payout addresses, and the histories and figures of workers
    STORE_SKELETONS, // skeletons of valid links
    STORE_OLD_LINKS, // skeletons below the root
    STORE_TABLES_COUNT
};

enum store_health {
    STORE_HEALTHY,
    STORE_DISK_FULL, // out of space: puts stay in memory and are retried
    STORE_DISK_ERROR // writes fail for another reason, or hang: see store_health_text
};
// A commit syncs up to three times, and an SD card that a full node keeps busy needs 30 s for each.
#define STORE_HANG_MS 120000

enum store_reading {
    STORE_IDLE,    // no read waits for the disk
    STORE_WAITING, // a late read has no answer yet
    STORE_SILENT   // within the last STORE_SILENT_MS, the disk has not answered or has failed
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

#define STORE_LOST_SIZE 288
#define STORE_KEPT_SIZE 32

struct store_notice {
    enum store_notice_kind kind;
    uint64_t file_bytes;        // the size of the file afterwards
    char lost[STORE_LOST_SIZE]; // what a repair has lost, such as "shares: 3, found blocks: 1"
    uint8_t lost_tables;        // bit set (1 << table) of tables that may have lost records
    char kept[STORE_KEPT_SIZE]; // the old file's name in the store's directory; empty: not kept
};

// The bits of lost_tables for the tables that no peer can supply.
#define STORE_OWN_TABLES (1u << STORE_META | 1u << STORE_BLOCKS | 1u << STORE_WORKERS)

// A repair that leaves out unreadable pages keeps the old file under this name, because the error
// may pass. Only the operator removes that file. Further repairs append ".2", ".3" and so on.
#define STORE_KEPT_NAME "store.unreadable"
// The old file's name during such a repair. After a crash, it can be the store's only file.
#define STORE_OLD_NAME "store.old"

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
    // Returns FOUND_LATER or FOUND_YES. It may ignore prefix_size and count_max, because store_each
    // enforces them.
    enum found (*each)(struct store *store, const struct store_range *range);
    uint64_t (*durable)(const struct store *store);
    bool (*close)(struct store *store, struct error *error);
    // A store without a disk leaves the remaining functions nullptr.
    void (*end_start)(struct store *store);
    enum store_reading (*reading)(const struct store *store);
    enum store_health (*health)(const struct store *store);
    void (*describe_health)(const struct store *store, struct error *error);
    uint64_t (*pending_bytes)(const struct store *store);
    bool (*is_nearly_full)(const struct store *store);
    bool (*next_commit)(struct store *store, struct store_commit *commit);
    bool (*has_damage)(struct store *store);
    bool (*next_notice)(struct store *store, struct store_notice *notice);
    uint64_t (*flush)(struct store *store);
    bool (*settle)(struct store *store, unsigned timeout_ms);
    struct store_copy *(*copy)(struct store *store); // see copy.h
    bool (*hold)(struct store *store, bool is_held);
    bool (*reread)(struct store *store);
};

struct store {
    const struct store_kind *kind;
    uint64_t changes_count;         // puts and removals so far
    uint64_t payment_changes_count; // of these, for the records of books/payments/payments.h
    bool is_held;                   // see store_hold
    bool has_started;               // see store_end_start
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
// can be read, not put. The first commit of puts raises an older one. A repair keeps it, so that
// the release of that schema can still use the file; only schema 1 becomes 2, with its checksums.
// If this record itself is lost, the schema is unknown, and a repair writes STORE_SCHEMA.
#define STORE_SCHEMA     9
#define STORE_SCHEMA_KEY "schema"
bool store_is_schema_record(enum store_table table, const void *key, size_t key_size);
// The schema of the last commit; STORE_SCHEMA if it cannot be read.
uint32_t store_read_schema(struct store *store);

// Each repair writes an empty record to STORE_META, at the latest when it removes the damage. So
// does each copy that lacks damaged records or pages. The key is this text and one byte, with the
// bit 1 << table for each table that may have lost records. The node removes the record after it
// has acted on the loss, so neither a crash nor a repair by another program hides a loss.
//
// Such a *mark* is not an ordinary put: a recent removal of the same key hides it from reads until
// the next start. A running node therefore acts on store_next_notice.
#define STORE_DAMAGE_KEY "damage"
static_assert(STORE_TABLES_COUNT <= 8, "a mark has one byte for the tables");

// The next four functions are for this folder and for tests. Other code uses record.h.
//
// Returns the put's sequence number, which is above 0. Keys have 1 to STORE_KEY_SIZE_MAX bytes. An
// existing value is replaced.
uint64_t store_put(struct store *store, enum store_table table, const void *key, size_t key_size,
                   const void *value, size_t value_size);
uint64_t store_remove(struct store *store, enum store_table table, const void *key,
                      size_t key_size);
// Appends the value to out. Reads include the puts that are not on disk yet.
enum found store_get(struct store *store, enum store_table table, const void *key, size_t key_size,
                     struct buffer *out);
// Visits the entries of the range in key order. The visitor may read, but must not put, remove or
// settle. FOUND_NO: there was none. After FOUND_LATER the visitor may have seen the first ones.
enum found store_each(struct store *store, const struct store_range *range);

enum store_reading store_reading(const struct store *store);
// True if the disk does not answer reads at present, so callers should not wait for them.
bool store_is_silent(const struct store *store);
// Ends the start: from now on no read waits for the disk. The result of a late read is kept for the
// next attempt, for a minute and up to 32 MB.
void store_end_start(struct store *store);
// Begins to commit all puts so far, and does not wait. Call it after data that no peer can supply
// again. Returns the sequence number of the newest put (memory store: 0).
uint64_t store_flush(struct store *store);
// All puts up to this sequence number are on disk (memory store: are done).
uint64_t store_durable(const struct store *store);
// True if this put is worth waiting for: it is not on disk yet, and the store is not held.
bool store_will_commit(const struct store *store, uint64_t sequence);
enum store_health store_health(const struct store *store);
// Sets a message for the operator: the problem and what to do. Clears it when healthy.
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
// True from the read that meets damage until store_next_notice has reported its repair, or a check
// has found the file intact. Reads may lack records meanwhile.
bool store_has_damage(struct store *store);
// Returns the latest notice of each kind once; false if there is none.
bool store_next_notice(struct store *store, struct store_notice *notice);
// Waits until all puts are on disk, for a stop or a hand-over. Returns false after timeout_ms; the
// puts then keep waiting. A held store waits only for the commit in progress, and returns true.
bool store_settle(struct store *store, unsigned timeout_ms);
// Like store_settle, but returns false as soon as the disk is full, without waiting for retries.
bool store_settle_unless_full(struct store *store, unsigned timeout_ms);
// While held, puts stay in memory and the file does not change, so that another process can read it
// (store_lmdb_options.lock). Returns false while a commit is in progress: try again, or wait for it
// with store_settle. Closing a held store discards these puts.
bool store_hold(struct store *store, bool is_held);
// Settles for up to 5 s and frees the store. Returns false if a put is not on disk. If the disk
// does not respond, the threads and their memory stay until the process ends. Accepts nullptr.
bool store_close(struct store *store);
// Like store_close, and sets *error to the final store_health_text.
bool store_close_with_reason(struct store *store, struct error *error);

struct store_lmdb_options {
    const char *path;        // directory; created with mode 0700 if missing
    uint64_t map_size_first; // bytes; doubles when full. 0: 64 MiB
    // Called by the store's threads after each commit, notice and change of health, and when late
    // reads have arrived or failed. It must only wake the event loop.
    void (*wake)(void *context);
    void *context;
    unsigned delay_ms;  // the longest wait of a put without store_flush. 0: 30 s
    unsigned retry_ms;  // between attempts to write to a full or failing disk. 0: one second
    unsigned silent_ms; // 0: STORE_SILENT_MS
    uint32_t schema;    // schema to write, for the copy of an older store. 0: STORE_SCHEMA
    // The lock of a store that another process has opened (store_lmdb_lock); 0: none. The store is
    // then held until store_hold(store, false), and the other process must not write any more.
    int lock;
};
// A value of `lock` for a store that no program writes, such as that of a backup. The store stays
// held, and its directory unchanged.
#define STORE_READ_ONLY (-1)

// Returns nullptr with an error message if access is denied, another program uses the store, a
// newer version created it, or its damage cannot be repaired.
struct store *store_lmdb_open(const struct store_lmdb_options *options, struct error *error);
// The descriptor of the lock against other programs, to pass it to the process that continues.
int store_lmdb_lock(const struct store *store);
// For a store opened with a lock: reads what the other process has written since. Returns false if
// the disk cannot be read.
bool store_reread(struct store *store);
// Reads all pages and records of a data file that no program writes, such as that of a backup.
// False if one is damaged or cannot be read. Records of schema 1 have no checksum that would show
// damage.
bool store_lmdb_is_intact(int file);
// Copies such a file, with zeros for a few unreadable pages. Opening the copy repairs it. Returns
// false with errno.
bool store_lmdb_copy_file(int from, int to);

#endif
