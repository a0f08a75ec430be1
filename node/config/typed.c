#include "node/config/typed.h"
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/encoding/hex.h"
#include "node/base/encoding/plain_text.h"
#include "node/base/addresses/url.h"
#include "node/config/check.h"
#include "node/config/values/daemon_setting.h"

#define TOO_MANY_SEEDS "Enter eight seeds at most."

// Such a character would end the value in the configuration file, or begin another URL.
static bool has_separator(const char *url)
{
    for (; *url != '\0'; url++) {
        if ((unsigned char)*url <= ' ' || *url == '"' || *url == ',')
            return true;
    }
    return false;
}

bool typed_daemon_url(char url[CONFIG_TEXT_SIZE], const char *user, const char *password,
                      struct error *problem)
{
    char typed[CONFIG_TEXT_SIZE];
    struct error wrong;
    if (url[0] == '\0')
        return true;
    // A URL has = only behind its scheme or its user, so a line such as rpcconnect=HOST is not a
    // URL.
    if (url[strcspn(url, "=:/")] == '=' && daemon_setting_advice(url) != nullptr)
        return error_set(problem,
                         "This is a line of the full node's own configuration. Write the URL as "
                         "http://192.168.1.20:8332, with the values of rpcconnect and rpcport.");
    if (has_separator(url))
        return error_set(problem,
                         "The URL has a line break, a space, a comma or a quote. Write it as "
                         "http://192.168.1.20:8332, and the password in its own field.");
    if (!config_read_daemon(url, &wrong))
        return error_set(problem, "The URL %s. Write it as http://192.168.1.20:8332.", wrong.text);
    if ((user[0] == '\0' && password[0] == '\0') || url_split(url).has_login)
        return true;
    memcpy(typed, url, sizeof(typed));
    const char *host = url_split(typed).remainder.at;
    struct buffer whole = buffer_init_fixed(url, CONFIG_TEXT_SIZE);
    write_bytes(&whole, typed, (size_t)(host - typed));
    hex_percent_write(&whole, user);
    write_text(&whole, ":");
    hex_percent_write(&whole, password);
    write_format(&whole, "@%s", host);
    write_u8(&whole, '\0');
    return !whole.failed || error_set(problem, "The URL is too long.");
}

bool typed_next_word(const char **remainder, char word[CONFIG_TEXT_SIZE])
{
    struct text_span plain = plain_text_next_word(remainder);
    if (plain.size > 0)
        snprintf(word, CONFIG_TEXT_SIZE, "%.*s", (int)plain.size, plain.at);
    return plain.size > 0;
}

bool typed_seeds(const char *text, struct config_list *seeds, struct error *problem)
{
    char word[CONFIG_TEXT_SIZE];
    struct error wrong;
    char mark = strchr(text, '/') != nullptr ? '/' : ':';
    memset(seeds, 0, sizeof(*seeds));
    if (config_read_seeds(text, seeds, &wrong))
        return true;
    if (seeds->count == CONFIG_LIST_MAX)
        return error_set(problem, TOO_MANY_SEEDS);
    memset(seeds, 0, sizeof(*seeds));
    while (typed_next_word(&text, word)) {
        if (strchr(word, mark) == nullptr || !config_read_seed(word, &wrong))
            continue;
        if (seeds->count == CONFIG_LIST_MAX)
            return error_set(problem, TOO_MANY_SEEDS);
        snprintf(seeds->items[seeds->count++], CONFIG_TEXT_SIZE, "%s", word);
    }
    return seeds->count > 0 ||
           error_set(problem,
                     "The seed %s. Enter HOST or HOST:PORT of a running node of the pool, or the "
                     "line that it shows on the Peers page and by \"shoal dht\".",
                     wrong.text);
}

// The digits of "3333" or ":3333"; nullptr for any other word.
static const char *port_digits(const char *word)
{
    word += word[0] == ':' ? 1 : 0;
    return word[0] != '\0' && word[strspn(word, "0123456789")] == '\0' ? word : nullptr;
}

// Puts the port behind the host, where a slash or an #option may follow.
static bool add_port(char pool[CONFIG_TEXT_SIZE], const char *digits, struct error *problem)
{
    char whole[CONFIG_TEXT_SIZE];
    const struct text_span address = url_split(pool).address;
    const char *end = address.at + address.size, *colon = memrchr(address.at, ':', address.size);
    if (colon == nullptr || end[-1] == ']')
        colon = end;
    if (end - colon > 1)
        return url_part_is((struct text_span){colon + 1, (size_t)(end - colon - 1)}, digits) ||
               error_set(problem, "The address %.200s has another port than %.10s. Remove one.",
                         pool, digits);
    if (snprintf(whole, sizeof(whole), "%.*s:%s%s", (int)(colon - pool), pool, digits, end) >=
        (int)sizeof(whole))
        return error_set(problem, "The address is too long.");
    memcpy(pool, whole, strlen(whole) + 1);
    return true;
}

static bool continues_address(const char *pool, const char *word)
{
    const char *slashes = strstr(pool, "//");
    return word[0] == ':' || word[0] == '/' || (slashes != nullptr && slashes[2] == '\0');
}

static bool add_pool_word(struct config_list *pools, const char *word, struct error *problem)
{
    if (pools->count > 0) {
        char *last = pools->items[pools->count - 1];
        const char *digits = port_digits(word);
        size_t size = strlen(last);
        if (strcasecmp(word, "port") == 0 || strcasecmp(word, "port:") == 0)
            return true;
        if (digits != nullptr)
            return add_port(last, digits, problem);
        if (continues_address(last, word) && size + strlen(word) < CONFIG_TEXT_SIZE) {
            memcpy(last + size, word, strlen(word) + 1);
            return true;
        }
    }
    if (pools->count == CONFIG_LIST_MAX)
        return error_set(problem, "Enter eight at most.");
    memcpy(pools->items[pools->count++], word, strlen(word) + 1);
    return true;
}

bool typed_pools(const char *text, const char *port, struct config_list *pools,
                 struct error *problem)
{
    char word[CONFIG_TEXT_SIZE];
    memset(pools, 0, sizeof(*pools));
    if (port[0] != '\0' && port_digits(port) == nullptr)
        return error_set(problem, "The port must be a number, such as 3333.");
    while (typed_next_word(&text, word)) {
        if (!add_pool_word(pools, word, problem))
            return false;
    }
    return port[0] == '\0' || pools->count == 0 || add_pool_word(pools, port, problem);
}
