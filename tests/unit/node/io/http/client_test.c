// The HTTP client with a server that simulates all kinds of faults, on one loop.
#include "node/io/http/client.h"
#include <curl/curl.h>
#include <dlfcn.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/base/shortage.h"
#include "tests/support/fake_daemon_http.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"

#define LIMIT_MS 60000 // also for each request that must not time out, even on a busy machine

struct seen {
    enum http_result result;
    int status;
    char body[256];
    size_t body_size;
    char detail[256];
    int count;
};

struct http_pair {
    struct net_loop *loop;
    struct net_timer *pulse;
    int pulses;
    struct fake_http *server;
    struct http_client *client;
    enum fake_fault fault;
    bool heals; // after one fault
    char method[8];
    char authorization[128];
    char user_agent[64];
    char request[256];
    char url[96];
    int served;
    int waited_for;
    int vanished;
    struct http_exchange *to_cancel;
    struct seen seen[20];
};

static void serve(void *context, struct fake_http_exchange *exchange,
                  const struct fake_http_request *request)
{
    struct http_pair *pair = context;
    pair->served++;
    snprintf(pair->method, sizeof(pair->method), "%s", request->method);
    snprintf(pair->authorization, sizeof(pair->authorization), "%s", request->authorization);
    snprintf(pair->user_agent, sizeof(pair->user_agent), "%s", request->user_agent);
    snprintf(pair->request, sizeof(pair->request), "%s", request->body);
    if (pair->fault != FAULT_NONE) {
        fake_http_misbehave(exchange, pair->fault);
        pair->fault = pair->heals ? FAULT_NONE : pair->fault;
        return;
    }
    fake_http_answer(exchange, 200, "{\"fine\":1}", 10);
}

static void vanished(void *context, struct fake_http_exchange *)
{
    struct http_pair *pair = context;
    pair->vanished++;
}

static void pair_init(struct http_pair *pair)
{
    memset(pair, 0, sizeof(*pair));
    pair->loop = test_loop_new(LIMIT_MS);
    const struct fake_http_options options = {
        .handler = serve, .vanished = vanished, .context = pair};
    pair->server = fake_http_new(pair->loop, &options);
    pair->client = http_client_new(pair->loop);
    snprintf(pair->url, sizeof(pair->url), "http://127.0.0.1:%u/", fake_http_port(pair->server));
}

static void pair_clear(struct http_pair *pair)
{
    http_client_free(pair->client);
    fake_http_free(pair->server);
    net_timer_free(pair->pulse);
    test_loop_free(pair->loop);
}

struct pair_slot {
    struct http_pair *pair;
    size_t index;
};

static void answered(void *context, const struct http_answer *answer)
{
    struct pair_slot *slot = context;
    struct http_pair *pair = slot->pair;
    struct seen *seen = &pair->seen[slot->index];
    seen->count++;
    seen->result = answer->result;
    seen->status = answer->status;
    seen->body_size = answer->body->size;
    snprintf(seen->body, sizeof(seen->body), "%.*s", (int)answer->body->size,
             answer->body->size > 0 ? (const char *)answer->body->data : "");
    snprintf(seen->detail, sizeof(seen->detail), "%s", answer->detail);
    assert_true(answer->duration_ms >= 0);
    free(slot);
    if (pair->to_cancel != nullptr) {
        http_exchange_cancel(pair->to_cancel);
        pair->to_cancel = nullptr;
    }
    if (--pair->waited_for == 0)
        net_loop_stop(pair->loop);
}

static struct http_call request_to(struct http_pair *pair, size_t index, int64_t timeout_ms)
{
    struct pair_slot *slot = malloc(sizeof(*slot));
    *slot = (struct pair_slot){.pair = pair, .index = index};
    pair->waited_for++;
    return (struct http_call){.url = pair->url,
                              .body = "{}",
                              .body_size = 2,
                              .timeout_ms = timeout_ms,
                              .connect_timeout_ms = LIMIT_MS,
                              .answered = answered,
                              .context = slot};
}

static struct seen *ask(struct http_pair *pair, int64_t timeout_ms)
{
    struct http_call request = request_to(pair, 0, timeout_ms);
    assert_non_null(http_client_start(pair->client, &request));
    assert_int_equal(pair->seen[0].count, 0); // events come later
    net_loop_run(pair->loop);
    return &pair->seen[0];
}

