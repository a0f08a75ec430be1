#include "dht/kademlia/routing_list.h"
#include "tests/support/unit.h"

static struct routing_node node_of(uint8_t number)
{
    struct routing_node node = {.contact.endpoint.port = 1};
    const uint8_t address[4] = {number, 0, 0, 1};
    node.contact.id.hash.bytes[7] = number;
    node.contact.endpoint.address = ip_v4(address);
    return node;
}

static void assert_arrays_are_right(const struct routing_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct contact *contact = &list->nodes[i].contact;
        assert_true(list->starts[i].value == id_start_of(&contact->id.hash).value);
        assert_int_equal(routing_list_find(list, &contact->id), i);
    }
}

UNIT_TEST(arrays_follow_their_nodes)
{
    struct routing_list list = {};
    const size_t removed[] = {0, 5, 17, 3};
    for (uint8_t i = 0; i < 20; i++) {
        const struct routing_node node = node_of(i);
        routing_list_add(&list, &node);
        if (i % 2 == 0)
            routing_list_suspect(&list, i, (struct mono_time){i});
    }
    for (size_t i = 0; i < sizeof removed / sizeof removed[0]; i++)
        routing_list_remove(&list, removed[i]);
    assert_int_equal(list.count, 16);
    assert_arrays_are_right(&list);
    for (size_t i = 0; i < list.count; i++) {
        bool is_even = list.nodes[i].contact.id.hash.bytes[7] % 2 == 0;
        assert_int_equal(routing_list_is_suspect(&list, i), is_even);
        assert_int_equal(list.next_checks[i].ms != MONO_NEVER.ms, is_even);
    }
    routing_list_clear(&list);
}

UNIT_TEST(suspect_that_answers_is_none)
{
    struct routing_list list = {};
    const struct routing_node node = node_of(1);
    routing_list_add(&list, &node);
    routing_list_suspect(&list, 0, (struct mono_time){5});
    assert_true(routing_list_is_suspect(&list, 0));
    routing_list_renew(&list, 0);
    assert_false(routing_list_is_suspect(&list, 0));
    routing_list_clear(&list);
}

UNIT_TEST(id_that_begins_like_another_is_another)
{
    struct routing_list list = {};
    struct routing_node node = node_of(1);
    routing_list_add(&list, &node);
    node.contact.id.hash.bytes[31] = 1;
    assert_int_equal(routing_list_find(&list, &node.contact.id), list.count);
    routing_list_add(&list, &node);
    assert_int_equal(routing_list_find(&list, &node.contact.id), 1);
    routing_list_clear(&list);
}
