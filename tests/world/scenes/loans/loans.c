#include "tests/world/scenes/loans/loans.h"
#include <string.h>

struct shoal *loans_add_newcomer(const struct scene *scene, const char *name, struct shoal *seed)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_configure(node, "daemon =\naux-daemon =\nborrow-templates = 1");
    shoal_seed(node, seed);
    return node;
}

const char *loans_key(struct shoal *lender)
{
    return text_at(shoal_ask(lender, "dht"), "own.node_id");
}

struct shoal *loans_add_borrower(const struct scene *scene, const char *name, struct shoal *seed)
{
    struct shoal *node = loans_add_newcomer(scene, name, seed);
    const char *first = loans_key(seed);
    bool has_second = scene->node != nullptr && shoal_is_running(scene->node);
    shoal_configure(node, "lender = %s\nlender = %s", first,
                    has_second ? loans_key(scene->node) : first);
    return node;
}

void loans_set_lending(struct shoal *node, bool is_on)
{
    shoal_configure(node, "lend-templates = %d", is_on);
    shoal_reload(node);
}

void loans_lift_bars(struct shoal *node)
{
    for (int is_on = 0; is_on < 2; is_on++) {
        shoal_configure(node, "borrow-templates = %d", is_on);
        shoal_reload(node);
    }
}

bool loans_is_current(const struct scene *scene, struct shoal *node)
{
    struct json_value status = shoal_ask(node, "status");
    struct json_value job = value_at(status, "job");
    if (!json_is_present(job) || truth_at(status, "stratum.is_paused") ||
        truth_at(job, "is_alone") ||
        strcmp(text_at(job, "prev"), coin_daemon_tip(scene->daemon).id) != 0)
        return false;
    return scene->aux_daemon == nullptr ||
           (json_is_present(value_at(job, "aux.height")) &&
            integer_at(job, "aux.height") == coin_daemon_height(scene->aux_daemon) + 1);
}

struct rig *loans_start(const struct scene *scene, struct shoal *borrower, const char *miner)
{
    shoal_start(borrower);
    world_until(scene->world, loans_is_current(scene, borrower), MINUTE);
    return rig_start(borrower, miner);
}

bool loans_find_block(const struct scene *scene, struct rig *rig)
{
    int64_t aux_height = scene->aux_daemon == nullptr ? 0 : coin_daemon_height(scene->aux_daemon);
    const struct rig_share share = rig_find(rig, SHARE_BLOCK);
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(scene->world, SECOND);
    return strcmp(coin_daemon_tip(scene->daemon).id, share.block_id) == 0 &&
           (scene->aux_daemon == nullptr ||
            coin_daemon_height(scene->aux_daemon) == aux_height + 1);
}

bool loans_reports_loss(struct shoal *node)
{
    return strstr(json_as_text(shoal_world(node), shoal_ask(node, "status")), "block_lost") !=
           nullptr;
}

void loans_assert_harmless(struct shoal *node)
{
    assert_int_equal(shoal_logged(node, "peer banned"), 0);
    assert_int_equal(shoal_logged(node, "failed local validation"), 0);
    assert_int_equal(integer_at(shoal_ask(node, "chain"), "gossip.invalid"), 0);
}
