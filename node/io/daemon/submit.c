// Submits found blocks to all daemons at once, and again to those that could not be reached.
#include <stdlib.h>
#include <string.h>
#include "node/base/pacing/backoff.h"
#include "node/io/daemon/internal.h"
#include "node/io/daemon/proposal.h"
#include "node/base/memory.h"

#define RETRY_FIRST_MS 250
#define RETRY_MOST_MS  10000

// A result that a daemon reports for a block; see BIP 22.
struct word {
    const char *text;
    bool is_prefix;
    enum block_fate fate;
    // Not nullptr: the reason is temporary, so the block is submitted again; this is the text for
    // the log.
    const char *passing;
};

// The submission of one block to one daemon.
struct delivery {
    struct submission *submission;
    struct daemon_call call;
    struct mono_time try_at; // MONO_NEVER while a call is pending or after the result
    int64_t backoff_ms;
    // Doubled after each time-out: a block of several megabytes may need minutes
    int64_t timeout_ms;
    // No further try follows: the daemon has judged the block, or submit_for_ms has passed.
    bool is_settled;
    bool is_final; // settled by the daemon's verdict; false if the node has given up
    const struct word *last_answer; // the last answer, if it was a temporary one; else nullptr
    struct error error;             // of the last try
};

// A block that is being submitted, with one delivery for each daemon.
struct submission {
    LIST_ENTRY(submission) list_entry;
    struct backend *backend;
    struct hash256 hash;
    struct hash256 prev;
    struct mono_time began_at;
    bool is_repeated;   // see backend_submit_again
    struct buffer body; // the complete call, shared by all deliveries
    struct delivery deliveries[LIMIT_DAEMONS];
};

static void free_submission(struct submission *submission)
{
    for (size_t i = 0; i < LIMIT_DAEMONS; i++)
        daemon_call_cancel(&submission->deliveries[i].call);
    buffer_clear(&submission->body);
    LIST_REMOVE(submission, list_entry);
    free(submission);
}

static size_t daemon_index(const struct delivery *delivery)
{
    return (size_t)(delivery - delivery->submission->deliveries);
}

static bool is_final_for_all(const struct submission *submission)
{
    for (size_t i = 0; i < submission->backend->config.daemons_count; i++) {
        if (!submission->deliveries[i].is_final)
            return false;
    }
    return true;
}

static void hurry(struct delivery *delivery, struct mono_time now)
{
    if (delivery->try_at.ms != MONO_NEVER.ms)
        delivery->try_at = now;
}

static void settle(struct delivery *delivery, enum block_fate fate, const char *reason)
{
    struct submission *submission = delivery->submission;
    struct backend *backend = submission->backend;
    delivery->is_settled = true;
    delivery->is_final = fate != BLOCK_UNREACHABLE;
    delivery->try_at = MONO_NEVER;
    // Pending blocks that build on this one may have waited for it. Try them now, whatever the
    // result.
    struct submission *child;
    LIST_FOREACH(child, &backend->submissions, list_entry) {
        if (hash_equal(&child->prev, &submission->hash))
            hurry(&child->deliveries[daemon_index(delivery)], net_loop_now(backend->loop).mono);
    }
    // If the block was accepted or is stale, the daemon has a new tip. Request a template after any
    // result, unless the long-poll has already delivered one that builds on this block.
    if (!hash_equal(&backend->templates.session_prev, &submission->hash))
        templates_want_on(backend, &submission->hash);
    backend_wake(backend);
    const struct block_report report = {.hash = submission->hash,
                                        .daemon = daemon_index(delivery),
                                        .fate = fate,
                                        .reason = reason,
                                        .is_final_for_all = is_final_for_all(submission)};
    backend->events.block_result(backend->events.blocks_context, &report);
}

