// The document "connect": the data for the settings of a miner. It checks addresses as a login
// does, and reports whether miners with them are connected or refused.
#include <string.h>
#include <strings.h>
#include "node/api/documents/report_parts.h"
#include "node/coin/address_typed.h"
#include "node/io/net/interfaces.h"
#include "node/mining/merged.h"
#include "node/mining/miners_tls.h"

#define REFUSALS_MAX     3
#define REFUSAL_SHOWN_MS 900000 // a refused miner tries again within ten minutes

struct recent_refusal {
    struct stratum_refused_device device;
    struct ip ip;
    bool is_private, has_address, is_solved;
};

struct connect_page {
    char address[ADDRESS_SIZE_MAX];
    struct error address_problem;
    char aux_address[ADDRESS_SIZE_MAX];
    struct error aux_problem;
    const char *algorithm, *coin_name, *address_beginnings;
    const char *aux_name, *aux_beginnings, *aux_key;
    char own_ip[IP_TEXT_SIZE];
    bool has_aux, has_aux_daemon, is_aux_refused, is_local_only;
    char certificate[MINERS_TLS_PEM_SIZE];
    uint64_t connections, shares;
    size_t refusals_count;
    struct recent_refusal refusals[REFUSALS_MAX];
    // Not in the document
    const struct report_call *call;
    struct now now;
    struct script payout;
};

static const struct column refusal_columns[] = {
    COLUMN("at", recent_refusal, device.time, TIME, "When it was refused."),
    COLUMN("peer", recent_refusal, device.address, TEXT,
           "IP address and port; null for requests without a role.",
           .null = UNLESS(recent_refusal, is_private)),
    COLUMN("user", recent_refusal, device.user, TEXT,
           "User name of the miner; empty if it sent none."),
    COLUMN("has_address", recent_refusal, has_address, BOOL,
           "True if the user name begins with `address`."),
    COLUMN("device", recent_refusal, device.kind, TEXT,
           "Kind of device, recognised by its user agent."),
    COLUMN("reason", recent_refusal, device.reason, TEXT, "Message that the miner received."),
};
static const struct schema refusal_schema = SCHEMA(recent_refusal, refusal_columns);

static void put_refusals(struct sink *sink, const void *parent)
{
    const struct connect_page *page = parent;
    for (size_t i = 0; i < page->refusals_count; i++) {
        if (!page->refusals[i].is_solved)
            SINK_PUT(sink, &page->refusals[i]);
    }
}

static const struct column connect_columns[] = {
    COLUMN("algorithm", connect_page, algorithm, TEXT, "Proof of work: sha256d or scrypt."),
    COLUMN("coin_name", connect_page, coin_name, TEXT, "Coin of the payout address."),
    COLUMN("address_beginnings", connect_page, address_beginnings, TEXT,
           "First characters of its addresses, in words."),
    COLUMN("address", connect_page, address, TEXT,
           "The given address in its usual form; null: none, or not valid.", .null = IF_ZERO),
    COLUMN("address_problem", connect_page, address_problem.text, TEXT,
           "Why the given address cannot be paid; null: none, or valid.", .null = IF_ZERO),
    COLUMN("aux_name", connect_page, aux_name, TEXT,
           "Coin of the auxiliary chain. Absent in a pool without one, like the next six members.",
           .omit = UNLESS(connect_page, has_aux)),
    COLUMN("aux_beginnings", connect_page, aux_beginnings, TEXT,
           "First characters of its addresses, in words.", .omit = UNLESS(connect_page, has_aux)),
    COLUMN("aux_key", connect_page, aux_key, TEXT,
           "Option of miners for that address, such as doge.",
           .omit = UNLESS(connect_page, has_aux)),
    COLUMN("aux_address", connect_page, aux_address, TEXT, "As `address`, for the auxiliary chain.",
           .omit = UNLESS(connect_page, has_aux), .null = IF_ZERO),
    COLUMN("aux_problem", connect_page, aux_problem.text, TEXT,
           "As `address_problem`, for the auxiliary chain.", .omit = UNLESS(connect_page, has_aux),
           .null = IF_ZERO),
    COLUMN(
        "has_aux_daemon", connect_page, has_aux_daemon, BOOL,
        "True if the node has a daemon of that chain, without which it finds none of its blocks.",
        .omit = UNLESS(connect_page, has_aux)),
    COLUMN("is_aux_refused", connect_page, is_aux_refused, BOOL,
           "True while miners with an address there are disconnected: that daemon has no work.",
           .omit = UNLESS(connect_page, has_aux)),
    COLUMN("own_ip", connect_page, own_ip, TEXT,
           "Likely IP address of the node for miners; null: unknown, or a public address in a "
           "request without a role.",
           .null = IF_ZERO),
    COLUMN("is_local_only", connect_page, is_local_only, BOOL,
           "True if only miners on the node's machine can connect."),
    COLUMN("certificate", connect_page, certificate, TEXT,
           "Self-signed certificate for miners with TLS, as PEM; null: they get that of "
           "`http-tls-cert`.",
           .null = IF_ZERO),
    COLUMN("connections", connect_page, connections, COUNT,
           "Connected miners with this address and worker name."),
    COLUMN("shares", connect_page, shares, COUNT, "Accepted shares of these connections."),
    LIST("refused", put_refusals, refusal_schema,
         "Up to 3 miners that were refused in the last 15 minutes and have not connected since. "
         "Without a role: only those with this address, or from the client's IP address or home "
         "network."),
};
static const struct schema connect_schema =
    SCHEMA(connect_page, connect_columns, .name = "Connect");

