#include "node/api/server/web_restore.h"
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/backup/plan_text.h"
#include "node/api/backup/upload.h"
#include "node/base/memory.h"
#include "node/config/setup.h"
#include "node/io/net/lane.h"

#define GIGABYTE       UINT64_C(1000000000)
#define REPLY_SIZE_MAX 8192
#define JOBS_MAX       4    // the current one, and removals of earlier uploads
#define CLOSE_MS       1000 // a job that takes longer removes its files by itself

enum restore_step { STEP_BEGIN, STEP_ADD, STEP_CHECK, STEP_COMMIT };

// A step on the lane, which owns the upload meanwhile.
struct restore_job {
    enum restore_step step;
    struct backup_upload *upload; // nullptr after a failure
    uint64_t ticket;              // of the request that waits; the check has none
    uint64_t bytes;               // of the file, or of the piece
    uint8_t *piece;
    struct api_identity who; // the client that commits the upload
    struct error note, error;
};

struct restore_answer {
    char upload[HTTP_UPLOAD_KEY_SIZE]; // "" if there is none
    const char *state;
    uint64_t received, piece_max;
    const char *side;
    bool changes_pool;
    struct error note;
};

struct web_restore {
    struct web_restore_options options;
    struct net_lane *lane;
    struct net_timer *idle;
    struct backup_upload *upload; // nullptr if there is none, or a job has it
    bool has_job;
    bool awaits_owner;      // the client wants to confirm the result of the check
    enum restore_step step; // of the latest job
    uint64_t bytes;
    struct restore_answer answer;
    struct api_problem problem; // why the upload has failed; status 0 if it has not
};

enum { UPLOAD, OFFSET, BYTES, IDENTITY, PROXY, TAKE, CONFIRM };

static const struct api_parameter parameters[] = {
    [UPLOAD] = {"upload", API_NAME, .min = 1, .max = HTTP_UPLOAD_KEY_SIZE - 1,
                .has_no_default = true,
                .meaning = "From the first answer. Without it, a new upload replaces any other."},
    [OFFSET] = {"offset", API_NUMBER, .max = API_NUMBER_MAX,
                .meaning = "Place of the body in the file. A body at another place than "
                           "`received` is ignored."},
    [BYTES] = {"bytes", API_NUMBER, .max = API_NUMBER_MAX,
               .meaning = "Size of the file, in the first request."},
    [IDENTITY] = {"identity", API_WORD, .words = "keep new",
                  .meaning = "In the first request: `new` if the node of the backup still runs "
                             "elsewhere."},
    [PROXY] = {"proxy", API_NAME, .min = 1, .max = API_TEXT_SIZE - 1, .has_no_default = true,
               .meaning = "In the first request: the proxy of the restored node. Without it, that "
                          "of this node stays, or else that of the backup."},
    [TAKE] = {"take", API_WORD, .words = "data all keep",
              .meaning = "In the first request: whose settings, accounts, keys, bans and receivers "
                         "count. `data`: those of the newer side. `all`: those of the backup. "
                         "`keep`: those of this node, which must be related to it. A token "
                         "gets 403 for `all`, and keeps accounts and audit log with any backup."},
    [CONFIRM] = {"confirm", API_WORD, .words = "0 1",
                 .meaning = "In the first request, 1 makes the node wait in the state `ready`. A "
                            "later request with 1 then begins the restore."},
};

static const struct column columns[] = {
    COLUMN("upload", restore_answer, upload, TEXT, "Names this upload in further requests."),
    COLUMN("state", restore_answer, state, TEXT,
           "`receiving`, `checking`, `ready` for `confirm`, or `restarting`: the node restarts "
           "with the backup now."),
    COLUMN("received", restore_answer, received, INTEGER, "Bytes of the file that the node has."),
    COLUMN("piece_max", restore_answer, piece_max, INTEGER, "Largest body of a request, in bytes."),
    COLUMN("side", restore_answer, side, TEXT,
           "Whose settings count: `node`, `backup`, or `undecided` if a new upload must choose "
           "with `take`. Null before the check has ended, and if there is no node yet.",
           .null = IF_ZERO),
    COLUMN("changes_pool", restore_answer, changes_pool, BOOL,
           "True if the check has found that the node leaves its pool."),
    COLUMN("note", restore_answer, note.text, TEXT,
           "What the owner should know of the restore; null before the check has ended.",
           .null = IF_ZERO),
};
static const struct schema schema = SCHEMA(restore_answer, columns);

