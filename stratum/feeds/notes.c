// Keeps short-lived notes about a device for its next connection. Notes are not keyed by user name,
// because a connection gets its extranonce before it logs in. A note is lost if another one takes
// its slot, and in a live upgrade. The device then only has to reconnect once more.
#include <string.h>
#include "node/coin/pow/sha256.h"
#include "stratum/feeds/feeds.h"

static uint64_t key_of(const struct session *session, enum note_kind kind)
{
    const uint8_t head[] = {(uint8_t)kind, session->v2 != nullptr};
    uint64_t key;
    struct sha256 sha = sha256_init();
    sha256_update(&sha, head, sizeof(head));
    if (kind != NOTE_ROOMS)
        sha256_update(&sha, session->peer.ip.bytes, sizeof(session->peer.ip.bytes));
    sha256_update(&sha, session->user_agent, strlen(session->user_agent));
    struct hash256 hash = sha256_final(&sha);
    memcpy(&key, hash.bytes, sizeof(key));
    return key;
}

// Kinds have slots of their own, so the notes of one device never displace each other.
static struct note *slot_of(const struct session *session, enum note_kind kind, uint64_t key)
{
    return &session_entrance(session)->notes[kind][key % NOTES_MAX];
}

void notes_set(const struct session *session, enum note_kind kind, uint32_t value, int64_t ms)
{
    uint64_t key = key_of(session, kind);
    *slot_of(session, kind, key) = (struct note){
        .key = key, .value = value, .until = mono_after(session->engine->now.mono, ms)};
}

uint32_t notes_get(const struct session *session, enum note_kind kind)
{
    uint64_t key = key_of(session, kind);
    const struct note *note = slot_of(session, kind, key);
    return note->key == key && !mono_is_due(note->until, session->engine->now) ? note->value : 0;
}
