#include "node/view/miners/connect.h"
#include <assert.h>
#include <stdio.h>
#include <string.h>
#include "node/coin/address_typed.h"
#include "node/coin/chain_names.h"
#include "node/config/values/host_port.h"
#include "node/io/net/interfaces.h"
#include "node/mining/miners/tls.h"
#include "node/view/work/borrowing.h"
#include "node/view/miners/misfit.h"
#include "node/view/state.h"

static_assert(VIEW_CERTIFICATE_SIZE >= MINERS_TLS_PEM_SIZE, "the certificate must fit");

// False without a valid address. The error never quotes the input, which may be a private key.
static bool read_address(const struct chain_params *params, const char *given,
                         struct script *script, struct error *why)
{
    return given != nullptr && address_typed_decode_new(params, given, script, why);
}

static void check_addresses(const struct pool *pool, struct view_connect *page)
{
    struct script aux;
    page->chain = pool->chain;
    page->coin_name = chain_title(pool->chain);
    page->has_segwit = chain_has_segwit(pool->chain);
    page->has_cashaddr = pool->chain->cashaddr_prefix != nullptr;
    page->address_beginnings = pool->chain->address_beginnings;
    if (read_address(pool->chain, page->question->address, &page->payout, &page->address_problem))
        address_encode(pool->chain, &page->payout, page->address);
    if (pool->aux_chain == nullptr)
        return;
    const struct chain_params *params = &pool->aux_chain->params;
    page->has_aux = true;
    page->aux_name = chain_title(params);
    page->aux_beginnings = params->address_beginnings;
    page->aux_key = pool->aux_chain->password_key;
    if (read_address(params, page->question->aux_address, &aux, &page->aux_problem) &&
        address_typed_check_aux(params, &page->payout, &aux, &page->aux_problem))
        address_encode(params, &aux, page->aux_address);
}

// The IP address of "IP:PORT"; family IP_NONE for a Unix socket.
static struct ip ip_of(const char *address)
{
    struct ip ip;
    const char *colon = strrchr(address, ':');
    return colon != nullptr && ip_parse_host(address, (size_t)(colon - address), &ip)
               ? ip
               : (struct ip){.family = IP_NONE};
}

// A listener that is bound to the wildcard address is reached at the machine's own IP address.
static struct ip reached_at(const struct view *view, struct ip bound)
{
    bool is_any = ip_equal(&bound, &(struct ip){.family = bound.family});
    return is_any ? net_interfaces_own_ip(view->core->loop) : bound;
}

size_t view_miners_listener(const struct view *view)
{
    const struct config_list *addresses = &view->config->stratum_listen;
    size_t chosen = addresses->count;
    for (size_t i = 0; i < addresses->count; i++) {
        struct ip bound = ip_of(addresses->items[i]);
        if (bound.family != IP_NONE && !ip_is_loopback(&bound))
            return i;
        if (bound.family != IP_NONE && chosen == addresses->count)
            chosen = i;
    }
    return chosen;
}

static struct ip bound_for_miners(const struct view *view)
{
    const struct config_list *addresses = &view->config->stratum_listen;
    size_t i = view_miners_listener(view);
    return i < addresses->count ? ip_of(addresses->items[i]) : (struct ip){.family = IP_NONE};
}

static void find_own_ip(const struct view *view, struct view_connect *page)
{
    struct ip ip = bound_for_miners(view);
    page->is_local_only = ip_is_loopback(&ip) && view->config->stratum_listen_proxied.count == 0;
    ip = reached_at(view, ip);
    if (page->question->is_private || ip_is_home(&ip))
        ip_to_text(&ip, page->own_ip);
}

static void find_dashboard(const struct view *view, char url[VIEW_URL_SIZE])
{
    const struct config *config = view->config;
    char host[CONFIG_HOST_SIZE], endpoint[IP_PORT_TEXT_SIZE];
    uint16_t port;
    struct error wrong;
    if (!host_port_parse(text_span_of(config->http_listen), host, &port, &wrong))
        return;
    struct ip ip = reached_at(view, ip_of(config->http_listen));
    if (ip.family == IP_NONE)
        ip = (struct ip){IP_V4, {127, 0, 0, 1}};
    ip_port_to_text(&ip, port, endpoint);
    // A certificate is valid for a name, not for the address.
    if (config->http_tls_cert[0] != '\0' && config->http_host.count > 0)
        snprintf(url, VIEW_URL_SIZE, "https://%.255s:%u/", config->http_host.items[0], port);
    else
        snprintf(url, VIEW_URL_SIZE, "http%s://%s/", config->http_tls_cert[0] != '\0' ? "s" : "",
                 endpoint);
}

