#include "node/view/view_problem_kinds.h"
#include <string.h>

static const struct {
    const char *code;
    const char *aux_code; // NULL: the same for both coins
    bool is_verdict;
} kinds[PROBLEM_KINDS_COUNT] = {
    [PROBLEM_STOPPING] = {.code = "stopping"},
    [PROBLEM_DISK] = {.code = "disk"},
    [PROBLEM_CLOCK] = {.code = "clock"},
    [PROBLEM_NO_DAEMON] = {.code = "daemon", .aux_code = "aux_daemon"},
    [PROBLEM_DAEMON_BEHIND] = {.code = "daemon_behind", .aux_code = "aux_daemon_behind"},
    [PROBLEM_DAEMON_FORK] = {.code = "daemon_fork"},
    [PROBLEM_NO_LENDER] = {.code = "no_lender", .aux_code = "aux_no_lender"},
    [PROBLEM_WORK_REFUSED] = {"work_refused", "aux_work_refused", .is_verdict = true},
    [PROBLEM_HEADERS] = {.code = "headers"},
    [PROBLEM_DAEMON_SLOW] = {.code = "daemon_slow"},
    [PROBLEM_DRAINED] = {.code = "drained"},
    [PROBLEM_PROXY] = {.code = "proxy"},
    [PROBLEM_PROXY_SETTING] = {.code = "proxy_setting"},
    [PROBLEM_TWIN] = {.code = "identity"},
    [PROBLEM_NETWORK] = {.code = "network"},
    [PROBLEM_UPSTREAM_REJECTS] = {.code = "upstream_rejects"},
    [PROBLEM_UPSTREAM] = {.code = "upstream"},
    [PROBLEM_SPLIT] = {.code = "split"},
    [PROBLEM_SOLO] = {.code = "solo"},
    [PROBLEM_NO_SOLO] = {.code = "no_solo"},
    [PROBLEM_PAUSED] = {.code = "paused"},
    [PROBLEM_BLOCK_REJECTED] = {"block_rejected", "aux_block_rejected", .is_verdict = true},
    [PROBLEM_BLOCK_LOST] = {"block_lost", "aux_block_lost", .is_verdict = true},
    [PROBLEM_DAEMON_REFUSES] = {"daemon_refuses", "aux_daemon_refuses", .is_verdict = true},
    [PROBLEM_SHARE_REFUSED] = {"share_refused", "aux_share_refused", .is_verdict = true},
    [PROBLEM_CERTIFICATE] = {.code = "certificate"},
    [PROBLEM_V2_FILES] = {.code = "certificate_files"},
    [PROBLEM_AUTHORITY_KEY] = {.code = "authority_key"},
    [PROBLEM_RULE_CHANGE] = {.code = "rule_change"},
    [PROBLEM_DAEMON_DISAGREES] = {.code = "daemon_disagrees"},
    [PROBLEM_COIN_UPGRADE] = {.code = "coin_upgrade"},
    [PROBLEM_DAEMON_VERSION] = {.code = "daemon_version"},
    [PROBLEM_TEMPLATE_SIZE] = {.code = "template_size"},
    [PROBLEM_DAEMON_WARNING] = {.code = "daemon_warning"},
    [PROBLEM_MINERS_REFUSED] = {.code = "miners_refused"},
    [PROBLEM_BOOK_FULL] = {.code = "workers"},
    [PROBLEM_DEVICE_FAILS] = {.code = "device_fails"},
    [PROBLEM_DEVICE_LIMIT] = {.code = "device_limit"},
    [PROBLEM_UNTRUSTED_LENDER] = {.code = "untrusted_lender", .aux_code = "aux_untrusted_lender"},
    [PROBLEM_LENDER_LOST] = {.code = "lender_lost"},
    [PROBLEM_BORROWING] = {.code = "borrowing", .aux_code = "aux_borrowing"},
    [PROBLEM_LENDING_OFF] = {.code = "lending_off"},
    [PROBLEM_RECEIVER] = {.code = "notify"},
};

