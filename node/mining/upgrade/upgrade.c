// The old process of a live upgrade: starts the new one, and hands the node over to it. upgrade.h
// describes the steps and their failures. One timer drives the steps of enum step; the switch then
// runs in a single call, so that nothing changes between saving the state and the end of the
// process.
#include "node/mining/upgrade/upgrade.h"
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/private.h"
#include "node/io/net/message.h"
#include "node/io/net/service.h"
#include "node/io/net/successor.h"
#include "node/mining/mining.h"
#include "node/mining/upgrade/state.h"
#include "node/mining/upstream/feeds.h"
#include "sharechain/store/record.h"
#include "stratum/hand_over/save.h"

#define LOOK_MS    20      // between two polls of the store or of the new process
#define LOAD_MS    1800000 // enough for the largest share-chain on a slow disk
#define PENDING_MS 10000   // hashes have a low priority, and a busy machine delays them
#define ANSWERS_MS 1000    // of that time, for fall-back pools to answer the last shares
#define SETTLE_MS  10000   // for a commit during the switch
#define READY_MS   10000   // miners wait meanwhile

static const char too_busy[] =
    "the node did not finish its pending work in time: try again when the machine or its disk has "
    "less to do";
#define MEMORY_HINT "; if memory is short, restart the node instead"
static const char ended_silently[] = "the new program ended without a message" MEMORY_HINT;

enum step {
    STEP_HOLD,    // waits until the miner book's log is short and the store can be held
    STEP_LOAD,    // waits for "loaded"
    STEP_PENDING, // waits for hashes, for answers of fall-back pools and for operators' actions
};

struct attempt {
    struct node_upgrade *upgrade;
    struct net_timer *timer;
    struct net_successor successor;
    uint64_t flushed; // the newest put when the store was first asked to hold
    enum step step;
    struct mono_time until; // limit of the step
};

// Ends the new process, and undoes all that any step may have changed in this one.
static void end_attempt(struct node_upgrade *upgrade, struct buffer *errors)
{
    struct attempt *attempt = upgrade->attempt;
    net_successor_end(&attempt->successor, errors);
    store_hold(upgrade->mining->core->store, false);
    sharechain_keep_root(upgrade->mining->core->sharechain, false);
    miners_pause(&upgrade->mining->miners, false);
    net_timer_free(attempt->timer);
    free(attempt);
    upgrade->attempt = nullptr;
}

static void report_failure(struct node_upgrade *upgrade)
{
    upgrade->state = UPGRADE_FAILED;
    upgrade->problem = private_foreign(upgrade->problem.text); // the new program may have worded it
    log_event(upgrade->mining->core->log, LOG_ERROR, "upgrade",
              "upgrade failed, this version continues", LOG_TEXT("reason", upgrade->problem.text));
}

static void fail(struct node_upgrade *upgrade, const char *reason)
{
    error_set(&upgrade->problem, "%s", reason);
    upgrade_close(upgrade);
    report_failure(upgrade);
}

static void fail_with_store(struct node_upgrade *upgrade)
{
    struct error trouble;
    store_health_text(upgrade->mining->core->store, &trouble);
    fail(upgrade, error_is_set(&trouble) ? trouble.text : too_busy);
}

// A program that ends before it can send messages, for example because of its configuration or a
// missing library, gives the cause in its last line on standard error. After any other failure,
// such a line is only a warning, and would hide the cause.
static void fail_with_last_line(struct node_upgrade *upgrade)
{
    struct buffer errors = buffer_init(1 << 20);
    end_attempt(upgrade, &errors);
    size_t end = errors.size;
    while (end > 0 && errors.data[end - 1] == '\n')
        end--;
    size_t begin = end;
    while (begin > 0 && errors.data[begin - 1] != '\n')
        begin--;
    if (end > begin)
        error_set(&upgrade->problem, "%.*s", (int)(end - begin), (const char *)errors.data + begin);
    else
        error_set(&upgrade->problem, "%s", ended_silently);
    buffer_clear(&errors);
    report_failure(upgrade);
}

