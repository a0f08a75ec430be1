#include "node/mining/borrower.h"
#include <stdlib.h>
#include "node/base/log_limit.h"
#include "node/base/memory.h"
#include "node/mining/blocks.h"
#include "node/mining/borrower_check.h"
#include "node/mining/daemons.h"
#include "node/mining/swarm/swarm.h"

// A delivered block is in the jobs of all nodes after SPREAD_MS. The shares from then until
// DELIVERY_MS show whether it is.
#define SPREAD_MS   15000
#define DELIVERY_MS 45000
#define HANDED_MAX  16 // blocks that wait for that verdict

// A new tip interrupts all miners. It costs a lender nothing unless it is a higher block of the
// pool's own chain.
static const struct token_limit tips_limit = {.count = 1, .per_ms = 2000, .burst = 20};

// The evidence of the first template on another prev than that of a found block.
enum next_tip {
    NEXT_TIP_NONE,
    NEXT_TIP_EXCUSES,    // it may be the block, follow it, or have won a race
    NEXT_TIP_LATE_RIVAL, // the lender took another block of that height, too late for a race
};

struct handed_over {
    struct hash256 id, prev;
    int64_t height;
    struct node_id lender;
    struct mono_time at;
    enum next_tip next_tip;
};

// The borrowing of one coin.
struct coin_borrowing {
    enum coin coin;
    struct borrower_coin parts;
    struct block_template *in_use; // NULL unless the work has a borrowed template
    struct block_template *next;   // has arrived, and is not reported yet
    struct token_bucket tips;
    struct mono_time expires_at; // of the work's template; MONO_NEVER: not the borrower's concern
    struct ring handed_ring;
    struct handed_over handed[HANDED_MAX];
};

struct node_borrower {
    const struct node_core *core;
    struct swarm *swarm;
    struct net_timer *timer;
    struct coin_borrowing coins[COINS_COUNT];
    struct share_votes votes;
    struct log_budget lines;
};

static struct now now_of(const struct node_borrower *borrower)
{
    return net_loop_now(borrower->core->loop);
}

static const char *chain_name(const struct node_borrower *borrower, enum coin coin)
{
    const struct pool *pool = borrower->core->pool;
    return coin == COIN_AUX ? pool->aux_chain->params.name : pool->chain->name;
}

static bool may_log(struct node_borrower *borrower)
{
    return log_budget_take(&borrower->lines, borrower->core->log, "borrow", "lenders",
                           now_of(borrower));
}

// States

bool borrower_is_allowed(const struct node_borrower *borrower, enum coin coin)
{
    const struct node_core *core = borrower->core;
    return core->config->borrow_templates && (coin == COIN_OWN || core->pool->aux_chain != NULL);
}

static bool is_in_demand(const struct node_borrower *borrower, enum coin coin)
{
    enum borrow_state state = borrower->coins[coin].parts.status->state;
    return state == BORROW_SEEKING || state == BORROW_ACTIVE;
}

static void set_state(struct node_borrower *borrower, struct coin_borrowing *of,
                      enum borrow_state state)
{
    struct borrow_status *status = of->parts.status;
    bool was_needed = is_in_demand(borrower, of->coin);
    if (status->state == state)
        return;
    status->state = state;
    status->since = now_of(borrower).mono;
    bool is_needed = is_in_demand(borrower, of->coin);
    if (is_needed != was_needed)
        swarm_borrow(borrower->swarm, of->coin, is_needed);
}

static void expire_like_daemon(struct node_borrower *borrower, struct coin_borrowing *of)
{
    int64_t after_ms = of->coin == COIN_AUX ? DAEMONS_AUX_UNSAFE_AFTER_MS
                                            : daemons_unsafe_after_ms(borrower->core->config);
    of->expires_at = mono_after(now_of(borrower).mono, after_ms);
}

static void forget_templates(struct coin_borrowing *of)
{
    block_template_release(of->in_use);
    block_template_release(of->next);
    of->in_use = of->next = NULL;
    of->expires_at = MONO_NEVER;
}

// Only an unbroken loan shows when the lender has changed its tip.
static bool is_late_rival(const struct coin_borrowing *of, const struct handed_over *handed,
                          const struct block_template *next, struct now now)
{
    const struct borrow_status *status = of->parts.status;
    return status->state == BORROW_ACTIVE && hash_equal(&status->lender, &handed->lender.hash) &&
           hash_equal(&next->lender, &handed->lender.hash) && next->height == handed->height + 1 &&
           !hash_equal(&next->prev, &handed->id) &&
           mono_is_due(mono_after(handed->at, SPREAD_MS), now);
}

