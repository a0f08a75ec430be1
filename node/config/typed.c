#include "node/config/typed.h"
#include <stdio.h>
#include <string.h>
#include "node/base/hex.h"
#include "node/base/plain_text.h"
#include "node/base/url.h"
#include "node/config/config_check.h"
#include "node/config/daemon_setting.h"

#define TOO_MANY_SEEDS "Enter eight seeds at most."

static bool fail(struct error *problem, const char *text)
{
    return error_set(problem, "%s", text);
}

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
    struct buffer whole;
    if (url[0] == '\0')
        return true;
    // A URL has = only behind its scheme or its user, so a line such as rpcconnect=HOST is none.
    if (url[strcspn(url, "=:/")] == '=' && daemon_setting_advice(url) != NULL)
        return fail(problem,
                    "This is a line of the full node's own configuration. Write the URL as "
                    "http://192.168.1.20:8332, with the values of rpcconnect and rpcport.");
    if (has_separator(url))
        return fail(problem, "The URL has a line break, a space, a comma or a quote. Write it as "
                             "http://192.168.1.20:8332, and the password in its own field.");
    if (!config_read_daemon(url, &wrong))
        return error_set(problem, "The URL %s. Write it as http://192.168.1.20:8332.", wrong.text);
    if ((user[0] == '\0' && password[0] == '\0') || url_split(url).has_login)
        return true;
    memcpy(typed, url, sizeof(typed));
    const char *host = url_split(typed).rest.at;
    buffer_init_fixed(&whole, url, CONFIG_TEXT_SIZE);
    write_bytes(&whole, typed, (size_t)(host - typed));
    hex_percent_write(&whole, user);
    write_text(&whole, ":");
    hex_percent_write(&whole, password);
    write_format(&whole, "@%s", host);
    write_u8(&whole, '\0');
    return !whole.failed || fail(problem, "The URL is too long.");
}

bool typed_next_word(const char **rest, char word[CONFIG_TEXT_SIZE])
{
    struct text_span plain = plain_text_next_word(rest);
    if (plain.size > 0)
        snprintf(word, CONFIG_TEXT_SIZE, "%.*s", (int)plain.size, plain.at);
    return plain.size > 0;
}

bool typed_seeds(const char *text, struct config_list *seeds, struct error *problem)
{
    char word[CONFIG_TEXT_SIZE];
    struct error wrong;
    char mark = strchr(text, '/') != NULL ? '/' : ':';
    memset(seeds, 0, sizeof(*seeds));
    if (config_read_seeds(text, seeds, &wrong))
        return true;
    if (seeds->count == CONFIG_LIST_MAX)
        return fail(problem, TOO_MANY_SEEDS);
    memset(seeds, 0, sizeof(*seeds));
    while (typed_next_word(&text, word)) {
        if (strchr(word, mark) == NULL || !config_read_seed(word, &wrong))
            continue;
        if (seeds->count == CONFIG_LIST_MAX)
            return fail(problem, TOO_MANY_SEEDS);
        snprintf(seeds->items[seeds->count++], CONFIG_TEXT_SIZE, "%s", word);
    }
    return seeds->count > 0 ||
           error_set(problem,
                     "The seed %s. Enter HOST or HOST:PORT of a running node of the pool, or the "
                     "line that it shows on the Peers page and by \"shoal dht\".",
                     wrong.text);
}
