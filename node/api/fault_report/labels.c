#include "node/api/fault_report/labels.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include "node/base/home_network.h"
#include "node/base/ip.h"
#include "node/base/memory.h"
#include "node/base/url.h"
#include "node/coin/address.h"

#define SEPARATORS  " \n\t\"'`,;()[]{}<>=+*"
#define PUNCTUATION "-.:!?%" // at the ends of a word
#define SCHEMES     " http https socks5 socks5h stratum+tcp stratum+ssl stratum+tls "
#define DIGITS      "0123456789"
#define DIGITS_MAX  7 // a longer number can be an account, a time or a nonce
#define KNOWN_MIN   4 // a shorter value would hide unrelated numbers
#define WORD_SIZE   256
#define LABELS_MAX  2000 // bounds the time of a search

struct label {
    char *text;
    size_t size;
    size_t number; // 0 until it is written
};

bool labels_is_listed(const char *list, struct text_span name)
{
    char word[64];
    return snprintf(word, sizeof(word), " %.*s ", (int)name.size, name.at) < (int)sizeof(word) &&
           memchr(name.at, ' ', name.size) == NULL && strcasestr(list, word) != NULL;
}

static int compare_words(const void *word, const void *entry)
{
    return strcasecmp(word, *(const char *const *)entry);
}

static bool is_allowed(const char *word)
{
    return bsearch(word, vocabulary, vocabulary_count, sizeof(char *), compare_words) != NULL;
}

static bool is_short_number(const char *word)
{
    return isdigit((unsigned char)word[0]) && word[strspn(word, DIGITS ".")] == '\0' &&
           strchr(word, '.') == strrchr(word, '.') &&
           strlen(word + strspn(word, "0.")) <= DIGITS_MAX;
}

static struct label *find(const struct labels *labels, struct text_span text)
{
    for (size_t i = 0; i < labels->count; i++) {
        struct label *label = &labels->items[i];
        if (label->size == text.size && strncasecmp(label->text, text.at, text.size) == 0)
            return label;
    }
    return NULL;
}

void labels_hide(struct labels *labels, struct text_span value)
{
    if (labels->count == LABELS_MAX || value.size == 0 || find(labels, value) != NULL)
        return;
    labels->items =
        memory_grow(labels->items, labels->count, &labels->capacity, sizeof(struct label));
    char *text = memcpy(memory_new(value.size + 1, 1), value.at, value.size);
    labels->items[labels->count++] = (struct label){text, value.size, 0};
}

void labels_clear(struct labels *labels)
{
    for (size_t i = 0; i < labels->count; i++) {
        explicit_bzero(labels->items[i].text, labels->items[i].size);
        free(labels->items[i].text);
    }
    free(labels->items);
}

static void write_label(struct labels *labels, const char *kind, struct text_span text)
{
    labels_hide(labels, text);
    struct label *label = find(labels, text);
    if (label != NULL && label->number == 0)
        label->number = ++labels->numbered;
    if (text.size > 0)
        write_format(labels->out, "<%s-%.0zu>", kind, label != NULL ? label->number : 0);
}

static const char *kind_of(const char *text)
{
    if (text[strspn(text, DIGITS)] == '\0')
        return "number";
    if (strlen(text) >= 8 && text[strspn(text, DIGITS "abcdefABCDEF")] == '\0')
        return "hex";
    if (strcasestr(text, ".onion") != NULL)
        return "onion";
    return strchr(text, '.') != NULL && home_network_has_name(text) ? "local-host" : "name";
}

// An IP address, a host, a port or any other single thing. Usual ports are in the vocabulary.
static void write_part(struct labels *labels, struct text_span part)
{
    char text[WORD_SIZE], kind[32];
    struct ip ip;
    snprintf(text, sizeof(text), "%.*s", (int)part.size, part.at);
    if (labels_is_listed(" 0.0.0.0 [::] localhost ", part)) {
        write_text(labels->out, text);
    } else if (ip_parse(text, &ip) || ip_parse_host(part.at, part.size, &ip)) {
        const char *scope = ip_is_public(&ip) ? "public" : ip_is_home(&ip) ? "private" : "reserved";
        snprintf(kind, sizeof(kind), "%s-ipv%d", ip_is_loopback(&ip) ? "loopback" : scope,
                 ip.family == IP_V4 ? 4 : 6);
        ip_to_text(&ip, text);
        write_label(labels, kind, text_span_of(text));
    } else {
        write_label(labels, kind_of(text), part);
    }
}

