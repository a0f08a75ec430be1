// Reads HOST:PORT, the part that seeds and the addresses of fall-back pools have in common. Does
// not resolve the name.
#ifndef SHOAL_NODE_CONFIG_VALUES_HOST_PORT_H
#define SHOAL_NODE_CONFIG_VALUES_HOST_PORT_H

#include "node/base/error.h"
#include "node/base/encoding/plain_text.h"

#define CONFIG_HOST_SIZE 256

// True for a bare host name. False for a key or an invitation, which are too long, and for a
// mistyped IP address, because no name ends in a number.
bool host_port_is_name(struct text_span text);
// True for the name of an onion service, which only Tor can resolve (RFC 7686).
bool host_port_is_onion(const char *host);
// An IPv6 address is in brackets, which `host` does not contain. False with the reason.
bool host_port_parse(struct text_span text, char host[CONFIG_HOST_SIZE], uint16_t *port,
                     struct error *wrong);
// Like host_port_parse, for HOST, HOST:PORT, :PORT and "". A missing host is "", a missing port 0.
bool host_port_parse_partly(const char *text, char host[CONFIG_HOST_SIZE], uint16_t *port,
                            struct error *wrong);

#endif
