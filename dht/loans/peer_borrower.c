// Chooses the lender of each coin. A loan is the *present* one, whose templates the node gets, or a
// *candidate*. Candidates exist only during a *search*, which asks one more peer each second, drawn
// at random from those that may lend (struct loan_trust). So a fast peer gains nothing by its
// speed. There is a search while:
//
//   - there is no present loan;
//   - the present loan has lasted LOAN_ROTATE_MS;
//   - it is *failing*: a request is unanswered, or its template unusable, for LOAN_SILENT_MS;
//   - its template has not been current for LOAN_BEHIND_MS, or never was.
//
// A candidate replaces the present loan as soon as its template is better (is_better), so work has
// no gap. Otherwise it ends after LOAN_SILENT_MS. The present loan ends without a successor only
// if it is of no use: see is_over. The best header may be that of a block which no daemon has, so a
// lender that is behind stays until another one does better.
#include <stdlib.h>
#include <string.h>
#include "dht/loans/peer_borrower_state.h"
#include "node/base/pacing/backoff.h"
#include "node/base/memory.h"

#define STEP_MS       1000
#define ASK_MS        1000                 // between two candidates
#define LOST_MS       (2 * LOAN_SILENT_MS) // from a late answer to the end of the present loan
#define WANT_PEERS_MS 10000                // between two calls of `peers_wanted` during a search
// Time without a new tip before scouts look for newer headers.
#define STILL_MS     600000
#define AVOID_MAX_MS 86400000

// A new template makes jobs for all miners. Templates above this rate wait for the next step, by
// which time newer ones may have replaced them.
static const struct token_limit checks_allowed = {.count = 1, .per_ms = 1000, .burst = 20};

struct peer_borrower *peer_borrower_new(const struct env *env,
                                        const struct peer_borrower_config *config)
{
    struct peer_borrower *borrower = memory_new(1, sizeof *borrower);
    borrower->env = env;
    borrower->config = *config;
    borrower->deadline = MONO_NEVER;
    for (enum coin coin = 0; coin < COINS_COUNT; coin++)
        borrower->coins[coin] = (struct coin_loans){.coin = coin, .want_peers_at = MONO_NEVER};
    return borrower;
}

void peer_borrower_free(struct peer_borrower *borrower)
{
    if (borrower == nullptr)
        return;
    for (enum coin coin = 0; coin < COINS_COUNT; coin++) {
        for (size_t i = 0; i < LOANS_MAX; i++)
            free(borrower->coins[coin].loans[i]);
        free(borrower->coins[coin].standings);
        peer_borrower_free_blocks(&borrower->coins[coin]);
    }
    for (size_t i = 0; i < borrower->scouts_count; i++)
        free(borrower->scouts[i]);
    peer_borrower_free_offers(borrower);
    shared_bytes_release(borrower->question);
    free(borrower->peers);
    buffer_clear(&borrower->bulk.held);
    free(borrower);
}

static struct standing *find_standing(const struct coin_loans *borrowing, const struct node_id *id)
{
    for (size_t i = 0; borrowing->standings != nullptr && i < STANDINGS_MAX; i++) {
        if (hash_equal(&borrowing->standings[i].lender.id.hash, &id->hash))
            return &borrowing->standings[i];
    }
    return nullptr;
}

static int64_t needed_until_ms(const struct standing *standing)
{
    int64_t avoided_ms = standing->avoided_until.ms;
    return avoided_ms > standing->paused_until.ms ? avoided_ms : standing->paused_until.ms;
}

// Finds or creates the standing of a lender. A new one replaces the standing whose pause and
// avoidance end earliest.
static struct standing *get_standing(struct coin_loans *borrowing, const struct loan_lender *lender)
{
    struct standing *standing = find_standing(borrowing, &lender->id);
    if (standing != nullptr)
        return standing;
    standing = &borrowing->standings[0];
    for (size_t i = 1; i < STANDINGS_MAX; i++) {
        if (needed_until_ms(&borrowing->standings[i]) < needed_until_ms(standing))
            standing = &borrowing->standings[i];
    }
    *standing = (struct standing){.lender = *lender};
    return standing;
}

