#include "node/coin/address_typed.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/bytes.h"
#include "node/base/plain_text.h"
#include "node/coin/address.h"
#include "node/coin/base58.h"
#include "node/coin/chain_params.h"

#define SHORTEST_ADDRESS 25 // in characters
#define ADDRESS_LONG     80 // longer than any address that can be paid
#define KEY_SIZE         32
#define KEY_TEXT_MIN     51 // length of a private key in base58, in characters
#define KEY_TEXT_MAX     52

static bool begins_with(const char *text, size_t size, const char *word)
{
    size_t word_size = strlen(word);
    return size >= word_size && strncasecmp(text, word, word_size) == 0;
}

static bool is_letter_or_digit(char c)
{
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// The coins whose addresses and keys are recognised: all chains, then the auxiliary ones, then a
// test network without a row. NULL after the last one.
static const struct chain_params *known_coin(size_t i)
{
    static const struct chain_params dogecoin_testnet = {
        .p2pkh_version = 0x71, .p2sh_versions = {0xc4, 0xc4}, .secret_version = 0xf1};
    size_t row = 0;
    for (; chain_params_row(row) != NULL; row++) {
        if (i-- == 0)
            return chain_params_row(row);
    }
    for (row = 0; aux_chain_row(row) != NULL; row++) {
        if (i-- == 0)
            return &aux_chain_row(row)->params;
    }
    return i == 0 ? &dogecoin_testnet : NULL;
}

// Length of "bitcoin:", "stratum+tcp://" and similar. URIs of other coins keep their scheme, which
// is used in the message.
static size_t scheme_size(const char *text, size_t size)
{
    const struct chain_params *coin;
    size_t word = 0;
    while (word < size && (is_letter_or_digit(text[word]) || text[word] == '+'))
        word++;
    if (begins_with(text + word, size - word, "://"))
        return word + 3;
    if (word == size || text[word] != ':')
        return 0;
    for (size_t i = 0; (coin = known_coin(i)) != NULL; i++) {
        if (coin->title != NULL && strlen(coin->title) == word &&
            begins_with(text, size, coin->title))
            return word + 1;
    }
    return 0;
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
           (code < 0x80 && strchr("\"'`<>()[]{}", (int)code) != NULL);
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

void address_typed_read(const char *text, size_t size, struct address_typed *typed)
{
    size_t at = skip_wrapping(text, size);
    bool is_grouped = false; // "bc1q w508 d6qe", a format that some wallets display
    *typed = (struct address_typed){.rest = size};
    at += scheme_size(text + at, size - at);
    while (at < size) {
        uint32_t code, next = '.';
        // The common case; a proxy submits shares under many names
        if (is_letter_or_digit(text[at])) {
            add_character(typed, (uint8_t)text[at++]);
            continue;
        }
        at += address_typed_character(text + at, size - at, &code);
        char separator = separator_of(code);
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
            typed->rest = at;
            return;
        }
        if (code == '?')
            return; // the rest is the query of a URI
        if (!is_wrapping(code))
            add_character(typed, code);
    }
}

bool address_typed_is_secret(const char *text, size_t size)
{
    const struct chain_params *coin;
    uint8_t payload[1 + KEY_SIZE + 1];
    if (size > ADDRESS_LONG && memcmp(text + 1, "prv", 3) == 0)
        return true;
    if (size < KEY_TEXT_MIN || size > KEY_TEXT_MAX)
        return false;
    // Without or with the mark of a compressed public key.
    if (base58check_decode(text, size, payload, 1 + KEY_SIZE) != BASE58_OK &&
        base58check_decode(text, size, payload, 1 + KEY_SIZE + 1) != BASE58_OK)
        return false;
    for (size_t i = 0; (coin = known_coin(i)) != NULL; i++) {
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
        return NULL;
    if (size > ADDRESS_LONG && (memcmp(text + 1, "pub", 3) == 0 || memcmp(text + 1, "tub", 3) == 0))
        return "this is an extended public key: use an address of that wallet";
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        if (begins_with(text, size, kinds[i].prefix))
            return kinds[i].reason;
    }
    return memchr(text, ':', size) != NULL ? "this is an address of another coin" : NULL;
}

// For an address with a valid checksum.
static void explain_chain(const struct address_typed *typed, struct buffer *out)
{
    const struct chain_params *coin;
    struct script script;
    for (size_t i = 0; (coin = known_coin(i)) != NULL; i++) {
        enum address_result result = address_decode(coin, typed->text, typed->size, &script);
        // A chain without segwit cannot tell whose segwit address it is.
        if (coin->bech32_prefix == NULL ? result == ADDRESS_OK : result != ADDRESS_OTHER_CHAIN)
            break;
    }
    if (coin == NULL)
        write_text(out, "this is an address of another coin");
    else if (coin->title == NULL)
        write_text(out, "this is an address of a test network");
    else
        write_format(out, "this is a %s address", coin->title);
}

// True if it begins like a bech32 address of this chain.
static bool is_segwit(const struct chain_params *params, const struct address_typed *typed)
{
    return params->bech32_prefix != NULL &&
           begins_with(typed->text, typed->size, params->bech32_prefix) &&
           typed->text[strlen(params->bech32_prefix)] == '1';
}

// Describes the first character that is not valid in an address: a sign, or a letter of another
// alphabet.
static void explain_character(const struct chain_params *params, const struct address_typed *typed,
                              struct buffer *out)
{
    uint32_t code;
    for (size_t i = 0; i < typed->size;) {
        i += utf8_read(typed->text + i, typed->size - i, &code);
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
               is_segwit(params, typed)
                   ? "the address contains a 1, b, i or o, which are not valid there: copy it again"
                   : "the address contains a 0, O, I or l, which are not valid: copy it again");
}

static void explain_reason(const struct chain_params *params, const char *text, struct buffer *out)
{
    struct address_typed typed;
    struct script script;
    address_typed_read(text, strlen(text), &typed);
    enum address_result result = address_decode(params, typed.text, typed.size, &script);
    const char *reason =
        result == ADDRESS_OTHER_CHAIN ? NULL : reason_of_kind(typed.text, typed.size);
    if (typed.separator == '@' && strchr(text + typed.rest, '.') != NULL && result != ADDRESS_OK)
        reason = "a Lightning address cannot be paid by a coinbase";
    else if (address_typed_is_secret(typed.text, typed.size))
        reason = "this is a private key: keep it secret and move the coins of its address";
    else if (result != ADDRESS_OTHER_CHAIN && typed.size > 0 && typed.size < SHORTEST_ADDRESS &&
             !is_segwit(params, &typed))
        reason = "this is too short for an address, and the pool has no accounts";
    if (reason != NULL)
        write_text(out, reason);
    else if (result == ADDRESS_OTHER_CHAIN)
        explain_chain(&typed, out);
    else if (result == ADDRESS_BAD_CHARACTER)
        explain_character(params, &typed, out);
    else
        write_text(out, address_result_text(result));
}

void address_typed_explain(const struct chain_params *params, const char *text, struct error *why)
{
    struct buffer out;
    buffer_init(&out, ERROR_TEXT_SIZE);
    explain_reason(params, text, &out);
    error_set(why, "%.*s; use a %s address that begins with %s", (int)out.size,
              (const char *)out.data, params->name, params->address_beginnings);
    buffer_clear(&out);
}

// An address with the hash of the payout address was probably converted. It usually wraps a segwit
// script, which needs no key on a chain without segwit.
bool address_typed_check_aux(const struct chain_params *params, const struct script *payout,
                             const struct script *aux, struct error *why)
{
    size_t payout_size, aux_size;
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
