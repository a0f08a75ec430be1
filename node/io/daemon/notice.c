// Passes on "warnings" of getblockchaininfo, on chains whose daemons expire. A daemon announces its
// expiry there 30 days ahead, and also reports forks and a lack of disk space.
#include <string.h>
#include "node/io/daemon/internal.h"

// The daemon suggests this option in place of an upgrade. It would then mine by old rules, so the
// node never repeats that advice.
static const char expiry_option[] = "expire=0";

// Keeps the whole sentences before the option, or before the end of a text that was cut.
static void drop_advice(char *text)
{
    const char *option = strstr(text, expiry_option);
    size_t size = option != NULL ? (size_t)(option - text) : strlen(text);
    while (size > 0 && strncmp(text + size - 1, ". ", 2) != 0)
        size--;
    text[size] = '\0';
}

void notice_describe_expiry(const struct coin_daemon *daemon, struct error *warning)
{
    error_clear(warning);
    if (daemon->is_expiring)
        error_set(
            warning,
            "%s at %s expires and then answers no call: upgrade the full node. It reports \"%s\"",
            daemon->backend->config.params->daemon_product, daemon->client.shown, daemon->notice);
}

void notice_describe(const struct coin_daemon *daemon, struct error *notice)
{
    error_clear(notice);
    if (!daemon->is_expiring && daemon->notice[0] != '\0')
        error_set(notice, "%s at %s reports \"%s\": check its log",
                  daemon->backend->config.params->daemon_product, daemon->client.shown,
                  daemon->notice);
}

void notice_read(struct coin_daemon *daemon, struct json_value warnings)
{
    char text[RPC_MESSAGE_SIZE] = "";
    const char *whole;
    size_t size;
    if (!daemon->backend->config.params->daemon_expires || !json_is_text(warnings))
        warnings = (struct json_value){.document = NULL};
    json_raw(warnings, &whole, &size);
    bool is_expiring = memmem(whole, size, expiry_option, sizeof(expiry_option) - 1) != NULL;
    rpc_read_message(warnings, text);
    for (char *at = text; *at != '\0'; at++)
        *at = (unsigned char)*at <= '~' ? *at : '?';
    if (is_expiring)
        drop_advice(text);
    if (is_expiring == daemon->is_expiring && strcmp(text, daemon->notice) == 0)
        return;
    daemon->is_expiring = is_expiring;
    memcpy(daemon->notice, text, sizeof(text));
    struct error problem;
    (is_expiring ? notice_describe_expiry : notice_describe)(daemon, &problem);
    if (error_is_set(&problem))
        log_event(daemon->backend->env->log, LOG_WARN, "backend", "coin daemon reports a warning",
                  LOG_TEXT("daemon", daemon->client.shown), LOG_TEXT("problem", problem.text));
}
