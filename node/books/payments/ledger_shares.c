// Finds the pool's blocks in the share-chain, in the same way for both coins: every valid share
// that meets the target of a block counts, whether a link credits it or not. The walk is not saved.
// It begins at the root after each start, and skips the blocks that the ledger already has.
#include <math.h>
#include "node/books/payments/ledger_state.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"

// The most shares that one call reads. It ends earlier after a new block, whose payout list takes
// long to compute.
#define SHARES_AT_ONCE 8
// Dogecoin's difficulty rises by at most a third with each block.
#define HARDER_MAX 4

double ledger_block_work(uint32_t bits)
{
    struct u256 work = target_bits_work(bits);
    return u256_to_double(&work);
}

static enum found find_on_best_headers(const struct ledger *ledger,
                                       const struct ledger_block *block)
{
    const struct header_chain *headers = sharechain_headers(ledger->chain);
    return header_chain_is_on_branch(headers, header_chain_best(headers), block->height,
                                     &block->id);
}

double ledger_fast_work(const struct ledger *ledger, const struct link_view *until)
{
    struct pace pace = ledger_pace(ledger, COIN_OWN);
    uint32_t slow = sharechain_root_height(ledger->chain), fast = until->height;
    struct link_view link;
    if (!pace_is_fast(pace, until->tip_height + 1))
        return 0;
    while (slow + 1 < fast) {
        uint32_t middle = slow + (fast - slow) / 2;
        if (sharechain_link_at(ledger->chain, middle, &link) &&
            !pace_is_fast(pace, link.tip_height + 1))
            slow = middle;
        else
            fast = middle;
    }
    if (!sharechain_link_at(ledger->chain, slow, &link) ||
        u256_compare(&link.credits_to, &until->credits_to) > 0)
        return 0;
    struct u256 work = u256_subtract(&until->credits_to, &link.credits_to);
    return u256_to_double(&work);
}

// False if the share is not present.
static bool find_anchor(const struct ledger *ledger, const struct hash256 *share,
                        struct link_view *anchor)
{
    struct share_view view;
    return sharechain_share(ledger->chain, share, &view) &&
           sharechain_link(ledger->chain, &view.anchor, anchor);
}

// An easy block needs no luck, so it has none, and ends no round of work.
static bool is_easy(const struct ledger *ledger, const struct ledger_block *block)
{
    return chain_bits_are_easy(sharechain_pool(ledger->chain)->chain, block->bits);
}

// The work credited from the pool's last block below this height up to a link; below 0 if unknown.
static double work_since_last(const struct ledger *ledger, int64_t height,
                              const struct link_view *until)
{
    const struct coin_book *book = &ledger->books[COIN_OWN];
    struct link_view since;
    for (size_t i = coin_book_index(book, height); i > 0; i--) {
        const struct ledger_block *last = book->blocks.items[i - 1];
        if (!ledger_is_pool_block(last) || last->state == BLOCK_ORPHANED || is_easy(ledger, last))
            continue;
        if (!find_anchor(ledger, &last->id, &since) ||
            u256_compare(&since.credits_to, &until->credits_to) > 0)
            return -1;
        struct u256 work = u256_subtract(&until->credits_to, &since.credits_to);
        return u256_to_double(&work);
    }
    return sharechain_root_height(ledger->chain) == 0 ? u256_to_double(&until->credits_to) : -1;
}

static double find_work_done(const struct ledger *ledger, const struct ledger_block *block,
                             struct pace pace)
{
    struct link_view anchor;
    if (is_easy(ledger, block) || !find_anchor(ledger, &block->id, &anchor))
        return -1;
    double all = work_since_last(ledger, block->height, &anchor);
    double fast = fmin(all, ledger_fast_work(ledger, &anchor));
    return fast + (all - fast) / pace_blocks_per_level(pace, block->height);
}

// Fills in what the share says of its block. False if the header of the previous block is missing,
// so that the height is unknown.
static bool describe(const struct ledger *ledger, const struct share *share,
                     struct ledger_block *block)
{
    bool misses_link;
    sharechain_link_verdict(ledger->chain, &block->share, &misses_link);
    block->is_link = !misses_link;
    block->payout_script = share->info.payout_script;
    block->link_height = share->info.link_height;
    struct header header = header_decode(share->header);
    block->share_time = header.time;
    if (block->coin == COIN_AUX) {
        block->height = share->aux_work.height;
        block->time = share->aux_work.time;
        block->bits = share->aux_work.bits;
        block->work_expected = ledger_block_work(block->bits);
        return true;
    }
    const struct header_node *prev =
        header_chain_find(sharechain_headers(ledger->chain), &header.prev);
    if (prev == nullptr)
        return false;
    block->id = block->share;
    block->height = prev->height + 1;
    block->time = header.time;
    block->bits = header.bits;
    block->work_expected = ledger_block_work(header.bits);
    block->work_done = find_work_done(ledger, block, prev->pace);
    return true;
}

