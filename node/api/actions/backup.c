#include "node/api/actions/backup.h"
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/limits.h"
#include "node/base/secret.h"
#include "node/api/actions/backup_archive.h"
#include "node/api/actions/action.h"
#include "node/api/documents/document.h"
#include "node/mining/upgrade/upgrade.h"
#include "sharechain/store/copy.h"

#define ENTRIES_BYTES (5u << 18) // reserved for a part; most parts are smaller

struct backup_task {
    struct access_task task; // must be first
    struct node_actions *actions;
    bool is_first, is_download;
    size_t saved; // for upgrade_save
};

// A part of the store, read on another thread, which owns it meanwhile.
struct backup_part {
    struct store_copy *copy;
    struct backup_archive *archive; // of a download; nullptr on the control socket
    enum store_copy_part state;
    struct buffer entries, document;
    struct json_writer writer; // into the document
};

// Writes the last member directly: it is large, and has nothing to escape.
static void end_document(struct backup_part *part)
{
    struct buffer *out = &part->document;
    size_t size = sodium_base64_ENCODED_LEN(part->entries.size, sodium_base64_VARIANT_ORIGINAL);
    write_text(out, ",\"entries\":\"");
    if (buffer_reserve(out, size)) {
        sodium_bin2base64((char *)out->data + out->size, size, part->entries.data,
                          part->entries.size, sodium_base64_VARIANT_ORIGINAL);
        out->size += size - 1; // without the final zero
    }
    write_text(out, "\"}");
}

static void read_part(void *files, struct net_call *)
{
    struct backup_part *part = files;
    if (part->archive != nullptr) {
        part->state = backup_archive_next(part->archive, part->copy, &part->document);
        return;
    }
    part->state = store_copy_next(part->copy, &part->entries);
    json_write_bool(&part->writer, "is_last", part->state == STORE_COPY_LAST);
    struct store_copy_loss loss = store_copy_loss(part->copy);
    json_write_u64(&part->writer, "damaged", loss.records);
    json_write_u64(&part->writer, "skipped_pages", loss.pages);
    json_write_text(&part->writer, "lost", loss.text);
    end_document(part);
}

static void free_part(void *files)
{
    struct backup_part *part = files;
    store_copy_end(part->copy);
    backup_archive_free(part->archive);
    secret_clear(&part->document);
    buffer_clear(&part->entries);
    free(part);
}

// New damage fails one backup, so that the owner keeps the earlier ones. The next backup must
// succeed despite the damage, because a full or failing disk prevents a repair of the store.
static bool check_damage(struct node_actions *actions, const struct store_copy *copy,
                         struct api_problem *problem)
{
    uint64_t known = actions->copy_damaged;
    struct store_copy_loss loss = store_copy_loss(copy);
    actions->copy_damaged = loss.records + loss.pages;
    if (actions->copy_damaged > 0)
        log_event(actions->core->log, LOG_WARN, "store", "backup lacks damaged records",
                  LOG_TEXT("lost", loss.text),
                  LOG_TEXT("what_to_do", "keep your earlier backups, and check the disk"));
    return actions->copy_damaged <= known ||
           api_problem_set(problem, 503, nullptr,
                           "The disk has damaged the store, so the backup would lack records (%s). "
                           "Keep your earlier backups, and check the disk. Repeat the backup to "
                           "save the rest.",
                           loss.text);
}

static bool check(struct access_task *task)
{
    struct node_actions *actions = ((struct backup_task *)task)->actions;
    struct backup_part *part = task->files;
    struct api_problem *problem = &task->change.problem;
    if (part->state == STORE_COPY_SLOW)
        return api_problem_set(problem, 503, nullptr,
                               "The backup is too slow: the node has stored more than 64 MB since "
                               "the last part. Try again when the machine has less to do, or use a "
                               "faster disk or connection.");
    if (part->state == STORE_COPY_FAILED)
        return api_problem_set(problem, 503, nullptr,
                               "The store cannot be read: check the disk of the data directory.");
    if (part->entries.failed || part->document.failed)
        return api_problem_set(problem, 503, nullptr,
                               "The configuration or a record is too large for a backup.");
    if (part->state == STORE_COPY_LAST && !check_damage(actions, part->copy, problem))
        return false;
    struct buffer empty = task->document;
    task->document = part->document;
    part->document = empty;
    if (part->state == STORE_COPY_MORE && actions->copy_ticket == task->caller.ticket) {
        actions->copy = part->copy;
        actions->archive = part->archive;
        part->copy = nullptr;
        part->archive = nullptr;
    }
    task->change.may_stay_unsaved = true;
    return !((struct backup_task *)task)->is_first ||
           access_change_plan(&task->change, nullptr, "backup", "");
}

