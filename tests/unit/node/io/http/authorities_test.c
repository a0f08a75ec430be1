// The HTTP client and the authorities that it trusts. The functions that this file replaces show
// which thread reads their certificates.
#include <curl/curl.h>
#include <dlfcn.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/io/http/client.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/http/secure_server.h"

#define LIMIT_MS 30000

struct https_pair {
    char path[32]; // of the authorities
    pthread_t thread;
    atomic_int opened, opened_by_loop;
    struct net_loop *loop;
    struct secure_server *server;
    struct http_client *client;
    enum http_result result;
    char detail[256];
};

static struct https_pair *pair(void)
{
    static struct https_pair pair;
    return &pair;
}

typedef curl_version_info_data *describe(CURLversion);

// Replaces the function of libcurl.
curl_version_info_data *curl_version_info(CURLversion version)
{
    static curl_version_info_data info;
    union {
        void *symbol;
        describe *call;
    } real = {.symbol = dlsym(RTLD_NEXT, "curl_version_info")};
    info = *real.call(version);
    info.cainfo = pair()->path;
    return &info;
}

typedef FILE *open_file(const char *, const char *);

static FILE *open_counted(const char *path, const char *mode)
{
    union {
        void *symbol;
        open_file *call;
    } real = {.symbol = dlsym(RTLD_NEXT, "fopen")};
    if (strstr(path, "shoal-authorities") != nullptr ||
        strstr(path, "ca-certificates") != nullptr) {
        pair()->opened++;
        pair()->opened_by_loop += pthread_equal(pthread_self(), pair()->thread) != 0;
    }
    return real.call(path, mode);
}

// Replace those of the C library for OpenSSL. The parameter names in the system header are
// reserved. NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
FILE *fopen(const char *path, const char *mode)
{
    return open_counted(path, mode);
}

FILE *fopen64(const char *path, const char *mode)
{
    return open_counted(path, mode);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

static int set_up(void **state)
{
    struct https_pair *w = pair();
    *w = (struct https_pair){.path = "/tmp/shoal-authorities-XXXXXX", .thread = pthread_self()};
    close(mkstemp(w->path));
    unsetenv("SSL_CERT_FILE");
    unsetenv("SSL_CERT_DIR");
    w->loop = test_loop_new(LIMIT_MS);
    w->server = secure_server_new(w->loop, w->path);
    w->client = http_client_new(w->loop);
    w->opened = w->opened_by_loop = 0;
    *state = w;
    return 0;
}

static int tear_down(void **state)
{
    struct https_pair *w = *state;
    http_client_free(w->client);
    secure_server_free(w->server);
    test_loop_free(w->loop);
    unlink(w->path);
    return 0;
}

static void answered(void *context, const struct http_answer *answer)
{
    struct https_pair *w = context;
    w->result = answer->result;
    snprintf(w->detail, sizeof(w->detail), "%s", answer->detail);
    net_loop_stop(w->loop);
}

static enum http_result ask(struct https_pair *w)
{
    char url[64];
    snprintf(url, sizeof(url), "https://127.0.0.1:%u/", secure_server_port(w->server));
    const struct http_call request = {.url = url,
                                      .timeout_ms = 10000,
                                      .connect_timeout_ms = 10000,
                                      .answered = answered,
                                      .context = w};
    assert_non_null(http_client_start(w->client, &request));
    net_loop_run(w->loop);
    return w->result;
}

UNIT_TEST(certificates_are_not_read_by_the_loop, set_up, tear_down)
{
    struct https_pair *w = *state;
    enum http_result result = ask(w);
    assert_int_equal(w->opened_by_loop, 0);
    assert_int_equal(result, HTTP_OK);
    http_client_free(w->client);
    w->client = http_client_new(w->loop); // makes a new connection
    assert_int_equal(ask(w), HTTP_OK);
    assert_int_equal(w->opened_by_loop, 0);
}

UNIT_TEST(authority_that_was_missing_is_found_after_its_installation, set_up, tear_down)
{
    struct https_pair *w = *state;
    char other[sizeof(w->path) + 8];
    snprintf(other, sizeof(other), "%s.other", w->path);
    assert_int_equal(rename(w->path, other), 0);
    assert_int_equal(ask(w), HTTP_TLS_FAILED);
    assert_int_equal(rename(other, w->path), 0);
    assert_int_equal(ask(w), HTTP_OK);
    assert_int_equal(w->opened_by_loop, 0);
}

UNIT_TEST(own_file_is_trusted_once_it_can_be_read, set_up, tear_down)
{
    struct https_pair *w = *state;
    char own[sizeof(w->path) + 8];
    snprintf(own, sizeof(own), "%s.own", w->path);
    setenv("SSL_CERT_FILE", own, 1);
    assert_int_equal(ask(w), HTTP_OK); // by the system's file
    http_client_free(w->client);
    w->client = http_client_new(w->loop);
    char aside[sizeof(own)];
    snprintf(aside, sizeof(aside), "%s.aside", w->path);
    assert_int_equal(rename(w->path, aside), 0);
    assert_int_equal(ask(w), HTTP_TLS_FAILED);
    assert_non_null(strstr(w->detail, own));
    assert_int_equal(rename(aside, own), 0);
    enum http_result result = ask(w);
    unlink(own);
    assert_int_equal(result, HTTP_OK);
    assert_int_equal(w->opened_by_loop, 0);
}

UNIT_TEST(cancelled_request_does_not_wait_for_certificates, set_up, tear_down)
{
    struct https_pair *w = *state;
    const struct http_call request = {.url = "https://127.0.0.1:1/",
                                      .timeout_ms = 10000,
                                      .connect_timeout_ms = 10000,
                                      .answered = answered,
                                      .context = nullptr};
    struct http_exchange *exchange = http_client_start(w->client, &request);
    assert_non_null(exchange);
    http_exchange_cancel(exchange);
    assert_int_equal(ask(w), HTTP_OK);
}
