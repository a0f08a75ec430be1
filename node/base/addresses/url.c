#include "node/base/addresses/url.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>
#include "node/base/encoding/decimal.h"
#include "node/base/encoding/hex.h"
#include "node/base/addresses/ip.h"

#define TOKEN_SIZE_MIN 8

static struct text_span between(const char *at, const char *end)
{
    return (struct text_span){at, (size_t)(end - at)};
}

static const char *end_of(struct text_span text)
{
    return text.at + text.size;
}

// The first of these characters, or the end.
static const char *find(struct text_span text, const char *characters)
{
    const char *at = text.at;
    while (at < end_of(text) && (*at == '\0' || strchr(characters, *at) == nullptr))
        at++;
    return at;
}

static bool has(struct text_span text, const char *characters)
{
    return find(text, characters) < end_of(text);
}

// Splits the text at `separator`, which points into the text, or at its end.
static void divide(struct text_span text, const char *separator, struct text_span *before,
                   struct text_span *after)
{
    *before = between(text.at, separator);
    *after = between(separator + (separator < end_of(text)), end_of(text));
}

// Where the :// after a scheme begins; nullptr if there is none. A path or password may have one,
// too.
static const char *find_scheme_end(struct text_span text)
{
    const char *mark = memmem(text.at, text.size, "://", 3);
    if (mark == nullptr)
        return nullptr;
    return has(between(text.at, mark), has(text, "@") ? "/?#:" : "/?#") ? nullptr : mark;
}

// The login ends before the first of `login_ends`.
static struct url split(struct text_span text, const char *login_ends)
{
    const char *end = end_of(text), *mark = find_scheme_end(text);
    struct url url = {.has_scheme = mark != nullptr};
    url.scheme = between(text.at, mark != nullptr ? mark : text.at);
    url.remainder = between(mark != nullptr ? mark + 3 : text.at, end);

    const char *at = memrchr(url.remainder.at, '@',
                             (size_t)(find(url.remainder, login_ends) - url.remainder.at));
    struct text_span login = between(url.remainder.at, at != nullptr ? at : url.remainder.at);
    url.has_login = at != nullptr;
    divide(login, find(login, ":"), &url.user, &url.password);

    const char *host = at != nullptr ? at + 1 : url.remainder.at;
    url.address = between(host, find(between(host, end), "/?#"));
    url.tail = between(end_of(url.address), end);
    const char *colon = memrchr(host, ':', url.address.size);
    url.has_port = colon != nullptr && !has(between(colon, url.tail.at), "]");
    divide(url.address, url.has_port ? colon : url.tail.at, &url.host, &url.port);

    url.path = between(url.tail.at, find(url.tail, "?#"));
    url.query = between(end_of(url.path), find(url.tail, "#"));
    return url;
}

struct url url_split(const char *text)
{
    return split(text_span_of(text), "/?#");
}

struct url url_split_at_last_login(struct text_span text)
{
    return split(text, "");
}

bool url_part_is(struct text_span part, const char *text)
{
    return strlen(text) == part.size && strncasecmp(part.at, text, part.size) == 0;
}

bool url_has_scheme(const char *text, const char *scheme)
{
    return url_part_is(url_split(text).scheme, scheme);
}

bool url_is_http(const struct url *url)
{
    return url_part_is(url->scheme, "http") || url_part_is(url->scheme, "https");
}

bool url_read_port(const struct url *url, uint16_t *port)
{
    uint64_t number = 0;
    if (url->port.size > 0 && !decimal_decode(url->port.at, url->port.size, UINT16_MAX, &number))
        return false;
    *port = (uint16_t)number;
    return number > 0;
}

bool url_read_login(const struct url *url, char *user, char *password, size_t size)
{
    return hex_percent_decode(url->user.at, url->user.size, user, size) &&
           hex_percent_decode(url->password.at, url->password.size, password, size);
}

bool url_set_scheme(char *text, size_t size, const char *scheme)
{
    struct text_span remainder = url_split(text).remainder;
    size_t before = strlen(scheme) + 3;
    if (before + remainder.size >= size)
        return false;
    memmove(text + before, remainder.at, remainder.size);
    memset(text + before + remainder.size, 0, size - before - remainder.size);
    struct buffer start = buffer_init_fixed(text, before);
    write_text(&start, scheme);
    write_text(&start, "://");
    return true;
}

bool url_may_have_secret(struct text_span text, enum url_secrets secrets)
{
    if (has(text, secrets == URL_SECRET_LOGIN ? "@" : "@?"))
        return true;
    if (secrets != URL_SECRET_EXTRA)
        return false;
    const struct url url = url_split_at_last_login(text);
    struct ip ip;
    for (size_t i = 0; i < url.port.size; i++) {
        if (!isdigit((unsigned char)url.port.at[i]))
            return true;
    }
    return has(url.scheme, ":") ||
           (has(url.host, ":") && !ip_parse_host(url.host.at, url.host.size, &ip)) ||
           (url.tail.size > 0 && !url_part_is(url.tail, "/"));
}

void url_write_hidden(struct buffer *out, const char *text)
{
    const struct url url = url_split_at_last_login(text_span_of(text));
    write_format(out, "%.*s%s%s", (int)(url.remainder.at - text), text, url.has_login ? "***@" : "",
                 url.address.at);
}

void url_hide_in(char *message, const char *text)
{
    for (const char *word = url_split(text).tail.at; *word++ != '\0';) {
        size_t size = strcspn(word, "/?&=");
        char *found = message;
        while (size >= TOKEN_SIZE_MIN &&
               (found = memmem(found, strlen(found), word, size)) != nullptr) {
            memset(found, '*', size);
            found += size;
        }
        word += size;
    }
}
