#include "node/api/server/web_backup.h"
#include "node/api/actions/backup.h"
#include "node/api/actions/backup_archive.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_server.h"

// This bit distinguishes the tickets (request ids) of the HTTP server from those of the control
// socket.
#define WEB_TICKET (UINT64_C(1) << 63)

const struct api_route web_backup_route = {
    .name = "backup.tar",
    .id = "backup",
    .path = "backup.tar",
    .role = API_ADMIN,
    .media_type = "application/x-tar",
    .summary = "Backup of the node, with its keys and passwords.",
    .doc = "`tar xf` unpacks it to the folder " BACKUP_ARCHIVE_FOLDER ", for `shoal restore`.",
    .problems = {409},
};

void web_backup_end(struct web_backup *backup)
{
    if (backup->ticket != 0)
        backup_end(backup->dashboard->actions, backup->ticket | WEB_TICKET);
    backup->ticket = 0;
}

// nullptr if the download has ended meanwhile, perhaps with its server.
static struct web_backup *find(const struct access_task *task)
{
    const struct node_dashboard *dashboard = task->caller.context;
    struct web_backup *backup =
        dashboard->server == nullptr ? nullptr : web_server_backup(dashboard->server);
    return backup != nullptr && (backup->ticket | WEB_TICKET) == task->caller.ticket ? backup
                                                                                     : nullptr;
}

static void fill(void *context, struct http_reply *reply)
{
    const struct access_task *task = context;
    http_reply_keep_back(reply);
    if (task->change.problem.status != 0) {
        api_problem_reply(&task->change.problem, reply);
        return;
    }
    reply->content_type = web_backup_route.media_type;
    reply->attachment = "attachment; filename=\"" BACKUP_ARCHIVE_FOLDER ".tar\"";
    reply->has_parts = true;
    reply->is_signed_in = true;
    reply->body = http_body_new(task->document.data, task->document.size);
}

static void on_first(struct access_task *task)
{
    struct web_backup *backup = find(task);
    if (backup == nullptr)
        return;
    web_server_answer(backup->dashboard, backup->ticket, fill, task);
    if (task->change.problem.status != 0)
        web_backup_end(backup);
}

static void on_next(struct access_task *task)
{
    struct web_backup *backup = find(task);
    const struct api_problem *problem = &task->change.problem;
    if (backup == nullptr)
        return;
    bool is_last = problem->status != 0 || !backup_has_more(backup->dashboard->actions);
    if (problem->status != 0)
        log_event(backup->dashboard->log, LOG_ERROR, "operate", "download of a backup failed",
                  LOG_TEXT("reason", problem->detail.text));
    uint64_t ticket = backup->ticket;
    if (is_last)
        web_backup_end(backup);
    http_server_send_part(
        backup->http, ticket,
        problem->status != 0 ? nullptr : http_body_new(task->document.data, task->document.size),
        is_last);
}

static void ask(struct web_backup *backup, bool is_first)
{
    const struct access_caller caller = {.answer = is_first ? on_first : on_next,
                                         .context = backup->dashboard,
                                         .ticket = backup->ticket | WEB_TICKET};
    backup_download(backup->dashboard->actions, &backup->who, &caller, is_first);
}

void web_backup_answer(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_backup *backup = context;
    if (backup->ticket != 0) {
        http_reply_fail(reply, 409, nullptr,
                        "Another backup is in progress. Try again when it has ended.");
        return;
    }
    backup->ticket = call->request->ticket;
    backup->who = call->identity;
    reply->is_held = true;
    ask(backup, true);
}

void web_backup_part_sent(struct web_backup *backup, uint64_t ticket, bool wants_more)
{
    if (ticket == backup->ticket && wants_more)
        ask(backup, false);
    else if (ticket == backup->ticket)
        web_backup_end(backup);
}
