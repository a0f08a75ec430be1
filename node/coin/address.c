#include "node/coin/address.h"

#include <assert.h>
#include <secp256k1_extrakeys.h>
#include <string.h>
#include <strings.h>
#include "node/coin/base58.h"
#include "node/coin/bech32.h"
#include "node/coin/cashaddr.h"

#define HASH_SIZE           20
#define BASE58_PAYLOAD_SIZE (1 + HASH_SIZE)
#define PROGRAM_SIZE_MAX    40
#define WITNESS_VERSION_MAX 16

// Bits of the version byte of CashAddr. Without any, it is P2PKH with a hash of 20 bytes.
#define CASH_SCRIPT_HASH 0x08
#define CASH_TOKEN_AWARE 0x10 // a hint for wallets; the script is the same
#define CASH_LONG_HASH   0x03
#define LONG_HASH_SIZE   32

const char *address_result_text(enum address_result result)
{
    switch (result) {
    case ADDRESS_OK:
        return "the address is valid";
    case ADDRESS_EMPTY:
        return "the address is missing";
    case ADDRESS_BAD_CHARACTER:
        return "the address contains an invalid character: copy it again";
    case ADDRESS_MIXED_CASE:
        return "the address mixes upper and lower case: use one of them";
    case ADDRESS_BAD_CHECKSUM:
        return "the address has a typing error (wrong checksum): copy it again";
    case ADDRESS_BAD_LENGTH:
        return "the address is too long or too short: copy all of it";
    case ADDRESS_OTHER_CHAIN:
        return "the address belongs to another chain";
    case ADDRESS_BAD_WITNESS_VERSION:
        return "the address has an unsupported witness version";
    case ADDRESS_NOT_ON_CURVE:
        return "the taproot address contains no valid key, coins sent to it are lost: create a new "
               "one in your wallet";
    case ADDRESS_OLD_STYLE:
        return "an old-style address is refused, because coins sent to it can be lost";
    case ADDRESS_SEGWIT:
        return "a segwit address is refused, because coins sent to it can never be spent";
    case ADDRESS_LONG_SCRIPT_HASH:
        return "the address has a 32-byte script hash, which the pool cannot pay";
    case ADDRESS_BAD_VERSION:
        return "the address has an unsupported version byte";
    case ADDRESS_BAD_PADDING:
        return "the address has invalid padding bits: create a new one in your wallet";
    }
    return "the address is invalid";
}

// For a text that has already been identified as bech32.
static enum address_result result_of_bech32(enum bech32_result result)
{
    switch (result) {
    case BECH32_OK:
        return ADDRESS_OK;
    case BECH32_BAD_LENGTH:
        return ADDRESS_BAD_LENGTH;
    case BECH32_NO_SEPARATOR:
    case BECH32_BAD_CHARACTER:
        return ADDRESS_BAD_CHARACTER;
    case BECH32_MIXED_CASE:
        return ADDRESS_MIXED_CASE;
    case BECH32_BAD_CHECKSUM:
        return ADDRESS_BAD_CHECKSUM;
    }
    return ADDRESS_BAD_CHECKSUM;
}

static enum address_result result_of_base58(enum base58_result result)
{
    switch (result) {
    case BASE58_OK:
        return ADDRESS_OK;
    case BASE58_BAD_CHARACTER:
        return ADDRESS_BAD_CHARACTER;
    case BASE58_BAD_LENGTH:
        return ADDRESS_BAD_LENGTH;
    case BASE58_BAD_CHECKSUM:
        return ADDRESS_BAD_CHECKSUM;
    }
    return ADDRESS_BAD_CHECKSUM;
}

