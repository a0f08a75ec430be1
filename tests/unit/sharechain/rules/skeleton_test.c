#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"
#include "sharechain/rules/skeleton.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

#define START        1700000000u
#define BYTES_MAX    2048
#define COINBASE_MAX 65536

static const struct chain_params segwit_chain = {.bech32_prefix = "bc"};
static const struct pool current = {.version = POOL_VERSION_MAX, .chain = &segwit_chain};

static const struct hash256 best_pow = {}; // meets every target

struct fixture {
    struct seeded seeded;
    struct env env;
    struct pool pool;
    struct header_chain *headers;
};

static void open_pool(struct fixture *fixture)
{
    struct header anchor = {.version = 1, .time = START, .bits = 0x207fffff};
    struct pool_error error;
    memset(fixture, 0, sizeof(*fixture));
    fixture->env = seeded_env(&fixture->seeded);
    pool_defaults_new(&fixture->pool, chain_params_by_name("devchain"));
    memcpy(fixture->pool.name, "test", 5);
    fixture->pool.easiest_bits = 0x1d00ffff;
    fixture->pool.genesis_time = START;
    header_encode(&anchor, fixture->pool.anchor_header);
    assert_true(pool_finish(&fixture->pool, &error));
    fixture->headers = header_chain_new(&fixture->env, &fixture->pool, nullptr);
    assert_non_null(fixture->headers);
}

static void close_pool(struct fixture *fixture)
{
    header_chain_free(fixture->headers);
    seeded_env_clear(&fixture->env);
}

static const struct header_node *extend(struct fixture *f, const struct header_node *parent,
                                        uint32_t time)
{
    uint8_t bytes[HEADER_SIZE];
    struct header header = {.version = 1, .prev = parent->id, .time = time, .bits = 0x207fffff};
    header_encode(&header, bytes);
    struct hash256 id = header_id(bytes);
    assert_int_equal(header_chain_add(f->headers, bytes, &best_pow), VERDICT_VALID);
    return header_chain_find(f->headers, &id);
}

static struct share_info any_info(struct seeded *seeded)
{
    struct share_info info;
    memset(&info, 0, sizeof(info));
    info.version = current.version;
    info.anchor = seeded_hash(seeded);
    info.link_height = (uint32_t)seeded_u64(seeded);
    info.time = (uint32_t)seeded_u64(seeded);
    info.link_bits = 0x1d00ffff;
    info.payout_script = (struct script){.size = 22, .bytes = {0x00, 0x14, 1, 2, 3}};
    info.body_root = seeded_hash(seeded);
    return info;
}

// A coinbase with this many outputs that commits to info.
static void write_coinbase(struct seeded *seeded, const struct share_info *info, int64_t height,
                           size_t outputs_count, struct buffer *out)
{
    static const uint8_t aux[COINBASE_AUX_SIZE] = {0xfa, 0xbe, 0x6d, 0x6d};
    static struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    for (size_t i = 0; i < outputs_count; i++) {
        bool is_long = seeded_below(seeded, 2) == 1;
        outputs[i].amount = seeded_u64(seeded) >> 20;
        outputs[i].script = (struct script){.size = is_long ? 34 : 22,
                                            .bytes = {0x00, is_long ? 0x20 : 0x14, (uint8_t)i}};
    }
    struct hash256 commitment = seeded_hash(seeded);
    struct coinbase_spec spec = {
        .height = height,
        .aux = outputs_count > 0 && seeded_below(seeded, 2) == 1 ? aux : nullptr,
        .outputs = outputs,
        .outputs_count = outputs_count,
        .witness_commitment =
            outputs_count > 0 && seeded_below(seeded, 2) == 1 ? &commitment : nullptr,
    };
    seeded_bytes(seeded, extranonce, sizeof(extranonce));
    coinbase_write_prefix(&spec, out);
    struct hash256 hash = share_info_hash(info);
    coinbase_write_tail(&hash, extranonce, height, out);
}

// The skeleton of a share with this info and prev. Everything else in it is valid.
static void make(struct seeded *seeded, const struct share_info *info, struct header header,
                 int64_t height, struct skeleton *skeleton)
{
    struct share share = {.info = *info};
    share.branch.count = (size_t)seeded_below(seeded, MERKLE_BRANCH_MAX + 1);
    for (size_t i = 0; i < share.branch.count; i++)
        share.branch.hashes[i] = seeded_hash(seeded);
    struct buffer coinbase = buffer_init(COINBASE_MAX);
    write_coinbase(seeded, info, height, 1 + (size_t)seeded_below(seeded, 60), &coinbase);
    assert_false(coinbase.failed);
    struct hash256 txid = sha256d(coinbase.data, coinbase.size);
    header.merkle_root = merkle_branch_root(&share.branch, &txid);
    header_encode(&header, share.header);
    skeleton_make(&share, coinbase.data, coinbase.size, skeleton);
    buffer_clear(&coinbase);
}

