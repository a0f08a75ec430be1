// Groups IP addresses for rate limits and lock-outs. A customer is one subscriber of an internet
// provider: an IPv4 address, or an IPv6 /64. Used by lockout.c and rate.c.
#ifndef SHOAL_NODE_API_ROUTING_CUSTOMER_H
#define SHOAL_NODE_API_ROUTING_CUSTOMER_H

#include <stdint.h>

#define CUSTOMER_SECRET_SIZE 16
#define CUSTOMER_KEY_SIZE    8

// The key of a customer: a hash with a secret, so that an attacker cannot choose addresses whose
// keys collide. address: text without a port.
void customer_key(const uint8_t secret[CUSTOMER_SECRET_SIZE], const char *address,
                  uint8_t key[CUSTOMER_KEY_SIZE]);

#endif