static void try_later(struct delivery *delivery, const char *error)
{
    struct submission *submission = delivery->submission;
    struct backend *backend = submission->backend;
    struct mono_time now = net_loop_now(backend->loop).mono;
    if (strcmp(delivery->error.text, error) != 0) {
        char hash[65];
        hash_to_display(&submission->hash, hash);
        error_set(&delivery->error, "%s", error);
        // A borrower's blocks reach the coin's network through its peers.
        bool is_expected = backend_is_only_sought(backend) && backend->config.may_borrow;
        log_event(backend->env->log, is_expected ? LOG_DEBUG : LOG_ERROR, "backend",
                  "found block not accepted yet, submitting it again", LOG_TEXT("hash", hash),
                  LOG_TEXT("daemon", backend->daemons[daemon_index(delivery)].client.shown),
                  LOG_TEXT("problem", error));
    }
    delivery->backoff_ms = backoff_next(delivery->backoff_ms, RETRY_FIRST_MS, RETRY_MOST_MS);
    delivery->try_at = mono_after(now, delivery->backoff_ms);
    backend_wake(backend);
}

// Maps the reasons of BIP 22 and of the individual daemons to results.
static const struct word *find_word(const struct chain_params *params, const char *reason)
{
    static const char parent_unknown[] =
        "it does not have the parent block yet; check its log if this persists";
    static const struct word words[] = {
        {"duplicate-invalid", false, BLOCK_REJECTED, nullptr},
        {"duplicate", true, BLOCK_KNOWN, nullptr},
        {"already have block", true, BLOCK_KNOWN, nullptr}, // btcd
        {"inconclusive-not-best-prevblk", false, BLOCK_STALE, nullptr},
        {"inconclusive", true, BLOCK_INCONCLUSIVE, nullptr},
        {"stale", true, BLOCK_STALE, nullptr},
        {"bad-fork-prior-finalized", false, BLOCK_STALE, nullptr}, // Bitcoin Cash Node: too deep
        {"prev-blk-not-found", false, BLOCK_UNREACHABLE, parent_unknown},
        {"time-too-new", false, BLOCK_UNREACHABLE,
         "correct the clock of the full node's machine and of this one"},
    };
    static const struct word bad_parent = {"bad-prevblk", false, BLOCK_UNREACHABLE, parent_unknown};
    if (params->daemon_has_one_prevblk && strcmp(reason, bad_parent.text) == 0)
        return &bad_parent;
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        size_t size = strlen(words[i].text) + (words[i].is_prefix ? 0 : 1);
        if (strncmp(reason, words[i].text, size) == 0)
            return &words[i];
    }
    return nullptr;
}

static void read_reason(struct delivery *delivery, const char *reason)
{
    const struct backend *backend = delivery->submission->backend;
    const struct word *word = find_word(backend->config.params, reason);
    if (word == nullptr || word->passing == nullptr) {
        settle(delivery, word != nullptr ? word->fate : BLOCK_REJECTED, reason);
        return;
    }
    struct error error;
    error_set(&error, "%s answered %s: %s", backend->daemons[daemon_index(delivery)].client.shown,
              word->text, word->passing);
    delivery->last_answer = word;
    try_later(delivery, error.text);
}

// bcoin and btcd prefix reasons with "rejected: ". For bcoin a bad parent is an unknown one; for
// bitcoind it is an invalid one, and the block can never become valid.
static const char *common_word(const char *reason)
{
    static const char prefix[] = "rejected: ";
    if (strncmp(reason, prefix, sizeof(prefix) - 1) != 0)
        return reason;
    reason += sizeof(prefix) - 1;
    return strcmp(reason, "bad-prevblk") == 0 ? "prev-blk-not-found" : reason;
}

static void read_verdict(struct delivery *delivery, const struct rpc_reply *reply)
{
    char reason[RPC_MESSAGE_SIZE] = "";
    if (json_is_null(reply->result)) {
        settle(delivery, BLOCK_ACCEPTED, "");
        return;
    }
    if (!json_is_text(reply->result)) {
        settle(delivery, BLOCK_REJECTED, "the full node's answer to submitblock is not a text");
        return;
    }
    rpc_read_message(reply->result, reason);
    read_reason(delivery, common_word(reason));
}

