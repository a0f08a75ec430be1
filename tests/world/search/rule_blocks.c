// Every found block reaches the chain, or is reported as lost. Each block of each coin has two
// checks:
//
//   at once   If its site has had a good source for long, the coin's network has the block.
//             A daemon with another activation does not find the block of its node invalid.
//   later     If it is not in the chain, the finder lists it as lost and has notified its owner.
//             Each node with a current daemon that got its share lists it, too: as a fault, if
//             it had no rival. A block in the chain pays the miners in full.
#include "tests/world/search/delays.h"
#include "tests/world/search/hashing.h"
#include "tests/world/search/judge.h"
#include "tests/world/search/story.h"

// Until no job of an earlier source is left.
#define SETTLED_MS (DELAY_DAEMON_SILENT + DELAY_LENDER_LOST + DELAY_LOOK)
#define REPORT_MS  (DELAY_BLOCK_LOST + DELAY_NOTIFY_BLOCKS + DELAY_LOOK)

struct blocks_memory {
    size_t delivered_count;                              // finds that have had the first check
    size_t reported_counts[PLAN_SITES_MAX][COINS_COUNT]; // and the second one, at this site
    const struct block_entry *tips[COINS_COUNT];
    struct spell grows[COINS_COUNT];
};

static const char *coin_word(enum coin coin)
{
    return coin == COIN_AUX ? "Dogecoin " : "";
}

// borrowing.md, "Limits": only the lender of a template can complete its block.
static bool are_lenders_steady(const struct judge *judge, enum coin coin)
{
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        int64_t calm_since_ms = stage_now(stage) - SETTLED_MS;
        if (judge->sources.sites[site->number].coins[coin].is_current.since_ms > calm_since_ms ||
            site->changed_ms > calm_since_ms)
            return false;
    }
    return true;
}

static void check_delivery(struct judge *judge, const struct find *find, enum coin coin)
{
    const struct coin_sources *own = &judge->sources.sites[find->device->site->number].coins[coin];
    bool is_sure = spell_has_lasted(&own->is_current, SETTLED_MS) ||
                   (spell_has_lasted(&own->is_good, SETTLED_MS) && are_lenders_steady(judge, coin));
    if (find->is_block[coin] && find->is_on_tip[coin] && is_sure &&
        stage_find_block(judge->stage->networks[coin], find, coin) == nullptr)
        judge_fail(judge, "spoiled block",
                   "the %sblock %s of device %s is lost, although its node has a good source",
                   coin_word(coin), find->share.block_id, find->device->name);
    if (!spell_has_lasted(&own->disagrees, SETTLED_MS) ||
        !spell_has_lasted(&own->is_astray, SETTLED_MS))
        return;
    const struct coin_daemon *daemon = find->device->site->daemons[coin];
    const struct block_entry *block = stage_find_block(daemon, find, coin);
    struct header header = header_decode(find->share.task.work.header);
    // A daemon keeps no entry of a block with a wrong header, or a coinbase that is not final.
    bool is_due = find->is_block[coin] && hash_equal(&header.prev, stage_tip(daemon));
    if (block != nullptr ? block->is_invalid : is_due)
        judge_fail(judge, "refused block", "the daemon of device %s refuses its block %s",
                   find->device->name, find->share.block_id);
}

static bool was_notified(const struct site *site, const struct find *find)
{
    static const char *const words[] = {"lost_block", "block_lost", "block_rejected"};
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        for (struct json_value message = json_first(inbox_messages(site->inbox, words[i]));
             json_exists(message); message = json_next(message)) {
            if (integer_at(message, "body.at") >=
                world_start(shoal_world(site->node)) +
                    (find->at_ms + site->clock_ahead_min_ms) / SECOND)
                return true;
        }
    }
    return false;
}

