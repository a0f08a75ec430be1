// The document "connect": the data for the settings of a miner. It checks addresses as a login
// does, and reports whether miners with them are connected or refused.
#include "node/api/documents/parts.h"
#include "node/view/miners/connect.h"

static const struct column refusal_columns[] = {
    COLUMN("at", view_refusal, device.time, TIME, "When it was refused."),
    COLUMN("peer", view_refusal, device.address, TEXT,
           "IP address and port; null for requests without a role.",
           .null = UNLESS(view_refusal, is_private)),
    COLUMN("user", view_refusal, device.user, TEXT,
           "User name of the miner; empty if it sent none, and for visitors."),
    COLUMN("has_address", view_refusal, has_address, BOOL,
           "True if the user name begins with `address`."),
    COLUMN("device", view_refusal, device.kind, TEXT,
           "Kind of device, recognised by its user agent."),
    COLUMN("is_presumed", view_refusal, device.is_presumed, BOOL,
           "True if only a presumed limit of its coinbase keeps it out."),
    COLUMN("is_diverted", view_refusal, device.is_diverted, BOOL,
           "True if it mines for a fall-back pool instead."),
    COLUMN("is_solo", view_refusal, device.is_solo, BOOL, "True if it mines solo instead."),
    COLUMN("reason", view_refusal, device.reason, TEXT, "Message that the miner received."),
};
static const struct schema refusal_schema = SCHEMA(view_refusal, refusal_columns);

static void put_refusals(struct sink *sink, const void *parent)
{
    const struct view_connect *page = parent;
    for (size_t i = 0; i < page->refusals_count; i++) {
        if (!page->refusals[i].is_solved)
            SINK_PUT(sink, &page->refusals[i]);
    }
}

static const struct column connect_columns[] = {
    COLUMN("algorithm", view_connect, algorithm, TEXT, "Proof of work: sha256d or scrypt."),
    COLUMN("coin_name", view_connect, coin_name, TEXT, "Coin of the payout address."),
    COLUMN("address_beginnings", view_connect, address_beginnings, TEXT,
           "First characters of its addresses, in words."),
    COLUMN("has_segwit", view_connect, has_segwit, BOOL,
           "False if the coin pays no segwit addresses. Payouts are then shorter, so more of them "
           "fit into a device."),
    COLUMN("has_cashaddr", view_connect, has_cashaddr, BOOL,
           "True if the addresses are CashAddr, which devices do not recognise in a coinbase."),
    COLUMN("address", view_connect, address, TEXT,
           "The given address in its usual form; null: none, or not valid.", .null = IF_ZERO),
    COLUMN("address_problem", view_connect, address_problem.text, TEXT,
           "Why the given address cannot be paid; null: none, or valid.", .null = IF_ZERO),
    COLUMN("aux_name", view_connect, aux_name, TEXT,
           "Coin of the auxiliary chain. Absent in a pool without one, like the next six fields.",
           .omit = UNLESS(view_connect, has_aux)),
    COLUMN("aux_beginnings", view_connect, aux_beginnings, TEXT,
           "First characters of its addresses, in words.", .omit = UNLESS(view_connect, has_aux)),
    COLUMN("aux_key", view_connect, aux_key, TEXT,
           "Option of miners for that address, such as doge.",
           .omit = UNLESS(view_connect, has_aux)),
    COLUMN("aux_address", view_connect, aux_address, TEXT, "As `address`, for the auxiliary chain.",
           .omit = UNLESS(view_connect, has_aux), .null = IF_ZERO),
    COLUMN("aux_problem", view_connect, aux_problem.text, TEXT,
           "As `address_problem`, for the auxiliary chain.", .omit = UNLESS(view_connect, has_aux),
           .null = IF_ZERO),
    COLUMN("has_aux_daemon", view_connect, has_aux_daemon, BOOL,
           "True if the node has a daemon of that chain or may borrow its templates. Otherwise it "
           "finds none of its blocks.",
           .omit = UNLESS(view_connect, has_aux)),
    COLUMN("is_aux_refused", view_connect, is_aux_refused, BOOL,
           "True while miners with an address there are disconnected: that daemon has no work.",
           .omit = UNLESS(view_connect, has_aux)),
    COLUMN("own_ip", view_connect, own_ip, TEXT,
           "Likely IP address of the node for miners; null: unknown, or a public address in a "
           "request without a role.",
           .null = IF_ZERO),
    COLUMN("is_local_only", view_connect, is_local_only, BOOL,
           "True if only miners on the node's machine can connect."),
    COLUMN("is_visitor", view_connect, is_visitor, BOOL,
           "True for a request without a role. The form then suggests the port for customers."),
    COLUMN("certificate", view_connect, certificate, TEXT,
           "Self-signed certificate for miners with TLS, as PEM; null: they get that of "
           "`http-tls-cert`. Empty if the node hides its IP address from the caller.",
           .null = UNLESS(view_connect, is_self_signed)),
    COLUMN("connections", view_connect, connections, COUNT,
           "Connected miners with this address and worker name."),
    COLUMN("shares", view_connect, shares, COUNT, "Accepted shares of these connections."),
    COLUMN("other_worker", view_connect, other_worker, TEXT,
           "Name of this address's newest connection under another name; null: none.",
           .null = UNLESS(view_connect, has_other)),
    COLUMN("known_workers", view_connect, known_workers, COUNT,
           "Workers of all addresses that the node remembers, connected or not."),
    LIST("refused", put_refusals, refusal_schema,
         "Up to 3 miners that were refused in the last 15 minutes and have not connected since. "
         "Without a role: only those with this address, or from the client's IP address or home "
         "network."),
};
static const struct schema connect_schema =
    SCHEMA(view_connect, connect_columns, .name = "Connect");

static const char *given_text(const struct document_call *call, const char *name)
{
    const struct api_value *value = document_value(call, name);
    return value->is_given ? value->text : nullptr;
}

static void put_connect(const struct document_sources *sources, struct document_call *call,
                        struct sink *sink)
{
    struct view_connect *page = document_state(call, sizeof(*page), nullptr);
    const struct connect_question question = {.address = given_text(call, "address"),
                                              .aux_address = given_text(call, "aux_address"),
                                              .worker = given_text(call, "worker"),
                                              .client = call->client,
                                              .is_private = document_is_private(call),
                                              .may_see_address =
                                                  document_may_see_address(sources, call)};
    if (document_stepped(call, view_connect_step(page, sources->view, &question)))
        SINK_PUT(sink, page);
}

static const struct api_parameter parameters[] = {
    {"address", API_NAME, .min = 1, .max = 255, .has_no_default = true,
     .meaning = "Payout address to check, as typed or pasted."},
    {"aux_address", API_NAME, .min = 1, .max = 255, .has_no_default = true,
     .meaning = "Address on the auxiliary chain to check."},
    {"worker", API_NAME, .min = 1, .max = 63, .has_no_default = true,
     .meaning = "Count only connections of the worker with this name."},
};

const struct document connect_document = {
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
