// A faulty peer is an ordinary node whose messages pass through all its active faults in turn.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/sim/search/alter.h"
#include "tests/sim/search/search.h"

#define FAULT_STREAMS (UINT64_C(1) << 32) // random sequences, beyond those of hosts
#define PAYLOAD_MAX   (4 * PEER_ANSWER_BYTES_MAX)

bool fault_is_active(const struct search *search, const struct fault *fault)
{
    const struct plan_fault *plan = fault->plan;
    return search->now_ms >= 1000 * plan->start_s && search->now_ms < 1000 * plan->end_s &&
           fault->done < plan->count;
}

static bool is_aimed_at(const struct search *search, const struct fault *fault,
                        const struct host *host)
{
    // Faults apply to honest nodes only. Hosts beyond the plan are new addresses of faulty peers.
    if (host == nullptr || host->index >= search->plan.nodes_count ||
        !search_is_honest(&search->nodes[host->index]))
        return false;
    return fault->plan->victim == PLAN_ANY || fault->plan->victim == (int)host->index;
}

static struct kept_message *keep(struct swarm_node *from, const struct wire_message *message)
{
    struct kept_message *kept = memory_new(1, sizeof *kept + message->size);
    kept->from = from;
    kept->life = from->host->life;
    kept->message = *message;
    kept->message.data = memcpy(kept->data, message->data, message->size);
    return kept;
}

static void delay(struct search_node *node, const struct wire_message *message, int64_t ms)
{
    struct search *search = node->search;
    struct kept_message *kept = keep(node->full->swarm_node, message);
    struct kept_message **at = &search->delayed;
    kept->due_ms = search->now_ms + ms;
    while (*at != nullptr && (*at)->due_ms <= kept->due_ms)
        at = &(*at)->next;
    kept->next = *at;
    *at = kept;
}

static void send_delayed(struct search *search)
{
    while (search->delayed != nullptr && search->delayed->due_ms <= search->now_ms) {
        struct kept_message *kept = search->delayed;
        search->delayed = kept->next;
        if (kept->from->host->life == kept->life) {
            wire_tap_send(kept->from, &kept->message);
            wire_tap_flush(kept->from);
        }
        free(kept);
    }
}

static void rewrite(struct wire_message *message, const struct peer_message *content,
                    struct buffer *out)
{
    peer_message_encode(content, out);
    message->data = out->data;
    message->size = out->size;
}

static uint32_t false_number(struct random *random, uint32_t number)
{
    const uint32_t numbers[] = {0, 1, number / 2, number - 1, number + 1, 2 * number, UINT32_MAX};
    return numbers[random_below(random, sizeof numbers / sizeof numbers[0])];
}

static bool claim(const struct fault *fault, struct wire_message *message, struct buffer *out)
{
    // The sequence does not advance, so that each HELLO has the same false values.
    struct random random = fault->random;
    unsigned claims = fault->plan->claims;
    struct peer_message hello;
    if (!peer_message_decode(message->type, message->data, message->size, &hello))
        return false;
    struct u256 more = u256_shift_right(&hello.tip.work, (unsigned)random_below(&random, 8));
    more = u256_shift_left(&more, random_chance(&random, 500) ? 0 : 20);
    if (claims & CLAIM_WORK)
        hello.tip.work = u256_add(&hello.tip.work, &more);
    if (claims & CLAIM_TIP)
        hello.tip.id.bytes[0] ^= 1;
    if (claims & CLAIM_HEIGHT)
        hello.tip.height = false_number(&random, hello.tip.height);
    if (claims & CLAIM_OLDEST)
        hello.tip.oldest = false_number(&random, hello.tip.height);
    if (claims & CLAIM_BLOCKS)
        hello.tip.level = false_number(&random, hello.tip.level);
    if (claims & CLAIM_TIME)
        hello.time = (uint32_t)(hello.time + fault->plan->shift_ms / 1000);
    if (claims & CLAIM_SWITCH)
        hello.switch_level = false_number(&random, hello.tip.level);
    rewrite(message, &hello, out);
    return true;
}

static void remember(struct search_node *node, struct fault *fault,
                     const struct wire_message *message)
{
    free(fault->remembered);
    fault->remembered = keep(node->full->swarm_node, message);
}

static bool make_stale(struct search_node *node, struct fault *fault, struct wire_message *message,
                       struct buffer *out)
{
    const struct wire_message *old =
        fault->remembered == nullptr ? nullptr : &fault->remembered->message;
    struct peer_message now, earlier;
    if (old == nullptr || old->type != message->type ||
        !peer_message_decode(old->type, old->data, old->size, &earlier) ||
        !peer_message_decode(message->type, message->data, message->size, &now)) {
        remember(node, fault, message);
        return false;
    }
    earlier.request = now.request;
    rewrite(message, &earlier, out);
    return true;
}

