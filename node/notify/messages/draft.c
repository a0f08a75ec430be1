#include "node/notify/messages/draft.h"
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/plain_text.h"
#include "node/coin/address.h"
#include "node/coin/cashaddr.h"
#include "node/io/pool/coins.h"

#define NAMES_SHOWN   10
#define ADDRESS_SHOWN 6 // characters at each end of a shortened address

void draft_title(const struct draft *draft, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(draft->message->title, MESSAGE_TITLE_SIZE, format, arguments);
    va_end(arguments);
}

void draft_text(const struct draft *draft, const char *format, ...)
{
    va_list arguments;
    char *text = draft->message->text;
    size_t size = strlen(text);
    va_start(arguments, format);
    vsnprintf(text + size, MESSAGE_TEXT_SIZE - size, format, arguments);
    va_end(arguments);
}

void draft_clean_name(const char *name, char out[NOTIFY_NAME_SIZE])
{
    size_t size = 0, left = strnlen(name, NOTIFY_NAME_SIZE - 1);
    while (left > 0) {
        uint32_t code = 0;
        size_t step = utf8_read(name, left, &code);
        if (step > 0 && !utf8_is_hidden(code)) {
            memcpy(out + size, name, step);
            size += step;
        }
        name += step > 0 ? step : 1;
        left -= step > 0 ? step : 1;
    }
    out[size] = '\0';
}

static void shorten(const char *address, char out[32])
{
    address += cashaddr_prefix_size(address, strlen(address)); // all addresses share the prefix
    size_t size = strlen(address);
    if (size <= 2 * ADDRESS_SHOWN + 3)
        snprintf(out, 32, "%.31s", address);
    else
        snprintf(out, 32, "%.*s...%s", ADDRESS_SHOWN + 2, address, address + size - ADDRESS_SHOWN);
}

static void write_short(const struct chain_params *chain, const struct script *script, char out[32])
{
    char address[ADDRESS_SIZE_MAX];
    shorten(address_encode(chain, script, address) ? address : "an address", out);
}

void draft_short_address(const struct draft *draft, const struct script *payout, char out[32])
{
    write_short(draft->pool->chain, payout, out);
}

void draft_paid_address(const struct draft *draft, const struct notify_fact *fact, char out[32])
{
    if (fact->aux_script.size > 0)
        write_short(pool_coins_chain(draft->pool, COIN_AUX), &fact->aux_script, out);
    else
        draft_short_address(draft, &fact->payout, out);
}

static void write_name(const struct draft *draft, const struct notify_fact *fact,
                       const char *article, char out[DRAFT_NAME_SIZE])
{
    char name[NOTIFY_NAME_SIZE], address[32];
    draft_clean_name(fact->name, name);
    draft_short_address(draft, &fact->payout, address);
    bool has_namesake = false;
    for (size_t i = 0; i < draft->count; i++)
        has_namesake |= strcmp(draft->facts[i]->name, fact->name) == 0 &&
                        !script_equal(&draft->facts[i]->payout, &fact->payout);
    if (name[0] != '\0')
        snprintf(out, DRAFT_NAME_SIZE, "%s%s%s", name, has_namesake ? " of " : "",
                 has_namesake ? address : "");
    else
        snprintf(out, DRAFT_NAME_SIZE, "%s miner of %s", article, address);
}

void draft_worker_name(const struct draft *draft, const struct notify_fact *fact,
                       char out[DRAFT_NAME_SIZE])
{
    write_name(draft, fact, "The", out);
}

void draft_inner_name(const struct draft *draft, const struct notify_fact *fact,
                      char out[DRAFT_NAME_SIZE])
{
    write_name(draft, fact, "the", out);
}

void draft_names(const struct draft *draft,
                 void (*figure)(const struct notify_fact *fact, char out[UNITS_TEXT_SIZE]))
{
    size_t shown = draft->count <= NAMES_SHOWN + 1 ? draft->count : NAMES_SHOWN;
    for (size_t i = 0; i < shown; i++) {
        char name[DRAFT_NAME_SIZE], more[UNITS_TEXT_SIZE] = "";
        write_name(draft, draft->facts[i], i == 0 ? "The" : "the", name);
        if (figure != nullptr)
            figure(draft->facts[i], more);
        const char *separator = i == 0 ? "" : i + 1 == draft->count ? " and " : ", ";
        draft_text(draft, "%s%s%s%s", separator, name, more[0] == '\0' ? "" : " ", more);
    }
    if (shown < draft->count)
        draft_text(draft, " and %zu more", draft->total - shown);
    draft_text(draft, ". ");
}

void draft_head(const struct draft *draft, const char *of_one, const char *of_many)
{
    char name[DRAFT_NAME_SIZE];
    draft_worker_name(draft, draft->facts[0], name);
    if (draft->count == 1) {
        draft_title(draft, "%s %s", name, of_one);
    } else {
        draft_title(draft, "%zu workers %s", draft->total, of_many);
        draft_names(draft, nullptr);
    }
}

uint64_t draft_sats(const struct draft *draft)
{
    uint64_t sats = 0;
    for (size_t i = 0; i < draft->count; i++)
        sats += draft->facts[i]->sats;
    return sats;
}
