#include "node/mining/mining.h"
#include "node/mining/swarm/bans.h"
#include "node/mining/upstream/feeds.h"

#define STILL_MS 600000 // without a new tip of the own daemon, before peers are asked for headers

static void on_share_became_valid(void *context, const struct new_share *news)
{
    struct mining *mining = context;
    if (log_wants(mining->core->log, LOG_DEBUG)) {
        char text[65];
        hash_to_hex(&news->id, text);
        log_event(mining->core->log, LOG_DEBUG, "sharechain",
                  news->is_announced ? "share became a link" : "new share", LOG_TEXT("id", text));
    }
    swarm_share_became_valid(mining->swarm, news);
    chain_behind_note_share(&mining->coins[COIN_AUX].daemons.behind, news);
    waste_share_became_valid(&mining->waste, news);
    if (!news->is_announced)
        core_publish(mining->core, &(struct event){.kind = EVENT_GRAIN, .grain = news});
}

static void on_tip_changed(void *context, const struct new_tip *tip)
{
    struct mining *mining = context;
    enum log_level level = tip->depth > 0 ? LOG_INFO : LOG_DEBUG;
    if (log_wants(mining->core->log, level)) {
        char text[65];
        struct link_view link = sharechain_tip(mining->core->sharechain);
        log_event(mining->core->log, level, "sharechain",
                  tip->depth > 0 ? "switched to a heavier branch" : "new link",
                  LOG_U64("height", link.height), LOG_TEXT("id", hash_to_hex(&tip->id, text)),
                  LOG_U64("grains", link.grains_count), LOG_U64("links_left", tip->depth));
    }
    swarm_tip_changed(mining->swarm);
    fork_watch_tip_changed(&mining->forks, tip, net_loop_now(mining->core->loop));
    core_publish(mining->core, &(struct event){.kind = EVENT_LINK, .link = tip});
    if (!work_is_alone(&mining->work) && // solo jobs depend on no link, and a sync brings many
        surge_wants_job(&mining->work.surge, mining->work.mint,
                        sharechain_tip_height(mining->core->sharechain),
                        net_loop_now(mining->core->loop).mono))
        work_want(&mining->work);
}

struct sharechain_events mining_chain_events(struct mining *mining)
{
    return (struct sharechain_events){.context = mining,
                                      .share_became_valid = on_share_became_valid,
                                      .tip_changed = on_tip_changed};
}

static void on_swarm_changed(void *context)
{
    struct mining *mining = context;
    work_want(&mining->work);
}

static void on_clock_wrong(void *context, int64_t ahead_ms)
{
    struct mining *mining = context;
    struct clock_view clock;
    clock_view(&mining->clock, mining->work.block_template, &clock);
    if (clock.ahead_s == 0) // the coin's blocks refute the peers
        return;
    log_event(mining->core->log, LOG_ERROR, "network", clock.text,
              LOG_I64("seconds_ahead", ahead_ms / 1000),
              LOG_TEXT("what_to_do", clock_advice(&clock)));
}

static void on_block_arrived(void *context, const struct hash256 *share,
                             const struct chain_block *block)
{
    struct mining *mining = context;
    // The network relays the block. A daemon that returns gets it from the coin's own peers.
    if (mining->work.plan.coins[block->coin].source == WORK_SOURCE_PEERS)
        return;
    if (block->coin == COIN_AUX)
        merged_block_arrived(&mining->merged, share, block);
    else
        blocks_submit_relayed(&mining->coins[COIN_OWN].blocks, share, block->data, block->size);
}

static void on_miner_arrived(void *context, struct net_connection *connection, const uint8_t *data,
                             size_t size)
{
    struct mining *mining = context;
    miners_adopt(&mining->miners, connection, data, size);
}

static void on_template_lent(void *context, enum coin coin)
{
    struct mining *mining = context;
    lender_template_lent(mining->coins[coin].lender);
}

static enum loan_receipt on_block_handed_over(void *context, enum coin coin,
                                              const struct bytes_view *bytes)
{
    struct mining *mining = context;
    return lender_complete(mining->coins[coin].lender, bytes);
}

static bool on_aux_ids_requested(void *context, const struct hash256 *ids, enum loan_place *places,
                                 size_t count)
{
    const struct mining *mining = context;
    return lender_place_aux_ids(mining->books->ledger, ids, places, count);
}

