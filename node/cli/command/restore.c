// `shoal restore`: makes a data directory of a backup. The node then starts without other files.
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "node/base/json/json.h"
#include "node/base/memory.h"
#include "node/api/backup/check.h"
#include "node/api/backup/plan_text.h"
#include "node/api/backup/restore.h"
#include "node/api/backup/upload.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/config/table.h"
#include "node/io/net/loop.h"
#include "node/io/pool/kept.h"
#include "node/io/pool/value.h"
#include "node/setup/notice.h"

struct restore {
    const char *from; // the backup
    const struct config *config;
    char *data; // the data directory, absolute
    struct backup_document document;
    struct pool pool; // of the backup
    struct backup_plan plan;
    struct error note, error;
};

static bool is_for_service(const struct restore *restore)
{
    return strcmp(restore->config->config_file, SERVICE_CONFIG) == 0;
}

// The waiting process has read its configuration, so it would keep asking for the setup.
static bool check_no_setup(struct restore *restore)
{
    char notice[SETUP_NOTICE_SIZE];
    return !setup_notice_read(restore->config->data, notice) ||
           error_set(&restore->error,
                     "a node waits for its setup in \"%.400s\". Restore the backup on its page, "
                     "which \"shoal status\" shows, or stop it first%s",
                     restore->config->data,
                     is_for_service(restore) ? ": systemctl stop shoal" : "");
}

static bool open_data(struct restore *restore, bool may_replace)
{
    const char *data = restore->config->data;
    if (mkdir(data, 0700) != 0 && errno != EEXIST)
        return error_set(
            &restore->error,
            "data: cannot create the directory \"%.400s\": %s; its parent directory must "
            "exist and be writable for this user",
            data, strerror(errno));
    restore->data = realpath(data, nullptr);
    if (restore->data == nullptr)
        return error_set(&restore->error, "data: cannot open \"%.400s\": %s", data,
                         strerror(errno));
    if (may_replace || !backup_plan_finds_node(data))
        return true;
    return error_set(&restore->error,
                     "\"%.400s\" already has a node. --replace restores the backup over it; "
                     "--data DIR restores to another directory",
                     data);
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

static void print_warning(const char *text)
{
    fprintf(stderr, "shoal: warning: %s\n", text);
}

static void write_document(const struct restore *restore, struct buffer *out)
{
    struct json_writer writer = json_begin_document(out);
    json_write_text(&writer, "document", "restore");
    json_write_i64(&writer, "now", wall_seconds(net_wall_clock(nullptr)));
    json_write_text(&writer, "backup", restore->from);
    json_write_text(&writer, "directory", restore->data);
    json_write_text(&writer, "side", backup_plan_node_counts(&restore->plan) ? "node" : "backup");
    json_write_bool(&writer, "changes_pool", backup_plan_changes_pool(&restore->plan));
    json_write_text(&writer, "note", restore->note.text + strspn(restore->note.text, " "));
    json_end_object(&writer);
    write_text(out, "\n");
}

static void list_keys(const struct config *restored, struct error *keys)
{
    const struct config_row *row;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        if (restored->given[i] == CONFIG_LAYER_SETUP)
            error_append(keys, "%s%s", error_is_set(keys) ? ", " : "", row->name);
    }
}

static void write_summary(const struct restore *restore, const char *keys, struct buffer *out)
{
    const char *file = restore->config->config_file;
    write_format(out, "restored to %s\n", restore->data);
    if (keys[0] != '\0')
        write_format(out,
                     "Its file " CONFIG_SETUP_FILE " has these settings: %s.\n"
                     "The first start removes those that the configuration file or the environment "
                     "replaces, and logs which ones stay.\n",
                     keys);
    if (is_for_service(restore))
        write_text(out, "Start it with \"systemctl start shoal\".\n");
    else if (backup_plan_keeps(&restore->plan, PART_SETTINGS))
        write_text(out, "Start it as before.\n");
    else
        write_format(out, "Start it with \"shoal node --data %s%s%s\".\n", restore->data,
                     file[0] == '\0' ? "" : " --config ", file);
    write_text(out, "Never run two copies of a node: peers connect to only one of them.\n");
}

// Without sudo, the command cannot read the service's configuration, and uses the home directory.
static void warn_of_service(const struct restore *restore)
{
    const struct config *config = restore->config;
    if (config->given[config_row_index(config_row_find("data"))] == CONFIG_LAYER_DEFAULT &&
        command_line_has_service())
        fprintf(stderr,
                "shoal: warning: the system service does not use %s; to restore the service, "
                "delete that directory and run: sudo shoal restore %s --config " SERVICE_CONFIG
                "\n",
                restore->data, restore->from);
}

