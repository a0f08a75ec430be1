// Trusted lenders that alter a field of their templates, fall silent, stay behind or keep a block.
// Each is the only lender at first; then an honest one joins.
#include <string.h>
#include "tests/world/actors/cheat.h"
#include "tests/world/scenes/loans/loans.h"

#define BLAMED "leaving a faulty lender"
// The reasons for which a borrower leaves a lender. The first is no blame.
#define UNFIT       "does not fit the headers or the clock"
#define BAD         "its template is invalid"
#define SILENT      "it does not answer"
#define BEHIND      "behind the best header"
#define UNDELIVERED "not delivered a found block"
#define HARMLESS    "no reason"

struct trial {
    struct scene scene; // its node is the honest lender
    enum coin coin;
    struct shoal *liar, *borrower;
    struct cheat *cheat;
    struct rig *rig;  // of the borrower
    size_t log_begin; // of the borrower's present process
};

static struct trial begin(struct world *world, enum coin coin)
{
    struct trial trial = {.scene =
                              coin == COIN_AUX ? scene_prepare_merged(world) : scene_prepare(world),
                          .coin = coin};
    struct scene *scene = &trial.scene;
    scene_start(scene);
    rig_submit(scene->rig, SHARE_LINK);
    trial.liar = scene_add_node(scene, "liar");
    trial.cheat = cheat_new(trial.liar);
    shoal_configure(trial.liar, "lend-templates = 1");
    shoal_seed(trial.liar, scene->node);
    shoal_start(trial.liar);
    scene_await_work(trial.liar);
    trial.borrower = loans_add_borrower(scene, "borrower", trial.liar);
    trial.rig = loans_start(scene, trial.borrower, "ben");
    return trial;
}

// A restart with borrowing turned off and on makes the borrower forget the liar's faults.
static void begin_again(struct trial *trial)
{
    loans_lift_bars(trial->borrower);
    shoal_stop(trial->borrower);
    loans_set_lending(trial->scene.node, false);
    trial->log_begin = strlen(shoal_log(trial->borrower));
    trial->rig = loans_start(&trial->scene, trial->borrower, "ben");
}

// Other pools find a block of the coin on trial.
static void next_block(const struct trial *trial)
{
    const struct scene *scene = &trial->scene;
    coin_daemon_mine(trial->coin == COIN_AUX ? scene->aux_daemon : scene->daemon, 1);
    world_advance(scene->world, SECOND);
}

static bool reconnect(const struct trial *trial)
{
    if (!rig_is_connected(trial->rig) && rig_connect(trial->rig))
        world_advance(trial->scene.world, SECOND);
    return rig_is_connected(trial->rig) && rig_has_job(trial->rig);
}

// Any job of the borrower must give shares that the honest node credits.
static void mine_link(const struct trial *trial)
{
    if (!reconnect(trial))
        return;
    const char *id = rig_submit(trial->rig, SHARE_LINK);
    world_until(trial->scene.world, node_holds(trial->scene.node, id), 10 * SECOND);
}

// True if a line of the borrower's log has this text and the lender's address.
static bool has_logged(const struct trial *trial, struct shoal *lender, const char *text)
{
    const char *peer = world_text(trial->scene.world, "peer=%s:", host_ip(shoal_host(lender)));
    for (const char *line = shoal_log(trial->borrower) + trial->log_begin; *line != '\0';) {
        size_t size = strcspn(line, "\n");
        if (memmem(line, size, peer, strlen(peer)) != nullptr &&
            memmem(line, size, text, strlen(text)) != nullptr)
            return true;
        line += size + 1;
    }
    return false;
}

static bool is_one_of(const char *reason, const char *a, const char *b)
{
    return strcmp(reason, a) == 0 || strcmp(reason, b) == 0;
}

