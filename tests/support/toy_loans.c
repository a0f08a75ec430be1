#include "tests/support/toy_loans.h"

#include <assert.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"

// header = u32 height, u8 is_invalid, zeros
#define INVALID_AT 4

struct toy_loans {
    struct hash256 ids[TOY_HEADERS_MAX];
    struct toy_party parties[NET_NODES_MAX];
};

static void write_header(uint32_t height, uint8_t header[CHAIN_HEADER_SIZE])
{
    memset(header, 0, CHAIN_HEADER_SIZE);
    memcpy(header, &height, sizeof height);
}

struct network_toynet *toy_loans_new(uint64_t seed)
{
    struct network_toynet *toynet = network_toynet_new(seed);
    struct toy_loans *loans = memory_new(1, sizeof *loans);
    uint8_t header[CHAIN_HEADER_SIZE];
    for (uint32_t height = 0; height < TOY_HEADERS_MAX; height++) {
        write_header(height, header);
        sha256d_80(header, &loans->ids[height]);
    }
    toynet->context = loans;
    return toynet;
}

void toy_loans_free(struct network_toynet *toynet)
{
    free(toynet->context);
    network_toynet_free(toynet);
}

struct toy_party *toy_party(const struct network_toynet *toynet, size_t index)
{
    return &((struct toy_loans *)toynet->context)->parties[index];
}

static const struct hash256 *id_at(const struct toy_party *party, uint32_t height)
{
    return &((struct toy_loans *)party->node->toynet->context)->ids[height];
}

// `context` is that of the chain's table.
static struct toy_party *party_of(void *context)
{
    const struct net_node *node = ((struct plain_chain *)context)->context;
    return toy_party(node->toynet, node->index);
}

// TOY_HEADERS_MAX if the party does not have it.
static uint32_t height_of(const struct toy_party *party, const struct hash256 *id)
{
    for (uint32_t height = 0; height <= party->height; height++) {
        if (hash_equal(id_at(party, height), id))
            return height;
    }
    return TOY_HEADERS_MAX;
}

static bool has_header(void *context, const struct hash256 *id)
{
    return height_of(party_of(context), id) != TOY_HEADERS_MAX;
}

static size_t header_locator(void *context, struct hash256 *ids)
{
    const struct toy_party *party = party_of(context);
    ids[0] = *id_at(party, party->has_heavier_branch ? party->heavier_mark : party->height);
    ids[1] = *id_at(party, 0);
    return 2;
}

static enum found headers_after(void *context, const struct hash256 *wanted,
                                const struct locator *locator, size_t count_max, struct buffer *out)
{
    const struct toy_party *party = party_of(context);
    uint8_t header[CHAIN_HEADER_SIZE];
    uint32_t last = wanted == nullptr ? party->height : height_of(party, wanted);
    if (party->hides_headers || last == TOY_HEADERS_MAX)
        return FOUND_NO;
    if (!mono_is_due(party->answers_at, net_now(party->node)))
        return FOUND_LATER;
    uint32_t first = height_of(party, &locator->ids[0]) + 1;
    for (uint32_t height = first; height <= last && height - first < count_max; height++) {
        write_header(height, header);
        header[INVALID_AT] = party->spoils_headers;
        write_bytes(out, header, sizeof header);
    }
    return FOUND_YES;
}

static enum verdict add_headers(void *context, uint32_t, const uint8_t *headers, size_t count,
                                struct now)
{
    struct toy_party *party = party_of(context);
    party->header_answers++;
    for (const uint8_t *header = headers; count-- > 0; header += CHAIN_HEADER_SIZE) {
        uint32_t height;
        memcpy(&height, header, sizeof height);
        if (header[INVALID_AT] != 0 || height >= TOY_HEADERS_MAX)
            return VERDICT_INVALID;
        if (height > party->height + 1)
            return VERDICT_UNKNOWN;
        party->height += height > party->height;
    }
    return VERDICT_VALID;
}

static uint64_t hash_ahead(void *context, const uint8_t *)
{
    return ++party_of(context)->hashed_ahead;
}

static bool is_ready(void *context, uint64_t hashes)
{
    const struct toy_party *party = party_of(context);
    return hashes == 0 || mono_is_due(party->ready_at, net_now(party->node));
}

