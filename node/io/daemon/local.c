#include "node/io/daemon/local.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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
    for (size_t i = 0; (row = chain_params_row(i)) != NULL; i++) {
        if (strcmp(row->daemon_name, params->daemon_name) == 0)
            return strcmp(row->daemon_product, params->daemon_product) == 0 ? NULL
                                                                            : row->daemon_product;
    }
    return NULL;
}

void local_own_cookie_path(const char *data, char *path, size_t size)
{
    snprintf(path, size, "%s/daemon.cookie", data);
}

void local_cookie_path(const struct chain_params *params, const char *data, size_t i, char *path,
                       size_t size)
{
    char coin[LOCAL_WORD_SIZE], folder[32] = "";
    const char *home = getenv("HOME");
    local_coin_word(params, coin);
    if (params->daemon_folder != NULL)
        snprintf(folder, sizeof(folder), "%s/", params->daemon_folder);
    if (i == 0)
        snprintf(path, size, "%.400s/.%s/%s.cookie", home == NULL ? "" : home, coin, folder);
    else if (i == 1)
        snprintf(path, size, "%.400s/.%s/%s.conf", home == NULL ? "" : home, coin, coin);
    else if (i == 2)
        snprintf(path, size, "/var/lib/%sd/%s.cookie", coin, folder);
    else if (i == LOCAL_OWN_COOKIE)
        local_own_cookie_path(data, path, size);
    else
        snprintf(path, size, "/home/%s/.%s/%s.cookie", coin, coin, folder);
}

const char *local_config_key(const struct chain_params *params)
{
    return aux_chain_by_name(params->name) != NULL ? "aux-daemon" : "daemon";
}