UNIT_TEST(post_carries_body_and_credentials)
{
    struct http_pair pair;
    pair_init(&pair);
    struct http_call request = request_to(&pair, 0, LIMIT_MS);
    request.user = "alice";
    request.password = "wonder:land";
    request.body = "{\"method\":\"x\"}";
    request.body_size = 14;
    assert_non_null(http_client_start(pair.client, &request));
    net_loop_run(pair.loop);
    assert_string_equal(pair.method, "POST");
    assert_string_equal(pair.request, "{\"method\":\"x\"}");
    // echo -n 'alice:wonder:land' | base64
    assert_string_equal(pair.authorization, "Basic YWxpY2U6d29uZGVyOmxhbmQ=");
    assert_int_equal(pair.seen[0].result, HTTP_OK);
    assert_int_equal(pair.seen[0].status, 200);
    assert_string_equal(pair.seen[0].body, "{\"fine\":1}");
    pair_clear(&pair);
}

static long *upload_buffer_size(void)
{
    static long size;
    return &size;
}

static long *refused_option(void)
{
    static long option;
    return &option;
}

CURLcode real_setopt(CURL *easy, CURLoption option, ...) __asm__("__real_curl_easy_setopt");
CURLcode watch_setopt(CURL *easy, CURLoption option, ...) __asm__("__wrap_curl_easy_setopt");

// On the supported processors, every kind of value is passed like a long.
CURLcode watch_setopt(CURL *easy, CURLoption option, ...)
{
    va_list values;
    va_start(values, option);
    long value = va_arg(values, long);
    va_end(values);
    if (option == CURLOPT_UPLOAD_BUFFERSIZE)
        *upload_buffer_size() = value;
    return (long)option == *refused_option() ? CURLE_UNKNOWN_OPTION
                                             : real_setopt(easy, option, value);
}

// Without these options, libcurl would change signal handlers or block the loop.
UNIT_TEST(request_does_not_start_if_libcurl_refuses_a_needed_option)
{
    static const long options[] = {CURLOPT_NOSIGNAL, CURLOPT_QUICK_EXIT};
    struct http_pair pair;
    pair_init(&pair);
    const struct http_call request = request_to(&pair, 0, LIMIT_MS);
    for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
        *refused_option() = options[i];
        bool has_started = http_client_start(pair.client, &request) != nullptr;
        *refused_option() = 0;
        assert_false(has_started);
    }
    free(request.context);
    pair_clear(&pair);
}

// A found block. Data that is not offered to the socket at once waits for the next turns of the
// loop. libcurl does not promise to use the whole buffer, so its writes are not measured.
UNIT_TEST(body_of_megabytes_gets_a_large_buffer)
{
    struct http_pair pair;
    const size_t size = 8u << 20;
    char *body = malloc(size);
    assert_non_null(body);
    memset(body, 'a', size);
    pair_init(&pair);
    struct http_call request = request_to(&pair, 0, LIMIT_MS);
    request.body = body;
    request.body_size = size;
    *upload_buffer_size() = 0;
    assert_non_null(http_client_start(pair.client, &request));
    net_loop_run(pair.loop);
    assert_int_equal(pair.seen[0].status, 200);
    assert_true(*upload_buffer_size() >= 1 << 20);
    pair_clear(&pair);
    free(body);
}

UNIT_TEST(notification_has_a_user_agent_and_its_long_answer_is_cut)
{
    struct http_pair pair;
    pair_init(&pair);
    struct http_call request = request_to(&pair, 0, LIMIT_MS);
    request.user_agent = "shoal/1";
    request.reply_size_max = 4;
    request.cuts_reply = true;
    assert_non_null(http_client_start(pair.client, &request));
    net_loop_run(pair.loop);
    assert_string_equal(pair.user_agent, "shoal/1");
    assert_int_equal(pair.seen[0].status, 200);
    assert_string_equal(pair.seen[0].body, "{\"fi");
    pair_clear(&pair);
}

