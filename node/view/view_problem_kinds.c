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
    [PROBLEM_RECEIVER] = {.code = "notify"},
};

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
