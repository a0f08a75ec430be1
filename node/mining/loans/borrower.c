#include "node/mining/loans/borrower.h"
#include <stdlib.h>
#include "node/base/telemetry/log_limit.h"
#include "node/base/memory.h"
#include "node/io/pool/coins.h"
#include "node/mining/loans/borrower_check.h"
#include "node/mining/loans/borrower_empty.h"
#include "node/mining/loans/borrower_handed.h"
#include "node/mining/loans/borrower_offers.h"
#include "node/mining/loans/borrower_vouch.h"
#include "node/mining/daemons/daemons.h"
#include "node/mining/swarm/swarm.h"

#define SUCCESSOR_MS  3000 // for a connected peer to replace a template that must not serve on
#define LOOK_MS       1000 // between two looks at the configuration and the network
#define EMPTY_RENEW_S 30   // an empty block gets a new time as often as a daemon's template
#define RESUMED_S     600  // a block of the last process is judged if it is this recent
// After a live upgrade, a lender without an open port must dial again, which it does after 30 s.
#define RECONNECT_MS 60000

static_assert(CONFIG_LIST_MAX <= LOAN_NAMED_MAX, "the network takes all named lenders");

// Limits changes of the tip, because each interrupts all miners. A lender can invent them at no
// cost, except for a higher block of the pool's own coin.
static const struct token_limit tips_limit = {.count = 1, .per_ms = 2000, .burst = 20};

// The borrowing of one coin.
struct coin_borrowing {
    enum coin coin;
    struct borrower_coin parts;
    struct block_template *in_use; // nullptr unless the work has a borrowed template
    struct block_template *next;   // has arrived, and is not reported yet
    struct token_bucket tips;
    struct mono_time expires_at; // of the work's template; MONO_NEVER: not the borrower's concern
    uint32_t loans_lost;
    bool has_resumed; // resume_blocks has run
    bool has_old_tip; // a tip was refused as too old, and no template was accepted since
    struct borrower_handed handed;
    struct borrower_vouch vouch;
};

struct node_borrower {
    const struct node_core *core;
    struct swarm *swarm;
    struct net_timer *timer;
    struct coin_borrowing coins[COINS_COUNT];
    struct loan_trust trust;
    struct mono_time look_at;
    struct lent_aux_tips aux_tips;
    struct empty_choice empty;
    struct borrower_offers offers;
    struct log_budget lines;
};

static struct now now_of(const struct node_borrower *borrower)
{
    return net_loop_now(borrower->core->loop);
}

static const char *chain_name(const struct node_borrower *borrower, enum coin coin)
{
    return pool_coins_chain(borrower->core->pool, coin)->name;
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
    return config_borrows(core->config) && (coin == COIN_OWN || core->pool->aux_chain != nullptr);
}

static bool is_in_demand(const struct node_borrower *borrower, enum coin coin)
{
    enum borrow_state state = borrower->coins[coin].parts.status->state;
    return state == BORROW_SEEKING || state == BORROW_ACTIVE;
}

static void read_trust(struct node_borrower *borrower)
{
    const struct node_core *core = borrower->core;
    struct loan_trust *trust = &borrower->trust;
    trust->trusts_all = core->config->secret[0] != '\0';
    trust->named_count = core->config->lender.count;
    for (size_t i = 0; i < trust->named_count; i++)
        (void)hash_from_hex(&trust->named[i].hash, core->config->lender.items[i]);
    trust->allows_empty_blocks = chain_allows_empty_blocks(core->pool->chain);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        borrower_bars_review(&borrower->coins[coin].handed.bars, trust, now_of(borrower));
    swarm_trust(borrower->swarm, trust);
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
    if (is_needed == was_needed)
        return;
    read_trust(borrower);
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
    of->in_use = of->next = nullptr;
    of->expires_at = MONO_NEVER;
}

static const struct block_template *newest_of(const struct coin_borrowing *of)
{
    return of->next != nullptr ? of->next : of->in_use;
}

