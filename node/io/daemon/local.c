#include "node/io/daemon/local.h"
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/encoding/decimal.h"
#include "node/base/memory.h"
#include "node/io/daemon/conf.h"
#include "node/io/daemon/conf_file.h"

#define VALUE_SIZE 448

void local_url(const struct chain_params *params, char url[LOCAL_URL_SIZE])
{
    snprintf(url, LOCAL_URL_SIZE, "http://127.0.0.1:%u", (unsigned)params->rpc_port);
}

void local_coin_word(const struct chain_params *params, char word[LOCAL_WORD_SIZE])
{
    const char *name = params->daemon_name;
    size_t size = strlen(name);
    snprintf(word, LOCAL_WORD_SIZE, "%.*s", (int)(name[size - 1] == 'd' ? size - 1 : size), name);
}

const char *local_namesake(const struct chain_params *params)
{
    const struct chain_params *row;
    for (size_t i = 0; (row = chain_params_row(i)) != nullptr; i++) {
        if (strcmp(row->daemon_name, params->daemon_name) == 0)
            return strcmp(row->daemon_product, params->daemon_product) == 0 ? nullptr
                                                                            : row->daemon_product;
    }
    return nullptr;
}

void local_own_cookie_path(const char *data, char *path, size_t size)
{
    snprintf(path, size, "%s/daemon.cookie", data);
}

static void home_path(const struct chain_params *params, bool is_conf, char *path, size_t size)
{
    char coin[LOCAL_WORD_SIZE];
    const char *home = getenv("HOME");
    local_coin_word(params, coin);
    snprintf(path, size, is_conf ? "%.400s/.%s/%s.conf" : "%.400s/.%s", home == nullptr ? "" : home,
             coin, coin);
}

// Replaces `value` if the daemon's configuration file in the home directory sets the key.
static void read_setting(const struct chain_params *params, const char *key, char value[VALUE_SIZE])
{
    char path[2 * VALUE_SIZE], *bytes = memory_new(DAEMON_CONF_SIZE_MAX, 1);
    home_path(params, true, path, sizeof(path));
    ssize_t size = daemon_conf_read(path, params, bytes);
    struct text_span found = daemon_conf_value(
        (struct text_span){bytes, size < 0 ? 0 : (size_t)size}, params->rpc_chain_names[0], key);
    if (found.size > 0)
        snprintf(value, VALUE_SIZE, "%.*s", (int)found.size, found.at);
    memory_free_secret(bytes, DAEMON_CONF_SIZE_MAX);
}

bool local_configured_url(const struct chain_params *params, char url[LOCAL_URL_SIZE])
{
    char text[VALUE_SIZE] = "";
    uint64_t port = params->rpc_port;
    read_setting(params, "rpcport", text);
    bool has_port = decimal_decode(text, strlen(text), UINT16_MAX, &port);
    snprintf(url, LOCAL_URL_SIZE, "http://127.0.0.1:%u", (unsigned)port);
    return has_port && port != params->rpc_port;
}

const char *local_remote_advice(const struct chain_params *params)
{
    char host[VALUE_SIZE] = "localhost";
    read_setting(params, "rpcconnect", host);
    return strcmp(host, "localhost") == 0 || strncmp(host, "127.", 4) == 0
               ? ""
               : ", because shoal does not follow rpcconnect in its configuration file";
}

// folder: the network's subdirectory in the daemon's data directory, such as "testnet4/", or "".
static void home_cookie_path(const struct chain_params *params, const char *folder, char *path,
                             size_t size)
{
    char usual[VALUE_SIZE], data[VALUE_SIZE], name[VALUE_SIZE] = ".cookie";
    home_path(params, false, usual, sizeof(usual));
    memcpy(data, usual, sizeof(data));
    read_setting(params, "datadir", data);
    read_setting(params, "rpccookiefile", name);
    if (name[0] == '/')
        snprintf(path, size, "%s", name);
    else
        snprintf(path, size, "%s/%s%s", data, folder, name);
    // The daemon's command line may override its configuration file, so fall back to the default.
    if (access(path, F_OK) != 0 && errno == ENOENT)
        snprintf(path, size, "%s/%s.cookie", usual, folder);
}

void local_login_path(const struct chain_params *params, const char *data, enum local_login login,
                      char *path, size_t size)
{
    char coin[LOCAL_WORD_SIZE], folder[32] = "";
    local_coin_word(params, coin);
    if (params->daemon_folder != nullptr)
        snprintf(folder, sizeof(folder), "%s/", params->daemon_folder);
    switch (login) {
    case LOCAL_HOME_COOKIE:
        home_cookie_path(params, folder, path, size);
        return;
    case LOCAL_HOME_CONF:
        home_path(params, true, path, size);
        return;
    case LOCAL_SERVICE_COOKIE:
        snprintf(path, size, "/var/lib/%sd/%s.cookie", coin, folder);
        return;
    case LOCAL_USER_COOKIE:
        snprintf(path, size, "/home/%s/.%s/%s.cookie", coin, coin, folder);
        return;
    case LOCAL_OWN_COOKIE:
        local_own_cookie_path(data, path, size);
        return;
    case LOCAL_LOGINS_COUNT:
        break;
    }
    abort();
}

const char *local_config_key(const struct chain_params *params)
{
    return aux_chain_by_name(params->name) != nullptr ? "aux-daemon" : "daemon";
}
