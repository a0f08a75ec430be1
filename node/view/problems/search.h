// The search for problems, which problems.c runs. Each kind of problem has a function that
// detects it, its finder. If the problem is present, the finder writes text and advice into the
// search, and returns the result of problem_add.
#ifndef SHOAL_NODE_VIEW_PROBLEMS_SEARCH_H
#define SHOAL_NODE_VIEW_PROBLEMS_SEARCH_H

#include "node/mining/upstream/feeds.h"
#include "node/view/problems/problems.h"
#include "node/view/state.h"

// Defines a kind of problem that kinds.h lists. The further arguments initialise its
// struct problem_kind_row.
#define PROBLEM_ROW(code, ...)                                                                     \
    const struct problem_kind_row problem_row_##code = {#code, __VA_ARGS__}

// The dashboard offers one of these links beside a problem.
#define ACTION(words, href) (&(const struct problem_action){words, href})
#define CHECK_DAEMON        ACTION("Check the full node", "#/settings/daemon")
#define CHECK_AUX_DAEMON    ACTION("Check the full node", "#/settings/aux-daemon")
#define ADD_DAEMON          ACTION("Add a full node", "#/settings/daemon")
#define ADD_AUX_DAEMON      ACTION("Add its full node", "#/settings/aux-daemon")
#define READ(href)          ACTION("Read what to do", href)
#define READ_FORK           READ("#/manual/choice-of-work?at=a-fork-or-blocks-that-look-old")
#define READ_UPGRADE READ("#/manual/choice-of-work?at=a-full-node-that-disagrees-about-the-upgrade")
#define READ_EFFICIENCY READ("#/manual/choice-of-work?at=the-alert")
#define READ_CREDIT     READ("#/manual/large-miners")
#define READ_AUTHORITY  READ("#/manual/authority-key")
#define READ_ALONE      READ("#/manual/joining?at=while-you-are-alone")
#define READ_CLOCK                                                                                 \
    READ("#/manual/"                                                                               \
         "messages?at=this-machines-clock-is--new-blocks-are--old-when-they-arrive")
#define CHANGE_PROXY ACTION("Change the proxy", "#/settings/proxy")
#define OPEN_BACKUP  ACTION("Open Backup", "#/settings/backup")
#define CHECK_POOLS  ACTION("Check the fall-back pools", "#/settings/fall-back")
#define OPEN_CONTROL ACTION("Open Node control", "#/settings/deeds")
#define SHOW_BLOCKS  ACTION("Show the blocks", "#/blocks")
#define SHOW_WORKERS ACTION("Show the workers", "#/miners")

struct problem_search {
    const struct view *view;
    struct mining *mining;
    bool is_private;
    bool has_fault; // An earlier finder has reported a fault that can move miners elsewhere.
    view_problem_visit *visit;
    void *context;
    struct backend_view daemons; // These are the daemons of the pool's own coin.
    struct clock_view clock;
    struct feeds_view feeds;
    // False while the first template is awaited; missing work is normal then.
    bool has_begun;
    struct findings findings;
    // The running finder examines this kind and coin, and writes into these buffers.
    enum problem_kind kind;
    enum coin coin;
    struct buffer text, advice;
};

// Returns the answer of a finder, which runs at most once for each coin in a search. One finder may
// ask for another, but only before it writes text or advice, because they share the buffers.
enum finding problem_find(struct problem_search *search, enum problem_kind kind, enum coin coin);
// The result of a finder that sees no problem: FINDING_ABSENT, or FINDING_UNKNOWN if `is_unknown`
// says that evidence is missing. FINDING_UNKNOWN keeps an already reported problem open.
enum finding problem_absent_unless(bool is_unknown);
// Returns true for the first `ms` milliseconds after a start or a live upgrade.
bool problem_is_early(const struct problem_search *search, int64_t ms);
// Returns true while miners are turned away for lack of work. It also does so shortly after a start
// without own work, because a restart forgets those miners.
bool problem_may_lack_service(const struct problem_search *search);
// Returns true while a daemon of the pool's own coin is not ready and may still reveal a problem.
bool problem_awaits_daemons(const struct problem_search *search);
// Reports the problem with search->text and search->advice, and returns FINDING_PRESENT.
enum finding problem_add(struct problem_search *search, struct view_problem problem);
// As problem_add, but takes the texts from problem.text and problem.advice.
enum finding problem_add_worded(struct problem_search *search, struct view_problem problem);
void problem_begin_sentence(struct buffer *text, const char *words);
void problem_end_sentence(struct buffer *text);
// Terminates the text, and returns it.
const char *problem_finish(struct buffer *text);
const char *problem_coin_title(const struct problem_search *search, enum coin coin);
const char *problem_daemon_product(const struct problem_search *search, enum coin coin);

#endif
