// The actions on the node as a whole: log level, notice of a new block, drain, rejoin and upgrade.
#include "node/api/actions/table.h"
#include "node/api/documents/parts.h"
#include "node/io/daemon/backend.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/view/money/credit.h"
#include "node/view/node/node.h"

static const struct api_parameter level_parameters[] = {
    {"level", API_WORD, .words = "error warn info debug", .meaning = "Lowest level that is logged.",
     .is_required = true},
};

static const struct column level_columns[] = {
    COLUMN("level", api_value, text, TEXT, nullptr),
};
static const struct schema level_schema = SCHEMA(api_value, level_columns);

static void set_log_level(struct operation *operation, struct sink *answer)
{
    struct node_actions *actions = operation->actions;
    const char *text = operation->values[0].text;
    enum log_level level;
    if (log_level_from_text(text, &level)) {
        log_set_level(actions->core->log, level);
        actions->config->log_level = level;
    }
    SINK_PUT(answer, &operation->values[0]);
}

const struct action action_log_level = {
    .route = {.name = "log-level",
              .method = HTTP_POST,
              .path = "log-level",
              .role = API_OPERATOR,
              .summary = "Change the log level until the next reload or restart.",
              API_PARAMETERS(level_parameters),
              .schema = &level_schema,
              .problems = {409}},
    .apply = set_log_level,
};

static const struct api_parameter new_block_parameters[] = {
    {"hash", API_HASH, .meaning = "Hash of the block, as the full node shows it.",
     .is_required = true},
};

static const struct schema empty_schema = {.columns_count = 0};

// The hash does not tell the coin, so both daemons are asked.
static void check_new_block(struct operation *operation, struct sink *)
{
    const struct node_actions *actions = operation->actions;
    struct backend *const backends[] = {actions->mining->coins[COIN_OWN].daemons.backend,
                                        actions->mining->coins[COIN_AUX].daemons.backend};
    struct hash256 hash;
    for (size_t i = 0; i < 2 && hash_from_display(&hash, operation->values[0].text); i++) {
        if (backends[i] != nullptr)
            backend_check_tip(backends[i], &hash);
    }
}

const struct action action_new_block = {
    .route = {.name = "new-block",
              .method = HTTP_POST,
              .path = "new-block/{hash}",
              .role = API_VIEWER,
              .summary = "Report a new block of a full node, for its option `blocknotify`.",
              .doc =
                  "The node asks its full node for the newest block at once, unless it has work on "
                  "this one already. Changes nothing, so the audit log has no line about it.",
              API_PARAMETERS(new_block_parameters),
              .schema = &empty_schema},
    .is_notice = true,
    .apply = check_new_block,
};

static bool check_drain(struct operation *operation)
{
    return !operation->actions->mining->work.facts.is_drained ||
           api_problem_set(&operation->task.change.problem, 409, nullptr,
                           "The node is already drained.");
}

struct drain_row {
    bool is_drained;
    size_t miners_count;
};

static const struct column undrain_columns[] = {
    COLUMN("is_drained", drain_row, is_drained, BOOL, nullptr),
};
static const struct schema undrain_schema = SCHEMA(drain_row, undrain_columns);

static const struct column drain_columns[] = {
    INLINE_SELF(drain_row, undrain_schema),
    COLUMN("miners_sent_away", drain_row, miners_count, COUNT, "Miners that were connected."),
};
static const struct schema drain_schema = SCHEMA(drain_row, drain_columns);

static void drain(struct operation *operation, struct sink *answer)
{
    struct node_actions *actions = operation->actions;
    struct now now = net_loop_now(actions->core->loop);
    struct stratum_totals totals = stratum_totals(actions->mining->miners.stratum, now);
    work_drain(&actions->mining->work);
    struct drain_row row = {true, totals.sessions};
    SINK_PUT(answer, &row);
}

const struct action action_drain = {
    .route = {.name = "drain",
              .method = HTTP_POST,
              .path = "drain",
              .role = API_OPERATOR,
              .summary = "Send all miners to their backup pool and accept no new ones.",
              .doc = "The node stays in the pool. A restart ends this, too.",
              .schema = &drain_schema,
              .problems = {409}},
    .check = check_drain,
    .apply = drain,
};

static bool check_undrain(struct operation *operation)
{
    return operation->actions->mining->work.facts.is_drained ||
           api_problem_set(&operation->task.change.problem, 409, nullptr,
                           "The node is not drained.");
}

static void undrain(struct operation *operation, struct sink *answer)
{
    work_undrain(&operation->actions->mining->work);
    struct drain_row row = {.is_drained = false};
    SINK_PUT(answer, &row);
}

const struct action action_undrain = {
    .route = {.name = "undrain",
              .method = HTTP_POST,
              .path = "undrain",
              .role = API_OPERATOR,
              .summary = "Accept miners again after `drain`.",
              .schema = &undrain_schema,
              .problems = {409}},
    .check = check_undrain,
    .apply = undrain,
};

static const struct column rejoin_columns[] = {
    COLUMN("is_resting", view_credit, is_resting, BOOL, nullptr),
};
static const struct schema rejoin_schema = SCHEMA(view_credit, rejoin_columns);

static void rejoin(struct operation *operation, struct sink *answer)
{
    own_credit_rejoin(&operation->actions->mining->credit);
    struct view_credit row = view_credit(operation->actions->sources->view);
    SINK_PUT(answer, &row);
}

const struct action action_rejoin = {
    .route = {.name = "rejoin",
              .method = HTTP_POST,
              .path = "rejoin",
              .role = API_OPERATOR,
              .summary = "End a rest from a pool that has dropped this node's shares.",
              .doc = "This also clears all strikes and their warnings.",
              .changes_store = true,
              .schema = &rejoin_schema},
    .apply = rejoin,
};

static bool check_upgrade(struct operation *operation)
{
    struct error reason;
    action_note_proxy(operation);
    return upgrade_can_begin(operation->actions->upgrade, &reason) ||
           api_problem_set(&operation->task.change.problem, 409, nullptr, "%s", reason.text);
}

struct upgrade_answer {
    struct view_upgrade upgrade;
};

static const struct column upgrade_columns[] = {
    NESTED("upgrade", upgrade_answer, upgrade, document_upgrade_schema, nullptr),
};
static const struct schema upgrade_schema = SCHEMA(upgrade_answer, upgrade_columns);

static void begin_upgrade(struct operation *operation, struct sink *answer)
{
    upgrade_begin(operation->actions->upgrade);
    struct upgrade_answer row = {view_upgrade(operation->actions->sources->view)};
    SINK_PUT(answer, &row);
}

const struct action action_upgrade = {
    .route = {.name = "upgrade",
              .method = HTTP_POST,
              .path = "upgrade",
              .role = API_OPERATOR,
              .answer_doc = "The new process is starting.",
              .summary = "Switch to the installed version without disconnecting miners.",
              .doc = "The answer arrives at once. The field `upgrade` of the document `status` "
                     "has the result.",
              .changes_store = true,
              .schema = &upgrade_schema,
              .problems = {409}},
    .prepare = action_read_config,
    .check = check_upgrade,
    .apply = begin_upgrade,
};