const struct api_route web_restore_route = {
    .name = "restore",
    .method = HTTP_POST,
    .path = "restore",
    .role = API_ADMIN,
    API_PARAMETERS(parameters),
    .takes_bytes = true,
    .schema = &schema,
    .summary = "Replace the records by those of a backup, and keep the old store.",
    .doc = "The first request has `bytes` and no body. The next ones have `upload`, `offset` and a "
           "piece of the file of `backup.tar`. Then repeat a request with `upload` alone until "
           "`state` is `restarting`. A file that is too large is answered with 413, and one that "
           "is damaged with 400. If node and backup have both changed, the answer is 409 unless "
           "`take` chooses a side. None of these changes anything.",
    .problems = {409, 413},
};

static void run_job(void *data, struct net_call *)
{
    struct restore_job *job = data;
    bool is_good = false;
    switch (job->step) {
    case STEP_BEGIN:
        is_good = backup_upload_begin(job->upload, job->bytes, &job->error);
        break;
    case STEP_ADD:
        is_good = backup_upload_add(job->upload, job->piece, (size_t)job->bytes, &job->error);
        break;
    case STEP_CHECK:
        is_good = backup_upload_check(job->upload, &job->note, &job->error);
        break;
    case STEP_COMMIT:
        is_good = backup_upload_commit(job->upload, &job->who, &job->error);
        break;
    }
    if (is_good)
        return;
    backup_upload_free(job->upload);
    job->upload = nullptr;
}

static void free_job(void *data)
{
    struct restore_job *job = data;
    backup_upload_free(job->upload);
    memory_free_secret(job->piece, (size_t)job->bytes);
    free(job);
}

static void run_removal(void *, struct net_call *)
{
}

static void free_upload(void *data)
{
    backup_upload_free(data);
}

// The removal of gigabytes takes seconds, so it happens on the lane.
static void drop_upload(struct web_restore *restore)
{
    const struct net_task task = {
        .run = run_removal, .free_data = free_upload, .data = restore->upload};
    if (restore->upload != nullptr && !net_lane_submit(restore->lane, &task))
        backup_upload_free(restore->upload);
    restore->upload = nullptr;
    restore->step = STEP_BEGIN;
    restore->problem.status = 0;
    restore->answer = (struct restore_answer){.piece_max = HTTP_UPLOAD_PIECE_MAX};
}

static void write_reply(const struct web_restore *restore, struct http_reply *reply)
{
    struct restore_answer row = restore->answer;
    http_reply_keep_back(reply);
    if (restore->problem.status != 0) {
        api_problem_reply(&restore->problem, reply);
        return;
    }
    row.state = restore->step < STEP_CHECK     ? "receiving"
                : restore->has_job             ? "checking"
                : restore->step == STEP_COMMIT ? "restarting"
                                               : "ready";
    reply->content_type = "application/json";
    memcpy(reply->upload_key, row.upload, sizeof(reply->upload_key));
    struct json_writer writer = json_writer_init(reply->text);
    struct sink sink =
        api_answer_begin(&web_restore_route, net_loop_now(restore->options.loop), &writer, nullptr);
    SINK_PUT(&sink, &row);
    json_end_object(&writer);
}

static void answer_later(const struct web_restore *restore, uint64_t ticket)
{
    struct buffer text = buffer_init(REPLY_SIZE_MAX);
    struct http_reply reply = http_reply_init(&text);
    write_reply(restore, &reply);
    http_server_answer(restore->options.http, ticket, &reply);
    buffer_clear(&text);
}

static void wait_for_client(struct web_restore *restore)
{
    net_timer_start(restore->idle,
                    mono_after(net_loop_now(restore->options.loop).mono, HTTP_UPLOAD_IDLE_MS));
}

static void show_plan(struct web_restore *restore, const struct error *note)
{
    const struct backup_plan *plan = backup_upload_plan(restore->upload);
    struct restore_answer *answer = &restore->answer;
    bool is_undecided = backup_plan_is_undecided(plan);
    answer->note =
        is_undecided ? error_make("Nothing was changed: " BACKUP_UNDECIDED_TEXT ".") : *note;
    answer->changes_pool = !is_undecided && backup_plan_changes_pool(plan);
    answer->side = plan->age == AGE_NO_NODE        ? nullptr
                   : is_undecided                  ? "undecided"
                   : backup_plan_node_counts(plan) ? "node"
                                                   : "backup";
}

