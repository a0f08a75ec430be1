// The schedule of rendezvous, and the course of a round. A node is *searching* while it has too few
// peers, and its *ties* measure how well it is connected (struct mainline_standing). The timers of
// a searching node:
//
//   search_at   a round at the start, 1, 2, 4 and 8 minutes after it, and then every 15 minutes
//   block_at    a round soon after a new block
//   heal.at     a round at once and then every 90 s, after it has lost a tie, got a new address,
//               or reached the DHT again; until the ties are back, for 6 minutes at most
//   poll_at     a look-up of the fixed key 3 minutes after any other, while it has no peer, or
//               neither it nor a peer is reachable: a newcomer cannot knock through its router
//   probe.at    in place of these two, one query a minute while the DHT does not answer
//   knock_at    knocks at the last results, every 20 s
//
// Any other node has a round at look_up_at, and perhaps one at announce_at.
#include "dht/mainline/mainline.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "dht/mainline/found.h"
#include "dht/mainline/lookup.h"
#include "node/base/memory.h"
#include "node/base/pacing/token_bucket.h"

#define SEARCH_FIRST_MS 60000  // time of a search's second round; doubles for each round
#define SEARCH_LAST_MS  480000 // end of the doubling; later rounds are ANNOUNCE_MS apart
#define ANNOUNCE_MS     900000 // DHT nodes keep an announcement for half an hour or more
#define LOOK_UP_MS      21600000
#define ANNOUNCERS      50    // average number of nodes that announce in a large pool
#define BLOCK_SETTLE_MS 3000  // blocks follow each other while a node loads the coin's headers
#define BLOCK_WAIT_MS   30000 // longest delay of the round for a new block
#define RESOLVE_MS      10000 // a round waits this long for bootstrap addresses
#define KNOCK_AGAIN_MS  20000 // routers close a path for UDP after 30 s or more
#define NAMERS_MIN      2     // DHT nodes that must name an address for repeated knocks
#define HEAL_AGAIN_MS   90000
#define HEAL_MS         360000
#define POLL_MS         180000
#define ANCHOR_POLLS_MS 14400000
#define BEFORE_MS       3600000 // until announcements under the block before have expired
#define PROBE_MS        60000
#define LOOKUPS_MAX     (MAINLINE_ANNOUNCED + MAINLINE_KEYS)

// Peers that come and go add at most a quarter to the 96 rounds of a day.
static const struct token_limit heal_rounds = {.count = 1, .per_ms = 7200000, .burst = 12};

// Extra rounds that find the pool again after a loss of peers or a change of address.
struct mainline_heal {
    struct mono_time at; // MONO_NEVER: no extra round is planned
    struct mono_time until;
    size_t ties; // healing ends when the node has this many ties again
    struct token_bucket rounds;
};

struct mainline_probe {
    struct mono_time at; // MONO_NEVER: the DHT answers
    size_t count;        // chooses the next node to ask
    struct endpoint to;
    struct krpc_transaction transaction;
};

struct mainline_round {
    bool announces;
    bool knocks;
    size_t count;                                // of look-ups; 0: no round is running
    struct mainline_id info_hashes[LOOKUPS_MAX]; // the fixed one, then by block
    struct mainline_lookup *lookups[LOOKUPS_MAX];
    struct mainline_found *found;
    struct mono_time give_up_at; // MONO_NEVER until bootstrap addresses were requested
};

struct mainline {
    const struct env *env;
    struct mainline_config config;
    struct mainline_id id;
    struct mainline_standing standing;
    struct ip returned;       // our address, as a knock that came back has shown it
    struct ip seen_as;        // our address, as DHT nodes have last reported it
    struct hash256 blocks[2]; // the current one, and the one before
    size_t blocks_count;
    struct mono_time before_until; // the block before is looked up until then
    struct mainline_saved saved;
    struct endpoint bootstrap[MAINLINE_BOOTSTRAP_MAX];
    size_t bootstrap_added;

