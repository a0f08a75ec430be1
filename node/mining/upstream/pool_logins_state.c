#include "node/mining/upstream/pool_logins_state.h"
#include "sharechain/store/record.h"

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

uint32_t pool_login_forbidden(const struct pool_logins *logins, const struct pool_login *login)
{
    uint32_t mask = login->suspended;
    if (!login->profile.is_guest || credentials_pay_miner(&logins->pools->patterns))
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

size_t pool_logins_find_owner(const struct pool_logins *logins)
{
    size_t number = 0;
    while (number < logins->count && logins->items[number]->profile.is_guest)
        number++;
    return number;
}