// The honest node begins to lend. reason: why the borrower must leave the liar.
static void judge(const struct trial *trial, const char *reason)
{
    const struct scene *scene = &trial->scene;
    loans_set_lending(scene->node, true);
    for (int64_t at_ms = 0; !has_logged(trial, trial->liar, reason) && at_ms < 100 * SECOND;
         at_ms += 4 * SECOND) {
        if (strcmp(reason, BEHIND) == 0) // the evidence, at the rate of a small pool
            rig_submit(scene->rig, SHARE_GRAIN);
        world_advance(scene->world, 4 * SECOND);
    }
    if (strcmp(reason, HARMLESS) == 0)
        assert_false(has_logged(trial, trial->liar, BLAMED));
    else
        assert_true(has_logged(trial, trial->liar, reason));
    world_until(scene->world, loans_is_current(scene, trial->borrower), MINUTE);
    world_advance(scene->world, 15 * SECOND);
    assert_true(reconnect(trial));
    assert_true(loans_find_block(scene, trial->rig));
    world_advance(scene->world, MINUTE); // for the verdict on that block
    assert_false(has_logged(trial, scene->node, BLAMED));
    loans_assert_harmless(trial->borrower);
    loans_assert_harmless(scene->node);
    loans_assert_harmless(trial->liar);
}

#define LIE(name, change)                                                                          \
    static void name(struct block_template *lent)                                                  \
    {                                                                                              \
        change;                                                                                    \
    }

LIE(higher, lent->height++)
LIE(no_height, lent->height = 0)
LIE(last_height, lent->height = UINT32_MAX)
LIE(unknown_prev, lent->prev.bytes[0] ^= 1)
LIE(one_block_ahead, (lent->height++, lent->prev.bytes[0] ^= 1))
LIE(first_version, lent->version = 1)
LIE(all_version_bits, lent->version = UINT32_MAX)
LIE(easier, lent->bits = 0x207fffff)
LIE(harder, lent->bits--)
LIE(no_target, lent->bits = 0x20800000)
LIE(no_time, lent->time = 0)
LIE(hours_ahead, lent->time += 3 * 3600)
LIE(last_time, lent->time = UINT32_MAX)
LIE(no_min_time, lent->min_time = 0)
LIE(min_time_ahead, lent->min_time = lent->time + 3 * 3600)
LIE(no_value, lent->coinbase_value = 0)
LIE(one_satoshi_more, lent->coinbase_value++)
LIE(all_value, lent->coinbase_value = UINT64_MAX)
LIE(other_witness_flag, lent->has_witness = !lent->has_witness)
LIE(other_commitment, lent->witness_commitment.bytes[0] ^= 1)
LIE(other_branch,
    (lent->branch.count += lent->branch.count == 0, lent->branch.hashes[0].bytes[0]++))
LIE(longest_branch, lent->branch.count = MERKLE_BRANCH_MAX)

#define NAMED(edit) #edit, edit

static const struct {
    const char *name;
    cheat_edit *edit;
    const char *reasons[COINS_COUNT]; // for which the borrower leaves the liar
} lies[] = {
    {NAMED(higher), {BAD, UNDELIVERED}},
    {NAMED(no_height), {BAD, BAD}},
    {NAMED(last_height), {BAD, UNDELIVERED}},
    {NAMED(unknown_prev), {UNFIT, UNDELIVERED}},
    {NAMED(one_block_ahead), {UNFIT, UNDELIVERED}},
    {NAMED(first_version), {BAD, UNDELIVERED}},
    {NAMED(all_version_bits), {BAD, UNDELIVERED}},
    {NAMED(easier), {BAD, UNFIT}},
    {NAMED(harder), {BAD, UNDELIVERED}},
    {NAMED(no_target), {BAD, BAD}},
    {NAMED(no_time), {BAD, BAD}},
    {NAMED(hours_ahead), {HARMLESS, UNFIT}},
    {NAMED(last_time), {HARMLESS, UNFIT}},
    {NAMED(no_min_time), {HARMLESS, HARMLESS}},
    {NAMED(min_time_ahead), {BAD, BAD}},
    {NAMED(no_value), {BAD, BAD}},
    {NAMED(one_satoshi_more), {UNDELIVERED, UNDELIVERED}},
    {NAMED(all_value), {BAD, BAD}},
    {NAMED(other_witness_flag), {UNDELIVERED, BAD}},
    {NAMED(other_commitment), {UNDELIVERED, HARMLESS}},
    {NAMED(other_branch), {UNDELIVERED, UNDELIVERED}},
    {NAMED(longest_branch), {UNDELIVERED, BAD}},
};