UNIT_TEST(get_has_no_body)
{
    struct http_pair pair;
    pair_init(&pair);
    struct http_call request = request_to(&pair, 0, LIMIT_MS);
    request.body = nullptr;
    assert_non_null(http_client_start(pair.client, &request));
    net_loop_run(pair.loop);
    assert_string_equal(pair.method, "GET");
    assert_string_equal(pair.authorization, "");
    assert_string_equal(pair.request, "");
    pair_clear(&pair);
}

UNIT_TEST(every_fault_has_its_result)
{
    static const struct {
        enum fake_fault fault;
        enum http_result result;
        int status;
    } cases[] = {
        {FAULT_HANG, HTTP_TIMED_OUT, 0},
        {FAULT_GARBAGE, HTTP_OK, 200},
        {FAULT_NOT_HTTP, HTTP_BROKEN, 0},
        {FAULT_HTTP_500, HTTP_OK, 500},
        {FAULT_EMPTY, HTTP_OK, 200},
        {FAULT_CLOSE_AT_ONCE, HTTP_BROKEN, 0},
        {FAULT_RESET, HTTP_BROKEN, 0},
        {FAULT_CLOSE_MID_BODY, HTTP_BROKEN, 0},
        {FAULT_HUGE, HTTP_TOO_LARGE, 0},
        {FAULT_HUGE_UNSIZED, HTTP_TOO_LARGE, 0},
        {FAULT_ENDLESS_HEADER, HTTP_TOO_LARGE, 0},
        {FAULT_DRIP, HTTP_TIMED_OUT, 0},
        {FAULT_REDIRECT, HTTP_OK, 302},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct http_pair pair;
        pair_init(&pair);
        pair.fault = cases[i].fault;
        bool is_timeout = cases[i].result == HTTP_TIMED_OUT;
        const struct seen *seen = ask(&pair, is_timeout ? 150 : LIMIT_MS);
        if (seen->result != cases[i].result || seen->status != cases[i].status)
            fail_msg("fault %d: %s, status %d (%s)", (int)cases[i].fault,
                     http_result_text(seen->result), seen->status, seen->detail);
        assert_int_equal(pair.served, 1); // a fresh connection is not tried twice
        assert_true(seen->result == HTTP_OK || seen->body_size == 0);
        pair_clear(&pair);
    }
}

UNIT_TEST(lack_of_descriptors_is_not_blamed_on_the_server)
{
    struct http_pair pair;
    struct rlimit before;
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &before), 0);
    for (int has_name = 0; has_name <= 1; has_name++) {
        pair_init(&pair);
        if (has_name) // as in the next test
            snprintf(pair.url, sizeof(pair.url), "http://x%063d/", 0);
        assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){3, before.rlim_max}), 0);
        const struct seen *seen = ask(&pair, LIMIT_MS);
        assert_int_equal(setrlimit(RLIMIT_NOFILE, &before), 0);
        assert_int_equal(seen->result, HTTP_FAILED);
        assert_string_equal(seen->detail, shortage_text(EMFILE));
        pair_clear(&pair);
    }
}

UNIT_TEST(nobody_there_is_refused_and_an_unknown_name_is_said)
{
    struct http_pair pair;
    pair_init(&pair);
    fake_http_free(pair.server);
    pair.server = nullptr;
    assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_REFUSED);
    // A label of 64 characters is invalid, so no name server is contacted.
    snprintf(pair.url, sizeof(pair.url), "http://x%063d/", 0);
    pair.seen[0].count = 0;
    assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_NAME_UNKNOWN);
    pair_clear(&pair);
}

// Addresses of the host daemon.test in order.
struct host_addresses {
    const char *texts[2];
};

static struct host_addresses *daemon_addresses(void)
{
    static struct host_addresses addresses;
    return &addresses;
}

typedef int lookup(const char *, const char *, const struct addrinfo *, struct addrinfo **);

// Replaces the function of the C library for libcurl. The parameter names in the system header are
// reserved. NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
                struct addrinfo **result)
{
    union {
        void *symbol;
        lookup *call;
    } real = {.symbol = dlsym(RTLD_NEXT, "getaddrinfo")};
    struct host_addresses *addresses = daemon_addresses();
    if (strcmp(host, "daemon.test") != 0)
        return real.call(host, service, hints, result);
    // The hints may exclude a family of addresses.
    *result = nullptr;
    for (size_t i = 0; i < 2 && addresses->texts[i] != nullptr; i++) {
        struct addrinfo *found;
        if (real.call(addresses->texts[i], service, hints, &found) == 0)
            *(*result == nullptr ? result : &(*result)->ai_next) = found;
    }
    return *result != nullptr ? 0 : EAI_NONAME;
}

