#include "node/coin/address_typed.h"

#include <string.h>
#include <strings.h>
#include "node/base/bytes.h"
#include "node/base/encoding/plain_text.h"
#include "node/coin/address.h"
#include "node/coin/address_factory.h"
#include "node/coin/base58.h"
#include "node/coin/cashaddr.h"
#include "node/coin/chain_names.h"

#define FACTORY_REASON "this is " ADDRESS_FACTORY_WORDS "; use an address of your own wallet"

#define SHORTEST_ADDRESS 25 // in characters
// Longer than any payable address, but shorter than an extended key that follows a prefix and was
// truncated to fit the buffer.
#define ADDRESS_LONG 70
#define KEY_SIZE     32
#define KEY_TEXT_MIN 51 // length of a private key in base58, in characters
#define KEY_TEXT_MAX 52

static bool begins_with(const char *text, size_t size, const char *word)
{
    return size >= strlen(word) && strncasecmp(text, word, strlen(word)) == 0;
}

static bool is_letter_or_digit(char c)
{
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// The number of letters and digits at the start of a text.
static size_t word_size(const char *text, size_t size)
{
    size_t word = 0;
    while (word < size && is_letter_or_digit(text[word]))
        word++;
    return word;
}

// The length of a scheme to skip, such as "bitcoin:" or "stratum+tcp://". Returns 0 for the prefix
// of a CashAddr, of this chain or another, because it is part of the address. Also returns 0 for
// the URI scheme of another coin, which then makes the address invalid.
static size_t scheme_size(const struct chain_params *params, const char *text, size_t size)
{
    const struct chain_params *coin;
    size_t word = 0;
    bool is_own = false;
    while (word < size && (is_letter_or_digit(text[word]) || text[word] == '+'))
        word++;
    if (word == size || text[word] != ':')
        return 0;
    const char *remainder = text + word + 1;
    size_t remainder_size = size - word - 1;
    for (size_t i = 0; (coin = address_known_coin(i)) != nullptr; i++) {
        if (coin->cashaddr_prefix != nullptr &&
            cashaddr_has_prefix(coin->cashaddr_prefix, text, word + 1))
            return 0;
        const char *scheme = (params != nullptr ? params : coin)->uri_scheme;
        is_own |= scheme != nullptr && strlen(scheme) == word && begins_with(text, size, scheme);
    }
    if (begins_with(remainder, remainder_size, "//"))
        return is_own || params == nullptr || begins_with(text, size, "stratum") ? word + 3 : 0;
    return is_own && !cashaddr_has_shape(remainder, word_size(remainder, remainder_size)) ? word + 1
                                                                                          : 0;
}

size_t address_typed_character(const char *text, size_t size, uint32_t *code)
{
    size_t used = utf8_read(text, size, code);
    if (used == 0)
        *code = 0xfffd;
    if (*code == 0x3002 || *code == 0xff61)
        *code = '.';
    if (*code >= 0xff01 && *code <= 0xff5e)
        *code = *code - 0xff01 + '!';
    return used > 0 ? used : 1;
}

static bool is_wrapping(uint32_t code)
{
    bool is_quote = (code >= 0x2018 && code <= 0x201f) || code == 0xab || code == 0xbb;
    return is_quote || utf8_is_blank(code) || utf8_is_hidden(code) ||
           (code < 0x80 && strchr("\"'`<>()[]{}", (int)code) != nullptr);
}

static size_t skip_wrapping(const char *text, size_t size)
{
    uint32_t code;
    size_t at = 0, used = 0;
    do {
        at += used;
        used = at < size ? address_typed_character(text + at, size - at, &code) : 0;
    } while (used > 0 && is_wrapping(code));
    return at;
}

static void add_character(struct address_typed *typed, uint32_t code)
{
    char bytes[UTF8_SIZE_MAX];
    size_t size = utf8_write(code, bytes);
    if (typed->size + size >= sizeof(typed->text))
        return;
    memcpy(typed->text + typed->size, bytes, size);
    typed->size += size;
}

// Returns the separator, '.' instead of '/'; 0 if the character is not one.
static char separator_of(uint32_t code)
{
    return code == '/' ? '.' : code == '.' || code == '_' || code == '@' ? (char)code : '\0';
}

// Length of what people and wallets put between a prefix and the rest: "bitcoincash://q...".
static size_t skip_after_prefix(const char *text, size_t size)
{
    return begins_with(text, size, "//") ? 2 : skip_wrapping(text, size);
}

void address_typed_read(const struct chain_params *params, const char *text, size_t size,
                        struct address_typed *typed)
{
    size_t at = skip_wrapping(text, size);
    bool is_grouped = false; // "bc1q w508 d6qe", a format that some wallets display
    *typed = (struct address_typed){.remainder = size};
    at += scheme_size(params, text + at, size - at);
    while (at < size) {
        uint32_t code, next = '.';
        // The common case; a proxy submits shares under many names
        if (is_letter_or_digit(text[at])) {
            add_character(typed, (uint8_t)text[at++]);
            continue;
        }
        at += address_typed_character(text + at, size - at, &code);
        if (code == '%' && begins_with(text + at, size - at, "3a")) { // copied from a URL
            code = ':';
            at += 2;
        }
        char separator = separator_of(code);
        if (code == ':')
            at += skip_after_prefix(text + at, size - at);
        if (utf8_is_blank(code)) {
            at += skip_wrapping(text + at, size - at);
            if (at < size)
                address_typed_character(text + at, size - at, &next);
            bool is_whole = typed->size >= SHORTEST_ADDRESS && !is_grouped;
            separator = is_whole && separator_of(next) == '\0' ? '.' : '\0';
            is_grouped = true;
        }
        if (separator != '\0') {
            typed->separator = separator;
            typed->remainder = at;
            return;
        }
        if (code == '?') {
            typed->query = at;
            return;
        }
        if (!is_wrapping(code))
            add_character(typed, code);
    }
}

const char *address_typed_worker(const char *text, const struct address_typed *typed)
{
    const char *query = text + typed->query, *name = strcasestr(query, "name=");
    if (typed->query == 0)
        return typed->separator != 0 ? text + typed->remainder : nullptr;
    bool is_payment = begins_with(query, SIZE_MAX, "amount=") ||
                      begins_with(query, SIZE_MAX, "label=") ||
                      begins_with(query, SIZE_MAX, "message=");
    return name != nullptr ? name + strlen("name=") : is_payment ? nullptr : query;
}

bool address_typed_is_secret(const char *text, size_t size)
{
    const struct chain_params *coin;
    uint8_t payload[1 + KEY_SIZE + 1];
    size_t prefix_size = cashaddr_prefix_size(text, size);
    text += prefix_size;
    size -= prefix_size;
    if (size > ADDRESS_LONG && memcmp(text + 1, "prv", 3) == 0)
        return true;
    if (size < KEY_TEXT_MIN || size > KEY_TEXT_MAX)
        return false;
    // Without or with the mark of a compressed public key.
    if (base58check_decode(text, size, payload, 1 + KEY_SIZE) != BASE58_OK &&
        base58check_decode(text, size, payload, 1 + KEY_SIZE + 1) != BASE58_OK)
        return false;
    for (size_t i = 0; (coin = address_known_coin(i)) != nullptr; i++) {
        if (coin->secret_version == payload[0])
            return true;
    }
    return false;
}

// Recognises addresses that cannot be paid on any supported chain by their first characters.
static const char *reason_of_kind(const char *text, size_t size)
{
    static const struct {
        const char *prefix;
        const char *reason;
    } kinds[] = {
        {"ltcmweb1", "an MWEB address cannot be paid by a coinbase"},
        {"tmweb1", "an MWEB address cannot be paid by a coinbase"},
        {"sp1", "a silent payment address cannot be paid by a coinbase"},
        {"tsp1", "a silent payment address cannot be paid by a coinbase"},
        {"lnbc", "a Lightning invoice cannot be paid by a coinbase"},
        {"lntb", "a Lightning invoice cannot be paid by a coinbase"},
        {"lnurl1", "a Lightning address cannot be paid by a coinbase"},
        {"lno1", "a Lightning offer cannot be paid by a coinbase"},
        {"0x", "this is an address of Ethereum or a similar coin"},
    };
    if (size < SHORTEST_ADDRESS)
        return nullptr;
    if (size > ADDRESS_LONG && (memcmp(text + 1, "pub", 3) == 0 || memcmp(text + 1, "tub", 3) == 0))
        return "this is an extended public key: use an address of that wallet";
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        if (begins_with(text, size, kinds[i].prefix))
            return kinds[i].reason;
    }
    return nullptr;
}

