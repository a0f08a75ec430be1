// The judge checks nodes from outside. It compares what devices, the coins' networks and owners get
// with what the manual promises. Each rule is a file rule_*.c.
#ifndef SHOAL_TESTS_WORLD_SEARCH_JUDGE_H
#define SHOAL_TESTS_WORLD_SEARCH_JUDGE_H

#include "tests/world/search/sources.h"

struct judge_verdict {
    char check[48]; // the first check that failed; empty: none
    char text[512];
    int64_t at_ms; // time of the last judge_look
};

// What a device is hashing.
enum judge_job {
    JOB_NONE,
    JOB_WASTED,    // on an old tip, or of a fall-back pool that has failed
    JOB_HERE,      // the node's own, on the true tip
    JOB_ELSEWHERE, // of a fall-back pool
};

// How often a site may have lost its own work, and when its devices last had a reason to be away.
struct outage_count {
    unsigned count;
    int64_t last_ms;
};

// The state that all rules read. Arrays are indexed by the number of the site or device.
struct judge {
    const struct stage *stage;
    struct sources sources;
    struct json_value statuses[PLAN_SITES_MAX]; // absent while the node is off
    bool are_statuses_new;                      // they were read in this judge_look
    enum judge_job jobs[STAGE_DEVICES_MAX];
    struct outage_count outages[PLAN_SITES_MAX];
    // How long any device of the site has hashed in vain, with or without a fault of the node.
    int64_t wasted_ms[PLAN_SITES_MAX][COINS_COUNT];
    // The site's last shares in a row that a peer does not credit, as rule_credit.c counts them.
    unsigned uncredited[PLAN_SITES_MAX];
    bool may_lack_credit[PLAN_SITES_MAX]; // by a clock that is far ahead
    int64_t changed_ms;                   // of the last event, or change of any site's sources
    struct judge_verdict *verdict;
    struct hash256 tip;        // the last tip that the judge has recorded
    size_t finds_count;        // finds that the judge has recorded
    int64_t found_ms, read_ms; // when either last changed, and the last statuses for that reason
    uint64_t looks;
    void *memories[]; // the private state of each rule
};

struct judge_rule {
    size_t memory_size; // size of the rule's private state, which starts zeroed
    void (*look)(struct judge *judge, void *memory);
    void (*conclude)(struct judge *judge, void *memory); // may be nullptr
};

extern const struct judge_rule rule_needs, rule_work, rule_blocks, rule_problems, rule_figures,
    rule_tax, rule_backup, rule_news, rule_absence, rule_waste, rule_payouts, rule_verdict,
    rule_rest, rule_solo, rule_outage, rule_reach, rule_credit, rule_backup_pool, rule_main,
    rule_dogecoin, rule_fee;

// The judge lasts as long as the world.
struct judge *judge_new(const struct stage *stage, struct judge_verdict *verdict);
// Call it before each event, and after the hashing of each step.
void judge_note_finds(struct judge *judge);
// Call it after each event, which may be over before the next look.
void judge_note_event(struct judge *judge);
// Applies all rules. Call it every STAGE_STEP_MS.
void judge_look(struct judge *judge);
// Applies the rules for the end of a story. The nodes must have had the time to read the last
// blocks.
void judge_conclude(struct judge *judge);
bool judge_holds(const struct judge_verdict *verdict);

// For rules.

// `check` names the broken promise. A shrunk story must fail the same check.
__attribute__((format(printf, 3, 4))) void judge_fail(struct judge *judge, const char *check,
                                                      const char *format, ...);
// A member of the banner in the node's last status, such as "text"; "" if there is no banner.
const char *judge_banner(const struct judge *judge, const struct site *site, const char *member);
// nullptr stands for any severity or code.
bool judge_has_alert(struct json_value status, const char *severity, const char *code);
// True if the id occurs anywhere in the document.
bool judge_mentions(struct json_value document, const char *id);
// The longest time for which the site's devices may stay at a fall-back pool when own work is back.
int64_t judge_return_ms(const struct judge *judge, const struct site *site);
// True if the device has JOB_HERE and still has a job; earlier rules may have advanced the time.
bool judge_works_here(const struct judge *judge, const struct device *device);
// True if the device earns nothing now, although an allowed source has work for it.
bool judge_is_owed_work(const struct judge *judge, const struct device *device);
const struct chain_params *judge_chain(const struct judge *judge, enum coin coin);
const char *judge_address(const struct device *device, enum coin coin);
// The miners that a block may pay: the devices by their numbers, and then the newcomers.
struct judge_miner {
    const struct site *site;
    const char *address;
};
size_t judge_miners_count(const struct judge *judge);
struct judge_miner judge_miner(const struct judge *judge, size_t i, enum coin coin);

#endif