static enum address_result result_of_cashaddr(enum cashaddr_result result)
{
    switch (result) {
    case CASHADDR_OK:
        return ADDRESS_OK;
    case CASHADDR_OTHER_PREFIX:
        return ADDRESS_OTHER_CHAIN;
    case CASHADDR_MIXED_CASE:
        return ADDRESS_MIXED_CASE;
    case CASHADDR_BAD_CHARACTER:
        return ADDRESS_BAD_CHARACTER;
    case CASHADDR_BAD_LENGTH:
        return ADDRESS_BAD_LENGTH;
    case CASHADDR_BAD_CHECKSUM:
        return ADDRESS_BAD_CHECKSUM;
    case CASHADDR_BAD_PADDING:
        return ADDRESS_BAD_PADDING;
    }
    return ADDRESS_BAD_CHECKSUM;
}

const struct chain_params *address_known_coin(size_t i)
{
    static const struct chain_params others[] = {
        // The test network of Dogecoin
        {.p2pkh_version = 0x71, .p2sh_versions = {0xc4, 0xc4}, .secret_version = 0xf1},
        {.cashaddr_prefix = "ectest", .secret_version = 0xef},
        {.cashaddr_prefix = "ecash", .secret_version = 0x80, .title = "eCash"},
        {.cashaddr_prefix = "etoken", .secret_version = 0x80, .title = "eCash token"},
        {.cashaddr_prefix = "simpleledger", .secret_version = 0x80, .title = "Simple Ledger token"},
    };
    size_t row = 0;
    for (; chain_params_row(row) != nullptr; row++) {
        if (i-- == 0)
            return chain_params_row(row);
    }
    for (row = 0; aux_chain_row(row) != nullptr; row++) {
        if (i-- == 0)
            return &aux_chain_row(row)->params;
    }
    return i < sizeof(others) / sizeof(others[0]) ? &others[i] : nullptr;
}

// Witness programs (BIP 141, 350, 341). Only those with a defined meaning are paid.
static enum address_result decode_witness(const struct bech32 *bech32, struct script *script)
{
    uint8_t program[PROGRAM_SIZE_MAX];
    size_t size;
    if (bech32->values_count == 0)
        return ADDRESS_BAD_LENGTH;
    uint8_t version = bech32->values[0];
    enum bech32_variant due = version == 0 ? BECH32 : BECH32M;
    if (version > WITNESS_VERSION_MAX || bech32->variant != due)
        return ADDRESS_BAD_WITNESS_VERSION;
    if (!bech32_to_bytes(bech32->values + 1, bech32->values_count - 1, program, sizeof program,
                         &size))
        return ADDRESS_BAD_LENGTH;
    if (version > 1)
        return ADDRESS_BAD_WITNESS_VERSION;

    if (!script_witness(version, program, size, script))
        return ADDRESS_BAD_LENGTH;
    secp256k1_xonly_pubkey key;
    bool is_on_curve =
        version != 1 || secp256k1_xonly_pubkey_parse(secp256k1_context_static, &key, program) == 1;
    return is_on_curve ? ADDRESS_OK : ADDRESS_NOT_ON_CURVE;
}

// True if the text begins like a bech32 address of a known chain.
static bool has_known_prefix(const char *text, size_t size)
{
    const struct chain_params *row;
    for (size_t i = 0; (row = chain_params_row(i)) != nullptr; i++) {
        if (!chain_has_segwit(row))
            continue;
        size_t prefix_size = strlen(row->bech32_prefix);
        if (size > prefix_size && strncasecmp(text, row->bech32_prefix, prefix_size) == 0 &&
            text[prefix_size] == '1')
            return true;
    }
    return false;
}

static enum address_result decode_base58(const struct chain_params *params, const char *text,
                                         size_t size, struct script *script)
{
    uint8_t payload[BASE58_PAYLOAD_SIZE];
    enum address_result result =
        result_of_base58(base58check_decode(text, size, payload, sizeof payload));
    if (result != ADDRESS_OK)
        return result;
    uint8_t version = payload[0];
    if (version == params->p2pkh_version) {
        *script = script_p2pkh(payload + 1);
        return ADDRESS_OK;
    }
    if (version == params->p2sh_versions[0] || version == params->p2sh_versions[1]) {
        *script = script_p2sh(payload + 1);
        return ADDRESS_OK;
    }
    return ADDRESS_OTHER_CHAIN;
}

