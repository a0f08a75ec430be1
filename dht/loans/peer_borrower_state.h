// Internals of the borrower, for peer_borrower*.c only.
//
// Files: choice of lenders (peer_borrower.c), tips of the other peers (peer_borrower_scouts.c),
// headers for templates (peer_borrower_headers.c), found blocks for a lender
// (peer_borrower_blocks.c) and for all peers (peer_borrower_offers.c), questions about auxiliary
// blocks (peer_borrower_aux_ids.c).
#ifndef SHOAL_DHT_LOANS_PEER_BORROWER_STATE_H
#define SHOAL_DHT_LOANS_PEER_BORROWER_STATE_H

#include "dht/loans/peer_borrower.h"
#include "node/base/pacing/token_bucket.h"

#define LOANS_MAX     12  // per coin: the present loan, and candidates asked within LOAN_SILENT_MS
#define STANDINGS_MAX 128 // per coin; more than there are peers

struct header_fetch {
    size_t requested;          // headers in the open request; 0: there is none
    struct mono_time again_at; // time of the next request
    struct hash256 last;       // last header of the previous answer if it was full; else zeros
    struct hash256 best;       // the own best header when `last` was last dropped
    bool was_new;              // the previous answer brought new headers
};

struct loan {
    struct loan_peer peer;
    bool is_scout;
    bool is_closed;              // its connection has ended
    struct mono_time asked_at;   // time of the last request
    struct mono_time silent_at;  // deadline of the unanswered request; MONO_NEVER: none
    struct mono_time usable_at;  // when its template was last usable, or the loan began
    struct mono_time current_at; // when its template was last current, or the loan began
    bool was_current;
    bool is_excused; // since it was last current, a candidate was as far behind
    bool was_used;   // the node has had one of its templates
    bool is_new;     // the node does not have this template
    struct loan_check check;
    struct token_bucket checks;
    struct header_fetch fetch;
    bool has_answered;
    bool owes_aux_ids; // a GET_AUX_IDS is unanswered
    size_t size;       // of the template; 0: none
    uint8_t bytes[LOAN_TEMPLATE_MAX];
};

// The borrower's record of a node that it has asked. It outlasts the connection.
struct standing {
    struct loan_lender lender;
    struct mono_time paused_until;
    // After a fault: until then, it replaces a working lender only with a higher tip.
    struct mono_time avoided_until;
    struct mono_time barred_until; // not asked until then, even if there is no other lender
    enum loan_end barred_for;
    int64_t avoided_ms; // how long it was avoided after its last fault
    bool is_accused;    // peer_borrower_leave named it since the last step
};

struct unanswered_block {
    struct unanswered_block *next; // the next older one
    struct loan_block block;       // without bytes
    struct shared_bytes *message;
    uint32_t request;
    uint32_t peer;             // connection used for the last attempt; 0: there was none
    struct mono_time until;    // when to give up; MONO_NEVER before the first attempt
    struct mono_time again_at; // time of the next attempt
    int64_t wait_ms;
};

// The loans of one coin.
struct coin_loans {
    enum coin coin;
    bool is_wanted;
    struct loan *present;          // one of `loans`, or nullptr
    struct loan *loans[LOANS_MAX]; // nullptr: a free slot
    struct hash256 tip;            // prev of the last template that the node got
    struct mono_time tip_at;
    struct mono_time rotate_at;
    struct mono_time ask_at;             // when to ask the next candidate
    struct mono_time want_peers_at;      // MONO_NEVER while there is no search
    struct node_id lost_lender;          // its connection has ended; zero once it is dialled
    struct standing *standings;          // STANDINGS_MAX; nullptr until the coin is borrowed
    struct unanswered_block *hand_overs; // newest first
};

// A large answer, which waits for the hashes of its headers. One loan at a time gets such answers.
struct bulk_headers {
    struct loan *loan; // the loan that gets large answers, or nullptr
    struct buffer held;
    uint64_t hashes; // result of hash_ahead, to pass to is_ready
};