UNIT_TEST(host_with_another_address_is_found_at_the_next_connection)
{
    struct http_pair pair;
    pair_init(&pair);
    snprintf(pair.url, sizeof(pair.url), "http://daemon.test:%u/", fake_http_port(pair.server));
    daemon_addresses()->texts[0] = "127.0.0.9";
    assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_REFUSED);
    daemon_addresses()->texts[0] = "127.0.0.1";
    pair.seen[0].count = 0;
    assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_OK);
    pair_clear(&pair);
}

UNIT_TEST(second_address_of_a_host_is_used_if_the_first_refuses)
{
    struct http_pair pair;
    pair_init(&pair);
    snprintf(pair.url, sizeof(pair.url), "http://daemon.test:%u/", fake_http_port(pair.server));
    daemon_addresses()->texts[0] = "::1";
    daemon_addresses()->texts[1] = "127.0.0.1";
    assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_OK);
    pair_clear(&pair);
}

static void on_pulse(void *context, struct now now)
{
    struct http_pair *pair = context;
    pair->pulses++;
    net_timer_start(pair->pulse, (struct mono_time){now.mono.ms + 5});
}

UNIT_TEST(many_requests_wait_together_and_the_loop_goes_on)
{
    struct http_pair pair;
    pair_init(&pair);
    pair.fault = FAULT_HANG;
    pair.pulse = net_timer_new(pair.loop, on_pulse, &pair);
    net_timer_start(pair.pulse, net_loop_now(pair.loop).mono);
    for (size_t i = 0; i < 20; i++) {
        struct http_call request = request_to(&pair, i, 200);
        assert_non_null(http_client_start(pair.client, &request));
    }
    int64_t started_ms = net_loop_now(pair.loop).mono.ms;
    net_loop_run(pair.loop);
    int64_t took_ms = net_loop_now(pair.loop).mono.ms - started_ms;
    for (size_t i = 0; i < 20; i++) {
        assert_int_equal(pair.seen[i].count, 1);
        assert_int_equal(pair.seen[i].result, HTTP_TIMED_OUT);
    }
    assert_int_equal(pair.served, 20);
    assert_true(took_ms >= 200 && took_ms < 20 * 200); // in parallel
    assert_true(pair.pulses > 1);                      // the exact number depends on the machine
    pair_clear(&pair);
}

UNIT_TEST(cancelled_request_is_not_answered)
{
    struct http_pair pair;
    pair_init(&pair);
    pair.fault = FAULT_HANG;
    struct http_call hanging = request_to(&pair, 1, LIMIT_MS);
    pair.to_cancel = http_client_start(pair.client, &hanging);
    struct http_call request = request_to(&pair, 0, 100);
    http_client_start(pair.client, &request);
    pair.waited_for = 1;     // the cancelled one does not come
    net_loop_run(pair.loop); // its timeout cancels the other from inside `answered`
    free(hanging.context);
    assert_int_equal(pair.seen[0].count, 1);
    assert_int_equal(pair.seen[1].count, 0);
    pair_clear(&pair);
    assert_int_equal(pair.seen[1].count, 0);
}

UNIT_TEST(freed_client_answers_nothing_any_more)
{
    struct http_pair pair;
    pair_init(&pair);
    pair.fault = FAULT_HANG;
    struct http_call request = request_to(&pair, 0, LIMIT_MS);
    http_client_start(pair.client, &request);
    pair_clear(&pair);
    assert_int_equal(pair.seen[0].count, 0);
    free(request.context);
}

UNIT_TEST(connection_is_kept_for_the_next_request)
{
    struct http_pair pair;
    pair_init(&pair);
    for (int i = 0; i < 5; i++) {
        pair.seen[0].count = 0;
        assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_OK);
        assert_int_equal(fake_http_connections(pair.server), 1);
    }
    pair_clear(&pair);
}

static int option_of(int descriptor, int level, int name)
{
    int value = 0;
    (void)getsockopt(descriptor, level, name, &value, &(socklen_t){sizeof(value)});
    return value;
}

