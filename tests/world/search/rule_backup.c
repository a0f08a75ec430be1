// A backup that reports success restores all that the node had acknowledged. The node is asked just
// before the backup, and at its first start after the restore, before a peer or a daemon can have
// supplied anything again.
#include <string.h>
#include "tests/world/search/judge.h"
#include "tests/world/search/story.h"

// ledger.md, "Disputed blocks": the loaded headers may show that the coin has left its block.
static bool is_dead_payment(const struct stage *stage, const char *line, size_t size)
{
    struct hash256 id;
    if (strncmp(line, "payment", strlen("payment")) != 0)
        return false;
    assert_true(hash_from_display(&id, world_text(stage->world, "%.64s", line + size - 64)));
    const struct block_entry *block = chain_find(coin_daemon_chain(stage->networks[COIN_OWN]), &id);
    for (size_t i = 0; i < stage->sites_count && block == nullptr; i++) {
        if (chain_find(stage_chain_of(&stage->sites[i], COIN_OWN, 0), &id) != nullptr)
            return true;
    }
    return block != nullptr && !block->is_active;
}

// The trees that this line of the holdings needs. Payments are listed only for known addresses.
static unsigned trees_of(const char *line)
{
    if (strncmp(line, "share", strlen("share")) == 0)
        return STAGE_SHARE_TREES;
    bool is_block = strncmp(line, "block", strlen("block")) == 0;
    return 1u << STORE_META | 1u << (is_block ? STORE_BLOCKS : STORE_WORKERS);
}

static void compare(struct judge *judge, const struct site *site)
{
    const struct site_backup *backup = &site->restored;
    for (const char *line = backup->before; *line != '\0'; line = strchr(line, '\n') + 1) {
        size_t size = strcspn(line, "\n");
        if (memmem(backup->after, strlen(backup->after), line, size + 1) == nullptr &&
            (backup->damaged_trees & trees_of(line)) == 0 &&
            !is_dead_payment(judge->stage, line, size))
            judge_fail(judge, "incomplete backup", "the backup of node %s at %s lacks the %.*s",
                       site->name, story_time(backup->at_ms).text, (int)size, line);
    }
}

static void look(struct judge *judge, void *context)
{
    const char **compared = context;
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (site->restored.after != nullptr && site->restored.after != compared[site->number])
            compare(judge, site);
        compared[site->number] = site->restored.after;
    }
}

const struct judge_rule rule_backup = {PLAN_SITES_MAX * sizeof(const char *), .look = look};
