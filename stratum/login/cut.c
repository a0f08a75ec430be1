#include "stratum/login/cut.h"

#include <string.h>
#include "node/base/encoding/hex.h"
#include "stratum/login/option_text.h"
#include "stratum/devices/miner_kind.h"

#define V2_IDENTITY_MAX 255 // ESP-Miner and its forks cut a longer one

// CUT_WORKER is a field of its own on the device, which appends it to the user name after a dot.
enum cut_field { CUT_USER, CUT_WORKER, CUT_PASSWORD, CUT_FIELDS_COUNT };

// Every matching row applies, because different models send the same user agent.
static const struct field_limit {
    const char *agent; // a prefix of the user agent
    enum cut_field field;
    unsigned size;
} limits[] = {
    // Avalons run cgminer 4.10 or later; 4.9 is an Antminer L3+. The manual of the DATUM gateway
    // reports 63 bytes, and the source of the Nano 3S has 128.
    {"cgminer/4.1", CUT_USER, 63},
    {"cgminer/4.1", CUT_USER, 128},
    {"cgminer/4.1", CUT_PASSWORD, 128},
    // Presumed: the same manual reports a buffer of this size.
    {"whatsminer", CUT_USER, 127},
    // BtcWallet in the settings of NerdMiner and its forks
    {"NerdMiner", CUT_USER, 79},
    {"HAN_SOLOminer", CUT_USER, 79},
    {"NerdNOS", CUT_USER, 79},
    // The sizes in SparkMiner's pool_config_t
    {"SparkMiner", CUT_USER, 119},
    {"SparkMiner", CUT_WORKER, 31},
    {"SparkMiner", CUT_PASSWORD, 63},
};

// Firmware that encodes '+' as %2B may do so before or after the cut.
struct field_size {
    size_t sent, decoded;
};

static struct field_size measure(const char *text)
{
    struct field_size size = {strlen(text), strlen(text)};
    for (size_t i = 0; i < size.sent; i++)
        size.decoded -= text[i] == '%' && hex_percent(text + i, size.sent - i) >= 0 ? 2 : 0;
    return size;
}

struct login_cuts login_cut_find(const char *user_agent, const struct line_value *user,
                                 const struct line_value *password)
{
    struct login_cuts cuts = {.user.size = 0};
    struct field_size sizes[CUT_FIELDS_COUNT] = {{0, 0}};
    char text[OPTION_TEXT_MAX + 1];
    if (line_to_text(user, text, sizeof(text), nullptr)) {
        const char *dot = strchr(text, '.');
        sizes[CUT_USER] = measure(text);
        sizes[CUT_WORKER] = measure(dot != nullptr ? dot + 1 : "");
    }
    if (password != nullptr && line_to_text(password, text, sizeof(text), nullptr))
        sizes[CUT_PASSWORD] = measure(text);
    for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
        const struct field_limit *limit = &limits[i];
        struct field_size size = sizes[limit->field];
        struct login_cut *cut = limit->field == CUT_PASSWORD ? &cuts.password : &cuts.user;
        if (size.sent != limit->size && size.decoded != limit->size)
            continue;
        bool is_own = miner_kind_matches(MINER_PREFIX, limit->agent, user_agent);
        if (is_own || miner_kind_find(user_agent, password == nullptr)->may_be_proxy)
            *cut = (struct login_cut){limit->size, is_own};
    }
    if (password == nullptr && user->size == V2_IDENTITY_MAX)
        cuts.user = (struct login_cut){V2_IDENTITY_MAX, true};
    return cuts;
}
