#include "node/view/work/daemons.h"
#include <string.h>
#include "node/base/private.h"
#include "node/base/text/text.h"
#include "node/io/daemon/local.h"
#include "node/io/pool/coins.h"
#include "node/view/state.h"

#define EXPIRY_REMINDER_S (INT64_C(3) * 86400)

static bool has_begun_sync(const struct view *view, enum coin coin)
{
    return firsts_has(&view->mining->firsts, coin == COIN_AUX ? FIRST_AUX_SYNC : FIRST_SYNC);
}

bool view_has_had_daemon(const struct view *view, enum coin coin)
{
    return firsts_has(&view->mining->firsts, coin == COIN_AUX ? FIRST_AUX_DAEMON : FIRST_DAEMON);
}

enum sync_state view_first_sync(const struct view *view, enum coin coin)
{
    const struct backend *backend = view->mining->coins[coin].daemons.backend;
    return view_has_had_daemon(view, coin) ? SYNC_NONE : stall_judge(backend);
}

bool view_daemon_is_foreign(const struct view *view, enum coin coin,
                            const struct daemon_view *daemon)
{
    if (daemon->is_found || has_begun_sync(view, coin) || view_has_had_daemon(view, coin))
        return false;
    bool is_locked = daemon->error.code == ERROR_LOGIN || daemon->error.code == ERROR_DENIED;
    return daemon->state == DAEMON_WRONG_CHAIN ||
           (is_locked && local_namesake(pool_coins_chain(view->pool, coin)) != nullptr);
}

bool view_daemon_has_appeared(const struct view *view, enum coin coin,
                              const struct daemon_view *daemon)
{
    if (daemon->is_found || (has_begun_sync(view, coin) && !view_has_had_daemon(view, coin)))
        return true;
    if (!view_has_had_daemon(view, coin) &&
        (daemon->is_absent || daemon->state == DAEMON_WRONG_CHAIN ||
         local_namesake(pool_coins_chain(view->pool, coin)) != nullptr))
        return false;
    return daemon->answered_ms_ago >= 0 || daemon->error.code == ERROR_LOGIN;
}

void view_backend(const struct view *view, enum coin coin, struct backend *backend,
                  struct backend_view *seen)
{
    struct daemon_view *local = &seen->daemons[0];
    backend_get_view(backend, seen);
    if (seen->daemons_count == 0 || daemons_are_named(&view->mining->coins[coin].daemons))
        return;
    const struct chain_params *chain = pool_coins_chain(view->pool, coin);
    if (local->is_absent && !view->mining->coins[coin].daemons.is_removed &&
        (has_begun_sync(view, coin) || view_has_had_daemon(view, coin)))
        error_set(&local->error,
                  "%s no longer runs at %s: start it again, as a service that starts with the "
                  "machine; if it has moved, enter its URL in Settings" BACKEND_STOP_ADVICE,
                  view_daemon_program(view, coin, "").name, local->url);
    else if (local->state == DAEMON_DOWN && view_daemon_is_foreign(view, coin, local))
        error_set_code(
            &local->error, local->error.code,
            "a program on port %u refuses the login: if it is %s, leave it as it is and install %s "
            "alongside; otherwise enter its login (set %s-cookie, or %s-user and %s-password)",
            (unsigned)chain->rpc_port, local_namesake(chain), chain->daemon_product,
            local_config_key(chain), local_config_key(chain), local_config_key(chain));
    if (local->error.code == ERROR_LOGIN) // a new data directory has a new login
        error_append(&local->error, "; if the commands in Settings installed it, paste them again");
}

// Without a URL, the node looks for a daemon on its machine. A borrower need not have one, nor
// need any node have that of the auxiliary chain until it has had one. So such a daemon is no
// failure before it has appeared.
static struct backend *backend_of(const struct view *view, enum coin coin)
{
    struct backend *local = view->mining->coins[coin].daemons.backend;
    bool is_needed = coin == COIN_OWN ||
                     (view->mining->work.facts.has_had_aux_daemon && view->config->aux_required);
    if ((is_needed && !config_borrows(view->config)) ||
        daemons_are_named(&view->mining->coins[coin].daemons))
        return local;
    struct backend_view seen;
    backend_get_view(local, &seen);
    return seen.daemons_count > 0 && view_daemon_has_appeared(view, coin, &seen.daemons[0])
               ? local
               : nullptr;
}

bool view_has_daemon(const struct view *view, enum coin coin)
{
    return backend_of(view, coin) != nullptr;
}