static bool mines_empty_blocks(const struct coin_borrowing *of)
{
    return of->parts.status->state == BORROW_ACTIVE &&
           of->parts.status->source == BORROW_EMPTY_BLOCKS;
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
    if (of->in_use != nullptr && is_allowed)
        log_event(borrower->core->log, LOG_INFO, "borrow",
                  "coin daemon works, no longer borrowing templates",
                  LOG_TEXT("chain", chain_name(borrower, coin)));
    forget_templates(of);
    borrower_handed_clear(&of->handed); // the node will not see the lender's next tips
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
    of->expires_at = mono_after(now_of(borrower).mono,
                                coin == COIN_AUX ? DAEMONS_AUX_UNSAFE_AFTER_MS : RECONNECT_MS);
    set_state(borrower, of, BORROW_SEEKING);
}

// Templates

static struct borrower_evidence evidence_of(struct node_borrower *borrower)
{
    const struct block_template *aux = newest_of(&borrower->coins[COIN_AUX]);
    return (struct borrower_evidence){.chain = borrower->core->sharechain,
                                      .aux_tips = &borrower->aux_tips,
                                      .aux_height = aux == nullptr ? 0 : aux->height,
                                      .now = now_of(borrower)};
}

static struct loan_check on_check(void *context, enum coin coin, const struct bytes_view *bytes)
{
    const struct borrower_evidence evidence = evidence_of(context);
    struct block_template *lent =
        block_template_decode(bytes->data, bytes->size, &(struct hash256){});
    struct loan_check check = {.verdict = LOAN_INVALID};
    if (lent != nullptr)
        check = borrower_check(&evidence, coin, lent);
    block_template_release(lent);
    return check;
}

static void log_lender(struct node_borrower *borrower, const struct coin_borrowing *of,
                       const struct loan_lender *lender)
{
    bool is_rotation = of->parts.status->state == BORROW_ACTIVE && !mines_empty_blocks(of);
    if (is_rotation ? hash_equal(&of->parts.status->lender, &lender->id.hash) : !may_log(borrower))
        return;
    char address[ENDPOINT_TEXT_SIZE];
    swarm_endpoint_text(borrower->swarm, &lender->endpoint, address);
    log_event(borrower->core->log, is_rotation ? LOG_DEBUG : LOG_INFO, "borrow",
              "borrowing templates from a peer", LOG_TEXT("chain", chain_name(borrower, of->coin)),
              LOG_TEXT("peer", address));
}

// Takes over the template. The lender is zeros for an empty block.
static void take(struct node_borrower *borrower, struct coin_borrowing *of,
                 struct block_template *next, const struct loan_lender *lender)
{
    struct borrow_status *status = of->parts.status;
    struct now now = now_of(borrower);
    const struct block_template *last = newest_of(of);
    if (last != nullptr && hash_equal(&last->lender, &next->lender) && next->time > last->time)
        borrower_handed_note_renewal(&of->handed, next, now);
    if (!mines_empty_blocks(of))
        status->empty_since = now.mono;
    block_template_release(of->next);
    of->next = next;
    next->loans_lost = of->loans_lost;
    of->has_old_tip = false;
    of->expires_at = MONO_NEVER;
    borrower_handed_note_tip(&of->handed, next, now);
    set_state(borrower, of, BORROW_ACTIVE);
    status->source =
        block_template_is_empty_block(next) ? BORROW_EMPTY_BLOCKS : BORROW_FROM_TRUSTED;
    status->lender = lender->id.hash;
    status->lender_endpoint = lender->endpoint;
    status->template_at = now.mono;
    net_timer_start(borrower->timer, now.mono);
}