// A valid checksum takes precedence over the prefix, because people add prefixes by hand.
static const struct chain_params *find_cashaddr_coin(const char *text, size_t size)
{
    const struct chain_params *coin, *named = nullptr;
    struct cashaddr cashaddr;
    size_t begin = cashaddr_prefix_size(text, size);
    for (size_t i = 0; (coin = address_known_coin(i)) != nullptr; i++) {
        const char *prefix = coin->cashaddr_prefix;
        if (prefix == nullptr)
            continue;
        if (cashaddr_decode(prefix, text + begin, size - begin, &cashaddr) == CASHADDR_OK)
            return coin;
        named = cashaddr_has_prefix(prefix, text, size) ? coin : named;
    }
    return named;
}

const struct chain_params *address_find_coin(const char *text, size_t size)
{
    const struct chain_params *coin = find_cashaddr_coin(text, size);
    struct bech32 bech32;
    struct script script;
    if (coin != nullptr)
        return coin;
    bool is_bech32 = bech32_decode(text, size, &bech32) == BECH32_OK;
    for (size_t i = 0; (coin = address_known_coin(i)) != nullptr; i++) {
        if (is_bech32 && chain_has_segwit(coin) && strcmp(bech32.prefix, coin->bech32_prefix) == 0)
            return coin;
        if (coin->cashaddr_prefix == nullptr &&
            decode_base58(coin, text, size, &script) == ADDRESS_OK)
            return coin;
    }
    return nullptr;
}

static enum address_result decode_cash_payload(const struct cashaddr *cashaddr,
                                               struct script *script)
{
    int version = cashaddr->payload[0] & ~CASH_TOKEN_AWARE;
    const uint8_t *hash = cashaddr->payload + 1;
    if (version == (CASH_SCRIPT_HASH | CASH_LONG_HASH) && cashaddr->size == 1 + LONG_HASH_SIZE)
        return ADDRESS_LONG_SCRIPT_HASH;
    if ((version & ~CASH_SCRIPT_HASH) != 0)
        return ADDRESS_BAD_VERSION;
    if (cashaddr->size != 1 + HASH_SIZE)
        return ADDRESS_BAD_LENGTH;
    *script = version == CASH_SCRIPT_HASH ? script_p2sh(hash) : script_p2pkh(hash);
    return ADDRESS_OK;
}

// For a chain with CashAddr. Other forms are only read to tell why they are refused.
static enum address_result decode_cash(const struct chain_params *params, const char *text,
                                       size_t size, struct script *script)
{
    struct cashaddr cashaddr;
    struct bech32 bech32;
    struct script unused;
    enum cashaddr_result result = cashaddr_decode(params->cashaddr_prefix, text, size, &cashaddr);
    if (result == CASHADDR_OK)
        return decode_cash_payload(&cashaddr, script);
    if (cashaddr_prefix_size(text, size) > 0)
        return result_of_cashaddr(result);
    enum address_result old_style = decode_base58(params, text, size, &unused);
    if (old_style == ADDRESS_OK)
        return ADDRESS_OLD_STYLE;
    if (old_style == ADDRESS_OTHER_CHAIN || old_style == ADDRESS_BAD_CHECKSUM)
        return old_style;
    if (has_known_prefix(text, size))
        return ADDRESS_SEGWIT;
    if (find_cashaddr_coin(text, size) != nullptr ||
        bech32_decode(text, size, &bech32) == BECH32_OK)
        return ADDRESS_OTHER_CHAIN;
    return result_of_cashaddr(result);
}

