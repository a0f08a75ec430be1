// Reads and writes records by their kind. Each kind has a table of the store and a key prefix,
// which record.c lists. The keys in this interface leave out that prefix, and may be empty.
#ifndef SHOAL_SHARECHAIN_STORE_RECORD_H
#define SHOAL_SHARECHAIN_STORE_RECORD_H

#include "node/base/found.h"
#include "sharechain/store/store.h"

// The file named beside each kind has the format of its keys and values.
enum record_kind {
    RECORD_POOL,            // sharechain/history/load.c
    RECORD_POOL_SPARE,      // sharechain/history/load.c
    RECORD_ROOT,            // sharechain/history/root.c
    RECORD_OTHER_CHAIN,     // sharechain/history/root.c
    RECORD_SHARE,           // sharechain/history/persist.c
    RECORD_BODY,            // sharechain/history/persist.c
    RECORD_SKELETON,        // sharechain/history/persist.c
    RECORD_OLD_LINK,        // sharechain/history/old.c
    RECORD_PROOF,           // sharechain/history/old.c
    RECORD_HEADER,          // sharechain/headers/store.c
    RECORD_HEADER_INDEX,    // sharechain/headers/store.c
    RECORD_NETWORK,         // mining/swarm/swarm.c
    RECORD_CONTACT,         // mining/swarm/contact.c
    RECORD_FIRST_NODE,      // mining/swarm/first_node.c
    RECORD_RENEWED,         // mining/swarm/first_node.c
    RECORD_RULE_WARNING,    // mining/swarm/rules.c
    RECORD_WORK_SALT,       // mining/swarm/identity.c
    RECORD_PEER_BAN,        // mining/swarm/bans.c
    RECORD_MINER_BAN,       // mining/swarm/bans.c
    RECORD_UPSTREAM_ROOM,   // mining/upstream/pool_logins.c
    RECORD_FIRST_PAYEE,     // mining/upstream/payees.c
    RECORD_EARLIER_PAYEE,   // mining/upstream/payees.c
    RECORD_ADDRESS,         // books/miners/miner_book_store.c
    RECORD_AUX_ONLY,        // books/miners/miner_book_store.c
    RECORD_WORKER_FIGURES,  // books/miners/miner_book_store.c
    RECORD_WORKER_CHART,    // books/miners/work_chart.h
    RECORD_WORKER_HISTORY,  // books/miners/work_chart.h
    RECORD_WORK_LOG,        // books/miners/work_log.h
    RECORD_WORK_DAY,        // books/miners/work_records.h
    RECORD_WORK_REMAINDER,  // books/miners/work_records.h
    RECORD_WORK_RESTORED,   // books/miners/work_restored.h
    RECORD_STANDINGS,       // books/standings/store.c
    RECORD_CREDITED_DAY,    // books/credited_days.c
    RECORD_FIND,            // books/payments/ledger_store.c
    RECORD_BLOCK,           // books/payments/ledger_store.c
    RECORD_AUX_BLOCK,       // books/payments/ledger_store.c
    RECORD_SCAN,            // books/payments/ledger_store.c
    RECORD_GAPS,            // books/payments/ledger_store.c
    RECORD_PAYMENT,         // books/payments/payments.h; up to RECORD_UNPAIRED, kinds stay together
    RECORD_PAIR,            // books/payments/pair_records.h
    RECORD_REVERSE_PAIR,    // books/payments/pair_records.h
    RECORD_FOREIGN_PAIR,    // books/payments/pair_records.h
    RECORD_REVERSE_FOREIGN, // books/payments/pair_records.h
    RECORD_WAITING_PAIR,    // books/payments/pair_records.h
    RECORD_PAIR_CHOICE,     // books/payments/pair_records.h
    RECORD_AUX_LOGIN,       // books/payments/pair_records.h
    RECORD_UNPAIRED,        // books/payments/payments.h
    RECORD_COINBASE,        // books/payments/coinbases.h
    RECORD_COINBASE_SEARCH, // books/payments/coinbases.h
    RECORD_UNREAD,          // books/payments/ledger_store.c
    RECORD_LOSS,            // books/payments/ledger_store.c
    RECORD_BREAKDOWN,       // books/payments/breakdowns.c
    RECORD_HANDED,          // mining/daemons/blocks_handed.c
    RECORD_BARRED,          // mining/loans/borrower_bars.c
    RECORD_FIRSTS,          // mining/firsts.c
    RECORD_OLD_TIPS,        // mining/tip_ages.c
    RECORD_HOME_ADDRESS,    // mining/miners/home_address.c
    RECORD_HOT_DEVICE,      // mining/devices/heat.c
    RECORD_RULES,           // io/pool/kept.c
    RECORD_RULES_SPARE,     // io/pool/kept.c
    RECORD_SECRET,          // io/pool/secret.c
    RECORD_TAKEN,           // books/intake.c
    RECORD_MINED_HERE,      // books/miners/merge.c
    RECORD_WORK_ADDED,      // books/miners/merge.c
    RECORD_EARLIER_WORK,    // books/miners/merge.c
    RECORD_EARLIER_FIND,    // books/payments/ledger_merge.c
    RECORD_EARLIER_BLOCK,   // books/payments/ledger_merge.c
    RECORD_EARLIER_GAPS,    // books/payments/earlier_gaps.c
    RECORD_EARLIER_SPARE,   // books/payments/earlier_gaps.c
    RECORD_NOTIFY_SECRET,   // notify/notify_topics.c
    RECORD_NOTIFY_STATE,    // notify/state.h
    RECORD_NOTIFY_WATCH,    // notify/state.h
    RECORD_NOTIFY_FAILURES, // notify/notify.c
    RECORD_NOTIFY_RECEIVER, // notify/notify_receivers.c
    RECORD_NOTIFY_ROSTER,   // notify/receivers/roster.c
    RECORD_NOTIFY_OUTBOX,   // notify/receivers/outbox.c
    RECORD_NOTIFY_HISTORY,  // notify/messages/history.c
    RECORD_NOTIFY_PAID,     // notify/detectors/paid_marks.c
    RECORD_NOTIFY_FOUND,    // notify/detectors/paid_marks.c
    RECORD_RESTORED,        // io/data_store.c
    RECORD_FORGOTTEN,       // books/payments/forgotten.c
    RECORD_EFFICIENCY,      // books/efficiency.c
    RECORD_CREDIT_WATCH,    // mining/own_credit.c
    RECORD_DAMAGE,          // sharechain/store/store.h
    RECORD_REPAIRED,        // books/repair.c
    RECORD_KINDS_COUNT
};

