#include "node/io/daemon/proposal.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/private.h"
#include "node/io/daemon/internal.h"

// A verdict is a few words. A longer answer is a template, which must not be parsed on the loop.
#define VERDICT_SIZE_MAX 4096
#define CALL_SIZE_MAX    512 // without the block

#define RPC_INVALID_PARAMS (-32602) // of JSON-RPC itself; btcd uses it

struct proposal {
    struct net_loop *loop;
    struct coin_daemon *daemon; // once it is sent
    struct daemon_client client;
    struct daemon_call call;
    struct buffer body;
    enum proposal_verdict verdict;
    char reason[RPC_MESSAGE_SIZE];
};

static const struct coin_daemon *find_source(const struct backend *backend)
{
    if (backend == nullptr || backend->templates.current == nullptr ||
        backend->templates.daemon == NO_DAEMON)
        return nullptr;
    return &backend->daemons[backend->templates.daemon];
}

const char *proposal_daemon(const struct backend *backend)
{
    const struct coin_daemon *daemon = find_source(backend);
    return daemon == nullptr ? "" : daemon->client.shown;
}

bool proposal_is_welcome(const struct backend *backend)
{
    const struct coin_daemon *daemon = find_source(backend);
    return daemon != nullptr && daemon->state == DAEMON_READY && !proposal_is_in_the_way(backend) &&
           !daemon_call_is_pending(&backend->templates.get.call);
}

bool proposal_fail_over(struct backend *backend, const char *reason)
{
    const struct coin_daemon *source = find_source(backend);
    bool has_other = false;
    for (size_t i = 0; source != nullptr && i < backend->config.daemons_count; i++)
        has_other |= i != source->index && backend->daemons[i].state == DAEMON_READY;
    if (!has_other)
        return false;
    struct error error = error_make(
        "%s refused a block made of its own template (%s): check its version and its log",
        source->client.shown, private_foreign(reason).text);
    coin_daemon_fail(&backend->daemons[source->index], DAEMON_DOWN, error.text, true);
    return true;
}

struct proposal *proposal_new(const struct backend *backend)
{
    const struct daemon_client *client = &find_source(backend)->client;
    struct proposal *proposal = memory_new(1, sizeof(*proposal));
    proposal->loop = backend->loop;
    // The credentials are those that have just worked, so the cookie file is not needed.
    proposal->client = (struct daemon_client){.params = client->params,
                                              .program = client->program,
                                              .connect_timeout_ms = client->connect_timeout_ms,
                                              .url = client->url,
                                              .skips_keys = client->skips_keys};
    memcpy(proposal->client.shown, client->shown, sizeof(client->shown));
    return proposal;
}

void proposal_free(struct proposal *proposal)
{
    if (proposal == nullptr)
        return;
    daemon_call_cancel(&proposal->call);
    http_client_free(proposal->client.http);
    daemon_client_clear(&proposal->client);
    buffer_clear(&proposal->body);
    free(proposal);
}

void proposal_write(struct proposal *proposal, const uint8_t *block, size_t size)
{
    proposal->body = buffer_init(2 * size + CALL_SIZE_MAX);
    struct json_writer writer = json_writer_init(&proposal->body);
    rpc_begin_call(&writer, 1, "getblocktemplate");
    json_begin_object(&writer, nullptr);
    json_write_text(&writer, "mode", "proposal");
    daemon_write_rules(&proposal->client, &writer);
    json_write_hex(&writer, "data", block, size);
    json_end_object(&writer);
    rpc_end_call(&writer);
}

static void settle(struct proposal *proposal, enum proposal_verdict verdict, const char *reason)
{
    int size_max = (int)sizeof(proposal->reason) - 1;
    snprintf(proposal->reason, sizeof(proposal->reason), "%.*s", size_max, reason);
    proposal->verdict = verdict;
}

