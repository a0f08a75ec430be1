// `shoal pool new|upgrade|show|check|secret`: creates and reads pool files, and creates secrets for
// private pools. Needs no running node.
#include <ctype.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/base/addresses/url.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/coin/chain_names.h"
#include "node/io/pool/choices.h"
#include "node/io/pool/daemon.h"
#include "node/io/pool/earlier.h"
#include "node/io/pool/name.h"
#include "node/io/pool/value.h"
#include "node/config/config.h"
#include "node/config/check.h"
#include "node/config/table.h"
#include "node/base/text/table.h"
#include "node/base/text/units.h"
#include "sharechain/pool/anchor.h"

// Hashrate of one processor core, the default for pools on test chains.
#define CORE_SHA256D 1e6
#define CORE_SCRYPT  2e3

// Prints advice to standard error: standard output has only the pool id, for scripts.
__attribute__((format(printf, 1, 2))) static void advise(const char *format, ...)
{
    va_list args;
    fflush(stdout);
    va_start(args, format);
    vfprintf(stderr, format, args);
    va_end(args);
    fputc('\n', stderr);
}

struct pool_gains {
    char text[128];
};

static struct pool_gains gains_since_1(const struct pool *pool)
{
    const struct aux_chain *aux = aux_chain_possible(pool->chain);
    struct pool_gains gains = {
        "It also lets some devices mine in pools with more payouts, such as a Bitaxe. "};
    if (aux != nullptr)
        snprintf(gains.text, sizeof(gains.text),
                 "It also adds merged mining: the same work earns %s too. ",
                 chain_title(&aux->params));
    return gains;
}

// What an invitation has besides its pool; nothing for other values.
static void advise_on_invitation(const char *value)
{
    struct invitation invitation;
    struct error ignored;
    if (invitation_text_read_value(value, &invitation, &ignored) != INVITATION_OK)
        return;
    for (size_t i = 0; i < invitation.seeds_count; i++)
        advise("The invitation has the seed %s.", invitation.seeds[i]);
    if (invitation.maker[0] != '\0')
        advise("To trust its maker as a lender of block templates, set lender = %s",
               invitation.maker);
    if (invitation.has_rendezvous)
        advise("The invitation turns on rendezvous, unless the node has a "
               "proxy. " INVITATION_RENDEZVOUS_PUBLIC);
    if (invitation.secret[0] != '\0')
        advise("The invitation has the secret of a private pool, so it is a password. Arguments "
               "and flags are visible to all users of this machine; a file is not.");
    invitation_clear(&invitation);
}

static int show_command(const struct command_line *line)
{
    struct pool pool;
    char id[65];
    struct error error;
    if (!pool_value_read(line->arguments[0], &pool, &error))
        return command_fail(EXIT_FAILED, "%s", error.text);
    struct text_table *table = text_table_new("key|meaning|value");
    struct pool_key_info key;
    for (size_t i = 0; pool_key_row(i, &key); i++) {
        char value[2 * HEADER_SIZE + 1];
        pool_get(&pool, key.name, value, sizeof(value));
        text_table_add(table, key.name);
        text_table_add(table, key.meaning);
        text_table_add(table, value);
    }
    int status = command_print_table(table, nullptr);
    printf("\npool_id %s\n", hash_to_hex(&pool.id, id));
    char hashrate[UNITS_TEXT_SIZE];
    units_hashrate(pool_expected_hashrate(&pool), hashrate);
    advise("The value of easiest_bits stands for an expected hashrate of %s.", hashrate);
    advise_on_invitation(line->arguments[0]);
    if (!pool_anchor_check(&pool, &error))
        advise("Nodes refuse this pool, because %s.", error.text);
    if (pool.version < POOL_VERSION_MAX)
        advise("This pool uses protocol version %u. Version %u needs less memory and disk, and "
               "recovers sooner when a large miner leaves. %s\"shoal pool upgrade %s NEW-FILE\" "
               "creates a successor.",
               pool.version, POOL_VERSION_MAX, pool.version == 1 ? gains_since_1(&pool).text : "",
               pool_value_shown(line->arguments[0]));
    return status;
}

