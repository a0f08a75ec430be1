#include "tests/world/search/events.h"
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "node/io/pool/earlier.h"
#include "node/io/private_file.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/io/damage.h"
#include "tests/world/search/customer.h"
#include "tests/world/search/delays.h"
#include "tests/world/search/hashing.h"
#include "tests/world/search/holdings.h"
#include "tests/world/search/main_rules.h"
#include "tests/world/search/pruning.h"
#include "tests/world/search/rest.h"
#include "tests/world/search/stranger.h"

enum {
    RELOAD_DAEMON,
    RELOAD_AUX_DAEMON,
    RELOAD_BORROW,
    RELOAD_LEND,
    RELOAD_POOLS,
    RELOAD_SPLIT,
    RELOAD_LENDERS
};

static bool lasts(const struct stage *stage, const struct plan_event *event)
{
    return stage->phases[event - stage->plan->events] == EVENT_LASTS;
}

static void forget_old_miner(struct stage *stage, const struct site *site, int64_t since_ms)
{
    if (site->number == 0 && stage->old_miner.known_ms > since_ms)
        stage->old_miner.known_ms = 0;
}

// The node has lost its records from after this time.
static void forget(struct stage *stage, struct site *site, int64_t since_ms)
{
    // Two losses in a row add up.
    if (since_ms >= site->forgot_ms || since_ms < site->remembers_ms)
        site->remembers_ms = since_ms;
    site->forgot_ms = stage_now(stage);
    for (size_t i = 0; i < stage->devices_count; i++) {
        if (stage->devices[i].site == site && stage->devices[i].known_ms > since_ms)
            stage->devices[i].known_ms = 0;
    }
    forget_old_miner(stage, site, since_ms);
}

static void note_end_of_process(struct stage *stage, struct site *site)
{
    const struct plan_event *full = stage_find_event(stage, DISK_IS_FULL, site->number, 0);
    site->is_drained = false;
    if (full == nullptr)
        return;
    site->has_lost_marks |= site->moved_ms > stage->plan->age_ms + full->at_ms;
    forget(stage, site, stage->plan->age_ms + full->at_ms - DELAY_SAVE);
}

// A device without a recent share may count as silent, and thus as stopped before.
static void note_departure(struct stage *stage, struct device *device, enum departure departure)
{
    if (!rig_has_job(device->rig) || stage_now(stage) - device->shared_ms >= DELAY_WORKER_SILENT)
        return;
    device->departure = departure;
    device->departed_ms = stage_now(stage);
}

static void note_outage(struct stage *stage, const struct site *site, bool is_kill)
{
    for (struct device *at = stage->devices; at < stage->devices + stage->devices_count; at++) {
        if (at->site == site && !is_kill)
            note_departure(stage, at, DEPARTURE_SENT);
        else if (at->site == site && stage_now(stage) - at->departed_ms < DELAY_SAVE)
            at->departure = DEPARTURE_UNSURE;
    }
}

static void end_node(struct stage *stage, struct site *site, const struct plan_event *event)
{
    note_outage(stage, site, event->way != OFF_STOPPED);
    if (event->way != OFF_STOPPED)
        forget_old_miner(stage, site, stage_now(stage) - DELAY_SAVE);
    if (event->way == OFF_STOPPED && shoal_is_running(site->node))
        shoal_stop(site->node);
    while (shoal_is_running(site->node)) // an upgrade has two processes
        shoal_kill(site->node);
    note_end_of_process(stage, site);
}

static void start_node(struct stage *stage, struct site *site, const struct plan_event *)
{
    if (stage_find_event(stage, NODE_IS_OFF, site->number, 0) != nullptr)
        return;
    shoal_start(site->node);
    site->started_ms = stage_now(stage);
    if (site->restored.path != nullptr && site->restored.after == nullptr)
        site->restored.after = holdings_read(stage, site, site->restored.at_ms);
}

// A world has one upgrade at a time.
static void upgrade(struct stage *stage, struct site *site, const struct plan_event *)
{
    for (size_t i = 0; i < stage->sites_count; i++) {
        if (shoal_is_running(stage->sites[i].node) && shoal_is_upgrading(stage->sites[i].node))
            return;
    }
    site->upgraded_ms = site->changed_ms = stage_now(stage);
    if (shoal_is_running(site->node))
        shoal_ask(site->node, "upgrade");
}

static void reload(struct stage *stage, struct site *site, const struct plan_event *event)
{
    struct plan_settings *settings = &site->settings;
    settings->has_daemon[COIN_OWN] ^= event->way == RELOAD_DAEMON;
    settings->has_daemon[COIN_AUX] ^= event->way == RELOAD_AUX_DAEMON && stage->coins == 2;
    settings->borrows ^= event->way == RELOAD_BORROW;
    settings->lends ^= event->way == RELOAD_LEND;
    if (event->way == RELOAD_POOLS)
        settings->fall_backs = settings->fall_backs == 0;
    if (event->way == RELOAD_SPLIT)
        settings->split_percent = settings->split_percent == 0 ? 90 : 0;
    if (event->way == RELOAD_LENDERS) {
        settings->lenders = settings->lenders == 0 ? ~(1u << site->number) : 0;
        site->relisted_ms = stage_now(stage);
    }
    if (settings->fall_backs == 0)
        settings->split_percent = 0;
    stage_apply_settings(stage, site);
}

