//   RECORD_HOT_DEVICE   key of a worker -> device_fields
//                       no key -> heated_at
#include "node/mining/devices/heat.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"
#include "sharechain/store/record.h"

#define LOOK_MS    1000
#define RESTART_MS 300000  // a hot device may restart, and return within this time
#define RETURN_MS  900000  // devices return within this time once the node admits miners again
#define RELAPSE_MS 3600000 // a device that heats up again within this time is no new incident

static void device_fields(struct codec *codec, struct hot_device *device)
{
    struct ip *address = &device->last.address;
    codec_text(codec, "name", device->last.name, sizeof(device->last.name));
    address->family = codec_enum(codec, "family", address->family, IP_V6 + 1);
    codec_bytes(codec, "address", address->bytes, sizeof(address->bytes));
    codec_double(codec, "temperature_c", &device->last.temperature_c);
    codec_double(codec, "exceeded_c", &device->exceeded_c);
    codec_wall(codec, "since", &device->since);
}

static bool load_record(void *context, struct bytes_view key, struct bytes_view value)
{
    struct heat *heat = context;
    struct hot_device device = {.exceeded_c = 0};
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    if (key.size == 0)
        codec_wall(&codec, "heated_at", &heat->heated_at);
    else
        device_fields(&codec, &device);
    if (key.size == sizeof(device.last.key) && codec_is_ok(&codec)) {
        memcpy(&device.last.key, key.data, key.size);
        // The record has no target, so the stored limit applies until the next reading.
        device.last.allowed_c = device.exceeded_c;
        // An earlier walk may have loaded the device before its read was late.
        free(map_set(heat->devices, &device.last.key, memory_copy(&device, sizeof(device))));
    }
    return true;
}

// device: nullptr for the record of heated_at.
static void save(struct heat *heat, struct bytes_view key, struct hot_device *device)
{
    struct buffer value = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    if (device == nullptr)
        codec_wall(&codec, "heated_at", &heat->heated_at);
    else
        device_fields(&codec, device);
    record_put(heat->store, RECORD_HOT_DEVICE, key, buffer_view(&value));
    buffer_clear(&value);
}

static double limit_of(const struct heat *heat, const struct heat_reading *reading)
{
    return fmax(heat->limit_c, reading->allowed_c);
}

void heat_see(struct heat *heat, const struct heat_reading *worker, struct now now)
{
    struct hot_device *device = map_find(heat->devices, &worker->key);
    if (device != nullptr && ip_equal(&device->last.address, &worker->address))
        device->gone_at = mono_after(now.mono, RESTART_MS);
}

void heat_read(struct heat *heat, struct heat_reading reading, struct now now)
{
    struct hot_device *device = map_find(heat->devices, &reading.key);
    if (device == nullptr && heat->limit_c > 0 && reading.temperature_c > limit_of(heat, &reading))
        map_set(heat->devices, &reading.key, device = memory_new(1, sizeof(*device)));
    if (device == nullptr)
        return;
    if (isnan(reading.temperature_c)) {
        reading.temperature_c = device->last.temperature_c;
        reading.allowed_c = device->last.allowed_c;
    }
    device->is_changed |= reading.temperature_c != device->last.temperature_c ||
                          !ip_equal(&reading.address, &device->last.address);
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
    const struct bytes_view key = {device->last.key.bytes, sizeof(device->last.key)};
    double limit_c = limit_of(heat, &device->last);
    double margin_c = device->exceeded_c == limit_c ? HEAT_COOLING_C : 0;
    bool is_watched = heat->limit_c > 0 && !mono_is_due(device->gone_at, now);
    bool is_hot = is_watched && device->last.temperature_c > limit_c - margin_c;
    if (device->since.ms > now.wall.ms) // the clock was set back
        device->since = now.wall;
    bool is_recent = now.wall.ms - device->since.ms <= RELAPSE_MS;
    if (is_hot && device->exceeded_c == 0 && !is_recent) {
        device->since = heat->heated_at = now.wall;
        save(heat, RECORD_NO_KEY, nullptr);
    }
    if (!is_hot && device->exceeded_c > 0)
        record_remove(heat->store, RECORD_HOT_DEVICE, key);
    device->is_changed |= device->exceeded_c != limit_c;
    device->exceeded_c = is_hot ? limit_c : 0;
    if (is_hot && device->is_changed)
        save(heat, key, device);
    device->is_changed = false;
    if (is_hot)
        list_hot(heat, device);
    return is_hot || (is_watched && is_recent);
}

void heat_follow(struct heat *heat, double limit_c, struct now now)
{
    const struct record_walk walk = {RECORD_HOT_DEVICE, .visitor = load_record, .context = heat};
    struct hot_device *device;
    if (!mono_is_due(heat->look_at, now))
        return;
    heat->look_at = mono_after(now.mono, LOOK_MS);
    heat->is_loaded = heat->is_loaded || record_each(heat->store, &walk) != FOUND_LATER;
    if (!heat->is_loaded)
        return;
    heat->limit_c = limit_c;
    heat->count = 0;
    struct stratum_totals totals = stratum_totals(heat->stratum, now);
    for (size_t cursor = 0; (device = map_next(heat->devices, &cursor)) != nullptr;) {
        if (totals.admitting_ms == 0 || device->gone_at.ms == 0)
            device->gone_at = mono_after(now.mono, RETURN_MS);
        if (!judge(heat, device, now))
            free(map_remove_current(heat->devices, cursor));
    }
}
