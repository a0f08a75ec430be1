// A customer pays the fee in its slices and only then, although it reconnects. It pays none while a
// block would pay only its finder. A start of the node may move the slices; a live upgrade must
// not.
#include "tests/world/search/customer.h"
#include "tests/world/search/judge.h"

static bool repeats(const struct customer_link *link, const struct customer_link *before)
{
    return link->duty == FEE_DUE && before->duty == FEE_DUE && link->is_fee == before->is_fee &&
           link->started_ms == before->started_ms &&
           link->at_ms - before->at_ms < CUSTOMER_LINK_MS + 2 * STAGE_STEP_MS;
}

static void look(struct judge *judge, void *)
{
    const struct customer *customer = &judge->stage->customer;
    if (customer->links_count == 0)
        return;
    const struct customer_link *last = &customer->links[customer->links_count - 1];
    if (last->is_fee && last->duty == FEE_WAIVED)
        judge_fail(judge, "fee from solo work", "the customer's last link credits the operator");
    if (customer->links_count >= 3 && repeats(last, last - 1) && repeats(last - 1, last - 2))
        judge_fail(judge, "wrong fee", "the customer's last three links all credit the %s",
                   last->is_fee ? "operator" : "customer");
}

const struct judge_rule rule_fee = {.look = look};
