#include "node/config/values/receiver.h"
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/encoding/hex.h"
#include "node/base/addresses/url.h"

#define TELEGRAM_HOST      "api.telegram.org"
#define SUBMISSION_PORT    ":587" // RFC 6409, for mail with a password
#define MATTERMOST_ID_SIZE 26
#define URL_SIZE           1024

#define ONLY_MAIL_ADDRESS                                                                          \
    "is a mail address without a server: write smtps://USER:PASSWORD@HOST/you@example.org"

// The parts of a URL as texts.
struct parts {
    const char *scheme;   // "http" or "https", "smtp" or "smtps"
    char host[URL_SIZE];  // with its port
    char path[URL_SIZE];  // without the first slash
    char query[URL_SIZE]; // without the question mark
};

const char *receiver_kind_text(enum receiver_kind kind)
{
    static const char *const texts[] = {
        [RECEIVER_WEBHOOK] = "webhook",   [RECEIVER_NTFY] = "ntfy",
        [RECEIVER_TELEGRAM] = "telegram", [RECEIVER_DISCORD] = "discord",
        [RECEIVER_MAIL] = "mail",         [RECEIVER_PROGRAM] = "program",
        [RECEIVER_SLACK] = "slack",       [RECEIVER_MATTERMOST] = "mattermost",
        [RECEIVER_GOTIFY] = "gotify",
    };
    return texts[kind];
}

// Resolves %40 and the like. False if the text is too long or contains a control character.
static bool decode(const char *text, char out[RECEIVER_PART_SIZE])
{
    return hex_percent_decode(text, strlen(text), out, RECEIVER_PART_SIZE);
}

static const struct {
    const char *name;
    enum receiver_kind kind;
    const char *scheme;
} schemes[] = {
    {"https", RECEIVER_WEBHOOK, "https"},
    {"http", RECEIVER_WEBHOOK, "http"},
    {"ntfy", RECEIVER_NTFY, "https"},
    {"ntfy+https", RECEIVER_NTFY, "https"},
    {"ntfy+http", RECEIVER_NTFY, "http"},
    {"telegram", RECEIVER_TELEGRAM, nullptr}, // telegram://TOKEN/CHAT has no host
    {"telegram+https", RECEIVER_TELEGRAM, "https"},
    {"telegram+http", RECEIVER_TELEGRAM, "http"},
    {"discord+https", RECEIVER_DISCORD, "https"},
    {"discord+http", RECEIVER_DISCORD, "http"},
    {"smtps", RECEIVER_MAIL, "smtps"},
    {"smtp", RECEIVER_MAIL, "smtp"},
};

static bool has_ending(const char *host, const char *ending)
{
    size_t size = strcspn(host, ":"), ending_size = strlen(ending);
    return size >= ending_size &&
           strncasecmp(host + size - ending_size, ending, ending_size) == 0 &&
           (size == ending_size || host[size - ending_size - 1] == '.');
}

// Cuts the text at the first of these characters and returns what follows; "" if there is none.
static char *cut(char *text, const char *at)
{
    char *end = text + strcspn(text, at);
    if (*end == '\0')
        return end;
    *end = '\0';
    return end + 1;
}

static bool join(char *out, size_t capacity, const struct parts *parts, const char *path)
{
    int size = snprintf(out, capacity, "%s://%s/%s", parts->scheme, parts->host, path);
    return size > 0 && (size_t)size < capacity;
}

// The value of a parameter in the query, decoded; "" if it is absent.
static bool read_parameter(const struct parts *parts, const char *name,
                           char out[RECEIVER_PART_SIZE])
{
    char copy[URL_SIZE];
    size_t name_size = strlen(name);
    out[0] = '\0';
    snprintf(copy, sizeof(copy), "%s", parts->query);
    for (char *one = copy, *next; *one != '\0'; one = next) {
        next = cut(one, "&");
        if (strncmp(one, name, name_size) == 0 && one[name_size] == '=')
            return decode(one + name_size + 1, out);
    }
    return true;
}

// The last name of a path, if it is in this folder; else nullptr. A proxy may add folders before
// it.
static const char *find_name_in(const char *path, const char *folder)
{
    const char *slash = strrchr(path, '/');
    size_t size = strlen(folder);
    if (slash == nullptr || (size_t)(slash - path) < size)
        return nullptr;
    const char *start = slash - size;
    return strncmp(start, folder, size) == 0 && (start == path || start[-1] == '/') ? slash + 1
                                                                                    : nullptr;
}

static bool is_mattermost(const struct parts *parts)
{
    const char *id = find_name_in(parts->path, "hooks");
    return id != nullptr && strlen(id) == MATTERMOST_ID_SIZE &&
           strspn(id, "abcdefghijklmnopqrstuvwxyz0123456789") == MATTERMOST_ID_SIZE;
}

