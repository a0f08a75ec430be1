// The card of the devices that the node admits despite the coinbase limit of their kind. The button
// "Try it anyway" adds one by its user agent, which is untrusted input.
#include <stdio.h>
#include <string.h>
#include "node/api/settings/card.h"
#include "stratum/devices/miner_kind.h"

#define KEY "stratum-device-override"

static bool add_entry(struct settings_change *change, const char *member, struct text_span entry,
                      struct config_list *list)
{
    if (entry.size >= CONFIG_TEXT_SIZE)
        return settings_fail(change, member, "This text is too long for a user agent.");
    // No user agent has these, and a quote could end the value in the file.
    for (size_t i = 0; i < entry.size; i++) {
        if (entry.at[i] == '"' || entry.at[i] == '\\' || (unsigned char)entry.at[i] > '~')
            return settings_fail(change, member,
                                 "An entry has a quote, a backslash or a character outside ASCII. "
                                 "Enter the user agent as the Workers page shows it.");
    }
    if (list->count == CONFIG_LIST_MAX)
        return settings_refuse(change, 400, member,
                               "The list \"Devices to try\" in Settings has room for %d entries. "
                               "Replace several by their common beginning, such as Antminer.",
                               CONFIG_LIST_MAX);
    snprintf(list->items[list->count++], CONFIG_TEXT_SIZE, "%.*s", (int)entry.size, entry.at);
    return true;
}

static bool read_entries(struct settings_change *change, const char *text, struct config_list *list)
{
    static const char between[] = ",\r\n";
    list->count = 0;
    while (*(text += strspn(text, between)) != '\0') {
        size_t size = strcspn(text, between);
        struct text_span entry = plain_text_trim_item((struct text_span){text, size});
        if (entry.size > 0 && !add_entry(change, "agents", entry, list))
            return false;
        text += size;
    }
    return true;
}

// The entry ends before the version, so that it survives an update of the firmware, and before any
// character that has a meaning in the list or its file.
static bool add_model(struct settings_change *change, const char *agent, struct config_list *list)
{
    struct text_span model =
        plain_text_trim_item((struct text_span){agent, strcspn(agent, "/|,*\";#")});
    for (size_t i = 0; i < list->count; i++) {
        if (miner_kind_is_overridden(list->items[i], agent, false))
            return true;
    }
    if (model.size == 0 || model.at != agent)
        return settings_fail(change, "add",
                             "This user agent does not begin with a name. To admit all devices, "
                             "enter * under \"Devices to try\" in Settings.");
    return add_entry(change, "add", model, list);
}

static bool edit(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE];
    struct config_list list = change->setup.stratum_device_override;
    if (settings_member(change, "agents", text) && !read_entries(change, text, &list))
        return false;
    if (settings_member(change, "add", text) && !add_model(change, text, &list))
        return false;
    return settings_set_list(change, "agents", KEY, &list);
}

static bool test(struct settings_change *change)
{
    snprintf(change->result, sizeof(change->result), "%s",
             change->fresh.stratum_device_override.count == 0
                 ? "The coinbase limits apply to all devices."
                 : "The node admits these devices, and reports one that fails.");
    return true;
}

const struct settings_card settings_tried_devices = {"tried-devices", edit, test};
