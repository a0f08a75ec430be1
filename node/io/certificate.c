#include "node/io/certificate.h"

void certificate_files_read(struct certificate_files *files, const struct config *config)
{
    struct error reason;
    // Miners use them as well, so http-listen does not matter.
    if (config->http_tls_cert[0] == '\0' || config->http_tls_key[0] == '\0')
        return;
    files->identity = tls_identity_open(config->http_tls_cert, config->http_tls_key, &reason);
    if (files->identity == nullptr)
        files->error = reason;
}

void certificate_files_clear(struct certificate_files *files)
{
    tls_identity_unref(files->identity);
    *files = (struct certificate_files){.identity = nullptr};
}
