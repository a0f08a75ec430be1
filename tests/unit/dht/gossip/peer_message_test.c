#include <stdlib.h>
#include <string.h>
#include <msgpack.h>
#include "dht/gossip/peer_message.h"
#include "dht/transport/transport.h"
#include "node/base/encoding/hex.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/unit.h"

static const uint8_t hash_11[32] = {0x11, 1, 2, 3};

static struct buffer encode(const struct peer_message *message)
{
    struct buffer out = buffer_init(TRANSPORT_MESSAGE_MAX);
    peer_message_encode(message, &out);
    assert_false(out.failed);
    return out;
}

static bool decode_text(uint8_t type, const char *hex, struct peer_message *message)
{
    static uint8_t bytes[4096]; // decoded messages point here
    size_t size = strlen(hex) / 2;
    assert_true(size <= sizeof bytes && hex_decode(hex, strlen(hex), bytes, size));
    return peer_message_decode(type, bytes, size, message);
}

// Bytes written by hand from the msgpack specification.
UNIT_TEST(messages_are_the_arrays_of_the_layout)
{
    static const struct {
        struct peer_message message;
        const char *hex;
    } cases[] = {
        {{.type = PEER_CHOKE}, "90"},
        {{.type = PEER_UNCHOKE}, "90"},
        {{.type = PEER_BYE, .bye = PEER_BYE_BANNED}, "9103"},
        {{.type = PEER_SHARE, .share = {(const uint8_t *)"abc", 3}}, "91c403616263"},
        {{.type = PEER_LINK,
          .share = {(const uint8_t *)"a", 1},
          .body = {(const uint8_t *)"bc", 2}},
         "92c40161c4026263"},
        {{.type = PEER_SHARE, .share = {(const uint8_t *)"abc", 3}, .steps = 2}, "92c40361626302"},
        {{.type = PEER_LINK,
          .share = {(const uint8_t *)"a", 1},
          .body = {(const uint8_t *)"bc", 2},
          .steps = 1},
         "93c40161c402626301"},
        {{.type = PEER_BLOCK,
          .share = {(const uint8_t *)"a", 1},
          .body = {(const uint8_t *)"bc", 2}},
         "92c40161c4026263"},
        {{.type = PEER_AUX_BLOCK,
          .share = {(const uint8_t *)"a", 1},
          .body = {(const uint8_t *)"\0", 1}},
         "92c40161c40100"},
        {{.type = PEER_GET_LINKS, .request = 70000, .max = 512}, "93ce00011170cd0200c400"},
        {{.type = PEER_SHARES, .request = 1, .items = {(const uint8_t *)"\x01\x00z", 3}},
         "9201c40301007a"},
        {{.type = PEER_BORROW, .coin = COIN_AUX, .is_wanted = 0}, "920100"},
        {{.type = PEER_TEMPLATE, .coin = COIN_AUX}, "9201c400"},
        {{.type = PEER_TEMPLATE, .block_template = {(const uint8_t *)"bc", 2}}, "9200c4026263"},
        {{.type = PEER_HAND_OVER,
          .request = 3,
          .coin = COIN_AUX,
          .body = {(const uint8_t *)"a", 1}},
         "930301c40161"},
        {{.type = PEER_RECEIPT, .request = 3, .receipt = 2}, "920302"},
        {{.type = PEER_EMPTY_BLOCK, .body = {(const uint8_t *)"b", 1}}, "91c40162"},
        {{.type = PEER_GET_AUX_IDS}, "91c400"},
        {{.type = PEER_AUX_IDS}, "92c400c400"},
        {{.type = PEER_AUX_IDS,
          .ids = {(const uint8_t *)"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", 32},
          .items = {(const uint8_t *)"\2", 1}},
         "92c4206161616161616161616161616161616161616161616161616161616161616161c40102"},
        {{.type = PEER_GET_LOOSE, .request = 3}, "9103"},
        {{.type = PEER_LOOSE, .request = 3}, "9203c400"},
        {{.type = PEER_BODIES, .request = 200}, "93ccc8c400c400"},
        {{.type = PEER_WANT, .ids = {hash_11, 32}},
         "91c4201101020300000000000000000000000000000000000000000000000000000000"},
        {{.type = PEER_GET_HEADERS, .request = 0, .max = 1},
         "940001c400c4200000000000000000000000000000000000000000000000000000000000000000"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char hex[256];
        struct buffer out = encode(&cases[i].message);
        assert_true(out.size < sizeof hex / 2);
        hex_encode(out.data, out.size, hex);
        assert_string_equal(hex, cases[i].hex);
        struct peer_message again;
        assert_true(
            peer_message_decode((uint8_t)cases[i].message.type, out.data, out.size, &again));
        assert_int_equal(again.type, cases[i].message.type);
        assert_int_equal(again.steps, cases[i].message.steps);
        buffer_clear(&out);
    }
}

UNIT_TEST(hello_says_tip_and_port)
{
    struct peer_message again, hello = {.type = PEER_HELLO,
                                        .version = PEER_VERSION,
                                        .capabilities = 0x80000001,
                                        .port = 40123,
                                        .time = 1700000000,
                                        .switch_level = 7,
                                        .tip = {.height = 4000000000,
                                                .oldest = 8,
                                                .level = 9,
                                                .work = {{1, 2, 3, UINT64_C(1) << 63}}}};
    memcpy(hello.tip.id.bytes, hash_11, 32);
    struct buffer out = encode(&hello);
    assert_true(peer_message_decode(PEER_HELLO, out.data, out.size, &again));
    assert_int_equal(again.version, PEER_VERSION);
    assert_int_equal(again.capabilities, 0x80000001);
    assert_int_equal(again.port, 40123);
    assert_int_equal(again.time, 1700000000);
    assert_int_equal(again.tip.height, 4000000000);
    assert_true(hash_equal(&again.tip.id, &hello.tip.id));
    assert_memory_equal(&again.tip.work, &hello.tip.work, sizeof hello.tip.work);
    // Checks the layout with msgpack-c.
    msgpack_unpacked unpacked;
    msgpack_unpacked_init(&unpacked);
    size_t offset = 0;
    assert_int_equal(msgpack_unpack_next(&unpacked, (const char *)out.data, out.size, &offset),
                     MSGPACK_UNPACK_SUCCESS);
    assert_int_equal(offset, out.size);
    assert_int_equal(unpacked.data.via.array.size, 10);
    const msgpack_object *elements = unpacked.data.via.array.ptr;
    assert_int_equal(elements[1].via.u64, 4000000000);
    assert_memory_equal(elements[2].via.bin.ptr, hash_11, 32);
    assert_int_equal(elements[3].via.bin.size, 32);
    assert_int_equal((uint8_t)elements[3].via.bin.ptr[0], 1);
    assert_int_equal((uint8_t)elements[3].via.bin.ptr[31], 0x80);
    assert_int_equal(elements[5].via.u64, 40123);
    assert_int_equal(elements[6].via.u64, 1700000000);
    for (unsigned i = 7; i < 10; i++)
        assert_int_equal(elements[i].via.u64, i);
    msgpack_unpacked_destroy(&unpacked);
    assert_int_equal(again.tip.oldest, 8);
    assert_int_equal(again.tip.level, 9);
    out.data[0]--; // all ten elements are required
    assert_false(peer_message_decode(PEER_HELLO, out.data, out.size - 1, &again));
    buffer_clear(&out);
}

UNIT_TEST(every_cut_and_every_byte_after_it_is_refused)
{
    struct peer_message message, hello = {.type = PEER_HELLO, .version = 1};
    struct buffer out = encode(&hello);
    for (size_t size = 0; size < out.size; size++)
        assert_false(peer_message_decode(PEER_HELLO, out.data, size, &message));
    write_u8(&out, 0);
    assert_false(peer_message_decode(PEER_HELLO, out.data, out.size, &message));
    buffer_clear(&out);
}

UNIT_TEST(share_id_is_that_of_the_header_in_both_versions)
{
    uint8_t bytes[2 + CHAIN_HEADER_SIZE] = {1, [40] = 7};
    struct hash256 wanted, id;
    struct bytes_view share = {bytes, 1 + CHAIN_HEADER_SIZE};
    sha256d_80(bytes + 1, &wanted);
    assert_true(peer_share_id(&share, &id));
    assert_true(hash_equal(&id, &wanted));
    bytes[0] = 2;
    assert_false(peer_share_id(&share, &id)); // its last byte is missing
    share.size++;
    sha256d_80(bytes + 2, &wanted);
    assert_true(peer_share_id(&share, &id));
    assert_true(hash_equal(&id, &wanted));
    share.size = 0;
    assert_false(peer_share_id(&share, &id));
}

UNIT_TEST(later_elements_are_skipped)
{
    struct peer_message message;
    assert_true(decode_text(PEER_CHOKE, "9101", &message));
    assert_true(decode_text(PEER_BYE, "9301a3616263920102", &message));
    assert_int_equal(message.bye, PEER_BYE_FULL);
    assert_true(
        decode_text(PEER_BYE, "91cf7fffffffffffffff", &message)); // a reason of a later version
    assert_int_equal(message.bye, PEER_BYE_UNKNOWN);
    assert_false(decode_text(PEER_CHOKE, "9181", &message));           // maps are not allowed
    assert_false(decode_text(PEER_CHOKE, "91919191919190", &message)); // nested too deep
}

UNIT_TEST(header_that_is_wanted_may_be_left_out)
{
    struct peer_message message;
    assert_true(decode_text(PEER_GET_HEADERS, "930502c400", &message));
    assert_int_equal(message.request, 5);
    assert_int_equal(message.max, 2);
    assert_true(hash_is_zero(&message.wanted));
    assert_true(decode_text(
        PEER_GET_HEADERS,
        "940502c400c4204400000000000000000000000000000000000000000000000000000000000000",
        &message));
    assert_int_equal(message.wanted.bytes[0], 0x44);
    assert_false(decode_text(PEER_GET_HEADERS, "940502c400c40144", &message));
    assert_false(decode_text(PEER_GET_HEADERS, "920502", &message));
}

UNIT_TEST(messages_against_the_layout_are_refused)
{
    static const struct {
        uint8_t type;
        const char *hex;
    } cases[] = {
        {PEER_SHARE, "90"},                             // share missing
        {PEER_SHARE, "91c400"},                         // empty share
        {PEER_SHARE, "91a161"},                         // text instead of bytes
        {PEER_SHARE, "9101"},                           // a number instead of bytes
        {PEER_LINK, "91c40161"},                        // body missing
        {PEER_LINK, "92c40161c400"},                    // empty body
        {PEER_BLOCK, "92c40161c400"},                   // the same for a block
        {PEER_AUX_BLOCK, "92c40161c400"},               // and for one of the auxiliary chain
        {PEER_HAVE, "91c400"},                          // no id
        {PEER_HAVE, "91c40161"},                        // part of an id
        {PEER_BYE, "91ff"},                             // -1
        {PEER_BYE, "91d003"},                           // 3, but signed
        {PEER_BYE, "91cd00"},                           // truncated
        {PEER_BYE, "dd"},                               // array without a size
        {PEER_BYE, "03"},                               // not an array
        {PEER_GET_LINKS, "930100c400"},                 // max is 0
        {PEER_GET_LINKS, "9301cd0201c400"},             // max too large
        {PEER_GET_LINKS, "93cf000000010000000001c400"}, // request number larger than 32 bits
        {PEER_GET_HEADERS, "9301cd07e1c400"},
        {PEER_GET_BODIES, "9201c400"},           // requests nothing
        {PEER_SHARES, "9201c4020000"},           // empty share
        {PEER_SHARES, "9201c4030200aa"},         // truncated
        {PEER_SHARES, "9201c40401006100"},       // followed by half a size
        {PEER_SHARES, "9201c4020104"},           // larger than CHAIN_SHARE_MAX, and truncated
        {PEER_HEADERS, "9201c40161"},            // incomplete header
        {PEER_BODIES, "9301c400c4050100000061"}, // a body without an id
        {PEER_PEERS, "91c4020101"},              // record of 257 bytes
        {PEER_BORROW, "9100"},
        {PEER_HAND_OVER, "930100c400"}, // no block
        {PEER_GET_AUX_IDS, "91c40161"}, // incomplete id
        {PEER_AUX_IDS, "92c400c40101"}, // a place without an id
        {PEER_TYPES_END, "90"},
        {PEER_HELLO - 1, "90"},
        {0, "90"},
        {255, "90"},
    };
    struct peer_message message;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        if (decode_text(cases[i].type, cases[i].hex, &message))
            fail_msg("case %zu was taken", i);
    }
    assert_true(decode_text(PEER_GET_LINKS, "9301cd0200c400", &message));
    assert_true(decode_text(PEER_BYE, "dd0000000103", &message)); // the long form is allowed
}