// True if the address is well-formed, but made for another coin than this one.
static bool is_foreign(enum address_result result)
{
    return result == ADDRESS_OTHER_CHAIN || result == ADDRESS_OLD_STYLE || result == ADDRESS_SEGWIT;
}

// Names the coin of a foreign address.
static void explain_foreign(const struct chain_params *params, struct text_span address,
                            enum address_result result, struct buffer *out)
{
    const struct chain_params *coin = address_find_coin(address.at, address.size);
    if (coin == params)
        write_format(out, "the only valid prefix is %s:, written once", params->cashaddr_prefix);
    else if (coin == nullptr)
        write_text(out, "this is an address of another coin");
    else if (coin->title == nullptr)
        write_text(out, "this is an address of a test network");
    else
        write_format(out, "this is %s %s address",
                     strchr("aeiouAEIOU", coin->title[0]) != nullptr ? "an" : "a", coin->title);
    if (result == ADDRESS_SEGWIT)
        write_text(out, ", and segwit coins can never be spent on this chain");
}

// True if it begins like a bech32 address of this chain.
static bool is_segwit(const struct chain_params *params, struct text_span address)
{
    return chain_has_segwit(params) &&
           begins_with(address.at, address.size, params->bech32_prefix) &&
           address.at[strlen(params->bech32_prefix)] == '1';
}