static void make_any(struct seeded *seeded, struct skeleton *skeleton)
{
    struct share_info info = any_info(seeded);
    struct header header = {.prev = seeded_hash(seeded), .time = 5, .bits = 6, .nonce = 7};
    make(seeded, &info, header, 1 + (int64_t)seeded_below(seeded, 1u << 31), skeleton);
}

static size_t encode(const struct skeleton *skeleton, uint8_t bytes[BYTES_MAX])
{
    struct buffer out = buffer_init_fixed(bytes, BYTES_MAX);
    skeleton_encode(skeleton, &out);
    assert_false(out.failed);
    return out.size;
}

UNIT_TEST(skeleton_survives_encoding_for_coinbases_of_every_length)
{
    struct seeded seeded = {1};
    bool is_seen[SKELETON_REMAINDER_MAX + 1] = {false};
    size_t lengths = 0;
    for (int round = 0; round < 3000 && lengths < 64; round++) {
        struct skeleton skeleton;
        struct skeleton again;
        uint8_t bytes[BYTES_MAX];
        uint8_t second[BYTES_MAX];
        make_any(&seeded, &skeleton);
        size_t size = encode(&skeleton, bytes);
        assert_true(skeleton_decode(&current, bytes, size, &again));
        assert_int_equal(encode(&again, second), size);
        assert_memory_equal(bytes, second, size);
        assert_int_equal(skeleton_height(&again), skeleton_height(&skeleton));
        assert_true(again.remainder_size >= 63 && again.remainder_size <= SKELETON_REMAINDER_MAX);
        lengths += !is_seen[again.remainder_size];
        is_seen[again.remainder_size] = true;
    }
    assert_int_equal(lengths, 64);
}

UNIT_TEST(height_is_that_of_the_coinbase)
{
    static const int64_t heights[] = {1, 16, 17, 840000, (int64_t)1 << 32};
    struct seeded seeded = {2};
    for (size_t i = 0; i < sizeof(heights) / sizeof(heights[0]); i++) {
        struct skeleton skeleton;
        struct share_info info = any_info(&seeded);
        make(&seeded, &info, (struct header){.version = 1}, heights[i], &skeleton);
        assert_int_equal(skeleton_height(&skeleton), heights[i]);
    }
}

UNIT_TEST(skeleton_cut_anywhere_or_longer_is_refused)
{
    struct seeded seeded = {3};
    for (int round = 0; round < 10; round++) {
        struct skeleton skeleton;
        struct skeleton again;
        uint8_t bytes[BYTES_MAX + 1] = {};
        make_any(&seeded, &skeleton);
        size_t size = encode(&skeleton, bytes);
        for (size_t cut = 0; cut < size; cut++)
            assert_false(skeleton_decode(&current, bytes, cut, &again));
        assert_false(skeleton_decode(&current, bytes, size + 1, &again));
    }
}

// The fields before the remainder hold the missing start of the commitment, so only the check of
// the size refuses this skeleton.
UNIT_TEST(remainder_that_is_shorter_than_the_commitment_is_refused)
{
    enum { TAIL = 63, SHORT = 47 };
    struct seeded seeded = {3};
    struct skeleton skeleton, again;
    struct header header = {.version = 1};
    uint8_t bytes[BYTES_MAX];
    do {
        make_any(&seeded, &skeleton);
        memmove((uint8_t *)&skeleton + offsetof(struct skeleton, remainder) + SHORT - TAIL,
                skeleton.remainder + skeleton.remainder_size - TAIL, TAIL);
    } while (skeleton.remainder_size != SHORT);
    struct sha256 sha = sha256_init_from_midstate(&skeleton.state, skeleton.blocks);
    sha256_update(&sha, skeleton.remainder, SHORT);
    struct hash256 txid = sha256d_final(&sha);
    header.merkle_root = merkle_branch_root(&skeleton.branch, &txid);
    header_encode(&header, skeleton.header);
    assert_false(skeleton_decode(&current, bytes, encode(&skeleton, bytes), &again));
}

// The merkle root or the id depends on every field of the header, so no change can keep the link's
// id.
UNIT_TEST(only_header_fields_outside_the_merkle_root_can_be_altered)
{
    struct seeded seeded = {4};
    for (int round = 0; round < 5; round++) {
        struct skeleton skeleton;
        struct skeleton again;
        uint8_t bytes[BYTES_MAX];
        make_any(&seeded, &skeleton);
        size_t size = encode(&skeleton, bytes);
        for (size_t i = 0; i < size; i++) {
            bool is_free = (i >= 1 && i < 1 + 36) || (i >= 1 + 68 && i < 1 + 80);
            bytes[i] ^= 1;
            assert_int_equal(skeleton_decode(&current, bytes, size, &again), is_free);
            bytes[i] ^= 1;
        }
    }
}

