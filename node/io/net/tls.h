// Certificate and key of a server: the dashboard, through libmicrohttpd, and the port for miners
// (tls_stream.h). Reference counted: an existing connection keeps its certificate when a new one is
// loaded.
#ifndef SHOAL_NODE_IO_NET_TLS_H
#define SHOAL_NODE_IO_NET_TLS_H

#include "node/base/bytes.h"

#define TLS_ERROR_SIZE 256
// No RSA key exchange: a stolen key must not decrypt recorded connections.
#define TLS_PRIORITIES "NORMAL:-VERS-ALL:+VERS-TLS1.2:+VERS-TLS1.3:-RSA:%SERVER_PRECEDENCE"

struct tls_identity;

// Reads two PEM files; the certificate is followed by the intermediate ones. NULL with a message in
// `error` that names the wrong file and the problem.
struct tls_identity *tls_identity_open(const char *certificate, const char *key,
                                       char error[TLS_ERROR_SIZE]);
// From one text with both, as tls_self_signed_write makes it. NULL if it is damaged.
struct tls_identity *tls_identity_parse(const struct buffer *pem);
struct tls_identity *tls_identity_ref(struct tls_identity *identity);
void tls_identity_unref(struct tls_identity *identity); // accepts NULL
// Contents of the files.
char *tls_identity_certificate(struct tls_identity *identity);
char *tls_identity_key(struct tls_identity *identity);
// For a session (gnutls_session_t) that has not started; the identity must outlive it.
void tls_identity_use(struct tls_identity *identity, void *session);

// Appends a new key (ECDSA P-256, which makes handshakes cheap) and a certificate that it signs
// itself, as PEM. The certificate names this machine and its present addresses. False if GnuTLS or
// memory fails.
bool tls_self_signed_write(struct buffer *pem);

#endif
