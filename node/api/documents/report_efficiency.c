// The members "efficiency" and "aux_efficiency" of the document "status".
#include "node/api/documents/report_parts.h"
#include "node/view/view_efficiency.h"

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
const struct schema report_efficiency_schema =
    SCHEMA(view_efficiency, own_columns, .name = "Efficiency",
           .doc = "What became of the work of the owner's miners in the last 24 hours. Parts are "
                  "from 0 to 1, and null without work. The first four add up to 1.");
const struct schema report_aux_efficiency_schema =
    SCHEMA(view_efficiency, aux_columns, .name = "Efficiency");
