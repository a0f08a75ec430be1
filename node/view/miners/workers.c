#include "node/view/miners/workers.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/worker_group.h"
#include "node/mining/devices/devices.h"
#include "node/view/state.h"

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
    bool wants_hashrates;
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
    list->guests_count += miner->is_guest;
    list->items[list->count++] = *miner;
}

static void add_own_miner(void *context, const struct miner_view *miner)
{
    struct view_miners *list = context;
    if (miner->is_guest)
        list->guests_count++;
    else
        add_miner(list, miner);
}

// Sorts by hashrate, the highest first. Among equal (idle) addresses, the newest share comes first.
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

struct view_miners view_miners(const struct view *view, struct sorted_range page, bool omits_guests)
{
    const struct miner_book *book = view->books->miner_book;
    struct view_miners list = {.items = memory_new(miner_book_count(book), sizeof(*list.items)),
                               .workers = miner_book_count_workers(book, nullptr, view_now(view))};
    miner_book_each(book, view_now(view), omits_guests ? add_own_miner : add_miner, &list);
    sorted_part(list.items, list.count, sizeof(*list.items), compare_miners, page);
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
        .is_mining = book->activity == ACTIVITY_MINING || book->activity == ACTIVITY_SLOW,
        .is_slow = book->activity == ACTIVITY_SLOW,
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

static void see_next_worker(void *context, const struct script *payout, const struct worker *worker)
{
    struct book_walk *walk = context;
    struct worker_view book;
    if (walk->wants_hashrates)
        miner_book_view_worker(worker, walk->now, &book);
    else
        miner_book_glance_worker(worker, walk->now, &book);
    struct view_worker seen = make_worker(payout, &book);
    walk->visit_worker(walk->context, &seen);
}

size_t view_next_workers(const struct view *view, const struct view_step *step,
                         view_worker_visit *visit, void *context)
{
    struct book_walk walk = {view, step->now, .visit_worker = visit, .context = context,
                             .wants_hashrates = step->wants_hashrates};
    return miner_book_next_workers(view->books->miner_book, step->place, step->most,
                                   see_next_worker, &walk);
}

// Workers with a problem first, and among them the latest one; the others by name.
static double state_key(const struct worker_line *line, const struct heat *heat)
{
    const double span_ms = 1e14; // longer than any time since 1970
    for (size_t i = 0; heat != nullptr && i < heat->count && i < HEAT_LISTED; i++) {
        const struct heat_reading *hot = &heat->newest[i].last;
        if (strcmp(hot->name, line->name) != 0)
            continue;
        struct hash256 key = worker_key(line->payout, line->name);
        if (hash_equal(&key, &hot->key))
            return -span_ms;
    }
    double since_ms = line->state == WORKER_MINING ? 0 : (double)line->since.ms;
    return (double)line->state * span_ms - since_ms;
}

static double hashrate_key(const struct worker_line *line, struct now now)
{
    // The ten-minute average outlasts a connection.
    bool is_online = line->state != WORKER_AWAY && line->state != WORKER_INACTIVE;
    return is_online ? -rate_get(line->rate, RATE_10M, now.mono) : 0;
}

static void end_group(struct view_workers *list)
{
    if (list->groups[list->groups_count].count > 1 && list->groups_count < VIEW_GROUPS_MAX)
        list->groups_count++;
    list->groups[list->groups_count].count = 0;
}

// False for a name without a further separator, which is in no group.
static bool begin_group(struct view_workers *list, const char *name)
{
    struct view_group *group = &list->groups[list->groups_count];
    size_t size = worker_group_size(name, list->common);
    if (name[size] == '\0')
        return false;
    *group = (struct view_group){.count = 0};
    memcpy(group->prefix, name, size + 1);
    return true;
}

// Tracks the prefix that all names share; groups are formed by the part of the name that follows
// it. When a new name shortens the prefix, all earlier workers become one group.
static void follow_common(struct view_workers *list, const char *name)
{
    if (list->count == 0) {
        snprintf(list->first_name, sizeof(list->first_name), "%s", name);
        list->common = worker_group_common(name, name, SIZE_MAX);
    }
    if (list->common == 0 || strncmp(list->first_name, name, list->common) == 0)
        return;
    list->common = worker_group_common(list->first_name, name, list->common);
    list->groups_count = 0;
    begin_group(list, list->first_name);
    list->groups[0].count = list->count;
    list->groups[0].workers = list->workers;
}

// Call it before the list counts the worker.
static void add_to_group(struct view_workers *list, const struct worker_line *line)
{
    follow_common(list, line->name);
    if (list->groups_count == VIEW_GROUPS_MAX)
        return;
    struct view_group *group = &list->groups[list->groups_count];
    if (group->count == 0 || strncmp(group->prefix, line->name, strlen(group->prefix)) != 0) {
        end_group(list);
        if (!line->has_separator || !begin_group(list, line->name))
            return;
        group = &list->groups[list->groups_count];
    }
    group->workers.of[line->state]++;
    group->count++;
}

// The arguments of a step.
struct picking {
    const struct worker_choice *choice;
    const struct devices *devices;
    struct now now;
    size_t prefix_size;
    bool is_by_state, is_by_hashrate, is_by_share;
};

static bool is_chosen(const struct picking *picking, const struct worker_line *line)
{
    const struct worker_choice *choice = picking->choice;
    struct device_figures figures;
    return choice->states[line->state] &&
           (choice->name == nullptr || strcasecmp(line->name, choice->name) == 0) &&
           (choice->text[0] == '\0' || strcasestr(line->name, choice->text) != nullptr ||
            strcasestr(line->device, choice->text) != nullptr) &&
           (!choice->needs_device ||
            devices_find(picking->devices, line->payout, line->name, picking->now, &figures));
}

static void prefetch_line(const struct picking *picking, const struct worker_line *line)
{
    bool is_search = picking->choice->text[0] != '\0';
    if (picking->is_by_hashrate)
        memory_prefetch(line->rate, sizeof(*line->rate));
    if (picking->is_by_share)
        memory_prefetch(line->share_at, 1);
    if (is_search)
        memory_prefetch(line->device, 1);
    if (is_search || picking->choice->name != nullptr || picking->prefix_size > 0 ||
        (picking->choice->wants_groups && line->has_separator))
        memory_prefetch(line->name, 1);
}

struct worker_mark {
    uintptr_t worker; // a pointer that is only compared, because the worker may be freed
    size_t slot;
};

static int compare_marks(const void *a, const void *b)
{
    const struct worker_mark *left = a, *right = b;
    return left->worker < right->worker ? -1 : left->worker > right->worker;
}

static void keep_name(struct worker_place *place, const struct worker_line *line)
{
    place->payout = *line->payout;
    memcpy(place->name, line->name, strlen(line->name) + 1);
}

static bool has_prefix(const struct picking *picking, const struct worker_line *line)
{
    return picking->prefix_size == 0 ||
           strncmp(line->name, picking->choice->prefix, picking->prefix_size) == 0;
}

static bool is_guest(const struct picking *picking, const struct worker_line *line)
{
    struct worker_view worker;
    miner_book_glance_worker(line->worker, picking->now, &worker);
    return worker.is_guest;
}

static void add_line(struct view_workers *list, const struct picking *picking,
                     const struct worker_line *line)
{
    const struct worker_choice *choice = picking->choice;
    if (!has_prefix(picking, line) || (choice->omits_guests && is_guest(picking, line)))
        return;
    if (choice->wants_groups)
        add_to_group(list, line);
    list->workers.of[line->state]++;
    list->count++;
    if (!is_chosen(picking, line))
        return;
    double key = picking->is_by_state      ? state_key(line, choice->heat)
                 : picking->is_by_hashrate ? hashrate_key(line, picking->now)
                 : picking->is_by_share    ? (double)line->share_at->ms
                                           : 0;
    // Lines arrive by name, so that is the order of equal keys.
    size_t slot = shortlist_offer(&list->picks, choice->page.end, key, list->picks_count++);
    if (slot == SHORTLIST_OUT)
        return;
    if (choice->page.begin >= VIEW_WORKERS_AT_ONCE) {
        list->marks = memory_grow(list->marks, slot, &list->marks_capacity, sizeof(*list->marks));
        list->marks[slot].worker = (uintptr_t)line->worker;
        return;
    }
    list->picked = memory_grow(list->picked, slot, &list->picked_capacity, sizeof(*list->picked));
    keep_name(&list->picked[slot], line);
}

static void end_first_walk(struct view_workers *list, size_t page_begin)
{
    end_group(list);
    shortlist_sort_from(&list->picks, page_begin);
    list->page_begin = page_begin;
    list->is_done = list->marks == nullptr || list->picks.count <= page_begin;
    if (list->is_done)
        return;
    size_t count = list->picks.count - page_begin;
    struct worker_mark *marks = memory_new(count, sizeof(*marks));
    for (size_t i = 0; i < count; i++) {
        struct shortlist_entry *entry = &list->picks.entries[page_begin + i];
        marks[i] = (struct worker_mark){list->marks[entry->slot].worker, i};
        entry->slot = i;
    }
    qsort(marks, count, sizeof(*marks), compare_marks);
    free(list->marks);
    list->marks = marks;
    list->picked = memory_new(count, sizeof(*list->picked));
    list->unnamed_count = count;
    list->place = (struct worker_place){.name = ""};
}

// In the second walk, records the name of a marked worker. A new worker may reuse the memory
// address of a removed one, so the filters are checked again.
static void name_line(struct view_workers *list, const struct picking *picking,
                      const struct worker_line *line)
{
    const struct worker_mark wanted = {.worker = (uintptr_t)line->worker};
    const struct worker_mark *mark = bsearch(
        &wanted, list->marks, list->picks.count - list->page_begin, sizeof(wanted), compare_marks);
    if (mark == nullptr || !has_prefix(picking, line) || !is_chosen(picking, line))
        return;
    keep_name(&list->picked[mark->slot], line);
    list->is_done = --list->unnamed_count == 0;
}

bool view_workers_step(struct view_workers *list, const struct view *view,
                       const struct script *payout, const struct worker_choice *choice)
{
    const struct picking picking = {.choice = choice,
                                    .devices = view->mining->miners.devices,
                                    .now = view_now(view),
                                    .prefix_size = strlen(choice->prefix),
                                    .is_by_state = strcmp(choice->order, "state") == 0,
                                    .is_by_hashrate = strcmp(choice->order, "hashrate") == 0,
                                    .is_by_share = strcmp(choice->order, "share") == 0};
    struct worker_line lines[WORKER_LINES_MAX];
    for (size_t seen = 0; seen < VIEW_WORKERS_AT_ONCE && !list->is_done; seen += WORKER_LINES_MAX) {
        size_t count = miner_book_next_lines(view->books->miner_book, payout, &list->place,
                                             picking.now, lines);
        bool is_second = list->unnamed_count > 0;
        for (size_t i = 0; i < count && !list->is_done; i++) {
            if (i + WORKERS_AHEAD < count)
                prefetch_line(&picking, &lines[i + WORKERS_AHEAD]);
            if (is_second)
                name_line(list, &picking, &lines[i]);
            else
                add_line(list, &picking, &lines[i]);
        }
        if (count < WORKER_LINES_MAX && is_second)
            list->is_done = true;
        else if (count < WORKER_LINES_MAX)
            end_first_walk(list, choice->page.begin);
    }
    return list->is_done;
}

void view_workers_clear(struct view_workers *list)
{
    shortlist_clear(&list->picks);
    free(list->picked);
    free(list->marks);
}

void view_workers_each(const struct view_workers *list, const struct view *view,
                       view_worker_visit *visit, void *context)
{
    for (size_t i = list->page_begin; i < list->picks.count; i++) {
        const struct worker_place *picked = &list->picked[list->picks.entries[i].slot];
        struct view_worker worker;
        if (view_find_worker(view, &picked->payout, picked->name, &worker))
            visit(context, &worker);
    }
}