static bool applies(const struct search_node *node, struct fault *fault,
                    const struct wire_message *message)
{
    const struct plan_fault *plan = fault->plan;
    return plan_is_of_messages(plan) && plan_has_peer(plan, node->index) &&
           plan->types >> (message->type - PEER_HELLO) & 1 &&
           fault_is_active(node->search, fault) && is_aimed_at(node->search, fault, message->to) &&
           random_chance(&node->search->random, plan->permille);
}

// A node that starts from a base cannot check the coinbases of its first window. Any peer can
// calculate that base; reading it from the receiver is simpler.
static uint32_t last_unchecked(const struct search_node *node, const struct search_node *receiver)
{
    const struct sharechain *chain = node->full->chain;
    const struct sharechain *other =
        search_is_up(receiver) ? sharechain_other(receiver->full->chain) : nullptr;
    struct link_view first, link;
    if (other == nullptr || sharechain_root_height(other) == 0 ||
        !sharechain_link_at(chain, sharechain_whole_from(other), &first))
        return 0;
    uint32_t height = first.height;
    while (sharechain_link_at(chain, height + 1, &link) &&
           levels_above(link.tip_level, first.tip_level) < node->full->pool->window_blocks)
        height++;
    return height;
}

static bool alter(const struct search_node *node, struct fault *fault, struct wire_message *message,
                  struct buffer *out)
{
    const struct alter_plan *plan = &fault->plan->alter;
    const struct search_node *receiver = &node->search->nodes[message->to->index];
    const struct alteration alteration = {
        .plan = plan,
        .pool = node->full->pool,
        .random = &fault->random,
        .height_max = plan->is_of_trusted ? last_unchecked(node, receiver) : UINT32_MAX,
    };
    return alter_message(&alteration, message, out);
}

// Returns the delay in milliseconds, or -1 if the message is withheld. A changed payload is in
// `out`.
static int64_t apply(struct search_node *node, struct fault *fault, struct wire_message *message,
                     struct buffer *out)
{
    const struct plan_fault *plan = fault->plan;
    if (plan->kind == FAULT_ALTER)
        fault->done += alter(node, fault, message, out);
    else if (plan->kind == FAULT_CLAIM)
        fault->done += claim(fault, message, out);
    else if (plan->kind == FAULT_STALE)
        fault->done += make_stale(node, fault, message, out);
    else if (plan->kind == FAULT_REPLAY)
        remember(node, fault, message);
    else
        fault->done++;
    if (plan->kind == FAULT_WITHHOLD)
        return -1;
    return plan->kind == FAULT_DELAY ? plan->shift_ms : 0;
}

static void tap(struct swarm_node *from, const struct wire_message *original)
{
    const struct full_node *full = from->owner;
    struct search_node *node = full->twist_data;
    struct search *search = node->search;
    struct wire_message message = *original;
    struct buffer payloads[PLAN_FAULTS_MAX];
    size_t payloads_count = 0;
    int64_t delay_ms = 0;
    for (size_t i = 0; i < search->plan.faults_count && delay_ms >= 0; i++) {
        if (!applies(node, &search->faults[i], &message))
            continue;
        struct buffer *out = &payloads[payloads_count++];
        *out = buffer_init(PAYLOAD_MAX);
        int64_t ms = apply(node, &search->faults[i], &message, out);
        delay_ms = ms < 0 ? ms : delay_ms + ms;
    }
    if (delay_ms == 0)
        wire_tap_send(from, &message);
    if (delay_ms > 0)
        delay(node, &message, delay_ms);
    while (payloads_count > 0)
        buffer_clear(&payloads[--payloads_count]);
}

static void send_to_victims(struct search_node *node, const struct fault *fault,
                            struct wire_message message,
                            void (*send)(struct swarm_node *, const struct wire_message *))
{
    struct swarm_node *from = node->full->swarm_node;
    for (message.peer = 0; wire_tap_next_peer(from, &message);) {
        if (is_aimed_at(node->search, fault, message.to))
            send(from, &message);
    }
}

void faulty_push(struct search_node *node, const struct fault *fault,
                 const struct peer_message *message)
{
    struct wire_message wire = {.lane = TRANSPORT_LANE_SHARE, .type = (uint8_t)message->type};
    struct buffer payload = buffer_init(PAYLOAD_MAX);
    rewrite(&wire, message, &payload);
    send_to_victims(node, fault, wire, tap);
    buffer_clear(&payload);
}

