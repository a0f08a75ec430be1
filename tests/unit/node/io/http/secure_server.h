// An HTTPS server on the loop of a test, with a certificate that it signed itself.
#ifndef SHOAL_TESTS_UNIT_NODE_IO_HTTP_SECURE_SERVER_H
#define SHOAL_TESTS_UNIT_NODE_IO_HTTP_SECURE_SERVER_H

#include <stdint.h>
#include "node/io/net/loop.h"

struct secure_server;

// Writes the certificate to this file.
struct secure_server *secure_server_new(struct net_loop *loop, const char *path);
void secure_server_free(struct secure_server *server);
uint16_t secure_server_port(const struct secure_server *server);

#endif
