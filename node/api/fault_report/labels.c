#include "node/api/fault_report/labels.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include "node/base/addresses/home_network.h"
#include "node/base/addresses/ip.h"
#include "node/base/memory.h"
#include "node/base/addresses/url.h"
#include "node/coin/address.h"

#define SEPARATORS  " \n\t\"'`,;()[]{}<>=+*"
#define PUNCTUATION "-.:!?%" // at the ends of a word
#define SCHEMES     " http https socks5 socks5h stratum+tcp stratum+ssl stratum+tls "
#define DIGITS      "0123456789"
#define LETTERS     "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS_MAX  7 // a longer number can be an account, a time or a nonce
#define KNOWN_MIN   4 // a shorter value would hide unrelated numbers
#define WORD_SIZE   256
// After these words, shoal quotes a daemon's warning, consensus rule or chain, which is not
// private.
#define PUBLIC_QUOTES " reports rule chain "
// The names of mining products end like this. "asic" is left out, because many surnames end in it.
#define PRODUCT_ENDS    " miner axe proxy avalon nano "
#define METHOD_SIZE_MAX 40

struct label {
    struct label *next; // in its bucket
    size_t number;      // 0 until it is written
    size_t size;
    char text[];
};

bool labels_is_listed(const char *list, struct text_span name)
{
    for (size_t size; *++list != '\0'; list += size) {
        size = strcspn(list, " ");
        if (size == name.size && strncasecmp(list, name.at, size) == 0)
            return true;
    }
    return false;
}

static int compare_words(const void *word, const void *entry)
{
    return strcasecmp(word, *(const char *const *)entry);
}

static bool is_allowed(const char *word)
{
    return bsearch(word, vocabulary, vocabulary_count, sizeof(char *), compare_words) != nullptr;
}

static bool is_short_number(const char *word)
{
    return isdigit((unsigned char)word[0]) && word[strspn(word, DIGITS ".")] == '\0' &&
           strchr(word, '.') == strrchr(word, '.') &&
           strlen(word + strspn(word, "0.")) <= DIGITS_MAX;
}

// Only the first word counts, so that a value of several words is found from its beginning.
static size_t bucket_of(const char *text, size_t size)
{
    size_t hash = 0;
    for (size_t i = 0; i < size && strchr(SEPARATORS, text[i]) == nullptr; i++)
        hash = 31 * hash + (size_t)tolower((unsigned char)text[i]);
    return hash % LABELS_BUCKETS;
}

static struct label *find(const struct labels *labels, struct text_span text)
{
    struct label *label = labels->buckets[bucket_of(text.at, text.size)];
    while (label != nullptr &&
           (label->size != text.size || strncasecmp(label->text, text.at, text.size) != 0))
        label = label->next;
    return label;
}

void labels_hide(struct labels *labels, struct text_span value)
{
    if (find(labels, value) != nullptr)
        return;
    struct label **bucket = &labels->buckets[bucket_of(value.at, value.size)];
    struct label *label = memory_new(1, sizeof(*label) + value.size + 1);
    *label = (struct label){.next = *bucket, .size = value.size};
    memcpy(label->text, value.at, value.size);
    *bucket = label;
}

void labels_clear(struct labels *labels)
{
    for (size_t i = 0; i < LABELS_BUCKETS; i++) {
        for (struct label *label; (label = labels->buckets[i]) != nullptr; free(label)) {
            labels->buckets[i] = label->next;
            explicit_bzero(label->text, label->size);
        }
    }
}

static void write_label(struct labels *labels, const char *kind, struct text_span text)
{
    if (text.size == 0)
        return;
    labels_hide(labels, text);
    struct label *label = find(labels, text);
    if (label->number == 0)
        label->number = ++labels->count;
    write_format(labels->out, "<%s-%zu>", kind, label->number);
}

static const char *kind_of(const char *text)
{
    if (text[strspn(text, DIGITS)] == '\0')
        return "number";
    if (strlen(text) >= 8 && text[strspn(text, DIGITS "abcdefABCDEF")] == '\0')
        return "hex";
    if (strcasestr(text, ".onion") != nullptr)
        return "onion";
    return strchr(text, '.') != nullptr && home_network_has_name(text) ? "local-host" : "name";
}

// Writes the label for one IP address, host, port or other value that is not split further.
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

