// Decides how to follow a proven chain (docs/protocol/protocol.md, section 9): from the last common
// link, or from its base beside the own chain, which it replaces at the end.
#include "node/mining/chain_port/state.h"

#define SAVED_LINKS_MIN 64    // saving fewer links than this is not worth a start at the base
#define DAEMON_WAIT_MS  30000 // for the daemon to get the tip of a complete chain
// An unfinished other chain waits this long for the next proof. The wall clock measures it, so that
// restarts do not prolong it.
#define OTHER_KEPT_MS  INT64_C(86400000)
#define OTHER_WAITS_MS 3600000 // but at least this long in a running node, to find a peer
// A complete other chain is kept this long after the own chain has overtaken it.
#define OTHER_LOST_MS 600000

// Returns the height and id of the last link of the proof that `chain` also has. The proof begins
// at a link of `chain`, possibly on a stale branch, and further links may be common to both.
static uint32_t last_here(const struct chain_proof *proof, const struct sharechain *chain,
                          struct hash256 *id)
{
    uint32_t height = proof->from_height;
    struct hash256 next;
    *id = proof->from;
    while (port_proof_link(proof, height + 1, &next) &&
           sharechain_link_verdict(chain, &next, nullptr) == VERDICT_VALID) {
        *id = next;
        height++;
    }
    return height;
}

// A deep fork is followed only if its tip builds on the local daemon's best chain, or on that of
// the best header if the node borrows.
static enum found daemon_agrees(const struct chain_proof *proof)
{
    const struct chain_port *port = proof->port;
    struct header_chain *headers = sharechain_headers(port->chain);
    const struct header_node *tip = proof->walk.tip;
    const struct header_node *daemon = header_chain_best(headers);
    enum found found =
        port->has_no_daemon ? FOUND_YES : header_chain_read(headers, &port->daemon_tip, &daemon);
    return found != FOUND_YES ? found
                              : header_chain_is_on_branch(headers, daemon, tip->height, &tip->id);
}

static bool may_log(struct chain_port *port, struct now now)
{
    return log_budget_take(&port->follow_lines, port->env->log, "sharechain", "proven chains", now);
}

static void refuse_deep_fork(const struct chain_proof *proof, uint32_t depth, struct now now)
{
    char id[65];
    proof->port->deep_forks_refused++;
    if (!may_log(proof->port, now))
        return;
    hash_to_display(&proof->walk.id, id);
    log_event(proof->port->env->log, LOG_ERROR, "sharechain",
              "share-chain with more work not followed: deep fork", LOG_U64("links_left", depth),
              LOG_TEXT("link", id), LOG_U64("height", proof->walk.height),
              LOG_TEXT("what_to_do", "its tip is not on the best chain of the local daemon: check "
                                     "that the daemon is synced and has peers"));
}

static enum found is_allowed(const struct chain_proof *proof, const struct hash256 *here,
                             struct now now)
{
    const struct sharechain *chain = proof->port->chain;
    uint32_t depth = sharechain_tip_height(chain) - sharechain_fork_height(chain, here);
    enum found agrees = depth <= CHAIN_PORT_FORK_MAX ? FOUND_YES : daemon_agrees(proof);
    if (agrees == FOUND_NO)
        refuse_deep_fork(proof, depth, now);
    return agrees;
}

// A deep fork is logged only after the switch, because it is possible that no peer serves the links
// of a proven chain.
static void log_deep_fork(struct chain_port *port)
{
    struct sharechain_changes changes = sharechain_changes(port->chain);
    char id[65];
    if (changes.deep_forks == port->deep_forks_logged)
        return;
    port->deep_forks_logged = changes.deep_forks;
    struct link_view tip = sharechain_tip(port->chain);
    log_event(port->env->log, LOG_ERROR, "sharechain",
              "deep reorganisation: switching to a share-chain with more work",
              LOG_U64("links_left", changes.links_left),
              LOG_TEXT("link", hash_to_display(&tip.id, id)), LOG_U64("height", tip.height),
              LOG_TEXT("what_to_do",
                       "work that only the old links credit will not be paid. If this repeats, "
                       "look for a network split, or a large miner with its own chain"));
}

static void plan_beside(struct chain_proof *proof, uint32_t here, struct chain_plan *plan,
                        struct now now)
{
    struct chain_port *port = proof->port;
    port->other_until = mono_after(now.mono, OTHER_WAITS_MS);
    sharechain_other_set_used(port->chain, now.wall);
    port->beside->chain = sharechain_other(port->chain);
    proof->is_beside = true;
    *plan = (struct chain_plan){
        .chain = &port->beside_table,
        .height = here + 1,
        .bodies_only_to = sharechain_whole_from(port->beside->chain),
    };
}

