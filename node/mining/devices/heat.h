// Which devices are too hot. A device stays hot until a reading shows that it has cooled, or its
// worker has been away for some minutes. A missing reading changes nothing. Hot devices are stored,
// so a restart of the node neither ends their alert nor repeats it.
#ifndef SHOAL_NODE_MINING_DEVICES_HEAT_H
#define SHOAL_NODE_MINING_DEVICES_HEAT_H

#include "node/base/collections/map.h"
#include "node/base/limits.h"
#include "sharechain/store/store.h"
#include "stratum/stratum.h"

#define HEAT_COOLING_C 3 // a hot device must fall this far below the limit
#define HEAT_LISTED    3
// An Avalon keeps the average of its chips at its target, and the hottest is about 5 °C above that.
#define HEAT_ABOVE_TARGET_C 10

struct heat_reading {
    struct hash256 key;               // of the device's worker
    char name[LIMIT_WORKER_NAME + 1]; // of that worker; "" for none
    struct ip address;
    double temperature_c; // NAN: none
    double allowed_c;     // by the device's own target; replaces a lower limit; NAN: none
};

struct hot_device {
    struct heat_reading last; // has the last temperature that the device has reported
    double exceeded_c;        // the limit by which it is hot; 0: it has cooled
    struct wall_time since;   // when it became hot; a relapse within an hour keeps this time
    struct mono_time gone_at; // its worker has left unless it is seen by then; 0: just loaded
    bool is_changed;          // `last` differs from the stored record
};

// The caller sets `store`, `stratum` and an empty map, and frees the map with its values.
struct heat {
    struct store *store;
    const struct stratum *stratum;
    struct map *devices; // key of a worker -> struct hot_device that is hot, or was a while ago
    bool is_loaded;
    double limit_c; // the owner's; 0: none
    struct mono_time look_at;
    size_t count; // of hot devices, as of the last heat_follow
    struct hot_device newest[HEAT_LISTED];
    struct wall_time heated_at; // when a device last became hot; 0: none has
};

// Notes that a worker has not left, even if its device cannot be asked.
void heat_see(struct heat *heat, const struct heat_reading *worker, struct now now);
// Like heat_see, for a device that is asked. Takes its temperature and address.
void heat_read(struct heat *heat, struct heat_reading reading, struct now now);
// Loads, judges and stores the devices. Call it only while this process may write to the store.
void heat_follow(struct heat *heat, double limit_c, struct now now);

#endif
