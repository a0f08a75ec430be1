#include "node/mining/miners/tls.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/config/config.h"
#include "node/config/values/host_port.h"
#include "node/io/private_file.h"
#include "node/base/memory.h"
#include "node/base/secret.h"

#define FILE_SIZE_MAX 16384
#define LOG_AGAIN_MS  3600000
#define NAMES_MAX     (CONFIG_LIST_MAX + 1)

// The hosts of http-host and stratum-address.
struct host_names {
    char items[NAMES_MAX][CONFIG_HOST_SIZE];
    size_t count;
};

struct miners_tls {
    const struct config *config;
    struct net_loop *loop;
    struct log *log;
    // Each server has its own queue, so the owner's handshakes never wait behind those of guests.
    struct tls_server *server, *guests_server;
    struct tls_identity *certificate; // made by this node
    // `certificate` extended to `names`; nullptr before the first handshake.
    struct tls_identity *served;
    struct host_names names;
    struct mono_time log_again_at[TLS_REFUSALS_COUNT]; // limits the log lines
};

static void add_host(struct host_names *names, const char *text)
{
    char host[CONFIG_HOST_SIZE];
    uint16_t port;
    struct error wrong;
    if (host_port_parse_partly(text, host, &port, &wrong) && host[0] != '\0')
        snprintf(names->items[names->count++], CONFIG_HOST_SIZE, "%s", host);
}

// The result points to `names` and `items`.
static struct tls_names read_names(const struct config *config, struct host_names *names,
                                   const char *items[NAMES_MAX])
{
    memset(names, 0, sizeof(*names));
    add_host(names, config->stratum_address);
    for (size_t i = 0; i < config->http_host.count; i++)
        add_host(names, config->http_host.items[i]);
    for (size_t i = 0; i < names->count; i++)
        items[i] = names->items[i];
    return (struct tls_names){items, names->count};
}

// The own certificate with the names that are configured now; a reload can change them.
static struct tls_identity *served_identity(struct miners_tls *tls)
{
    struct host_names names;
    const char *items[NAMES_MAX];
    struct tls_names list = read_names(tls->config, &names, items);
    if (tls->served == nullptr || memcmp(names.items, tls->names.items, sizeof(names.items)) != 0) {
        tls_identity_unref(tls->served);
        tls->served = tls_self_signed_extend(tls->certificate, &list);
        tls->names = names;
    }
    return tls->served;
}

// False if there is no file. The certificate stays nullptr if the file is not usable.
static bool read_certificate(struct miners_tls *tls, const char *path)
{
    struct error error;
    struct buffer pem = buffer_init(FILE_SIZE_MAX);
    enum private_file found =
        private_file_read(path, "the key of a certificate", tls->log, &pem, &error);
    if (found == PRIVATE_FILE_READ) {
        tls->certificate = tls_identity_parse(&pem);
        error_set(&error, "\"%.300s\" is damaged: restore a copy, or delete it", path);
    }
    secret_clear(&pem);
    if (tls->certificate == nullptr && found != PRIVATE_FILE_MISSING)
        log_event(tls->log, LOG_WARN, "stratum",
                  "certificate for miners not readable, using another one until the next start",
                  LOG_TEXT("reason", error.text));
    return found != PRIVATE_FILE_MISSING;
}

static void make_certificate(struct miners_tls *tls, const char *path, bool is_saved)
{
    struct error error;
    struct host_names names;
    const char *items[NAMES_MAX];
    struct tls_names list = read_names(tls->config, &names, items);
    struct buffer pem = buffer_init(FILE_SIZE_MAX);
    if (tls_self_signed_write(&list, &pem))
        tls->certificate = tls_identity_parse(&pem);
    if (is_saved && tls->certificate != nullptr &&
        !private_file_write(path, pem.data, pem.size, &error))
        log_event(tls->log, LOG_WARN, "stratum",
                  "certificate for miners not saved, the next start makes another one",
                  LOG_TEXT("reason", error.text));
    secret_clear(&pem);
}