// Avoids a lender after a fault. Only an invalid template or an undelivered block also bars it.
// A lender that was behind is still asked, because only its template may show that the present
// lender has stalled.
static void avoid(struct standing *standing, enum loan_end end, struct now now)
{
    bool is_barred = end == LOAN_END_INVALID || end == LOAN_END_UNDELIVERED;
    if (mono_is_due(is_barred ? standing->barred_until : standing->avoided_until, now))
        standing->avoided_ms = backoff_next(standing->avoided_ms, LOAN_AVOID_MS, AVOID_MAX_MS);
    standing->avoided_until = mono_after(now.mono, standing->avoided_ms);
    if (!is_barred)
        return;
    standing->barred_for = end;
    standing->barred_until = standing->avoided_until;
}

static bool has_lasting_bar(const struct loan_trust *trust, enum coin coin,
                            const struct node_id *id)
{
    for (size_t i = 0; i < trust->barred_count[coin]; i++) {
        if (hash_equal(&trust->barred[coin][i].hash, &id->hash))
            return true;
    }
    return false;
}

static bool is_allowed(const struct loan_trust *trust, enum coin coin, const struct loan_peer *peer)
{
    if (has_lasting_bar(trust, coin, &peer->lender.id))
        return false;
    return trust->trusts_all || loan_trust_names(trust, &peer->lender.id.hash);
}

bool peer_borrower_may_lend(const struct peer_borrower *borrower, enum coin coin,
                            const struct loan_peer *peer, struct now now)
{
    if (!is_allowed(&borrower->trust, coin, peer))
        return false;
    const struct standing *standing = find_standing(&borrower->coins[coin], &peer->lender.id);
    return standing == nullptr || mono_is_due(standing->barred_until, now);
}

uint32_t peer_borrower_peer_of(const struct peer_borrower *borrower, const struct node_id *id)
{
    for (size_t i = 0; i < borrower->peers_count; i++) {
        if (hash_equal(&borrower->peers[i].lender.id.hash, &id->hash))
            return borrower->peers[i].number;
    }
    return 0;
}

struct loan *peer_borrower_find_loan(const struct peer_borrower *borrower, enum coin coin,
                                     uint32_t peer)
{
    for (size_t i = 0; i < LOANS_MAX; i++) {
        struct loan *loan = borrower->coins[coin].loans[i];
        if (loan != nullptr && loan->peer.number == peer)
            return loan;
    }
    return coin == COIN_OWN ? peer_borrower_find_scout(borrower, peer) : nullptr;
}

// The index of a loan; for nullptr that of a free slot, or LOANS_MAX.
static size_t slot_of(const struct coin_loans *borrowing, const struct loan *loan)
{
    size_t slot = 0;
    while (slot < LOANS_MAX && borrowing->loans[slot] != loan)
        slot++;
    return slot;
}

void peer_borrower_send_borrow(const struct peer_borrower *borrower, enum coin coin,
                               const struct loan *loan, bool is_wanted)
{
    const struct peer_message message = {.type = PEER_BORROW, .coin = coin, .is_wanted = is_wanted};
    peer_borrower_send(borrower, loan->peer.number, &message);
}

void peer_borrower_request(const struct peer_borrower *borrower, enum coin coin, struct loan *loan,
                           struct now now)
{
    loan->asked_at = now.mono;
    loan->silent_at = mono_min(loan->silent_at, mono_after(now.mono, LOAN_SILENT_MS));
    peer_borrower_send_borrow(borrower, coin, loan, true);
}

struct loan *peer_borrower_begin_loan(const struct peer_borrower *borrower, enum coin coin,
                                      const struct loan_peer *peer, struct now now)
{
    struct loan *loan = memory_new(1, sizeof *loan);
    loan->peer = *peer;
    loan->check.verdict = LOAN_UNUSABLE;
    loan->silent_at = MONO_NEVER;
    loan->usable_at = now.mono;
    loan->current_at = now.mono;
    peer_borrower_request(borrower, coin, loan, now);
    return loan;
}

