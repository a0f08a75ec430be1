// The linker sends three calls of all nodes through this file. Those of other nodes pass unchanged.
#include "tests/world/actors/cheat.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include "node/base/memory.h"
#include "node/mining/swarm/swarm.h"

enum lending { LENDS_EDITED, LENDS_BYTES, STAYS_BEHIND, KEEPS_BLOCKS };

struct cheat_coin {
    enum lending lending;
    cheat_edit *lent_edit, *borrowed_edit;
    struct bytes_view bytes; // of LENDS_BYTES
    struct buffer lent;      // the last template that went to the network
    struct buffer borrowed, found;
    struct node_id lender;
    bool is_lent_edited;
    size_t tricks_count;
};

struct cheat {
    LIST_ENTRY(cheat) link;
    struct shoal *node;
    struct swarm *swarm; // of the newest process
    struct cheat_coin coins[COINS_COUNT];
    bool holds_back, drops_blocks;
    enum cheat_word word;
    uint64_t handed_count;
    size_t receipts[LOAN_RECEIPT_NONE + 1];
};

// A node has two processes during a live upgrade, and either may survive it.
struct cheat_process {
    LIST_ENTRY(cheat_process) link;
    struct cheat *cheat; // nullptr for an honest node
    struct swarm *swarm;
    struct swarm_events events; // as the node has passed them
};

static LIST_HEAD(, cheat) cheats = LIST_HEAD_INITIALIZER(cheats);
// The newest first, because a process can get the memory of one that has ended.
static LIST_HEAD(, cheat_process) processes = LIST_HEAD_INITIALIZER(processes);

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
struct swarm *__real_swarm_new(const struct node_core *core, struct stopwatch *stopwatch,
                               const struct swarm_events *events);
struct swarm *__wrap_swarm_new(const struct node_core *core, struct stopwatch *stopwatch,
                               const struct swarm_events *events);
void __real_swarm_lend(struct swarm *swarm, enum coin coin, const struct bytes_view *bytes);
void __wrap_swarm_lend(struct swarm *swarm, enum coin coin, const struct bytes_view *bytes);
void __real_swarm_hand_over(struct swarm *swarm, const struct loan_block *block);
void __wrap_swarm_hand_over(struct swarm *swarm, const struct loan_block *block);
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static void end(void *context)
{
    struct cheat *cheat = context;
    for (size_t i = 0; i < COINS_COUNT; i++) {
        buffer_clear(&cheat->coins[i].lent);
        buffer_clear(&cheat->coins[i].borrowed);
        buffer_clear(&cheat->coins[i].found);
    }
    LIST_REMOVE(cheat, link);
    free(cheat);
}

struct cheat *cheat_new(struct shoal *node)
{
    struct cheat *cheat = memory_new(1, sizeof(*cheat));
    cheat->node = node;
    for (size_t i = 0; i < COINS_COUNT; i++) {
        cheat->coins[i].lent = buffer_init(LOAN_TEMPLATE_MAX);
        cheat->coins[i].borrowed = buffer_init(LOAN_TEMPLATE_MAX);
        cheat->coins[i].found = buffer_init(LOAN_BLOCK_MAX);
    }
    LIST_INSERT_HEAD(&cheats, cheat, link);
    world_at_end(shoal_world(node), end, cheat);
    return cheat;
}

static struct cheat *find(const struct swarm *swarm)
{
    const struct cheat_process *process;
    LIST_FOREACH(process, &processes, link) {
        if (process->swarm == swarm)
            return process->cheat;
    }
    return nullptr;
}

static struct bytes_view view_of(const struct buffer *buffer)
{
    return (struct bytes_view){buffer->data, buffer->size};
}

static struct block_template *decode(struct bytes_view bytes)
{
    static const struct hash256 lender = {{1}};
    struct block_template *block_template = block_template_decode(bytes.data, bytes.size, &lender);
    assert_non_null(block_template);
    return block_template;
}

// Releases the template.
static struct bytes_view encode(struct block_template *block_template, struct buffer *out)
{
    buffer_reset(out);
    block_template_encode(block_template, out);
    block_template_release(block_template);
    return view_of(out);
}

static struct bytes_view edited(struct bytes_view bytes, cheat_edit *edit, struct buffer *out)
{
    struct block_template *block_template = decode(bytes);
    if (edit != nullptr)
        edit(block_template);
    return encode(block_template, out);
}