static void note_tip(struct coin_borrowing *of, const struct block_template *next, struct now now)
{
    for (size_t i = 0; i < of->handed_ring.count; i++) {
        struct handed_over *handed = &of->handed[ring_at(&of->handed_ring, i, HANDED_MAX)];
        if (handed->next_tip == NEXT_TIP_NONE && !hash_equal(&handed->prev, &next->prev))
            handed->next_tip =
                is_late_rival(of, handed, next, now) ? NEXT_TIP_LATE_RIVAL : NEXT_TIP_EXCUSES;
    }
}

void borrower_want(struct node_borrower *borrower, enum coin coin, bool is_wanted)
{
    struct coin_borrowing *of = &borrower->coins[coin];
    bool is_allowed = borrower_is_allowed(borrower, coin);
    if (is_wanted) {
        if (!is_in_demand(borrower, coin))
            set_state(borrower, of, BORROW_SEEKING);
        return;
    }
    if (of->in_use != NULL && is_allowed)
        log_event(borrower->core->log, LOG_INFO, "borrow",
                  "coin daemon works, no longer borrowing templates",
                  LOG_TEXT("chain", chain_name(borrower, coin)));
    forget_templates(of);
    // The node will not see the lender's next tips.
    for (size_t i = 0; i < of->handed_ring.count; i++) {
        struct handed_over *handed = &of->handed[ring_at(&of->handed_ring, i, HANDED_MAX)];
        if (handed->next_tip == NEXT_TIP_NONE)
            handed->next_tip = NEXT_TIP_EXCUSES;
    }
    set_state(borrower, of, is_allowed ? BORROW_STANDBY : BORROW_OFF);
}

struct block_template *borrower_template(const struct node_borrower *borrower, enum coin coin)
{
    return borrower->coins[coin].in_use;
}

void borrower_continue(struct node_borrower *borrower, enum coin coin,
                       struct block_template *block_template)
{
    struct coin_borrowing *of = &borrower->coins[coin];
    forget_templates(of);
    of->in_use = block_template_hold(block_template);
    expire_like_daemon(borrower, of);
    set_state(borrower, of, BORROW_SEEKING);
}

// Templates

static struct loan_check on_check(void *context, enum coin coin, const struct bytes_view *bytes)
{
    const struct node_borrower *borrower = context;
    const struct borrower_evidence evidence = {borrower->core->sharechain, &borrower->votes,
                                               now_of(borrower)};
    struct block_template *lent =
        block_template_decode(bytes->data, bytes->size, &(struct hash256){{0}});
    struct loan_check check = {.verdict = LOAN_INVALID};
    if (lent != NULL)
        check = borrower_check(&evidence, coin, lent);
    block_template_release(lent);
    return check;
}

static void log_lender(struct node_borrower *borrower, const struct coin_borrowing *of,
                       const struct loan_lender *lender)
{
    bool is_rotation = of->parts.status->state == BORROW_ACTIVE;
    if (is_rotation ? hash_equal(&of->parts.status->lender, &lender->id.hash) : !may_log(borrower))
        return;
    char address[ENDPOINT_TEXT_SIZE];
    swarm_endpoint_text(borrower->swarm, &lender->endpoint, address);
    log_event(borrower->core->log, is_rotation ? LOG_DEBUG : LOG_INFO, "borrow",
              "borrowing templates from a peer", LOG_TEXT("chain", chain_name(borrower, of->coin)),
              LOG_TEXT("peer", address));
}

static void on_template(void *context, enum coin coin, const struct loan_lender *lender,
                        const struct bytes_view *bytes)
{
    struct node_borrower *borrower = context;
    struct coin_borrowing *of = &borrower->coins[coin];
    struct borrow_status *status = of->parts.status;
    struct now now = now_of(borrower);
    if (!is_in_demand(borrower, coin))
        return; // the network learns that at the end of the turn
    block_template_release(of->next);
    of->next = block_template_decode(bytes->data, bytes->size, &lender->id.hash);
    assert(of->next != NULL); // on_check has decoded these bytes
    // With a later minimum, the node would reject the shares of its miners. The headers give the
    // minimum that consensus needs.
    if (of->next->min_time > wall_seconds(now.wall))
        of->next->min_time = (uint32_t)wall_seconds(now.wall);
    note_tip(of, of->next, now);
    log_lender(borrower, of, lender);
    set_state(borrower, of, BORROW_ACTIVE);
    status->lender = lender->id.hash;
    status->lender_endpoint = lender->endpoint;
    status->template_at = now.mono;
    of->expires_at = MONO_NEVER;
    net_timer_start(borrower->timer, now.mono);
}