bool view_expects_daemon(const struct view *view, enum coin coin)
{
    const struct node_daemons *daemons = &view->mining->coins[coin].daemons;
    return view_has_daemon(view, coin) || (view_has_had_daemon(view, coin) &&
                                           !daemons->has_had_url && daemons->backend != nullptr);
}

bool view_awaits_daemon(const struct view *view, enum coin coin)
{
    return view_has_daemon(view, coin) ? !backend_is_serving(backend_of(view, coin))
                                       : view_expects_daemon(view, coin);
}

// The two steps of an expiry depend only on its date, so a restart repeats neither. The daemon with
// the latest step is chosen, so that an open problem of one daemon hides no step of another.
void view_daemons(const struct view *view, enum coin coin, struct view_daemons *daemons)
{
    daemons->active = daemons->warning = daemons->notice = nullptr;
    view_backend(view, coin, backend_of(view, coin), &daemons->backend);
    for (size_t i = 0; i < daemons->backend.daemons_count; i++) {
        struct daemon_view *daemon = &daemons->backend.daemons[i];
        if (daemon->is_active && view->mining->work.facts.coins[coin].daemon == DAEMON_OFFER_BEHIND)
            error_set(&daemon->error,
                      "it does not get new blocks: check its peers and its version");
        if (daemon->is_active)
            daemons->active = daemon->url;
        bool is_near = daemon->expiry_s - wall_seconds(view_now(view).wall) <= EXPIRY_REMINDER_S;
        int64_t reminder_s =
            daemon->expiry_s - (is_near ? EXPIRY_REMINDER_S : DAEMON_EXPIRY_NOTICE_S);
        if (daemons->warning == nullptr ? error_is_set(&daemon->warning)
                                        : reminder_s > daemons->reminder_s) {
            daemons->warning = daemon->warning.text;
            daemons->expiry_s = daemon->expiry_s;
            daemons->reminder_s = reminder_s;
        }
        if (daemons->notice == nullptr && error_is_set(&daemon->notice))
            daemons->notice = daemon->notice.text;
    }
}

struct daemon_program view_daemon_program(const struct view *view, enum coin coin, const char *url)
{
    const struct backend *backend = backend_of(view, coin);
    return backend != nullptr ? *backend_program(backend, url)
                              : program_guess(pool_coins_chain(view->pool, coin), "");
}

struct view_quote view_quote(const char *foreign)
{
    struct view_quote quote = {""};
    struct buffer safe = buffer_init(SIZE_MAX);
    // text_write_safe drops marks, so it gets only the parts between them.
    const struct error marked = private_foreign(foreign);
    for (const char *at = marked.text; *at != '\0';) {
        int size = (int)strcspn(at, PRIVATE_MARKS);
        text_write_safe(&safe, error_make("%.*s", size, at).text);
        at += size;
        if (*at != '\0')
            write_u8(&safe, (uint8_t)*at++);
    }
    write_u8(&safe, 0);
    size_t size_max = sizeof(quote.text) - strlen(PRIVATE_END);
    size_t end = (safe.size < size_max ? safe.size : size_max) - 1;
    while (end > 0 && (safe.data[end] & 0xc0) == 0x80) // inside a character of UTF-8
        end--;
    const struct error cut = private_part((const char *)safe.data, 0, end);
    memcpy(quote.text, cut.text, strlen(cut.text));
    buffer_clear(&safe);
    return quote;
}

const char *const view_self_check_states[VIEW_SELF_CHECK_STATES_COUNT] = {
    [SELF_CHECK_NOT_YET] = "not_yet",         [SELF_CHECK_VALID] = "valid",
    [SELF_CHECK_REFUSED] = "refused",         [SELF_CHECK_STOPPED] = "stopped",
    [SELF_CHECK_UNSUPPORTED] = "unsupported",
};

struct view_self_check view_self_check(const struct view *view, enum coin coin)
{
    const struct self_check_result *result = &view->mining->coins[coin].self_check;
    const struct chain_params *chain = pool_coins_chain(view->pool, coin);
    return (struct view_self_check){
        .state = view_self_check_states[result->state],
        .program = chain->daemon_name,
        .product = view_daemon_program(view, coin, result->daemon).name,
        .is_answered = result->state != SELF_CHECK_NOT_YET,
        .checked_at = result->checked_at,
        .daemon = result->daemon,
        .user = result->user,
        .reason = view_quote(result->reason),
        .height = result->height,
        .payouts_count = result->payouts_count,
        .is_solo = result->is_solo,
        .valid_count = result->valid_count,
        .refused_count = result->refused_count,
        .inconclusive_count = result->inconclusive_count,
    };
}
