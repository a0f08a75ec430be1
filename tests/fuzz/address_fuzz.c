// Addresses from miners' user names. What decodes must encode to a text that decodes to the same
// script. What was typed around an address leaves it as it is, and any other text is explained.
#include <stdlib.h>
#include <string.h>
#include "node/coin/address_typed.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_round_trip(const struct chain_params *params, const struct script *script)
{
    char text[ADDRESS_SIZE_MAX];
    struct script again;
    if (!address_encode(params, script, text) ||
        address_decode(params, text, strlen(text), &again) != ADDRESS_OK ||
        !script_equal(script, &again))
        abort();
}

static void check_typed(const struct chain_params *params, const char *text, size_t size)
{
    struct address_typed typed;
    char copy[200] = "";
    struct error why;
    address_typed_read(params, text, size, &typed);
    if (typed.size > ADDRESS_SIZE_MAX || typed.remainder > size || typed.text[typed.size] != '\0')
        abort();
    memcpy(copy, text, size < sizeof(copy) ? size : sizeof(copy) - 1);
    address_typed_explain(params, copy, &why);
    for (const char *at = why.text; *at != '\0'; at++) {
        if (*at < ' ' || *at > '~' || *at == '"' || *at == '\\')
            abort();
    }
}

static bool is_read_whole(const char *text, size_t size)
{
    struct address_typed typed;
    address_typed_read(nullptr, text, size, &typed);
    return typed.size == size && memcmp(typed.text, text, size) == 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct chain_params *params;
    for (size_t i = 0; (params = chain_params_row(i)) != nullptr; i++) {
        struct script script;
        enum address_result result = address_decode(params, (const char *)data, size, &script);
        if (address_result_text(result) == nullptr || (result == ADDRESS_OK) != (script.size != 0))
            abort();
        if (result == ADDRESS_OK)
            check_round_trip(params, &script);
        if (result == ADDRESS_OK && address_find_coin((const char *)data, size) == nullptr)
            abort();
        if (result == ADDRESS_OK && !is_read_whole((const char *)data, size))
            abort();
        check_typed(params, (const char *)data, size);
    }
    return 0;
}