static void on_done(void *context, void *data)
{
    struct web_restore *restore = context;
    struct restore_job *job = data;
    restore->has_job = false;
    restore->upload = job->upload;
    job->upload = nullptr;
    wait_for_client(restore);
    if (restore->upload == nullptr)
        api_problem_set(&restore->problem, job->step == STEP_BEGIN ? 413 : 400, nullptr,
                        "Nothing was changed: %s.", job->error.text);
    if (job->step == STEP_ADD)
        restore->answer.received += job->bytes;
    if (job->step == STEP_CHECK && restore->upload != nullptr)
        show_plan(restore, &job->note);
    if (job->step != STEP_CHECK)
        answer_later(restore, job->ticket);
    if (job->step == STEP_COMMIT && restore->upload != nullptr)
        restore->options.restart(restore->options.context);
    free_job(job);
}

// Takes over the piece of the job.
static void submit(struct web_restore *restore, const struct restore_job *wanted,
                   struct http_reply *reply)
{
    struct restore_job *job = memory_copy(wanted, sizeof(*wanted));
    const struct net_task task = {
        .run = run_job, .done = on_done, .free_data = free_job, .context = restore, .data = job};
    job->upload = restore->upload;
    restore->upload = nullptr;
    restore->step = job->step;
    restore->has_job = net_lane_submit(restore->lane, &task);
    if (!restore->has_job) {
        free_job(job);
        api_problem_set(&restore->problem, 503, nullptr, "The node is busy. Try again later.");
    }
    reply->is_held = restore->has_job && wanted->step != STEP_CHECK;
    if (!reply->is_held)
        write_reply(restore, reply);
}

// nullptr with the reason if the proxy of the call is not valid.
static struct backup_upload *make_upload(const struct web_restore_options *options,
                                         const struct api_call *call, struct error *wrong)
{
    struct error ignored;
    struct backup_machine *machine = memory_new(1, sizeof(*machine));
    machine->config = *options->config;
    machine->argc = options->argc;
    machine->argv = options->argv;
    const char *take = call->values[TAKE].text;
    machine->plan =
        (struct backup_plan){.take = strcmp(take, "all") == 0    ? TAKE_ALL
                                     : strcmp(take, "keep") == 0 ? TAKE_KEEP
                                                                 : TAKE_NEWER,
                             .is_by_token = call->identity.token[0] != '\0',
                             .wants_new_identity = strcmp(call->values[IDENTITY].text, "new") == 0};
    machine->has_new_proxy = call->values[PROXY].is_given;
    machine->has_node = options->setup_address == nullptr;
    if (!machine->has_node && strcmp(options->setup_address, machine->config.http_listen) != 0)
        (void)config_setup_set(&machine->config, "http-listen", options->setup_address, &ignored);
    const struct api_value *proxy = &call->values[PROXY];
    struct backup_upload *upload = nullptr;
    if (!proxy->is_given || config_setup_set(&machine->config, "proxy", proxy->text, wrong))
        upload = backup_upload_new(machine);
    memory_free_secret(machine, sizeof(*machine));
    return upload;
}

static bool is_committed(const struct web_restore *restore)
{
    return restore->step == STEP_COMMIT && restore->problem.status == 0;
}

static bool has_confirm(const struct api_call *call)
{
    return strcmp(call->values[CONFIRM].text, "1") == 0;
}

static void begin(struct web_restore *restore, const struct api_call *call,
                  struct http_reply *reply)
{
    uint8_t key[(HTTP_UPLOAD_KEY_SIZE - 1) / 2];
    struct error detail;
    uint64_t bytes = call->values[BYTES].number;
    if (bytes > BACKUP_UPLOAD_GB_MAX * GIGABYTE) {
        error_set(&detail,
                  "Nothing was changed: the file is too large. It has %" PRIu64
                  " GB, and the limit is %d GB. Check that it is a backup of shoal.",
                  (bytes + GIGABYTE - 1) / GIGABYTE, BACKUP_UPLOAD_GB_MAX);
        http_reply_fail(reply, 413, "bytes", detail.text);
        return;
    }
    if (call->identity.token[0] != '\0' && strcmp(call->values[TAKE].text, "all") == 0) {
        http_reply_fail(reply, 403, "take",
                        "Tokens cannot change accounts. Sign in with a name and a password.");
        return;
    }
    if (restore->has_job || is_committed(restore)) {
        http_reply_fail(reply, 409, nullptr, "Another restore is in progress. Try again later.");
        return;
    }
    struct backup_upload *upload = make_upload(&restore->options, call, &detail);
    if (upload == nullptr) {
        error_prefix(&detail, "Nothing was changed: the address of the proxy ");
        http_reply_fail(reply, 400, "proxy", detail.text);
        return;
    }
    drop_upload(restore);
    randombytes_buf(key, sizeof(key));
    sodium_bin2hex(restore->answer.upload, sizeof(restore->answer.upload), key, sizeof(key));
    restore->bytes = bytes;
    restore->awaits_owner = has_confirm(call);
    restore->upload = upload;
    submit(
        restore,
        &(struct restore_job){.step = STEP_BEGIN, .ticket = call->request->ticket, .bytes = bytes},
        reply);
}