// The reason for the operator if the expected message has not arrived.
static const char *reason_of(const struct net_message *message)
{
    size_t size = strlen(UPGRADE_FAILED_PREFIX);
    return strncmp(message->text, UPGRADE_FAILED_PREFIX, size) == 0
               ? message->text + size
               : "the new program ended, or did not become ready in time" MEMORY_HINT;
}

void upgrade_outdate(struct node_upgrade *upgrade)
{
    if (upgrade->attempt != nullptr)
        fail(upgrade, "the configuration was reloaded meanwhile: try again");
}

void upgrade_close(struct node_upgrade *upgrade)
{
    if (upgrade->attempt == nullptr)
        return;
    struct buffer errors = buffer_init(0);
    end_attempt(upgrade, &errors);
    buffer_clear(&errors);
}

struct hand_over {
    struct node_upgrade *upgrade;
    struct upgrade_connections connections;
};

// Lists the connection of a session. False if it cannot be handed over, so its miner must
// reconnect.
static bool pass_on(void *context, uint64_t session)
{
    struct hand_over *hand_over = context;
    struct miners_connection connection;
    return miners_pass_on(&hand_over->upgrade->mining->miners, session, &connection) &&
           upgrade_connections_add(&hand_over->connections, &connection);
}

static void save_work(void *context, void *owner, struct codec *codec)
{
    const struct hand_over *hand_over = context;
    upgrade_work_fields(codec, hand_over->upgrade->mining->core->sharechain, owner);
}

static struct upstreams_shares upstream_shares(const struct node_upgrade *upgrade)
{
    return feeds_view(upgrade->mining->miners.feeds).shares;
}

static void save_facts(const struct node_upgrade *upgrade, uint64_t frozen_ns, struct codec *state)
{
    struct node_core *core = upgrade->mining->core;
    struct link_view tip = sharechain_tip(core->sharechain);
    struct upgrade_facts facts = {.started = core->started,
                                  .frozen_ns = (int64_t)frozen_ns,
                                  .tip = tip.id,
                                  .root = sharechain_root_height(core->sharechain),
                                  .is_synced = swarm_may_mint(upgrade->mining->swarm),
                                  .is_drained = upgrade->mining->work.facts.is_drained,
                                  .is_idle = upgrade->mining->work.block_template == nullptr,
                                  .version = SHOAL_VERSION,
                                  .upstream = upstream_shares(upgrade),
                                  .tip_ages = upgrade->mining->tip_ages,
                                  .doubt = line_doubt_hand_over(upgrade->mining->doubt)};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        facts.behind[coin] = upgrade->mining->coins[coin].daemons.behind;
    upgrade_facts_record(state, &facts);
}

static void save_all(struct hand_over *hand_over, uint64_t frozen_ns, struct buffer *out)
{
    const struct stratum_saver saver = {
        .context = hand_over, .save_owner = save_work, .is_passed_on = pass_on};
    struct codec state = codec_writer(CODEC_NAMED, out);
    save_facts(hand_over->upgrade, frozen_ns, &state);
    struct codec stratum = upgrade_stratum_record(&state);
    stratum_save(hand_over->upgrade->mining->miners.stratum, &saver, &stratum);
    codec_end(&stratum);
    upgrade_connection_records(&state, &hand_over->connections);
}

// Clears the state before the new process makes its copy.
static bool send_state(int socket, struct buffer *state)
{
    struct net_message message = {.text = UPGRADE_STATE, .files_count = 1};
    message.files[0] = state->failed ? -1 : net_memory_file(state->data, state->size);
    sodium_memzero(state->data, state->size);
    buffer_clear(state);
    bool is_sent = message.files[0] >= 0 && net_message_send(socket, &message);
    if (message.files[0] >= 0)
        close(message.files[0]);
    return is_sent;
}

static bool send_connections(int socket, const struct hand_over *hand_over)
{
    bool is_sent = true;
    for (size_t at = 0; at < hand_over->connections.count && is_sent;) {
        struct net_message message = {.text = UPGRADE_FILES};
        while (message.files_count < NET_FILES_MAX && at < hand_over->connections.count)
            message.files[message.files_count++] = hand_over->connections.items[at++].descriptor;
        is_sent = net_message_send(socket, &message);
    }
    return is_sent;
}

