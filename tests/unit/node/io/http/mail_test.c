// Mail to an SMTP server (RFC 5321) on loopback, which runs on a thread of the test.
#include "node/io/http/mail.h"
#include <arpa/inet.h>
#include <curl/curl.h>
#include <dlfcn.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define NEVER ((time_t)(-1))

struct server {
    int listener;
    const char *host;                           // nullptr: 127.0.0.1
    const char *recipient_answer, *text_answer; // nullptr: accepted
    const char *hello_answer;                   // nullptr: offers PLAIN
    bool has_starttls, has_no_account, ignores_quit;
    gnutls_certificate_credentials_t certificate;
    gnutls_session_t tls; // after STARTTLS
    char received[4096];  // all lines of the client
};

static const char *answer_to(const struct server *server, const char *line)
{
    if (strncmp(line, "EHLO", 4) == 0 && server->hello_answer != nullptr)
        return server->hello_answer;
    if (strncmp(line, "EHLO", 4) == 0)
        return server->has_starttls && server->tls == nullptr
                   ? "250-test\r\n250-STARTTLS\r\n250 AUTH PLAIN"
                   : "250-test\r\n250 AUTH PLAIN";
    if (strncmp(line, "STARTTLS", 8) == 0)
        return "220 go on";
    if (strncmp(line, "AUTH", 4) == 0)
        return strstr(line, "CRAM-MD5") != nullptr ? "334 PDFAdGVzdD4=" : "334 ";
    if (strcmp(line, "YW5h\r\n") == 0) // "ana", the first step of LOGIN
        return "334 ";
    if (strncmp(line, "RCPT", 4) == 0)
        return server->recipient_answer != nullptr ? server->recipient_answer : "250 ok";
    if (strncmp(line, "DATA", 4) == 0)
        return "354 go on";
    if (strncmp(line, "QUIT", 4) == 0)
        return "221 bye";
    return strncmp(line, "MAIL", 4) == 0 ? "250 ok" : "235 welcome";
}

// False at the end of the connection.
static bool read_line(const struct server *server, int client, char line[256])
{
    size_t size = 0;
    while (size < 255 && (size == 0 || line[size - 1] != '\n')) {
        if ((server->tls != nullptr ? gnutls_record_recv(server->tls, line + size, 1)
                                    : recv(client, line + size, 1, 0)) != 1)
            return false;
        size++;
    }
    line[size] = '\0';
    return true;
}

static void reply(const struct server *server, int client, const char *text)
{
    char line[256];
    size_t size = (size_t)snprintf(line, sizeof(line), "%s\r\n", text);
    if (server->tls != nullptr)
        gnutls_record_send(server->tls, line, size);
    else
        send(client, line, size, MSG_NOSIGNAL);
}

static bool start_tls(struct server *server, int client)
{
    gnutls_init(&server->tls, GNUTLS_SERVER | GNUTLS_NO_SIGNAL);
    gnutls_set_default_priority(server->tls);
    gnutls_credentials_set(server->tls, GNUTLS_CRD_CERTIFICATE, server->certificate);
    gnutls_transport_set_int(server->tls, client);
    return gnutls_handshake(server->tls) == 0;
}

static void talk(struct server *server, int client)
{
    char line[256];
    const char *text_answer = server->text_answer != nullptr ? server->text_answer : "250 queued";
    bool is_text = false;
    reply(server, client, "220 test");
    while (read_line(server, client, line)) {
        size_t size = strlen(server->received);
        snprintf(server->received + size, sizeof(server->received) - size, "%s", line);
        bool is_end = strcmp(line, ".\r\n") == 0;
        if ((!is_text || is_end) && !(server->ignores_quit && strncmp(line, "QUIT", 4) == 0))
            reply(server, client, is_end ? text_answer : answer_to(server, line));
        if (strcmp(line, "STARTTLS\r\n") == 0 && !start_tls(server, client))
            break;
        is_text = is_text ? !is_end : strncmp(line, "DATA", 4) == 0;
    }
    gnutls_deinit(server->tls);
    close(client);
}

static void *serve(void *context)
{
    struct server *server = context;
    for (int client; (client = accept(server->listener, nullptr, nullptr)) >= 0;)
        talk(server, client);
    return nullptr;
}

