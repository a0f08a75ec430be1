// TLS for accepted connections (tcp.h), with any protocol inside. A connection begins unencrypted;
// its owner adds TLS when the first bytes are those of a TLS client. Its events then carry
// decrypted bytes, and tls_stream_write encrypts. Handshakes are computed on worker threads. The
// certificate is chosen by the owner.
#ifndef SHOAL_NODE_IO_NET_TLS_STREAM_H
#define SHOAL_NODE_IO_NET_TLS_STREAM_H

#include "node/io/net/tcp.h"
#include "node/io/net/tls.h"

enum tls_refusal {
    TLS_REFUSED_CERTIFICATE, // the client does not trust the certificate
    TLS_REFUSED_VERSION,     // the client supports only versions before 1.2
    TLS_REFUSED_CIPHERS,     // no common cipher, as with a client that has only RSA key exchange
    TLS_REFUSED_OTHER,
    TLS_REFUSALS_COUNT
};

struct tls_server;

// A handshake has failed; the connection closes. `reason` is a short text for the log.
typedef void tls_refused(void *context, const struct net_connection *connection,
                         enum tls_refusal refusal, const char *reason);

// nullptr if the system lacks resources.
struct tls_server *tls_server_new(struct net_loop *loop, tls_refused *refused, void *context);
// Close or reset its connections first. Accepts nullptr.
void tls_server_free(struct tls_server *server);

// Adds TLS to an open connection; `data` has the first bytes received on it. False if that fails;
// the connection is then as before. What the owner writes before the end of the handshake is
// dropped.
bool tls_stream_begin(struct tls_server *server, struct tls_identity *identity,
                      struct net_connection *connection, const uint8_t *data, size_t size);
bool tls_stream_is(const struct net_connection *connection);

// The same as net_connection_write, _close and _pause, for connections with and without TLS.
size_t tls_stream_write(struct net_connection *connection, const void *data, size_t size);
void tls_stream_close(struct net_connection *connection);
void tls_stream_pause(struct net_connection *connection, bool is_paused);

#endif
