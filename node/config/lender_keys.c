#include "node/config/lender_keys.h"
#include <assert.h>
#include <string.h>
#include "node/base/hex.h"

size_t lender_keys_decode(const struct config *config,
                          uint8_t keys[CONFIG_LIST_MAX][LENDER_KEY_SIZE])
{
    for (size_t i = 0; i < config->lender.count; i++) {
        const char *item = config->lender.items[i];
        bool is_hex = hex_decode(item, strlen(item), keys[i], LENDER_KEY_SIZE);
        assert(is_hex);
    }
    return config->lender.count;
}