static void set_split(struct stage *stage, struct site *site, const struct plan_event *event)
{
    site->settings.split_percent = event->way == 0 ? 50 : 90;
    if (site->settings.fall_backs == 0)
        site->settings.fall_backs = 1;
    stage_apply_settings(stage, site);
}

// True while an event explains that the node refuses any request of its owner.
static bool may_refuse(const struct stage *stage, const struct site *site)
{
    return shoal_is_upgrading(site->node) ||
           stage_find_event(stage, DISK_IS_FULL, site->number, 0) != nullptr;
}

static void note_refusal(struct site *site, bool is_excused, const char *answer)
{
    if (!is_excused)
        site->refusal = answer;
}

static void back_up(struct stage *stage, struct site *site, const struct plan_event *event)
{
    const char *path =
        world_text(stage->world, "%s-%lld.backup", shoal_data(site->node), (long long)event->at_ms);
    site->backup = (struct site_backup){.at_ms = stage_now(stage)};
    if (site->damaged_ms > site->started_ms)
        site->backup.damaged_trees = site->damaged_trees;
    if (site->is_elsewhere || !shoal_is_running(site->node))
        return;
    site->backup.before = holdings_read(stage, site, site->backup.at_ms);
    // storage.md: a backup fails if it is the first to find the damage.
    bool is_excused = may_refuse(stage, site) || (site->backup.damaged_trees != 0 &&
                                                  shoal_logged(site->node, STAGE_REPAIR_LINE) == 0);
    struct command_output output = shoal_try(site->node, "backup %s", path);
    if (output.status == 0)
        site->backup.path = path;
    else
        note_refusal(site, is_excused, output.error);
}

// `name` is the part of the command's output that begins with the path of the replaced store.
static void assert_is_kept(const struct stage *stage, const char *name, const struct stat *store)
{
    struct stat kept;
    assert_non_null(name);
    const char *path = world_text(stage->world, "%.*s", (int)(strstr(name, " (") - name), name);
    assert_int_equal(stat(path, &kept), 0);
    assert_true(kept.st_ino == store->st_ino && kept.st_size == store->st_size);
}

static void restore(struct stage *stage, struct site *site, const struct plan_event *event)
{
    if (site->backup.path == nullptr)
        return;
    end_node(stage, site, event);
    struct stat store, audit, kept_audit;
    const char *log = world_text(stage->world, "%s/audit.log", shoal_data(site->node));
    assert_int_equal(stat(log, &audit), 0);
    const char *chain = world_text(stage->world, "%s/chain", shoal_data(site->node));
    assert_int_equal(stat(world_text(stage->world, "%s/store.mdb", chain), &store), 0);
    const char *out = shoal_run(site->node, "restore %s --replace", site->backup.path);
    assert_is_kept(stage, strstr(out, chain), &store);
    assert_true(stat(log, &kept_audit) == 0 && kept_audit.st_ino == audit.st_ino);
    stage_write_setup(stage, site); // the backup has added the keys of its time
    for (size_t i = 0; i < stage->devices_count; i++) {
        if (stage->devices[i].site == site)
            stage->devices[i].tried_ms = 0;
    }
    site->restored = site->backup;
    site->restored_ms = stage_now(stage);
    forget(stage, site, site->backup.at_ms);
    start_node(stage, site, event);
}

// The page may have had records of any age.
static void damage(struct stage *stage, struct site *site, const struct plan_event *event)
{
    bool restarts = event->way < DAMAGE_RUNNING;
    bool is_any = event->way == DAMAGE_ANY_KILLED || event->way == DAMAGE_ANY_RUNNING;
    enum damage_target payments =
        stage->plan->store == PLAN_STORE_OUTDATED ? DAMAGE_LEDGER : DAMAGE_PAYMENTS;
    if (restarts)
        end_node(stage, site, event);
    site->damaged_trees =
        damage_store(site->node, is_any ? DAMAGE_ANY_PAGE : payments, stage->plan->seed);
    if (site->damaged_trees != 0) {
        site->damaged_ms = stage_now(stage);
        forget(stage, site, 0);
    }
    if (restarts)
        start_node(stage, site, event);
}

// A request has no room for the comments of a pool file.
static const char *request_for(struct world *world, const struct pool *pool)
{
    struct buffer text = buffer_init(SIZE_MAX);
    pool_write_text(pool, &text);
    write_u8(&text, 0);
    const char *lines = "";
    for (char *rest = (char *)text.data; rest != nullptr;) {
        const char *line = strsep(&rest, "\n");
        if (line[0] != '#')
            lines = world_text(world, "%s%s\\n", lines, line);
    }
    buffer_clear(&text);
    return world_text(world, "{'pool':'%s'}", lines);
}

// The pools that Settings creates have real targets. So the node gets a copy of the plan's pool,
// with the settings that it would have kept as the founder.
static const char *found_own_pool(const struct stage *stage, const struct site *site)
{
    static const char settings[] = "first-node = 1\n";
    char path[CONFIG_PATH_SIZE];
    struct error error;
    struct pool_error wrong;
    struct pool pool = stage->pool;
    assert_true(pool_set(&pool, "name", site->name, &wrong) && pool_finish(&pool, &wrong));
    if (!pool_earlier_path(shoal_data(site->node), &pool.id, path))
        assert_true(private_file_write(path, settings, strlen(settings), &error));
    return request_for(stage->world, &pool);
}

