#include "node/api/settings/card.h"
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "node/base/memory.h"
#include "node/base/secret.h"
#include "node/config/proxy.h"
#include "node/config/table.h"
#include "node/io/pool/earlier.h"
#include "node/io/private_file.h"
#include "node/io/proxy_copy.h"

#define TOKENS_MAX 128
#define BELONG_MAX 3

// The keys that a browser may set. No key names a program. The only paths are those of cookie
// files, which the node finds itself.
static const struct {
    const char *key;
    // If a flag, the environment or the configuration file sets one of these keys, `key` is locked
    // too. Otherwise the node would send their values to the new address, or use them in the new
    // pool.
    const char *belonging[BELONG_MAX];
} keys[] = {
    {"daemon", {"daemon-user", "daemon-password"}},
    {"daemon-cookie", {nullptr}},
    {"aux-daemon", {"aux-daemon-user", "aux-daemon-password"}},
    {"aux-daemon-cookie", {nullptr}},
    {"borrow-templates", {nullptr}},
    {"lender", {nullptr}},
    {"lend-templates", {nullptr}},
    {"proxy", {nullptr}},
    {"pool", {"seed", "secret", "first-node"}},
    {"seed", {nullptr}},
    {"secret", {"replaced-secrets"}},
    {"rendezvous", {nullptr}},
    {"first-node", {nullptr}},
    {"stratum-listen", {nullptr}},
    {"peer-listen", {nullptr}},
    {"http-listen", {nullptr}},
    {"peer-public", {nullptr}},
    {"upnp", {nullptr}},
    {"stratum-public", {nullptr}},
    {"stratum-device-override", {nullptr}},
    {"upstream-url", {"upstream-password"}},
    {"upstream-user", {nullptr}},
    {"upstream-allow", {nullptr}},
    {"upstream-password", {nullptr}},
    {"upstream-share", {nullptr}},
    {"power-price", {nullptr}},
    {"coin-price", {nullptr}},
    {"aux-coin-price", {nullptr}},
    {"currency", {nullptr}},
    {"devices", {nullptr}},
    {"temperature-limit", {nullptr}},
    {"http-host", {nullptr}},
    {"stratum-address", {nullptr}},
};

const char *settings_key(size_t i)
{
    return i < sizeof(keys) / sizeof(keys[0]) ? keys[i].key : nullptr;
}

static size_t find_key(const char *key)
{
    size_t i = 0;
    while (settings_key(i) != nullptr && strcmp(settings_key(i), key) != 0)
        i++;
    return i;
}

// The secret of an invitation can be replaced here (config/replaced.h).
static bool is_fixed(const struct config *config, const struct config_row *row)
{
    return config->given[config_row_index(row)] > CONFIG_LAYER_SETUP &&
           !(config->is_invited[config_row_index(row)] && strcmp(row->name, "secret") == 0);
}

// running: the node's pool, if the row is `pool`; else nullptr.
static bool is_overridden(const struct config *config, const struct config_row *row,
                          const struct pool *running, struct error *sentence)
{
    char variable[64];
    enum config_layer layer = config->given[config_row_index(row)];
    bool is_invited = config->is_invited[config_row_index(row)];
    const char *name = is_invited ? "pool" : row->name;
    if (!is_fixed(config, row))
        return false;
    config_variable(name, variable);
    if (layer == CONFIG_LAYER_FILE)
        error_set(sentence, "The configuration file %.300s sets %s. ", config->config_file, name);
    else
        error_set(sentence, "The node was started with the %s%s. ",
                  layer == CONFIG_LAYER_FLAG ? "flag --" : "environment variable ",
                  layer == CONFIG_LAYER_FLAG ? name : variable);
    if (running != nullptr) {
        error_append(sentence, "To change the pool, set the new one there, ");
        pool_earlier_advise(config, &running->id, sentence);
    } else if (is_invited) {
        error_append(sentence, "Its invitation sets this. Put a new invitation to this pool there, "
                               "and restart the node");
    } else {
        error_append(sentence, "Change it there, or remove it there to set it here");
        if (strcmp(name, "secret") == 0)
            error_append(sentence, ". Keep a copy of it");
    }
    error_append(sentence, ".");
    return true;
}