static const struct {
    const char *title;
    enum problem_subject subject;
    enum problem_cost cost;
} meanings[PROBLEM_KINDS_COUNT] = {
    [PROBLEM_STOPPING] = {"The node is stopping", SUBJECT_OPERATOR, COST_NONE},
    [PROBLEM_DISK] = {"The disk cannot save data", SUBJECT_DISK, COST_NONE},
    [PROBLEM_CLOCK] = {"The clock is wrong", SUBJECT_CLOCK, COST_NONE},
    [PROBLEM_NO_DAEMON] = {"Your full node is not working", SUBJECT_SOURCE, COST_WORK},
    [PROBLEM_DAEMON_BEHIND] = {"Your full node gets no blocks", SUBJECT_SOURCE, COST_WORK},
    [PROBLEM_DAEMON_FORK] = {"Your full node is on a fork", SUBJECT_OWN, COST_NONE},
    [PROBLEM_NO_LENDER] = {"No peer lends work", SUBJECT_SOURCE, COST_WORK},
    [PROBLEM_WORK_REFUSED] = {"Your full node refuses the work", SUBJECT_SOURCE, COST_WORK},
    [PROBLEM_HEADERS] = {"Fetching block headers", SUBJECT_SOURCE, COST_NONE},
    [PROBLEM_DAEMON_SLOW] = {"Your full node is slow", SUBJECT_SOURCE, COST_WORK},
    [PROBLEM_DRAINED] = {"Drained by the operator", SUBJECT_OPERATOR, COST_NONE},
    [PROBLEM_PROXY] = {"The proxy is not usable", SUBJECT_PEERS, COST_WORK},
    [PROBLEM_PROXY_SETTING] = {"Proxy and settings differ", SUBJECT_OWN, COST_NONE},
    [PROBLEM_TWIN] = {"A copy of this node is running", SUBJECT_PEERS, COST_NONE},
    [PROBLEM_NETWORK] = {"No other node is connected", SUBJECT_PEERS, COST_NONE},
    [PROBLEM_UPSTREAM_REJECTS] = {"A fall-back pool refuses work", SUBJECT_FALL_BACK, COST_DIRECT},
    [PROBLEM_UPSTREAM] = {"Mining at a fall-back pool", SUBJECT_EFFECT, COST_NONE},
    [PROBLEM_SPLIT] = {"The split leaves out miners", SUBJECT_FALL_BACK, COST_NONE},
    [PROBLEM_SOLO] = {"Mining solo", SUBJECT_EFFECT, COST_NONE},
    [PROBLEM_NO_SOLO] = {"Solo mining is not possible", SUBJECT_OWN, COST_NONE},
    [PROBLEM_PAUSED] = {"Miners get no work", SUBJECT_EFFECT, COST_WORK},
    [PROBLEM_BLOCK_REJECTED] = {"A found block was rejected", SUBJECT_OWN, COST_DIRECT},
    [PROBLEM_BLOCK_LOST] = {"A found block is missing", SUBJECT_OWN, COST_DIRECT},
    [PROBLEM_DAEMON_REFUSES] = {"A test block was refused", SUBJECT_OWN, COST_NONE},
    [PROBLEM_SHARE_REFUSED] = {"A miner makes invalid blocks", SUBJECT_OWN, COST_NONE},
    [PROBLEM_CERTIFICATE] = {"Renew the V2 certificate", SUBJECT_OWN, COST_DIRECT},
    [PROBLEM_V2_FILES] = {"The V2 keys are unusable", SUBJECT_OWN, COST_NONE},
    [PROBLEM_AUTHORITY_KEY] = {"The authority key is still here", SUBJECT_OWN, COST_NONE},
    [PROBLEM_RULE_CHANGE] = {"Update this node", SUBJECT_OWN, COST_NONE},
    [PROBLEM_DAEMON_DISAGREES] = {"Update shoal and your full node", SUBJECT_SOURCE, COST_WORK},
    [PROBLEM_COIN_UPGRADE] = {"The coin's upgrade may differ", SUBJECT_OWN, COST_NONE},
    [PROBLEM_DAEMON_VERSION] = {"A full node is too old", SUBJECT_OWN, COST_NONE},
    [PROBLEM_TEMPLATE_SIZE] = {"Block templates are too large", SUBJECT_OWN, COST_NONE},
    [PROBLEM_DAEMON_WARNING] = {"A full node reports a warning", SUBJECT_OWN, COST_NONE},
    [PROBLEM_MINERS_REFUSED] = {"A limit keeps miners out", SUBJECT_OWN, COST_DIRECT},
    [PROBLEM_BOOK_FULL] = {"Too many workers to list", SUBJECT_OWN, COST_NONE},
    [PROBLEM_DEVICE_FAILS] = {"A miner fails on this pool's jobs", SUBJECT_OWN, COST_DIRECT},
    [PROBLEM_DEVICE_LIMIT] = {"Jobs may be too large for a miner", SUBJECT_OWN, COST_DIRECT},
    [PROBLEM_UNTRUSTED_LENDER] = {"A stranger builds your blocks", SUBJECT_OWN, COST_NONE},
    [PROBLEM_LENDER_LOST] = {"Your lender sends no work", SUBJECT_OWN, COST_NONE},
    [PROBLEM_BORROWING] = {"Mining through peers", SUBJECT_SOURCE, COST_NONE},
    [PROBLEM_LENDING_OFF] = {"A member needs your templates", SUBJECT_OWN, COST_NONE},
    [PROBLEM_RECEIVER] = {"Notifications do not arrive", SUBJECT_OWN, COST_NONE},
};

const char *view_problem_title(enum problem_kind kind)
{
    return meanings[kind].title;
}

enum problem_subject view_problem_subject(enum problem_kind kind)
{
    return meanings[kind].subject;
}

enum problem_cost view_problem_cost(enum problem_kind kind)
{
    return meanings[kind].cost;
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

bool view_problem_is_verdict(enum problem_kind kind)
{
    return kinds[kind].is_verdict;
}
