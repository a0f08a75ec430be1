// Any sequence of peers that come and go, templates, headers, found blocks, receipts, questions
// about auxiliary blocks and time at a borrower. The invariants: only allowed peers lend and are
// heard, the node gets only usable templates and a consistent series of lenders, each found block
// ends once, a question has at most one answer, and an idle borrower has no deadline.
//
// An operation is two bytes: its kind and the peer, then an argument.
#include <assert.h>
#include <string.h>
#include "dht/loans/peer_borrower.h"
#include "tests/support/seeded.h"

#define PEERS          16
#define OPERATIONS_MAX 2000

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum operation {
    CONNECT,
    WANT,
    TEMPLATE,
    HEADERS,
    FIND,
    RECEIPT,
    ACCUSE,
    ASK,
    ANSWER,
    WAIT,
    OPERATIONS
};

struct trial {
    struct peer_borrower *borrower;
    struct now now;
    uint32_t numbers[PEERS]; // 0: closed
    uint32_t last_number;
    uint8_t lenders[COINS_COUNT]; // place of the present one, plus 1
    unsigned found, ended, asked, answered;
    struct node_id sender; // of the last message
    bool has_header;       // the last one of the answer
    bool is_ready;
    struct loan_trust trust;
};

static struct node_id id_of(unsigned place)
{
    return (struct node_id){{{(uint8_t)(place + 1)}}};
}

static bool is_outbound(unsigned place)
{
    return place < PEERS - 2;
}

static size_t list_peers(void *context, struct loan_peer peers[PEER_BORROWER_PEERS_MAX])
{
    const struct trial *trial = context;
    size_t count = 0;
    for (unsigned i = 0; i < PEERS; i++) {
        if (trial->numbers[i] != 0)
            peers[count++] =
                (struct loan_peer){trial->numbers[i], is_outbound(i), {.id = id_of(i)}, i % 4 != 3};
    }
    return count;
}

static bool take(void *context, uint32_t peer, enum transport_lane lane,
                 enum peer_message_type type, struct shared_bytes *bytes)
{
    const struct trial *trial = context;
    struct peer_message message;
    bool is_decoded = peer_message_decode((uint8_t)type, bytes->data, bytes->size, &message);
    assert(is_decoded && lane == TRANSPORT_LANE_URGENT && peer <= trial->last_number);
    for (unsigned i = 3; i < PEERS; i += 4)
        assert(type != PEER_GET_AUX_IDS || peer != trial->numbers[i]);
    return true;
}

static void ignore_fault(void *, uint32_t, enum peer_fault fault, struct now)
{
    assert(fault == PEER_FAULT_BAD_HEADERS);
}

static void hold(void *context, uint32_t peer, struct mono_time until)
{
    assert(peer != 0 && !mono_is_due(until, ((struct trial *)context)->now));
}

static void dial(void *context, const struct node_id *id, struct now)
{
    assert(((struct trial *)context)->numbers[id->hash.bytes[0] - 1] == 0);
}

static void ignore_wish(void *, bool, struct now)
{
}

// A template is one byte: its coin, verdict and rank.
static struct loan_check check(void *, enum coin coin, const struct bytes_view *bytes)
{
    assert(bytes->size == 1 && bytes->data[0] % 2 == coin);
    return (struct loan_check){.verdict = bytes->data[0] / 2 % (LOAN_INVALID + 1),
                               .rank = u256_from_u64(bytes->data[0] / 64)};
}

static void on_template(void *context, enum coin coin, const struct loan_lender *lender,
                        const struct bytes_view *bytes)
{
    struct trial *trial = context;
    unsigned place = lender->id.hash.bytes[0] - 1u;
    assert(check(trial, coin, bytes).verdict <= LOAN_BEHIND);
    assert(trial->numbers[place] != 0);
    assert(trial->trust.trusts_all || loan_trust_names(&trial->trust, &lender->id.hash));
    trial->lenders[coin] = lender->id.hash.bytes[0];
}

static void on_tips(void *context, const struct hash256 *, size_t count)
{
    const struct trial *trial = context;
    assert(count <= PEERS && trial->lenders[COIN_OWN] == 0);
}

static void on_left(void *context, enum coin coin, const struct loan_lender *lender, enum loan_end,
                    bool is_lost)
{
    struct trial *trial = context;
    assert(is_lost == (trial->lenders[coin] == lender->id.hash.bytes[0]));
    if (is_lost)
        trial->lenders[coin] = 0;
}

// Handlers may call the borrower.
static void on_handed_over(void *context, const struct loan_block *block, enum loan_receipt receipt)
{
    struct trial *trial = context;
    trial->ended++;
    if (receipt == LOAN_RECEIPT_INVALID)
        peer_borrower_leave(trial->borrower, block->coin, &block->lender);
}

static void on_aux_ids(void *context, const struct hash256 *, const enum loan_place *places,
                       size_t count)
{
    struct trial *trial = context;
    trial->answered++;
    assert(trial->answered <= trial->asked && count == 1 && places[0] <= LOAN_PLACE_REPLACED);
    assert(trial->trust.trusts_all || loan_trust_names(&trial->trust, &trial->sender.hash));
}

static size_t header_locator(void *, struct hash256 *ids)
{
    ids[0] = (struct hash256){};
    return 1;
}

static bool has_header(void *context, const struct hash256 *)
{
    return ((struct trial *)context)->has_header;
}

static enum verdict add_headers(void *context, uint32_t, const uint8_t *headers, size_t count,
                                struct now)
{
    bool is_valid = headers[count * CHAIN_HEADER_SIZE - 1] == 0;
    ((struct trial *)context)->has_header = is_valid;
    return is_valid ? VERDICT_VALID : VERDICT_INVALID;
}

