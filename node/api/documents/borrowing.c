// The members "borrowing", "aux_borrowing" and "lending" of the document "status".
#include "node/api/documents/parts.h"
#include "node/view/work/borrowing.h"

// The metrics of the two coins differ in the beginning of their names.
// clang-format off
#define BORROWING_COLUMNS(prefix) \
    COLUMN("state", view_borrowing, state, TEXT, \
           "`off`: the node may not borrow, or does so only by default and misses no work of " \
           "the second coin. `standby`: it uses its own daemon. `seeking`: no peer lends a " \
           "usable template. `active`: miners work on a borrowed one, or on empty blocks.", \
           .words = VIEW_BORROW_STATES, \
           .metric = METRIC_SERIES(prefix "borrowing", "state", nullptr, \
                                   "1 for the state of borrowing, 0 for the others.")), \
    COLUMN("source", view_borrowing, source, TEXT, \
           "While `active`, else `none`. `trusted`: a node in the key `lender`, or a member of " \
           "a private pool. `empty`: empty blocks, without fees. `stranger` never occurs.", \
           .words = VIEW_BORROW_SOURCES, \
           .metric = METRIC_SERIES(prefix "borrowing_source", "source", nullptr, \
                                   "1 for the source of borrowed work, 0 for the others.")), \
    COLUMN("allows_empty_blocks", view_borrowing, allows_empty_blocks, BOOL, \
           "True if the node can mine this coin without a daemon and without a lender."), \
    COLUMN("text", view_borrowing, text.text, TEXT, \
           "What `seeking` or `active` means for miners; else null.", .null = IF_ZERO), \
    COLUMN("advice", view_borrowing, advice.text, TEXT, "What to do about it; else null.", \
           .null = IF_ZERO), \
    COLUMN("product", view_borrowing, product, TEXT, \
           "Name of the coin's usual full node, such as `Bitcoin Cash Node`."), \
    COLUMN("product_url", view_borrowing, product_url, TEXT, "The page with its downloads.", \
           .null = IF_ZERO), \
    COLUMN("daemon", view_borrowing, daemon, TEXT, "State of the node's best own daemon.", \
           .words = VIEW_OWN_DAEMONS), \
    COLUMN("daemon_height", view_borrowing, daemon_height, INTEGER, \
           "Height of its best block while it syncs; else -1.", \
           .metric = METRIC(prefix "daemon_sync_height", \
                            "Height of a daemon that syncs; NaN without one.")), \
    COLUMN("wanted_height", view_borrowing, wanted_height, INTEGER, \
           "Height that it must reach, as far as it knows; -1: unknown.", \
           .metric = METRIC(prefix "daemon_sync_wanted_height", \
                            "Height that this daemon must reach; NaN if unknown.")), \
    COLUMN("sync_percent", view_borrowing, sync_percent, COUNT, \
           "Progress of that sync by the daemon's own estimate; null: unknown.", \
           .null = IF_NEGATIVE), \
    COLUMN("is_port_taken", view_borrowing, is_port_taken, BOOL, \
           "True if no daemon is configured, and the program at the usual port seems to belong " \
           "to another coin."), \
    COLUMN("lender", view_borrowing, lender, TEXT, \
           "Address of the lender; null: none, or a request without a role.", .null = IF_ZERO), \
    COLUMN("template_age_ms", view_borrowing, template_age_ms, INTEGER, \
           "Time since the borrowed template arrived; -1: none.", .unit = UNIT_MS), \
    COLUMN("blocks_handed_over", view_borrowing, blocks_handed_over, COUNT, \
           "Found blocks that the node has handed over to lenders since its start.", \
           .metric = METRIC(prefix "blocks_handed_over_total", \
                            "Found blocks that the node has handed over to lenders.")), \
    COLUMN("lenders_left", view_borrowing, lenders_left, COUNT, \
           "Lenders that the node has left for a fault since its start; the log has each reason.", \
           .metric = METRIC(prefix "lenders_left_total", \
                            "Lenders that the node has left for a fault."))
// clang-format on

static const struct column own_columns[] = {BORROWING_COLUMNS("shoal_")};
static const struct column aux_columns[] = {BORROWING_COLUMNS("shoal_aux_")};
const struct schema document_borrowing_schema =
    SCHEMA(view_borrowing, own_columns, .name = "Borrowing",
           .doc = "Templates that the node borrows from peers while it has no working daemon.");
const struct schema document_aux_borrowing_schema =
    SCHEMA(view_borrowing, aux_columns, .name = "Borrowing");

static const struct column lending_columns[] = {
    COLUMN("is_on", view_lending, is_on, BOOL,
           "True if the node lends the templates of its daemons."),
    COLUMN("borrowers", view_lending, borrowers[COIN_OWN], COUNT, "Peers that borrow them now.",
           .metric = METRIC("shoal_borrowers", "Peers that borrow this node's templates.")),
    COLUMN("blocks_completed", view_lending, blocks_completed[COIN_OWN], COUNT,
           "Blocks of borrowers that the node has submitted since its start.",
           .metric = METRIC("shoal_blocks_completed_total",
                            "Blocks of borrowers that the node has submitted.")),
    COLUMN("aux_borrowers", view_lending, borrowers[COIN_AUX], COUNT,
           "As `borrowers`, in pools with an auxiliary chain.",
           .omit = UNLESS(view_lending, has_aux),
           .metric =
               METRIC("shoal_aux_borrowers", "Peers that borrow this node's auxiliary templates.")),
    COLUMN("aux_blocks_completed", view_lending, blocks_completed[COIN_AUX], COUNT,
           "As `blocks_completed`, for that chain.", .omit = UNLESS(view_lending, has_aux),
           .metric = METRIC("shoal_aux_blocks_completed_total",
                            "Auxiliary blocks of borrowers that the node has submitted.")),
};
const struct schema document_lending_schema = SCHEMA(view_lending, lending_columns);
