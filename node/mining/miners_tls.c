#include "node/mining/miners_tls.h"
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/io/private_file.h"
#include "node/base/memory.h"

#define FILE_SIZE_MAX 16384
#define LOG_AGAIN_MS  3600000

struct miners_tls {
    struct net_loop *loop;
    struct log *log;
    struct tls_server *server;
    struct tls_identity *certificate;                  // made by this node
    struct mono_time log_again_at[TLS_REFUSALS_COUNT]; // limits the log lines
};

static void clear_secret(struct buffer *pem)
{
    if (pem->data != NULL)
        sodium_memzero(pem->data, pem->size);
    buffer_clear(pem);
}

// False if there is no file. The certificate stays NULL if the file is not usable.
static bool read_certificate(struct miners_tls *tls, const char *path)
{
    struct buffer pem;
    char error[PRIVATE_FILE_ERROR_SIZE];
    buffer_init(&pem, FILE_SIZE_MAX);
    enum private_file found = private_file_read(path, "the key of a certificate", &pem, error);
    if (found == PRIVATE_FILE_READ) {
        tls->certificate = tls_identity_parse(&pem);
        snprintf(error, sizeof(error), "\"%.300s\" is damaged: restore a copy, or delete it", path);
    }
    clear_secret(&pem);
    if (tls->certificate == NULL && found != PRIVATE_FILE_MISSING)
        log_event(tls->log, LOG_WARN, "stratum",
                  "certificate for miners not readable, using another one until the next start",
                  LOG_TEXT("reason", error));
    return found != PRIVATE_FILE_MISSING;
}

static void make_certificate(struct miners_tls *tls, const char *path, bool is_saved)
{
    struct buffer pem;
    char error[PRIVATE_FILE_ERROR_SIZE];
    buffer_init(&pem, FILE_SIZE_MAX);
    if (tls_self_signed_write(&pem))
        tls->certificate = tls_identity_parse(&pem);
    if (is_saved && tls->certificate != NULL &&
        !private_file_write(path, pem.data, pem.size, error))
        log_event(tls->log, LOG_WARN, "stratum",
                  "certificate for miners not saved, the next start makes another one",
                  LOG_TEXT("reason", error));
    clear_secret(&pem);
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

static void on_refused(void *context, const struct net_connection *connection,
                       enum tls_refusal refusal, const char *reason)
{
    struct miners_tls *tls = context;
    struct mono_time now = net_loop_now(tls->loop).mono;
    const char *what_to_do = advice[refusal];
    char peer[NET_ADDRESS_TEXT_SIZE];
    bool is_loud = what_to_do != NULL && now.ms >= tls->log_again_at[refusal].ms;
    if (is_loud)
        tls->log_again_at[refusal] = mono_after(now, LOG_AGAIN_MS);
    net_address_to_text(net_connection_peer(connection), peer);
    log_event(tls->log, is_loud ? LOG_WARN : LOG_DEBUG, "stratum", "TLS handshake failed",
              LOG_TEXT("peer", peer), LOG_TEXT("reason", reason),
              LOG_TEXT("what_to_do", what_to_do == NULL ? "" : what_to_do));
}

bool miners_tls_begin(struct miners_tls *tls, struct tls_identity *dashboard,
                      struct net_connection *connection, const uint8_t *data, size_t size)
{
    return tls_stream_begin(tls->server, dashboard != NULL ? dashboard : tls->certificate,
                            connection, data, size);
}

struct miners_tls *miners_tls_new(struct net_loop *loop, struct log *log, const char *data)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    struct miners_tls *tls = memory_new(1, sizeof(*tls));
    tls->loop = loop;
    tls->log = log;
    tls->server = tls_server_new(loop, on_refused, tls);
    snprintf(path, sizeof(path), "%s/%s", data, MINERS_TLS_FILE_NAME);
    bool has_file = read_certificate(tls, path);
    if (tls->certificate == NULL)
        make_certificate(tls, path, !has_file);
    if (tls->certificate != NULL && tls->server != NULL)
        return tls;
    miners_tls_free(tls);
    return NULL;
}

void miners_tls_free(struct miners_tls *tls)
{
    if (tls == NULL)
        return;
    tls_server_free(tls->server);
    tls_identity_unref(tls->certificate);
    free(tls);
}
