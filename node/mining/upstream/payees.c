//   RECORD_EARLIER_PAYEE   script        -> nothing; the empty key marks the list as complete
//   RECORD_FIRST_PAYEE     code of chain -> script; nothing if an earlier address was the first
#include "node/mining/upstream/payees.h"
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/memory.h"
#include "node/books/miners/merge.h"
#include "node/books/miners/miner_book.h"
#include "node/books/payments/payments.h"
#include "node/coin/address.h"
#include "node/coin/address_typed.h"
#include "node/mining/upstream/credentials.h"

// A device sends its first share within this time. A monitor, which only logs in, sends none.
#define HELD_MS 120000

struct payees_load {
    struct payees *payees;
    const struct miner_book *book;
    bool is_complete, has_mined;
};

static void add_earlier(struct payees *payees, const struct script *payout)
{
    MEMORY_APPEND(payees->earlier, payees->earlier_count, payees->earlier_capacity, *payout);
}

static bool load_earlier(void *context, struct bytes_view key, struct bytes_view)
{
    struct payees_load *load = context;
    struct script payout;
    if (key.size == 0)
        load->is_complete = true;
    else if (script_from_bytes(&payout, key.data, key.size))
        add_earlier(load->payees, &payout);
    return true;
}

static void add_of_book(void *context, const struct miner_view *miner)
{
    struct payees_load *load = context;
    if (miner->is_guest)
        return;
    add_earlier(load->payees, &miner->payout);
    load->has_mined |= miner->figures.work_accepted > 0;
}

static bool add_of_earlier_pool(void *context, struct bytes_view key, struct bytes_view mark)
{
    struct payees_load *load = context;
    struct script payout;
    if (mark.size == 0 || mark.data[0] != MINED_AS_OWNER ||
        !script_from_bytes(&payout, key.data, key.size))
        return true;
    add_earlier(load->payees, &payout);
    load->has_mined |= miner_book_has_mined(load->book, &payout);
    return true;
}

static void store_first(const struct payees *payees)
{
    const uint8_t code = (uint8_t)payees->chain->code;
    record_put(payees->store, RECORD_FIRST_PAYEE, (struct bytes_view){&code, 1},
               (struct bytes_view){payees->first.bytes, payees->first.size});
}

static bool load_first(struct payees *payees)
{
    const uint8_t code = (uint8_t)payees->chain->code;
    struct buffer value = BUFFER_ON_STACK(SCRIPT_SIZE_MAX);
    enum found found =
        record_get(payees->store, RECORD_FIRST_PAYEE, (struct bytes_view){&code, 1}, &value);
    payees->has_mined = found == FOUND_YES;
    if (value.size == 0 || !script_from_bytes(&payees->first, value.data, value.size))
        payees->first = (struct script){};
    return found != FOUND_LATER;
}

// The mark comes last, so that the next start completes a list that a crash has cut.
static bool adopt_earlier(struct payees_load *load, struct now now)
{
    struct payees *payees = load->payees;
    const struct record_walk pools = {
        .kind = RECORD_MINED_HERE, .visitor = add_of_earlier_pool, .context = load};
    if (record_each(payees->store, &pools) == FOUND_LATER)
        return false;
    miner_book_each(load->book, now, add_of_book, load);
    for (size_t i = 0; i < payees->earlier_count; i++)
        record_put(payees->store, RECORD_EARLIER_PAYEE,
                   (struct bytes_view){payees->earlier[i].bytes, payees->earlier[i].size},
                   RECORD_NO_KEY);
    payees->has_mined |= load->has_mined;
    if (load->has_mined)
        store_first(payees);
    record_put(payees->store, RECORD_EARLIER_PAYEE, RECORD_NO_KEY, RECORD_NO_KEY);
    return true;
}

bool payees_load(struct payees *payees, const struct miner_book *book, struct now now)
{
    struct payees_load load = {.payees = payees, .book = book};
    const struct record_walk earlier = {
        .kind = RECORD_EARLIER_PAYEE, .visitor = load_earlier, .context = &load};
    if (!load_first(payees) || record_each(payees->store, &earlier) == FOUND_LATER ||
        (!load.is_complete && !adopt_earlier(&load, now)))
        return false;
    if (payees->earlier_count > 0)
        qsort(payees->earlier, payees->earlier_count, sizeof(*payees->earlier),
              payments_compare_scripts);
    return true;
}