// The largest allowed size is accepted, one byte more is refused.
static void try_sizes(struct peer_message *message, struct bytes_view *part, size_t max)
{
    struct peer_message again;
    uint8_t *bytes = calloc(1, max + 32);
    assert_non_null(bytes);
    *part = (struct bytes_view){bytes, max};
    struct buffer out = encode(message);
    assert_true(peer_message_decode((uint8_t)message->type, out.data, out.size, &again));
    assert_true(out.size <= peer_message_size_max((uint8_t)message->type));
    buffer_reset(&out);
    part->size += part == &message->ids ? 32 : 1;
    peer_message_encode(message, &out);
    assert_false(out.failed);
    assert_false(peer_message_decode((uint8_t)message->type, out.data, out.size, &again));
    buffer_clear(&out);
    free(bytes);
}

UNIT_TEST(sizes_end_where_the_bounds_say)
{
    const struct bytes_view small = {(const uint8_t *)"x", 1};
    struct peer_message message = {.type = PEER_SHARE};
    try_sizes(&message, &message.share, CHAIN_SHARE_MAX);
    message = (struct peer_message){.type = PEER_LINK, .share = small};
    try_sizes(&message, &message.body, CHAIN_BODY_MAX);
    message = (struct peer_message){.type = PEER_HAVE};
    try_sizes(&message, &message.ids, (size_t)PEER_IDS_MAX * 32);
    message = (struct peer_message){.type = PEER_GET_LINKS, .max = 1};
    try_sizes(&message, &message.ids, (size_t)CHAIN_LOCATOR_MAX * 32);
    message = (struct peer_message){.type = PEER_GET_SHARES};
    try_sizes(&message, &message.ids, (size_t)PEER_GET_IDS_MAX * 32);
    message = (struct peer_message){.type = PEER_HEADERS};
    try_sizes(&message, &message.items, (size_t)CHAIN_HEADERS_MAX * CHAIN_HEADER_SIZE);
}

