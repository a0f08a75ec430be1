// The actions by which the owner decides whether an auxiliary address belongs to a payout address
// (books/payments/pair_book.h).
#include "node/api/actions/table.h"
#include "node/api/documents/coins.h"
#include "node/coin/address_typed.h"

// In the order of enum coin.
static const struct api_parameter parameters[COINS_COUNT] = {
    {"address", API_NAME, .min = 1, .max = 255, .is_required = true, .meaning = "Payout address."},
    {"aux_address", API_NAME, .min = 1, .max = 255, .is_required = true,
     .meaning = "Address on the auxiliary chain, such as Dogecoin."},
};

static bool read_address(struct operation *operation, enum coin role, enum coin coin,
                         struct script *script)
{
    struct error why;
    return address_typed_decode(document_chain_params(operation->actions->sources, coin),
                                operation->values[role].text, script, &why) ||
           api_problem_set(&operation->task.change.problem, 400, parameters[role].name, "%s: %s",
                           parameters[role].name, why.text);
}

static bool read_pair(struct operation *operation, struct payee *pair)
{
    const struct document_sources *sources = operation->actions->sources;
    enum coin own, aux;
    if (!document_coins_find_aux(sources, nullptr, &aux) ||
        !document_coins_find_other(sources, aux, &own))
        return api_problem_set(&operation->task.change.problem, 409, nullptr,
                               "Neither this pool nor an earlier one has an auxiliary chain.");
    return read_address(operation, COIN_OWN, own, &pair->payout) &&
           read_address(operation, COIN_AUX, aux, &pair->aux);
}

static struct pair_book *book_of(const struct operation *operation)
{
    return ledger_pairs(operation->actions->mining->books->ledger);
}

// The removal of an unknown pair is probably a mistake. It does no harm, so a late read allows it.
static bool check(struct operation *operation)
{
    struct payee pair;
    return read_pair(operation, &pair) &&
           (operation->action == &action_pairs_add ||
            pair_book_find(book_of(operation), &pair) != FOUND_NO ||
            api_problem_set(&operation->task.change.problem, 404, "aux_address",
                            "aux_address: no miner has named it with this payout address."));
}

struct pair_answer {
    bool counts;
};

static const struct column columns[] = {
    COLUMN("counts", pair_answer, counts, BOOL,
           "Whether the records of the payout address now have the payments to the other one."),
};
static const struct schema schema = SCHEMA(pair_answer, columns);

static void apply(struct operation *operation, struct sink *answer)
{
    const struct pair_answer row = {operation->action == &action_pairs_add};
    struct payee pair;
    if (read_pair(operation, &pair))
        pair_book_choose(book_of(operation), &pair, row.counts);
    SINK_PUT(answer, &row);
}

const struct action action_pairs_add = {
    .route = {.name = "pairs/add",
              .method = HTTP_POST,
              .path = "pairs/add",
              .role = API_ADMIN,
              .summary = "Count the payments to an auxiliary address for a payout address.",
              .doc = "It applies to payments of any age, and changes no payout.",
              API_PARAMETERS(parameters),
              .changes_store = true,
              .schema = &schema,
              .problems = {409}},
    .check = check,
    .apply = apply,
    .is_owners = true,
};

const struct action action_pairs_remove = {
    .route = {.name = "pairs/remove",
              .method = HTTP_POST,
              .path = "pairs/remove",
              .role = API_ADMIN,
              .summary = "Stop counting an auxiliary address for a payout address.",
              .doc = "It holds even if miners name both again. The payments stay in the records "
                     "of the auxiliary address.",
              API_PARAMETERS(parameters),
              .changes_store = true,
              .schema = &schema,
              .problems = {404, 409}},
    .check = check,
    .apply = apply,
    .is_owners = true,
};