// Returns when to try again; MONO_NEVER if no template waits.
static struct mono_time report_next(struct coin_borrowing *of, struct now now)
{
    if (of->next == NULL)
        return MONO_NEVER;
    bool is_new_block = of->in_use == NULL || !hash_equal(&of->in_use->prev, &of->next->prev);
    bool has_cost =
        of->in_use == NULL || (of->coin == COIN_OWN && of->next->height > of->in_use->height);
    if (is_new_block && !has_cost && !token_bucket_take(&of->tips, &tips_limit, 1, now.mono))
        return mono_after(now.mono, (int64_t)tips_limit.per_ms);
    block_template_release(of->in_use);
    of->in_use = of->next;
    of->next = NULL;
    return MONO_NEVER;
}

static const char *end_text(enum loan_end end)
{
    switch (end) {
    case LOAN_END_ROTATED:
    case LOAN_END_NOT_NEEDED:
        break;
    case LOAN_END_DISCONNECTED:
        return "the connection has ended";
    case LOAN_END_WITHDRAWN:
        return "it has no template";
    case LOAN_END_UNUSABLE:
        return "its template does not fit the headers or the clock of this node";
    case LOAN_END_SILENT:
        return "it does not answer";
    case LOAN_END_BEHIND:
        return "its template is behind the best header";
    case LOAN_END_CONTRADICTED:
        return "the pool's recent shares contradict its tip";
    case LOAN_END_INVALID:
        return "its template is invalid";
    case LOAN_END_UNDELIVERED:
        return "it has not delivered a found block";
    }
    return NULL;
}

static void on_lender_left(void *context, enum coin coin, const struct loan_lender *lender,
                           enum loan_end end, bool is_lost)
{
    struct node_borrower *borrower = context;
    struct coin_borrowing *of = &borrower->coins[coin];
    bool is_fault = loan_end_is_fault(end);
    of->parts.status->lenders_left += is_fault ? 1 : 0;
    if (end_text(end) != NULL && may_log(borrower)) {
        char address[ENDPOINT_TEXT_SIZE];
        swarm_endpoint_text(borrower->swarm, &lender->endpoint, address);
        log_event(borrower->core->log, is_fault ? LOG_WARN : LOG_INFO, "borrow",
                  is_fault ? "leaving a faulty lender" : "lender lost",
                  LOG_TEXT("chain", chain_name(borrower, coin)), LOG_TEXT("peer", address),
                  LOG_TEXT("reason", end_text(end)));
    }
    if (!is_lost || of->parts.status->state != BORROW_ACTIVE)
        return;
    set_state(borrower, of, BORROW_SEEKING);
    expire_like_daemon(borrower, of);
    net_timer_start(borrower->timer, now_of(borrower).mono);
}

void borrower_share_became_valid(struct node_borrower *borrower, const struct new_share *share)
{
    if (share->is_own || share->is_announced || share->is_fetched ||
        !(is_in_demand(borrower, COIN_OWN) || is_in_demand(borrower, COIN_AUX)))
        return;
    struct link_view tip;
    sharechain_tip(borrower->core->sharechain, &tip);
    share_votes_add(&borrower->votes, share->share, tip.link_bits, now_of(borrower));
}

// Found blocks

void borrower_hand_over(struct node_borrower *borrower, const struct borrowed_block *block)
{
    struct coin_borrowing *of = &borrower->coins[block->coin];
    const struct block_template *lent = block->block_template;
    const struct block_template *newest = of->next != NULL ? of->next : of->in_use;
    const struct loan_block sent = {block->coin, {lent->lender}, block->id, block->bytes};
    bool is_on_tip = newest != NULL && hash_equal(&newest->prev, &lent->prev);
    of->parts.status->blocks_handed_over++;
    // Further blocks must not push out the verdict on the first.
    if (of->handed_ring.count < HANDED_MAX)
        of->handed[ring_push(&of->handed_ring, HANDED_MAX)] =
            (struct handed_over){.id = block->id,
                                 .prev = lent->prev,
                                 .height = lent->height,
                                 .lender = sent.lender,
                                 .at = now_of(borrower).mono,
                                 .next_tip = is_on_tip ? NEXT_TIP_NONE : NEXT_TIP_EXCUSES};
    // The network may bring a template within this call, which frees `newest`.
    swarm_hand_over(borrower->swarm, &sent);
}