static struct bytes_view to_lend(struct cheat_coin *coin, struct bytes_view honest)
{
    if (coin->lending == LENDS_BYTES)
        return coin->bytes;
    if (coin->lending != STAYS_BEHIND)
        return edited(honest, coin->lent_edit, &coin->lent);
    struct block_template *old = decode(view_of(&coin->lent)), *newest = decode(honest);
    old->time = newest->time;
    block_template_release(newest);
    return encode(old, &coin->lent);
}

void __wrap_swarm_lend(struct swarm *swarm, enum coin coin, const struct bytes_view *bytes)
{
    struct cheat *cheat = find(swarm);
    if (cheat == nullptr || bytes == nullptr) {
        __real_swarm_lend(swarm, coin, bytes);
        return;
    }
    cheat->coins[coin].is_lent_edited = cheat->coins[coin].lent_edit != nullptr;
    const struct bytes_view lent = to_lend(&cheat->coins[coin], *bytes);
    __real_swarm_lend(swarm, coin, &lent);
}

void __wrap_swarm_hand_over(struct swarm *swarm, const struct loan_block *block)
{
    struct cheat *cheat = find(swarm);
    if (cheat == nullptr || !cheat->holds_back) {
        __real_swarm_hand_over(swarm, block);
        return;
    }
    buffer_reset(&cheat->coins[block->coin].found);
    write_bytes(&cheat->coins[block->coin].found, block->bytes.data, block->bytes.size);
}

static void on_template_lent(void *context, enum coin coin)
{
    const struct cheat_process *process = context;
    process->cheat->coins[coin].tricks_count += process->cheat->coins[coin].is_lent_edited;
    process->events.lender.template_lent(process->events.lender.context, coin);
}

static enum loan_receipt on_block(void *context, enum coin coin, const struct bytes_view *bytes)
{
    const struct cheat_process *process = context;
    if (process->cheat->coins[coin].lending == KEEPS_BLOCKS) {
        process->cheat->coins[coin].tricks_count++;
        return LOAN_RECEIPT_SUBMITTED;
    }
    return process->events.lender.block_handed_over(process->events.lender.context, coin, bytes);
}

// Its context is that of the node, which the other events of the swarm need.
static void on_block_arrived(void *context, const struct hash256 *id,
                             const struct chain_block *block)
{
    const struct cheat_process *process = LIST_FIRST(&processes);
    while (process->events.context != context)
        process = LIST_NEXT(process, link);
    if (!process->cheat->drops_blocks && process->cheat->coins[block->coin].lending != KEEPS_BLOCKS)
        process->events.block_arrived(context, id, block);
}

static struct loan_check on_check(void *context, enum coin coin, const struct bytes_view *bytes)
{
    const struct loan_borrower_events *events = &((struct cheat_process *)context)->events.borrower;
    return events->check(events->context, coin, bytes);
}

static void on_template(void *context, enum coin coin, const struct loan_lender *lender,
                        const struct bytes_view *bytes)
{
    const struct cheat_process *process = context;
    struct cheat_coin *state = &process->cheat->coins[coin];
    const struct bytes_view used = edited(*bytes, state->borrowed_edit, &state->borrowed);
    state->lender = lender->id;
    process->events.borrower.template_arrived(process->events.borrower.context, coin, lender,
                                              &used);
}

static void on_lender_left(void *context, enum coin coin, const struct loan_lender *lender,
                           enum loan_end how, bool is_lost)
{
    const struct loan_borrower_events *events = &((struct cheat_process *)context)->events.borrower;
    events->lender_left(events->context, coin, lender, how, is_lost);
}

static void on_receipt(void *context, const struct loan_block *block, enum loan_receipt receipt)
{
    const struct cheat_process *process = context;
    process->cheat->receipts[receipt]++;
    if (!process->cheat->holds_back)
        process->events.borrower.handed_over(process->events.borrower.context, block, receipt);
}

static void on_tips(void *context, const struct hash256 *tips, size_t count)
{
    const struct cheat_process *process = context;
    process->events.borrower.tips_seen(process->events.borrower.context, tips, count);
}

