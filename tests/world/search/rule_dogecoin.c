// A device that has asked for Dogecoin does not mine without it in silence, nor beside a fall-back
// pool that would serve it. A new miner that names no Dogecoin address gets no work.
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

struct dogecoin_memory {
    struct spell is_untold[STAGE_DEVICES_MAX], is_kept[STAGE_DEVICES_MAX];
};

// The loss of all work or of all peers hides that of Dogecoin.
static bool names_loss(struct json_value status)
{
    static const char *const codes[] = {
        "aux_daemon", "aux_daemon_behind", "aux_no_lender", "no_lender",
        "daemon",     "daemon_slow",       "clock"};
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (judge_has_alert(status, NULL, codes[i]))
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

static void look(struct judge *judge, void *context)
{
    const struct stage *stage = judge->stage;
    for (size_t i = 0; i < stage->devices_count && stage->coins == 2 && judge->are_statuses_new;
         i++)
        check_device(judge, &stage->devices[i], context);
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (site->stray != NULL && rig_has_job(site->stray))
            judge_fail(judge, "login without Dogecoin", "node %s accepts it", site->name);
    }
}

const struct judge_rule rule_dogecoin = {sizeof(struct dogecoin_memory), .look = look};
