#include "node/io/net/tls.h"
#include <gnutls/x509.h>
#include <stdatomic.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/config/values/text_file.h"

#define FILE_SIZE_MAX 65536

struct tls_identity {
    atomic_size_t references; // held by several threads
    gnutls_certificate_credentials_t both;
    char certificate[FILE_SIZE_MAX + 1];
    char key[FILE_SIZE_MAX + 1];
};

// Returns nullptr, or the problem. PowerShell writes UTF-16 when it joins files.
static const char *read_file(const char *path, char text[FILE_SIZE_MAX + 1], struct error *error)
{
    struct buffer plain =
        buffer_init_fixed(text, FILE_SIZE_MAX); // a zero follows, since `text` is zeroed
    return text_file_read(path, FILE_SIZE_MAX, &plain, error) ? nullptr : error->text;
}

static gnutls_datum_t datum(char *text)
{
    return (gnutls_datum_t){.data = (unsigned char *)text, .size = (unsigned)strlen(text)};
}

static const char *check_certificate(struct tls_identity *identity)
{
    gnutls_x509_crt_t *certificates;
    unsigned count;
    gnutls_datum_t text = datum(identity->certificate);
    int result = gnutls_x509_crt_list_import2(&certificates, &count, &text, GNUTLS_X509_FMT_PEM, 0);
    if (result < 0)
        return gnutls_strerror(result);
    for (unsigned i = 0; i < count; i++)
        gnutls_x509_crt_deinit(certificates[i]);
    gnutls_free(certificates);
    return nullptr;
}

// Also refuses a key that does not belong to the certificate.
static const char *check_key(struct tls_identity *identity)
{
    gnutls_datum_t certificate = datum(identity->certificate), key = datum(identity->key);
    int result = gnutls_certificate_allocate_credentials(&identity->both);
    if (result == 0)
        result = gnutls_certificate_set_x509_key_mem(identity->both, &certificate, &key,
                                                     GNUTLS_X509_FMT_PEM);
    return result < 0 ? gnutls_strerror(result) : nullptr;
}

struct tls_identity *tls_identity_open(const char *certificate, const char *key,
                                       struct error *error)
{
    struct tls_identity *identity = memory_new(1, sizeof(*identity));
    atomic_init(&identity->references, 1);
    const char *wrong = read_file(certificate, identity->certificate, error);
    if (wrong == nullptr)
        wrong = check_certificate(identity);
    if (wrong != nullptr) {
        error_set(error, "http-tls-cert: \"%.100s\" is not a PEM certificate: %s", certificate,
                  wrong);
        tls_identity_unref(identity);
        return nullptr;
    }
    wrong = read_file(key, identity->key, error);
    if (wrong == nullptr)
        wrong = check_key(identity);
    if (wrong == nullptr)
        return identity;
    error_set(
        error,
        "http-tls-key: \"%.100s\" is not a PEM key, or does not belong to the certificate: %s", key,
        wrong);
    tls_identity_unref(identity);
    return nullptr;
}

struct tls_identity *tls_identity_parse(const struct buffer *pem)
{
    struct tls_identity *identity = memory_new(1, sizeof(*identity));
    atomic_init(&identity->references, 1);
    if (!pem->failed && pem->size > 0 && pem->size <= FILE_SIZE_MAX) {
        memcpy(identity->certificate, pem->data, pem->size);
        memcpy(identity->key, pem->data, pem->size);
        if (check_certificate(identity) == nullptr && check_key(identity) == nullptr)
            return identity;
    }
    tls_identity_unref(identity);
    return nullptr;
}

bool tls_identity_add(struct tls_identity *identity, const struct buffer *pem)
{
    gnutls_datum_t text = {.data = pem->data, .size = (unsigned)pem->size};
    return gnutls_certificate_set_x509_key_mem(identity->both, &text, &text, GNUTLS_X509_FMT_PEM) >=
           0;
}

struct tls_identity *tls_identity_ref(struct tls_identity *identity)
{
    atomic_fetch_add(&identity->references, 1);
    return identity;
}

void tls_identity_unref(struct tls_identity *identity)
{
    if (identity == nullptr || atomic_fetch_sub(&identity->references, 1) > 1)
        return;
    if (identity->both != nullptr)
        gnutls_certificate_free_credentials(identity->both);
    memory_free_secret(identity, sizeof(*identity));
}

char *tls_identity_certificate(struct tls_identity *identity)
{
    return identity->certificate;
}

char *tls_identity_key(struct tls_identity *identity)
{
    return identity->key;
}

void tls_identity_use(struct tls_identity *identity, void *session)
{
    gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, identity->both);
}