// The same coinbase split after any number of blocks, each time with correct hashes.
static size_t write_cut(struct seeded *seeded, const struct buffer *coinbase, size_t blocks,
                        struct buffer *out)
{
    struct share_info info = any_info(seeded);
    struct header header = {.version = 1};
    uint8_t bytes[HEADER_SIZE];
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE] = {};
    struct buffer whole = buffer_init(COINBASE_MAX);
    struct hash256 hash = share_info_hash(&info);
    write_bytes(&whole, coinbase->data, coinbase->size - COINBASE_TAIL_SIZE);
    coinbase_write_tail(&hash, extranonce, 9, &whole);
    header.merkle_root = sha256d(whole.data, whole.size);
    header_encode(&header, bytes);
    struct sha256 sha = sha256_init();
    sha256_update(&sha, whole.data, blocks * 64);
    write_u8(out, info.version);
    write_bytes(out, bytes, sizeof(bytes));
    write_varint(out, 0);
    share_info_encode(&info, out);
    for (size_t i = 0; i < 8; i++)
        write_u32_be(out, sha.state.words[i]);
    write_u16(out, (uint16_t)blocks);
    size_t remainder = whole.size - blocks * 64;
    write_varint(out, remainder);
    write_bytes(out, whole.data + blocks * 64, remainder);
    buffer_clear(&whole);
    return remainder;
}

UNIT_TEST(coinbase_is_cut_at_one_place_only)
{
    struct seeded seeded = {5};
    struct share_info info = any_info(&seeded);
    size_t accepted = 0;
    for (size_t outputs = 0; outputs < 48; outputs++) {
        struct buffer coinbase = buffer_init(COINBASE_MAX);
        // Without outputs, the coinbase is too short for a block before its last part.
        write_coinbase(&seeded, &info, 9, outputs / 4, &coinbase);
        for (size_t blocks = 0; blocks * 64 < coinbase.size; blocks++) {
            struct skeleton skeleton;
            struct buffer bytes = buffer_init(COINBASE_MAX);
            size_t remainder = write_cut(&seeded, &coinbase, blocks, &bytes);
            bool is_right = blocks >= 1 && remainder >= 63 && remainder <= SKELETON_REMAINDER_MAX;
            assert_int_equal(skeleton_decode(&current, bytes.data, bytes.size, &skeleton),
                             is_right);
            accepted += is_right;
            buffer_clear(&bytes);
        }
        buffer_clear(&coinbase);
    }
    assert_int_equal(accepted, 44);
}

// A chain of three links, and valid values for the fourth.
struct chain {
    struct fixture f;
    struct skeleton_walk walk;
    struct share_info info;
    struct header header;
    int64_t height;
    const struct header_node *prev;
    const struct header_node *stale; // has less work than the tip
};

static void aim(struct chain *chain, const struct header_node *prev)
{
    const struct skeleton_walk *walk = &chain->walk;
    chain->info = any_info(&chain->f.seeded);
    chain->info.anchor = walk->id;
    chain->info.link_height = walk->height + 1;
    chain->info.time = walk->time + 10; // early, so that bits change with each link
    chain->info.link_bits = walk->height == 0 ? chain->f.pool.easiest_bits
                                              : retarget_link_bits(&chain->f.pool, walk->link_bits,
                                                                   walk->time, walk->anchor_time);
    chain->prev = prev;
    chain->height = prev->height + 1;
    chain->header =
        (struct header){.version = 1, .prev = prev->id, .time = prev->time + 1, .bits = 0x207fffff};
}

static bool is_same_walk(const struct skeleton_walk *a, const struct skeleton_walk *b)
{
    return hash_equal(&a->id, &b->id) && a->height == b->height && a->link_bits == b->link_bits &&
           a->time == b->time && a->anchor_time == b->anchor_time && a->tip == b->tip &&
           u256_compare(&a->work, &b->work) == 0 && a->unchecked_bits == b->unchecked_bits;
}

static bool step_with(struct chain *chain, const struct hash256 *pow)
{
    struct skeleton skeleton;
    struct skeleton_walk before = chain->walk;
    make(&chain->f.seeded, &chain->info, chain->header, chain->height, &skeleton);
    bool is_taken = skeleton_walk_step(&chain->walk, &skeleton, pow);
    assert_true(is_taken || is_same_walk(&before, &chain->walk));
    return is_taken;
}

static bool step(struct chain *chain)
{
    return step_with(chain, &best_pow);
}