// The node learns of the end of a candidate only after a fault.
static void end_loan(struct peer_borrower *borrower, struct coin_loans *borrowing,
                     struct loan *loan, enum loan_end end, struct now now)
{
    const struct loan_borrower_events *node = &borrower->config.node;
    struct standing *standing = get_standing(borrowing, &loan->peer.lender);
    bool is_lost = loan == borrowing->present;
    bool is_needed = end != LOAN_END_NOT_NEEDED && end != LOAN_END_DISCONNECTED;
    standing->paused_until = mono_after(now.mono, is_needed ? LOAN_PAUSE_MS : 0);
    if (loan_end_is_fault(end))
        avoid(standing, end, now);
    if (end != LOAN_END_DISCONNECTED && end != LOAN_END_WITHDRAWN)
        peer_borrower_send_borrow(borrower, borrowing->coin, loan, false);
    borrowing->loans[slot_of(borrowing, loan)] = nullptr;
    if (is_lost)
        borrowing->present = nullptr;
    if (is_lost && end == LOAN_END_DISCONNECTED)
        borrowing->lost_lender = loan->peer.lender.id;
    if (is_lost || end == LOAN_END_WITHDRAWN)
        borrowing->ask_at = now.mono;
    peer_borrower_end_bulk(borrower, loan);
    if (loan->was_used || loan_end_is_fault(end))
        node->lender_left(node->context, borrowing->coin, &loan->peer.lender, end, is_lost);
    free(loan);
}

void peer_borrower_judge(struct peer_borrower *borrower, enum coin coin, struct loan *loan,
                         struct now now)
{
    const struct loan_borrower_events *node = &borrower->config.node;
    if (loan->size == 0) {
        peer_borrower_end_bulk(borrower, loan);
        return;
    }
    loan->check = node->check(node->context, coin, &(struct bytes_view){loan->bytes, loan->size});
    if (loan_is_usable(loan))
        loan->usable_at = now.mono;
    if (loan->check.verdict == LOAN_CURRENT) {
        loan->current_at = now.mono;
        loan->was_current = true;
        loan->is_excused = false;
    }
    if (coin == COIN_OWN && loan->check.verdict == LOAN_LACKS_HEADER)
        peer_borrower_request_headers(borrower, loan, now);
    else
        peer_borrower_end_bulk(borrower, loan);
}

// Whether the loan ends now, even without a successor.
static bool is_over(const struct loan_trust *trust, const struct coin_loans *borrowing,
                    const struct loan *loan, struct now now, enum loan_end *end)
{
    bool is_present = loan == borrowing->present;
    if (!borrowing->is_wanted)
        *end = LOAN_END_NOT_NEEDED;
    else if (!is_allowed(trust, borrowing->coin, &loan->peer))
        *end = LOAN_END_UNTRUSTED;
    else if (loan->check.verdict == LOAN_INVALID)
        *end = LOAN_END_INVALID;
    else if (loan->is_closed)
        *end = LOAN_END_DISCONNECTED;
    else if (loan->has_answered && loan->size == 0)
        *end = LOAN_END_WITHDRAWN;
    else if (has_passed(loan->silent_at, is_present ? LOST_MS : 0, now))
        *end = LOAN_END_SILENT;
    else if (has_passed(loan->usable_at, is_present ? LOAN_BEHIND_MS : LOAN_SILENT_MS, now))
        *end = LOAN_END_UNUSABLE;
    else
        return false;
    return true;
}

static bool is_failing(const struct loan *loan, struct now now)
{
    return mono_is_due(loan->silent_at, now) || has_passed(loan->usable_at, LOAN_SILENT_MS, now);
}

// Whether the present loan is missing, failing or behind, rather than only due for rotation.
static bool needs_lender(const struct coin_loans *borrowing, struct now now)
{
    const struct loan *present = borrowing->present;
    return present == nullptr || is_failing(present, now) || !present->was_current ||
           has_passed(present->current_at, LOAN_BEHIND_MS, now);
}

static bool is_searching(const struct coin_loans *borrowing, struct now now)
{
    return borrowing->is_wanted &&
           (needs_lender(borrowing, now) || mono_is_due(borrowing->rotate_at, now));
}

static bool is_avoided(const struct coin_loans *borrowing, const struct node_id *id, struct now now)
{
    const struct standing *standing = find_standing(borrowing, id);
    return standing != nullptr && !mono_is_due(standing->avoided_until, now);
}