// A text that is cut short fails the whole document.
static void write_secret_text(struct json_writer *writer, const char *name, struct buffer *text)
{
    json_write_text_sized(writer, name, (const char *)text->data, text->size);
    writer->out->failed = writer->out->failed || text->failed;
    secret_clear(text);
}

static void write_files(const struct node_actions *actions, struct json_writer *writer)
{
    struct buffer config = buffer_init(LIMIT_CONFIG_FILE_SIZE);
    struct buffer pool = buffer_init(LIMIT_POOL_FILE_SIZE);
    config_write_setup(actions->config, &config);
    pool_write_text(actions->core->pool, &pool);
    json_write_u64(writer, "schema", STORE_SCHEMA);
    write_secret_text(writer, "config", &config);
    write_secret_text(writer, "pool", &pool);
}

static struct backup_part *make_part(struct node_actions *actions, bool is_first)
{
    struct backup_part *part = memory_new(1, sizeof(*part));
    part->copy = actions->copy;
    actions->copy = nullptr;
    part->archive = actions->archive;
    actions->archive = nullptr;
    // Allocate the buffers here: memory allocated by the reading thread would stay in that thread's
    // malloc arena.
    part->entries = buffer_init(DOCUMENT_SIZE_MAX);
    part->document =
        buffer_init(part->archive != nullptr ? BACKUP_ARCHIVE_PIECE_MAX : DOCUMENT_SIZE_MAX);
    (void)buffer_reserve(&part->document, ENTRIES_BYTES * 3 / 2);
    if (part->archive != nullptr)
        return part;
    (void)buffer_reserve(&part->entries, ENTRIES_BYTES);
    part->writer = json_writer_init(&part->document);
    json_begin_object(&part->writer, nullptr);
    json_write_text(&part->writer, "document", is_first ? "backup/begin" : "backup/next");
    if (is_first)
        write_files(actions, &part->writer);
    return part;
}

void backup_end(struct node_actions *actions, uint64_t ticket)
{
    if (actions->copy_ticket != ticket)
        return;
    store_copy_end(actions->copy);
    actions->copy = nullptr;
    backup_archive_free(actions->archive);
    actions->archive = nullptr;
    actions->copy_ticket = 0;
}

static void plan_part(struct backup_task *task)
{
    struct node_actions *actions = task->actions;
    if (actions->copy == nullptr || actions->copy_ticket != task->task.caller.ticket) {
        api_problem_set(&task->task.change.problem, 409, nullptr,
                        "%s is in progress. Try again when it has ended.",
                        actions->upgrade->attempt != nullptr ? "An upgrade" : "Another backup");
        return;
    }
    task->task.read = read_part;
    task->task.free_files = free_part;
    task->task.files = make_part(actions, task->is_first);
    task->task.check = check;
}

// The books of a large site take many turns to save. The client may leave meanwhile.
static bool prepare_copy(struct access_task *base)
{
    struct backup_task *task = (struct backup_task *)base;
    struct node_actions *actions = task->actions;
    if (actions->copy_ticket == base->caller.ticket && actions->upgrade->attempt == nullptr) {
        if (!upgrade_save(actions->mining, &task->saved))
            return false;
        store_copy_end(actions->copy);
        actions->copy = store_copy_begin(actions->core->store);
        if (task->is_download)
            actions->archive =
                backup_archive_new(actions->config, actions->core->pool, base->change.now.wall);
    }
    plan_part(task);
    return true;
}

static void run(struct node_actions *actions, const struct api_identity *who,
                const struct access_caller *caller, bool is_first, bool is_download)
{
    struct now now = net_loop_now(actions->core->loop);
    struct backup_task *task = access_task_new(sizeof(*task), who, now);
    task->task.caller = *caller;
    task->actions = actions;
    task->is_first = is_first;
    task->is_download = is_download;
    // No backup begins during an upgrade, which will end this process.
    if (is_first && actions->upgrade->attempt == nullptr &&
        (actions->copy_ticket == 0 || actions->copy_ticket == caller->ticket)) {
        actions->copy_ticket = caller->ticket;
        task->task.prepare = prepare_copy;
    } else {
        plan_part(task);
    }
    access_task_run(actions->access, &task->task);
}

bool backup_answer(struct node_actions *actions, const char *command,
                   const struct access_caller *caller)
{
    bool is_first = strcmp(command, "backup/begin") == 0;
    struct api_identity owner = access_local();
    if (!is_first && strcmp(command, "backup/next") != 0)
        return false;
    run(actions, &owner, caller, is_first, false);
    return true;
}

void backup_download(struct node_actions *actions, const struct api_identity *who,
                     const struct access_caller *caller, bool is_first)
{
    run(actions, who, caller, is_first, true);
}

bool backup_has_more(const struct node_actions *actions)
{
    return actions->copy != nullptr;
}
