#include "node/io/daemon/own_login.h"
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/base/encoding/hex.h"
#include "node/config/values/proxy_url.h"
#include "node/io/daemon/cookie.h"
#include "node/io/daemon/local.h"
#include "node/io/private_file.h"

#define USER           "shoal:"
#define PASSWORD_BYTES 32
// A random password of this size needs no random salt, and a fixed one keeps the line constant.
#define SALT "00"

static bool create(const char *path, struct error *error)
{
    uint8_t secret[PASSWORD_BYTES];
    char line[sizeof(USER) + 2 * sizeof(secret)] = USER;
    randombytes_buf(secret, sizeof(secret));
    hex_encode(secret, sizeof(secret), line + strlen(USER));
    bool is_written = private_file_write(path, line, strlen(line), error);
    sodium_memzero(secret, sizeof(secret));
    sodium_memzero(line, sizeof(line));
    return is_written;
}

static void hash_login(const struct cookie *cookie, struct own_login *login)
{
    crypto_auth_hmacsha256_state state;
    uint8_t hash[crypto_auth_hmacsha256_BYTES];
    char hex[2 * sizeof(hash) + 1];
    crypto_auth_hmacsha256_init(&state, (const uint8_t *)SALT, strlen(SALT));
    crypto_auth_hmacsha256_update(&state, (const uint8_t *)cookie->password,
                                  strlen(cookie->password));
    crypto_auth_hmacsha256_final(&state, hash);
    hex_encode(hash, sizeof(hash), hex);
    snprintf(login->rpcauth, sizeof(login->rpcauth), "%s:" SALT "$%s", cookie->user, hex);
}

bool own_login_open(const char *data, struct own_login *login, struct error *error)
{
    // Any chain will do: cookie_read needs it only for its error text, which is not used here.
    struct cookie cookie = {.params = chain_params_row(0)};
    local_own_cookie_path(data, cookie.path, sizeof(cookie.path));
    if (access(cookie.path, F_OK) != 0 && errno == ENOENT && !create(cookie.path, error))
        return false;
    cookie_read(&cookie);
    bool is_read = !error_is_set(&cookie.error) && cookie.password[0] != '\0';
    if (is_read)
        hash_login(&cookie, login);
    else
        error_set(error,
                  "%s is damaged or cannot be read: delete it, and the node creates a new login",
                  cookie.path);
    sodium_memzero(&cookie, sizeof(cookie));
    return is_read;
}

// The daemon announces found blocks, which would reveal the address that the node hides.
static void write_proxy(const char *text, struct buffer *out)
{
    struct proxy_url proxy;
    struct error ignored;
    char name[PROXY_URL_NAME_SIZE];
    if (text[0] != '\0' && proxy_url_parse(text, &proxy, &ignored)) {
        proxy_url_name(&proxy, name);
        write_format(out, "proxy=%s\nlisten=0\n", name);
    }
    sodium_memzero(&proxy, sizeof(proxy));
}

void own_login_write_conf(const struct own_login *login, const struct chain_params *chain,
                          const char *proxy, struct buffer *out)
{
    if (chain->daemon_folder != nullptr) // also the option that selects this test network
        write_format(out, "%s=1\n", chain->daemon_folder);
    write_text(out, "disablewallet=1\n");
    if (chain->daemon_prune_mib > 0)
        write_format(out, "prune=%u\n", (unsigned)chain->daemon_prune_mib);
    if (chain->daemon_size_option != nullptr)
        write_format(out, "%s\n", chain->daemon_size_option);
    write_proxy(proxy, out);
    write_format(out, "%s\nrpcauth=%s\n", chain->daemon_rpc_option, login->rpcauth);
}