// Whether the candidate, whose template must be usable, should replace the present loan.
static bool is_better(const struct coin_loans *borrowing, const struct loan *candidate,
                      struct now now)
{
    const struct loan *present = borrowing->present;
    if (present == nullptr || is_failing(present, now))
        return true;
    if (!loan_is_usable(present))
        return candidate->check.verdict == LOAN_CURRENT;
    int order = u256_compare(&candidate->check.rank, &present->check.rank);
    if (is_avoided(borrowing, &candidate->peer.lender.id, now))
        return order > 0;
    if (candidate->check.verdict == LOAN_CURRENT || present->check.verdict == LOAN_CURRENT)
        return candidate->check.verdict == LOAN_CURRENT;
    return order > 0 || (order == 0 && mono_is_due(borrowing->rotate_at, now));
}

static enum loan_end why_replaced(const struct loan *loan, struct now now)
{
    if (mono_is_due(loan->silent_at, now))
        return LOAN_END_SILENT;
    if (!loan_is_usable(loan))
        return is_failing(loan, now) ? LOAN_END_UNUSABLE : LOAN_END_ROTATED;
    if (loan->is_excused || !has_passed(loan->current_at, LOAN_BEHIND_MS, now))
        return LOAN_END_ROTATED;
    return LOAN_END_BEHIND;
}

static void deliver(const struct peer_borrower *borrower, struct coin_loans *borrowing,
                    struct now now)
{
    const struct peer_borrower_config *config = &borrower->config;
    struct loan *loan = borrowing->present;
    if (loan == nullptr)
        return;
    config->hold(config->context, loan->peer.number, mono_after(now.mono, LOAN_KEPT_MS));
    if (!loan->is_new || !loan_is_usable(loan))
        return;
    if (!hash_equal(&borrowing->tip, &loan->check.prev))
        borrowing->tip_at = now.mono;
    borrowing->tip = loan->check.prev;
    loan->is_new = false;
    loan->was_used = true;
    config->node.template_arrived(config->node.context, borrowing->coin, &loan->peer.lender,
                                  &(struct bytes_view){loan->bytes, loan->size});
}

static void consider(struct peer_borrower *borrower, struct coin_loans *borrowing,
                     struct loan *candidate, struct now now)
{
    struct loan *present = borrowing->present;
    if (!is_searching(borrowing, now)) {
        end_loan(borrower, borrowing, candidate, LOAN_END_NOT_NEEDED, now);
        return;
    }
    if (!loan_is_usable(candidate))
        return;
    // If lender and candidate are equally far behind our best header, then so is the coin's
    // network. The lender must not be blamed when the next block reaches another one first.
    if (present != nullptr && loan_is_usable(present) && candidate->check.verdict != LOAN_CURRENT &&
        u256_compare(&candidate->check.rank, &present->check.rank) == 0)
        present->is_excused = true;
    if (!is_better(borrowing, candidate, now)) {
        end_loan(borrower, borrowing, candidate, LOAN_END_ROTATED, now);
        return;
    }
    borrowing->present = candidate;
    borrowing->rotate_at = mono_after(now.mono, LOAN_ROTATE_MS);
    deliver(borrower, borrowing, now);
    if (present != nullptr)
        end_loan(borrower, borrowing, present, why_replaced(present, now), now);
}

static bool may_ask(const struct peer_borrower *borrower, const struct coin_loans *borrowing,
                    const struct loan_peer *peer, struct now now)
{
    const struct standing *standing = find_standing(borrowing, &peer->lender.id);
    return peer_borrower_may_lend(borrower, borrowing->coin, peer, now) &&
           peer_borrower_find_loan(borrower, borrowing->coin, peer->number) == nullptr &&
           (standing == nullptr || mono_is_due(standing->paused_until, now));
}

// Draws a peer to ask. nullptr if there is none.
static const struct loan_peer *draw(const struct peer_borrower *borrower,
                                    const struct coin_loans *borrowing, struct now now)
{
    const struct loan_peer *peers[PEER_BORROWER_PEERS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < borrower->peers_count; i++) {
        if (may_ask(borrower, borrowing, &borrower->peers[i], now))
            peers[count++] = &borrower->peers[i];
    }
    return count == 0 ? nullptr : peers[env_random_below(borrower->env, count)];
}