// The status is 0 if the node makes no token.
static struct answer post_as_owner(const struct site *site, const char *path, const char *body)
{
    struct json_value token = json_get(
        shoal_ask(site->node,
                  "{\"command\":\"tokens/create\",\"label\":\"owner\",\"role\":\"admin\"}"),
        "token");
    if (!json_is_present(token))
        return (struct answer){.text = "no token"};
    struct client *owner = client_new(site->node, "owner");
    client_set_token(owner, text_at(token, ""));
    return client_post(owner, path, body);
}

// Settings tests the daemon, and needs one unless the node borrows in the new pool.
static bool may_fail_daemon_test(const struct stage *stage, const struct site *site)
{
    if (!site->settings.has_daemon[COIN_OWN])
        return !site->settings.borrows ||
               (plan_borrows_by_default(stage->plan, site->number) && !site->is_elsewhere);
    return stage_daemon_fails(stage, site, COIN_OWN);
}

static void change_pool(struct stage *stage, struct site *site, const struct plan_event *event)
{
    char id[65];
    bool leaves = lasts(stage, event);
    if (!shoal_is_running(site->node) || site->is_elsewhere == leaves)
        return;
    hash_to_hex(&stage->pool.id, id);
    bool is_excused = may_refuse(stage, site) || may_fail_daemon_test(stage, site);
    struct answer answer = post_as_owner(site, "settings/pool",
                                         leaves ? found_own_pool(stage, site)
                                                : world_text(stage->world, "{'pool':'%.16s'}", id));
    if (answer.status != 200) {
        note_refusal(site, is_excused, answer.text);
        return;
    }
    world_advance(stage->world, STAGE_STEP_MS); // the node restarts
    note_end_of_process(stage, site);
    forget_old_miner(stage, site, 0); // each pool has its own store
    site->started_ms = site->moved_ms = stage_now(stage);
    site->is_elsewhere =
        !json_text_equals(value_at(shoal_ask(site->node, "status"), "pool.id"), id);
    if (site->is_elsewhere != leaves)
        note_refusal(site, false, "the saved change of pool has no effect");
}

static void drain(struct stage *stage, struct site *site, const struct plan_event *event)
{
    if (!shoal_is_running(site->node))
        return;
    site->is_drained = lasts(stage, event);
    if (site->is_drained)
        note_outage(stage, site, false);
    shoal_ask(site->node, site->is_drained ? "drain" : "undrain");
}

static void change_address(struct stage *stage, struct site *site, const struct plan_event *)
{
    host_change_address(shoal_host(site->node));
    site->readdressed_ms = stage_now(stage);
}

static void fill_disk(struct stage *stage, struct site *site, const struct plan_event *event)
{
    shoal_fill_disk(site->node, lasts(stage, event));
}

// Only a longer chain brings the daemon back.
static void leave_rules(struct stage *stage, struct coin_daemon *daemon, bool has_left)
{
    while (!has_left && coin_daemon_height(stage->networks[COIN_OWN]) <= coin_daemon_height(daemon))
        coin_daemon_mine(stage->networks[COIN_OWN], 1);
    coin_daemon_leave_rules(daemon, has_left);
}

static void fail_daemon(struct stage *stage, struct site *site, const struct plan_event *event)
{
    static const enum fault_kind faults[] = {[FAILURE_HANGS] = FAULT_SLOW,
                                             [FAILURE_WARMS_UP] = FAULT_WARMUP,
                                             [FAILURE_GARBAGE] = FAULT_GARBAGE};
    struct coin_daemon *daemon = site->daemons[event->part];
    if (event->way == FAILURE_LEAVES_RULES)
        leave_rules(stage, daemon, lasts(stage, event));
    else if (event->way != FAILURE_STOPS)
        coin_daemon_break(daemon, lasts(stage, event) ? faults[event->way] : FAULT_OFF, nullptr);
    else if (lasts(stage, event))
        coin_daemon_stop(daemon);
    else
        coin_daemon_start(daemon);
}

static void sync_daemon(struct stage *stage, struct site *site, const struct plan_event *event)
{
    if (lasts(stage, event))
        stage_begin_sync(stage, site);
    else
        long_sync_end(stage->sync);
}

static void slow_disk(struct stage *stage, struct site *site, const struct plan_event *event)
{
    static const int64_t syncs_ms[] = {3 * SECOND, 30 * SECOND};
    shoal_slow_disk(site->node, lasts(stage, event) ? syncs_ms[event->way] : 0);
}

static void stall_daemon(struct stage *stage, struct site *site, const struct plan_event *event)
{
    coin_daemon_isolate(site->daemons[event->part],
                        stage_find_stall(stage, site, event->part) != nullptr);
}

// The devices share the node's host. The daemons go on giving templates on their old tips.
static void cut_line(struct stage *stage, struct site *site, const struct plan_event *event)
{
    struct world *world = stage->world;
    struct host *host = shoal_host(site->node);
    host_add_to_lan(host, world_host(world, "owner"));
    host_add_to_lan(host, world_host(world, world_text(world, "%s-phone", site->name)));
    for (enum coin coin = 0; coin < stage->coins; coin++) {
        host_add_to_lan(host, world_host(world, stage_daemon_name(stage, site->name, coin)));
        coin_daemon_isolate(site->daemons[coin], stage_find_stall(stage, site, coin) != nullptr);
    }
    host_set_line_down(host, lasts(stage, event));
}

