// The member "choice" of the document "status": the work that miners get, and why.
#include "node/api/documents/parts.h"
#include "node/view/work/choice.h"

#define SOURCES  "none daemon peers"
#define SUPPLIES "own fall_back_first fall_back none"

static const struct column choice_columns[] = {
    COLUMN("reason", view_choice, reason.text, TEXT, "Where miners work and why, in one sentence."),
    COLUMN("code", view_choice, code, TEXT,
           "That reason for programs. It is `daemon` while all is well. Releases may add codes."),
    COLUMN("source", view_choice, source, TEXT,
           "Source of the template. `peers` is a lender, or an empty block on their best header.",
           .words = SOURCES),
    COLUMN("aux_source", view_choice, aux_source, TEXT,
           "The same for the auxiliary chain; only in pools that have one.", .words = SOURCES,
           .omit = UNLESS(view_choice, has_aux)),
    COLUMN("jobs", view_choice, jobs, TEXT, "The jobs that the node makes itself.",
           .words = "none pool solo"),
    COLUMN("supply", view_choice, supply, TEXT,
           "Where miners get their jobs, after the waits of `upstream-after` and `upstream-back`. "
           "With `fall_back_first`, a miner that no fall-back pool serves gets the node's jobs.",
           .words = SUPPLIES),
    COLUMN("merged_supply", view_choice, merged_supply, TEXT,
           "The same for miners with an address on the auxiliary chain.", .words = SUPPLIES,
           .omit = UNLESS(view_choice, has_aux)),
    COLUMN("is_behind", view_choice, is_behind, BOOL,
           "True if the daemon answers, but does not get the coin's new blocks.",
           .metric = METRIC("shoal_daemon_behind", "1 if the daemon does not get new blocks.")),
    COLUMN("is_aux_behind", view_choice, is_aux_behind, BOOL,
           "The same for the daemon of the auxiliary chain.", .omit = UNLESS(view_choice, has_aux),
           .metric = METRIC("shoal_aux_daemon_behind",
                            "1 if the auxiliary daemon does not get new blocks.")),
};
const struct schema document_choice_schema = SCHEMA(view_choice, choice_columns);
