// No payment is announced twice, and none is left out.
//
// A message names its first and last block and a sum. It may leave out blocks in between, which an
// earlier or a later message has. So its two ends count as announced, and the blocks between them
// only if the sum shows that. The summary after a restore may name any payment again.
#include <stdlib.h>
#include <string.h>
#include "tests/world/command.h"
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

#define HEIGHTS_MAX (HISTORY + 1024)
#define DEPTH       6 // levels; events.md, "Events"
#define ANNOUNCE_MS (DELAY_NOTIFY_BLOCKS + DELAY_DAEMON_SILENT + DELAY_ALONE + DELAY_LOOK)

// What an owner has heard of the blocks at one height.
struct height_news {
    unsigned confirmed, unconfirmed; // messages that surely had one
    unsigned repeats;                // that are allowed, after a retraction or the loss of a mark
    bool is_covered;                 // a message may have had it
};

struct coin_news {
    struct height_news heights[HEIGHTS_MAX];
    struct spell can_announce;
    // Payments from before a node's first daemon are history. 0: that is not settled yet.
    int64_t begun_ms;
    int64_t next_height; // whose payments must be announced
};

struct site_news {
    size_t attempts, messages_count; // that the judge has read
    struct coin_news coins[COINS_COUNT];
};

struct news_memory {
    struct site_news sites[PLAN_SITES_MAX];
};

struct announcement {
    const struct site *site;
    enum coin coin;
    int64_t first, last, sats;
};

static int64_t paid_to_site(const struct stage *stage, const struct site *site, enum coin coin,
                            const struct block_entry *block)
{
    int64_t sats = 0;
    for (size_t i = 0; i < stage->devices_count; i++) {
        if (stage->devices[i].site == site)
            sats += coin_daemon_paid_by(site->daemons[coin], block,
                                        judge_address(&stage->devices[i], coin));
    }
    // The fee is income of the owner; what its customer earns is not.
    const struct rig *fee = stage->customer.operator;
    if (fee != nullptr && site->number == 0)
        sats += coin_daemon_paid_by(site->daemons[coin], block,
                                    coin == COIN_AUX ? rig_aux_address(fee) : rig_address(fee));
    // tax-files.md, "Dogecoin addresses": a stranger counts until the node has an own share.
    const struct device *victim = stage->stranger.victim;
    if (coin == COIN_AUX && victim != nullptr && victim->site == site &&
        (victim->known_ms == 0 || stage_now(stage) - victim->known_ms < ANNOUNCE_MS))
        sats +=
            coin_daemon_paid_by(site->daemons[coin], block, rig_aux_address(stage->stranger.rig));
    return sats;
}

// What a message may still announce at this height. Each block that the site's daemon has had there
// counts, since a reorganisation can replace one that was announced.
static int64_t open_sats(const struct stage *stage, const struct announcement *message,
                         const struct coin_news *news, int64_t height)
{
    const struct chain *chain = coin_daemon_chain(message->site->daemons[message->coin]);
    unsigned allowed = news->heights[height].repeats;
    int64_t most = 0;
    size_t cursor = 0;
    for (const struct block_entry *block; (block = chain_next(chain, &cursor)) != nullptr;) {
        if (block->height != height || !block->was_connected)
            continue;
        int64_t sats = paid_to_site(stage, message->site, message->coin, block);
        allowed += sats > 0;
        most = sats > most ? sats : most;
    }
    return news->heights[height].confirmed < allowed ? most : 0;
}

static bool add_confirmed(const struct stage *stage, const struct announcement *message,
                          struct coin_news *news)
{
    int64_t sum = 0;
    for (int64_t height = message->first; height <= message->last; height++)
        sum += open_sats(stage, message, news, height);
    for (int64_t height = message->first; height <= message->last; height++) {
        bool is_end = height == message->first || height == message->last;
        bool is_open = open_sats(stage, message, news, height) > 0;
        if (is_end && !is_open)
            return false;
        news->heights[height].confirmed += is_open && (is_end || message->sats == sum);
    }
    return message->sats <= sum;
}

// No daemon need have an unconfirmed block, so each find outside the true chain may be a further
// one. Only the height of a Dogecoin find is known.
static bool add_unconfirmed(const struct stage *stage, enum coin coin, struct coin_news *news,
                            int64_t height)
{
    unsigned allowed = 1 + news->heights[height].repeats;
    for (const struct find *find = stage->finds; find < stage->finds + stage->finds_count; find++) {
        if (!find->is_block[coin] || (coin == COIN_AUX && find->aux_height != height))
            continue;
        const struct block_entry *block = stage_find_block(stage->networks[coin], find, coin);
        allowed += block == nullptr || !block->is_active;
    }
    return ++news->heights[height].unconfirmed <= allowed;
}

static struct announcement decode(const struct site *site, struct json_value body)
{
    static const char lead[] = "from blocks ";
    const char *range = strstr(text_at(body, "text"), lead);
    struct announcement message = {
        .site = site,
        .coin = json_text_equals(json_get(body, "coin"), "aux coins") ? COIN_AUX : COIN_OWN,
        .last = integer_at(body, "height"),
        .sats = strtoll(text_at(body, "amount_sats"), nullptr, 10)};
    message.first = range == nullptr ? message.last : strtoll(range + strlen(lead), nullptr, 10);
    assert_in_range(message.last, message.first, HEIGHTS_MAX - 1);
    return message;
}

