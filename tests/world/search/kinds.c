#include "tests/world/search/kinds.h"

const struct device_kind device_kinds[] = {
    {"S9", 0, 3, .is_closed = false},
    {"S19", 758, 3, .is_closed = true},
    {"S21 Pro", 0, 3, .is_closed = true},
    {"T21", 0, 3, .is_closed = true},
    {"LuxOS", 0, 3, .is_closed = true},
    {"Avalon", 0, 3, .is_closed = false},
    {"Bitaxe", 0, 2, .is_closed = false, .has_v2 = true},
    {"NerdQAxe", 0, 3, .is_closed = false},
    {"NerdMiner", 255, 2, .is_closed = false},
    {"NiceHash", 500, 4, .is_closed = true},
    {"Braiins Hashpower", 0, 7, .is_closed = true},
    {"unknown", 0, 3, .is_closed = true, .has_v2 = true},
};
const size_t device_kinds_count = sizeof(device_kinds) / sizeof(device_kinds[0]);
