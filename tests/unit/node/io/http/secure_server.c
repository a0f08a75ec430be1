#include "tests/support/unit.h"
#include "tests/unit/node/io/http/secure_server.h"
#include <stdio.h>
#include <stdlib.h>
#include "node/io/http/server.h"

struct secure_server {
    struct log *log;
    struct http_server *server;
};

static void on_request(void *, const struct http_request *, struct http_reply *reply)
{
    write_text(reply->text, "fine");
}

static struct tls_identity *make_identity(const char *path)
{
    struct buffer pem = buffer_init(65536);
    assert_true(tls_self_signed_write(nullptr, &pem));
    struct tls_identity *identity = tls_identity_parse(&pem);
    assert_non_null(identity);
    buffer_clear(&pem);
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    fputs(tls_identity_certificate(identity), file);
    assert_int_equal(fclose(file), 0);
    return identity;
}

struct secure_server *secure_server_new(struct net_loop *loop, const char *path)
{
    struct error error;
    struct secure_server *server = calloc(1, sizeof(*server));
    struct tls_identity *identity = make_identity(path);
    server->log = log_new_silent();
    const struct http_server_options options = {
        .address = "127.0.0.1:0",
        .identity = identity,
        .handler = on_request,
        .reply_size_max = 1000,
        .log = server->log,
    };
    server->server = http_server_open(loop, &options, &error);
    assert_non_null(server->server);
    tls_identity_unref(identity);
    return server;
}

void secure_server_free(struct secure_server *server)
{
    http_server_close(server->server);
    log_free(server->log);
    free(server);
}

uint16_t secure_server_port(const struct secure_server *server)
{
    return http_server_port(server->server);
}
