#include "node/coin/address_typed.h"

#include <stdio.h>
#include <strings.h>
#include "node/coin/address_factory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"

#define SEGWIT  "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4"
#define LEGACY  "1BgGZ9tcN4rm9KBzDn7KprQz87SZ26SAMH"
#define WRAPPED "3CNHUhP3uyB9EUtRLsmvFUmvGdjGdkTxJw"
// The example of the CashAddr specification.
#define BARE  "qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg2"
#define CASH  "bitcoincash:" BARE
#define ECASH "qr2w6uva5gxarjp5a5ate3xqtfqldz7c655kzq43w9"

static void assert_read(const char *text, const char *address, char separator,
                        const char *remainder)
{
    struct address_typed typed;
    address_typed_read(chain_params_by_name("bitcoin"), text, strlen(text), &typed);
    assert_string_equal(typed.text, address);
    assert_int_equal(typed.size, strlen(address));
    assert_int_equal(typed.separator, separator);
    assert_string_equal(text + typed.remainder, remainder);
}

UNIT_TEST(pasted_addresses_are_read_as_they_are_meant)
{
    assert_read(SEGWIT, SEGWIT, '\0', "");
    assert_read(SEGWIT ".rig", SEGWIT, '.', "rig");
    assert_read(SEGWIT "/rig", SEGWIT, '.', "rig");
    assert_read(SEGWIT "_rig.2", SEGWIT, '_', "rig.2");
    assert_read(SEGWIT "  rig", SEGWIT, '.', "rig");
    assert_read(SEGWIT " .rig", SEGWIT, '.', "rig");
    assert_read("bitcoin:" SEGWIT "?amount=0.1&label=a_b", SEGWIT, '\0', "");
    assert_read("BITCOIN:" LEGACY, LEGACY, '\0', "");
    assert_read("stratum+tcp://" SEGWIT ".rig", SEGWIT, '.', "rig");
    assert_read("\"" SEGWIT "\"", SEGWIT, '\0', "");
    assert_read("\u201c" SEGWIT "\u201d.rig", SEGWIT, '.', "rig");
    assert_read("<" SEGWIT ">.rig", SEGWIT, '.', "rig");
    assert_read("\ufeff" LEGACY "\u200b\u202a\u202c.rig", LEGACY, '.', "rig");
    assert_read("bc1q w508 d6qe jxtd g4y5 r3za rvar y0c5 xw7k v8f3 t4", SEGWIT, '\0', "");
    assert_read("bc1q\u00a0w508\u00a0d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4\u00a0.rig", SEGWIT, '.',
                "rig");
    // Fullwidth letters and the full stop of an input method.
    assert_read("\uff11BgGZ\uff19tcN4rm9KBzDn7KprQz87SZ26SAMH\u3002rig", LEGACY, '.', "rig");
    assert_read("", "", '\0', "");
    assert_read(".rig", "", '.', "rig");
}

UNIT_TEST(what_is_longer_than_any_address_stays_too_long)
{
    char text[300];
    struct address_typed typed;
    struct script script;
    memset(text, 'q', sizeof(text));
    memcpy(text + 250, ".rig", 4);
    address_typed_read(chain_params_by_name("bitcoin"), text, sizeof(text), &typed);
    assert_int_equal(typed.size, ADDRESS_SIZE_MAX);
    assert_int_equal(typed.remainder, 251);
    assert_int_equal(
        address_decode(chain_params_by_name("bitcoin"), typed.text, typed.size, &script),
        ADDRESS_BAD_LENGTH);
}

static void assert_explained(const char *chain, const char *text, const char *reason)
{
    struct error why;
    address_typed_explain(chain_params_by_name(chain), text, &why);
    if (strstr(why.text, reason) == nullptr)
        fail_msg("%s on %s: \"%s\" does not say \"%s\"", text, chain, why.text, reason);
    for (size_t i = 0; why.text[i] != '\0'; i++) // it goes into a JSON string as it is
        assert_true(why.text[i] >= ' ' && why.text[i] < 0x7f && why.text[i] != '"' &&
                    why.text[i] != '\\');
}

