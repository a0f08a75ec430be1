// Certificates of the authorities that this machine trusts, for the HTTP client. libcurl would read
// and parse them for each connection, which takes 20 ms of the event loop, or as long as the disk
// hangs. Here a thread reads them: before the first connection, after a refused certificate, and
// once a day.
#ifndef SHOAL_NODE_IO_HTTP_AUTHORITIES_H
#define SHOAL_NODE_IO_HTTP_AUTHORITIES_H

#include "node/io/net/loop.h"

struct authorities;

struct authorities *authorities_new(struct net_loop *loop, void (*ready)(void *context),
                                    void *context);
void authorities_free(struct authorities *authorities); // accepts NULL
// False if they are being read: `ready` follows within five seconds.
bool authorities_are_ready(struct authorities *authorities);
// Reads them again before the next connection, because a certificate was refused.
void authorities_doubt(struct authorities *authorities);
// For a request of libcurl (CURL *) that has not started; must outlive it.
void authorities_use(struct authorities *authorities, void *easy);

#endif