bool settings_is_locked(const struct config *config, const struct pool *running, const char *key,
                        struct error *sentence)
{
    size_t at = find_key(key);
    if (strcmp(key, "pool") != 0)
        running = nullptr;
    error_set(sentence, "A browser cannot set %s.", key);
    if (settings_key(at) == nullptr ||
        is_overridden(config, config_row_find(key), running, sentence))
        return true;
    for (size_t i = 0; i < BELONG_MAX && keys[at].belonging[i] != nullptr; i++) {
        const struct config_row *row = config_row_find(keys[at].belonging[i]);
        if (!config_row_is_empty(row, config) && is_overridden(config, row, nullptr, sentence))
            return true;
    }
    return false;
}

bool settings_is_overridden(const struct settings_change *change, const char *key)
{
    return is_fixed(&change->before, config_row_find(key));
}

struct json_value settings_value(const struct settings_change *change, const char *member)
{
    struct json_value root = json_root(change->request);
    return json_get(change->is_first_start ? json_get(root, change->card->name) : root, member);
}

bool settings_member(const struct settings_change *change, const char *member,
                     char out[SETTINGS_TEXT_SIZE])
{
    bool is_given = json_to_text(settings_value(change, member), out, SETTINGS_TEXT_SIZE);
    if (!is_given)
        out[0] = '\0';
    return is_given;
}

bool settings_member_plain(const struct settings_change *change, const char *member,
                           char out[SETTINGS_TEXT_SIZE])
{
    bool is_given = settings_member(change, member, out);
    char *plain = plain_text_value(plain_text_trim(text_span_of(out)));
    size_t size = strlen(plain);
    memcpy(out, plain, size + 1);
    memory_free_secret(plain, size);
    return is_given;
}

enum config_choice settings_member_switch(const struct settings_change *change, const char *member)
{
    struct json_value value = settings_value(change, member);
    if (!json_is_present(value))
        return CONFIG_AUTO;
    return json_text_equals(value, "1") ? CONFIG_ON : CONFIG_OFF;
}

bool settings_refuse(struct settings_change *change, int status, const char *member,
                     const char *format, ...)
{
    assert(change->problems_count < SETTINGS_PROBLEMS_MAX);
    struct settings_problem *added = &change->problems[change->problems_count++];
    added->card = change->card == nullptr ? "" : change->card->name;
    added->problem = (struct api_problem){.status = status, .parameter = member};
    va_list arguments;
    va_start(arguments, format);
    error_set_list(&added->problem.detail, format, arguments);
    va_end(arguments);
    return false;
}

bool settings_fail(struct settings_change *change, const char *member, const char *text)
{
    return settings_refuse(change, 400, member, "%s", text);
}

// The first start skips this check, so the `belonging` keys lock nothing there. The owner has
// entered the setup code, and nothing is stored yet that a new address or pool could misuse.
bool settings_check_lock(struct settings_change *change, const char *member, const char *key)
{
    struct error sentence;
    return change->is_first_start ||
           !settings_is_locked(&change->before, &change->left, key, &sentence) ||
           settings_refuse(change, 409, member, "%s", sentence.text);
}

bool settings_set(struct settings_change *change, const char *member, const char *key,
                  const char *value)
{
    struct error wrong;
    if (!settings_check_lock(change, member, key))
        return false;
    if (settings_is_overridden(change, key))
        return true;
    config_setup_remove(&change->setup, key);
    return value[0] == '\0' || config_setup_set(&change->setup, key, value, &wrong) ||
           settings_refuse(change, 400, member, "The value %s.", wrong.text);
}

bool settings_set_member(struct settings_change *change, const char *member, const char *key)
{
    char text[SETTINGS_TEXT_SIZE];
    bool is_given = settings_member_plain(change, member, text);
    bool is_set = !is_given || settings_set(change, member, key, text);
    explicit_bzero(text, sizeof(text));
    return is_set;
}

bool settings_set_list(struct settings_change *change, const char *member, const char *key,
                       const struct config_list *list)
{
    char text[CONFIG_LIST_MAX * (CONFIG_TEXT_SIZE + 1)];
    struct buffer out = buffer_init_fixed(text, sizeof(text));
    for (size_t i = 0; i < list->count; i++)
        write_format(&out, "%s%s", i == 0 ? "" : ",", list->items[i]);
    write_u8(&out, '\0');
    return settings_set(change, member, key, text);
}