static void narrow_line(struct stage *stage, struct site *site, const struct plan_event *event)
{
    for (const struct site *peer = stage->sites; peer < stage->sites + stage->sites_count; peer++) {
        if (peer != site)
            host_set_narrow(shoal_host(site->node), shoal_host(peer->node), lasts(stage, event));
    }
    site->narrow_until_ms = lasts(stage, event) ? INT64_MAX : stage_now(stage) + DELAY_MEETING;
}

static void delay_daemon(struct stage *stage, struct site *site, const struct plan_event *event)
{
    static const int64_t delays_ms[] = {22 * SECOND, 122 * SECOND, 302 * SECOND}; // between looks
    coin_daemon_set_delay(site->daemons[event->part],
                          lasts(stage, event) ? delays_ms[event->way] : 0);
}

static void set_clock(struct stage *stage, struct site *site, const struct plan_event *event)
{
    static const int64_t offsets_ms[] = {
        [CLOCK_BARELY_AHEAD] = 25 * SECOND, [CLOCK_BARELY_BEHIND] = -25 * SECOND,
        [CLOCK_AHEAD] = 5 * MINUTE,         [CLOCK_BEHIND] = -5 * MINUTE,
        [CLOCK_FAR_AHEAD] = 20 * MINUTE,    [CLOCK_FAR_AHEAD_WITH_DAEMON] = 20 * MINUTE};
    int64_t error_ms = llabs(offsets_ms[event->way]);
    if (lasts(stage, event) && error_ms > DELAY_CLOCK) // links keep their times after the end
        stage->clocks_differ_until_ms = stage_now(stage) + event->lasts_ms + error_ms;
    site->clock_ahead_ms = lasts(stage, event) ? offsets_ms[event->way] : 0;
    if (site->clock_ahead_ms < 0)
        site->clock_ahead_min_ms = site->clock_ahead_ms;
    if (site->clock_ahead_ms > 0)
        site->clock_ahead_max_ms = site->clock_ahead_ms;
    host_set_clock(shoal_host(site->node), site->clock_ahead_ms);
    if (event->way == CLOCK_FAR_AHEAD_WITH_DAEMON)
        coin_daemon_set_clock(site->daemons[COIN_OWN], site->clock_ahead_ms);
}

// A daemon that crawls follows a weak fork, whose blocks come too often to count as a stall.
static void feed_stalled(struct stage *stage, struct site *site, const struct plan_event *event)
{
    struct coin_daemon *daemon = site->daemons[event->part];
    if (event->way == STALL_CRAWLS &&
        stage_age_ms(stage, chain_tip(coin_daemon_chain(daemon))->block.header.time) >= 15 * MINUTE)
        coin_daemon_mine(daemon, 1);
    if (event->way == STALL_GETS_HEADERS)
        coin_daemon_set_headers(daemon, coin_daemon_height(stage->networks[event->part]));
}

static void move_activation(struct stage *stage, struct site *site, const struct plan_event *event)
{
    int64_t shift_ms = event->way == DISAGREES_LATER ? 184 * DAY : -10 * MINUTE;
    int64_t time = CASH_ACTIVATION_TIME + (lasts(stage, event) ? shift_ms / SECOND : 0);
    site->earlier_chains[site->earlier_chains_count++] = coin_daemon_chain(site->daemons[COIN_OWN]);
    coin_daemon_set_activation(site->daemons[COIN_OWN], (uint32_t)time);
}

static void reorganise(struct stage *stage, struct site *, const struct plan_event *event)
{
    if (coin_daemon_height(stage->networks[event->part]) > event->way)
        coin_daemon_reorganise(stage->networks[event->part], event->way + 1);
}

// Except for a hang, the failure and its end break the connections, as a restart of the pool does.
static void fail_fall_back(struct stage *stage, struct site *, const struct plan_event *event)
{
    static const enum foreign_fault faults[] = {[FALL_BACK_HANGS] = FOREIGN_HANGS,
                                                [FALL_BACK_REFUSES] = FOREIGN_REFUSES,
                                                [FALL_BACK_HAS_NO_JOB] = FOREIGN_SILENT,
                                                [FALL_BACK_IS_STUCK] = FOREIGN_WORKS};
    struct foreign_pool *pool = stage->fall_backs[event->part];
    bool fails = lasts(stage, event);
    foreign_pool_settings(pool)->fault = fails ? faults[event->way] : FOREIGN_WORKS;
    if (fails && event->way == FALL_BACK_HANGS)
        return;
    foreign_pool_stop(pool);
    foreign_pool_send_job(pool, true);
    if (fails && event->way == FALL_BACK_IS_STUCK)
        foreign_pool_set_tip(pool,
                             coin_daemon_block(stage->networks[COIN_OWN], 1 + event->part).id);
    if (!fails || event->way != FALL_BACK_STOPS)
        foreign_pool_start(pool);
}

static void take_no_shares(struct stage *stage, struct site *, const struct plan_event *event)
{
    struct foreign_pool *pool = stage->fall_backs[event->part];
    struct foreign_settings *settings = foreign_pool_settings(pool);
    unsigned way = lasts(stage, event) ? event->way : EVENT_WAYS_MAX;
    settings->fault = way == LOSS_OF_ANSWERS       ? FOREIGN_MUTE
                      : way == LOSS_OF_CONNECTIONS ? FOREIGN_CLOSES
                                                   : FOREIGN_WORKS;
    settings->dropped_user = way == LOSS_OF_ONE_LOGIN ? rig_user(stage->devices[0].rig) : nullptr;
    settings->lifetime_ms = way == LOSS_OF_OLD_CONNECTIONS ? 12 * SECOND : 0;
    foreign_pool_stop(pool);
    foreign_pool_start(pool);
}

