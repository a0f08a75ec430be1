#include "node/io/http/mail.h"
#include <curl/curl.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/addresses/ip.h"
#include "node/base/encoding/decimal.h"
#include "node/config/values/http_url.h"
#include "node/io/http/authorities.h"

#define URL_SIZE 1024 // more than any receiver has

struct transfer {
    const struct mail *mail;
    struct client_route route;
    size_t sent;
    struct mail_answer answer;
};

static size_t on_wanted(char *out, size_t one, size_t count, void *context)
{
    struct transfer *transfer = context;
    size_t left = transfer->mail->size - transfer->sent, size = one * count;
    if (size > left)
        size = left;
    memcpy(out, transfer->mail->text + transfer->sent, size);
    transfer->sent += size;
    return size;
}

// The code at the beginning of a reply's line (RFC 5321, 4.2); 0: none.
static int code_of(const char *line, size_t size)
{
    uint64_t code;
    return size >= 3 && decimal_decode(line, 3, 999, &code) ? (int)code : 0;
}

// The first line of a refusal stays, unless the server accepts a later command: HELO may follow a
// refused EHLO.
void mail_note_reply(struct mail_answer *answer, const char *line, size_t size)
{
    int code = code_of(line, size);
    if (code == 0 || code == 221 || (code >= 400 && answer->status >= 400))
        return;
    size_t text_size = size;
    while (line[text_size - 1] == '\n' || line[text_size - 1] == '\r')
        text_size--;
    answer->status = code;
    answer->is_after_text = answer->is_after_text || code == 354;
    snprintf(answer->text, MAIL_ANSWER_SIZE, "%.*s",
             (int)(text_size < MAIL_ANSWER_SIZE ? text_size : MAIL_ANSWER_SIZE - 1), line);
}

// libcurl passes each line of the server (CURLOPT_HEADERFUNCTION), also the reply to its QUIT.
static size_t on_line(char *line, size_t, size_t size, void *context)
{
    mail_note_reply(&((struct transfer *)context)->answer, line, size);
    return size;
}

// libcurl calls this at least once a second. Another value than 0 ends the transfer.
static int on_progress(void *context, curl_off_t, curl_off_t, curl_off_t, curl_off_t)
{
    const struct transfer *transfer = context;
    return atomic_load(transfer->mail->is_cancelled) ? 1 : 0;
}

static bool is_local(const char *text)
{
    char host[HTTP_HOST_SIZE];
    struct ip ip;
    return http_url_read_host(text, host) &&
           (strcasecmp(host, "localhost") == 0 || (ip_parse(host, &ip) && ip_is_loopback(&ip)));
}

// CURLUSESSL_TRY continues in plain text without STARTTLS, but fails at a certificate that it
// cannot check. Postfix and Exim come with a self-signed one.
static bool set_tls(CURL *easy, const struct mail *mail)
{
    bool is_needed =
        url_has_scheme(mail->url, "smtps") || (mail->user[0] != '\0' && !is_local(mail->url));
    if (is_needed)
        return curl_easy_setopt(easy, CURLOPT_USE_SSL, (long)CURLUSESSL_ALL) == CURLE_OK;
    return curl_easy_setopt(easy, CURLOPT_USE_SSL, (long)CURLUSESSL_TRY) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L) == CURLE_OK;
}

// libcurl would choose the strongest mechanism on offer, and try no other. Servers also offer ones
// that an account cannot use, such as GSSAPI or CRAM-MD5.
static bool set_account(CURL *easy, const struct mail *mail)
{
    return mail->user[0] == '\0' ||
           (curl_easy_setopt(easy, CURLOPT_USERNAME, mail->user) == CURLE_OK &&
            curl_easy_setopt(easy, CURLOPT_PASSWORD, mail->password) == CURLE_OK &&
            curl_easy_setopt(easy, CURLOPT_LOGIN_OPTIONS, "AUTH=PLAIN;AUTH=LOGIN") == CURLE_OK);
}

// libcurl greets with the path of the URL, or else with the name of this machine.
static bool set_url(CURL *easy, const struct mail *mail)
{
    char target[URL_SIZE];
    snprintf(target, sizeof(target), "%s/%s", mail->url,
             mail->route.way == CLIENT_WAY_PROXY ? "localhost" : "");
    return curl_easy_setopt(easy, CURLOPT_URL, target) == CURLE_OK;
}