static bool is_gotify(const struct parts *parts)
{
    char token[RECEIVER_PART_SIZE];
    const char *slash = strrchr(parts->path, '/');
    return strcmp(slash == nullptr ? parts->path : slash + 1, "message") == 0 &&
           read_parameter(parts, "token", token) && token[0] != '\0';
}

// Recognises the service behind a pasted URL. Mattermost and Gotify run on the owner's own host, so
// only their paths identify them. Slack workflows, whose paths do not begin with services/, get the
// JSON of a generic webhook.
static enum receiver_kind kind_of_url(const struct parts *parts)
{
    const char *host = parts->host;
    bool is_discord = has_ending(host, "discord.com") || has_ending(host, "discordapp.com");
    bool is_slack = has_ending(host, "hooks.slack.com") || has_ending(host, "hooks.slack-gov.com");
    if (has_ending(host, "ntfy.sh") || strncasecmp(host, "ntfy.", 5) == 0)
        return RECEIVER_NTFY;
    if (has_ending(host, TELEGRAM_HOST))
        return RECEIVER_TELEGRAM;
    if (is_discord && strncmp(parts->path, "api/", 4) == 0)
        return RECEIVER_DISCORD;
    if (is_slack && strncmp(parts->path, "services/", 9) == 0)
        return RECEIVER_SLACK;
    if (is_mattermost(parts))
        return RECEIVER_MATTERMOST;
    return is_gotify(parts) ? RECEIVER_GOTIFY : RECEIVER_WEBHOOK;
}

static bool is_topic(const char *text)
{
    size_t size = strlen(text);
    return size > 0 && size <= 64 &&
           strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") == size;
}

// A parameter that is the address of a web page, if it is given.
static bool read_link(const struct parts *parts, const char *name, char out[RECEIVER_PART_SIZE])
{
    if (!read_parameter(parts, name, out))
        return false;
    size_t size = strlen(out);
    if (size > 0 && out[size - 1] == '/')
        out[size - 1] = '\0';
    const struct url link = url_split(out);
    return size == 0 || (strchr(out, ' ') == nullptr && url_is_http(&link));
}

static const char *set_ntfy(const struct parts *parts, struct receiver *receiver)
{
    bool is_for_owners = strcmp(receiver->audience, RECEIVER_OWNERS) == 0;
    char topic[URL_SIZE];
    snprintf(topic, sizeof(topic), "%s", parts->path);
    cut(topic, "/");
    if (is_for_owners && topic[0] != '\0')
        return "has a topic, but each owner gets one from the node";
    if (!is_for_owners && !is_topic(topic))
        return "has no topic of 1 to 64 letters, digits, - and _, without spaces";
    snprintf(receiver->to, sizeof(receiver->to), "%.64s", topic);
    if (!read_link(parts, "click", receiver->click) ||
        !read_link(parts, "public", receiver->public_url))
        return "has a value of click or public that does not begin with http:// or https://";
    // JSON is sent to the root of the server.
    return join(receiver->url, sizeof(receiver->url), parts, "") ? nullptr : "is too long";
}

// Reads the topic of a Telegram group: from CHAT/TOPIC, or from the Bot API's parameter
// message_thread_id.
static bool read_thread(const struct parts *parts, struct receiver *receiver)
{
    char named[RECEIVER_PART_SIZE];
    char *after_chat = cut(receiver->to, "/");
    cut(after_chat, "/");
    if (!read_parameter(parts, "message_thread_id", named))
        return false;
    const char *text = named[0] != '\0' ? named : after_chat;
    size_t size = strlen(text);
    receiver->thread = (uint32_t)strtoul(text, nullptr, 10);
    return size <= 9 && strspn(text, "0123456789") == size;
}

// telegram://TOKEN/CHAT, or the URL of the method: https://HOST/botTOKEN/sendMessage?chat_id=CHAT
static const char *set_telegram(const struct parts *parts, struct receiver *receiver)
{
    bool is_short = parts->scheme == nullptr;
    const char *server = is_short ? "https://" TELEGRAM_HOST : parts->scheme;
    char token[128];
    const char *given = is_short ? parts->host : parts->path;
    // A token begins with digits; Telegram's own URLs have "bot" before it.
    snprintf(token, sizeof(token), "%.127s", strncasecmp(given, "bot", 3) == 0 ? given + 3 : given);
    cut(token, "/");
    if (strchr(token, ':') == nullptr)
        return "has no bot token such as 123456:ABC-DEF";
    bool has_chat = is_short ? decode(parts->path, receiver->to)
                             : read_parameter(parts, "chat_id", receiver->to);
    if (has_chat && !read_thread(parts, receiver))
        return "has a topic that is not a number: write telegram://TOKEN/CHAT/42";
    if (!has_chat || receiver->to[0] == '\0')
        return "has no chat: write telegram://TOKEN/CHAT";
    int size = snprintf(receiver->url, sizeof(receiver->url), "%s%s%s/bot%s/sendMessage", server,
                        is_short ? "" : "://", is_short ? "" : parts->host, token);
    return size > 0 && (size_t)size < sizeof(receiver->url) ? nullptr : "is too long";
}