static int check_command(const struct command_line *line)
{
    struct pool pool;
    char id[65];
    struct error error;
    if (!pool_value_read(line->arguments[0], &pool, &error) || !pool_anchor_check(&pool, &error))
        return command_fail(EXIT_FAILED, "%s", error.text);
    printf("%s\n", hash_to_hex(&pool.id, id));
    advise("pool \"%s\" on %s; all its nodes must have this pool id", pool.name, pool.chain->name);
    advise_on_invitation(line->arguments[0]);
    return EXIT_OK;
}

static int secret_command(const struct command_line *)
{
    uint8_t secret[CONFIG_SECRET_SIZE];
    char text[2 * CONFIG_SECRET_SIZE + 1];
    if (sodium_init() < 0)
        return command_fail(EXIT_FAILED, "no random numbers from the system");
    randombytes_buf(secret, sizeof(secret));
    hex_encode(secret, sizeof(secret), text);
    printf("%s\n", text);
    sodium_memzero(secret, sizeof(secret));
    sodium_memzero(text, sizeof(text));
    return EXIT_OK;
}

static bool set_keys(const struct command_line *line, struct pool *pool)
{
    struct pool_key_info key;
    struct pool_error error;
    for (size_t i = 0; pool_key_row(i, &key); i++) {
        const char *value = command_line_value(line, key.name);
        if (value == nullptr ||
            (strcmp(key.name, "name") == 0 ? pool_name_set_typed(pool, value, &error)
                                           : pool_set(pool, key.name, value, &error)))
            continue;
        command_fail(EXIT_MISUSED, "%s: %s", error.key, error.cause.text);
        return false;
    }
    return true;
}

// Sets the keys of the flags, and the others to their defaults. The defaults depend on chain and
// version. Older protocol versions use the defaults of a pool file that omits the keys.
static bool set_new_keys(const struct command_line *line, struct pool *pool)
{
    pool_defaults(pool);
    pool->version = POOL_VERSION_MAX;
    if (!set_keys(line, pool))
        return false;
    if (pool->chain == nullptr || pool->version < POOL_VERSION_MAX)
        return true;
    pool_defaults_new(pool, pool->chain);
    // More grains need more room in links, or some would never be credited.
    uint32_t room = pool->body_grains_max / pool->grains_per_link;
    bool is_set = set_keys(line, pool);
    room *= pool->grains_per_link;
    if (!command_line_has(line, "body_grains_max") && room > pool->body_grains_max)
        pool->body_grains_max =
            (uint16_t)(room < POOL_BODY_GRAINS_MAX ? room : POOL_BODY_GRAINS_MAX);
    return is_set;
}

// Settings without a flag come from the environment, as for "shoal node": flags are visible to all
// users, so a password belongs in the environment.
static bool read_anchor(const struct command_line *line, struct pool *pool, struct error *error)
{
    struct error wrong;
    char url[CONFIG_TEXT_SIZE];
    snprintf(url, sizeof(url), "%s", command_line_value(line, "daemon"));
    if (!config_read_daemon(url, &wrong))
        return error_set(error, "daemon: the value %s; must be %s", wrong.text,
                         config_row_find("daemon")->range);
    struct config *config = memory_new(1, sizeof(*config));
    struct pool_daemon daemon = {
        .url = url,
        .user = command_line_value(line, "daemon-user"),
        .password = command_line_value(line, "daemon-password"),
        .cookie_file = command_line_value(line, "daemon-cookie"),
        .proxy = config->proxy,
    };
    bool is_good = config_read_partly(0, nullptr, config, &wrong);
    if (is_good) {
        if (daemon.user == nullptr && daemon.cookie_file == nullptr && !url_split(url).has_login) {
            daemon.user = config->daemon.user;
            daemon.cookie_file = config->daemon.cookie;
        }
        if (daemon.password == nullptr)
            daemon.password = config->daemon.password;
        is_good = pool_daemon_anchor(&daemon, pool, error) || error_prefix(error, "daemon: ");
    } else {
        *error = wrong;
    }
    free(config);
    return is_good;
}

static uint32_t current_time(void)
{
    return (uint32_t)wall_seconds(net_wall_clock(nullptr));
}