static bool set_all(CURL *easy, struct transfer *transfer, struct curl_slist *to)
{
    const struct mail *mail = transfer->mail;
    curl_easy_setopt(easy, CURLOPT_READFUNCTION, on_wanted);
    curl_easy_setopt(easy, CURLOPT_READDATA, transfer);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_line);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, transfer);
    curl_easy_setopt(easy, CURLOPT_XFERINFOFUNCTION, on_progress);
    curl_easy_setopt(easy, CURLOPT_XFERINFODATA, transfer);
    curl_easy_setopt(easy, CURLOPT_NOPROGRESS, 0L);
    // Only this limit applies to QUIT, which curl_easy_cleanup sends.
    curl_easy_setopt(easy, CURLOPT_SERVER_RESPONSE_TIMEOUT, (long)(mail->timeout_ms * 3 / 4000));
    authorities_use_on_thread(easy);
    return to != nullptr && set_url(easy, mail) &&
           curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "smtp,smtps") == CURLE_OK &&
           client_route_apply(&transfer->route, easy) &&
           curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS,
                            (long)client_route_limit_ms(&mail->route, mail->timeout_ms)) ==
               CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_MAIL_FROM, mail->from) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_MAIL_RCPT, to) == CURLE_OK && set_tls(easy, mail) &&
           set_account(easy, mail);
}

static bool has_smtp(void)
{
    const char *const *name = curl_version_info(CURLVERSION_NOW)->protocols;
    while (*name != nullptr && strcmp(*name, "smtp") != 0)
        name++;
    return *name != nullptr;
}

// Describes a failure. If the server has refused the mail, its reply is kept, because it is more
// specific than libcurl's error.
static void explain(CURL *easy, CURLcode result, char detail[CURL_ERROR_SIZE],
                    struct mail_answer *answer)
{
    const char *text = detail[0] != '\0' ? detail : curl_easy_strerror(result);
    if (answer->status >= 400)
        return;
    if (result == CURLE_PEER_FAILED_VERIFICATION)
        authorities_advise(nullptr, easy, detail, CURL_ERROR_SIZE);
    if (result == CURLE_USE_SSL_FAILED)
        text = "the server offers no STARTTLS, and the password is sent only over TLS";
    if (result == CURLE_SSL_CONNECT_ERROR && strstr(text, "alert") == nullptr)
        text = "the TLS handshake failed; check the port, and whether it needs smtp:// or smtps://";
    answer->status = 0;
    snprintf(answer->text, sizeof(answer->text), "%s", text);
}

struct mail_answer mail_send(const struct mail *mail)
{
    struct transfer transfer = {.mail = mail};
    char detail[CURL_ERROR_SIZE] = "";
    if (!has_smtp())
        return (struct mail_answer){.text = "this libcurl has no SMTP; install the full library "
                                            "(on Fedora, libcurl instead of libcurl-minimal)"};
    transfer.route = mail->route;
    CURL *easy = curl_easy_init();
    struct curl_slist *to = curl_slist_append(nullptr, mail->to);
    CURLcode result = CURLE_FAILED_INIT;
    if (easy != nullptr && set_all(easy, &transfer, to)) {
        curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, detail);
        result = curl_easy_perform(easy);
        // A denial directly after the reply to EHLO: the server offers neither PLAIN nor LOGIN.
        if (result == CURLE_LOGIN_DENIED && transfer.answer.status == 250) {
            curl_easy_setopt(easy, CURLOPT_LOGIN_OPTIONS, nullptr);
            result = curl_easy_perform(easy);
        }
        (void)client_route_explain(&transfer.route, easy, (int)result, detail, sizeof(detail));
    }
    struct mail_answer answer = transfer.answer; // before the reply to QUIT
    answer.is_accepted = result == CURLE_OK;
    if (!answer.is_accepted)
        explain(easy, result, detail, &answer);
    curl_easy_cleanup(easy);
    curl_slist_free_all(to);
    explicit_bzero(&transfer.route, sizeof(transfer.route));
    return answer;
}
