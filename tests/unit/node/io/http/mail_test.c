// Mail to an SMTP server (RFC 5321) on loopback, which runs on a thread of the test.
#include "node/io/http/mail.h"
#include <arpa/inet.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>

struct server {
    int listener;
    const char *recipient_answer;
    char received[4096]; // all lines of the client
};

static const char *answer_to(const struct server *server, const char *line)
{
    if (strncmp(line, "EHLO", 4) == 0)
        return "250-test\r\n250 AUTH PLAIN";
    if (strncmp(line, "AUTH", 4) == 0)
        return "334 ";
    if (strncmp(line, "RCPT", 4) == 0)
        return server->recipient_answer;
    if (strncmp(line, "DATA", 4) == 0)
        return "354 go on";
    if (strncmp(line, "QUIT", 4) == 0)
        return "221 bye";
    return strncmp(line, "MAIL", 4) == 0 ? "250 ok" : "235 welcome";
}

static void *serve(void *context)
{
    struct server *server = context;
    int client = accept(server->listener, NULL, NULL);
    FILE *in = fdopen(client, "r");
    char line[256];
    bool is_text = false;
    dprintf(client, "220 test\r\n");
    while (fgets(line, sizeof(line), in) != NULL) {
        size_t size = strlen(server->received);
        snprintf(server->received + size, sizeof(server->received) - size, "%s", line);
        bool is_end = strcmp(line, ".\r\n") == 0;
        if (!is_text || is_end)
            dprintf(client, "%s\r\n", is_end ? "250 queued" : answer_to(server, line));
        is_text = is_text ? !is_end : strncmp(line, "DATA", 4) == 0;
    }
    fclose(in);
    return NULL;
}

static bool send_to(struct server *server, char answer[MAIL_ANSWER_SIZE], int *status)
{
    static const char text[] = "Subject: a\r\n\r\nText\r\n";
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof(address);
    char url[64];
    pthread_t thread;
    atomic_bool is_cancelled = false;
    server->listener = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(bind(server->listener, (struct sockaddr *)&address, size), 0);
    assert_int_equal(listen(server->listener, 1), 0);
    assert_int_equal(getsockname(server->listener, (struct sockaddr *)&address, &size), 0);
    snprintf(url, sizeof(url), "smtp://127.0.0.1:%u", ntohs(address.sin_port));
    assert_int_equal(pthread_create(&thread, NULL, serve, server), 0);
    const struct mail mail = {.url = url,
                              .user = "ana",
                              .password = "secret",
                              .from = "pool@example.org",
                              .to = "ana@example.org",
                              .text = text,
                              .size = sizeof(text) - 1,
                              .timeout_ms = 30000,
                              .is_cancelled = &is_cancelled};
    bool is_accepted = mail_send(&mail, answer, status);
    pthread_join(thread, NULL);
    close(server->listener);
    return is_accepted;
}

static void server_gets_account_addresses_and_text(void **state)
{
    (void)state;
    struct server server = {.recipient_answer = "250 ok"};
    char answer[MAIL_ANSWER_SIZE];
    int status;
    assert_true(send_to(&server, answer, &status));
    assert_int_equal(status, 250);
    assert_string_equal(answer, "250 queued");
    assert_non_null(strstr(server.received, "AGFuYQBzZWNyZXQ=\r\n" // "\0ana\0secret"
                                            "MAIL FROM:<pool@example.org>\r\n"
                                            "RCPT TO:<ana@example.org>\r\n"
                                            "DATA\r\nSubject: a\r\n\r\nText\r\n.\r\n"));
}

static void refusal_has_the_code_of_the_server(void **state)
{
    (void)state;
    struct server server = {.recipient_answer = "550 no such user"};
    char answer[MAIL_ANSWER_SIZE];
    int status;
    assert_false(send_to(&server, answer, &status));
    assert_int_equal(status, 550);
    assert_string_equal(answer, "550 no such user");
    assert_null(strstr(server.received, "DATA"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(server_gets_account_addresses_and_text),
        cmocka_unit_test(refusal_has_the_code_of_the_server),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
