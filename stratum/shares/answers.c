#include "stratum/shares/answers.h"

#include <stdlib.h>
#include "stratum/admission/admission.h"

#define ANSWERS_KEPT 64 // an empty queue with more room frees its memory
#define ANSWERS_MAX  65536

// Sequence numbers never decrease and all answers have the same time limit, so one queue serves all
// sessions.
struct held_answer {
    struct channel_id channel;
    uint64_t sequence; // 0: it only waits for the answers before it
    struct mono_time due;
    struct answer answer;
};

static const struct held_answer *oldest(const struct answer_queue *answers)
{
    return &answers->items[answers->order.first];
}

static bool grow(struct answer_queue *answers)
{
    if (answers->capacity >= ANSWERS_MAX)
        return false;
    answers->items =
        ring_grow(&answers->order, answers->items, &answers->capacity, sizeof(*answers->items));
    return true;
}

// Reports by event that an answer was written, unless the session has closed.
static void report_answered(const struct session *session, uint64_t mark)
{
    const struct stratum_events *events = &session->engine->events;
    if (session->state == SESSION_OPEN)
        events->submit_answered(events->context, mark);
}

static void give_answer(struct channel *channel, const struct answer *answer)
{
    channel->session->dialect->accepted(channel, &answer->id, answer->difficulty);
    report_answered(channel->session, answer->mark);
}

static void answer_first(struct stratum *stratum, bool is_saved)
{
    struct answer_queue *answers = &stratum->answers;
    struct held_answer held = answers->items[ring_pop(&answers->order, answers->capacity)];
    struct channel *channel = engine_channel(stratum, held.channel);
    if (channel == nullptr)
        return;
    channel->answers_held--;
    stratum->totals.answers_unsaved += is_saved ? 0 : 1;
    give_answer(channel, &held.answer);
}

static void hold_answer(struct channel *channel, const struct answer *answer, uint64_t sequence)
{
    struct stratum *stratum = channel->session->engine;
    struct answer_queue *answers = &stratum->answers;
    if (answer->id.size == 0 || channel->is_closed)
        return;
    // The queue is full: send this answer early rather than another miner's.
    bool has_room = channel->answers_held < LIMIT_SESSION_ANSWERS_HELD &&
                    answers->order.count < guests_part(&channel->session->peer, ANSWERS_MAX) &&
                    (answers->order.count < answers->capacity || grow(answers));
    if (!has_room) {
        stratum->totals.answers_unsaved++;
        give_answer(channel, answer);
        return;
    }
    answers->items[ring_push(&answers->order, answers->capacity)] =
        (struct held_answer){.channel = channel->id,
                             .sequence = sequence,
                             .due = mono_after(stratum->now.mono, stratum->config.answer_hold_ms),
                             .answer = *answer};
    channel->answers_held++;
}

void answers_accept(struct channel *channel, const struct answer *answer, uint64_t sequence)
{
    bool is_behind = channel->answers_held > 0 && channel->session->dialect->accepts_earlier;
    if (sequence > 0 || is_behind)
        hold_answer(channel, answer, sequence);
    else
        give_answer(channel, answer);
}

void answers_reject(struct channel *channel, const struct answer *answer,
                    enum stratum_verdict verdict)
{
    channel->session->dialect->rejected(channel, &answer->id, verdict);
    report_answered(channel->session, answer->mark);
}

void answers_release(struct stratum *stratum, uint64_t sequence)
{
    struct answer_queue *answers = &stratum->answers;
    while (answers->order.count > 0) {
        const struct held_answer *first = oldest(answers);
        bool is_saved = first->sequence <= sequence;
        if (!is_saved && first->due.ms > stratum->now.mono.ms)
            break;
        answer_first(stratum, is_saved);
    }
    if (answers->order.count == 0 && answers->capacity > ANSWERS_KEPT) {
        free(answers->items);
        *answers = (struct answer_queue){.items = nullptr};
    }
}

struct mono_time answers_deadline(const struct stratum *stratum)
{
    return stratum->answers.order.count > 0 ? oldest(&stratum->answers)->due : MONO_NEVER;
}