UNIT_TEST(kinds_that_a_coinbase_cannot_pay_are_named)
{
    static const char q[] = "qpzry9x8gf2tvdw0s3jn54khce6mua7lqpzry9x8gf2tvdw0s3jn54khce6mua7l"
                            "qpzry9x8gf2tvdw0s3jn54khce6mua7lqpzry9x8";
    char text[200];
    snprintf(text, sizeof(text), "ltcmweb1%s", q);
    assert_explained("litecoin", text, "an MWEB address cannot be paid by a coinbase");
    snprintf(text, sizeof(text), "sp1%s", q);
    assert_explained("bitcoin", text, "a silent payment address cannot be paid");
    snprintf(text, sizeof(text), "lnbc20m1%s", q);
    assert_explained("bitcoin", text, "a Lightning invoice cannot be paid");
    assert_explained("bitcoin", "alice@getalby.com", "a Lightning address cannot be paid");
    // The account key of BIP 32, test vector 1. In the form of BIP 49 and 84 it begins with y and
    // z.
    snprintf(
        text, sizeof(text), "%s",
        "xpub661MyMwAqRbcFtXgS5sYJABqqG9YLmC4Q1Rdap9gSE8NqtwybGhePY2gZ29ESFjqJoCu1Rupje8YtGqsef"
        "D265TMg7usUDFdp6W1EGMcet8");
    for (const char *first = "xyz"; *first != '\0'; first++) {
        text[0] = *first;
        assert_explained("bitcoin", text, "extended public key");
    }
    assert_explained("bitcoin", "worker1", "the pool has no accounts");
    assert_explained("bitcoin", "", "the address is missing");
}

UNIT_TEST(address_of_another_coin_is_named)
{
    assert_explained("litecoin", SEGWIT, "this is a Bitcoin address");
    assert_explained("litecoin", LEGACY, "this is a Bitcoin address");
    assert_explained("bitcoin", "LVuDpNCSSj6pQ7t9Pv6d6sUkLKoqDEVUnJ", "this is a Litecoin address");
    assert_explained("bitcoin", "tb1qw508d6qejxtdg4y5r3zarvary0c5xw7kxpjzsx", "a test network");
    assert_explained("bitcoin", "mrCDrCybB6J1vRfbwM5hemdJz73FwDBC8r", "a test network");
    assert_explained("bitcoin", "DH5yaieqoZN36fDVciNyRueRGvGLR3mr7L", "this is a Dogecoin address");
    assert_explained("bitcoin", "kaspa:qpm2qsznhks23z7629mms6s4cwef74vcwvy22gdx6b", "another coin");
    assert_explained("bitcoin", "0x52908400098527886E0F7030069857D2E4169EE7", "Ethereum");
}

UNIT_TEST(wrong_character_is_named)
{
    assert_explained("bitcoin", "1BgGZ9tcN4rm9KBzDn7KprQz87SZ26SAM0", "0, O, I or l");
    assert_explained("bitcoin", "bc1qw5o8d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4", "1, b, i or o");
    assert_explained("bitcoin", "bc1qw508d6qejxtdg4y5r3z\u0430rvary0c5xw7kv8f3t4", "Cyrillic");
    assert_explained("bitcoin", "bc1qw508d6qejxtdg4y5r3z*rvary0c5xw7kv8f3t4", "contains a '*'");
    assert_explained("bitcoin", "bc1qw508d6qejxtdg4y5r3z\u00e4rvary0c5xw7kv8f3t4", "U+00E4");
    assert_explained("bitcoin", "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t5", "typing error");
}

// Every script type, with the smallest and the largest payload.
UNIT_TEST(kinds_that_can_be_paid_are_listed_by_coin)
{
    const struct chain_params *params;
    assert_explained("bitcoin", "x", "; use a bitcoin address that begins with bc1q, bc1p, 1 or 3");
    for (size_t i = 0; (params = chain_params_row(i)) != nullptr; i++) {
        for (int fill = 0; fill <= 0xff; fill += 0xff) {
            uint8_t hash[32];
            memset(hash, fill, sizeof(hash));
            struct script scripts[] = {script_p2pkh(hash), script_p2sh(hash), {}, {}};
            assert_true(script_witness(0, hash, 20, &scripts[2]));
            assert_true(script_witness(1, hash, 32, &scripts[3]));
            for (size_t j = 0; j < (chain_has_segwit(params) ? 4 : 2); j++) {
                char text[ADDRESS_SIZE_MAX];
                assert_true(address_encode(params, &scripts[j], text));
                const char *prefix = j < 2 ? params->cashaddr_prefix : params->bech32_prefix;
                text[prefix == nullptr ? 1 : strlen(prefix) + 2] = '\0';
                assert_non_null(strstr(params->address_beginnings, text));
            }
        }
    }
}

