#include "node/config/values/host_port.h"

#include <string.h>
#include <strings.h>
#include "node/base/addresses/ip.h"
#include "node/base/encoding/decimal.h"

#define DIGITS          "0123456789"
#define NAME_CHARACTERS DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-._"
#define LABEL_SIZE_MAX  63 // RFC 1035, 2.3.4
#define NO_PORT         "has no valid port (1 to 65535)"

static bool parse_port(const char *at, const char *end, uint16_t *port)
{
    uint64_t number;
    if (end - at > 5 || !decimal_decode(at, (size_t)(end - at), UINT16_MAX, &number) || number == 0)
        return false;
    *port = (uint16_t)number;
    return true;
}

static bool parse_host(const char *name, size_t size, char host[CONFIG_HOST_SIZE])
{
    struct ip ip;
    bool is_ipv6 = size > 2 && name[0] == '[' && name[size - 1] == ']';
    if (is_ipv6 ? !ip_parse_host(name, size, &ip) : memchr(name, ':', size) != nullptr)
        return false;
    name += is_ipv6 ? 1 : 0;
    size -= is_ipv6 ? 2 : 0;
    if (size == 0 || size >= CONFIG_HOST_SIZE)
        return false;
    memcpy(host, name, size);
    host[size] = '\0';
    return strcspn(host, " \t@[]") == size;
}

bool host_port_is_name(struct text_span text)
{
    size_t label_size = 0, digits = 0; // of the current label
    if (text.size > 0 && text.at[text.size - 1] == '.')
        text.size--;
    for (size_t i = 0; i < text.size; i++) {
        bool is_dot = text.at[i] == '.';
        if (strchr(NAME_CHARACTERS, text.at[i]) == nullptr || (is_dot && label_size == 0))
            return false;
        label_size = is_dot ? 0 : label_size + 1;
        digits = is_dot ? 0 : digits + (strchr(DIGITS, text.at[i]) != nullptr);
        if (label_size > LABEL_SIZE_MAX)
            return false;
    }
    return digits < label_size && text.at[0] != '-';
}

bool host_port_is_onion(const char *host)
{
    size_t size = strlen(host), ending_size = strlen(".onion");
    size -= size > 0 && host[size - 1] == '.' ? 1 : 0;
    return size > ending_size && strncasecmp(host + size - ending_size, ".onion", ending_size) == 0;
}

bool host_port_parse(struct text_span text, char host[CONFIG_HOST_SIZE], uint16_t *port,
                     struct error *wrong)
{
    const char *colon = memrchr(text.at, ':', text.size);
    if (colon == nullptr || !parse_port(colon + 1, text.at + text.size, port))
        return error_set(wrong, NO_PORT);
    return parse_host(text.at, (size_t)(colon - text.at), host) ||
           error_set(wrong, "has no valid host before the port");
}

bool host_port_parse_partly(const char *text, char host[CONFIG_HOST_SIZE], uint16_t *port,
                            struct error *wrong)
{
    const char *end = text + strlen(text), *colon = strrchr(text, ':');
    host[0] = '\0';
    *port = 0;
    if (text + strspn(text, DIGITS) == end)
        return text == end || parse_port(text, end, port) || error_set(wrong, NO_PORT);
    if (colon != nullptr && strchr(colon, ']') == nullptr) {
        if (!parse_port(colon + 1, end, port))
            return error_set(wrong, NO_PORT);
        end = colon;
    }
    if (end == text)
        return true;
    if (!parse_host(text, (size_t)(end - text), host) ||
        (text[0] != '[' && host[strspn(host, NAME_CHARACTERS)] != '\0'))
        return error_set(wrong, "has no valid host (an IPv6 address needs brackets)");
    if (strcmp(host, "0.0.0.0") == 0 || strcmp(host, "::") == 0)
        return error_set(wrong, "is an address to listen on, which no client can connect to");
    return true;
}