static uint64_t hash_ahead(void *context, const uint8_t *header)
{
    ((struct trial *)context)->is_ready = false;
    return header[CHAIN_HEADER_SIZE - 1];
}

static bool is_ready(void *context, uint64_t)
{
    return ((struct trial *)context)->is_ready;
}

static void open_or_close(struct trial *trial, unsigned place)
{
    uint32_t number = trial->numbers[place];
    trial->numbers[place] = number == 0 ? ++trial->last_number : 0;
    if (number == 0)
        peer_borrower_peer_opened(trial->borrower);
    else
        peer_borrower_peer_closed(trial->borrower, number);
}

static void receive(struct trial *trial, unsigned place, const struct peer_message *message)
{
    trial->sender = id_of(place);
    if (trial->numbers[place] != 0)
        peer_borrower_receive(trial->borrower, trial->numbers[place], message, trial->now);
}

static void receive_headers(struct trial *trial, unsigned place, uint8_t argument)
{
    uint8_t headers[64 * CHAIN_HEADER_SIZE];
    memset(headers, argument >= 192, sizeof headers);
    trial->has_header = false;
    receive(trial, place,
            &(struct peer_message){.type = PEER_HEADERS,
                                   .items = {headers, argument % 64u * CHAIN_HEADER_SIZE}});
}

static void pass_time(struct trial *trial, int64_t ms)
{
    trial->now.mono.ms += ms;
    trial->is_ready = true;
    peer_borrower_step(trial->borrower, trial->now);
}

static void perform(struct trial *trial, enum operation operation, unsigned place, uint8_t argument)
{
    const enum coin coin = argument % 2;
    const struct node_id id = id_of(place);
    switch (operation) {
    case CONNECT:
        open_or_close(trial, place);
        return;
    case WANT:
        trial->trust = (struct loan_trust){.named = {id},
                                           .named_count = argument / 4 % 2,
                                           .trusts_all = argument / 8 % 3 == 0,
                                           .allows_empty_blocks = argument / 8 % 3 == 1};
        peer_borrower_trust(trial->borrower, &trial->trust);
        peer_borrower_want(trial->borrower, coin, argument >= 2);
        return;
    case TEMPLATE:
        receive(trial, place,
                &(struct peer_message){.type = PEER_TEMPLATE,
                                       .coin = coin,
                                       .block_template = {&argument, argument < 240}});
        return;
    case HEADERS:
        receive_headers(trial, place, argument);
        return;
    case FIND:
        trial->found++;
        peer_borrower_hand_over(
            trial->borrower,
            &(struct loan_block){.coin = coin, .lender = id, .bytes = {&argument, 1}});
        return;
    case RECEIPT:
        receive(trial, place,
                &(struct peer_message){.type = PEER_RECEIPT,
                                       .request = trial->found - argument % 8u,
                                       .receipt = argument / 8u % 8});
        return;
    case ACCUSE:
        peer_borrower_leave(trial->borrower, coin, &id);
        return;
    case ASK:
        trial->asked++;
        peer_borrower_ask_aux_ids(trial->borrower, &id.hash, 1);
        return;
    case ANSWER:
        receive(trial, place,
                &(struct peer_message){.type = PEER_AUX_IDS,
                                       .ids = {id.hash.bytes, sizeof id.hash.bytes},
                                       .items = {&argument, 1}});
        return;
    case WAIT:
    case OPERATIONS:
        pass_time(trial, argument == UINT8_MAX ? LOAN_AVOID_MS : argument * 100);
        return;
    }
}

static void settle(struct trial *trial)
{
    for (unsigned rounds = 0; peer_borrower_has_news(trial->borrower); rounds++) {
        assert(rounds < 4);
        peer_borrower_step(trial->borrower, trial->now);
    }
    assert(!mono_is_due(peer_borrower_next_deadline(trial->borrower), trial->now));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct seeded seeded = {1};
    struct env env = seeded_env(&seeded);
    struct trial trial = {.now.mono = {1}};
    const struct network_chain chain = {.context = &trial,
                                        .has_header = has_header,
                                        .add_headers = add_headers,
                                        .header_locator = header_locator,
                                        .hash_ahead = hash_ahead,
                                        .is_ready = is_ready};
    const struct peer_borrower_config config = {
        .chain = &chain,
        .node = {&trial, check, on_template, on_left, on_handed_over, on_tips, on_aux_ids},
        .context = &trial,
        .send = take,
        .fault = ignore_fault,
        .list_peers = list_peers,
        .hold = hold,
        .dial = dial,
        .peers_wanted = ignore_wish};
    trial.borrower = peer_borrower_new(&env, &config);
    for (size_t i = 0; i + 1 < size && i < 2 * OPERATIONS_MAX; i += 2) {
        perform(&trial, data[i] % OPERATIONS, data[i] / OPERATIONS % PEERS, data[i + 1]);
        settle(&trial);
    }
    for (enum coin coin = 0; coin < COINS_COUNT; coin++)
        peer_borrower_want(trial.borrower, coin, false);
    pass_time(&trial, LOAN_HAND_OVER_MS);
    settle(&trial);
    assert(trial.ended == trial.found && trial.lenders[COIN_OWN] + trial.lenders[COIN_AUX] == 0);
    assert(peer_borrower_next_deadline(trial.borrower).ms == MONO_NEVER.ms);
    peer_borrower_free(trial.borrower);
    seeded_env_clear(&env);
    return 0;
}
