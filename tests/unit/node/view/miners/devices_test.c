// Sums over the connected devices. The linker lets the test set connections and devices.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/mining/devices/devices.h"
#include "node/view/miners/connect.h"
#include "node/view/miners/power.h"
#include "node/view/work/work.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(devices_find) __wrap_devices_find;
typeof(stratum_next_lines) __wrap_stratum_next_lines;
typeof(stratum_line_device) __wrap_stratum_line_device;

// The device of the worker "metered" reports its power, and all others only their temperature.
bool __wrap_devices_find(const struct devices *, const struct script *, const char *worker,
                         struct now, struct device_figures *figures)
{
    *figures = (struct device_figures){strcmp(worker, "metered") == 0 ? 20 : NAN, 60, NAN, NAN};
    return true;
}

// One connection has not logged in. The others have one limit more than the view lists, in each of
// two steps.
bool __wrap_stratum_next_lines(const struct stratum *, struct stratum_walk *walk, struct now,
                               stratum_line_visitor *visit, void *context)
{
    const struct payee payee = {.payout = maker_script(1)};
    const uint64_t accepted = 0;
    struct stratum_session_line session = {.worker = "", .accepted = &accepted};
    visit(context, &session);
    session.payee = &payee;
    for (uint32_t i = 0; i <= VIEW_DEVICE_LIMITS_MAX; i++) {
        session.channel.number = 1000 + i;
        visit(context, &session);
    }
    return ++walk->slot == 2;
}

// The id of such a connection is its limit.
struct stratum_device __wrap_stratum_line_device(const struct stratum_session_line *line)
{
    return (struct stratum_device){"bitaxe", (uint32_t)line->channel.number};
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

UNIT_TEST(device_without_watts_is_listed_and_left_out_of_the_sum, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    static const char *const workers[] = {"plain", "metered"};
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    const struct script payout = maker_script(1);
    for (size_t i = 0; i < 2; i++) {
        const struct stratum_session_view session = {.channel = {i + 1},
                                                     .worker = workers[i],
                                                     .kind = "bitaxe",
                                                     .team = "",
                                                     .payout = &payout};
        miner_book_connected(node->books.miner_book, &session, net_loop_now(node->loop));
        struct view_workers list = {};
        assert_true(view_power_step(&list, node->view, &payout));
        struct view_power power = view_power(node->view, &payout, &list);
        assert_int_equal(power.count, i + 1);
        assert_true(i == 0 ? isnan(power.watts) : power.watts == 20);
        free(power.devices);
        view_workers_clear(&list);
    }
}

// Miners choose their limits, so there can be any number of them.
UNIT_TEST(limits_of_logged_in_devices_are_listed_up_to_a_maximum, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_work *work = &fixture->node.mining.work;
    struct view_template shown;
    struct view_coinbase counted = {};
    assert_false(view_coinbase_step(&counted, fixture->node.view));
    assert_true(view_coinbase_step(&counted, fixture->node.view));
    work->block_template = node_fixture_template(fixture->pool.chain, &fixture->pool.id, 1,
                                                 chain_subsidy(fixture->pool.chain, PACE_USUAL, 1));
    assert_false(view_template(fixture->node.view, &counted, &shown));
    node_fixture_mint(fixture);
    assert_true(view_template(fixture->node.view, &counted, &shown));
    assert_int_equal(shown.coinbase.limits_count, VIEW_DEVICE_LIMITS_MAX);
    for (size_t i = 0; i < VIEW_DEVICE_LIMITS_MAX; i++) {
        assert_int_equal(shown.coinbase.limits[i].coinbase_max, 1000 + i);
        assert_int_equal(shown.coinbase.limits[i].connections, 2);
    }
}

UNIT_TEST(connection_counts_for_an_address_only_after_its_login, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct script payout = maker_script(1);
    char address[ADDRESS_SIZE_MAX];
    struct view_connect page = {};
    const struct connect_question question = {.address = address};
    assert_true(address_encode(fixture->pool.chain, &payout, address));
    assert_false(view_connect_step(&page, fixture->node.view, &question));
    assert_true(view_connect_step(&page, fixture->node.view, &question));
    assert_int_equal(page.connections, 2 * (VIEW_DEVICE_LIMITS_MAX + 1));
}
