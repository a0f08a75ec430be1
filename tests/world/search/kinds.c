#include "tests/world/search/kinds.h"

const struct device_kind device_kinds[] = {
    {"S9", 0, 3, .is_closed = false, .firmware = {"S9"}},
    {"S19", 758, 3, .is_closed = true},
    {"S21 Pro", 0, 3, .is_closed = true},
    {"T21", 0, 3, .is_closed = true},
    {"LuxOS", 0, 3, .is_closed = true},
    {"Avalon", 0, 3, .is_closed = false,
     .firmware = {"Avalon", "Avalon#xnsub", "L3+", "L3+#xnsub"}},
    {"Bitaxe", 0, 2, .is_closed = false, .has_v2 = true,
     .firmware = {"Bitaxe 2.15", "Bitaxe", "Bitaxe 2.10", "Bitaxe Ultra 2.10"}},
    {"NerdQAxe", 0, 3, .is_closed = false, .firmware = {"NerdQAxe", "NerdQAxe 1.0.37"}},
    {"NerdMiner", 255, 2, .is_closed = false},
    {"NiceHash", 500, 4, .is_closed = true},
    {"Braiins Hashpower", 0, 7, .is_closed = true},
    {"unknown", 0, 3, .is_closed = true, .has_v2 = true},
};
const size_t device_kinds_count = sizeof(device_kinds) / sizeof(device_kinds[0]);
