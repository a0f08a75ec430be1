// Decisions that follow from several settings, such as whether the node borrows templates.
#include "node/config/config.h"
#include "node/config/setup.h"

bool config_setup_needs_no_daemon(const struct config *config)
{
    return config->borrow == CONFIG_ON ||
           (config_layer_of(config, "borrow-templates") == CONFIG_LAYER_SETUP &&
            (config_borrows(config) || config->upstream_url.count > 0));
}

bool config_has_upstream_user(const struct config *config)
{
    return config_layer_of(config, "upstream-user") != CONFIG_LAYER_DEFAULT &&
           !config->is_upstream_user_ignored;
}

bool config_is_name_public(const struct config *config)
{
    return !config->stratum_public && config->proxy[0] == '\0' && config->http_host.count == 0;
}

bool config_is_site(const struct config *config)
{
    return config->is_one_of_several || config->stratum_listen_proxied.count > 0;
}

bool config_borrows(const struct config *config)
{
    return config->borrow == CONFIG_AUTO ? config->secret[0] != '\0' : config->borrow == CONFIG_ON;
}

bool config_has_trusted_lenders(const struct config *config)
{
    return config->lender.count > 0 || config->secret[0] != '\0';
}
