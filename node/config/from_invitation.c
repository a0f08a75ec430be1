// If the key `pool` is an invitation, copies its seeds, secret and rendezvous flag to their own
// keys. The node, its reloads and its backups then see ordinary settings. A secret that the node
// has replaced is left out.
#include <string.h>
#include <strings.h>
#include "node/config/check.h"
#include "node/config/reader.h"
#include "node/config/replaced.h"
#include "node/config/setup.h"
#include "node/config/values/invitation_text.h"

static enum config_layer *source_of(struct config *config, const char *key)
{
    return &config->given[config_row_index(config_row_find(key))];
}

// Records that the key comes from the same layer as the invitation, unless the operator has set the
// key explicitly.
static void mark_given(struct config *config, const char *key)
{
    if (*source_of(config, key) != CONFIG_LAYER_DEFAULT)
        return;
    *source_of(config, key) = *source_of(config, "pool");
    config->is_invited[config_row_index(config_row_find(key))] = true;
}

static bool set_secret(struct config_reader *reader, const struct invitation *invitation)
{
    static const char *const places[] = {
        [CONFIG_LAYER_DEFAULT] = "the defaults",
        [CONFIG_LAYER_SETUP] = CONFIG_SETUP_FILE " in the data directory",
        [CONFIG_LAYER_FILE] = "the configuration file",
        [CONFIG_LAYER_ENVIRONMENT] = "the environment",
        [CONFIG_LAYER_FLAG] = "the flags",
    };
    struct config *config = reader->config;
    if (config_has_replaced(config, invitation->secret))
        return config->secret[0] != '\0' ||
               config_reader_fail(reader,
                                  "pool: this node has replaced the secret of that "
                                  "invitation, and has no other; use the newest invitation");
    // Like any other setting, a new invitation overrides what a browser or a backup has saved.
    if (*source_of(config, "secret") == CONFIG_LAYER_SETUP &&
        *source_of(config, "pool") > CONFIG_LAYER_SETUP)
        config_setup_remove(config, "secret");
    if (config->secret[0] != '\0')
        return strcasecmp(config->secret, invitation->secret) == 0 ||
               config_reader_fail(reader,
                                  "secret: differs from the secret of the invitation in pool; "
                                  "remove secret from %s, and use the newest invitation",
                                  places[*source_of(config, "secret")]);
    memcpy(config->secret, invitation->secret, sizeof(config->secret));
    mark_given(config, "secret");
    return true;
}

static bool apply(struct config_reader *reader, const struct invitation *invitation)
{
    struct config *config = reader->config;
    for (size_t i = 0; i < invitation->seeds_count; i++) {
        if (config_add_seed(&config->seed, invitation->seeds[i]))
            mark_given(config, "seed");
    }
    if (invitation->has_rendezvous && config->rendezvous == CONFIG_AUTO &&
        config->proxy[0] == '\0') {
        config->rendezvous = CONFIG_ON;
        mark_given(config, "rendezvous");
    }
    if (invitation->secret[0] == '\0')
        return true;
    config_file_warn_if_readable(reader, config->pool);
    return set_secret(reader, invitation);
}

bool config_from_invitation(struct config_reader *reader)
{
    struct invitation invitation;
    struct error ignored; // of a file; reported when the pool is read
    bool is_good =
        invitation_text_read_value(reader->config->pool, &invitation, &ignored) != INVITATION_OK ||
        apply(reader, &invitation);
    invitation_clear(&invitation);
    return is_good;
}