static void open_links(struct chain *chain)
{
    memset(chain, 0, sizeof(*chain));
    open_pool(&chain->f);
    skeleton_walk_init(&chain->walk, &chain->f.pool, chain->f.headers);
    const struct header_node *anchor = header_chain_anchor(chain->f.headers);
    chain->stale = extend(&chain->f, anchor, START + 11);
    const struct header_node *tip =
        extend(&chain->f, extend(&chain->f, anchor, START + 10), START + 20);
    const struct header_node *prevs[3] = {anchor, tip, tip};
    for (size_t i = 0; i < 3; i++) {
        aim(chain, prevs[i]);
        assert_true(step(chain));
    }
    aim(chain, tip);
}

UNIT_TEST(right_links_are_followed)
{
    struct chain chain;
    struct hash256 id;
    open_links(&chain);
    assert_int_equal(chain.walk.height, 3);
    assert_int_equal(chain.walk.tip->height, 2);
    assert_int_equal(chain.walk.time, START + 30);
    struct u256 work = chain.walk.work;
    struct u256 target;
    assert_true(target_expand(chain.info.link_bits, &target));
    struct u256 more = target_work(&target);
    work = u256_add(&work, &more);
    assert_true(step(&chain));
    assert_int_equal(u256_compare(&chain.walk.work, &work), 0);
    id = chain.walk.id;
    aim(&chain, chain.prev);
    assert_true(hash_equal(&chain.info.anchor, &id));
    close_pool(&chain.f);
}

UNIT_TEST(info_that_does_not_follow_is_refused)
{
    struct chain chain;
    open_links(&chain);
    const struct share_info right = chain.info;
    chain.info.anchor.bytes[0] ^= 1;
    assert_false(step(&chain));
    chain.info = right;
    chain.info.link_height++;
    assert_false(step(&chain));
    chain.info = right;
    chain.info.link_bits--;
    assert_false(step(&chain));
    chain.info = right;
    chain.info.time = chain.walk.time;
    assert_false(step(&chain));
    chain.info.time = chain.walk.time + 1;
    assert_true(step(&chain));
    close_pool(&chain.f);
}

UNIT_TEST(grain_shift_under_the_link_target_is_refused)
{
    struct chain chain;
    open_links(&chain);
    chain.info.grain_shift = 4; // 8 >> 4 is nothing
    assert_false(step(&chain));
    chain.info.grain_shift = 3;
    assert_true(step(&chain));
    close_pool(&chain.f);
}

UNIT_TEST(work_on_a_stale_block_is_refused)
{
    struct chain chain;
    open_links(&chain);
    aim(&chain, chain.stale);
    assert_false(step(&chain));
    chain.header.prev.bytes[0] ^= 1; // unknown header
    assert_false(step(&chain));
    // A branch of equal work is not better: the tip stays.
    const struct header_node *tip = chain.walk.tip;
    const struct header_node *equal = extend(&chain.f, chain.stale, START + 21);
    aim(&chain, equal);
    assert_true(step(&chain));
    assert_ptr_equal(chain.walk.tip, tip);
    // One more block moves the tip there.
    const struct header_node *more = extend(&chain.f, equal, START + 31);
    aim(&chain, more);
    assert_true(step(&chain));
    assert_ptr_equal(chain.walk.tip, more);
    close_pool(&chain.f);
}

UNIT_TEST(locktime_must_be_the_height_of_prev)
{
    struct chain chain;
    open_links(&chain);
    chain.height--;
    assert_false(step(&chain));
    chain.height += 2;
    assert_false(step(&chain));
    chain.height--;
    assert_true(step(&chain));
    close_pool(&chain.f);
}

UNIT_TEST(header_bits_and_time_follow_the_coin)
{
    struct chain chain;
    open_links(&chain);
    chain.header.bits--;
    assert_false(step(&chain));
    chain.header.bits++;
    chain.header.time = chain.prev->median_time;
    assert_false(step(&chain));
    chain.header.time = chain.info.time + 7201;
    assert_false(step(&chain));
    chain.header.time = chain.info.time + 7200;
    assert_true(step(&chain));
    aim(&chain, chain.prev);
    chain.header.time = chain.prev->median_time + 1;
    assert_true(step(&chain));
    close_pool(&chain.f);
}

UNIT_TEST(proof_of_work_must_meet_the_link_target)
{
    struct chain chain;
    struct u256 target;
    struct u256 one = u256_from_u64(1);
    struct hash256 pow;
    open_links(&chain);
    assert_true(target_expand(chain.info.link_bits, &target));
    struct u256 over = u256_add(&target, &one);
    u256_to_bytes_le(&over, pow.bytes);
    assert_false(step_with(&chain, &pow));
    u256_to_bytes_le(&target, pow.bytes);
    assert_true(step_with(&chain, &pow));
    close_pool(&chain.f);
}
