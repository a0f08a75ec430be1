// Any bytes as the answer of a notification's receiver. The first byte is its kind. An answer by
// HTTP has status and Retry-After before its body. The text for people is UTF-8 that hides nothing
// and lacks the secret of a webhook; the time to wait has a limit.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/addresses/url.h"
#include "node/notify/receivers/answer.h"
#include "node/base/memory.h"
#include "node/base/encoding/plain_text.h"

#define SECRET      "s3cret-t0ken"
#define WAIT_MS_MAX 1000000000

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct outbox_answer read_http(enum receiver_kind kind, struct reader *input)
{
    struct buffer body = {.size = 0};
    struct http_answer http = {.result = HTTP_OK, .status = read_u16(input) % 1000, .body = &body};
    http.retry_after_s = (int32_t)read_u32(input); // a date in the past gives a negative one
    body.size = input->failed ? 0 : input->left;
    body.data = body.size == 0 ? nullptr : memory_copy(read_view(input, body.size), body.size);
    struct outbox_answer answer = answer_of_http(kind, &http);
    free(body.data);
    assert(answer.result != OUTBOX_DELIVERED || http.status / 100 == 2);
    assert(answer.moved_to == 0 || kind == RECEIVER_TELEGRAM);
    url_hide_in(answer.text, "https://hook.example/" SECRET "?a=1");
    assert(strstr(answer.text, SECRET) == nullptr);
    return answer;
}

// libcurl passes each line with its end, and without a zero byte behind it.
static struct outbox_answer read_mail(const char *text, size_t size)
{
    struct mail_answer mail = {.is_accepted = false};
    for (size_t begin = 0, end = 0; end < size; end++) {
        if (text[end] != '\n' && end + 1 < size)
            continue;
        char *line = memory_copy(text + begin, end + 1 - begin);
        mail_note_reply(&mail, line, end + 1 - begin);
        free(line);
        begin = end + 1;
    }
    assert(mail.status >= 0 && mail.status <= 999);
    mail.is_accepted = mail.status == 250;
    return answer_of_mail(&mail);
}

static struct outbox_answer read_program(const uint8_t *data, size_t size)
{
    char *text = memory_new(size + 1, 1);
    memcpy(text, data, size);
    struct outbox_answer answer = answer_of_program(1, text);
    free(text);
    return answer;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0)
        return 0;
    struct reader input = reader_init(data + 1, size - 1);
    enum receiver_kind kind = (enum receiver_kind)(data[0] % (RECEIVER_PROGRAM + 1));
    struct outbox_answer answer = kind == RECEIVER_MAIL
                                      ? read_mail((const char *)data + 1, size - 1)
                                  : kind == RECEIVER_PROGRAM ? read_program(data + 1, size - 1)
                                                             : read_http(kind, &input);
    assert(answer.wait_ms <= WAIT_MS_MAX && memchr(answer.text, 0, sizeof answer.text) != nullptr);
    for (const char *at = answer.text; *at != '\0';) {
        uint32_t code = 0;
        size_t step = utf8_read(at, strlen(at), &code);
        assert(step > 0 && !utf8_is_hidden(code));
        at += step;
    }
    return 0;
}