enum address_result address_decode(const struct chain_params *params, const char *text, size_t size,
                                   struct script *script)
{
    *script = (struct script){};
    if (size == 0)
        return ADDRESS_EMPTY;
    if (params->cashaddr_prefix != nullptr)
        return decode_cash(params, text, size, script);
    if (size >= ADDRESS_SIZE_MAX)
        return ADDRESS_BAD_LENGTH;
    struct bech32 bech32;
    enum bech32_result bech32_result = bech32_decode(text, size, &bech32);
    if (bech32_result == BECH32_OK) {
        if (!chain_has_segwit(params) || strcmp(bech32.prefix, params->bech32_prefix) != 0)
            return ADDRESS_OTHER_CHAIN;
        enum address_result witness = decode_witness(&bech32, script);
        if (witness != ADDRESS_OK)
            *script = (struct script){};
        return witness;
    }
    // The prefix alone is ambiguous: Litecoin has base58 addresses that begin with "LTC1".
    enum address_result result = decode_base58(params, text, size, script);
    if (result == ADDRESS_OK || result == ADDRESS_OTHER_CHAIN)
        return result;
    if (has_known_prefix(text, size))
        return result_of_bech32(bech32_result);
    if (find_cashaddr_coin(text, size) != nullptr)
        return ADDRESS_OTHER_CHAIN;
    return cashaddr_has_shape(text, size) ? ADDRESS_BAD_CHECKSUM : result;
}

bool address_is_old_form(const struct chain_params *params, const char *text, size_t size)
{
    uint8_t payload[BASE58_PAYLOAD_SIZE];
    return chain_has_old_form(params) &&
           base58check_decode(text, size, payload, sizeof payload) == BASE58_OK &&
           payload[0] == params->p2sh_versions[1];
}

static void encode_base58(uint8_t version, const uint8_t *hash, char *out)
{
    uint8_t payload[BASE58_PAYLOAD_SIZE] = {version};
    char text[BASE58_TEXT_MAX];
    memcpy(payload + 1, hash, HASH_SIZE);
    base58check_encode(payload, sizeof payload, text);
    size_t size = strlen(text) + 1;
    assert(size <= ADDRESS_SIZE_MAX);
    memcpy(out, text, size);
}

static void encode_hash(const struct chain_params *params, bool is_script, const uint8_t *hash,
                        char *out)
{
    if (params->cashaddr_prefix == nullptr) {
        encode_base58(is_script ? params->p2sh_versions[0] : params->p2pkh_version, hash, out);
        return;
    }
    struct cashaddr cashaddr = {{is_script ? CASH_SCRIPT_HASH : 0}, 1 + HASH_SIZE};
    memcpy(cashaddr.payload + 1, hash, HASH_SIZE);
    cashaddr_encode(params->cashaddr_prefix, &cashaddr, out, ADDRESS_SIZE_MAX);
}

static void encode_witness(const struct chain_params *params, unsigned version,
                           const uint8_t *program, size_t size, char *out)
{
    struct bech32 bech32 = {.variant = version == 0 ? BECH32 : BECH32M};
    size_t prefix_size = strlen(params->bech32_prefix);
    assert(prefix_size <= BECH32_PREFIX_MAX);
    memcpy(bech32.prefix, params->bech32_prefix, prefix_size);
    bech32.values[0] = (uint8_t)version;
    bech32.values_count = 1 + bech32_from_bytes(program, size, bech32.values + 1);
    bool fits = bech32_encode(&bech32, out);
    assert(fits);
}

bool address_encode(const struct chain_params *params, const struct script *script, char *out)
{
    size_t size;
    const uint8_t *payload = script_payload(script, &size);
    enum script_kind kind = script_kind(script->bytes, script->size);
    bool is_hash = kind == SCRIPT_P2PKH || kind == SCRIPT_P2SH;
    switch (is_hash || chain_has_segwit(params) ? kind : SCRIPT_OTHER) {
    case SCRIPT_P2PKH:
    case SCRIPT_P2SH:
        encode_hash(params, kind == SCRIPT_P2SH, payload, out);
        return true;
    case SCRIPT_P2WPKH:
    case SCRIPT_P2WSH:
        encode_witness(params, 0, payload, size, out);
        return true;
    case SCRIPT_P2TR:
        encode_witness(params, 1, payload, size, out);
        return true;
    case SCRIPT_OTHER:
        break;
    }
    out[0] = '\0';
    return false;
}