static void disguise(struct search_node *node)
{
    node->full->swarm_node->is_hostile = true;
    node->full->swarm_node->tap = tap;
    node->full->twist_data = node;
    node->bans_lifted = 0;
}

// A new address comes with a new identity, so no ban applies to it.
static void reconnect(struct search_node *node, bool has_new_address)
{
    struct full_node *full = node->full;
    struct swarm_node *old = full->swarm_node;
    swarm_node_stop(old, HOST_CRASHES);
    if (has_new_address) {
        full->swarm_node = swarm_add(old->swarm, &(struct host_options){});
        full->swarm_node->owner = full;
        full->swarm_node->chain = old->chain;
        full->swarm_node->host->partition = old->host->partition;
        disguise(node);
    }
    swarm_node_start(full->swarm_node);
}

static bool is_banned(const struct search_node *node)
{
    const struct search *search = node->search;
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        const struct search_node *other = &search->nodes[i];
        if (search_is_honest(other) && search_is_up(other) &&
            peers_is_banned(network_peers(other->full->swarm_node->network),
                            &search_host(node)->endpoint.address, sim_now(search_host(other))))
            return true;
    }
    return false;
}

// The engine of a faulty peer blames honest nodes for the effects of its own faults.
static void lift_bans(struct search_node *node)
{
    const struct swarm_node *own = node->full->swarm_node;
    if (node->bans_lifted == own->banned)
        return;
    node->bans_lifted = own->banned;
    for (size_t i = 0; i < own->swarm->count; i++)
        peers_unban(network_peers(own->network), &own->swarm->nodes[i]->host->endpoint.address);
}

// False if the fault has to wait.
static bool act_once(struct search_node *node, struct fault *fault)
{
    enum fault_kind kind = fault->plan->kind;
    if (kind == FAULT_BRANCH)
        return branch_yield(node, fault);
    if (kind == FAULT_REPLAY && fault->remembered == nullptr)
        return false;
    if (kind == FAULT_REPLAY)
        send_to_victims(node, fault, fault->remembered->message, wire_tap_send);
    if (kind == FAULT_INVENT)
        faulty_invent(node, fault);
    if (kind == FAULT_RECONNECT)
        reconnect(node, fault->plan->has_new_address);
    return true;
}

static void act(struct search *search, struct fault *fault)
{
    const struct plan_fault *plan = fault->plan;
    fault->owed += plan->rate * SEARCH_STEP_MS / 1000;
    unsigned count = (unsigned)fault->owed;
    fault->owed -= count;
    for (size_t i = 0; i < search->plan.nodes_count && count > 0; i++) {
        struct search_node *node = &search->nodes[i];
        if (!plan_has_peer(plan, i))
            continue;
        for (unsigned n = 0; n < count && fault->done < plan->count && act_once(node, fault); n++)
            fault->done++;
        wire_tap_flush(node->full->swarm_node);
    }
}

// Addresses are cheap, so a ban for one fault does not prevent the next.
static void shed_bans(struct search *search, const struct fault *fault)
{
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        if (plan_has_peer(fault->plan, i) && is_banned(&search->nodes[i]))
            reconnect(&search->nodes[i], true);
    }
}

void faulty_step(struct search *search)
{
    send_delayed(search);
    for (size_t i = 0; i < search->plan.faults_count; i++) {
        struct fault *fault = &search->faults[i];
        if (search->now_ms == 1000 * (fault->plan->start_s - 60) && !fault->plan->keeps_address)
            shed_bans(search, fault);
        if (fault->plan->rate > 0 && fault_is_active(search, fault))
            act(search, fault);
    }
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        if (!search_is_honest(&search->nodes[i]))
            lift_bans(&search->nodes[i]);
    }
}

void faulty_begin(struct search *search)
{
    random_init(&search->random, search->run->seed, FAULT_STREAMS);
    for (size_t i = 0; i < search->plan.faults_count; i++) {
        search->faults[i].plan = &search->plan.faults[i];
        random_init(&search->faults[i].random, search->run->seed, FAULT_STREAMS + 1 + i);
    }
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        if (!search_is_honest(&search->nodes[i]))
            disguise(&search->nodes[i]);
    }
}

void faulty_end(struct search *search)
{
    for (size_t i = 0; i < search->plan.faults_count; i++) {
        search_note(search, "fault %zu has acted %u times", i, search->faults[i].done);
        free(search->faults[i].remembered);
        mint_release(search->faults[i].branch.mint);
    }
    while (search->delayed != nullptr) {
        struct kept_message *kept = search->delayed;
        search->delayed = kept->next;
        free(kept);
    }
}