// Keeps the connected named lenders as peers, even while they have nothing to lend, and dials the
// others.
static void seek_named(struct peer_borrower *borrower, bool is_needed, struct now now)
{
    const struct peer_borrower_config *config = &borrower->config;
    bool is_due = is_needed && mono_is_due(borrower->seek_at, now);
    if (is_due)
        borrower->seek_at = mono_after(now.mono, WANT_PEERS_MS);
    for (size_t i = 0; i < borrower->trust.named_count; i++) {
        uint32_t peer = peer_borrower_peer_of(borrower, &borrower->trust.named[i]);
        if (peer != 0)
            config->hold(config->context, peer, mono_after(now.mono, LOAN_KEPT_MS));
        else if (is_due)
            config->dial(config->context, &borrower->trust.named[i], now);
    }
}

// A lender is back within seconds after an upgrade. The usual call of a lost peer would come only
// after its last template has expired.
static void recall_lender(const struct peer_borrower *borrower, struct coin_loans *borrowing,
                          struct now now)
{
    const struct node_id id = borrowing->lost_lender;
    borrowing->lost_lender = (struct node_id){};
    if (!hash_is_zero(&id.hash) && !loan_trust_names(&borrower->trust, &id.hash) &&
        peer_borrower_peer_of(borrower, &id) == 0)
        borrower->config.dial(borrower->config.context, &id, now);
}

// Asks the next candidate, and requests more peers if the search lasts. has_tips: scouts have
// reported tips, so the node can mine empty blocks.
static void search(struct peer_borrower *borrower, struct coin_loans *borrowing, bool has_tips,
                   struct now now)
{
    const struct loan_trust *trust = &borrower->trust;
    const struct mono_time later = mono_after(now.mono, WANT_PEERS_MS);
    borrowing->want_peers_at = mono_min(borrowing->want_peers_at, later);
    if (mono_is_due(borrowing->want_peers_at, now)) {
        recall_lender(borrower, borrowing, now);
        bool needs_seeds = borrowing->present == nullptr && (!has_tips || trust->named_count > 0);
        borrowing->want_peers_at = later;
        borrower->config.peers_wanted(borrower->config.context, needs_seeds, now);
    }
    size_t slot = slot_of(borrowing, nullptr);
    if (!mono_is_due(borrowing->ask_at, now) || slot == LOANS_MAX)
        return;
    const struct loan_peer *peer = draw(borrower, borrowing, now);
    if (peer == nullptr)
        return;
    borrowing->ask_at = mono_after(now.mono, ASK_MS);
    // The standing is needed from now on, as the node may accuse this lender.
    get_standing(borrowing, &peer->lender)->paused_until = borrowing->ask_at;
    borrowing->loans[slot] = peer_borrower_begin_loan(borrower, borrowing->coin, peer, now);
}

// In a pool with few shares, nothing else would show that the only lender's daemon is stuck.
static bool wants_scouts(const struct peer_borrower *borrower, struct now now)
{
    const struct coin_loans *own = &borrower->coins[COIN_OWN];
    return own->is_wanted && (own->present == nullptr ? borrower->trust.allows_empty_blocks
                                                      : has_passed(own->tip_at, STILL_MS, now));
}

static void leave_accused(struct peer_borrower *borrower, struct coin_loans *borrowing,
                          struct standing *standing, struct now now)
{
    const struct loan_borrower_events *node = &borrower->config.node;
    standing->is_accused = false;
    for (size_t i = 0; i < LOANS_MAX; i++) {
        struct loan *loan = borrowing->loans[i];
        if (loan != nullptr && hash_equal(&loan->peer.lender.id.hash, &standing->lender.id.hash)) {
            // A lender that answers nothing may never have received the block.
            bool is_silent = mono_is_due(loan->silent_at, now);
            end_loan(borrower, borrowing, loan, is_silent ? LOAN_END_SILENT : LOAN_END_UNDELIVERED,
                     now);
            return;
        }
    }
    avoid(standing, LOAN_END_UNDELIVERED, now);
    node->lender_left(node->context, borrowing->coin, &standing->lender, LOAN_END_UNDELIVERED,
                      false);
}