static void read_message(struct judge *judge, const struct site *site, struct site_news *all,
                         struct json_value body)
{
    const struct stage *stage = judge->stage;
    const struct announcement message = decode(site, body);
    struct coin_news *news = &all->coins[message.coin];
    const char *event = text_at(body, "event");
    bool is_payment = strcmp(event, "payment") == 0;
    bool is_summary = strcmp(event, "restored_payments") == 0;
    bool is_right = is_payment
                        ? add_confirmed(stage, &message, news)
                        : !is_summary || site->restored.path != nullptr || site->damaged_ms > 0;
    if (strcmp(event, "unconfirmed_payment") == 0)
        is_right = add_unconfirmed(stage, message.coin, news, message.last) &&
                   (message.first == message.last ||
                    add_unconfirmed(stage, message.coin, news, message.first));
    for (int64_t height = message.first; height <= message.last; height++) {
        news->heights[height].is_covered |= is_payment || is_summary;
        news->heights[height].repeats += strcmp(event, "lost_payment") == 0;
    }
    if (!is_right)
        judge_fail(judge, "repeated payment", "node %s announces again: \"%s. %s\"", site->name,
                   text_at(body, "title"), text_at(body, "text"));
}

// events.md: a message whose answer the node could not save comes again with its number.
static bool is_resent(struct json_value messages, size_t count, struct json_value body)
{
    for (struct json_value other = json_first(messages); count-- > 0; other = json_next(other)) {
        if (integer_at(other, "body.number") == integer_at(body, "number") &&
            strcmp(text_at(other, "body.title"), text_at(body, "title")) == 0)
            return true;
    }
    return false;
}

static void read_inbox(struct judge *judge, const struct site *site, struct site_news *news)
{
    if (inbox_attempts(site->inbox) == news->attempts)
        return;
    struct json_value messages = inbox_messages(site->inbox, ", from block");
    struct json_value message = json_first(messages);
    for (size_t i = 0; json_exists(message); i++, message = json_next(message)) {
        if (i >= news->messages_count && !is_resent(messages, i, json_get(message, "body")))
            read_message(judge, site, news, json_get(message, "body"));
    }
    news->attempts = inbox_attempts(site->inbox);
    news->messages_count = json_size(messages);
}

// A payment that the records lack is a matter of rule_tax.c.
static void check_block(struct judge *judge, const struct site *site, enum coin coin,
                        const struct block_entry *block)
{
    const struct stage *stage = judge->stage;
    int64_t found_ms = (block->block.header.time - world_start(stage->world)) * SECOND;
    for (size_t i = 0; i < stage->devices_count; i++) {
        const struct device *device = &stage->devices[i];
        if (device->site != site || device->known_ms == 0 ||
            device->known_ms > found_ms + DELAY_LOOK ||
            coin_daemon_paid_by(stage->networks[coin], block, judge_address(device, coin)) == 0)
            continue;
        if (strstr(shoal_try(site->node, "payouts --csv").out,
                   coin_daemon_block(stage->networks[coin], block->height).id) != nullptr)
            judge_fail(judge, "untold payment",
                       "node %s does not announce the payment of %s block %lld to device %s",
                       site->name, judge_chain(judge, coin)->name, (long long)block->height,
                       device->name);
    }
}

static void check_coverage(struct judge *judge, const struct site *site, enum coin coin,
                           struct coin_news *news)
{
    const struct stage *stage = judge->stage;
    const struct site_sources *own = &judge->sources.sites[site->number];
    const struct chain *chain = coin_daemon_chain(stage->networks[coin]);
    int64_t now = stage_now(stage);
    spell_set(&news->can_announce,
              own->coins[coin].is_current.is_on && own->has_work.is_on &&
                  (own->has_peer.is_on || stage->sites_count == 1) &&
                  now - site->started_ms > DELAY_LOOK && now - site->changed_ms > DELAY_LOOK &&
                  stage_find_event(stage, DISK_IS_FULL, site->number, 0) == nullptr,
              now);
    if (site->forgot_ms > news->begun_ms && site->remembers_ms < news->begun_ms)
        news->begun_ms = 0;
    if (news->begun_ms == 0 && spell_has_lasted(&news->can_announce, DELAY_NOTIFY)) {
        news->begun_ms = now;
        news->next_height = chain_tip(chain)->height;
    }
    for (; news->begun_ms != 0 && spell_has_lasted(&news->can_announce, ANNOUNCE_MS);
         news->next_height++) {
        // One level more than the node needs, because a header has the time of its job.
        struct pace pace = stage_pace(stage->networks[coin]);
        struct level deep = level_add(pace_level(pace, news->next_height), DEPTH);
        const struct block_entry *above = chain_at(chain, pace_last_height(pace, deep));
        if (above == nullptr ||
            above->block.header.time > world_start(stage->world) + (now - ANNOUNCE_MS) / SECOND)
            return;
        assert_in_range(news->next_height, 0, HEIGHTS_MAX - 1);
        if (!news->heights[news->next_height].is_covered)
            check_block(judge, site, coin, chain_at(chain, news->next_height));
    }
}

static void look(struct judge *judge, void *context)
{
    struct news_memory *memory = context;
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        struct site_news *news = &memory->sites[site->number];
        if (site->has_lost_marks)
            continue;
        read_inbox(judge, site, news);
        for (enum coin coin = 0; coin < stage->coins; coin++)
            check_coverage(judge, site, coin, &news->coins[coin]);
    }
}

const struct judge_rule rule_news = {sizeof(struct news_memory), .look = look};