    struct mainline_round round;
    struct mono_time search_since; // first round of the latest search; MONO_NEVER: none so far
    struct mono_time search_at;    // next round of a searching node
    struct mono_time block_at;     // its round for a new block; MONO_NEVER: none
    struct mono_time block_since;  // first new block after the latest round
    struct mono_time look_up_at;   // next round of a node that is not searching
    struct mono_time announce_at;
    struct mono_time poll_at;
    struct mono_time knock_at;
    struct mainline_heal heal;
    struct mainline_probe probe;
    struct mainline_result results[MAINLINE_RESULTS_MAX]; // of the latest round that knocked
    size_t results_count;
    size_t round_results_count; // results from this index on come from the latest poll
    struct mainline_stats stats;
};

struct mainline *mainline_new(const struct env *env, const struct mainline_config *config)
{
    struct mainline *mainline = memory_new(1, sizeof *mainline);
    mainline->env = env;
    mainline->config = *config;
    mainline->saved.scope = config->scope;
    mainline->search_since = MONO_NEVER;
    mainline->block_at = MONO_NEVER;
    mainline->knock_at = MONO_NEVER;
    mainline->heal.at = MONO_NEVER;
    mainline->probe.at = MONO_NEVER;
    mainline->stats.found_since = MONO_NEVER;
    env_random_bytes(env, mainline->id.bytes, MAINLINE_ID_SIZE);
    return mainline;
}

static void round_clear(struct mainline_round *round)
{
    for (size_t i = 0; i < round->count; i++)
        mainline_lookup_free(round->lookups[i]);
    mainline_found_free(round->found);
    *round = (struct mainline_round){};
}

void mainline_free(struct mainline *mainline)
{
    if (mainline == nullptr)
        return;
    round_clear(&mainline->round);
    free(mainline);
}

void mainline_save(const struct mainline *mainline, struct buffer *out)
{
    mainline_saved_encode(&mainline->saved, out);
}

bool mainline_load(struct mainline *mainline, const void *data, size_t size)
{
    return mainline_saved_decode(&mainline->saved, data, size);
}

struct mainline_id mainline_info_hash(const struct membership *membership,
                                      const struct hash256 *block, uint8_t i)
{
    static const char label[] = "shoal mainline";
    crypto_generichash_state state;
    struct mainline_id info_hash;
    uint8_t hash[32];
    crypto_generichash_init(&state, nullptr, 0, sizeof hash);
    crypto_generichash_update(&state, (const uint8_t *)label, sizeof label - 1);
    crypto_generichash_update(&state, membership->pool_id.bytes, sizeof membership->pool_id.bytes);
    if (membership->is_private) {
        crypto_generichash(hash, sizeof hash, membership->secret, sizeof membership->secret,
                           nullptr, 0);
        crypto_generichash_update(&state, hash, sizeof hash);
    }
    crypto_generichash_update(&state, block->bytes, sizeof block->bytes);
    crypto_generichash_update(&state, &i, 1);
    crypto_generichash_final(&state, hash, sizeof hash); // overwrites the hash of the secret
    sodium_memzero(&state, sizeof state);
    memcpy(info_hash.bytes, hash, MAINLINE_ID_SIZE);
    return info_hash;
}

struct mainline_id mainline_fixed_info_hash(const struct membership *membership)
{
    return mainline_info_hash(membership, &(struct hash256){}, 0);
}

static void send_query(struct mainline *mainline, const struct endpoint *to,
                       const struct krpc_query *query)
{
    const struct mainline_events *events = &mainline->config.events;
    struct buffer out = BUFFER_ON_STACK(KRPC_QUERY_SIZE_MAX);
    krpc_query_encode(query, &out);
    assert(!out.failed);
    events->send(events->context, to, out.data, out.size);
}

// A query for the info hash of look-up i, with a new transaction.
static struct krpc_query make_query(const struct mainline *mainline, size_t i)
{
    struct krpc_query query = {.id = mainline->id, .info_hash = mainline->round.info_hashes[i]};
    env_random_bytes(mainline->env, query.transaction.bytes, sizeof query.transaction.bytes);
    return query;
}