// Only the kernel can notice a dead machine while a request waits for hours.
UNIT_TEST(connection_has_keep_alives_and_a_limit_for_their_answers)
{
    struct http_pair pair;
    size_t found = 0;
    pair_init(&pair);
    assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_OK);
    unsigned long port = strtoul(strrchr(pair.url, ':') + 1, nullptr, 10);
    for (int descriptor = 0; descriptor < 1024; descriptor++) {
        struct sockaddr_in peer = {};
        if (getpeername(descriptor, (struct sockaddr *)&peer, &(socklen_t){sizeof(peer)}) != 0 ||
            peer.sin_family != AF_INET || ntohs(peer.sin_port) != port)
            continue;
        found++;
        assert_true(option_of(descriptor, SOL_SOCKET, SO_KEEPALIVE));
        assert_in_range(option_of(descriptor, IPPROTO_TCP, TCP_KEEPIDLE), 1, 60);
        assert_in_range(option_of(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT), 1, 60000);
    }
    assert_int_equal(found, 1);
    pair_clear(&pair);
}

// The daemon closes a kept connection at the moment it is used again: the request is repeated.
UNIT_TEST(connection_that_was_closed_meanwhile_is_made_again)
{
    static const enum fake_fault faults[] = {FAULT_CLOSE_AT_ONCE, FAULT_RESET};
    for (size_t i = 0; i < 2; i++) {
        struct http_pair pair;
        pair_init(&pair);
        assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_OK);
        pair.fault = faults[i];
        pair.heals = true;
        pair.seen[0].count = 0;
        assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_OK);
        assert_int_equal(pair.served, 3);
        pair_clear(&pair);
    }
}

UNIT_TEST(answer_within_its_cap_is_taken_and_one_byte_more_refused)
{
    struct http_pair pair;
    pair_init(&pair);
    for (size_t cap = 9; cap <= 10; cap++) {
        struct http_call request = request_to(&pair, cap, LIMIT_MS);
        request.reply_size_max = cap;
        http_client_start(pair.client, &request);
        net_loop_run(pair.loop);
    }
    assert_int_equal(pair.seen[9].result, HTTP_TOO_LARGE);
    assert_int_equal(pair.seen[10].result, HTTP_OK);
    pair_clear(&pair);
}

UNIT_TEST(environment_names_no_proxy)
{
    struct http_pair pair;
    pair_init(&pair);
    setenv("http_proxy", "http://127.0.0.1:1", 1);
    assert_int_equal(ask(&pair, LIMIT_MS)->result, HTTP_OK);
    unsetenv("http_proxy");
    pair_clear(&pair);
}

UNIT_TEST(only_http_urls_are_taken)
{
    struct http_pair pair;
    pair_init(&pair);
    static const char *const urls[] = {
        "file:///etc/passwd", "ftp://127.0.0.1/", "",           "http://",
        "127.0.0.1:8332",     "http://a b/",      "gopher://x/"};
    for (size_t i = 0; i < sizeof(urls) / sizeof(urls[0]); i++) {
        struct http_call request = request_to(&pair, 0, LIMIT_MS);
        request.url = urls[i];
        assert_null(http_client_start(pair.client, &request));
        free(request.context);
    }
    pair_clear(&pair);
}

UNIT_TEST(url_is_split_into_what_may_be_shown_and_secrets)
{
    struct http_url url;
    assert_true(http_url_parse("http://bob:p%40ss@node.lan", 8332, &url));
    assert_string_equal(url.url, "http://node.lan:8332/");
    assert_string_equal(url.user, "bob");
    assert_string_equal(url.password, "p@ss");
    assert_true(http_url_parse("https://[::1]:9332/wallet/x", 8332, &url));
    assert_string_equal(url.url, "https://[::1]:9332/wallet/x");
    assert_string_equal(url.user, "");
    assert_true(http_url_parse("http://10.0.0.1", 0, &url));
    assert_string_equal(url.url, "http://10.0.0.1/");
    assert_false(http_url_parse("http://host:99999", 8332, &url));
    char text[HTTP_URL_SIZE + 64];
    memset(text, 'a', sizeof(text));
    memcpy(text, "http://", 7);
    text[sizeof(text) - 1] = '\0';
    assert_false(http_url_parse(text, 8332, &url));
}
