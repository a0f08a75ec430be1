// The card of the seeds.
#include <stdio.h>
#include <string.h>
#include "node/api/settings/settings_card.h"
#include "node/config/typed.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/trial/trial_seeds.h"

static void describe(struct settings_change *change, const struct trial_seeds *trial)
{
    char *end = change->result + strlen(change->result);
    struct buffer out;
    buffer_init_fixed(&out, end, sizeof(change->result) - (size_t)(end - change->result) - 1);
    write_text(&out, end == change->result ? "" : " ");
    for (size_t i = 0; i < trial->seeds->count; i++) {
        const char *seed = trial->seeds->items[i];
        write_format(&out, "%sThe seed %.*s %s.", i == 0 ? "" : " ", (int)strcspn(seed, "/"), seed,
                     trial->has_answered[i] ? "answers" : "does not answer");
    }
    end[out.size] = '\0';
}

bool settings_seeds_test(struct settings_change *change, bool must_answer)
{
    const struct config *fresh = &change->fresh;
    struct trial_seeds trial = {.pool = &change->pool,
                                .secret = fresh->secret,
                                .data = change->running.data,
                                .seeds = &fresh->seed};
    if (fresh->seed.count == 0)
        return fresh->is_first_node || swarm_wants_rendezvous(fresh, &change->pool) ||
               settings_fail(change, "seeds",
                             "Enter a seed: HOST:PORT of a running node of the pool. Without one, "
                             "this node cannot find the others.");
    if (!trial_seeds_run(&trial) && must_answer)
        return settings_fail(change, "seeds", trial.problem.text);
    describe(change, &trial);
    return true;
}

static bool edit(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE];
    struct error problem;
    struct config_list seeds;
    settings_member(change, "seeds", text);
    return typed_seeds(text, &seeds, &problem) ? settings_set_list(change, "seeds", "seed", &seeds)
                                               : settings_fail(change, "seeds", problem.text);
}

static bool test(struct settings_change *change)
{
    if (change->fresh.seed.count == 0)
        snprintf(change->result, sizeof(change->result), "The node needs no seed.");
    return settings_seeds_test(change, true);
}

const struct settings_card settings_seeds = {.edit = edit, .test = test};