// EXIT_OK, or the status after an error, which has been reported.
static int fill_in(const struct command_line *line, struct pool *pool)
{
    struct error error;
    const char *hashrate_text = command_line_value(line, "hashrate");
    double hashrate = 0;
    bool has_daemon = command_line_has(line, "daemon");
    bool has_anchor = command_line_has(line, "anchor_height") ||
                      command_line_has(line, "anchor_header") ||
                      command_line_has(line, "anchor_prev_time");
    if (hashrate_text != nullptr && !units_parse_hashrate(hashrate_text, &hashrate, &error))
        return command_fail(EXIT_MISUSED, "hashrate: \"%.60s\" %s", hashrate_text, error.text);
    if (hashrate_text != nullptr && hashrate < 1e6 && pool->chain != nullptr &&
        !chain_is_toy(pool->chain) &&
        isdigit((unsigned char)hashrate_text[strlen(hashrate_text) - 1]))
        return command_fail(EXIT_MISUSED, "hashrate: add its unit, as in 1200G or 1.2T");
    if (has_daemon && has_anchor)
        return command_fail(EXIT_MISUSED, "use either --daemon or the --anchor flags, not both");
    if (has_daemon && pool->chain == nullptr)
        return command_fail(
            EXIT_MISUSED, "chain: missing; --daemon needs --chain to check the full node's chain");
    if (hashrate > 0 && command_line_has(line, "easiest_bits"))
        return command_fail(EXIT_MISUSED, "use either --hashrate or --easiest-bits, not both");
    if (has_daemon && !read_anchor(line, pool, &error))
        return command_fail(EXIT_FAILED, "%s", error.text);
    if (hashrate_text == nullptr && !command_line_has(line, "easiest_bits") &&
        pool->chain != nullptr && chain_is_toy(pool->chain))
        hashrate = pool->chain->pow == POW_SCRYPT ? CORE_SCRYPT : CORE_SHA256D;
    if (hashrate > 0)
        pool->easiest_bits = pool_easiest_bits(hashrate, pool->link_spacing);
    if (!command_line_has(line, "genesis_time"))
        pool->genesis_time = current_time();
    if (!command_line_has(line, "aux_chain") && pool->chain != nullptr && pool->version >= 2)
        pool->aux_chain = aux_chain_usual(pool->chain);
    return EXIT_OK;
}

// Reports an invalid key; for a missing one, suggests the flag that sets it.
static int refuse(const struct command_line *line, const struct pool_error *wrong)
{
    bool is_missing = !command_line_has(line, wrong->key);
    if (is_missing && strcmp(wrong->key, "easiest_bits") == 0 &&
        !command_line_has(line, "hashrate"))
        return command_fail(EXIT_MISUSED, "hashrate: missing; set the expected hashrate of the "
                                          "whole pool, for example --hashrate 500T");
    if (is_missing && strcmp(wrong->key, "anchor_header") == 0 && !command_line_has(line, "daemon"))
        return command_fail(EXIT_MISUSED, "anchor_header: missing; --daemon URL reads it from a "
                                          "running full node");
    return command_fail(EXIT_MISUSED, "%s: %s", wrong->key, wrong->cause.text);
}

// Explains the pool's merged mining, because it cannot be changed later, and miners must supply an
// address for the second coin.
static void advise_on_aux_chain(const struct pool *pool)
{
    if (pool->aux_chain != nullptr)
        advise("Merged mining: %s. Run %s beside each node (--aux-daemon). Each miner adds "
               "%s=ADDRESS to its password. For a pool without it, use --aux-chain none.",
               pool->aux_chain->params.name, pool->aux_chain->params.daemon_product,
               pool->aux_chain->password_key);
    else if (aux_chain_possible(pool->chain) != nullptr && pool->version >= 2)
        advise("Merged mining: none. Miners earn the coin of %s only; --aux-chain adds another.",
               pool->chain->name);
}

// Writes the file and prints the pool id, unless the file goes to standard output.
static int write_pool(const char *path, const struct pool *pool)
{
    char id[65];
    struct error error;
    if (!pool_anchor_check(pool, &error) || !pool_file_write(path, pool, &error))
        return command_fail(EXIT_FAILED, "%s", error.text);
    if (strcmp(path, "-") != 0)
        printf("pool_id %s\n", hash_to_hex(&pool->id, id));
    return EXIT_OK;
}

