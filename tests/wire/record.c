// build/tests/record: a conversation of six nodes, as docs/protocol/wire.md describes it, for
// tests/wire/run. They find each other by datagrams, and one by a knock over TCP. Four join late
// and fetch the chain, one of them by a knock, a block is found, one borrows a template and hands
// over a block and asks about auxiliary ones, one stops.
// Everything is seeded, so that the same bytes come each time.
//
// A line for each fact, words separated by blanks, bytes in hex:
//   pool ID                              the pool id
//   keys NODE TRANSPORT_SECRET DHT_SECRET
//   ephemeral SECRET                     a secret that one of the nodes drew for a handshake
//   datagram FROM TO BYTES
//   stream NUMBER FROM TO BYTES          in the order sent; the first sender is the initiator
//   sent NODE TYPE COUNT                 what the node itself counted: messages by frame type
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "tests/support/toy_loans.h"

#define NODES         6 // one more than are pushed shares: some are choked
#define SHARES_BEFORE 900
#define SHARES_AFTER  20
#define BLOCK_SIZE    40000

static void print_hex(const void *data, size_t size)
{
    char *text = malloc(2 * size + 1);
    if (text == nullptr)
        abort();
    hex_encode(data, size, text);
    printf(" %s", text);
    free(text);
}

// Keys have this size, and so do a few other things: the reader finds out which are ephemeral.
static void draw(void *context, void *out, size_t size)
{
    seeded_random(context, out, size);
    if (size != 32)
        return;
    printf("ephemeral");
    print_hex(out, size);
    printf("\n");
}

static void watch(size_t from, size_t to, const size_t *pipe, const void *data, size_t size)
{
    if (pipe == nullptr)
        printf("datagram %zu %zu", from, to);
    else
        printf("stream %zu %zu %zu", *pipe, from, to);
    print_hex(data, size);
    printf("\n");
}

static void print_keys(const struct network_toynet *toynet)
{
    printf("pool");
    print_hex(toynet->membership.pool_id.bytes, 32);
    printf("\n");
    for (size_t i = 0; i < toynet->nodes_count; i++) {
        const struct identity *identity = &toynet->nodes[i].identity;
        printf("keys %zu", i);
        print_hex(identity->transport_secret, sizeof identity->transport_secret);
        print_hex(identity->dht_secret, sizeof identity->dht_secret);
        printf("\n");
    }
}

// The first nodes take turns.
static void mine(struct network_toynet *toynet, size_t nodes, unsigned shares)
{
    for (unsigned i = 0; i < shares; i++) {
        net_mine(&toynet->nodes[i % nodes], i % 3 != 0);
        net_run(toynet, 500);
    }
}

static void find_block(struct net_node *finder)
{
    static uint8_t block[BLOCK_SIZE];
    struct hash256 id = net_mine(finder, false);
    const struct plain_share *share = &finder->chain.shares[finder->chain.count - 1];
    const struct new_share found = {
        .id = id, .bytes = share->bytes, .size = PLAIN_SHARE_SIZE, .is_own = true};
    memcpy(block, share->bytes + 1, CHAIN_HEADER_SIZE);
    const struct chain_block whole = {COIN_OWN, block, sizeof block};
    network_block_found(finder->network, &found, &whole, net_now(finder));
}

// The lender is node 0, whose template builds on a header that the borrower lacks.
static void borrow(struct network_toynet *toynet, size_t index)
{
    struct toy_party *lender = toy_party(toynet, 0);
    struct toy_party *borrower = toy_party(toynet, index);
    lender->height = 1;
    toy_lend(lender, COIN_OWN, (struct toy_template){.height = 1});
    const struct loan_trust trust = {.named = {lender->node->identity.id}, .named_count = 1};
    network_trust(borrower->node->network, &trust);
    network_borrow(borrower->node->network, COIN_OWN, true);
    net_run(toynet, 2000);
    toy_hand_over(borrower, &lender->node->identity.id, BLOCK_SIZE);
    static const uint8_t empty[BLOCK_SIZE];
    const struct loan_offer offer = {.block = {empty, sizeof empty}};
    network_offer_block(borrower->node->network, &offer);
    network_borrow(borrower->node->network, COIN_OWN, false);
    net_run(toynet, 2000);
    network_withdraw_block(borrower->node->network, &offer.id);
    if (borrower->borrowed[COIN_OWN].templates != 1 || lender->blocks != 1)
        abort();
}

static void ask_about_aux_blocks(struct network_toynet *toynet, size_t index)
{
    struct toy_party *borrower = toy_party(toynet, index);
    const struct hash256 ids[] = {{{LOAN_PLACE_MATURE}}, {{LOAN_PLACE_REPLACED}}};
    toy_lend(toy_party(toynet, 0), COIN_AUX, (struct toy_template){.height = 1});
    network_borrow(borrower->node->network, COIN_AUX, true);
    net_run(toynet, 2000);
    network_ask_aux_ids(borrower->node->network, ids, 2);
    net_run(toynet, 2000);
    if (borrower->aux_answers != 1)
        abort();
}

static void print_counts(const struct net_node *node)
{
    struct network_stats stats = network_stats(node->network);
    for (unsigned i = 0; i < NETWORK_TYPES_COUNT; i++) {
        if (stats.traffic[i].messages_sent > 0)
            printf("sent %zu %u %llu\n", node->index, PEER_HELLO + i,
                   (unsigned long long)stats.traffic[i].messages_sent);
    }
}

int main(void)
{
    if (sodium_init() < 0)
        return 1;
    struct network_toynet *toynet = toy_loans_new(1);
    for (size_t i = 0; i < NODES; i++)
        toy_party_add(toynet);
    print_keys(toynet);
    toynet->env.random = draw;
    toynet->watch = watch;
    net_start(&toynet->nodes[0]);
    net_start(&toynet->nodes[1]);
    net_run(toynet, 5000);
    mine(toynet, 2, SHARES_BEFORE);
    const struct network_seed without_key = {.endpoint = toynet->nodes[0].endpoint};
    toynet->nodes[NODES - 1].config.seeds = &without_key;
    toynet->nodes[NODES - 1].config.seeds_count = 1;
    toynet->nodes[2].blocks_udp = true;
    net_start(&toynet->nodes[2]);
    net_run(toynet, 150000); // until it asks for records
    for (size_t i = 3; i < NODES; i++)
        net_start(&toynet->nodes[i]);
    net_run(toynet, 30000);
    mine(toynet, NODES, SHARES_AFTER);
    find_block(&toynet->nodes[2]);
    net_run(toynet, 10000);
    borrow(toynet, 3);
    ask_about_aux_blocks(toynet, 3);
    network_stop(toynet->nodes[1].network, net_now(&toynet->nodes[1]));
    for (size_t i = 0; i < NODES; i++)
        print_counts(&toynet->nodes[i]);
    toy_loans_free(toynet);
    return 0;
}
