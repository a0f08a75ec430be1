// A device that has asked for Dogecoin does not mine without it in silence, nor beside a fall-back
// pool that would serve it. A new miner that names no Dogecoin address gets no work. One that has
// mined here without an address gets work, and an alert names its loss. A login at a fall-back pool
// lacks the address only while the node has no jobs with Dogecoin, and also with an alert.
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

struct dogecoin_memory {
    struct spell is_untold[STAGE_DEVICES_MAX], is_kept[STAGE_DEVICES_MAX];
    struct spell is_dropped[STAGE_DEVICES_MAX], is_drop_untold[STAGE_DEVICES_MAX];
    struct spell is_old_miner_idle, is_old_miner_untold;
};

// The loss of all work or of all peers hides that of Dogecoin.
static bool names_loss(struct json_value status)
{
    static const char *const codes[] = {
        "aux_daemon", "aux_daemon_behind", "aux_no_lender", "no_lender",
        "daemon",     "daemon_slow",       "clock"};
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (judge_has_alert(status, nullptr, codes[i]))
            return true;
    }
    return false;
}

static void check_device(struct judge *judge, const struct device *device,
                         struct dogecoin_memory *memory)
{
    const struct site *site = device->site;
    struct json_value status = judge->statuses[site->number];
    struct spell *is_untold = &memory->is_untold[device->number];
    struct spell *is_kept = &memory->is_kept[device->number];
    bool lacks_aux = judge_works_here(judge, device) && json_is_present(json_get(status, "job")) &&
                     !json_is_present(value_at(status, "job.aux.height"));
    spell_set(is_untold, lacks_aux && !names_loss(status), stage_now(judge->stage));
    spell_set(is_kept,
              lacks_aux && site->settings.requires_aux &&
                  sources_have_fall_back(&judge->sources, device, DELAY_FALL_BACK_RETRY),
              stage_now(judge->stage));
    if (spell_has_lasted(is_untold, DELAY_NOTICE))
        judge_fail(judge, "silent loss of Dogecoin", "device %s mines only Litecoin", device->name);
    if (spell_has_lasted(is_kept, DELAY_SWITCH))
        judge_fail(judge, "kept without Dogecoin", "device %s has a fall-back pool", device->name);
}

static void check_login(struct judge *judge, const struct device *device,
                        struct dogecoin_memory *memory)
{
    unsigned site = device->site->number;
    struct spell *is_dropped = &memory->is_dropped[device->number];
    struct spell *is_untold = &memory->is_drop_untold[device->number];
    bool lacks_aux = stage_lacks_aux_login(judge->stage, device);
    spell_set(is_dropped, lacks_aux && judge->sources.sites[site].has_aux_job,
              stage_now(judge->stage));
    spell_set(is_untold,
              lacks_aux && !judge_has_alert(judge->statuses[site], nullptr, "upstream_no_aux"),
              stage_now(judge->stage));
    if (spell_has_lasted(is_dropped, 2 * DELAY_LOOK))
        judge_fail(
            judge, "dropped Dogecoin address",
            "device %s is at a fall-back pool without it, although its node has Dogecoin jobs",
            device->name);
    if (spell_has_lasted(is_untold, DELAY_NOTICE))
        judge_fail(judge, "silent drop of Dogecoin",
                   "device %s is at a fall-back pool without its address", device->name);
}

static void check_old_miner(struct judge *judge, struct dogecoin_memory *memory)
{
    const struct stage *stage = judge->stage;
    const struct old_miner *miner = &stage->old_miner;
    bool is_due =
        miner->known_ms != 0 && stage_find_event(stage, OLD_MINER_LACKS_DOGECOIN, 0, 0) != nullptr;
    bool has_job = is_due && rig_has_job(miner->with_x);
    spell_set(&memory->is_old_miner_idle,
              is_due && !has_job && judge->sources.sites[0].has_work.is_on, stage_now(stage));
    spell_set(&memory->is_old_miner_untold,
              has_job && !judge_has_alert(judge->statuses[0], nullptr, "no_aux_address"),
              stage_now(stage));
    if (spell_has_lasted(&memory->is_old_miner_idle, DELAY_SWITCH))
        judge_fail(judge, "old miner without work", "its error: \"%s\"", rig_error(miner->with_x));
    if (spell_has_lasted(&memory->is_old_miner_untold, DELAY_NOTICE))
        judge_fail(judge, "silent loss of an old miner", "it mines only Litecoin");
}

static void look(struct judge *judge, void *context)
{
    const struct stage *stage = judge->stage;
    if (stage->coins == 2 && judge->are_statuses_new) {
        for (size_t i = 0; i < stage->devices_count; i++) {
            check_device(judge, &stage->devices[i], context);
            check_login(judge, &stage->devices[i], context);
        }
        check_old_miner(judge, context);
    }
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (site->stray != nullptr && rig_has_job(site->stray))
            judge_fail(judge, "login without Dogecoin", "node %s accepts it", site->name);
    }
}

const struct judge_rule rule_dogecoin = {sizeof(struct dogecoin_memory), .look = look};
