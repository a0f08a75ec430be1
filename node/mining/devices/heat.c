//   RECORD_HOT_DEVICE   key of a worker -> device_fields
#include "node/mining/devices/heat.h"
#include <math.h>
#include <stdlib.h>
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"
#include "sharechain/store/record.h"

#define LOOK_MS    1000
#define RESTART_MS 300000  // a hot device may restart, and return within this time
#define RETURN_MS  900000  // after a restart of the node, its devices return within this time
#define RELAPSE_MS 3600000 // a device that heats up again within this time is no new incident

static void device_fields(struct codec *codec, struct hot_device *device)
{
    struct ip *address = &device->last.address;
    codec_hash(codec, "key", &device->last.key);
    codec_text(codec, "name", device->last.name, sizeof(device->last.name));
    address->family = codec_enum(codec, "family", address->family, IP_V6 + 1);
    codec_bytes(codec, "address", address->bytes, sizeof(address->bytes));
    codec_double(codec, "temperature_c", &device->last.temperature_c);
    codec_double(codec, "exceeded_c", &device->exceeded_c);
    codec_wall(codec, "since", &device->since);
}

static bool load_device(void *context, struct bytes_view key, struct bytes_view value)
{
    struct heat *heat = context;
    struct hot_device *device = memory_new(1, sizeof(*device));
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    (void)key;
    device_fields(&codec, device);
    device->gone_at = mono_after(heat->look_at, RETURN_MS);
    free(codec_is_ok(&codec) ? map_set(heat->devices, &device->last.key, device) : device);
    return true;
}

static void save(struct heat *heat, struct hot_device *device)
{
    const struct bytes_view key = {device->last.key.bytes, sizeof(device->last.key.bytes)};
    struct buffer value;
    buffer_init(&value, SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    device_fields(&codec, device);
    if (device->exceeded_c > 0)
        record_put(heat->store, RECORD_HOT_DEVICE, key,
                   (struct bytes_view){value.data, value.size});
    else
        record_remove(heat->store, RECORD_HOT_DEVICE, key);
    buffer_clear(&value);
}

void heat_see(struct heat *heat, const struct heat_reading *worker, struct now now)
{
    struct hot_device *device = map_find(heat->devices, &worker->key);
    if (device != NULL && ip_equal(&device->last.address, &worker->address))
        device->gone_at = mono_after(now.mono, RESTART_MS);
}

void heat_read(struct heat *heat, struct heat_reading reading, struct now now)
{
    struct hot_device *device = map_find(heat->devices, &reading.key);
    if (device == NULL && heat->limit_c > 0 && reading.temperature_c > heat->limit_c)
        map_set(heat->devices, &reading.key, device = memory_new(1, sizeof(*device)));
    if (device == NULL)
        return;
    if (isnan(reading.temperature_c))
        reading.temperature_c = device->last.temperature_c;
    device->is_changed |= reading.temperature_c != device->last.temperature_c;
    device->last = reading;
    device->gone_at = mono_after(now.mono, RESTART_MS);
}

static void list_hot(struct heat *heat, const struct hot_device *device)
{
    size_t i = heat->count < HEAT_LISTED ? heat->count : HEAT_LISTED;
    for (; i > 0 && heat->newest[i - 1].since.ms < device->since.ms; i--) {
        if (i < HEAT_LISTED)
            heat->newest[i] = heat->newest[i - 1];
    }
    if (i < HEAT_LISTED)
        heat->newest[i] = *device;
    heat->count++;
}

// A device is judged by its last reading, however old. A new limit applies without the margin for
// cooling. Returns false if the device can be forgotten.
static bool judge(struct heat *heat, struct hot_device *device, struct now now)
{
    double margin_c = device->exceeded_c == heat->limit_c ? HEAT_COOLING_C : 0;
    bool is_watched = heat->limit_c > 0 && !mono_is_due(device->gone_at, now);
    bool is_hot = is_watched && device->last.temperature_c > heat->limit_c - margin_c;
    bool is_recent = now.wall.ms - device->since.ms <= RELAPSE_MS;
    if (is_hot && device->exceeded_c == 0 && !is_recent)
        device->since = heat->heated_at = now.wall;
    double exceeded_c = is_hot ? heat->limit_c : 0;
    if (exceeded_c != device->exceeded_c || (is_hot && device->is_changed)) {
        device->exceeded_c = exceeded_c;
        device->is_changed = false;
        save(heat, device);
    }
    if (is_hot)
        list_hot(heat, device);
    return is_hot || (is_watched && is_recent);
}

void heat_follow(struct heat *heat, double limit_c, struct now now)
{
    const struct record_walk walk = {RECORD_HOT_DEVICE, .visitor = load_device, .context = heat};
    struct hash256 key;
    void *device;
    if (!mono_is_due(heat->look_at, now))
        return;
    heat->look_at = mono_after(now.mono, LOOK_MS);
    heat->is_loaded = heat->is_loaded || record_each(heat->store, &walk) != FOUND_LATER;
    if (!heat->is_loaded)
        return;
    heat->limit_c = limit_c;
    heat->count = 0;
    for (size_t cursor = 0; map_next(heat->devices, &cursor, &key, &device);) {
        if (!judge(heat, device, now))
            free(map_remove(heat->devices, &key));
    }
}
