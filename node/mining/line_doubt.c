#include "node/mining/line_doubt.h"

// With a level every ten minutes, one doubt in 160,000 lasts this long by chance.
#define LONG_MS INT64_C(7200000)
// One doubt in twenty lasts this many block times by chance.
#define OUTAGE_SPACINGS 3

// After an outage, the others have a chain that this node lacks, and a single link of a large node
// can outweigh hours of their work. So the doubt must last until that chain has arrived.
static bool is_outage(const struct line_doubt *doubt, int64_t spacing_s, struct mono_time now)
{
    return doubt->state == LINE_IN_DOUBT &&
           now.ms - doubt->since.ms >= OUTAGE_SPACINGS * 1000 * spacing_s;
}

// The daemon may reconnect minutes before the peers.
static void follow_new_level(struct line_doubt *doubt, bool was_outage, struct mono_time now)
{
    int64_t wait_ms = was_outage ? LINE_RETURN_MS : 0;
    doubt->until = mono_min(doubt->until, mono_after(now, wait_ms));
    if (now.ms >= doubt->until.ms)
        *doubt = (struct line_doubt){.state = LINE_PROVEN, .since = MONO_NEVER};
}

void line_doubt_follow(struct line_doubt *doubt, const struct line_evidence *evidence,
                       struct mono_time now)
{
    if (doubt->state == LINE_PROVEN) {
        bool has_stayed = doubt->since.ms <= now.ms - LINE_STAY_MS;
        doubt->since = evidence->has_outside_peer ? mono_min(doubt->since, now) : MONO_NEVER;
        if (!has_stayed)
            return;
        doubt->state = LINE_ARMED;
    }
    bool is_new_level = !evidence->is_own_block && levels_above(evidence->level, doubt->level) > 0;
    bool was_outage = is_outage(doubt, evidence->spacing_s, now);
    doubt->met = evidence->has_outside_peer ? mono_min(doubt->met, now) : MONO_NEVER;
    if (evidence->has_outside_peer && was_outage && now.ms - doubt->met.ms < LINE_FETCH_MS)
        return;
    if (evidence->has_outside_peer)
        doubt->state = LINE_ARMED;
    else if (doubt->state == LINE_ARMED)
        *doubt = (struct line_doubt){LINE_IN_DOUBT, evidence->level, now, MONO_NEVER, MONO_NEVER};
    else if (doubt->state == LINE_IN_DOUBT && (is_new_level || doubt->until.ms != MONO_NEVER.ms))
        follow_new_level(doubt, was_outage, now);
}

bool line_doubt_is_long(const struct line_doubt *doubt, struct mono_time now)
{
    return doubt->state == LINE_IN_DOUBT && doubt->met.ms == MONO_NEVER.ms &&
           now.ms - doubt->since.ms >= LONG_MS;
}

struct line_doubt line_doubt_hand_over(struct line_doubt doubt)
{
    if (doubt.state == LINE_PROVEN)
        doubt.since = MONO_NEVER;
    return doubt.state == LINE_ARMED ? (struct line_doubt){.state = LINE_UNARMED} : doubt;
}

void line_doubt_fields(struct codec *codec, struct line_doubt *doubt)
{
    doubt->state = codec_enum(codec, "state", doubt->state, LINE_STATES_COUNT);
    codec_i64(codec, "level", &doubt->level.number);
    codec_mono(codec, "since", &doubt->since);
    codec_mono(codec, "until", &doubt->until);
}
