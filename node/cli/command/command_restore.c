// `shoal restore`: makes a data directory of a backup. The node then starts without other files.
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/json.h"
#include "node/base/memory.h"
#include "node/cli/command/backup_folder.h"
#include "node/cli/command/command_line.h"
#include "node/cli/command/command_text.h"
#include "node/config/config_table.h"
#include "node/base/limits.h"
#include "node/io/net/loop.h"
#include "node/mining/swarm/identity_file.h"
#include "sharechain/store_copy.h"

#define DOCUMENT_TOKENS 64

struct restore {
    const char *from; // the backup
    const struct config *config;
    char *data; // the data directory, absolute
    struct buffer document;
    char error[BACKUP_ERROR_SIZE];
};

static bool check_backup(struct restore *restore)
{
    uint64_t schema = 0;
    char reason[BACKUP_ERROR_SIZE];
    if (!backup_read(restore->from, BACKUP_DOCUMENT, &restore->document, reason)) {
        snprintf(restore->error, sizeof(restore->error),
                 "\"%.300s\" has no complete backup (%.200s): name the directory that \"shoal "
                 "backup\" has written; if it was interrupted, make a new backup",
                 restore->from, reason);
        return false;
    }
    struct json *json =
        json_parse((const char *)restore->document.data, restore->document.size, DOCUMENT_TOKENS);
    bool is_good = json != NULL && json_to_u64(json_get(json_root(json), "schema"), &schema);
    json_free(json);
    if (is_good && schema <= STORE_SCHEMA)
        return true;
    snprintf(restore->error, sizeof(restore->error), "\"%.300s\" %s", restore->from,
             is_good ? "was written by a newer shoal: install that version first"
                     : "is damaged: use another backup");
    return false;
}

static bool has_file(const char *folder, const char *name)
{
    char path[BACKUP_PATH_SIZE];
    backup_path(folder, name, path);
    return access(path, F_OK) == 0;
}

static bool open_data(struct restore *restore, bool may_replace)
{
    const char *data = restore->config->data;
    if (mkdir(data, 0700) != 0 && errno != EEXIST) {
        snprintf(restore->error, sizeof(restore->error),
                 "data: cannot create the directory \"%.400s\": %s; its parent directory must "
                 "exist and be writable for this user",
                 data, strerror(errno));
        return false;
    }
    restore->data = realpath(data, NULL);
    if (restore->data == NULL) {
        snprintf(restore->error, sizeof(restore->error), "data: cannot open \"%.400s\": %s", data,
                 strerror(errno));
        return false;
    }
    if (may_replace || (!has_file(data, "chain/store.mdb") && !has_file(data, IDENTITY_FILE_NAME)))
        return true;
    snprintf(restore->error, sizeof(restore->error),
             "\"%.400s\" already has a node. --replace overwrites its keys, accounts and records; "
             "--data DIR restores to another directory",
             data);
    return false;
}

// First, because it fails if a node runs on the data directory.
static bool restore_store(struct restore *restore)
{
    char path[BACKUP_PATH_SIZE];
    backup_path(restore->from, "chain/store.mdb", path);
    backup_use_rights_of(restore->from);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    backup_use_own_rights();
    if (file < 0) {
        snprintf(restore->error, sizeof(restore->error), "cannot read \"%.400s\": %s", path,
                 strerror(errno));
        return false;
    }
    backup_path(restore->data, "chain", path);
    backup_use_rights_of(restore->data);
    bool is_restored = store_lmdb_import(path, file, restore->error, sizeof(restore->error));
    backup_use_own_rights();
    close(file);
    return is_restored;
}

static bool restore_file(struct restore *restore, const char *name, struct buffer *text)
{
    bool is_restored = backup_read(restore->from, name, text, restore->error) &&
                       backup_write(restore->data, name, text, restore->error);
    if (text->data != NULL)
        explicit_bzero(text->data, text->size);
    buffer_clear(text);
    return is_restored;
}

// Last, because it makes the node start.
static bool restore_config(struct restore *restore)
{
    struct buffer text;
    buffer_init(&text, LIMIT_CONFIG_FILE_SIZE);
    write_format(&text,
                 "# Configuration of the node that was backed up. The configuration file, "
                 "environment variables and\n# flags override it.\npool = \"%s/%s\"\n",
                 restore->data, BACKUP_POOL);
    return restore_file(restore, CONFIG_SETUP_FILE, &text);
}

static bool restore_all(struct restore *restore)
{
    struct buffer pool;
    buffer_init(&pool, LIMIT_POOL_FILE_SIZE * 2);
    return restore_store(restore) &&
           backup_copy_files(restore->from, restore->data, restore->error) &&
           restore_file(restore, BACKUP_POOL, &pool) && restore_config(restore);
}

// Warns of a value of the backup that file, environment or flags of this machine override.
static void warn_of_key(void *context, const char *key)
{
    const struct restore *restore = context;
    const struct config_row *row = config_row_find(key);
    bool is_set = restore->config->given[config_row_index(row)] >= CONFIG_LAYER_FILE;
    if (!is_set || strcmp(key, "config") == 0 || strcmp(key, "data") == 0 ||
        strcmp(key, "setup") == 0)
        return;
    fprintf(stderr, "shoal: warning: %s differs from the backup: it is set by %s\n", key,
            restore->config->given[config_row_index(row)] == CONFIG_LAYER_FILE
                ? restore->config->config_file
                : "a flag or the environment");
}

static void write_document(const struct restore *restore, struct buffer *out)
{
    struct json_writer writer;
    json_writer_init(&writer, out);
    json_begin_object(&writer, NULL);
    json_write_text(&writer, "document", "restore");
    json_write_i64(&writer, "now", wall_seconds(net_wall_clock(NULL)));
    json_write_text(&writer, "backup", restore->from);
    json_write_text(&writer, "directory", restore->data);
    json_end_object(&writer);
    write_text(out, "\n");
}

static int print_result(const struct command_line *line, struct restore *restore)
{
    struct buffer *out = &restore->document;
    struct config *restored = memory_new(1, sizeof(*restored));
    struct config_error error;
    const char *const flags[] = {"--data", restore->data};
    backup_use_rights_of(restore->data);
    bool is_read = config_read_partly(2, flags, restored, &error);
    backup_use_own_rights();
    if (is_read)
        config_compare(restore->config, restored, warn_of_key, restore);
    free(restored);
    buffer_reset(out);
    if (command_line_has(line, "json"))
        write_document(restore, out);
    else
        write_format(out,
                     "restored to %s\n"
                     "Start it with \"shoal node --data %s\"; the system service with \"systemctl "
                     "start shoal\".\n"
                     "Never start the old node again: peers connect to only one node with the same "
                     "identity.\n",
                     restore->data, restore->data);
    return command_print(out);
}

int command_restore(struct command_line *line)
{
    struct restore restore = {.from = line->arguments[0], .config = &line->config};
    buffer_init(&restore.document, 65536 * 2);
    bool is_restored = check_backup(&restore) &&
                       open_data(&restore, command_line_has(line, "replace")) &&
                       restore_all(&restore);
    int status = is_restored ? print_result(line, &restore)
                             : command_fail(EXIT_FAILED, "not restored: %s", restore.error);
    buffer_clear(&restore.document);
    free(restore.data);
    return status;
}
