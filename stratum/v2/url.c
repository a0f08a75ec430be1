#include "stratum/v2/url.h"

#include "node/base/addresses/url.h"
#include "node/coin/base58.h"

#define SCHEME "stratum2+tcp"

// In front of x, in the base58check payload of a key.
static const uint8_t key_version[2] = {1, 0};

bool v2_url_read_key(const char *text, size_t size, struct curve_x *key)
{
    uint8_t payload[sizeof key_version + sizeof key->bytes];
    if (base58check_decode(text, size, payload, sizeof payload) != BASE58_OK ||
        memcmp(payload, key_version, sizeof key_version) != 0)
        return false;
    memcpy(key->bytes, payload + sizeof key_version, sizeof key->bytes);
    return true;
}

enum v2_url_result v2_url_parse(const char *text, struct v2_url *url)
{
    const struct url parts = url_split(text);
    if (!url_part_is(parts.scheme, SCHEME))
        return V2_URL_OTHER_SCHEME;
    if (parts.has_login || parts.address.size == 0 || parts.address.size >= sizeof url->address)
        return V2_URL_BAD_ADDRESS;
    memcpy(url->address, parts.address.at, parts.address.size);
    url->address[parts.address.size] = '\0';

    const char *key = parts.tail.at;
    key += *key == '/';
    url->has_authority = *key != '\0';
    if (!url->has_authority)
        return V2_URL_OK;
    return v2_url_read_key(key, strlen(key), &url->authority) ? V2_URL_OK : V2_URL_BAD_KEY;
}

const char *v2_url_result_text(enum v2_url_result result)
{
    switch (result) {
    case V2_URL_OK:
        return "valid URL";
    case V2_URL_OTHER_SCHEME:
        return "URL does not begin with " SCHEME "://";
    case V2_URL_BAD_ADDRESS:
        return "URL without a valid HOST:PORT";
    case V2_URL_BAD_KEY:
        return "key at the end of the URL is incomplete or has a typing error";
    }
    return "invalid URL";
}

void v2_url_write_key(const struct curve_x *authority, char out[V2_URL_KEY_SIZE])
{
    uint8_t payload[sizeof key_version + sizeof authority->bytes];
    char key[BASE58_TEXT_MAX];
    memcpy(payload, key_version, sizeof key_version);
    memcpy(payload + sizeof key_version, authority->bytes, sizeof authority->bytes);
    base58check_encode(payload, sizeof payload, key);
    memcpy(out, key, V2_URL_KEY_SIZE); // the version gives all keys the same length
}
