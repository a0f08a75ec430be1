// The cards of fall-back pools, prices and host names. A member that the request lacks leaves its
// key unchanged.
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/api/settings/card.h"
#include "node/base/text/currency.h"
#include "node/coin/address.h"
#include "node/coin/address_typed.h"
#include "node/base/text/typed_price.h"
#include "node/coin/address_factory.h"
#include "node/config/check.h"
#include "node/config/values/pool_url.h"
#include "node/config/typed.h"
#include "node/io/http/guard.h"
#include "node/mining/trial/ports.h"
#include "node/mining/trial/upstream.h"

static bool has_pool(const struct config_list *urls, const struct pool_url *pool)
{
    struct pool_url other;
    struct error wrong;
    for (size_t i = 0; i < urls->count; i++) {
        if (pool_url_parse(urls->items[i], &other, &wrong) && other.port == pool->port &&
            other.is_encrypted == pool->is_encrypted && strcasecmp(other.host, pool->host) == 0)
            return true;
    }
    return false;
}

// True if the edit adds a fall-back pool. Another node of this pool does not count, because it is
// sent no password.
static bool has_new_pool(const struct settings_change *change)
{
    const struct config_list *urls = &change->setup.upstream_url;
    struct pool_url pool;
    struct error wrong;
    for (size_t i = 0; i < urls->count; i++) {
        if (pool_url_parse(urls->items[i], &pool, &wrong) && !pool.is_own_pool &&
            !has_pool(&change->before.upstream_url, &pool))
            return true;
    }
    return false;
}

static bool edit_pools(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE], port[SETTINGS_TEXT_SIZE];
    struct config_list pools;
    struct error problem;
    if (!settings_member(change, "urls", text))
        return true;
    settings_member_plain(change, "port", port);
    if (!typed_pools(text, port, &pools, &problem))
        return settings_fail(change, "urls", problem.text);
    if (pools.count == 0 && settings_member_switch(change, "has_pool") == CONFIG_ON)
        return settings_fail(change, "urls",
                             "Enter the address of your pool, or choose Nowhere yet.");
    return settings_set_list(change, "urls", "upstream-url", &pools);
}

// A new pool may have accounts, or mine another coin. The default user, the miner's payout address
// at this node, would then be refused or never be paid. So an empty field does not choose it.
static bool check_user(struct settings_change *change)
{
    char user[SETTINGS_TEXT_SIZE];
    if (!settings_member_plain(change, "user", user))
        return true;
    if (address_factory_is_in(user))
        return settings_fail(change, "user",
                             "This is " ADDRESS_FACTORY_WORDS ". Use your own address or account.");
    return user[0] != '\0' || !has_new_pool(change) ||
           settings_fail(change, "user", "Enter the user name that your miner has at this pool.");
}

static bool check_allowed(struct settings_change *change, const char *word)
{
    const struct chain_params *chain = change->pool.chain;
    struct script script;
    struct error why;
    if (chain == nullptr || strcasecmp(word, UPSTREAM_ALLOW_ALL) == 0 ||
        strcasecmp(word, UPSTREAM_ALLOW_ONLY) == 0 ||
        address_decode(chain, word, strlen(word), &script) == ADDRESS_OK)
        return true;
    address_typed_explain(chain, word, &why);
    return settings_fail(change, "allow", why.text);
}

static bool edit_allowed(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE], word[CONFIG_TEXT_SIZE];
    struct config_list list = {.count = 0};
    if (!settings_member(change, "allow", text))
        return true;
    for (const char *remainder = text; typed_next_word(&remainder, word);) {
        if (list.count == CONFIG_LIST_MAX)
            return settings_fail(change, "allow", "Enter eight at most, or the word all.");
        if (!check_allowed(change, word))
            return false;
        memcpy(list.items[list.count++], word, sizeof(word));
    }
    return settings_set_list(change, "allow", "upstream-allow", &list);
}

static bool edit_fall_back(struct settings_change *change)
{
    bool keeps_password = change->before.upstream_password[0] != '\0' &&
                          !json_is_present(settings_value(change, "password"));
    if (!edit_pools(change) || !check_user(change))
        return false;
    keeps_password = keeps_password && json_is_present(settings_value(change, "urls"));
    if (keeps_password && has_new_pool(change))
        return settings_fail(change, "password",
                             "Enter the password again, or remove it. The node does not send a "
                             "stored one to another pool.");
    if (keeps_password && settings_holder(change, "upstream-url")->upstream_url.count == 0)
        config_setup_remove(&change->setup, "upstream-password");
    return settings_set_member(change, "user", "upstream-user") && edit_allowed(change) &&
           settings_set_member(change, "share", "upstream-share") &&
           settings_set_member(change, "password", "upstream-password");
}

