#include "node/books/miners/mined_scripts.h"
#include "node/books/miners/work_records.h"
#include "node/coin/pow/sha256.h"

// Guests can invent addresses. Beyond this number, those of the latest days are kept.
#define SCRIPTS_MAX 16384

static bool add_day(void *scripts, struct bytes_view stored, struct bytes_view value)
{
    struct work_key key;
    struct hash256 hash;
    (void)value;
    if (work_key_decode(stored, &key) &&
        script_kind(key.payout.bytes, key.payout.size) == SCRIPT_P2SH) {
        sha256_once(key.payout.bytes, key.payout.size, &hash);
        hash_set_add(scripts, &hash);
    }
    return true;
}

bool mined_scripts_load(struct hash_set *scripts, const struct env *env, struct store *store)
{
    const struct record_walk days = {
        .kind = RECORD_WORK_DAY, .visitor = add_day, .context = scripts};
    hash_set_init(scripts, env, SCRIPTS_MAX);
    return record_each(store, &days) != FOUND_LATER;
}

bool mined_scripts_has(const struct hash_set *scripts, const struct script *script)
{
    struct hash256 hash;
    sha256_once(script->bytes, script->size, &hash);
    return hash_set_has(scripts, &hash);
}
