#include "node/view/view_workers.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/worker_group.h"
#include "node/view/view_state.h"

#define GROUPS_MAX 100

static void count_workers(const struct view *view, struct now now, struct view_miner *miner)
{
    miner->workers = miner_book_count_workers(view->books->miner_book, &miner->book.payout, now);
    miner->workers_mining = miner->workers.of[WORKER_MINING] + miner->workers.of[WORKER_LOW];
}

struct view_miner view_miner(const struct view *view, const struct script *payout)
{
    struct view_miner miner = {.book = {.payout = *payout}};
    miner.is_known = miner_book_find(view->books->miner_book, payout, view_now(view), &miner.book);
    count_workers(view, view_now(view), &miner);
    return miner;
}

struct book_walk {
    const struct view *view;
    struct now now;
    view_miner_visit *visit_miner;
    view_worker_visit *visit_worker;
    void *context;
    const struct script *payout; // whose workers are being visited
};

static void see_miner(void *context, const struct miner_view *book)
{
    const struct book_walk *walk = context;
    struct view_miner miner = {.book = *book, .is_known = true};
    count_workers(walk->view, walk->now, &miner);
    walk->visit_miner(walk->context, &miner);
}

void view_each_miner(const struct view *view, struct now now, view_miner_visit *visit,
                     void *context)
{
    struct book_walk walk = {view, now, .visit_miner = visit, .context = context};
    miner_book_each(view->books->miner_book, now, see_miner, &walk);
}

static void see_address(void *context, const struct miner_view *book)
{
    const struct book_walk *walk = context;
    walk->visit_miner(walk->context, &(struct view_miner){.book = *book, .is_known = true});
}

void view_each_address(const struct view *view, struct now now, view_miner_visit *visit,
                       void *context)
{
    struct book_walk walk = {view, now, .visit_miner = visit, .context = context};
    miner_book_each(view->books->miner_book, now, see_address, &walk);
}

static void add_miner(void *context, const struct miner_view *miner)
{
    struct view_miners *list = context;
    list->items[list->count++] = *miner;
}

// Largest first. Equal (idle) addresses: the last share first.
static int compare_miners(const void *a, const void *b)
{
    const struct miner_view *left = a, *right = b;
    double difference = right->figures.hashrates[RATE_10M] - left->figures.hashrates[RATE_10M];
    if (difference < 0 || difference > 0)
        return difference > 0 ? 1 : -1;
    if (left->figures.share_at.ms != right->figures.share_at.ms)
        return right->figures.share_at.ms > left->figures.share_at.ms ? 1 : -1;
    return script_compare(&left->payout, &right->payout);
}

struct view_miners view_miners(const struct view *view)
{
    const struct miner_book *book = view->books->miner_book;
    struct view_miners list = {.items = memory_new(miner_book_count(book), sizeof(*list.items)),
                               .workers = miner_book_count_workers(book, NULL, view_now(view))};
    miner_book_each(book, view_now(view), add_miner, &list);
    qsort(list.items, list.count, sizeof(*list.items), compare_miners);
    return list;
}

static struct view_worker make_worker(const struct script *payout, const struct worker_view *book)
{
    return (struct view_worker){
        .payout = payout,
        .book = *book,
        .state = worker_state_text(book->state),
        .is_online = book->connections > 0,
        .is_silent = book->state == WORKER_SILENT,
        .is_away = book->state == WORKER_AWAY,
        .is_sent_away = book->state == WORKER_AWAY && book->facts->is_sent_away,
        .is_mining = book->state == WORKER_MINING || book->state == WORKER_LOW,
        .hashrate_usual = book->pace->usual,
    };
}

bool view_find_worker(const struct view *view, const struct script *payout, const char *name,
                      struct view_worker *worker)
{
    struct worker_view book;
    if (!miner_book_find_worker(view->books->miner_book, payout, name, view_now(view), &book))
        return false;
    *worker = make_worker(payout, &book);
    return true;
}

static void see_worker(void *context, const struct worker_view *book)
{
    const struct book_walk *walk = context;
    struct view_worker worker = make_worker(walk->payout, book);
    walk->visit_worker(walk->context, &worker);
}

void view_each_worker(const struct view *view, const struct script *payout, struct now now,
                      view_worker_visit *visit, void *context)
{
    struct book_walk walk = {view, now, .visit_worker = visit, .context = context,
                             .payout = payout};
    miner_book_each_worker(view->books->miner_book, payout, now, see_worker, &walk);
}

static void see_next_worker(void *context, const struct script *payout, const struct worker *worker)
{
    struct book_walk *walk = context;
    struct worker_view book;
    miner_book_view_worker(walk->view->books->miner_book, worker, walk->now, &book);
    walk->payout = payout;
    see_worker(walk, &book);
}

size_t view_next_workers(const struct view *view, const struct view_step *step,
                         view_worker_visit *visit, void *context)
{
    struct book_walk walk = {view, step->now, .visit_worker = visit, .context = context};
    return miner_book_next_workers(view->books->miner_book, step->place, step->most,
                                   see_next_worker, &walk);
}

// A chosen worker. Equal keys: by name.
struct worker_pick {
    double key;
    const struct worker_line *line;
};

