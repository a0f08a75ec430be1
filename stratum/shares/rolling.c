#include "stratum/shares/rolling.h"

#include "stratum/feeds/feeds.h"

#define REMEMBERED_MS 3600000

uint32_t rolling_allowed(const struct session *session)
{
    return session->version_mask != 0 ? session->version_mask
                                      : session->engine->config.version_mask;
}

uint32_t rolling_known(const struct session *session)
{
    return session->unasked != UNASKED_NONE ? rolling_allowed(session) : session->version_mask;
}

bool rolling_note_share(struct session *session, uint32_t rolled)
{
    if (session->version_mask != 0 || rolled == 0)
        return false;
    bool is_news = session->unasked == UNASKED_NONE;
    session->unasked = UNASKED_SEEN;
    return is_news;
}

// A recalled note is not renewed, because another device may have taken over the address.
void rolling_remember(const struct session *session)
{
    if (session->unasked == UNASKED_SEEN)
        notes_set(session, NOTE_ROLLS, 1, REMEMBERED_MS);
}

void rolling_recall(struct session *session)
{
    if (session->version_mask == 0 && notes_get(session, NOTE_ROLLS) != 0)
        session->unasked = UNASKED_RECALLED;
}
