// `shoal authority new|sign`: the work of the machine that keeps the authority key of Stratum V2
// offline. Needs no node, configuration or network. certificate.c is the node's side.
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "node/base/secret.h"
#include "node/base/text/calendar.h"
#include "node/base/text/units.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/config/values/text_file.h"
#include "node/io/net/loop.h"
#include "node/mining/miners/v2_keys.h"

#define FILE_MAX   4096 // bytes
#define DAY_S      86400
#define LIFETIME_S (180 * DAY_S)

static struct curve_x public_text(const uint8_t secret[CURVE_SECRET_SIZE],
                                  char out[V2_URL_KEY_SIZE])
{
    struct curve_x key = {};
    (void)curve_public(secret, &key); // the secret was validated when read or created
    v2_url_write_key(&key, out);
    return key;
}

static int create(const struct command_line *line, const struct env *env,
                  uint8_t secret[CURVE_SECRET_SIZE])
{
    const char *path = line->arguments[0];
    char text[V2_URL_KEY_SIZE];
    struct error error;
    if (!private_file_check_unused(path, &error))
        return command_fail(EXIT_FAILED, "%s; choose another name", error.text);
    if (!v2_keys_create_secret(path, env, secret, &error))
        return command_fail(EXIT_FAILED, "%s", error.text);
    public_text(secret, text);
    printf("%s\n", text);
    fflush(stdout);
    fprintf(stderr, "This is the public key for the settings of miners. Keep the file secret, and "
                    "keep a copy of it.\n");
    return EXIT_OK;
}

// File modes only cause a warning: the usual file system of a USB stick has none.
static bool read_key(const char *path, uint8_t secret[CURVE_SECRET_SIZE], struct error *error)
{
    struct stat status;
    struct buffer bytes = buffer_init(FILE_MAX);
    bool is_read = text_file_read_bytes(path, FILE_MAX, &bytes, error);
    bool is_key = is_read && v2_keys_decode_secret(&bytes, secret, error);
    secret_clear(&bytes);
    if (!is_read || error->code == ERROR_NOT_UTF8)
        return error_prefix(error, "cannot read the authority key \"%.300s\": ", path);
    if (!is_key)
        return error_set(error,
                         "\"%.300s\" is damaged, or is not an authority key; use a copy of the "
                         "node's " AUTHORITY_FILE_NAME ", or the file of \"shoal authority new\"",
                         path);
    if (stat(path, &status) == 0 && S_ISREG(status.st_mode) && (status.st_mode & 077) != 0)
        fprintf(stderr, "shoal: warning: other users of this machine can read the authority key: "
                        "run chmod 600 on it\n");
    return true;
}

static int print_certificate(const struct v2_whole_certificate *certificate, const char *authority)
{
    char text[V2_CERTIFICATE_TEXT_SIZE], from[CALENDAR_TEXT_SIZE], until[CALENDAR_TEXT_SIZE];
    v2_certificate_text_write(certificate, text);
    struct buffer out = buffer_init(sizeof(text));
    write_text(&out, text);
    int status = command_print(&out);
    if (status != EXIT_OK)
        return status;
    if (fflush(stdout) != 0)
        return command_fail(EXIT_FAILED, "cannot write the certificate: %s", strerror(errno));
    calendar_write_time(certificate->sent.valid_from, 0, from);
    calendar_write_time(certificate->sent.valid_until, 0, until);
    fprintf(stderr,
            "Signed by the authority %s.\nValid from %s until %s UTC.\n"
            "At the node, run: shoal certificate install FILE\n",
            authority, from, until);
    return EXIT_OK;
}

static int sign(const struct command_line *line, const struct env *env,
                uint8_t secret[CURVE_SECRET_SIZE])
{
    const char *length = command_line_value(line, "for");
    struct v2_whole_certificate certificate;
    char authority[V2_URL_KEY_SIZE];
    struct error error;
    int64_t lifetime_s = LIFETIME_S;
    // The lower bound catches "90" and "6m", which mean seconds and minutes.
    if (length != nullptr && (!units_parse_duration(length, &lifetime_s) || lifetime_s < DAY_S))
        return command_fail(EXIT_MISUSED, "--for: \"%.60s\" must be from 1d to 3650d, such as 90d",
                            length);
    // The message does not repeat the argument, which may be a secret that was pasted by mistake.
    if (!v2_server_key_read(line->arguments[1], &certificate.server))
        return command_fail(EXIT_MISUSED,
                            "SERVER-KEY is incomplete, has a typing error, or is another kind of "
                            "key; it begins with \"" V2_SERVER_KEY_PREFIX
                            "\", and \"shoal certificate request\" prints it at the node");
    if (!read_key(line->arguments[0], secret, &error))
        return command_fail(EXIT_FAILED, "%s", error.text);
    if (!v2_certificate_set_period(&certificate.sent, net_wall_clock(nullptr), lifetime_s))
        return command_fail(EXIT_FAILED, "the clock of this machine is wrong; set it first");
    certificate.authority = public_text(secret, authority);
    // Server and authority key files have the same format, so they can be mixed up. A node that
    // signed itself would hold its authority key again.
    if (memcmp(&certificate.authority, &certificate.server, sizeof(certificate.server)) == 0)
        return command_fail(EXIT_FAILED,
                            "\"%.300s\" is the node's server key; sign with the authority key",
                            line->arguments[0]);
    (void)v2_certificate_sign_period(&certificate.sent, secret, &certificate.server, env);
    return print_certificate(&certificate, authority);
}

int command_authority(struct command_line *line)
{
    uint8_t secret[CURVE_SECRET_SIZE];
    struct env env;
    struct log *log = log_new_silent();
    int (*run)(const struct command_line *, const struct env *, uint8_t[CURVE_SECRET_SIZE]) =
        strcmp(line->verb->name, "new") == 0 ? create : sign;
    int status = net_env_init(&env, log)
                     ? run(line, &env, secret)
                     : command_fail(EXIT_FAILED, "no random numbers from the system");
    sodium_memzero(secret, sizeof(secret));
    log_free(log);
    return status;
}