static int compare_picks(const void *a, const void *b)
{
    const struct worker_pick *left = a, *right = b;
    if (left->key < right->key || left->key > right->key)
        return left->key < right->key ? -1 : 1;
    return left->line < right->line ? -1 : left->line > right->line;
}

// Workers with a problem first, and among them the latest one; the others by name.
static double state_key(const struct worker_line *line)
{
    const double span_ms = 1e14; // longer than any time since 1970
    double since_ms = line->state == WORKER_MINING ? 0 : (double)line->since.ms;
    return (double)line->state * span_ms - since_ms;
}

static double hashrate_key(const struct worker_line *line, struct now now)
{
    // The ten-minute average outlasts a connection.
    bool is_online = line->state != WORKER_AWAY && line->state != WORKER_INACTIVE;
    return is_online ? -rate_get(line->rate, RATE_10M, now.mono) : 0;
}

static bool is_chosen(const struct worker_line *line, const struct worker_choice *choice)
{
    return choice->states[line->state] &&
           (choice->text[0] == '\0' || strcasestr(line->name, choice->text) != NULL ||
            strcasestr(line->device, choice->text) != NULL);
}

static void pick(struct view_workers *list, const struct worker_choice *choice)
{
    struct worker_pick *picks = memory_new(list->count, sizeof(*picks));
    struct now now = view_now(list->view);
    bool is_by_state = strcmp(choice->order, "state") == 0,
         is_by_hashrate = strcmp(choice->order, "hashrate") == 0,
         is_by_share = strcmp(choice->order, "share") == 0;
    size_t count = 0;
    bool is_sorted = true;
    for (size_t i = 0; i < list->count; i++) {
        const struct worker_line *line = &list->lines[i];
        const struct worker_line *ahead =
            i + WORKERS_AHEAD < list->count ? line + WORKERS_AHEAD : line;
        if (is_by_hashrate)
            memory_prefetch(ahead->rate, sizeof(*ahead->rate));
        if (is_by_share)
            memory_prefetch(ahead->share_at, 1);
        if (choice->text[0] != '\0') {
            memory_prefetch(ahead->name, 1);
            memory_prefetch(ahead->device, 1);
        }
        if (!is_chosen(line, choice))
            continue;
        double key = is_by_state      ? state_key(line)
                     : is_by_hashrate ? hashrate_key(line, now)
                     : is_by_share    ? (double)line->share_at->ms
                                      : 0;
        picks[count] = (struct worker_pick){key, line};
        is_sorted = is_sorted && (count == 0 || picks[count - 1].key <= key);
        count++;
    }
    if (!is_sorted)
        sorted_part(picks, count, sizeof(*picks), compare_picks, choice->page);
    list->picks = picks;
    list->picks_count = count;
}

void view_workers_init(struct view_workers *list, const struct view *view,
                       const struct script *payout, const struct worker_choice *choice)
{
    const struct miner_book *book = view->books->miner_book;
    size_t count = miner_book_list_workers(book, payout, view_now(view), NULL, 0);
    size_t prefix_size = strlen(choice->prefix);
    *list = (struct view_workers){.view = view,
                                  .lines = memory_resize(NULL, count + 1, sizeof(*list->lines))};
    miner_book_list_workers(book, payout, view_now(view), list->lines, count);
    for (size_t i = 0; i < count; i++) {
        if (prefix_size > 0 && strncmp(list->lines[i].name, choice->prefix, prefix_size) != 0)
            continue;
        list->workers.of[list->lines[i].state]++;
        list->lines[list->count++] = list->lines[i];
    }
    pick(list, choice);
}

void view_workers_clear(struct view_workers *list)
{
    free(list->picks);
    free(list->lines);
}

struct view_worker view_workers_get(const struct view_workers *list, size_t index)
{
    const struct worker_line *line = list->picks[index].line;
    struct worker_view book;
    miner_book_view_worker(list->view->books->miner_book, line->worker, view_now(list->view),
                           &book);
    return make_worker(line->payout, &book);
}

// The names are in no cache, and the groups read them in order.
static const char *name_at(const struct view_workers *list, size_t index)
{
    if (index + WORKERS_AHEAD < list->count)
        memory_prefetch(list->lines[index + WORKERS_AHEAD].name, 1);
    return list->lines[index].name;
}

void view_workers_each_group(const struct view_workers *list, view_group_visit *visit,
                             void *context)
{
    size_t common = SIZE_MAX, groups = 0;
    for (size_t i = 0; i < list->count && common > 0; i++)
        common = worker_group_common(list->lines[0].name, name_at(list, i), common);
    for (size_t i = 0; i < list->count && groups < GROUPS_MAX;) {
        if (!list->lines[i].has_separator) {
            i++;
            continue;
        }
        // The size includes the separator. A name without one matches only itself, and is no group.
        const char *name = list->lines[i].name;
        size_t size = worker_group_size(name, common) + 1;
        struct view_group group = {.count = 0};
        for (; i < list->count && strncmp(name, name_at(list, i), size) == 0; i++) {
            group.workers.of[list->lines[i].state]++;
            group.count++;
        }
        if (group.count == 1 || name[size - 1] == '\0')
            continue;
        snprintf(group.prefix, sizeof(group.prefix), "%.*s", (int)size, name);
        visit(context, &group);
        groups++;
    }
}