static int new_command(const struct command_line *line)
{
    struct pool pool;
    struct pool_error wrong;
    int status = set_new_keys(line, &pool) ? fill_in(line, &pool) : EXIT_MISUSED;
    if (status != EXIT_OK)
        return status;
    if (!pool_finish(&pool, &wrong))
        return refuse(line, &wrong);
    status = write_pool(line->arguments[0], &pool);
    if (status != EXIT_OK)
        return status;
    advise("All nodes need this file or an invitation. Running this command again, even with the "
           "same flags, creates a different pool.");
    advise_on_aux_chain(&pool);
    advise("Start the first node with \"shoal node --pool FILE --first-node --rendezvous 1\". Then "
           "\"shoal invite\" prints the invitation for your friends.");
    return EXIT_OK;
}

// Work recorded in the old pool is paid by later blocks of that pool only, within its window.
static void advise_on_move(const struct pool *old, const char *old_path, const char *new_path)
{
    char window[UNITS_TEXT_SIZE], id[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(&old->id, id);
    units_duration((int64_t)old->window_blocks * old->chain->spacing, window);
    advise("\nThis is the successor of the pool in %s. Next steps:\n"
           "1. Copy %s to all nodes; they need this release of shoal or a newer one.\n"
           "2. Announce a time at which all nodes and miners move. Move together: work recorded\n"
           "   in the previous pool is paid only by blocks found there.\n"
           "3. At that time, start one node with the new file and --first-node, and the others\n"
           "   with its invitation (\"shoal invite\"). Give each --leave-pool %s.\n"
           "   In a private pool, give the first node a new secret (\"shoal pool secret\").\n"
           "4. Keep a node of the previous pool running for one payout window, at most\n"
           "   %s here, for miners that have not moved yet.\n"
           "A node with the old file cannot connect to the new pool.",
           old_path, new_path, id, window);
}

static int set_successor(const struct command_line *line, struct pool *pool)
{
    struct pool_error wrong;
    struct error error;
    const char *aux_chain = command_line_value(line, "aux-chain");
    struct pool usual;
    pool_defaults_new(&usual, pool->chain);
    if (pool->version == 1) // a later version keeps its aux_chain
        pool->aux_chain = aux_chain_usual(pool->chain);
    pool->version = usual.version;
    pool->grains_per_link = usual.grains_per_link;
    pool->body_grains_max = usual.body_grains_max;
    pool->genesis_time = current_time();
    pool->anchor_prev_time = 0;
    if (aux_chain != nullptr && !pool_set(pool, "aux_chain", aux_chain, &wrong))
        return command_fail(EXIT_MISUSED, "%s: %s", wrong.key, wrong.cause.text);
    if (!read_anchor(line, pool, &error))
        return command_fail(EXIT_FAILED, "%s", error.text);
    if (!pool_finish(pool, &wrong))
        return command_fail(EXIT_MISUSED, "%s: %s", wrong.key, wrong.cause.text);
    return EXIT_OK;
}

static int upgrade_command(const struct command_line *line)
{
    struct pool old;
    struct error error;
    const char *old_path = line->arguments[0], *new_path = line->arguments[1];
    if (!pool_value_read(old_path, &old, &error))
        return command_fail(EXIT_FAILED, "%s", error.text);
    if (old.version >= POOL_VERSION_MAX)
        return command_fail(EXIT_FAILED,
                            "the pool in \"%.300s\" already uses version %u, the "
                            "newest one",
                            pool_value_shown(old_path), old.version);
    if (!command_line_has(line, "daemon"))
        return command_fail(EXIT_MISUSED, "daemon: missing; --daemon URL reads the new anchor from "
                                          "a running full node");
    struct pool pool = old;
    int status = set_successor(line, &pool);
    if (status == EXIT_OK)
        status = write_pool(new_path, &pool);
    if (status != EXIT_OK)
        return status;
    if (pool.grains_per_link != old.grains_per_link)
        advise("Recorded shares per batch (grains per link): %u instead of %u. Expected earnings "
               "stay the same.",
               pool.grains_per_link, old.grains_per_link);
    advise_on_aux_chain(&pool);
    advise_on_move(&old, pool_value_shown(old_path), new_path);
    return EXIT_OK;
}

int command_pool(struct command_line *line)
{
    static const struct {
        const char *name;
        int (*run)(const struct command_line *line);
    } verbs[] = {
        {"new", new_command},     {"upgrade", upgrade_command}, {"show", show_command},
        {"check", check_command}, {"secret", secret_command},
    };
    size_t i = 0;
    while (strcmp(verbs[i].name, line->verb->name) != 0)
        i++;
    return verbs[i].run(line);
}