static void change_terms(struct stage *stage, struct site *, const struct plan_event *event)
{
    static const size_t sizes[] = {3, 4, 8};
    foreign_pool_settings(stage->fall_backs[event->part])->extranonce2_size = sizes[event->way];
    foreign_pool_change_extranonce(stage->fall_backs[event->part]);
}

static void refuse_name(struct stage *stage, struct site *site, const struct plan_event *event)
{
    foreign_pool_settings(stage->fall_backs[0])->refused_user =
        lasts(stage, event) ? rig_user(stage_get_device(stage, site, event->part)->rig) : nullptr;
}

static void claim_too_much(struct block_template *block_template)
{
    block_template->coinbase_value++;
}

static void invent_prev(struct block_template *block_template)
{
    block_template->prev.bytes[0] ^= 1;
}

static void cheat(struct stage *stage, struct site *site, const struct plan_event *event)
{
    if (!lasts(stage, event))
        cheat_lend_edited(site->cheat, event->part, nullptr);
    else if (event->way == CHEAT_WITHHOLDS)
        cheat_keep_blocks(site->cheat, event->part);
    else
        cheat_lend_edited(site->cheat, event->part,
                          event->way == CHEAT_SPOILS ? claim_too_much : invent_prev);
}

static void set_release(struct stage *stage, struct site *site, const struct plan_event *event)
{
    coin_daemon_set_version(site->daemons[COIN_OWN],
                            lasts(stage, event) ? MAIN_RULES_OLD_VERSION : 0, nullptr);
}

static void set_knots(struct stage *stage, struct site *site, const struct plan_event *event)
{
    coin_daemon_set_program(site->daemons[COIN_OWN],
                            lasts(stage, event) ? "/Satoshi:29.4.0/Knots:20260508/" : nullptr);
}

static void refuse_dogecoin(struct stage *stage, struct site *, const struct plan_event *event)
{
    foreign_pool_settings(stage->fall_backs[event->part])->refuses_aux = lasts(stage, event);
    if (lasts(stage, event))
        foreign_pool_hang_up(stage->fall_backs[event->part], nullptr, 0);
}

// Its share is solo and no block, so that no coinbase pays it.
static void add_old_miner(struct stage *stage, struct site *site, const struct plan_event *)
{
    const struct rig_options with_none = {
        .name = "old", .host = site->name, .password = "solo", .has_no_aux_address = true};
    const struct rig_options with_x = {
        .name = "old", .host = site->name, .has_vardiff = true, .omits_aux_address = true};
    stage->old_miner.with_none = rig_new(site->node, &with_none);
    stage->old_miner.with_x = rig_new(site->node, &with_x);
    stage->newcomers[stage->newcomers_count++] = stage->old_miner.with_none;
}

// It sends another share whenever the node may have lost the last one.
static void send_old_miner(struct stage *stage, struct site *, const struct plan_event *event)
{
    struct old_miner *miner = &stage->old_miner;
    if (lasts(stage, event) && miner->known_ms == 0 && hashing_send_least(miner->with_none))
        miner->known_ms = stage_now(stage);
    struct rig *const rigs[] = {miner->with_none, miner->with_x};
    for (size_t i = 0; i < 2; i++) {
        if (!lasts(stage, event) || i != (miner->known_ms != 0))
            rig_disconnect(rigs[i]);
        else if (!rig_is_connected(rigs[i]))
            rig_dial(rigs[i]);
    }
}

static void send_stray(struct stage *stage, struct site *site, const struct plan_event *)
{
    const struct rig_options options = {
        .name = "stray", .host = site->name, .omits_aux_address = true};
    if (site->stray == nullptr)
        site->stray = rig_new(site->node, &options);
    if (!rig_is_connected(site->stray) && stage_now(stage) % MINUTE < STAGE_STEP_MS)
        rig_dial(site->stray);
}

// Guests log in at the ports for peers and for customers, never hash, and take each place that
// becomes free. Customers come from the site itself, because its router does not forward their
// port.
static void send_guests(struct stage *stage, struct site *site, const struct plan_event *event)
{
    for (size_t i = 0; i < STAGE_PLACES; i++) {
        if (site->guests[i] == nullptr) {
            const char *name = world_text(stage->world, "guest%zu", i);
            struct rig_options options = {
                .name = name, .host = name, .port = stage_outside_port(stage, site)};
            if (i % 2 == 1)
                options = (struct rig_options){.name = name,
                                               .host = site->name,
                                               .port = STAGE_CUSTOMER_PORT,
                                               .protocol = i == 1 ? RIG_V2_EXTENDED : RIG_V1};
            site->guests[i] = rig_new(site->node, &options);
        }
        if (!lasts(stage, event))
            rig_disconnect(site->guests[i]);
        else if (!rig_is_connected(site->guests[i]))
            rig_dial(site->guests[i]);
    }
}

static void grow(struct stage *stage, struct site *, const struct plan_event *)
{
    hashing_add_newcomer(stage);
}