static struct loan_check check(void *context, enum coin coin, const struct bytes_view *bytes)
{
    struct toy_party *party = context;
    struct toy_template lent;
    party->borrowed[coin].checks++;
    if (bytes->size != sizeof lent)
        return (struct loan_check){.verdict = LOAN_INVALID};
    memcpy(&lent, bytes->data, sizeof lent);
    if (lent.height >= TOY_HEADERS_MAX || lent.verdict > LOAN_INVALID)
        return (struct loan_check){.verdict = LOAN_INVALID};
    struct loan_check result = {lent.verdict, *id_at(party, lent.height),
                                u256_from_u64(lent.height)};
    if (lent.verdict == LOAN_CURRENT && lent.height != party->height)
        result.verdict = lent.height < party->height ? LOAN_BEHIND : LOAN_LACKS_HEADER;
    return result;
}

static size_t index_of(const struct toy_party *party, const struct loan_lender *lender)
{
    const struct network_toynet *toynet = party->node->toynet;
    size_t index = 0;
    while (index < toynet->nodes_count &&
           !hash_equal(&toynet->nodes[index].identity.id.hash, &lender->id.hash))
        index++;
    assert(index < NET_NODES_MAX); // the first unused index stands for a scripted peer
    return index;
}

static void on_template(void *context, enum coin coin, const struct loan_lender *lender,
                        const struct bytes_view *bytes)
{
    struct toy_party *party = context;
    struct toy_borrowed *borrowed = &party->borrowed[coin];
    size_t index = index_of(party, lender);
    assert(check(party, coin, bytes).verdict <= LOAN_BEHIND);
    borrowed->loans[index] += borrowed->lender != index;
    borrowed->lender = index;
    borrowed->templates++;
    memcpy(&borrowed->newest, bytes->data, sizeof borrowed->newest);
}

static void on_left(void *context, enum coin coin, const struct loan_lender *lender,
                    enum loan_end end, bool is_lost)
{
    struct toy_party *party = context;
    struct toy_borrowed *borrowed = &party->borrowed[coin];
    size_t index = index_of(party, lender);
    assert(is_lost == (index == borrowed->lender));
    borrowed->ends[index][end]++;
    borrowed->faults += loan_end_is_fault(end);
    borrowed->losses += is_lost;
    if (is_lost)
        borrowed->lender = TOY_NO_LENDER;
}

static void on_handed_over(void *context, const struct loan_block *block, enum loan_receipt receipt)
{
    ((struct toy_party *)context)->borrowed[block->coin].receipts[receipt]++;
}

static void on_tips(void *context, const struct hash256 *, size_t count)
{
    struct toy_party *party = context;
    party->tips = count;
}

static void on_lent(void *context, enum coin)
{
    ((struct toy_party *)context)->lent++;
}

static enum loan_receipt on_block(void *context, enum coin, const struct bytes_view *bytes)
{
    struct toy_party *party = context;
    party->blocks++;
    party->block_size = bytes->size;
    return party->receipt;
}

static void on_aux_answer(void *context, const struct hash256 *, const enum loan_place *places,
                          size_t count)
{
    struct toy_party *party = context;
    party->aux_answers++;
    memcpy(party->places, places, count * sizeof *places);
}

static bool on_aux_question(void *, const struct hash256 *ids, enum loan_place *places,
                            size_t count)
{
    for (size_t i = 0; i < count; i++)
        places[i] = ids[i].bytes[0];
    return true;
}

struct toy_party *toy_party_add(struct network_toynet *toynet)
{
    struct net_node *node = net_add(toynet);
    struct toy_party *party = toy_party(toynet, node->index);
    struct network_chain *table = &node->chain.table;
    party->node = node;
    for (enum coin coin = 0; coin < COINS_COUNT; coin++)
        party->borrowed[coin].lender = TOY_NO_LENDER;
    table->has_header = has_header;
    table->header_locator = header_locator;
    table->headers_after = headers_after;
    table->add_headers = add_headers;
    table->hash_ahead = hash_ahead;
    table->is_ready = is_ready;
    node->config.borrower = (struct loan_borrower_events){
        party, check, on_template, on_left, on_handed_over, on_tips, on_aux_answer};
    node->config.lender = (struct loan_lender_events){party, on_lent, on_block, on_aux_question};
    return party;
}

void toy_lend(struct toy_party *party, enum coin coin, struct toy_template block_template)
{
    const struct bytes_view bytes = {(const uint8_t *)&block_template, sizeof block_template};
    network_lend(party->node->network, coin, &bytes);
}

void toy_hand_over(struct toy_party *party, const struct node_id *lender, size_t size)
{
    static const uint8_t bytes[LOAN_BLOCK_MAX];
    const struct loan_block block = {.lender = *lender, .bytes = {bytes, size}};
    network_hand_over(party->node->network, &block);
}
