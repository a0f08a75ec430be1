#include "tests/unit/dht/sync/script.h"

#include <stdlib.h>
#include <string.h>

#define SHARE_SIZE (1 + CHAIN_HEADER_SIZE)

static void make_share(uint32_t n, uint8_t bytes[SHARE_SIZE])
{
    memset(bytes, 1, SHARE_SIZE);
    memcpy(bytes + 1, &n, sizeof n);
}

static void tip(void *context, struct chain_tip *own)
{
    *own = ((struct script *)context)->own;
}

static bool has_link(void *context, const struct hash256 *id)
{
    const struct script *script = context;
    for (uint32_t height = 0; height <= script->own.height; height++) {
        if (hash_equal(id, &script->ids[height]))
            return true;
    }
    return false;
}

static enum found body_bytes(void *context, const struct hash256 *, struct buffer *out)
{
    write_u8(out, 0xff);
    return ((struct script *)context)->has_body;
}

static bool is_plausible(void *context, const struct hash256 *)
{
    return !((struct script *)context)->is_implausible;
}

static enum verdict add_share(void *context, const struct share_arrival *arrival, struct now)
{
    struct script *script = context;
    script->shares_added++;
    return arrival->body == nullptr ? script->verdict : script->verdict_with_body;
}

static void add_body(void *context, uint32_t, const uint8_t *, size_t, bool)
{
    ((struct script *)context)->bodies_added++;
}

static enum verdict add_headers(void *context, uint32_t, const uint8_t *, size_t, struct now)
{
    struct script *script = context;
    script->headers_added++;
    return script->verdict;
}

static void forget_fetched(void *context)
{
    ((struct script *)context)->forgotten++;
}

static size_t header_locator(void *context, struct hash256 *ids)
{
    const struct script *script = context;
    ids[0] = script->ids[script->best_header];
    return 1;
}

static size_t link_locator(void *context, uint32_t, struct hash256 *ids)
{
    ids[0] = ((struct script *)context)->own.id;
    return 1;
}

static struct chain_proof *proof_new(void *context, const struct hash256 *from)
{
    struct script *script = context;
    script->proof.height = 0;
    while (!hash_equal(from, &script->ids[script->proof.height]))
        script->proof.height++;
    return &script->proof;
}

static enum chain_proof_result proof_step(struct chain_proof *proof, const uint8_t *, size_t,
                                          struct chain_proof_state *state)
{
    struct script *script = proof->script;
    proof->height += script->step == CHAIN_PROOF_OK;
    *state = (struct chain_proof_state){.tip = script_tip(script, proof->height),
                                        .header = script->ids[SCRIPT_IDS - 1],
                                        .is_partial = script->is_partial};
    return script->step;
}

static void proof_free(struct chain_proof *)
{
}

static enum found proof_accept(void *context, const struct chain_proof *, struct chain_plan *plan,
                               struct now)
{
    const struct script *script = context;
    *plan = script->plan;
    return script->accepted;
}

static enum chain_fetch proof_fetched(struct chain_proof *proof, struct now)
{
    return proof->script->fetch;
}

static bool proof_link(const struct chain_proof *proof, uint32_t height, struct hash256 *id)
{
    *id = proof->script->ids[height];
    return height <= proof->height;
}

static bool side_anchor(const struct chain_proof *proof, const struct bytes_view *,
                        struct hash256 *id)
{
    *id = proof->script->ids[proof->script->side_anchor == 0 ? 500 : proof->script->side_anchor];
    return proof->script->side_anchor != 0;
}

static bool proof_stuck(struct chain_proof *proof, uint32_t, struct now)
{
    proof->script->stuck++;
    return proof->script->starts_from_base;
}

static bool is_confirmed(void *context)
{
    return ((struct script *)context)->is_confirmed;
}

static uint64_t hash_ahead(void *context, const uint8_t *header)
{
    assert_non_null(header);
    return ++((struct script *)context)->hashed;
}

static bool is_ready(void *context, uint64_t)
{
    return !((struct script *)context)->is_busy;
}

static size_t lacking(void *context, enum missing_kind kind, struct hash256 *ids, uint32_t *sources,
                      size_t count_max)
{
    struct script *script = context;
    size_t count = 0;
    script->queries++;
    for (; kind == script->lacking_kind && count < script->lacking_count && count < count_max;
         count++) {
        ids[count] = script->ids[script->lacking_first + count];
        sources[count] = script->lacking_source;
    }
    return count;
}

static size_t link_lacking(void *context, const struct link_lack *wanted, struct hash256 *ids,
                           uint32_t *sources, size_t count_max)
{
    return lacking(context, wanted->kind, ids, sources, count_max);
}