// The choice applies to all devices of the site that have this user agent.
static void try_anyway(struct stage *stage, struct site *site, const struct plan_event *event)
{
    const struct device *tried = stage_get_device(stage, site, event->part);
    if (!shoal_is_running(site->node))
        return;
    bool is_excused = may_refuse(stage, site);
    struct answer answer =
        post_as_owner(site, "settings/tried-devices",
                      world_text(stage->world, "{'add':'%s'}", tried->model.agent));
    if (answer.status != 200) {
        note_refusal(site, is_excused, answer.text);
        return;
    }
    site->changed_ms = stage_now(stage);
    for (size_t i = 0; i < stage->devices_count; i++) {
        if (stage->devices[i].site == site && stage->devices[i].kind == tried->kind)
            stage->devices[i].tried_ms = stage_now(stage);
    }
}

static void disturb(struct stage *stage, struct site *site, const struct plan_event *event)
{
    stage_get_device(stage, site, event->part)->disturbed_ms = stage_now(stage);
}

static void disconnect(struct stage *stage, struct site *site, const struct plan_event *event)
{
    disturb(stage, site, event);
    rig_disconnect(stage_get_device(stage, site, event->part)->rig);
}

static void switch_off(struct stage *stage, struct site *site, const struct plan_event *event)
{
    note_departure(stage, stage_get_device(stage, site, event->part), DEPARTURE_OWN);
    disturb(stage, site, event);
    rig_switch_off(stage_get_device(stage, site, event->part)->rig);
}

static void find_block(struct stage *stage, struct site *site, const struct plan_event *event)
{
    hashing_find_block(stage, stage_get_device(stage, site, event->part));
}

