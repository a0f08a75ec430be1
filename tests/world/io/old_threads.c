// worker.h, blocking.h and writer.h, until their last callers use lanes.
#if __has_include("node/io/net/blocking.h")
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/io/net/blocking.h"
#include "node/io/net/lane.h"
#include "node/io/net/worker.h"
#include "node/io/net/writer.h"

struct old_work {
    net_work_run *run;
    net_work_done *done;
    void *request;
    bool was_run;
};
static void work_run(void *data, struct net_call *call)
{
    (void)call;
    struct old_work *work = data;
    work->run(work->request);
    work->was_run = true;
}
static void work_end(void *data)
{
    struct old_work *work = data;
    work->done(work->request, work->was_run);
    free(work);
}
static void work_done(void *context, void *data)
{
    (void)context;
    work_end(data);
}
struct net_worker *net_worker_new(struct net_loop *loop, size_t requests_max)
{
    return (struct net_worker *)net_lane_new(
        &(struct net_lane_options){.loop = loop, .load_max = requests_max});
}
bool net_worker_submit(struct net_worker *worker, net_work_run *run, net_work_done *done,
                       void *request)
{
    struct old_work *work = memory_new(1, sizeof(*work));
    *work = (struct old_work){run, done, request, false};
    if (net_lane_submit((struct net_lane *)worker, &(struct net_task){.run = work_run,
                                                                      .done = work_done,
                                                                      .free_data = work_end,
                                                                      .data = work}))
        return true;
    free(work);
    return false;
}
void net_worker_free(struct net_worker *worker)
{
    net_lane_free((struct net_lane *)worker, 0);
}

static void job_run(void *data, struct net_call *call)
{
    (void)call;
    struct net_blocking_job *job = data;
    job->run(job->data, NULL);
}
static void job_free(void *data)
{
    struct net_blocking_job *job = data;
    job->free_data(job->data);
    free(job);
}
static void job_done(void *context, void *data)
{
    struct net_blocking_job job = *(struct net_blocking_job *)data;
    (void)context;
    free(data);
    job.done(job.context, job.data);
}
struct net_blocking *net_blocking_new(struct net_loop *loop)
{
    return (struct net_blocking *)net_worker_new(loop, 1);
}
bool net_blocking_start(struct net_blocking *blocking, const struct net_blocking_job *job)
{
    void *copy = memory_copy(job, sizeof(*job));
    if (net_lane_submit((struct net_lane *)blocking,
                        &(struct net_task){
                            .run = job_run, .done = job_done, .free_data = job_free, .data = copy}))
        return true;
    free(copy);
    return false;
}
bool net_blocking_commit(struct net_blocking_call *call)
{
    (void)call;
    return true;
}
bool net_blocking_wait(const struct net_blocking_job *job)
{
    job->run(job->data, NULL);
    return true;
}
bool net_blocking_free(struct net_blocking *blocking, int64_t wait_ms)
{
    if (blocking == NULL)
        return true;
    if (wait_ms > 0 && net_lane_wait((struct net_lane *)blocking, wait_ms))
        net_lane_settle((struct net_lane *)blocking);
    return net_lane_free((struct net_lane *)blocking, 0);
}

struct net_writer *net_writer_new(const struct net_writer_options *options)
{
    (void)options;
    return memory_new(1, 1);
}
bool net_writer_put(struct net_writer *writer, net_write *write, void *context, const void *data,
                    size_t size)
{
    (void)writer;
    return write(context, data, size);
}
uint64_t net_writer_dropped(const struct net_writer *writer)
{
    (void)writer;
    return 0;
}
bool net_writer_flush(struct net_writer *writer, int64_t wait_ms)
{
    (void)writer;
    (void)wait_ms;
    return true;
}
bool net_writer_free(struct net_writer *writer, int64_t wait_ms)
{
    (void)wait_ms;
    free(writer);
    return true;
}
#else
extern int old_threads_are_gone;
#endif