static bool on_send(void *context, uint32_t peer, enum transport_lane, enum peer_message_type type,
                    struct shared_bytes *bytes)
{
    struct script *script = context;
    struct peer_message message;
    assert_in_range(peer, 1, SCRIPT_PEERS);
    if (script->is_full)
        return false;
    assert_true(peer_message_decode((uint8_t)type, bytes->data, bytes->size, &message));
    script->last_ids_count = peer_ids_count(&message.ids);
    script->last_peer = peer;
    script->sent++;
    script->sent_to[peer]++;
    return true;
}

static void on_fault(void *context, uint32_t, enum peer_fault fault, struct now)
{
    struct script *script = context;
    script->faults++;
    script->last_fault = fault;
}

static void on_phase(void *, enum sync_phase, struct now)
{
}

static size_t list_voters(void *context, uint32_t peers[SYNC_PEERS_MAX], struct now)
{
    struct script *script = context;
    script->voters_listed++;
    memcpy(peers, script->voters, sizeof script->voters);
    return script->voters_count;
}

static struct network_chain table_of(struct script *script)
{
    return (struct network_chain){
        .context = script,
        .checked_links = SCRIPT_HEIGHT,
        .tip = tip,
        .has_share = has_link,
        .has_link = has_link,
        .has_header = has_link,
        .body_bytes = body_bytes,
        .is_plausible = is_plausible,
        .add_share = add_share,
        .add_body = add_body,
        .add_headers = add_headers,
        .forget_fetched = forget_fetched,
        .link_locator = link_locator,
        .header_locator = header_locator,
        .proof_new = proof_new,
        .proof_step = proof_step,
        .proof_free = proof_free,
        .proof_accept = proof_accept,
        .proof_fetched = proof_fetched,
        .proof_link = proof_link,
        .side_anchor = side_anchor,
        .proof_stuck = proof_stuck,
        .is_confirmed = is_confirmed,
        .hash_ahead = hash_ahead,
        .is_ready = is_ready,
        .lacking = lacking,
        .link_lacking = link_lacking,
    };
}

int script_set_up(void **state)
{
    struct script *script = test_malloc(sizeof *script);
    *script = (struct script){.chain = table_of(script),
                              .now = {.mono = {1000000}},
                              .proof = {script, 0},
                              .verdict = VERDICT_VALID,
                              .verdict_with_body = VERDICT_VALID,
                              .accepted = FOUND_YES,
                              .has_body = FOUND_NO,
                              .plan = {.height = 1},
                              .lacking_first = 200};
    for (uint32_t n = 0; n < SCRIPT_IDS; n++) {
        uint8_t bytes[SHARE_SIZE];
        make_share(n, bytes);
        assert_true(peer_share_id(&(struct bytes_view){bytes, sizeof bytes}, &script->ids[n]));
    }
    script->items = buffer_init(SIZE_MAX);
    const struct sync_events events = {script, on_send, on_fault, on_phase, list_voters};
    script->sync = sync_new(&(struct sync_config){&script->chain, events});
    script_set_own(script, 0);
    for (uint32_t number = 1; number <= SCRIPT_PEERS; number++)
        assert_true(sync_peer_opened(script->sync, number, script->now));
    for (size_t i = 0; i < SCRIPT_PEERS; i++)
        script_claim(script, &script->sync->peers[i], SCRIPT_HEIGHT);
    script->a = &script->sync->peers[0];
    script->b = &script->sync->peers[1];
    script->c = &script->sync->peers[2];
    *state = script;
    return 0;
}

int script_tear_down(void **state)
{
    struct script *script = *state;
    sync_free(script->sync);
    buffer_clear(&script->items);
    test_free(script);
    return 0;
}

struct chain_tip script_tip(const struct script *script, uint32_t height)
{
    return (struct chain_tip){.id = script->ids[height],
                              .height = height,
                              .work = u256_from_u64((uint64_t)height * SCRIPT_LINK_WORK),
                              .oldest = 1,
                              .link_work = u256_from_u64(SCRIPT_LINK_WORK)};
}

void script_set_own(struct script *script, uint32_t height)
{
    script->own = script->sync->own = script_tip(script, height);
}

void script_claim(struct script *script, struct sync_peer *peer, uint32_t height)
{
    peer->has_claim = true;
    peer->claim = script_tip(script, height);
    sync_lead_compare_claim(script->sync, peer);
    peer->better_since = peer->claims_more ? script->now.mono : MONO_NEVER;
}

static void work_at(void *, const struct chain_tip *own, uint32_t blocks, struct u256 *work)
{
    *work = u256_from_u64((uint64_t)own->height * SCRIPT_LINK_WORK + blocks);
}

void script_count_recent_work(struct script *script)
{
    script->chain.work_at = work_at;
}