static const struct event_type types[PLAN_EVENT_KINDS] = {
    [NODE_IS_OFF] = {.weight = 4,
                     .lasts_max_ms = 25 * MINUTE,
                     .begin = end_node,
                     .end = start_node,
                     .ways = {"is killed, and stays off", "is stopped"}},
    [NODE_UPGRADES] = {.weight = 3, .begin = upgrade, .ways = {"is upgraded"}},
    [NODE_RELOADS] = {.weight = 4,
                      .begin = reload,
                      .ways = {"toggles daemon", "toggles aux-daemon", "toggles borrow-templates",
                               "toggles lend-templates", "toggles upstream-url",
                               "toggles upstream-share", "toggles lender"}},
    [NODE_IS_RESTORED] = {.weight = 1,
                          .lasts_max_ms = 20 * MINUTE,
                          .begin = back_up,
                          .end = restore,
                          .ways = {"is backed up, and restored after it has run on"}},
    [NODE_CHANGES_POOL] = {.weight = 1,
                           .lasts_max_ms = 20 * MINUTE,
                           .begin = change_pool,
                           .end = change_pool,
                           .ways = {"changes to a pool of its own"}},
    [NODE_IS_DRAINED] = {.weight = 1,
                         .lasts_max_ms = 5 * MINUTE,
                         .begin = drain,
                         .end = drain,
                         .ways = {"is drained"}},
    [DISK_IS_FULL] = {.weight = 1,
                      .lasts_max_ms = 20 * MINUTE,
                      .begin = fill_disk,
                      .end = fill_disk,
                      .ways = {"has a full disk"}},
    [DAEMON_FAILS] = {.weight = 6,
                      .part = PART_COIN,
                      .lasts_max_ms = 35 * MINUTE,
                      .begin = fail_daemon,
                      .end = fail_daemon,
                      .ways = {"is stopped", "hangs", "warms up", "answers with garbage",
                               "leaves the rules"},
                      .derives_last_way = true},
    [DAEMON_STALLS] = {.weight = 4,
                       .part = PART_COIN,
                       .lasts_max_ms = 45 * MINUTE,
                       .begin = stall_daemon,
                       .each_step = feed_stalled,
                       .end = stall_daemon,
                       .ways = {"gets no blocks or headers", "gets headers but no blocks",
                                "gets a block of a weak fork every 15 minutes"},
                       .derives_last_way = true},
    [COIN_REORGANISES] = {.weight = 2,
                          .is_shared = true,
                          .part = PART_COIN,
                          .begin = reorganise,
                          .ways = {"replaces its last block", "replaces two blocks",
                                   "replaces three blocks"}},
    [COIN_PAUSES] = {.weight = 1,
                     .is_shared = true,
                     .lasts_max_ms = 35 * MINUTE,
                     .ways = {"finds no block", "and any auxiliary chain find no block"}},
    [FALL_BACK_FAILS] = {.weight = 4,
                         .is_shared = true,
                         .part = PART_FALL_BACK,
                         .lasts_max_ms = 20 * MINUTE,
                         .begin = fail_fall_back,
                         .end = fail_fall_back,
                         .ways = {"is stopped", "hangs", "refuses all names", "sends no job",
                                  "is stuck"},
                         .derives_last_way = true},
    [FALL_BACK_REFUSES_NAME] = {.weight = 3,
                                .part = PART_DEVICE,
                                .lasts_max_ms = 45 * MINUTE,
                                .begin = refuse_name,
                                .end = refuse_name,
                                .ways = {"has a name that fall-back pool 1 refuses"}},
    [LENDER_CHEATS] = {.weight = 3,
                       .part = PART_COIN,
                       .lasts_max_ms = 30 * MINUTE,
                       .begin = cheat,
                       .end = cheat,
                       .ways = {"is lent with a value that is too high",
                                "is lent, and borrowers' blocks are withheld",
                                "is lent with an invented tip"}},
    [DAEMON_IS_OUTDATED] = {.lasts_max_ms = 35 * MINUTE,
                            .begin = set_release,
                            .end = set_release,
                            .ways = {"has a full node that lacks a consensus rule"}},
    [LOGIN_LACKS_DOGECOIN] = {.lasts_max_ms = 10 * MINUTE,
                              .each_step = send_stray,
                              .ways = {"has a new miner without a Dogecoin address"}},
    [DAEMON_LEAVES_BITCOIN] = {.lasts_max_ms = 35 * MINUTE,
                               .begin = set_knots,
                               .end = set_knots,
                               .ways = {"has a Bitcoin Knots that has left Bitcoin"}},
    [OLD_MINER_LACKS_DOGECOIN] = {.lasts_max_ms = 50 * MINUTE,
                                  .begin = add_old_miner,
                                  .each_step = send_old_miner,
                                  .end = send_old_miner,
                                  .ways = {"has a miner that changes from doge=none to x"}},
    [FALL_BACK_REFUSES_DOGECOIN] = {.is_shared = true,
                                    .part = PART_FALL_BACK,
                                    .lasts_max_ms = 70 * MINUTE,
                                    .begin = refuse_dogecoin,
                                    .end = refuse_dogecoin,
                                    .ways = {"refuses logins with doge="}},
    [STRANGER_NAMES_ADDRESS] = {.part = PART_DEVICE,
                                .lasts_max_ms = 10 * MINUTE,
                                .begin = stranger_begin,
                                .each_step = stranger_step,
                                .end = stranger_end,
                                .ways = {"is named with a stranger's Dogecoin address"}},
    [CUSTOMER_MINES] = {.lasts_max_ms = 50 * MINUTE,
                        .begin = customer_begin,
                        .each_step = customer_step,
                        .end = customer_end,
                        .ways = {"hosts a customer for a fee"}},
    [GUESTS_IDLE] = {.weight = 1,
                     .lasts_max_ms = 20 * MINUTE,
                     .each_step = send_guests,
                     .end = send_guests,
                     .ways = {"is crowded by idle guests"}},
    [DEVICE_RECONNECTS] = {.weight = 2,
                           .part = PART_DEVICE,
                           .begin = disconnect,
                           .ways = {"reconnects"}},
    [DEVICE_FINDS_BLOCK] = {.weight = 8,
                            .part = PART_DEVICE,
                            .begin = find_block,
                            .ways = {"finds a block"}},
    [DAEMON_DISAGREES] = {.part = PART_COIN,
                          .lasts_max_ms = 35 * MINUTE,
                          .begin = move_activation,
                          .end = move_activation,
                          .ways = {"has an activation half a year later",
                                   "has an activation ten minutes earlier"}},
    [POOL_GROWS] = {.is_shared = true,
                    .lasts_max_ms = STAGE_NEWCOMERS_MAX / 2 * STAGE_STEP_MS,
                    .each_step = grow,
                    .ways = {"gains 18 miners"}},
    [SPLIT_IS_SET] = {.begin = set_split, .ways = {"sets a split of 50", "sets a split of 90"}},
    [FALL_BACK_CHANGES_TERMS] = {.is_shared = true,
                                 .part = PART_FALL_BACK,
                                 .begin = change_terms,
                                 .ways = {"leaves 3 bytes", "leaves 4 bytes", "leaves 8 bytes"}},
    [DEVICE_PAUSES] = {.part = PART_DEVICE,
                       .lasts_max_ms = 20 * MINUTE,
                       .each_step = disturb,
                       .ways = {"stays connected without hashing"}},
    [DEVICE_IS_TRIED] = {.part = PART_DEVICE, .begin = try_anyway, .ways = {"is tried anyway"}},
    [DEVICE_IS_OFF] = {.part = PART_DEVICE,
                       .lasts_max_ms = 70 * MINUTE,
                       .begin = switch_off,
                       .ways = {"is switched off"}},
    [NODE_CHANGES_ADDRESS] = {.begin = change_address, .ways = {"gets a new address"}},
    [DAEMON_IS_LATE] = {.part = PART_COIN,
                        .lasts_max_ms = 100 * MINUTE,
                        .begin = delay_daemon,
                        .end = delay_daemon,
                        .ways = {"gets each block 22 s late", "gets each block 2 minutes late",
                                 "gets each block 5 minutes late"}},
    [CLOCK_IS_WRONG] = {.lasts_max_ms = 50 * MINUTE,
                        .begin = set_clock,
                        .end = set_clock,
                        .ways = {"has a clock 25 s ahead", "has a clock 25 s behind",
                                 "has a clock 5 minutes ahead", "has a clock 5 minutes behind",
                                 "has a clock 20 minutes ahead",
                                 "and its coin daemon have a clock 20 minutes ahead"}},
    [NODE_RESTS] = {.part = PART_DEVICE,
                    .begin = rest_begin,
                    .each_step = rest_step,
                    .end = rest_end,
                    .ways = {"loses its credit twice, and its node rests"}},
    [NODE_HAS_MAJORITY] = {.ways = {"has most of the hashrate"}},
    [POOL_PRUNES] = {.part = PART_DEVICE,
                     .each_step = pruning_step,
                     .end = pruning_end,
                     .ways = {"shares a block with a visitor, and the pool prunes its links"}},
    [STORE_IS_DAMAGED] = {.begin = damage,
                          .ways = {"is killed, and loses a page of payments",
                                   "is stopped, and loses a page of payments",
                                   "is killed, and loses any page",
                                   "loses a page of payments while it runs",
                                   "loses any page while it runs"}},
    [LINE_IS_DOWN] = {.lasts_max_ms = 45 * MINUTE,
                      .begin = cut_line,
                      .end = cut_line,
                      .ways = {"loses its internet line"}},
    [LINE_IS_NARROW] = {.lasts_max_ms = 45 * MINUTE,
                        .begin = narrow_line,
                        .end = narrow_line,
                        .ways = {"has a line to its peers that drops large packets"}},
    [DAEMON_SYNCS] = {.part = PART_COIN,
                      .lasts_max_ms = 100 * MINUTE,
                      .begin = sync_daemon,
                      .end = sync_daemon,
                      .ways = {[SYNC_IS_HEALTHY] = "syncs",
                               [SYNC_CRASHES] = "syncs, and crashes in a loop",
                               [SYNC_HANGS] = "syncs, and hangs",
                               [SYNC_FILLS_DISK] = "syncs, and fills its disk"}},
    [DISK_IS_SLOW] = {.lasts_max_ms = 40 * MINUTE,
                      .begin = slow_disk,
                      .end = slow_disk,
                      .ways = {"has a disk that syncs in up to 3 s",
                               "has a disk that syncs in up to 30 s"}},
    // It ends before the first suspension does.
    [FALL_BACK_TAKES_NO_SHARES] = {.is_shared = true,
                                   .part = PART_FALL_BACK,
                                   .lasts_max_ms = 10 * MINUTE,
                                   .begin = take_no_shares,
                                   .end = take_no_shares,
                                   .ways = {[LOSS_OF_ANSWERS] = "answers no shares",
                                            [LOSS_OF_CONNECTIONS] = "hangs up after the first job",
                                            [LOSS_OF_ONE_LOGIN] =
                                                "hangs up at each share of the first device",
                                            [LOSS_OF_OLD_CONNECTIONS] =
                                                "hangs up every 12 seconds"}},
};

