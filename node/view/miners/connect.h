// The settings that an owner enters in a miner. Checks addresses as a login does, and reports
// whether miners with them are connected or refused.
#ifndef SHOAL_NODE_VIEW_MINERS_CONNECT_H
#define SHOAL_NODE_VIEW_MINERS_CONNECT_H

#include "node/base/error.h"
#include "node/base/limits.h"
#include "node/base/addresses/ip.h"
#include "node/coin/address.h"
#include "node/view/view.h"
#include "stratum/stratum.h"

#define VIEW_REFUSALS_MAX     3
#define VIEW_CERTIFICATE_SIZE 16384

struct connect_question {
    const char *address, *aux_address, *worker; // as typed; nullptr: not given
    struct ip client;                           // the requester's address
    bool is_private;      // the requester may see others' miners, and refused user names
    bool may_see_address; // the requester may see the node's public IP address
};

struct view_refusal {
    struct stratum_refused_device device;
    struct ip ip;
    bool is_private;  // as in the question
    bool has_address; // its user name begins with the address of the question
    bool is_solved;   // the miner has connected since
};

// Texts are empty where they do not apply.
struct view_connect {
    char address[ADDRESS_SIZE_MAX];
    struct error address_problem;
    char aux_address[ADDRESS_SIZE_MAX];
    struct error aux_problem;
    const struct chain_params *chain;
    const char *algorithm, *coin_name, *address_beginnings;
    const char *aux_name, *aux_beginnings, *aux_key;
    char own_ip[IP_TEXT_SIZE];
    bool has_segwit, has_cashaddr;
    bool has_aux, has_aux_daemon, is_aux_refused, is_local_only, is_self_signed, is_visitor;
    char certificate[VIEW_CERTIFICATE_SIZE]; // the self-signed one, if miners get it
    uint64_t connections, shares, known_workers;
    // The newest connection of the address that has another worker name.
    bool has_other;
    char other_worker[LIMIT_WORKER_NAME + 1];
    struct wall_time other_since;
    size_t refusals_count;
    struct view_refusal refusals[VIEW_REFUSALS_MAX];
    // Private
    const struct connect_question *question;
    struct now now;
    struct script payout;
    struct stratum_walk walk;
};

bool view_connect_step(struct view_connect *page, const struct view *view,
                       const struct connect_question *question);

// The index in stratum-listen of the listener that is advertised to miners; one that other machines
// can reach is preferred. The length of that list if none has a TCP port.
size_t view_miners_listener(const struct view *view);

#define VIEW_URL_SIZE 288

// Where other devices most likely reach the node. Empty if that is unknown. Not for visitors: a
// node behind a proxy may keep its address from them.
struct view_own_addresses {
    char ip[IP_TEXT_SIZE]; // for miners
    char dashboard_url[VIEW_URL_SIZE];
};
struct view_own_addresses view_own_addresses(const struct view *view);

#endif