static struct mail_answer send_to(struct server *server)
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
    snprintf(url, sizeof(url), "smtp://%s:%u", server->host != nullptr ? server->host : "127.0.0.1",
             ntohs(address.sin_port));
    assert_int_equal(pthread_create(&thread, nullptr, serve, server), 0);
    const struct mail mail = {.url = url,
                              .user = server->has_no_account ? "" : "ana",
                              .password = "secret",
                              .from = "pool@example.org",
                              .to = "ana@example.org",
                              .text = text,
                              .size = sizeof(text) - 1,
                              .timeout_ms = server->ignores_quit ? 3000 : 30000,
                              .is_cancelled = &is_cancelled};
    struct mail_answer answer = mail_send(&mail);
    shutdown(server->listener, SHUT_RDWR);
    pthread_join(thread, nullptr);
    close(server->listener);
    return answer;
}

UNIT_TEST(server_gets_account_addresses_and_text)
{
    struct server server = {.host = "LocalHost"};
    struct mail_answer answer = send_to(&server);
    assert_true(answer.is_accepted);
    assert_int_equal(answer.status, 250);
    assert_string_equal(answer.text, "250 queued");
    assert_non_null(strstr(server.received, "AGFuYQBzZWNyZXQ=\r\n" // "\0ana\0secret"
                                            "MAIL FROM:<pool@example.org>\r\n"
                                            "RCPT TO:<ana@example.org>\r\n"
                                            "DATA\r\nSubject: a\r\n\r\nText\r\n.\r\n"));
}

UNIT_TEST(other_mechanisms_are_used_only_without_plain_and_login)
{
    static const char *const cases[][2] = {
        {"250-test\r\n250 AUTH GSSAPI NTLM LOGIN", "AUTH LOGIN"},
        {"250-test\r\n250 AUTH CRAM-MD5 PLAIN", "AUTH PLAIN"},
        {"250-test\r\n250 AUTH CRAM-MD5", "AUTH CRAM-MD5"},
    };
    for (size_t i = 0; i < 3; i++) {
        struct server server = {.hello_answer = cases[i][0]};
        assert_true(send_to(&server).is_accepted);
        assert_non_null(strstr(server.received, cases[i][1]));
        assert_ptr_equal(strstr(server.received, "AUTH"), strstr(server.received, cases[i][1]));
    }
}

// libcurl has its own clock. By default, version 7.88 waits two minutes.
UNIT_TEST(missing_reply_to_quit_does_not_hold_an_accepted_mail)
{
    uint64_t began_ns = net_clock_ns();
    assert_true(send_to(&(struct server){.ignores_quit = true}).is_accepted);
    assert_true(net_clock_ns() - began_ns < UINT64_C(60000000000));
}

UNIT_TEST(refusal_has_the_code_of_the_server)
{
    struct server server = {.recipient_answer = "550-no such user\r\n550 see our help"};
    struct mail_answer answer = send_to(&server);
    assert_false(answer.is_accepted || answer.is_after_text);
    assert_int_equal(answer.status, 550);
    assert_string_equal(answer.text, "550-no such user");
    assert_null(strstr(server.received, "DATA"));

    answer = send_to(&(struct server){.text_answer = "554 Transaction failed"});
    assert_true(!answer.is_accepted && answer.is_after_text);
    assert_string_equal(answer.text, "554 Transaction failed");
}

// libcurl resolves names below .localhost to loopback by itself.
UNIT_TEST(name_that_only_begins_like_this_machine_gets_no_plain_password)
{
    static const char *const hosts[] = {"localhost.mail.localhost", "127.mail.localhost"};
    for (size_t i = 0; i < 2; i++) {
        struct server server = {.host = hosts[i]};
        struct mail_answer answer = send_to(&server);
        assert_false(answer.is_accepted);
        assert_null(strstr(server.received, "AUTH"));
        assert_non_null(strstr(answer.text, "no STARTTLS"));
    }
}

