#include "node/view/view_problem_kinds.h"
#include <string.h>

static const struct problem_action check_daemon = {"Check the full node", "#/settings/daemon"};
static const struct problem_action check_aux_daemon = {"Check the full node",
                                                       "#/settings/aux-daemon"};
static const struct problem_action add_daemon = {"Add a full node", "#/settings/daemon"};
static const struct problem_action add_aux_daemon = {"Add its full node", "#/settings/aux-daemon"};
static const struct problem_action read_choice = {"Read what to do", "#/manual/choice-of-work"};
static const struct problem_action read_efficiency = {"Read what to do", "#/manual/efficiency"};
static const struct problem_action read_credit = {"Read what to do", "#/manual/large-miners"};
static const struct problem_action read_authority = {"Read what to do", "#/manual/authority-key"};
static const struct problem_action read_upgrade = {"Read what to do",
                                                   "#/manual/coins?at=what-to-update"};
static const struct problem_action choose_lender = {"Choose a lender", "#/settings/lender"};
static const struct problem_action lend = {"Turn on lending", "#/settings/templates"};
static const struct problem_action change_proxy = {"Change the proxy", "#/settings/proxy"};
static const struct problem_action show_peers = {"Show the peers", "#/peers"};
static const struct problem_action open_backup = {"Open Backup", "#/settings/backup"};
static const struct problem_action check_pools = {"Check the fall-back pools",
                                                  "#/settings/fall-back"};
static const struct problem_action open_control = {"Open Node control", "#/settings/deeds"};
static const struct problem_action show_blocks = {"Show the blocks", "#/blocks"};
static const struct problem_action show_workers = {"Show the workers", "#/miners"};
static const struct problem_action change_receivers = {"Change the notifications",
                                                       "#/settings/notifications"};