static void on_template(void *context, enum coin coin, const struct loan_lender *lender,
                        const struct bytes_view *bytes)
{
    struct node_borrower *borrower = context;
    int64_t clock = wall_seconds(now_of(borrower).wall);
    if (!is_in_demand(borrower, coin))
        return; // the network learns that at the end of the turn
    struct block_template *lent = block_template_decode(bytes->data, bytes->size, &lender->id.hash);
    assert(lent != nullptr); // on_check has decoded these bytes
    // With a later minimum, the node would reject the shares of its miners. The headers give the
    // minimum that consensus needs.
    if (lent->min_time > clock)
        lent->min_time = (uint32_t)clock;
    log_lender(borrower, &borrower->coins[coin], lender);
    take(borrower, &borrower->coins[coin], lent, lender);
}

// Ends the template in the next turn.
static void leave_tip(struct node_borrower *borrower, struct coin_borrowing *of)
{
    if (may_log(borrower))
        log_event(borrower->core->log, LOG_WARN, "borrow", "no peer has a recent tip",
                  LOG_TEXT("chain", chain_name(borrower, of->coin)));
    set_state(borrower, of, BORROW_SEEKING);
    of->expires_at = now_of(borrower).mono;
    net_timer_start(borrower->timer, of->expires_at);
}

static bool is_same_work(const struct block_template *a, const struct block_template *b)
{
    return hash_equal(&a->prev, &b->prev) && a->bits == b->bits &&
           llabs((int64_t)a->time - b->time) < EMPTY_RENEW_S;
}

static void on_tips(void *context, const struct hash256 *tips, size_t count)
{
    struct node_borrower *borrower = context;
    struct coin_borrowing *of = &borrower->coins[COIN_OWN];
    const struct sharechain *chain = borrower->core->sharechain;
    struct now now = now_of(borrower);
    if (!is_in_demand(borrower, COIN_OWN))
        return;
    // The remembered header may be older than the template of a lender that was just lost.
    if (!mines_empty_blocks(of))
        borrower->empty = (struct empty_choice){.is_led = false};
    const struct header_node *prev =
        borrower_empty_choose(&borrower->empty, chain, tips, count, now);
    if (prev == nullptr) {
        of->has_old_tip = borrower->empty.has_old_tip;
        if (mines_empty_blocks(of))
            leave_tip(borrower, of);
        return;
    }
    struct block_template *empty = borrower_empty_template(&borrower->empty, chain, prev, now);
    if (mines_empty_blocks(of) && is_same_work(newest_of(of), empty)) {
        block_template_release(empty);
        return;
    }
    if (!mines_empty_blocks(of) && may_log(borrower))
        log_event(borrower->core->log, LOG_INFO, "borrow", "no trusted lender, mining empty blocks",
                  LOG_TEXT("chain", chain_name(borrower, COIN_OWN)));
    take(borrower, of, empty, &(struct loan_lender){.id = {}});
}

// Puts the waiting template into use, if tips_limit allows. Returns when to try again; MONO_NEVER
// if no template waits any more.
static struct mono_time report_next(struct coin_borrowing *of, struct now now)
{
    if (of->next == nullptr)
        return MONO_NEVER;
    bool is_new_block = of->in_use == nullptr || !hash_equal(&of->in_use->prev, &of->next->prev);
    bool has_cost =
        of->in_use == nullptr || (of->coin == COIN_OWN && of->next->height > of->in_use->height);
    if (is_new_block && !has_cost && !token_bucket_take(&of->tips, &tips_limit, 1, now.mono))
        return mono_after(now.mono, (int64_t)tips_limit.per_ms);
    block_template_release(of->in_use);
    of->in_use = of->next;
    of->next = nullptr;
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
    case LOAN_END_UNTRUSTED:
        return "it is no longer trusted";
    case LOAN_END_INVALID:
        return "its template is invalid";
    case LOAN_END_UNDELIVERED:
        return "it has not delivered a found block";
    }
    return nullptr;
}

