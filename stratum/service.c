#include "stratum/service.h"

#include "node/base/telemetry/log.h"
#include "stratum/engine.h"

void service_init(struct service *service)
{
    *service = (struct service){.state = SERVICE_PAUSED, .reason = "starting: no work yet"};
}

static void change(struct service *service, enum service_state state, const char *reason)
{
    if (service->state == SERVICE_STOPPED)
        return;
    service->state = state;
    service->reason = reason;
}

void service_resume(struct service *service, struct mono_time now)
{
    if (!service_admits_miners(service))
        service->admitting_since = now;
    if (service->state != SERVICE_SERVING)
        service->serving_since = now;
    change(service, SERVICE_SERVING, nullptr);
}

void service_hold(struct service *service, const char *reason, struct mono_time now)
{
    if (!service_admits_miners(service))
        service->admitting_since = now;
    change(service, SERVICE_HOLDING, reason);
}

bool service_admits_miners(const struct service *service)
{
    return service->state == SERVICE_SERVING || service->state == SERVICE_HOLDING;
}

bool service_lacks_work(const struct stratum *stratum)
{
    if (stratum->service.state == SERVICE_SERVING || stratum->feeds_working > 0)
        return false;
    return stratum->service.state != SERVICE_HOLDING || engine_miners(stratum) > 0;
}

// Drained sessions get client.reconnect first, unless their firmware is faster without it.
size_t service_close_some(struct stratum *stratum, struct channel *const *channels, size_t count)
{
    const struct closing *closing = &stratum->service.closing;
    size_t visited = 0;
    for (size_t closed = 0; closed < STRATUM_CLOSES_PER_TURN && visited < count;) {
        struct session *session = channels[visited++]->session;
        if (session->state != SESSION_OPEN || session->id >= closing->id_end)
            continue;
        closed += session->channels_count > 0 ? session->channels_count : 1;
        if (closing->reason == STRATUM_CLOSE_DRAINED && session->is_subscribed &&
            !session->kind->stalls_at_reconnect)
            session->dialect->reconnect(session);
        session_end(session, closing->reason);
    }
    return visited;
}

static void close_all(struct stratum *stratum, enum stratum_close reason)
{
    struct service *service = &stratum->service;
    // A drained node pauses again at each new link or template. The miners that a drain has not
    // reached yet must still get client.reconnect.
    if (stratum->walks[WALK_CLOSE].state != WALK_IDLE &&
        service->closing.reason == STRATUM_CLOSE_DRAINED)
        reason = STRATUM_CLOSE_DRAINED;
    service->closing =
        (struct closing){.id_end = stratum->next_serial << SESSION_SLOT_BITS, .reason = reason};
    walk_begin(stratum, WALK_CLOSE);
}

void stratum_pause(struct stratum *stratum, const char *reason, struct now now)
{
    engine_enter(stratum, now);
    if (service_admits_miners(&stratum->service))
        log_event(stratum->env->log, LOG_WARN, "stratum",
                  "no work: disconnecting all miners, so that they fail over",
                  LOG_TEXT("why", reason), LOG_U64("sessions", stratum->slots_used));
    change(&stratum->service, SERVICE_PAUSED, reason);
    close_all(stratum, STRATUM_CLOSE_PAUSED);
    engine_leave(stratum);
}

void stratum_send_away(struct stratum *stratum, const char *reason, struct now now)
{
    engine_enter(stratum, now);
    log_event(stratum->env->log, LOG_INFO, "stratum", "disconnecting all miners",
              LOG_TEXT("why", reason), LOG_U64("sessions", stratum->slots_used));
    change(&stratum->service, SERVICE_PAUSED, reason);
    close_all(stratum, STRATUM_CLOSE_DRAINED);
    engine_leave(stratum);
}

void stratum_drain(struct stratum *stratum, struct now now)
{
    engine_enter(stratum, now);
    change(&stratum->service, SERVICE_STOPPED, "stopping");
    close_all(stratum, STRATUM_CLOSE_DRAINED);
    engine_leave(stratum);
}