void script_fetch(struct script *script)
{
    struct sync *sync = script->sync;
    sync_fetch_clear(sync);
    script_take_requests(script);
    memset(sync->refused, 0, sizeof sync->refused);
    script->fetch = CHAIN_FETCH_LACKS_LINKS;
    script->proof.height = SCRIPT_HEIGHT;
    sync->is_compared = true;
    sync->proving = (struct proving){.proof = &script->proof,
                                     .state.tip = script_tip(script, SCRIPT_HEIGHT),
                                     .links = SCRIPT_HEIGHT,
                                     .peer = 1,
                                     .is_far_ahead = true};
    assert_true(sync_fetch_begin(sync, script->now));
    sync_prove_clear(sync);
    // The test adds the batches that it needs.
    sync->fetching.next_height = SCRIPT_HEIGHT + 1;
}

struct batch *script_batch(struct script *script, uint32_t first, uint32_t count)
{
    struct fetching *fetching = &script->sync->fetching;
    struct batch *batch = sync_batch_new(++script->sync->last_batch);
    for (; batch->links_count < count; batch->links_count++) {
        batch->heights[batch->links_count] = first + (uint32_t)batch->links_count;
        batch->bodies[batch->links_count].id = script->ids[first + batch->links_count];
    }
    fetching->batches[fetching->count++] = batch;
    return batch;
}

struct batch *script_received(struct script *script, uint32_t first, uint32_t count, uint32_t peer)
{
    size_t added;
    struct batch *batch = script_batch(script, first, count);
    struct peer_message message = script_bodies(script, first, count, 0);
    assert_true(sync_batch_add_bodies(batch, &message, peer, &added));
    sync_batch_list_shares(batch, &script->sync->fetching);
    message = script_shares(script, first, count);
    assert_true(sync_batch_add_shares(batch, &message, peer, &added));
    batch->stage = BATCH_RECEIVED;
    return batch;
}

static struct peer_message message_of(const struct script *script, enum peer_message_type type)
{
    return (struct peer_message){.type = type, .items = {script->items.data, script->items.size}};
}

struct peer_message script_bodies(struct script *script, uint32_t first, uint32_t count,
                                  uint32_t grains)
{
    struct buffer body = buffer_init(CHAIN_BODY_MAX);
    write_varint(&body, grains);
    for (uint32_t i = 0; i < grains; i++)
        write_bytes(&body, &script->ids[200 + i % (SCRIPT_IDS - 200)], sizeof(struct hash256));
    buffer_reset(&script->items);
    for (uint32_t i = 0; i < count; i++)
        peer_item_write(PEER_BODIES, body.data, body.size, &script->items);
    buffer_clear(&body);
    struct peer_message message = message_of(script, PEER_BODIES);
    message.ids = (struct bytes_view){script->ids[first].bytes, count * sizeof(struct hash256)};
    return message;
}

struct peer_message script_shares(struct script *script, uint32_t first, uint32_t count)
{
    buffer_reset(&script->items);
    for (uint32_t n = first; n < first + count; n++) {
        uint8_t bytes[SHARE_SIZE];
        make_share(n, bytes);
        peer_item_write(PEER_SHARES, bytes, sizeof bytes, &script->items);
    }
    return message_of(script, PEER_SHARES);
}

struct peer_message script_share_and_stub(struct script *script, uint32_t n)
{
    script_shares(script, n, 1);
    peer_item_write(PEER_SHARES, (uint8_t[CHAIN_HEADER_SIZE]){}, CHAIN_HEADER_SIZE, &script->items);
    return message_of(script, PEER_SHARES);
}

struct peer_message script_items(struct script *script, enum peer_message_type type, size_t count,
                                 size_t size)
{
    static const uint8_t zeros[CHAIN_SHARE_MAX];
    buffer_reset(&script->items);
    for (size_t i = 0; i < count; i++)
        peer_item_write(type, zeros, size, &script->items);
    return message_of(script, type);
}

struct sync_request script_request(struct script *script, struct sync_peer *peer,
                                   enum purpose purpose)
{
    const struct request_spec spec = {.purpose = purpose, .ids = script->ids, .ids_count = 1};
    size_t i = 0;
    assert_true(sync_request_send(script->sync, peer, &spec, script->now));
    while (peer->requests[i].number != script->sync->last_request)
        i++;
    return peer->requests[i];
}

struct sync_request script_take_requests(struct script *script)
{
    struct sync_request request = {.number = 0};
    for (size_t i = 0; i < SCRIPT_PEERS; i++) {
        struct sync_peer *peer = &script->sync->peers[i];
        for (size_t k = 0; k < REQUESTS_PEER_MAX; k++) {
            if (peer->requests[k].number != 0)
                request = peer->requests[k];
            peer->requests[k].number = 0;
        }
        peer->requests_count = 0;
    }
    return request;
}
