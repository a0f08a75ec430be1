#include "node/mining/upstream/pool_logins_state.h"
#include "node/io/http/client_stream.h"
#include "node/io/net/tcp.h"
#include "sharechain/store/record.h"

#define FILES_RETRY_MS 1000 // No event tells that a file was closed, so a timer looks.

struct now pool_logins_now(const struct pool_logins *logins)
{
    return net_loop_now(logins->options->loop);
}

struct stratum_feed *pool_login_feed(const struct pool_login *login)
{
    return login->current != nullptr ? login->current->feed : login->waiting;
}

void pool_logins_schedule(struct pool_logins *logins)
{
    logins->is_woken = true;
    net_timer_start(logins->timer, pool_logins_now(logins).mono);
}

void pool_logins_wake(struct pool_logins *logins)
{
    pool_logins_schedule(logins);
    logins->changed(logins->context);
}

enum upstreams_use pool_login_use(const struct pool_logins *logins, const struct pool_login *login)
{
    return login->profile.is_diverted ? UPSTREAMS_FALL_BACK : logins->uses[login->profile.group];
}

bool pool_login_is_barred(const struct pool_logins *logins, const struct pool_login *login)
{
    return !login->profile.is_guest &&
           pool_list_bars(logins->pools, &login->profile.payout, pool_logins_now(logins));
}

bool pool_login_minds(const struct pool_logins *logins, const struct pool_login *login,
                      enum flaw_kind kind)
{
    switch (kind) {
    case FLAW_UNPAID:
        return logins->rivals.has_jobs[login->profile.group] && !logins->rivals.is_pool_chosen;
    case FLAW_UNMARKED:
        return logins->rivals.has_aux_jobs;
    case FLAW_NONE:
        break;
    }
    return false;
}

struct flawed_pools pool_login_flawed(const struct pool_logins *logins,
                                      const struct pool_login *login)
{
    struct flawed_pools pools = {};
    for (size_t i = 0; i < logins->pools->count; i++) {
        const struct pool_flaw *flaw = &login->flaws[i];
        if (flaw->kind == FLAW_NONE || (flaw->kind == FLAW_UNPAID && logins->rivals.is_pool_chosen))
            continue;
        if (!pool_login_minds(logins, login, flaw->kind))
            pools.bearable |= 1u << i;
        else if (!mono_is_due(flaw->retry_at, pool_logins_now(logins)))
            pools.closed |= 1u << i;
    }
    return pools;
}

uint32_t pool_login_forbidden(const struct pool_logins *logins, const struct pool_login *login)
{
    uint32_t mask = login->suspended | pool_login_flawed(logins, login).closed;
    if (login->profile.is_guest ? !pool_list_has_fixed_user(logins->pools)
                                : !pool_login_is_barred(logins, login))
        return mask;
    for (size_t i = 0; i < logins->pools->count; i++)
        mask |= logins->pools->items[i].url.is_own_pool ? 0 : 1u << i;
    return mask;
}

struct pool_needs pool_login_needs(const struct pool_logins *logins, const struct pool_login *login)
{
    struct pool_needs needs = {.refusing = login->refusing | pool_login_forbidden(logins, login),
                               .present =
                                   login->current != nullptr ? login->current->pool : CHOICE_NONE};
    if (logins->is_probing &&
        stratum_feed_view(pool_login_feed(login), pool_logins_now(logins)).miners == 0)
        return needs;
    needs.miners = login->profile.needs;
    needs.rolled = login->rolled;
    needs.refusing |= login->unsuitable;
    return needs;
}

struct stratum_demand pool_login_update_needs(struct pool_login *login, struct now now)
{
    struct stratum_demand demand = stratum_feed_demand(pool_login_feed(login), now);
    if (demand.miners > 0)
        login->profile.needs = demand.needs;
    return demand;
}

void pool_logins_store_room(struct pool_logins *logins, size_t room)
{
    if (room == logins->stored_room)
        return;
    logins->stored_room = (uint8_t)room;
    record_put(logins->options->store, RECORD_UPSTREAM_ROOM, RECORD_NO_KEY,
               (struct bytes_view){&logins->stored_room, 1});
}

void pool_login_refuse(struct pool_login *login, size_t pool, struct now now)
{
    login->refusing |= 1u << pool;
    login->refusing_until = mono_after(now.mono, REFUSED_MS);
}

void pool_login_delay(struct pool_login *login, size_t pool, struct mono_time until)
{
    login->wait_pool = pool;
    login->wait_until = until;
}

// Connections open their files on other threads, so those under way count in full.
enum spare_files pool_logins_find_files(struct pool_logins *logins, const struct pool_login *login)
{
    const struct net_loop *loop = logins->options->loop;
    struct now now = pool_logins_now(logins);
    bool is_guest = login->profile.is_guest;
    struct files_search *last = &logins->files[is_guest];
    if (!mono_is_due(last->retry_at, now))
        return last->result;
    if (net_has_spare_files(loop, (logins->connecting + 1) * CLIENT_STREAM_FILES_MAX, is_guest))
        return FILES_SPARE;
    bool may_suffice = net_has_spare_files(loop, CLIENT_STREAM_FILES_MAX, is_guest);
    *last = (struct files_search){may_suffice ? FILES_PROMISED : FILES_LACKING,
                                  mono_after(now.mono, FILES_RETRY_MS)};
    return last->result;
}

size_t pool_logins_find_owner(const struct pool_logins *logins)
{
    size_t number = 0;
    while (number < logins->count && (logins->items[number]->profile.is_guest ||
                                      pool_login_is_barred(logins, logins->items[number])))
        number++;
    return number;
}