static void step_loan(struct peer_borrower *borrower, struct coin_loans *borrowing,
                      struct loan *loan, struct now now)
{
    enum loan_end end;
    if (borrowing->is_wanted)
        peer_borrower_judge(borrower, borrowing->coin, loan, now);
    if (is_over(&borrower->trust, borrowing, loan, now, &end))
        end_loan(borrower, borrowing, loan, end, now);
    else if (has_passed(loan->asked_at, LOAN_RENEW_MS, now))
        peer_borrower_request(borrower, borrowing->coin, loan, now);
}

static void step_coin(struct peer_borrower *borrower, struct coin_loans *borrowing, struct now now)
{
    for (size_t i = 0; i < STANDINGS_MAX; i++) {
        if (borrowing->standings[i].is_accused)
            leave_accused(borrower, borrowing, &borrowing->standings[i], now);
    }
    for (size_t i = 0; i < LOANS_MAX; i++) {
        if (borrowing->loans[i] != nullptr)
            step_loan(borrower, borrowing, borrowing->loans[i], now);
    }
    for (size_t i = 0; i < LOANS_MAX; i++) {
        if (borrowing->loans[i] != nullptr && borrowing->loans[i] != borrowing->present)
            consider(borrower, borrowing, borrowing->loans[i], now);
    }
    deliver(borrower, borrowing, now);
    bool has_tips = borrowing->coin == COIN_OWN &&
                    peer_borrower_step_scouts(borrower, wants_scouts(borrower, now), now);
    if (is_searching(borrowing, now) && loan_trust_has_source(&borrower->trust, borrowing->coin)) {
        search(borrower, borrowing, has_tips, now);
    } else {
        borrowing->want_peers_at = MONO_NEVER;
        borrowing->lost_lender = (struct node_id){};
    }
    if (!borrowing->is_wanted)
        return;
    seek_named(borrower, needs_lender(borrowing, now), now);
    peer_borrower_wake(borrower, mono_after(now.mono, STEP_MS));
}

void peer_borrower_step(struct peer_borrower *borrower, struct now now)
{
    borrower->has_news = false;
    borrower->deadline = MONO_NEVER;
    if (borrower->peers == nullptr)
        borrower->peers = memory_new(PEER_BORROWER_PEERS_MAX, sizeof *borrower->peers);
    borrower->peers_count = borrower->config.list_peers(borrower->config.context, borrower->peers);
    peer_borrower_send_offers(borrower, now);
    for (enum coin coin = 0; coin < COINS_COUNT; coin++)
        peer_borrower_send_blocks(borrower, &borrower->coins[coin], now);
    peer_borrower_add_held_headers(borrower, now);
    for (enum coin coin = 0; coin < COINS_COUNT; coin++) {
        if (borrower->coins[coin].standings != nullptr)
            step_coin(borrower, &borrower->coins[coin], now);
    }
    peer_borrower_send_polls(borrower);
    peer_borrower_send_question(borrower);
}

// A template may still be on its way after the end of its loan, so an unrequested one is no fault.
static void receive_template(struct peer_borrower *borrower, struct loan *loan,
                             const struct bytes_view *bytes, struct now now)
{
    bool is_same = loan->has_answered && bytes->size == loan->size &&
                   memcmp(bytes->data, loan->bytes, bytes->size) == 0;
    loan->silent_at = MONO_NEVER;
    loan->has_answered = true;
    if (is_same)
        return;
    memcpy(loan->bytes, bytes->data, bytes->size);
    loan->size = bytes->size;
    loan->is_new = true;
    if (token_bucket_take(&loan->checks, &checks_allowed, 1, now.mono))
        borrower->has_news = true;
}

void peer_borrower_receive(struct peer_borrower *borrower, uint32_t peer,
                           const struct peer_message *message, struct now now)
{
    if (message->type == PEER_RECEIPT) {
        peer_borrower_receive_receipt(borrower, peer, message);
        return;
    }
    if (message->type == PEER_AUX_IDS) {
        peer_borrower_receive_aux_ids(borrower, peer, message, now);
        return;
    }
    bool is_template = message->type == PEER_TEMPLATE;
    struct loan *loan =
        peer_borrower_find_loan(borrower, is_template ? message->coin : COIN_OWN, peer);
    if (loan != nullptr && is_template)
        receive_template(borrower, loan, &message->block_template, now);
    else if (loan != nullptr && loan->fetch.requested > 0)
        peer_borrower_receive_headers(borrower, loan, &message->items, now);
    else if (!is_template)
        peer_borrower_receive_polled(borrower, peer, &message->items, now);
}

