// The keys whose value is a list.
#include <string.h>
#include <strings.h>
#include "node/base/encoding/plain_text.h"
#include "node/coin/address.h"
#include "node/config/check.h"
#include "node/config/reader.h"
#include "node/config/values/http_url.h"
#include "node/config/values/pool_url.h"
#include "node/config/values/receiver.h"

// A check of node/config/check.h.
typedef bool config_check(const char *value, struct error *wrong);

// Lets invalid receivers pass if earlier releases accepted them. check_receivers in cross_check.c
// decides about these later.
static bool check_receiver(const char *value, struct error *wrong)
{
    return config_check_receiver(value, wrong) || wrong->code == ERROR_ONCE_ACCEPTED;
}

// The pool's coin is not known yet.
static bool check_payee(const char *value, struct error *wrong)
{
    return strcasecmp(value, UPSTREAM_ALLOW_ALL) == 0 ||
           strcasecmp(value, UPSTREAM_ALLOW_ONLY) == 0 ||
           address_find_coin(value, strlen(value)) != nullptr ||
           error_set(wrong, "is no valid address of a known coin");
}

// The checks of list items, except those that may be any text or have a reader of their own.
static config_check *const item_checks[] = {
    [CONFIG_ADDRESSES] = config_check_address,
    [CONFIG_SOCKETS] = config_check_socket,
    [CONFIG_PUBLICS] = config_check_public,
    [CONFIG_HOSTS] = config_check_host,
    [CONFIG_ORIGINS] = config_check_origin,
    [CONFIG_RECEIVERS] = check_receiver,
    [CONFIG_POOLS] = config_check_pool,
    [CONFIG_PAYEES] = check_payee,
    [CONFIG_FORM] = nullptr,
};

bool config_row_is_list(const struct config_row *row)
{
    return row->kind == CONFIG_TEXTS || row->kind == CONFIG_NAMES || row->kind == CONFIG_URLS ||
           row->kind == CONFIG_SEEDS || row->kind == CONFIG_LENDERS ||
           item_checks[row->kind] != nullptr;
}

void config_row_clear_list(const struct config_row *row, struct config *config)
{
    memset((uint8_t *)config + row->offset, 0, row->size);
}

// The field of a list, whatever its capacity.
struct list_field {
    size_t *count;
    char (*items)[CONFIG_TEXT_SIZE];
    size_t max;
};

static struct list_field list_of(const struct config_row *row, struct config *config)
{
    if (row->kind == CONFIG_RECEIVERS)
        return (struct list_field){&config->notify.count, config->notify.items, CONFIG_NOTIFY_MAX};
    struct config_list *list = (void *)((uint8_t *)config + row->offset);
    return (struct list_field){&list->count, list->items, CONFIG_LIST_MAX};
}

static bool add_item(const struct config_row *row, struct text_span item, struct list_field list,
                     struct error *wrong)
{
    if (item.size == 0)
        return error_set(wrong, "has an empty item");
    if (*list.count == list.max)
        return error_set(wrong, "is one of more than %zu items", list.max);
    char *text = list.items[*list.count];
    if (item.size >= CONFIG_TEXT_SIZE)
        return error_set(wrong, "is too long");
    memset(text, 0, CONFIG_TEXT_SIZE);
    memcpy(text, item.at, item.size);
    if (row->kind == CONFIG_ADDRESSES || row->kind == CONFIG_SOCKETS)
        config_complete_address(text);
    if (row->kind == CONFIG_NAMES)
        config_reduce_to_host(text);
    if (row->kind == CONFIG_URLS && !config_read_daemon(text, wrong))
        return false;
    config_check *check = item_checks[row->kind];
    if (check != nullptr && !check(text, wrong))
        return false;
    (*list.count)++;
    return true;
}

// For items that contain no blanks, so that blanks separate them as well as commas.
static bool add_words(const struct config_row *row, const char *value, struct list_field list,
                      struct error *wrong)
{
    static const char between[] = ", \t";
    while (*(value += strspn(value, between)) != '\0') {
        size_t size = strcspn(value, between);
        struct text_span word = plain_text_trim_item((struct text_span){value, size});
        if (word.size > 0 && !add_item(row, word, list, wrong))
            return false;
        value += size;
    }
    return true;
}

bool config_row_add_items(const struct config_row *row, const char *value, struct config *config,
                          struct error *wrong)
{
    if (plain_text_trim_item(text_span_of(value)).size == 0)
        return true; // an empty list
    if (row->kind == CONFIG_SEEDS)
        return config_read_seeds(value, (void *)((uint8_t *)config + row->offset), wrong);
    if (row->kind == CONFIG_LENDERS)
        return config_read_lenders(value, &config->lender, wrong);
    if (row->kind == CONFIG_POOLS || row->kind == CONFIG_NAMES || row->kind == CONFIG_PAYEES)
        return add_words(row, value, list_of(row, config), wrong);
    for (;;) {
        size_t size = strcspn(value, ",");
        struct text_span item = plain_text_trim_item((struct text_span){value, size});
        if (!add_item(row, item, list_of(row, config), wrong))
            return false;
        if (value[size] == '\0')
            return true;
        value += size + 1;
    }
}

// libcurl also opens the connections to fall-back pools.
static bool check_pool_host(const char *text, struct error *wrong)
{
    char url[sizeof("http://") + POOL_URL_NAME_SIZE] = "http://";
    struct pool_url pool;
    pool_url_name(text, url + strlen(url));
    return (pool_url_parse(text, &pool, wrong) && pool.is_own_pool) ||
           http_url_check(url, 0, wrong);
}

bool config_check_with_libcurl(const struct config_row *row, const struct config *config,
                               struct error *wrong)
{
    if (row->kind == CONFIG_COLLECTOR)
        return config->otlp_url[0] == '\0' || http_url_check(config->otlp_url, 0, wrong);
    if (row->kind != CONFIG_URLS && row->kind != CONFIG_POOLS)
        return true;
    const struct config_list *list = (const void *)((const uint8_t *)config + row->offset);
    for (size_t i = 0; i < list->count; i++) {
        // The coin, and so the default port of a daemon, is not known yet. Any port must fit.
        if (row->kind == CONFIG_URLS ? http_url_check(list->items[i], UINT16_MAX, wrong)
                                     : check_pool_host(list->items[i], wrong))
            continue;
        if (list->count > 1)
            error_prefix(wrong, "has an item, number %zu, that ", i + 1);
        return false;
    }
    return true;
}
