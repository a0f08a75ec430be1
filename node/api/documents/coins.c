#include "node/api/documents/coins.h"
#include <string.h>
#include <strings.h>
#include "node/coin/address_typed.h"
#include "node/coin/test_networks.h"

bool document_coins_has(const struct document_sources *sources, enum coin coin)
{
    return ledger_earlier(sources->books->ledger)->has_coin[coin];
}

bool document_coins_is_aux(const struct document_sources *sources, enum coin coin)
{
    return chain_params_is_aux(document_chain_params(sources, coin));
}

bool document_coins_find_aux(const struct document_sources *sources,
                             const struct document_coins *coins, enum coin *aux)
{
    for (*aux = COIN_AUX; *aux < COINS_RECORDED_MAX; ++*aux) {
        if ((coins == nullptr ? document_coins_has(sources, *aux) : coins->has[*aux]) &&
            document_coins_is_aux(sources, *aux))
            return true;
    }
    return false;
}

static bool is_real(const struct document_sources *sources, enum coin coin)
{
    return document_coins_has(sources, coin) &&
           !chain_is_test(document_chain_params(sources, coin));
}

bool document_coins_read_all(const struct document_sources *sources, struct document_call *call,
                             struct document_coins *coins)
{
    enum coin named;
    bool has_real = false;
    *coins = (struct document_coins){};
    if (document_value(call, "chain")->is_given) {
        if (!document_coins_read(sources, call, &named))
            return false;
        coins->has[named] = true;
        return true;
    }
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++)
        has_real |= is_real(sources, coin);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        coins->has[coin] = has_real ? is_real(sources, coin) : document_coins_has(sources, coin);
        if (!coins->has[coin] && document_coins_has(sources, coin))
            coins->left_out = document_chain_params(sources, coin)->name;
    }
    return true;
}

bool document_coins_read(const struct document_sources *sources, struct document_call *call,
                         enum coin *coin)
{
    const struct api_value *chain = document_value(call, "chain");
    if (!chain->is_given)
        return document_coin(sources, call, coin);
    for (*coin = COIN_OWN; *coin < COINS_RECORDED_MAX; ++*coin) {
        if (document_coins_has(sources, *coin) &&
            strcasecmp(chain->text, document_chain_params(sources, *coin)->name) == 0)
            return true;
    }
    document_fail(call, 400, "chain", "the node has no payments of the chain \"%.40s\"",
                  chain->text);
    return false;
}

// Some addresses are valid on several chains. The first coin that has paid the address counts, or
// else the first on whose chain it is valid.
static bool choose_coin(const struct document_sources *sources, struct document_call *call,
                        const bool allowed[COINS_RECORDED_MAX], enum coin *coin,
                        struct script *script)
{
    const char *text = document_value(call, "address")->text;
    struct script scripts[COINS_RECORDED_MAX];
    enum coin valid[COINS_RECORDED_MAX];
    size_t count = 0, chosen = 0;
    struct error ignored;
    for (enum coin each = COIN_OWN; each < COINS_RECORDED_MAX; each++) {
        if (allowed[each] && address_typed_decode(document_chain_params(sources, each), text,
                                                  &scripts[count], &ignored))
            valid[count++] = each;
    }
    if (count == 0)
        return false;
    for (size_t i = count; count > 1 && i > 0; i--) {
        if (document_found(call, payments_find_any(sources->store, valid[i - 1], &scripts[i - 1])))
            chosen = i - 1;
    }
    *coin = valid[chosen];
    *script = scripts[chosen];
    return true;
}

static void refuse(struct document_call *call, const char *role, const struct chain_params *chain)
{
    struct error why;
    address_typed_explain(chain, document_value(call, "address")->text, &why);
    document_fail(call, 400, "address", "this is not an address of %s: %s", role, why.text);
}

bool document_coins_read_address(const struct document_sources *sources, struct document_call *call,
                                 enum coin *coin, struct script *script)
{
    const struct api_value *role = document_value(call, "coin");
    bool has_chain = document_value(call, "chain")->is_given;
    bool wants_aux = strcmp(role->text, "aux") == 0, allowed[COINS_RECORDED_MAX];
    if (has_chain && !document_coins_read(sources, call, coin))
        return false;
    for (enum coin each = COIN_OWN; each < COINS_RECORDED_MAX; each++)
        allowed[each] =
            has_chain ? each == *coin
                      : document_coins_has(sources, each) &&
                            (!role->is_given || document_coins_is_aux(sources, each) == wants_aux);
    if (choose_coin(sources, call, allowed, coin, script))
        return call->status == 200;
    // Even with coin=own, an address that is valid only on the auxiliary chain selects that chain.
    allowed[COIN_AUX] = document_coins_has(sources, COIN_AUX);
    if (!has_chain && choose_coin(sources, call, allowed, coin, script))
        return call->status == 200;
    if (has_chain)
        refuse(call, "that chain", document_chain_params(sources, *coin));
    else if (wants_aux && allowed[COIN_AUX])
        refuse(call, "the auxiliary chain", document_chain_params(sources, COIN_AUX));
    else if (wants_aux)
        document_fail(call, 400, "address", "this pool has no auxiliary chain");
    else
        return document_script(sources, call, "address", script); // fails with the reason
    return false;
}

// The current pool's two coins belong together. For any other coin, searches for a partner with the
// same proof of work, trying the coins of earlier pools first. Real coins and test coins are never
// mined together.
bool document_coins_find_other(const struct document_sources *sources, enum coin coin,
                               enum coin *other)
{
    const struct chain_params *chain = document_chain_params(sources, coin);
    *other = coin == COIN_OWN ? COIN_AUX : COIN_OWN;
    if (coin < COINS_COUNT && document_coins_has(sources, *other))
        return true;
    for (unsigned i = COINS_RECORDED_MAX; i > 0; i--) {
        *other = (enum coin)(i - 1);
        const struct chain_params *candidate = document_chain_params(sources, *other);
        if (document_coins_has(sources, *other) &&
            chain_params_is_aux(candidate) != chain_params_is_aux(chain) &&
            candidate->pow == chain->pow && chain_is_test(candidate) == chain_is_test(chain))
            return true;
    }
    return false;
}
