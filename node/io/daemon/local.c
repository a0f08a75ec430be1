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

void local_cookie_path(const struct chain_params *params, size_t i, char *path, size_t size)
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
    else
        snprintf(path, size, "/home/%s/.%s/%s.cookie", coin, coin, folder);
}

const char *local_config_key(const struct chain_params *params)
{
    return aux_chain_by_name(params->name) != NULL ? "aux-daemon" : "daemon";
}