static bool send_all(struct node_upgrade *upgrade, uint64_t frozen_ns)
{
    int socket = upgrade->attempt->successor.socket;
    struct hand_over hand_over = {.upgrade = upgrade};
    struct buffer state = buffer_init(SIZE_MAX);
    save_all(&hand_over, frozen_ns, &state);
    bool is_sent = send_state(socket, &state) && send_connections(socket, &hand_over);
    free(hand_over.connections.items);
    return is_sent;
}

// The writer thread may begin a step of a compaction or migration right after the last commit. The
// store cannot be held during that step, so there is a second attempt.
static bool settle_and_hold(struct store *store)
{
    return store_settle_unless_full(store, SETTLE_MS) &&
           (store_hold(store, true) || (store_settle(store, SETTLE_MS) && store_hold(store, true)));
}

bool upgrade_save(struct mining *mining, size_t *done)
{
    if (!books_save(mining->books, done))
        return false;
    own_credit_save(&mining->credit);
    swarm_save(mining->swarm);
    return true;
}

// Blocks the event loop, so miners wait. Returns only if the upgrade has failed.
static void switch_over(struct node_upgrade *upgrade)
{
    struct node_core *core = upgrade->mining->core;
    struct net_successor *successor = &upgrade->attempt->successor;
    struct net_message message = {.files_count = 0};
    uint64_t frozen_ns = net_clock_ns();
    // The new process does not announce the shares of this one, so they are sent now.
    swarm_flush(upgrade->mining->swarm);
    upgrade_save(upgrade->mining, nullptr);
    // The store is held before the last answers are sent to miners. Sending can close a connection,
    // which changes records, and the file must not change while the new process reads it.
    if (!settle_and_hold(core->store)) {
        fail_with_store(upgrade);
        return;
    }
    stratum_release(upgrade->mining->miners.stratum, store_durable(core->store),
                    net_loop_now(core->loop));
    if (!send_all(upgrade, frozen_ns) ||
        net_message_receive(successor->socket, READY_MS, &message) != NET_MESSAGE_ARRIVED ||
        strcmp(message.text, UPGRADE_READY) != 0) {
        fail(upgrade, reason_of(&message));
        return;
    }
    message = (struct net_message){.text = UPGRADE_GO};
    if (!net_message_send(successor->socket, &message)) {
        fail(upgrade, ended_silently);
        return;
    }
    // This comes last, because systemd ignores this process once another is the main one.
    net_service_pass_on(successor->pid);
    upgrade->host.replaced(upgrade->host.context); // does not return
}

static void look_again(struct attempt *attempt, int64_t ms)
{
    struct mono_time now = net_loop_now(attempt->upgrade->mining->core->loop).mono;
    net_timer_start(attempt->timer, mono_after(now, ms));
}

static void begin_step(struct attempt *attempt, enum step step, int64_t limit_ms)
{
    attempt->step = step;
    attempt->until = mono_after(net_loop_now(attempt->upgrade->mining->core->loop).mono, limit_ms);
    look_again(attempt, 0);
}

static void hold_store(struct attempt *attempt)
{
    struct node_upgrade *upgrade = attempt->upgrade;
    struct node_core *core = upgrade->mining->core;
    // The new process replays the miner book's log while miners wait, so it is shortened first.
    if (attempt->flushed == 0 && !miner_book_shorten_log(upgrade->mining->books->miner_book)) {
        look_again(attempt, LOOK_MS);
        return;
    }
    // The records on disk are loaded while miners are still served, which shortens the switch.
    // Later puts are not awaited, because a busy node always has some.
    if (attempt->flushed == 0)
        attempt->flushed = store_flush(core->store);
    if (store_durable(core->store) < attempt->flushed || !store_hold(core->store, true)) {
        look_again(attempt, LOOK_MS);
        return;
    }
    if (net_successor_start(&attempt->successor, store_lmdb_lock(core->store),
                            upgrade->host.accounts_lock(upgrade->host.context)))
        begin_step(attempt, STEP_LOAD, LOAD_MS);
    else
        fail(upgrade, "the installed program cannot be started");
}