bool settings_read_certificate(struct settings_change *change)
{
    certificate_files_read(&change->certificate, &change->running);
    return !error_is_set(&change->certificate.error) ||
           settings_refuse(change, 409, nullptr, "%s", change->certificate.error.text);
}

static bool prepare(struct settings_change *change, const char *path, const struct config *setup)
{
    struct error error = {.text = "the settings are too large"};
    struct buffer text = buffer_init(LIMIT_CONFIG_FILE_SIZE);
    config_setup_write(setup, change->running.data, &text);
    bool is_written = !text.failed && private_file_prepare(path, text.data, text.size, &error);
    secret_clear(&text);
    return is_written ||
           settings_refuse(change, 503, nullptr, "Nothing was changed: %s", error.text);
}

bool settings_write(struct settings_change *change, const char *path, const struct config *setup)
{
    struct error error;
    return prepare(change, path, setup) &&
           (private_file_commit(path, &error) ||
            settings_refuse(change, 503, nullptr, "Nothing was changed: %s", error.text));
}

bool settings_rewrite(const char *data, void (*edit)(void *context, struct config *setup),
                      void *context, struct net_call *call, struct error *error)
{
    char path[CONFIG_PATH_SIZE];
    struct config *setup = memory_new(1, sizeof(*setup));
    struct buffer text = buffer_init(LIMIT_CONFIG_FILE_SIZE);
    snprintf(path, sizeof(path), "%s/" CONFIG_SETUP_FILE, data);
    bool is_good = config_setup_read(path, setup, error);
    if (is_good) {
        edit(context, setup);
        config_setup_write(setup, data, &text);
        is_good = text.failed ? error_set(error, "\"%.400s\" is too large", path)
                              : private_file_prepare(path, text.data, text.size, error);
    }
    secret_clear(&text);
    memory_free_secret(setup, sizeof(*setup));
    return is_good && (call == nullptr || net_call_commit(call)) &&
           private_file_commit(path, error);
}

// Reads CONFIG_SETUP_FILE. If the file has lost its proxy, restores it from the saved copy, so that
// an unrelated change does not drop the proxy.
static bool read_setup(const struct settings_change *change, struct config *setup,
                       struct error *error)
{
    return config_setup_read(change->path, setup, error) &&
           (!config_proxy_is_from_copy(&change->before) ||
            config_setup_set(setup, "proxy", change->before.proxy, error));
}

static bool read_files(struct settings_change *change)
{
    struct error error;
    struct stat status;
    if (stat(change->running.config_file, &status) == 0 && S_ISFIFO(status.st_mode))
        return settings_refuse(change, 409, nullptr,
                               "The configuration file is a pipe, which can be read only once. "
                               "Start the node with a regular file.");
    // The first start lacks required keys.
    bool is_read = change->is_first_start
                       ? config_read_partly(change->argc, change->argv, &change->before, &error)
                       : config_read_with_setup(change->argc, change->argv, change->path,
                                                &change->before, &error);
    return (is_read && read_setup(change, &change->setup, &error)) ||
           settings_refuse(change, 409, nullptr,
                           "The configuration has an error; correct it first: %s", error.text);
}

// Refuses any change while the configured proxy differs from the running node's. The change would
// be tested with one proxy, and applied with the other.
static bool check_proxy(struct settings_change *change)
{
    return change->is_first_start || strcmp(change->before.proxy, change->running.proxy) == 0 ||
           settings_refuse(change, 409, nullptr,
                           "Nothing was changed: proxy has another value in the configuration than "
                           "in the running node. Restart the node first.");
}

static void note_difference(void *context, const char *key)
{
    *(const char **)context = key;
}

const struct config *settings_holder(const struct settings_change *change, const char *key)
{
    return settings_is_overridden(change, key) ? &change->before : &change->setup;
}

const char *settings_trial_proxy(const struct settings_change *change)
{
    const struct config *edited = settings_holder(change, "proxy");
    return edited->proxy[0] != '\0' ? edited->proxy : change->running.proxy;
}

bool settings_has_changes(const struct settings_change *change)
{
    const char *different = nullptr;
    config_compare(&change->before, &change->fresh, note_difference, &different);
    return different != nullptr;
}

