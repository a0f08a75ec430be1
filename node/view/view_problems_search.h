// The search for problems, which view_problems.c runs. Each finder examines one part of the node.
// If it finds its problem, it writes text and advice into the search, and returns problem_add.
#ifndef SHOAL_NODE_VIEW_VIEW_PROBLEMS_SEARCH_H
#define SHOAL_NODE_VIEW_VIEW_PROBLEMS_SEARCH_H

#include "node/mining/upstream/feeds.h"
#include "node/view/view_problems.h"
#include "node/view/view_state.h"

// Defines the row of a code of view_problem_kinds.h. The arguments are its members.
#define PROBLEM_ROW(code, ...)                                                                     \
    const struct problem_kind_row problem_row_##code = {#code, __VA_ARGS__}

#define ACTION(words, href) (&(const struct problem_action){words, href})
#define CHECK_DAEMON        ACTION("Check the full node", "#/settings/daemon")
#define CHECK_AUX_DAEMON    ACTION("Check the full node", "#/settings/aux-daemon")
#define ADD_DAEMON          ACTION("Add a full node", "#/settings/daemon")
#define ADD_AUX_DAEMON      ACTION("Add its full node", "#/settings/aux-daemon")
#define READ_CHOICE         ACTION("Read what to do", "#/manual/choice-of-work")
#define READ_EFFICIENCY     ACTION("Read what to do", "#/manual/efficiency")
#define READ_CREDIT         ACTION("Read what to do", "#/manual/large-miners")
#define READ_AUTHORITY      ACTION("Read what to do", "#/manual/authority-key")
#define CHOOSE_LENDER       ACTION("Choose a lender", "#/settings/lender")
#define CHANGE_PROXY        ACTION("Change the proxy", "#/settings/proxy")
#define SHOW_PEERS          ACTION("Show the peers", "#/peers")
#define OPEN_BACKUP         ACTION("Open Backup", "#/settings/backup")
#define CHECK_POOLS         ACTION("Check the fall-back pools", "#/settings/fall-back")
#define OPEN_CONTROL        ACTION("Open Node control", "#/settings/deeds")
#define SHOW_BLOCKS         ACTION("Show the blocks", "#/blocks")
#define SHOW_WORKERS        ACTION("Show the workers", "#/miners")

struct problem_search {
    const struct view *view;
    struct mining *mining;
    bool is_private;
    bool has_fault; // one that can move miners has been found
    view_problem_visit *visit;
    void *context;
    struct backend_view daemons; // of the pool's own coin
    struct clock_view clock;
    struct feeds_view feeds;
    bool has_begun; // while the first template is requested, missing work is not a problem
    struct findings findings;
    enum problem_kind kind; // that the running finder is asked for
    enum coin coin;
    struct buffer text, advice; // of the next problem
};

// Asks a finder, unless it has answered already. Another finder may call this before it writes.
enum finding problem_find(struct problem_search *search, enum problem_kind kind, enum coin coin);
enum finding problem_absent_unless(bool is_unknown);
// True for so long after a start or a live upgrade.
bool problem_is_early(const struct problem_search *search, int64_t ms);
// True while miners are sent away, or a restart may have forgotten that they were.
bool problem_may_lack_service(const struct problem_search *search);
// True while a daemon of the pool's own coin that is not ready may still have something to report.
bool problem_awaits_daemons(const struct problem_search *search);
// Reports the problem with the text and the advice that the search has.
enum finding problem_add(struct problem_search *search, struct view_problem problem);
// Reports a problem that has its texts already.
enum finding problem_add_worded(struct problem_search *search, struct view_problem problem);
void problem_begin_sentence(struct buffer *text, const char *words);
void problem_end_sentence(struct buffer *text);
// Terminates the text, and returns it.
const char *problem_finish(struct buffer *text);
const char *problem_coin_title(const struct problem_search *search, enum coin coin);
const char *problem_daemon_product(const struct problem_search *search, enum coin coin);

#endif
