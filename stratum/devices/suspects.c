#include "stratum/devices/suspects.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/pacing/backoff.h"
#include "node/base/memory.h"
#include "stratum/admission/admission.h"

#define TEST_MS        900000 // firmware at its backup pool tries again within this time
#define VERDICT_MAX_MS (INT64_C(16) * SCREENING_VERDICT_MS)
#define KEEP_MS        86400000

static struct suspect_device *find_key(const struct suspects *suspects, uint64_t key)
{
    return suspects->by_key != nullptr ? map_find_number(suspects->by_key, key) : nullptr;
}

static struct suspect_device *find(const struct channel *channel)
{
    return find_key(&session_entrance(channel->session)->suspects, channel->screening.device);
}

static void remove_oldest(struct suspects *suspects)
{
    struct suspect_device *oldest = TAILQ_FIRST(&suspects->by_age);
    TAILQ_REMOVE(&suspects->by_age, oldest, order);
    map_remove_number(suspects->by_key, oldest->key);
    free(oldest);
}

struct suspect_device *suspects_get(struct stratum *stratum, bool is_guest, uint64_t key)
{
    struct suspects *suspects = &engine_entrance(stratum, is_guest)->suspects;
    struct suspect_device *suspect = find_key(suspects, key);
    if (suspects->by_key == nullptr) {
        suspects->by_key = map_new(stratum->env);
        TAILQ_INIT(&suspects->by_age);
    } else if (suspect != nullptr) {
        TAILQ_REMOVE(&suspects->by_age, suspect, order);
    } else if (map_count(suspects->by_key) >=
               guests_part(&(struct stratum_peer){.is_guest = is_guest},
                           stratum->config.sessions_max)) {
        remove_oldest(suspects);
    }
    if (suspect == nullptr) {
        suspect = memory_copy(&(struct suspect_device){.key = key}, sizeof(*suspect));
        map_set_number(suspects->by_key, key, suspect);
    }
    suspect->noted_at = stratum->now.mono;
    TAILQ_INSERT_TAIL(&suspects->by_age, suspect, order);
    return suspect;
}

void suspects_expire(struct suspects *suspects, struct mono_time now)
{
    while (!TAILQ_EMPTY(&suspects->by_age)) {
        if (TAILQ_FIRST(&suspects->by_age)->noted_at.ms > now.ms - KEEP_MS)
            return;
        remove_oldest(suspects);
    }
    map_free(suspects->by_key);
    suspects->by_key = nullptr;
}

// The key includes the protocol, because a device can have different limits in Stratum V1 and V2.
uint64_t suspects_key(const struct channel *channel)
{
    const struct session *session = channel->session;
    const uint8_t head[] = {(uint8_t)session->peer.ip.family, channel->v2 != nullptr ? 2 : 1};
    uint64_t key;
    struct sha256 sha = sha256_init();
    sha256_update(&sha, head, sizeof(head));
    sha256_update(&sha, session->peer.ip.bytes, sizeof(session->peer.ip.bytes));
    sha256_update(&sha, session->user_agent, strlen(session->user_agent) + 1);
    sha256_update(&sha, channel->user.text, channel->user.size);
    struct hash256 hash = sha256_final(&sha);
    memcpy(&key, hash.bytes, sizeof(key));
    return key;
}

// Guests from a trusted address come through a proxy, where anyone can take another's name.
bool suspects_is_ambiguous(const struct channel *channel, uint32_t size)
{
    const struct session *session = channel->session;
    const struct suspect_device *suspect = find(channel);
    if (session->peer.is_guest &&
        ban_is_trusted(session_entrance(session)->bans, &session->peer.ip))
        return true;
    return suspect != nullptr && suspect->working >= size &&
           !mono_is_due(suspect->working_until, session->engine->now);
}

void suspects_recall(struct channel *channel)
{
    const struct suspect_device *suspect = find(channel);
    struct screening *screening = &channel->screening;
    struct now now = channel->session->engine->now;
    if (suspect == nullptr)
        return;
    if (!mono_is_due(suspect->verdict.until, now) &&
        !suspects_is_ambiguous(channel, suspect->verdict.size)) {
        screening->verdict = suspect->verdict;
        screening->proven = suspect->proven;
    }
    if (!mono_is_due(suspect->test_until, now)) {
        screening->test = suspect->test;
        screening->proven = suspect->proven;
        screening->is_inherited = true;
    }
}

static struct suspect_device *get(const struct channel *channel)
{
    const struct session *session = channel->session;
    return suspects_get(session->engine, session->peer.is_guest, channel->screening.device);
}

static unsigned turns_of(const struct screening_test *test)
{
    return 2u * test->round + (test->is_control ? 1 : 0);
}

// Keeps whichever test has advanced further. Namesakes that fail at the same time must neither
// reset each other's progress nor add up their rounds.
void suspects_keep_test(const struct channel *channel, const struct screening_test *test)
{
    struct suspect_device *suspect = get(channel);
    struct now now = channel->session->engine->now;
    bool is_open = !mono_is_due(suspect->test_until, now);
    if (!is_open || suspect->proven < channel->screening.proven)
        suspect->proven = channel->screening.proven;
    if (is_open && turns_of(&suspect->test) > turns_of(test))
        return;
    suspect->test = *test;
    suspect->test_until = mono_after(now.mono, TEST_MS);
}

void suspects_drop_test(const struct channel *channel)
{
    struct suspect_device *suspect = find(channel);
    if (suspect != nullptr && suspect->test.round <= channel->screening.test.round)
        suspect->test_until = channel->session->engine->now.mono;
}

// A verdict expires, because a firmware update may fix the fault without changing the user agent. A
// verdict on a guest lasts no longer than a ban, which any client at the same address can cause as
// well.
struct mono_time suspects_keep_verdict(const struct channel *channel,
                                       const struct screening_verdict *verdict)
{
    const struct stratum *stratum = channel->session->engine;
    struct suspect_device *suspect = get(channel);
    suspect->verdicts += mono_is_due(suspect->verdict.until, stratum->now) ? 1 : 0;
    int64_t ms = channel->session->peer.is_guest
                     ? stratum->config.ban_ms
                     : backoff_after(suspect->verdicts, SCREENING_VERDICT_MS, VERDICT_MAX_MS);
    suspect->verdict = *verdict;
    suspect->verdict.until = mono_after(stratum->now.mono, ms);
    suspect->proven = channel->screening.proven;
    return suspect->verdict.until;
}

void suspects_note_valid(const struct channel *channel, uint32_t size)
{
    struct suspect_device *suspect = find(channel);
    struct now now = channel->session->engine->now;
    if (suspect == nullptr ||
        (size < suspect->working && !mono_is_due(suspect->working_until, now)))
        return;
    suspect->working = size;
    suspect->working_until = mono_after(now.mono, KEEP_MS);
}
