// The card of the ports. A browser changes only the port of an address: the interfaces on which the
// node listens stay as they are. A port is tested in the edit, so that the first start reports it
// together with all other wrong answers.
#include "node/api/settings/ports.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/settings/card.h"
#include "node/base/memory.h"
#include "node/mining/trial/ports.h"

#define SEARCHED_MAX 100 // ports after a taken one

static const struct {
    const char *member, *key, *user;
} ports[SETTINGS_PORTS_COUNT] = {
    [SETTINGS_PORT_STRATUM] = {"stratum_port", "stratum-listen", "miners"},
    [SETTINGS_PORT_PEER] = {"peer_port", "peer-listen", "other nodes"},
    [SETTINGS_PORT_HTTP] = {"http_port", "http-listen", "the dashboard"},
};

const char *settings_ports_member(enum settings_port which)
{
    return ports[which].member;
}

static void read_addresses(const struct config *config, enum settings_port which,
                           struct config_list *addresses)
{
    if (which != SETTINGS_PORT_HTTP) {
        *addresses = which == SETTINGS_PORT_PEER ? config->peer_listen : config->stratum_listen;
        return;
    }
    *addresses = (struct config_list){.count = config->http_listen[0] != '\0'};
    memcpy(addresses->items[0], config->http_listen, CONFIG_TEXT_SIZE);
}

static uint16_t first_port(const struct config_list *addresses)
{
    uint16_t port = 0;
    for (size_t i = 0; port == 0 && i < addresses->count; i++)
        port = trial_ports_of(addresses->items[i]);
    return port;
}

static void replace_port(struct config_list *addresses, uint16_t port)
{
    uint16_t old = first_port(addresses);
    for (size_t i = 0; old != 0 && i < addresses->count; i++) {
        if (trial_ports_of(addresses->items[i]) != old)
            continue;
        char *colon = strrchr(addresses->items[i], ':');
        memset(colon, 0, strlen(colon));
        snprintf(colon, sizeof(":65535"), ":%u", (unsigned)port);
    }
}

uint16_t settings_ports_get(const struct config *config, enum settings_port which)
{
    struct config_list addresses;
    read_addresses(config, which, &addresses);
    return first_port(&addresses);
}

void settings_ports_replace(struct config *config, enum settings_port which, uint16_t port)
{
    struct config_list addresses;
    read_addresses(config, which, &addresses);
    replace_port(&addresses, port);
    if (which == SETTINGS_PORT_HTTP)
        memcpy(config->http_listen, addresses.items[0], CONFIG_TEXT_SIZE);
    else
        *(which == SETTINGS_PORT_PEER ? &config->peer_listen : &config->stratum_listen) = addresses;
}

// If another key has this port, returns whom it serves, such as "miners"; else nullptr.
static const char *other_user(const struct config *config, enum settings_port which, uint16_t port)
{
    for (enum settings_port other = 0; other < SETTINGS_PORTS_COUNT; other++) {
        if (other != which && settings_ports_get(config, other) == port)
            return ports[other].user;
    }
    return nullptr;
}

// Browsers refuse the ports of other protocols: the "bad ports" of the Fetch Standard.
static bool is_blocked_by_browsers(uint16_t port)
{
    static const uint16_t blocked[] = {
        1,    7,    9,    11,   13,   15,   17,   19,   20,   21,   22,   23,   25,   37,
        42,   43,   53,   69,   77,   79,   87,   95,   101,  102,  103,  104,  109,  110,
        111,  113,  115,  117,  119,  123,  135,  137,  139,  143,  161,  179,  389,  427,
        465,  512,  513,  514,  515,  526,  530,  531,  532,  540,  548,  554,  556,  563,
        587,  601,  636,  989,  990,  993,  995,  1719, 1720, 1723, 2049, 3659, 4045, 4190,
        5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10080};
    for (size_t i = 0; i < sizeof(blocked) / sizeof(blocked[0]); i++) {
        if (blocked[i] == port)
            return true;
    }
    return false;
}

// Tests only the addresses with the key's first port: a running node still listens on the other
// ports.
static bool is_free(const struct config *config, enum settings_port which, uint16_t port,
                    struct error *error)
{
    struct config_list addresses;
    if (which == SETTINGS_PORT_HTTP && is_blocked_by_browsers(port))
        return error_set(error, "Browsers do not open pages at port %u", (unsigned)port);
    read_addresses(config, which, &addresses);
    replace_port(&addresses, port);
    return trial_ports_is_free(&addresses, port, which == SETTINGS_PORT_PEER, error);
}