// Reads the new file back into `fresh`, and checks that no value has changed. The file has no
// escapes, so a few values with quotes would be read as something else.
static bool read_again(struct settings_change *change)
{
    char path[CONFIG_PATH_SIZE + 8];
    struct error error;
    const char *different = nullptr;
    snprintf(path, sizeof(path), "%s.new", change->path);
    bool is_read = config_setup_read(path, &change->fresh, &error);
    if (is_read)
        config_compare(&change->setup, &change->fresh, note_difference, &different);
    if (!is_read || different != nullptr)
        return settings_fail(change, nullptr,
                             "A value cannot be saved: it has a quote before \" #\" or \" ;\".");
    return config_read_with_setup(change->argc, change->argv, path, &change->fresh, &error) ||
           settings_fail(change, nullptr, error.text);
}

bool settings_change_edit(struct settings_change *change)
{
    snprintf(change->path, sizeof(change->path), "%s/" CONFIG_SETUP_FILE, change->running.data);
    if (!read_files(change) || !check_proxy(change))
        return false;
    for (size_t i = 0; i < change->cards_count; i++) {
        change->card = change->cards[i];
        (void)change->card->edit(change);
    }
    change->card = nullptr;
    return change->problems_count == 0;
}

static bool test_cards(struct settings_change *change)
{
    for (size_t i = 0; i < change->cards_count; i++) {
        change->card = change->cards[i];
        if (change->card->test != nullptr)
            (void)change->card->test(change);
    }
    change->card = nullptr;
    return change->problems_count == 0;
}

static void note_restart(void *context, const char *key)
{
    struct settings_change *change = context;
    change->needs_restart = change->needs_restart || config_row_find(key)->reload == CONFIG_RESTART;
}

// Saves the old settings if the change needs a restart. A node that cannot start with the change
// returns to them (config_setup_settle).
static bool keep_way_back(struct settings_change *change)
{
    char path[CONFIG_PATH_SIZE];
    struct error error;
    config_compare(&change->before, &change->fresh, note_restart, change);
    if (!change->needs_restart || change->is_first_start)
        return true;
    struct config *old = memory_new(1, sizeof(*old));
    snprintf(path, sizeof(path), "%s/" CONFIG_SETUP_BEFORE, change->running.data);
    bool is_kept = read_setup(change, old, &error)
                       ? settings_write(change, path, old)
                       : settings_refuse(change, 409, nullptr, "%s", error.text);
    memory_free_secret(old, sizeof(*old));
    return is_kept;
}

// A node that has found its daemon by itself has none in its settings. Once it may no longer mine
// without one, its next start would wait for the setup, so the change saves that daemon too.
static bool keep_found_daemon(struct settings_change *change)
{
    if (change->is_first_start || !change->fresh.setup || change->fresh.daemon.urls.count > 0 ||
        config_setup_needs_no_daemon(&change->fresh))
        return true;
    if (!settings_daemon_edit_local(change))
        return false;
    if (change->setup.daemon.urls.count == 0)
        return true;
    private_file_abandon(change->path);
    return prepare(change, change->path, &change->setup) && read_again(change);
}

void settings_change_run(struct settings_change *change)
{
    if (!settings_change_edit(change) || !prepare(change, change->path, &change->setup))
        return;
    if (!read_again(change) || !keep_found_daemon(change) || !test_cards(change) ||
        change->is_test || !keep_way_back(change))
        private_file_abandon(change->path);
}

// Updates the saved copy of the proxy. Errors are ignored: the next start tries again to write the
// copy, and reports a problem if an outdated copy could not be deleted.
void settings_change_finish(const struct settings_change *change)
{
    struct error ignored;
    if (strcmp(change->before.proxy, change->fresh.proxy) != 0)
        (void)proxy_copy_follow(&change->fresh, &ignored);
}

struct settings_change *settings_change_new(const struct settings_card *const *cards, size_t count,
                                            struct text_span request)
{
    struct settings_change *change = memory_new(1, sizeof(*change));
    change->cards = cards;
    change->cards_count = count;
    change->request_text = buffer_init(request.size);
    write_bytes(&change->request_text, request.at, request.size);
    change->request = json_parse((const char *)change->request_text.data, request.size, TOKENS_MAX);
    return change;
}

void settings_change_free(struct settings_change *change)
{
    json_free(change->request);
    secret_clear(&change->request_text);
    certificate_files_clear(&change->certificate);
    memory_free_secret(change, sizeof(*change));
}
