// A certificate for nodes whose operator has none. It is valid until 2106, because it has to be
// installed by hand in each miner that checks it.
#include <gnutls/x509.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>
#include "node/base/addresses/ip.h"
#include "node/io/net/tls.h"

#define NAME_SIZE    256
#define PEM_SIZE_MAX 16384
#define KEY_ID_SIZE  20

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

static void add_own_names(gnutls_x509_crt_t certificate)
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

static bool has_name(gnutls_x509_crt_t certificate, const char *name)
{
    return gnutls_x509_crt_check_hostname(certificate, name) != 0;
}

static void add_name(gnutls_x509_crt_t certificate, const char *name)
{
    struct ip ip;
    if (ip_parse(name, &ip))
        gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_IPADDRESS, ip.bytes,
                                             ip.family == IP_V6 ? 16 : 4, GNUTLS_FSAN_APPEND);
    else
        gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_DNSNAME, name,
                                             (unsigned)strlen(name), GNUTLS_FSAN_APPEND);
}

// Completes the certificate with all but its names, and signs it.
static bool sign(gnutls_x509_crt_t certificate, gnutls_x509_privkey_t key)
{
    uint8_t serial[8];
    randombytes_buf(serial, sizeof(serial));
    serial[0] = (serial[0] & 0x7f) | 1; // positive
    // The clock of a device without a battery begins in 1970.
    return gnutls_x509_crt_set_version(certificate, 3) == 0 &&
           gnutls_x509_crt_set_serial(certificate, serial, sizeof(serial)) == 0 &&
           gnutls_x509_crt_set_dn(certificate, "CN=shoal", nullptr) == 0 &&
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
    gnutls_datum_t text = {.data = nullptr};
    return append(pem,
                  gnutls_x509_privkey_export2_pkcs8(key, GNUTLS_X509_FMT_PEM, nullptr,
                                                    GNUTLS_PKCS_PLAIN, &text),
                  &text) &&
           append(pem, gnutls_x509_crt_export2(certificate, GNUTLS_X509_FMT_PEM, &text), &text);
}

static bool fill(gnutls_x509_crt_t certificate, gnutls_x509_privkey_t key,
                 const struct tls_names *names)
{
    for (size_t i = 0; names != nullptr && i < names->count; i++)
        add_name(certificate, names->items[i]);
    add_own_names(certificate);
    add_addresses(certificate);
    return sign(certificate, key);
}

bool tls_self_signed_write(const struct tls_names *names, struct buffer *pem)
{
    gnutls_x509_crt_t certificate = nullptr;
    gnutls_x509_privkey_t key = nullptr;
    bool is_written =
        gnutls_x509_crt_init(&certificate) == 0 && gnutls_x509_privkey_init(&key) == 0 &&
        gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA,
                                     GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0) == 0 &&
        fill(certificate, key, names) && write_both(certificate, key, pem);
    gnutls_x509_crt_deinit(certificate);
    gnutls_x509_privkey_deinit(key);
    return is_written;
}

// A second certificate with more names. It has the key and subject of the first, so a client can
// install either as its authority. OpenSSL would take it for another self-signed certificate,
// unless its key identifier differs from that of its issuer.
struct extension {
    gnutls_x509_crt_t first, second;
    gnutls_x509_privkey_t key;
    bool has_new_name, has_new_address;
};

static bool read_first(struct extension *extension, char *pem)
{
    gnutls_datum_t text = {.data = (unsigned char *)pem, .size = (unsigned)strlen(pem)};
    return gnutls_x509_crt_init(&extension->first) == 0 &&
           gnutls_x509_privkey_init(&extension->key) == 0 &&
           gnutls_x509_crt_import(extension->first, &text, GNUTLS_X509_FMT_PEM) == 0 &&
           gnutls_x509_privkey_import2(extension->key, &text, GNUTLS_X509_FMT_PEM, nullptr, 0) == 0;
}

static void copy_names(gnutls_x509_crt_t from, gnutls_x509_crt_t to)
{
    for (unsigned i = 0;; i++) {
        char name[NAME_SIZE + sizeof(".local")];
        size_t size = sizeof(name);
        int kind = gnutls_x509_crt_get_subject_alt_name(from, i, name, &size, nullptr);
        if (kind < 0)
            return;
        gnutls_x509_crt_set_subject_alt_name(to, (gnutls_x509_subject_alt_name_t)kind, name,
                                             (unsigned)size, GNUTLS_FSAN_APPEND);
    }
}

// False if the first certificate has all names.
static bool make_second(struct extension *extension, const struct tls_names *names)
{
    uint8_t own_id[KEY_ID_SIZE], issuer_id[KEY_ID_SIZE];
    size_t size = sizeof(issuer_id);
    struct ip ip;
    if (gnutls_x509_crt_init(&extension->second) != 0)
        return false;
    copy_names(extension->first, extension->second);
    for (size_t i = 0; i < names->count; i++) {
        if (has_name(extension->first, names->items[i]))
            continue;
        add_name(extension->second, names->items[i]);
        extension->has_new_name = true;
        extension->has_new_address |= ip_parse(names->items[i], &ip);
    }
    randombytes_buf(own_id, sizeof(own_id));
    return extension->has_new_name &&
           gnutls_x509_crt_get_key_id(extension->first, 0, issuer_id, &size) == 0 &&
           gnutls_x509_crt_set_authority_key_id(extension->second, issuer_id, size) == 0 &&
           gnutls_x509_crt_set_subject_key_id(extension->second, own_id, sizeof(own_id)) == 0 &&
           sign(extension->second, extension->key);
}

// Clients that request an old name keep getting the first certificate, whose fingerprint they may
// check. A client that connects to an IP address requests no name, so a new address puts the second
// certificate in front.
static struct tls_identity *join(const struct extension *extension)
{
    uint8_t bytes[2][PEM_SIZE_MAX];
    struct tls_identity *identity = nullptr;
    bool is_swapped = extension->has_new_address;
    struct buffer first = buffer_init_fixed(bytes[0], PEM_SIZE_MAX);
    struct buffer second = buffer_init_fixed(bytes[1], PEM_SIZE_MAX);
    if (write_both(extension->first, extension->key, &first) &&
        write_both(extension->second, extension->key, &second))
        identity = tls_identity_parse(is_swapped ? &second : &first);
    if (identity != nullptr && !tls_identity_add(identity, is_swapped ? &first : &second)) {
        tls_identity_unref(identity);
        identity = nullptr;
    }
    sodium_memzero(bytes, sizeof(bytes));
    return identity;
}

struct tls_identity *tls_self_signed_extend(struct tls_identity *own, const struct tls_names *names)
{
    struct extension extension = {.first = nullptr};
    struct tls_identity *identity = nullptr;
    if (read_first(&extension, tls_identity_key(own)) && make_second(&extension, names))
        identity = join(&extension);
    gnutls_x509_crt_deinit(extension.first);
    gnutls_x509_crt_deinit(extension.second);
    gnutls_x509_privkey_deinit(extension.key);
    return identity == nullptr ? tls_identity_ref(own) : identity;
}
