// The addresses at which miners and browsers reach the node, for each way to configure it.
#include "node/view/miners/connect.h"
#include <stdio.h>
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

static void add_item(struct config_list *list, const char *item)
{
    snprintf(list->items[list->count++], sizeof(list->items[0]), "%s", item);
}

static struct view_connect ask_as_visitor(const struct node_fixture *fixture)
{
    static const struct connect_question question = {.is_private = false};
    struct view_connect page = {};
    assert_true(view_connect_step(&page, fixture->node.view, &question));
    return page;
}

UNIT_TEST(miners_get_the_first_address_that_other_machines_can_reach, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    add_item(&fixture->config.stratum_listen, "127.0.0.1:3333");
    add_item(&fixture->config.stratum_listen, "unix:/run/stratum");
    assert_true(ask_as_visitor(fixture).is_local_only);
    add_item(&fixture->config.stratum_listen_proxied, "127.0.0.1:3334");
    assert_false(ask_as_visitor(fixture).is_local_only);
    add_item(&fixture->config.stratum_listen, "192.168.1.5:3333");
    add_item(&fixture->config.stratum_listen, "192.0.2.5:3333");
    struct view_connect page = ask_as_visitor(fixture);
    assert_string_equal(page.own_ip, "192.168.1.5");
}

static void assert_dashboard_at(const struct node_fixture *fixture, const char *url)
{
    struct view_own_addresses own = view_own_addresses(fixture->node.view);
    assert_string_equal(own.dashboard_url, url);
}

UNIT_TEST(dashboard_has_a_name_only_with_a_certificate, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct config *config = &fixture->config;
    assert_dashboard_at(fixture, "");
    snprintf(config->http_listen, sizeof(config->http_listen), "192.168.1.5:8080");
    add_item(&config->http_host, "pool.example.org");
    assert_dashboard_at(fixture, "http://192.168.1.5:8080/");
    snprintf(config->http_tls_cert, sizeof(config->http_tls_cert), "certificate.pem");
    assert_dashboard_at(fixture, "https://pool.example.org:8080/");
    config->http_host.count = 0;
    assert_dashboard_at(fixture, "https://192.168.1.5:8080/");
}
