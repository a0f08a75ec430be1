#include "tests/world/actors/v1_habits.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "testnet/miner/v1.h"
#include "tests/world/world.h"

#define OLD_SHARE_ID 1000000000 // The client ignores answers to shares that it has not sent.

unsigned long v1_answered_id(const char *line)
{
    static const char head[] = "{\"id\":";
    return strncmp(line, head, strlen(head)) == 0 ? strtoul(line + strlen(head), nullptr, 10) : 0;
}

static bool logs_in_at_once(const struct v1_habits *habits)
{
    enum device_failover failover = habits->model->switching.failover;
    return failover != FAILOVER_NONE && failover != FAILOVER_CGMINER;
}

void v1_habits_begin(struct v1_habits *habits, struct mono_time now)
{
    if (!logs_in_at_once(habits))
        return;
    bool subscribes_first = habits->model->switching.failover == FAILOVER_NERDQAXE;
    buffer_reset(miner_client_output(habits->client));
    if (subscribes_first)
        v1_enter(habits->client, V1_SUBSCRIBING, now.ms * 1000);
    if (habits->settings->version_mask != 0)
        v1_enter(habits->client, V1_CONFIGURING, now.ms * 1000);
    if (!subscribes_first)
        v1_enter(habits->client, V1_SUBSCRIBING, now.ms * 1000);
    v1_enter(habits->client, V1_AUTHORIZING, now.ms * 1000);
}

static bool pass_on(struct v1_habits *habits, const char *line, struct mono_time now)
{
    return miner_client_receive(habits->client, line, strlen(line), now.ms * 1000);
}

// The client expects each answer in its own step, and would send the next request again.
static bool pass_on_step(struct v1_habits *habits, const char *line, enum v1_step step,
                         struct mono_time now)
{
    struct buffer *output = miner_client_output(habits->client);
    v1_enter(habits->client, step, now.ms * 1000);
    buffer_reset(output);
    bool is_fine = pass_on(habits, line, now);
    if (step != V1_AUTHORIZING)
        buffer_reset(output);
    return is_fine;
}

static void send_old_shares(struct v1_habits *habits)
{
    for (unsigned i = 0; habits->has_old_shares && i < habits->model->switching.old_shares; i++)
        write_format(miner_client_output(habits->client),
                     "{\"id\":%u,\"method\":\"mining.submit\",\"params\":[\"%s\",\"fffffffe\","
                     "\"00000000\",\"6b36ec80\",\"%08x\"]}\n",
                     OLD_SHARE_ID + i, habits->settings->users.items[0], i);
    habits->has_old_shares = false;
}

static bool receive_answer(struct v1_habits *habits, const char *line, struct mono_time now)
{
    static const enum v1_step steps[] = {[V1_REQUEST_CONFIGURE] = V1_CONFIGURING,
                                         [V1_REQUEST_SUBSCRIBE] = V1_SUBSCRIBING,
                                         [V1_REQUEST_AUTHORIZE] = V1_AUTHORIZING};
    unsigned long id = v1_answered_id(line);
    if (id == V1_REQUEST_SUBSCRIBE && habits->model->switching.subscribes_early &&
        habits->settings->wants_extranonce)
        write_format(miner_client_output(habits->client),
                     "{\"id\":%d,\"method\":\"mining.extranonce.subscribe\",\"params\":[]}\n",
                     V1_REQUEST_EXTRANONCE);
    bool is_fine = logs_in_at_once(habits) && id <= V1_REQUEST_AUTHORIZE
                       ? pass_on_step(habits, line, steps[id], now)
                       : pass_on(habits, line, now);
    if (is_fine && id == V1_REQUEST_AUTHORIZE)
        send_old_shares(habits);
    return is_fine;
}

static bool pass_on_late(struct v1_habits *habits, struct mono_time until, struct mono_time now)
{
    bool is_fine = true;
    while (is_fine && habits->late_count > 0 && habits->late[0].due.ms <= until.ms) {
        char *text = habits->late[0].text;
        memmove(habits->late, habits->late + 1, --habits->late_count * sizeof(*habits->late));
        is_fine = pass_on(habits, text, now);
        free(text);
    }
    return is_fine;
}

// A clean job empties the queue in front of the chip.
bool v1_habits_receive(struct v1_habits *habits, const char *line, struct mono_time now)
{
    if (v1_answered_id(line) != 0)
        return receive_answer(habits, line, now);
    bool is_job = strstr(line, "\"mining.notify\"") != nullptr;
    if (habits->model->habits.job_lag_s == 0 || strstr(line, "\"mining.") == nullptr)
        return pass_on(habits, line, now);
    habits->late = memory_grow(habits->late, habits->late_count, &habits->late_capacity,
                               sizeof(*habits->late));
    habits->late[habits->late_count++] = (struct late_line){
        .due = mono_after(now, habits->model->habits.job_lag_s * SECOND), .text = strdup(line)};
    return !is_job || strstr(line, "true]") == nullptr || pass_on_late(habits, MONO_NEVER, now);
}

bool v1_habits_tick(struct v1_habits *habits, struct mono_time now)
{
    return pass_on_late(habits, now, now);
}

struct mono_time v1_habits_deadline(const struct v1_habits *habits)
{
    return habits->late_count > 0 ? habits->late[0].due : MONO_NEVER;
}

void v1_habits_end(struct v1_habits *habits)
{
    habits->has_old_shares |= miner_client_has_work(habits->client);
    for (size_t i = 0; i < habits->late_count; i++)
        free(habits->late[i].text);
    free(habits->late);
    habits->late = nullptr;
    habits->late_count = habits->late_capacity = 0;
}
