// Warns of onion addresses that the node cannot reach. They are no error, because the node works
// with its other seeds, daemons, pools and receivers.
#include <string.h>
#include "node/config/reader.h"
#include "node/config/values/http_url.h"
#include "node/config/values/proxy_url.h"
#include "node/config/values/receiver.h"

// A seed, HOST:PORT/KEY, splits like a URL without a scheme.
static bool is_onion(const char *text)
{
    char host[HTTP_HOST_SIZE];
    return http_url_read_host(text, host) && host_port_is_onion(host);
}

static bool has_onion(const struct config_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        if (is_onion(list->items[i]))
            return true;
    }
    return false;
}

static bool has_onion_receiver(const struct config_receivers *list)
{
    struct receiver receiver;
    struct error ignored;
    bool is_found = false;
    for (size_t i = 0; i < list->count && !is_found; i++)
        is_found = receiver_parse(list->items[i], &receiver, &ignored) && is_onion(receiver.url);
    explicit_bzero(&receiver, sizeof(receiver));
    return is_found;
}

bool config_warn_of_onions(struct config_reader *reader)
{
    const struct config *config = reader->config;
    if (config->proxy[0] != '\0')
        return true;
    const struct {
        const char *name;
        bool has_onion;
    } keys[] = {{"seed", has_onion(&config->seed)},
                {"daemon", has_onion(&config->daemon.urls)},
                {"aux-daemon", has_onion(&config->aux_daemon.urls)},
                {"upstream-url", has_onion(&config->upstream_url)},
                {"notify", has_onion_receiver(&config->notify)},
                {"otlp-url", is_onion(config->otlp_url)}};
    struct error names = {};
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        if (keys[i].has_onion)
            error_append(&names, "%s%s", error_is_set(&names) ? ", " : "", keys[i].name);
    }
    if (error_is_set(&names))
        config_reader_warn(reader, "%s: " PROXY_ONION, names.text);
    if (has_onion(&config->rendezvous_node))
        config_reader_warn(reader, "rendezvous-node: " PROXY_ONION_BOOTSTRAP);
    return true;
}