static bool test_fall_back(struct settings_change *change)
{
    struct error problem;
    struct pool_url pool;
    struct config_list tried = {.count = 0};
    const struct config_list *urls = &change->fresh.upstream_url;
    // A configured pool that is down must not hold up the first start.
    if (change->is_first_start && !json_is_present(settings_value(change, "urls")))
        return true;
    // Nor must it hold up a change, which may be the remedy for its failure.
    for (size_t i = 0; i < urls->count; i++) {
        if (change->is_test || change->is_first_start ||
            !pool_url_parse(urls->items[i], &pool, &problem) ||
            !has_pool(&change->before.upstream_url, &pool))
            memcpy(tried.items[tried.count++], urls->items[i], sizeof(tried.items[0]));
    }
    snprintf(change->result, sizeof(change->result),
             tried.count == 0
                 ? "There is no %sfall-back pool to test."
                 : "Each %spool accepts a connection and a subscription. User name and "
                   "password were not tested.",
             tried.count < urls->count ? "new " : "");
    return (trial_ports_check_foreign(&tried, settings_trial_proxy(change), &change->running,
                                      &problem) &&
            trial_upstream_run(&tried, settings_trial_proxy(change), &problem)) ||
           settings_fail(change, "urls", problem.text);
}

// A price is stored as a number, so its currency goes to the key currency.
static bool edit_price(struct settings_change *change, const char *member, const char *key)
{
    char text[SETTINGS_TEXT_SIZE], named[TYPED_CURRENCY_SIZE];
    if (!settings_set_member(change, member, key))
        return false;
    if (!settings_member_plain(change, member, text) ||
        !typed_price_currency(text_span_of(text), named))
        return true;
    bool is_fixed = settings_is_overridden(change, "currency");
    const char *currency = is_fixed ? change->before.currency : change->setup.currency;
    bool differs = currency_differs(currency, named);
    if (differs && (is_fixed || json_is_present(settings_value(change, "currency"))))
        return settings_refuse(
            change, 400, member,
            "This price is in %s, but the currency is %s. Use one currency for all prices.", named,
            currency);
    return is_fixed || (currency[0] != '\0' && !differs) ||
           settings_set(change, member, "currency", named);
}

static bool edit_prices(struct settings_change *change)
{
    snprintf(change->result, sizeof(change->result), "The values are valid.");
    return settings_set_member(change, "currency", "currency") &&
           edit_price(change, "power_price", "power-price") &&
           edit_price(change, "coin_price", "coin-price") &&
           edit_price(change, "aux_coin_price", "aux-coin-price") &&
           settings_set_member(change, "devices", "devices") &&
           settings_set_member(change, "temperature_limit", "temperature-limit");
}

static bool read_host(char *text)
{
    config_reduce_to_host(text);
    for (char *c = text; *c != '\0'; c++)
        *c = (char)tolower((unsigned char)*c);
    size_t size = strlen(text);
    return size > 0 && size < CONFIG_HOST_SIZE &&
           strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-_.") == size;
}

static bool edit_host_names(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE], word[CONFIG_TEXT_SIZE];
    struct config_list list = {.count = 0};
    if (!settings_member(change, "http_hosts", text))
        return true;
    for (const char *remainder = text; typed_next_word(&remainder, word);) {
        if (list.count == CONFIG_LIST_MAX)
            return settings_fail(change, "http_hosts", "Enter eight at most.");
        if (!read_host(word))
            return settings_refuse(change, 400, "http_hosts",
                                   "\"%.100s\" is not a host name such as pool.example.org.", word);
        memcpy(list.items[list.count++], word, sizeof(word));
    }
    return settings_set_list(change, "http_hosts", "http-host", &list);
}

static bool edit_hosts(struct settings_change *change)
{
    return edit_host_names(change) &&
           settings_set_member(change, "stratum_address", "stratum-address");
}

// False with a problem if the server would refuse this very request with this field Origin. A
// proxy may send another name as Host than the browser does as Origin.
static bool allows(struct settings_change *change, const char *origin)
{
    char name[CONFIG_TEXT_SIZE];
    struct error reason;
    const struct config_list *names = &change->fresh.http_host;
    struct http_server_options options = {.names_count = names->count};
    struct http_request request = change->route;
    request.method = HTTP_POST;
    request.path = "/";
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++)
        request.fields[i] = "";
    request.fields[HTTP_HOST] = change->host;
    request.fields[HTTP_ORIGIN] = origin;
    request.fields[HTTP_CONNECTION] = change->connection;
    request.fields[HTTP_BASE] = "/";
    for (size_t i = 0; i < names->count; i++)
        options.names[i] = names->items[i];
    if (http_guard_allows(&request, &options, &reason))
        return true;
    snprintf(name, sizeof(name), "%s", origin[0] != '\0' ? origin : change->host);
    config_reduce_to_host(name);
    return settings_refuse(change, 400, "http_hosts",
                           "Keep %.256s in the list: you are using this page by that name.", name);
}

static bool test_hosts(struct settings_change *change)
{
    if (!allows(change, "") || !allows(change, change->origin))
        return false;
    snprintf(change->result, sizeof(change->result), "This page stays reachable by its address.");
    return settings_read_certificate(change);
}

const struct settings_card settings_fall_back = {"fall-back", edit_fall_back, test_fall_back};
const struct settings_card settings_prices = {"prices", edit_prices, nullptr};
const struct settings_card settings_hosts = {"hosts", edit_hosts, test_hosts};
