// Encodes a state for this node's store: version, position, rows without expired periods,
// milestones, the round, and the SHA-256 of all these bytes.
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/coin/pow/sha256.h"
#include "node/books/standings/state.h"

#define STATE_VERSION 1
// Upper bound of an encoded state (twice the rows, each with all tallies).
#define ROWS_READ_MAX (4 * (2 * STANDINGS_ADDRESSES_MAX + STANDINGS_TEAMS_MAX))

static void tally_fields(struct codec *codec, struct credited_work *tally)
{
    codec_u32(codec, "number", &tally->number);
    codec_u64(codec, "shares", &tally->shares);
    codec_u64(codec, "blocks", &tally->blocks);
    codec_u256(codec, "work", &tally->work);
    if (tally->shares > 0)
        codec_hash(codec, "best", &tally->best);
}

// Tallies of the last `count` hours or days up to `newest`.
static bool is_live(const struct credited_work *tally, uint32_t newest, uint32_t count)
{
    return tally->number > 0 && tally->number + count > newest;
}

// Saves only the live tallies. Their numbers give their indexes.
static void ring_fields(struct codec *codec, struct credited_work *ring, uint32_t count,
                        uint32_t newest)
{
    struct credited_work live[HOURS_COUNT];
    size_t live_count = 0;
    assert(count <= HOURS_COUNT);
    for (uint32_t i = 0; i < count && !codec_is_reading(codec); i++) {
        if (is_live(&ring[i], newest, count))
            live[live_count++] = ring[i];
    }
    if (codec_is_reading(codec))
        memset(live, 0, sizeof(live));
    codec_count(codec, "live", &live_count, count);
    for (size_t i = 0; i < live_count; i++) {
        tally_fields(codec, &live[i]);
        if (codec_is_reading(codec))
            ring[live[i].number % count] = live[i];
    }
}

static void row_fields(struct codec *codec, struct standings_row *row, uint32_t time)
{
    row->subject = codec_enum(codec, "subject", row->subject, STANDINGS_SUBJECTS_COUNT);
    codec_script_or_none(codec, "script", &row->script);
    codec_bytes(codec, "team", row->team.name, sizeof(row->team.name));
    tally_fields(codec, &row->all);
    ring_fields(codec, row->hours, HOURS_COUNT, time / HOUR_S);
    ring_fields(codec, row->days, DAYS_COUNT, time / DAY_S);
    codec_u32(codec, "first_at", &row->first_at);
    codec_u32(codec, "last_at", &row->last_at);
    codec_u32(codec, "streak", &row->streak);
    codec_u32(codec, "streak_day", &row->streak_day);
    codec_u32(codec, "streak_longest", &row->streak_longest);
}

static void milestone_fields(struct codec *codec, struct milestone *milestone)
{
    codec_u64(codec, "number", &milestone->number);
    codec_require(codec, milestone->number > 0);
    milestone->kind = codec_enum(codec, "kind", milestone->kind, MILESTONE_STREAK + 1);
    codec_script_or_none(codec, "script", &milestone->script);
    codec_u64(codec, "value", &milestone->value);
    codec_hash(codec, "share", &milestone->share);
    codec_hash(codec, "pow", &milestone->pow);
    codec_u32(codec, "height", &milestone->height);
    codec_u32(codec, "time", &milestone->time);
}

// The values of a state besides its rows and milestones.
struct state_summary {
    struct standings_view at;
    uint64_t records;
    struct hash256 best;
    uint32_t rows_count;
    uint64_t milestones_made;
    uint32_t milestones_count;
};

static void before_rows_fields(struct codec *codec, struct state_summary *summary)
{
    codec_version(codec, STATE_VERSION);
    codec_u32(codec, "height", &summary->at.height);
    codec_hash(codec, "id", &summary->at.id);
    codec_u32(codec, "time", &summary->at.time);
    codec_u32(codec, "since", &summary->at.since);
    codec_u32(codec, "since_time", &summary->at.since_time);
    codec_u64(codec, "records", &summary->records);
    codec_hash(codec, "best", &summary->best);
    codec_u32(codec, "rows", &summary->rows_count);
    codec_require(codec, summary->rows_count <= ROWS_READ_MAX);
}