struct view_own_addresses view_own_addresses(const struct view *view)
{
    struct view_own_addresses own = {.ip = ""};
    struct ip ip = reached_at(view, bound_for_miners(view));
    ip_to_text(&ip, own.ip);
    find_dashboard(view, own.dashboard_url);
    return own;
}

// Returns true if a refused miner probably belongs to the requester. Its user name may be wrong, so
// only its IP address can show that.
static bool is_of_client(const struct ip *miner, const struct ip *client)
{
    return ip_is_same_host(miner, client) || (ip_is_home(miner) && ip_is_home(client));
}

static void add_refusal(void *context, const struct stratum_refused_device *device)
{
    struct view_connect *page = context;
    struct script payout;
    struct error ignored;
    struct view_refusal row = {
        .device = *device,
        .ip = ip_of(device->address),
        .is_private = page->question->is_private,
        .has_address = page->address[0] != '\0' &&
                       address_typed_decode(page->chain, device->user, &payout, &ignored) &&
                       script_equal(&payout, &page->payout),
    };
    if (page->now.mono.ms - device->refused_at.ms > VIEW_REFUSAL_LASTS_MS ||
        !(row.is_private || row.has_address || is_of_client(&row.ip, &page->question->client)))
        return;
    if (!row.is_private)
        row.device.user[0] = '\0';
    // Keeps the newest refusals, and prefers those of the requested payout address.
    size_t place = page->refusals_count;
    if (place < VIEW_REFUSALS_MAX)
        page->refusals_count++;
    else if (!row.has_address || page->refusals[--place].has_address)
        return;
    page->refusals[place] = row;
}

static void add_session(void *context, const struct stratum_session_line *session)
{
    struct view_connect *page = context;
    const char *worker = page->question->worker;
    if (session->payee == nullptr)
        return;
    for (size_t i = 0; i < page->refusals_count; i++) {
        struct view_refusal *refusal = &page->refusals[i];
        if (refusal->device.is_diverted || refusal->device.is_solo ||
            session->connected_at.ms < refusal->device.time.ms ||
            strcmp(session->user_agent, refusal->device.user_agent) != 0)
            continue;
        struct ip ip = ip_of(session->peer->text);
        refusal->is_solved |= ip_equal(&ip, &refusal->ip);
    }
    if (page->address[0] == '\0' || !script_equal(&session->payee->payout, &page->payout))
        return;
    if (worker == nullptr || strcmp(worker, session->worker) == 0) {
        page->connections++;
        page->shares += *session->accepted;
    } else if (session->connected_at.ms >= page->other_since.ms) {
        page->has_other = true;
        page->other_since = session->connected_at;
        snprintf(page->other_worker, sizeof(page->other_worker), "%s", session->worker);
    }
}

static void begin_page(const struct view *view, const struct connect_question *question,
                       struct view_connect *page)
{
    const struct node_miners *miners = &view->mining->miners;
    *page = (struct view_connect){.algorithm = pow_algorithm(view->pool->chain->pow)->name,
                                  .has_aux_daemon = view_mines_coin(view, COIN_AUX),
                                  .is_aux_refused = work_refuses_both_coins(&view->mining->work),
                                  .is_visitor = !question->is_private,
                                  .question = question,
                                  .now = view_now(view)};
    page->is_self_signed = miners->certificate == nullptr && miners->tls != nullptr;
    if (page->is_self_signed && question->may_see_address) // it names all addresses of the machine
        miners_tls_certificate(miners->tls, page->certificate);
    check_addresses(view->pool, page);
    find_own_ip(view, page);
    const struct worker_counts counts =
        miner_book_count_workers(view->books->miner_book, nullptr, page->now);
    for (size_t i = 0; i < WORKER_STATES_COUNT; i++)
        page->known_workers += counts.of[i];
    stratum_each_refused(miners->stratum, add_refusal, page);
}

bool view_connect_step(struct view_connect *page, const struct view *view,
                       const struct connect_question *question)
{
    if (page->chain == nullptr)
        begin_page(view, question, page);
    page->question = question;
    return (page->address[0] == '\0' && page->refusals_count == 0) ||
           stratum_next_lines(view->mining->miners.stratum, &page->walk, view_now(view),
                              add_session, page);
}