static void add(struct web_restore *restore, const struct api_call *call, struct http_reply *reply)
{
    const struct http_request *request = call->request;
    uint64_t received = restore->answer.received;
    // A client repeats a piece whose answer it has missed.
    if (request->body_size == 0 || call->values[OFFSET].number != received)
        write_reply(restore, reply);
    else if (request->body_size > restore->bytes - received)
        http_reply_fail(reply, 413, nullptr,
                        "The body ends behind the announced size of the file.");
    else
        submit(restore,
               &(struct restore_job){.step = STEP_ADD,
                                     .ticket = request->ticket,
                                     .bytes = request->body_size,
                                     .piece = memory_copy(request->body, request->body_size)},
               reply);
}

// The commit waits for a further request of the client, so no restore happens without the owner
// seeing it.
static void commit(struct web_restore *restore, const struct api_call *call,
                   struct http_reply *reply)
{
    const char *refusal = backup_plan_is_undecided(backup_upload_plan(restore->upload))
                              ? "Nothing was changed: " BACKUP_UNDECIDED_TEXT
                                ". Upload it again with take=keep or take=all."
                              : restore->options.refusal(restore->options.context);
    if (refusal != nullptr) {
        drop_upload(restore);
        http_reply_fail(reply, 409, nullptr, refusal);
        return;
    }
    log_event(restore->options.log, LOG_WARN, "operate", "restoring an uploaded backup",
              LOG_TEXT("who", call->identity.name), LOG_TEXT("from", call->request->address),
              LOG_TEXT("note", restore->answer.note.text));
    submit(restore,
           &(struct restore_job){
               .step = STEP_COMMIT, .ticket = call->request->ticket, .who = call->identity},
           reply);
}

void web_restore_answer(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_restore *restore = context;
    if (!call->values[UPLOAD].is_given) {
        begin(restore, call, reply);
        return;
    }
    if (strcmp(call->values[UPLOAD].text, restore->answer.upload) != 0) {
        http_reply_fail(reply, 409, "upload",
                        "This upload has ended: it paused for too long, another one has begun, or "
                        "the node has restarted. Start it again.");
        return;
    }
    wait_for_client(restore);
    if (restore->upload == nullptr || is_committed(restore))
        write_reply(restore, reply);
    else if (restore->answer.received < restore->bytes)
        add(restore, call, reply);
    else if (restore->step != STEP_CHECK)
        submit(restore, &(struct restore_job){.step = STEP_CHECK}, reply);
    else if (restore->awaits_owner && !has_confirm(call))
        write_reply(restore, reply);
    else
        commit(restore, call, reply);
}

static void on_idle(void *context, struct now)
{
    struct web_restore *restore = context;
    if (!restore->has_job) // otherwise on_done restarts the timer
        drop_upload(restore);
}

struct web_restore *web_restore_new(const struct web_restore_options *options)
{
    struct web_restore *restore = memory_new(1, sizeof(*restore));
    restore->options = *options;
    restore->lane =
        net_lane_new(&(struct net_lane_options){.loop = options->loop, .load_max = JOBS_MAX});
    restore->idle = net_timer_new(options->loop, on_idle, restore);
    return restore;
}

void web_restore_free(struct web_restore *restore)
{
    if (restore == nullptr)
        return;
    net_timer_free(restore->idle);
    (void)net_lane_free(restore->lane, CLOSE_MS); // a job uses only its own data
    backup_upload_free(restore->upload);
    free(restore);
}
