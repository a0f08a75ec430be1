// Creates a pool for the card of the pool: the defaults of the chain, and the operator's name and
// hashrate.
#include <string.h>
#include "node/api/settings/card.h"
#include "node/base/text/units.h"
#include "node/io/pool/choices.h"
#include "node/io/pool/name.h"

bool settings_read_hashrate(const char *text, double *hashrate, struct error *sentence)
{
    // A bare number would count as H/s, which hardly any owner means.
    if (text[strspn(text, "0123456789., ")] == '\0')
        return error_set(sentence,
                         "Enter a hashrate with its unit, such as 1200 GH/s or 1.2 TH/s.");
    return units_parse_hashrate(text, hashrate, sentence) ||
           error_set(sentence, "The hashrate %s.", sentence->text);
}

static bool set_name(struct settings_change *change, struct pool *pool)
{
    char name[SETTINGS_TEXT_SIZE];
    struct pool_error wrong;
    settings_member_plain(change, "pool_name", name);
    return pool_name_set_typed(pool, name, &wrong) ||
           settings_fail(change, "pool_name",
                         "Use 1 to 32 of these: a to z, digits, spaces and hyphens.");
}

bool settings_new_pool_make(struct settings_change *change, const struct chain_params *chain,
                            struct pool *pool)
{
    char text[SETTINGS_TEXT_SIZE];
    double hashrate = 0;
    struct error sentence;
    struct pool_error wrong;
    if (chain != nullptr)
        pool_defaults_new(pool, chain);
    bool has_name = set_name(change, pool);
    settings_member_plain(change, "hashrate", text);
    if (!settings_read_hashrate(text, &hashrate, &sentence))
        return settings_fail(change, "hashrate", sentence.text);
    if (chain == nullptr || !has_name)
        return false;
    pool->aux_chain = aux_chain_usual(chain);
    pool->genesis_time = (uint32_t)wall_seconds(net_wall_clock(nullptr));
    pool->easiest_bits = pool_easiest_bits(hashrate, pool->link_spacing);
    return settings_daemon_anchor(change, pool) &&
           (pool_finish(pool, &wrong) || settings_fail(change, nullptr, wrong.cause.text));
}