// Writes the labels for a payout address and the worker name that may follow it. False if the text
// is not such an address.
static bool write_address(struct labels *labels, const char *text)
{
    static const char *const types[] = {"invalid", "p2pkh", "p2sh", "p2wpkh", "p2wsh", "p2tr"};
    char kind[64], address[ADDRESS_SIZE_MAX];
    struct script script = {};
    size_t size = strcspn(text, "._/");
    const struct chain_params *coin = size >= 26 ? address_find_coin(text, size) : nullptr;
    if (coin == nullptr)
        return false;
    if (address_decode(coin, text, size, &script) != ADDRESS_OK ||
        !address_encode(coin, &script, address))
        snprintf(address, sizeof(address), "%.*s", (int)size, text);
    snprintf(kind, sizeof(kind), "%s-%s-address", coin->name != nullptr ? coin->name : coin->title,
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
    if (file != nullptr && strchr("/~.", text[0]) != nullptr) {
        bool is_known = strchr(file, '.') != nullptr && is_allowed(file + strspn(file, "/."));
        write_label(labels, "path",
                    is_known ? (struct text_span){text, (size_t)(file - text)} : value);
        write_text(labels->out, is_known ? file : "");
    } else if (url.has_scheme ||
               (url_read_port(&url, &number) && !ip_parse(text, &(struct ip){}))) {
        if (labels_is_listed(SCHEMES, url.scheme))
            write_format(labels->out, "%.*s://", (int)url.scheme.size, url.scheme.at);
        write_text(labels->out, url.has_login ? "***@" : "");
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

// True if the word may be published without a label. `before` is the previous word, and `sign` the
// previous character.
static bool may_stay(const struct labels *labels, struct text_span word, struct text_span before,
                     char sign)
{
    char text[WORD_SIZE];
    snprintf(text, sizeof(text), "%.*s", (int)word.size, word.at);
    bool is_known = find(labels, word) != nullptr;
    bool is_name = labels_is_listed(" worker user username account password pool ", before);
    bool is_quoted = (sign == '"' && !labels_is_listed(PUBLIC_QUOTES, before)) ||
                     (sign == '\'' && word.at[word.size] == '\'');
    // "For 75 s" would date an event, while "every 600 s" only explains a fault.
    const char *next = word.at + word.size + (word.at[word.size] == ' ');
    bool is_age =
        labels_is_listed(" for another last d h ", before) &&
        labels_is_listed(" s min h hours d ", (struct text_span){next, strspn(next, LETTERS)});
    // The height of a block that a miner has found identifies its share.
    if (is_short_number(text))
        return !is_name && !is_quoted && !is_age &&
               !labels_is_listed(" team block height link ", before) &&
               (!is_known || word.size < KNOWN_MIN || is_allowed(text));
    // Quoted text is private, unless it is a shoal command, or a key or code such as
    // "bad-cb-amount".
    if (is_quoted && strpbrk(text, "-_.") == nullptr && strncmp(word.at, "shoal ", 6) != 0)
        return false;
    if ((is_known && (is_name || strpbrk(text, DIGITS ".") != nullptr)) ||
        (sign == '=' && labels_is_listed(" team ", before)))
        return false;
    if (!is_allowed(text) && text[strlen(text) - 1] == 's') // a plural that printf makes
        text[strlen(text) - 1] = '\0';
    return is_allowed(text);
}

// Returns the length of the next word. A URL, a quoted value and a hidden value each count as one
// word. 0: punctuation comes next.
static size_t measure_word(const struct labels *labels, const char *at, bool is_quoted_value)
{
    size_t scheme = strspn(at, "abcdefghijklmnopqrstuvwxyz+5");
    bool is_url = (scheme > 0 && strncmp(at + scheme, "://", 3) == 0) ||
                  (*at == '[' && strncmp(at + strspn(at, "[:abcdef" DIGITS), "]:", 2) == 0);
    const char *ends = is_url ? " \n\",;)" : *at == '/' ? ":" SEPARATORS : SEPARATORS; // FILE:LINE
    size_t size = strspn(at, PUNCTUATION) > 0 ? 0 : strcspn(at, ends);
    while (size > 0 && strchr(PUNCTUATION, at[size - 1]) != nullptr)
        size--;
    if (is_quoted_value)
        size = strcspn(at, "\"");
    for (struct label *x = labels->buckets[bucket_of(at, SIZE_MAX)]; x != nullptr; x = x->next) {
        if (x->size > size && x->size >= KNOWN_MIN && strncmp(x->text, at, x->size) == 0)
            size = x->size;
    }
    return size;
}

void labels_write_text(struct labels *labels, const char *text)
{
    struct text_span before = text_span_of("");
    size_t quotes = 0;
    for (char sign = ' '; *text != '\0'; sign = text[-1]) {
        bool is_value = sign == '"' && quotes % 2 == 1 && strncmp(text, "shoal ", 6) != 0 &&
                        !labels_is_listed(PUBLIC_QUOTES, before);
        struct text_span word = {text, measure_word(labels, text, is_value)};
        if (word.size == 0) {
            quotes += *text == '"';
            write_u8(labels->out, isspace((unsigned char)*text) ? ' ' : (uint8_t)*text);
            text++;
            continue;
        }
        if (may_stay(labels, word, before, sign))
            write_bytes(labels->out, word.at, word.size);
        else
            labels_write_value(labels, word);
        before = word;
        text += word.size;
    }
}

// True if the word has one of the listed shapes, in which "a" is a letter and "9" up to four
// digits: too few for a serial number.
static bool has_shape(const char *shapes, const char *word)
{
    char shape[WORD_SIZE] = "";
    for (size_t n = 0, digits; *word != '\0'; word += digits > 0 && digits <= 4 ? digits : 1) {
        digits = strspn(word, DIGITS);
        shape[n++] = (char)(digits > 0 ? '9' : isalpha((unsigned char)*word) ? 'a' : *word);
    }
    return labels_is_listed(shapes, text_span_of(shape));
}

// True for "xminer", "NMAxe" and "Nano3s", unless the owner uses the word as a name.
static bool is_product(const struct labels *labels, char *word)
{
    size_t size = strspn(word, LETTERS);
    if (find(labels, text_span_of(word)) != nullptr ||
        (word[size] != '\0' && !has_shape(" 9 9a ", word + size)))
        return false;
    for (size_t end = 1; end <= size; end++) {
        if (labels_is_listed(PRODUCT_ENDS, (struct text_span){word + size - end, end}))
            return true;
    }
    return false;
}

// Writes a word of a user agent, such as "S19j", "xminer-1.2.6" or "v2.14.0b1-anna", part by part.
static void write_product_word(struct labels *labels, char *word)
{
    static const char models[] = " 9 a9 a9a aa9 aa9a ";
    // The last shape is that of LuxOS, which appends the time of its build: 2025.7.10.152155.
    // Four plain numbers could be an IP address.
    static const char versions[] = " 9.9 9.9.9 9.9.9a9 a9.9 a9.9.9 a9.9.9.9 a9.9.9a9 9.9.9.999 ";
    size_t parts = 1;
    for (const char *at = word; *at != '\0'; at++)
        parts += *at == '-' || *at == '_';
    bool may_have_model = parts <= 3;
    for (char sign = '-'; sign != '\0'; word += strlen(word) + 1) {
        char *end = word + (is_allowed(word) ? strlen(word) : strcspn(word, "-_"));
        sign = *end;
        *end = '\0';
        // The short parts of a serial number or a MAC address would each look like a model.
        bool is_model = may_have_model && has_shape(models, word);
        may_have_model &= !is_model;
        if (is_allowed(word) || is_model || has_shape(versions, word) || is_product(labels, word))
            write_text(labels->out, word);
        else
            write_part(labels, text_span_of(word));
        write_format(labels->out, "%.1s", &sign);
    }
}

static void write_product(struct labels *labels, const char *text)
{
    for (size_t size; *text != '\0'; text += size + (text[size] != '\0')) {
        char word[WORD_SIZE];
        size = strcspn(text, " /|()+;");
        snprintf(word, sizeof(word), "%.*s", (int)size, text);
        write_product_word(labels, word);
        write_format(labels->out, "%.1s", text + size);
    }
}

// True for the name of a method that shoal does not know, such as "mining.capabilities".
static bool is_method(const char *text)
{
    size_t family = strcspn(text, "._");
    return labels_is_listed(" mining client eth ", (struct text_span){text, family}) &&
           text[strspn(text, LETTERS "._-")] == '\0' && strlen(text) <= METHOD_SIZE_MAX;
}

// Replaces each part of a user name by a label. Options such as d=512 are treated as ordinary text.
static void write_user(struct labels *labels, const char *text)
{
    for (size_t size; *text != '\0'; text += size + (text[size] != '\0')) {
        char part[WORD_SIZE];
        size = strcspn(text, "+,;");
        snprintf(part, sizeof(part), "%.*s", (int)size, text);
        if (labels_is_listed(" d sd md solo team doge ",
                             (struct text_span){part, strcspn(part, "=")}))
            labels_write_text(labels, part);
        else
            labels_write_value(labels, text_span_of(part));
        write_format(labels->out, "%.1s", text + size);
    }
}

void labels_write_member(struct labels *labels, const char *name, const char *text)
{
    struct text_span key = text_span_of(name);
    if (labels_is_listed(" user_agent vendor hardware_version firmware ", key))
        write_product(labels, text);
    else if (strcmp(name, "method") == 0 && is_method(text))
        write_text(labels->out, text);
    else if (labels_is_listed(" user user_identity ", key))
        write_user(labels, text);
    else if (labels_is_listed(" name address aux_address peer url daemon lender ", key))
        labels_write_value(labels, text_span_of(text));
    else
        labels_write_text(labels, text);
}