// Templates go to the sources of their coin, results of blocks to its list, and headers to the
// work.
static struct backend_events daemon_events(struct mining *mining, enum coin coin)
{
    struct backend_events events = {
        .context = &mining->coins[coin].sources,
        .template_changed = sources_template_changed,
        .work_unsafe = sources_template_expired,
        .blocks_context = &mining->coins[coin].blocks,
        .block_result = blocks_result,
    };
    if (coin == COIN_AUX)
        return events;
    events.headers_context = &mining->work;
    // With MWEB no block can be made without a template.
    events.tip_changed = mining->core->pool->chain->has_mweb ? nullptr : work_tip_changed;
    events.headers_arrived = work_headers_arrived;
    events.has_header = work_has_header;
    events.headers_finished = work_headers_finished;
    return events;
}

static void init_coin(struct mining *mining, enum coin coin)
{
    struct coin_mining *of = &mining->coins[coin];
    of->daemons = (struct node_daemons){
        .core = mining->core, .coin = coin, .events = daemon_events(mining, coin)};
    of->sources = (struct coin_sources){.daemons = &of->daemons,
                                        .borrower = mining->borrower,
                                        .books = mining->books,
                                        .handed = &of->blocks.handed};
    of->blocks = (struct node_blocks){.core = mining->core,
                                      .stopwatch = &mining->stopwatch,
                                      .daemons = &of->daemons,
                                      .books = mining->books,
                                      .coin = coin};
    sources_open(&of->sources);
    blocks_open(&of->blocks);
    of->lender = lender_new(mining->core, mining->swarm, &of->blocks);
}

static struct node_borrower *make_borrower(struct mining *mining)
{
    struct borrower_coin coins[COINS_COUNT];
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        coins[coin] = (struct borrower_coin){.blocks = &mining->coins[coin].blocks,
                                             .status = &mining->coins[coin].borrowing};
    return borrower_new(mining->core, coins);
}

void mining_init(struct mining *mining, struct node_core *core, struct books *books)
{
    *mining = (struct mining){
        .core = core, .books = books, .stopwatch = {.core = core, .clock = net_clock_ns}};
    struct stopwatch *stopwatch = &mining->stopwatch;
    mining->borrower = make_borrower(mining);
    const struct swarm_events events = {
        .context = mining,
        .borrower = borrower_events(mining->borrower),
        .changed = on_swarm_changed,
        .clock_wrong = on_clock_wrong,
        .block_arrived = on_block_arrived,
        .miner_arrived = on_miner_arrived,
        .lender = {mining, on_template_lent, on_block_handed_over, on_aux_ids_requested}};
    struct swarm *swarm = swarm_new(core, stopwatch, &events);
    mining->swarm = swarm;
    borrower_connect(mining->borrower, swarm);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        init_coin(mining, coin);
    own_credit_init(&mining->credit, core, &mining->work);
    mining->chain_news = (struct chain_news){.core = core, .credit = &mining->credit.watch};
    mining->forks.core = core;
    mining->clock =
        (struct node_clock){.core = core, .swarm = swarm, .tip_ages = &mining->tip_ages};
    mining->merged = (struct node_merged){
        .core = core, .swarm = swarm, .daemons = &mining->coins[COIN_AUX].daemons};
    mining->waste = (struct node_waste){.work = &mining->work, .books = books};
    mining->own_shares = (struct node_own_shares){.core = core,
                                                  .stopwatch = stopwatch,
                                                  .swarm = swarm,
                                                  .coins = mining->coins,
                                                  .borrower = mining->borrower,
                                                  .work = &mining->work};
    mining->miners = (struct node_miners){.core = core,
                                          .stopwatch = stopwatch,
                                          .swarm = swarm,
                                          .books = books,
                                          .efficiency = &books->efficiency.coins[COIN_OWN],
                                          .work = &mining->work,
                                          .waste = &mining->waste,
                                          .own_shares = &mining->own_shares,
                                          .credit = &mining->credit,
                                          .coins = mining->coins};
    miners_init(&mining->miners); // makes the engine that gets the work
    mining->work = (struct node_work){.core = core,
                                      .stopwatch = stopwatch,
                                      .stratum = mining->miners.stratum,
                                      .feeds = mining->miners.feeds,
                                      .swarm = swarm,
                                      .coins = mining->coins,
                                      .merged = &mining->merged,
                                      .clock = &mining->clock};
    work_open(&mining->work);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        mining->coins[coin].check = self_check_new(&mining->work, &mining->coins[coin].daemons,
                                                   &mining->coins[coin].self_check);
}

