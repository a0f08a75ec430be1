// Connects rendezvous in the mainline DHT to the other engines: reports this node's address and
// number of peers to it, and knocks at the endpoints that it finds.
#include "dht/network/state.h"

#define STANDING_MS     1000  // minimum time between two calls of update_standing
#define CONNECT_WAIT_MS 10000 // for a knock to be answered, and then for a connection
#define ANSWER_KEPT_MS  70000 // a node that has missed three knocks is gone

static void on_send(void *context, const struct endpoint *to, const uint8_t *data, size_t size)
{
    const struct network *network = context;
    network->events.send_datagram(network->events.context, to, data, size);
}

static void on_knock(void *context, const struct endpoint *to, struct now now)
{
    struct network *network = context;
    dht_knock(network->dht, to, now);
}

static void on_bootstrap_wanted(void *context, struct now now)
{
    const struct network *network = context;
    network->events.bootstrap_wanted(network->events.context, now);
}

void network_make_rendezvous(struct network *network)
{
    const struct membership *membership = network->config.membership;
    // is_crowded cannot be used here: it is also set for private pools on a real chain, which use
    // the public DHT.
    bool is_test = membership->puzzle_bits == IDENTITY_PUZZLE_BITS_TEST;
    const struct mainline_config config = {.membership = membership,
                                           .scope = is_test ? MAINLINE_TEST : MAINLINE_PUBLIC,
                                           .events = {.context = network,
                                                      .send = on_send,
                                                      .knock = on_knock,
                                                      .bootstrap_wanted = on_bootstrap_wanted}};
    if (network->config.has_rendezvous)
        network->mainline = mainline_new(&network->env, &config);
}

void network_knock_returned(void *context, const struct endpoint *knocked)
{
    const struct network *network = context;
    if (network->mainline != nullptr)
        mainline_knock_returned(network->mainline, knocked);
}

// An inbound peer proves nothing: one host can open many connections, and state any address.
static bool is_found(const struct stream *stream, struct now)
{
    return stream->kind == STREAM_OUTBOUND && stream->phase == STREAM_OPEN && stream->has_address;
}

static size_t count_found(const struct network *network)
{
    struct stream *found[STREAMS_MAX];
    return network_witnesses(network, is_found, network->now, found);
}

bool network_is_searching(const struct network *network)
{
    return count_found(network) < VOTERS_MIN;
}

static void update_standing(struct network *network, struct now now)
{
    // The mainline DHT stores the IPv4 address from which an announcement comes.
    const struct own_address *own = &network->addresses[0];
    size_t found = count_found(network);
    struct mainline_standing standing = {.is_searching = found < VOTERS_MIN,
                                         .ties = (found < VOTERS_MIN ? found : VOTERS_MIN) +
                                                 network_has_peer(network),
                                         .is_reachable = own->is_confirmed || own->is_fixed,
                                         .population = dht_population(network->dht),
                                         .own = own->current};
    if (standing.own.port == 0)
        standing.own.port = network->config.port;
    // If the mapping does not work, a punch or a port forwarded by hand needs the listening port.
    if (standing.is_searching && own->mapped.port != 0 &&
        own->mapped.port != network->config.port) {
        standing.own.port = own->mapped.port;
        standing.spare_port = network->config.port;
    }
    if (network_has_peer(network))
        network->answered_at = (struct mono_time){};
    mainline_set_standing(network->mainline, &standing, now);
    network->standing_at = mono_after(now.mono, STANDING_MS);
}

// The standing has no deadline of its own: the DHT's upkeep causes a tick every few seconds.
void network_rendezvous_tick(struct network *network, struct now now)
{
    if (network->mainline == nullptr)
        return;
    if (mono_is_due(mono_min(network->standing_at, network_rendezvous_deadline(network)), now))
        update_standing(network, now);
    if (mono_is_due(network_rendezvous_deadline(network), now))
        mainline_tick(network->mainline, now);
}

struct mono_time network_rendezvous_deadline(const struct network *network)
{
    return network->mainline == nullptr ? MONO_NEVER : mainline_next_deadline(network->mainline);
}

static bool is_answered(const struct network *network, struct now now)
{
    return network->answered_at.ms != 0 &&
           !mono_is_due(mono_after(network->answered_at, ANSWER_KEPT_MS), now);
}

void network_rendezvous_answered(struct network *network, struct now now)
{
    if (!is_answered(network, now))
        network->answered_since = now.mono;
    network->answered_at = now.mono;
}

// Any DHT node can invent addresses, so only an answer to a knock shows that a node exists.
static enum rendezvous_state state_of(const struct network *network,
                                      const struct mainline_stats *stats)
{
    if (network_has_peer(network))
        return RENDEZVOUS_CONNECTED;
    if (stats->rounds == 0)
        return RENDEZVOUS_LOOKING;
    if (stats->nodes_answered == 0)
        return RENDEZVOUS_NO_DHT;
    if (is_answered(network, network->now))
        return network->answered_at.ms - network->answered_since.ms >= CONNECT_WAIT_MS
                   ? RENDEZVOUS_NONE_REACHABLE
                   : RENDEZVOUS_LOOKING;
    bool awaits_answers =
        stats->rounds == 1 && stats->addresses_found > 0 &&
        !mono_is_due(mono_after(stats->found_since, CONNECT_WAIT_MS), network->now);
    return awaits_answers ? RENDEZVOUS_LOOKING : RENDEZVOUS_NONE_FOUND;
}

void network_rendezvous(const struct network *network, struct rendezvous_view *view)
{
    *view = (struct rendezvous_view){.state = RENDEZVOUS_OFF};
    if (network->mainline == nullptr)
        return;
    mainline_stats(network->mainline, &view->stats);
    view->state = state_of(network, &view->stats);
    view->is_searching = network_is_searching(network);
}
