#include "tests/world/search/trial.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include "tests/world/io/internal.h"
#include "tests/world/search/delays.h"
#include "tests/world/search/events.h"
#include "tests/world/search/hashing.h"

#define CALM_MS         (20 * MINUTE) // after the last event, for reports and recoveries
#define FAST_BLOCKS_MIN 100
#define SLOW_BLOCKS_MIN 6
#define REAL_TIME_S     900

static void advance_to(struct stage *stage, int64_t ms)
{
    if (ms > stage_now(stage))
        world_advance(stage->world, ms - stage_now(stage));
}

// A story with an activation goes on until blocks after it have paid for shares after it.
static bool awaits_fast_blocks(const struct stage *stage)
{
    const struct coin_daemon *network = stage->networks[COIN_OWN];
    if (stage->plan->activation == ACTIVATION_DROPPED)
        return stage_blocks_past_day(stage, chain_tip(coin_daemon_chain(network))) <
               SLOW_BLOCKS_MIN;
    return stage->plan->activation != ACTIVATION_NEVER &&
           !pace_is_fast(stage_pace(network), coin_daemon_height(network) - FAST_BLOCKS_MIN);
}

// A step of NODE_RESTS changes settings, too.
static bool has_just_reloaded(const struct stage *stage)
{
    for (size_t i = 0; i < stage->sites_count; i++) {
        if (stage->sites[i].changed_ms == stage_now(stage))
            return true;
    }
    return false;
}

static void play(struct world *world, const struct plan *plan, struct trial_result *result)
{
    struct judge_verdict *verdict = &result->verdict;
    struct effects effects = {.counts = &result->effects};
    struct stage *stage = stage_new(world, plan);
    struct judge *judge = judge_new(stage, verdict);
    int64_t end_ms = plan->age_ms + plan_end_ms(plan) + CALM_MS;
    for (int64_t ms = STAGE_STEP_MS;
         (ms <= end_ms || awaits_fast_blocks(stage)) && judge_holds(verdict); ms += STAGE_STEP_MS) {
        while (events_next_ms(stage) < ms) {
            advance_to(stage, events_next_ms(stage));
            judge_note_finds(judge);
            if (stage->phases[events_next_slot(stage)] == EVENT_WAITS)
                effects_note_start(&effects, judge, events_next_slot(stage));
            events_play_next(stage);
            judge_note_event(judge);
            effects_look(&effects, judge);
        }
        advance_to(stage, ms);
        events_end_early(stage);
        judge_look(judge);
        if (judge->are_statuses_new)
            effects_look(&effects, judge);
        events_step(stage);
        if (has_just_reloaded(stage))
            judge_note_event(judge);
        hashing_step(stage, (uint64_t)(ms / STAGE_STEP_MS));
        judge_note_finds(judge);
    }
    world_advance(world, DELAY_LOOK);
    judge_conclude(judge);
}

struct trial trial_begin(const struct plan *plan)
{
    struct trial trial = {.seed = plan->seed, .folder = test_folder_new_in_memory()};
    trial.result = mmap(nullptr, sizeof(*trial.result), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert_true(trial.result != MAP_FAILED);
    fflush(nullptr);
    trial.process = fork();
    assert_true(trial.process >= 0);
    if (trial.process > 0)
        return trial;
    alarm(REAL_TIME_S);
    struct world *world = world_new(plan->seed, trial.folder.path);
    play(world, plan, trial.result);
    world_free(world);
    exit(EXIT_SUCCESS);
}

size_t trial_await_any(const struct trial *trials, size_t count)
{
    siginfo_t ended;
    assert_int_equal(waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT), 0);
    size_t i = 0;
    while (i + 1 < count && trials[i].process != ended.si_pid)
        i++;
    return i;
}

struct trial_result trial_end(const struct trial *trial)
{
    int status;
    assert_int_equal(waitpid(trial->process, &status, 0), trial->process);
    struct trial_result result = *trial->result;
    struct judge_verdict *verdict = &result.verdict;
    munmap(trial->result, sizeof(result));
    test_folder_remove(&trial->folder);
    if (status != 0 && judge_holds(verdict)) {
        snprintf(verdict->check, sizeof(verdict->check), "crash");
        snprintf(verdict->text, sizeof(verdict->text), "%s",
                 WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : "the process failed");
    }
    return result;
}