static void await_load(struct attempt *attempt)
{
    struct node_upgrade *upgrade = attempt->upgrade;
    struct net_message message;
    switch (net_message_receive(attempt->successor.socket, 0, &message)) {
    case NET_MESSAGE_LATE:
        look_again(attempt, LOOK_MS);
        return;
    case NET_MESSAGE_ENDED:
        fail_with_last_line(upgrade);
        return;
    case NET_MESSAGE_ARRIVED:
        break;
    }
    if (strcmp(message.text, UPGRADE_LOADED) != 0) {
        fail(upgrade, reason_of(&message));
        return;
    }
    // The new process has finished reading. All is committed now, so that little is left for the
    // switch.
    store_hold(upgrade->mining->core->store, false);
    upgrade_save(upgrade->mining, nullptr);
    store_flush(upgrade->mining->core->store);
    miners_pause(&upgrade->mining->miners, true);
    begin_step(attempt, STEP_PENDING, PENDING_MS);
}

static void await_pending_work(struct attempt *attempt)
{
    struct node_upgrade *upgrade = attempt->upgrade;
    struct stratum_totals totals =
        stratum_totals(upgrade->mining->miners.stratum, net_loop_now(upgrade->mining->core->loop));
    bool awaits_answers = upstream_shares(upgrade).unanswered > 0 &&
                          !mono_is_due(mono_after(attempt->until, ANSWERS_MS - PENDING_MS),
                                       net_loop_now(upgrade->mining->core->loop));
    if (totals.hashes_pending > 0 || awaits_answers || upgrade->host.is_busy(upgrade->host.context))
        look_again(attempt, 1);
    else
        switch_over(upgrade);
}

static void on_timer(void *context, struct now now)
{
    struct attempt *attempt = context;
    if (store_health(attempt->upgrade->mining->core->store) != STORE_HEALTHY) {
        fail_with_store(attempt->upgrade);
        return;
    }
    if (mono_is_due(attempt->until, now)) {
        fail(attempt->upgrade, attempt->step == STEP_LOAD
                                   ? "the new program did not become ready in time"
                                   : too_busy);
        return;
    }
    switch (attempt->step) {
    case STEP_HOLD:
        hold_store(attempt);
        return;
    case STEP_LOAD:
        await_load(attempt);
        return;
    case STEP_PENDING:
        await_pending_work(attempt);
        return;
    }
}

bool upgrade_can_begin(const struct node_upgrade *upgrade, struct error *error)
{
    if (upgrade->attempt != nullptr)
        return error_set(error, "An upgrade is in progress.");
    if (upgrade->mining->core->is_stopping)
        return error_set(error, "The node is stopping.");
    if (upgrade->host.replaced == nullptr)
        return error_set(error, "This program cannot be replaced.");
    if (getpid() == 1)
        return error_set(error, "The node is the first process of a container, which ends with "
                                "it: start a container of the new image instead.");
    store_health_text(upgrade->mining->core->store, error);
    return !error_is_set(error) ||
           error_set(error, "An upgrade needs all records on disk, but %s.", error->text);
}

// The installed program may be an older one, which checks the store's format only when it opens it.
// This put changes no record, but its commit raises the format before that program starts.
static void raise_format(const struct node_core *core)
{
    const struct hash256 *id = &core->pool->id;
    record_put(core->store, RECORD_POOL, RECORD_NO_KEY,
               (struct bytes_view){id->bytes, sizeof(id->bytes)});
}

void upgrade_begin(struct node_upgrade *upgrade)
{
    fork_watch_finish(&upgrade->mining->forks, upgrade->mining->books->miner_book,
                      net_loop_now(upgrade->mining->core->loop));
    struct node_core *core = upgrade->mining->core;
    struct attempt *attempt = memory_new(1, sizeof(*attempt));
    attempt->timer = net_timer_new(core->loop, on_timer, attempt);
    attempt->upgrade = upgrade;
    attempt->successor = (struct net_successor){.socket = -1, .errors = -1};
    upgrade->attempt = attempt;
    upgrade->state = UPGRADE_LOADING;
    error_clear(&upgrade->problem);
    log_plain(core->log, LOG_INFO, "upgrade", "starting the installed version");
    sharechain_keep_root(core->sharechain, true);
    raise_format(core);
    begin_step(attempt, STEP_HOLD, LOAD_MS);
}