// Sends the queries that are due. True if all look-ups are done.
static bool query_all(struct mainline *mainline, struct now now)
{
    const struct mainline_round *round = &mainline->round;
    bool is_done = true;
    for (size_t i = 0; i < round->count; i++) {
        struct krpc_query query = make_query(mainline, i);
        struct endpoint to;
        while (mainline_lookup_next(round->lookups[i], &query.transaction, now, &to)) {
            send_query(mainline, &to, &query);
            mainline->stats.queries++;
            query = make_query(mainline, i);
        }
        is_done = is_done && mainline_lookup_is_done(round->lookups[i]);
    }
    return is_done;
}

// The answers are not awaited: the next round repeats the announcement anyway.
static void announce(struct mainline *mainline, size_t i, uint16_t port)
{
    struct mainline_holder holders[MAINLINE_HOLDERS_MAX];
    size_t count = mainline_lookup_holders(mainline->round.lookups[i], holders);
    for (size_t n = 0; n < count; n++) {
        struct krpc_query query = make_query(mainline, i);
        query.token = &holders[n].token;
        query.port = port;
        send_query(mainline, &holders[n].endpoint, &query);
    }
    mainline->stats.announcements += count;
}

static void knock_once(struct mainline *mainline, const struct endpoint *to, struct now now)
{
    const struct mainline_events *events = &mainline->config.events;
    events->knock(events->context, to, now);
    mainline->stats.knocks++;
    mainline->knock_at = mono_min(mainline->knock_at, mono_after(now.mono, KNOCK_AGAIN_MS));
}

// Knocks at the results that enough DHT nodes named.
static void knock(struct mainline *mainline, unsigned namers_min, struct now now)
{
    mainline->knock_at = MONO_NEVER;
    for (size_t i = 0; i < mainline->results_count; i++) {
        const struct mainline_result *result = &mainline->results[i];
        if (result->namers >= namers_min)
            knock_once(mainline, &result->endpoint, now);
    }
}

// results_count if there is none.
static size_t find_result(const struct mainline *mainline, const struct endpoint *endpoint)
{
    size_t i = 0;
    while (i < mainline->results_count && !endpoint_equal(&mainline->results[i].endpoint, endpoint))
        i++;
    return i;
}

static bool is_offline(const struct mainline *mainline)
{
    return mainline->probe.at.ms != MONO_NEVER.ms;
}

// Starts extra rounds. One is not enough: of two separated nodes, one must announce its new address
// before the other looks it up.
static void begin_healing(struct mainline *mainline, size_t ties, struct now now)
{
    struct mainline_heal *heal = &mainline->heal;
    if (heal->at.ms == MONO_NEVER.ms || ties > heal->ties)
        heal->ties = ties;
    heal->at = now.mono;
    heal->until = mono_after(now.mono, HEAL_MS);
    mainline->probe.at = MONO_NEVER;
}

// Adds the results of a poll. The results of the last round stay, because a poll asks for only one
// of its keys. A new result that does not fit still gets one knock.
static void add_polled(struct mainline *mainline, const struct mainline_result *polled,
                       size_t count, struct now now)
{
    mainline->results_count = mainline->round_results_count;
    for (size_t i = 0; i < count; i++) {
        if (find_result(mainline, &polled[i].endpoint) < mainline->results_count)
            continue;
        knock_once(mainline, &polled[i].endpoint, now);
        if (mainline->results_count < MAINLINE_RESULTS_MAX)
            mainline->results[mainline->results_count++] = polled[i];
    }
}

// Without UPnP or a peer, only the DHT tells a node that its address has changed.
static size_t count_keys_to_announce(struct mainline *mainline)
{
    const struct ip seen_as = mainline_found_seen_as(mainline->round.found);
    bool is_new = seen_as.family != IP_NONE && !ip_equal(&seen_as, &mainline->seen_as);
    if (is_new)
        mainline->seen_as = seen_as;
    if (mainline->standing.own.port == 0)
        return 0;
    if (mainline->round.announces)
        return MAINLINE_ANNOUNCED;
    return is_new && mainline->standing.is_searching ? 1 : 0;
}

