#include "node/io/daemon/cookie.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/private.h"
#include "node/config/values/text_file.h"
#include "node/io/daemon/conf.h"
#include "node/io/daemon/conf_file.h"

#define FILE_SIZE_MAX 384

void cookie_describe_unread(const struct chain_params *params, const char *path, int reason,
                            struct error *error)
{
    const char *name = params == nullptr ? "the full node" : params->daemon_product;
    bool has_options =
        params == nullptr || params->daemon_rpc_option != nullptr; // devchain has flags
    bool has_perms = params != nullptr && params->daemon_has_cookie_perms;
    error_set(error,
              "cannot read the cookie file %s (%s): ", private_value("\"%.120s\"", path).text,
              strerror(reason));
    if (reason != EACCES && reason != EPERM)
        error_append(error, "correct the path or start %s%s", name,
                     has_options ? "; if it has an rpcpassword it writes no cookie file, and the "
                                   "node needs that password"
                                 : "");
    else if (has_options)
        error_append(error,
                     "set rpcauth, or rpcuser and rpcpassword, for %s, and give the node "
                     "that user and password%s",
                     name,
                     has_perms ? "; or set rpccookieperms=group (from Bitcoin Core 28) and add "
                                 "this user to its group"
                               : " in place of the cookie file");
    else
        error_append(error, "run %s as this user, or with a user and password", name);
    if (reason == EACCES)
        error_append(error, "; to read the file, this user must also be able to enter each folder "
                            "above it");
}

static bool take(struct cookie *cookie, struct text_span text, struct text_span user,
                 struct text_span password, struct error *wrong)
{
    if (user.size >= HTTP_SECRET_SIZE || password.size >= HTTP_SECRET_SIZE ||
        !plain_text_check(text, user, wrong) || !plain_text_check(text, password, wrong))
        return false;
    snprintf(cookie->user, sizeof(cookie->user), "%.*s", (int)user.size, user.at);
    snprintf(cookie->password, sizeof(cookie->password), "%.*s", (int)password.size, password.at);
    return true;
}

static bool take_line(struct cookie *cookie, struct text_span text, struct error *wrong)
{
    struct text_span remainder = text, line = plain_text_trim(plain_text_line(&remainder));
    const char *colon = memchr(line.at, ':', line.size);
    if (colon == nullptr)
        return false;
    struct text_span user = {line.at, (size_t)(colon - line.at)};
    return take(cookie, text, user, (struct text_span){colon + 1, line.size - user.size - 1},
                wrong);
}

static bool take_settings(struct cookie *cookie, struct text_span text, struct error *wrong)
{
    const char *network = cookie->params->rpc_chain_names[0];
    struct text_span password = daemon_conf_value(text, network, "rpcpassword");
    return password.size > 0 &&
           take(cookie, text, daemon_conf_value(text, network, "rpcuser"), password, wrong);
}

static bool is_configuration(const char *path)
{
    const char *ending = strrchr(path, '.');
    return ending != nullptr && strcmp(ending, ".conf") == 0;
}

static void take_file(struct cookie *cookie, const char *bytes, size_t size)
{
    bool is_conf = is_configuration(cookie->path);
    char *text = memory_new(2 * size + 1, 1);
    struct error wrong = {};
    struct buffer plain = buffer_init_fixed(text, 2 * size + 1);
    bool is_taken =
        text_file_decode(bytes, size, &plain, &wrong) &&
        (is_conf ? take_settings : take_line)(cookie, (struct text_span){text, plain.size}, &wrong);
    const struct error path = private_value("\"%.150s\"", cookie->path);
    if (error_is_set(&wrong))
        error_set_code(&cookie->error, wrong.code, "cookie file %s: %s", path.text, wrong.text);
    else if (!is_taken)
        error_set(&cookie->error,
                  "cookie file %s does not contain %s: check that it is the one that %s %s",
                  path.text, is_conf ? "rpcpassword" : "user:password",
                  cookie->params->daemon_product, is_conf ? "reads" : "writes");
    memory_free_secret(text, plain.size);
}

// Returns the errno of a file that cannot be read, else 0.
static int read_path(struct cookie *cookie)
{
    bool is_conf = is_configuration(cookie->path);
    size_t size_max = is_conf ? DAEMON_CONF_SIZE_MAX : FILE_SIZE_MAX;
    char *bytes = memory_new(size_max, 1);
    ssize_t size = is_conf ? daemon_conf_read(cookie->path, cookie->params, bytes)
                           : daemon_file_read(cookie->path, bytes, size_max);
    int reason = size < 0 ? errno : 0;
    if (size < 0)
        cookie_describe_unread(cookie->params, cookie->path, reason, &cookie->error);
    else
        take_file(cookie, bytes, (size_t)size);
    memory_free_secret(bytes, size_max);
    return reason;
}

static void describe_search(struct cookie *cookie, char paths[][COOKIE_PATH_SIZE])
{
    error_set(&cookie->error,
              "the program at the RPC port on this machine needs a password, and no "
              "cookie file fits (tried");
    for (size_t i = 0; i < LOCAL_OWN_COOKIE; i++) {
        const char *shown = is_configuration(paths[i]) ? strrchr(paths[i], '/') + 1 : paths[i];
        error_append(&cookie->error, "%s %s", i == 0 ? "" : ",",
                     private_value("%.*s", i == 0 ? 100 : 50, shown).text);
    }
    const char *key = local_config_key(cookie->params);
    error_append(&cookie->error,
                 "): if it is %s, enter its login (set %s-cookie, or %s-user and %s-password)",
                 cookie->params->daemon_product, key, key, key);
}

static void search(struct cookie *cookie)
{
    char paths[LOCAL_LOGINS_COUNT][COOKIE_PATH_SIZE];
    enum local_login first = 0;
    for (enum local_login i = 0; i < LOCAL_LOGINS_COUNT; i++) {
        local_login_path(cookie->params, cookie->data, i, paths[i], COOKIE_PATH_SIZE);
        first = strcmp(paths[i], cookie->path) == 0 ? i : first;
    }
    describe_search(cookie, paths);
    for (size_t i = 0; i < LOCAL_LOGINS_COUNT && error_is_set(&cookie->error); i++) {
        struct cookie other = {.params = cookie->params, .file = (first + i) % LOCAL_LOGINS_COUNT};
        memcpy(other.path, paths[other.file], COOKIE_PATH_SIZE);
        int reason = read_path(&other);
        bool is_new =
            strcmp(other.user, cookie->user) != 0 || strcmp(other.password, cookie->password) != 0;
        if (!error_is_set(&other.error) && is_new)
            *cookie = other;
        else if (reason == EACCES || // a daemon of another user
                 other.error.code == ERROR_NOT_UTF8)
            cookie->error = other.error;
        explicit_bzero(&other, sizeof(other));
    }
}

void cookie_read(struct cookie *cookie)
{
    if (cookie->reads_conf) {
        if (!local_configured_url(cookie->params, cookie->other_url))
            cookie->other_url[0] = '\0';
        cookie->remote_advice = local_remote_advice(cookie->params);
    } else if (cookie->is_searched) {
        search(cookie);
    } else {
        (void)read_path(cookie);
    }
}
