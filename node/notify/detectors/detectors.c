#include "node/notify/detectors/detectors.h"
#include <stdlib.h>
#include <time.h>
#include "node/notify/detectors/money.h"
#include "node/notify/detectors/node.h"
#include "node/notify/detectors/workers.h"
#include "node/base/memory.h"

#define VERSION           3
#define VERSION_WITH_BITS 2 // for the troubles of a worker, instead of their names

struct watches {
    struct watch_node node;
    struct watch_workers *workers;
    struct watch_money *money;
    bool is_looking; // at the workers
    bool has_changed;
};

struct watches *watches_new(const struct env *env, notify_happened *happened, void *context,
                            struct now now)
{
    struct watches *watches = memory_new(1, sizeof(*watches));
    watches->node.happened = happened;
    watches->node.context = context;
    watches->workers = watch_workers_new(env, happened, context, now);
    watches->money = watch_money_new(env, happened, context);
    return watches;
}

void watches_free(struct watches *watches)
{
    if (watches == NULL)
        return;
    watch_workers_free(watches->workers);
    watch_money_free(watches->money);
    free(watches);
}

static int64_t zone_seconds(struct now now)
{
    time_t seconds = (time_t)wall_seconds(now.wall);
    struct tm local = {.tm_gmtoff = 0};
    localtime_r(&seconds, &local);
    return local.tm_gmtoff;
}

bool watches_look(struct watches *watches, const struct look *look)
{
    if (!watches->is_looking)
        watch_node_look(&watches->node, look);
    watches->is_looking = !watch_workers_look(watches->workers, look);
    if (!watches->is_looking)
        watch_money_look(watches->money, look, zone_seconds(look->now));
    return !watches->is_looking;
}

static bool has_changed(struct watches *watches)
{
    watches->has_changed |= watch_workers_has_changed(watches->workers);
    watches->has_changed |= watch_money_has_changed(watches->money);
    watches->has_changed |= watch_node_has_changed(&watches->node);
    return watches->has_changed;
}

bool watches_prepare(struct watches *watches)
{
    return !has_changed(watches) || watch_workers_prepare(watches->workers);
}

bool watches_save(struct watches *watches, struct buffer *out)
{
    if (!has_changed(watches))
        return false;
    watches->has_changed = false;
    struct codec codec = codec_writer(CODEC_PACKED, out);
    codec_version(&codec, VERSION);
    watch_node_save(&watches->node, &codec);
    watch_money_save(watches->money, &codec);
    watch_workers_save(watches->workers, &codec);
    watch_money_open_fields(&codec, watches->money);
    return codec_is_ok(&codec);
}

void watches_load(struct watches *watches, const void *record, size_t size, struct now now)
{
    struct codec codec = codec_reader(CODEC_PACKED, record, size);
    uint8_t version = 0;
    codec_u8(&codec, "version", &version);
    if (version != VERSION && version != VERSION_WITH_BITS)
        return;
    watch_node_load(&watches->node, &codec, now);
    watch_money_load(watches->money, &codec);
    watch_workers_load(watches->workers, &codec, version == VERSION_WITH_BITS, now);
    if (codec_has_more(&codec))
        watch_money_open_fields(&codec, watches->money);
}

struct paid_marks *watches_marks(struct watches *watches, enum coin coin)
{
    return watch_money_marks(watches->money, coin);
}
