#include "node/api/accounts/access_task.h"
#include <stdlib.h>
#include "node/api/accounts/access_state.h"
#include "node/base/memory.h"
#include "node/base/secret.h"

#define TASK_ANSWER_SIZE_MAX (8u << 20)
#define PENDING_MS           5000
#define PENDING_POLL_MS      5

void *access_task_new(size_t size, const struct api_identity *who, struct now now)
{
    struct access_task *task = memory_new(1, size);
    task->size = size;
    task->who = *who;
    task->change.who = &task->who;
    task->change.now = now;
    task->document = buffer_init(TASK_ANSWER_SIZE_MAX);
    return task;
}

void access_task_free(struct access_task *task)
{
    if (task->files != nullptr)
        task->free_files(task->files);
    access_change_clear(&task->change);
    secret_clear(&task->document);
    memory_free_secret(task, task->size);
}

// The message names two causes, because an overloaded machine and a hanging disk look the same
// here.
static void refuse_blocked(struct access_task *task)
{
    api_problem_set(&task->change.problem, 503, nullptr,
                    "Nothing was changed: the node could not read or write a file within %d "
                    "seconds. The machine is overloaded, or the disk or network mount of the data "
                    "directory or of a configured file does not respond.",
                    ACCESS_TASK_MS / 1000);
}

static void start_next(struct access_tasks *tasks)
{
    if (tasks->turn != nullptr && tasks->running == nullptr && tasks->ring.count > 0)
        net_timer_start(tasks->turn, net_loop_now(tasks->loop).mono);
}

static void end(struct access_task *task)
{
    struct access_tasks *tasks = &task->access->tasks;
    tasks->running = nullptr;
    start_next(tasks);
    if (task->change.problem.status != 0)
        buffer_reset(&task->document);
    else if (task->finish != nullptr)
        task->finish(task);
    task->caller.answer(task);
    access_task_free(task);
}

static void end_unless_pending(struct access_task *task, struct now now)
{
    struct net_timer *turn = task->access->tasks.turn;
    if (turn != nullptr && task->is_pending != nullptr && task->is_pending(task) &&
        !mono_is_due(task->until, now))
        net_timer_start(turn, mono_after(now.mono, PENDING_POLL_MS));
    else
        end(task);
}

// Runs the job on another thread if there is a loop. The task is refused if that is impossible.
static bool run_aside(struct access_task *task, struct net_lane *lane, struct net_task *job)
{
    job->context = task->access;
    if (task->access->tasks.loop == nullptr) {
        job->run(job->data, nullptr);
        job->done(job->context, job->data);
        return true;
    }
    int64_t left_ms = task->until.ms - net_loop_now(task->access->tasks.loop).mono.ms;
    job->limit_ms = left_ms > 0 ? left_ms : 1;
    return net_lane_submit(lane, job);
}

// Owned by the thread during the save.
struct access_save {
    const struct access *access;
    struct api_identity who;
    struct access_change change;
};

static void free_saving(void *data)
{
    struct access_save *saving = data;
    access_change_clear(&saving->change);
    free(saving);
}

static void run_saving(void *data, struct net_call *call)
{
    struct access_save *saving = data;
    (void)access_change_save(saving->access, &saving->change, call);
}

// Lets a change with may_stay_unsaved succeed although saving has failed. Its audit line is queued
// once more; if that fails too, it leaves a gap in the numbers of the audit log.
static void accept_unsaved(struct access *access, struct access_change *change)
{
    const struct audit_entry entry = {change->who, change->action, change->what, "done"};
    audit_note(access->audit, &entry, change->now);
    log_event(access->env->log, LOG_WARN, "operate", "action allowed, but not saved on disk",
              LOG_TEXT("action", change->action), LOG_TEXT("who", change->who->name),
              LOG_TEXT("from", change->who->address));
    change->problem = (struct api_problem){.status = 0};
}

static void on_saved(void *context, void *data)
{
    struct access *access = context;
    struct access_task *task = access->tasks.running;
    struct access_save *saving = data;
    if (saving == nullptr) {
        refuse_blocked(task);
    } else {
        task->change = saving->change; // with the book
        task->change.who = &task->who;
        free(saving);
        if (task->change.problem.status != 0 && task->change.may_stay_unsaved)
            accept_unsaved(access, &task->change);
    }
    if (task->change.problem.status == 0)
        access_change_apply(access, &task->change);
    if (task->saved != nullptr)
        task->saved(task);
    struct now now =
        access->tasks.loop != nullptr ? net_loop_now(access->tasks.loop) : task->change.now;
    task->is_saved = true;
    task->until = mono_after(now.mono, PENDING_MS);
    end_unless_pending(task, now);
}

static void save(struct access_task *task)
{
    struct access_save *saving = memory_new(1, sizeof(*saving));
    *saving = (struct access_save){task->access, task->who, task->change};
    saving->change.who = &saving->who;
    task->change.book = nullptr;
    struct net_task job = {
        .run = run_saving, .done = on_saved, .free_data = free_saving, .data = saving};
    if (run_aside(task, task->access->tasks.writes, &job))
        return;
    free_saving(saving);
    on_saved(task->access, nullptr);
}

