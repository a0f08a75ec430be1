#include "node/api/backup/kept.h"
#include <inttypes.h>
#include <sys/stat.h>
#include "node/api/backup/check.h"
#include "node/api/backup/replacement.h"
#include "node/config/table.h"
#include "node/io/pool/earlier.h"
#include "node/io/pool/value.h"
#include "node/mining/miners/tls.h"
#include "node/mining/miners/v2_keys.h"

static const struct {
    const char *title, *files[3];
} parts[] = { // in the order of their bits
    {"accounts and tokens", {BACKUP_ACCOUNTS, BACKUP_LOCKOUTS}},
    {"audit log", {BACKUP_AUDIT, BACKUP_AUDIT_OLD}},
    {"Stratum V2 keys", {AUTHORITY_FILE_NAME, V2_SERVER_KEY_FILE_NAME, V2_CERTIFICATE_FILE_NAME}},
    {"secret", {nullptr}}};
#define PARTS_COUNT (sizeof(parts) / sizeof(parts[0]))

// The identity may be damaged, and that for a proxy is not in a backup. Then the TLS key decides,
// which each node also creates at its first start.
static bool is_same_node(const char *from, const char *data)
{
    struct error ignored;
    struct sign_key saved, own;
    struct backup_file saved_tls = {.name = MINERS_TLS_FILE_NAME}, own_tls = saved_tls;
    if (backup_check_identity(from, &saved) && backup_check_identity(data, &own))
        return memcmp(&saved, &own, sizeof(own)) == 0;
    return backup_measure(from, &saved_tls, &ignored) && backup_measure(data, &own_tls, &ignored) &&
           hash_equal(&saved_tls.sha256, &own_tls.sha256);
}

unsigned backup_kept_find(const char *from, const struct backup_document *document,
                          const struct config *own)
{
    struct pool pool;
    struct curve_x authority;
    struct error ignored;
    size_t count;
    if (!is_same_node(from, own->data))
        return 0;
    // A log with a torn end still has entries that the backup lacks.
    bool has_entry = backup_check_logged(own->data, "}\n");
    unsigned kept = (backup_check_accounts(own->data, &count) ? KEPT_ACCOUNTS : 0) |
                    (has_entry ? KEPT_AUDIT : 0);
    // The command may lack the flags of the node, and so its pool and secret.
    bool has_pool = pool_value_read(own->pool, &pool, &ignored);
    backup_use_rights_of(own->data);
    if (v2_keys_find_authority(own->data, &authority) && v2_keys_are_usable(own->data))
        kept |= KEPT_V2_KEYS;
    backup_use_own_rights();
    if (has_pool ? !hash_equal(&pool.id, &document->pool_id)
                 : pool_earlier_has_store(own->data, &document->pool_id))
        return kept;
    kept |= own->secret[0] != '\0' ? KEPT_SECRET : 0;
    bool has_ended =
        config_layer_of(own, "first-node") == CONFIG_LAYER_SETUP && !own->is_first_node;
    return kept | (has_ended ? KEPT_FIRST_NODE : 0);
}

bool backup_kept_has_file(unsigned kept, const char *name)
{
    for (size_t i = 0; i < 3 * PARTS_COUNT; i++) {
        if (parts[i / 3].files[i % 3] != nullptr && strcmp(name, parts[i / 3].files[i % 3]) == 0)
            return (kept >> i / 3 & 1) != 0;
    }
    return false;
}

void backup_kept_describe(unsigned kept, const struct config *own, struct error *note)
{
    char path[BACKUP_PATH_SIZE], name[BACKUP_NAME_SIZE];
    struct stat store;
    struct error titles = {.text = ""};
    for (size_t i = 0; i < PARTS_COUNT; i++) {
        if ((kept >> i & 1) != 0)
            error_append(&titles, "%s%s", error_is_set(&titles) ? ", " : "", parts[i].title);
    }
    if (error_is_set(&titles))
        error_append(note, " The node keeps these as they are: %s.", titles.text);
    if ((kept & KEPT_ACCOUNTS) == 0 && backup_has(own->data, BACKUP_ACCOUNTS))
        error_append(note, " Accounts and tokens are those of the backup: check them.");
    if (stat(backup_path(own->data, BACKUP_STORE, path), &store) == 0)
        error_append(note, " The replaced store is kept as %.200s/%s (%" PRIu64 " MB).", own->data,
                     replacement_kept_name(own->data, name), ((uint64_t)store.st_size >> 20) + 1);
}