bool mining_open_daemons(struct mining *mining, enum coin coin, struct error *error)
{
    struct coin_mining *of = &mining->coins[coin];
    if (coin == COIN_AUX ? !merged_open(&mining->merged, error)
                         : !daemons_open(&of->daemons, error))
        return false;
    if (coin == COIN_OWN)
        work_daemons_changed(&mining->work);
    if (of->daemons.is_removed)
        sources_drop_own(&of->sources);
    self_check_daemons_changed(of->check);
    blocks_resume(&of->blocks);
    return true;
}

bool mining_open(struct mining *mining, struct error *error)
{
    return miners_open(&mining->miners, error) && mining_open_daemons(mining, COIN_OWN, error) &&
           mining_open_daemons(mining, COIN_AUX, error);
}

bool mining_load_blocks(struct mining *mining)
{
    blocks_resume(&mining->coins[COIN_OWN].blocks);
    blocks_resume(&mining->coins[COIN_AUX].blocks);
    return ledger_is_loaded(mining->books->ledger);
}

void mining_configure(struct mining *mining)
{
    miners_set_limits(&mining->miners);
    miners_configure_devices(&mining->miners);
    daemons_configure(&mining->coins[COIN_OWN].daemons);
    borrower_configure(mining->borrower);
    swarm_follow_site(mining->swarm);
    feeds_configure(mining->miners.feeds, mining->core->config);
}

// A stored verdict says nothing about the age of the first blocks after a restart. And if peers
// have newer headers, old blocks show a late daemon rather than a wrong clock.
static bool do_tips_refute_clock(const struct mining *mining)
{
    const struct tip_ages *ages = &mining->tip_ages;
    return ages->state == TIPS_OLD && ages->is_measured &&
           ages->last.height >=
               header_chain_best(sharechain_headers(mining->core->sharechain))->height;
}

static void follow_books(struct mining *mining, struct now now)
{
    const struct books_tips tips = {
        .is_behind = mining->chain_news.seen.is_behind,
        .aux = mining->merged.block_template,
        .block_s = clock_block_time(&mining->clock, mining->work.block_template)};
    struct book_clock *clock = &mining->books->clock;
    if (do_tips_refute_clock(mining))
        book_clock_see_old_blocks(clock, tip_ages_last_s(&mining->tip_ages, now), now);
    books_follow(mining->books, &tips, now);
    if (!mining->has_tidied_bans && book_clock_is_confirmed(clock))
        mining->has_tidied_bans =
            bans_remove_ended(mining->core->store, book_clock_reached(clock, now));
}

// The work behind statements becomes durable with the shares that earn credit, and so needs no
// commit of its own.
static void commit_shares(struct mining *mining, struct now now)
{
    if (!own_shares_take_commit(&mining->own_shares))
        return;
    work_days_join_commit(mining->books->work_days, now);
    store_flush(mining->core->store);
}

// A borrower follows the best header. Otherwise a lender could make blocks look old without any
// proof of work, by lending on earlier ones.
static void follow_tip(struct mining *mining, struct now now)
{
    tip_ages_follow_clock(&mining->tip_ages, now);
    const struct block_template *newest = mining->work.block_template;
    const struct header_chain *headers = sharechain_headers(mining->core->sharechain);
    if (newest == nullptr)
        return;
    const struct header_node *tip = block_template_is_borrowed(newest)
                                        ? header_chain_best(headers)
                                        : header_chain_find(headers, &newest->prev);
    if (tip == nullptr)
        return;
    // A block that was found here has the time of this clock, and so says nothing about it.
    const struct ledger_block *block = ledger_find(mining->books->ledger, COIN_OWN, &tip->id);
    if (block == nullptr || !block_is_found_here(block))
        tip_ages_follow(&mining->tip_ages, tip->height, tip->time, now);
}

static void follow_line(struct mining *mining, struct now now)
{
    const struct header_node *best =
        header_chain_best(sharechain_headers(mining->core->sharechain));
    // Another node of this site, or a borrower, delivers its blocks without the line too.
    const struct line_evidence evidence = {
        .has_outside_peer = swarm_has_outside_peer(mining->swarm),
        .spacing_s = mining->core->pool->chain->spacing,
        .level = header_level(best),
        .is_own_block =
            ledger_find(mining->books->ledger, COIN_OWN, &best->id) != nullptr ||
            blocks_handed_find(&mining->coins[COIN_OWN].blocks.handed, &best->id) != nullptr};
    line_doubt_follow(&mining->doubt, &evidence, now.mono);
    // A first node has no members whose links it could push out. That of a site may have some.
    if (swarm_is_first_node(mining->swarm) && !config_is_site(mining->core->config))
        mining->doubt = (struct line_doubt){.state = LINE_UNARMED};
}

