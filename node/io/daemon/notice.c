// Passes on "warnings" of getblockchaininfo, on chains whose daemons expire. A daemon announces its
// expiry there 30 days ahead, and also reports forks and a lack of disk space. On other chains,
// only the expiry of Bitcoin Knots is passed on. Its later releases have left Bitcoin's chain.
#include <stdio.h>
#include <string.h>
#include "node/base/private.h"
#include "node/base/text/calendar.h"
#include "node/io/daemon/internal.h"

// The daemon's own warning is not quoted. It suggests switching the expiry off in place of an
// upgrade, and the daemon would then mine by old rules.
void notice_describe_expiry(const struct coin_daemon *daemon, struct error *warning)
{
    error_clear(warning);
    if (daemon->is_expiring && !daemon->client.params->daemon_expires)
        error_set(warning, "Bitcoin Knots at %s expires: replace it with Bitcoin Core",
                  daemon->client.shown);
    else if (daemon->is_expiring || daemon->expiry_s != 0)
        error_set(warning, "%s at %s expires soon and then stops: upgrade the full node",
                  daemon->client.program.name, daemon->client.shown);
}

void notice_describe(const struct coin_daemon *daemon, struct error *notice)
{
    error_clear(notice);
    if (daemon->notice[0] != '\0')
        error_set(notice, "%s at %s reports \"%s\": check its log", daemon->client.program.name,
                  daemon->client.shown, private_foreign(daemon->notice).text);
}

// Knots names a day of UTC in its warning, and expires during that day. The date of Bitcoin Cash
// Node counts without its warning, because one about a fork replaces that.
static int64_t read_expiry_s(struct coin_daemon *daemon, struct json_value status, const char *soon)
{
    char date[sizeof("2027-11-07")];
    int64_t now_s = wall_seconds(net_loop_now(daemon->backend->loop).wall), time_s = 0, day, end;
    snprintf(date, sizeof(date), "%.10s",
             soon != nullptr ? soon + strcspn(soon, "0123456789") : "");
    if (daemon->client.params->daemon_expires)
        json_to_i64(json_get(status, "software_expiration_time"), &time_s);
    else if (calendar_read_days(date, &day, &end))
        time_s = day * 86400;
    return time_s > now_s - 86400 && time_s <= now_s + DAEMON_EXPIRY_NOTICE_S ? time_s : 0;
}

void notice_read(struct coin_daemon *daemon, struct json_value info)
{
    struct json_value warnings = json_get(info, "warnings");
    char text[RPC_MESSAGE_SIZE] = "", whole[4096];
    struct text_span raw = json_raw(warnings);
    snprintf(whole, sizeof(whole), "%.*s", (int)raw.size, raw.at);
    bool expires = daemon->client.params->daemon_expires;
    const char *soon = strstr(whole, expires ? "expire=0" : "This software expires soon");
    bool is_expiring = soon != nullptr || strstr(whole, "This software is expired") != nullptr;
    daemon->expiry_s = read_expiry_s(daemon, json_get(info, "upgrade_status"), soon);
    if (expires && json_is_text(warnings) && !is_expiring)
        rpc_read_message(warnings, text);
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
