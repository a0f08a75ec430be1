// Assigns each Stratum session to an address and a worker, from its login until it ends.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/miner_book_parts.h"

void worker_facts_set_text(char *field, size_t size, const char *text)
{
    if (text == nullptr || strcmp(field, text) == 0)
        return;
    memset(field, 0, size);
    snprintf(field, size, "%s", text);
}

void miner_book_connected(struct miner_book *book, const struct stratum_session_view *session,
                          struct now now)
{
    if (session->payout == nullptr ||
        map_find_number(book->sessions, session->channel.number) != nullptr)
        return;
    enum miner_origin origin = session->is_guest ? ORIGIN_GUEST : ORIGIN_OWNER;
    struct payout_group *group = miner_book_claim_group(book, session->payout, origin, now);
    if (group == nullptr)
        return;
    struct session_owner *owner = memory_new(1, sizeof(*owner));
    *owner = (struct session_owner){.channel = session->channel, .group = group, .origin = origin};
    struct worker *worker = group_claim_worker(book, owner, session->worker, true, now);
    owner->worker = worker;
    team_from_text(session->team, strlen(session->team), &owner->team);
    map_set_number(book->sessions, session->channel.number, owner);
    group_set_connections(book, group, group->connections + 1, now);
    owner->has_aux_address = session->aux_payout != nullptr;
    group->aux_connections += owner->has_aux_address;
    if (worker == nullptr)
        return;
    owner->entry = worker->entry;
    // Reconnecting without a share does not end a worker's silence.
    if (worker->connections == 0 && now.wall.ms - worker->seen_at.ms >= SILENT_MS_MIN) {
        worker->silent_since = now.mono;
        if (worker->visit == VISIT_WORKED)
            worker->visit = VISIT_AWAITED;
    }
    if (worker->connections == 0)
        worker_begin(worker, now);
    struct worker_facts facts = *worker->facts;
    worker_facts_set_text(facts.device, sizeof(facts.device), session->kind);
    facts.team = owner->team;
    facts.solo_percent = (uint8_t)session->solo_percent;
    facts.fee_percent = (uint8_t)session->fee_percent;
    worker_facts_set_text(facts.ignored_options, sizeof(facts.ignored_options),
                          session->ignored_options);
    worker_facts_set(book->facts, &worker->facts, &facts);
    worker_arrive(book, worker, session->address, now);
}

// Records why the worker has left. One that was already silent does not count as sent away, because
// the node has not caused its stop.
static void note_departure(struct miner_book *book, struct worker *worker, bool is_sent_away,
                           struct now now)
{
    struct worker_facts facts = *worker->facts;
    facts.is_sent_away = is_sent_away && (facts.is_sent_away || !worker_is_silent(worker, now));
    worker_facts_set(book->facts, &worker->facts, &facts);
    if (!is_sent_away && worker->visit == VISIT_AWAITED)
        worker->visit = VISIT_LEFT_IDLE;
    worker->is_changed = true;
}

static void end_session(struct miner_book *book, struct channel_id channel, bool is_sent_away,
                        struct now now)
{
    struct session_owner *owner = map_remove_number(book->sessions, channel.number);
    if (owner == nullptr)
        return;
    owner->group->aux_connections -= owner->has_aux_address;
    group_set_connections(book, owner->group, owner->group->connections - 1, now);
    while (!LIST_EMPTY(&owner->proxied)) {
        struct worker *worker = LIST_FIRST(&owner->proxied);
        note_departure(book, worker, is_sent_away, now);
        worker_leave_proxy(worker);
        worker_recount(book, worker, now);
    }
    if (owner->worker != nullptr) {
        note_departure(book, owner->worker, is_sent_away, now);
        worker_leave(book, owner->worker, now);
    }
    free(owner);
}

void miner_book_gone(struct miner_book *book, struct channel_id channel, struct now now)
{
    end_session(book, channel, false, now);
}

void miner_book_sent_away(struct miner_book *book, struct channel_id channel, struct now now)
{
    end_session(book, channel, true, now);
}

double miner_book_speed(const struct miner_book *book, struct channel_id channel)
{
    const struct session_owner *owner = map_find_number(book->sessions, channel.number);
    return owner != nullptr && owner->worker != nullptr ? owner->worker->speed : 0;
}

void miner_book_set_speed(struct miner_book *book, struct channel_id channel, double hashrate)
{
    struct session_owner *owner = map_find_number(book->sessions, channel.number);
    if (owner == nullptr || owner->worker == nullptr)
        return;
    owner->worker->is_changed |= owner->worker->speed <= 0;
    owner->worker->has_new_figures = true;
    owner->worker->speed = hashrate;
}
