#include "node/coin/header.h"

#include "node/coin/pow/sha256.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"

static const char genesis[] =
    "0100000000000000000000000000000000000000000000000000000000000000000000003ba3edfd7a7b12b27ac7"
    "2c3e67768f617fc81bc3888a51323a9fb8aa4b1e5e4a29ab5f49ffff001d1dac2b7c";
static const char genesis_id[] = "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f";
static const char block_1[] =
    "010000006fe28c0ab6f1b372c1a6a246ae63f74f931e8365e15a089c68d6190000000000982051fd1e4ba744bbbe"
    "680e1fee14677ba1a3c3540bf7b1cdb606e857233e0e61bc6649ffff001d01e36299";
static const char block_1_id[] = "00000000839a8e6886ab5951d76f411475428afc90947ee320161bbf18eb6048";

UNIT_TEST(genesis_and_block_1_have_their_known_ids)
{
    uint8_t bytes[HEADER_SIZE];
    unhex(genesis, bytes, sizeof bytes);
    struct hash256 id = header_id(bytes);
    struct hash256 expected = shown_hash(genesis_id);
    assert_hash_equal(&id, &expected);
    unhex(block_1, bytes, sizeof bytes);
    id = header_id(bytes);
    expected = shown_hash(block_1_id);
    assert_hash_equal(&id, &expected);
}

UNIT_TEST(fields_of_block_1_are_found)
{
    uint8_t bytes[HEADER_SIZE];
    unhex(block_1, bytes, sizeof bytes);
    struct header header = header_decode(bytes);
    struct hash256 prev = shown_hash(genesis_id);
    struct hash256 root = shown_hash(BLOCK_1_COINBASE_TXID);
    assert_int_equal(header.version, 1);
    assert_hash_equal(&header.prev, &prev);
    assert_hash_equal(&header.merkle_root, &root);
    assert_int_equal(header.time, 1231469665);
    assert_int_equal(header.bits, 0x1d00ffff);
    assert_int_equal(header.nonce, 2573394689);
}

UNIT_TEST(encoding_gives_back_every_byte)
{
    uint8_t bytes[HEADER_SIZE];
    uint8_t again[HEADER_SIZE];
    for (size_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (uint8_t)(255 - 3 * i);
    struct header header = header_decode(bytes);
    header_encode(&header, again);
    assert_memory_equal(bytes, again, sizeof bytes);
}

UNIT_TEST(large_trees_have_the_root_of_hashing_pair_by_pair)
{
    static const size_t counts[] = {127, 128, 129, 255, 256, 257, 383, 384, 385, 4003};
    static struct hash256 nodes[4004];
    for (size_t n = 0; n < sizeof counts / sizeof counts[0]; n++) {
        struct merkle_branch branch;
        for (size_t i = 0; i < counts[n]; i++)
            nodes[i] = sha256_once(&i, sizeof i);
        struct hash256 root = merkle_root(nodes, counts[n]);
        assert_true(merkle_branch_build(nodes + 1, counts[n] - 1, &branch));
        struct hash256 by_branch = merkle_branch_root(&branch, nodes);
        for (size_t count = counts[n]; count > 1; count = (count + 1) / 2) {
            nodes[count] = nodes[count - 1];
            for (size_t i = 0; i < count; i += 2)
                nodes[i / 2] = sha256d(&nodes[i], 2 * sizeof *nodes);
        }
        assert_hash_equal(&root, nodes);
        assert_hash_equal(&by_branch, nodes);
    }
}
