// What happened: the results of the detectors, from which compose.c makes messages.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_EVENT_H
#define SHOAL_NODE_NOTIFY_MESSAGES_EVENT_H

#include "node/base/addresses/ip.h"
#include "node/base/time.h"
#include "node/coin/script.h"

#define NOTIFY_NAME_SIZE 64

// One worker, payment, block or address of an event. Fields that do not apply are 0.
struct notify_fact {
    struct script payout;
    char name[NOTIFY_NAME_SIZE]; // of a worker, or of the miner of a block
    struct ip device;            // the worker's last known address
    struct wall_time since;      // when the worker stopped, or the problem began
    struct wall_time until;      // when that ended; 0: not yet
    bool is_after_outage;        // the worker has not returned since an outage of the node
    bool is_sent_away;           // the node has disconnected it; the same in all facts of an event
    // Depending on the kind: hashrates, difficulties, or a day's income and cost. A fraction of
    // shares uses only `value`.
    double value, usual;
    double interval_s; // with an income: the average time between its payments; 0: unknown
    uint64_t sats;
    int64_t height;
    uint64_t links_left;   // links abandoned on the old share-chain
    double aux_part;       // of the work: it has lost only its auxiliary credit
    bool is_solo;          // a block that pays its miner alone
    const char *solo_text; // why the node mined solo at a find; static, may be nullptr
    const char *loss;      // a constant sentence on why a block pays nothing
    const char *cause;     // sentences on why the worker has stopped; the detector keeps them
    const char *advice;    // constant sentences on the worker's rejected shares
    char coin[12];
    struct script aux_script; // recipient of a payment on the auxiliary chain
    bool is_repeated;         // that payment was listed for another miner; totals leave it out
    // The fact is about a guest of a public node, so only the receivers of its address get it.
    // Within an event, all facts about one address have the same value.
    bool is_guest;
    // For a summary
    uint64_t workers, mining, payments;
    double foreign_hashrate; // the part of `value` that went to fall-back pools
    bool is_borrowing;       // a coin is borrowed, so `payments` lacks unconfirmed ones
    uint64_t aux_sats;       // in aux_coin
    char aux_coin[12];
    uint32_t solo_s, foreign_s; // time in which its miners worked solo, or for a fall-back pool
    uint32_t stopped, slow;     // workers
    bool has_alert;             // the node has one that visitors see
    bool is_stopped_worker;     // an added fact that only names one of `stopped`
};

// The node's verdict (view/problems/verdict.h).
struct notify_verdict {
    const char *label, *title;
    bool is_well, is_alert;
};

// Makes the facts of an event one by one: those of a whole site would take tens of megabytes.
struct fact_source {
    struct notify_fact (*read)(const void *context, size_t i);
    const void *context;
};

struct notify_event {
    const char *kind; // its name in the table of kinds.c
    struct wall_time at;
    const struct notify_fact *facts;
    size_t count;
    size_t folded_count; // further workers, which `facts` has only in sums (digest.h)
    // If facts were folded, this supplies all of them, until the detector is called again.
    struct fact_source all;
    const char *code;   // of a problem
    const char *text;   // of a problem: sentences
    const char *advice; // of a problem: what to do, in sentences
    const char *payee;  // of a problem: a last sentence that visitors do not get; may be nullptr
    // Of a summary. Owners of addresses get neither verdict. The history gets the visitors' one.
    struct notify_verdict verdict, public_verdict;
    double wait_s; // for the reader's next payment, on average; 0: unknown
};
typedef void notify_happened(void *context, const struct notify_event *event);

#endif