// Describes the first character that is not valid in an address: a sign, or a letter of another
// alphabet.
static void explain_character(const struct chain_params *params, struct text_span address,
                              struct buffer *out)
{
    uint32_t code;
    for (size_t i = 0; i < address.size;) {
        i += utf8_read(address.at + i, address.size - i, &code);
        if (code >= 0x370 && code <= 0x52f) {
            write_text(
                out, "the address contains a Greek or Cyrillic letter that looks like a Latin one");
            return;
        }
        if (code >= 0x80 || !is_letter_or_digit((char)code)) {
            bool is_plain = code < 0x80 && code != '\\';
            write_format(out,
                         is_plain ? "the address contains a '%c'" : "the address contains a U+%04X",
                         (unsigned)code);
            return;
        }
    }
    write_text(out,
               params->cashaddr_prefix != nullptr || is_segwit(params, address)
                   ? "the address contains a 1, b, i or o, which are not valid there: copy it again"
                   : "the address contains a 0, O, I or l, which are not valid: copy it again");
}

// The address without the prefix of this chain, which people also put before foreign addresses.
static struct text_span without_prefix(const struct chain_params *params,
                                       const struct address_typed *typed)
{
    const char *prefix = params->cashaddr_prefix;
    bool has_prefix = prefix != nullptr && cashaddr_has_prefix(prefix, typed->text, typed->size);
    size_t begin = has_prefix ? strlen(prefix) + 1 : 0;
    return (struct text_span){typed->text + begin, typed->size - begin};
}

// The reason if a colon has cut a valid address, or follows one; else nullptr.
static const char *reason_of_colon(const struct chain_params *params,
                                   const struct address_typed *typed)
{
    struct script script;
    const char *prefix = params->cashaddr_prefix;
    if (prefix != nullptr && strcasecmp(typed->text, prefix) == 0)
        return "this is only the prefix: if the device cuts at the colon, leave the prefix out";
    for (size_t i = 0; i < typed->size; i++) {
        if (typed->text[i] == ':' && address_decode(params, typed->text, i, &script) == ADDRESS_OK)
            return "a colon follows the address: write a dot before a worker name";
    }
    return nullptr;
}

// The reason for a text that is no address of a known coin; nullptr if it may be a damaged one.
static const char *reason_of_other_text(const struct chain_params *params, const char *text,
                                        const struct address_typed *typed)
{
    struct text_span address = without_prefix(params, typed);
    const char *of_colon = reason_of_colon(params, typed);
    if (address_typed_is_secret(typed->text, typed->size))
        return "this is a private key: keep it secret and move the coins of its address";
    if (of_colon != nullptr)
        return of_colon;
    if (address.size < typed->size)
        return address.size < SHORTEST_ADDRESS ? address_result_text(ADDRESS_BAD_LENGTH) : nullptr;
    if (typed->separator == '@' && strchr(text + typed->remainder, '.') != nullptr &&
        !cashaddr_has_shape(address.at, address.size))
        return "a Lightning address cannot be paid by a coinbase";
    if (address.size > 0 && address.size < SHORTEST_ADDRESS && !is_segwit(params, address))
        return "this is too short for an address, and the pool has no accounts";
    return reason_of_kind(address.at, address.size);
}