static void before_milestones_fields(struct codec *codec, struct state_summary *summary)
{
    codec_u64(codec, "milestones_made", &summary->milestones_made);
    codec_u32(codec, "milestones", &summary->milestones_count);
    codec_require(codec, summary->milestones_count <= 2 * STANDINGS_MILESTONES_MAX);
}

static void round_fields(struct codec *codec, struct standings_round *round)
{
    if (!codec_has_more(codec)) // before format version 4
        return;
    codec_u32(codec, "round_since", &round->since);
    codec_u256(codec, "round_work", &round->work);
}

bool state_encode_next(const struct standings_state *state, struct state_encoder *encoder,
                       struct buffer *out)
{
    size_t part = encoder->parts_done++, before = out->size;
    size_t first_milestone = state->rows_count + 2;
    size_t round = first_milestone + state->milestones_count;
    if (part > round) {
        struct hash256 sum = sha256_final(&encoder->sum);
        write_bytes(out, sum.bytes, sizeof(sum.bytes));
        return false;
    }
    struct codec codec = codec_writer(CODEC_PACKED, out);
    struct state_summary summary = {.at = state->at,
                                    .records = state->records,
                                    .best = state->best,
                                    .rows_count = (uint32_t)state->rows_count,
                                    .milestones_made = state->milestones_made,
                                    .milestones_count = (uint32_t)state->milestones_count};
    if (part == 0) {
        encoder->sum = sha256_init();
        before_rows_fields(&codec, &summary);
    } else if (part <= state->rows_count) {
        row_fields(&codec, state->rows[part - 1], state->at.time);
    } else if (part < first_milestone) {
        before_milestones_fields(&codec, &summary);
    } else if (part < round) {
        milestone_fields(&codec, &state->milestones[part - first_milestone]);
    } else {
        round_fields(&codec, &summary.at.round);
    }
    sha256_update(&encoder->sum, out->data + before, out->size - before);
    return true;
}

static void read_row(struct codec *codec, struct standings_state *state)
{
    struct standings_row row = {.streak = 0};
    row_fields(codec, &row, state->at.time);
    if (codec_is_ok(codec))
        *state_row(state, row.subject, &row.script, &row.team) = row;
}

static void read_milestone(struct codec *codec, struct standings_state *state)
{
    struct milestone milestone = {.number = 0};
    milestone_fields(codec, &milestone);
    if (!codec_is_ok(codec))
        return;
    state->milestones_made = milestone.number - 1; // adding the milestone increments it
    state_add_milestone(state, &milestone);
}

static bool read_state(struct codec *codec, struct standings_state *state)
{
    struct state_summary summary = {.at = state->at};
    before_rows_fields(codec, &summary);
    state->at = summary.at;
    state->at.is_known = true;
    state->records = summary.records;
    state->best = summary.best;
    for (uint32_t i = 0; i < summary.rows_count && codec_is_ok(codec); i++)
        read_row(codec, state);
    before_milestones_fields(codec, &summary);
    for (uint32_t i = 0; i < summary.milestones_count && codec_is_ok(codec); i++)
        read_milestone(codec, state);
    state->milestones_made = summary.milestones_made;
    round_fields(codec, &state->at.round);
    return codec_is_done(codec);
}

bool state_decode(struct standings_state *state, const uint8_t *bytes, size_t size)
{
    struct hash256 sum;
    if (size < sizeof(sum.bytes))
        return false;
    size -= sizeof(sum.bytes);
    sum = sha256_once(bytes, size);
    struct codec codec = codec_reader(CODEC_PACKED, bytes, size);
    if (memcmp(sum.bytes, bytes + size, sizeof(sum.bytes)) != 0)
        return false;
    state_reset(state);
    return read_state(&codec, state);
}
