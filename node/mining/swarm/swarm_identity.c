// The node's identity: loaded from the data directory, or created. The proof of work is searched on
// a worker thread in small steps, so that the node can stop at any time.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/blocking.h"
#include "node/io/net/worker.h"
#include "node/mining/swarm/identity_file.h"
#include "node/mining/swarm/swarm_state.h"

#define TRIES_PER_SLICE (1u << 18) // some 60 ms
#define SAVE_MS         10000
#define LAST_WAIT_MS    1000

struct identity_maker {
    struct swarm *swarm; // NULL if the swarm was freed
    struct net_worker *worker;
    struct identity identity;
    unsigned puzzle_bits;
    bool is_found;
};

static void maker_free(struct identity_maker *maker)
{
    identity_clear(&maker->identity);
    net_worker_free(maker->worker);
    free(maker);
}

static void maker_run(void *request)
{
    struct identity_maker *maker = request;
    maker->is_found = identity_search(&maker->identity, maker->puzzle_bits, TRIES_PER_SLICE);
}

// The file of a new identity, written while miners may already be served.

struct identity_save {
    char data[CONFIG_TEXT_SIZE];
    struct identity identity;
    bool is_done;
    char error[IDENTITY_FILE_ERROR_SIZE];
};

static void saving_run(void *data, struct net_blocking_call *call)
{
    struct identity_save *saving = data;
    (void)call;
    saving->is_done = identity_file_write(saving->data, &saving->identity, saving->error);
}

static void saving_free(void *data)
{
    struct identity_save *saving = data;
    identity_clear(&saving->identity);
    free(saving);
}

static void log_not_saved(const struct swarm *swarm, const char *reason)
{
    log_event(swarm->core->log, LOG_ERROR, "network",
              "node identity not saved: the next start creates another one",
              LOG_TEXT("reason", reason));
}

static void on_saved(void *context, void *data)
{
    const struct swarm *swarm = context;
    struct identity_save *saving = data;
    if (saving == NULL)
        log_not_saved(swarm, "the disk with the data directory does not respond");
    else if (!saving->is_done)
        log_not_saved(swarm, saving->error);
    else
        log_plain(swarm->core->log, LOG_INFO, "network", "node identity created");
    if (saving != NULL)
        saving_free(saving);
}

static void save_identity(struct swarm *swarm)
{
    struct identity_save *saving = memory_new(1, sizeof(*saving));
    swarm->identity_file = net_blocking_new(swarm->core->loop);
    const struct net_blocking_job job = {.run = saving_run,
                                         .done = on_saved,
                                         .free_data = saving_free,
                                         .context = swarm,
                                         .data = saving,
                                         .wait_ms = SAVE_MS};
    memcpy(saving->data, swarm->core->config->data, sizeof(saving->data));
    saving->identity = swarm->identity;
    if (swarm->identity_file != NULL && net_blocking_start(swarm->identity_file, &job))
        return;
    log_not_saved(swarm, "the system provides no thread");
    saving_free(saving);
}

static void maker_done(void *request, bool was_run)
{
    struct identity_maker *maker = request;
    struct swarm *swarm = maker->swarm;
    if (swarm != NULL && was_run && !maker->is_found &&
        net_worker_submit(maker->worker, maker_run, maker_done, maker))
        return;
    if (swarm != NULL) {
        swarm->maker = NULL;
        if (maker->is_found) {
            swarm->identity = maker->identity;
            swarm->has_identity = true;
            save_identity(swarm);
            swarm_begin_if_ready(swarm);
        }
    }
    maker_free(maker);
}

static bool make_identity(struct swarm *swarm)
{
    struct identity_maker *maker = memory_new(1, sizeof(*maker));
    maker->swarm = swarm;
    maker->puzzle_bits = swarm->membership.puzzle_bits;
    maker->worker = net_worker_new(swarm->core->loop, 1);
    identity_begin(&maker->identity, swarm->core->env);
    // The keys are final; only the nonce is still searched.
    swarm->identity = maker->identity;
    if (!net_worker_submit(maker->worker, maker_run, maker_done, maker)) {
        maker_free(maker);
        return false;
    }
    swarm->maker = maker;
    log_event(swarm->core->log, LOG_INFO, "network",
              "creating the node identity, only at the first start",
              LOG_U64("puzzle_bits", maker->puzzle_bits));
    return true;
}

// Shares carry a tag derived from the identity and a stored salt. It identifies the node only to
// those who know the salt.
static void set_node_tag(struct swarm *swarm)
{
    static const char key[] = "work_salt";
    const struct node_core *core = swarm->core;
    struct buffer value;
    buffer_init_fixed(&value, swarm->work_salt, sizeof(swarm->work_salt));
    if (!store_get(core->store, STORE_META, key, sizeof(key) - 1, &value) ||
        value.size != sizeof(swarm->work_salt)) {
        env_random_bytes(core->env, swarm->work_salt, sizeof(swarm->work_salt));
        store_put(core->store, STORE_META, key, sizeof(key) - 1, swarm->work_salt,
                  sizeof(swarm->work_salt));
    }
    record_node_tag(&swarm->identity.sign_key, swarm->work_salt, swarm->node_tag);
}

bool swarm_identity_open(struct swarm *swarm, char error[NODE_ERROR_SIZE])
{
    switch (identity_file_read(swarm->core->config->data, swarm->membership.puzzle_bits,
                               &swarm->identity, error)) {
    case IDENTITY_FILE_READ:
        swarm->has_identity = true;
        break;
    case IDENTITY_FILE_MISSING:
        snprintf(error, NODE_ERROR_SIZE, "the system provides no thread");
        if (!make_identity(swarm))
            return false;
        break;
    case IDENTITY_FILE_FAILED:
        return false;
    }
    set_node_tag(swarm);
    return true;
}

void swarm_identity_close(struct swarm *swarm)
{
    if (swarm->maker != NULL) { // `done` frees it
        swarm->maker->swarm = NULL;
        swarm->maker = NULL;
    }
    (void)net_blocking_free(swarm->identity_file, LAST_WAIT_MS);
    identity_clear(&swarm->identity);
}