static void end_round(struct mainline *mainline, struct now now)
{
    struct mainline_round *round = &mainline->round;
    struct mainline_stats *stats = &mainline->stats;
    struct mainline_result results[MAINLINE_RESULTS_MAX];
    struct endpoint own = mainline->standing.own;
    if (own.address.family == IP_NONE)
        own.address = mainline->returned;
    size_t count = mainline_found_rank(round->found, &own, results);
    for (size_t i = 0, keys = count_keys_to_announce(mainline); i < keys; i++) {
        if (mainline->standing.spare_port != 0) // first, for DHT nodes that keep only one port
            announce(mainline, i, mainline->standing.spare_port);
        announce(mainline, i, own.port);
    }
    bool is_poll = round->count == 1;
    if (is_poll) {
        add_polled(mainline, results, count, now);
        count = mainline->results_count;
    } else if (round->knocks) {
        memcpy(mainline->results, results, count * sizeof results[0]);
        mainline->results_count = mainline->round_results_count = count;
        knock(mainline, 1, now);
    }
    // The spare port gets knocks, as it may belong to another node of this home, but does not
    // count.
    own.port = mainline->standing.spare_port;
    count -= count > 0 && find_result(mainline, &own) < mainline->results_count;
    stats->rounds += !is_poll;
    stats->nodes_answered = mainline_found_nodes(round->found);
    mainline->probe.at = stats->nodes_answered > 0 ? MONO_NEVER : mono_after(now.mono, PROBE_MS);
    stats->addresses_found = count;
    stats->found_since = count == 0 ? MONO_NEVER : mono_min(stats->found_since, now.mono);
    round_clear(round);
}

static bool is_bootstrapping(const struct mainline_round *round)
{
    return round->count > 0 && round->give_up_at.ms != MONO_NEVER.ms;
}

static size_t bootstrap_count(const struct mainline *mainline)
{
    size_t added = mainline->bootstrap_added;
    return added < MAINLINE_BOOTSTRAP_MAX ? added : MAINLINE_BOOTSTRAP_MAX;
}

// Starts the look-ups anew, as a bootstrap host may be among the saved nodes that failed.
static void fall_back(struct mainline *mainline, struct now now)
{
    const struct mainline_events *events = &mainline->config.events;
    struct mainline_round *round = &mainline->round;
    round->give_up_at = mono_after(now.mono, RESOLVE_MS);
    for (size_t i = 0; i < round->count; i++) {
        mainline_lookup_free(round->lookups[i]);
        round->lookups[i] = mainline_lookup_new(&round->info_hashes[i], mainline->config.scope);
        for (size_t n = 0; n < bootstrap_count(mainline); n++)
            mainline_lookup_add_bootstrap(round->lookups[i], &mainline->bootstrap[n]);
    }
    events->bootstrap_wanted(events->context, now);
    query_all(mainline, now);
}

static void continue_round(struct mainline *mainline, struct now now)
{
    const struct mainline_round *round = &mainline->round;
    if (round->count == 0 || !query_all(mainline, now))
        return;
    if (mainline_found_nodes(round->found) > 0 || mono_is_due(round->give_up_at, now))
        end_round(mainline, now);
    else if (!is_bootstrapping(round))
        fall_back(mainline, now);
}

static void begin_round(struct mainline *mainline, size_t blocks_count, bool announces, bool knocks)
{
    const struct mainline_config *config = &mainline->config;
    struct mainline_round *round = &mainline->round;
    *round = (struct mainline_round){.announces = announces,
                                     .knocks = knocks,
                                     .count = 1 + blocks_count * MAINLINE_KEYS,
                                     .found = mainline_found_new(mainline->env, config->scope),
                                     .give_up_at = MONO_NEVER};
    round->info_hashes[0] = mainline_fixed_info_hash(config->membership);
    for (size_t i = 0; i < blocks_count * MAINLINE_KEYS; i++)
        round->info_hashes[1 + i] = mainline_info_hash(
            config->membership, &mainline->blocks[i / MAINLINE_KEYS], (uint8_t)(i % MAINLINE_KEYS));
    for (size_t i = 0; i < round->count; i++) {
        round->lookups[i] = mainline_lookup_new(&round->info_hashes[i], config->scope);
        for (size_t n = 0; n < mainline->saved.count; n++)
            mainline_lookup_add(round->lookups[i], &mainline->saved.nodes[n].node);
    }
}