// An old-style address is never shown in converted form: its owner may not have the key on this
// chain.
static void explain_old_style(const struct chain_params *params, struct buffer *out)
{
    write_format(out,
                 "this address has Bitcoin's format, so coins sent to it can be lost. Copy an "
                 "address that begins with %s from a %s wallet",
                 params->address_beginnings, chain_title(params));
}

static void explain(const struct chain_params *params, const char *text, struct buffer *out)
{
    struct address_typed typed, with_scheme;
    struct script script;
    address_typed_read(nullptr, text, strlen(text), &typed);
    address_typed_read(params, text, strlen(text), &with_scheme);
    if (address_factory_is_in(typed.text)) {
        write_text(out, FACTORY_REASON);
        return;
    }
    struct text_span address = without_prefix(params, &typed);
    enum address_result result = address_decode(params, typed.text, typed.size, &script);
    enum address_result bare = address_decode(params, address.at, address.size, &script);
    if (address_is_old_form(params, address.at, address.size))
        bare = ADDRESS_OLD_STYLE;
    const char *reason = reason_of_other_text(params, text, &typed);
    bool is_known = is_foreign(bare) && address_find_coin(address.at, address.size) != nullptr &&
                    !address_typed_is_secret(typed.text, typed.size);
    if (bare == ADDRESS_OLD_STYLE && (reason == nullptr || is_known)) {
        explain_old_style(params, out);
        return;
    }
    if (reason != nullptr && !is_known)
        write_text(out, reason);
    else if (is_foreign(bare) || memchr(address.at, ':', address.size) != nullptr)
        explain_foreign(params, address, bare, out);
    else if (result == ADDRESS_OK && with_scheme.size > typed.size)
        write_format(
            out, "the word before the colon is not valid here: copy the address from a %s wallet",
            chain_title(params));
    else if (result == ADDRESS_BAD_CHARACTER)
        explain_character(params, address, out);
    else
        write_text(out, address_result_text(result));
    write_format(out, "; use a %s address that begins with %s", params->name,
                 params->address_beginnings);
}

void address_typed_explain(const struct chain_params *params, const char *text, struct error *why)
{
    struct buffer out = buffer_init(ERROR_TEXT_SIZE);
    explain(params, text, &out);
    error_set(why, "%.*s", (int)out.size, (const char *)out.data);
    buffer_clear(&out);
}

bool address_typed_decode(const struct chain_params *params, const char *text,
                          struct script *script, struct error *why)
{
    struct address_typed typed;
    address_typed_read(params, text, strlen(text), &typed);
    if (address_decode(params, typed.text, typed.size, script) == ADDRESS_OK)
        return true;
    address_typed_explain(params, text, why);
    return false;
}

bool address_typed_decode_new(const struct chain_params *params, const char *text,
                              struct script *script, struct error *why)
{
    struct address_typed typed;
    address_typed_read(params, text, strlen(text), &typed);
    if (!address_is_old_form(params, typed.text, typed.size) && !address_factory_is_in(typed.text))
        return address_typed_decode(params, text, script, why);
    address_typed_explain(params, text, why);
    return false;
}

// An address with the hash of the payout address was probably converted. It usually wraps a segwit
// script, which needs no key on a chain without segwit.
bool address_typed_check_aux(const struct chain_params *params, const struct script *payout,
                             const struct script *aux, struct error *why)
{
    size_t payout_size, aux_size;
    if (address_factory_matches(aux))
        return error_set(why, FACTORY_REASON);
    const uint8_t *payout_hash = script_payload(payout, &payout_size);
    const uint8_t *aux_hash = script_payload(aux, &aux_size);
    if (script_kind(aux->bytes, aux->size) != SCRIPT_P2SH || aux_size != payout_size ||
        memcmp(aux_hash, payout_hash, aux_size) != 0)
        return true;
    return error_set(
        why,
        "it was converted from the payout address, and others could spend its coins; use "
        "an address of a %s wallet",
        params->name);
}