static const char *coin_name(const struct chain_params *params)
{
    return params->title != NULL ? params->title : params->name;
}

// False without a valid address. The text is never repeated: it may be a private key.
static bool read_address(const struct chain_params *params, const struct api_value *given,
                         struct script *script, struct error *why)
{
    struct address_typed typed;
    if (!given->is_given)
        return false;
    address_typed_read(given->text, strlen(given->text), &typed);
    if (address_decode(params, typed.text, typed.size, script) == ADDRESS_OK)
        return true;
    address_typed_explain(params, given->text, why);
    return false;
}

static void check_addresses(const struct pool *pool, struct connect_page *page)
{
    struct script aux;
    page->coin_name = coin_name(pool->chain);
    page->address_beginnings = pool->chain->address_beginnings;
    if (read_address(pool->chain, report_value(page->call, "address"), &page->payout,
                     &page->address_problem))
        address_encode(pool->chain, &page->payout, page->address);
    if (pool->aux_chain == NULL)
        return;
    const struct chain_params *params = &pool->aux_chain->params;
    page->has_aux = true;
    page->aux_name = coin_name(params);
    page->aux_beginnings = params->address_beginnings;
    page->aux_key = pool->aux_chain->password_key;
    if (read_address(params, report_value(page->call, "aux_address"), &aux, &page->aux_problem) &&
        address_typed_check_aux(params, &page->payout, &aux, &page->aux_problem))
        address_encode(params, &aux, page->aux_address);
}

// The IP address of "IP:PORT"; family IP_NONE for a Unix socket.
static struct ip ip_of(const char *address)
{
    struct ip ip;
    const char *colon = strrchr(address, ':');
    return colon != NULL && ip_parse_host(address, (size_t)(colon - address), &ip)
               ? ip
               : (struct ip){.family = IP_NONE};
}

static void find_own_ip(const struct report_sources *sources, struct connect_page *page)
{
    const struct config_list *addresses = &sources->config->stratum_listen;
    struct ip ip = {.family = IP_NONE};
    for (size_t i = 0; i < addresses->count && (ip.family == IP_NONE || ip_is_loopback(&ip)); i++) {
        struct ip bound = ip_of(addresses->items[i]);
        ip = bound.family != IP_NONE ? bound : ip;
    }
    page->is_local_only = ip_is_loopback(&ip) && sources->config->stratum_listen_proxied.count == 0;
    if (ip_equal(&ip, &(struct ip){.family = ip.family})) // all addresses
        ip = net_interfaces_own_ip(sources->loop);
    // A node behind a proxy may keep its public address from visitors.
    if (report_is_private(page->call) || ip_is_home(&ip))
        ip_to_text(&ip, page->own_ip);
}

