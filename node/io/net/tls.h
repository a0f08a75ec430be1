// Certificate and key of a server: the dashboard, through libmicrohttpd, and the port for miners
// (tls_stream.h). Reference counted: an existing connection keeps its certificate when a new one is
// loaded.
#ifndef SHOAL_NODE_IO_NET_TLS_H
#define SHOAL_NODE_IO_NET_TLS_H

#include "node/base/bytes.h"
#include "node/base/error.h"

// No RSA key exchange: a stolen key must not decrypt recorded connections.
#define TLS_PRIORITIES "NORMAL:-VERS-ALL:+VERS-TLS1.2:+VERS-TLS1.3:-RSA:%SERVER_PRECEDENCE"

struct tls_identity;

// Reads two PEM files; the certificate is followed by the intermediate ones. nullptr with a message
// in `error` that names the wrong file and the problem.
struct tls_identity *tls_identity_open(const char *certificate, const char *key,
                                       struct error *error);
// Reads certificate and key from one PEM text, as tls_self_signed_write makes it. nullptr if it is
// damaged.
struct tls_identity *tls_identity_parse(const struct buffer *pem);
// Adds a second certificate and key, as one PEM text, before the first connection. A client gets
// the first certificate that has the name that it requests (SNI). If none has, it gets the
// identity's original certificate.
bool tls_identity_add(struct tls_identity *identity, const struct buffer *pem);
struct tls_identity *tls_identity_ref(struct tls_identity *identity);
void tls_identity_unref(struct tls_identity *identity); // accepts nullptr
// Contents of the files.
char *tls_identity_certificate(struct tls_identity *identity);
char *tls_identity_key(struct tls_identity *identity);
// Sets the certificate of an unstarted session (gnutls_session_t). The identity must outlive it.
void tls_identity_use(struct tls_identity *identity, void *session);

// Host names and IP addresses under which clients reach the server.
struct tls_names {
    const char *const *items;
    size_t count;
};

// Appends a new key (ECDSA P-256, which makes handshakes cheap) and a certificate that it signs
// itself, as PEM. The certificate has the names (nullptr: none), and the host name and present
// addresses of this machine. False if GnuTLS or memory fails.
bool tls_self_signed_write(const struct tls_names *names, struct buffer *pem);
// An identity that also has these names, for clients that trust the self-signed one. Returns a
// reference to `own` if that has them all, or if GnuTLS fails.
struct tls_identity *tls_self_signed_extend(struct tls_identity *own,
                                            const struct tls_names *names);

#endif
