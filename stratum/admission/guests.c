// Guests are the miners of other people, at the peer port of a public node or at the port for
// customers. They never displace the owner's miners:
//
//   limit                                     guests
//   sessions and channels, also before login  get half, and give way to the owner's miners
//   connections and shares per second         get half
//   pending hashes, held answers              add none once the queue is half full
//   parked sessions                           give way
//   the order of new jobs                     come last
//   bans, limits per address, refused miners  have tables of their own (struct entrance), because a
//                                             router can give them the address of the owner's
//                                             miners
//   log lines                                 have a budget of their own, and cause no warnings
//   handshakes of Stratum V2 and TLS          have queues of their own (node/mining/miners); the
//                                             peer port speaks only Stratum V1
//
// A guest is IDLE until its first accepted share, and WORKING from then on. Idle guests give way
// first, the oldest first; then the one whose last share is the oldest.
#include "stratum/admission/admission.h"

// A guest that has been idle for so long also gives way to a new guest.
#define FIRST_SHARE_MS 120000

uint32_t guests_part(const struct stratum_peer *peer, uint32_t limit)
{
    return peer->is_guest ? limit / 2 : limit;
}

static struct guest_list *list_of(const struct session *session)
{
    struct guests *guests = &session->engine->guests;
    return session->is_working_guest ? &guests->working : &guests->idle;
}

void guests_add(struct session *session)
{
    if (!session->peer.is_guest)
        return;
    TAILQ_INSERT_TAIL(list_of(session), session, guest);
    session->engine->guests.count++;
}

void guests_remove(struct session *session)
{
    if (!session->peer.is_guest)
        return;
    TAILQ_REMOVE(list_of(session), session, guest);
    session->engine->guests.count--;
}

void guests_count_further(const struct session *session, bool is_added)
{
    if (session->peer.is_guest)
        session->engine->guests.count += (uint32_t)(is_added ? 1 : -1);
}

void guests_note_share(struct session *session)
{
    if (!session->peer.is_guest || session->state == SESSION_CLOSED)
        return;
    guests_remove(session);
    session->is_working_guest = true;
    guests_add(session);
}

static bool has_place(const struct stratum *stratum, const struct stratum_peer *peer)
{
    uint32_t most = stratum->config.sessions_max;
    return engine_miners(stratum) < most && stratum->guests.count < guests_part(peer, most);
}

// The guest that gives way to this miner; nullptr if none does.
static struct session *find_leaver(const struct stratum *stratum, const struct stratum_peer *peer)
{
    struct session *idle = TAILQ_FIRST(&stratum->guests.idle);
    if (!peer->is_guest)
        return idle != nullptr ? idle : TAILQ_FIRST(&stratum->guests.working);
    bool is_overdue = idle != nullptr &&
                      mono_is_due(mono_after(idle->channel.opened, FIRST_SHARE_MS), stratum->now);
    return is_overdue ? idle : nullptr;
}

// No one gives way to a guest's further channel, because the leaver could be its own connection.
bool guests_leave_room(const struct stratum *stratum, const struct stratum_peer *peer,
                       bool is_connection)
{
    return has_place(stratum, peer) ||
           ((is_connection || !peer->is_guest) && find_leaver(stratum, peer) != nullptr);
}

// More than one guest leaves only after the limit was lowered.
bool guests_give_way(struct stratum *stratum, const struct stratum_peer *peer)
{
    while (!has_place(stratum, peer)) {
        struct session *leaver = find_leaver(stratum, peer);
        if (leaver == nullptr)
            return false;
        session_close(leaver, STRATUM_CLOSE_GAVE_WAY);
    }
    return true;
}

enum log_level stratum_log_level(struct stratum *stratum, bool is_guest, enum log_level level)
{
    if (!is_guest || level == LOG_DEBUG)
        return level;
    bool is_allowed = log_budget_take(&stratum->guests.log_lines, stratum->env->log, "stratum",
                                      "guests", stratum->now);
    return is_allowed ? LOG_INFO : LOG_DEBUG;
}