static void try_lies(struct world *world, enum coin coin)
{
    struct trial trial = begin(world, coin);
    for (size_t i = 0; i < sizeof(lies) / sizeof(lies[0]); i++) {
        const char *reason = lies[i].reasons[coin];
        print_message("%s\n", lies[i].name);
        cheat_lend_edited(trial.cheat, coin, lies[i].edit);
        next_block(&trial);
        mine_link(&trial);
        if (is_one_of(reason, UNDELIVERED, HARMLESS))
            assert_int_equal(loans_find_block(&trial.scene, trial.rig),
                             strcmp(reason, HARMLESS) == 0);
        judge(&trial, reason);
        cheat_lend_edited(trial.cheat, coin, nullptr);
        world_advance(world, 35 * SECOND); // for its next template
        begin_again(&trial);
    }
}

WORLD_TEST(lender_alters_each_field)
{
    try_lies(world, COIN_OWN);
}

WORLD_TEST(lender_alters_each_field_of_the_auxiliary_chain)
{
    try_lies(world, COIN_AUX);
}

WORLD_TEST(lender_sends_bytes_that_are_no_template)
{
    static const uint8_t bytes[LOAN_TEMPLATE_MAX];
    struct trial trial = begin(world, COIN_OWN);
    cheat_lend_bytes(trial.cheat, COIN_OWN, (struct bytes_view){bytes, sizeof(bytes)});
    next_block(&trial);
    judge(&trial, BAD);
}

WORLD_TEST(lender_falls_silent)
{
    struct trial trial = begin(world, COIN_OWN);
    world_until(world, node_peers(trial.borrower) == 2, MINUTE);
    world_cut(world, shoal_host(trial.liar), shoal_host(trial.borrower));
    judge(&trial, SILENT);
}

WORLD_TEST(lender_stays_behind)
{
    struct trial trial = begin(world, COIN_OWN);
    cheat_stay_behind(trial.cheat, COIN_OWN);
    next_block(&trial);
    judge(&trial, BEHIND);
}

WORLD_TEST(lender_that_stays_behind_on_the_auxiliary_chain_is_left_at_the_next_rotation)
{
    struct trial trial = begin(world, COIN_AUX);
    cheat_stay_behind(trial.cheat, COIN_AUX);
    next_block(&trial);
    world_advance(world, LOAN_ROTATE_MS);
    judge(&trial, HARMLESS);
}

// Blocks come three times as fast as Dogecoin's.
WORLD_TEST(honest_lenders_are_not_blamed_for_fast_auxiliary_blocks)
{
    struct trial trial = begin(world, COIN_AUX);
    loans_set_lending(trial.scene.node, true);
    for (int step = 0; step < 100; step++) {
        if (step % 4 == 0)
            next_block(&trial);
        rig_submit(trial.scene.rig, SHARE_GRAIN);
        world_advance(world, 4 * SECOND);
    }
    assert_int_equal(shoal_logged(trial.borrower, BLAMED), 0);
}

WORLD_TEST(lender_keeps_a_block)
{
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct trial trial = begin(world, coin);
        cheat_keep_blocks(trial.cheat, coin);
        assert_false(loans_find_block(&trial.scene, trial.rig));
        if (coin == COIN_OWN) // the withheld header would make honest lenders look behind
            assert_int_equal(integer_at(shoal_ask(trial.borrower, "chain"), "headers"),
                             HISTORY + 1);
        judge(&trial, UNDELIVERED);
        world = world_begin_again(world);
    }
}

WORLD_TEST(block_that_loses_a_race_is_no_fault_of_its_lender)
{
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct trial trial = begin(world, coin);
        const struct scene *scene = &trial.scene;
        const struct rig_share share =
            rig_find(trial.rig, coin == COIN_AUX ? SHARE_AUX_BLOCK : SHARE_BLOCK);
        coin_daemon_mine(coin == COIN_AUX ? scene->aux_daemon : scene->daemon, 1);
        assert_string_equal(rig_send(trial.rig, &share), "accepted");
        assert_int_equal(shoal_logged(trial.liar, LOGGED_COMPLETED), 1);
        judge(&trial, HARMLESS);
        world = world_begin_again(world);
    }
}