static void on_answer(void *context, const struct daemon_answer *answer)
{
    struct delivery *delivery = context;
    struct backend *backend = delivery->submission->backend;
    struct coin_daemon *daemon = &backend->daemons[daemon_index(delivery)];
    struct error error;
    struct rpc_reply reply;
    delivery->last_answer = nullptr;
    if (answer->body == nullptr) {
        if (answer->is_unreachable && !daemon->is_unasked && !backend->is_left)
            coin_daemon_unanswered(daemon, answer, false);
        delivery->timeout_ms *= answer->duration_ms >= delivery->timeout_ms ? 2 : 1;
        try_later(delivery, answer->error->text);
        return;
    }
    struct json *json = daemon_parse_reply(&daemon->client, answer, "submitblock", &reply, &error);
    if (json != nullptr) {
        read_verdict(delivery, &reply);
        json_free(json);
    } else if (reply.is_error && reply.code == RPC_DECODE_FAILED) {
        settle(delivery, BLOCK_REJECTED, reply.message);
    } else {
        // Every other error is about the daemon: it starts, shuts down, or its disk is full (-25).
        try_later(delivery, error.text);
    }
}

// While bitcoind reindexes, a block submitted to it overwrites one that it has not read yet, and
// bitcoind ends with a fatal error. Reindexing cannot be distinguished from the initial download,
// during which a block is of no use either. On a test chain such a daemon may be the only one, so
// an active daemon does get the block. A daemon that was down may have been restarted to reindex,
// so the block waits until it reports its state.
static bool has_to_wait(const struct delivery *delivery, struct error *error)
{
    const struct backend *backend = delivery->submission->backend;
    const struct coin_daemon *daemon = &backend->daemons[daemon_index(delivery)];
    bool gives_work = backend->active == daemon->index && backend->templates.has_session_prev;
    if (backend->is_left) // it is no longer probed
        return false;
    if (daemon->is_unasked) {
        *error = error_is_set(&daemon->error) ? daemon->error : delivery->error;
        return true;
    }
    if (!daemon->is_syncing || gives_work)
        return false;
    error_set(error,
              "%s is still downloading or reindexing its chain: the block is submitted when it has "
              "finished",
              daemon->client.shown);
    return true;
}

static void send_block(struct delivery *delivery)
{
    struct backend *backend = delivery->submission->backend;
    struct coin_daemon *daemon = &backend->daemons[daemon_index(delivery)];
    struct error error;
    if (has_to_wait(delivery, &error)) {
        try_later(delivery, error.text);
        return;
    }
    const struct daemon_call_spec spec = {.body = &delivery->submission->body,
                                          .timeout_ms = delivery->timeout_ms,
                                          .answered = on_answer,
                                          .context = delivery};
    delivery->try_at = MONO_NEVER;
    if (!daemon_call_start(&delivery->call, &daemon->client, &spec, &error))
        try_later(delivery, error.text);
}

static struct submission *add_submission(struct backend *backend, const struct hash256 *hash,
                                         const uint8_t *block, size_t size)
{
    struct submission *submission = memory_new(1, sizeof(*submission));
    submission->body = buffer_init(2 * size + 256);
    struct json_writer writer = json_writer_init(&submission->body);
    rpc_begin_call(&writer, 1, "submitblock");
    json_write_hex(&writer, nullptr, block, size);
    rpc_end_call(&writer);
    struct header header = header_decode(block);
    submission->backend = backend;
    submission->hash = *hash;
    submission->prev = header.prev;
    submission->began_at = net_loop_now(backend->loop).mono;
    LIST_INSERT_HEAD(&backend->submissions, submission, list_entry);
    for (size_t i = 0; i < backend->config.daemons_count; i++) {
        submission->deliveries[i].submission = submission;
        submission->deliveries[i].timeout_ms = backend->config.template_timeout_ms;
    }
    return submission;
}

void backend_submit_block(struct backend *backend, const struct hash256 *hash, const uint8_t *block,
                          size_t size)
{
    if (backend->is_left && backend_is_only_sought(backend)) // no miner has work from it
        return;
    struct submission *submission = add_submission(backend, hash, block, size);
    for (size_t i = 0; i < backend->config.daemons_count; i++)
        send_block(&submission->deliveries[i]);
}