static void begin_search_round(struct mainline *mainline, struct now now)
{
    mainline->search_since = mono_min(mainline->search_since, now.mono);
    int64_t next_ms = SEARCH_FIRST_MS;
    while (next_ms <= now.mono.ms - mainline->search_since.ms)
        next_ms *= 2;
    mainline->announce_at = mono_after(now.mono, ANNOUNCE_MS);
    mainline->look_up_at = mono_after(now.mono, LOOK_UP_MS);
    mainline->search_at = next_ms <= SEARCH_LAST_MS ? mono_after(mainline->search_since, next_ms)
                                                    : mainline->announce_at;
    mainline->block_at = MONO_NEVER;
    struct mainline_heal *heal = &mainline->heal;
    bool heals_on = mainline->standing.ties < heal->ties && !mono_is_due(heal->until, now);
    heal->at =
        heal->at.ms != MONO_NEVER.ms && heals_on ? mono_after(now.mono, HEAL_AGAIN_MS) : MONO_NEVER;
    mainline->poll_at = mono_after(now.mono, POLL_MS);
    begin_round(mainline, mono_is_due(mainline->before_until, now) ? 1 : mainline->blocks_count,
                true, true);
}

static void begin_poll(struct mainline *mainline, struct now now)
{
    mainline->poll_at = mono_after(now.mono, POLL_MS);
    begin_round(mainline, 0, false, true);
}

// The rounds of a node that has no block but the pool's anchor header are small, so polling all day
// would more than double its traffic. It stops after ANCHOR_POLLS_MS.
static struct mono_time next_poll_at(const struct mainline *mainline)
{
    const struct mainline_standing *standing = &mainline->standing;
    if (mainline->blocks_count == 1 &&
        mainline->poll_at.ms - ANCHOR_POLLS_MS > mainline->search_since.ms)
        return MONO_NEVER;
    return standing->ties <= (standing->is_reachable ? 0 : 1) ? mainline->poll_at : MONO_NEVER;
}

// Asks the saved nodes and the bootstrap hosts in turn.
static void probe(struct mainline *mainline, struct now now)
{
    const struct mainline_events *events = &mainline->config.events;
    size_t turn = mainline->probe.count++, saved = mainline->saved.count;
    mainline->probe.at = mono_after(now.mono, PROBE_MS);
    if (bootstrap_count(mainline) == 0)
        events->bootstrap_wanted(events->context, now);
    if (saved > 0 && (turn % 2 == 0 || bootstrap_count(mainline) == 0))
        mainline->probe.to =
            mainline->saved.nodes[env_random_below(mainline->env, saved)].node.endpoint;
    else if (bootstrap_count(mainline) > 0)
        mainline->probe.to =
            mainline->bootstrap[(saved > 0 ? turn / 2 : turn) % bootstrap_count(mainline)];
    else
        return;
    struct krpc_query query = make_query(mainline, 0);
    query.info_hash = mainline_fixed_info_hash(mainline->config.membership);
    mainline->probe.transaction = query.transaction;
    send_query(mainline, &mainline->probe.to, &query);
    mainline->stats.queries++;
}

static bool answers_probe(const struct mainline *mainline, const struct endpoint *from,
                          const struct krpc_answer *answer)
{
    return is_offline(mainline) && endpoint_equal(from, &mainline->probe.to) && !answer->is_error &&
           memcmp(&answer->transaction, &mainline->probe.transaction, sizeof answer->transaction) ==
               0;
}

