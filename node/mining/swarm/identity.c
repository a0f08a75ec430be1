// The node's identity: loaded from the data directory, or created. The proof of work is searched on
// another thread in small steps, so that the node can stop at any time.
#include <stdio.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/config/setup.h"
#include "node/io/net/lane.h"
#include "node/mining/swarm/identity_file.h"
#include "node/mining/swarm/state.h"

#define TRIES_PER_SLICE (1u << 18) // some 60 ms
#define LAST_WAIT_MS    1000

struct identity_maker {
    struct identity identity;
    unsigned puzzle_bits;
    bool is_found;
};

static void maker_free(void *data)
{
    struct identity_maker *maker = data;
    identity_clear(&maker->identity);
    free(maker);
}

static void maker_run(void *data, struct net_call *)
{
    struct identity_maker *maker = data;
    maker->is_found = identity_search(&maker->identity, maker->puzzle_bits, TRIES_PER_SLICE);
}

static void file_path(const struct swarm *swarm, char path[CONFIG_PATH_SIZE])
{
    snprintf(path, CONFIG_PATH_SIZE, "%s/%s", swarm->core->config->data,
             swarm->is_proxied ? IDENTITY_PROXY_FILE_NAME : IDENTITY_FILE_NAME);
}

// The file of a new identity, written while miners may already be served.

struct identity_save {
    char path[CONFIG_PATH_SIZE];
    struct identity identity;
    bool is_done;
    struct error error;
};

static void saving_run(void *data, struct net_call *)
{
    struct identity_save *saving = data;
    saving->is_done = identity_file_write(saving->path, &saving->identity, &saving->error);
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
    if (saving == nullptr)
        log_not_saved(swarm, "the node stopped before the file was written");
    else if (!saving->is_done)
        log_not_saved(swarm, saving->error.text);
    else
        log_plain(swarm->core->log, LOG_INFO, "network", "node identity created");
    if (saving != nullptr)
        saving_free(saving);
}

// The task has no time limit: with its low priority, it can wait long on a busy machine.
static void save_identity(struct swarm *swarm)
{
    struct identity_save *saving = memory_new(1, sizeof(*saving));
    const struct net_task task = {.run = saving_run,
                                  .done = on_saved,
                                  .free_data = saving_free,
                                  .context = swarm,
                                  .data = saving};
    saving->identity = swarm->identity;
    file_path(swarm, saving->path);
    if (net_lane_submit(swarm->identity_lane, &task))
        return;
    log_not_saved(swarm, "the system provides no thread");
    saving_free(saving);
}

static void maker_done(void *context, void *data);

// Searches one more slice. Frees the maker if that is impossible.
static bool search_on(struct swarm *swarm, struct identity_maker *maker)
{
    const struct net_task task = {.run = maker_run,
                                  .done = maker_done,
                                  .free_data = maker_free,
                                  .context = swarm,
                                  .data = maker};
    if (net_lane_submit(swarm->identity_lane, &task))
        return true;
    maker_free(maker);
    return false;
}

static void maker_done(void *context, void *data)
{
    struct swarm *swarm = context;
    struct identity_maker *maker = data;
    if (!maker->is_found) {
        (void)search_on(swarm, maker); // the lane is empty and has its thread
        return;
    }
    swarm->identity = maker->identity;
    swarm->has_identity = true;
    maker_free(maker);
    save_identity(swarm);
    swarm_begin_if_ready(swarm);
}

// The keys of swarm->identity are final; only the nonce is still searched.
static bool make_identity(struct swarm *swarm)
{
    struct identity_maker *maker = memory_new(1, sizeof(*maker));
    maker->puzzle_bits = swarm->membership.puzzle_bits;
    swarm->identity_lane = net_lane_new(&(struct net_lane_options){
        .loop = swarm->core->loop, .load_max = 1, .is_low_priority = true});
    maker->identity = swarm->identity;
    if (!search_on(swarm, maker))
        return false;
    log_event(swarm->core->log, LOG_INFO, "network",
              "creating the node identity, only at the first start",
              LOG_U64("puzzle_bits", swarm->membership.puzzle_bits));
    return true;
}

// With peer-proof, shares carry a tag derived from the identity and a stored salt, which the node's
// DHT record publishes. Without peer-proof the tag is zeros: any lasting value would show which
// payout addresses mine at the same node.
static bool set_node_tag(struct swarm *swarm, struct error *error)
{
    const struct node_core *core = swarm->core;
    if (!core->config->peer_proof)
        return true;
    swarm->proves_work = true;
    struct buffer value = buffer_init_fixed(swarm->work_salt, sizeof(swarm->work_salt));
    enum found found = record_get(core->store, RECORD_WORK_SALT, RECORD_NO_KEY, &value);
    if (found == FOUND_LATER)
        return error_set(error, "the salt of peer-proof" RECORD_UNREADABLE);
    if (found == FOUND_NO || value.size != sizeof(swarm->work_salt)) {
        env_random_bytes(core->env, swarm->work_salt, sizeof(swarm->work_salt));
        record_put(core->store, RECORD_WORK_SALT, RECORD_NO_KEY,
                   (struct bytes_view){swarm->work_salt, sizeof(swarm->work_salt)});
    }
    record_node_tag(&swarm->identity.sign_key, swarm->work_salt, swarm->node_tag);
    return true;
}

bool swarm_identity_open(struct swarm *swarm, struct error *error)
{
    char path[CONFIG_PATH_SIZE];
    file_path(swarm, path);
    struct log *log = swarm->core->log;
    unsigned bits = swarm->membership.puzzle_bits;
    enum identity_file state = identity_file_read(path, log, bits, &swarm->identity, error);
    if (state == IDENTITY_FILE_FAILED)
        return false;
    if (state == IDENTITY_FILE_MISSING)
        identity_begin(&swarm->identity, swarm->core->env);
    swarm->has_identity = state == IDENTITY_FILE_READ;
    if (!swarm->has_identity && !make_identity(swarm))
        return error_set(error, "the system provides no thread");
    return set_node_tag(swarm, error);
}

void swarm_identity_close(struct swarm *swarm)
{
    if (swarm->identity_lane != nullptr && swarm->has_identity) { // it may not be saved yet
        (void)net_lane_wait(swarm->identity_lane, LAST_WAIT_MS);
        net_lane_settle(swarm->identity_lane);
    }
    (void)net_lane_free(swarm->identity_lane, swarm->has_identity ? 0 : NET_LANE_FOREVER);
    identity_clear(&swarm->identity);
}
