// TLS for miners that are set to stratum+ssl://, on the same port as others. Uses the certificate
// of the dashboard (http-tls-cert), or one that the node makes at its first start and keeps in its
// data directory. The latter names the hosts of http-host and stratum-address, and signs a further
// certificate for hosts configured later. Logs why a handshake failed.
#ifndef SHOAL_NODE_MINING_MINERS_TLS_H
#define SHOAL_NODE_MINING_MINERS_TLS_H

#include "node/base/telemetry/log.h"
#include "node/io/net/tcp.h"
#include "node/io/net/tls_stream.h"

#define MINERS_TLS_FILE_NAME "miners-tls.pem"
#define MINERS_TLS_PEM_SIZE  16384

struct config;
struct miners_tls;

// nullptr if TLS is not available. Logs problems with the file of the certificate. Keeps `config`.
struct miners_tls *miners_tls_new(struct net_loop *loop, struct log *log,
                                  const struct config *config);
void miners_tls_free(struct miners_tls *tls); // reset its connections first; accepts nullptr
// Copies the certificate that this node made, as PEM without its key.
void miners_tls_certificate(const struct miners_tls *tls, char out[MINERS_TLS_PEM_SIZE]);
// Adds TLS to a connection (tls_stream.h) that begins with these bytes of a TLS client, with the
// certificate of the dashboard if there is one. False if TLS is not available.
bool miners_tls_begin(struct miners_tls *tls, struct tls_identity *dashboard, bool is_guest,
                      struct net_connection *connection, const uint8_t *data, size_t size);

#endif