// What to do about failures that the owner of a miner can solve. The others are normal on a public
// port.
static const char *const advice[TLS_REFUSALS_COUNT] = {
    [TLS_REFUSED_CERTIFICATE] =
        "the miner does not trust the certificate: install it in the miner, turn off the check "
        "there, or set http-tls-cert to a certificate that the miner trusts",
    [TLS_REFUSED_VERSION] = "the miner supports only TLS versions before 1.2: update its firmware, "
                            "or set it to stratum+tcp://",
    [TLS_REFUSED_CIPHERS] =
        "the miner supports only RSA key exchange, or no certificates of this type: set it to "
        "stratum+tcp://, or set http-tls-cert to a certificate with an RSA key",
};

static void log_refused(struct miners_tls *tls, bool is_guest,
                        const struct net_connection *connection, enum tls_refusal refusal,
                        const char *reason)
{
    struct mono_time now = net_loop_now(tls->loop).mono;
    const char *what_to_do = advice[refusal];
    char peer[NET_ADDRESS_TEXT_SIZE];
    bool is_loud = !is_guest && what_to_do != nullptr && now.ms >= tls->log_again_at[refusal].ms;
    if (is_loud)
        tls->log_again_at[refusal] = mono_after(now, LOG_AGAIN_MS);
    net_address_to_text(net_connection_peer(connection), peer);
    log_event(tls->log, is_loud ? LOG_WARN : LOG_DEBUG, "stratum", "TLS handshake failed",
              LOG_TEXT("peer", peer), LOG_TEXT("reason", reason),
              LOG_TEXT("what_to_do", what_to_do == nullptr ? "" : what_to_do));
}

static void on_refused(void *context, const struct net_connection *connection,
                       enum tls_refusal refusal, const char *reason)
{
    log_refused(context, false, connection, refusal, reason);
}

static void on_guest_refused(void *context, const struct net_connection *connection,
                             enum tls_refusal refusal, const char *reason)
{
    log_refused(context, true, connection, refusal, reason);
}

bool miners_tls_begin(struct miners_tls *tls, struct tls_identity *dashboard, bool is_guest,
                      struct net_connection *connection, const uint8_t *data, size_t size)
{
    return tls_stream_begin(is_guest ? tls->guests_server : tls->server,
                            dashboard != nullptr ? dashboard : served_identity(tls), connection,
                            data, size);
}

struct miners_tls *miners_tls_new(struct net_loop *loop, struct log *log,
                                  const struct config *config)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    struct miners_tls *tls = memory_new(1, sizeof(*tls));
    tls->config = config;
    tls->loop = loop;
    tls->log = log;
    tls->server = tls_server_new(loop, on_refused, tls);
    tls->guests_server = tls_server_new(loop, on_guest_refused, tls);
    snprintf(path, sizeof(path), "%s/%s", config->data, MINERS_TLS_FILE_NAME);
    bool has_file = read_certificate(tls, path);
    if (tls->certificate == nullptr)
        make_certificate(tls, path, !has_file);
    if (tls->certificate != nullptr && tls->server != nullptr && tls->guests_server != nullptr)
        return tls;
    miners_tls_free(tls);
    return nullptr;
}

void miners_tls_free(struct miners_tls *tls)
{
    if (tls == nullptr)
        return;
    tls_server_free(tls->server);
    tls_server_free(tls->guests_server);
    tls_identity_unref(tls->served);
    tls_identity_unref(tls->certificate);
    free(tls);
}

void miners_tls_certificate(const struct miners_tls *tls, char out[MINERS_TLS_PEM_SIZE])
{
    static const char last_line[] = "-----END CERTIFICATE-----";
    const char *begin =
        strstr(tls_identity_certificate(tls->certificate), "-----BEGIN CERTIFICATE-----");
    const char *end = begin == nullptr ? nullptr : strstr(begin, last_line);
    out[0] = '\0';
    if (end != nullptr)
        snprintf(out, MINERS_TLS_PEM_SIZE, "%.*s%s", (int)(end - begin), begin, last_line);
}
