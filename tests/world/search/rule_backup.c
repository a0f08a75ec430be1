// A backup that reports success restores all that the node had acknowledged. The node is asked just
// before the backup, and at its first start after the restore, before a peer or a daemon can have
// supplied anything again.
#include <string.h>
#include "tests/world/search/judge.h"
#include "tests/world/search/story.h"

static void compare(struct judge *judge, const struct site *site)
{
    const struct site_backup *backup = &site->restored;
    for (const char *line = backup->before; *line != '\0'; line = strchr(line, '\n') + 1) {
        size_t size = strcspn(line, "\n");
        if (memmem(backup->after, strlen(backup->after), line, size + 1) == NULL)
            judge_fail(judge, "incomplete backup", "the backup of node %s at %s lacks the %.*s",
                       site->name, story_time(backup->at_ms).text, (int)size, line);
    }
}

static void look(struct judge *judge, void *context)
{
    const char **compared = context;
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (site->restored.after != NULL && site->restored.after != compared[site->number])
            compare(judge, site);
        compared[site->number] = site->restored.after;
    }
}

const struct judge_rule rule_backup = {PLAN_SITES_MAX * sizeof(const char *), look};