static void other_end(struct chain_port *port)
{
    port_drop_held(port->beside);
    port->beside->chain = nullptr;
    port->beside->is_contradicted = false;
    sharechain_other_discard(port->chain);
}

static enum found begin_beside(struct chain_proof *proof, int64_t base, struct chain_plan *plan,
                               struct now now)
{
    struct chain_port *port = proof->port;
    // A root at link 1 would make `oldest` say that nothing is pruned.
    struct sharechain_start start = {
        .trail = &proof->trail, .height = base > 1 ? (uint32_t)base : 0, .from = proof->from};
    if (port->pool->version < 3 && proof->from_height > 0 &&
        !sharechain_can_continue(port->chain)) {
        port->wants_whole_proof = true;
        return FOUND_NO;
    }
    if (base < 0 || !proof_move_to_store(proof))
        return FOUND_NO;
    start.serial = proof->serial;
    other_end(port);
    enum found found = sharechain_other_begin(port->chain, &start);
    if (found != FOUND_YES)
        return found;
    port->wants_whole_proof = false;
    if (may_log(port, now))
        log_event(port->env->log, LOG_INFO, "sharechain",
                  "fetching a proven share-chain beside the own one",
                  LOG_U64("oldest_height", start.height),
                  LOG_U64("proven_height", proof->walk.height));
    plan_beside(proof, start.height, plan, now);
    return FOUND_YES;
}

enum found port_proof_accept(void *context, const struct chain_proof *proven,
                             struct chain_plan *plan, struct now now)
{
    struct chain_port *port = context;
    // The network must not change the proof, but the port may.
    struct chain_proof *proof = port->proofs;
    while (proof != proven)
        proof = proof->next;
    const struct sharechain *other = sharechain_other(port->chain);
    struct hash256 id;
    *plan = (struct chain_plan){.needs_other_proof = true};
    if (!proof_has_more_work(proof))
        return FOUND_NO;
    if (proof->is_from_other) {
        bool is_there = other != nullptr &&
                        sharechain_link_verdict(other, &proof->from, nullptr) == VERDICT_VALID;
        if (is_there)
            plan_beside(proof, last_here(proof, other, &id), plan, now);
        return found_if(is_there);
    }
    int64_t start = -1;
    if ((!proof->is_from_own || port->pool->version < 3) &&
        proof_start(proof, &start) == FOUND_LATER)
        return FOUND_LATER;
    if (!proof->is_from_own)
        return begin_beside(proof, start, plan, now);
    uint32_t here = last_here(proof, port->chain, &id);
    if (start >= (int64_t)here + SAVED_LINKS_MIN || (start > here && here < proof->served_from))
        return begin_beside(proof, start, plan, now);
    *plan = (struct chain_plan){.height = here + 1};
    return is_allowed(proof, &id, now);
}

static enum chain_fetch fail(struct chain_port *port, const char *reason, struct now now)
{
    port->refetches++;
    if (may_log(port, now))
        log_event(port->env->log, LOG_WARN, "sharechain", "fetching the proven share-chain again",
                  LOG_TEXT("reason", reason),
                  LOG_U64("oldest_height", sharechain_root_height(port->beside->chain)),
                  LOG_U64("times", port->refetches));
    other_end(port);
    return CHAIN_FETCH_CONTRADICTED;
}

// True if the daemon must confirm a replacement that abandons `depth` own links. Versions 1 and 2
// allow a shallow fork without it.
static bool needs_daemon(const struct chain_port *port, uint32_t depth)
{
    return depth > (port->pool->version >= 3 ? 0 : CHAIN_PORT_FORK_MAX);
}