UNIT_TEST(private_keys_are_recognised)
{
    // Published examples: BIP 32 (test vector 1) and the wiki page about the import format.
    static const char *const keys[] = {
        ("xprv9s21ZrQH143K3QTDL4LXw2F7HEK3wJUD2nW2nRk4stbPy6cq3jPPqjiChkVvvNKmPGJxWUtg6LnF5kejMRNNU"
         "3TGtRBeJgk33yuGBxrMPHi"),
        "5HueCGU8rMjxEXxiPuD5BDku4MkFqeZyd4dZ1jvhTVqvbTLvyTJ",
        "KwdMAjGmerYanjeui5SHS7JkmpZvVipYvB2LJGU1ZxJwYvP98617",
        "QNrHeExAKZ1buJrHgur2HyHtmydZgoQMrZoHRSDodfLkzrRFQ9x3", // Dogecoin
    };
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        char behind[200];
        snprintf(behind, sizeof(behind), "bitcoincash:%s", keys[i]);
        assert_true(address_typed_is_secret(keys[i], strlen(keys[i])));
        assert_explained("bitcoin", keys[i], "this is a private key");
        assert_explained("bitcoin", behind, "this is a private key");
        assert_explained("bitcoincash", behind, "this is a private key");
    }
    assert_false(address_typed_is_secret(LEGACY, strlen(LEGACY)));
    assert_false(address_typed_is_secret(SEGWIT, strlen(SEGWIT)));
    assert_false(address_typed_is_secret("", 0));
}

UNIT_TEST(pasted_cashaddr_keeps_its_prefix)
{
    assert_read(CASH ".rig", CASH, '.', "rig");
    assert_read(CASH "?amount=0.1&label=a_b", CASH, '\0', "");
    assert_read(" \"" CASH "\" rig", CASH, '.', "rig");
    assert_read("bitcoincash: " BARE " rig", CASH, '.', "rig");
    assert_read("bitcoincash://" BARE "/rig", CASH, '.', "rig");
    assert_read("bitcoincash%3A" BARE, CASH, '\0', "");
    assert_read("bitcoincash\uff1a" BARE, CASH, '\0', "");
    assert_read("bitcoincash:qr6m 7j9n jldw wzlg 9v7v 53un lr4j kmx6 eyle p8ek g2", CASH, '\0', "");
    assert_read("stratum+tcp://" CASH, CASH, '\0', "");
    // Without these schemes, a pool of Bitcoin or of Bitcoin Cash would accept the rest.
    assert_read("bitcoincash://" LEGACY, "bitcoincash:" LEGACY, '\0', "");
    assert_read("ecash:" LEGACY, "ecash:" LEGACY, '\0', "");
    assert_read("bitcoin:" BARE ".rig", "bitcoin:" BARE, '.', "rig");
}

UNIT_TEST(cashaddr_is_named_on_other_chains)
{
    static const char *const texts[] = {CASH,
                                        BARE,
                                        "QR6M7J9NJLDWWZLG9V7V53UNLR4JKMX6EYLEP8EKG2",
                                        "bitcoincash:zr6m7j9njldwwzlg9v7v53unlr4jkmx6eycnjehshe",
                                        "bch:" BARE,
                                        "bitcoin:" BARE,
                                        CASH "@reef.rig",
                                        "bitcoincash:" LEGACY};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        assert_explained("bitcoin", texts[i], "this is a Bitcoin Cash address; use a bitcoin ");
        assert_explained("litecoin", texts[i], "this is a Bitcoin Cash address;");
        assert_explained("bitcoincash-regtest", texts[i], "this is a Bitcoin Cash address;");
    }
    assert_explained("bitcoin", ECASH, "this is an eCash address;");
}

