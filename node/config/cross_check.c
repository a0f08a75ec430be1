// The checks that run after all layers have been read, because they need several keys or the data
// directory. check.c has the checks of single values.
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/coin/address_factory.h"
#include "node/config/check.h"
#include "node/config/reader.h"
#include "node/config/setup.h"

// The first required key without a value, or whose default file does not exist; nullptr if none.
static const struct config_row *find_missing(const struct config *config)
{
    const struct config_row *row;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        bool is_default_file =
            row->kind == CONFIG_POOL_VALUE && config->given[i] == CONFIG_LAYER_DEFAULT;
        if (row->is_required && (config_row_is_empty(row, config) ||
                                 (is_default_file && access(row->default_text, F_OK) != 0)))
            return row;
    }
    return nullptr;
}

bool config_is_complete(const struct config *config)
{
    return find_missing(config) == nullptr &&
           (config->daemon.urls.count > 0 || config_setup_needs_no_daemon(config));
}

static bool check_required(struct config_reader *reader)
{
    const struct config_row *row = find_missing(reader->config);
    char variable[64];
    if (row == nullptr)
        return true;
    config_variable(row->name, variable);
    return config_reader_fail(reader,
                              "%s: missing; set --%s %s, %s or \"%s\" in the file; it must be %s. "
                              "Or choose it in a browser: shoal node --setup",
                              row->name, row->name, row->value_name, variable, row->name,
                              row->range);
}

static bool check_http(struct config_reader *reader)
{
    const struct config *config = reader->config;
    bool has_cert = config->http_tls_cert[0] != '\0', has_key = config->http_tls_key[0] != '\0';
    if (config->http_listen[0] == '\0')
        return true;
    if (has_cert != has_key)
        return config_reader_fail(reader, "%s: missing; TLS needs http-tls-cert and http-tls-key",
                                  has_cert ? "http-tls-key" : "http-tls-cert");
    if (config_address_is_home(config->http_listen) || has_cert || config->http_plain)
        return true;
    return config_reader_fail(
        reader,
        "http-listen: \"%s\" is a public address, which needs TLS: set --http-tls-cert and "
        "--http-tls-key, or listen on 127.0.0.1 behind a TLS proxy. --http-plain 1 allows it "
        "without TLS; passwords and tokens are then readable on the network",
        config->http_listen);
}

static bool check_public(struct config_reader *reader)
{
    const struct config *config = reader->config;
    return !config->stratum_public || config->peer_listen.count > 0 ||
           config_reader_fail(reader, "stratum-public: needs peer-listen, whose port the miners of "
                                      "other nodes use");
}

static bool check_temperature(struct config_reader *reader)
{
    return reader->config->temperature_limit_c == 0 || reader->config->devices ||
           config_reader_fail(reader, "temperature-limit: needs the readings of the miners; set "
                                      "devices = 1, or remove the limit");
}

