#include "node/io/http/mail.h"
#include <curl/curl.h>
#include <stdio.h>
#include <string.h>
#include "node/io/http/authorities.h"

struct transfer {
    const struct mail *mail;
    size_t sent;
    char *answer;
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

// libcurl passes each line of the server (CURLOPT_HEADERFUNCTION).
static size_t on_line(char *line, size_t one, size_t size, void *context)
{
    const struct transfer *transfer = context;
    (void)one;
    if (size >= 3 && memcmp(line, "221", 3) == 0)
        return size; // the answer to QUIT must not replace a refusal
    size_t text_size = size;
    while (text_size > 0 && (line[text_size - 1] == '\n' || line[text_size - 1] == '\r'))
        text_size--;
    snprintf(transfer->answer, MAIL_ANSWER_SIZE, "%.*s",
             (int)(text_size < MAIL_ANSWER_SIZE ? text_size : MAIL_ANSWER_SIZE - 1), line);
    return size;
}

// libcurl calls this at least once a second. Another value than 0 ends the transfer.
static int on_progress(void *context, curl_off_t down_all, curl_off_t down, curl_off_t up_all,
                       curl_off_t up)
{
    const struct transfer *transfer = context;
    (void)down_all;
    (void)down;
    (void)up_all;
    (void)up;
    return atomic_load(transfer->mail->is_cancelled) ? 1 : 0;
}

static bool is_local(const char *url)
{
    const char *host = strstr(url, "://");
    host = host == NULL ? url : host + 3;
    return strncmp(host, "127.", 4) == 0 || strncmp(host, "localhost", 9) == 0 ||
           strncmp(host, "[::1]", 5) == 0;
}

static bool set_account(CURL *easy, const struct mail *mail)
{
    bool has_password = mail->user[0] != '\0';
    long tls = has_password && !is_local(mail->url) ? CURLUSESSL_ALL : CURLUSESSL_TRY;
    if (curl_easy_setopt(easy, CURLOPT_USE_SSL, tls) != CURLE_OK)
        return false;
    return !has_password || (curl_easy_setopt(easy, CURLOPT_USERNAME, mail->user) == CURLE_OK &&
                             curl_easy_setopt(easy, CURLOPT_PASSWORD, mail->password) == CURLE_OK);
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
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L); // other threads run
    authorities_use_on_thread(easy);
    return to != NULL && curl_easy_setopt(easy, CURLOPT_URL, mail->url) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "smtp,smtps") == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_PROXY, "") == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)mail->timeout_ms) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_MAIL_FROM, mail->from) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_MAIL_RCPT, to) == CURLE_OK && set_account(easy, mail);
}

bool mail_send(const struct mail *mail, char answer[MAIL_ANSWER_SIZE], int *status)
{
    struct transfer transfer = {.mail = mail, .answer = answer};
    char detail[CURL_ERROR_SIZE] = "";
    long code = 0;
    answer[0] = '\0';
    *status = 0;
    CURL *easy = curl_easy_init();
    struct curl_slist *to = curl_slist_append(NULL, mail->to);
    CURLcode result = CURLE_FAILED_INIT;
    if (easy != NULL && set_all(easy, &transfer, to)) {
        curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, detail);
        result = curl_easy_perform(easy);
        curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &code);
    }
    *status = (int)code;
    if (result == CURLE_PEER_FAILED_VERIFICATION)
        authorities_advise(NULL, detail, sizeof(detail));
    // The line of a server that refuses says more than libcurl does.
    if (result != CURLE_OK && (code < 400 || answer[0] == '\0'))
        snprintf(answer, MAIL_ANSWER_SIZE, "%s",
                 detail[0] != '\0' ? detail : curl_easy_strerror(result));
    curl_slist_free_all(to);
    curl_easy_cleanup(easy);
    return result == CURLE_OK;
}