// Templates go to borrowers before the own jobs are made, which takes longer.
static void follow_plan(struct mining *mining, struct now now)
{
    struct node_work *work = &mining->work;
    borrower_turn_ended(mining->borrower, now);
    work->facts.has_had_aux_daemon = (mining->firsts.reached & FIRST_AUX_DAEMON) != 0;
    work_follow_sources(work);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_mining *of = &mining->coins[coin];
        if (blocks_take_rejection(&of->blocks))
            self_check_soon(of->check, now);
        self_check_turn_ended(of->check, now);
        lender_turn_ended(of->lender, work->plan.coins[coin].may_lend ? of->sources.own : nullptr,
                          now);
    }
    // In a live upgrade, the earlier process writes to the store until the books are opened.
    bool has_books = mining->books->ledger != nullptr;
    if (has_books) {
        follow_tip(mining, now);
        tip_ages_follow_store(&mining->tip_ages, mining->core->store);
        follow_line(mining, now);
    }
    work_set_doubts(work, mining->doubt.state == LINE_IN_DOUBT, mining->tip_ages.state == TIPS_OLD);
    if (work->is_wanted)
        work_make(work);
    if (has_books) {
        firsts_follow(&mining->firsts, work);
        home_address_follow(&mining->miners.home, mining->core, now);
        heat_follow(&mining->miners.heat, mining->core->config->temperature_limit_c, now);
    }
}

// Headers usually come with shares. If no other node mines, only a poll shows that the own daemon
// is behind, or what has become of a find.
static void poll_headers(struct mining *mining, struct now now)
{
    const struct coin_mining *of = &mining->coins[COIN_OWN];
    const struct chain_behind *behind = &of->daemons.behind;
    bool is_still = of->sources.own != nullptr && !hash_is_zero(&behind->tip) &&
                    mono_is_due(mono_after(behind->tip_at, STILL_MS), now);
    if (is_still || blocks_need_headers(&of->blocks))
        swarm_poll_headers(mining->swarm, now);
}

// The notice of a replacement comes first, because it needs the samples that a strike deletes.
static void follow_credit(struct mining *mining, struct now now)
{
    if (!chain_news_turn_ended(&mining->chain_news, mining->swarm, now))
        return;
    own_credit_follow(&mining->credit, now);
    fork_watch_follow(&mining->forks, mining->books->miner_book, mining->chain_news.seen.is_behind,
                      now);
}

void mining_turn_ended(struct mining *mining, struct now now)
{
    commit_shares(mining, now);
    if (!mining->core->is_stopping)
        follow_plan(mining, now);
    stratum_defer_jobs(mining->miners.stratum, work_waits_for_parser(&mining->work));
    if (!stratum_owes_clean_jobs(mining->miners.stratum))
        stopwatch_work_sent(&mining->stopwatch);
    follow_credit(mining, now);
    miners_deadline(&mining->miners);
    waste_turn_ended(&mining->waste, now);
    follow_books(mining, now);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        blocks_turn_ended(&mining->coins[coin].blocks, now);
        blocks_find_losses(
            &mining->coins[coin].blocks,
            coin == COIN_AUX ? mining->merged.block_template : mining->work.block_template, now);
        daemons_turn_ended(&mining->coins[coin].daemons, now);
    }
    poll_headers(mining, now);
    swarm_turn_ended(mining->swarm, now);
    stopwatch_turn_ended(&mining->stopwatch, net_loop_idle_ns(mining->core->loop));
}

void mining_store_woken(struct mining *mining)
{
    const struct node_core *core = mining->core;
    stopwatch_store_woken(&mining->stopwatch, core->store);
    stratum_release(mining->miners.stratum, store_durable(core->store), net_loop_now(core->loop));
    swarm_store_woken(mining->swarm);
}

void mining_stop(struct mining *mining)
{
    fork_watch_finish(&mining->forks, mining->books->miner_book, net_loop_now(mining->core->loop));
    stratum_drain(mining->miners.stratum, net_loop_now(mining->core->loop));
    miners_close_listeners(&mining->miners);
    swarm_stop(mining->swarm);
}

void mining_close(struct mining *mining)
{
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        self_check_free(mining->coins[coin].check);
        daemons_close(&mining->coins[coin].daemons);
        sources_drop_own(&mining->coins[coin].sources);
    }
    miners_close(&mining->miners);
    own_credit_save(&mining->credit);
    merged_close(&mining->merged);
    work_close(&mining->work);
    swarm_free(mining->swarm); // after the parts that use it
    borrower_free(mining->borrower);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        lender_free(mining->coins[coin].lender);
        blocks_close(&mining->coins[coin].blocks);
    }
}
