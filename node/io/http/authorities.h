// The certificates that TLS clients trust: those of the system's authorities, and the operator's
// own ones, which the environment variables SSL_CERT_FILE and SSL_CERT_DIR name.
//
// libcurl would read and parse them for each connection, which takes 20 ms, or as long as the disk
// hangs. For clients on the event loop, a thread reads them: before the first connection, after a
// refused certificate, and once a day.
#ifndef SHOAL_NODE_IO_HTTP_AUTHORITIES_H
#define SHOAL_NODE_IO_HTTP_AUTHORITIES_H

#include "node/io/net/loop.h"

struct authorities;

struct authorities *authorities_new(struct net_loop *loop, void (*ready)(void *context),
                                    void *context);
void authorities_free(struct authorities *authorities); // accepts nullptr
// False while the certificates are being read: `ready` is called within five seconds.
bool authorities_are_ready(struct authorities *authorities);
// Reloads the certificates before the next connection, because one was refused.
void authorities_doubt(struct authorities *authorities);
// Sets the certificates on an unstarted libcurl request (CURL *). `authorities` must outlive it.
void authorities_use(struct authorities *authorities, void *easy);
// Like authorities_use, for a request that runs on a thread of its own, and reads the certificates
// there.
void authorities_use_on_thread(void *easy);
// Appends the remedy to libcurl's text for a certificate that the request `easy` has refused.
// `authorities` is nullptr after authorities_use_on_thread; the call then reads the disk.
void authorities_advise(const struct authorities *authorities, void *easy, char *text,
                        size_t capacity);
// Call it before any use of OpenSSL, which then frees nothing when the process exits. The node does
// not wait for a thread that reads certificates or connects, so that thread may still run then.
void authorities_outlast_exit(void);

#endif