static int print_result(const struct command_line *line, struct restore *restore)
{
    struct config *restored = memory_new(1, sizeof(*restored));
    struct error error, keys = {.text = ""};
    const char *const flags[] = {"--data", restore->data};
    backup_use_rights_of(restore->data);
    bool is_read = config_read_partly(2, flags, restored, &error);
    backup_use_own_rights();
    if (is_read && !backup_plan_keeps(&restore->plan, PART_SETTINGS)) {
        list_keys(restored, &keys);
        config_compare(restore->config, restored, warn_of_key, restore);
        backup_settings_check(restore->config, restored, print_warning);
    }
    memory_free_secret(restored, sizeof(*restored));
    if (!restore->document.has_files)
        fprintf(stderr, "shoal: warning: this backup is of an earlier release and has no hashes; "
                        "only the structure of its files was checked\n");
    if (restore->document.files.lost[0] != '\0')
        fprintf(stderr, "shoal: warning: this backup lacks damaged records (%s)\n",
                restore->document.files.lost);
    warn_of_service(restore);
    struct buffer out = buffer_init(BACKUP_PATH_SIZE * 16);
    if (command_line_has(line, "json"))
        write_document(restore, &out);
    else
        write_summary(restore, keys.text, &out);
    return command_print(&out);
}

// The command may lack the flags of the node, so the store tells its pool best.
static bool make_plan(struct restore *restore)
{
    struct pool present;
    struct error ignored;
    backup_use_rights_of(restore->data);
    pool_kept_read_active(restore->data, &present);
    backup_use_own_rights();
    if (hash_is_zero(&present.id) && !pool_value_read(restore->config->pool, &present, &ignored))
        present = (struct pool){.chain = nullptr};
    backup_plan_make(&restore->plan, restore->from, &restore->document, restore->config, &present);
    if (!backup_plan_check(&restore->plan, restore->config, &restore->error))
        return false;
    if (backup_plan_changes_pool(&restore->plan) && !backup_plan_is_undecided(&restore->plan) &&
        !backup_settings_check_pool(restore->config, &restore->pool, "remove the pool there first",
                                    &restore->error))
        return false;
    if (backup_plan_is_undecided(&restore->plan))
        return error_set(&restore->error, BACKUP_UNDECIDED_TEXT
                         ": add --keep for the node's, or --all for the backup's");
    backup_plan_describe(&restore->plan, restore->from, &restore->pool, restore->config,
                         &restore->note);
    return true;
}

static bool replace_node(const struct command_line *line, struct restore *restore)
{
    const struct restoration restoration = {.from = restore->from,
                                            .document = &restore->document,
                                            .plan = &restore->plan,
                                            .replacement =
                                                replacement_open(restore->data, &restore->error),
                                            .own = restore->config};
    bool is_planned = restoration.replacement != nullptr && make_plan(restore);
    if (is_planned && !command_line_has(line, "json")) {
        struct buffer out = buffer_init(sizeof(restore->note.text) + 1);
        write_format(&out, "%s\n", restore->note.text + strlen(" "));
        (void)command_print(&out);
    }
    bool is_restored = is_planned && backup_restore(&restoration, &restore->error);
    replacement_close(restoration.replacement);
    return is_restored;
}

int command_restore(struct command_line *line)
{
    struct restore restore = {.from = line->arguments[0], .config = &line->config};
    bool takes_all = command_line_has(line, "all"), keeps = command_line_has(line, "keep");
    if (takes_all && keeps)
        return command_fail(EXIT_MISUSED, "--keep and --all choose opposite sides; use only one");
    restore.plan.take = takes_all ? TAKE_ALL : keeps ? TAKE_KEEP : TAKE_NEWER;
    bool is_restored =
        check_no_setup(&restore) &&
        backup_document_read(restore.from, &restore.document, &restore.error) &&
        backup_check(restore.from, &restore.document, &restore.error) &&
        backup_check_pool(restore.from, &restore.document, &restore.pool, &restore.error) &&
        open_data(&restore, command_line_has(line, "replace")) && replace_node(line, &restore);
    if (is_restored)
        backup_upload_discard(restore.data); // the next start would restore it over this one
    int status = is_restored ? print_result(line, &restore)
                             : command_fail(EXIT_FAILED, "not restored: %s", restore.error.text);
    backup_files_clear(&restore.document.files);
    free(restore.data);
    return status;
}
