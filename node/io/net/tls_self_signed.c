// A certificate for nodes whose operator has none. It is valid until 2106, because it has to be
// installed by hand in each miner that checks it.
#include <gnutls/x509.h>
#include <sodium.h>
#include <stdio.h>
#include <uv.h>
#include "node/io/net/tls.h"

#define NAME_SIZE 256

// Some miners compare the certificate with the host of their URL, even if it is an IP address
// (mbedTLS 3.6, x509_crt_check_san_ip).
static void add_addresses(gnutls_x509_crt_t certificate)
{
    uv_interface_address_t *list;
    int count;
    if (uv_interface_addresses(&list, &count) != 0)
        return;
    for (int i = 0; i < count; i++) {
        bool is_v6 = list[i].address.address4.sin_family == AF_INET6;
        const void *ip = is_v6 ? (const void *)&list[i].address.address6.sin6_addr
                               : (const void *)&list[i].address.address4.sin_addr;
        gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_IPADDRESS, ip, is_v6 ? 16 : 4,
                                             GNUTLS_FSAN_APPEND);
    }
    uv_free_interface_addresses(list, count);
}

static void add_names(gnutls_x509_crt_t certificate)
{
    char host[NAME_SIZE], local[NAME_SIZE + sizeof(".local")];
    size_t size = sizeof(host);
    if (uv_os_gethostname(host, &size) != 0)
        return;
    int local_size = snprintf(local, sizeof(local), "%s.local", host);
    gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_DNSNAME, host, (unsigned)size,
                                         GNUTLS_FSAN_APPEND);
    gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_DNSNAME, local,
                                         (unsigned)local_size, GNUTLS_FSAN_APPEND);
}

static bool fill(gnutls_x509_crt_t certificate, gnutls_x509_privkey_t key)
{
    uint8_t serial[8];
    randombytes_buf(serial, sizeof(serial));
    serial[0] = (serial[0] & 0x7f) | 1; // positive
    add_names(certificate);
    add_addresses(certificate);
    // The clock of a device without a battery begins in 1970.
    return gnutls_x509_crt_set_version(certificate, 3) == 0 &&
           gnutls_x509_crt_set_serial(certificate, serial, sizeof(serial)) == 0 &&
           gnutls_x509_crt_set_dn(certificate, "CN=shoal", NULL) == 0 &&
           gnutls_x509_crt_set_activation_time(certificate, 0) == 0 &&
           gnutls_x509_crt_set_expiration_time(certificate,
                                               GNUTLS_X509_NO_WELL_DEFINED_EXPIRATION) == 0 &&
           gnutls_x509_crt_set_key(certificate, key) == 0 &&
           // As by "openssl req -x509": devices have it in their list of authorities.
           gnutls_x509_crt_set_basic_constraints(certificate, true, -1) == 0 &&
           gnutls_x509_crt_sign2(certificate, certificate, key, GNUTLS_DIG_SHA256, 0) == 0;
}

static bool append(struct buffer *pem, int result, gnutls_datum_t *text)
{
    if (result != 0)
        return false;
    write_bytes(pem, text->data, text->size);
    sodium_memzero(text->data, text->size);
    gnutls_free(text->data);
    return !pem->failed;
}

static bool write_both(gnutls_x509_crt_t certificate, gnutls_x509_privkey_t key, struct buffer *pem)
{
    gnutls_datum_t text = {.data = NULL};
    return append(pem,
                  gnutls_x509_privkey_export2_pkcs8(key, GNUTLS_X509_FMT_PEM, NULL,
                                                    GNUTLS_PKCS_PLAIN, &text),
                  &text) &&
           append(pem, gnutls_x509_crt_export2(certificate, GNUTLS_X509_FMT_PEM, &text), &text);
}

bool tls_self_signed_write(struct buffer *pem)
{
    gnutls_x509_crt_t certificate = NULL;
    gnutls_x509_privkey_t key = NULL;
    bool is_written =
        gnutls_x509_crt_init(&certificate) == 0 && gnutls_x509_privkey_init(&key) == 0 &&
        gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA,
                                     GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0) == 0 &&
        fill(certificate, key) && write_both(certificate, key, pem);
    gnutls_x509_crt_deinit(certificate);
    gnutls_x509_privkey_deinit(key);
    return is_written;
}
