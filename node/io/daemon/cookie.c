#include "node/io/daemon/cookie.h"
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/base/plain_text.h"
#include "node/io/daemon/local.h"

#define FILE_SIZE_MAX 384

void cookie_describe_unread(const struct chain_params *params, const char *path, int reason,
                            char error[DAEMON_ERROR_SIZE])
{
    const char *name = params == NULL ? "the daemon" : params->daemon_name;
    bool has_options = params == NULL || params->daemon_rpc_option != NULL; // devchain has flags
    bool has_perms = params != NULL && params->daemon_has_cookie_perms;
    struct buffer text;
    buffer_init_fixed(&text, error, DAEMON_ERROR_SIZE - 1);
    write_format(&text, "cannot read the cookie file %.120s (%.40s): ", path, strerror(reason));
    if (reason != EACCES && reason != EPERM)
        write_format(&text, "correct the path or start %s%s", name,
                     has_options ? "; if it has an rpcpassword it writes no cookie file, and the "
                                   "node needs that password"
                                 : "");
    else if (has_options)
        write_format(&text,
                     "set rpcauth, or rpcuser and rpcpassword, for %s, and give the node "
                     "that user and password%s",
                     name,
                     has_perms ? "; or set rpccookieperms=group (from Bitcoin Core 28) and add "
                                 "this user to its group"
                               : " in place of the cookie file");
    else
        write_format(&text, "run %s as this user, or with a user and password", name);
    error[text.size] = '\0';
}

static bool take_line(struct cookie *cookie, struct text_span text)
{
    struct text_span line = plain_text_trim(plain_text_line(&text));
    const char *colon = memchr(line.at, ':', line.size);
    size_t user_size = colon == NULL ? 0 : (size_t)(colon - line.at);
    size_t password_size = colon == NULL ? 0 : line.size - user_size - 1;
    if (colon == NULL || user_size >= HTTP_SECRET_SIZE || password_size >= HTTP_SECRET_SIZE)
        return false;
    snprintf(cookie->user, sizeof(cookie->user), "%.*s", (int)user_size, line.at);
    snprintf(cookie->password, sizeof(cookie->password), "%.*s", (int)password_size, colon + 1);
    return true;
}

static ssize_t read_file(const char *path, char bytes[FILE_SIZE_MAX])
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t size = file >= 0 ? read(file, bytes, FILE_SIZE_MAX) : -1;
    int reason = errno;
    if (file >= 0)
        close(file);
    errno = reason;
    return size;
}

// Returns the errno of a file that cannot be read, else 0.
static int read_path(struct cookie *cookie)
{
    char bytes[FILE_SIZE_MAX], text[2 * FILE_SIZE_MAX];
    ssize_t size = read_file(cookie->path, bytes);
    if (size < 0) {
        int reason = errno;
        cookie_describe_unread(cookie->params, cookie->path, reason, cookie->error);
        return reason;
    }
    struct buffer plain;
    buffer_init_fixed(&plain, text, sizeof(text) - 1);
    plain_text_decode(bytes, (size_t)size, &plain);
    if (!take_line(cookie, (struct text_span){text, plain.size}))
        snprintf(cookie->error, DAEMON_ERROR_SIZE,
                 "cookie file %.150s does not contain user:password: check that it is the one that "
                 "%s writes",
                 cookie->path, cookie->params->daemon_name);
    explicit_bzero(bytes, sizeof(bytes));
    explicit_bzero(text, sizeof(text));
    return 0;
}

static void describe_search(struct cookie *cookie, char paths[][COOKIE_PATH_SIZE])
{
    struct buffer text;
    buffer_init_fixed(&text, cookie->error, DAEMON_ERROR_SIZE - 1);
    write_format(&text, "%s on this machine needs a password, and no cookie file fits (tried",
                 cookie->params->daemon_name);
    for (size_t i = 0; i < LOCAL_COOKIES_COUNT; i++)
        write_format(&text, "%s %.*s", i == 0 ? "" : ",", i == 0 ? 100 : 50, paths[i]);
    const char *key = local_config_key(cookie->params);
    write_format(&text, "): set %s-cookie, or %s-user and %s-password", key, key, key);
    cookie->error[text.size] = '\0';
}

static void search(struct cookie *cookie)
{
    char paths[LOCAL_COOKIES_COUNT][COOKIE_PATH_SIZE];
    size_t first = 0;
    for (size_t i = 0; i < LOCAL_COOKIES_COUNT; i++) {
        local_cookie_path(cookie->params, i, paths[i], COOKIE_PATH_SIZE);
        first = strcmp(paths[i], cookie->path) == 0 ? i : first;
    }
    describe_search(cookie, paths);
    for (size_t i = 0; i < LOCAL_COOKIES_COUNT && cookie->error[0] != '\0'; i++) {
        struct cookie other = {.params = cookie->params};
        memcpy(other.path, paths[(first + i) % LOCAL_COOKIES_COUNT], COOKIE_PATH_SIZE);
        int reason = read_path(&other);
        bool is_new =
            strcmp(other.user, cookie->user) != 0 || strcmp(other.password, cookie->password) != 0;
        if (other.error[0] == '\0' && is_new)
            *cookie = other;
        else if (reason == EACCES) // a daemon of another user
            memcpy(cookie->error, other.error, DAEMON_ERROR_SIZE);
        explicit_bzero(&other, sizeof(other));
    }
}

void cookie_read(struct cookie *cookie)
{
    if (cookie->is_searched)
        search(cookie);
    else
        (void)read_path(cookie);
}
