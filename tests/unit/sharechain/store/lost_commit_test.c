// The LMDB store with a damaged meta page: it has the last commit, or the one before it and a
// notice that says so. The last commit here removes the records below FIRST and puts those from
// MIDDLE on.
#include "sharechain/store/store.h"

#include <string.h>
#include <unistd.h>
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/sample.h"

#define FIRST  8
#define MIDDLE 24
#define END    32
#define PAGE   ((size_t)sysconf(_SC_PAGESIZE))
// Offsets in a meta page.
#define META_WRITTEN    32 // a commit writes from here to the end
#define META_FREE_ROOT  80
#define META_NAMES_ROOT 128
#define META_COMMIT     144
#define META_SIZE       152

// Nothing here depends on what survives a power failure, and there are many commits. The
// parameters' names in the system header are reserved.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int fdatasync(int fd)
{
    return fd < 0 ? -1 : 0;
}

int fsync(int fd)
{
    return fdatasync(fd);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

struct history {
    struct buffer file;
    uint8_t *newer, *older;      // its meta pages
    uint8_t replaced[META_SIZE]; // what the last commit has overwritten
};

// With `earlier` commits of no effect, so that either page can be the newer one.
static struct history make_history(struct sample *sample, unsigned earlier)
{
    struct history history;
    unlink(sample->path);
    sample_open(sample);
    for (unsigned i = 0; i <= earlier; i++) {
        sample_put(sample->store, 0, i < earlier ? 1 : MIDDLE);
        assert_true(store_settle(sample->store, SETTLE_MS));
    }
    struct buffer before = sample_read_file(sample);
    sample_remove(sample->store, 0, FIRST);
    sample_put(sample->store, MIDDLE, END);
    sample_close(sample);
    history.file = sample_read_file(sample);
    size_t offset = memcmp(before.data, history.file.data, META_SIZE) != 0 ? 0 : PAGE;
    history.newer = history.file.data + offset;
    history.older = history.file.data + PAGE - offset;
    memcpy(history.replaced, before.data + offset, META_SIZE);
    buffer_clear(&before);
    return history;
}

enum outcome { KEPT, KEPT_WITH_WARNING, LOST_WITH_WARNING, LOST_SILENTLY };

static bool has_warned(struct sample *sample)
{
    struct store_notice notice;
    if (!store_next_notice(sample->store, &notice) || strstr(notice.lost, "last commit") == nullptr)
        return false;
    assert_int_equal(notice.lost_tables, UINT8_MAX);
    assert_int_equal(sample_marks(sample->store), UINT8_MAX);
    assert_non_null(strstr(notice.lost, "own records"));
    assert_non_null(strstr(notice.lost, "may be intact"));
    return true;
}

// The store must have exactly one of the last two commits.
static enum outcome open_damaged(struct sample *sample, const struct history *history)
{
    sample_write_file(sample, history->file.data, history->file.size);
    sample_open(sample);
    bool is_kept = sample_has(sample->store, END - 1), is_warned = has_warned(sample);
    assert_int_equal(sample_count(sample->store, 0, FIRST), is_kept ? 0 : FIRST);
    assert_int_equal(sample_count(sample->store, FIRST, END), (is_kept ? END : MIDDLE) - FIRST);
    sample_close(sample);
    if (is_kept)
        return is_warned ? KEPT_WITH_WARNING : KEPT;
    return is_warned ? LOST_WITH_WARNING : LOST_SILENTLY;
}

UNIT_TEST(erased_meta_page_is_reported_as_a_possible_loss, sample_set_up, sample_tear_down)
{
    for (unsigned run = 0; run < 8; run++) {
        struct history history = make_history(*state, run % 2);
        memset(run < 4 ? history.newer : history.older, run % 4 < 2 ? 0 : 0xff, PAGE);
        assert_int_equal(open_damaged(*state, &history),
                         run < 4 ? LOST_WITH_WARNING : KEPT_WITH_WARNING);
        buffer_clear(&history.file);
    }
}

// A flipped bit can turn the number into that of two commits before, so that LMDB takes the other
// page without a complaint.
UNIT_TEST(flipped_bit_in_the_number_of_the_commit_loses_nothing, sample_set_up, sample_tear_down)
{
    for (unsigned earlier = 0; earlier < 4; earlier++) {
        struct history history = make_history(*state, earlier);
        for (unsigned bit = 0; bit < 4; bit++) {
            history.newer[META_COMMIT] ^= (uint8_t)(1u << bit);
            assert_int_equal(open_damaged(*state, &history), KEPT);
            history.newer[META_COMMIT] ^= (uint8_t)(1u << bit);
        }
        buffer_clear(&history.file);
    }
}

UNIT_TEST(root_that_leads_to_an_earlier_commit_is_reported, sample_set_up, sample_tear_down)
{
    struct history history = make_history(*state, 3);
    uint8_t whole[META_SIZE];
    memcpy(whole, history.newer, META_SIZE);
    memcpy(history.newer + META_NAMES_ROOT, history.older + META_NAMES_ROOT, 8);
    assert_int_equal(open_damaged(*state, &history), LOST_WITH_WARNING);
    memcpy(history.newer, whole, META_SIZE);
    memcpy(history.newer + META_FREE_ROOT - 8, history.replaced + META_FREE_ROOT - 8, 16);
    assert_int_equal(open_damaged(*state, &history), LOST_WITH_WARNING);
    buffer_clear(&history.file);
}

// A commit whose meta page is torn was never reported as durable, so it may vanish silently. The
// one before it was.
UNIT_TEST(meta_page_torn_at_any_place_leaves_a_whole_commit, sample_set_up, sample_tear_down)
{
    struct history history = make_history(*state, 3);
    uint8_t whole[META_SIZE];
    memcpy(whole, history.newer, META_SIZE);
    for (size_t cut = META_WRITTEN; cut < META_SIZE; cut += 4) {
        for (unsigned is_end_new = 0; is_end_new < 2; is_end_new++) {
            memcpy(history.newer, is_end_new ? whole : history.replaced, META_SIZE);
            memcpy(history.newer, is_end_new ? history.replaced : whole, cut);
            (void)open_damaged(*state, &history);
        }
    }
    memcpy(history.newer, history.replaced, META_SIZE);
    assert_int_equal(open_damaged(*state, &history), LOST_SILENTLY);
    buffer_clear(&history.file);
}

UNIT_TEST(commit_that_the_disk_drops_while_running_is_reported, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct history history = make_history(sample, 1);
    sample_open(sample);
    memcpy(history.newer, history.replaced, META_SIZE);
    sample_write_file(sample, history.file.data, history.file.size);
    sample_put(sample->store, END, END + 1);
    assert_true(store_settle(sample->store, SETTLE_MS));
    assert_true(has_warned(sample));
    buffer_clear(&history.file);
}
