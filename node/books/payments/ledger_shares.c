// The walk over the share-chain, the same for both coins: every valid share that meets the target
// of a block, from the root on, whether a link credits it or not.
#include "node/books/payments/ledger_state.h"
#include "node/coin/pow/target.h"

// Shares of known blocks that one call reads.
#define SHARES_AT_ONCE 8

double ledger_block_work(uint32_t bits)
{
    struct u256 target;
    if (!target_expand(bits, &target))
        return 0;
    struct u256 work = target_work(&target);
    return u256_to_double(&work);
}

static bool is_on_best_headers(const struct ledger *ledger, const struct ledger_block *block)
{
    const struct header_chain *headers = sharechain_headers(ledger->chain);
    return header_chain_is_on_branch(headers, header_chain_best(headers), block->height,
                                     &block->id) == FOUND_YES;
}

// What the pool had been credited before this share. False if the share is not present.
static bool credits_before(const struct ledger *ledger, const struct hash256 *share,
                           struct u256 *credits)
{
    struct share_view view;
    struct link_view anchor;
    if (!sharechain_share(ledger->chain, share, &view) ||
        !sharechain_link(ledger->chain, &view.anchor, &anchor))
        return false;
    *credits = anchor.credits_to;
    return true;
}

// The work credited by the pool since its previous block; below 0 if unknown.
static double work_since_last(const struct ledger *ledger, const struct ledger_block *block)
{
    const struct coin_book *book = &ledger->books[COIN_OWN];
    struct u256 until, since;
    if (!credits_before(ledger, &block->id, &until))
        return -1;
    for (size_t i = coin_book_index(book, block->height); i > 0; i--) {
        const struct ledger_block *last = book->blocks.items[i - 1];
        if (!last->upkeep.is_stored || last->state == BLOCK_ORPHANED)
            continue;
        if (!credits_before(ledger, &last->id, &since) || u256_compare(&since, &until) > 0)
            return -1;
        until = u256_subtract(&until, &since);
        return u256_to_double(&until);
    }
    return sharechain_root_height(ledger->chain) == 0 ? u256_to_double(&until) : -1;
}

// False if the header before it is missing.
static bool describe(const struct ledger *ledger, const struct share *share,
                     struct ledger_block *block)
{
    struct header header;
    bool misses_link;
    sharechain_link_verdict(ledger->chain, &block->share, &misses_link);
    block->is_link = !misses_link;
    block->payout_script = share->info.payout_script;
    block->link_height = share->info.link_height;
    if (block->coin == COIN_AUX) {
        block->height = share->aux_work.height;
        block->time = share->aux_work.time;
        return true;
    }
    header_decode(share->header, &header);
    const struct header_node *prev =
        header_chain_find(sharechain_headers(ledger->chain), &header.prev);
    if (prev == NULL)
        return false;
    block->id = block->share;
    block->height = prev->height + 1;
    block->time = header.time;
    block->bits = header.bits;
    block->work_expected = ledger_block_work(header.bits);
    block->work_done = work_since_last(ledger, block);
    return true;
}

static bool is_known(const struct coin_book *book, const struct ledger_block *facts)
{
    for (size_t i = coin_book_index(book, facts->height);
         i < book->blocks.count && book->blocks.items[i]->height == facts->height; i++) {
        const struct ledger_block *block = book->blocks.items[i];
        if (block->link_height != 0 && hash_equal(&block->share, &facts->share))
            return true;
    }
    return facts->height < book->floor;
}

static void set_aux_id(struct ledger_block *block, const struct share *share)
{
    struct buffer coinbase;
    uint8_t header[HEADER_SIZE];
    buffer_init(&coinbase, coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    aux_block_make(&share->aux_work, block->outputs, block->outputs_count, &coinbase, header);
    header_id(header, &block->id);
    buffer_clear(&coinbase);
}

// True if that took the computation of a payout list. Adds nothing if the disk does not respond.
static bool add_share(struct ledger *ledger, struct coin_book *book, const struct hash256 *id)
{
    uint64_t reads_refused = sharechain_reads_refused(ledger->chain);
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    struct ledger_block facts = {.coin = book->coin, .share = *id, .outputs = outputs};
    struct share share;
    struct hash256 pow;
    if (sharechain_share_stored(ledger->chain, id, &share, &pow) != FOUND_YES ||
        !describe(ledger, &share, &facts) || is_known(book, &facts))
        return false;
    // The window of one of a new node's first shares lies below the root. The daemon's chain
    // supplies such outputs.
    bool has_outputs = sharechain_share_outputs(ledger->chain, id, book->coin, outputs,
                                                &facts.outputs_count) == FOUND_YES;
    bool has_header = book->coin == COIN_OWN && is_on_best_headers(ledger, &facts);
    if (sharechain_reads_refused(ledger->chain) != reads_refused ||
        (book->coin == COIN_AUX && !has_outputs))
        return true;
    if (book->coin == COIN_AUX) {
        set_aux_id(&facts, &share);
        ledger_add_pair(ledger, &(struct payee){share.info.payout_script, share.info.aux_script});
    }
    struct ledger_block *block = ledger_add(ledger, &facts);
    if (has_header && !block->upkeep.is_stored)
        ledger_store_block(ledger, block);
    return true;
}

// True if the next call should follow soon.
static bool follow_shares(struct ledger *ledger, struct coin_book *book)
{
    if (book->has_dropped && book->has_tip) {
        book->has_dropped = false;
        book->next_share = 0;
    }
    for (unsigned i = 0; i < SHARES_AT_ONCE; i++) {
        uint64_t reads_refused = sharechain_reads_refused(ledger->chain);
        uint64_t next = book->next_share;
        struct hash256 id;
        book->has_read_shares = !sharechain_next_block_share(ledger->chain, book->coin, &next, &id);
        if (book->has_read_shares) {
            book->next_share = next;
            return false;
        }
        // The daemon's answers set the pace, so that no block is dropped before it is checked.
        if (book->has_tip && book->has_questions)
            return false;
        bool is_costly = add_share(ledger, book, &id);
        if (sharechain_reads_refused(ledger->chain) != reads_refused)
            return false;
        book->next_share = next;
        if (is_costly)
            break;
    }
    return true;
}

bool ledger_follow(struct ledger *ledger)
{
    uint64_t replacements = sharechain_changes(ledger->chain).replacements;
    struct link_view tip;
    bool has_more = false;
    sharechain_tip(ledger->chain, &tip);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_book *book = &ledger->books[coin];
        if (replacements != ledger->replacements)
            book->next_share = 0;
        if (!hash_equal(&tip.id, &ledger->link))
            book->strangers_due = book->strangers_ring.count;
        has_more |= ledger_scan_strangers(ledger, book);
        has_more |= ledger_pay_out_waiting(ledger, book);
        has_more |= ledger_trim(ledger, book);
        has_more |= follow_shares(ledger, book);
    }
    ledger->are_pairs_checked &= hash_equal(&tip.id, &ledger->link); // links bring pairs
    has_more |= ledger_check_pairs(ledger);
    ledger->replacements = replacements;
    ledger->link = tip.id;
    return has_more;
}