static void on_receipt(void *context, const struct loan_block *block, enum loan_receipt receipt)
{
    struct node_borrower *borrower = context;
    const char *failure = NULL;
    switch (receipt) {
    case LOAN_RECEIPT_SUBMITTED:
    case LOAN_RECEIPT_KNOWN:
        break;
    case LOAN_RECEIPT_NO_TEMPLATE:
        failure = "the lender no longer has its template";
        break;
    case LOAN_RECEIPT_INVALID:
        failure = "the lender has refused it";
        break;
    case LOAN_RECEIPT_NONE:
        failure = "the lender has not answered";
        break;
    }
    blocks_lender_result(borrower->coins[block->coin].parts.blocks, &block->id, failure);
}

// A block is undelivered if the coin's chain has not grown since, or only by a late rival. Shares
// outweigh an excuse by templates: a lender can build on a withheld block.
static bool is_undelivered(const struct node_borrower *borrower, const struct coin_borrowing *of,
                           const struct handed_over *handed, struct now now)
{
    if (handed->next_tip == NEXT_TIP_LATE_RIVAL)
        return true;
    const struct votes_question question = {of->coin, handed->prev,
                                            mono_after(handed->at, SPREAD_MS)};
    enum votes_result stays = share_votes_ask(&borrower->votes, &question, now);
    if (stays != VOTES_TOO_FEW)
        return stays == VOTES_MAJORITY;
    // Without a lender, this node would not have learned of a new block.
    return handed->next_tip == NEXT_TIP_NONE && of->parts.status->state == BORROW_ACTIVE;
}

// Returns when the next verdict is due.
static struct mono_time judge_deliveries(struct node_borrower *borrower, struct coin_borrowing *of,
                                         struct now now)
{
    while (of->handed_ring.count > 0) {
        const struct handed_over *handed = &of->handed[ring_at(&of->handed_ring, 0, HANDED_MAX)];
        struct mono_time due = mono_after(handed->at, DELIVERY_MS);
        if (!mono_is_due(due, now))
            return due;
        if (is_undelivered(borrower, of, handed, now)) {
            blocks_lender_result(of->parts.blocks, &handed->id,
                                 "the coin's chain has not received it from the lender");
            swarm_leave_lender(borrower->swarm, of->coin, &handed->lender);
        }
        ring_pop(&of->handed_ring, HANDED_MAX);
    }
    return MONO_NEVER;
}

// Life cycle

void borrower_turn_ended(struct node_borrower *borrower, struct now now)
{
    struct mono_time next = MONO_NEVER;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_borrowing *of = &borrower->coins[coin];
        next = mono_min(next, report_next(of, now));
        next = mono_min(next, judge_deliveries(borrower, of, now));
        if (mono_is_due(of->expires_at, now))
            forget_templates(of);
        next = mono_min(next, of->expires_at);
    }
    net_timer_start(borrower->timer, next);
}

// The timer only causes a turn of the loop.
static void on_timer(void *context, struct now now)
{
    (void)context;
    (void)now;
}

struct node_borrower *borrower_new(const struct node_core *core,
                                   const struct borrower_coin coins[COINS_COUNT])
{
    struct node_borrower *borrower = memory_new(1, sizeof(*borrower));
    borrower->core = core;
    borrower->timer = net_timer_new(core->loop, on_timer, NULL);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        borrower->coins[coin] =
            (struct coin_borrowing){.coin = coin, .parts = coins[coin], .expires_at = MONO_NEVER};
    return borrower;
}

struct loan_borrower_events borrower_events(struct node_borrower *borrower)
{
    return (struct loan_borrower_events){.context = borrower,
                                         .check = on_check,
                                         .template_arrived = on_template,
                                         .lender_left = on_lender_left,
                                         .handed_over = on_receipt};
}

void borrower_connect(struct node_borrower *borrower, struct swarm *swarm)
{
    borrower->swarm = swarm;
}

void borrower_free(struct node_borrower *borrower)
{
    if (borrower == NULL)
        return;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        forget_templates(&borrower->coins[coin]);
    net_timer_free(borrower->timer);
    free(borrower);
}