struct peer_borrower {
    bool has_news;
    struct mono_time deadline;
    const struct env *env;
    struct peer_borrower_config config;
    uint32_t last_request;
    struct bulk_headers bulk;
    bool wants_poll;
    size_t polled_count; // peers that polls have asked so far
    struct coin_loans coins[COINS_COUNT];
    struct loan_trust trust;
    struct mono_time seek_at; // when to dial the named lenders again
    struct loan_peer *peers;  // PEER_BORROWER_PEERS_MAX, as of this step; nullptr before the first
    size_t peers_count;
    struct loan *scouts[PEER_BORROWER_PEERS_MAX]; // oldest first
    size_t scouts_count;
    struct offered_block *offers;  // oldest first
    struct shared_bytes *question; // a GET_AUX_IDS for the next step, or nullptr
};

static inline bool has_passed(struct mono_time since, int64_t ms, struct now now)
{
    return mono_is_due(mono_after(since, ms), now);
}

static inline bool loan_is_usable(const struct loan *loan)
{
    return loan->check.verdict == LOAN_CURRENT || loan->check.verdict == LOAN_BEHIND;
}

static inline void peer_borrower_wake(struct peer_borrower *borrower, struct mono_time when)
{
    borrower->deadline = mono_min(borrower->deadline, when);
}

static inline void peer_borrower_send(const struct peer_borrower *borrower, uint32_t peer,
                                      const struct peer_message *message)
{
    struct shared_bytes *bytes = peer_message_pack(message);
    borrower->config.send(borrower->config.context, peer, TRANSPORT_LANE_URGENT, message->type,
                          bytes);
    shared_bytes_release(bytes);
}

// peer_borrower.c.
// True if the node would mine the templates of this peer now.
bool peer_borrower_may_lend(const struct peer_borrower *borrower, enum coin coin,
                            const struct loan_peer *peer, struct now now);
// The peer number of the node with this id; 0 if it is not connected.
uint32_t peer_borrower_peer_of(const struct peer_borrower *borrower, const struct node_id *id);
// A peer has at most one loan of a coin, which may be a scout.
struct loan *peer_borrower_find_loan(const struct peer_borrower *borrower, enum coin coin,
                                     uint32_t peer);
// Sends the first request. The caller owns the loan.
struct loan *peer_borrower_begin_loan(const struct peer_borrower *borrower, enum coin coin,
                                      const struct loan_peer *peer, struct now now);
void peer_borrower_request(const struct peer_borrower *borrower, enum coin coin, struct loan *loan,
                           struct now now);
void peer_borrower_send_borrow(const struct peer_borrower *borrower, enum coin coin,
                               const struct loan *loan, bool is_wanted);
// Renews the verdict on the loan's template, and requests the headers that it lacks.
void peer_borrower_judge(struct peer_borrower *borrower, enum coin coin, struct loan *loan,
                         struct now now);

// peer_borrower_scouts.c.
struct loan *peer_borrower_find_scout(const struct peer_borrower *borrower, uint32_t peer);
// Returns whether the node has got a tip for empty blocks.
bool peer_borrower_step_scouts(struct peer_borrower *borrower, bool are_wanted, struct now now);

// peer_borrower_offers.c.
void peer_borrower_send_offers(struct peer_borrower *borrower, struct now now);
void peer_borrower_free_offers(struct peer_borrower *borrower);

// peer_borrower_headers.c.
// Call at each step for a loan whose template lacks its header.
void peer_borrower_request_headers(struct peer_borrower *borrower, struct loan *loan,
                                   struct now now);
void peer_borrower_receive_headers(struct peer_borrower *borrower, struct loan *loan,
                                   const struct bytes_view *headers, struct now now);
void peer_borrower_send_polls(struct peer_borrower *borrower);
void peer_borrower_receive_polled(const struct peer_borrower *borrower, uint32_t peer,
                                  const struct bytes_view *headers, struct now now);
void peer_borrower_add_held_headers(struct peer_borrower *borrower, struct now now);
// The loan needs no more headers, or ends.
void peer_borrower_end_bulk(struct peer_borrower *borrower, const struct loan *loan);

// peer_borrower_aux_ids.c.
void peer_borrower_send_question(struct peer_borrower *borrower);
void peer_borrower_receive_aux_ids(const struct peer_borrower *borrower, uint32_t peer,
                                   const struct peer_message *message, struct now now);

// peer_borrower_blocks.c.
void peer_borrower_send_blocks(struct peer_borrower *borrower, struct coin_loans *borrowing,
                               struct now now);
void peer_borrower_receive_receipt(struct peer_borrower *borrower, uint32_t peer,
                                   const struct peer_message *message);
void peer_borrower_free_blocks(struct coin_loans *borrowing);

#endif