UNIT_TEST(refusal_on_bitcoin_cash_names_coin_and_reason)
{
    static const char old_style[] = "bitcoincash:p from a Bitcoin Cash wallet";
    static const char *const cases[][2] = {
        {LEGACY, old_style},
        {"bitcoin:3CNHUhP3uyB9EUtRLsmvFUmvGdjGdkTxJw", old_style},
        {"bitcoincash:" LEGACY, old_style},
        {SEGWIT, "this is a Bitcoin address, and segwit coins can never be spent"},
        {"bitcoincash:" SEGWIT, "this is a Bitcoin address, and segwit"},
        {"ltc1qw508d6qejxtdg4y5r3zarvary0c5xw7kgmn4n9", "this is a Litecoin address, and segwit"},
        {"LVuDpNCSSj6pQ7t9Pv6d6sUkLKoqDEVUnJ", "this is a Litecoin address;"},
        {ECASH, "this is an eCash address;"},
        {"ecash:" ECASH, "this is an eCash address;"},
        {"bitcoincash:" ECASH, "this is an eCash address;"},
        {"qqls9ywmyzexzmvcxljl2jf6g9g5he697vr9jl2uux", "this is a Simple Ledger token address;"},
        {"qrjfc3eh0w8p6502ux8dph0mjhsf68gwcql3jdze64", "this is an address of a test network;"},
        {"bitcoincash:" CASH, "the only valid prefix is bitcoincash:, written once"},
        {"bch:" BARE, "the only valid prefix is"},
        {"bitcoincash:pdrqnzl8rv8ksfh2utswnttn3j490892h467v9grfed4ypqzut0wwkrxldj9j", "32-byte"},
        {"Bitcoincash:" BARE, "mixes upper and lower case"},
        {"bitcoincash:qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekgo", "1, b, i or o"},
        {"bitcoincash:qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ek*2", "contains a '*'"},
        {"qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg3@reef.rig", "typing error"},
        {"bitcoincash:qr6m7j9njldwwzlg9v7v", "too short: copy all of it"},
        {"bitcoincash", "if the device cuts at the colon, leave the prefix out"},
        {CASH ":rig", "write a dot before a worker name"},
        {"worker1", "the pool has no accounts"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_explained("bitcoincash", cases[i][0], cases[i][1]);
    assert_explained("bitcoin", SEGWIT ":rig", "write a dot before a worker name");
}

UNIT_TEST(old_form_is_looked_up_but_begins_no_mining)
{
    static const char *const texts[] = {WRAPPED, "litecoin:" WRAPPED, " '" WRAPPED "'.rig"};
    const struct chain_params *litecoin = chain_params_by_name("litecoin");
    char present[ADDRESS_SIZE_MAX];
    struct script script;
    struct error why;
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        assert_false(address_typed_decode_new(litecoin, texts[i], &script, &why));
        assert_non_null(strstr(why.text, "a Litecoin wallet"));
        assert_true(address_typed_decode(litecoin, texts[i], &script, &why));
    }
    assert_null(strchr(why.text, ';')); // one remedy
    assert_true(address_encode(litecoin, &script, present));
    assert_null(strstr(why.text, present)); // its owner may have no key on Litecoin
    assert_true(address_typed_decode_new(litecoin, present, &script, &why));
    assert_true(address_typed_decode_new(chain_params_by_name("bitcoin"), WRAPPED, &script, &why));
}

static void check_schemes(const struct chain_params *params, const char *own)
{
    static const char *const schemes[] = {"bitcoin",  "BITCOIN",  "litecoin", "LiteCoin",
                                          "dogecoin", "Dogecoin", "dash",     "ecash"};
    char address[ADDRESS_SIZE_MAX], text[200];
    struct script script = script_p2sh((const uint8_t[20]){7});
    struct error why;
    assert_true(address_encode(params, &script, address));
    for (size_t i = 0; i < 2 * sizeof(schemes) / sizeof(schemes[0]); i++) {
        snprintf(text, sizeof(text), "%s:%s%s?amount=1", schemes[i / 2], i % 2 == 0 ? "" : "//",
                 address);
        bool is_accepted = address_typed_decode(params, text, &script, &why);
        if (is_accepted != (strcasecmp(schemes[i / 2], own) == 0))
            fail_msg("%s on %s", text, params->name);
        if (!is_accepted)
            assert_null(strstr(why.text, address_result_text(ADDRESS_OK)));
    }
}

UNIT_TEST(each_chain_accepts_only_the_uri_scheme_of_its_coin)
{
    const struct chain_params *params;
    for (size_t i = 0; (params = chain_params_row(i)) != nullptr; i++)
        check_schemes(params, params->cashaddr_prefix != nullptr ? ""
                              : params->pow == POW_SCRYPT        ? "litecoin"
                                                                 : "bitcoin");
    assert_explained("bitcoin", "http://" SEGWIT, "before the colon is not valid");
    for (size_t i = 0; aux_chain_row(i) != nullptr; i++)
        check_schemes(&aux_chain_row(i)->params, "dogecoin");
}

static bool has_factory_script(const char *text)
{
    struct script script;
    struct error why;
    assert_true(address_typed_decode(chain_params_by_name("bitcoin"), text, &script, &why));
    return address_factory_matches(&script);
}

UNIT_TEST(stored_hashes_are_those_of_the_factory_addresses)
{
    assert_true(
        has_factory_script("bc1qnp980s5fpp8l94p5cvttmtdqy8rvrq74qly2yrfmzkdsntqzlc5qkc4rkq"));
    assert_true(has_factory_script("bc1q7n70rumyv6lvu8avpml0c3uggvssfu52egum3q"));
    assert_false(has_factory_script(SEGWIT));
}

UNIT_TEST(factory_address_is_no_new_mining_address)
{
    static const char factory[] = "bc1q7n70rumyv6lvu8avpml0c3uggvssfu52egum3q.axe";
    const struct chain_params *bitcoin = chain_params_by_name("bitcoin");
    struct script script;
    struct error why;
    assert_true(address_typed_decode(bitcoin, factory, &script, &why)); // for its records
    assert_false(address_typed_decode_new(bitcoin, factory, &script, &why));
    assert_true(address_typed_decode_new(bitcoin, SEGWIT, &script, &why));
}