static void search(struct mainline *mainline, struct now now)
{
    bool is_regular = mono_is_due(mono_min(mainline->search_at, mainline->block_at), now);
    if (!is_regular && is_offline(mainline))
        probe(mainline, now);
    else if (!is_regular && !mono_is_due(mainline->heal.at, now))
        begin_poll(mainline, now);
    else if (is_regular || token_bucket_take(&mainline->heal.rounds, &heal_rounds, 1, now.mono))
        begin_search_round(mainline, now);
    else
        mainline->heal.at = MONO_NEVER;
}

// In a large pool a few announcers are enough, and DHT nodes have room for only some hundred.
static bool is_announcer(const struct mainline *mainline)
{
    const struct mainline_standing *standing = &mainline->standing;
    return standing->is_reachable &&
           (standing->population <= ANNOUNCERS ||
            env_random_below(mainline->env, standing->population) < ANNOUNCERS);
}

static void begin_routine_round(struct mainline *mainline, struct now now)
{
    bool knocks = mono_is_due(mainline->look_up_at, now);
    bool announces = mono_is_due(mainline->announce_at, now) && is_announcer(mainline);
    if (knocks)
        mainline->look_up_at = mono_after(now.mono, LOOK_UP_MS);
    if (mono_is_due(mainline->announce_at, now))
        mainline->announce_at = mono_after(now.mono, ANNOUNCE_MS);
    if (knocks || announces)
        begin_round(mainline, 1, announces, knocks);
}

static struct mono_time next_round_at(const struct mainline *mainline)
{
    if (mainline->blocks_count == 0 || mainline->round.count > 0)
        return MONO_NEVER;
    if (mainline->standing.is_searching)
        return mono_min(mono_min(mainline->search_at, mainline->block_at),
                        is_offline(mainline) ? mainline->probe.at
                                             : mono_min(mainline->heal.at, next_poll_at(mainline)));
    return mono_min(mainline->look_up_at, mainline->announce_at);
}

void mainline_set_block(struct mainline *mainline, const struct hash256 *block,
                        const struct hash256 *before, struct now now)
{
    if (mainline->blocks_count > 0 && !hash_equal(block, &mainline->blocks[0])) {
        if (mainline->block_at.ms == MONO_NEVER.ms)
            mainline->block_since = now.mono;
        mainline->block_at = mono_min(mono_after(now.mono, BLOCK_SETTLE_MS),
                                      mono_after(mainline->block_since, BLOCK_WAIT_MS));
    }
    if (mainline->blocks_count == 0 || !hash_equal(block, &mainline->blocks[0]))
        mainline->before_until = mono_after(now.mono, BEFORE_MS);
    mainline->blocks[0] = *block;
    mainline->blocks_count = 1;
    if (before != nullptr && !hash_equal(before, block))
        mainline->blocks[mainline->blocks_count++] = *before;
}

// True if the announcements may no longer lead here. Learning the address for the first time is no
// move. But if the router reports an address while the DHT is silent, the internet connection has
// just returned.
static bool has_moved(const struct mainline *mainline, const struct endpoint *own)
{
    const struct endpoint *before = &mainline->standing.own;
    return own->address.family != IP_NONE && before->port != 0 && !endpoint_equal(own, before) &&
           (before->address.family != IP_NONE || own->port != before->port || is_offline(mainline));
}

void mainline_set_standing(struct mainline *mainline, const struct mainline_standing *standing,
                           struct now now)
{
    // A node whose third peer comes and goes continues its search instead of starting many.
    if (standing->is_searching && !mainline->standing.is_searching &&
        mono_is_due(mono_after(mainline->search_since, ANNOUNCE_MS), now)) {
        mainline->search_since = MONO_NEVER;
        mainline->search_at = now.mono;
    }
    if (standing->ties < mainline->standing.ties &&
        (mainline->standing.is_searching || standing->ties == 0))
        begin_healing(mainline, mainline->standing.ties, now);
    else if (standing->ties > mainline->standing.ties && standing->ties >= mainline->heal.ties)
        mainline->heal.at = MONO_NEVER;
    if (has_moved(mainline, &standing->own))
        begin_healing(mainline, 0, now);
    mainline->standing = *standing;
}