static const struct problem_kind_row kinds[PROBLEM_KINDS_COUNT] = {
    [PROBLEM_STOPPING] = {"stopping", "The node is stopping", "The node runs again",
                          SUBJECT_OPERATOR, .cost = COST_NONE},
    [PROBLEM_DISK] = {"disk", "The disk cannot save data", "The disk works again", SUBJECT_DISK,
                      .cost = COST_NONE},
    [PROBLEM_STORE_REPAIRED] = {"store_repaired", "The disk has damaged data",
                                "A week has passed without damaged data", SUBJECT_OWN,
                                .cost = COST_NONE, .action = &open_backup, .is_alert_only = true},
    [PROBLEM_CLOCK] = {"clock", "The clock is wrong", "The clock is right again", SUBJECT_CLOCK,
                       .cost = COST_NONE},
    [PROBLEM_NO_DAEMON] = {"daemon", "Your full node is not working", "A full node works again",
                           SUBJECT_SOURCE, .cost = COST_WORK, .action = &check_daemon,
                           .aux_code = "aux_daemon", .aux_action = &check_aux_daemon,
                           .is_failed_daemon = true},
    [PROBLEM_DAEMON_BEHIND] = {"daemon_behind", "Your full node gets no blocks",
                               "No full node is behind any more", SUBJECT_SOURCE, .cost = COST_WORK,
                               .action = &read_choice, .aux_code = "aux_daemon_behind",
                               .is_failed_daemon = true},
    [PROBLEM_DAEMON_FORK] = {"daemon_fork", "Your full node is on a fork",
                             "The full node no longer refuses the chain of the pool", SUBJECT_OWN,
                             .cost = COST_NONE, .action = &read_choice, .is_failed_daemon = true},
    [PROBLEM_NO_LENDER] = {"no_lender", "No peer lends work", "The node has templates again",
                           SUBJECT_SOURCE, .cost = COST_WORK, .action = &add_daemon,
                           .aux_code = "aux_no_lender", .aux_action = &add_aux_daemon},
    [PROBLEM_WORK_REFUSED] = {"work_refused", "Your full node refuses the work",
                              "The full node accepts the blocks of this node again", SUBJECT_SOURCE,
                              .cost = COST_WORK, .aux_code = "aux_work_refused",
                              .is_about_block = true, .is_failed_daemon = true},
    [PROBLEM_HEADERS] = {"headers", "Fetching block headers", "The node has all block headers",
                         SUBJECT_SOURCE, .cost = COST_NONE},
    [PROBLEM_DAEMON_SLOW] = {"daemon_slow", "Your full node is slow",
                             "The full node is fast enough again", SUBJECT_SOURCE,
                             .cost = COST_WORK, .action = &check_daemon},
    [PROBLEM_DRAINED] = {"drained", "Drained by the operator", "The node accepts miners again",
                         SUBJECT_OPERATOR, .cost = COST_NONE, .action = &open_control},
    [PROBLEM_PROXY] = {"proxy", "The proxy is not usable", "The proxy works again", SUBJECT_PEERS,
                       .cost = COST_WORK, .action = &change_proxy},
    [PROBLEM_PROXY_SETTING] = {"proxy_setting", "Proxy and settings differ",
                               "The node follows its proxy setting again", SUBJECT_OWN,
                               .cost = COST_NONE, .action = &change_proxy},
    [PROBLEM_TWIN] = {"identity", "A copy of this node is running",
                      "This node has its identity to itself again", SUBJECT_PEERS,
                      .cost = COST_NONE, .action = &open_backup},
    [PROBLEM_NETWORK] = {"network", "No other node is connected",
                         "The wait for other nodes is over", SUBJECT_PEERS, .cost = COST_NONE,
                         .action = &show_peers},
    [PROBLEM_CUT_OFF] = {"cut_off", "Your work may earn no credit",
                         "The wait for other nodes is over", SUBJECT_PEERS, .cost = COST_NONE,
                         .action = &show_peers, .is_alert_only = true},
    [PROBLEM_UPSTREAM_REJECTS] = {"upstream_rejects", "A fall-back pool refuses work",
                                  "The trouble with the fall-back pool is over", SUBJECT_FALL_BACK,
                                  .cost = COST_DIRECT, .action = &check_pools},
    [PROBLEM_UPSTREAM_UNSUITED] = {"upstream_unsuited", "No fall-back pool suits a miner",
                                   "No miner lacks a suitable fall-back pool", SUBJECT_FALL_BACK,
                                   .cost = COST_DIRECT, .action = &check_pools,
                                   .is_alert_only = true},
    [PROBLEM_UPSTREAM] = {"upstream", "Mining at a fall-back pool",
                          "Miners have left the fall-back pool", SUBJECT_EFFECT, .cost = COST_NONE,
                          .action = &check_pools},
    [PROBLEM_SPLIT] = {"split", "The split leaves out miners", "The trouble with the split is over",
                       SUBJECT_FALL_BACK, .cost = COST_NONE, .action = &check_pools},
    [PROBLEM_SOLO] = {"solo", "Mining solo", "Solo mining has ended", SUBJECT_EFFECT,
                      .cost = COST_NONE, .action = &show_peers},
    [PROBLEM_NO_SOLO] = {"no_solo", "Solo mining is not possible", "Miners get solo jobs again",
                         SUBJECT_OWN, .cost = COST_NONE, .action = &add_daemon},
    [PROBLEM_PAUSED] = {"paused", "Miners get no work", "Miners get work again", SUBJECT_EFFECT,
                        .cost = COST_WORK, .action = &check_pools},
    [PROBLEM_BLOCK_REJECTED] = {"block_rejected", "A found block was rejected",
                                "A day has passed without a rejected block", SUBJECT_OWN,
                                .cost = COST_DIRECT, .action = &show_blocks,
                                .aux_code = "aux_block_rejected", .is_about_block = true},
    [PROBLEM_BLOCK_LOST] = {"block_lost", "A found block is missing",
                            "No block of the last day is lost by a fault", SUBJECT_OWN,
                            .cost = COST_DIRECT, .action = &show_blocks,
                            .aux_code = "aux_block_lost", .is_about_block = true},
    [PROBLEM_DAEMON_REFUSES] = {"daemon_refuses", "A test block was refused",
                                "The self-check passes again", SUBJECT_OWN, .cost = COST_NONE,
                                .action = &check_daemon, .aux_code = "aux_daemon_refuses",
                                .aux_action = &check_aux_daemon, .is_about_block = true},
    [PROBLEM_SHARE_REFUSED] = {"share_refused", "A miner makes invalid blocks",
                               "The self-check passes again", SUBJECT_OWN, .cost = COST_NONE,
                               .action = &show_workers, .aux_code = "aux_share_refused",
                               .is_about_block = true},
    [PROBLEM_CERTIFICATE] = {"certificate", "Renew the V2 certificate",
                             "The certificate for Stratum V2 is current", SUBJECT_OWN,
                             .cost = COST_DIRECT, .action = &read_authority},
    [PROBLEM_V2_FILES] = {"certificate_files", "The V2 keys are unusable",
                          "The files for Stratum V2 are usable again", SUBJECT_OWN,
                          .cost = COST_NONE, .action = &open_control},
    [PROBLEM_AUTHORITY_KEY] = {"authority_key", "The authority key is still here",
                               "The node has no unused authority key", SUBJECT_OWN,
                               .cost = COST_NONE, .action = &read_authority},
    [PROBLEM_RULE_CHANGE] = {"rule_change", "Update this node",
                             "This node has the same rules as its peers", SUBJECT_OWN,
                             .cost = COST_NONE},
    [PROBLEM_DAEMON_DISAGREES] = {"daemon_disagrees", "Update shoal and your full node",
                                  "The node no longer uses a full node with other rules",
                                  SUBJECT_SOURCE, .cost = COST_WORK, .action = &read_choice,
                                  .is_failed_daemon = true},
    [PROBLEM_COIN_UPGRADE] = {"coin_upgrade", "The coin's upgrade may differ",
                              "The warning about the coin's upgrade has ended", SUBJECT_OWN,
                              .cost = COST_NONE, .action = &read_choice},
    [PROBLEM_DAEMON_VERSION] = {"daemon_version", "A full node is too old",
                                "The full nodes are recent enough", SUBJECT_OWN, .cost = COST_NONE,
                                .action = &check_daemon},
    [PROBLEM_TEMPLATE_SIZE] = {"template_size", "Block templates are too large",
                               "Block templates fit again", SUBJECT_OWN, .cost = COST_NONE},
    [PROBLEM_DAEMON_WARNING] = {"daemon_warning", "A full node reports a warning",
                                "The full nodes report no warning", SUBJECT_OWN, .cost = COST_NONE},
    [PROBLEM_MINERS_REFUSED] = {"miners_refused", "A limit keeps miners out",
                                "The node has room for your miners again", SUBJECT_OWN,
                                .cost = COST_DIRECT},
    [PROBLEM_LOGIN_REFUSED] = {"login_refused", "A miner cannot log in",
                               "No login has been refused lately", SUBJECT_OWN, .cost = COST_DIRECT,
                               .action = &show_workers, .is_alert_only = true},
    [PROBLEM_INVALID_SHARES] = {"invalid_shares", "A miner sends only invalid shares",
                                "No miner has sent only invalid shares lately", SUBJECT_OWN,
                                .cost = COST_DIRECT, .action = &show_workers,
                                .is_alert_only = true},
    [PROBLEM_BOOK_FULL] = {"workers", "Too many workers to list",
                           "The node can list all workers again", SUBJECT_OWN, .cost = COST_NONE},
    [PROBLEM_DEVICE_FAILS] = {"device_fails", "A miner fails on this pool's jobs",
                              "No miner has failed on a long coinbase lately", SUBJECT_OWN,
                              .cost = COST_DIRECT, .action = &show_workers},
    [PROBLEM_DEVICE_LIMIT] = {"device_limit", "Jobs may be too large for a miner",
                              "No miner is kept out by its coinbase limit", SUBJECT_OWN,
                              .cost = COST_DIRECT, .action = &show_workers},
    [PROBLEM_UNTRUSTED_LENDER] = {"untrusted_lender", "A stranger builds your blocks",
                                  "The node no longer mines on templates of strangers", SUBJECT_OWN,
                                  .cost = COST_NONE, .action = &choose_lender,
                                  .aux_code = "aux_untrusted_lender"},
    [PROBLEM_LENDER_LOST] = {"lender_lost", "Your lender sends no work",
                             "The node no longer waits for a trusted lender", SUBJECT_OWN,
                             .cost = COST_NONE, .action = &choose_lender},
    [PROBLEM_BORROWING] = {"borrowing", "Mining through peers",
                           "The node no longer borrows templates", SUBJECT_SOURCE,
                           .cost = COST_NONE, .aux_code = "aux_borrowing",
                           .aux_action = &add_aux_daemon},
    [PROBLEM_LENDING_OFF] = {"lending_off", "A member needs your templates",
                             "No member waits for this node to lend", SUBJECT_OWN,
                             .cost = COST_NONE, .action = &lend},
    [PROBLEM_DAEMON_LATE] = {"daemon_late", "Your full node gets blocks late",
                             "The full node is no longer seen to be late", SUBJECT_OWN,
                             .cost = COST_NONE, .action = &read_efficiency,
                             .aux_code = "aux_daemon_late", .is_alert_only = true},
    [PROBLEM_WORK_WASTED] = {"work_wasted", "Much of the work is wasted",
                             "Little waste is measured now", SUBJECT_OWN, .cost = COST_DIRECT,
                             .action = &read_efficiency, .aux_code = "aux_work_wasted",
                             .is_alert_only = true},
    [PROBLEM_MINER_UNSERVED] = {"miner_unserved", "A miner gets no work",
                                "No miner is sent away without work", SUBJECT_OWN,
                                .cost = COST_DIRECT, .action = &show_workers,
                                .is_alert_only = true},
    [PROBLEM_OLD_TIPS] = {"old_tips", "New blocks look old", "New blocks have a current time again",
                          SUBJECT_OWN, .cost = COST_DIRECT, .is_alert_only = true},
    [PROBLEM_BLOCKS_ONLY] = {"blocks_only", "Your blocks earn no fees",
                             "The full node receives transactions again", SUBJECT_OWN,
                             .cost = COST_NONE, .aux_code = "aux_blocks_only",
                             .is_alert_only = true},
    [PROBLEM_NOT_CREDITED] = {"not_credited", "The pool is dropping your work",
                              "The warning about dropped work has ended", SUBJECT_CREDIT,
                              .cost = COST_NONE, .action = &read_credit, .is_alert_only = true},
    [PROBLEM_GUESTS_NOT_CREDITED] = {"guests_not_credited", "The pool drops guests' work",
                                     "The warning about the guests' work has ended", SUBJECT_OWN,
                                     .cost = COST_NONE, .action = &read_credit,
                                     .is_alert_only = true},
    [PROBLEM_UPDATE_REMINDER] = {"update_reminder", "Check for a newer shoal",
                                 "The reminder to update has ended", SUBJECT_OWN, .cost = COST_NONE,
                                 .action = &read_upgrade, .is_alert_only = true},
    [PROBLEM_RECEIVER] = {"notify", "Notifications do not arrive", "Notifications arrive again",
                          SUBJECT_OWN, .cost = COST_NONE, .action = &change_receivers},
};

const struct problem_kind_row *view_problem_row(enum problem_kind kind)
{
    return &kinds[kind];
}

enum problem_subject view_problem_subject(enum problem_kind kind)
{
    return kinds[kind].subject;
}

const char *view_problem_code(enum problem_kind kind, enum coin coin)
{
    return coin == COIN_AUX && kinds[kind].aux_code != NULL ? kinds[kind].aux_code
                                                            : kinds[kind].code;
}

enum problem_kind view_problem_of_code(const char *code, enum coin *coin)
{
    for (enum problem_kind kind = 0; kind < PROBLEM_KINDS_COUNT; kind++) {
        for (*coin = COIN_OWN; *coin < COINS_COUNT; ++*coin) {
            if (strcmp(code, view_problem_code(kind, *coin)) == 0)
                return kind;
        }
    }
    *coin = COIN_OWN;
    return PROBLEM_KINDS_COUNT;
}