UNIT_TEST(largest_block_fits_a_message)
{
    uint8_t *block = calloc(1, PEER_BLOCK_SIZE_MAX);
    assert_non_null(block);
    uint8_t share[CHAIN_SHARE_MAX] = {1};
    struct peer_message again, message = {.type = PEER_BLOCK,
                                          .share = {share, sizeof share},
                                          .body = {block, PEER_BLOCK_SIZE_MAX}};
    struct buffer out = encode(&message);
    assert_true(out.size <= TRANSPORT_MESSAGE_MAX);
    assert_int_equal(peer_message_size_max(PEER_BLOCK), TRANSPORT_MESSAGE_MAX);
    assert_true(peer_message_decode(PEER_BLOCK, out.data, out.size, &again));
    assert_int_equal(again.body.size, PEER_BLOCK_SIZE_MAX);
    buffer_clear(&out);
    free(block);
}

// The largest allowed number of items is accepted, one more is refused.
static void try_items(struct peer_message *message, size_t item_size, size_t items_max)
{
    uint8_t item[CHAIN_SKELETON_MAX] = {7};
    struct peer_message again;
    struct buffer items = buffer_init(TRANSPORT_MESSAGE_MAX);
    for (size_t i = 0; i < items_max; i++)
        peer_item_write(message->type, item, item_size, &items);
    message->items = (struct bytes_view){items.data, items.size};
    struct buffer out = encode(message);
    assert_true(peer_message_decode((uint8_t)message->type, out.data, out.size, &again));
    size_t offset = 0;
    size_t count = 0;
    for (struct bytes_view got; peer_item_next(&again, &offset, &got); count++) {
        assert_int_equal(got.size, item_size);
        assert_memory_equal(got.data, item, item_size);
    }
    assert_int_equal(count, items_max);
    assert_int_equal(offset, again.items.size);
    peer_item_write(message->type, item, item_size, &items);
    message->items = (struct bytes_view){items.data, items.size};
    buffer_reset(&out);
    peer_message_encode(message, &out);
    assert_false(peer_message_decode((uint8_t)message->type, out.data, out.size, &again));
    buffer_clear(&out);
    buffer_clear(&items);
}