// The id of an auxiliary block that the network lacks is not known here, so its height stands in.
static struct json_value find_lost_row(const struct site *site, const struct find *find,
                                       enum coin coin, const struct block_entry *block)
{
    char known_id[65];
    const char *id = coin == COIN_OWN ? find->share.block_id : nullptr;
    if (block != nullptr) {
        hash_to_display(&block->block.id, known_id);
        id = known_id;
    }
    struct json_value blocks = shoal_ask(site->node, "{\"command\":\"blocks\",\"limit\":500}");
    for (struct json_value row =
             json_first(value_at(blocks, coin == COIN_AUX ? "aux.lost" : "lost"));
         json_exists(row); row = json_next(row)) {
        if (id == nullptr ? integer_at(row, "height") == find->aux_height
                          : json_text_equals(json_get(row, "id"), id))
            return row;
    }
    return (struct json_value){};
}

// The coinbase pays only devices of the pool, and that of a solo device pays only the finder.
static void check_payment(struct judge *judge, const struct find *find, enum coin coin,
                          int64_t height)
{
    const struct stage *stage = judge->stage;
    const struct coin_daemon *network = stage->networks[coin];
    const struct chain *chain = coin_daemon_chain(network);
    int64_t paid_sats = 0;
    for (size_t i = 0; i < judge_miners_count(judge); i++) {
        if (!find->device->is_solo || i == find->device->number)
            paid_sats += coin_daemon_paid(network, height, judge_miner(judge, i, coin).address);
    }
    // A solo job has the value of the daemon's template, even if that daemon is wrong.
    bool may_be_less = find->has_other_rules && !find->is_for_pool;
    if (paid_sats != coin_daemon_block(network, height).value_sats ||
        (!may_be_less && paid_sats < (int64_t)chain_reward(chain, chain_at(chain, height - 1))))
        judge_fail(judge, "unpaid block", "the %sblock %lld of device %s pays its miners only %lld",
                   coin_word(coin), (long long)height, find->device->name, (long long)paid_sats);
}

// True if the network's first block of that height came too late for a race.
static bool had_no_rival(const struct stage *stage, const struct find *find, enum coin coin)
{
    struct header header = header_decode(find->share.task.work.header);
    const struct block_entry *own = stage_find_block(stage->networks[coin], find, coin);
    // A block that was in the chain and was replaced has lost a race.
    if (!find->is_on_tip[coin] || (own != nullptr && own->was_connected))
        return false;
    const struct chain *chain = coin_daemon_chain(stage->networks[coin]);
    int64_t height =
        coin == COIN_AUX ? find->aux_height : chain_find(chain, &header.prev)->height + 1;
    size_t cursor = 0;
    for (const struct block_entry *entry; (entry = chain_next(chain, &cursor)) != nullptr;) {
        if (entry->height == height &&
            entry->block.header.time <
                world_start(stage->world) + (find->at_ms + DELAY_RACE + DELAY_LOOK) / SECOND)
            return false;
    }
    return true;
}

static bool has_reached_a_daemon(const struct stage *stage, const struct find *find, enum coin coin)
{
    for (size_t i = 0; i < stage->sites_count; i++) {
        if (stage_find_block(stage->sites[i].daemons[coin], find, coin) != nullptr)
            return true;
    }
    return false;
}

// A block is no share if the pool's target has become harder than the coin's.
static bool is_share(const struct stage *stage, const struct find *find)
{
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (stage_has_share(site, find->share.id))
            return true;
    }
    return false;
}

