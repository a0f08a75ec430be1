#include "node/cli/command/prices.h"
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/encoding/plain_text.h"
#include "node/coin/chain_names.h"
#include "node/coin/prices.h"
#include "node/config/values/text_file.h"

#define PRICES_SIZE_MAX (16u << 20) // twelve years of daily rows take 1 MB
#define NAME_SIZE       32
#define LETTERS         "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define JOINERS         " -_" // between the words of a name

static const struct chain_params *find_chain(const char *name)
{
    const struct aux_chain *aux_chain = aux_chain_by_name(name);
    return aux_chain != nullptr ? &aux_chain->params : chain_params_by_name(name);
}

bool command_chains_read(struct command_chains *chains, struct json_value status)
{
    struct json_value earlier = json_get(json_get(status, "pool"), "earlier_chains");
    char name[NAME_SIZE];
    *chains = (struct command_chains){{nullptr}};
    for (struct json_value v = json_first(earlier); json_exists(v); v = json_next(v)) {
        const struct chain_params *chain =
            json_to_text(json_get(v, "chain"), name, sizeof(name)) ? find_chain(name) : nullptr;
        if (chain == nullptr)
            return false;
        chains->of[chain->record_number] = chain;
    }
    for (size_t i = 0; i < COINS_COUNT; i++) {
        struct json_value member =
            json_get(json_get(status, "pool"), i == COIN_AUX ? "aux_chain" : "chain");
        chains->of[i] = json_to_text(member, name, sizeof(name)) ? find_chain(name) : nullptr;
    }
    return chains->of[COIN_OWN] != nullptr;
}

bool command_chains_find(const struct command_chains *chains, struct json_value name,
                         enum coin *coin)
{
    for (enum coin each = COIN_OWN; each < COINS_RECORDED_MAX; each++) {
        if (chains->of[each] != nullptr && json_text_equals(name, chains->of[each]->name)) {
            *coin = each;
            return true;
        }
    }
    return false;
}

// Letter case and joiners do not matter: "Bitcoin Cash" and "bitcoin-cash" are bitcoincash.
static bool is_word(struct text_span text, const char *word)
{
    for (size_t i = 0; word != nullptr && i < text.size; i++) {
        word += strspn(word, JOINERS);
        if (strchr(JOINERS, text.at[i]) == nullptr &&
            tolower((unsigned char)text.at[i]) != tolower((unsigned char)*word++))
            return false;
    }
    return word != nullptr && *word == '\0';
}

// A test network also has the names of its real chain: dogecoin-regtest is dogecoin and DOGE.
static bool is_name_of(struct text_span text, const struct chain_params *chain)
{
    char family[NAME_SIZE];
    if (chain == nullptr)
        return false;
    snprintf(family, sizeof(family), "%.*s", (int)strcspn(chain->name, "-"), chain->name);
    const struct chain_params *real = find_chain(family);
    return is_word(text, chain->name) || (real != nullptr && real->coin != nullptr &&
                                          (is_word(text, family) || is_word(text, real->coin)));
}

// Finds a coin by its name. Also accepts "own" and "aux" as in the API, and the key of the
// auxiliary address in passwords. A coin's own label comes first: a test network of an earlier pool
// shares the names of its real chain.
static bool find_coin(const struct command_chains *chains, struct text_span name, enum coin *coin)
{
    const struct chain_params *aux = chains->of[COIN_AUX];
    for (*coin = COIN_OWN; *coin < COINS_RECORDED_MAX; ++*coin) {
        if (chains->of[*coin] != nullptr &&
            (is_word(name, chains->of[*coin]->name) || is_word(name, chains->of[*coin]->coin)))
            return true;
    }
    for (*coin = COIN_OWN; *coin < COINS_RECORDED_MAX; ++*coin) {
        if (is_name_of(name, chains->of[*coin]))
            return true;
    }
    *coin = is_word(name, "own") ? COIN_OWN : COIN_AUX;
    return *coin == COIN_OWN ||
           (aux != nullptr &&
            (is_word(name, "aux") || is_word(name, aux_chain_by_name(aux->name)->password_key)));
}