void mainline_add_bootstrap(struct mainline *mainline, const struct endpoint *endpoint,
                            struct now now)
{
    const struct mainline_round *round = &mainline->round;
    bool is_known = false;
    if (endpoint->address.family != IP_V4)
        return;
    for (size_t i = 0; i < bootstrap_count(mainline); i++)
        is_known = is_known || endpoint_equal(&mainline->bootstrap[i], endpoint);
    if (!is_known)
        mainline->bootstrap[mainline->bootstrap_added++ % MAINLINE_BOOTSTRAP_MAX] = *endpoint;
    for (size_t i = 0; i < round->count && is_bootstrapping(round); i++)
        mainline_lookup_add_bootstrap(round->lookups[i], endpoint);
    continue_round(mainline, now);
}

void mainline_knock_returned(struct mainline *mainline, const struct endpoint *knocked)
{
    struct mainline_stats *stats = &mainline->stats;
    struct mainline_result *results = mainline->results;
    size_t i = find_result(mainline, knocked);
    if (i == mainline->results_count || knocked->port != mainline->standing.own.port)
        return;
    mainline->returned = knocked->address;
    mainline->round_results_count -= i < mainline->round_results_count;
    memmove(&results[i], &results[i + 1], (--mainline->results_count - i) * sizeof results[0]);
    stats->addresses_found = mainline->results_count;
    if (stats->addresses_found == 0)
        stats->found_since = MONO_NEVER;
}

void mainline_receive(struct mainline *mainline, const struct endpoint *from, const void *data,
                      size_t size, struct now now)
{
    struct mainline_round *round = &mainline->round;
    struct krpc_answer answer;
    if ((round->count == 0 && !is_offline(mainline)) || !krpc_answer_decode(data, size, &answer))
        return;
    if (answers_probe(mainline, from, &answer))
        begin_healing(mainline, 1, now);
    size_t i = 0;
    while (i < round->count && !mainline_lookup_receive(round->lookups[i], from, &answer))
        i++;
    if (i == round->count)
        return;
    if (!answer.is_error) {
        mainline->stats.answers++;
        mainline_saved_add(&mainline->saved, &(struct mainline_node){answer.id, *from});
        mainline_found_add(round->found, from, &answer);
    }
    continue_round(mainline, now);
}

static void expire_queries(struct mainline *mainline, struct mainline_lookup *lookup,
                           struct now now)
{
    struct endpoint silent;
    while (mainline_lookup_expire(lookup, now, &silent)) {
        mainline_saved_miss(&mainline->saved, &silent);
        for (size_t i = 0; i < mainline->round.count; i++)
            mainline_lookup_skip(mainline->round.lookups[i], &silent);
    }
}

void mainline_tick(struct mainline *mainline, struct now now)
{
    for (size_t i = 0; i < mainline->round.count; i++)
        expire_queries(mainline, mainline->round.lookups[i], now);
    if (mono_is_due(next_round_at(mainline), now)) {
        if (mainline->standing.is_searching)
            search(mainline, now);
        else
            begin_routine_round(mainline, now);
    }
    continue_round(mainline, now);
    if (mainline->standing.is_searching && mono_is_due(mainline->knock_at, now))
        knock(mainline, NAMERS_MIN, now);
}

struct mono_time mainline_next_deadline(const struct mainline *mainline)
{
    const struct mainline_round *round = &mainline->round;
    struct mono_time deadline = next_round_at(mainline);
    for (size_t i = 0; i < round->count; i++)
        deadline = mono_min(deadline, mainline_lookup_deadline(round->lookups[i]));
    // A round without open queries waits for bootstrap addresses.
    if (round->count > 0 && deadline.ms == MONO_NEVER.ms)
        deadline = round->give_up_at;
    return mainline->standing.is_searching ? mono_min(deadline, mainline->knock_at) : deadline;
}

void mainline_stats(const struct mainline *mainline, struct mainline_stats *stats)
{
    *stats = mainline->stats;
    stats->saved_nodes = mainline->saved.count;
}