// A miner with a wrong user name can be told from those of strangers only by its network.
static bool is_of_client(const struct ip *miner, const struct ip *client)
{
    return ip_is_same_host(miner, client) || (ip_is_home(miner) && ip_is_home(client));
}

static void add_refusal(void *context, const struct stratum_refused_device *device)
{
    struct connect_page *page = context;
    size_t size = strlen(page->address);
    struct recent_refusal row = {
        .device = *device,
        .ip = ip_of(device->address),
        .is_private = report_is_private(page->call),
        .has_address = size > 0 && strncasecmp(device->user, page->address, size) == 0,
    };
    if (page->now.wall.ms - device->time.ms > REFUSAL_SHOWN_MS ||
        !(row.is_private || row.has_address || is_of_client(&row.ip, &page->call->client)))
        return;
    // Keeps the newest ones, and prefers those with the address.
    size_t place = page->refusals_count;
    if (place < REFUSALS_MAX)
        page->refusals_count++;
    else if (!row.has_address || page->refusals[--place].has_address)
        return;
    page->refusals[place] = row;
}

static void add_session(void *context, const struct stratum_session_view *session)
{
    struct connect_page *page = context;
    const struct api_value *worker = report_value(page->call, "worker");
    if (!session->is_authorized)
        return;
    for (size_t i = 0; i < page->refusals_count; i++) {
        struct recent_refusal *refusal = &page->refusals[i];
        if (session->connected_at.ms < refusal->device.time.ms ||
            strcmp(session->user_agent, refusal->device.user_agent) != 0)
            continue;
        struct ip ip = ip_of(session->address);
        refusal->is_solved |= ip_equal(&ip, &refusal->ip);
    }
    if (page->address[0] == '\0' || !script_equal(session->payout, &page->payout) ||
        (worker->is_given && strcmp(worker->text, session->worker) != 0))
        return;
    page->connections++;
    page->shares += session->shares[STRATUM_ACCEPTED];
}

static void put_connect(const struct report_sources *sources, struct report_call *call,
                        struct sink *sink)
{
    const struct node_miners *miners = sources->miners;
    struct connect_page page = {.algorithm = pow_algorithm(sources->pool->chain->pow)->name,
                                .call = call,
                                .now = net_loop_now(sources->loop)};
    if (miners->certificate == NULL && miners->tls != NULL)
        miners_tls_certificate(miners->tls, page.certificate);
    page.has_aux_daemon = sources->aux_daemons->backend != NULL;
    page.is_aux_refused = !merged_has_work(sources->merged) && merged_is_required(sources->merged);
    check_addresses(sources->pool, &page);
    find_own_ip(sources, &page);
    stratum_each_refused(sources->stratum, add_refusal, &page);
    if (page.address[0] != '\0' || page.refusals_count > 0)
        stratum_each_session(sources->stratum, page.now, add_session, &page);
    SINK_PUT(sink, &page);
}

static const struct api_parameter parameters[] = {
    {"address", API_NAME, .min = 1, .max = 255, .has_no_default = true,
     .meaning = "Payout address to check, as typed or pasted."},
    {"aux_address", API_NAME, .min = 1, .max = 255, .has_no_default = true,
     .meaning = "Address on the auxiliary chain to check."},
    {"worker", API_NAME, .min = 1, .max = 63, .has_no_default = true,
     .meaning = "Count only connections of the worker with this name."},
};

const struct report_document report_connect_document = {
    .route = {.name = "connect",
              .path = "connect",
              API_PARAMETERS(parameters),
              .summary = "Check the addresses for a miner, and whether it is connected or refused.",
              .doc = "An invalid address is answered with 200 and the reason. Host, port and key "
                     "for miners are in `stratum` of the document `status`.",
              .schema = &connect_schema},
    .life_ms = 0, // the answer depends on the client's IP address
    .has_private_part = true,
    .put = put_connect,
};
