// The problems of an owner with devices for which the coinbase is too long. A limit from the table
// of device kinds and a failure that the node has seen are two problems, so that a device that is
// always refused does not hide the news of one that stops working.
#include <string.h>
#include "node/base/private.h"
#include "node/view/miners/misfit.h"
#include "node/view/problems/search.h"
#include "node/view/miners/stratum.h"

struct misfits {
    const struct view *view;
    enum problem_kind kind;
    size_t count;
    bool has_refused, has_refused_nearby, has_presumed;
    struct stratum_refused_device newest;
};

static void add_misfit(void *context, const struct stratum_refused_device *device)
{
    struct misfits *misfits = context;
    struct view_misfit misfit = view_misfit(misfits->view, device);
    enum problem_kind kind =
        device->symptom == STRATUM_SYMPTOM_NONE ? PROBLEM_DEVICE_LIMIT : PROBLEM_DEVICE_FAILS;
    if (misfit.cause == nullptr || misfit.is_overridden || device->is_guest ||
        kind != misfits->kind ||
        view_now(misfits->view).mono.ms - device->refused_at.ms > VIEW_REFUSAL_LASTS_MS)
        return;
    if (misfits->count++ == 0)
        misfits->newest = *device;
    misfits->has_refused |= !device->is_diverted;
    misfits->has_refused_nearby |= !device->is_diverted && device->is_nearby;
    misfits->has_presumed |= device->is_presumed;
}

// Names the device by kind and worker name. The payout address would fill half of a notification.
static void write_device(struct buffer *text, const struct stratum_refused_device *device)
{
    const char *worker = device->user + strcspn(device->user, "._");
    write_format(text, "The %s device", device->kind);
    if (worker[0] != '\0' && worker[1] != '\0')
        write_format(text, " %s", private_value("\"%s\"", worker + 1).text);
}

static void write_limit(struct buffer *text, const struct stratum_refused_device *device)
{
    write_format(text, "The coinbase %s too long for a miner. ",
                 device->is_presumed ? "may be" : "is");
    write_device(text, device);
    write_format(text, " %s at most %u bytes, and the coinbase has %u.",
                 device->is_presumed ? "is presumed to accept" : "accepts", device->coinbase_max,
                 device->coinbase_size);
}

static void write_failure(struct buffer *text, const struct stratum_refused_device *device)
{
    static const char *const symptoms[STRATUM_SYMPTOMS_COUNT] = {
        [STRATUM_SYMPTOM_SPOILS] = "sends invalid shares",
        [STRATUM_SYMPTOM_SILENT] = "sends no shares",
        [STRATUM_SYMPTOM_DISCONNECTS] = "disconnects"};
    write_text(text, "A miner fails on a long coinbase. ");
    write_device(text, device);
    write_format(text, " %s at %u bytes", symptoms[device->symptom], device->coinbase_size);
    if (device->coinbase_good > 0)
        write_format(text, ", and works at %u", device->coinbase_good);
    write_text(text, ".");
}

static enum finding find(struct problem_search *search)
{
    struct misfits misfits = {.view = search->view, .kind = search->kind};
    // Only the pool's jobs show these faults. After a restart or a pause, devices return one by
    // one.
    bool is_early = view_stratum_totals(search->view).own_work_ms < VIEW_REFUSAL_LASTS_MS;
    view_each_refused(search->view, add_misfit, &misfits);
    if (misfits.count == 0)
        return problem_absent_unless(is_early || search->mining->work.plan.jobs != WORK_JOBS_POOL);
    if (search->kind == PROBLEM_DEVICE_LIMIT)
        write_limit(&search->text, &misfits.newest);
    else
        write_failure(&search->text, &misfits.newest);
    write_text(&search->text,
               misfits.newest.is_diverted ? " The device mines for a fall-back pool instead."
               : misfits.newest.is_solo
                   ? " The device mines solo instead, and is paid only if it finds a block."
                   : " The device earns nothing here.");
    if (misfits.count > 1)
        write_text(&search->text, " Other devices are affected, too.");
    write_text(&search->advice, "See the Workers page (\"shoal miners\") for the remedy.");
    if (misfits.has_presumed)
        write_text(&search->advice, " A presumed limit may be too low: use \"Try it anyway\" there "
                                    "(stratum-device-override).");

    return problem_add(search, (struct view_problem){.is_error = misfits.has_refused,
                                                     .may_be_stranger = !misfits.has_refused_nearby,
                                                     .affected = is_early ? 0 : misfits.count});
}

PROBLEM_ROW(device_fails, "A miner fails on this pool's jobs",
            "No miner has failed on a long coinbase lately", SUBJECT_OWN, .find = find,
            .cost = COST_DIRECT, .action = SHOW_WORKERS, .list = LIST_OF_DEVICES,
            .health = HEALTH_LISTS);

PROBLEM_ROW(device_limit, "Jobs may be too large for a miner",
            "No miner is kept out by its coinbase limit", SUBJECT_OWN, .find = find,
            .cost = COST_DIRECT, .action = SHOW_WORKERS, .list = LIST_OF_DEVICES,
            .health = HEALTH_LISTS);