static void on_lender_left(void *context, enum coin coin, const struct loan_lender *lender,
                           enum loan_end end, bool is_lost)
{
    struct node_borrower *borrower = context;
    struct coin_borrowing *of = &borrower->coins[coin];
    bool is_fault = loan_end_is_fault(end);
    of->parts.status->lenders_left += is_fault ? 1 : 0;
    if (end_text(end) != nullptr && may_log(borrower)) {
        char address[ENDPOINT_TEXT_SIZE];
        swarm_endpoint_text(borrower->swarm, &lender->endpoint, address);
        log_event(borrower->core->log, is_fault ? LOG_WARN : LOG_INFO, "borrow",
                  is_fault ? "leaving a faulty lender" : "lender lost",
                  LOG_TEXT("chain", chain_name(borrower, coin)), LOG_TEXT("peer", address),
                  LOG_TEXT("reason", end_text(end)));
    }
    if (!is_lost || of->parts.status->state != BORROW_ACTIVE)
        return;
    of->loans_lost++;
    borrower_handed_excuse(&of->handed);
    set_state(borrower, of, BORROW_SEEKING);
    expire_like_daemon(borrower, of);
    if (end == LOAN_END_UNDELIVERED || end == LOAN_END_UNTRUSTED)
        of->expires_at = mono_after(now_of(borrower).mono, SUCCESSOR_MS);
    borrower->look_at = now_of(borrower).mono;
    net_timer_start(borrower->timer, borrower->look_at);
}

// Found blocks

static void await_verdict(struct coin_borrowing *of, struct handed_over block, struct now now)
{
    borrower_handed_add(&of->handed, block, now);
    if (newest_of(of) != nullptr)
        borrower_handed_note_tip(&of->handed, newest_of(of), now);
}

void borrower_hand_over(struct node_borrower *borrower, const struct borrowed_block *block)
{
    struct coin_borrowing *of = &borrower->coins[block->coin];
    const struct block_template *lent = block->block_template;
    const struct loan_block sent = {block->coin, {lent->lender}, block->id, block->bytes};
    of->parts.status->blocks_handed_over++;
    if (block_template_is_empty_block(lent)) {
        borrower_offers_add(&borrower->offers, &block->id, lent->height, block->bytes);
        return;
    }
    bool is_unbroken =
        of->parts.status->state == BORROW_ACTIVE && lent->loans_lost == of->loans_lost;
    await_verdict(of,
                  (struct handed_over){.id = block->id,
                                       .height = lent->height,
                                       .lender = sent.lender,
                                       .is_excused = !is_unbroken,
                                       .is_on_newest = lent == newest_of(of)},
                  now_of(borrower));
    swarm_hand_over(borrower->swarm, &sent);
}

static void on_receipt(void *context, const struct loan_block *block, enum loan_receipt receipt)
{
    struct node_borrower *borrower = context;
    borrower_handed_note_receipt(&borrower->coins[block->coin].handed, &block->id, receipt,
                                 now_of(borrower));
}

static void on_aux_ids(void *context, const struct hash256 *ids, const enum loan_place *places,
                       size_t count)
{
    struct node_borrower *borrower = context;
    borrower_vouch_receive(&borrower->coins[COIN_AUX].vouch, ids, places, count);
}

// Continues with the finds of earlier processes that no daemon has judged.
static void resume_blocks(struct node_borrower *borrower, struct coin_borrowing *of, struct now now)
{
    const struct ledger *ledger = of->parts.blocks->books->ledger;
    if (of->has_resumed || ledger == nullptr)
        return;
    of->has_resumed = true;
    struct ledger_list found = ledger_found(ledger, of->coin);
    for (size_t i = 0; i < found.count; i++) {
        const struct ledger_block *block = found.items[i];
        const struct block_find *find = &block->find;
        bool is_recent = wall_seconds(now.wall) - find->found_at < RESUMED_S;
        if (block->state != BLOCK_PENDING || block_is_refused(block) || find->found_ns != 0)
            continue;
        if (find->is_kept && of->coin == COIN_OWN && borrower->trust.allows_empty_blocks)
            borrower_offers_add(&borrower->offers, &block->id, block->height,
                                (struct bytes_view){nullptr, 0});
        if (!find->is_kept && (!find->has_fate || (is_recent && block_is_taken(block))))
            await_verdict(
                of,
                (struct handed_over){.id = block->id, .height = block->height, .is_excused = true},
                now);
    }
}