// True if the ledger has read this share before, or if its block is too old to keep.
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

// Sets the ids of the auxiliary block that has these outputs, and makes its header.
static void make_aux_block(struct ledger_block *block, const struct share *share,
                           uint8_t header[HEADER_SIZE])
{
    struct buffer coinbase = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    aux_block_make(&share->aux_work, block->outputs, block->outputs_count, &coinbase, header);
    block->id = header_id(header);
    block->txid = sha256d(coinbase.data, coinbase.size);
    buffer_clear(&coinbase);
}

// Reads the commitment of the share's coinbase, in a pool with an auxiliary chain.
static enum found find_commitment(struct ledger *ledger, const struct share *share,
                                  const struct hash256 *id, uint8_t commitment[COINBASE_AUX_SIZE])
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    struct ledger_block aux = {.outputs = outputs};
    uint8_t header[HEADER_SIZE];
    enum found found =
        sharechain_share_outputs(ledger->chain, id, COIN_AUX, outputs, &aux.outputs_count);
    if (found != FOUND_YES)
        return found;
    make_aux_block(&aux, share, header);
    aux_commitment(header, commitment);
    return FOUND_YES;
}

// Sets the txid of a block of the pool's own chain that has its outputs.
static enum found find_txid(struct ledger *ledger, const struct share *share,
                            struct ledger_block *block)
{
    uint8_t commitment[COINBASE_AUX_SIZE];
    enum found found =
        share->has_aux_work ? find_commitment(ledger, share, &block->share, commitment) : FOUND_YES;
    if (found != FOUND_YES)
        return found;
    struct share_view view;
    if (!sharechain_share(ledger->chain, &block->share, &view))
        return FOUND_NO;
    const uint8_t *own_aux = share->info.has_aux ? share->info.aux : nullptr;
    const struct coinbase_spec spec = {
        .height = block->height,
        .is_final = pace_is_fast(view.pace, block->height),
        .aux = share->has_aux_work ? commitment : own_aux,
        .outputs = block->outputs,
        .outputs_count = block->outputs_count,
        .witness_commitment = share->has_witness ? &share->witness_commitment : nullptr};
    struct coinbase_prefix prefix;
    struct buffer bytes = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    coinbase_write_prefix(&spec, &bytes);
    coinbase_prefix_init(&prefix, bytes.data, bytes.size, share->is_early);
    struct hash256 info_hash = share_info_hash(&share->info);
    coinbase_txid(&prefix, &(struct coinbase_end){&info_hash, share->extranonce, block->height},
                  &block->txid);
    buffer_clear(&bytes);
    return FOUND_YES;
}

// FOUND_YES: a payout list was computed, which is enough work for one turn. FOUND_NO: the share was
// skipped. FOUND_LATER: nothing was added, and the share has to be read again.
static enum found add_share(struct ledger *ledger, struct coin_book *book, const struct hash256 *id,
                            uint32_t signs)
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    struct ledger_block facts = {
        .coin = book->coin, .share = *id, .outputs = outputs, .loss.signs = signs};
    struct share share;
    uint8_t header[HEADER_SIZE];
    enum found found = sharechain_share_stored(ledger->chain, id, &share, &facts.pow);
    if (found != FOUND_YES)
        return found;
    if (!describe(ledger, &share, &facts) || is_known(book, &facts))
        return FOUND_NO;
    // A new node cannot compute the outputs of its first shares, because their windows reach below
    // its root. The scan supplies those. An auxiliary block's id depends on its outputs, so such a
    // block is left to the scan altogether.
    found = sharechain_share_outputs(ledger->chain, id, book->coin, outputs, &facts.outputs_count);
    if (book->coin == COIN_AUX && found == FOUND_YES) {
        make_aux_block(&facts, &share, header);
        pair_book_add_foreign(ledger->pairs,
                              &(struct payee){share.info.payout_script, share.info.aux_script});
        ledger_add(ledger, &facts);
    }
    if (book->coin == COIN_AUX && found == FOUND_NO)
        coin_book_miss_block(book, facts.time);
    if (book->coin == COIN_AUX || found == FOUND_LATER)
        return found == FOUND_LATER ? FOUND_LATER : FOUND_YES;
    enum found on_best = find_on_best_headers(ledger, &facts);
    if (on_best == FOUND_LATER ||
        (found == FOUND_YES && find_txid(ledger, &share, &facts) == FOUND_LATER))
        return FOUND_LATER;
    struct ledger_block *block = ledger_add(ledger, &facts);
    // The headers prove that the block was in the chain. It is stored now, because its share may be
    // pruned before a daemon answers.
    if (on_best == FOUND_YES && !block->upkeep.is_stored)
        ledger_store_block(ledger, block);
    return FOUND_YES;
}