void backend_submit_again(struct backend *backend, const struct hash256 *hash, const uint8_t *block,
                          size_t size)
{
    add_submission(backend, hash, block, size)->is_repeated = true;
    backend_wake(backend);
}

// A daemon that has crashed may lack many blocks. Sending them all at once would fill its queue of
// calls, so that it refuses polls and new blocks. Dogecoin Core 1.14 can also set its tip back if
// it connects blocks on two threads. The end of a call wakes the backend, which then sends the next
// block.
static bool is_queued(const struct delivery *delivery)
{
    const struct submission *own = delivery->submission, *other;
    if (!own->is_repeated)
        return false;
    LIST_FOREACH(other, &own->backend->submissions, list_entry) {
        const struct delivery *ahead = &other->deliveries[daemon_index(delivery)];
        if (daemon_call_is_pending(&ahead->call) ||
            (!ahead->is_settled && hash_equal(&other->hash, &own->prev)))
            return true;
    }
    return false;
}

// True if every daemon has a result.
static bool tick_submission(struct submission *submission, struct now now)
{
    struct backend *backend = submission->backend;
    bool is_over = now.mono.ms - submission->began_at.ms >= backend->config.submit_for_ms;
    bool is_done = true;
    for (size_t i = 0; i < backend->config.daemons_count; i++) {
        struct delivery *delivery = &submission->deliveries[i];
        if (delivery->is_settled)
            continue;
        is_done = false;
        const struct word *last = delivery->last_answer;
        if (is_over) {
            daemon_call_cancel(&delivery->call);
            settle(delivery, last == nullptr ? BLOCK_UNREACHABLE : last->fate,
                   last == nullptr ? delivery->error.text : last->text);
        } else if (now.mono.ms >= delivery->try_at.ms && !daemon_call_is_pending(&delivery->call) &&
                   !is_queued(delivery)) {
            send_block(delivery);
        }
    }
    return is_done;
}

void submit_tick(struct backend *backend, struct now now)
{
    struct submission *next;
    for (struct submission *at = LIST_FIRST(&backend->submissions); at != nullptr; at = next) {
        bool is_done = tick_submission(at, now);
        next = LIST_NEXT(at, list_entry);
        if (is_done)
            free_submission(at);
    }
}

void submit_hurry(struct backend *backend, const struct coin_daemon *daemon)
{
    struct mono_time now = net_loop_now(backend->loop).mono;
    struct submission *submission;
    LIST_FOREACH(submission, &backend->submissions, list_entry)
        hurry(&submission->deliveries[daemon->index], now);
    backend_wake(backend);
}

void submit_add_deadlines(const struct backend *backend, struct mono_time *next, struct now now)
{
    const struct submission *submission;
    LIST_FOREACH(submission, &backend->submissions, list_entry) {
        deadline_add(next, mono_after(submission->began_at, backend->config.submit_for_ms), now);
        for (size_t i = 0; i < backend->config.daemons_count; i++)
            deadline_add(next, submission->deliveries[i].try_at, now);
    }
}

void submit_clear(struct backend *backend)
{
    while (!LIST_EMPTY(&backend->submissions))
        free_submission(LIST_FIRST(&backend->submissions));
}

size_t submit_pending_count(const struct backend *backend)
{
    size_t count = 0;
    const struct submission *submission;
    LIST_FOREACH(submission, &backend->submissions, list_entry) {
        for (size_t i = 0; i < backend->config.daemons_count; i++)
            count += submission->deliveries[i].is_settled ? 0 : 1;
    }
    return count;
}

bool proposal_is_in_the_way(const struct backend *backend)
{
    const struct submission *submission;
    LIST_FOREACH(submission, &backend->submissions, list_entry) {
        for (size_t i = 0; i < backend->config.daemons_count; i++) {
            if (daemon_call_is_pending(&submission->deliveries[i].call))
                return true;
        }
    }
    return false;
}