// Life cycle

static void update_status(const struct node_borrower *borrower, const struct coin_borrowing *of)
{
    const struct loan_trust *trust = &borrower->trust;
    const struct loan_stats stats = swarm_loans(borrower->swarm, of->coin);
    struct borrow_status *status = of->parts.status;
    status->lack =
        trust->named_count > 0 && stats.named == 0 ? BORROW_LACKS_CONNECTION : BORROW_LACKS_OFFER;
    if (of->has_old_tip)
        status->lack = BORROW_LACKS_NEW_BLOCK;
    if (!loan_trust_has_source(trust, of->coin))
        status->lack = BORROW_LACKS_TRUST;
    status->barred_until = stats.barred_until;
    status->barred = stats.barred.id.hash;
    status->has_spoiled_block = stats.barred_for == LOAN_END_UNDELIVERED;
    borrower_bars_report(&of->handed.bars, status, now_of(borrower));
}

// The network causes a turn each second while a coin is borrowed.
static void look(struct node_borrower *borrower, struct now now)
{
    struct coin_borrowing *aux = &borrower->coins[COIN_AUX];
    const struct borrower_evidence evidence = evidence_of(borrower);
    borrower->look_at = mono_after(now.mono, LOOK_MS);
    read_trust(borrower);
    if (newest_of(aux) != nullptr && borrower_check_is_stalled(&evidence, &newest_of(aux)->prev)) {
        aux->has_old_tip = true;
        leave_tip(borrower, aux);
    }
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_borrowing *of = &borrower->coins[coin];
        borrower_vouch_look(&of->vouch, of->in_use, of->parts.status->state == BORROW_ACTIVE, now);
        if (!is_in_demand(borrower, coin))
            continue;
        resume_blocks(borrower, of, now);
        update_status(borrower, of);
    }
}

void borrower_configure(struct node_borrower *borrower)
{
    borrower->look_at = now_of(borrower).mono;
}

void borrower_turn_ended(struct node_borrower *borrower, struct now now)
{
    if (mono_is_due(borrower->look_at, now))
        look(borrower, now);
    struct mono_time next = borrower_offers_step(&borrower->offers, now);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_borrowing *of = &borrower->coins[coin];
        next = mono_min(next, report_next(of, now));
        next = mono_min(next, borrower_handed_judge(&of->handed, of->parts.status, now));
        if (mono_is_due(of->expires_at, now))
            forget_templates(of);
        next = mono_min(next, of->expires_at);
    }
    net_timer_start(borrower->timer, next);
}

struct node_borrower *borrower_new(const struct node_core *core,
                                   const struct borrower_coin coins[COINS_COUNT])
{
    struct node_borrower *borrower = memory_new(1, sizeof(*borrower));
    borrower->core = core;
    borrower->timer = net_timer_new(core->loop, nullptr, nullptr);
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
                                         .handed_over = on_receipt,
                                         .tips_seen = on_tips,
                                         .aux_ids_arrived = on_aux_ids};
}

void borrower_connect(struct node_borrower *borrower, struct swarm *swarm)
{
    borrower->swarm = swarm;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_borrowing *of = &borrower->coins[coin];
        of->handed = (struct borrower_handed){.blocks = of->parts.blocks,
                                              .swarm = swarm,
                                              .bars = {.blocks = of->parts.blocks, .swarm = swarm}};
        of->vouch = (struct borrower_vouch){.blocks = of->parts.blocks, .swarm = swarm};
    }
    borrower->offers =
        (struct borrower_offers){.blocks = borrower->coins[COIN_OWN].parts.blocks, .swarm = swarm};
}

void borrower_free(struct node_borrower *borrower)
{
    if (borrower == nullptr)
        return;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        forget_templates(&borrower->coins[coin]);
    borrower_offers_clear(&borrower->offers);
    net_timer_free(borrower->timer);
    free(borrower);
}