static bool is_mail_address(const char *text)
{
    const char *at = strrchr(text, '@');
    return at != nullptr && at != text && at[1] != '\0' && strpbrk(text, " <>,;\"\\") == nullptr;
}

static const char *set_mail(const struct parts *parts, struct receiver *receiver)
{
    if (!decode(parts->path, receiver->to) || !is_mail_address(receiver->to))
        return "has no mail address after the host: write smtps://HOST/you@example.org";
    if (!read_parameter(parts, "from", receiver->from))
        return "has no valid sender";
    if (receiver->from[0] == '\0')
        snprintf(receiver->from, sizeof(receiver->from), "%s",
                 is_mail_address(receiver->user) ? receiver->user : receiver->to);
    if (!is_mail_address(receiver->from))
        return "has no valid sender";
    bool is_submission = !url_split(parts->host).has_port && receiver->user[0] != '\0' &&
                         strcmp(parts->scheme, "smtp") == 0;
    int size = snprintf(receiver->url, sizeof(receiver->url), "%s://%s%s", parts->scheme,
                        parts->host, is_submission ? SUBMISSION_PORT : "");
    return size > 0 && (size_t)size < sizeof(receiver->url) ? nullptr : "is too long";
}

// A webhook's path and query are used unchanged.
static const char *set_url(const struct parts *parts, struct receiver *receiver)
{
    char path[2 * URL_SIZE];
    snprintf(path, sizeof(path), "%s%s%s", parts->path, parts->query[0] == '\0' ? "" : "?",
             parts->query);
    return join(receiver->url, sizeof(receiver->url), parts, path) ? nullptr : "is too long";
}

// Without wait=true, Discord also reports success for a message that it has not saved.
static const char *set_discord(const struct parts *parts, struct receiver *receiver)
{
    char query[URL_SIZE], path[2 * URL_SIZE];
    size_t size = (size_t)snprintf(path, sizeof(path), "%s?", parts->path);
    snprintf(query, sizeof(query), "%s", parts->query);
    for (char *one = query, *next; *one != '\0'; one = next) {
        next = cut(one, "&");
        if (strncmp(one, "wait=", 5) != 0)
            size += (size_t)snprintf(path + size, sizeof(path) - size, "%s&", one);
    }
    snprintf(path + size, sizeof(path) - size, "wait=true");
    return join(receiver->url, sizeof(receiver->url), parts, path) ? nullptr : "is too long";
}

static const char *set_kind(const struct parts *parts, struct receiver *receiver)
{
    if (strcmp(receiver->audience, RECEIVER_OWNERS) == 0 && receiver->kind != RECEIVER_NTFY)
        return "is not an ntfy server, which owners need";
    switch (receiver->kind) {
    case RECEIVER_NTFY:
        return set_ntfy(parts, receiver);
    case RECEIVER_TELEGRAM:
        return set_telegram(parts, receiver);
    case RECEIVER_MAIL:
        return set_mail(parts, receiver);
    case RECEIVER_DISCORD:
        return set_discord(parts, receiver);
    case RECEIVER_SLACK:
    case RECEIVER_MATTERMOST:
    case RECEIVER_GOTIFY:
    case RECEIVER_PROGRAM:
    case RECEIVER_WEBHOOK:
        return set_url(parts, receiver);
    }
    return "";
}

// Splits "ADDRESS URL". Returns the URL, or nullptr if there is more than one word before it.
static const char *read_audience(const char *text, struct receiver *receiver)
{
    size_t size = strcspn(text, " \t");
    if (text[size] == '\0')
        return text;
    if (size >= sizeof(receiver->audience))
        return nullptr;
    memcpy(receiver->audience, text, size);
    receiver->audience[size] = '\0';
    text += size + strspn(text + size, " \t");
    return text[strcspn(text, " \t")] == '\0' ? text : nullptr;
}

static void copy_part(struct text_span part, size_t skipped, char out[URL_SIZE])
{
    if (part.size > skipped)
        snprintf(out, URL_SIZE, "%.*s", (int)(part.size - skipped), part.at + skipped);
}