UNIT_TEST(items_are_walked_and_counted)
{
    struct peer_message message = {.type = PEER_LINKS};
    try_items(&message, 256, CHAIN_SKELETONS_MAX);
    message = (struct peer_message){.type = PEER_HEADERS};
    try_items(&message, CHAIN_HEADER_SIZE, CHAIN_HEADERS_MAX);
    message = (struct peer_message){.type = PEER_SHARES};
    try_items(&message, 300, PEER_GET_IDS_MAX);
    message = (struct peer_message){.type = PEER_PEERS};
    try_items(&message, 256, PEER_RECORDS_MAX);
    uint8_t ids[3 * 32] = {};
    message = (struct peer_message){.type = PEER_BODIES, .ids = {ids, sizeof ids}};
    try_items(&message, 1000, 3);
    message.ids.size = sizeof ids - 32; // 4 bodies would be one too many; 3 are now
    uint8_t bodies[3 * 5] = {1, 0, 0, 0, 9, 1, 0, 0, 0, 9, 1, 0, 0, 0, 9};
    message.items = (struct bytes_view){bodies, sizeof bodies};
    struct buffer out = encode(&message);
    struct peer_message again;
    assert_false(peer_message_decode(PEER_BODIES, out.data, out.size, &again));
    buffer_clear(&out);
}

