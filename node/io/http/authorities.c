#include "node/io/http/authorities.h"
#include <curl/curl.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>
#include "node/io/net/lane.h"
#include "node/base/memory.h"

#define WAIT_MS 5000
#define LIFE_MS (24 * 3600 * 1000)

// As in libcurl 7.88 and 8.14 (lib/vtls/openssl.c), so that the same certificates are accepted:
// also a listed one that no listed authority has signed.
#define FLAGS (X509_V_FLAG_TRUSTED_FIRST | X509_V_FLAG_PARTIAL_CHAIN)

struct authorities {
    struct net_loop *loop;
    struct net_lane *lane;
    void (*ready)(void *context);
    void *context;
    X509_STORE *store; // NULL: not read yet, or libcurl reads them itself
    struct mono_time due;
    bool is_reading;
};

// Owned by the thread.
struct authorities_read {
    const char *path; // constant text; NULL if libcurl does not use OpenSSL
    X509_STORE *store;
};

static void run(void *data, struct net_call *call)
{
    struct authorities_read *reading = data;
    (void)call;
    reading->store = X509_STORE_new();
    if (reading->store != NULL && X509_STORE_load_file(reading->store, reading->path) == 1 &&
        X509_STORE_set_flags(reading->store, FLAGS) == 1)
        return;
    X509_STORE_free(reading->store);
    reading->store = NULL;
}

static void free_reading(void *data)
{
    X509_STORE_free(((struct authorities_read *)data)->store);
    free(data);
}

static void done(void *context, void *data)
{
    struct authorities *authorities = context;
    struct authorities_read *reading = data;
    authorities->is_reading = false;
    authorities->due = mono_after(net_loop_now(authorities->loop).mono, LIFE_MS);
    if (reading != NULL && reading->store != NULL) {
        X509_STORE_free(authorities->store);
        authorities->store = reading->store;
    }
    if (authorities->store == NULL) // libcurl would try to read them on the loop
        authorities->store = X509_STORE_new();
    free(reading);
    authorities->ready(authorities->context);
}

struct authorities *authorities_new(struct net_loop *loop, void (*ready)(void *context),
                                    void *context)
{
    struct authorities *authorities = memory_new(1, sizeof(*authorities));
    *authorities = (struct authorities){.loop = loop, .ready = ready, .context = context};
    authorities->lane = net_lane_new(&(struct net_lane_options){.loop = loop, .load_max = 1});
    return authorities;
}

void authorities_free(struct authorities *authorities)
{
    if (authorities == NULL)
        return;
    (void)net_lane_free(authorities->lane, 0);
    X509_STORE_free(authorities->store);
    free(authorities);
}

bool authorities_are_ready(struct authorities *authorities)
{
    if (authorities->is_reading || !mono_is_due(authorities->due, net_loop_now(authorities->loop)))
        return !authorities->is_reading;
    struct authorities_read *reading = memory_new(1, sizeof(*reading));
    // The file that libcurl would read.
    const curl_version_info_data *info = curl_version_info(CURLVERSION_NOW);
    if (info->ssl_version != NULL && strncmp(info->ssl_version, "OpenSSL/", 8) == 0)
        reading->path = info->cainfo;
    const struct net_task task = {.run = run,
                                  .done = done,
                                  .free_data = free_reading,
                                  .context = authorities,
                                  .data = reading,
                                  .limit_ms = WAIT_MS};
    authorities->is_reading = reading->path != NULL && net_lane_submit(authorities->lane, &task);
    if (!authorities->is_reading)
        free(reading);
    return !authorities->is_reading;
}

void authorities_doubt(struct authorities *authorities)
{
    authorities->due.ms = 0;
}

static CURLcode on_tls(CURL *easy, void *context, void *authorities)
{
    (void)easy;
    SSL_CTX_set1_cert_store(context, ((const struct authorities *)authorities)->store);
    return CURLE_OK;
}

void authorities_use(struct authorities *authorities, void *easy)
{
    if (authorities->store == NULL)
        return;
    curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, on_tls);
    curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, authorities);
    // libcurl before 8.3 would keep the first store for later connections, in place of a newer one.
    curl_easy_setopt(easy, CURLOPT_CA_CACHE_TIMEOUT, 0L);
    curl_easy_setopt(easy, CURLOPT_CAINFO, NULL);
    curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
}