static void check_report(struct judge *judge, const struct site *site, const struct find *find,
                         enum coin coin)
{
    const struct site_sources *own = &judge->sources.sites[site->number];
    if (!find->is_block[coin] || site->forgot_ms >= find->at_ms)
        return;
    const struct block_entry *block = stage_find_block(judge->stage->networks[coin], find, coin);
    bool has_daemon = own->coins[coin].is_current.is_on;
    if (block != nullptr && block->is_active && site == find->device->site) {
        check_payment(judge, find, coin, block->height);
        if ((coin == COIN_OWN || has_daemon) && json_exists(find_lost_row(site, find, coin, block)))
            judge_fail(judge, "false loss", "node %s lists block %lld of the chain as lost",
                       site->name, (long long)block->height);
    }
    // ledger.md: without a daemon, a node sees nothing of Dogecoin's reorganisations.
    if ((block != nullptr && block->is_active) ||
        (coin == COIN_AUX && !has_daemon && has_reached_a_daemon(judge->stage, find, coin)))
        return;
    bool is_finder = site == find->device->site;
    bool is_witness = has_daemon && find->is_for_pool && !find->do_clocks_differ &&
                      !find->may_be_cut_off && find->is_on_tip[COIN_OWN] && own->has_peer.is_on &&
                      own->has_peer.since_ms < find->at_ms - DELAY_ALONE;
    const char *what =
        world_text(judge->stage->world, "%sblock that device %s found at %s", coin_word(coin),
                   find->device->name, story_time(find->at_ms).text);
    struct json_value row = find_lost_row(site, find, coin, block);
    bool has_watched = is_witness &&
                       own->coins[coin].is_current.since_ms < find->at_ms - SETTLED_MS &&
                       site->changed_ms < find->at_ms - SETTLED_MS;
    if (has_watched && json_exists(row) && !truth_at(row, "is_fault") &&
        had_no_rival(judge->stage, find, coin))
        judge_fail(judge, "excused fault", "node %s sees no fault in the loss of the %s",
                   site->name, what);
    if (!json_exists(row) && (is_finder || (is_witness && is_share(judge->stage, find))))
        judge_fail(judge, is_finder ? "unlisted own block" : "unlisted block",
                   "node %s does not list the lost %s", site->name, what);
    // events.md, "Each payment once": a change of pool ends the watch over earlier blocks.
    if (is_finder && site->moved_ms < find->at_ms && !was_notified(site, find))
        judge_fail(judge, "untold block", "node %s does not notify the loss of the %s", site->name,
                   what);
}

// A node can tell the fate of a block only while it sees the true chain grow.
static void check_reports(struct judge *judge, const struct site *site, enum coin coin,
                          struct blocks_memory *memory)
{
    const struct stage *stage = judge->stage;
    size_t *count = &memory->reported_counts[site->number][coin];
    if (!spell_has_lasted(&judge->sources.sites[site->number].coins[coin].is_good, REPORT_MS) ||
        !spell_has_lasted(&memory->grows[coin], REPORT_MS))
        return;
    for (; *count < stage->finds_count && stage_now(stage) - stage->finds[*count].at_ms > REPORT_MS;
         ++*count)
        check_report(judge, site, &stage->finds[*count], coin);
}

static void watch_chain(const struct stage *stage, enum coin coin, struct blocks_memory *memory)
{
    bool is_reorganised = memory->tips[coin] != nullptr && !memory->tips[coin]->is_active;
    memory->tips[coin] = chain_tip(coin_daemon_chain(stage->networks[coin]));
    spell_set(&memory->grows[coin], !is_reorganised && !hashing_is_paused(stage, coin),
              stage_now(stage));
}

static void look(struct judge *judge, void *context)
{
    struct blocks_memory *memory = context;
    const struct stage *stage = judge->stage;
    for (; memory->delivered_count < stage->finds_count; memory->delivered_count++) {
        const struct find *find = &stage->finds[memory->delivered_count];
        if (stage_now(stage) - find->at_ms < STAGE_STEP_MS)
            break;
        for (enum coin coin = 0; coin < stage->coins; coin++)
            check_delivery(judge, find, coin);
    }
    for (enum coin coin = 0; coin < stage->coins; coin++) {
        watch_chain(stage, coin, memory);
        for (size_t i = 0; i < stage->sites_count; i++)
            check_reports(judge, &stage->sites[i], coin, memory);
    }
}

const struct judge_rule rule_blocks = {sizeof(struct blocks_memory), .look = look};
