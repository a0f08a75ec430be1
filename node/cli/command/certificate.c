// `shoal certificate request|install`: the node's side of an offline authority key of Stratum V2.
// Both work on the files of the data directory, because a node without a certificate cannot start.
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/api/backup/folder.h"
#include "node/base/text/calendar.h"
#include "node/cli/command/line.h"
#include "node/cli/command/operate.h"
#include "node/config/values/text_file.h"
#include "node/mining/miners/v2_keys.h"

static int request(const struct command_line *line)
{
    char text[V2_SERVER_KEY_TEXT_SIZE];
    struct curve_x server;
    struct error error;
    struct env env;
    struct log *log = log_new_silent();
    backup_use_rights_of(line->config.data);
    bool has_key =
        (net_env_init(&env, log) || error_set(&error, "no random numbers from the system")) &&
        v2_keys_request(line->config.data, &env, &server, &error);
    bool can_start = v2_keys_are_usable(line->config.data);
    backup_use_own_rights();
    log_free(log);
    if (!has_key)
        return command_fail(EXIT_FAILED, "%s", error.text);
    v2_server_key_write(&server, text);
    printf("%s\n", text);
    fflush(stdout);
    fprintf(stderr, "This server key is not secret. On the machine with the authority key, "
                    "run:\nshoal authority sign KEY-FILE SERVER-KEY > FILE\n");
    if (!can_start)
        fprintf(stderr, "shoal: warning: the node cannot start until you install a certificate for "
                        "this key\n");
    return EXIT_OK;
}

// The key in the settings of miners. A running node has it even after its file was moved away.
static bool find_authority(const char *data, struct node_client *node, char out[V2_URL_KEY_SIZE])
{
    struct curve_x key;
    struct error ignored;
    struct json *status = node == nullptr ? nullptr : node_client_get(node, "status", &ignored);
    bool is_found = status != nullptr &&
                    json_to_text(json_get(json_get(json_root(status), "stratum"), "authority_key"),
                                 out, V2_URL_KEY_SIZE);
    json_free(status);
    if (is_found)
        return true;
    backup_use_rights_of(data);
    is_found = v2_keys_find_authority(data, &key);
    backup_use_own_rights();
    v2_url_write_key(&key, out);
    return is_found;
}

static bool save(const struct command_line *line, struct node_client *node,
                 const struct v2_whole_certificate *certificate, struct error *error)
{
    const char *data = line->config.data;
    char present[V2_URL_KEY_SIZE], signer[V2_URL_KEY_SIZE];
    v2_url_write_key(&certificate->authority, signer);
    if (!command_line_has(line, "new-authority") && find_authority(data, node, present) &&
        strcmp(present, signer) != 0)
        return error_set(error,
                         "the certificate is signed by the authority %s, but this node has %s. "
                         "Sign it with that key, or use --new-authority and enter the new key in "
                         "all miners with Stratum V2",
                         signer, present);
    backup_use_rights_of(data);
    bool is_saved = v2_keys_install(data, certificate, net_wall_clock(nullptr), error);
    backup_use_own_rights();
    return is_saved;
}

// /dev/stdin would not do: it cannot be opened for a socket, or for the terminal of another user.
static bool read_input(struct v2_whole_certificate *certificate, struct error *error)
{
    uint8_t bytes[V2_CERTIFICATE_FILE_MAX], decoded[2 * sizeof(bytes)];
    size_t size = 0;
    ssize_t part;
    while ((part = read(STDIN_FILENO, bytes + size, sizeof(bytes) - size)) > 0)
        size += (size_t)part;
    struct buffer text = buffer_init_fixed(decoded, sizeof(decoded));
    if (!text_file_decode(bytes, size, &text, error))
        return error_prefix(error, "the input cannot be read: ");
    return v2_certificate_text_read(decoded, text.size, certificate, error) ||
           error_set(error, "the input %s; copy the certificate again", error->text);
}

static int install(const struct command_line *line, struct node_client *node)
{
    const char *path = line->arguments[0];
    struct v2_whole_certificate certificate = {};
    char until[CALENDAR_TEXT_SIZE];
    struct error error;
    bool is_read = strcmp(path, "-") == 0 ? read_input(&certificate, &error)
                                          : v2_keys_read_certificate(path, &certificate, &error);
    if (!is_read || !save(line, node, &certificate, &error))
        return command_fail(EXIT_FAILED, "not installed: %s", error.text);
    calendar_write_time(certificate.sent.valid_until, 0, until);
    printf("installed; valid until %s UTC\n", until);
    if (node == nullptr)
        printf("no node runs; its next start uses the certificate\n");
    int status = node == nullptr ? EXIT_OK : command_operate_reload(node);
    fflush(stdout);
    if (status == EXIT_OK && backup_has(line->config.data, AUTHORITY_FILE_NAME))
        fprintf(stderr,
                "The node no longer needs %s/" AUTHORITY_FILE_NAME
                ". If the key that has signed is safe offline, delete the file, and run "
                "\"shoal reload\".\n",
                line->config.data);
    return status;
}

int command_certificate(struct command_line *line)
{
    struct error error;
    // Without sudo, the command cannot read the service's configuration, and looks in $HOME.
    if (!backup_has(line->config.data, ".")) {
        error_set(&error, "cannot open the data directory \"%.300s\"; create it, or set --data DIR",
                  line->config.data);
        command_fail_unreached(line, error.text);
        return EXIT_FAILED;
    }
    if (strcmp(line->verb->name, "request") == 0)
        return request(line);
    struct node_client *node = node_client_open(line->config.data, &error);
    int status = install(line, node);
    node_client_close(node);
    return status;
}
