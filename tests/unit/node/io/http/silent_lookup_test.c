// Each kind of connection, with a name server that does not answer. None may wait for its lookup,
// so all lookups are still running when the program exits.
#include <netdb.h>
#include <poll.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <string.h>
#include "node/io/http/client.h"
#include "node/io/http/client_stream.h"
#include "node/io/http/mail.h"
#include "node/io/net/resolve.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"

#define SILENT     "silent.test"
#define SILENCE_MS 60000
#define TIMEOUT_MS 50

struct silent_lookups {
    sem_t begun;
    atomic_uint ended_count;
};

static struct silent_lookups *lookups(void)
{
    static struct silent_lookups all;
    return &all;
}

// Replaces the resolver for libcurl and libuv. The parameter names in the system header are
// reserved. NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
int getaddrinfo(const char *host, const char *, const struct addrinfo *, struct addrinfo **result)
{
    *result = nullptr;
    if (strcmp(host, SILENT) != 0)
        return EAI_NONAME;
    sem_post(&lookups()->begun);
    poll(nullptr, 0, SILENCE_MS);
    lookups()->ended_count++;
    return EAI_AGAIN;
}

static void assert_loop_ends_before_the_lookups(struct net_loop *loop)
{
    test_loop_free(loop);
    assert_int_equal(lookups()->ended_count, 0);
}

static void on_resolved(void *loop, const struct net_address *, size_t, const char *)
{
    net_loop_stop(loop);
}

UNIT_TEST(silent_lookups_delay_neither_another_one_nor_the_end_of_the_loop)
{
    struct net_loop *loop = test_loop_new(2 * SILENCE_MS);
    struct net_resolve *silent[8];
    for (size_t i = 0; i < 8; i++) {
        silent[i] = net_resolve_begin(loop, SILENT, 1, on_resolved, loop);
        assert_int_equal(sem_wait(&lookups()->begun), 0);
    }
    assert_non_null(net_resolve_begin(loop, "other.test", 1, on_resolved, loop));
    net_loop_run(loop);
    for (size_t i = 0; i < 8; i++)
        net_resolve_cancel(silent[i]);
    assert_loop_ends_before_the_lookups(loop);
}

static void on_answered(void *loop, const struct http_answer *answer)
{
    assert_int_equal(answer->result, HTTP_TIMED_OUT);
    assert_true(answer->is_unsent);
    net_loop_stop(loop);
}

UNIT_TEST(request_times_out_and_its_client_is_freed_with_another_one)
{
    struct net_loop *loop = test_loop_new(2 * SILENCE_MS);
    struct http_client *client = http_client_new(loop);
    struct http_call call = {.url = "http://" SILENT, .answered = on_answered, .context = loop};
    assert_non_null(http_client_start(client, &call));
    call.timeout_ms = TIMEOUT_MS;
    assert_non_null(http_client_start(client, &call));
    net_loop_run(loop);
    http_client_free(client);
    assert_loop_ends_before_the_lookups(loop);
}

static void on_unknown(void *loop, const struct http_answer *answer)
{
    assert_int_equal(answer->result, HTTP_NAME_UNKNOWN);
    net_loop_stop(loop);
}

UNIT_TEST(many_silent_requests_do_not_delay_one_to_another_host)
{
    struct net_loop *loop = test_loop_new(2 * SILENCE_MS);
    struct http_client *client = http_client_new(loop);
    struct http_call call = {.url = "http://" SILENT, .answered = on_unknown, .context = loop};
    for (size_t i = 0; i < 30; i++)
        assert_non_null(http_client_start(client, &call));
    test_loop_run_for(loop, TIMEOUT_MS);
    call.url = "http://other.test";
    assert_non_null(http_client_start(client, &call));
    net_loop_run(loop);
    http_client_free(client);
    assert_loop_ends_before_the_lookups(loop);
}

static void on_closed(void *loop, const char *)
{
    net_loop_stop(loop);
}

UNIT_TEST(stream_times_out_and_is_closed)
{
    static const struct client_stream_events events = {.closed = on_closed};
    const struct client_stream_options to = {.host = SILENT, .port = 1, .timeout_ms = TIMEOUT_MS};
    struct net_loop *loop = test_loop_new(2 * SILENCE_MS);
    struct client_stream *stream = client_stream_open(loop, &to, &events, loop);
    assert_non_null(stream);
    net_loop_run(loop);
    client_stream_close(stream);
    assert_loop_ends_before_the_lookups(loop);
}

UNIT_TEST(mail_times_out)
{
    atomic_bool is_cancelled = false;
    const struct mail mail = {.url = "smtp://" SILENT,
                              .user = "",
                              .from = "ana@example.org",
                              .to = "ben@example.org",
                              .timeout_ms = TIMEOUT_MS,
                              .is_cancelled = &is_cancelled};
    assert_false(mail_send(&mail).is_accepted);
    assert_int_equal(lookups()->ended_count, 0);
}

int main(void)
{
    sem_init(&lookups()->begun, 0, 0);
    return unit_run("tests", nullptr);
}