uint16_t settings_ports_find_free(const struct config *config, enum settings_port which)
{
    struct error ignored;
    uint32_t first = settings_ports_get(config, which);
    for (uint32_t port = first; first != 0 && port <= first + SEARCHED_MAX && port <= UINT16_MAX;
         port++) {
        if (other_user(config, which, (uint16_t)port) == nullptr &&
            is_free(config, which, (uint16_t)port, &ignored))
            return (uint16_t)port;
    }
    return 0;
}

static bool read_port(struct settings_change *change, enum settings_port which,
                      struct config *wanted)
{
    char text[SETTINGS_TEXT_SIZE];
    const char *member = ports[which].member, *key = ports[which].key;
    if (!settings_member_plain(change, member, text))
        return true;
    if (!settings_check_lock(change, member, key))
        return false;
    if (settings_is_overridden(change, key))
        return true;
    const char *digits = text + (text[0] == ':');
    unsigned long port = strtoul(digits, nullptr, 10);
    if (digits[strspn(digits, "0123456789")] != '\0' || port == 0 || port > UINT16_MAX)
        return settings_fail(change, member, "Enter a port from 1 to 65535.");
    if (settings_ports_get(wanted, which) == 0)
        return settings_refuse(change, 409, member, "The node has no port for %s.",
                               ports[which].user);
    settings_ports_replace(wanted, which, (uint16_t)port);
    return true;
}

// True if this process already listens on the port. A running node has all its ports open; during
// the first start, only the HTTP port is open.
static bool is_own(const struct settings_change *change, enum settings_port which, uint16_t port)
{
    return (!change->is_first_start || which == SETTINGS_PORT_HTTP) &&
           settings_ports_get(&change->running, which) == port;
}

static bool check_port(struct settings_change *change, enum settings_port which,
                       const struct config *wanted)
{
    struct error error;
    uint16_t port = settings_ports_get(wanted, which);
    const char *other = other_user(wanted, which, port);
    if (port == 0 || is_own(change, which, port) ||
        (which == SETTINGS_PORT_PEER && settings_proxy_is_set(change)))
        return true;
    if (other != nullptr)
        error_set(&error, "Port %u is the port for %s", (unsigned)port, other);
    else if (is_free(wanted, which, port, &error))
        return true;
    uint16_t offer = settings_ports_find_free(wanted, which);
    if (offer != 0)
        error_append(&error, ". Port %u is free", (unsigned)offer);
    return settings_refuse(change, 400, ports[which].member, "%s.", error.text);
}

static bool set_port(struct settings_change *change, enum settings_port which,
                     const struct config *wanted)
{
    struct config_list addresses, before;
    read_addresses(wanted, which, &addresses);
    read_addresses(&change->before, which, &before);
    return memcmp(&addresses, &before, sizeof(before)) == 0 ||
           settings_set_list(change, ports[which].member, ports[which].key, &addresses);
}

static bool edit_ports(struct settings_change *change, struct config *wanted)
{
    bool is_read[SETTINGS_PORTS_COUNT], is_right = true;
    // The dashboard stays at the address at which the owner has opened the first start.
    if (change->is_first_start && !settings_is_overridden(change, "http-listen"))
        config_copy_key(wanted, &change->running, "http-listen");
    for (enum settings_port which = 0; which < SETTINGS_PORTS_COUNT; which++)
        is_read[which] = read_port(change, which, wanted);
    for (enum settings_port which = 0; which < SETTINGS_PORTS_COUNT; which++)
        is_right = is_read[which] && check_port(change, which, wanted) &&
                   set_port(change, which, wanted) && is_right;
    return is_right;
}

static bool edit(struct settings_change *change)
{
    struct config *wanted = memory_copy(&change->before, sizeof(*wanted));
    bool is_right = edit_ports(change, wanted);
    memory_free_secret(wanted, sizeof(*wanted));
    return is_right && settings_set_member(change, "peer_public", "peer-public") &&
           settings_set_member(change, "upnp", "upnp");
}

static bool test(struct settings_change *change)
{
    snprintf(change->result, sizeof(change->result), "The node can use these ports.");
    return change->is_first_start ||
           strcmp(change->before.http_listen, change->fresh.http_listen) == 0 ||
           settings_read_certificate(change);
}

const struct settings_card settings_ports = {"ports", edit, test};
