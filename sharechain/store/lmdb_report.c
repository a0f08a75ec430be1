// Passes the results of the writer thread to the other threads: new snapshots to the readers, and
// notices of repairs, migrations and compactions to the event loop.
#include <unistd.h>
#include "sharechain/store/lmdb_committer_state.h"

struct store_notice *lmdb_report_notice(struct lmdb_committer *committer,
                                        enum store_notice_kind kind)
{
    committer->unpublished.has[kind] = true;
    committer->unpublished.latest[kind] =
        (struct store_notice){.kind = kind, .file_bytes = committer->snapshot.file_size};
    return &committer->unpublished.latest[kind];
}

static void publish_notices(struct lmdb_committer *committer)
{
    pthread_mutex_lock(&committer->notices_mutex);
    for (size_t kind = 0; kind < STORE_NOTICE_KINDS; kind++) {
        if (!committer->unpublished.has[kind])
            continue;
        if (committer->notices.has[kind]) // its loss must not be forgotten
            committer->unpublished.latest[kind].lost_tables |=
                committer->notices.latest[kind].lost_tables;
        committer->unpublished.has[kind] = false;
        committer->notices.has[kind] = true;
        committer->notices.latest[kind] = committer->unpublished.latest[kind];
    }
    pthread_mutex_unlock(&committer->notices_mutex);
}

// Shows the state of the file to the other threads. The entries are those of the node that were
// just committed; first is nullptr if there are none. Notices follow the view, so that a caller
// that learns of a repair can read the repaired file.
void lmdb_report_publish(struct lmdb_committer *committer, const struct store_entry *first,
                         const struct store_entry *last)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    lmdb_view_publish(committer->view, snapshot, first, last);
    committer->snapshot.lost_tables = 0;
    if (committer->damage != DAMAGE_PAGES)
        committer->rescue_bytes = 0;
    else if (snapshot->error == 0)
        committer->rescue_bytes = lmdb_snapshot_used_bytes(snapshot) + 1;
    publish_notices(committer);
    committer->has_damage = committer->damage != DAMAGE_NONE;
    // Closing a replaced file frees its space, which can take seconds, so it comes last.
    if (committer->published_fd >= 0 && committer->published_fd != snapshot->pages.fd)
        close(committer->published_fd);
    committer->published_fd = snapshot->pages.fd;
}

// Damage is reported when it has left the file, so that the next start does not report it again.
// The count of the earlier check may be the higher one: puts may have replaced damaged records
// before a pass reached them.
void lmdb_report_loss(struct lmdb_committer *committer, struct lmdb_loss *loss, bool was_rescued)
{
    bool was_damaged = was_rescued;
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++) {
        if (loss->records[i] < committer->found.records[i])
            loss->records[i] = committer->found.records[i];
        committer->found.records[i] = 0;
        was_damaged = was_damaged || loss->records[i] > 0;
    }
    if (was_damaged)
        lmdb_damage_describe(loss, lmdb_report_notice(committer, STORE_REPAIRED));
}

uint8_t lmdb_report_lost_tables(const struct lmdb_committer *committer,
                                const struct lmdb_loss *loss)
{
    return lmdb_damage_tables(loss) | lmdb_damage_tables(&committer->found);
}

void lmdb_report_add_mark(struct lmdb_batch *batch, uint8_t tables)
{
    uint8_t key[sizeof STORE_DAMAGE_KEY];
    const struct lmdb_item mark = lmdb_mark_of(tables, key);
    lmdb_batch_add(batch, STORE_META, &mark, false);
}

// A report of damage moves from the view to has_damage, and from there to a notice. It is set in
// the next place before it is cleared in the previous one, so checking in that order misses none.
bool lmdb_committer_has_damage(struct lmdb_committer *committer)
{
    if (lmdb_view_has_new_damage(committer->view) || committer->has_damage)
        return true;
    pthread_mutex_lock(&committer->notices_mutex);
    bool has_notice = committer->notices.has[STORE_REPAIRED];
    pthread_mutex_unlock(&committer->notices_mutex);
    return has_notice;
}

bool lmdb_committer_next_notice(struct lmdb_committer *committer, struct store_notice *notice)
{
    size_t kind = 0;
    pthread_mutex_lock(&committer->notices_mutex);
    while (kind < STORE_NOTICE_KINDS && !committer->notices.has[kind])
        kind++;
    if (kind < STORE_NOTICE_KINDS) {
        *notice = committer->notices.latest[kind];
        committer->notices.has[kind] = false;
    }
    pthread_mutex_unlock(&committer->notices_mutex);
    return kind < STORE_NOTICE_KINDS;
}