// The other chain is valid up to the last link of the proof.
static enum chain_fetch try_to_replace(struct chain_proof *proof, struct now now)
{
    struct chain_port *port = proof->port;
    const struct sharechain *other = port->beside->chain;
    uint32_t depth = sharechain_other_depth(port->chain);
    if (sharechain_checkable_from(other) > sharechain_tip_height(other)) {
        // Any peer can end its proof early. That does not show that the root is too high.
        if (proof->walk.height < sharechain_trusted_to(other))
            return CHAIN_FETCH_REFUSED;
        port->failures += port->failures < CHAIN_PORT_FAILURES_MAX;
        return fail(port, "its links credit less than their work suggests", now);
    }
    if (!proof_has_more_work(proof)) {
        sharechain_other_set_used(port->chain, (struct wall_time){});
        port->other_until = mono_after(now.mono, OTHER_LOST_MS);
        return CHAIN_FETCH_DONE;
    }
    if (!proof->is_complete)
        proof->daemon_until = mono_after(now.mono, DAEMON_WAIT_MS);
    proof->is_complete = true;
    enum found agrees = needs_daemon(port, depth) ? daemon_agrees(proof) : FOUND_YES;
    if (agrees != FOUND_YES) {
        if (agrees == FOUND_LATER || !mono_is_due(proof->daemon_until, now))
            return CHAIN_FETCH_WAITS;
        refuse_deep_fork(proof, depth, now);
        return CHAIN_FETCH_REFUSED;
    }
    if (!sharechain_replace(port->chain))
        return CHAIN_FETCH_WAITS;
    other_end(port);
    port->wants_whole_proof = false;
    log_event(port->env->log, depth > 0 ? LOG_WARN : LOG_INFO, "sharechain",
              "share-chain replaced by a proven one", LOG_U64("links_left", depth),
              LOG_U64("oldest_height", sharechain_root_height(port->chain)),
              LOG_U64("proven_height", proof->walk.height));
    return CHAIN_FETCH_DONE;
}

// Deletes a dead own chain if the disk needs room for the proven one. The own chain is dead if it
// ended two windows of levels earlier: no node keeps its links. This relies on no claim of a peer.
// The daemon confirms the blocks, so a live chain never looks dead.
static void make_room(const struct chain_proof *proof)
{
    struct chain_port *port = proof->port;
    if (!sharechain_is_in_the_way(port->chain))
        return;
    struct link_view own = sharechain_tip(port->chain);
    int64_t levels_behind = levels_above(header_level(proof->walk.tip), own.tip_level);
    if (levels_behind < 2 * (int64_t)port->pool->window_blocks ||
        daemon_agrees(proof) != FOUND_YES || !proof_has_more_work(proof) ||
        !sharechain_drop_own(port->chain))
        return;
    log_event(port->env->log, LOG_WARN, "sharechain",
              "disk is nearly full: deleting the outdated share-chain before its replacement",
              LOG_U64("height", own.height),
              LOG_I64("blocks_behind", proof->walk.tip->height - own.tip_height));
}

enum chain_fetch port_proof_fetched(struct chain_proof *proof, struct now now)
{
    struct chain_port *port = proof->port;
    if (!proof->is_beside)
        return proof_has_more_work(proof) ? CHAIN_FETCH_LACKS_LINKS : CHAIN_FETCH_DONE;
    port->other_until = mono_after(now.mono, OTHER_WAITS_MS);
    if (port->beside->chain == nullptr)
        return CHAIN_FETCH_DONE;
    if (port->beside->is_contradicted)
        return fail(port, "a coinbase contradicts shares that could not be checked", now);
    if (sharechain_link_verdict(port->beside->chain, &proof->walk.id, nullptr) == VERDICT_VALID)
        return try_to_replace(proof, now);
    make_room(proof);
    return CHAIN_FETCH_LACKS_LINKS;
}

static void take_restored(struct chain_port *port, struct now now)
{
    struct sharechain *other = sharechain_other(port->chain);
    port->beside->chain = other;
    port->other_until = mono_after(now.mono, OTHER_WAITS_MS);
    log_event(port->env->log, LOG_INFO, "sharechain", "keeping a partly fetched share-chain",
              LOG_U64("oldest_height", sharechain_root_height(other)),
              LOG_U64("height", sharechain_tip_height(other)));
}

// The clock may also have been set back.
static bool is_abandoned(const struct chain_port *port, struct now now)
{
    int64_t used_ms = sharechain_other_used(port->chain).ms;
    return used_ms <= now.wall.ms - OTHER_KEPT_MS || used_ms >= now.wall.ms + OTHER_KEPT_MS;
}

void follow_tick(struct chain_port *port, struct now now)
{
    bool has_other = sharechain_other(port->chain) != nullptr;
    log_deep_fork(port);
    if (has_other && port->beside->chain == nullptr)
        take_restored(port, now);
    // The share-chain itself discards the other chain if it cannot supply the older skeletons.
    if (port->beside->chain == nullptr || (has_other && !mono_is_due(port->other_until, now)))
        return;
    if (!has_other || is_abandoned(port, now))
        other_end(port);
    else
        port->other_until = mono_after(now.mono, OTHER_WAITS_MS);
}