UNIT_TEST(ids_are_found_by_position)
{
    uint8_t bytes[3 * 32];
    for (size_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (uint8_t)(i / 32);
    struct bytes_view ids = {bytes, sizeof bytes};
    assert_int_equal(peer_ids_count(&ids), 3);
    for (size_t i = 0; i < 3; i++) {
        struct hash256 id = peer_id_at(&ids, i);
        assert_int_equal(id.bytes[0], i);
        assert_int_equal(id.bytes[31], i);
    }
}

UNIT_TEST(template_has_a_largest_size)
{
    static const uint8_t bytes[PEER_TEMPLATE_MAX + 1];
    for (size_t size = PEER_TEMPLATE_MAX; size <= sizeof bytes; size++) {
        struct peer_message message = {.type = PEER_TEMPLATE, .block_template = {bytes, size}};
        struct buffer out = encode(&message);
        assert_int_equal(peer_message_decode(PEER_TEMPLATE, out.data, out.size, &message),
                         size == PEER_TEMPLATE_MAX);
        buffer_clear(&out);
    }
}

UNIT_TEST(types_have_labels_and_reasons_have_texts)
{
    for (unsigned type = PEER_HELLO; type < PEER_TYPES_END; type++) {
        assert_non_null(peer_message_label((enum peer_message_type)type));
        assert_true(peer_message_size_max((uint8_t)type) > 0);
        assert_true(peer_message_size_max((uint8_t)type) <= TRANSPORT_MESSAGE_MAX);
    }
    assert_string_equal(peer_message_label(PEER_GET_HEADERS), "get_headers");
    assert_int_equal(peer_message_size_max(PEER_TYPES_END), 0);
    for (unsigned bye = 0; bye < PEER_BYE_UNKNOWN; bye++)
        assert_string_not_equal(peer_bye_text((enum peer_bye)bye), peer_bye_text(PEER_BYE_UNKNOWN));
}
