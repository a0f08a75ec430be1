// A device that is switched off is reported once, and so is its return. The message calls it
// stopped only if the node has not sent it away. It is an alarm unless that node also has a name.
#include <string.h>
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

#define REPORT_MS (DELAY_WORKER_RETURN + DELAY_NOTIFY + DELAY_LOOK)
#define BACK_MS   (DELAY_WORKER_BACK + DELAY_NOTIFY + DELAY_LOOK)

struct absence_memory {
    size_t attempts, messages_count; // that the judge has read
    int64_t number;                  // of the last message about the device
    int64_t reported_ms;             // 0: by the messages, it mines
    struct spell is_missed, is_back;
};

static void check_report(struct judge *judge, const struct device *device, struct json_value body)
{
    bool is_one_of_several = judge->stage->plan->sites[device->site->number].is_one_of_several;
    bool is_called_stopped = strstr(text_at(body, "title"), "stopped mining") != nullptr;
    bool is_alarm = strcmp(text_at(body, "event"), "worker_away") == 0;
    bool is_true = !stage_is_off(judge->stage, device) ||
                   device->departure != (is_called_stopped ? DEPARTURE_SENT : DEPARTURE_OWN);
    if (!is_true || is_alarm != (is_called_stopped || !is_one_of_several))
        judge_fail(judge, "wrong absence", "node %s reports %s: \"%s\"", device->site->name,
                   text_at(body, "event"), text_at(body, "title"));
}

static void read_message(struct judge *judge, const struct device *device,
                         struct absence_memory *memory, struct json_value body)
{
    const char *event = text_at(body, "event");
    if (integer_at(body, "number") == memory->number)
        return;
    memory->number = integer_at(body, "number");
    if (strcmp(event, "worker_back") == 0)
        memory->reported_ms = 0;
    if (strcmp(event, "worker_away") != 0 && strcmp(event, "worker_sent_away") != 0)
        return;
    if (stage_is_off(judge->stage, device) && memory->reported_ms > device->disturbed_ms)
        judge_fail(judge, "repeated absence", "device %s is reported again", device->name);
    check_report(judge, device, body);
    memory->reported_ms = stage_now(judge->stage);
}

static void read_inbox(struct judge *judge, const struct device *device,
                       struct absence_memory *memory)
{
    const struct inbox *inbox = device->site->inbox;
    if (inbox_attempts(inbox) == memory->attempts)
        return;
    struct json_value messages = inbox_messages(inbox, "\"" STAGE_FAILING_WORKER "\"");
    size_t i = 0;
    for (struct json_value at = json_first(messages); json_exists(at); at = json_next(at)) {
        if (i++ >= memory->messages_count)
            read_message(judge, device, memory, json_get(at, "body"));
    }
    memory->attempts = inbox_attempts(inbox);
    memory->messages_count = i;
}

static void check_device(struct judge *judge, const struct device *device,
                         struct absence_memory *memory)
{
    const struct site *site = device->site;
    int64_t now = stage_now(judge->stage);
    bool is_served = judge->sources.sites[site->number].has_work.is_on && !site->is_drained &&
                     now - site->started_ms > DELAY_LOOK && now - site->changed_ms > DELAY_LOOK;
    bool is_known = device->known_ms != 0 && device->known_ms < device->disturbed_ms - DELAY_SAVE;
    read_inbox(judge, device, memory);
    bool is_reported = memory->reported_ms != 0;
    spell_set(&memory->is_missed,
              is_served && is_known && !is_reported && stage_is_off(judge->stage, device), now);
    spell_set(&memory->is_back,
              is_served && is_reported && rig_has_job(device->rig) &&
                  device->shared_ms > memory->reported_ms,
              now);
    if (spell_has_lasted(&memory->is_missed, REPORT_MS))
        judge_fail(judge, "untold absence", "device %s is off without a message", device->name);
    if (spell_has_lasted(&memory->is_back, BACK_MS))
        judge_fail(judge, "untold return", "device %s is back without a message", device->name);
}

// A node that has lost or replaced its records may not know the device.
static void look(struct judge *judge, void *memory)
{
    for (size_t i = 0; i < judge->stage->devices_count; i++) {
        const struct device *device = &judge->stage->devices[i];
        if (device->fails && device->site->forgot_ms == 0 && device->site->moved_ms == 0)
            check_device(judge, device, memory);
    }
}

const struct judge_rule rule_absence = {sizeof(struct absence_memory), .look = look};
