// The document "invitation": the value with which another node joins this pool.
#include <stdio.h>
#include "node/api/documents/parts.h"
#include "node/config/values/invitation.h"
#include "node/view/node/network.h"

#define NO_WAY_IN                                                                                  \
    "another node could not find this pool: this node is not reachable, or does not know its "     \
    "address yet, and rendezvous is off. Either make it reachable (follow the advice on the "      \
    "Peers page, and set peer-public or give its address for the invitation), or "                 \
    "set rendezvous = 1 and restart it"

#define BEHIND_PROXY                                                                               \
    "behind its proxy, this node accepts no connections: pass on the invitation of another member"

struct invitation_page {
    char text[INVITATION_TEXT_SIZE];
    const char *problem;
    char seed[INVITATION_SEED_SIZE]; // without the key
    bool is_seed_local, has_secret, has_rendezvous;
};

static const struct column invitation_columns[] = {
    COLUMN("invitation", invitation_page, text, TEXT,
           "Value of `pool` for the other node; null: see `problem`.", .null = IF_ZERO),
    COLUMN("problem", invitation_page, problem, TEXT,
           "Why there is no invitation, and what to do; null: there is one.", .null = IF_UNSET),
    COLUMN("seed", invitation_page, seed, TEXT,
           "HOST:PORT of this node in the invitation; null: it is not reachable.", .null = IF_ZERO),
    COLUMN("is_seed_local", invitation_page, is_seed_local, BOOL,
           "True if that address is valid only on this machine or in its local network."),
    COLUMN("has_secret", invitation_page, has_secret, BOOL,
           "True if the invitation contains the secret of the pool: it is a password."),
    COLUMN("has_rendezvous", invitation_page, has_rendezvous, BOOL,
           "True if the other node also searches in the mainline DHT."),
};
static const struct schema invitation_schema =
    SCHEMA(invitation_page, invitation_columns, .name = "Invitation");

static const struct api_parameter parameters[] = {
    {.name = "address",
     .kind = API_NAME,
     .min = 1,
     .max = 200,
     .has_no_default = true,
     .meaning = "HOST or HOST:PORT at which the other node reaches this one, instead of the "
                "address that this node knows."},
};

// Completes an address without a port. An IPv6 address may lack its brackets.
static void complete_address(const char *given, uint16_t port, char out[INVITATION_SEED_SIZE])
{
    struct ip ip;
    const char *colon = strrchr(given, ':');
    if (ip_parse(given, &ip))
        ip_port_to_text(&ip, port, out);
    else if (colon == nullptr || strchr(colon, ']') != nullptr)
        snprintf(out, INVITATION_SEED_SIZE, "%s:%u", given, (unsigned)port);
    else
        snprintf(out, INVITATION_SEED_SIZE, "%s", given);
}

// False if the address of the call is not valid.
static bool add_own_seed(const struct view_discovery *own, const struct document_call *call,
                         struct invitation *invitation, struct invitation_page *page)
{
    const struct api_value *given = document_value(call, "address");
    struct ip ip;
    if (own->listen_port == 0)
        return true;
    if (given->is_given)
        complete_address(given->text, own->listen_port, page->seed);
    else
        snprintf(page->seed, sizeof(page->seed), "%s", own->endpoint);
    if (page->seed[0] == '\0')
        return true;
    if (!invitation_add_seed(invitation, text_span_of(page->seed), own->identity->dht_key.bytes))
        return false;
    size_t host_size = (size_t)(strrchr(page->seed, ':') - page->seed);
    page->is_seed_local = ip_parse_host(page->seed, host_size, &ip) && !ip_is_public(&ip);
    return true;
}

static void add_pool(const struct document_sources *sources, struct invitation *invitation)
{
    struct buffer canonical = buffer_init_fixed(invitation->pool, sizeof(invitation->pool));
    pool_write_canonical(sources->pool, &canonical);
    invitation->pool_size = canonical.size;
    memcpy(invitation->secret, sources->config->secret, sizeof(invitation->secret));
}

static void put_invitation(const struct document_sources *sources, struct document_call *call,
                           struct sink *sink)
{
    struct view_discovery own = view_discovery(sources->view, true);
    struct invitation invitation = {.has_rendezvous = own.has_rendezvous};
    struct invitation_page page = {.problem = nullptr};
    if (!own.has_identity) {
        page.problem = "the node is still making its identity: try again in a minute";
    } else if (!add_own_seed(&own, call, &invitation, &page)) {
        document_fail(call, 400, "address",
                      "\"address\" must be a host name or IP address, with or without a port, such "
                      "as pool.example.org:8400");
        return;
    }
    if (own.has_identity)
        hash_to_hex(&own.identity->id.hash, invitation.maker);
    add_pool(sources, &invitation);
    page.has_secret = invitation.secret[0] != '\0';
    page.has_rendezvous = invitation.has_rendezvous;
    if (page.problem == nullptr && invitation.seeds_count == 0 && !invitation.has_rendezvous)
        page.problem = own.is_behind_proxy ? BEHIND_PROXY : NO_WAY_IN;
    bool fits = page.problem != nullptr || invitation_encode(&invitation, page.text);
    assert(fits); // an invitation with at most one seed always fits
    SINK_PUT(sink, &page);
    invitation_clear(&invitation);
    explicit_bzero(&page, sizeof(page));
}

const struct document invitation_document = {
    .route = {.name = "invitation",
              .path = "invitation",
              .role = API_ADMIN,
              API_PARAMETERS(parameters),
              .summary = "Invitation with which another node joins this pool.",
              .doc = "It contains the secret of a private pool.",
              .schema = &invitation_schema},
    .put = put_invitation,
};
