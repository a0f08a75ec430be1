// Recognises other protocols on the miners' port by their first bytes, so that the log can name the
// cause. Wrong settings of miners are listed with the refused devices. Browsers and scanners have a
// list of their own and cannot displace these devices.
#include <stdio.h>
#include <string.h>
#include "node/base/telemetry/log.h"
#include "stratum/connections/connections.h"
#include "stratum/devices/devices.h"

struct protocol {
    const char *client;
    const char *advice;
    enum stratum_close reason;
    bool is_setting; // caused by a wrong setting of a miner or the operator: logged as a warning
};

static const struct protocol tls = {"TLS client",
                                    "TLS not available: use a URL that begins with stratum+tcp://",
                                    STRATUM_CLOSE_NOT_STRATUM, false};
static const struct protocol http = {
    "HTTP client", "this port is for miners: the dashboard uses another port (http-listen)",
    STRATUM_CLOSE_NOT_STRATUM, false};
static const struct protocol plain_v2 = {
    "Stratum V2 device without encryption",
    "Stratum V2 without encryption is not supported: switch encryption on in the device",
    STRATUM_CLOSE_STRATUM_V2, true};
static const struct protocol proxy = {
    "load balancer",
    "unexpected PROXY header: connect the load balancer to an address of stratum-listen-proxied",
    STRATUM_CLOSE_JUNK, true};
static const struct protocol other_coin = {
    "miner for another coin", "mining protocol of another coin", STRATUM_CLOSE_JUNK, true};

static bool begins_with(const char *text, size_t size, const char *word, size_t word_size)
{
    return size >= word_size && memcmp(text, word, word_size) == 0;
}

static void report(struct session *session, const struct protocol *protocol)
{
    struct stratum *stratum = session->engine;
    struct stratum_refused_device device = {
        .time = stratum->now.wall, .kind = protocol->client, .is_guest = session->peer.is_guest};
    snprintf(device.address, sizeof(device.address), "%s", session->peer.text);
    snprintf(device.reason, sizeof(device.reason), "%s", protocol->advice);
    struct refused_ring *ring =
        protocol->is_setting ? &session_entrance(session)->refused : &stratum->strangers;
    bool is_due = refused_ring_add(ring, &device, stratum->now.mono);
    enum log_level level = protocol->is_setting ? LOG_WARN : LOG_INFO;
    log_event(stratum->env->log, is_due ? session_log_level(session, level) : LOG_DEBUG, "stratum",
              "connection is not Stratum V1", LOG_TEXT("address", session->peer.text),
              LOG_TEXT("device", protocol->client), LOG_TEXT("why", protocol->advice));
}

void protocol_refuse(struct session *session, enum v2_detected detected)
{
    const struct protocol *protocol = detected == V2_DETECTED_TLS     ? &tls
                                      : detected == V2_DETECTED_PROXY ? &proxy
                                                                      : &plain_v2;
    report(session, protocol);
    session_close(session, protocol->reason);
}

static bool is_http(const char *text, size_t size)
{
    static const char *const verbs[] = {"GET /", "HEAD /",   "POST /",
                                        "PUT /", "OPTIONS ", "CONNECT "};
    for (size_t i = 0; i < sizeof(verbs) / sizeof(verbs[0]); i++) {
        if (begins_with(text, size, verbs[i], strlen(verbs[i])))
            return true;
    }
    return false;
}

bool protocol_refuse_line(struct session *session, const char *text, size_t size)
{
    static const char page[] = "HTTP/1.1 400 Bad Request\r\n"
                               "Content-Type: text/plain\r\n"
                               "Content-Length: 58\r\n"
                               "Connection: close\r\n\r\n"
                               "This is a Stratum port for mining devices, not a web page\n";
    const struct protocol *protocol = is_http(text, size)                    ? &http
                                      : begins_with(text, size, "PROXY ", 6) ? &proxy
                                                                             : nullptr;
    if (protocol == nullptr)
        return false;
    report(session, protocol);
    if (protocol == &http)
        write_bytes(session_out(session), page, sizeof(page) - 1);
    session_close(session, protocol->reason);
    return true;
}

// These proxies need a private protocol of their own pool. Their requests may have no id, so the
// reason goes out as a message, which they log.
static const char *find_unusable_proxy(const struct line_value *method)
{
    if (line_text_is(method, "agent.get_capabilities"))
        return "btcagent is not supported: connect the devices directly";
    if (line_text_is(method, "mining.passthrough") || line_text_is(method, "mining.node"))
        return "ckpool as a passthrough or node is not supported: connect the devices directly";
    return nullptr;
}

void protocol_report_method(struct session *session, const struct line_value *method)
{
    const char *reason = find_unusable_proxy(method);
    if (reason != nullptr) {
        device_report(&session->channel, reason);
        turned_away_add(&session->channel, REBUFF_LOGIN);
        session->dialect->message(session, reason);
        session_close(session, STRATUM_CLOSE_DEVICE_REFUSED);
        return;
    }
    if (!session->is_subscribed && !session->channel.is_authorized &&
        !begins_with(method->text, method->size, "mining.", 7) &&
        !begins_with(method->text, method->size, "client.", 7))
        report(session, &other_coin);
}