static bool has_unknown_placeholder(const char *pattern, bool is_password)
{
    static const char *const names[] = {UPSTREAM_ADDRESS, UPSTREAM_WORKER, UPSTREAM_AUX_ADDRESS,
                                        UPSTREAM_OPTIONS};
    for (const char *at = pattern; (at = strchr(at, '{')) != nullptr; at++) {
        bool is_known = false;
        for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
            is_known = is_known || strncmp(at, names[i], strlen(names[i])) == 0;
        // A password may contain a brace of its own; only a word in braces is a misspelling.
        size_t letters = strspn(at + 1, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_- ");
        if (!is_known && (!is_password || (letters > 0 && at[1 + letters] == '}')))
            return true;
    }
    return false;
}

#define UNKNOWN_PLACEHOLDER                                                                        \
    "has unknown text in braces; only {address}, {worker}, {doge} and {options} are replaced"

static bool check_upstream(struct config_reader *reader)
{
    const char *user = reader->config->upstream_user;
    if (reader->config->upstream_share > 0 && reader->config->upstream_url.count == 0)
        return config_reader_fail(
            reader, "upstream-share: needs a fall-back pool (upstream-url); add one, or "
                    "set the part to 0");
    if (user[0] == '\0')
        return config_reader_fail(reader, "upstream-user: empty; must be a user name such as "
                                          "{address}.{worker}");
    if (has_unknown_placeholder(user, false))
        return config_reader_fail(reader, "upstream-user: \"%s\" " UNKNOWN_PLACEHOLDER, user);
    return !has_unknown_placeholder(reader->config->upstream_password, true) ||
           config_reader_fail(reader, "upstream-password: " UNKNOWN_PLACEHOLDER);
}

static bool has_run_before(const struct config *config)
{
    char store[CONFIG_TEXT_SIZE + 8];
    snprintf(store, sizeof(store), "%s/chain", config->data);
    return access(store, F_OK) == 0;
}

// Earlier releases accepted a number such as 85.125. A node that has run before must still start
// with it, so there it remains a warning.
static bool check_numbers(struct config_reader *reader)
{
    return !error_is_set(&reader->ambiguous) || has_run_before(reader->config) ||
           config_reader_fail(reader, "%s", reader->ambiguous.text);
}

// True if a node may have run with the key's value. A backup comes to a directory without a store.
static bool may_be_in_use(const struct config *config, const char *key)
{
    return config_layer_of(config, key) == CONFIG_LAYER_SETUP || has_run_before(config);
}

// A node that may have run with such a user must still start. It logs in with the miners' own
// addresses instead.
static bool check_factory_user(struct config_reader *reader)
{
    const struct config_row *row = config_row_find("upstream-user");
    struct error ignored;
    if (!address_factory_is_in(reader->config->upstream_user))
        return true;
    if (!may_be_in_use(reader->config, row->name))
        return config_reader_fail(reader, "upstream-user: is " ADDRESS_FACTORY_WORDS
                                          "; use your own address or account");
    config_reader_warn(reader,
                       "upstream-user: the value is ignored, because it is " ADDRESS_FACTORY_WORDS
                       "; use your own address or account");
    reader->config->is_upstream_user_ignored = true;
    return config_row_set(row, row->default_text, reader->config, &ignored);
}

// Earlier releases accepted some invalid receivers, such as a bare mail address. A node that has
// run before only warns of them, and reports them as failing while it runs.
static bool check_receivers(struct config_reader *reader)
{
    struct error wrong;
    for (size_t i = 0; i < reader->config->notify.count; i++) {
        if (config_check_receiver(reader->config->notify.items[i], &wrong))
            continue;
        if (!may_be_in_use(reader->config, "notify"))
            return config_reader_fail(reader, "notify: receiver %zu %s", i + 1, wrong.text);
        config_reader_warn(reader, "notify: receiver %zu gets no messages, because it %s", i + 1,
                           wrong.text);
    }
    return true;
}

// No node starts with a malformed URL of a daemon. Earlier releases have started with one of a
// fall-back pool or a collector, so a node that has run before only warns of these.
static bool check_urls(struct config_reader *reader)
{
    const struct config_row *row;
    struct error wrong;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        if (config_check_with_libcurl(row, reader->config, &wrong))
            continue;
        error_set(&wrong, "the value %s; it must be %s", wrong.text, row->range);
        config_error_name_key(reader->config, row->name, &wrong);
        if (row->kind == CONFIG_URLS || !may_be_in_use(reader->config, row->name))
            return config_reader_fail(reader, "%s", wrong.text);
        config_reader_warn(reader, "%s", wrong.text);
    }
    return true;
}

// A backup must open, so a saved mistake is only a warning. The error names the key's source.
static bool refuse_unless_saved(struct config_reader *reader, const char *key, struct error *wrong)
{
    config_error_name_key(reader->config, key, wrong);
    if (config_layer_of(reader->config, key) != CONFIG_LAYER_SETUP)
        return config_reader_fail(reader, "%s", wrong->text);
    config_reader_warn(reader, "%s", wrong->text);
    return true;
}

static bool check_hosts(struct config_reader *reader)
{
    struct error wrong;
    const struct config_list *hosts = &reader->config->http_host;
    for (size_t i = 0; i < hosts->count; i++) {
        const char *name = hosts->items[i];
        if (strchr(name, ':') != nullptr || config_is_host(text_span_of(name))) // with ":": IPv6
            continue;
        error_set(&wrong, "\"%.100s\" is not a host name such as pool.example.org", name);
        return refuse_unless_saved(reader, "http-host", &wrong);
    }
    return true;
}

static bool check_miners_port(struct config_reader *reader)
{
    struct config *config = reader->config;
    const struct config_row *row = config_row_find("stratum-listen");
    if (config->stratum_listen.count + config->stratum_listen_proxied.count > 0 ||
        config->stratum_listen_customers.count > 0 || config->stratum_public)
        return true;
    struct error wrong = error_make("the value is empty, but miners need a port; the default is %s",
                                    row->default_text);
    return refuse_unless_saved(reader, row->name, &wrong) &&
           config_row_set(row, row->default_text, config, &wrong);
}

// Only a warning: miners must not lose their node over a script.
static bool check_program(struct config_reader *reader)
{
    const char *path = reader->config->notify_program;
    if (path[0] != '\0' && access(path, X_OK) != 0)
        config_reader_warn(reader, "notify-program: cannot run \"%.256s\": %s%s", path,
                           strerror(errno),
                           strchr(path, ' ') != nullptr ? "; it takes no arguments" : "");
    return true;
}

bool config_cross_check(struct config_reader *reader)
{
    return check_required(reader) && config_apply_proxy(reader) && check_http(reader) &&
           check_public(reader) && check_upstream(reader) && check_factory_user(reader) &&
           check_numbers(reader) && check_receivers(reader) && check_urls(reader) &&
           check_temperature(reader) && check_hosts(reader) && check_miners_port(reader) &&
           check_program(reader) && config_warn_of_currencies(reader);
}
