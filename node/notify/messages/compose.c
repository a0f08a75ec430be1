#include "node/notify/messages/compose.h"
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/notify/messages/digest.h"
#include "node/notify/messages/draft.h"
#include "node/base/memory.h"
#include "node/coin/address.h"
#include "node/coin/test_networks.h"

static int compare_facts(const void *a, const void *b)
{
    return digest_compare(*(const struct notify_fact *const *)a,
                          *(const struct notify_fact *const *)b);
}

// The first beginning and the last end of all facts.
static void fill_in_times(const struct draft *draft)
{
    struct notify_message *message = draft->message;
    message->since = draft->facts[0]->since;
    for (size_t i = 0; i < draft->count; i++) {
        const struct notify_fact *fact = draft->facts[i];
        if (fact->since.ms < message->since.ms)
            message->since = fact->since;
        if (message->kind->level == NOTIFY_GOOD && fact->until.ms > message->until.ms)
            message->until = fact->until;
    }
}

// The overview shows only titles. Their coin is in doubt with merged mining, and for test coins,
// because the history follows the node into a real pool.
static void name_coin(const struct pool *pool, struct notify_message *message)
{
    size_t size = strlen(message->title);
    bool is_in_doubt = pool->aux_chain != nullptr || strcmp(message->coin, TEST_COINS_UNIT) == 0;
    if (is_in_doubt && strstr(message->title, message->coin) == nullptr)
        snprintf(message->title + size, sizeof(message->title) - size, " (%s)", message->coin);
}

static void fill_in(const struct draft *draft, const struct script *payout)
{
    char address[ADDRESS_SIZE_MAX];
    struct notify_message *message = draft->message;
    const struct notify_kind *kind = message->kind;
    message->is_guest = draft->facts[0]->is_guest;
    qsort(draft->facts, draft->count, sizeof(*draft->facts), compare_facts);
    if (payout != nullptr && address_encode(draft->pool->chain, payout, address))
        snprintf(message->address, sizeof(message->address), "%s", address);
    if (kind->subject == NOTIFY_OF_WORKERS || draft->event->code != nullptr)
        fill_in_times(draft);
    if (kind->subject == NOTIFY_OF_WORKERS) {
        size_t size = 0;
        for (size_t i = 0; i < draft->count && i < MESSAGE_WORKERS_MAX; i++) {
            char name[NOTIFY_NAME_SIZE];
            draft_clean_name(draft->facts[i]->name, name);
            size += (size_t)snprintf(message->workers + size, sizeof(message->workers) - size,
                                     "%s\n", name);
        }
        message->workers_count = draft->total;
    }
    if (kind->subject == NOTIFY_OF_COINS) {
        message->sats = draft_sats(draft);
        memcpy(message->coin, draft->facts[0]->coin, sizeof(message->coin));
        message->height = draft->facts[draft->count - 1]->height;
    }
    kind->write(draft);
    name_coin(draft->pool, message);
}

bool compose_message(const struct notify_event *event, const struct pool *pool,
                     const struct script *payout, struct notify_message *message)
{
    struct draft draft = {.event = event, .pool = pool, .message = message};
    *message = (struct notify_message){.kind = notify_kind_find(event->kind), .at = event->at};
    assert(message->kind != nullptr);
    draft.facts = memory_new(event->count + 1, sizeof(*draft.facts));
    for (size_t i = 0; i < event->count; i++) {
        const struct notify_fact *fact = &event->facts[i];
        if (payout == nullptr ? !fact->is_repeated && !fact->is_guest
                              : script_equal(&fact->payout, payout))
            draft.facts[draft.count++] = fact;
    }
    draft.total = draft.count + event->folded_count;
    bool is_news = draft.count > 0;
    if (is_news)
        fill_in(&draft, payout);
    free(draft.facts);
    return is_news;
}

void compose_for_program(const struct notify_event *event, const struct pool *pool,
                         message_made *made, void *context)
{
    struct notify_message message;
    if (notify_kind_find(event->kind)->subject != NOTIFY_OF_WORKERS) {
        if (compose_message(event, pool, nullptr, &message))
            made(context, nullptr, &message);
        return;
    }
    for (size_t i = 0; i < event->count; i++) {
        struct notify_event part = *event;
        part.facts = &event->facts[i];
        assert(part.facts != nullptr);
        part.count = 1;
        if (part.facts->is_guest || !compose_message(&part, pool, &part.facts->payout, &message))
            continue;
        ip_to_text(&part.facts->device, message.device);
        made(context, &part.facts->payout, &message);
    }
}