static void check(struct access_task *task)
{
    const struct access_tasks *tasks = &task->access->tasks;
    if (tasks->loop != nullptr)
        task->change.now = net_loop_now(tasks->loop);
    bool is_right = task->check == nullptr || task->check(task);
    if (is_right && task->change.action != nullptr)
        save(task);
    else
        end(task);
}

static void on_read(void *context, void *files)
{
    struct access *access = context;
    struct access_task *task = access->tasks.running;
    task->files = files;
    if (files == nullptr) {
        refuse_blocked(task);
        end(task);
        return;
    }
    check(task);
}

static void read_files(struct access_task *task)
{
    void *files = task->files;
    struct net_task job = {
        .run = task->read, .done = on_read, .free_data = task->free_files, .data = files};
    task->files = nullptr;
    if (run_aside(task, task->access->tasks.reads, &job))
        return;
    task->free_files(files);
    on_read(task->access, nullptr);
}

static bool may_begin(struct access_task *task)
{
    const struct access_tasks *tasks = &task->access->tasks;
    struct api_problem *problem = &task->change.problem;
    if (problem->status != 0)
        return false;
    // The task before it may have revoked the token or ended the session.
    if (!access_is_current(task->access, &task->who, task->change.now))
        return api_problem_set(problem, 401, nullptr, "The token or session has ended.");
    if (tasks->loop != nullptr && task->until.ms <= net_loop_now(tasks->loop).mono.ms)
        refuse_blocked(task);
    return problem->status == 0;
}

static void begin(struct access_task *task)
{
    task->access->tasks.running = task;
    if (!may_begin(task))
        end(task);
    else if (task->read != nullptr)
        read_files(task);
    else
        check(task);
}

static struct access_task *take_first(struct access_tasks *tasks)
{
    return tasks->waiting[ring_pop(&tasks->ring, ACCESS_TASKS_MAX)];
}

static void on_turn(void *context, struct now now)
{
    struct access *access = context;
    struct access_tasks *tasks = &access->tasks;
    if (tasks->running != nullptr && tasks->running->is_saved)
        end_unless_pending(tasks->running, now);
    if (tasks->running != nullptr || tasks->ring.count == 0)
        return;
    struct access_task *task = tasks->waiting[tasks->ring.first];
    task->change.now = now;
    if (task->prepare != nullptr && !task->prepare(task)) {
        task->until = mono_after(now.mono, ACCESS_TASK_MS);
        net_timer_start(tasks->turn, mono_after(now.mono, 1));
        return;
    }
    begin(take_first(tasks));
}

static void refuse_first(struct access_tasks *tasks, const char *reason)
{
    struct access_task *task = take_first(tasks);
    api_problem_set(&task->change.problem, 503, nullptr,
                    "Nothing was changed: %s. Try again later.", reason);
    task->caller.answer(task);
    access_task_free(task);
}

void access_task_run(struct access *access, struct access_task *task)
{
    struct access_tasks *tasks = &access->tasks;
    task->access = access;
    if (tasks->loop == nullptr) {
        while (task->prepare != nullptr && !task->prepare(task))
            continue;
        begin(task);
        return;
    }
    if (tasks->ring.count == ACCESS_TASKS_MAX)
        refuse_first(tasks, "too many actions are waiting");
    task->until = mono_after(net_loop_now(tasks->loop).mono, ACCESS_TASK_MS);
    tasks->waiting[ring_push(&tasks->ring, ACCESS_TASKS_MAX)] = task;
    start_next(tasks);
}

void access_serve(struct access *access, struct net_loop *loop)
{
    struct access_tasks *tasks = &access->tasks;
    tasks->loop = loop;
    tasks->reads = net_lane_new(&(struct net_lane_options){.loop = loop, .load_max = 1});
    tasks->writes = net_lane_new(&(struct net_lane_options){.loop = loop, .load_max = 1});
    tasks->turn = net_timer_new(loop, on_turn, access);
}

bool access_is_busy(const struct access *access)
{
    return access->tasks.running != nullptr;
}

// False if a task is still blocked after wait_ms.
static bool close_lane(struct net_lane *lane, int64_t wait_ms)
{
    if (lane == nullptr)
        return true;
    (void)net_lane_wait(lane, wait_ms);
    net_lane_settle(lane);
    return net_lane_free(lane, 0);
}

bool access_tasks_close(struct access *access, int64_t wait_ms)
{
    struct access_tasks *tasks = &access->tasks;
    net_timer_free(tasks->turn);
    tasks->turn = nullptr;                       // no other task begins
    bool has_read = close_lane(tasks->reads, 0); // may start to save
    bool has_saved = close_lane(tasks->writes, wait_ms);
    if (tasks->running != nullptr && tasks->running->is_saved)
        end(tasks->running);
    while (tasks->ring.count > 0)
        refuse_first(tasks, "the node is stopping");
    return has_read && has_saved;
}