static enum proposal_verdict judge_word(const char *word)
{
    static const struct {
        const char *beginning;
        enum proposal_verdict verdict;
    } words[] = {
        {"duplicate", PROPOSAL_INCONCLUSIVE},
        {"inconclusive", PROPOSAL_INCONCLUSIVE},
        // The tip has changed: the words of BIP 22 and of btcd.
        {"stale", PROPOSAL_INCONCLUSIVE},
        {"bad-prevblk", PROPOSAL_INCONCLUSIVE},
        // The address leads to several daemons, and this one lacks the tip.
        {"prev-blk-not-found", PROPOSAL_INCONCLUSIVE},
        // The clock of the miner or of the daemon is wrong. The block becomes valid with time.
        {"time-too-new", PROPOSAL_INCONCLUSIVE},
        // The daemon demands a proof of work, which a proposal does not have.
        {"high-hash", PROPOSAL_UNSUPPORTED},
    };
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strncmp(word, words[i].beginning, strlen(words[i].beginning)) == 0)
            return words[i].verdict;
    }
    return PROPOSAL_REFUSED;
}

static const char ignores_mode[] = "the full node ignores the proposal mode";

static void read_result(struct proposal *proposal, struct json_value result)
{
    char word[VERDICT_SIZE_MAX], reason[sizeof(proposal->reason)];
    if (json_is_null(result)) {
        settle(proposal, PROPOSAL_VALID, "");
    } else if (json_to_text(result, word, sizeof(word))) {
        rpc_copy_safe(word, reason, sizeof(reason));
        settle(proposal, judge_word(word), reason);
    } else {
        settle(proposal, PROPOSAL_UNSUPPORTED, ignores_mode);
    }
}

// Other errors are about the daemon: it starts, shuts down, or its disk has failed (-25).
static void read_error(struct proposal *proposal, const struct rpc_reply *reply, const char *error)
{
    if (reply->code == RPC_DECODE_FAILED)
        settle(proposal, PROPOSAL_REFUSED, reply->message);
    else if (reply->code == RPC_INVALID_PARAMETER || reply->code == RPC_INVALID_PARAMS ||
             reply->code == RPC_METHOD_NOT_FOUND)
        settle(proposal, PROPOSAL_UNSUPPORTED, reply->message);
    else
        settle(proposal, PROPOSAL_INCONCLUSIVE, error);
}

static void on_answer(void *context, const struct daemon_answer *answer)
{
    struct proposal *proposal = context;
    struct error error;
    struct rpc_reply reply;
    proposal->daemon->proposal_until.ms = 0;
    if (answer->body == nullptr) {
        // A found block has the same size, and would not reach the daemon either.
        settle(proposal, answer->status == 413 ? PROPOSAL_REFUSED : PROPOSAL_INCONCLUSIVE,
               answer->error->text);
        return;
    }
    if (answer->status == 200 && answer->body->size > VERDICT_SIZE_MAX) {
        settle(proposal, PROPOSAL_UNSUPPORTED, ignores_mode);
        return;
    }
    struct json *json =
        daemon_parse_reply(&proposal->client, answer, "getblocktemplate", &reply, &error);
    if (json != nullptr)
        read_result(proposal, reply.result);
    else
        read_error(proposal, &reply, error.text);
    json_free(json);
}

void proposal_send(struct proposal *proposal, struct backend *backend)
{
    struct error error = {.text = "the system lacks resources for the HTTP client"};
    // A daemon also checks each of its templates, so the two calls take about the same time.
    const struct daemon_call_spec spec = {.body = &proposal->body,
                                          .timeout_ms = backend_long_timeout_ms(backend),
                                          .answered = on_answer,
                                          .context = proposal};
    proposal->daemon = &backend->daemons[backend->templates.daemon];
    // Time-outs of other calls are excused for only half of the proposal's time limit, so that a
    // second daemon can take over before the work becomes unsafe.
    proposal->daemon->proposal_until =
        mono_after(net_loop_now(proposal->loop).mono, backend->config.template_timeout_ms);
    proposal->client.http = http_client_new(proposal->loop);
    if (proposal->client.http == nullptr ||
        !daemon_call_start(&proposal->call, &proposal->client, &spec, &error))
        settle(proposal, PROPOSAL_INCONCLUSIVE, error.text);
}

enum proposal_verdict proposal_verdict(const struct proposal *proposal)
{
    return proposal->verdict;
}

const char *proposal_reason(const struct proposal *proposal)
{
    return proposal->reason;
}
