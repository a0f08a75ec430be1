// Power and temperature in the answers of mining devices. No I/O.
#ifndef SHOAL_NODE_MINING_DEVICES_DEVICE_REPLY_H
#define SHOAL_NODE_MINING_DEVICES_DEVICE_REPLY_H

#include <stddef.h>

struct device_figures {
    double watts;         // drawn by the whole device; NaN: unknown
    double temperature_c; // of its chips or boards; NaN: unknown
    double hashrate;      // as the device reports it, for all its pools; NaN: unknown
    double target_c;      // the temperature at which it keeps its chips; NaN: unknown
};

// Reads the answer of AxeOS to /api/system/info, or of the cgminer API to a command of devices.c.
// False if it contains neither power nor temperature.
bool device_reply_read(const void *text, size_t size, struct device_figures *figures);

#endif
