#include "node/io/net/worker.h"
#include "node/io/net/internal.h"
#include <stdlib.h>
#include <sys/resource.h>
#include "node/base/memory.h"

#define NICENESS 4 // of the threads: after the event loop, before web pages (http_server.c)

struct worker_job {
    uv_work_t work;
    struct net_worker *worker;
    LIST_ENTRY(worker_job) link;
    net_work_run *run;
    net_work_done *done;
    void *request;
};

struct net_worker {
    struct net_loop *loop;
    LIST_HEAD(, worker_job) jobs;
    size_t jobs_count;
    size_t jobs_max;
    bool is_freed;     // by its owner; the last job frees the memory
    bool is_reporting; // a `done` is running, which may free the worker
};

struct net_worker *net_worker_new(struct net_loop *loop, size_t requests_max)
{
    struct net_worker *worker = memory_new(1, sizeof(*worker));
    worker->loop = loop;
    worker->jobs_max = requests_max;
    return worker;
}

static void run_job(uv_work_t *work)
{
    struct worker_job *job = work->data;
    setpriority(PRIO_PROCESS, 0, NICENESS); // on Linux this applies to the calling thread only
    job->run(job->request);
}

static void on_job_done(uv_work_t *work, int status)
{
    struct worker_job *job = work->data;
    struct net_worker *worker = job->worker;
    LIST_REMOVE(job, link);
    worker->jobs_count--;
    worker->is_reporting = true;
    job->done(job->request, status == 0);
    worker->is_reporting = false;
    free(job);
    if (worker->is_freed && worker->jobs_count == 0)
        free(worker);
}

bool net_worker_submit(struct net_worker *worker, net_work_run *run, net_work_done *done,
                       void *request)
{
    if (worker->jobs_count >= worker->jobs_max)
        return false;
    struct worker_job *job = memory_new(1, sizeof(*job));
    job->work.data = job;
    job->worker = worker;
    job->run = run;
    job->done = done;
    job->request = request;
    if (uv_queue_work(&worker->loop->uv, &job->work, run_job, on_job_done) != 0) {
        free(job);
        return false;
    }
    LIST_INSERT_HEAD(&worker->jobs, job, link);
    worker->jobs_count++;
    return true;
}

void net_worker_free(struct net_worker *worker)
{
    if (worker == NULL)
        return;
    if (worker->jobs_count == 0 && !worker->is_reporting) {
        free(worker);
        return;
    }
    worker->is_freed = true;
    struct worker_job *job;
    LIST_FOREACH(job, &worker->jobs, link)
        uv_cancel((uv_req_t *)&job->work); // fails if it is already running; it then ends by itself
}