// False unless the text is a payout address, which a worker's name may follow.
static bool write_address(struct labels *labels, const char *text)
{
    static const char *const types[] = {"invalid", "p2pkh", "p2sh", "p2wpkh", "p2wsh", "p2tr"};
    char kind[64], address[ADDRESS_SIZE_MAX];
    struct script script = {0};
    size_t size = strcspn(text, "._/");
    const struct chain_params *coin = size >= 26 ? address_find_coin(text, size) : NULL;
    if (coin == NULL)
        return false;
    if (address_decode(coin, text, size, &script) != ADDRESS_OK ||
        !address_encode(coin, &script, address))
        snprintf(address, sizeof(address), "%.*s", (int)size, text);
    snprintf(kind, sizeof(kind), "%s-%s-address", coin->name != NULL ? coin->name : coin->title,
             types[script_kind(script.bytes, script.size)]);
    write_label(labels, kind, text_span_of(address));
    if (text[size] != '\0') {
        write_u8(labels->out, (uint8_t)text[size]);
        write_part(labels, text_span_of(text + size + 1));
    }
    return true;
}

void labels_write_value(struct labels *labels, struct text_span value)
{
    char text[WORD_SIZE], port[8];
    snprintf(text, sizeof(text), "%.*s", (int)value.size, value.at);
    if (write_address(labels, text))
        return;
    const char *file = strrchr(text, '/');
    struct url url = url_split(text);
    uint16_t number;
    if (file != NULL && strchr("/~.", text[0]) != NULL) {
        bool is_known = strchr(file, '.') != NULL && is_allowed(file + strspn(file, "/."));
        write_label(labels, "path",
                    is_known ? (struct text_span){text, (size_t)(file - text)} : value);
        write_text(labels->out, is_known ? file : "");
    } else if (url.has_scheme ||
               (url_read_port(&url, &number) && !ip_parse(text, &(struct ip){0}))) {
        if (labels_is_listed(SCHEMES, url.scheme))
            write_format(labels->out, "%.*s://", (int)url.scheme.size, url.scheme.at);
        write_part(labels, url.host);
        snprintf(port, sizeof(port), ":%.*s", (int)url.port.size, url.port.at);
        bool is_usual = url_read_port(&url, &number) && is_allowed(port + 1);
        write_text(labels->out, is_usual ? port : url.has_port ? ":" : "");
        if (url.has_port && !is_usual)
            write_part(labels, url.port);
        write_text(labels->out, url.tail.size > 1 ? "/..." : "");
    } else {
        write_part(labels, value);
    }
}

// `before` is the previous word. The height of a block that a miner has found identifies its share.
static bool may_stay(const struct labels *labels, struct text_span word, struct text_span before,
                     bool is_quoted)
{
    char text[WORD_SIZE];
    snprintf(text, sizeof(text), "%.*s", (int)word.size, word.at);
    bool is_known = find(labels, word) != NULL;
    bool is_code = strpbrk(text, "-_./") != NULL && !isdigit((unsigned char)text[0]);
    if ((is_quoted && !is_code) || (labels_is_listed(" team ", before) && word.at[-1] == '=') ||
        (is_known && labels_is_listed(" worker user account password ", before)))
        return false;
    if (is_short_number(text))
        return !labels_is_listed(" block height link ", before) &&
               (!is_known || word.size < KNOWN_MIN || is_allowed(text));
    if (is_known && strpbrk(text, DIGITS ".") != NULL)
        return false;
    if (!is_allowed(text) && text[strlen(text) - 1] == 's') // a plural that printf makes
        text[strlen(text) - 1] = '\0';
    return is_allowed(text);
}

