// The card of the proxy. At the first start it runs before all others, whose tests need it.
#include <stdio.h>
#include <string.h>
#include "node/api/settings/card.h"
#include "node/config/table.h"
#include "node/mining/swarm/identity_file.h"
#include "node/mining/trial/proxy.h"

bool settings_proxy_is_set(const struct settings_change *change)
{
    return settings_holder(change, "proxy")->proxy[0] != '\0';
}

// True if the text is the stored proxy with its password hidden. The page shows that form, and
// sends it back if the field is unchanged.
static bool is_as_shown(const struct settings_change *change, const char *text)
{
    char shown[CONFIG_TEXT_SIZE] = "";
    struct buffer out = buffer_init_fixed(shown, sizeof(shown) - 1);
    config_row_write(config_row_find("proxy"), &change->before, &out);
    return strcmp(shown, text) == 0;
}

// Fails if the key is locked to an empty value. The first start would otherwise skip the key
// silently, and leave the node without a proxy.
static bool set_proxy(struct settings_change *change, const char *text)
{
    struct error sentence;
    if (change->before.proxy[0] == '\0' &&
        settings_is_locked(&change->before, nullptr, "proxy", &sentence))
        return settings_refuse(change, 409, "proxy", "%s", sentence.text);
    return settings_set(change, "proxy", "proxy", text);
}

// Only the switch "use" removes the proxy. A field that is empty by mistake would otherwise expose
// the node's address.
static bool edit_proxy(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE];
    enum config_choice use = settings_member_switch(change, "use");
    bool is_given = settings_member_plain(change, "proxy", text), is_set = true;
    if (use == CONFIG_OFF)
        is_set = settings_set(change, "use", "proxy", "");
    else if (text[0] == '\0' && (is_given || use == CONFIG_ON))
        is_set = settings_fail(change, "proxy",
                               "Enter HOST:PORT of the proxy, such as 127.0.0.1:9050 for Tor.");
    else if (is_given && !is_as_shown(change, text))
        is_set = set_proxy(change, text);
    explicit_bzero(text, sizeof(text));
    return is_set;
}

bool settings_proxy_try(struct settings_change *change, const char *url)
{
    struct net_proxy_view proxy;
    (void)trial_proxy(url, &proxy);
    switch (proxy.state) {
    case NET_PROXY_NONE:
    case NET_PROXY_UNTRIED:
    case NET_PROXY_DOWN:
        break;
    case NET_PROXY_UP:
        snprintf(change->result, sizeof(change->result), "The proxy at %s answers.", proxy.name);
        return true;
    case NET_PROXY_NOT_SOCKS:
        return settings_refuse(change, 400, "proxy",
                               "The program at %s is not a SOCKS5 proxy. The port of Tor is "
                               "usually 9050, and that of Tor Browser 9150.",
                               proxy.name);
    case NET_PROXY_LOGIN_REFUSED:
        return settings_refuse(change, 400, "proxy",
                               "The proxy at %s refuses the login. Enter it as "
                               "USER:PASSWORD@HOST:PORT.",
                               proxy.name);
    }
    return settings_refuse(change, 400, "proxy",
                           "No proxy answers at %s: %s. Start Tor or your other proxy, or correct "
                           "the address.",
                           proxy.name, proxy.reason);
}

// This card accepts seeds too, because the card of the seeds would test them before the node has
// the proxy.
static bool edit(struct settings_change *change)
{
    char seeds[SETTINGS_TEXT_SIZE];
    settings_member_plain(change, "seeds", seeds);
    bool is_set = edit_proxy(change) && (seeds[0] == '\0' || settings_seeds_edit(change, seeds));
    explicit_bzero(seeds, sizeof(seeds));
    return is_set;
}

// Checks the file of the identity that the node uses behind a proxy. Only a start with a proxy
// reads it, and such a start is not rolled back if it fails. A damaged file must therefore be
// reported now, while the node still serves the page.
static bool test_identity(struct settings_change *change)
{
    struct identity identity;
    struct error error;
    char path[CONFIG_PATH_SIZE];
    snprintf(path, sizeof(path), "%s/" IDENTITY_PROXY_FILE_NAME, change->running.data);
    enum identity_file state = identity_file_read(path, nullptr, 0, &identity, &error);
    identity_clear(&identity);
    return state != IDENTITY_FILE_FAILED ||
           settings_refuse(change, 409, "proxy", "Nothing was changed: %s", error.text);
}

// Behind a new proxy, the node knows no peer, so it needs a seed that answers there.
static bool test(struct settings_change *change)
{
    const struct config *fresh = &change->fresh;
    if (fresh->proxy[0] == '\0') {
        snprintf(change->result, sizeof(change->result),
                 "Without a proxy, other nodes see the IP address of this one.");
        return true;
    }
    if (!test_identity(change) || !settings_proxy_try(change, fresh->proxy))
        return false;
    bool has_new_seeds = change->before.seed.count == 0 && fresh->seed.count > 0;
    bool keeps_peers = change->running.proxy[0] != '\0';
    if (change->is_first_start || (keeps_peers && !has_new_seeds))
        return true;
    // Without a seed, the first node of a pool that has members would go on with a chain of its
    // own.
    if (change->has_had_peers && fresh->seed.count == 0)
        return settings_seeds_fail_behind_proxy(change);
    return settings_seeds_test(change, change->has_had_peers || !settings_is_first_node(change));
}

const struct settings_card settings_proxy = {"proxy", edit, test};