// What happens to the records of a kind when the node switches to another pool and its store.
enum record_carry {
    CARRY_NONE,    // they stay in the old pool's store, in case the node returns
    CARRY_RESET,   // they are removed if the node returns, as they are out of date by then
    CARRY_REPLACE, // the records replace those of the next store (node/io/pool/carried.h)
    CARRY_ADD,     // the next store gets those that it lacks (node/io/pool/merge.h)
    CARRY_BY_COIN, // like CARRY_ADD, but keys begin with a coin number that depends on the pool
    CARRY_MERGE,   // its book merges the records of both stores (node/books/intake.h)
};
enum record_carry record_carry(enum record_kind kind);
// The bytes that precede the keys of a kind in its table.
struct bytes_view record_prefix(enum record_kind kind);

#define RECORD_NO_KEY ((struct bytes_view){nullptr, 0})
// The end of the error message when a failed read prevents the start. It follows the records' name.
#define RECORD_UNREADABLE " cannot be read from the store: check the disk of the data directory"

// Both return the put's sequence number (store_put).
uint64_t record_put(struct store *store, enum record_kind kind, struct bytes_view key,
                    struct bytes_view value);
uint64_t record_remove(struct store *store, enum record_kind kind, struct bytes_view key);
// Appends the value to out.
enum found record_get(struct store *store, enum record_kind kind, struct bytes_view key,
                      struct buffer *out);

// Key and value are borrowed for the call. Returns false to end the walk. It may read, but must not
// put or remove.
typedef bool record_visitor(void *context, struct bytes_view key, struct bytes_view value);

struct record_walk {
    enum record_kind kind;
    struct bytes_view prefix; // only keys that begin with it
    struct bytes_view from;   // only keys from this one on; if not empty, it begins with prefix
    size_t count_max;         // 0: no limit. With a limit, the store reads less
    record_visitor *visitor;
    void *context;
};

// Visits records in key order. FOUND_NO: there was none. After FOUND_LATER the visitor may have
// seen the first ones.
enum found record_each(struct store *store, const struct record_walk *walk);
// Finds whether any key of the kind begins with the prefix.
enum found record_any(struct store *store, enum record_kind kind, struct bytes_view prefix);

#endif