void payees_clear(struct payees *payees)
{
    free(payees->earlier);
}

static bool has_address(const struct chain_params *chain, const char *text)
{
    struct text_span word;
    struct script script;
    return credentials_next_address(chain, &text, &word, &script);
}

static bool names_payee(const struct payees *payees, const char *pattern)
{
    return has_address(payees->chain, pattern) ||
           (payees->aux_chain != nullptr && has_address(&payees->aux_chain->params, pattern));
}

bool payees_configure(struct payees *payees, const struct config *config)
{
    struct payees_settings fresh = {};
    size_t count = 0;
    const char *user = config->upstream_user;
    for (struct text_span word;
         count < CONFIG_LIST_MAX &&
         credentials_next_address(payees->chain, &user, &word, &fresh.named[count]);) {
        if (!address_is_old_form(payees->chain, word.at, word.size)) // usually Bitcoin's
            count++;
    }
    fresh.is_in_user = count > 0;
    for (size_t i = 0; i < config->upstream_allow.count; i++) {
        const char *text = config->upstream_allow.items[i];
        if (strcasecmp(text, UPSTREAM_ALLOW_ALL) == 0)
            fresh.allows_all = true;
        else if (strcasecmp(text, UPSTREAM_ALLOW_ONLY) == 0)
            fresh.allows_only_named = true;
        else if (address_decode(payees->chain, text, strlen(text), &fresh.named[count]) ==
                 ADDRESS_OK)
            count++;
        else
            address_typed_explain(payees->chain, text, &fresh.unusable);
    }
    fresh.names_payee = names_payee(payees, config->upstream_user) ||
                        names_payee(payees, config->upstream_password);
    if (count < sizeof(fresh.named) / sizeof(fresh.named[0]))
        fresh.named[count] = (struct script){};
    bool differs = memcmp(&fresh, &payees->settings, sizeof(fresh)) != 0;
    payees->settings = fresh;
    return differs;
}

static bool serves_first(const struct payees *payees)
{
    return !payees->settings.is_in_user && !payees->settings.allows_only_named;
}

static bool awaits_first(const struct payees *payees)
{
    return !payees->has_mined && serves_first(payees);
}

// The time of the holder does not run out while it waits for a pool that is down.
void payees_note_login(struct payees *payees, const struct script *payout, struct now now)
{
    if (!awaits_first(payees) || payees->has_holder_worked ||
        (payees->holder.size > 0 && !script_equal(payout, &payees->holder)))
        return;
    payees->holder = *payout;
    payees->held_until = mono_after(now.mono, HELD_MS);
}

void payees_note_job(struct payees *payees, const struct script *payout, struct now now)
{
    if (!script_equal(payout, &payees->holder))
        return;
    payees_note_login(payees, payout, now);
    payees->has_holder_worked = true;
}

bool payees_note_share(struct payees *payees, const struct script *payout, struct now now)
{
    if (payees->has_mined || !payees_allow(payees, payout, now))
        return false;
    payees->has_mined = true;
    payees->first = *payout;
    store_first(payees);
    return true;
}

const struct script *payees_first(const struct payees *payees)
{
    return serves_first(payees) && payees->first.size > 0 ? &payees->first : nullptr;
}

bool payees_has(const struct payees *payees, const struct script *payout)
{
    const struct payees_settings *settings = &payees->settings;
    if (settings->allows_all || (serves_first(payees) && script_equal(payout, &payees->first)))
        return true;
    for (size_t i = 0; i < sizeof(settings->named) / sizeof(settings->named[0]); i++) {
        if (script_equal(payout, &settings->named[i]))
            return true;
    }
    return !settings->allows_only_named && payees->earlier_count > 0 &&
           bsearch(payout, payees->earlier, payees->earlier_count, sizeof(*payees->earlier),
                   payments_compare_scripts) != nullptr;
}

bool payees_allow(const struct payees *payees, const struct script *payout, struct now now)
{
    return payees_has(payees, payout) ||
           (awaits_first(payees) &&
            (mono_is_due(payees->held_until, now) || script_equal(payout, &payees->holder)));
}