// Appends the text and a zero.
static bool read_file(const char *path, struct buffer *text, struct error *error)
{
    bool is_read = text_file_read(path, PRICES_SIZE_MAX, text, error);
    write_u8(text, 0);
    return is_read || error_prefix(error, "cannot read the file: ");
}

static bool read_given(const char *given, const struct command_chains *chains, enum coin coin,
                       struct prices *prices, struct error *error)
{
    const char *slash = strrchr(given, '/');
    struct coin_prices_input input = {given, "", chains->of, coin};
    if (coin_prices_read(prices, &input, error))
        return true;
    prices_clear(prices);
    bool is_numeric = given[0] == '\0' || strchr("0123456789.,-$", given[0]) != nullptr;
    if (is_numeric && (slash == nullptr || strpbrk(given, LETTERS) == nullptr) &&
        access(given, F_OK) != 0)
        return false;                                      // prices in a wrong form
    struct buffer text = buffer_init(2 * PRICES_SIZE_MAX); // UTF-16 can grow by half
    bool is_read = read_file(given, &text, error);
    input.text = (const char *)text.data;
    input.file_name = slash == nullptr ? given : slash + 1;
    is_read = is_read && coin_prices_read(prices, &input, error);
    buffer_clear(&text);
    if (!is_read && error->code == ERROR_NOT_UTF8) // it may be a workbook
        error_set(error, "%.300s: %s, in the CSV format", given, error->text);
    return is_read;
}

static bool refuse_coin(const struct command_chains *chains, struct text_span name)
{
    char labels[COINS_RECORDED_MAX * NAME_SIZE] = "";
    struct buffer out = buffer_init_fixed(labels, sizeof(labels) - 1);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (chains->of[coin] != nullptr)
            write_format(&out, "%s%s", coin == COIN_OWN ? "" : " or ",
                         chain_label(chains->of[coin]));
    }
    command_fail(EXIT_MISUSED, "--price: \"%.*s\" is not a coin of this pool; use %s",
                 (int)name.size, name.at, labels);
    return false;
}

// True if the value begins with COIN=. DATE=PRICE differs by its leading digit. The name of an
// existing file never counts, even if it contains an equals sign.
static bool has_coin(const char *given)
{
    return strspn(given, LETTERS) > 0 &&
           given[strspn(given, LETTERS JOINERS "0123456789")] == '=' && access(given, F_OK) != 0;
}

static bool read_option(const char *given, const struct command_chains *chains, enum coin coin,
                        struct prices prices[COINS_RECORDED_MAX])
{
    struct error error;
    if (has_coin(given)) {
        struct text_span name = plain_text_trim((struct text_span){given, strcspn(given, "=")});
        if (!find_coin(chains, name, &coin))
            return refuse_coin(chains, name);
        given = strchr(given, '=') + 1;
    }
    if (prices[coin].count > 0) {
        command_fail(EXIT_MISUSED, "--price: set twice for %s; name the coin, as in COIN=PRICE",
                     chain_label(chains->of[coin]));
        return false;
    }
    char *value = plain_text_value(plain_text_trim(text_span_of(given)));
    bool is_read = read_given(value, chains, coin, &prices[coin], &error);
    if (!is_read)
        command_fail(EXIT_MISUSED, "--price: %s", error.text);
    free(value);
    return is_read;
}

bool command_prices_read(const struct command_line *line, const struct command_chains *chains,
                         enum coin usual, struct prices prices[COINS_RECORDED_MAX])
{
    for (size_t i = 0; i < line->options_count; i++) {
        if (strcmp(line->options[i], "price") == 0 &&
            !read_option(line->values[i], chains, usual, prices))
            return false;
    }
    return true;
}
