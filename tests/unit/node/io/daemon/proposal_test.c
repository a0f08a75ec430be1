// The verdict that each answer to a proposal gives.
#include <string.h>
#include "node/io/daemon/proposal.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

#define RESULT(json)  "{\"result\":" json ",\"error\":null,\"id\":1}"
#define FAILURE(code) "{\"result\":null,\"error\":{\"code\":" #code ",\"message\":\"no\"},\"id\":1}"

#define GIVE_UP_MS 20000

static bool has_verdict(void *proposal)
{
    return proposal_verdict(proposal) != PROPOSAL_PENDING;
}

// Starts the harness, and runs it until the daemon has answered a proposal with this.
static struct proposal *propose(struct harness *harness, int status, const char *body)
{
    struct fake_daemon_settings *settings = fake_daemon_settings(harness->daemons[0]);
    uint8_t block[100];
    harness_start(harness);
    harness_run_until(harness, has_work);
    settings->recorded_method = "getblocktemplate";
    settings->recorded_status = status;
    settings->recorded_body = body;
    settings->refused_logins = 0;
    harness_make_block(harness, block);
    struct proposal *proposal = proposal_new(harness->backend);
    proposal_write(proposal, block, sizeof(block));
    proposal_send(proposal, harness->backend);
    assert_true(test_loop_run_until(harness->loop, has_verdict, proposal, GIVE_UP_MS));
    return proposal;
}

UNIT_TEST(only_an_answer_about_the_block_is_a_verdict_on_it)
{
    static const struct {
        int status;
        const char *body;
        enum proposal_verdict verdict;
        const char *reason;
    } rows[] = {
        {200, RESULT("null"), PROPOSAL_VALID, ""},
        {200, RESULT("\"mweb-missing\""), PROPOSAL_REFUSED, "mweb-missing"},
        {200, RESULT("\"prev-blk-not-found\""), PROPOSAL_INCONCLUSIVE, "prev-blk-not-found"},
        {200, RESULT("true"), PROPOSAL_UNSUPPORTED, "ignores the proposal mode"},
        {404, FAILURE(-32601), PROPOSAL_UNSUPPORTED, "no"},
        {200, FAILURE(-32602), PROPOSAL_UNSUPPORTED, "no"},
        {500, FAILURE(-28), PROPOSAL_INCONCLUSIVE, "is starting"},
        {200, "{}", PROPOSAL_INCONCLUSIVE, "not JSON-RPC"},
        {502, "<html>Bad Gateway</html>", PROPOSAL_INCONCLUSIVE, "HTTP 502"},
        {413, "<html>Too Large</html>", PROPOSAL_REFUSED, "allow 32 MB"},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct harness harness;
        harness_init(&harness, 1);
        struct proposal *proposal = propose(&harness, rows[i].status, rows[i].body);
        if (proposal_verdict(proposal) != rows[i].verdict ||
            strstr(proposal_reason(proposal), rows[i].reason) == nullptr)
            fail_msg("%s: %d, %s", rows[i].body, (int)proposal_verdict(proposal),
                     proposal_reason(proposal));
        proposal_free(proposal);
        harness_clear(&harness);
    }
}

UNIT_TEST(pasted_login_is_sent_in_the_form_that_has_worked)
{
    struct harness harness;
    harness_init(&harness, 1);
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->authorization = "Basic YWxpY2U6b3BlbnNlc2FtZQ=="; // alice:opensesame
    harness.config.daemons[0].user = "alice";
    harness.config.daemons[0].password = "rpcpassword=opensesame";
    struct proposal *proposal = propose(&harness, 200, RESULT("null"));
    assert_int_equal(proposal_verdict(proposal), PROPOSAL_VALID);
    assert_int_equal(settings->refused_logins, 0);
    proposal_free(proposal);
    harness_clear(&harness);
}
