#include "node/notify/detectors/detectors.h"
#include <stdlib.h>
#include <time.h>
#include "node/notify/detectors/money.h"
#include "node/notify/detectors/node.h"
#include "node/notify/detectors/workers.h"
#include "node/base/memory.h"

#define VERSION           3
#define VERSION_WITH_BITS 2 // stored a worker's troubles as a bit set, not by name

struct detectors {
    struct detector_node node;
    struct detector_workers *workers;
    struct detector_money *money;
    bool is_looking; // at the workers
    bool has_changed;
};

struct detectors *detectors_new(const struct env *env, notify_happened *happened, void *context,
                                struct now now)
{
    struct detectors *detectors = memory_new(1, sizeof(*detectors));
    detectors->node.happened = happened;
    detectors->node.context = context;
    detectors->workers = detector_workers_new(env, happened, context, now);
    detectors->money = detector_money_new(env, happened, context);
    return detectors;
}

void detectors_free(struct detectors *detectors)
{
    if (detectors == nullptr)
        return;
    detector_workers_free(detectors->workers);
    detector_money_free(detectors->money);
    free(detectors);
}

static int64_t zone_seconds(struct now now)
{
    time_t seconds = (time_t)wall_seconds(now.wall);
    struct tm local = {.tm_gmtoff = 0};
    localtime_r(&seconds, &local);
    return local.tm_gmtoff;
}

bool detectors_look(struct detectors *detectors, const struct look *look)
{
    if (!detectors->is_looking)
        detector_node_look(&detectors->node, look);
    detectors->is_looking = !detector_workers_look(detectors->workers, look);
    if (!detectors->is_looking)
        detector_money_look(detectors->money, look, zone_seconds(look->now));
    return !detectors->is_looking;
}

void detectors_stop(struct detectors *detectors, const struct look *look)
{
    detector_workers_stop(detectors->workers, look);
    detector_money_flush(detectors->money, look);
}

static bool has_changed(struct detectors *detectors)
{
    detectors->has_changed |= detector_workers_has_changed(detectors->workers);
    detectors->has_changed |= detector_money_has_changed(detectors->money);
    detectors->has_changed |= detector_node_has_changed(&detectors->node);
    return detectors->has_changed;
}

bool detectors_prepare(struct detectors *detectors)
{
    return !has_changed(detectors) || detector_workers_prepare(detectors->workers);
}

bool detectors_save(struct detectors *detectors, struct buffer *out)
{
    if (!has_changed(detectors))
        return false;
    detectors->has_changed = false;
    struct codec codec = codec_writer(CODEC_PACKED, out);
    codec_version(&codec, VERSION);
    detector_node_save(&detectors->node, &codec);
    detector_money_save(detectors->money, &codec);
    detector_workers_save(detectors->workers, &codec);
    detector_money_open_fields(&codec, detectors->money);
    detector_money_save_times(detectors->money, &codec);
    return codec_is_ok(&codec);
}

void detectors_load(struct detectors *detectors, const void *record, size_t size, bool is_restored,
                    struct now now)
{
    struct codec codec = codec_reader(CODEC_PACKED, record, size);
    uint8_t version = 0;
    codec_u8(&codec, "version", &version);
    if (version != VERSION && version != VERSION_WITH_BITS)
        return;
    detector_node_load(&detectors->node, &codec, is_restored, now);
    detector_money_load(detectors->money, &codec);
    detector_workers_load(detectors->workers, &codec, version == VERSION_WITH_BITS, is_restored,
                          now);
    detectors->has_changed |= is_restored;
    if (codec_has_more(&codec))
        detector_money_open_fields(&codec, detectors->money);
    if (codec_has_more(&codec))
        detector_money_load_times(detectors->money, &codec);
}

void detectors_change_pool(struct detectors *detectors, struct now now)
{
    detector_workers_change_pool(detectors->workers, now);
    detector_money_change_pool(detectors->money);
}

struct paid_marks *detectors_finds(struct detectors *detectors, enum coin coin)
{
    return detector_money_finds(detectors->money, coin);
}

struct paid_marks *detectors_marks(struct detectors *detectors, enum coin coin)
{
    return detector_money_marks(detectors->money, coin);
}