void peer_borrower_trust(struct peer_borrower *borrower, const struct loan_trust *trust)
{
    for (enum coin coin = 0; coin < COINS_COUNT; coin++) {
        for (size_t i = 0; i < borrower->trust.barred_count[coin]; i++) {
            const struct node_id *id = &borrower->trust.barred[coin][i];
            struct standing *standing = find_standing(&borrower->coins[coin], id);
            if (standing != nullptr && !has_lasting_bar(trust, coin, id))
                *standing = (struct standing){.lender = standing->lender};
        }
    }
    borrower->trust = *trust;
}

void peer_borrower_want(struct peer_borrower *borrower, enum coin coin, bool is_wanted)
{
    struct coin_loans *borrowing = &borrower->coins[coin];
    if (borrowing->is_wanted == is_wanted)
        return;
    if (borrowing->standings == nullptr)
        borrowing->standings = memory_new(STANDINGS_MAX, sizeof *borrowing->standings);
    borrowing->is_wanted = is_wanted;
    borrowing->ask_at = (struct mono_time){};
    // If borrowing stops and starts again between two steps, the loan survives. The node has
    // dropped its template, though, and must get it again.
    if (borrowing->present != nullptr)
        borrowing->present->is_new = true;
    borrower->has_news = true;
}

void peer_borrower_leave(struct peer_borrower *borrower, enum coin coin, const struct node_id *id)
{
    struct standing *standing = find_standing(&borrower->coins[coin], id);
    if (standing == nullptr || hash_is_zero(&id->hash))
        return;
    standing->is_accused = true;
    borrower->has_news = true;
}

void peer_borrower_peer_opened(struct peer_borrower *borrower)
{
    borrower->has_news |= borrower->deadline.ms != MONO_NEVER.ms;
}

void peer_borrower_peer_closed(struct peer_borrower *borrower, uint32_t peer)
{
    for (enum coin coin = 0; coin < COINS_COUNT; coin++) {
        struct loan *loan = peer_borrower_find_loan(borrower, coin, peer);
        if (loan == nullptr)
            continue;
        loan->is_closed = true;
        borrower->has_news = true;
    }
}

bool peer_borrower_has_news(const struct peer_borrower *borrower)
{
    return borrower->has_news;
}

struct mono_time peer_borrower_next_deadline(const struct peer_borrower *borrower)
{
    return borrower->deadline;
}

void peer_borrower_stats(const struct peer_borrower *borrower, enum coin coin, struct now now,
                         struct loan_stats *stats)
{
    const struct coin_loans *borrowing = &borrower->coins[coin];
    struct loan_peer peers[PEER_BORROWER_PEERS_MAX];
    size_t count = borrower->config.list_peers(borrower->config.context, peers);
    for (size_t i = 0; i < count; i++) {
        bool avoids = is_avoided(borrowing, &peers[i].lender.id, now);
        bool could_lend = is_allowed(&borrower->trust, coin, &peers[i]);
        stats->avoided += could_lend && avoids;
        stats->candidates += could_lend && !avoids;
        stats->named += loan_trust_names(&borrower->trust, &peers[i].lender.id.hash);
    }
    for (size_t i = 0; borrowing->standings != nullptr && i < STANDINGS_MAX; i++) {
        const struct standing *standing = &borrowing->standings[i];
        if (standing->barred_until.ms <= stats->barred_until.ms)
            continue;
        stats->barred = standing->lender;
        stats->barred_for = standing->barred_for;
        stats->barred_until = standing->barred_until;
    }
    for (size_t i = 0; i < LOANS_MAX; i++) {
        const struct loan *loan = borrowing->loans[i];
        stats->lacks_header |= loan != nullptr && loan->check.verdict == LOAN_LACKS_HEADER;
    }
}