// The size of the longest hidden value of several words that begins here; at least `size`.
static size_t find_phrase(const struct labels *labels, const char *at, size_t size)
{
    for (size_t i = 0; i < labels->count; i++) {
        const struct label *label = &labels->items[i];
        if (label->text[0] == at[0] && label->size > size && label->size >= KNOWN_MIN &&
            strncmp(label->text, at, label->size) == 0 && strpbrk(label->text, SEPARATORS) != NULL)
            size = label->size;
    }
    return size;
}

// 0 if a separator or punctuation comes next.
static size_t measure_word(const char *at)
{
    size_t scheme = strspn(at, "abcdefghijklmnopqrstuvwxyz+5");
    bool is_url = scheme > 0 && strncmp(at + scheme, "://", 3) == 0;
    size_t size = strspn(at, PUNCTUATION) > 0 ? 0 : strcspn(at, is_url ? " \n\",;)" : SEPARATORS);
    while (size > 0 && strchr(PUNCTUATION, at[size - 1]) != NULL)
        size--;
    return size;
}

// A quotation is one value, unless it is a command, or a daemon's warning, rule or chain.
void labels_write_text(struct labels *labels, const char *text)
{
    struct text_span before = text_span_of(""), word;
    bool is_in_quotes = false;
    for (const char *at = text; *at != '\0'; at += word.size > 0 ? word.size : 1) {
        bool is_value = is_in_quotes && at[-1] == '"' && strncmp(at, "shoal ", 6) != 0 &&
                        !labels_is_listed(" reports rule chain ", before);
        word.at = at;
        word.size = find_phrase(labels, at, is_value ? strcspn(at, "\"") : measure_word(at));
        is_value |= at > text && at[-1] == '\'' && at[word.size] == '\'';
        is_in_quotes ^= word.size == 0 && *at == '"';
        if (word.size == 0)
            write_u8(labels->out, isspace((unsigned char)*at) ? ' ' : (uint8_t)*at);
        else if (may_stay(labels, word, before, is_value))
            write_bytes(labels->out, at, word.size);
        else
            labels_write_value(labels, word);
        before = word.size > 0 ? word : before;
    }
}

// Besides allowed words, a user agent keeps models and versions: "S19j", "BM1370", "v2.14.0b1".
// In their shapes, "a" is a letter and "9" up to four digits: too few for a serial number.
static void write_product(struct labels *labels, const char *text)
{
    static const char shapes[] = " a9 a9a aa9 9.9 9.9.9 a9.9 a9.9.9 a9.9.9a9 ";
    for (size_t size; *text != '\0'; text += size + (text[size] != '\0')) {
        char word[WORD_SIZE], shape[WORD_SIZE] = "";
        size = strcspn(text, " /|()+");
        snprintf(word, sizeof(word), "%.*s", (int)size, text);
        size_t kept = strcspn(word, strchr(word, '.') != NULL ? "-" : ""); // a suffix may be a name
        for (size_t i = 0, n = 0, digits; i < kept; i += digits > 0 && digits <= 4 ? digits : 1) {
            digits = strspn(word + i, DIGITS);
            shape[n++] = (char)(digits > 0 ? '9' : isalpha((unsigned char)word[i]) ? 'a' : word[i]);
        }
        kept = is_allowed(word) ? size : labels_is_listed(shapes, text_span_of(shape)) ? kept : 0;
        write_bytes(labels->out, text, kept);
        write_part(labels, (struct text_span){text + kept, size - kept});
        write_format(labels->out, "%.1s", text + size);
    }
}

void labels_write_member(struct labels *labels, const char *name, const char *text)
{
    struct text_span key = text_span_of(name), value = text_span_of(text);
    bool is_user = labels_is_listed(" user user_identity ", key);
    // Options can follow a user name. One with spaces may be a wallet's recovery phrase.
    if (is_user && strchr(text, ' ') == NULL)
        value.size = strcspn(text, "+,;");
    if (labels_is_listed(" user_agent program vendor hardware_version firmware ", key))
        write_product(labels, text);
    else if (is_user || labels_is_listed(" name address aux_address peer url daemon lender ", key))
        labels_write_value(labels, value);
    else
        value.size = 0;
    labels_write_text(labels, text + value.size);
}