const struct event_type *event_type(enum plan_event_kind kind)
{
    return &types[kind];
}

unsigned event_ways(enum plan_event_kind kind)
{
    unsigned count = 1;
    while (count < EVENT_WAYS_MAX && types[kind].ways[count] != nullptr)
        count++;
    return count - types[kind].derives_last_way;
}

static bool replaces_store(const struct plan_event *event)
{
    return event->kind == NODE_IS_RESTORED || event->kind == NODE_CHANGES_POOL;
}

bool events_exclude(const struct plan_event *a, const struct plan_event *b)
{
    if (a->kind != b->kind)
        return a->site == b->site && replaces_store(a) && replaces_store(b);
    // A pool refuses one name at a time, and a cheat has one trick.
    return a->kind == FALL_BACK_REFUSES_NAME ||
           (a->site == b->site && (a->part == b->part || a->kind == LENDER_CHEATS));
}

static int64_t due_ms(const struct stage *stage, size_t i)
{
    const struct plan_event *event = &stage->plan->events[i];
    if (!event->is_present || stage->phases[i] == EVENT_IS_OVER)
        return INT64_MAX;
    return stage->plan->age_ms + event->at_ms + (lasts(stage, event) ? event->lasts_ms : 0);
}

size_t events_next_slot(const struct stage *stage)
{
    size_t next = 0;
    for (size_t i = 1; i < PLAN_EVENTS_MAX; i++) {
        if (due_ms(stage, i) < due_ms(stage, next))
            next = i;
    }
    return next;
}

int64_t events_next_ms(const struct stage *stage)
{
    return due_ms(stage, events_next_slot(stage));
}

static void act(struct stage *stage, const struct plan_event *event, event_action *action)
{
    struct site *site = stage->sites;
    while (site->number != event->site)
        site++;
    if (action != nullptr)
        action(stage, site, event);
}

void events_play_next(struct stage *stage)
{
    size_t next = events_next_slot(stage);
    const struct plan_event *event = &stage->plan->events[next];
    stage->phases[next]++;
    act(stage, event, lasts(stage, event) ? types[event->kind].begin : types[event->kind].end);
}

void events_end_early(struct stage *stage)
{
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        const struct plan_event *event =
            stage_find_event(stage, DAEMON_FAILS, site->number, COIN_OWN);
        if (event == nullptr || event->way != FAILURE_LEAVES_RULES)
            continue;
        const struct block_entry *tip = chain_find(coin_daemon_chain(stage->networks[COIN_OWN]),
                                                   stage_tip(site->daemons[COIN_OWN]));
        if (tip == nullptr || !tip->is_active)
            continue;
        stage->phases[event - stage->plan->events] = EVENT_IS_OVER;
        coin_daemon_leave_rules(site->daemons[COIN_OWN], false);
    }
}

static void renew_first_node(struct stage *stage, struct site *site)
{
    for (const struct site *other = site + 1; other < stage->sites + stage->sites_count; other++) {
        if (shoal_is_running(other->node) && !other->is_elsewhere)
            return;
    }
    if (shoal_is_running(site->node))
        stage_renew_first_node(stage, site);
}

void events_step(struct stage *stage)
{
    if (stage->plan->sites[0].stays_first && stage_now(stage) % (5 * MINUTE) < STAGE_STEP_MS)
        renew_first_node(stage, &stage->sites[0]);
    for (size_t i = 0; i < PLAN_EVENTS_MAX; i++) {
        const struct plan_event *event = &stage->plan->events[i];
        if (lasts(stage, event))
            act(stage, event, types[event->kind].each_step);
    }
}
