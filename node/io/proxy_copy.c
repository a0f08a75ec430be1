#include "node/io/proxy_copy.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/base/secret.h"
#include "node/config/proxy.h"
#include "node/io/private_file.h"

// True if the copy is up to date. Most starts thus need no disk write, for which miners would have
// to wait in a live upgrade.
static bool is_current(const char *path, const char *proxy)
{
    struct error ignored;
    struct buffer text = buffer_init(CONFIG_TEXT_SIZE);
    bool is_same =
        private_file_read(path, "the proxy", nullptr, &text, &ignored) == PRIVATE_FILE_READ &&
        text.size == strlen(proxy) && memcmp(text.data, proxy, text.size) == 0;
    secret_clear(&text);
    return is_same;
}

bool proxy_copy_follow(const struct config *config, struct error *error)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    enum config_layer source = config_proxy_source(config);
    snprintf(path, sizeof(path), "%s/" CONFIG_PROXY_COPY, config->data);
    if (config->proxy[0] == '\0' || source == CONFIG_LAYER_FILE)
        return unlink(path) == 0 || errno == ENOENT ||
               error_set(error, "cannot delete \"%.300s\": %s", path, strerror(errno));
    return source != CONFIG_LAYER_SETUP || is_current(path, config->proxy) ||
           private_file_write(path, config->proxy, strlen(config->proxy), error);
}
