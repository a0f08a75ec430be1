// The member "job" of the document "status": the block that miners work on, and whom it pays.
#include "node/api/documents/parts.h"
#include "node/view/work/work.h"

static const struct column aux_job_columns[] = {
    COLUMN("height", view_aux_job, height, COUNT,
           "Height of the block; null: the jobs have no auxiliary work.", .null = IF_ZERO),
    COLUMN("is_stale", view_aux_job, is_stale, BOOL,
           "True if the block may be outdated: the auxiliary daemons have failed or are behind."),
    COLUMN("value_sats", view_aux_job, value_sats, SATS, nullptr),
    COLUMN("outputs", view_aux_job, outputs, COUNT, "Number of payouts.", .min = 1),
    COLUMN("is_solo", view_aux_job, is_solo, BOOL,
           "True while a block pays only the miner that finds it."),
    COLUMN("expected_s", view_aux_job, expected_s, ESTIMATE,
           "Average time until the pool finds such a block; null: unknown.", .null = IF_UNSET),
};
static const struct schema aux_job_schema = SCHEMA(view_aux_job, aux_job_columns);

static const struct column job_columns[] = {
    COLUMN("height", view_job, height, COUNT, "Height of the coin block."),
    COLUMN("prev", view_job, prev, BLOCK_ID, "Hash of the coin block before it."),
    COLUMN("is_stale", view_job, is_stale, BOOL,
           "True if the block may be outdated: the coin daemons have failed or are behind."),
    COLUMN("value_sats", view_job, value_sats, SATS, "Value of the coinbase: subsidy and fees."),
    COLUMN("link_height", view_job, link_height, COUNT,
           "Height of the link that the work can become."),
    COLUMN("grains", view_job, grains, COUNT, "Shares that this link would credit."),
    COLUMN("outputs", view_job, outputs, COUNT, "Payouts in the coinbase."),
    COLUMN("is_solo", view_job, is_solo, BOOL,
           "True while a block pays only the miner that finds it."),
    COLUMN("is_detached", view_job, is_detached, BOOL,
           "True if the pool found no link for five blocks, or fifty of one minute: nothing is "
           "credited now."),
    COLUMN("is_alone", view_job, is_alone, BOOL,
           "True if all jobs of this node are solo, for example until it has synced with a peer. "
           "The field `choice` of the status has the reason."),
    COLUMN("solo_blocks_left", view_job, solo_blocks_left, INTEGER,
           "Blocks until credits are paid; -1: no credits yet; null: not `is_solo`, or `is_alone`.",
           .null = UNLESS(view_job, has_blocks_left)),
    COLUMN("explanation", view_job, explanation, TEXT,
           "What the next block pays, and why, in one or two sentences."),
    COLUMN("expected_s", view_job, expected_s, ESTIMATE,
           "Average time until the pool finds a block; null: unknown.", .null = IF_UNSET),
    NESTED("aux", view_job, aux, aux_job_schema,
           "The next block of the auxiliary chain; only in pools that have one.",
           .omit = UNLESS(view_job, has_aux)),
};
const struct schema document_job_schema = SCHEMA(view_job, job_columns);
