#include "node/io/daemon/conf.h"
#include <string.h>
#include <strings.h>

#define HASH_DIGITS 64 // of the HMAC-SHA256 in rpcauth=USER:SALT$HASH

static bool equals(struct text_span span, const char *text)
{
    return span.size == strlen(text) && memcmp(span.at, text, span.size) == 0;
}

// Splits *text at the first `mark`: returns what precedes it, and leaves what follows it.
static struct text_span take_until(struct text_span *text, char mark)
{
    const char *found = memchr(text->at, mark, text->size);
    struct text_span head = {text->at, found == nullptr ? text->size : (size_t)(found - text->at)};
    size_t taken = head.size + (found != nullptr);
    *text = (struct text_span){text->at + taken, text->size - taken};
    return plain_text_trim(head);
}

// Skips *skipped values of the key in this scope, and returns the next one. at is nullptr without
// one.
static struct text_span find(struct text_span text, const char *wanted, const char *key,
                             size_t *skipped)
{
    struct text_span section = text_span_of("");
    while (text.size > 0) {
        struct text_span whole = plain_text_line(&text), line = take_until(&whole, '#');
        if (line.size >= 2 && line.at[0] == '[' && line.at[line.size - 1] == ']') {
            section = (struct text_span){line.at + 1, line.size - 2};
            continue;
        }
        struct text_span name = take_until(&line, '='), scope = section;
        if (section.size == 0 && memchr(name.at, '.', name.size) != nullptr)
            scope = take_until(&name, '.');
        if (equals(name, key) && equals(scope, wanted) && (*skipped)-- == 0)
            return plain_text_trim(line);
    }
    return (struct text_span){nullptr, 0};
}

struct text_span daemon_conf_item(struct text_span text, const char *network, const char *key,
                                  size_t i)
{
    struct text_span value = find(text, network, key, &i);
    // Outside a section, the port is that of the main network alone.
    if (value.at == nullptr && (strcmp(key, "rpcport") != 0 || strcmp(network, "main") == 0))
        value = find(text, "", key, &i);
    return value.at == nullptr ? text_span_of("") : value;
}

struct text_span daemon_conf_value(struct text_span text, const char *network, const char *key)
{
    return daemon_conf_item(text, network, key, 0);
}

const char *daemon_conf_skip_key(const char *text, const char *key)
{
    // The key may be that of a flag, -rpcuser, or of one network, main.rpcuser.
    const char *name = text + strspn(text, "-");
    size_t scope_size = strcspn(name, ".=");
    if (name[scope_size] == '.')
        name += scope_size + 1;
    if (strncasecmp(name, key, strlen(key)) != 0)
        return text;
    const char *equals = name + strlen(key) + strspn(name + strlen(key), " \t");
    return *equals == '=' ? equals + 1 + strspn(equals + 1, " \t") : text;
}

static bool is_from_rpcauth(const char *text)
{
    const char *dollar = strrchr(text, '$');
    return daemon_conf_skip_key(text, "rpcauth") != text ||
           (dollar != nullptr && strspn(dollar + 1, "0123456789abcdefABCDEF") == HASH_DIGITS);
}

const char *daemon_conf_login_mistake(const char *user, const char *password)
{
    if (is_from_rpcauth(user) || is_from_rpcauth(password))
        return "the rpcauth line has only a hash of the password. The user is the name before its "
               "colon, and the password is the text that rpcauth.py printed after \"Your "
               "password\"";
    if (strcasestr(user, "rpcpassword") != nullptr || strcasestr(password, "rpcuser") != nullptr)
        return "enter only the value of rpcuser as the user, and only that of rpcpassword as the "
               "password";
    return nullptr;
}