static bool on_aux_question(void *context, const struct hash256 *ids, enum loan_place *places,
                            size_t count)
{
    const struct cheat_process *process = context;
    const struct loan_lender_events *events = &process->events.lender;
    const enum cheat_word word = process->cheat->word;
    if (word == CHEAT_SAYS_NOTHING ||
        !events->aux_ids_requested(events->context, ids, places, count))
        return false;
    for (size_t i = 0; i < count && word != CHEAT_SAYS_TRUTH; i++)
        places[i] = word == CHEAT_CONFIRMS_ALL ? LOAN_PLACE_MATURE : LOAN_PLACE_REPLACED;
    return true;
}

static void on_aux_answer(void *context, const struct hash256 *ids, const enum loan_place *places,
                          size_t count)
{
    const struct loan_borrower_events *events = &((struct cheat_process *)context)->events.borrower;
    events->aux_ids_arrived(events->context, ids, places, count);
}

static void end_process(void *context)
{
    struct cheat_process *process = context;
    LIST_REMOVE(process, link);
    free(process);
}

struct swarm *__wrap_swarm_new(const struct node_core *core, struct stopwatch *stopwatch,
                               const struct swarm_events *events)
{
    if (LIST_EMPTY(&cheats))
        return __real_swarm_new(core, stopwatch, events);
    struct cheat_process *process = memory_new(1, sizeof(*process));
    struct swarm_events used = process->events = *events;
    LIST_INSERT_HEAD(&processes, process, link);
    world_at_end(shoal_world(LIST_FIRST(&cheats)->node), end_process, process);
    LIST_FOREACH(process->cheat, &cheats, link) {
        if (strcmp(core->config->data, shoal_data(process->cheat->node)) == 0)
            break;
    }
    if (process->cheat != nullptr) {
        used.block_arrived = on_block_arrived;
        used.lender =
            (struct loan_lender_events){process, on_template_lent, on_block, on_aux_question};
        used.borrower = (struct loan_borrower_events){
            process, on_check, on_template, on_lender_left, on_receipt, on_tips, on_aux_answer};
    }
    process->swarm = __real_swarm_new(core, stopwatch, &used);
    if (process->cheat != nullptr)
        process->cheat->swarm = process->swarm;
    return process->swarm;
}

static struct cheat_coin *set_lending(struct cheat *cheat, enum coin coin, enum lending lending)
{
    for (size_t i = 0; i < COINS_COUNT; i++) {
        cheat->coins[i].lending = LENDS_EDITED;
        cheat->coins[i].lent_edit = nullptr;
    }
    cheat->coins[coin].lending = lending;
    return &cheat->coins[coin];
}

void cheat_lend_edited(struct cheat *cheat, enum coin coin, cheat_edit *edit)
{
    set_lending(cheat, coin, LENDS_EDITED)->lent_edit = edit;
}

void cheat_lend_bytes(struct cheat *cheat, enum coin coin, struct bytes_view bytes)
{
    set_lending(cheat, coin, LENDS_BYTES)->bytes = bytes;
}

void cheat_stay_behind(struct cheat *cheat, enum coin coin)
{
    set_lending(cheat, coin, STAYS_BEHIND);
}

void cheat_keep_blocks(struct cheat *cheat, enum coin coin)
{
    set_lending(cheat, coin, KEEPS_BLOCKS);
}

size_t cheat_tricks(const struct cheat *cheat, enum coin coin)
{
    return cheat->coins[coin].tricks_count;
}

void cheat_answer_aux_ids(struct cheat *cheat, enum cheat_word word)
{
    cheat->word = word;
}

void cheat_drop_relayed(struct cheat *cheat)
{
    cheat->drops_blocks = true;
}

void cheat_borrow_edited(struct cheat *cheat, enum coin coin, cheat_edit *edit)
{
    cheat->coins[coin].borrowed_edit = edit;
}

void cheat_hold_back(struct cheat *cheat)
{
    cheat->holds_back = true;
}

struct bytes_view cheat_found(const struct cheat *cheat, enum coin coin)
{
    assert_true(cheat->coins[coin].found.size > 0);
    return view_of(&cheat->coins[coin].found);
}

void cheat_hand_over(struct cheat *cheat, enum coin coin, struct bytes_view bytes)
{
    struct loan_block block = {.coin = coin, .lender = cheat->coins[coin].lender, .bytes = bytes};
    cheat->handed_count++;
    memcpy(block.id.bytes, &cheat->handed_count, sizeof(cheat->handed_count));
    __real_swarm_hand_over(cheat->swarm, &block);
}

size_t cheat_receipts(const struct cheat *cheat, enum loan_receipt receipt)
{
    return cheat->receipts[receipt];
}