static bool parse_url(const char *text, struct receiver *receiver, struct error *error)
{
    const struct url url = url_split(text);
    const size_t count = sizeof(schemes) / sizeof(schemes[0]);
    size_t i = 0; // without a scheme it is https: ntfy.sh/TOPIC, as its manual writes it
    while (url.has_scheme && i < count && !url_part_is(url.scheme, schemes[i].name))
        i++;
    if (strncasecmp(text, "mailto:", 7) == 0)
        return error_set_code(error, ERROR_ONCE_ACCEPTED, ONLY_MAIL_ADDRESS);
    if (i == count)
        return error_set(error, "begins with an unknown scheme");
    if (strlen(text) >= URL_SIZE)
        return error_set(error, "is too long");
    struct parts parts = {.scheme = schemes[i].scheme};
    copy_part(url.address, 0, parts.host);
    copy_part(url.path, 1, parts.path);
    copy_part(url.query, 1, parts.query);
    receiver->kind = schemes[i].kind;
    if (!url_read_login(&url, receiver->user, receiver->password, RECEIVER_PART_SIZE))
        return error_set(error, "has no valid user and password");
    // Without a scheme, you@example.org would be an account at the website of the mail provider.
    if (!url.has_scheme && strchr(text, '@') != nullptr && parts.path[0] == '\0')
        return error_set_code(error, ERROR_ONCE_ACCEPTED, ONLY_MAIL_ADDRESS);
    bool has_name = url.has_scheme || strchr(parts.host, '.') != nullptr;
    if (parts.host[0] == '\0' || !has_name)
        return error_set(error, "has no host");
    if (receiver->kind == RECEIVER_WEBHOOK)
        receiver->kind = kind_of_url(&parts);
    if (!url.has_scheme && receiver->kind == RECEIVER_WEBHOOK && parts.path[0] == '\0')
        return error_set_code(error, ERROR_ONCE_ACCEPTED, "is only the name of a host");
    // The rest of the password would become a part of the receiver's name.
    if (receiver->kind == RECEIVER_MAIL &&
        strchr(strchrnul(strchrnul(parts.path, '@'), '/'), '@') != nullptr)
        return error_set_code(error, ERROR_ONCE_ACCEPTED,
                              "has / in its password: write %%2F instead");
    const char *fault = set_kind(&parts, receiver);
    return fault == nullptr || error_set(error, "%s", fault);
}

bool receiver_parse(const char *text, struct receiver *receiver, struct error *error)
{
    memset(receiver, 0, sizeof(*receiver));
    const char *url = read_audience(text, receiver);
    if (url_split(receiver->audience).has_scheme)
        return error_set(error, "has a space in its URL");
    if (url == nullptr)
        return error_set(error, "has more than an address before the URL");
    return parse_url(url, receiver, error);
}

void receiver_describe(const struct receiver *receiver, char out[RECEIVER_NAME_SIZE])
{
    const struct text_span address = url_split(receiver->url).address;
    const char *host = address.at;
    int host_size = (int)address.size;
    switch (receiver->kind) {
    case RECEIVER_NTFY:
        snprintf(out, RECEIVER_NAME_SIZE, "ntfy, %.*s", host_size, host);
        return;
    case RECEIVER_TELEGRAM:
        if (receiver->thread == 0)
            snprintf(out, RECEIVER_NAME_SIZE, "Telegram, chat %s", receiver->to);
        else
            snprintf(out, RECEIVER_NAME_SIZE, "Telegram, chat %s, topic %u", receiver->to,
                     (unsigned)receiver->thread);
        return;
    case RECEIVER_DISCORD:
        snprintf(out, RECEIVER_NAME_SIZE, "Discord, %.*s", host_size, host);
        return;
    case RECEIVER_SLACK:
        snprintf(out, RECEIVER_NAME_SIZE, "Slack, %.*s", host_size, host);
        return;
    case RECEIVER_MATTERMOST:
        snprintf(out, RECEIVER_NAME_SIZE, "Mattermost, %.*s", host_size, host);
        return;
    case RECEIVER_GOTIFY:
        snprintf(out, RECEIVER_NAME_SIZE, "Gotify, %.*s", host_size, host);
        return;
    case RECEIVER_MAIL:
        snprintf(out, RECEIVER_NAME_SIZE, "e-mail, %s", receiver->to);
        return;
    case RECEIVER_PROGRAM:
        snprintf(out, RECEIVER_NAME_SIZE, "program, %.300s", receiver->url);
        return;
    case RECEIVER_WEBHOOK:
        snprintf(out, RECEIVER_NAME_SIZE, "webhook, %.*s", host_size, host);
        return;
    }
}
