// The server's thread sweeps its connections by the clock, so this test sweeps one of its own.
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/io/http/internal.h"
#include "tests/support/unit.h"

#define TICKET 7

static void on_abandoned(void *loop, uint64_t ticket)
{
    assert_int_equal(ticket, TICKET);
    net_loop_stop(loop);
}

UNIT_TEST(held_request_is_abandoned_when_its_client_has_left)
{
    struct error error;
    int ends[2];
    struct net_loop *loop = net_loop_new();
    const struct http_server_options options = {.address = "127.0.0.1:0",
                                                .abandoned = on_abandoned,
                                                .context = loop,
                                                .log = log_new_silent()};
    struct http_core core = {.server = http_server_open(loop, &options, &error)};
    assert_non_null(core.server);
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    struct http_connection held = {.core = &core,
                                   .descriptor = ends[0],
                                   .state = HTTP_HELD,
                                   .deadline = MONO_NEVER,
                                   .request = {.method = HTTP_GET, .ticket = TICKET}};
    assert_int_equal(write(ends[1], "GET", 3), 3); // the next request
    http_connection_sweep(&held, (struct now){.mono = {5000}});
    assert_int_equal(held.state, HTTP_HELD);
    close(ends[1]);
    http_connection_sweep(&held, (struct now){.mono = {500}});
    assert_int_equal(held.state, HTTP_HELD);
    http_connection_sweep(&held, (struct now){.mono = {5000}});
    assert_int_equal(held.state, HTTP_ENDED);
    net_loop_run(loop);
    close(ends[0]);
    http_server_close(core.server);
    net_loop_free(loop);
    log_free(options.log);
}

UNIT_TEST(large_body_needs_the_latest_upload_key_before_it_expires)
{
    struct http_core core = {.loop = net_loop_new(), .options.body_size_max = 10};
    const struct http_request first = {.query = "upload=a1"}, second = {.query = "upload=b2"};
    assert_int_equal(http_core_body_limit(&core, &first), 10);
    http_connection_answer(&core, TICKET, &(struct http_reply){.upload_key = "a1"});
    http_connection_answer(&core, TICKET, &(struct http_reply){.status = 200});
    assert_int_equal(http_core_body_limit(&core, &first), HTTP_UPLOAD_PIECE_MAX);
    http_connection_answer(&core, TICKET, &(struct http_reply){.upload_key = "b2"});
    assert_int_equal(http_core_body_limit(&core, &first), 10);
    assert_int_equal(http_core_body_limit(&core, &second), HTTP_UPLOAD_PIECE_MAX);
    core.upload_until.ms -= HTTP_UPLOAD_IDLE_MS;
    assert_int_equal(http_core_body_limit(&core, &second), 10);
    net_loop_free(core.loop);
}