bool ledger_follow_shares(struct ledger *ledger, struct coin_book *book)
{
    // Blocks that were dropped for lack of a daemon are read again, now that they can be checked.
    if (book->has_dropped && book->has_tip) {
        book->has_dropped = false;
        book->next_share = 0;
    }
    for (unsigned i = 0; i < SHARES_AT_ONCE; i++) {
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
        enum found added = add_share(ledger, book, &id, 0);
        if (added == FOUND_LATER)
            return false;
        book->next_share = next;
        if (added == FOUND_YES)
            break;
    }
    return true;
}

// The bits that the daemon requires instead of the claimed ones; 0 if those may be right.
static uint32_t find_true_bits(const struct tip_trail *trail, const struct new_share *news)
{
    const struct aux_work *aux = &news->share->aux_work;
    const struct trail_tip *prev = tip_trail_find(trail, (int64_t)aux->height - 1);
    if (prev != nullptr && hash_equal(&prev->id, &aux->prev))
        return prev->bits == aux->bits ? 0 : prev->bits;
    // A miner without an auxiliary address earns nothing there, and its node may have no template.
    if (news->is_fetched || news->share->info.aux_script.size == 0)
        return 0;
    uint32_t bits = trail->tips[trail->count - 1].bits;
    double claimed = ledger_block_work(aux->bits);
    return claimed == 0 || claimed > HARDER_MAX * ledger_block_work(bits) ? bits : 0;
}

void ledger_note_share(struct ledger *ledger, const struct new_share *news)
{
    const struct loss_tracker *tracker = &ledger->books[COIN_AUX].losses;
    uint32_t bits = tracker->witness == WITNESS_DAEMON ? find_true_bits(&tracker->trail, news) : 0;
    if (bits != 0)
        ledger->suspects[ring_push(&ledger->suspects_ring, SUSPECTS_MAX)] =
            (struct suspect_share){news->id, bits};
}

bool ledger_follow_suspects(struct ledger *ledger)
{
    struct ring *ring = &ledger->suspects_ring;
    for (unsigned i = 0; i < SHARES_AT_ONCE && ring->count > 0; i++) {
        const struct suspect_share *suspect = &ledger->suspects[ring_at(ring, 0, SUSPECTS_MAX)];
        struct share share;
        struct hash256 pow;
        enum found found = sharechain_share_stored(ledger->chain, &suspect->id, &share, &pow);
        bool is_hidden = found == FOUND_YES && target_bits_are_met(&pow, suspect->bits) &&
                         !target_bits_are_met(&pow, share.aux_work.bits);
        if (is_hidden)
            found = add_share(ledger, &ledger->books[COIN_AUX], &suspect->id, SIGN_FALSE_BITS);
        if (found == FOUND_LATER)
            return false;
        ring_pop(ring, SUSPECTS_MAX);
        if (is_hidden)
            break;
    }
    return ring->count > 0;
}

// False if a read is pending.
static bool compare_with_headers(struct ledger *ledger, struct ledger_block *block)
{
    int64_t best_height = header_chain_best(sharechain_headers(ledger->chain))->height;
    enum found on_best = find_on_best_headers(ledger, block);
    if (on_best == FOUND_LATER)
        return false;
    // A block of an earlier pool can be older than the first header of this one.
    bool is_covered = block->height >= (int64_t)sharechain_pool(ledger->chain)->anchor_height &&
                      block->height <= best_height;
    bool has_lost = is_covered || ledger_is_outworked(ledger, block);
    block->upkeep.headers = on_best == FOUND_YES ? HEADERS_HAVE_IT
                            : has_lost           ? HEADERS_HAVE_OTHER
                                                 : HEADERS_UNKNOWN;
    // Its header has come after its share, so add_share has not stored it.
    if (on_best == FOUND_YES && block->link_height != 0 && !block->upkeep.is_stored)
        ledger_store_block(ledger, block);
    return true;
}

void ledger_follow_headers(struct ledger *ledger)
{
    struct coin_book *book = &ledger->books[COIN_OWN];
    const struct header_node *best = header_chain_best(sharechain_headers(ledger->chain));
    if (hash_equal(&book->header, &best->id))
        return;
    for (size_t i = book->blocks.count; i > 0; i--) {
        struct ledger_block *block = book->blocks.items[i - 1];
        // Old headers are only on the disk, and no reorganisation reaches them.
        bool is_decided =
            block->upkeep.headers != HEADERS_UNKNOWN && !ledger_is_recent(best, block->height);
        // The daemon that has orphaned a block may itself be on a dead fork. Own finds are left
        // out: each has a record already, and an old one has no outputs left to store.
        bool is_open = block->state == BLOCK_PENDING || block->state == BLOCK_VOUCHED ||
                       (block->state == BLOCK_IN_CHAIN && book->vouching.is_on) ||
                       (block->state == BLOCK_ORPHANED && !block_is_found_here(block));
        if (is_open && !is_decided && !compare_with_headers(ledger, block))
            return;
    }
    book->header = best->id;
    book->vouching.has_news = true;
}
