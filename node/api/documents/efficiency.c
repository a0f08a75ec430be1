// The members "efficiency", "aux_efficiency" and "credit" of the document "status".
#include "node/api/documents/parts.h"
#include "node/view/money/credit.h"
#include "node/view/money/efficiency.h"

// The metrics of the two coins differ in the beginning of their names.
// clang-format off
#define PART(name, member, doc, series) \
    COLUMN(name, view_efficiency, day.member, ESTIMATE, doc, .unit = UNIT_PART, .null = IF_UNSET, \
           .metric = (series))
#define WASTED(prefix, cause) \
    METRIC_SERIES(prefix "work_wasted_ratio", "cause", cause, \
                  "Wasted part of the last day's work by cause; NaN without work.")
#define EFFICIENCY_COLUMNS(prefix) \
    PART("useful_part", useful_part, "The part without a known loss.", \
         METRIC(prefix "work_useful_ratio", \
                "Useful part of the last day's work of the owner's miners; NaN without work.")), \
    PART("rejected_part", lost_parts[WASTE_REJECTED], "Rejected by this node.", \
         WASTED(prefix, "rejected")), \
    PART("upstream_part", lost_parts[WASTE_UPSTREAM], \
         "Rejected or not answered by a fall-back pool.", WASTED(prefix, "upstream")), \
    PART("late_part", lost_parts[WASTE_LATE], \
         "Done on an old block after the node had learned of a newer one.", \
         WASTED(prefix, "late")), \
    PART("unchecked_part", unchecked_part, \
         "Done while no other node was mining, or for a fall-back pool. It may have been late.", \
         METRIC(prefix "work_unchecked_ratio", \
                "Part of that work whose lateness could not be measured.")), \
    COLUMN("shares", view_efficiency, day.shares, COUNT, "Shares behind these figures."), \
    COLUMN("note", view_efficiency, note.text, TEXT, \
           "What could not be measured; null: little or nothing.", .null = IF_ZERO)
// clang-format on

static const struct column own_columns[] = {EFFICIENCY_COLUMNS("shoal_")};
static const struct column aux_columns[] = {EFFICIENCY_COLUMNS("shoal_aux_")};
const struct schema document_efficiency_schema =
    SCHEMA(view_efficiency, own_columns, .name = "Efficiency",
           .doc = "What became of the work of the owner's miners in the last 24 hours. Parts are "
                  "from 0 to 1, and null without work. The first four add up to 1.");
const struct schema document_aux_efficiency_schema =
    SCHEMA(view_efficiency, aux_columns, .name = "Efficiency");

static const struct column credit_columns[] = {
    COLUMN(
        "credited_part", view_credit, credited_part, ESTIMATE,
        "Credited part of the sampled work of the owner's miners; null: no sample is old enough.",
        .unit = UNIT_PART, .null = IF_UNSET,
        .metric = METRIC("shoal_work_credited_ratio",
                         "Part of the sampled work of the owner's miners that the pool credits.")),
    COLUMN("samples", view_credit, samples, COUNT, "Sampled shares behind that figure."),
    COLUMN("lost_samples", view_credit, lost_samples, COUNT,
           "Those that lack the credit of either coin."),
    COLUMN("guests_credited_part", view_credit, guests_credited_part, ESTIMATE,
           "As `credited_part`, for guests.", .unit = UNIT_PART, .null = IF_UNSET),
    COLUMN("strikes", view_credit, strikes, COUNT,
           "Strikes that count towards a rest; always 0 outside the built-in pools.", .max = 4),
    COLUMN("strike_lost_part", view_credit, strike_lost_part, ESTIMATE,
           "The part without credit at the last warning; null: no problem `not_credited`.",
           .unit = UNIT_PART, .null = IF_UNSET),
    COLUMN("is_resting", view_credit, is_resting, BOOL,
           "True while the node makes no jobs for the pool because of strikes."),
    COLUMN("rest_until", view_credit, rest_until, TIME,
           "Estimated end of the rest, which is counted in blocks; null: no rest.",
           .null = IF_ZERO),
    COLUMN("can_rejoin", view_credit, can_rejoin, BOOL,
           "True if `rejoin` has a rest, a strike or a warning to end."),
};
const struct schema document_credit_watch_schema =
    SCHEMA(view_credit, credit_columns, .name = "CreditWatch",
           .doc = "Whether the pool credits this node's shares. Parts are from 0 to 1.");