// Self-signed and for attic.localhost, like that of a new Postfix.
static gnutls_certificate_credentials_t make_certificate(time_t from, time_t until)
{
    gnutls_x509_privkey_t key;
    gnutls_x509_crt_t own;
    gnutls_certificate_credentials_t certificate;
    gnutls_x509_privkey_init(&key);
    gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA,
                                 GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0);
    gnutls_x509_crt_init(&own);
    gnutls_x509_crt_set_version(own, 3);
    gnutls_x509_crt_set_serial(own, "\1", 1);
    gnutls_x509_crt_set_dn(own, "CN=attic", nullptr);
    gnutls_x509_crt_set_subject_alternative_name(own, GNUTLS_SAN_DNSNAME, "attic.localhost");
    gnutls_x509_crt_set_activation_time(own, from);
    gnutls_x509_crt_set_expiration_time(own, until);
    gnutls_x509_crt_set_key(own, key);
    assert_int_equal(gnutls_x509_crt_sign2(own, own, key, GNUTLS_DIG_SHA256, 0), 0);
    gnutls_certificate_allocate_credentials(&certificate);
    assert_int_equal(gnutls_certificate_set_x509_key(certificate, &own, 1, key), 0);
    gnutls_x509_crt_deinit(own);
    gnutls_x509_privkey_deinit(key);
    return certificate;
}

UNIT_TEST(certificate_is_checked_only_where_a_password_leaves_the_machine)
{
    struct server relay = {.has_starttls = true, .certificate = make_certificate(1, NEVER)};
    struct server near = relay, far = relay, far_with_password = relay;
    far.host = far_with_password.host = "mail.localhost";
    far.has_no_account = true;
    assert_true(send_to(&near).is_accepted);
    assert_true(send_to(&far).is_accepted);
    assert_non_null(strstr(far.received, "STARTTLS"));
    assert_non_null(strstr(send_to(&far_with_password).text, "certificate"));
    assert_null(strstr(far_with_password.received, "AUTH"));
    gnutls_certificate_free_credentials(relay.certificate);
}

static void assert_remedy(const char *host, time_t from, time_t until, const char *remedy)
{
    struct server server = {
        .host = host, .has_starttls = true, .certificate = make_certificate(from, until)};
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    gnutls_datum_t der;
    assert_int_equal(gnutls_certificate_get_crt_raw(server.certificate, 0, 0, &der), 0);
    FILE *file = fopen(test_folder_file(&folder, "attic.der", path), "w");
    assert_non_null(file);
    assert_int_equal(fwrite(der.data, der.size, 1, file), 1);
    fclose(file);
    setenv("SSL_CERT_FILE", path, 1);
    const struct mail_answer answer = send_to(&server);
    unsetenv("SSL_CERT_FILE");
    test_folder_remove(&folder);
    gnutls_certificate_free_credentials(server.certificate);
    if (strstr(answer.text, remedy) == nullptr)
        fail_msg("\"%s\" lacks \"%s\"", answer.text, remedy);
}

UNIT_TEST(trusted_certificate_with_a_wrong_name_or_date_gets_its_remedy)
{
    assert_remedy("mail.localhost", 1, NEVER, "; use a host name");
    assert_remedy("attic.localhost", 1, 2, "; check the clock");
    assert_remedy("attic.localhost", net_wall_clock(nullptr).ms / 1000 + 86400, NEVER,
                  "; check the clock");
}

static bool *is_minimal(void)
{
    static bool value;
    return &value;
}

// Replaces the function of libcurl. Fedora's libcurl-minimal has these protocols.
curl_version_info_data *curl_version_info(CURLversion age)
{
    static const char *const protocols[] = {"file", "ftp", "ftps", "http", "https", nullptr};
    static curl_version_info_data minimal = {.protocols = protocols};
    curl_version_info_data *(*real)(CURLversion);
    void *found = dlsym(RTLD_NEXT, "curl_version_info");
    memcpy(&real, &found, sizeof(real));
    return *is_minimal() ? &minimal : real(age);
}

UNIT_TEST(library_without_smtp_is_named)
{
    *is_minimal() = true;
    struct mail_answer answer = mail_send(&(struct mail){.url = "smtp://127.0.0.1:1"});
    *is_minimal() = false;
    assert_non_null(strstr(answer.text, "libcurl has no SMTP"));
}
