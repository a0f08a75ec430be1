// The certificate and key of http-tls-cert and http-tls-key, which the dashboard and the port for
// miners use. A reload reads them on another thread.
#ifndef SHOAL_NODE_IO_CERTIFICATE_H
#define SHOAL_NODE_IO_CERTIFICATE_H

#include "node/base/error.h"
#include "node/config/config.h"
#include "node/io/net/tls.h"

struct certificate_files {
    struct tls_identity *identity; // nullptr without TLS, or with an error
    struct error error;            // empty if there is none
};

void certificate_files_read(struct certificate_files *files, const struct config *config);
void certificate_files_clear(struct certificate_files *files);

#endif
